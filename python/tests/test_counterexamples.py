"""A grader's counterexample is short, ends at the faulty event and shows each agent's state."""

import re
from collections import Counter, deque
from pathlib import Path
from xml.etree import ElementTree

import pytest
from brooks._host import canonical
from brooks.assignments import _grade
from brooks.assignments.__main__ import main

SOLUTIONS = Path(__file__).parent / "solutions"


@pytest.fixture
def explain(tmp_path, monkeypatch, capsys):
    """Returns the events, the verdict and the states that one check prints for a changed solution."""
    monkeypatch.chdir(tmp_path)

    def run(assignment, check, right, wrong):
        referee = _grade.ASSIGNMENTS[assignment]
        monkeypatch.setattr(referee, "checks", [each for each in referee.checks if each.name == check])
        text = (SOLUTIONS / f"{assignment}.py").read_text()
        assert right in text
        Path("mine.py").write_text(text.replace(right, wrong))
        assert main(["grade", assignment, "mine.py", "--diagram", "why.svg"]) == 1

        _, story, ending, _ = capsys.readouterr().out.split("\n\n")
        assert "Agents are numbered from 0" in story
        assert max(map(len, f"{story}\n{ending}".splitlines())) <= 100
        # Join the lines that continue an event, the verdict or a state.
        story = re.sub(r"\n {16,}(?!now | )", " ", story)
        ending = re.sub(r"\n {4,}", " ", ending)
        assert ("The mistake that led to them may come earlier" in story) == bool(re.match("Event.*: rule", ending))
        assert float(ElementTree.parse("why.svg").getroot().get("width")) < 1200

        verdict, *states = ending.splitlines()
        assert [line.split()[1] for line in states] == [str(agent) for agent in range(referee.checks[0].agents)]
        assert verdict in "".join(ElementTree.parse("why.svg").getroot().itertext())
        return re.findall(r"^[> ] *\d+  agent .*", story, re.MULTILINE), verdict, states

    return run


def test_figure_8_shows_the_faulty_commit_and_the_one_that_contradicts_it(explain):
    guard = " and self.log[length - 1][0] == self.term"
    events, verdict, states = explain("log", "old entry reaches a majority", guard, "")

    assert len(events) <= 25
    commit, last = [event for event in events if event.startswith(">")]
    assert "agent 0" in commit and commit.endswith("applies claim 0")
    assert last == events[-1] and "applies claim 1" in last
    assert verdict.startswith(f"Events {events.index(commit) + 1} and {len(events)}: rule 2")
    assert "the applied claims are" in verdict and "[0] at agent 0" in verdict
    assert "log: [(1, 0)]" in states[0] and states[0].endswith("applied claims: [0]")


def test_simulated_run_is_shortened_to_the_events_that_the_failure_needs(explain):
    events, verdict, _ = explain("leases", "slow network", "self.tokens.get(task) == token", "task in self.tokens")

    # The server starts, a worker drafts, the lease expires, and the server merges the draft.
    assert len(events) <= 7
    assert any("timer" in event and "fires" in event for event in events)
    assert events[-1].startswith(">") and "merges task" in events[-1] and "rule 3" in verdict


def test_outage_is_shortened_and_each_draft_names_its_lease(explain):
    events, verdict, states = explain(
        "leases", "long outage", "self.tokens[task] += 1", "self.tokens[task] = 1 - self.tokens[task]"
    )

    # The third lease has the token of the first.
    assert len(events) == 6
    assert "[lease #1]" in events[0] and "[answers lease #1]" in events[-1]
    assert verdict.endswith("the draft answers lease #1, and the latest is #3")
    assert states[0].endswith("merged tasks: [0]")


def test_chain_of_timers_is_shortened_to_one(explain):
    events, _, _ = explain("election", "half the team", "ctx.agents // 2 + 1", "(ctx.agents + 1) // 2")

    assert sum("fires" in event for event in events) == 1


@pytest.mark.parametrize(
    "value",
    [(), (1,), ((1, 1),), [(1,)], set(), {0, 1}, frozenset(), frozenset({1}), {1: {2}}, deque([1]), Counter("a")],
    ids=repr,
)
def test_values_are_shown_as_python_writes_them(value):
    assert canonical(value) == repr(value)


def test_task_that_starts_twice_is_marked_twice(explain):
    events, verdict, states = explain("stealing", "two victims", "self.queue.pop() if", "self.queue[-1] if")

    assert sum(event.startswith(">") for event in events) == 2 and events[-1].startswith(">")
    assert "started twice" in verdict and all("queue: " in state for state in states)


def test_stall_names_the_connected_agents_and_blames_no_event(explain):
    both = "log[0] >= recency(self.log)[0] and log[1] >= len(self.log)"
    events, verdict, _ = explain("log", "long log meets recent log", "log >= recency(self.log)", both)

    assert verdict == "In the end: rule 4: agents 0, 1 are connected and time out in turn, but nobody takes the lead"
    assert not any(event.startswith(">") for event in events)


def test_exception_is_shown_at_its_event_with_its_line(explain):
    events, verdict, _ = explain("election", "no faults", "ctx.lead(term)", "ctx.lead(self.trem)")

    # Five agents start, one stands, two vote, and both votes arrive.
    assert len(events) == 10
    assert verdict.startswith("Event 10: AttributeError") and verdict.endswith("(mine.py, line 23)")


def test_search_shows_its_own_counterexample(explain):
    events, verdict, _ = explain("election", "rival candidates", "term > self.term", "term >= self.term")

    leads = [event for event in events if "leads term 1" in event]
    assert len(leads) == 2 and leads[-1] == events[-1] and "two leaders" in verdict
