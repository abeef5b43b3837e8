"""Writes ../questions.csv and ../pairs.csv from runs.jsonl."""

import csv
import json
import math
from collections import Counter, defaultdict
from statistics import mean, median, stdev
from typing import Any

import plan

runs = defaultdict(list)
for line in open("runs.jsonl"):
    runs[json.loads(line)["name"]].append(json.loads(line))
for name in [
    name for name in runs if name.startswith(("change", "load", "capacity"))
]:  # bare.py must agree with the framework
    for run in runs[name]:
        twin = next(other for other in runs["bare-" + name] if other["seed"] == run["seed"])
        assert all(math.isclose(run[key], twin[key], rel_tol=1e-6) for key in ("mean", "p95", "cost", "limited")), (
            name,
            run["seed"],
        )
    runs[name] = runs["bare-" + name]


def trace(name: str) -> str:
    return f"traces/{name}.jsonl.gz"


questions: list[dict[str, Any]] = []
pairs: list[dict[str, Any]] = []


def ask(
    kind: str,
    name: str,
    seed: int,
    arguments: str,
    metric: str,
    truth: float,
    error: float,
    no_change: float,
    same: float | str = "",
    limit: str = "",
) -> None:
    def number(x: Any) -> Any:
        return x if x == "" else f"{x:.4g}"

    questions.append(
        dict(
            kind=kind,
            name=name,
            trace=trace(f"base{seed}"),
            arguments=arguments,
            metric=metric,
            truth=number(truth),
            truth_standard_error=number(error),
            truth_same_seed=number(same),
            no_change=number(no_change),
            limit=limit,
        )
    )


def limits(options: dict[str, Any]) -> str:
    text = ", ".join(
        f"{{model: {model}, requests_per_minute: {r}, tokens_per_minute: {t}}}"
        for model, (r, t) in options["limits"].items()
    )
    return (
        f"--set 'rate_limits=[{text}]' --set retry.attempts={options.get('attempts', 3)}"
        " --set 'retry.backoff=exponential(0.5s, 8s)' --set retry.jitter=equal"
    )


def over_seeds(name: str, key: str) -> tuple[float, float]:
    values = [run[key] for run in runs[name]]
    return mean(values), stdev(values) / math.sqrt(len(values))


def crossing(points: list[tuple[float, float]], level: float) -> float:
    """The rate at which a straight line through (log rate, value) reaches the level."""
    x, y = mean(p[0] for p in points), mean(p[1] for p in points)
    slope = sum((a - x) * (b - y) for a, b in points) / sum((a - x) ** 2 for a, _ in points)
    return math.exp(x + (level - y) / slope) if slope > 0 else math.inf


def capacity(made: list[dict[str, Any]], deadline: float) -> float:
    """Fits lines to the root of the failed share and to 1 / p95 near the middle rate, and takes the lower crossing."""
    middle = median(r["options"]["rate"] for r in made)
    made = [r for r in made if abs(r["options"]["rate"] / middle - 1) < 0.13]
    return min(
        crossing([(math.log(r["options"]["rate"]), value(r)) for r in made], level)
        for value, level in ((lambda r: math.sqrt(r["limited"]), 0.1), (lambda r: -1 / r["p95"], -1 / deadline))
    )


for i, options in enumerate(plan.CHANGES):
    ((key, value),), seed = options.items(), i % 5 + 1
    what, name = key.split(":")
    section = "tools" if name in plan.TOOLS else "roles"
    field = {"time": "time_factor", "model": "model", "max": "max_rounds"}[what]
    setting = f"{section}.{name}.{field}={value}"
    for metric, key in (("makespan_s.mean", "mean"), ("request_p95_s.mean", "p95"), ("cost.mean", "cost")):
        same = next(run[key] for run in runs[f"change{i}"] if run["seed"] == seed)
        ask(
            "change",
            setting,
            seed,
            f"-n 8 --set {setting}",
            metric,
            *over_seeds(f"change{i}", key),
            runs[f"base{seed}"][0][key],
            same,
        )
for i, options in enumerate(plan.LOADS):
    arguments = (
        f"-n 8 --reps 4 --set 'workload.requests.interarrival=exponential(mean={60 / options['rate']:.4g}s)'"
        f" --set workload.requests.count=200 {limits(options)}"
    )
    for metric, key, idle in (
        ("failed_share", "limited", 0),
        ("request_p95_s.mean", "p95", runs[f"base{i + 6}"][0]["p95"]),
    ):
        ask(
            "load", f"load{i}: {options['rate']} a minute", i + 6, arguments, metric, *over_seeds(f"load{i}", key), idle
        )
for i, options in enumerate(plan.CAPACITIES):
    made, deadline, used = runs[f"bare-capacity{i}"], options["deadline"], runs[f"base{i + 1}"][0]["used"]
    left_out = [capacity(made[:k] + made[k + 1 :], deadline) for k in range(len(made))]
    error = stdev(left_out) * (len(made) - 1) / math.sqrt(len(made))  # jackknife
    rule = min(
        most / used[f"{model} {unit}"]
        for model, pair in options["limits"].items()
        for unit, most in zip(("requests", "tokens"), pair, strict=True)
    )
    limit = sum((Counter(run["refused"]) for run in made), Counter()).most_common(1)[0][0]
    ask(
        "capacity",
        f"capacity{i}: {limit}",
        i + 1,
        f"--objective load --deadline {deadline}s {limits(options)}",
        "capacity",
        capacity(made, deadline),
        error,
        rule,
        limit=limit,
    )


def add(kind: str, name: str, old: str, new: str, step: str, shows: set[int]) -> None:
    """Adds the pair whole, and cut to the first 10 requests and the first request in which `shows` has one."""
    a, b = runs[old][0], runs[new][0]
    for size in (60, 10, 1):
        pairs.append(
            dict(
                kind=kind,
                name=name,
                old=trace(old),
                new=trace(new),
                skip=min(shows) // size * size,
                requests=size,
                step=step,
                time_change=f"{b['mean'] / a['mean'] - 1:+.0%}" * (size == 60),
                cost_change=f"{b['cost'] / a['cost'] - 1:+.0%}" * (size == 60),
                failures=f"{len(a['failed'])} -> {len(b['failed'])}" * (size == 60),
            )
        )


harmless = [
    (f"base{a}", f"base{b}")
    for a, b in ((1, 2), (2, 3), (3, 4), (4, 5), (5, 6), (6, 7), (7, 8), (8, 1), (1, 5), (6, 2))
]
for i, (old, new) in enumerate(harmless + [("base3", "slow-provider"), ("base4", "other-inputs")]):
    usable = set(range(5 * i, 60)) - set(runs[old][0]["failed"])
    add("harmless", f"{old}-{new}", old, new, "", usable)
for i, (name, (_, step)) in enumerate(plan.REGRESSIONS.items()):
    old = f"base{i % 8 + 1}"
    before, after = set(runs[old][0]["failed"]), set(runs[name][0]["failed"])
    add(
        "regression",
        name,
        old,
        name,
        step,
        after - before if "fail" in name else set(runs[name][0]["touched"]) - before - after,
    )
for name, rows in (("questions", questions), ("pairs", pairs)):
    with open(f"../{name}.csv", "w", newline="") as file:
        writer = csv.DictWriter(file, rows[0], lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)
