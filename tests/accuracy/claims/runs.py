"""One sweep: its screen, its JSON, and reruns with another seed and many runs, which count as the truth."""

import copy
import json
import math
import subprocess
import tempfile
from pathlib import Path

from generated import LEADS, Json

TRUTH_RUNS = 150
POINT_RUNS = 300
TIMEOUT_S = 300


def finished(row: Json) -> float:
    return float(row["completed"] / row["runs"])


def speedup(row: Json) -> float:
    return float(row.get("speedup.mean") or 0)


class Sweep:
    def __init__(self, binary: Path, scenario: Json) -> None:
        self.binary, self.scenario = binary, scenario
        self.axes: Json = scenario["sweep"]
        self.reruns: dict[str, list[Json]] = {}

        self.screen = self.run(scenario)
        self.json: Json = json.loads(self.run(scenario, "--format", "json"))
        self.rows: list[Json] = self.json["rows"]
        self.truth = self.rerun(scenario, TRUTH_RUNS, [])

    def run(self, scenario: Json, *arguments: str) -> str:
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "sweep.yaml").write_text(json.dumps(scenario))
            command = [str(self.binary), "sweep", "sweep.yaml", "-t", "1", "-q", *arguments]
            done = subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True, timeout=TIMEOUT_S)
        return done.stdout

    def rerun(self, scenario: Json, runs: int, settings: list[str]) -> list[Json]:
        key = json.dumps([scenario, runs, settings])
        if key not in self.reruns:
            options = [word for setting in [*settings, "diagnosis.runs=0"] for word in ("--set", setting)]
            seed = str(self.scenario["seed"] + 1)
            output = self.run(scenario, "--format", "json", "-r", str(runs), "--seed", seed, *options)
            self.reruns[key] = json.loads(output)["rows"]
        return self.reruns[key]

    def true_row(self, point: Json, settings: list[str] | None = None) -> Json:
        return self.rerun(point, POINT_RUNS, settings or [])[0]

    def point(self, index: int) -> Json:
        """Returns the scenario of one row."""
        scenario = copy.deepcopy(self.scenario)
        for axis in scenario.pop("sweep"):
            *path, last = ("team.agents" if axis == "agents" else axis).split(".")
            place = scenario
            for key in path:
                place = place.setdefault(key, {})
            place[last] = self.rows[index][axis]
        return scenario

    def is_scaled(self, row: Json) -> bool:
        return bool(row.get("scaling", self.scenario.get("scaling")) == "scaled")

    def mean_time(self, row: Json) -> float:
        """Returns the time by which a team is judged, or 0 if no run finished."""
        return float(row["response_s.mean" if "stream" in self.scenario["workload"] else "makespan_s.mean"] or 0)

    def time(self, row: Json) -> float:
        """Returns the figure that the advice minimises, or 0 if it is unknown."""
        if self.is_scaled(row):
            return 1 / speedup(row) if speedup(row) else 0
        return self.mean_time(row)

    def cost(self, row: Json) -> float:
        tokens = (row["input_tokens.mean"] or 0) + (row["output_tokens.mean"] or 0)
        return float(row["cost.mean"] or tokens)

    def alike(self, row: Json, apart_from: list[str]) -> list[int]:
        """Returns the indices of the rows that agree with one on all other axes."""
        axes = [axis for axis in self.axes if axis not in apart_from and axis in row]
        return [at for at, other in enumerate(self.rows) if all(str(other[axis]) == str(row[axis]) for axis in axes)]

    def expected(self, row: Json) -> float:
        """Returns the speedup closest to the row's that its law gives, if whole tasks are allowed for."""
        workload, law = self.scenario["workload"], self.law(row)
        workers = max(row["agents"] - (row["architecture"] in LEADS), 1)
        if "amdahl" in workload:
            job = workload["amdahl"]
            width = round(job["tasks"] * job["parallel_fraction"]) if job["free"] == "after" else job["tasks"]
            stages, serial = 1, job["tasks"] - width
        elif "fork_join" in workload:
            stages, width = workload["fork_join"]["stages"], workload["fork_join"]["width"]
            serial = stages + 1
        else:
            return law

        if workers > width or row.get("scaling", self.scenario.get("scaling")) == "scaled":
            return law
        whole = (serial + stages * width) / (serial + stages * math.ceil(width / workers))
        return float(min(max(speedup(row), whole), law))

    def law(self, row: Json, counts_lead: bool = False) -> float:
        """Returns the speedup that Amdahl's or Gustafson's law gives a row. A lead does no tasks."""
        agents, bound = row["agents"], float(row["amdahl_bound"])
        if counts_lead or agents == 1 or row["architecture"] not in LEADS:
            return bound

        parallel = (1 - 1 / bound) / (1 - 1 / agents)
        return float(1 / (1 - parallel + parallel / (agents - 1)))
