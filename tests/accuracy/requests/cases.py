"""Draws the scenarios of `score`."""

import copy
import itertools
import math
from dataclasses import dataclass
from random import Random

from reference import Entry, expect, law

GROUPS = ("steps", "parallel", "one_of")
POOL, SERVER = "workload.requests.slots", "servers[0].slots"
WIDE = 12  # No generated request has more steps side by side.
FIGURES = (
    "plain",
    "rare",
    "heavy tail",
    "rare and costly",
    "free load",
    "pool",
    "server",
    "tool",
    "rare tool",
    "overload",
)
HARMLESS = ("unedited", "insert", "insert in a loop", "remove", "reorder routes", "swap", "rename", "rare and tiny")
HARMFUL = (
    "slower",
    "new rare wait",
    "new rare call",
    "slower rare step",
    "route share",
    "spread",
    "cap",
    "insert and slower",
)
STEPS = (
    "timeout",
    "retried timeout",
    "hedge",
    "race",
    "fallback on a timeout",
    "fallback on errors",
    "fallback on a cap",
    "own context",
    "cache",
    "cache and compaction",
    "nested",
    "hedge under load",
)


def width(entry: Entry) -> int:
    inner = [width(part) for group in GROUPS for part in entry.get(group, [])] or [1]
    return int(entry.get("items", 1)) * (sum(inner) if "parallel" in entry else max(inner))


class Maker:
    def __init__(self, rng: Random) -> None:
        self.rng, self.numbers = rng, itertools.count()

    def time(self, mean: float) -> str:
        cv = self.rng.choice([0.3, 0.6])
        return self.rng.choice(
            [f"{mean:g}s", f"exponential(mean={mean:g}s)", *[f"lognormal(mean={mean:g}s, cv={cv})"] * 2]
        )

    def tool(self, time: str | None = None, **keys: object) -> Entry:
        return {"role": f"step{next(self.numbers)}x", "time": time or self.time(self.rng.randint(1, 9)), **keys}

    def call(self, time: str | None = None, **keys: object) -> Entry:
        return self.tool(
            time, **{"input": self.rng.randint(2, 30) * 100, "output": self.rng.randint(1, 9) * 50, **keys}
        )

    def tree(self, depth: int) -> Entry:
        rng = self.rng
        if depth == 0 or rng.random() < 0.3:
            entry = self.call() if rng.random() < 0.65 else self.tool(returns=rng.randint(1, 20) * 100)
        else:
            group = rng.choice(["steps", "parallel", "one_of"])
            entry = {group: [self.tree(depth - 1) for _ in range(rng.randint(2, 3))]}
            shares = [0.7, 0.3] if len(entry[group]) == 2 else [0.6, 0.3, 0.1]
            for route, share in zip(entry.get("one_of", []), shares, strict=False):
                route["probability"] = share
        for key, values in (
            ("probability", [0.3, 0.7]),
            ("items", [2, 3]),
            ("repeats", [2, {"probability": 0.4, "most": 3}]),
        ):
            if rng.random() < 0.2:
                entry[key] = rng.choice(values)
        return entry

    def scenario(self, workflow: list[Entry], history: str | None = None, agents: int = 1, **keys: object) -> Entry:
        workload = {"history": history or self.rng.choice(["all", "previous", "none"]), "workflow": workflow}
        return {
            "workload": workload,
            "team": {"agents": agents},
            "prices": {"input": 3, "output": 15},
            "diagnosis": {"runs": 0},
            "seed": self.rng.randint(1, 9999),
            **keys,
        }

    def nested(self, is_serial: bool = False) -> Entry:
        """Returns a call, a random tree of at most 25 s of work, and another call."""
        while True:
            whole = {"steps": [self.call(), self.tree(2), self.call()]}
            scenario = self.scenario(whole["steps"], agents=1 if is_serial or self.rng.random() < 0.4 else width(whole))
            if width(whole) <= WIDE and effect_of(scenario, whole["steps"][1])["work"] <= 25:
                return scenario

    def load(self, scenario: Entry, key: str | None, utilisation: float, slots: int) -> None:
        """Adds arrivals that use the slots under `key` to the given degree."""
        seconds = expect(scenario)["work" if key in (None, POOL) else key]
        interarrival = f"exponential(mean={seconds / slots / utilisation:.3f}s)"
        scenario["workload"]["requests"] = {"count": self.rng.choice([50, 100, 200]), "interarrival": interarrival}
        if key == POOL:
            scenario["workload"]["requests"]["slots"] = slots
        elif key == SERVER:
            scenario["servers"] = [{"slots": slots}]
        elif key:
            scenario["tools"] = {key.split(".")[1]: {"slots": slots}}


def effect_of(scenario: Entry, entry: Entry) -> dict[str, float]:
    return expect({**scenario, "workload": {**scenario["workload"], "workflow": [entry]}})


def figure_case(kind: str, rng: Random) -> tuple[Entry, float]:
    """Returns a scenario, and the probability of its rare branch, or 1."""
    make = Maker(rng)
    limited = rng.choice(["pool", "server", "rare tool"]) if kind == "overload" else kind
    scenario, rarest = make.nested(is_serial=limited == "pool"), 1.0
    workflow, mean = scenario["workload"]["workflow"], expect(scenario)
    if kind == "heavy tail":
        workflow.append(make.call(f"lognormal(mean={rng.randint(5, 20)}s, cv={rng.choice([1.5, 2])})"))
    elif kind == "rare and costly":
        rarest = rng.choice([0.005, 0.01])
        workflow.append(make.call("2s", probability=rarest, input=round(mean["tokens"] / rarest / 20), repeats=10))
    elif limited in ("rare", "free load", "rare tool") or (limited in ("pool", "server") and rng.random() < 0.5):
        rarest = rng.choice([0.005, 0.01, 0.03] if kind == "rare" else [0.02, 0.035, 0.07])
        time = make.time(round(mean["work"] * rng.uniform(0.3, 1) / rarest))
        workflow.insert(1, (make.call if limited == "server" else make.tool)(time, probability=rarest))
    elif kind == "tool":
        workflow.insert(1, make.tool(probability=0.6))
    if limited in ("free load", "pool", "server", "tool", "rare tool"):
        key = {"free load": None, "pool": POOL, "server": SERVER}.get(limited, f"tools.{workflow[1].get('role')}.slots")
        slots = rng.randint(1, 2) if "tool" in limited else rng.randint(3, 8)
        make.load(scenario, key, rng.uniform(1.05, 1.3) if kind == "overload" else rng.uniform(0.5, 0.9), slots)
    return scenario, rarest


@dataclass
class Edit:
    before: Entry
    after: Entry
    figure: str  # What gets worse: time, cost, p95 or success. Empty if the edit is harmless.
    size: float  # The least true change of that figure.


def edit_case(kind: str, rng: Random, has_load: bool) -> Edit:
    """A harmless edit moves no figure by 0.5 %. A harmful one moves one by at least 8 %, or success by 8 points."""
    make = Maker(rng)
    before = make.nested(is_serial=has_load)
    seconds = rng.randint(8, 15)
    main = make.call(f"lognormal(mean={seconds}s, cv=0.2)")
    routes = [make.call(make.time(2), probability=0.7), make.call(make.time(rng.randint(50, 70)), probability=0.3)]
    rounds = {"repeats": {"probability": 0.5, "most": 5}, "steps": [make.call(make.time(2)), make.tool("1s")]}
    rare = make.tool(make.time(60), probability=rng.choice([0.004, 0.01]))
    parts = {
        "remove": [make.tool("0.005s")],
        "reorder routes": [{"one_of": routes}],
        "route share": [{"one_of": routes}],
        "insert in a loop": [rounds],
        "cap": [rounds],
        "slower rare step": [rare],
    }
    before["workload"]["workflow"] = [*parts.get(kind, []), main, *before["workload"]["workflow"] * (kind != "spread")]
    if kind == "swap":
        before["workload"]["history"] = "none"
    if has_load:  # So many workers that hardly a request waits, before or after the edit.
        make.load(before, POOL, 0.2, 16)
    after, mean = copy.deepcopy(before), expect(before)
    workflow, share, chance = after["workload"]["workflow"], rng.uniform(0.15, 0.5), rng.choice([0.002, 0.005, 0.01])
    first = workflow[0]
    if kind.startswith("insert"):
        within = first["steps"] if kind == "insert in a loop" else workflow
        within.insert(rng.choice([0, 1, 2]), make.tool("0.005s"))
    if kind == "remove":
        del workflow[0]
    elif kind == "reorder routes":
        first["one_of"].reverse()
    elif kind == "swap":
        workflow[0], workflow[2] = workflow[2], first
    elif kind == "rename":
        first["role"] = "renamed"
    elif kind == "rare and tiny":
        workflow.append(make.tool("1s", probability=0.001))
    elif kind in ("slower", "insert and slower"):
        first["time"] = f"lognormal(mean={seconds + 0.1 * mean['work']:.2f}s, cv=0.2)"
    elif kind == "new rare wait":
        workflow.append(make.tool(make.time(round(share * mean["work"] / chance)), probability=chance))
    elif kind == "new rare call":
        workflow.append(make.call("1s", probability=chance, input=round(share * mean["cost"] / chance / 3e-6)))
    elif kind == "slower rare step":
        first["time"] = make.time(round(60 + share * mean["work"] / first["probability"]))
    elif kind == "route share":
        moved = math.ceil(9 * mean["work"] / (law(routes[1]["time"])[1] - 2)) / 100
        for route, sign in zip(first["one_of"], (-1, 1), strict=False):
            route["probability"] = round(route["probability"] + sign * moved, 2)
    elif kind == "cap":
        first["repeats"]["most"] = 2
        return Edit(before, after, "success", mean["success"] - expect(after)["success"])
    elif kind == "spread":
        first["time"] = f"lognormal(mean={seconds}s, cv={rng.choice([0.5, 0.8])})"
        old, new = (
            math.exp(1.645 * sigma - sigma * sigma / 2) for sigma in (law(main["time"])[2], law(first["time"])[2])
        )
        return Edit(before, after, "p95", new / old - 1)
    if kind in HARMLESS:
        return Edit(before, after, "", 0)
    # The edited step is in the outer list, so all its work adds to the time, which was at most the work.
    figure, key = ("cost", "cost") if kind == "new rare call" else ("time", "work")
    return Edit(before, after, figure, expect(after)[key] / mean[key] - 1)


def step_case(kind: str, rng: Random) -> Entry:
    make = Maker(rng)

    def slow(**keys: float) -> Entry:
        """Returns a call with a long tail. Its `keys` are durations, given as multiples of its mean."""
        mean = rng.randint(2, 9)
        time = rng.choice([f"exponential(mean={mean}s)", f"lognormal(mean={mean}s, cv=1.2)"])
        return make.call(time, **{key: f"{mean * factor * rng.uniform(0.8, 1.2):.2f}s" for key, factor in keys.items()})

    def guarded(entry: Entry) -> Entry:
        return {**entry, "fallback": [make.call(input=rng.randint(40, 90) * 100), make.tool()]}

    keys: Entry = {
        "retry": {"attempts": 1 if kind == "timeout" else 2, "backoff": f"{rng.randint(1, 4)}s", "jitter": "none"}
    }
    critic = {
        "repeats": {"probability": 0.6, "most": rng.randint(2, 3)},
        "steps": [make.call(), make.tool(returns=500)],
    }
    turn = [
        make.call(input=rng.randint(5, 30) * 1000),
        make.tool("exponential(mean=200s)", returns=rng.randint(1, 4) * 1000),
    ]
    middles: dict[str, list[Entry]] = {
        "timeout": [{**slow(timeout=2), "repeats": 2}],
        "retried timeout": [slow(timeout=1), make.tool("exponential(mean=4s)", timeout="6s")],
        "hedge": [{**slow(hedge=1.2), "repeats": 3}],
        "race": [{"first_of": [slow(), {"steps": [make.tool("2s"), slow()]}, slow(timeout=1)]}],
        "fallback on a timeout": [guarded({"steps": [slow(timeout=0.7), make.call()]})],
        "fallback on errors": [guarded(make.call()), guarded(make.call())],
        "fallback on a cap": [guarded(critic)],
        "own context": [{"returns": rng.randint(2, 9) * 100, "items": 2, "repeats": rng.randint(2, 4), "steps": turn}],
        "cache": [{"repeats": rng.randint(3, 6), "steps": turn}],
        "cache and compaction": [{"repeats": 2, "steps": [{"repeats": 2, "steps": turn}, make.call(compacts=True)]}],
        "nested": [guarded({"parallel": [slow(timeout=1, hedge=0.5), {"first_of": [critic, slow(timeout=0.5)]}]})],
        "hedge under load": [slow(hedge=1)],
    }
    needs_history = kind in ("own context", "cache", "cache and compaction")
    scenario = make.scenario(
        [make.call(), *middles[kind], make.call()],
        "all" if needs_history else None,
        2 if kind == "nested" else 1,
        **keys,
    )
    if kind == "fallback on errors":
        scenario["api_errors"] = {"rate": rng.choice([0.3, 0.4])}
    elif kind.startswith("cache"):
        scenario["workload"]["cache_lifetime"] = f"{rng.choice([120, 300])}s"
        scenario["prices"] |= {"cached_input": 0.3, "cache_write": 3.75}
    elif kind == "hedge under load":
        make.load(scenario, SERVER, 0.6, rng.randint(3, 6))
    return scenario
