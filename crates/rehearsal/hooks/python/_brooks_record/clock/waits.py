"""Declares sleeps and timeouts to the judge, with their deadlines.

A wait without a hook is still right, because its real time is counted. A wait without a timeout for a
lock, a queue, a pipe or the stand-in needs no hook, because the judge recognises it.
"""

from __future__ import annotations

import _thread
import os
import select
import sys

from .board import MICROSECONDS, STANDING, Bell, now, own_bell, real_sleep, slots
from .contacts import STAND_IN, is_own_socket
from .readings import keep_lead
from .turns import note_submission, rank_of, take_turn

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable

FOREVER = float("inf")
# Under a flowing clock, a shorter wait is over before a jump could save anything.
MIN_SECONDS = 0.002
MAX_POLL_MILLISECONDS = 86_400_000
# A timeout that was computed from two readings may be this many microseconds too long.
ROUNDING_ERROR = 0.01
# The number of this system call is the same on all processors that the clock supports.
PIDFD_OPEN = 434
POOL_MODULE = "concurrent.futures.thread"
INTERNAL_FILES = ("pipe:", "pidfd:", "anon_inode:[eventfd]", "anon_inode:[pidfd]")

real_select = select.select
new_poll = select.poll
new_lock = _thread.allocate_lock


def bell_for(seconds: Any) -> Bell | None:
    """Returns the bell of this thread, if a wait with this timeout is worth declaring."""
    # gevent and eventlet replace the locks. A declared wait would block all their green threads.
    if _thread.allocate_lock is not new_lock or not isinstance(seconds, (int, float)):
        return None
    return own_bell() if seconds > (0 if slots[STANDING] else MIN_SECONDS) else None


def bell_for_turn() -> Bell | None:
    return bell_for(FOREVER) if slots[STANDING] else None


def whole_microseconds(seconds: float) -> float:
    """Rounds up, so that every wait lasts."""
    return FOREVER if seconds == FOREVER else max(1, -((ROUNDING_ERROR - seconds * MICROSECONDS) // 1))


def declared_wait(
    bell: Bell, seconds: float, files: Iterable[tuple[int, int]] = (), is_done: Callable[[], bool] = bool
) -> bool:
    """Waits for a file, for `is_done` or for the virtual timeout. Returns false after the timeout."""
    duration = whole_microseconds(seconds)
    deadline = now() + duration
    poll = new_poll()
    for descriptor, events in (*files, (bell.descriptor, select.POLLIN)):
        poll.register(descriptor, events)

    # A signal handler may wait in the middle of another wait.
    outer_wait = slots[bell.slot]
    try:
        while not is_done():
            remaining = deadline - now()
            if remaining <= 0:
                keep_lead(duration)
                return False

            slots[bell.slot] = deadline
            # The judge rings if a standing clock starts to flow.
            ready = poll.poll(None if slots[STANDING] else min(remaining / 1000, MAX_POLL_MILLISECONDS))
            slots[bell.slot] = 0
            if any(descriptor != bell.descriptor for descriptor, _ in ready):
                break
            if ready:
                bell.silence()
        return True
    finally:
        slots[bell.slot] = outer_wait
        if outer_wait:
            bell.ring()


def sleep(seconds: float) -> None:
    bell = bell_for(seconds)
    if bell is None or seconds == FOREVER:
        real_sleep(seconds)
    else:
        declared_wait(bell, seconds)


def select_files(readers: Any, writers: Any, others: Any, timeout: float | None = None) -> Any:
    seconds = FOREVER if timeout is None else timeout
    bell = bell_for(seconds)
    if bell is None:
        return real_select(readers, writers, others, timeout)

    groups = (list(readers), list(writers), list(others))
    ready = real_select(*groups, 0)
    if any(ready):
        return ready

    files: dict[int, int] = {}
    for group, event in zip(groups, (select.POLLIN, select.POLLOUT, select.POLLPRI)):
        for file in group:
            descriptor = file if isinstance(file, int) else file.fileno()
            files[descriptor] = files.get(descriptor, 0) | event
    if not all(map(is_internal, files)):
        return real_select(*groups, timeout)
    declared_wait(bell, seconds, files.items())
    return real_select(*groups, 0)


def functions() -> dict[Any, Callable[..., Any]]:
    return {real_sleep: sleep, real_select: select_files}


def open_process(process_id: int) -> int:
    """Returns a descriptor that becomes ready when the process ends. Some builds of Python lack the function."""
    if hasattr(os, "pidfd_open"):
        return os.pidfd_open(process_id)

    import ctypes

    descriptor = int(ctypes.CDLL(None).syscall(PIDFD_OPEN, process_id, 0))
    if descriptor < 0:
        raise OSError("pidfd_open has failed")
    return descriptor


def patch_subprocess(module: Any) -> None:
    """With a timeout, `wait` polls. Its end would then depend on how often the child was still running."""
    real_wait = module.Popen._wait

    def wait(self: Any, timeout: float | None) -> Any:
        bell = bell_for(timeout)
        if timeout is None or bell is None or self.returncode is not None:
            return real_wait(self, timeout)
        try:
            descriptor = open_process(self.pid)
        except (ImportError, OSError):
            return real_wait(self, timeout)

        try:
            if not declared_wait(bell, timeout, [(descriptor, select.POLLIN)]):
                raise module.TimeoutExpired(self.args, timeout)
        finally:
            os.close(descriptor)
        return real_wait(self, None)

    def wait_in_turn(self: Any, timeout: float | None) -> Any:
        """Children that run side by side end in any order. Their ends are events, so the threads go on one by one."""
        was_running = self.returncode is None
        code = wait(self, timeout)
        if was_running:
            take_turn(bell_for_turn())
        return code

    module.Popen._wait = wait_in_turn


class Waiter:
    """Takes the place of the lock that `Condition.notify` releases."""

    def __init__(self, bell: Bell) -> None:
        self.bell = bell
        self.is_released = False

    def release(self) -> None:
        self.is_released = True
        self.bell.ring()


def patch_threading(module: Any) -> None:
    """Events, semaphores, queues, timers and futures all wait on a condition."""
    real_wait = module.Condition.wait

    def wait(self: Any, timeout: float | None = None) -> bool:
        bell = bell_for(timeout)
        if timeout is None or bell is None or not self._is_owned():
            return bool(real_wait(self, timeout))

        waiter = Waiter(bell)
        self._waiters.append(waiter)
        state = self._release_save()
        try:
            declared_wait(bell, timeout, is_done=lambda: waiter.is_released)
        finally:
            self._acquire_restore(state)
            if waiter in self._waiters:
                self._waiters.remove(waiter)
        return waiter.is_released

    module.Condition.wait = wait
    patch_join(module)


def patch_join(module: Any) -> None:
    real_run = module.Thread._bootstrap_inner
    real_join = module.Thread.join
    # The waiters of each running thread, by its `id`.
    joiners: dict[int, list[Waiter]] = {}

    def run(self: Any) -> None:
        joiners[id(self)] = []
        try:
            # The thread that has started this one waits for it. The jobs of a pool take their own turns.
            if getattr(getattr(self, "_target", None), "__module__", "") != POOL_MODULE:
                take_turn(bell_for_turn())
            real_run(self)
        finally:
            for waiter in list(joiners.pop(id(self), [])):
                waiter.release()

    def join(self: Any, timeout: float | None = None) -> None:
        bell = bell_for(timeout)
        waiters = joiners.get(id(self))
        if timeout is None or bell is None or waiters is None or self is module.current_thread():
            real_join(self, timeout)
            return

        waiter = Waiter(bell)
        waiters.append(waiter)
        try:
            has_ended = declared_wait(bell, timeout, is_done=lambda: id(self) not in joiners)
        finally:
            waiters.remove(waiter)
        real_join(self, timeout if has_ended else 0)

    module.Thread._bootstrap_inner = run
    module.Thread.join = join
    os.register_at_fork(after_in_child=joiners.clear)


def patch_thread_pool(module: Any) -> None:
    real_init = module._WorkItem.__init__
    real_run = module._WorkItem.run

    def __init__(self: Any, *arguments: Any) -> None:
        real_init(self, *arguments)
        note_submission(self)

    def run(self: Any, *arguments: Any) -> None:
        rank = rank_of(self)
        if rank:
            take_turn(bell_for_turn(), rank)
        real_run(self, *arguments)

    module._WorkItem.__init__ = __init__
    module._WorkItem.run = run


def is_internal_socket(connection: Any) -> bool:
    try:
        peer = connection.getpeername()
        return bool(peer == STAND_IN) or (is_own_socket(peer) and is_own_socket(connection.getsockname()))
    except OSError:
        return False


def patch_socket(module: Any) -> None:
    def declaring(real: Callable[..., Any]) -> Callable[..., Any]:
        def read(self: Any, *arguments: Any, **options: Any) -> Any:
            timeout = self.gettimeout()
            bell = bell_for(timeout) if timeout and is_internal_socket(self) else None
            if bell is not None and not declared_wait(bell, timeout, [(self.fileno(), select.POLLIN)]):
                raise module.timeout("timed out")
            return real(self, *arguments, **options)

        return read

    for name in ("recv", "recv_into"):
        setattr(module.socket, name, declaring(getattr(module.socket, name)))


def is_internal(descriptor: int) -> bool:
    """Returns true if only the stand-in or the program itself can make a file ready."""
    try:
        target = os.readlink(f"/proc/self/fd/{descriptor}")
        if not target.startswith("socket:"):
            return target.startswith(INTERNAL_FILES)
        # A default timeout would make the new object change the mode of the socket.
        was_blocking = os.get_blocking(descriptor)
        connection = sys.modules["_socket"].socket(fileno=descriptor)
    except (KeyError, OSError):
        return False

    try:
        return is_internal_socket(connection)
    finally:
        connection.detach()
        os.set_blocking(descriptor, was_blocking)


def patch_selectors(module: Any) -> None:
    """asyncio, `subprocess` and `multiprocessing` all wait in a selector."""
    poll_events = {
        module.EVENT_READ: select.POLLIN,
        module.EVENT_WRITE: select.POLLOUT,
        module.EVENT_READ | module.EVENT_WRITE: select.POLLIN | select.POLLOUT,
    }

    def declaring(real: Callable[..., Any]) -> Callable[..., Any]:
        def wait(self: Any, timeout: float | None = None) -> Any:
            seconds = FOREVER if timeout is None else timeout
            bell = bell_for(seconds)
            if bell is None:
                return real(self, timeout)
            ready = real(self, 0)
            if ready:
                return ready

            keys = dict(self._fd_to_key)
            checked = vars(self).get("_brooks_checked", {})
            if not keys.items() <= checked.items():
                new = [descriptor for descriptor, key in keys.items() if checked.get(descriptor) is not key]
                if not all(map(is_internal, new)):
                    return real(self, timeout)
            self._brooks_checked = keys

            if isinstance(self, module.EpollSelector):
                declared_wait(bell, seconds, [(self.fileno(), select.POLLIN)])
            else:
                declared_wait(bell, seconds, [(key.fd, poll_events[key.events]) for key in keys.values()])
            return real(self, 0)

        return wait

    for kind in (module.EpollSelector, module.PollSelector):
        kind.select = declaring(kind.select)
