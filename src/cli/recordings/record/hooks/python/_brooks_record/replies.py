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


def send(exchange: dict[str, Any], request: bytes, reply: bytes) -> None:
    import socket

    # The program may have loaded its keys from a file, so brooks cannot see which variables are set.
    variables = [name for name in os.environ if name.endswith(("_KEY", "_TOKEN"))]
    bodies = {"request": request.decode(errors="replace"), "reply": reply.decode(errors="replace")}
    message = json.dumps({**exchange, **bodies, "variables": variables})

    with socket.create_connection(("127.0.0.1", int(PORT)), TIMEOUT_S) as connection:
        connection.sendall(f"{TOKEN}\n{message}\n".encode())
