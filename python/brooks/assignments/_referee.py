"""What the graders share. A referee wraps a solution and judges its effects, never its attributes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from brooks import Context, Protocol


def require(condition: bool, message: str) -> None:
    """Like `assert`, but also under `python -O`."""
    if not condition:
        raise AssertionError(message)


@dataclass(frozen=True)
class Check:
    """One test of an assignment."""

    name: str
    agents: int
    tasks: int
    referee: Mapping[str, Any] = field(default_factory=dict)
    """Parameters of the referee."""
    network: Mapping[str, Any] = field(default_factory=dict)
    explore: Mapping[str, Any] | None = None
    """Fault bounds for a search of all orders; None for random runs only."""
    seconds: int = 3600
    """The deadline of a random run."""


class Referee(Protocol):
    """Runs the solution on every agent that is not dead."""

    solution_class: ClassVar[type[Protocol]]
    checks: ClassVar[Sequence[Check]]

    def __init__(self, dead: Sequence[int] = ()) -> None:
        self.dead = tuple(dead)
        self.solution = self.solution_class()

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        """Passes an event to the solution. Subclasses then inspect `ctx.effects`."""
        if ctx.me not in self.dead:
            getattr(self.solution, handler)(ctx, *arguments)

    def on_start(self, ctx: Context) -> None:
        self.step(ctx, "on_start")

    def on_message(self, ctx: Context, sender: int, message: Any) -> None:
        self.step(ctx, "on_message", sender, message)

    def on_timer(self, ctx: Context, payload: Any) -> None:
        self.step(ctx, "on_timer", payload)

    def on_done(self, ctx: Context, task: int) -> None:
        self.step(ctx, "on_done", task)
