"""The keywords that describe a job of equal tasks and its agents, like the flags of the command line."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Mapping
from typing import Any

Profile = str | os.PathLike[str] | Mapping[str, Any]
"""The name of a built-in profile, the path of a file, or its contents."""

Numbers = float | str | Iterable[float | str]
"""A number, its text as on the command line, or several for an axis."""

RateLimit = int | str | Mapping[str, int | str]
"""Requests a minute, text such as `"requests=50,tokens=450k"` or `"1000/day"`, or the same as a dict."""

# The sources of a job from keywords: with the team sizes of a sweep, and with one team. See `src/scenario.rs`.
CURVE = "<tasks>"
ONE_TEAM = "<tasks, one team>"

KEYWORDS = (
    "tasks",
    "serial",
    "profile",
    "latency",
    "spread",
    "error_rate",
    "conflict_probability",
    "model",
    "input_tokens",
    "output_tokens",
    "rate_limit",
)


def job_keywords(arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Picks the keywords of a job that have a value from the `locals()` of a function."""
    return {name: arguments[name] for name in KEYWORDS if arguments[name] is not None}


def limit_keywords(deadline: float | str | None, budget: Any) -> tuple[dict[str, Any], dict[str, Any]]:
    """Divides a deadline and a budget into flags and settings. A budget without a unit is the key `retry.budget`."""
    flags, settings = {}, {}
    if deadline is not None:
        flags["deadline"] = deadline if isinstance(deadline, str) else f"{deadline}s"
    if isinstance(budget, str) and re.search(r"\$|usd|tok", budget, re.IGNORECASE):
        flags["budget"] = budget
    elif budget is not None:
        settings["budget"] = budget
    return flags, settings


def split_keywords(keywords: Mapping[str, Any], has_scenario: bool) -> tuple[dict[str, Any], dict[str, Any]]:
    """Divides keywords into flags, named as on the command line, and settings."""
    if not has_scenario and "tasks" not in keywords:
        raise TypeError("no job is given; expected a scenario, or tasks=N for a job of equal tasks")

    flags, settings = {}, {}
    for name, value in keywords.items():
        is_inline_profile = name == "profile" and isinstance(value, Mapping)
        if is_inline_profile or (has_scenario and _is_short_path(name, value)):
            settings[name] = _without_paths(value)
        elif name == "rate_limit" and isinstance(value, Mapping):
            flags["rate-limit"] = ",".join(_limit(kind, amount) for kind, amount in value.items())
        else:
            flags[name.replace("_", "-")] = _without_paths(value)
    return flags, settings


def _is_short_path(name: str, value: Any) -> bool:
    """Returns true if a keyword beside a scenario names one of its keys."""
    if name not in ("input_tokens", "output_tokens"):
        return name not in ("spread", "rate_limit")

    # These are also keys of `check.tolerance`, which take a share instead of a count.
    text = str(value).strip()
    try:
        return text.endswith("%") or text == "none" or 0 <= float(text) <= 1
    except ValueError:
        return False


def _limit(kind: str, amount: int | str) -> str:
    return f"{kind}={json.dumps(amount) if isinstance(amount, bool) else amount}"


def _without_paths(value: Any) -> Any:
    if isinstance(value, (list, tuple)):
        return [_without_paths(item) for item in value]
    return os.path.abspath(value) if isinstance(value, os.PathLike) else value
