"""`brooks.rehearse` runs the team of the README with its recorded replies."""

import os
import shutil
import sys
from pathlib import Path

import brooks
import pytest

EXAMPLE = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2])) / "docs/guide/examples"
TEAM = [sys.executable, "team.py", "{n}", "{rounds}"]


@pytest.fixture
def folder(tmp_path):
    return shutil.copytree(EXAMPLE, tmp_path / "team")


def rehearse(folder, command=TEAM, **keywords):
    # Without a virtual clock, calls of their recorded length would take minutes.
    return brooks.rehearse("team.replies", command, cwd=folder, call_time=0.01, **keywords)


def test_each_combination_has_a_row_and_each_curve_a_team(folder):
    answer = rehearse(folder, agents=[2, 4], axes={"rounds": [1, 3]}, budget=10)

    rows = [(row["rounds"], row["agents"], row["llm_calls.mean"]) for row in answer["rows"]]
    assert rows == [("1", 2, 3), ("1", 4, 5), ("3", 2, 7), ("3", 4, 13)]
    assert [team["agents"] for team in answer["chosen"]] == [4, 4]
    assert answer["text"].startswith("rounds=1: Use up to 4 agents")


def test_missed_budget_warns_and_chooses_no_team(folder):
    with pytest.warns(brooks.BrooksWarning, match="No measured size"):
        answer = rehearse(folder, agents=2, axes={"rounds": 1}, budget="10tokens")

    assert answer["chosen"] == []


def test_bad_input_and_a_failing_program_raise(folder):
    with pytest.raises(ValueError, match="does not use it"):
        rehearse(folder, agents=2, axes={"depth": [1, 2]})
    with pytest.raises(brooks.RehearsalError, match="rounds=many"):
        rehearse(folder, agents=2, axes={"rounds": [1, "many"]})


def test_faults_are_returned_as_problems(folder):
    answer = rehearse(folder, [sys.executable, "team.py", "4"], faults=["error@review", "slow"])

    assert [(problem["problem"], problem["faults"]) for problem in answer["problems"]] == [("crashes", ["error"])]
    assert [row["outcome"] for row in answer["rows"]] == ["crashes", "recovers"]
    assert not (folder / "rehearsal.jsonl").exists()
