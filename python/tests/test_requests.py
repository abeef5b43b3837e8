"""The figures of a request are the same in Python and on the command line."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import brooks
import pytest

DESK = """name: {name}
workload:
  workflow:
    - {{ role: answer, time: 2s, input: 900, output: 100 }}
    - {{ role: person, probability: 0.2, time: {seconds}s }}
  requests: {{ count: 50, interarrival: exponential(mean=10s) }}
tools: {{ person: {{ slots: 1 }} }}
prices: {{ input: 3, output: 15 }}
"""


def test_compare_gives_the_document_of_the_command(command: Callable[..., Any], tmp_path: Path) -> None:
    paths = [tmp_path / "slow.yaml", tmp_path / "quick.yaml"]
    for path, seconds in zip(paths, [30, 10], strict=True):
        path.write_text(DESK.format(name=path.stem, seconds=seconds))

    result = brooks.compare(*paths, reps=20)
    printed = json.loads(command("compare", *paths, "--reps", 20, "--format", "json").stdout)
    assert (result["fastest"], result["rows"]) == ("quick", printed["rows"])
    assert set(result) == set(brooks.Comparison.__annotations__)
    assert set(result["rows"][0]) == set(brooks.ComparedDesign.__annotations__)
    assert result["text"].startswith("quick is faster")


def test_compare_needs_two_designs_with_different_names() -> None:
    with pytest.raises(TypeError, match="at least two"):
        brooks.compare("hello")
    with pytest.raises(ValueError, match="2 different names"):
        brooks.compare("hello", "hello", names=["a", "a"])


def test_points_have_the_figures_of_a_request_and_notes_have_the_overload() -> None:
    table = brooks.sweep(DESK.format(name="desk", seconds=60), reps=20, axes={"person.slots": [1, 2]})
    points = table.to_points()
    assert points["utilisation"].tolist() == pytest.approx([1.2, 0.6])
    assert points["overloaded"].tolist() == [1, 0]
    assert points["request_cost"].tolist() == pytest.approx([0.0042] * 2)
    assert points["request_p95_s"].tolist() == table["request_p95_s.mean"]
    assert [note["level"] for note in table.notes if note["code"] == "overloaded"] == ["warning"]
