"""Reports each contact with a clock that cannot be shifted. The run then starts again in real time."""

from __future__ import annotations

import _thread
import gc
import os
import sys

from ..events import FOLDER as HOOKS
from .board import REFUSING_PORT, STAND_IN_PORT, STARTED, STOPS_AT_CONTACT, quoted, real_sleep, report, slots

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

STAND_IN = ("127.0.0.1", int(slots[STAND_IN_PORT]))
REFUSING_PROXY = ("127.0.0.1", int(slots[REFUSING_PORT]))
# `multiprocessing` keeps the sockets of its managers in a folder with this prefix, and Python 3.9 used abstract ones.
OWN_SOCKETS = ("/pymp-", "\0listener-")

# The functions with which a library starts to keep time, or to talk to a server, in native code.
NATIVE_CLOCKS = {
    "MySQLdb": ["connect"],
    "apsw": ["Connection"],
    "duckdb": ["connect", "execute", "query", "sql"],
    "eventlet.hubs": ["get_hub"],
    "gevent.hub": ["Hub.run"],
    "psycopg": ["Connection.wait", "AsyncConnection.wait"],
    "psycopg2": ["_connect"],
    "pycurl": ["Curl"],
    "uvloop": ["Loop.run_forever", "Loop.run_until_complete"],
    "zmq": ["Socket.connect", "Socket.bind"],
}
LIBC_CLOCKS = {"alarm", "clock_gettime", "ftime", "gettimeofday", "setitimer", "sysinfo", "time", "timer_create"}
# These packages only compare the times of files with each other, or copy them.
FILE_TIME_USERS = {
    *("_frozen_importlib_external", "_pytest", "filecmp", "importlib", "importlib_metadata", "linecache"),
    *("py_compile", "shutil", "tarfile", "zipfile", "zipimport"),
}
FILE_TIMES = [f"st_{kind}time{unit}" for kind in "amc" for unit in ("", "_ns")]
FILE_TIME_INDEXES = (7, 8, 9)
# The kernel takes the times of files from a clock that lags by up to one tick.
TICK_SECONDS = 0.01
# brooks ends the run long before this.
UNTIL_STOPPED_SECONDS = 60

reported: set[str] = set()


def report_contact(kind: str, name: str = "") -> None:
    contact = f'{{"{kind}":{quoted(name)}}}' if name else f'"{kind}"'
    if contact not in reported:
        reported.add(contact)
        report(f'{{"contact":{contact}}}')


def is_own_socket(address: object) -> bool:
    """Returns true for a Unix socket without a name, and for one between the program's own processes."""
    if not isinstance(address, (str, bytes)):
        return False
    return not address or any(part in os.fsdecode(address) for part in OWN_SOCKETS)


class ShiftedSqlite:
    """Marks the connections that this thread opens meanwhile as those whose date functions are replaced."""

    threads: set[int] = set()  # noqa: RUF012

    def __enter__(self) -> None:
        self.threads.add(_thread.get_native_id())

    def __exit__(self, *_: object) -> None:
        self.threads.discard(_thread.get_native_id())


def report_command(program: Any, arguments: Any, environment: Any) -> None:
    if isinstance(arguments, (str, bytes)):
        arguments = [arguments]
    words = ",".join(quoted(os.fsdecode(word)) for word in [program, *list(arguments)[1:]])

    variables = os.environ if environment is None else environment
    variables = {os.fsdecode(name): os.fsdecode(value) for name, value in variables.items()}
    has_hooks = all(os.path.basename(HOOKS) in variables.get(name, "") for name in ("PYTHONPATH", "NODE_OPTIONS"))
    report(f'{{"command":{{"words":[{words}],"has_hooks":{str(has_hooks).lower()}}}}}')


def on_connection(_: Any, address: Any) -> None:
    if address not in (None, STAND_IN, REFUSING_PROXY) and not is_own_socket(address):
        report_contact("server")
        # The server must not get a request from a run that is made again.
        if slots[STOPS_AT_CONTACT]:
            real_sleep(UNTIL_STOPPED_SECONDS)


def on_bind(_: Any, address: Any) -> None:
    """The kernel chooses a free port for the number 0."""
    if address[1] if isinstance(address, tuple) else not is_own_socket(address):
        report('"fixed_port"')


def on_open(path: Any, *_: Any) -> None:
    if path == "/proc/uptime":
        report_contact("library", path)


def on_symbol(_: Any, name: Any) -> None:
    if name in LIBC_CLOCKS:
        report_contact("library", "ctypes")


def on_sqlite(*_: Any) -> None:
    if _thread.get_native_id() not in ShiftedSqlite.threads:
        report_contact("library", "sqlite3")


AUDITS: dict[str, Callable[..., None]] = {
    "ctypes.dlsym": on_symbol,
    "open": on_open,
    "os.exec": report_command,
    "os.posix_spawn": report_command,
    "os.system": lambda line: report_command("sh", ["sh", "-c", line], None),
    "socket.bind": on_bind,
    "socket.connect": on_connection,
    "socket.sendmsg": on_connection,
    "socket.sendto": on_connection,
    "sqlite3.connect": on_sqlite,
    "subprocess.Popen": lambda program, words, _, environment: report_command(program, words, environment),
}


def audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in AUDITS:
        try:
            AUDITS[event](*arguments)
        except Exception:
            # The operation reports its invalid arguments itself.
            report_contact("unknown")


def reporting_alarm(real: Callable[..., Any], position: int) -> Callable[..., Any]:
    def set_alarm(*arguments: Any) -> Any:
        # Zero seconds only cancel an alarm.
        if arguments[position:] and arguments[position]:
            report_contact("alarm")
        return real(*arguments)

    return set_alarm


def functions() -> dict[Any, Callable[..., Any]]:
    signal = __import__("_signal")
    return {signal.alarm: reporting_alarm(signal.alarm, 0), signal.setitimer: reporting_alarm(signal.setitimer, 1)}


def reporting_use(real: Any, library: str) -> Any:
    if isinstance(real, type):
        # A class must stay a class.
        real_init = real.__init__  # type: ignore[misc]

        def __init__(self: Any, *arguments: Any, **options: Any) -> None:
            report_contact("library", library)
            real_init(self, *arguments, **options)

        return type(real.__name__, (real,), {"__init__": __init__})

    def use(*arguments: Any, **options: Any) -> Any:
        report_contact("library", library)
        return real(*arguments, **options)

    return use


def patch_native_library(module: Any) -> None:
    library = module.__name__.partition(".")[0]
    for path in NATIVE_CLOCKS[module.__name__]:
        class_name, _, name = path.rpartition(".")
        try:
            owner = getattr(module, class_name) if class_name else module
            setattr(owner, name, reporting_use(getattr(owner, name), library))
        except (AttributeError, TypeError):
            # The use of this version cannot be watched, so its import counts.
            report_contact("library", library)


def watch_file_times() -> None:
    """Reading a time counts, and `stat` itself does not, because it is mostly called for other reasons."""
    members = gc.get_referents(vars(os.stat_result))[0]
    read_modified = members["st_mtime"].__get__

    def check(status: os.stat_result) -> None:
        if read_modified(status) >= slots[STARTED] - TICK_SECONDS:
            reader = sys._getframe(2)
            if reader.f_globals.get("__name__", "").partition(".")[0] not in FILE_TIME_USERS:
                report_contact("file_time")

    def watched(real: Any) -> property:
        def read(status: os.stat_result) -> Any:
            check(status)
            return real.__get__(status)

        return property(read)

    def read_item(status: os.stat_result, index: Any) -> Any:
        if index in FILE_TIME_INDEXES:
            check(status)
        return tuple.__getitem__(status, index)

    members.update({name: watched(members[name]) for name in FILE_TIMES})
    (getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache)()
    if sys.version_info >= (3, 9):  # noqa: UP036
        os.stat_result.__getitem__ = read_item  # type: ignore[method-assign, assignment]


def install() -> None:
    watch_file_times()
    sys.addaudithook(audit)
