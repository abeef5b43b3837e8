"""The files that are shared with the judge. crates/rehearsal/src/clock/linux/board.rs describes them."""

from __future__ import annotations

import _thread
import fcntl
import mmap
import os
import resource
import time

from ..events import FOLDER as HOOKS

FOLDER = os.path.join(HOOKS, "clock")
OFFSET, STARTED, STAND_IN_PORT, REFUSING_PORT, FIRST_THREAD = range(5)
# Under a higher limit of open files, the bells take no descriptor that the program could miss.
AMPLE_DESCRIPTORS = 16_384

real_time = time.time
real_monotonic = time.monotonic
thread_id = _thread.get_native_id

with open(os.path.join(FOLDER, "board"), "r+b") as file:
    slots = memoryview(mmap.mmap(file.fileno(), 0)).cast("d")

this_thread = _thread._local()
limit_lock = _thread.allocate_lock()


def now() -> float:
    return real_monotonic() + slots[OFFSET]


def quoted(text: str) -> str:
    """Returns a JSON string. Importing `json` would slow down the start of every process."""
    letters = (letter if letter.isprintable() and letter not in '"\\' else escaped(letter) for letter in text)
    return f'"{"".join(letters)}"'


def escaped(letter: str) -> str:
    return f"\\u{ord(letter):04x}" if letter.isascii() else "?"


def report(line: str) -> None:
    """Appends a line of JSON to the reports, or else deletes them, which needs no descriptor and no space."""
    path = os.path.join(FOLDER, "reports")
    try:
        descriptor = os.open(path, os.O_WRONLY | os.O_APPEND)
        try:
            os.write(descriptor, f"{line}\n".encode())
        finally:
            os.close(descriptor)
    except OSError:
        remove(path)


def remove(path: str) -> None:
    try:  # noqa: SIM105
        os.unlink(path)
    except OSError:
        pass


def open_beyond_limit(path: str) -> int:
    """Opens a bell with a number above the limit of open files, so that the program can open as many as usual."""
    descriptor = os.open(path, os.O_RDWR | os.O_NONBLOCK)
    with limit_lock:
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        if soft == hard or soft >= AMPLE_DESCRIPTORS:
            return descriptor

        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        try:
            return fcntl.fcntl(descriptor, fcntl.F_DUPFD_CLOEXEC, soft)
        finally:
            resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
            os.close(descriptor)


class Bell:
    """The named pipe that wakes one thread."""

    descriptor = -1

    def __init__(self) -> None:
        self.slot = FIRST_THREAD + thread_id()
        path = os.path.join(FOLDER, str(thread_id()))
        if not os.path.exists(path):
            os.mkfifo(path)
        # On a full disk, this raises an error. The first write to the mapped page would kill the process.
        with open(os.path.join(FOLDER, "board"), "r+b") as board:
            os.pwrite(board.fileno(), bytes(slots.itemsize), slots.itemsize * self.slot)

        self.descriptor = open_beyond_limit(path)
        self.status = os.fstat(self.descriptor)

    def is_open(self) -> bool:
        """A daemon closes all descriptors, and may use their numbers for files of its own."""
        try:
            return os.path.samestat(os.fstat(self.descriptor), self.status)
        except OSError:
            return False

    def ring(self) -> None:
        try:  # noqa: SIM105
            os.write(self.descriptor, b"!")
        except OSError:
            pass

    def __del__(self) -> None:
        try:
            if self.is_open():
                os.close(self.descriptor)
        except Exception:
            # The interpreter is shutting down.
            pass


def own_bell() -> Bell | None:
    """Returns None if the thread cannot have a bell. Its waits then take real time."""
    bell: Bell | None = getattr(this_thread, "bell", None)
    if bell is None or not bell.is_open():
        try:
            bell = this_thread.bell = Bell()
        except (OSError, ValueError):
            return None
    return bell


def after_fork() -> None:
    global limit_lock
    limit_lock = _thread.allocate_lock()
    this_thread.bell = None
    own_bell()


def announce_process() -> None:
    """The bell of the first thread tells the judge that this process has hooks."""
    own_bell()
    os.register_at_fork(after_in_child=after_fork)
