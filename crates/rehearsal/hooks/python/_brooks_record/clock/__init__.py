"""Puts a Python process on the virtual clock of `brooks rehearse`. The folder node/clock does the same for Node.

`readings` replaces the clocks, `waits` declares the waits, `turns` orders the starts of threads, and `contacts` reports
the clocks that cannot be replaced.
"""

from __future__ import annotations

from .. import stopwatch
from . import board, contacts, readings, waits

# The function that hooks each library once it is imported.
PATCHES = {
    "_time_machine": readings.patch_time_machine,
    "asyncio.base_events": readings.patch_event_loop,
    waits.POOL_MODULE: waits.patch_thread_pool,
    "datetime": readings.patch_datetime,
    "selectors": waits.patch_selectors,
    "socket": waits.patch_socket,
    "sqlite3.dbapi2": readings.patch_sqlite,
    "subprocess": waits.patch_subprocess,
    "threading": waits.patch_threading,
    **dict.fromkeys(contacts.NATIVE_CLOCKS, contacts.patch_native_library),
}


def install() -> None:
    readings.replace_everywhere({**readings.shifted_functions(), **waits.functions(), **contacts.functions()})
    stopwatch.date = readings.steady_date
    stopwatch.seconds = readings.steady_seconds
    contacts.install()
    board.report_compiling()
    board.announce_process()
