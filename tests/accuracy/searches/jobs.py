"""Generates ordinary jobs, and holds the rule of docs/model/advice.md for teams of equal quality."""
import math
import random
from collections.abc import Iterable
from typing import Any, NamedTuple

KINDS = ("plain", "limit", "steps", "conflicts", "server", "architectures", "waiting", "lead")

BATCH_KINDS = ("serial", "stragglers", "free", "conflicts", "waiting", "server")


class Team(NamedTuple):
    agents: int
    architecture: str
    time: float
    slow_time: float  # what a deadline limits
    cost: float
    loses_calls: bool = False  # at the rate limit, in one run of ten or more


def team_of(row: dict[str, Any]) -> Team:
    if row["completed"] < 0.99 * row["runs"]:
        return Team(row["agents"], row["architecture"], math.inf, math.inf, math.inf)
    cost = row["cost.mean"] or row["input_tokens.mean"] + row["output_tokens.mean"]
    loses_calls = (row.get("retries_exhausted.mean") or 0) >= 0.1
    return Team(row["agents"], row["architecture"], row["makespan_s.mean"], row["makespan_s.p90"], cost, loses_calls)


def rivals(teams: Iterable[Team]) -> list[Team]:
    """Leaves out the teams that lose calls, if one of them would win and another team finishes."""
    every = list(teams)
    winner = cheapest_fast_team(every)
    safe = [t for t in every if not t.loses_calls and t.time < math.inf]
    return safe if winner and winner.loses_calls and safe else every


def choose(teams: Iterable[Team]) -> Team | None:
    return cheapest_fast_team(rivals(teams))


def cheapest_fast_team(teams: Iterable[Team]) -> Team | None:
    left = [t for t in teams if t.time < math.inf]
    if not left:
        return None
    fastest = min(t.time for t in left)
    left = [t for t in left if t.time <= fastest * (1.1 + 1e-9)]
    cheapest = min(t.cost for t in left)
    return min((t for t in left if t.cost <= cheapest * (1.02 + 1e-9)), key=lambda t: (t.agents, t.time))


def generate(kind: str, rng: random.Random) -> list[str]:
    """Returns the flags of a job."""
    most = {"architectures": 50, "lead": 80, "limit": 160}.get(kind, 200)
    least = 60 if kind in ("limit", "waiting", "server") else 10
    tasks = round(math.exp(rng.uniform(math.log(least), math.log(most))))
    seconds = rng.choice([5, 8, 12] if kind == "limit" else [10, 20, 45, 120])
    spread = 0 if kind == "steps" else rng.choice([0, 0.3, 0.5, 1])
    flags = ["--tasks", str(tasks), "--latency", f"lognormal(mean={seconds}s,cv={spread})" if spread else f"{seconds}s"]
    if kind != "limit":
        flags += ["--serial", rng.choice(["10%", "20%", "30%"] if kind == "steps" else ["0", "5%", "10%", "25%"])]
    if kind != "steps":
        flags += ["--error-rate", rng.choice(["0", "0.05", "0.1", "0.2"])]
    if kind == "conflicts" or (kind in ("architectures", "waiting", "lead") and rng.random() < 0.5):
        flags += ["--conflict-probability", rng.choice(["0.02", "0.05", "0.15"])]
    if kind == "limit":
        flags += ["--rate-limit", str(round(tasks / rng.uniform(2, 4)))]
    if kind == "waiting":
        limit = max(2, min(tasks // 3, round(rng.uniform(3, 25) * 60 / seconds)))
        flags += ["--set", f"rate_limits=[{{requests_per_minute: {limit}, when_limited: wait}}]"]
    if kind == "server":
        flags += ["--set", f"servers=[{{slots: {rng.randint(3, 28)}, contention: {rng.choice([0, 0.05])}}}]"]
    if kind == "architectures":
        flags += ["-a", "all"]
    if kind == "lead":
        flags += ["-a", rng.choice(["lead_dynamic", "hierarchical"])]
    if rng.random() < 0.5:
        flags += ["--model", "claude-sonnet-5", "--input-tokens", "4000", "--output-tokens", "500"]
    return flags


def generate_batch(kind: str, rng: random.Random) -> list[str]:
    """Returns the flags of a job of 100 to 2,000 tasks."""
    tasks = round(math.exp(rng.uniform(math.log(100), math.log(600 if kind == "conflicts" else 2000))))
    seconds = rng.choice([5, 20, 45, 120])
    spread = rng.choice([1, 1.5] if kind == "stragglers" else [0, 0.3, 0.5])
    flags = ["--tasks", str(tasks), "--latency", f"lognormal(mean={seconds}s,cv={spread})" if spread else f"{seconds}s"]
    flags += ["--serial", rng.choice(["3%", "5%", "10%", "25%"] if kind == "serial" else ["0", "0", "1%"])]
    flags += ["--error-rate", rng.choice(["0", "0.05", "0.2"])]
    if kind == "conflicts":
        flags += ["--conflict-probability", rng.choice(["0.005", "0.02", "0.05"])]
    if kind == "waiting":
        limit = min(tasks // 3, round(rng.uniform(20, 200) * 60 / seconds))
        flags += ["--set", f"rate_limits=[{{requests_per_minute: {limit}, when_limited: wait}}]"]
    if kind == "server":
        flags += ["--set", f"servers=[{{slots: {rng.randint(30, min(300, tasks - 1))}}}]"]
    return flags


def many_sizes(width: int) -> list[int]:
    """Returns sizes up to the `width` of a job that are about 10 % apart, with the powers of two."""
    steps = math.ceil(math.log(width, 1.1))
    sizes = {round(1.1**step) for step in range(steps)} | {2**power for power in range(width.bit_length())}
    return sorted(size for size in sizes | {width} if size <= width)
