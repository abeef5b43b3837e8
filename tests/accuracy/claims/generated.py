"""Random sweeps, a few fixed ones for the rare kinds of finding, and the edits that remove a cause."""

import copy
import random
from typing import Any

Json = dict[str, Any]

TEAMS = [
    "self_claim",
    "preassigned",
    "lead_dynamic",
    "work_stealing",
    "lead_assigned",
    "hierarchical",
    "hybrid",
    "dispatcher",
]
LEADS = {"lead_dynamic", "lead_assigned", "hierarchical", "hybrid"}
SHAPES = ["amdahl"] * 4 + ["fork_join", "fork_join", "layered", "layered"]
SHAPES += ["tree", "random", "lattice", "chain", "stream"]
FAULTS: list[tuple[str, list[float]]] = [
    *[("error_rate", [0, 0.1, 0.3]), ("conflict_probability", [0, 0.05, 0.25])] * 2,
    ("stall_rate", [0, 0.03, 0.1]),
    ("crash_rate", [0, 0.005, 0.03]),
]
RATES = {"errors": "error_rate", "conflicts": "conflict_probability", "stalls": "stall_rate", "crashes": "crash_rate"}
SECTIONS = {"rate_limit": "rate_limits", "model_server": "servers", "rounds": "pacing"}


class Generator:
    """Draws one scenario. `tasks` is its mean number of tasks, where that is known and the same at all points."""

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.kind = rng.choice(SHAPES)
        shape, tasks = self.shape()
        self.tasks: float | None = tasks
        times = ["60s", "lognormal(mean=60s, cv=0.3)", "lognormal(mean=60s, cv=0.6)", "exponential(mean=60s)"]
        self.profile: Json = {
            "latency": {"task": rng.choice(times), "idle": rng.choice(["2s", "6s", "15s"])},
            "tokens": {"system": 2000, "briefing": rng.choice([0, 4000]), "per_message": 50},
        }
        self.scenario: Json = {
            "workload": {self.kind: shape, "size": "500 tokens"},
            "team": {"profile": self.profile},
            "architecture": rng.choice(TEAMS[:4]),
        }
        self.axes: Json = {}

        if self.chance(0.6):
            self.scenario["prices"] = {"input": 3, "output": 15}
        for mechanism in rng.sample(range(14), rng.choice([0, 1, 1, 2, 2, 3])):
            self.add(mechanism, self.chance(0.45) and len(self.axes) < 2, tasks)
        self.add_axes()
        self.scenario.update(
            sweep=self.axes, replications=rng.choice([3, 10, 10, 20, 30, 50]), seed=rng.randrange(1, 10**6)
        )

    def chance(self, probability: float) -> bool:
        return self.rng.random() < probability

    def shape(self) -> tuple[Json, float]:
        pick = self.rng.choice
        depth, width, tasks = self.rng.randint(2, 4), self.rng.randint(3, 8), pick([10, 20, 30, 40])
        amdahl = {
            "tasks": tasks,
            "parallel_fraction": pick([0.5, 0.8, 0.9, 1]),
            "free": pick(["after", "after", "beside"]),
        }
        shapes: dict[str, tuple[Json, float]] = {
            "amdahl": (amdahl, tasks),
            "fork_join": ({"stages": depth, "width": width}, 1 + depth * (width + 1)),
            "layered": ({"layers": depth, "width": width, "edge_probability": pick([0.1, 0.3])}, depth * width),
            "tree": ({"depth": depth, "branching": 3, "direction": pick(["in", "out"])}, (3**depth - 1) // 2),
            "random": ({"tasks": tasks, "edge_probability": pick([0.03, 0.1])}, tasks),
            "lattice": ({"tasks": depth * width, "width": width}, depth * width),
            "chain": ({"tasks": 10}, 10),
            "stream": ({"tasks": 60, "interarrival": f"exponential(mean={pick([15, 25, 40])}s)"}, 60),
        }
        return shapes[self.kind]

    def add(self, mechanism: int, is_axis: bool, tasks: float) -> None:
        pick, scenario = self.rng.choice, self.scenario
        if mechanism < len(FAULTS):
            self.add_fault(*FAULTS[mechanism], is_axis)
        elif mechanism in (6, 7):
            scenario["resources"] = {"tests": {"capacity": pick([1, 2]), "service": pick(["10s", "25s"])}}
            if is_axis:
                self.axes["resources.tests.capacity"] = [1, 2, 4]
        elif mechanism == 8:
            scenario["rate_limits"] = [{"requests_per_minute": pick([4, 8]), "burst": 2, "when_limited": "wait"}]
        elif mechanism == 9:
            scenario["servers"] = [{"slots": pick([3, 6]), "contention": pick([0, 0.15])}]
        elif mechanism == 10:
            scenario["pacing"] = "rounds"
            if is_axis:
                self.axes["pacing"] = ["async", "rounds"]
        elif mechanism == 11:
            scenario["network"] = {"delay": pick(["1s", "8s"])}
        elif mechanism == 12 and self.kind != "stream":
            scenario["limits"] = {"time": f"{round((self.tasks or tasks) * pick([0.6, 1.3]))}m"}
        elif mechanism == 13 and self.kind == "amdahl":
            scenario["workload"]["discovery"] = {"probability": 0.3, "children": 2}
            self.tasks = 1.6 * tasks

    def add_fault(self, key: str, levels: list[float], is_axis: bool) -> None:
        self.profile[key] = self.rng.choice(levels[1:])
        if key == "crash_rate" and self.chance(0.6):
            self.profile["recovery"] = "never"
            if self.chance(0.5):
                self.scenario["failure"] = {"detector": {"heartbeat": "10s", "timeout": "40s"}, "reassign": True}
        if is_axis:
            self.axes["team.profile." + key] = levels

    def add_axes(self) -> None:
        rng, axes = self.rng, self.axes
        if self.chance(0.55):
            axes["architecture"] = rng.sample(TEAMS, rng.choice([2, 2, 3]))
        if self.chance(0.15) and len(axes) < 3:
            axes["team.profile.latency.mean"] = ["20s", "60s", "240s"]
        if self.kind in ("amdahl", "fork_join") and "limits" not in self.scenario and self.chance(0.2):
            self.tasks = None
            if self.chance(0.5):
                self.scenario["scaling"] = "scaled"
            else:
                axes["scaling"] = ["fixed", "scaled"]

        if axes and self.chance(0.08):
            self.scenario["team"]["agents"] = rng.choice([4, 8])
            return
        largest = 8 if self.tasks is None else 24
        sizes = [size for size in (2, 3, 4, 5, 6, 8, 10, 12, 16, 24) if size <= largest]
        sizes = rng.sample(sizes, rng.choice([2, 3, 4, 4, 5, 5, 6]))
        axes["agents"] = sorted(sizes + [1] * self.chance(0.8))


def rare(seed: int) -> list[Json]:
    """Returns sweeps with the kinds of finding that random ones seldom have."""

    def sweep(workload: Json, profile: Json, axes: Json, **settings: object) -> Json:
        team = {"profile": {"latency": {"task": "lognormal(mean=60s, cv=0.2)", "idle": "2s"}, **profile}}
        scenario = {"workload": workload, "team": team, "architecture": "self_claim", "sweep": axes}
        return {**scenario, "replications": 30, "seed": seed, **settings}

    def amdahl(tasks: int, parallel: float, free: str) -> Json:
        return {"amdahl": {"tasks": tasks, "parallel_fraction": parallel, "free": free}, "size": "500 tokens"}

    sizes = {"agents": [1, 2, 4, 8]}
    long_task = [{"id": "long", "size": "4000 tokens"}, *({"id": f"t{n}", "size": "500 tokens"} for n in range(6))]
    steady = {"latency": {"task": "60s", "idle": "2s"}}
    return [
        # Two agents would be advised, and for them splitting the long task gains little.
        sweep({"tasks": long_task}, {"latency": {"ttft": "1s", "tokens_per_second": 20}}, {"agents": [1, 4, 8]}),
        sweep(amdahl(20, 0.5, "beside"), {}, sizes),
        sweep(amdahl(20, 0.8, "after"), steady, {**sizes, "team.profile.conflict_probability": [0, 0.3]}),
        sweep(amdahl(20, 0.8, "after"), steady, {**sizes, "network.delay": ["1s", "2s"]}),
        sweep(amdahl(20, 0.8, "after"), steady, {**sizes, "architecture": ["self_claim", "preassigned", "hybrid"]}),
        sweep(amdahl(40, 0.9, "after"), {}, sizes, limits={"time": "18m"}),
        # The curve must fall clearly with every seed, or there is no finding on Gunther's law to check.
        sweep(
            amdahl(32, 1, "after"),
            {"conflict_probability": 0.15},
            {"agents": [1, 2, 3, 4, 6, 8, 12, 16]},
            servers=[{"slots": 16, "contention": 0.4}],
        ),
    ]


def switched_off(point: Json, cause: str) -> Json | None:
    """Returns a scenario of one point without a cause, or None if no plain edit removes it."""
    point = copy.deepcopy(point)
    profile = point["team"]["profile"]
    if cause in RATES:
        profile[RATES[cause]] = 0
    elif cause == "variance":
        profile["latency"] = {"task": profile["latency"].get("mean", "60s"), "idle": profile["latency"]["idle"]}
    elif cause == "tests" and "resources" in point:
        point["resources"]["tests"]["service"] = "0s"
    elif cause in SECTIONS:
        point.pop(SECTIONS[cause], None)
    else:
        return None
    return point


def split(point: Json, task: str) -> Json:
    """Returns a scenario whose listed, independent task has become two halves."""
    point = copy.deepcopy(point)
    tasks = point["workload"]["tasks"]
    place = next(index for index, own in enumerate(tasks) if own["id"] == task)
    half = f"{int(tasks[place]['size'].split()[0]) // 2} tokens"
    tasks[place : place + 1] = [{"id": f"{task}-{part}", "size": half} for part in "ab"]
    return point
