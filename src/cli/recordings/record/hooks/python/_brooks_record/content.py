"""Reduces the bodies of a request and its reply to numbers and salted hashes. content.cjs does the same for Node."""

from __future__ import annotations

import binascii
import itertools
import json
import operator
import os
import re
import struct
import zlib
from typing import Any

SALT = zlib.crc32(os.environ.get("BROOKS_RECORD_SALT", "").encode())

# The keys of a reply's text and tool arguments, in the APIs of OpenAI, Anthropic, Gemini and Ollama.
TEXT_KEYS = {"content", "text", "delta", "arguments", "partial_json", "response"}
# The keys of tool arguments that are objects. Every string in them is text.
ARGUMENT_KEYS = {"input", "args", "arguments"}
ID_KEYS = {"id", "call_id", "tool_call_id", "tool_use_id", "previous_response_id"}
# Definitions, labels and binary data cannot quote a reply.
IGNORED_KEYS = {"tools", "role", "type", "data", "url", "image_url", "signature", "encrypted_content", "embedding"}
END_OF_STREAM = re.compile(rb"\ndata: \[DONE\]|\nevent: (message_stop|response\.completed)")

# A long text is cut to its start and its end, which bounds the time that a call spends here.
HEAD_CHARACTERS = 16_000
TAIL_CHARACTERS = 48_000
# A shorter reply would too often match a request by chance.
MIN_WORDS = 7

# Turns ASCII letters to lower case, and ASCII punctuation to spaces.
WORD_BYTES = bytes(ord(chr(byte).lower()) if chr(byte).isalnum() else 32 for byte in range(128)) + bytes(
    range(128, 256)
)


def parse(body: bytes) -> list[dict[str, Any]]:
    """Returns the objects in one JSON document, in server-sent events, or in JSON lines."""
    try:
        whole = json.loads(body)
        values = whole if isinstance(whole, list) else [whole]
    except ValueError:
        values = parse_lines(body)
    return [value for value in values if isinstance(value, dict)]


def parse_lines(body: bytes) -> list[Any]:
    lines = [line[5:].lstrip() if line.startswith(b"data:") else line for line in body.splitlines()]
    lines = [line for line in lines if line.startswith(b"{")]
    try:
        # One call of the parser is much faster than one for each event.
        return list(json.loads(b"[" + b",".join(lines) + b"]"))
    except ValueError:
        pass

    values = []
    for line in lines:
        try:
            values.append(json.loads(line))
        except ValueError:
            # The stream was cut off in this event.
            pass
    return values


def fingerprints(text: str) -> list[int]:
    """Hashes about half of the runs of five words: those whose first word has no greater hash than their second.

    The choice depends only on the run itself, so a text that quotes another has all of its fingerprints.
    """
    if len(text) > HEAD_CHARACTERS + TAIL_CHARACTERS:
        text = f"{text[:HEAD_CHARACTERS]} {text[-TAIL_CHARACTERS:]}"
    # Line breaks may be escaped, and Chinese and Japanese have no spaces.
    for separator in ("\\n", "\u3001", "\u3002", "\uff0c"):
        text = text.replace(separator, " ")

    words = text.encode(errors="ignore").translate(WORD_BYTES).split()
    if len(words) < MIN_WORDS:
        return []

    # These iterators run in C, which is several times faster than a loop.
    codes = list(map(zlib.crc32, words, itertools.repeat(SALT)))
    runs = zip(codes, codes[1:], codes[2:], codes[3:], codes[4:])
    chosen = itertools.compress(runs, map(operator.le, codes, codes[1:]))
    # Unlike the hash of a string, the hash of a tuple of numbers is the same in every process.
    return list(map(hash, chosen))


def digest(data: bytes) -> int:
    return hash((zlib.crc32(data, SALT), zlib.adler32(data), len(data)))


def packed(hashes: list[int]) -> str:
    return binascii.b2a_base64(struct.pack(f"<{len(hashes)}q", *hashes), newline=False).decode()


class Strings:
    """The texts and the ids in a request or a reply."""

    def __init__(self) -> None:
        self.texts: list[str] = []
        self.ids: set[str] = set()

    def add_all(self, value: Any, key: str = "") -> None:
        """Adds every string in a request, or in the arguments of a tool."""
        if isinstance(value, dict):
            for name, inner in value.items():
                if name not in IGNORED_KEYS:
                    self.add_all(inner, name)
        elif isinstance(value, list):
            for inner in value:
                self.add_all(inner, key)
        elif isinstance(value, str) and key in ID_KEYS:
            self.ids.add(value)
        elif isinstance(value, str):
            self.texts.append(f" {value} ")

    def add_reply(self, part: dict[str, Any]) -> None:
        """Adds what the model wrote. The texts of a stream are parts of words, so nothing separates them."""
        for key, value in part.items():
            if isinstance(value, str):
                if key in TEXT_KEYS:
                    self.texts.append(value)
                elif key in ID_KEYS:
                    self.ids.add(value)
            elif isinstance(value, dict):
                if key in ARGUMENT_KEYS:
                    self.add_all(value)
                else:
                    self.add_reply(value)
            elif isinstance(value, list) and key not in IGNORED_KEYS:
                for inner in value:
                    if isinstance(inner, dict):
                        self.add_reply(inner)

    def hashes(self) -> dict[str, str]:
        ids = [digest(name.encode(errors="ignore")) for name in self.ids if name]
        return {"text": packed(fingerprints("".join(self.texts))), "ids": packed(ids)}


def merge_counts(total: dict[str, Any], usage: dict[str, Any]) -> None:
    """Copies the numbers of a usage object. The counts in a stream are running totals, so the largest is kept."""
    for key, value in usage.items():
        known = total.get(key)
        if isinstance(value, dict):
            total[key] = known if isinstance(known, dict) else {}
            merge_counts(total[key], value)
        elif isinstance(value, int):
            total[key] = max(value, known) if isinstance(known, int) else value
        elif value is None:
            # Even a key without a value tells which provider's convention applies.
            total.setdefault(key, None)


class Reply:
    """What the events of a reply say about its call."""

    def __init__(self, body: bytes) -> None:
        self.strings = Strings()
        self.usage: dict[str, Any] = {}
        self.tier: object = None
        self.model: object = None
        self.has_error = False
        self.is_complete = END_OF_STREAM.search(body) is not None

        for event in parse(body):
            if event.get("type") == "response.completed":
                # The last event of OpenAI's Responses API repeats the whole reply.
                self.strings = Strings()
            self.strings.add_reply(event)
            self.has_error |= bool(event.get("error")) or event.get("type") in ("error", "response.failed")

            for part in (event, event.get("message"), event.get("response"), event.get("x_groq")):
                if isinstance(part, dict):
                    self.read_billing(part)
            if event.get("type") == "message_start":
                # Anthropic starts a stream with a provisional count.
                self.usage.pop("output_tokens", None)

    def read_billing(self, part: dict[str, Any]) -> None:
        self.model = part.get("model") or self.model
        self.tier = part.get("service_tier") or self.tier

        usage = part.get("usage") or part.get("usageMetadata")
        if isinstance(usage, dict):
            merge_counts(self.usage, usage)
            speed = "fast" if usage.get("speed") == "fast" else None
            self.tier = speed or usage.get("service_tier") or usage.get("trafficType") or self.tier
        elif "eval_count" in part or "prompt_eval_count" in part:
            # Ollama has no usage object.
            merge_counts(self.usage, {key: part.get(key) for key in ("prompt_eval_count", "eval_count")})
