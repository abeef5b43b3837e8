"""Reduces a request to the salted hashes by which brooks groups calls into steps. steps.cjs does the same for Node."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

from .content import Strings, digest

SYSTEM_KEYS = ("system", "instructions", "systemInstruction", "system_instruction")
# The keys that hold tools or the schema of a reply.
SHAPE_KEYS = ("tools", "functions", "response_format", "text", "format", "output_config", "generationConfig")
OPENING_WORDS = 12
OPENING_CHARACTERS = 2000
# Shorter words are mostly grammar.
LONG_WORD = re.compile(r"[^\W\d_]{4,}")
NUMBER = re.compile(r"\d+")


def names_in(value: Any) -> Iterator[str]:
    """Yields the names of the tools and of the fields in a definition."""
    if isinstance(value, dict):
        if isinstance(value.get("name"), str):
            yield value["name"]
        if isinstance(value.get("properties"), dict):
            yield from value["properties"]
        value = list(value.values())
    if isinstance(value, list):
        for inner in value:
            yield from names_in(inner)


def first_tool(request: dict[str, Any]) -> str | None:
    """Returns the first name of a tool, a schema or a field."""
    name = next(names_in([request.get(key) for key in SHAPE_KEYS]), None)
    return name and name.encode(errors="replace").decode()


def shape(model: str, request: dict[str, Any]) -> int:
    names = {NUMBER.sub("#", name) for name in names_in([request.get(key) for key in SHAPE_KEYS])}
    return digest(json.dumps([model, sorted(names)], separators=(",", ":")).encode())


def opening(request: dict[str, Any]) -> list[int]:
    """Hashes the first long words of the system prompt."""
    system = Strings()
    system.add_all([request.get(key) for key in SYSTEM_KEYS])
    messages = request.get("messages") or request.get("input")
    for message in messages if isinstance(messages, list) else ():
        if isinstance(message, dict) and message.get("role") in ("system", "developer"):
            system.add_all(message.get("content"))

    words = LONG_WORD.findall("".join(system.texts)[:OPENING_CHARACTERS].lower())[:OPENING_WORDS]
    return sorted({digest(word.encode(errors="ignore")) for word in words})
