"""Python gives the advice of the command line."""

import json
import os
import pickle
from pathlib import Path

import brooks
import pytest

ROOT = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2]))

pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")


@pytest.mark.parametrize("name", ["traces/research.steps.jsonl", "traces/merges.csv", "docs/annex/session"])
def test_advice_and_summary_equal_those_of_the_command(command, name):
    printed = json.loads(command("sweep", ROOT / name, "-n", "1,2,8", "-r", 5, "--format", "json").stdout)
    document = brooks.advise(ROOT / name, agents=[1, 2, 8], reps=5)
    assert [document[key] for key in ("advice", "answer")] == [printed[key] for key in ("advice", "answer")]
    assert " ".join(document["text"].split()).startswith(printed["answer"]["headline"][0])
    table = pickle.loads(pickle.dumps(brooks.sweep(ROOT / name, agents=[1, 2, 8], reps=5)))
    assert table.summary()["headline"] == printed["summary"]["headline"]
    assert table.summary()["fixed"]["best"] == printed["summary"]["fixed"]["best"]


def test_pilot_gets_a_number_of_votes(command, tmp_path):
    path = tmp_path / "answers.csv"
    path.write_text("task,right\n" + "".join(f"{i // 5},{int(i % 5 != i // 5 % 5)}\n" for i in range(500)))
    printed = json.loads(command("sweep", path, "-n", "1,3", "--format", "json").stdout)
    assert brooks.advise(path, agents=[1, 3])["advice"] == printed["advice"]
    assert printed["advice"][0]["agreement.of"] == 3
    summary = brooks.sweep(path, agents=[1, 3], reps=2).summary()
    assert summary["advice"] == printed["advice"]
    assert summary["headline"][0].startswith("Use 3 votes")
    with pytest.raises(brooks.ScenarioError, match="brooks sweep"):
        brooks.simulate(path)


def test_adaptive_runs_equal_those_of_the_command(command):
    printed = json.loads(command("sweep", "paper", "-n", "2..5", "-r", 4, "--adaptive", "--format", "json").stdout)
    runs = brooks.sweep("paper", agents="2..5", reps=4, adaptive=True)["runs"]
    assert runs == [row["runs"] for row in printed["rows"]]
    assert max(runs) > 4
    with pytest.raises(ValueError, match="adaptive and precision"):
        brooks.sweep("paper", adaptive=True, precision="2%")
