"""Replay of a recording, and the mapping that says where a log has its fields."""

from __future__ import annotations

import json
import os
import shlex
import tempfile
import warnings
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from brooks._brooks import replay as _native
from brooks._frames import Frame, csv_text, is_frame
from brooks._notes import BrooksWarning

Columns = str | os.PathLike[str] | Mapping[str, str]
"""The value of `--columns`, the path of a file with a mapping, or a dict such as `{"input_tokens": "usage.in"}`."""

FRAME_FILE = "data-frame.csv"


def replay(
    recording: str | os.PathLike[str] | Frame,
    *,
    columns: Columns | None = None,
    format: str | None = None,
    skip_bad: bool = False,
    prices: str | os.PathLike[str] | None = None,
) -> dict[str, Any]:
    """Returns the document of `brooks replay --format json` as a dict, with the printed answer under `text`.

    `recording` is a file, a folder, or a data frame with a row for each call. `columns` says where its fields are, as
    docs/how-to/calls.md explains. `format`, `skip_bad` and `prices` are the options `--from`, `--skip-bad` and
    `--prices`.

    If the calls lack their times, tokens or model, a warning drafts the mapping. So does the `ScenarioError` for a
    recording that cannot be read.
    """
    mapping = columns_text(columns)
    price_file = None if prices is None else os.path.expanduser(prices)

    words = ["--skip-bad"] if skip_bad else []
    for flag, value in [("--columns", mapping), ("--from", format), ("--prices", price_file)]:
        if value is not None:
            words += [flag, value]

    if isinstance(recording, (str, os.PathLike)):
        path = os.path.expanduser(recording)
        text = _native(path, mapping, format, skip_bad, price_file, shlex.join(["brooks", "replay", path, *words]))
    elif is_frame(recording):
        command = shlex.join(["brooks", "replay", FRAME_FILE, *words])
        with frame_file(recording) as path:
            text = _native(path, mapping, format, skip_bad, price_file, command)
    else:
        raise TypeError(f"recording: {type(recording).__name__} given; expected a path or a data frame")

    document: dict[str, Any] = json.loads(text)
    for warning in document["warnings"]:
        warnings.warn(BrooksWarning(warning, "recording"), stacklevel=2)
    return document


def columns_text(columns: Columns | None) -> str | None:
    """Returns a mapping as the value of `--columns`."""
    if columns is None or isinstance(columns, str):
        return columns
    if not isinstance(columns, Mapping):
        return os.path.expanduser(columns)

    parts = [f"{field}={source}" for field, source in columns.items()]
    # On a line of its own, a part may name a column with a comma.
    if any("," in part for part in parts):
        return "\n".join(parts) + "\n"
    return ",".join(parts) or None


@contextmanager
def frame_file(frame: Frame) -> Iterator[str]:
    """Writes a frame to a temporary file, because the importers read only files. Yields its path."""
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, FRAME_FILE)
        with open(path, "w", encoding="utf-8", newline="") as file:
            file.write(csv_text(frame))
        yield path
