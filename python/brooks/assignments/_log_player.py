"""Plays a script of the assignment `log` on a solution, and then tests rule 4."""

from __future__ import annotations

import copy
from collections import deque
from collections.abc import Iterable, Sequence
from typing import Any, cast

from brooks.assignments._log import Log
from brooks.assignments._log_scripts import Script, Step
from brooks.assignments._referee import Call, ProgressFailure
from brooks.assignments._replay import Cause, Event, Replay, Setting, fails_alike, minimize

_ELECTION_ATTEMPTS = 3
# The bound of rule 4.
_HEARTBEATS = 20
_CLOSING_CLAIMS = 2


def play_script(setting: Setting, script: Script) -> Replay:
    player = _Player(setting)
    for step in script.steps:
        player.take(step)
    player.close(script.survivors, script.only_candidate)
    return player.replay


def shorten_script(original: Replay, script: Script) -> Replay:
    """Leaves out the steps that a breach of rule 4 does not need. The test of progress stays whole, and so fair."""
    if not isinstance(original.error, ProgressFailure) or len(original.played) > original.setting.event_limit:
        return original
    shortest = original

    def attempt(steps: list[Step]) -> list[Step] | None:
        nonlocal shortest
        shorter = copy.copy(script)
        shorter.steps = steps
        replay = play_script(original.setting, shorter)
        if not fails_alike(replay, original):
            return None
        shortest = replay
        return steps

    minimize(script.steps, attempt, try_pairs=False)
    return shortest


def _majority(agents: int) -> int:
    return agents // 2 + 1


class _Player:
    def __init__(self, setting: Setting) -> None:
        self.replay = Replay(setting)
        self.agents = cast(list[Log], self.replay.agents)
        self.group = set(range(len(self.agents)))
        self.holding: set[int] = set()
        self.delayed: list[Cause] = []
        self.delivered_once: list[Cause] = []
        self.claims = 0

        started = [cause for agent in range(len(self.agents)) for cause in self._play(Call(agent, "on_start"))]
        self._settle(started)

    def take(self, step: Step) -> None:
        agent, *others = step.agents
        match step.action:
            case "connect":
                self.group = set(step.agents)
            case "time out":
                self._call(agent, "on_election_timeout")
            case "elect":
                self._elect(agent)
            case "claim":
                self._offer(agent)
            case "heartbeat":
                self._call(agent, "on_heartbeat")
            case "hold":
                self.holding.add(agent)
            case "resume":
                self.holding.discard(agent)
            case "release":
                for message in self.delayed[::-1]:
                    if message.agent == agent and self._sender(message) in others:
                        self.delayed.remove(message)
                        self.delivered_once.append(message)
                        self._settle(self._deliver(message))
            case "repeat":
                for message in [message for message in self.delivered_once if message.agent == agent]:
                    if self._sender(message) in others:
                        self.delivered_once.remove(message)
                        self._settle(self._deliver(message))

    def close(self, survivors: Sequence[int], only_candidate: int | None) -> None:
        """Connects the survivors and lets them stand in turn."""
        self.group = set(survivors)
        self.holding.clear()
        if only_candidate is not None:
            self._require_progress([only_candidate])
            return

        # A winner of the first round may still be deposed by an agent whose term it did not know.
        candidates = deque(survivors)
        for agent in survivors:
            candidates.rotate(-1)
            self._elect(agent, is_busy=True)
            if self._is_applied_in_time(agent, self._offer(agent)):
                break

        lead = self._require_progress(candidates)
        if lead is not None and len(survivors) > _majority(len(self.agents)):
            self._require_catching_up(lead)
            self._require_progress_despite_rival(lead)

    def _require_progress(self, candidates: Iterable[int]) -> int | None:
        """Returns the first candidate that wins."""
        winner = next((agent for agent in candidates if self._elect(agent)), None)
        if winner is None:
            self._fail("and time out in turn, but nobody takes the lead")
            return None

        for _ in range(_CLOSING_CLAIMS):
            self._require_applied(winner, self._offer(winner))
        return winner

    def _require_catching_up(self, lead: int) -> None:
        """A follower misses a claim, and must get it without a new election."""
        follower = min(self.group - {lead})
        self.holding.add(follower)
        claim = self._offer(lead)
        self._call(lead, "on_heartbeat")
        self.holding.clear()
        self._require_applied(lead, claim)

    def _require_progress_despite_rival(self, lead: int) -> None:
        """Two followers stand at once. The logs are equal by now, so nobody can depose the latest winner."""
        rivals = sorted(self.group - {lead})[:2]
        self._settle([message for agent in rivals for message in self._play(Call(agent, "on_election_timeout"))])

        winners = [agent for agent in rivals if self.agents[agent].has_won]
        if winners:
            winner = max(winners, key=lambda agent: self.agents[agent].terms)
            self._require_applied(winner, self._offer(winner))

    def _require_applied(self, lead: int, claim: int) -> None:
        if not self._is_applied_in_time(lead, claim):
            late = min(agent for agent in self.group if claim not in self.agents[agent].applied)
            problem = f"agent {late} has not applied claim {claim} after {_HEARTBEATS} heartbeats"
            self._fail(f"and agent {lead} has won, but {problem}")

    def _fail(self, problem: str) -> None:
        connected = f"agents {', '.join(map(str, sorted(self.group)))} are connected"
        self.replay.error = self.replay.error or ProgressFailure(f"rule 4: {connected} {problem}")

    def _is_applied_in_time(self, lead: int, claim: int) -> bool:
        for _ in range(_HEARTBEATS):
            self._call(lead, "on_heartbeat")
            if all(claim in self.agents[agent].applied for agent in self.group):
                return True
        return False

    def _elect(self, agent: int, is_busy: bool = False) -> bool:
        """A busy winner gets a heartbeat and a claim at once, so the replies to its first messages are out of date."""
        for _ in range(_ELECTION_ATTEMPTS):
            messages = deque(self._play(Call(agent, "on_election_timeout")))
            while messages and not self.agents[agent].has_won:
                messages.extend(self._pass_on(messages.popleft()))

            has_won = self.agents[agent].has_won
            if has_won and is_busy:
                messages.extend(self._play(Call(agent, "on_heartbeat")))
                messages.extend(self._play(Call(agent, "on_claim", (self._new_claim(),))))
            self._settle(messages)
            if has_won:
                return True
        return False

    def _new_claim(self) -> int:
        self.claims += 1
        return self.claims - 1

    def _offer(self, agent: int) -> int:
        claim = self._new_claim()
        self._call(agent, "on_claim", claim)
        return claim

    def _call(self, agent: int, handler: str, *arguments: Any) -> None:
        self._settle(self._play(Call(agent, handler, arguments)))

    def _settle(self, messages: Iterable[Cause]) -> None:
        """Passes on these messages and all that follow from them."""
        queue = deque(messages)
        while queue:
            queue.extend(self._pass_on(queue.popleft()))

    def _pass_on(self, message: Cause) -> list[Cause]:
        """Delivers a message and returns the replies, or delays it if it cannot arrive now."""
        is_cut_off = (self._sender(message) in self.group) != (message.agent in self.group)
        if is_cut_off or message.agent in self.holding:
            self.delayed.append(message)
            return []
        self.delivered_once.append(message)
        return self._deliver(message)

    def _sender(self, message: Cause) -> int:
        return int(self.replay.causes[message][0])

    def _deliver(self, message: Cause) -> list[Cause]:
        return self._play(Call(message.agent, "on_message"), message)

    def _play(self, call: Call, cause: Cause | None = None) -> list[Cause]:
        started = self.replay.play(Event(len(self.replay.played), call, cause))
        return [cause for cause in started if cause.handler == "on_message"]
