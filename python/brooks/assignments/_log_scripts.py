"""Scripted faults for the grader of `log`. A correct solution is safe under any script, and each exposes a mistake."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from brooks._random import Random, SeededDraws

# Random scripts keep the logs so short that a lead which repairs one entry per heartbeat can keep rule 4.
_RANDOM_ELECTIONS = 4
_RANDOM_CLAIMS = 4


class Step(NamedTuple):
    """One action of a script. The messages that it causes arrive before the next step, or are delayed."""

    action: str
    agents: tuple[int, ...]


class Script:
    """A series of steps, followed by a test of progress. Each method adds to it and returns it."""

    def __init__(self, agents: int) -> None:
        self.agents = agents
        self.steps: list[Step] = []
        self.survivors: Sequence[int] = range(agents)
        self.only_candidate: int | None = None

    def connect(self, *group: int) -> Script:
        """Delays the messages between these agents and the others, until the next call."""
        return self._add("connect", *group)

    def time_out(self, agent: int, count: int = 1) -> Script:
        return self._add("time out", agent, count=count)

    def elect(self, agent: int) -> Script:
        """Lets an agent stand until it wins, a few times at most. Its first terms may be too low if it was cut off."""
        return self._add("elect", agent)

    def claim(self, agent: int, count: int = 1) -> Script:
        return self._add("claim", agent, count=count)

    def beat(self, agent: int, count: int = 3) -> Script:
        return self._add("heartbeat", agent, count=count)

    def commit(self, agent: int) -> Script:
        return self.claim(agent).beat(agent)

    def hold(self, agent: int) -> Script:
        """Delays the messages to an agent."""
        return self._add("hold", agent)

    def resume(self, agent: int) -> Script:
        """Delivers new messages again, while those that were held stay delayed."""
        return self._add("resume", agent)

    def release(self, agent: int, *senders: int) -> Script:
        """Resumes, and delivers the delayed messages to an agent, newest first. By default they are from anybody."""
        return self.resume(agent)._add("release", agent, *(senders or range(self.agents)))

    def repeat(self, agent: int, *senders: int) -> Script:
        """Delivers a second copy of the messages that an agent has got, oldest first. By default, of all of them."""
        return self._add("repeat", agent, *(senders or range(self.agents)))

    def close(self, *survivors: int, lead: int | None = None) -> Script:
        """Names the agents that must then make progress, in the order in which they stand. By default all must.

        If a `lead` is given, only that agent stands, so the others must learn from it what is committed.
        """
        self.survivors = survivors or range(self.agents)
        self.only_candidate = lead
        return self

    def _add(self, action: str, *agents: int, count: int = 1) -> Script:
        self.steps.extend([Step(action, agents)] * count)
        return self


def random_script(agents: int, seed: int) -> Script:
    """Returns a few elections, each followed by new partitions, claims, and late or repeated messages."""
    draw = Random(SeededDraws(seed))
    script = Script(agents)
    majority = agents // 2 + 1
    claims = 0
    candidates = []

    for _ in range(_RANDOM_ELECTIONS):
        candidate, *others = draw.sample(range(agents), agents)
        candidates.append(candidate)
        script.connect(candidate, *others[: draw.choice([majority - 1, majority - 1, agents - 1])])
        if draw.random() < 0.2:
            script.hold(candidate).time_out(candidate).resume(candidate)
        else:
            script.elect(candidate)

        for _ in range(draw.randint(1, 4)):
            actor = draw.choice([candidate, candidate, draw.choice(candidates), draw.randrange(agents)])
            script.connect(actor, *draw.sample(range(agents), draw.randrange(agents)))
            match draw.choice(["claim", "claim", "heartbeat", "unanswered heartbeat", "release", "repeat"]):
                case "claim" if claims < _RANDOM_CLAIMS:
                    claims += 1
                    script.claim(actor).beat(actor, draw.choice([0, 3]))
                case "unanswered heartbeat":
                    script.hold(actor).beat(actor, 1).resume(actor)
                case "release":
                    script.release(actor, draw.randrange(agents))
                case "repeat":
                    script.repeat(actor)
                case _:
                    script.beat(actor)
    return script.close(*draw.sample(range(agents), majority))


def _minority_claims(agents: int, minority: Sequence[int]) -> Script:
    """The lead gets a claim while it reaches only a minority. Then the others commit another one."""
    last = agents - 1
    script = Script(agents).elect(0).connect(*minority).commit(0).repeat(0)
    return script.elect(last).commit(last).close()


def _short_log_stands() -> Script:
    script = Script(3).elect(0).connect(0, 1).commit(0)
    return script.connect(1, 2).elect(2).commit(2).close(2, 1)


def _short_log_of_same_term_stands() -> Script:
    script = Script(3).elect(0).commit(0).connect(0, 1).commit(0)
    return script.connect(1, 2).elect(2).commit(2).close(2, 1)


def _voter_lacks_commit_index() -> Script:
    """Agent 1 stores an entry, and never hears that it is committed."""
    script = Script(3).elect(0).connect(0, 1).hold(0).claim(0).beat(0, 1).connect(0).release(0)
    return script.close(2, 1)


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


def _old_vote_arrives() -> Script:
    """Agent 0 gets a vote for its first term while it stands in a later one, which agent 2 has won."""
    script = Script(3).connect(0, 1).hold(0).time_out(0).connect(0).time_out(0)
    return script.connect(1, 2).elect(2).release(0, 1).connect(0, 1).commit(0).close()


def _long_log_meets_recent_log() -> Script:
    """Of the two survivors, one has the longer log and the other the later term. One of them must be able to win."""
    return Script(3).elect(0).connect(0).claim(0, 3).elect(1).commit(1).close(0, 1)


def _follower_has_later_entry() -> Script:
    """Agent 2 must give up an entry although its term is later than that of the lead's entry in the same place."""
    script = Script(3).elect(0).connect(0).claim(0).elect(2).connect(2).claim(2)
    return script.elect(0).connect(0, 1, 2).commit(0).close()


def _candidate_is_asked() -> Script:
    """Agents 0 and 1 stand in the same term, and each gets the other's request late."""
    return Script(3).connect(0).time_out(0).time_out(1).connect(0, 1).release(0).release(1).close()


def _refused_rival_asks_again() -> Script:
    """The voter hears from the winner, and then gets a rival's request for the same term twice."""
    return Script(3).connect(0, 1).elect(0).beat(0, 1).connect(1, 2).time_out(2).repeat(1, 2).close()


def _old_lead_is_refused() -> Script:
    """The refusal carries the new term. The old lead must not try again in that term."""
    script = Script(3).elect(0).commit(0).connect(0).claim(0).elect(1).commit(1)
    return script.connect(0, 2).beat(0).close(0, 2)


def _refusals_pile_up() -> Script:
    """Agent 2 lacks one entry, and refuses several heartbeats before the lead hears of the first refusal."""
    script = Script(3).connect(0, 1).elect(0).commit(0).connect(0, 1, 2).elect(0)
    return script.hold(0).beat(0).connect(0).release(0).close(lead=0)


def _acknowledgement_is_overtaken() -> Script:
    """The lead has a second claim by the time that it hears of a copy of the first."""
    script = Script(3).elect(0).hold(0).claim(0).beat(0, 1).connect(0).claim(0).beat(0, 1).release(0)
    return script.close(1, 2)


def _stale_entry_meets_heartbeat() -> Script:
    """Agent 0 has an entry of its own term where a later lead has committed another."""
    script = Script(3).elect(0).commit(0).connect(0).claim(0).elect(1).commit(1)
    return script.connect(0, 1, 2).beat(1).close()


def _votes_of_two_terms() -> Script:
    """Agent 0 gets one vote in its first term and another in its second, which agent 4 wins."""
    script = Script(5).connect(0, 1).time_out(0).connect(0, 2).time_out(0)
    return script.connect(1, 3, 4).elect(4).close()


SCRIPTS = {
    "first claim": Script(3).beat(0, 1).close(lead=1),
    "no faults": Script(3).elect(0).claim(0, 2).beat(0).close(lead=0),
    "lead cut off": _minority_claims(3, [0]),
    "rivals share a voter": _rivals_share_a_voter(),
    "candidate is asked to vote": _candidate_is_asked(),
    "refused rival asks again": _refused_rival_asks_again(),
    "split vote": Script(3).connect(0).time_out(0).connect(1).time_out(1).connect(2).time_out(2).close(),
    "short log stands": _short_log_stands(),
    "short log of the same term stands": _short_log_of_same_term_stands(),
    "voter lacks the commit index": _voter_lacks_commit_index(),
    "long but old log stands": _long_old_log_stands(),
    "old lead returns": _old_lead_returns(),
    "entries overtake each other": _entries_overtake(),
    "old entry reaches a majority": _old_entry_reaches_majority(),
    "old vote arrives": _old_vote_arrives(),
    "long log meets recent log": _long_log_meets_recent_log(),
    "follower has a later entry": _follower_has_later_entry(),
    "follower has a longer log": Script(3).elect(0).connect(0).claim(0, 3).close(1, 2, 0),
    "follower catches up": Script(3).connect(0, 1).elect(0).claim(0, 3).beat(0).close(lead=0),
    "old lead is refused": _old_lead_is_refused(),
    "refusals pile up": _refusals_pile_up(),
    "acknowledgement is overtaken": _acknowledgement_is_overtaken(),
    "stale entry meets a heartbeat": _stale_entry_meets_heartbeat(),
    "votes of two terms": _votes_of_two_terms(),
    "vote arrives twice": Script(5).connect(0, 1).time_out(0).repeat(0).repeat(1).elect(4).close(),
    "two of five dead": Script(5).elect(4).commit(4).close(0, 1, 2),
    "lead reaches two of five": _minority_claims(5, [0, 1]),
    "lead is elected again": _lead_is_elected_again(),
    "old acknowledgement arrives": _old_acknowledgement_arrives(),
    "two of seven stand": Script(7).connect(0, 1).elect(0).elect(6).close(2, 3, 4, 5),
    "lead reaches two of seven": Script(7).elect(0).connect(0, 1).commit(0).close(2, 3, 4, 5),
    "half the team": Script(4).connect(0, 1).elect(0).commit(0).elect(3).commit(3).close(),
}
