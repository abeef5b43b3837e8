"""Data frames as input, and the short table of a sweep."""

import pickle
from collections.abc import Callable
from pathlib import Path

import brooks
import pandas
import pytest
from brooks._frames import csv_text

PLAN = "id,depends_on,time,files\n1,,1200s,\"a.py, b.py\"\n2,1,90.5s,\n3,1,,c.py\n"


def plan() -> pandas.DataFrame:
    times = pandas.to_timedelta(["20min", "90.5s", None])
    files = [["a.py", "b.py"], pandas.NA, ["c.py"]]
    return pandas.DataFrame({"id": [1, 2, 3], "depends_on": [None, 1, 1], "time": times, "files": files})


def test_frame_becomes_the_file_that_a_person_would_write() -> None:
    assert csv_text(plan()) == csv_text(plan().set_index("id")) == PLAN


def test_forecast_takes_a_frame() -> None:
    assert brooks.forecast(plan(), reps=10)["teams"] == brooks.forecast(PLAN, reps=10)["teams"]


@pytest.mark.filterwarnings("ignore::UserWarning")
def test_advise_takes_a_frame(tmp_path: Path) -> None:
    (tmp_path / "plan.csv").write_text(PLAN)
    expected = brooks.advise(tmp_path / "plan.csv", agents=[1, 2], reps=5)
    found = brooks.advise(pickle.loads(pickle.dumps(brooks.load(plan()))), agents=[1, 2], reps=5)
    assert found["rows"] == expected["rows"]
    assert found["command"].startswith("brooks sweep data-frame.csv")


def test_short_table_equals_the_file(command: Callable[..., object], tmp_path: Path) -> None:
    command("sweep", "hello", "-r", 2, "--axis", "error_rate=0,0.1", "--axis", "latency.mean=1m", "-o", tmp_path)
    points = brooks.sweep("hello", reps=2, axes={"error_rate": [0, 0.1], "latency.mean": ["1m"]}).to_points()
    assert len(points.query("error_rate == 0.1 and latency_mean_s == 60")) == len(points) / 2
    pandas.testing.assert_frame_equal(points, pandas.read_csv(tmp_path / "points.csv"), check_dtype=False)


def test_short_table_of_a_stream_equals_the_file(command: Callable[..., object], tmp_path: Path) -> None:
    path = tmp_path / "stream.yaml"
    path.write_text("workload: { stream: { tasks: 100, interarrival: 10s } }\nteam: { profile: { latency: 25s } }\n")
    command("sweep", path, "-r", 2, "-n", "2..4", "-o", tmp_path / "out")
    points = brooks.sweep(path, reps=2, agents="2..4").to_points()
    assert points["overload"].fillna(0).tolist() == [1.25, 0, 0]
    pandas.testing.assert_frame_equal(points, pandas.read_csv(tmp_path / "out" / "points.csv"), check_dtype=False)


def test_steady_is_boolean_in_a_frame(tmp_path: Path) -> None:
    path = tmp_path / "stream.yaml"
    path.write_text("workload: { stream: { interarrival: 10s } }\nteam: { profile: { latency: 25s } }\n")
    assert brooks.sweep(path, reps=2, agents=[2, 4]).to_points()["steady"].tolist() == [False, True]


def test_range_that_stops_short_warns() -> None:
    with pytest.warns(UserWarning, match="0..0.3 by 0.1"):
        brooks.prepare("hello", axes={"error_rate": "0..0.3"})
