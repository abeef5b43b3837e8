"""Notes of the level `warning`, raised as Python warnings."""

from __future__ import annotations

import warnings
from collections.abc import Iterable, Mapping
from typing import Any


class BrooksWarning(UserWarning):
    """The figures may be wrong. `code` and `key` are those of the note in the result's `notes`."""

    def __init__(self, text: str, code: str = "general", key: str | None = None) -> None:
        super().__init__(text)
        self.code = code
        self.key = key


def raise_warnings(notes: Iterable[Mapping[str, Any]]) -> None:
    """Raises the warnings among the notes, on behalf of whoever called the public function that calls this one."""
    for note in notes:
        if note["level"] == "warning":
            warnings.warn(BrooksWarning(note["text"], note["code"], note["key"]), stacklevel=3)
