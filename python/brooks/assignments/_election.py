"""The grader of `election`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from brooks import Context
from brooks.assignments._referee import Check, Referee, require

_END_OF_TEST = "end of the test"


class Election(Referee):
    checks = (
        Check("no faults", agents=5, tasks=1),
        Check("first agents dead", agents=5, tasks=1, referee={"dead": [0, 1]}),
        Check("last agents dead", agents=5, tasks=1, referee={"dead": [3, 4]}),
        Check("lost messages", agents=3, tasks=1, referee={"dead": [1]}, network={"loss": 0.4}),
        Check("half the team", agents=4, tasks=1, referee={"dead": [2, 3]}),
        Check("minority with duplicates", agents=5, tasks=1, referee={"dead": [0, 1, 2]}, network={"duplicate": 0.5}),
        Check("rival candidates", agents=3, tasks=1, explore={"time_outs": 1}),
    )

    def __init__(self, dead: Sequence[int] = ()) -> None:
        super().__init__(dead)
        self.terms: set[float] = set()

    def on_start(self, ctx: Context) -> None:
        super().on_start(ctx)
        # A minority passes by electing nobody. A dead agent then ends the run.
        if not self._has_majority(ctx) and ctx.me == self.dead[0]:
            ctx.set_timer(600, _END_OF_TEST)

    def on_timer(self, ctx: Context, payload: Any) -> None:
        if ctx.me in self.dead:
            ctx.work(0)
        else:
            super().on_timer(ctx, payload)

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        super().step(ctx, handler, *arguments)
        for kind, term, _ in list(ctx.effects):
            require(kind != "work", "the grader hands out the work; call ctx.lead instead of ctx.work")
            if kind == "lead":
                require(self._has_majority(ctx), "rule 3: a leader without a majority")
                self.terms.add(term)
                ctx.work(0)

    def _has_majority(self, ctx: Context) -> bool:
        return 2 * len(self.dead) < ctx.agents

    @staticmethod
    def invariant(agents: Sequence[Election]) -> None:
        terms = [term for agent in agents for term in agent.terms]
        for term in terms:
            require(terms.count(term) == 1, f"rule 1: term {term} has two leaders")
