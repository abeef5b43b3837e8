"""Refuses connections beyond this machine during `brooks rehearse`. guard.cjs does the same for Node.

It sees only Python's own sockets, and not those of uvloop, gRPC or another library in C or Rust.
"""

from __future__ import annotations

from .events import report

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# A server listens on the unspecified addresses, and a connection to them stays on this machine.
LOCAL_NAMES = {"", "localhost", "::1", "::", "0.0.0.0"}
MAX_NAME_CHARACTERS = 100


def is_local(host: str) -> bool:
    host = host.lower().rstrip(".")
    if host in LOCAL_NAMES or host.endswith(".localhost"):
        return True
    numbers = host.replace("::ffff:", "", 1).split(".")
    return numbers[0] == "127" and all(number.isdigit() for number in numbers)


def host_of(event: str, args: tuple[Any, ...]) -> object:
    """Returns the host that an audited operation is about to contact, if any."""
    if event == "socket.getaddrinfo":
        import socket

        # Programs look up the machine's own name without connecting to it.
        return None if args[0] == socket.gethostname() else args[0]
    if event in ("socket.connect", "socket.sendto", "socket.sendmsg") and isinstance(args[1], tuple):
        return args[1][0]
    return None


def audit(event: str, args: tuple[Any, ...]) -> None:
    host = host_of(event, args)
    if isinstance(host, (bytes, bytearray)):
        host = host.decode(errors="replace")
    if not isinstance(host, str) or is_local(host):
        return

    name = "".join(letter for letter in host[:MAX_NAME_CHARACTERS] if letter.isalnum() or letter in ".:-_")
    report("refused", name)
    raise ConnectionRefusedError(f"brooks rehearse refused a connection to {name}; --allow-network permits it")
