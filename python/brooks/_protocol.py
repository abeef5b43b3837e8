"""The base class of protocols, and what their handlers can do."""

from __future__ import annotations

import copy
import operator
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from brooks._random import Draws, Random, SeededDraws

_MAX_SECONDS = 1e9


class ProtocolError(RuntimeError):
    """A handler raised an exception or an invariant broke. `__cause__` is the original exception."""


class Effect(NamedTuple):
    """A request of a handler, carried out when the handler returns."""

    kind: str
    """send, broadcast, timer, work or lead."""
    number: float
    """The recipient, delay, task or term."""
    payload: Any = None


class Context:
    """An agent's access to the world during one event. It has no clock and no view of the other agents."""

    def __init__(self, me: int, agents: int, tasks: Sequence[int], draws: Draws | None = None) -> None:
        self.me = me
        """This agent's index, from 0. Narration counts from 1: index 0 is "agent 1"."""
        self.agents = agents
        """The size of the team."""
        self._task_count = len(tasks)
        self.tasks = list(tasks)
        """The indices of all tasks, each after its dependencies."""
        self.random = Random(draws or SeededDraws(me))
        """Random numbers: `choice`, `randrange`, `randint`, `sample`, `shuffle`, `random` and `uniform`."""
        self.effects: list[Effect] = []
        """What the handler has asked for so far."""

    def send(self, to: int, message: Any) -> None:
        """Sends a copy of `message` over the scenario's network."""
        self.effects.append(Effect("send", _index("agent", to, self.agents), copy.deepcopy(message)))

    def broadcast(self, message: Any) -> None:
        """Sends a copy of `message` to every other agent."""
        self.effects.append(Effect("broadcast", 0, copy.deepcopy(message)))

    def set_timer(self, seconds: float, payload: Any = None) -> None:
        """Calls `on_timer` later. Timers cannot be cancelled; use `payload` to recognise a stale one."""
        if not 0 <= seconds <= _MAX_SECONDS:
            raise ValueError(f"timer of {seconds} seconds: expected 0 to {_MAX_SECONDS:g}")
        self.effects.append(Effect("timer", seconds, copy.deepcopy(payload)))

    def work(self, task: int) -> None:
        """Queues a task. The agent starts it once it is free and the dependencies are done; `on_done` follows."""
        self.effects.append(Effect("work", _index("task", task, self._task_count)))

    def lead(self, term: int) -> None:
        """Declares this agent the leader of a term. `explore` checks that no term has two."""
        self.effects.append(Effect("lead", _index("term", term, 2**32)))


class Protocol:
    """One agent of a protocol. Pass a subclass as `architecture`; each agent gets an instance.

    The instance's attributes are the agent's state, and the arguments of `__init__` are the protocol's parameters.
    State and messages are plain data: numbers, strings, containers, enums, and objects made of these. Handlers must
    take random numbers from `ctx.random` and must not change globals or class attributes, because `explore` returns to
    earlier states. It reports a handler that answers the same event in two ways.
    """

    def on_start(self, ctx: Context) -> None:
        """The run begins."""

    def on_message(self, ctx: Context, sender: int, message: Any) -> None:
        """A message arrived."""
        raise NotImplementedError(f"{type(self).__name__} does not define on_message")

    def on_timer(self, ctx: Context, payload: Any) -> None:
        """A timer fired."""
        raise NotImplementedError(f"{type(self).__name__} does not define on_timer")

    def on_done(self, ctx: Context, task: int) -> None:
        """A task passed to `ctx.work` is done, by this agent or by a faster one."""

    def describe_state(self) -> Mapping[str, object]:
        """Returns the names and values that show this agent's state. By default these are its public attributes."""
        return {name: value for name, value in vars(self).items() if not name.startswith("_")}

    @staticmethod
    def invariant(agents: Sequence[Any]) -> bool | None:
        """Checks all agents after every event, without changing them. Fails with `assert` or by returning False."""
        return None

    @staticmethod
    def falsify(message: Any) -> Any:
        """Returns what an equivocating sender says instead of `message`."""
        raise NotImplementedError("the sender equivocates, but the protocol does not define falsify")


def _index(name: str, value: int, count: int) -> int:
    index = operator.index(value)
    if not 0 <= index < count:
        raise ValueError(f"{name} {index}: expected 0 to {count - 1}")
    return index
