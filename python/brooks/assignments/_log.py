"""The grader of `log`. It decides when agents time out, and compares the claims that they apply."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from brooks import Context
from brooks.assignments._log_scripts import SCRIPTS, Script
from brooks.assignments._referee import Check, Referee, require

_MAX_CLAIMS = 500
_RANDOM_SECONDS = 40
_BAD_NETWORK = {"delay": "lognormal(mean=0.5s, cv=2)", "loss": 0.15, "duplicate": 0.1}
# Elections are rare enough that a lead usually gets to commit something.
_RANDOM_ACTIONS = ("timeout", "claim", "claim", "claim", "heartbeat", "heartbeat", "heartbeat", "heartbeat")


def _scripted(name: str, script: Script) -> Check:
    # Duplicates would multiply in a solution that answers every message, so only the script that needs them has them.
    duplicate = 0.5 if name == "lead reaches two of five" else 0
    network = {"delay": "constant(10ms)", "duplicate": duplicate, "partitions": script.partitions()}
    return Check(name, script.agents, script.agents, {"script": name}, network, runs=1, task_seconds=1)


def _random(name: str, agents: int, runs: int) -> Check:
    return Check(name, agents, 1, {}, _BAD_NETWORK, seconds=_RANDOM_SECONDS, runs=runs, must_finish=False)


class Log(Referee):
    checks = (
        *(_scripted(name, script) for name, script in SCRIPTS.items()),
        _random("bad network, three agents", 3, runs=20),
        _random("bad network, five agents", 5, runs=5),
        Check("rival leads", 3, 1, explore={"time_outs": 1}, runs=0),
    )

    def __init__(self, script: str | None = None) -> None:
        """Without a script, a run has random events, and a search gives each new lead one claim."""
        super().__init__()
        self.script = script
        self.position = 0
        self.terms: list[int] = []
        self.has_won = False
        self.offered: list[int] = []
        self.applied: list[int] = []
        self.is_holding = False
        self.held: list[tuple[int, Any]] = []

    def work_numbers(self, ctx: Context) -> range:
        return range(_MAX_CLAIMS)

    def on_start(self, ctx: Context) -> None:
        self.step(ctx, "on_start")

        if self.script:
            if ctx.me not in SCRIPTS[self.script].survivors:
                ctx.work(ctx.me)
            self._schedule_step(ctx, SCRIPTS[self.script], elapsed=0)
        elif not self.budget.is_search:
            self._schedule_random_action(ctx)
        elif ctx.me == 0:
            # The search ends with this task, and may put it off until everything else has happened.
            ctx.work(0)
            self._act(ctx, "timeout")
        else:
            ctx.set_timer(1, "timeout")

    def on_timer(self, ctx: Context, payload: Any) -> None:
        if self.script:
            script = SCRIPTS[self.script]
            step = script.steps[self.position]
            self._act(ctx, step.action, step.claim)
            self.position += 1
            self._schedule_step(ctx, script, elapsed=self.position - 0.5)
        else:
            self._act(ctx, payload, self._new_claim(ctx))
            if not self.budget.is_search:
                self._schedule_random_action(ctx)

    def on_message(self, ctx: Context, sender: int, message: Any) -> None:
        if self.is_holding:
            self.held.append((sender, message))
            return

        had_won = self.has_won
        self.step(ctx, "on_message", sender, message)
        if self.budget.is_search and self.has_won and not had_won:
            self._act(ctx, "claim", self._new_claim(ctx))

    def on_done(self, ctx: Context, task: int) -> None:
        """The tasks are the grader's own, so the solution does not hear of them."""

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        start = len(ctx.effects)
        super().step(ctx, handler, *arguments)

        # What the solution calls work goes to the board, and not to the simulator.
        effects = ctx.effects[start:]
        ctx.effects[start:] = [effect for effect in effects if effect.kind != "work"]
        for kind, number, _ in effects:
            require(kind != "timer", "the grader keeps the time; use on_election_timeout and on_heartbeat")
            if kind == "lead":
                require(number >= 1, "terms start at 1")
                self.has_won = True
                self.terms = sorted({*self.terms, int(number)})
            elif kind == "work":
                self._apply(ctx, int(number))

    def _schedule_step(self, ctx: Context, script: Script, elapsed: float) -> None:
        """Sets a timer for this agent's next step, in the middle of its second and so after any new partition."""
        for position in range(self.position, len(script.steps)):
            step = script.steps[position]
            if step.agent == ctx.me:
                self.position = position
                label = f"claim {step.claim}" if step.action == "claim" else step.action
                ctx.set_timer(position + 0.5 - elapsed, label)
                return

    def _schedule_random_action(self, ctx: Context) -> None:
        ctx.set_timer(ctx.random.uniform(0, 2), ctx.random.choice(_RANDOM_ACTIONS))

    def _new_claim(self, ctx: Context) -> int:
        return len(self.offered) * ctx.agents + ctx.me

    def _act(self, ctx: Context, action: str, claim: int = 0) -> None:
        match action:
            case "timeout again" if self.has_won:
                pass
            case "timeout" | "timeout again":
                self.has_won = False
                self.step(ctx, "on_election_timeout")
            case "heartbeat":
                self.step(ctx, "on_heartbeat")
            case "claim":
                self.offered.append(claim)
                self.step(ctx, "on_claim", claim)
            case "hold messages":
                self.is_holding = True
            case "resume messages":
                self.is_holding = False
            case "release messages":
                for sender, message in reversed(self.held):
                    self.step(ctx, "on_message", sender, message)
                self.held = []
                self.is_holding = False
            case "deadline":
                problem = f"rule 4: a majority is connected, but this agent has applied only {self.applied}"
                require(self._has_closing_claim(), problem)

    def _apply(self, ctx: Context, claim: int) -> None:
        require(claim not in self.applied, f"rule 3: claim {claim} was applied twice")
        self.applied.append(claim)
        if self._has_closing_claim():
            ctx.work(ctx.me)

    def _has_closing_claim(self) -> bool:
        if not self.script:
            return False
        return any(claim >= SCRIPTS[self.script].first_closing_claim for claim in self.applied)

    @staticmethod
    def invariant(agents: Sequence[Log]) -> None:
        terms = [term for agent in agents for term in agent.terms]
        for term in terms:
            require(terms.count(term) == 1, f"rule 1: term {term} has two leads")

        ahead = max(range(len(agents)), key=lambda index: len(agents[index].applied))
        longest = agents[ahead].applied
        for index, agent in enumerate(agents):
            boards = f"agent {ahead + 1} has applied {longest}, but agent {index + 1} {agent.applied}"
            require(agent.applied == longest[: len(agent.applied)], f"rule 2: {boards}")

        for claim in longest:
            require(any(claim in agent.offered for agent in agents), f"rule 3: claim {claim} was never offered")
