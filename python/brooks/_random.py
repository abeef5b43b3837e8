"""`ctx.random`: the familiar functions of the `random` module, on numbers that brooks controls."""

from __future__ import annotations

import operator
import random
from collections.abc import MutableSequence, Sequence
from typing import Any, Protocol, TypeVar

_T = TypeVar("_T")
_MAX_OUTCOMES = 2**32 - 1


class Draws(Protocol):
    """A source of random numbers."""

    def below(self, bound: int, /) -> int: ...
    def fraction(self) -> float: ...


class SeededDraws:
    """A source outside a simulation, such as in a unit test of a handler."""

    def __init__(self, seed: int | str) -> None:
        self._seed = seed
        self._generator: random.Random | None = None

    def below(self, bound: int, /) -> int:
        return int(self.fraction() * bound)

    def fraction(self) -> float:
        self._generator = self._generator or random.Random(self._seed)
        return self._generator.random()


class Random:
    """An agent's random numbers. A run derives them from its seed, and `explore` tries every outcome."""

    def __init__(self, draws: Draws) -> None:
        self._draws = draws

    def choice(self, items: Sequence[_T]) -> _T:
        """Returns one of `items`."""
        if not 0 < len(items) <= _MAX_OUTCOMES:
            raise ValueError(f"cannot choose among {len(items)} values")
        return items[self._draws.below(len(items))]

    def randrange(self, start: int, stop: int | None = None, step: int = 1) -> int:
        """Returns a number of `range(start, stop, step)`."""
        return self.choice(range(0, start, step) if stop is None else range(start, stop, step))

    def randint(self, low: int, high: int) -> int:
        """Returns a whole number from `low` to `high`, both included."""
        return self.randrange(low, high + 1)

    def sample(self, items: Sequence[_T], k: int) -> list[_T]:
        """Returns `k` of `items`, in random order."""
        rest = list(items)
        if not 0 <= operator.index(k) <= len(rest):
            raise ValueError(f"cannot sample {k} of {len(rest)} values")
        return [rest.pop(self.randrange(len(rest))) for _ in range(k)]

    def shuffle(self, items: MutableSequence[Any]) -> None:
        """Puts `items` in random order."""
        for index, item in enumerate(self.sample(items, len(items))):
            items[index] = item

    def random(self) -> float:
        """Returns a number in [0, 1). `explore` tries only 0.001 and 0.999, which suits a timeout or a biased coin."""
        return self._draws.fraction()

    def uniform(self, low: float, high: float) -> float:
        """Returns a number between `low` and `high`. `explore` tries only one near each end."""
        return low + (high - low) * self.random()
