"""Makes the clocks that Python code can read show the virtual time."""

from __future__ import annotations

import _thread
import gc
import os
import sys
import time

from . import contacts
from .board import DATE_OFFSET, MICROSECONDS, STANDING, now, report, slots

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

# CLOCK_REALTIME, its coarse form, and CLOCK_TAI.
DATE_CLOCKS = {0, 5, 11}
# CLOCK_MONOTONIC, its raw and coarse forms, and CLOCK_BOOTTIME. The others count CPU time.
MONOTONIC_CLOCKS = {1, 4, 6, 7}
# The readings of a thread run ahead of a standing clock by at most this many microseconds.
MAX_LEAD = 100_000
# A thread that reads a standing clock this often is waiting for it.
BUSY_WAIT_READINGS = 150_000
# The positions of the time values among the arguments of SQLite's date functions.
SQLITE_FUNCTIONS = {
    **dict.fromkeys(["date", "time", "datetime", "julianday", "unixepoch"], (0,)),
    "strftime": (1,),
    "timediff": (0, 1),
}
SQLITE_KEYWORDS = {"current_date": "date", "current_time": "time", "current_timestamp": "datetime"}

real_localtime = time.localtime
real_gmtime = time.gmtime
# Each replaced member of a module or a type, with its name and the real value.
replaced: list[tuple[dict[str, Any], str, Any]] = []


class Readings(_thread._local):
    """What one thread has read."""

    last = 0
    # The standing time of its latest reading, and the number of its readings at that time.
    instant = 0.0
    count = 0


own = Readings()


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
                    if name == "time" and key != "sleep":
                        replaced.append((members, key, value))


def read() -> int:
    """Returns the time in microseconds. While the clock stands, each reading in a thread is one later than the last, so
    that no duration is zero."""
    instant = slots[STANDING]
    if not instant:
        own.last = max(own.last, now())
        return own.last

    own.count = own.count + 1 if instant == own.instant else 1
    own.instant = instant
    if own.count == BUSY_WAIT_READINGS:
        report('"busy_wait"')
    own.last = int(min(max(instant, own.last + 1), instant + MAX_LEAD))
    return own.last


def keep_lead(waited: float) -> None:
    """Makes the next reading of this thread show that it has waited for these microseconds, even if it was ahead."""
    if slots[STANDING]:
        own.last += int(waited)


def read_date() -> int:
    return read() + int(slots[DATE_OFFSET])


def date() -> float:
    return read_date() / MICROSECONDS


def steady_date() -> float:
    return (now() + slots[DATE_OFFSET]) / MICROSECONDS


def steady_seconds() -> float:
    return now() / MICROSECONDS


def shifted_clock(real: Callable[..., float]) -> Callable[..., float]:
    is_in_nanoseconds = real.__name__.endswith("_ns")
    is_date = real.__name__.startswith("time")

    def read_clock(*clock: int) -> float:
        if is_date or (clock and clock[0] in DATE_CLOCKS):
            microseconds = read_date()
        elif not clock or clock[0] in MONOTONIC_CLOCKS:
            microseconds = read()
        else:
            return real(*clock)
        return microseconds * 1000 if is_in_nanoseconds else microseconds / MICROSECONDS

    return read_clock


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
        times: lambda: os.times_result((*times()[:4], read() / MICROSECONDS)),
    }


def patch_datetime(module: Any) -> None:
    """These methods read the clock in C. A subclass would break `type(x) is datetime`, so the types change."""
    utc = module.timezone.utc

    def now(cls: Any, tz: Any = None) -> Any:
        return cls.fromtimestamp(date(), tz)

    def utcnow(cls: Any) -> Any:
        return cls.fromtimestamp(date(), utc).replace(tzinfo=None)

    def today(cls: Any) -> Any:
        return cls.fromtimestamp(date())

    for kind, method in ((module.datetime, now), (module.datetime, utcnow), (module.date, today)):
        members = gc.get_referents(vars(kind))[0]
        replaced.append((members, method.__name__, members[method.__name__]))
        members[method.__name__] = classmethod(method)
    clear_type_cache()


def clear_type_cache() -> None:
    (getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache)()


def patch_event_loop(module: Any) -> None:
    """How often a loop reads its clock depends on how bytes arrive, so those readings must not move its timers."""
    module.BaseEventLoop.time = lambda _: steady_seconds()


def patch_time_machine(module: Any) -> None:
    """time-machine changes the code of the real functions, and would crash the interpreter on ours."""
    real_patch = module.patch

    def patch() -> None:
        contacts.report_contact("library", "time-machine")
        for members, name, real in replaced:
            members[name] = real
        clear_type_cache()
        real_patch()

    module.patch = patch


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
