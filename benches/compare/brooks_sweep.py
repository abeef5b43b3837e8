"""Runs a workload through `brooks sweep`, as a user would. `brooks_sweep.py BINARY async|rounds|edits AGENTS RUNS`."""

import json
import subprocess
import sys
from pathlib import Path

ROUNDS = ["--set", "pacing=rounds", "--set", "architecture={self_claim: {claims: at_commit, pick: random}}"]
# Arguments of each workload, and the metric that is compared besides the makespan.
WORKLOADS = {
    "async": (["bench"], "attempts"),
    "rounds": (["bench", *ROUNDS], "lost_claims"),
    "edits": ([str(Path(__file__).with_name("edits.yaml"))], "input_tokens"),
}


def main() -> None:
    binary, workload, agents, runs = sys.argv[1:]
    arguments, counted = WORKLOADS[workload]
    # The team is its own baseline, so no runs of a single agent are added.
    options = ["-n", agents, "-r", runs, "-t", "1", "--set", f"baseline={{agents: {agents}}}", "--format", "json", "-q"]
    [row] = json.loads(subprocess.check_output([binary, "sweep", *arguments, *options]))["rows"]
    makespan, count = ([row[f"{metric}.mean"], row[f"{metric}.sd"]] for metric in ("makespan_s", counted))
    print(json.dumps({"runs": int(runs), "makespan": makespan, "count": count}))


if __name__ == "__main__":
    main()
