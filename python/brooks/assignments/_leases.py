"""The grader of `leases`. It numbers each lease on the wire, so it knows a stale draft whatever its token is."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from brooks import Context
from brooks.assignments._referee import Check, Referee, require


class Leases(Referee):
    checks = (
        Check("no faults", agents=4, tasks=6),
        Check("first worker dead", agents=3, tasks=4, referee={"dead": [1]}),
        Check("last worker dead", agents=3, tasks=4, referee={"dead": [2]}),
        Check("late drafts", agents=3, tasks=1, explore={"time_outs": 2}),
        Check("lost messages", agents=3, tasks=2, network={"loss": 0.2}, explore={"lost": 1}),
        Check("duplicated messages", agents=3, tasks=4, network={"duplicate": 0.5}),
    )

    def __init__(self, dead: Sequence[int] = ()) -> None:
        super().__init__(dead)
        self.leases: dict[int, int] = {}
        self.merged: set[int] = set()

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        if ctx.me == 0:
            super().step(ctx, handler, *arguments)
            self._judge(ctx, is_timer=handler == "on_timer", draft=None)

    def on_message(self, ctx: Context, sender: int, message: Any) -> None:
        _, task, token, serial = message
        if ctx.me == 0:
            self.solution.on_message(ctx, sender, ("draft", task, token))
            self._judge(ctx, is_timer=False, draft=(task, serial))
        elif ctx.me not in self.dead:
            ctx.send(0, ("draft", task, token, serial))

    def _judge(self, ctx: Context, *, is_timer: bool, draft: tuple[int, str] | None) -> None:
        for index, effect in enumerate(ctx.effects):
            match effect:
                case ("send", worker, ("lease", task, token)) if worker != 0:
                    require(task not in self.merged, f"rule 2: task {task} was leased after its merge")
                    require(is_timer or task not in self.leases, f"rule 2: task {task} is still leased")
                    self.leases[task] = self.leases.get(task, 0) + 1
                    ctx.effects[index] = effect._replace(payload=("lease", task, token, f"#{self.leases[task]}"))
                case ("send" | "broadcast", _, message):
                    raise AssertionError(f"sent {message!r}; expected ('lease', task, token) to one worker")
                case ("work", number, _):
                    require(number not in self.merged, f"rule 1: task {number} was merged twice")
                    latest = (int(number), f"#{self.leases.get(int(number))}")
                    require(draft == latest, f"rule 3: task {number} was merged without a draft of its latest lease")
                    self.merged.add(int(number))
