"""Errors of predictions, as Markdown tables."""

import math
import statistics
from collections.abc import Iterable

from cases import METRICS, Job, Json

Predicted = list[tuple[Job, dict[int, Json]]]


def heading(title: str, *columns: str) -> None:
    print(f"\n## {title}\n")
    line(*columns)
    print("|---" * len(columns) + "|")


def line(*cells: object) -> None:
    print("| " + " | ".join(map(str, cells)) + " |")


def percent(share: float) -> str:
    return f"{100 * share:.0f} %"


def median(shares: Iterable[float]) -> str:
    values = list(shares)
    return percent(statistics.median(values)) if values else "-"


def error(pairs: Iterable[tuple[float, float]]) -> str:
    """Median relative error of (predicted, recorded) pairs."""
    return median(abs(predicted / recorded - 1) for predicted, recorded in pairs)


def noise_floor(cells: Iterable[list[float]]) -> str:
    """Median error of a model that knew each true mean: 0.674 standard errors of the recorded mean."""
    variances = [statistics.variance(map(math.log, runs)) / len(runs) for runs in cells if len(runs) > 1]
    return percent(0.674 * math.sqrt(statistics.fmean(variances))) if variances else "-"


def team_heading(title: str) -> None:
    heading(title, "teams", "cells", "figure", "error", "bias", "no change", "noise floor", "runs in the 80 % range")


def team_lines(name: str, predicted: Predicted, metrics: Iterable[str] = ("time", "cost")) -> None:
    """Scores the mean of each cell (job, arm and team size), and the range against single runs."""
    cells = [(job, agents, row) for job, rows in predicted for agents, row in rows.items()]
    for metric in metrics if cells else ():
        key = METRICS[metric]
        pairs = [(row[f"{key}.mean"], job.mean(agents, metric)) for job, agents, row in cells]
        runs = [(run, row) for job, agents, row in cells for run in job.runs[agents][metric]]
        line(
            name,
            len(cells),
            metric,
            error(pairs),
            median(mean / recorded - 1 for mean, recorded in pairs),
            error((job.mean(1, metric), job.mean(agents, metric)) for job, agents, _ in cells),
            noise_floor(job.runs[agents][metric] for job, agents, _ in cells),
            percent(statistics.fmean(row[f"{key}.p10"] <= run <= row[f"{key}.p90"] for run, row in runs)),
        )


def team_table(title: str, predicted: Predicted) -> None:
    teams = [(job, rows) for job, rows in predicted if job.features > 2]
    team_heading(title)
    team_lines("2 to 5 agents", teams, METRICS)
    for arm in sorted({job.arm for job, _ in teams}):
        team_lines(f"arm `{arm}`", [(job, rows) for job, rows in teams if job.arm == arm])
    team_lines("pairs", [(job, rows) for job, rows in predicted if job.features == 2], METRICS)
