"""Forecast of a plan: team size, time and cost."""

from __future__ import annotations

import json
import os
import warnings
from collections.abc import Iterable, Mapping, Sequence
from datetime import timedelta
from typing import Any

from brooks._brooks import forecast as _native
from brooks._frames import Frame, csv_text, is_frame
from brooks._notes import BrooksWarning
from brooks._replay import Columns, columns_text

PathLike = str | os.PathLike[str]
Duration = str | float | timedelta


def forecast(
    plan: PathLike | Sequence[Mapping[str, Any]] | Mapping[str, Any] | Frame | None = None,
    *,
    all: bool = False,
    reading: str | None = None,
    estimates: str | None = None,
    tag: str | None = None,
    task_time: Duration | None = None,
    sessions: PathLike | Iterable[PathLike] | None = None,
    repo: PathLike | None = None,
    model: str | None = None,
    prices: PathLike | None = None,
    rate_limit: str | Mapping[str, int | str] | None = None,
    deadline: Duration | None = None,
    budget: str | float | None = None,
    value_of_time: str | float | None = None,
    max_agents: int | None = None,
    reps: int | None = None,
    seed: int | None = None,
    threads: int | None = None,
    html: PathLike | None = None,
    save: PathLike | None = None,
    history: PathLike | None = None,
    quota: str | Iterable[str] | None = None,
    review: Duration | None = None,
    reviewers: int | None = None,
    ci: Duration | None = None,
    error_rate: str | float | None = None,
    shared_files: str | None = None,
    set: Mapping[str, Any] | None = None,
    schedule: PathLike | None = None,
    tasks_at: int | str | None = None,
    columns: Columns | None = None,
) -> dict[str, Any]:
    """Forecasts a plan. Returns the document of `brooks forecast --format json`, with the terminal output in `text`.

    `plan` is a file or folder, the text of a plan (with a line break), or a list of dicts or a data frame with
    `id` and optionally `depends_on`, `time`, `calls` and `files`. The default is the plan in the current project.

    The options are those of the command. Plain numbers are seconds, dollars, and dollars per hour. `rate_limit` may be
    a dict such as `{"tokens": 2_000_000, "cached": True}`. `quota` is one window or several, such as `"5h=40usd"`.
    `set` maps scenario keys to values. `columns` is the mapping of the logs in `sessions`, as in `replay`.

    Raises `ScenarioError` for an invalid plan and `ValueError` for an invalid option. Unknown dependencies only warn.
    """
    if isinstance(rate_limit, Mapping):
        rate_limit = ",".join(
            f"{key}={json.dumps(value) if isinstance(value, bool) else value}" for key, value in rate_limit.items()
        )
    values: dict[str, object] = {
        "reading": reading,
        "estimates": estimates,
        "tag": tag,
        "tasks-at": tasks_at,
        "task-time": _with_unit(task_time, "s"),
        "model": model,
        "rate-limit": rate_limit,
        "deadline": _with_unit(deadline, "s"),
        "budget": budget,
        "value-of-time": _with_unit(value_of_time, "usd/h"),
        "max-agents": max_agents,
        "reps": reps,
        "seed": seed,
        "threads": threads,
        "review": _with_unit(review, "s"),
        "reviewers": reviewers,
        "ci": _with_unit(ci, "s"),
        "error-rate": error_rate,
        "shared-files": shared_files,
        "columns": columns_text(columns),
    }
    paths = [("repo", repo), ("prices", prices), ("html", html), ("save", save)]
    paths += [("history", history), ("schedule", schedule)]
    if sessions is not None:
        logs = [sessions] if isinstance(sessions, (str, os.PathLike)) else list(sessions)
        if not logs:
            raise ValueError("sessions is empty; expected at least one file or folder")
        paths += [("sessions", log) for log in logs]
    arguments = [f"--{name}={value}" for name, value in values.items() if value is not None]
    arguments += [f"--{name}={os.path.expanduser(path)}" for name, path in paths if path is not None]
    arguments += [f"--quota={window}" for window in ([quota] if isinstance(quota, str) else quota or [])]
    for key, value in (set or {}).items():
        arguments.append(f"--set={key}={value if isinstance(value, str) else json.dumps(value)}")
    if all:
        arguments.append("--all")

    text = None
    if isinstance(plan, str) and "\n" in plan:
        text = plan
    elif isinstance(plan, (str, os.PathLike)):
        arguments += ["--", os.path.expanduser(plan)]
    elif is_frame(plan):
        text = csv_text(plan)
    elif plan is not None:
        text = json.dumps(plan, allow_nan=False)

    document: dict[str, Any] = json.loads(_native(arguments, text))
    for warning in document["warnings"]:
        warnings.warn(BrooksWarning(warning, "plan"), stacklevel=2)
    return document


def _with_unit(value: Duration | None, unit: str) -> str | None:
    if isinstance(value, timedelta):
        value = value.total_seconds()
    return value if value is None or isinstance(value, str) else f"{value}{unit}"
