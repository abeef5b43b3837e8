"""What a handwritten workflow means: its exact expectations (`expect`) and a simulator (`simulate`).

Both take a scenario as parsed YAML. Not covered: `per`, errors, rate limits, contention, prices by role, and the
order of ready steps at a concurrency between 1 and the width of the workflow.
"""

from __future__ import annotations

import functools
import heapq
import itertools
import math
import random
import re
from collections import deque
from collections.abc import Callable, Generator
from dataclasses import dataclass, field
from typing import Any

Entry = dict[str, Any]
Process = Generator["Wait", None, None]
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


# Exact expectations.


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
    time: float = math.nan  # From its arrival to its answer.
    calls: int = 0
    tokens: int = 0
    cost: float = 0
    success: bool = True


@dataclass(slots=True, eq=False)
class Wait:
    """What a process yields. The process continues when the wait is put on the list of ready ones."""

    process: Process | None = None


@dataclass(slots=True)
class Slots:
    free: float
    queue: deque[Wait] = field(default_factory=deque)


@dataclass(slots=True)
class Branch:
    request: Request
    lanes: Slots  # `team.agents`
    context: tuple[tuple[int, int], ...] = ()  # The identity and the tokens of each piece.
    has_run: bool = False

    def follow(self, branches: list[Branch]) -> None:
        """Goes on with what the branches have left. Each piece of context counts once."""
        if ran := [branch for branch in branches if branch.has_run]:
            self.context = tuple(dict.fromkeys(piece for branch in ran for piece in branch.context))
            self.has_run = True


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
        self.ready: deque[Wait] = deque()

    # Events

    def play(self) -> None:
        while self.ready or self.timers:
            if self.ready:
                wait = self.ready.popleft()
            else:
                self.now, _, wait = heapq.heappop(self.timers)
            if wait.process and (next_wait := next(wait.process, None)):
                next_wait.process = wait.process

    def sleep(self, seconds: float) -> Wait:
        wait = Wait()
        heapq.heappush(self.timers, (self.now + seconds, next(self.serial), wait))
        return wait

    def holding(self, slots: Slots, work: Process) -> Process:
        """Does the work in one of the slots, which are given out in order of arrival."""
        if slots.free:
            slots.free -= 1
        else:
            slots.queue.append(Wait())
            yield slots.queue[-1]
        yield from work
        if slots.queue:
            self.ready.append(slots.queue.popleft())
        else:
            slots.free += 1

    def together(self, processes: list[Process]) -> Process:
        def reporting(process: Process) -> Process:
            yield from process
            processes.remove(process)
            if not processes:
                self.ready.append(done)

        done = Wait()
        self.ready.extend(Wait(reporting(process)) for process in processes)
        yield done

    # Entries. The keys apply in this order: probability, items, repeats.

    def request(self, request: Request, arrival: float) -> Process:
        yield self.sleep(arrival - self.now)
        branch = Branch(request, Slots(self.agents))
        yield from self.holding(self.pool, self.sequence(self.workload["workflow"], branch))
        request.time = self.now - arrival

    def sequence(self, entries: list[Entry], at: Branch) -> Process:
        for entry in entries:
            yield from self.entry(entry, at)

    def fan_out(self, entries: list[Entry], start: Callable[[Entry, Branch], Process], at: Branch) -> Process:
        branches = [Branch(at.request, at.lanes, at.context) for _ in entries]
        yield from self.together([start(entry, branch) for entry, branch in zip(entries, branches, strict=True)])
        at.follow(branches)

    def entry(self, entry: Entry, at: Branch, is_route: bool = False) -> Process:
        if "probability" in entry and not is_route and self.rng.random() >= entry["probability"]:
            return self.sequence([], at)
        return self.fan_out([entry] * entry["items"], self.rounds, at) if "items" in entry else self.rounds(entry, at)

    def rounds(self, entry: Entry, at: Branch) -> Process:
        again, most = loop(entry)
        for _ in range(most):
            yield from self.body(entry, at)
            if again < 1 and self.rng.random() >= again:
                return
        if again < 1:
            at.request.success = False

    def body(self, entry: Entry, at: Branch) -> Process:
        if "role" in entry:
            return self.step(entry, at)
        if "one_of" in entry:
            weights = [route["probability"] for route in entry["one_of"]]
            return self.entry(self.rng.choices(entry["one_of"], weights)[0], at, True)
        if "steps" in entry:
            return self.sequence(entry["steps"], at)
        return self.fan_out(entry["parallel"], self.entry, at)

    def step(self, step: Entry, at: Branch) -> Process:
        slots = self.server if is_call(step) else self.tools.get(step["role"], self.no_limit)
        yield from self.holding(at.lanes, self.holding(slots, self.work(step)))
        if is_call(step):
            self.bill(step, at)
            if self.history == "previous" or step.get("compacts"):
                at.context = ()
        at.context = (*at.context, (next(self.serial), step.get("output", 0) + step.get("returns", 0)))
        at.has_run = True

    def work(self, step: Entry) -> Process:
        yield self.sleep(draw(step["time"], self.rng))

    def bill(self, step: Entry, at: Branch) -> None:
        prices = self.scenario["prices"]
        prompt = step["input"] + (0 if self.history == "none" else sum(tokens for _, tokens in at.context))
        at.request.calls += 1
        at.request.tokens += prompt + step["output"]
        at.request.cost += (prompt * prices["input"] + step["output"] * prices["output"]) / 1e6


def simulate(scenario: Entry, rng: random.Random) -> list[Request]:
    """Returns the requests of one run, which starts with empty queues."""
    run, load = Run(scenario, rng), scenario["workload"].get("requests", {"count": 1, "interarrival": "0s"})
    requests, arrival = [Request() for _ in range(load["count"])], 0.0
    for request in requests:
        run.ready.append(Wait(run.request(request, arrival)))
        arrival += draw(load["interarrival"], rng)
    run.play()
    return requests
