"""Turns recorded teams into scenarios, and runs those through the simulator."""

import csv
import json
import os
import statistics
import subprocess
import sys
import zlib
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Row = dict[str, str]
Json = dict[str, Any]

BROOKS = os.environ.get("BROOKS", str(Path(__file__).resolve().parents[2] / "target/release/brooks"))
# Dollars per million tokens, as the data sets were billed.
SONNET = {"input": 3, "cache_write": 6, "cached_input": 0.3, "output": 15}
OPUS = {"input": 5, "cache_write": 10, "cached_input": 0.5, "output": 25}
METRICS = {"time": "makespan_s", "cost": "cost", "calls": "llm_calls"}
ARMS = {"flat": "peers", "leader_central": "teammates", "leader": "teammates"}


@dataclass(frozen=True)
class Job:
    """One job under one arm. `runs[agents][metric]` lists the recorded values; one agent is the solo baseline."""

    task: str
    arm: str
    features: int
    runs: dict[int, dict[str, list[float]]]

    def mean(self, agents: int, metric: str) -> float:
        return statistics.fmean(self.runs[agents][metric])

    def sizes(self) -> list[int]:
        return sorted(self.runs.keys() - {1})


def brooks(*args: str, stdin: str = "") -> Json:
    command = [BROOKS, *args, "--format", "json", "--quiet"]
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f"{' '.join(command)}\n{done.stderr}")
    result: Json = json.loads(done.stdout)
    return result


def sweep(scenario: Json, sizes: Iterable[int], reps: int) -> list[Json]:
    # A seed for each job, so that simulation noise averages out over the jobs.
    scenario = scenario | {"seed": zlib.crc32(json.dumps(scenario["workload"]).encode())}
    agents = ",".join(map(str, sizes))
    rows: list[Json] = brooks("sweep", "-", "-n", agents, "-r", str(reps), stdin=json.dumps(scenario))["rows"]
    if any(row["completed"] < row["runs"] for row in rows):
        raise SystemExit(f"some runs did not complete: {scenario}")
    return rows


def table(path: Path) -> list[Row]:
    if not path.exists():
        print(f"Not scored: {path} does not exist.")
        return []
    with path.open(newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def grouped(rows: Iterable[Row], *columns: str) -> dict[tuple[str, ...], list[Row]]:
    groups = defaultdict(list)
    for row in rows:
        groups[tuple(row[column] for column in columns)].append(row)
    return dict(groups)


def figures(rows: list[Row], *columns: str) -> dict[str, list[float]]:
    return {metric: [float(row[column]) for row in rows] for metric, column in zip(METRICS, columns, strict=True)}


def complete(rows: list[Row], *columns: str) -> list[Row]:
    kept = [row for row in rows if all(float(row[column] or 0) > 0 for column in columns)]
    if len(kept) < len(rows):
        print(
            f"Left out: {len(rows) - len(kept)} of {len(rows)} rows lack one of {', '.join(columns)}.", file=sys.stderr
        )
    return kept


def team_jobs(folder: Path) -> list[Job]:
    columns = ("wall_seconds", "dollar_cost", "total_steps")
    rows = complete(table(folder / "cooperbench/team_size_runs.csv"), *columns)
    solo = grouped((row for row in rows if row["agents"] == "1"), "pool")
    jobs = []
    for (pool, arm), teams in grouped((row for row in rows if row["agents"] != "1"), "pool", "arm").items():
        if (pool,) in solo:
            cells = grouped(teams + solo[pool,], "agents")
            runs = {int(agents): figures(cell, *columns) for (agents,), cell in cells.items()}
            jobs.append(Job(pool.split("-")[0], arm, int(teams[0]["K"]), runs))
    return jobs


def pair_jobs(folder: Path) -> list[Job]:
    """Only the flash arms run the same pairs of features both alone and as a team, with repeats."""
    columns = ("duration_s", "total_cost", "total_steps")
    rows = [row for row in table(folder / "cooperbench/pair_runs.csv") if row["arm"].startswith("flash_")]
    cells = grouped(complete(rows, *columns), "task_id", "pair", "arm")
    return [
        Job(task, "flat", 2, {1: figures(cells[task, pair, "flash_solo"], *columns), 2: figures(cell, *columns)})
        for (task, pair, arm), cell in cells.items()
        if arm == "flash_msg" and (task, pair, "flash_solo") in cells
    ]


def predict(job: Job, reps: int, teamwork: Mapping[str, float], *, knows_calls: bool = True) -> dict[int, Json]:
    """Simulates equal tasks on one file, sized by the job's solo runs alone."""
    workload: Json = {
        "time": f"{job.mean(1, 'time') / job.features:.3f}s",
        "tasks": [{"id": f"feature-{index}", "writes": ["shared"]} for index in range(job.features)],
    }
    if knows_calls:
        workload["calls"] = job.mean(1, "calls") / job.features
    scenario: Json = {
        "workload": workload,
        "team": {"profile": "coding-agent"},
        "architecture": ARMS[job.arm],
        "teamwork": dict(teamwork),
        "prices": SONNET,
    }
    if job.arm == "leader":
        scenario["team"]["members"] = [{"role": "lead", "profile": {"base": "coding-agent", "prices": OPUS}}]
        scenario["teamwork"]["all_integrate"] = True
    return {row["agents"]: row for row in sweep(scenario, job.sizes(), reps)}
