#!/usr/bin/env python3
"""Counts the habits of the paper's three models, tunes them to its findings, and writes the profiles.

DATA holds the data sets paper and findings. Needs numpy.
"""

import argparse
import math
import re
import runpy
import subprocess
import tempfile
from pathlib import Path
from statistics import fmean, median

import numpy as np
from numpy.typing import NDArray

Habits = dict[str, float]
# The figures of each model, architecture, parallel fraction and team size.
Cells = dict[tuple[str, str, float, int], dict[str, float | None]]
Vector = NDArray[np.float64]

PROFILES = Path(__file__).resolve().parent.parent / "scenarios/profiles"
MODELS = {
    "claude-sonnet-4.6": "anthropic_claude-sonnet-4-6",
    "gemini-3-flash": "google_gemini-3-flash-preview",
    "gpt-5.2": "openai_gpt-5.2",
}
SOURCE = (
    'Recorded runs of "Language Model Teams as Distributed Systems" (arXiv 2603.12229),\n'
    "  github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski."
)
HABIT = re.compile(r"^      (\w+): ([\d.]+).*$", re.MULTILINE)

# The tuned keys. Probabilities move on the logit scale, and amounts on the log scale.
PROBABILITIES = [
    *("test_fails", "fixes", "fix_share", "fix_only", "unfinished", "orphan", "confusion", "recall"),
    *("micro", "batch_assigned", "batch_claiming", "widens", "ahead"),
]
AMOUNTS = ["helpers", "cap_s", "idle_s", "base_s", "per_file_s", "sigma_small", "sigma_large", "sigma_size"]
# A unit of tuning is 1 in the logit of a probability, and this much in the logarithm of an amount.
LOG_UNIT = 0.4
# Helper files are counted, but their length is not known, so they may move further.
LOG_UNITS = {"helpers": 1.2}
# The speedup by parallel fraction is the main result of the paper. Other findings have the weight 1.
WEIGHTS = {"speedup assigned": 5.0}
# Without this, Claude's teams of five finish too often. The fit on small teams must not know that.
LARGE_TEAM_WEIGHTS = {("claude-sonnet-4.6", "completion"): 16.0}
# The weight of a squared unit of distance from the counts, against the squared log errors of the findings.
PULL = 0.01
STEPS = 3
PROBE = 0.7
PROBE_RUNS, MOVE_RUNS, SCORE_RUNS = 60, 300, 400
# Tuning must not use the seed of the scenario, with which the profiles are scored.
TUNING_SEED, SCORE_SEED = 1000, 42

ABLATIONS: dict[str, list[str]] = {
    "nothing": [],
    "fixes": ["fixes"],
    "unfinished claims": ["unfinished"],
    "forgotten claims": ["orphan", "confusion"],
    "confusion": ["confusion"],
    "batches": ["batch_assigned", "batch_claiming", "widens"],
    "small steps": ["micro"],
    "the reply limit": ["cap_s"],
    "helper files": ["helpers"],
}


class Paper:
    """The recorded findings, and the simulation of the same experiment."""

    def __init__(self, brooks: str, data: Path, scratch: Path) -> None:
        self.brooks = brooks
        self.data = data
        self.scratch = scratch
        self.scorer = runpy.run_path(str(data / "findings/score"))
        self.recorded: Cells = self.scorer["read_recorded"](data / "findings/recorded.csv")

    def run(self, *words: str) -> str:
        return subprocess.run([self.brooks, *words, "--quiet"], stdout=subprocess.PIPE, text=True, check=True).stdout

    def count(self, model: str, agents: int) -> str:
        """Returns the profile that calibrate writes."""
        file = self.scratch / f"{model}.yaml"
        options = ["--method", "parametric", "--model", MODELS[model], "--agents", f"1..{agents}"]
        self.run("calibrate", str(self.data / "paper"), *options, "-o", str(file))
        return file.read_text()

    def simulate(self, model: str, text: str, agents: int = 5, runs: int = SCORE_RUNS, seed: int = SCORE_SEED) -> Cells:
        file = self.scratch / "trial.yaml"
        file.write_text(text)
        options = f"--agents 1..{agents} --reps {runs} --seed {seed} --threads 1 --format csv".split()
        table = self.run("sweep", "paper", "--set", f"team.profile={file}", *options)
        cells: Cells = self.scorer["read_sweep"](model, table)
        return cells

    def simulate_all(self, profiles: dict[str, str]) -> Cells:
        return {key: cell for model, text in profiles.items() for key, cell in self.simulate(model, text).items()}

    def residuals(self, model: str, simulated: Cells) -> Vector:
        """Returns the weighted log errors of the simulated team sizes."""
        recorded = {key: self.recorded[key] for key in simulated}
        special = LARGE_TEAM_WEIGHTS if any(key[3] > 3 for key in simulated) else {}
        errors = []
        for name, column, points, _ in self.scorer["FINDINGS"]:
            pairs = [pair for at in points if (pair := self.scorer["point"](recorded, simulated, [model], column, at))]
            # Counts near 0 would dominate otherwise.
            floor = 0.2 * fmean(real for real, _ in pairs)
            weight = math.sqrt(special.get((model, name), WEIGHTS.get(name, 1.0)) / len(pairs))
            errors += [weight * math.log((own + floor) / (real + floor)) for real, own in pairs]
        return np.array(errors)

    def score(self, simulated: Cells, smallest: int = 1) -> str:
        recorded = {key: cell for key, cell in self.recorded.items() if key[3] >= smallest}
        judged = [
            self.scorer["judge"](recorded, simulated, [model], finding)
            for finding in self.scorer["FINDINGS"]
            for model in MODELS
        ]
        errors = [100 * error for _, _, error, _ in judged]
        summary = self.scorer["report"](recorded, simulated)[-1]
        return f"median {median(errors):.1f} %, mean {fmean(errors):.1f} % ({summary})"


def habits_of(text: str) -> Habits:
    return {key: float(value) for key, value in HABIT.findall(text)}


def with_habits(text: str, habits: Habits) -> str:
    """Returns a profile with other values, each beside the one that it replaces."""

    def replace(line: re.Match[str]) -> str:
        key, counted = line.groups()
        return f"      {key}: {habits[key]:g} # tuned; counted {counted}" if key in habits else line[0]

    return HABIT.sub(replace, text)


def moved(key: str, counted: float, units: float) -> float:
    if key in AMOUNTS:
        return round(counted * math.exp(LOG_UNITS.get(key, LOG_UNIT) * units), 3)
    odds = counted / (1 - counted) * math.exp(units)
    return round(odds / (1 + odds), 3)


def tune(paper: Paper, model: str, text: str, agents: int) -> Habits:
    """Takes Gauss-Newton steps from the counts. What never or always happened in the recordings stays so."""
    counted = habits_of(text)
    keys = [key for key in PROBABILITIES if 0 < counted[key] < 1] + [key for key in AMOUNTS if counted[key] > 0]

    def habits_at(place: Vector) -> Habits:
        return {key: moved(key, counted[key], units) for key, units in zip(keys, place, strict=True)}

    def errors_at(place: Vector, runs: int, seed: int) -> Vector:
        return paper.residuals(model, paper.simulate(model, with_habits(text, habits_at(place)), agents, runs, seed))

    def loss(place: Vector, errors: Vector) -> float:
        return float(errors @ errors + PULL * place @ place)

    axes = np.eye(len(keys))
    place: Vector = np.zeros(len(keys))
    errors = errors_at(place, MOVE_RUNS, TUNING_SEED)
    probed = []
    for step in range(STEPS):
        probe, seed = PROBE * (-1) ** step, TUNING_SEED + 1 + step
        here = errors_at(place, PROBE_RUNS, seed)
        probed.append([(errors_at(place + probe * axis, PROBE_RUNS, seed) - here) / probe for axis in axes])
        # Slopes are noisy and expensive, so the last two sets are averaged and serve several moves.
        slopes = np.mean(probed[-2:], axis=0)
        for damping in (PULL, 2 * PULL, 8 * PULL):
            move = np.linalg.solve(slopes @ slopes.T + (PULL + damping) * axes, slopes @ errors + PULL * place)
            new_errors = errors_at(place - move, MOVE_RUNS, TUNING_SEED)
            if loss(place - move, new_errors) < loss(place, errors):
                place, errors = place - move, new_errors
        print(f"{model}: step {step + 1}, loss {loss(place, errors):.3f}", flush=True)
    return {key: value for key, value in habits_at(place).items() if value != counted[key]}


def published(counted: str, tuned: Habits) -> str:
    """Returns the file of a built-in profile."""
    origin = [
        SOURCE,
        "Counted by brooks calibrate --method parametric --agents 1..5. scripts/tune_profiles.py then tuned these",
        "values to the findings of the same runs, so they are not measurements:",
        ", ".join(key for key in tuned if key in PROBABILITIES) + ",",
        ", ".join(key for key in tuned if key in AMOUNTS) + ".",
    ]
    text = re.sub(r"(?m)^origin: .*$", "\n  ".join(["origin: >-", *origin]), with_habits(counted, tuned))
    # The errors that calibrate has measured are those of the counts.
    text = re.sub(r"(?ms)^  # \[error in.*?(?=^  models:)", "", text)
    seen = next(line for line in text.splitlines(keepends=True) if line.startswith("  seen:"))
    return text.replace(seen, "") + "  # Digests of the runs, which brooks validate leaves out.\n" + seen


def write_profiles(paper: Paper) -> None:
    counted = {model: paper.count(model, 5) for model in MODELS}
    tuned = {model: published(text, tune(paper, model, text, 5)) for model, text in counted.items()}
    for model, text in tuned.items():
        (PROFILES / f"{model}.yaml").write_text(text)
    print("counted:", paper.score(paper.simulate_all(counted)))
    print("tuned:", paper.score(paper.simulate_all(tuned)))


def hold_out(paper: Paper) -> None:
    counted = {model: paper.count(model, 3) for model in MODELS}
    tuned = {model: with_habits(text, tune(paper, model, text, 3)) for model, text in counted.items()}
    repeated = {key: paper.recorded[key[0], key[1], key[2], 3] for key in paper.recorded}
    print("counted:", paper.score(paper.simulate_all(counted), 4))
    print("tuned:", paper.score(paper.simulate_all(tuned), 4))
    print("the figure of three agents:", paper.score(repeated, 4))


def ablate(paper: Paper) -> None:
    for name, keys in ABLATIONS.items():
        off = dict.fromkeys(keys, 0.0)
        profiles = {model: with_habits((PROFILES / f"{model}.yaml").read_text(), off) for model in MODELS}
        print(f"without {name}:", paper.score(paper.simulate_all(profiles)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("brooks", metavar="BROOKS")
    parser.add_argument("data", metavar="DATA", type=Path)
    instead = parser.add_mutually_exclusive_group()
    instead.add_argument("--held-out", action="store_true", help="only fit on 1 to 3 agents, and score on 4 and 5")
    instead.add_argument("--ablate", action="store_true", help="only score the profiles without each habit")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        paper = Paper(args.brooks, args.data, Path(scratch))
        if args.held_out:
            hold_out(paper)
        elif args.ablate:
            ablate(paper)
        else:
            write_profiles(paper)


if __name__ == "__main__":
    main()
