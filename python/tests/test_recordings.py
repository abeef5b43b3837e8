"""Recordings and plans open in Python as they do on the command line."""

import json
import os
import pickle
import shutil
from pathlib import Path

import brooks
import pytest

ROOT = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2]))


@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize("name", ["traces/research.steps.jsonl", "docs/annex/session", "scenarios/plans/web-shop.md"])
def test_sweep_equals_that_of_the_command(command, name):
    printed = json.loads(command("sweep", ROOT / name, "-n", "1,2", "-r", 5, "--format", "json").stdout)
    frame = brooks.sweep(ROOT / name, agents=[1, 2], reps=5).to_pandas()
    for column in ["makespan_s.mean", "cost.mean"]:
        assert list(frame[column]) == pytest.approx([row[column] for row in printed["rows"]])


def test_recording_has_notes_and_survives_pickling(tmp_path):
    shutil.copytree(ROOT / "docs/annex/session", tmp_path / "session")
    loaded = brooks.load(tmp_path / "session")
    assert any("the recorded work took" in note["text"] for note in brooks.simulate(loaded)["notes"])
    pickled = pickle.dumps(loaded)
    shutil.rmtree(tmp_path / "session")
    assert brooks.simulate(pickle.loads(pickled))["digest"] == brooks.simulate(loaded)["digest"]


def test_real_run_warns_and_gives_its_recording():
    with pytest.warns(brooks.BrooksWarning) as caught:
        table = brooks.sweep(ROOT / "traces/decentralized.steps.jsonl", agents=[1, 3], reps=5)
    assert {"reproduction", "unpredicted"} <= {warning.message.code for warning in caught}
    assert list(table.to_pandas()["makespan_s.mean"]) == pytest.approx([33.817508] * 2)


def test_forecast_takes_the_line_of_the_tasks():
    plan = "# Tasks\n\n- [ ] a\n- [ ] b\n- [ ] c\n\n# Notes\n\n1. Write x\n2. Write y\n"
    assert "2 open tasks" in brooks.forecast(plan, tasks_at=9, reps=10)["text"]
