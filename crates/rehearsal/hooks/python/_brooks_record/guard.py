"""Refuses connections beyond this machine during `brooks rehearse`. guard.cjs does the same for Node.

It sees only Python's own sockets, and not those of uvloop, gRPC or another library in C or Rust. Those
are left to the proxy variables.
"""

from __future__ import annotations

import os

from .events import report

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# A server listens on the unspecified addresses, and a connection to them stays on this machine.
LOCAL_NAMES = {"", "localhost", "::1", "::", "0.0.0.0"}
MAX_NAME_CHARACTERS = 253
# Each may have one `*`. Under --allow-network, they are only the hosts of model providers.
REFUSED_HOSTS = os.environ.get("BROOKS_REFUSED_HOSTS", "*").split(",")


def is_local(host: str) -> bool:
    if host in LOCAL_NAMES or host.endswith(".localhost"):
        return True
    numbers = host.replace("::ffff:", "", 1).split(".")
    return numbers[0] == "127" and all(number.isdigit() for number in numbers)


def matches(host: str, pattern: str) -> bool:
    start, star, end = pattern.partition("*")
    return host.startswith(start) and host[len(start) :].endswith(end) if star else host == pattern


def host_of(event: str, args: tuple[Any, ...]) -> object:
    """Returns the host that an audited operation is about to contact, if any."""
    if event == "socket.getaddrinfo":
        import socket

        # Programs look up the machine's own name without connecting to it.
        return None if args[0] == socket.gethostname() else args[0]
    if event in ("socket.connect", "socket.sendto", "socket.sendmsg") and isinstance(args[1], tuple):
        return args[1][0]
    return None


def host_name(host: object) -> str:
    """Returns a host in lower case and without special characters. Anything but a host gives the empty name."""
    if isinstance(host, (bytes, bytearray)):
        host = host.decode(errors="replace")
    if not isinstance(host, str):
        return ""
    name = host[:MAX_NAME_CHARACTERS].lower().rstrip(".")
    return "".join(letter if letter.isalnum() or letter in ".:-_" else "?" for letter in name)


def audit(event: str, args: tuple[Any, ...]) -> None:
    host = host_of(event, args)
    if host is None:
        return
    name = host_name(host)
    if is_local(name) or not any(matches(name, pattern) for pattern in REFUSED_HOSTS):
        return

    report("refused", name)
    raise ConnectionRefusedError(f"brooks rehearse refused a connection to {name}")
