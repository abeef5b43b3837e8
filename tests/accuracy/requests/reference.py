"""What a handwritten workflow means: its exact expectations (`expect`) and a simulator (`simulate`).

Both take a scenario as parsed YAML. Not covered: `per`, rate limits, outages, contention, prices by role, and the
order of ready steps at a concurrency between 1 and the width of the workflow.
"""

from __future__ import annotations

import contextlib
import functools
import heapq
import itertools
import math
import random
import re
from collections import deque
from collections.abc import Callable, Generator
from dataclasses import dataclass, field, replace
from typing import Any

Entry = dict[str, Any]
Process = Generator["Wait", Any, Any]
Context = tuple[tuple[int, int], ...]  # The identity and the tokens of each piece.
Sums = dict[str, float]


@functools.cache
def law(text: str) -> tuple[str, float, float]:
    """Reads "4s", "exponential(mean=4s)" or "lognormal(mean=4s, cv=0.5)" as (kind, mean, sigma of the logarithm)."""
    mean, cv = [*map(float, re.findall(r"[\d.]+", text)), 0.0][:2]
    return text.partition("(")[0], mean, math.sqrt(math.log(1 + cv * cv))


def draw(text: str, rng: random.Random) -> float:
    kind, mean, sigma = law(text)
    if kind == "lognormal":
        return mean * math.exp(rng.gauss(0, sigma) - sigma * sigma / 2)
    return rng.expovariate(1 / mean) if kind == "exponential" else mean


def is_call(step: Entry) -> bool:
    return "input" in step or "output" in step


def loop(entry: Entry) -> tuple[float, int]:
    """Returns the probability of another round, and the most rounds."""
    repeats = entry.get("repeats", 1)
    return (1.0, repeats) if isinstance(repeats, int) else (repeats["probability"], repeats["most"])


# Exact expectations. They hold while no step can fail or be cancelled, and without a cache or an own context.


def added(*parts: Sums) -> Sums:
    return {key: sum(part.get(key, 0) for part in parts) for part in parts for key in part}


@dataclass(frozen=True)
class Effect:
    """The expected effect of an entry. It turns a context of x tokens into one of `keeps` * x + `adds`."""

    skips: float = 1  # The probability that no step runs.
    keeps: float = 1
    adds: float = 0
    reads: float = 0  # How often its calls read the context that it was given.
    success: float = 1
    sums: Sums = field(default_factory=dict)  # calls, input, output, work, and seconds by resource

    def then(self, other: Effect) -> Effect:
        sums = added(self.sums, other.sums, {"input": self.adds * other.reads})
        return Effect(
            self.skips * other.skips,
            self.keeps * other.keeps,
            self.adds * other.keeps + other.adds,
            self.reads + self.keeps * other.reads,
            self.success * other.success,
            sums,
        )

    def beside(self, other: Effect) -> Effect:
        """The context survives if a branch that ran has kept it, or if neither ran."""
        skips = self.skips * other.skips
        keeps = 1 - (1 - self.keeps + self.skips) * (1 - other.keeps + other.skips) + skips
        return Effect(
            skips,
            keeps,
            self.adds + other.adds,
            self.reads + other.reads,
            self.success * other.success,
            added(self.sums, other.sums),
        )


def mix(cases: list[tuple[float, Effect]]) -> Effect:
    def mean(name: str) -> float:
        return float(sum(p * getattr(case, name) for p, case in cases))

    sums = added(*({key: p * value for key, value in case.sums.items()} for p, case in cases))
    return Effect(mean("skips"), mean("keeps"), mean("adds"), mean("reads"), mean("success"), sums)


def effect(entry: Entry, history: str, is_route: bool = False) -> Effect:
    if "role" in entry:
        seconds, call = law(entry["time"])[1], is_call(entry)
        sums = {"work": seconds, "calls": call, "input": entry.get("input", 0), "output": entry.get("output", 0)}
        sums["servers[0].slots" if call else f"tools.{entry['role']}.slots"] = seconds
        replaces = call and (history == "previous" or entry.get("compacts", False))
        body = Effect(
            0, not replaces, entry.get("output", 0) + entry.get("returns", 0), call and history != "none", 1, sums
        )
    elif "one_of" in entry:
        body = mix([(route["probability"], effect(route, history, True)) for route in entry["one_of"]])
    elif "steps" in entry:
        body = functools.reduce(Effect.then, (effect(inner, history) for inner in entry["steps"]))
    else:
        body = functools.reduce(Effect.beside, (effect(inner, history) for inner in entry["parallel"]))
    again, most = loop(entry)
    rest = Effect(success=again == 1)  # A loop of random length that asks for one round too many is no success.
    for _ in range(most):
        rest = body.then(mix([(again, rest), (1 - again, Effect())]))
    copies = functools.reduce(Effect.beside, [rest] * entry.get("items", 1))
    chance = 1 if is_route else entry.get("probability", 1)
    return mix([(chance, copies), (1 - chance, Effect())])


def expect(scenario: Entry) -> dict[str, float]:
    """Returns the calls, tokens, cost, success and work of a mean request, and its seconds by the key of a resource."""
    workload, prices = scenario["workload"], scenario["prices"]
    whole = effect({"steps": workload["workflow"]}, workload.get("history", "previous"))
    read, written = whole.sums["input"], whole.sums["output"]
    cost = (read * prices["input"] + written * prices["output"]) / 1e6
    return {**whole.sums, "tokens": read + written, "cost": cost, "success": whole.success}


# The simulator.


@dataclass(slots=True)
class Request:
    time: float = math.nan  # From its arrival to its answer or failure.
    calls: int = 0  # Answered or cancelled. A call that times out has failed.
    tokens: int = 0
    cost: float = 0
    success: bool = True


@dataclass(slots=True, eq=False)
class Wait:
    process: Process | None = None
    is_over: bool = False


@dataclass(slots=True)
class Slots:
    free: float
    queue: deque[Wait] = field(default_factory=deque)


@dataclass(slots=True, eq=False)
class Scope:
    """A request, a racer, or an entry with a fallback. Once it is stopped, its steps take no time and cost nothing."""

    parent: Scope | None = None
    stopped_at: float | None = None
    waits: list[Wait] = field(default_factory=list)

    def is_dead(self) -> bool:
        return self.stopped_at is not None or (self.parent is not None and self.parent.is_dead())


@dataclass(slots=True)
class Branch:
    request: Request
    scope: Scope
    lanes: Slots  # `team.agents`
    context: Context = ()
    cache: dict[str, tuple[Context, float]] = field(default_factory=dict)  # By role: last context, time of sending.
    has_run: bool = False

    def fork(self, scope: Scope | None = None) -> Branch:
        return Branch(self.request, scope or self.scope, self.lanes, self.context, self.cache)

    def follow(self, branches: list[Branch]) -> None:
        """Goes on with what the branches have left. Each piece of context counts once."""
        if ran := [branch for branch in branches if branch.has_run]:
            self.context = tuple(dict.fromkeys(piece for branch in ran for piece in branch.context))
            news = {role: kept for branch in ran for role, kept in branch.cache.items() if kept != self.cache.get(role)}
            self.cache, self.has_run = self.cache | news, True


class Run:
    def __init__(self, scenario: Entry, rng: random.Random) -> None:
        self.scenario, self.workload, self.rng = scenario, scenario["workload"], rng
        self.history = self.workload.get("history", "previous")
        self.agents = scenario.get("team", {}).get("agents", 1)
        self.pool = Slots(self.workload.get("requests", {}).get("slots", math.inf))
        self.server = Slots(scenario.get("servers", [{}])[0].get("slots", math.inf))
        self.tools = {name: Slots(tool["slots"]) for name, tool in scenario.get("tools", {}).items()}
        self.no_limit = Slots(math.inf)
        self.now, self.serial = 0.0, itertools.count()
        self.timers: list[tuple[float, int, Wait]] = []
        self.ready: deque[tuple[Wait, bool | None]] = deque()

    # Events

    def play(self) -> None:
        while self.ready or self.timers:
            if not self.ready:
                self.now, _, wait = heapq.heappop(self.timers)
                self.wake(wait, True)
                continue
            wait, result = self.ready.popleft()
            if wait.process:
                with contextlib.suppress(StopIteration):
                    wait.process.send(result).process = wait.process

    def wake(self, wait: Wait, result: bool | None = None) -> None:
        if not wait.is_over:
            wait.is_over = True
            self.ready.append((wait, result))

    def wait_in(self, scope: Scope) -> Wait:
        """The wait ends with False if a scope around it is stopped. A request that fails lets running steps finish."""
        wait = Wait()
        while scope.parent:
            scope.waits.append(wait)
            scope = scope.parent
        return wait

    def stop(self, scope: Scope) -> None:
        if not scope.is_dead():
            scope.stopped_at = self.now
            for wait in scope.waits:
                self.wake(wait, False)

    def sleep(self, seconds: float, scope: Scope) -> Wait:
        wait = self.wait_in(scope)
        heapq.heappush(self.timers, (self.now + seconds, next(self.serial), wait))
        return wait

    def holding(self, slots: Slots, scope: Scope, work: Process) -> Process:
        """Does the work in one of the slots, which are given out in order of arrival."""
        if slots.free:
            slots.free -= 1
        else:
            slots.queue.append(self.wait_in(scope))
            if not (yield slots.queue[-1]):
                return None
        result = None if scope.is_dead() else (yield from work)
        while slots.queue and slots.queue[0].is_over:
            slots.queue.popleft()
        if slots.queue:
            self.wake(slots.queue.popleft(), True)
        else:
            slots.free += 1
        return result

    def together(self, processes: list[Process]) -> Process:
        def reporting(process: Process) -> Process:
            yield from process
            processes.remove(process)
            if not processes:
                self.wake(done)

        done = Wait()
        for process in processes:
            self.wake(Wait(reporting(process)))
        yield done

    # Entries. The keys apply in this order: probability, items, fallback, returns of a group, repeats, hedge, timeout.

    def request(self, request: Request, arrival: float) -> Process:
        scope = Scope()
        yield self.sleep(arrival - self.now, scope)
        branch = Branch(request, scope, Slots(self.agents))
        yield from self.holding(self.pool, scope, self.sequence(self.workload["workflow"], branch))
        request.success &= not scope.is_dead()
        request.time = (self.now if scope.stopped_at is None else scope.stopped_at) - arrival

    def sequence(self, entries: list[Entry], at: Branch) -> Process:
        for entry in entries:
            yield from self.entry(entry, at)

    def fan_out(self, entries: list[Entry], start: Callable[[Entry, Branch], Process], at: Branch) -> Process:
        branches = [at.fork() for _ in entries]
        yield from self.together([start(entry, branch) for entry, branch in zip(entries, branches, strict=True)])
        at.follow(branches)

    def entry(self, entry: Entry, at: Branch, is_route: bool = False) -> Process:
        if "probability" in entry and not is_route and self.rng.random() >= entry["probability"]:
            return self.sequence([], at)
        return self.fan_out([entry] * entry["items"], self.copy, at) if "items" in entry else self.copy(entry, at)

    def copy(self, entry: Entry, at: Branch) -> Process:
        return self.guarded(entry, at) if "fallback" in entry else self.rounds(entry, at)

    def guarded(self, entry: Entry, at: Branch) -> Process:
        """The fallback reads what the entry was given. Later steps read what the entry would have left."""
        first = at.fork(Scope(at.scope))
        yield from self.rounds(entry, first)
        if first.scope.is_dead():
            yield from self.sequence(entry["fallback"], at.fork())
        at.follow([first])

    def rounds(self, entry: Entry, at: Branch) -> Process:
        has_own_context = "returns" in entry and "role" not in entry
        inner = replace(at, context=(), cache={}) if has_own_context else at
        again, most = loop(entry)
        for _ in range(most):
            yield from self.body(entry, inner)
            if again < 1 and self.rng.random() >= again:
                break
        else:
            if again < 1 and at.scope.parent:
                self.stop(at.scope)
            elif again < 1:
                at.request.success = False
        if has_own_context:
            at.context, at.has_run = (*at.context, (next(self.serial), entry["returns"])), True

    def body(self, entry: Entry, at: Branch) -> Process:
        if "hedge" in entry:
            plain = {
                key: entry[key] for key in entry.keys() & {"role", "time", "input", "output", "returns", "timeout"}
            }
            return self.race([plain, {"steps": [{"role": "", "time": entry["hedge"]}, plain]}], at)
        if "role" in entry:
            return self.step(entry, at)
        if "one_of" in entry:
            weights = [route["probability"] for route in entry["one_of"]]
            return self.entry(self.rng.choices(entry["one_of"], weights)[0], at, True)
        if "first_of" in entry:
            return self.race(entry["first_of"], at)
        return (
            self.sequence(entry["steps"], at) if "steps" in entry else self.fan_out(entry["parallel"], self.entry, at)
        )

    def race(self, entries: list[Entry], at: Branch) -> Process:
        """The first to finish stops the others. Later steps read what the first in the list would have left."""

        def racer(entry: Entry, branch: Branch) -> Process:
            yield from self.entry(entry, branch)
            if not branch.scope.is_dead():
                for other in branches:
                    if other is not branch:
                        self.stop(other.scope)

        branches = [at.fork(Scope(at.scope)) for _ in entries]
        for branch in branches[1:]:
            branch.lanes = Slots(self.agents)
        yield from self.together([racer(entry, branch) for entry, branch in zip(entries, branches, strict=True)])
        if all(branch.scope.is_dead() for branch in branches):
            self.stop(at.scope)
        at.follow(branches[:1])

    def step(self, step: Entry, at: Branch) -> Process:
        read = () if self.history == "none" else at.context
        if not at.scope.is_dead():
            yield from self.holding(at.lanes, at.scope, self.attempts(step, read, at))
        if is_call(step) and (self.history == "previous" or step.get("compacts")):
            at.context = ()
        at.context, at.has_run = (
            (*at.context, (next(self.serial), step.get("output", 0) + step.get("returns", 0))),
            True,
        )

    def attempts(self, step: Entry, read: Context, at: Branch) -> Process:
        """`retry.backoff` must be a duration, with `jitter: none`."""
        retry = self.scenario.get("retry", {"attempts": 1})
        error_rate = self.scenario.get("api_errors", {}).get("rate", 0) if is_call(step) else 0
        slots = self.server if is_call(step) else self.tools.get(step["role"], self.no_limit)
        for attempt in range(retry["attempts"]):
            if attempt and not (yield self.sleep(law(retry["backoff"])[1], at.scope)):
                break
            if error_rate and self.rng.random() < error_rate:
                continue
            if (yield from self.holding(slots, at.scope, self.attempt(step, read, at))):
                return True
            if at.scope.is_dead():
                break
        self.stop(at.scope)
        return False

    def attempt(self, step: Entry, read: Context, at: Branch) -> Process:
        """A call that times out or is cancelled is billed its input, but no output."""
        seconds, sent = draw(step["time"], self.rng), self.now
        timeout = law(step["timeout"])[1] if "timeout" in step else math.inf
        is_cancelled = not (yield self.sleep(min(seconds, timeout), at.scope))
        is_answered = not is_cancelled and seconds <= timeout
        if is_call(step):
            prices, output = self.scenario["prices"], step["output"] * is_answered
            prompt = step["input"] + sum(tokens for _, tokens in read)
            price = prompt * prices["input"]
            if "cache_lifetime" in self.workload:
                before, last_sent = at.cache.get(step["role"], ((), -math.inf))
                cached = step["input"] + sum(tokens for _, tokens in before) * (read[: len(before)] == before)
                cached *= sent - last_sent <= law(self.workload["cache_lifetime"])[1]
                price = cached * prices["cached_input"] + (prompt - cached) * prices["cache_write"]
                if is_answered:
                    at.cache = at.cache | {step["role"]: (read, sent)}
            at.request.calls += is_answered or is_cancelled
            at.request.tokens += prompt + output
            at.request.cost += (price + output * prices["output"]) / 1e6
        return is_answered


def simulate(scenario: Entry, rng: random.Random) -> list[Request]:
    """Returns the requests of one run, which starts with empty queues."""
    run, load = Run(scenario, rng), scenario["workload"].get("requests", {"count": 1, "interarrival": "0s"})
    requests, arrival = [Request() for _ in range(load["count"])], 0.0
    for request in requests:
        run.wake(Wait(run.request(request, arrival)))
        arrival += draw(load["interarrival"], rng)
    run.play()
    return requests
