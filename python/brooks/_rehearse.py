"""Rehearses a program at several sizes and settings, with recorded replies."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import warnings
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from brooks._notes import BrooksWarning, raise_warnings

# The exit codes of the command.
_SUCCESS = 0
_BAD_INPUT = 2

Values = int | float | str | Iterable[int | float | str]


class RehearsalError(RuntimeError):
    """A run of the program has no result. The text is that of the command line."""


def rehearse(
    replies: str | os.PathLike[str],
    command: str | Sequence[str | os.PathLike[str]],
    *,
    agents: int | str | Iterable[int] | None = None,
    faults: str | Iterable[str] | None = None,
    axes: Mapping[str, Values] | None = None,
    call_time: Values | None = None,
    rate_limit: Values | None = None,
    reps: int | None = None,
    seed: int | None = None,
    deadline: float | str | None = None,
    budget: float | str | None = None,
    model: str | None = None,
    clock: str | None = None,
    prepare: str | None = None,
    allow_network: bool = False,
    in_place: bool = False,
    allow_write: Sequence[str | os.PathLike[str]] = (),
    threads: int | None = None,
    verify: bool = False,
    output: str | os.PathLike[str] | None = None,
    cwd: str | os.PathLike[str] | None = None,
) -> dict[str, Any]:
    """Runs `command` once for each combination, and answers its model calls from the file `replies`.

    Returns the document of `brooks rehearse --format json` as a dict, with its headline under `text`. The keywords are
    that command's flags. In the command, `{n}` stands for each of the `agents`, and `{rounds}` for each value of
    `axes={"rounds": [1, 2]}`. A number is a factor in `call_time`, seconds in `deadline`, and dollars in `budget`.
    The calls are written to `output`, by default rehearsal.jsonl, which `advise` reads. Paths are relative to `cwd`,
    where the program runs.

    With `faults`, such as `"all"` or `["hang", "limit@review"]`, one call goes wrong in each run, and the dict lists
    the program's `problems`. They raise nothing. `agents` is then optional, and no file is written.

    If no team meets the deadline and the budget, `chosen` lacks it and a `BrooksWarning` says so.
    Raises `ValueError` for bad input, and `RehearsalError` if a run has no result.
    """
    flags = {
        "agents": _listed(agents),
        "faults": _listed(faults),
        "call-time": _listed(call_time, unit="x"),
        "rate-limit": _listed(rate_limit),
        "reps": reps,
        "seed": seed,
        "deadline": _listed(deadline, unit="s"),
        "budget": _listed(budget, unit="usd"),
        "model": model,
        "clock": clock,
        "prepare": prepare,
        "threads": threads,
        "output": None if output is None else os.fspath(output),
    }
    words = ["rehearse", os.fspath(replies), "--format=json"]
    words += [f"--{flag}={value}" for flag, value in flags.items() if value is not None]
    words += [f"--axis={name}={_listed(values)}" for name, values in (axes or {}).items()]
    words += ["--allow-network"] if allow_network else []
    words += ["--in-place"] if in_place else []
    words += [f"--allow-write={os.fspath(path)}" for path in allow_write]
    words += ["--verify"] if verify else []
    program = shlex.split(command) if isinstance(command, str) else [os.fspath(word) for word in command]

    done = _run([*words, "--", *program], cwd)
    if done.returncode == _BAD_INPUT:
        raise ValueError(done.stderr.strip())
    if not done.stdout:
        raise RehearsalError(done.stderr.strip())

    document: dict[str, Any] = json.loads(done.stdout)
    if faults is not None:
        if not document["complete"] or (done.returncode != _SUCCESS and not document["problems"]):
            raise RehearsalError(done.stderr.strip())
    elif done.returncode != _SUCCESS:
        has_limits = deadline is not None or budget is not None
        if document["no_result"] or not has_limits or len(document["chosen"]) == len(document["series"]["curves"]):
            raise RehearsalError(done.stderr.strip())
        warnings.warn(done.stderr.strip(), BrooksWarning, stacklevel=2)
    raise_warnings(document["notes"])
    return {**document, "text": "\n".join(document["headline"])}


def _listed(values: Values | None, unit: str = "") -> str | None:
    """Returns values as a flag takes them. Text stays as it is, and each number gets the unit."""
    if values is None or isinstance(values, str):
        return values
    items = values if isinstance(values, Iterable) else [values]
    texts = [item if isinstance(item, str) else f"{item}{unit}" for item in items]
    if any("," in text for text in texts):
        raise ValueError(f"{texts}: a value of a list cannot contain a comma")
    # With a space, the list [2, 500] cannot be taken for the number 2,500.
    return ", ".join(texts)


def _run(words: list[str], cwd: str | os.PathLike[str] | None) -> subprocess.CompletedProcess[str]:
    """Runs the command in a process of its own, because a rehearsal handles signals and adopts orphans."""
    command = [sys.executable, "-m", "brooks", *words]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, cwd=cwd, stdout=pipe, stderr=pipe, encoding="utf-8", errors="replace") as process:
        try:
            stdout, stderr = process.communicate()
        except KeyboardInterrupt:
            # The command then ends the program, and keeps the finished runs.
            process.terminate()
            process.communicate()
            raise
    return subprocess.CompletedProcess(command, process.returncode, stdout, stderr)
