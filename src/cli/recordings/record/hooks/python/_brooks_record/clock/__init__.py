"""Puts a Python process on the virtual clock of `brooks rehearse`. The folder node/clock does the same for Node.

`readings` shifts the clocks, `waits` declares the waits, and `contacts` reports the clocks that cannot be shifted.
"""

from __future__ import annotations

from . import board, contacts, readings, waits

# The function that hooks each library once it is imported.
PATCHES = {
    "datetime": readings.patch_datetime,
    "selectors": waits.patch_selectors,
    "socket": waits.patch_socket,
    "sqlite3.dbapi2": readings.patch_sqlite,
    "threading": waits.patch_threading,
    **dict.fromkeys(contacts.NATIVE_CLOCKS, contacts.patch_native_library),
}


def install() -> None:
    readings.replace_everywhere({**readings.shifted_functions(), **waits.functions(), **contacts.functions()})
    contacts.install()
    board.announce_process()
