"""Passes each request and its reply to brooks, for `brooks record --replies`.

They go through a connection to 127.0.0.1, so that no request's text is ever in a file. replies.cjs does the same for
Node, and crates/formats/src/trace/rehearsal/exchange.rs describes the message.
"""

from __future__ import annotations

import json
import os
from typing import Any

PORT, _, TOKEN = os.environ.get("BROOKS_REPLIES", "").partition("/")
IS_WANTED = bool(PORT)
TIMEOUT_S = 30


def as_text(value: object) -> str:
    """Returns valid Unicode. Headers may be bytes, and the environment may have bytes that are not UTF-8."""
    raw = value if isinstance(value, bytes) else str(value).encode(errors="replace")
    return raw.decode(errors="replace")


def send(exchange: dict[str, Any], headers: list[tuple[object, object]], request: bytes, reply: bytes) -> None:
    import socket

    # brooks masks the secrets of the headers and the environment in the replies.
    parts = {
        "request": request.decode(errors="replace"),
        "reply": as_text(reply),
        "headers": [(as_text(name), as_text(value)) for name, value in headers],
        "environment": {as_text(name): as_text(value) for name, value in os.environ.copy().items()},
    }
    message = json.dumps({**exchange, **parts})

    with socket.create_connection(("127.0.0.1", int(PORT)), TIMEOUT_S) as connection:
        connection.sendall(f"{TOKEN}\n{message}\n".encode())
