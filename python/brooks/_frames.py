"""Conversion of tables: a sweep to pandas, and frames of other libraries to JSON Lines and CSV."""

from __future__ import annotations

import csv
import io
import json
import math
from collections.abc import Iterable, Mapping
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Protocol

if TYPE_CHECKING:
    from brooks._brooks import Table


class Frame(Protocol):
    """A frame or table of pandas, Polars or Arrow."""

    @property
    def columns(self) -> Any: ...


def to_pandas(table: Table) -> Any:
    """Converts a table to a `pandas.DataFrame`; missing values are NaN."""
    return data_frame({name: table[name] for name in table.columns})


def data_frame(columns: Mapping[str, list[Any]]) -> Any:
    """Makes a `pandas.DataFrame` of columns in which None is a missing number."""
    try:
        import pandas
    except ModuleNotFoundError as error:
        raise ModuleNotFoundError(
            f"to_pandas() needs pandas ({error}): pip install pandas; rows(), t[column], to_csv(path) and"
            " pyarrow.table(t) or polars.DataFrame(t) do not need it",
            name=error.name,
        ) from None
    frame = pandas.DataFrame(columns)
    # The table has these flags as text, but "false" would count as true.
    for name in ("steady", "extrapolated", "advised"):
        if name in frame.columns:
            frame[name] = [{"true": True, "false": False}.get(flag, math.nan) for flag in columns[name]]
    # A column without any value would have no type.
    empty = [name for name in frame.columns if frame[name].isna().all()]
    return frame.astype({name: float for name in empty})


def json_lines(table: Any) -> bytes:
    """Converts rows of measurements to JSON Lines, from a list of dicts, a dict of columns, or a frame or table of brooks,
    pandas, Polars or Arrow."""
    expected = "a path, a dict of columns, a list of dicts, or a frame or table of pandas, Polars, Arrow or brooks.sweep"
    if isinstance(table, (list, tuple)):
        for row in table:
            if not isinstance(row, Mapping):
                raise TypeError(f"table: a list with a value of type {type(row).__name__}; expected {expected}")
        rows = [dict(row) for row in table]
    elif isinstance(table, (bytes, bytearray, memoryview)) or not hasattr(table, "__getitem__"):
        raise TypeError(f"table: {type(table).__name__} given; expected {expected}")
    else:
        names = getattr(table, "column_names", None) or getattr(table, "columns", None)
        columns = {str(name): _values(table[name]) for name in (table if names is None else names)}
        if len({len(values) for values in columns.values()}) > 1:
            lengths = ", ".join(f"{name} {len(values)}" for name, values in columns.items())
            raise ValueError(f"the columns differ in length: {lengths}")
        rows = [dict(zip(columns, row)) for row in zip(*columns.values())]
    return "".join(json.dumps(row, default=_plain, allow_nan=False) + "\n" for row in map(_known, rows)).encode()


def is_frame(value: object) -> bool:
    """Returns true for a frame or table of pandas, Polars or Arrow."""
    return hasattr(value, "columns") and hasattr(value, "__getitem__")


def csv_text(frame: Any) -> str:
    """Writes a frame as the CSV file that a person would write. A named index of pandas is a column too."""
    index_names = getattr(getattr(frame, "index", None), "names", [])
    if any(name is not None and name not in frame.columns for name in index_names):
        frame = frame.reset_index()
    names = list(getattr(frame, "column_names", frame.columns))
    if len(set(names)) < len(names):
        raise ValueError(f"the frame has several columns of the same name: {names}")
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    writer.writerow(names)
    writer.writerows(zip(*(map(_cell, _values(frame[name])) for name in names), strict=True))
    return text.getvalue()


def _cell(value: Any) -> str:
    if _is_missing(value):
        return ""
    if isinstance(value, timedelta):
        return f"{value.total_seconds():f}".rstrip("0").rstrip(".") + "s"
    if isinstance(value, datetime):
        return value.isoformat()
    # A missing value turns a column of whole numbers into floats, but task 1.0 is not task 1.
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    if isinstance(value, Iterable) and not isinstance(value, (str, bytes, Mapping)):
        return ", ".join(map(_cell, _values(value)))
    return str(value)


def _is_missing(value: Any) -> bool:
    is_nan = isinstance(value, float) and math.isnan(value)
    return value is None or is_nan or type(value).__name__ in ("NAType", "NaTType")


def _values(column: Any) -> list[Any]:
    for name in ("to_pylist", "tolist", "to_list"):
        if hasattr(column, name):
            return list(getattr(column, name)())
    if isinstance(column, (str, bytes)) or not isinstance(column, Iterable):
        raise TypeError(f"table: a column of type {type(column).__name__}; expected a list of values")
    return list(column)


def _known(row: dict[Any, Any]) -> dict[str, Any]:
    return {str(name): None if _is_missing(value) else value for name, value in row.items()}


def _plain(value: Any) -> Any:
    """Converts a NumPy scalar to Python; other values, such as times, to text."""
    return value.item() if hasattr(value, "item") else str(value)
