"""Reads the recorded jobs of coding agents, each with the tasks that its repository had finished before."""

import csv
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

Row = dict[str, str]

# As in crates/formats/src/plan/finished.rs.
RECENT_TASKS = 20
# A job is scored with history if this many tasks of its repository ended before it began.
LEAST_HISTORY = 5


@dataclass(frozen=True)
class Job:
    repo: str
    format: str
    tasks: int
    seconds: float
    timed: list[float]
    earlier: list[float]


def read_jobs(folder: Path) -> list[Job]:
    def rows(name: str) -> list[Row]:
        with (folder / name).open(newline="", encoding="utf-8") as file:
            return list(csv.DictReader(file))

    timed: dict[tuple[str, str], list[Row]] = defaultdict(list)
    for task in rows("tasks.csv"):
        if task["seconds"]:
            timed[task["repo"], task["format"]].append(task)
    jobs = []
    for job in (job for job in rows("jobs.csv") if job["scored"] == "1"):
        tasks = timed[job["repo"], job["format"]]
        own = [task for task in tasks if task["job"] == job["job"]]
        start = min((float(task["end"]) - float(task["seconds"]) for task in own if task["end"]), default=0)
        before = [task for task in tasks if task["job"] != job["job"] and task["end"] and float(task["end"]) <= start]
        before.sort(key=lambda task: float(task["end"]))
        own_s, earlier_s = ([max(float(task["seconds"]), 1) for task in part] for part in (own, before[-RECENT_TASKS:]))
        jobs.append(Job(job["repo"], job["format"], int(job["tasks"]), float(job["recorded_s"]), own_s, earlier_s))
    return jobs
