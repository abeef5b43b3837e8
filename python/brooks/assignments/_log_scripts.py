"""Scripted faults for the grader of `log`. A correct solution is safe under any script, and each exposes a mistake."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

ELECTION_ATTEMPTS = 3
CLOSING_HEARTBEATS = 20


class Step(NamedTuple):
    """What happens to an agent in one second of a script. Its messages arrive well within that second."""

    agent: int
    action: str
    claim: int = 0


class Script:
    """A series of steps and partitions. Each method adds to it and returns it."""

    def __init__(self, agents: int) -> None:
        self.agents = agents
        self.steps: list[Step] = []
        self.claims = 0
        self.survivors: Sequence[int] = ()
        self.first_closing_claim = 0
        self._splits: list[tuple[int, list[list[int]]]] = []

    def connect(self, *group: int) -> Script:
        """Separates these agents from the others, until the next call."""
        others = [agent for agent in range(self.agents) if agent not in group]
        self._splits.append((len(self.steps), [list(group), others] if others else []))
        return self

    def elect(self, agent: int) -> Script:
        """Lets an agent stand until it wins. Its first terms may be too low if it was cut off."""
        return self._add(agent, "timeout")._add(agent, "timeout again", ELECTION_ATTEMPTS - 1)

    def claim(self, agent: int, count: int = 1) -> Script:
        for _ in range(count):
            self.steps.append(Step(agent, "claim", self.claims))
            self.claims += 1
        return self

    def beat(self, agent: int, count: int = 3) -> Script:
        return self._add(agent, "heartbeat", count)

    def commit(self, agent: int) -> Script:
        return self.claim(agent).beat(agent)

    def hold(self, agent: int) -> Script:
        """Delays the messages to an agent."""
        return self._add(agent, "hold messages")

    def resume(self, agent: int) -> Script:
        """Delivers new messages again, while those that were held stay delayed."""
        return self._add(agent, "resume messages")

    def release(self, agent: int) -> Script:
        """Delivers the delayed messages, newest first."""
        return self._add(agent, "release messages")

    def close(self, *survivors: int, lead: int | None = None) -> Script:
        """Tests progress: the survivors, by default everybody, stand in turn until all have applied a new claim.

        If a `lead` is given, only that agent stands, so the others must learn from it what is committed.
        """
        self.survivors = survivors or range(self.agents)
        self.first_closing_claim = self.claims
        self.connect(*self.survivors)

        # The only agent that can win may learn the current term late in the first round.
        candidates = [*self.survivors, *self.survivors] if lead is None else [lead]
        for agent in candidates:
            self.elect(agent).claim(agent).beat(agent, CLOSING_HEARTBEATS)
        for agent in self.survivors:
            self._add(agent, "deadline")
        return self

    def partitions(self) -> list[dict[str, Any]]:
        """Returns the value of `network.partitions`."""
        ends = [start for start, _ in self._splits[1:]] + [len(self.steps)]
        return [
            {"from": f"{start}s", "to": f"{end}s", "groups": groups}
            for (start, groups), end in zip(self._splits, ends, strict=True)
            if groups
        ]

    def _add(self, agent: int, action: str, count: int = 1) -> Script:
        self.steps.extend([Step(agent, action)] * count)
        return self


def _minority_claims(agents: int, minority: Sequence[int]) -> Script:
    """The lead gets a claim while it reaches only a minority. Then the others commit another one."""
    last = agents - 1
    script = Script(agents).elect(0).connect(*minority).commit(0)
    return script.elect(last).commit(last).close()


def _short_log_stands() -> Script:
    script = Script(3).elect(0).connect(0, 1).commit(0)
    return script.connect(1, 2).elect(2).commit(2).close(2, 1)


def _short_log_of_same_term_stands() -> Script:
    script = Script(3).elect(0).commit(0).connect(0, 1).commit(0)
    return script.connect(1, 2).elect(2).commit(2).close(2, 1)


def _long_old_log_stands() -> Script:
    script = Script(3).elect(0).connect(0).claim(0, 3).elect(1).commit(1)
    return script.connect(0, 2).elect(0).commit(0).close()


def _old_lead_returns() -> Script:
    script = Script(3).elect(0).connect(0).elect(1).commit(1)
    return script.connect(0, 2).claim(0, 3).beat(0).close()


def _rivals_share_a_voter() -> Script:
    return Script(3).connect(0, 1).elect(0).connect(1, 2).elect(2).commit(2).close()


def _entries_overtake() -> Script:
    script = Script(3).elect(0).connect(0, 1).hold(1).claim(0).beat(0, 1).claim(0).beat(0, 1).release(1)
    return script.connect(1, 2).elect(1).commit(1).close()


def _old_entry_reaches_majority() -> Script:
    """As in figure 8 of the Raft paper, an entry of an earlier term reaches a majority and is still overwritten."""
    script = Script(3).elect(0).connect(0).claim(0).elect(2).connect(2).claim(2)
    script.elect(0).beat(0)
    return script.connect(1, 2).elect(2).commit(2).close()


def _lead_is_elected_again() -> Script:
    """Agent 1 has stored entries that are later overwritten, so what agent 0 knew of its log is out of date."""
    script = Script(5).elect(0).connect(0, 1).claim(0, 4).beat(0, 1).elect(2)
    script.connect(0, 2, 3).commit(2).elect(0).beat(0)
    return script.connect(0, 3).commit(0).elect(2).commit(2).close()


def _old_acknowledgement_arrives() -> Script:
    """Agent 1 acknowledges entries of agent 0, which only hears of it in a later term and with another log."""
    script = Script(5).elect(0).connect(0, 1).hold(0).claim(0, 4).beat(0, 1).resume(0).elect(2)
    script.connect(0, 2, 3).commit(2).elect(0).beat(0)
    return script.connect(0, 3).commit(0).release(0).elect(2).commit(2).close()


SCRIPTS = {
    "no faults": Script(3).elect(0).claim(0, 2).beat(0).close(lead=0),
    "lead cut off": _minority_claims(3, [0]),
    "rivals share a voter": _rivals_share_a_voter(),
    "short log stands": _short_log_stands(),
    "short log of the same term stands": _short_log_of_same_term_stands(),
    "long but old log stands": _long_old_log_stands(),
    "old lead returns": _old_lead_returns(),
    "entries overtake each other": _entries_overtake(),
    "old entry reaches a majority": _old_entry_reaches_majority(),
    "follower catches up": Script(3).connect(0, 1).elect(0).claim(0, 3).beat(0).close(lead=0),
    "two of five dead": Script(5).elect(4).commit(4).close(0, 1, 2),
    "lead reaches two of five": _minority_claims(5, [0, 1]),
    "lead is elected again": _lead_is_elected_again(),
    "old acknowledgement arrives": _old_acknowledgement_arrives(),
    "half the team": Script(4).connect(0, 1).elect(0).commit(0).elect(3).commit(3).close(),
}
