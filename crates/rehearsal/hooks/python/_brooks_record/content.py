"""Reduces the bodies of a request and its reply to numbers and salted hashes. content.cjs gives the same hashes."""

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
PREVIOUS_ID_KEYS = {"previous_response_id", "previous_interaction_id", "previous_message_id"}
ID_KEYS = {"id", "call_id", "tool_call_id", "tool_use_id", *PREVIOUS_ID_KEYS}
# Definitions, labels and binary data cannot quote a reply.
IGNORED_KEYS = {"tools", "role", "type", "data", "url", "image_url", "signature", "encrypted_content", "embedding"}
END_OF_STREAM = re.compile(rb"\ndata: \[DONE\]|\nevent: (message_stop|response\.completed|interaction\.completed)")
# Some servers send no event for the end of a stream. One of these then shows that the model has finished.
END_OF_REPLY = re.compile(
    rb'"(finish_reason|finishReason|stop_reason|blockReason)":\s*"\w|"done":\s*true|"completion_tokens"'
    rb'|"(message_stop|(response|interaction)\.(completed|incomplete))"'
)
# The keys under which an event of a stream holds the reply, or its usage.
INNER_REPLY_KEYS = ("message", "response", "interaction", "x_groq")
# Anthropic's counts of the input, which add up to the whole prompt.
INPUT_KEYS = ("input_tokens", "cache_read_input_tokens", "cache_creation_input_tokens")
# The only texts that are kept from a usage object. They label the entries of its lists.
LABELS = {"compaction", "AUDIO", "audio"}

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
    runs = zip(words, words[1:], words[2:], words[3:], words[4:])
    chosen = itertools.compress(runs, map(operator.le, codes, codes[1:]))
    return list(map(zlib.crc32, map(b" ".join, chosen), itertools.repeat(SALT)))


def digest(data: bytes) -> int:
    """Returns 53 bits, which is as many as a number in JavaScript holds."""
    return zlib.crc32(data, SALT) << 21 | zlib.crc32(data[::-1], SALT) >> 11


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
    """Adds the usage in an event. The counts in a stream are running totals, so the latest is kept."""
    # Some servers fill the counts that an event does not repeat with zeros.
    restates_input = any(map(usage.get, INPUT_KEYS))
    for key, value in usage.items():
        # Even a key without a value tells which provider's convention applies.
        if value or total.get(key) is None or (value == 0 and restates_input and key in INPUT_KEYS):
            total[key] = value


def only_counts(usage: dict[str, Any]) -> dict[str, Any]:
    """Returns a usage object without any text that could be private."""
    counts: dict[str, Any] = {}
    for key, value in usage.items():
        if isinstance(value, dict):
            counts[key] = only_counts(value)
        elif isinstance(value, list):
            counts[key] = [only_counts(entry) for entry in value if isinstance(entry, dict)]
        elif value is None or isinstance(value, int) or value in LABELS:
            counts[key] = value
    return counts


class Reply:
    """What the events of a reply say about its call."""

    def __init__(self, body: bytes) -> None:
        self.strings = Strings()
        self.usage: dict[str, Any] = {}
        self.tier: object = None
        self.model: str | None = None
        self.has_error = False
        self.has_advisor = False
        self.body = body
        self.is_complete = END_OF_STREAM.search(body) is not None

        for event in parse(body):
            if event.get("type") == "response.completed":
                # The last event of OpenAI's Responses API repeats the whole reply.
                self.strings = Strings()
            self.strings.add_reply(event)
            self.has_error |= bool(event.get("error")) or event.get("type") in ("error", "response.failed")

            self.read_billing(event)
            for key in INNER_REPLY_KEYS:
                if key in event and isinstance(event[key], dict):
                    self.read_billing(event[key])
            if event.get("type") == "message_start":
                # Anthropic starts a stream with a provisional count.
                self.usage.pop("output_tokens", None)

        self.read_iterations()
        self.usage = only_counts(self.usage)

    def has_last_event(self) -> bool:
        return self.is_complete or END_OF_REPLY.search(self.body) is not None

    def read_iterations(self) -> None:
        """Reads Anthropic's list of the model calls behind a reply. A stream names a fallback model only there."""
        iterations = self.usage.get("iterations")
        for iteration in iterations if isinstance(iterations, list) else ():
            kind = iteration.get("type") if isinstance(iteration, dict) else None
            self.has_advisor |= kind == "advisor_message"
            if kind == "fallback_message" and isinstance(iteration.get("model"), str):
                self.model = iteration["model"]

    def read_billing(self, part: dict[str, Any]) -> None:
        model = part.get("model") or part.get("modelVersion")
        if model and isinstance(model, str):
            self.model = model
        self.tier = part.get("service_tier") or self.tier
        if part.get("status") == "failed":
            self.has_error = True

        usage = part.get("usage") or part.get("usageMetadata")
        if isinstance(usage, dict):
            merge_counts(self.usage, usage)
            speed = "fast" if usage.get("speed") == "fast" else None
            tier = usage.get("service_tier") or usage.get("serviceTier") or usage.get("trafficType")
            self.tier = speed or tier or self.tier
        elif "eval_count" in part or "prompt_eval_count" in part:
            # Ollama has no usage object.
            merge_counts(self.usage, {key: part.get(key) for key in ("prompt_eval_count", "eval_count")})
