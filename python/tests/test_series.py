"""A recording at several sizes gets the answer of the command line."""

import json
import os
from pathlib import Path

import brooks
import pytest

DEBATE = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2])) / "traces/debate.jsonl"


def test_advise_gives_the_rows_of_the_command(command):
    printed = json.loads(command("sweep", DEBATE, "-n", "16", "--format", "json").stdout)
    answer = brooks.advise(DEBATE, agents=[16])
    assert answer["rows"] == printed["rows"]
    assert answer["chosen"] == []
    assert answer["text"].startswith("Each agent adds work")


def test_growing_work_is_not_simulated_with_other_settings():
    with pytest.raises(ValueError, match="its work grows"):
        brooks.advise(DEBATE, rate_limit=60)


def test_simulating_a_series_warns():
    with pytest.warns(UserWarning, match="this is a series"):
        brooks.sweep(DEBATE, agents=[8])
