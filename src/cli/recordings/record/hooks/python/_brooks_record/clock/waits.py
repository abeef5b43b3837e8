"""Declares sleeps and timeouts to the judge, with their deadlines.

A wait without a hook is still right, because the clock does not jump while it lasts. A wait without a timeout for a
lock, a queue, a pipe or the stand-in needs no hook, because the judge recognises it.
"""

from __future__ import annotations

import _thread
import os
import select
import sys
import time

from .board import OFFSET, Bell, now, own_bell, real_time, slots
from .contacts import STAND_IN, is_own_socket

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable

FOREVER = float("inf")
# A shorter wait is over before a jump could save anything, and `poll` counts only whole milliseconds.
MIN_SECONDS = 0.002
MAX_POLL_SECONDS = 86_400
INTERNAL_FILES = ("pipe:", "pidfd:", "anon_inode:[eventfd]", "anon_inode:[pidfd]")

real_sleep = time.sleep
new_poll = select.poll
new_lock = _thread.allocate_lock


def bell_for(seconds: Any) -> Bell | None:
    """Returns the bell of this thread, if a wait with this timeout is worth declaring."""
    # gevent and eventlet replace the locks. A declared wait would block all their green threads.
    if _thread.allocate_lock is not new_lock or not isinstance(seconds, (int, float)) or not seconds > MIN_SECONDS:
        return None
    return own_bell()


def declared_wait(
    bell: Bell, seconds: float, files: Iterable[tuple[int, int]] = (), is_done: Callable[[], bool] = bool
) -> bool:
    """Waits for a file, for `is_done` or for the virtual timeout. Returns false after the timeout."""
    deadline = now() + seconds
    poll = new_poll()
    for descriptor, events in (*files, (bell.descriptor, select.POLLIN)):
        poll.register(descriptor, events)

    # A signal handler may wait in the middle of another wait.
    outer_wait = slots[bell.slot]
    try:
        while not is_done():
            remaining = deadline - now()
            if remaining <= 0:
                return False

            slots[bell.slot] = real_time() + slots[OFFSET] + remaining
            ready = poll.poll(1000 * min(remaining, MAX_POLL_SECONDS))
            slots[bell.slot] = 0
            if any(descriptor != bell.descriptor for descriptor, _ in ready):
                break
            if ready:
                silence(bell)
        return True
    finally:
        slots[bell.slot] = outer_wait
        if outer_wait:
            bell.ring()


def silence(bell: Bell) -> None:
    try:  # noqa: SIM105
        os.read(bell.descriptor, 4096)
    except BlockingIOError:
        pass


def sleep(seconds: float) -> None:
    bell = bell_for(seconds)
    if bell is None or seconds == FOREVER:
        real_sleep(seconds)
    else:
        declared_wait(bell, seconds)


def functions() -> dict[Any, Callable[..., Any]]:
    return {real_sleep: sleep}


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
            if not all(checked.get(descriptor) is key or is_internal(descriptor) for descriptor, key in keys.items()):
                return real(self, timeout)
            self._brooks_checked = keys

            if isinstance(self, module.EpollSelector):
                declared_wait(bell, seconds, [(self.fileno(), select.POLLIN)])
            else:
                declared_wait(bell, seconds, [(key.fd, poll_events[key.events]) for key in keys.values()])
            return real(self, 0)

        return wait

    for kind in (module.EpollSelector, module.PollSelector, module.SelectSelector):
        kind.select = declaring(kind.select)
