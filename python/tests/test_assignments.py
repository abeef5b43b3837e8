"""Correct solutions pass; typical mistakes fail with a counterexample."""

from pathlib import Path
from xml.etree import ElementTree

import pytest
from brooks.assignments.__main__ import main

SOLUTIONS = Path(__file__).parent / "solutions"
NAMES = ["leases", "election", "stealing"]
MISTAKES = {
    "no fencing": ("leases", "self.tokens.get(task) == token", "task in self.tokens", "rule 3"),
    "no expiry": ("leases", "ctx.set_timer(10, task)", "pass", "2 of 4 tasks done"),
    "votes twice in a term": (
        "election",
        "term > self.term:\n            self.term, self.votes = term, []",
        "term >= self.term:\n            self.term = term",
        "two lead",
    ),
    "counts a duplicate vote": ("election", " and sender not in self.votes", "", "rule 3"),
    "victim keeps the task": ("stealing", "self.queue.pop() if", "self.queue[-1] if", "started twice"),
    "asks forever": ("stealing", "self.victims.pop(0)", "self.victims.append(self.victims.pop(0))", "rule 4"),
    "never steals": ("stealing", "elif self.victims", "elif False", "of 16 tasks done"),
}


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def grade(name, text):
    Path("mine.py").write_text(text)
    code = main(["grade", name, "mine.py", "--junit", "report.xml", "--diagram", "why.svg"])
    return code, ElementTree.parse("report.xml")


@pytest.mark.parametrize("name", NAMES)
def test_correct_solution_passes(name):
    code, report = grade(name, (SOLUTIONS / f"{name}.py").read_text())
    assert (code, report.findall(".//failure")) == (0, [])
    assert len(report.findall(".//testcase")) >= 5


@pytest.mark.parametrize("mistake", MISTAKES)
def test_typical_mistake_fails_with_counterexample(mistake):
    name, right, wrong, reason = MISTAKES[mistake]
    code, report = grade(name, (SOLUTIONS / f"{name}.py").read_text().replace(right, wrong))
    assert code == 1
    assert any(reason in failure.get("message") and "agent" in failure.text for failure in report.iter("failure"))
    assert ElementTree.parse("why.svg").getroot().tag.endswith("svg")


@pytest.mark.parametrize("name", NAMES)
def test_starter_fails_and_is_never_overwritten(name):
    assert [main(["start", name]), main(["start", name])] == [0, 2]
    assert main(["grade", name, f"{name}.py"]) == 1


@pytest.mark.parametrize("text", ["def (", "", "raise SystemExit(0)", "raise ValueError('\\x00<')"])
def test_unloadable_solution_is_a_failure(text):
    code, report = grade("leases", text)
    assert (code, len(report.findall(".//failure"))) == (1, 1)
