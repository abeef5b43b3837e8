"""What the hooks of all HTTP libraries share."""

from __future__ import annotations

import functools
from typing import Any, Callable

from .calls import Call, safely


def before(owner: Any, name: str, action: Callable[..., object]) -> None:
    """Runs `action` with the positional arguments of a method, just before that method."""
    method = getattr(owner, name)

    @functools.wraps(method)
    def wrapper(*args: Any, **options: Any) -> Any:
        safely(action, *args)
        return method(*args, **options)

    setattr(owner, name, wrapper)


class Tap:
    """Stands in for the source of a reply's body, and passes what is read from it to the call."""

    def __init__(self, source: Any, call: Call) -> None:
        self._source = source
        self._call = call

    def __getattr__(self, name: str) -> Any:
        return getattr(self.__dict__.get("_source"), name)
