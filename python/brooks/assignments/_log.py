"""The grader of `log`. It decides when agents time out, and compares the claims that they apply.

It also attaches to each message who has heard of which claim, as far as the sender can know. An agent that applies a
claim too early then fails at once, even if this run never goes on to lose the claim.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import reduce
from operator import or_
from typing import Any

from brooks import Context
from brooks._protocol import Effect
from brooks.assignments._log_scripts import SCRIPTS, Script, random_script
from brooks.assignments._referee import BrokenRule, Check, Referee, require, require_once, require_rule

_MAX_CLAIMS = 500
_RANDOM_SECONDS = 40
_BAD_NETWORK = {"delay": "lognormal(mean=0.5s, cv=2)", "loss": 0.15, "duplicate": 0.1}
# Elections are rare enough that a lead usually gets to commit something.
_RANDOM_ACTIONS = ("timeout", "claim", "claim", "claim", "heartbeat", "heartbeat", "heartbeat", "heartbeat")


def _scripted(name: str, script: Script) -> Check:
    return Check(name, script.agents, tasks=1, runs=1, script=lambda _: script)


def _random_scripts(name: str, agents: int) -> Check:
    return Check(name, agents, tasks=1, runs=200, script=lambda run: random_script(agents, seed=run))


def _random(name: str, agents: int, runs: int) -> Check:
    return Check(name, agents, 1, {}, _BAD_NETWORK, seconds=_RANDOM_SECONDS, runs=runs, must_finish=False)


class Log(Referee):
    work_phrase = "applies claim"
    checks = (
        *(_scripted(name, script) for name, script in SCRIPTS.items()),
        _random_scripts("random partitions, three agents", 3),
        _random_scripts("random partitions, five agents", 5),
        _random("bad network, three agents", 3, runs=20),
        _random("bad network, five agents", 5, runs=5),
        Check("rival leads", 3, 1, explore={"time_outs": 1}, runs=0),
    )

    def __init__(self) -> None:
        super().__init__()
        self.terms: list[int] = []
        self.has_won = False
        """Whether the agent has taken the lead since it last timed out."""
        self.offered: list[int] = []
        self.applied: list[int] = []
        self.heard: tuple[int, ...] = ()
        """For each agent, the claims that this agent can know to have reached it, as a set of bits."""

    def work_numbers(self, ctx: Context) -> range:
        return range(_MAX_CLAIMS)

    def remarks(self, me: int) -> dict[str, str]:
        return {"applied claims": str(self.applied)}

    def visible(self, message: Any) -> tuple[Any, str]:
        content, _ = message
        return content, ""

    def on_start(self, ctx: Context) -> None:
        """In the simulator, a run has random events, and a search gives each new lead one claim."""
        self.deliver(ctx, "on_start")

        if not self.budget.is_search:
            self._schedule_random_action(ctx)
        elif ctx.me == 0:
            # The search ends with this task, and may put it off until everything else has happened.
            ctx.work(0)
            self._act(ctx, "timeout")
        else:
            ctx.set_timer(1, "timeout")

    def on_timer(self, ctx: Context, payload: Any) -> None:
        self._act(ctx, payload)
        if not self.budget.is_search:
            self._schedule_random_action(ctx)

    def on_message(self, ctx: Context, sender: int, message: Any) -> None:
        had_won = self.has_won
        self.deliver(ctx, "on_message", sender, message)
        if self.budget.is_search and self.has_won and not had_won:
            self._act(ctx, "claim")

    def on_done(self, ctx: Context, task: int) -> None:
        """The tasks are the grader's own, so the solution does not hear of them."""

    def deliver(self, ctx: Context, handler: str, *arguments: Any) -> None:
        start = len(ctx.effects)
        super().deliver(ctx, handler, *arguments)
        # What the solution calls work goes to the board, and not to the simulator.
        ctx.effects[start:] = [effect for effect in ctx.effects[start:] if effect.kind != "work"]

    def step(self, ctx: Context, handler: str, *arguments: Any) -> None:
        if handler == "on_start" and not self.budget.is_search:
            # A search goes without this record, which would multiply its states.
            self.heard = (0,) * ctx.agents
        elif handler == "on_election_timeout":
            self.has_won = False
        elif handler == "on_claim":
            self.offered.append(arguments[0])
            self._hear(ctx.me, 1 << arguments[0])
        elif handler == "on_message":
            sender, (content, heard) = arguments
            arguments = (sender, content)
            self.heard = tuple(own | other for own, other in zip(self.heard, heard, strict=True))
            self._hear(ctx.me, reduce(or_, heard, 0))

        start = len(ctx.effects)
        super().step(ctx, handler, *arguments)
        ctx.effects[start:] = map(self._with_record, ctx.effects[start:])
        for kind, number, _ in ctx.effects[start:]:
            require(kind != "timer", "the grader keeps the time; use on_election_timeout and on_heartbeat")
            if kind == "lead":
                require(number >= 1, "terms start at 1")
                self.has_won = True
                self.terms = sorted({*self.terms, int(number)})
            elif kind == "work":
                require_rule(number not in self.applied, 3, f"claim {number} was applied twice")
                self.applied.append(int(number))
                self._require_witnesses(ctx, int(number))

    def _with_record(self, effect: Effect) -> Effect:
        is_message = effect.kind in ("send", "broadcast")
        return effect._replace(payload=(effect.payload, self.heard)) if is_message else effect

    def _hear(self, me: int, claims: int) -> None:
        self.heard = tuple(known | claims if agent == me else known for agent, known in enumerate(self.heard))

    def _require_witnesses(self, ctx: Context, claim: int) -> None:
        """Checks that no majority can have missed the claim. By rule 4 it would go on, and apply other claims first."""
        unaware = [str(agent) for agent, known in enumerate(self.heard) if not known >> claim & 1]
        # A claim that nobody has heard of was never offered, which breaks rule 3.
        is_too_early = ctx.agents // 2 < len(unaware) < ctx.agents
        problem = f"agent {ctx.me} applies claim {claim}, which a majority ({', '.join(unaware)}) may never have got"
        require_rule(not is_too_early, 2, problem)

    def _schedule_random_action(self, ctx: Context) -> None:
        ctx.set_timer(ctx.random.uniform(0, 2), ctx.random.choice(_RANDOM_ACTIONS))

    def _act(self, ctx: Context, action: str) -> None:
        match action:
            case "timeout":
                self.deliver(ctx, "on_election_timeout")
            case "heartbeat":
                self.deliver(ctx, "on_heartbeat")
            case "claim":
                self.deliver(ctx, "on_claim", len(self.offered) * ctx.agents + ctx.me)

    @staticmethod
    def invariant(agents: Sequence[Log]) -> None:
        require_once([agent.terms for agent in agents], "lead", "term {} has two leads")

        boards = [agent.applied for agent in agents]
        longest = max(boards, key=len)
        for agent, board in enumerate(boards):
            if board != longest[: len(board)]:
                ahead = boards.index(longest)
                first, second = next(pair for pair in zip(longest, board, strict=False) if pair[0] != pair[1])
                problem = f"the applied claims are {longest} at agent {ahead}, but {board} at agent {agent}"
                raise BrokenRule(2, problem, [(ahead, Effect("work", first)), (agent, Effect("work", second))])

        for claim in set(longest).difference(*(agent.offered for agent in agents)):
            raise BrokenRule(3, f"claim {claim} was never offered")
