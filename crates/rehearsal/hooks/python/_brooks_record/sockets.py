"""Notes the ports that the program serves, and the hosts that it cannot reach. sockets.cjs does the same for Node."""

from __future__ import annotations

import functools
import os

from .events import append, report
from .guard import host_name, is_local

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def patch_socket(socket: Any) -> None:
    watch_servers(socket)
    if os.environ.get("BROOKS_REPLIES"):
        watch_failures(socket)


def watch_servers(socket: Any) -> None:
    """A call to one of these ports may be passed on by a gateway. uvloop calls `bind`, but not `listen`."""
    bind = socket.socket.bind

    @functools.wraps(bind)
    def wrapper(server: Any, address: Any) -> None:
        bind(server, address)
        if server.family in (socket.AF_INET, socket.AF_INET6) and server.type == socket.SOCK_STREAM:
            append(f'{{"serving":{{"process":{os.getpid()},"port":{server.getsockname()[1]}}}}}')

    socket.socket.bind = wrapper


def watch_failures(socket: Any) -> None:
    """A rehearsal may refuse these hosts without changing what the program does."""
    look_up = socket.getaddrinfo
    connect = socket.socket.connect
    hosts_by_address: dict[object, object] = {}

    def report_failure(host: object) -> None:
        name = host_name(host)
        if not is_local(name):
            report("unreachable", name)

    @functools.wraps(look_up)
    def look_up_wrapper(host: object, *args: Any, **options: Any) -> Any:
        try:
            found = look_up(host, *args, **options)
        except OSError:
            report_failure(host)
            raise
        hosts_by_address.update((entry[4][0], host) for entry in found)
        return found

    @functools.wraps(connect)
    def connect_wrapper(client: Any, address: Any) -> None:
        try:
            connect(client, address)
        except OSError as error:
            if isinstance(address, tuple) and not isinstance(error, BlockingIOError):
                report_failure(hosts_by_address.get(address[0], address[0]))
            raise

    socket.getaddrinfo = look_up_wrapper
    socket.socket.connect = connect_wrapper
