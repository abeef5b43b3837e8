"""Writes the recording of an application as a CSV log, a JSONL log or OTLP spans, with ordinary imperfections."""

import csv
import io
import json
import math
import random
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from itertools import pairwise
from typing import Any

from applications import Application, Call, schedule

TABLES, ALL = ("csv", "jsonl"), ("csv", "jsonl", "otlp")
# Each imperfection, and the formats that can have it.
IMPERFECTIONS = {
    "seconds": TABLES,  # Stamps in whole seconds, beside exact durations.
    "all-seconds": TABLES,  # Durations in whole seconds too.
    "end-stamp": TABLES,  # One stamp, whose name does not say that it is the end.
    "delay": ALL,  # A row is stamped up to 25 ms after its call.
    "skew": ALL,  # The clocks of the roles differ by up to 30 ms.
    "shuffled": ALL,
    "duplicates": ALL,
    "failed": ALL,  # Timeouts with input tokens, each retried after 0.5 s.
    "untimed": TABLES,  # Some calls have one stamp and no duration.
    "frames": TABLES,  # Several rows with one id and a growing reply.
    "reused-id": TABLES,  # A run id comes back hours later.
    "units": TABLES,
    "nested": ("otlp",),  # A parallel call is recorded as a child of another.
    "damaged": TABLES,  # The rows of some requests are cut short; read with --skip-bad.
}
# Names of the duration, with its unit in seconds.
SPELLINGS = {
    "duration_msec": 1e-3,
    "latency_msecs": 1e-3,
    "elapsed_millis": 1e-3,
    "durationMs": 1e-3,
    "Duration (ms)": 1e-3,
    "latency_millisec": 1e-3,
    "duration_usec": 1e-6,
    "latency_us": 1e-6,
    "duration_nsec": 1e-9,
    "elapsed_secs": 1.0,
    "duration_second": 1.0,
    "latency [s]": 1.0,
    "duration_min": 60.0,
    "elapsed_minutes": 60.0,
}
EPOCH = datetime(2026, 3, 2, 9, tzinfo=timezone.utc)


@dataclass(frozen=True)
class Row:
    request: int
    number: int
    start: float
    call: Call
    parent: int | None = None

    @property
    def end(self) -> float:
        return self.start + self.call.seconds


@dataclass(frozen=True)
class Recording:
    text: str
    rows: int  # Data rows or spans in the text.
    readable: Application  # The application without the requests whose rows are damaged.


def true_rows(rng: random.Random, application: Application, reuse_after: int) -> list[Row]:
    """Returns the calls in the order of their ends. Each round of ids starts hours after the one before."""
    rows: list[Row] = []
    now = rng.uniform(0, 60)
    for index, request in enumerate(application.requests):
        if index and index % reuse_after == 0:
            now += rng.uniform(3, 48) * 3600
        for start, call in schedule(request, application.slots):
            rows.append(Row(index, len(rows), round(now + start, 3), call))
        now = max(row.end for row in rows) + rng.uniform(5, 240)
    return sorted(rows, key=lambda row: row.end)


def some(rng: random.Random, rows: list[Row], share: float) -> set[int]:
    return {row.number for row in rng.sample(rows, math.ceil(share * len(rows)))}


def nest(rows: list[Row]) -> list[Row]:
    """Makes each call a child of the latest call that started at most 10 ms before it, as a shared context does."""
    parents, by_start = {}, sorted(rows, key=lambda row: row.start)
    for before, row in pairwise(by_start):
        if row.start - before.start <= 0.01:
            parents[row.number] = before.number
    return [replace(row, parent=parents.get(row.number)) for row in rows]


def frames(rng: random.Random, rows: list[Row]) -> list[Row]:
    """Adds earlier rows for each answered call, with the time and the output so far."""
    shares = rng.choice([(0.1,), (0.1, 0.55)])
    earlier = [
        replace(
            row,
            call=replace(
                row.call,
                seconds=round(row.call.seconds * share, 3),
                error="",
                output_tokens=math.ceil(row.call.output_tokens * share / 2),
            ),
        )
        for row in rows
        if row.call.output_tokens
        for share in shares
    ]
    return sorted(rows + earlier, key=lambda row: row.end)


def record(rng: random.Random, application: Application, form: str, flaws: tuple[str, ...]) -> Recording:
    count = len(application.requests)
    ids = rng.randint(1, count // 2) if "reused-id" in flaws else count
    rows = true_rows(rng, application, ids)
    damaged = set(rng.sample(range(1, count), rng.randint(1, count // 2))) if "damaged" in flaws else set()
    untimed = some(rng, rows, 0.1) if "untimed" in flaws else set()
    if "nested" in flaws:
        rows = nest(rows)
    if "skew" in flaws:
        most = rng.choice([0.003, 0.015])
        clocks = {role: rng.uniform(-most, most) for role in sorted({row.call.role for row in rows})}
        rows = [replace(row, start=row.start + clocks[row.call.role]) for row in rows]
    if "delay" in flaws:
        most = rng.choice([0.004, 0.012, 0.025])
        rows = [replace(row, start=row.start + rng.uniform(0, most)) for row in rows]
    if "frames" in flaws:
        rows = frames(rng, rows)
    if "duplicates" in flaws:
        twice = some(rng, rows, rng.choice([0.1, 0.3, 1.0]))
        rows = [copy for row in rows for copy in [row] * (1 + (row.number in twice))]
    if "shuffled" in flaws:
        rng.shuffle(rows)

    if form == "otlp":
        lines = span_lines(rows)
        return Recording("\n".join(lines) + "\n", len(lines), application)
    layout = Layout(rng, flaws, ids)
    records = [layout.fields(row, row.number in untimed) for row in rows]
    lines = [csv_line(list(fields.values())) if form == "csv" else json.dumps(fields) for fields in records]
    lines = [line[: len(line) // 4] if row.request in damaged else line for row, line in zip(rows, lines, strict=True)]
    header = [csv_line(list(records[0]))] if form == "csv" else []
    kept = [request for index, request in enumerate(application.requests) if index not in damaged]
    return Recording("\n".join(header + lines) + "\n", len(lines), replace(application, requests=kept))


class Layout:
    """The columns of one log, and the way in which it writes times."""

    def __init__(self, rng: random.Random, flaws: tuple[str, ...], ids: int) -> None:
        choices: list[tuple[str, ...]] = [("start_time", "duration"), ("end_time", "duration")]
        if "units" not in flaws:
            choices.append(("start_time", "end_time", "duration") if "seconds" in flaws else ("start_time", "end_time"))
        self.times = ("timestamp", "duration") if "end-stamp" in flaws else rng.choice(choices)
        self.duration, self.unit = rng.choice(list(SPELLINGS.items())) if "units" in flaws else ("latency_ms", 1e-3)
        self.rounds_durations = "all-seconds" in flaws
        self.is_coarse = self.rounds_durations or "seconds" in flaws
        cuts: list[Callable[[float], int]] = [math.floor, math.floor, round]
        self.cut = rng.choice(cuts)
        self.is_numeric = rng.random() < 0.25
        self.has_call_ids = "frames" in flaws or rng.random() < 0.5
        self.tokens = rng.choice([("input_tokens", "output_tokens"), ("prompt_tokens", "completion_tokens")])
        self.ids = ids

    def stamp(self, seconds: float) -> str | float:
        seconds = self.cut(seconds) if self.is_coarse else round(seconds, 3)
        if self.is_numeric:
            return round(int(EPOCH.timestamp()) + seconds, 3)
        text = (EPOCH + timedelta(seconds=seconds)).isoformat(timespec="seconds" if self.is_coarse else "milliseconds")
        return text.replace("+00:00", "Z")

    def fields(self, row: Row, is_untimed: bool) -> dict[str, Any]:
        call = row.call
        fields: dict[str, Any] = {}
        for position, name in enumerate(self.times):
            is_lost = is_untimed and position > 0
            if name == "duration":
                value = round((round(call.seconds) if self.rounds_durations else call.seconds) / self.unit, 5)
                fields[self.duration] = None if is_lost else int(value) if value.is_integer() else value
            else:
                fields[name] = None if is_lost else self.stamp(row.start if name == "start_time" else row.end)
        fields["run_id"] = f"job-{row.request % self.ids}"
        if self.has_call_ids:
            fields["id"] = f"call-{row.number}"
        fields |= {
            "agent": call.role,
            "model": call.model,
            self.tokens[0]: call.input_tokens,
            self.tokens[1]: call.output_tokens or None,
            "error": call.error or None,
        }
        return fields


def csv_line(cells: list[Any]) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator="").writerow(cells)
    return text.getvalue()


def span_line(
    request: int, span: int, parent: int | None, name: str, times: tuple[float, float], facts: dict[str, Any]
) -> str:
    def attributes(values: dict[str, Any]) -> list[dict[str, Any]]:
        return [
            {"key": key, "value": {"intValue" if isinstance(value, int) else "stringValue": str(value)}}
            for key, value in values.items()
            if value
        ]

    start, end = (str(int(EPOCH.timestamp()) * 10**9 + round(time * 1e6) * 1000) for time in times)
    body = {
        "traceId": f"{request + 1:032x}",
        "spanId": f"{span:016x}",
        "parentSpanId": f"{parent:016x}" if parent else "",
        "name": name,
        "startTimeUnixNano": start,
        "endTimeUnixNano": end,
        "attributes": attributes(facts),
        "status": {"code": 2 if facts.get("error.type") else 0},
    }
    resource = {"attributes": attributes({"service.name": "shop"})}
    return json.dumps(
        {"resourceSpans": [{"resource": resource, "scopeSpans": [{"scope": {"name": "shop"}, "spans": [body]}]}]}
    )


def span_lines(rows: list[Row]) -> list[str]:
    """Returns a span for each row, and a root span for each request."""
    first_call_id, lines = 1000, []
    for row in rows:
        call = row.call
        facts = {
            "gen_ai.operation.name": "chat",
            "gen_ai.agent.name": call.role,
            "gen_ai.request.model": call.model,
            "gen_ai.response.id": f"call-{row.number}",
            "gen_ai.usage.input_tokens": call.input_tokens,
            "gen_ai.usage.output_tokens": call.output_tokens,
            "error.type": call.error,
        }
        parent = row.request + 1 if row.parent is None else first_call_id + row.parent
        lines.append(
            span_line(
                row.request, first_call_id + row.number, parent, f"chat {call.model}", (row.start, row.end), facts
            )
        )
    for request in sorted({row.request for row in rows}):
        own = [row for row in rows if row.request == request]
        times = min(row.start for row in own) - 0.001, max(row.end for row in own) + 0.001
        lines.append(span_line(request, request + 1, None, "handle request", times, {}))
    return lines
