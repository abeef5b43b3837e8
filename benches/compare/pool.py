#!/usr/bin/env python3
"""A pool of workers in brooks and in SimPy, in one run: requests per CPU second, and their ratio.

    python benches/compare/pool.py BROOKS [--repeats N] [--runs N]

The pool is an M/M/11 queue at 91 % load, in runs of 5,000 requests. An engine's time is that of its process less that
of one with a single run, so neither is charged for its start. The script fails if their mean response times disagree.
It needs SimPy 4.1; `benches/compare/run` installs that in target/compare/venv.
"""

import argparse
import json
import math
import os
import random
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Generator
from pathlib import Path

import simpy

WORKERS, SERVICE, GAP, REQUESTS = 11, 60.0, 6.0, 5000
TOLERANCE = 4.0  # Standard errors.
SCENARIO = {
    "workload": {
        "workflow": [{"role": "agent", "time": f"exponential(mean={SERVICE}s)", "input": 3000, "output": 500}],
        "requests": {"count": REQUESTS, "interarrival": f"exponential(mean={GAP}s)", "slots": WORKERS},
    },
    "diagnosis": {"runs": 0},
}

Process = Generator[simpy.Event, None, None]


def simpy_run() -> float:
    """Returns the mean response time of one run."""
    environment = simpy.Environment()
    workers = simpy.Resource(environment, WORKERS)
    times: list[float] = []

    def request() -> Process:
        arrival = environment.now
        with workers.request() as turn:
            yield turn
            yield environment.timeout(random.expovariate(1 / SERVICE))
        times.append(environment.now - arrival)

    def arrivals() -> Process:
        for _ in range(REQUESTS):
            environment.process(request())
            yield environment.timeout(random.expovariate(1 / GAP))

    environment.process(arrivals())
    environment.run()
    return statistics.fmean(times)


def print_simpy_row(runs: int) -> None:
    """Prints the runs of SimPy in the form in which brooks prints its own."""
    random.seed(1)
    means = [simpy_run() for _ in range(runs)]
    row = {"request_mean_s.mean": statistics.fmean(means), "request_mean_s.sd": statistics.pstdev(means)}
    print(json.dumps({"rows": [row]}))


def measure(command: list[str]) -> tuple[float, float, dict[str, float]]:
    """Returns the CPU seconds and the megabytes of a process, and the row that it prints."""
    with tempfile.TemporaryFile("w+") as output:
        child = subprocess.Popen(command, stdout=output)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        if child.returncode != 0:
            sys.exit(f"failed: {' '.join(command)}")
        output.seek(0)
        megabytes = usage.ru_maxrss / (1 << 20 if sys.platform == "darwin" else 1 << 10)
        return usage.ru_utime + usage.ru_stime, megabytes, json.load(output)["rows"][0]


def compare(commands: dict[str, Callable[[int], list[str]]], repeats: int, runs: int) -> int:
    rates: dict[str, list[float]] = {name: [] for name in commands}
    rows, memory = {}, {}
    for _ in range(repeats):
        for name, command in commands.items():
            start, _, _ = measure(command(1))
            whole, memory[name], rows[name] = measure(command(runs))
            rates[name].append(REQUESTS * (runs - 1) / (whole - start))

    for name, row in rows.items():
        rate, mean = statistics.median(rates[name]), row["request_mean_s.mean"]
        print(f"{name}: {rate:,.0f} requests a CPU second, {memory[name]:.0f} MB, mean response time {mean:.1f} s")
    ratios = [own / other for own, other in zip(rates["brooks"], rates["SimPy"], strict=True)]
    print(f"brooks is {statistics.median(ratios):.1f} times as fast ({min(ratios):.1f} to {max(ratios):.1f})")

    difference = rows["brooks"]["request_mean_s.mean"] - rows["SimPy"]["request_mean_s.mean"]
    error = math.hypot(*(row["request_mean_s.sd"] for row in rows.values())) / math.sqrt(runs)
    if abs(difference) > TOLERANCE * error:
        print("THE ENGINES DO NOT COMPUTE THE SAME", file=sys.stderr)
        return 1
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", nargs="?", default="target/release/brooks")
    parser.add_argument("--repeats", type=int, default=5, help="turns of each engine (5)")
    parser.add_argument("--runs", type=int, default=40, help="runs in each turn (40)")
    parser.add_argument("--simpy-only", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.simpy_only:
        print_simpy_row(options.runs)
        return 0

    with tempfile.TemporaryDirectory() as folder:
        scenario = Path(folder) / "pool.yaml"
        scenario.write_text(json.dumps(SCENARIO))
        sweep = [options.binary, "sweep", str(scenario), "--threads", "1", "--format", "json", "--quiet"]
        commands: dict[str, Callable[[int], list[str]]] = {
            "brooks": lambda runs: [*sweep, "--reps", str(runs)],
            "SimPy": lambda runs: [sys.executable, __file__, "--simpy-only", "--runs", str(runs)],
        }
        return compare(commands, options.repeats, options.runs)


if __name__ == "__main__":
    sys.exit(main())
