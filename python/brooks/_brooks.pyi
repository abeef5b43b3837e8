"""Native module of the package."""

import os
from collections.abc import Callable
from typing import Any, final

from brooks._results import Note

__version__: str
SCENARIOS: list[str]
"""Names of the built-in scenarios."""

@final
class Scenario:
    """Checked scenario, made by `brooks.load`. Pickles by value, with its files."""

    @staticmethod
    def open(
        source: str,
        folder: str | None,
        kept: dict[str, bytes],
        lines: bool,
        steps: list[tuple[str, str, str]],
        protocols: list[Any] = ...,
        columns: str | None = None,
    ) -> Scenario: ...
    def with_protocols(self, protocols: list[Any]) -> Scenario: ...
    def changed(self, steps: list[tuple[str, str, str]]) -> Scenario: ...
    @property
    def name(self) -> str:
        """Name of the scenario."""
    @property
    def source(self) -> str:
        """Built-in name, path, `<text>` or `<dict>`."""
    @property
    def columns(self) -> str | None:
        """The mapping with which the recording was read."""
    @property
    def axis_notes(self) -> list[str]:
        """Notes on axes that mislead, such as a range that stops short of its end."""
    @property
    def steps(self) -> list[tuple[str, str, str]]:
        """Changes to the scenario."""
    @property
    def question(self) -> str:
        """Question that the scenario answers; empty if it has none."""
    @property
    def notes(self) -> list[str]:
        """Notes on the recording that the scenario was made from."""
    @property
    def seed(self) -> int:
        """Random seed."""
    @property
    def replications(self) -> int:
        """Default number of runs per point."""
    @property
    def axes(self) -> list[tuple[str, list[str]]]:
        """Axes of the sweep by path, with their values as text; the last axis varies fastest."""
    def early_notes(self) -> list[Note]: ...
    def check_measurements(self) -> list[str]: ...
    def run(self, replication: int, command: str) -> str: ...
    def advise(self, threads: int, command: str) -> str: ...

@final
class Sweep:
    """Sweep of a scenario, made by `brooks.prepare`. Pickles by value, with its files."""

    def __new__(
        cls,
        scenario: Scenario,
        reps: int | None,
        precision: str | None,
        max_reps: int,
        design: str,
        independent: bool,
    ) -> Sweep: ...
    @property
    def points(self) -> int:
        """Number of points."""
    @property
    def reps(self) -> int:
        """Replications per point; the maximum if precision decides."""
    def runs(self) -> int:
        """Number of runs including baselines; the maximum if precision decides. Raises `ScenarioError`."""
    def run(
        self, shard: tuple[int, int] | None, threads: int, progress: Callable[[int], object] | None
    ) -> Table:
        """Runs the points of shard `(i, n)`, with `i` from 0, or all points, on `threads` threads (0: one per core)."""

@final
class Table:
    """Rows of a sweep, made by `brooks.sweep`. Pickles by value."""

    @property
    def columns(self) -> list[str]:
        """Column names, as in `brooks sweep`."""
    @property
    def axes(self) -> list[str]:
        """Paths of the axes."""
    @property
    def scenario(self) -> str:
        """Name of the scenario."""
    @property
    def seed(self) -> int:
        """Random seed."""
    @property
    def reps(self) -> int:
        """Replications per point."""
    @property
    def numbers(self) -> list[int | None]:
        """Point number of each row; None for a team that the search for the best size has added."""
    @property
    def points(self) -> int:
        """Number of points of the whole sweep."""
    @property
    def digest(self) -> str:
        """Hash of all rows in order: 16 hexadecimal digits, computed from the digests of the rows."""
    def __len__(self) -> int: ...
    def __getitem__(self, name: str, /) -> list[Any]:
        """Column by name, as a list; None for missing values."""
    def rows(self) -> list[dict[str, Any]]:
        """Rows as dicts."""
    @property
    def notes(self) -> list[Note]:
        """Notes on the input, the scenario and overloaded points, each with `level`, `code`, `key` and `text`."""
    def summary(self) -> dict[str, Any]:
        """The best team by conditions and the test of each scaling law: `summary` of `brooks sweep --format json`.

        `findings` has what the runs support, each with its `kind`, `rows`, `value`, `ci95` and `text`.
        `speedup_stacks` divides the gap between a law and each team among its causes.
        For a pilot, `headline` and `advice` are those of `brooks.advise`.
        """
    def chosen(self) -> list[dict[str, Any]]:
        """The team to use under each condition: `chosen` of `brooks sweep --format json`.

        There is no team if more agents keep helping, or if none meets the `deadline` and the `budget`.
        """
    def to_csv(self, path: str | os.PathLike[str]) -> None:
        """Writes the same bytes as `sweep.csv` of `brooks sweep`."""
    def to_parquet(self, path: str | os.PathLike[str]) -> None:
        """Writes the same bytes as `sweep.parquet` of `brooks sweep`."""
    def to_pandas(self) -> Any:
        """Converts to a `pandas.DataFrame`; missing values are NaN."""
    def _repr_html_(self) -> str: ...
    def to_points(self) -> Any:
        """The short table, `points.csv` of `brooks sweep`, as a `pandas.DataFrame`. Numeric axes are numbers.

        A workflow or a stream also has the figures of a request, such as `request_p95_s` with `_low` and `_high`.
        """
    def brief(self) -> Any:
        """The teams on the screen of `brooks sweep`, which `--brief` prints, as a `pandas.DataFrame`.

        It has the columns of `to_points()`, with the figures of the screen, rounded to six digits.
        """
    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object: ...

def run_command(arguments: list[str]) -> int: ...
def compare(designs: list[tuple[str, Scenario]], reps: int | None, threads: int, command: str) -> str: ...
def fit(
    name: str,
    rows: bytes | None,
    x: str | None,
    y: str | None,
    kind: str | None,
    by: list[str],
    weight: str | None,
    error: str | None,
    law: list[str],
    predict: list[float],
    seed: int,
    resamples: int,
    command: str,
) -> str: ...
def replay(
    path: str, columns: str | None, format: str | None, skip_bad: bool, prices: str | None, command: str
) -> str: ...
def forecast(arguments: list[str], text: str | None) -> str: ...
def agent_states(loaded: Scenario, replication: int) -> list[tuple[float, int, list[tuple[str, str]]]]: ...
def narrate_run(loaded: Scenario, replication: int, clocks: bool) -> tuple[str, str, str | None, bool]: ...
def explore(
    loaded: Scenario, faults: tuple[int | None, ...], states: int, clocks: bool, properties: list[str] | None = None
) -> tuple[str, int, bool, tuple[str, str, str | None, bool] | None]: ...
def merge(parts: list[Table]) -> Table:
    """Merges the parts of one sweep, in the order of its points.

    Raises `ValueError` for parts of different sweeps or versions, for a point that exists twice with different results,
    and for missing points.
    """
