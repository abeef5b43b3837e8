"""Adds the offset to the clocks that Python code can read."""

from __future__ import annotations

import gc
import os
import sys
import time

from . import contacts
from .board import OFFSET, real_time, slots

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

# CLOCK_REALTIME, CLOCK_MONOTONIC, their raw and coarse forms, CLOCK_BOOTTIME and CLOCK_TAI. The others count CPU time.
WALL_CLOCKS = {0, 1, 4, 5, 6, 7, 11}
# The positions of the time values among the arguments of SQLite's date functions.
SQLITE_FUNCTIONS = {
    **dict.fromkeys(["date", "time", "datetime", "julianday", "unixepoch"], (0,)),
    "strftime": (1,),
    "timediff": (0, 1),
}
SQLITE_KEYWORDS = {"current_date": "date", "current_time": "time", "current_timestamp": "datetime"}

real_localtime = time.localtime
real_gmtime = time.gmtime


class Builtin:
    """Takes the place of a built-in function. A plain function would become a method in `class A: now = time.time`."""

    def __init__(self, real: Any, function: Callable[..., Any]) -> None:
        self.function = function
        for name in ("__module__", "__name__", "__qualname__", "__doc__"):
            setattr(self, name, getattr(real, name))

    def __call__(self, *arguments: Any) -> Any:
        return self.function(*arguments)

    def __reduce__(self) -> str:
        return str(vars(self)["__name__"])


def replace_everywhere(functions: dict[Any, Callable[..., Any]]) -> None:
    """Also reaches the modules that have already run `from time import monotonic`."""
    replacements = {id(real): Builtin(real, function) for real, function in functions.items()}
    for name, module in list(sys.modules.items()):
        if not name.startswith(__package__):
            members = getattr(module, "__dict__", {})
            for key, value in list(members.items()):
                if id(value) in replacements:
                    members[key] = replacements[id(value)]


def date() -> float:
    return real_time() + slots[OFFSET]


def offset_ns() -> int:
    return round(slots[OFFSET] * 1e9)


def shifted_clock(real: Callable[..., float]) -> Callable[..., float]:
    is_in_nanoseconds = real.__name__.endswith("_ns")

    def read(*clock: int) -> float:
        if clock and clock[0] not in WALL_CLOCKS:
            return real(*clock)
        return real(*clock) + (offset_ns() if is_in_nanoseconds else slots[OFFSET])

    return read


def shifted_default(real: Callable[..., Any]) -> Callable[..., Any]:
    return lambda seconds=None: real(date() if seconds is None else seconds)


def shifted_functions() -> dict[Any, Callable[..., Any]]:
    names = ("time", "monotonic", "perf_counter", "clock_gettime")
    clocks = [getattr(time, name + unit) for name in names for unit in ("", "_ns")]
    asctime, strftime, times = time.asctime, time.strftime, os.times
    return {
        **{real: shifted_clock(real) for real in clocks},
        **{real: shifted_default(real) for real in (time.localtime, time.gmtime, time.ctime)},
        asctime: lambda *moment: asctime(*moment or [real_localtime(date())]),
        strftime: lambda layout, *moment: strftime(layout, *moment or [real_localtime(date())]),
        times: lambda: os.times_result((*times()[:4], times().elapsed + slots[OFFSET])),
    }


def patch_datetime(module: Any) -> None:
    """`datetime.now` reads the clock in C. A subclass would break `type(x) is datetime`, so the type itself changes."""
    utc = module.timezone.utc

    def now(cls: Any, tz: Any = None) -> Any:
        return cls.fromtimestamp(date(), tz)

    def utcnow(cls: Any) -> Any:
        return cls.fromtimestamp(date(), utc).replace(tzinfo=None)

    gc.get_referents(vars(module.datetime))[0].update(now=classmethod(now), utcnow=classmethod(utcnow))
    getattr(sys, "_clear_internal_caches", sys._clear_type_cache)()


def patch_sqlite(module: Any) -> None:
    """Gives each connection date functions that pass the shifted time on to the real ones, in place of 'now'."""
    real_connect = module.connect

    def connect(*arguments: Any, **options: Any) -> Any:
        with contacts.ShiftedSqlite():
            connection = real_connect(*arguments, **options)
            calculator = real_connect(":memory:", check_same_thread=False)

        # An index may use only deterministic functions.
        for name in SQLITE_FUNCTIONS:
            connection.create_function(name, -1, sqlite_function(calculator, name), deterministic=True)
        for keyword, name in SQLITE_KEYWORDS.items():
            connection.create_function(keyword, 0, sqlite_function(calculator, name))
        return connection

    # The package `sqlite3` copies the name from this module afterwards.
    module.connect = connect
    if getattr(sys.modules["sqlite3"], "connect", None) is real_connect:
        vars(sys.modules["sqlite3"])["connect"] = connect


def sqlite_function(calculator: Any, name: str) -> Callable[..., Any]:
    def calculate(*arguments: Any) -> Any:
        values = list(arguments)
        for position in SQLITE_FUNCTIONS[name]:
            if position == len(values):
                values.append("now")
            word = str(values[position]).lower() if position < len(values) else ""
            if word in ("subsec", "subsecond"):
                values.insert(position, "now")
            if word in ("now", "subsec", "subsecond"):
                seconds = date()
                milliseconds = int(seconds % 1 * 1000)
                values[position] = time.strftime("%Y-%m-%d %H:%M:%S", real_gmtime(seconds)) + f".{milliseconds:03}Z"
        return calculator.execute(f"select {name}({', '.join('?' * len(values))})", values).fetchall()[0][0]

    return calculate
