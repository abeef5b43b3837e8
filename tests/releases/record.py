#!/usr/bin/env python3
"""Records the files that a release stores, so that tests can open them in every later release.

usage: record.py BINARY FOLDER

Run it once per release, with that release's binary. Never regenerate the folder of an earlier release.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

SCENARIO = """\
name: job
workload: { amdahl: { tasks: 6, parallel_fraction: 0.75 } }
team: { agents: 2, profile: { base: plain, error_rate: 0.1 } }
pacing: rounds
resources: { tests: { capacity: 1, service: 10s } }
prices: { input: 3, output: 15 }
sweep: { agents: 1..4 }
replications: 5
"""
# Without stated sizes, a sweep searches between the doublings.
SEARCHED = "--tasks 40 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.05 -r 10"
PROGRAM = '''\
"""Reviewers discuss a proposal in two rounds, and an editor sums up. Usage: python team.py REVIEWERS"""

import json
import os
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor

URL = os.environ.get("OPENAI_BASE_URL", "http://127.0.0.1:9/v1") + "/chat/completions"


def ask(role: str, text: str) -> str:
    prompt = f"You are {role}. Should the town make its buses free?\\n\\n{text}"
    body = json.dumps({"model": "gpt-6-sol", "messages": [{"role": "user", "content": prompt}]})
    headers = {"Content-Type": "application/json", "Authorization": "Bearer fixture"}
    with urllib.request.urlopen(urllib.request.Request(URL, body.encode(), headers)) as reply:
        return str(json.load(reply)["choices"][0]["message"]["content"])


size = int(sys.argv[1])
reviewers = [f"reviewer {number + 1}" for number in range(size)]
reviews = ""
with ThreadPoolExecutor(size) as pool:
    for _ in range(2):
        reviews = "\\n\\n".join(pool.map(ask, reviewers, [reviews] * size))
print(ask("the editor", reviews))
'''
WRITERS = [
    "sweep mine.yaml -o finished --per-run csv",
    "sweep mine.yaml -o shards --per-run csv --shard 1/2",
    "sweep mine.yaml -o shards --per-run csv --shard 2/2",
    "baseline record mine.yaml --reps 30",
    "run mine.yaml --trace-out run.steps.jsonl",
    "calibrate alone.steps.jsonl.zst -o profile.yaml",
    f"sweep {SEARCHED} -o searched",
    f"sweep {SEARCHED} -o searched-shards --shard 1/2",
    f"sweep {SEARCHED} -o searched-shards --shard 2/2",
    "record -o run.jsonl --replies team.replies -- python3 team.py 3",
    "rehearse team.replies -n 2,4 -o rehearsal.jsonl -- python3 team.py {n}",
    "baseline record rehearsal.jsonl -o programs/rehearsal.json",
    "record -n 1,2,4 -o series.jsonl -- python3 team.py {n}",
    "baseline record series.jsonl -o programs/series.json",
]


def is_kept(path: Path) -> bool:
    """brooks makes reports and pictures anew from a folder's parts, and never reads them. The .zst is only an input."""
    left_out = [".parquet", ".svg", ".html", ".md", ".zst"]
    return path.name not in [".lock", "served.jsonl"] and path.suffix not in left_out


def main() -> None:
    binary = Path(sys.argv[1]).resolve()
    folder = Path(sys.argv[2])
    folder.mkdir()
    (folder / "mine.yaml").write_text(SCENARIO)
    (folder / "team.py").write_text(PROGRAM)
    shutil.copy(ROOT / "docs/annex/runs/alone.steps.jsonl.zst", folder)

    mock_command = [sys.executable, str(ROOT / "tests/accuracy/teams/mock.py"), "0", str(folder / "served.jsonl")]
    with subprocess.Popen(mock_command, stdout=subprocess.PIPE, text=True) as mock:
        assert mock.stdout is not None
        environment = os.environ | {"OPENAI_BASE_URL": mock.stdout.readline().strip()}
        try:
            for line in WRITERS:
                subprocess.run([binary, *line.split()], cwd=folder, env=environment, check=True)
        finally:
            mock.terminate()

    for path in folder.rglob("*"):
        if path.is_file() and not is_kept(path):
            path.unlink()


if __name__ == "__main__":
    main()
