#!/usr/bin/env python3
"""Prints scenarios/measured/paper_intervals.csv: the 95 % intervals of the paper's recorded speedups.

A speedup is the mean, over the task suites, of one agent's mean time divided by the team's. Its interval is a
percentile bootstrap that redraws the finished runs of each suite. A suite has only about five runs, so the intervals
are somewhat too narrow. Needs pyarrow.
"""

import argparse
import csv
from pathlib import Path
from random import Random
from statistics import fmean, quantiles
from typing import Any

from pyarrow import parquet

MEANS = Path(__file__).resolve().parent.parent / "scenarios/measured/paper.csv"
KEY = ("model", "architecture", "parallel_fraction", "agents", "runs")
RESAMPLES = 4000
# The table of means has three decimals.
ROUNDING = 0.001

TimesBySuite = dict[str, list[float]]


def finished_times(runs: list[dict[str, Any]], point: dict[str, str], agents: int) -> TimesBySuite:
    family = point["model"].split("-")[0]
    times: TimesBySuite = {}
    for run in runs:
        architecture = "self_claim" if run["mode"] == "decentralized" else "preassigned"
        is_team = family in run["model_dir"] and architecture == point["architecture"] and run["n_teammates"] == agents
        if is_team and run["p_true"] == float(point["parallel_fraction"]) and run["success"]:
            times.setdefault(run["task_type"], []).append(run["wall_clock_seconds"])
    return times


def speedup(alone: TimesBySuite, team: TimesBySuite) -> float:
    return fmean(fmean(alone[suite]) / fmean(team[suite]) for suite in team if suite in alone)


def redrawn(times: TimesBySuite, rng: Random) -> TimesBySuite:
    return {suite: rng.choices(values, k=len(values)) for suite, values in times.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("runs", help="runs.parquet of the data set paper-all")
    runs = parquet.ParquetFile(parser.parse_args().runs).read().to_pylist()
    rng = Random(1)

    print(*KEY, "low", "high", sep=",")
    for point in csv.DictReader(MEANS.read_text().splitlines()):
        if point["agents"] == "1":
            continue
        alone = finished_times(runs, point, 1)
        team = finished_times(runs, point, int(point["agents"]))
        if abs(speedup(alone, team) - float(point["speedup"])) > ROUNDING:
            raise SystemExit(f"the runs do not give the speedup of {point}")

        speedups = [speedup(redrawn(alone, rng), redrawn(team, rng)) for _ in range(RESAMPLES)]
        low, *_, high = quantiles(speedups, n=40)
        print(*(point[column] for column in KEY), f"{low:.2f}", f"{high:.2f}", sep=",")


if __name__ == "__main__":
    main()
