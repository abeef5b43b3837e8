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
    if os.environ.get("BROOKS_REPLIES") or os.environ.get("BROOKS_STAND_IN"):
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
    """A rehearsal compares these servers with those that the recorded program could not reach."""
    look_up = socket.getaddrinfo
    connect = socket.socket.connect
    get_option = socket.socket.getsockopt
    hosts_by_address: dict[object, object] = {}
    # The address to which each descriptor is connecting in the background.
    pending: dict[int, Any] = {}
    local_results: set[tuple[int, bool]] = set()

    def report_failure(host: object) -> None:
        name = host_name(host)
        if not is_local(name):
            report("unreachable", name)

    def report_result(address: Any, is_open: bool) -> None:
        if not isinstance(address, tuple) or not isinstance(address[-1], int):
            return
        if not is_local(host_name(address[0])):
            if not is_open:
                report_failure(hosts_by_address.get(address[0], address[0]))
        elif (address[1], is_open) not in local_results:
            local_results.add((address[1], is_open))
            append(f'{{"{"open" if is_open else "closed"}_port":{address[1]}}}')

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
        except BlockingIOError:
            pending[client.fileno()] = address
            raise
        except OSError:
            report_result(address, is_open=False)
            raise
        report_result(address, is_open=True)

    @functools.wraps(get_option)
    def option_wrapper(client: Any, *args: Any) -> Any:
        value = get_option(client, *args)
        if args == (socket.SOL_SOCKET, socket.SO_ERROR):
            report_result(pending.pop(client.fileno(), None), is_open=value == 0)
        return value

    socket.getaddrinfo = look_up_wrapper
    socket.socket.connect = connect_wrapper
    socket.socket.getsockopt = option_wrapper
