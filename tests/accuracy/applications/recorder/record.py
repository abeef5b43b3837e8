"""record.py JOB ...: really runs the program and appends the outcomes to runs.jsonl. Each job has a process of its own.

In the framework: harmless, regressions (both write ../traces), changes, loads, confirm (after capacity).
Without it (bare.py): seeds, capacity. Then run tables.py.
"""

import gc
import json
import os
import sys
from typing import Any

import bare
import harness
import plan

if set(sys.argv[1:]) - {"seeds", "capacity"}:
    import app


def run(name: str, seed: int, options: dict[str, Any], spans: harness.Spans | None = None) -> dict[str, Any]:
    result = harness.execute(bare.serve if name.startswith("bare") else app.serve, seed, options)
    if spans:
        spans.write(f"../traces/{name}.jsonl.gz")
    if name.startswith("bare"):
        result = {key: value for key, value in result.items() if key not in ("touched", "used")}
    with open("runs.jsonl", "a") as file:
        file.write(json.dumps(dict(name=name, **result)) + "\n")
    return result


def traced(runs: list[tuple[str, int, dict[str, Any]]]) -> None:
    spans = harness.Spans()
    app.instrument(spans.provider)
    for name, seed, options in runs:
        run(name, seed, options, spans)


def changes(prefix: str, seeds: int) -> None:
    for seed in range(1, seeds + 1):
        for i, options in enumerate(plan.CHANGES):
            run(f"{prefix}change{i}", seed, options)


def loads(prefix: str, seeds: int) -> None:
    for seed in range(1, seeds + 1):
        for i, options in enumerate(plan.LOADS):
            run(f"{prefix}load{i}", seed, dict(options, count=200))


def capacity(index: int, options: dict[str, Any]) -> None:
    """Load runs with a new seed each, at rates that step up after a good run and down after a bad one."""
    used = harness.execute(bare.serve, 1, {})["used"]
    rate = (0.8 if "attempts" in options else 0.7) * min(
        limit / used[f"{model} {unit}"]
        for model, pair in options["limits"].items()
        for unit, limit in zip(("requests", "tokens"), pair, strict=True)
    )
    for step, factor in enumerate((1.15, 1.12, 1.1) + (1.08,) * 17):
        result = run(f"bare-capacity{index}", 100 + 10 * index + step, dict(options, rate=round(rate, 2), count=1500))
        rate *= factor if result["limited"] <= 0.01 and result["p95"] <= options["deadline"] else 1 / factor


def work(job: str) -> None:
    if job == "harmless":
        traced(
            [(f"base{seed}", seed, {}) for seed in range(1, 9)]
            + [(name, 11 + i, o) for i, (name, o) in enumerate(plan.HARMLESS.items())]
        )
    elif job == "regressions":
        traced([(name, 21 + i, options) for i, (name, (options, _)) in enumerate(plan.REGRESSIONS.items())])
    elif job == "changes":
        changes("", 2)
    elif job == "loads":
        loads("", 1)
    elif job == "confirm":  # repeats the fifth run of the first capacity
        twin = [r for r in map(json.loads, open("runs.jsonl")) if r["name"] == "bare-capacity0"][4]
        run("capacity0", twin["seed"], twin["options"])
    elif job == "seeds":
        changes("bare-", 12)
        loads("bare-", 12)
    elif job == "capacity":
        for index, options in enumerate(plan.CAPACITIES):
            capacity(index, options)


gc.freeze()
gc.set_threshold(50000, 20, 20)
for job in sys.argv[1:]:
    if os.fork() == 0:
        work(job)
        os._exit(0)
for _ in sys.argv[1:]:
    os.wait()
