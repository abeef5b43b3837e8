"""The grader of `stealing`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from brooks import Context
from brooks.assignments._referee import Check, Referee, require


class Stealing(Referee):
    checks = (
        Check("one thief", agents=2, tasks=3, referee={"owners": [0]}, explore={}),
        Check("two thieves", agents=3, tasks=2, referee={"owners": [1]}, explore={}),
        Check("two victims", agents=3, tasks=8, referee={"owners": [0, 2]}),
        Check("deadline, first agent has all", agents=4, tasks=16, referee={"owners": [0]}, seconds=180),
        Check("deadline, third agent has all", agents=4, tasks=16, referee={"owners": [2]}, seconds=180),
    )

    def __init__(self, owners: Sequence[int]) -> None:
        super().__init__()
        self.owners = tuple(owners)
        self.started: list[float] = []
        self.is_busy = False
        self.sent = 0

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        allowed = ctx.agents * (ctx.agents + len(ctx.tasks))
        ctx.tasks = [task for task in ctx.tasks if self.owners[task % len(self.owners)] == ctx.me]
        self.is_busy &= handler != "on_done"
        super().step(ctx, handler, *arguments)
        for kind, task, _ in ctx.effects:
            if kind in ("send", "broadcast"):
                self.sent += 1
                require(self.sent <= allowed, f"rule 4: more than {allowed} messages")
            elif kind == "work":
                require(not self.is_busy, f"rule 2: task {task} was started before the previous one was done")
                self.is_busy = True
                self.started.append(task)

    @staticmethod
    def invariant(agents: Sequence[Stealing]) -> None:
        started = [task for agent in agents for task in agent.started]
        for task in started:
            require(started.count(task) == 1, f"rule 1: task {task} was started twice")
