"""What the graders share. A referee wraps a solution and judges its effects, never its attributes."""

from __future__ import annotations

import contextlib
import signal
import threading
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from brooks import Context, Protocol
from brooks._host import canonical
from brooks._random import Random, SeededDraws

_HANDLER_SECONDS = 2
_LONGEST_TIMER = 1e6


def require(condition: bool, message: str) -> None:
    """Like `assert`, but also under `python -O`."""
    if not condition:
        raise AssertionError(message)


@dataclass(frozen=True)
class Check:
    """One test of an assignment: random runs, a search of all orders, or both."""

    name: str
    agents: int
    tasks: int
    referee: Mapping[str, Any] = field(default_factory=dict)
    """Parameters of the referee."""
    network: Mapping[str, Any] = field(default_factory=dict)
    explore: Mapping[str, Any] | None = None
    """Fault bounds for a search of all orders; None for random runs only."""
    seconds: int = 3600
    """The length of a random run."""
    runs: int = 4
    must_finish: bool = True
    """Whether a run fails if tasks are left at its end."""
    task_seconds: int = 30
    slow_agent: int | None = None
    """An agent whose tasks take ten times as long."""


@dataclass
class Budget:
    """Counts the events of one run or search, so that the time of a check is bounded without a clock."""

    limit: int
    is_search: bool = False
    used: int = 0

    @property
    def is_spent(self) -> bool:
        return self.used > self.limit


class Referee(Protocol):
    """Runs the solution on every agent that is not dead."""

    solution_class: ClassVar[type[Protocol]]
    budget: ClassVar[Budget]
    checks: ClassVar[Sequence[Check]]

    def __init__(self, dead: Sequence[int] = ()) -> None:
        self.dead = tuple(dead)
        self.solution = self.solution_class()

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        """Passes an event to the solution. Subclasses then inspect `ctx.effects`."""
        if ctx.me in self.dead:
            return
        self.budget.used += 1
        require(not self.budget.is_spent, f"no end after {self.budget.limit:,} events")
        own = _SolutionContext(self, ctx, (handler, arguments))
        with _watchdog():
            getattr(self.solution, handler)(own, *arguments)
        ctx.effects.extend(own.effects)

    def timer_length(self, ctx: Context, seconds: float) -> float:
        """Returns how long a timer of the solution really takes."""
        return min(seconds, _LONGEST_TIMER)

    def work_numbers(self, ctx: Context) -> range:
        """Returns what the solution may pass to `ctx.work`."""
        return range(ctx._task_count)

    def on_start(self, ctx: Context) -> None:
        self.step(ctx, "on_start")

    def on_message(self, ctx: Context, sender: int, message: Any) -> None:
        self.step(ctx, "on_message", sender, message)

    def on_timer(self, ctx: Context, payload: Any) -> None:
        self.step(ctx, "on_timer", payload)

    def on_done(self, ctx: Context, task: int) -> None:
        self.step(ctx, "on_done", task)

    def describe_state(self) -> Mapping[str, object]:
        return self.solution.describe_state()


class _SolutionContext(Context):
    """The context that a solution sees: the referee controls its timers and, in a search, its random numbers."""

    def __init__(self, referee: Referee, ctx: Context, event: object) -> None:
        super().__init__(ctx.me, ctx.agents, referee.work_numbers(ctx))
        self.tasks = ctx.tasks
        self.random = Random(_FixedDraws((ctx.me, referee.solution, event))) if referee.budget.is_search else ctx.random
        self._referee, self._outer = referee, ctx

    def set_timer(self, seconds: float, payload: Any = None) -> None:
        super().set_timer(self._referee.timer_length(self._outer, seconds) if seconds > 0 else seconds, payload)


class _FixedDraws:
    """Draws that depend only on the state and the event. Branching on them would cost a search most of its depth."""

    def __init__(self, occasion: object) -> None:
        self._occasion = occasion
        self._draws: SeededDraws | None = None

    def below(self, bound: int, /) -> int:
        return int(self.fraction() * bound)

    def fraction(self) -> float:
        self._draws = self._draws or SeededDraws(canonical(self._occasion))
        return self._draws.fraction()


@contextlib.contextmanager
def _watchdog() -> Iterator[None]:
    """Ends a handler that loops forever, on platforms that have a timer of processor time."""
    if not hasattr(signal, "setitimer") or threading.current_thread() is not threading.main_thread():
        yield
        return
    if signal.getsignal(signal.SIGVTALRM) is not _interrupt:
        signal.signal(signal.SIGVTALRM, _interrupt)
    signal.setitimer(signal.ITIMER_VIRTUAL, _HANDLER_SECONDS)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)


class EndlessHandler(BaseException):
    """Not an `Exception`, so that a solution does not catch it by accident."""


def _interrupt(*_: object) -> None:
    raise EndlessHandler(f"the handler did not return within {_HANDLER_SECONDS} s")
