"""A sweep beside measurements."""

import os
import pickle
from pathlib import Path

import brooks
import pandas
import pytest

ROOT = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2]))

# One, two and four agents take exactly 300, 180 and 120 seconds.
JOB = {
    "workload": {"amdahl": {"tasks": 10, "parallel_fraction": 0.8, "free": "after"}},
    "team": {"profile": {"latency": "30s"}},
    "sweep": {"agents": [1, 2, 4]},
    "replications": 3,
}
RUNS = {"agents": [1, 2, 4], "seconds": [375, 225, 150]}


def test_frame_dict_and_path_give_the_same_error(tmp_path: Path) -> None:
    frame = pandas.DataFrame(RUNS)
    frame.to_csv(tmp_path / "runs.csv", index=False)
    for table in (frame, RUNS, tmp_path / "runs.csv"):
        swept = pickle.loads(pickle.dumps(brooks.sweep(JOB, measured=table)))
        for document in (brooks.advise(JOB, measured=table), swept.summary()):
            assert document["measured"]["points"] == 3
            assert document["measured"]["figures"]["makespan_s"]["error"] == pytest.approx(0.2)


def test_measured_size_becomes_a_row() -> None:
    swept = brooks.sweep(JOB, agents=[1, 2], measured=RUNS)
    assert swept.to_pandas()["agents"].tolist() == [1, 2, 4]
    assert swept.summary()["measured"]["points"] == 3


def test_unmatched_rows_warn_and_invalid_tables_raise() -> None:
    with pytest.warns(UserWarning, match="architecture debate"):
        brooks.prepare(JOB, measured={**RUNS, "architecture": ["self_claim", "self_claim", "debate"]})
    with pytest.raises(brooks.TableError):
        brooks.prepare(JOB, measured={"agents": [1], "colour": ["red"]})


def test_folder_of_recordings_is_measured(tmp_path: Path) -> None:
    recording = ROOT / "traces" / "research.steps.jsonl"
    (tmp_path / recording.name).write_bytes(recording.read_bytes())
    document = brooks.advise(JOB, agents=list(range(1, 9)), measured=tmp_path)
    assert document["measured"]["points"] == 1
