"""Decides which requests go to a tool whose replies are kept. tools.cjs does the same for Node."""

from __future__ import annotations

import os
import re

from .events import report
from .guard import host_name

# Each is a host, which may have a port.
TOOLS = os.environ.get("BROOKS_TOOL_HOSTS", "").split(",")
USUAL_PORTS = (None, 80, 443)
COUNT_ENDPOINT = re.compile(r"(/messages/count_tokens|/responses/input_tokens|:countTokens|/count-tokens:rawPredict)$")

called: set[str] = set()


def server_name(host: str, port: int | None) -> str:
    return host_name(host) if port in USUAL_PORTS else f"{host_name(host)}:{port}"


def tool_of(host: str, port: int | None, path: str) -> str | None:
    """Returns the name of the tool that a request is for."""
    if COUNT_ENDPOINT.search(path):
        return "count_tokens"
    return next((name for name in (server_name(host, port), host_name(host)) if name and name in TOOLS), None)


def note_other_server(host: str, port: int | None) -> None:
    name = server_name(host, port)
    if host and name not in called:
        called.add(name)
        report("called", name)
