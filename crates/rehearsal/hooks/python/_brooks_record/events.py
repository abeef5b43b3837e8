"""Writes the events for brooks. crates/rehearsal/src/recorder/event.rs describes them."""

from __future__ import annotations

import _thread
import errno
import os

FOLDER = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
APPEND = os.O_WRONLY | os.O_APPEND | os.O_CREAT
# brooks creates this file, and warns of lost events if it is gone. Renaming it needs no descriptor and no space.
INTACT = os.path.join(FOLDER, "intact")

# A descriptor for the time when the program has used up all others, and the status of its file.
spare: tuple[int, os.stat_result] | None = None


def keep_spare_descriptor() -> None:
    global spare
    if spare is None:
        try:
            descriptor = os.open(os.path.join(FOLDER, f"{os.getpid()}-spare.jsonl"), APPEND, 0o600)
            spare = (descriptor, os.fstat(descriptor))
        except OSError:
            # The next call tries again.
            pass


def append(event: str) -> None:
    """Appends a line of JSON to the file of this thread, or else tells brooks that an event is lost."""
    line = f"{event}\n".encode()
    try:
        if write(line) < len(line):
            mark_loss(errno.ENOSPC)
    except OSError as error:
        mark_loss(error.errno or 0)


def write(line: bytes) -> int:
    try:
        descriptor = os.open(os.path.join(FOLDER, f"{os.getpid()}-{_thread.get_ident()}.jsonl"), APPEND, 0o600)
    except OSError:
        # The program may have closed the spare descriptor, and may use its number for a file of its own.
        if spare is None or not os.path.samestat(os.fstat(spare[0]), spare[1]):
            raise
        return os.write(spare[0], line)

    try:
        return os.write(descriptor, line)
    finally:
        os.close(descriptor)


def mark_loss(code: int) -> None:
    try:
        try:
            os.rename(INTACT, os.path.join(FOLDER, f"lost-{errno.errorcode.get(code, '')}"))
        except OSError:
            os.unlink(INTACT)
    except OSError:
        # A loss is marked already, or this process has outlived the recorded command and its folder.
        pass


def report(kind: str, subject: str) -> None:
    """Writes an event that only has a name, such as that of a library. It never raises."""
    try:
        append(f'{{"{kind}":"{subject}"}}')
    except Exception:
        # The program has replaced a function of `os`.
        pass
