"""The files that are shared with the judge. crates/rehearsal/src/clock/linux/board.rs describes them."""

from __future__ import annotations

import _signal
import _thread
import faulthandler
import fcntl
import mmap
import os
import resource
import sys
import time

from ..events import FOLDER as HOOKS

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

FOLDER = os.path.join(HOOKS, "clock")
STANDING, OFFSET, DATE_OFFSET, STARTED, STAND_IN_PORT, REFUSING_PORT, STOPS_AT_CONTACT, FIRST_THREAD = range(8)
MICROSECONDS = 1_000_000
# Under a higher limit of open files, the bells take no descriptor that the program could miss.
AMPLE_DESCRIPTORS = 16_384

real_monotonic_ns = time.monotonic_ns
real_sleep = time.sleep
thread_time = time.thread_time
thread_id = _thread.get_native_id

with open(os.path.join(FOLDER, "board"), "r+b") as file:
    slots = memoryview(mmap.mmap(file.fileno(), 0)).cast("d")

this_thread = _thread._local()
limit_lock = _thread.allocate_lock()


def now() -> int:
    """Returns the time that all threads share, in microseconds."""
    return int(slots[STANDING] or real_monotonic_ns() // 1000 + slots[OFFSET])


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


def open_beyond_limit(path: str, flags: int) -> int:
    """Opens a file with a number above the limit of open files, so that the program can open as many as usual."""
    descriptor = os.open(path, flags)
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

        self.descriptor = open_beyond_limit(path, os.O_RDWR | os.O_NONBLOCK)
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

    def silence(self) -> None:
        try:  # noqa: SIM105
            os.read(self.descriptor, 4096)
        except BlockingIOError:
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

    # The judge asks where the threads wait if the program stalls.
    stacks = open_beyond_limit(os.path.join(FOLDER, "stacks"), os.O_WRONLY | os.O_APPEND)
    faulthandler.register(_signal.SIGURG, stacks)


def report_compiling() -> None:
    """Python compiles a module only at its first import on a machine, so that time does not count."""
    loader = sys.modules["_frozen_importlib_external"].SourceLoader
    real = loader.source_to_code

    def source_to_code(*arguments: Any, **options: Any) -> Any:
        started = thread_time()
        code = real(*arguments, **options)
        report(f'{{"compiled":{thread_time() - started}}}')
        return code

    loader.source_to_code = source_to_code
