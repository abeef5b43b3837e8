"""Virtual clock, mock provider and span writer. Nothing here opens a socket.

The clock advances only by sleeps, and by 40 us per reading. So the framework and its spans are real, but waiting for
the processor does not count. Random numbers depend on the seed and the name of the call, so one seed gives a call the
same luck in all settings.
"""

import asyncio
import collections
import datetime
import gzip
import json
import math
import random
import statistics
from collections.abc import Awaitable, Callable
from typing import Any

EPOCH = 1_790_000_000
# seconds to the first token, output tokens a second, dollars per million input and output tokens
MODELS = {
    "gpt-4.1": (2.25, 36, 2, 8),
    "gpt-4.1-mini": (1.75, 72, 0.4, 1.6),
    "gpt-4o": (0.9, 55, 2.5, 10),
    "gpt-4o-mini": (0.6, 90, 0.15, 0.6),
}
now = [0.0]
run: "Run"  # the Run in progress


def tick() -> float:
    now[0] += 4e-5
    return EPOCH + now[0]


class Datetime(datetime.datetime):
    @classmethod
    def now(cls, tz: datetime.tzinfo | None = None) -> Any:
        return datetime.datetime.fromtimestamp(tick(), tz)


class Loop(asyncio.SelectorEventLoop):
    def __init__(self) -> None:
        super().__init__()

        def select(timeout: float) -> Any:
            now[0] += timeout
            return []

        self._selector.select = select  # type: ignore[attr-defined]

    def time(self) -> float:
        return now[0]

    def run_in_executor(self, executor: Any, function: Any, *args: Any) -> Any:  # type: ignore[override]
        result = self.create_future()
        try:
            result.set_result(function(*args))
        except Exception as error:
            result.set_exception(error)
        return result


class RateLimitError(Exception):
    pass


class ServerError(Exception):
    pass


class Run:
    """One run of a program. `options` holds the change; `seed` the luck of latencies, lengths, rounds and errors."""

    def __init__(self, seed: int, options: dict[str, Any]) -> None:
        self.seed, self.options = seed, options
        self.buckets: dict[str, tuple[float, float, float]] = {}
        self.used: collections.Counter[str] = collections.Counter()
        self.refused: collections.Counter[str] = collections.Counter()
        self.cost: dict[int, float] = collections.defaultdict(int)
        self.touched: set[int] = set()

    def luck(self, key: str) -> random.Random:
        return random.Random(f"{self.seed}/{key}")

    def option(self, key: str, request: int, default: Any = None) -> Any:
        """Reads a change, and notes that it touched this request."""
        if key in self.options:
            self.touched.add(request)
        return self.options.get(key, default)

    def vary(self, key: str, usual: int, chance: float, least: int = 1) -> int:
        """A count that is sometimes one more or less than usual for this input."""
        luck = self.luck(key)
        return max(least, usual + luck.choice((-1, 1))) if luck.random() < chance else usual

    def noise(self, luck: random.Random, source: str) -> float:
        day = math.exp(self.luck("day/" + source).gauss(0, 0.03))
        return day * math.exp(luck.gauss(0, 0.33)) * (2.5 if luck.random() < 0.04 else 1)

    def admit(self, model: str, tokens: int) -> bool:
        """Two token buckets per model, each holding one minute's worth."""
        if model not in self.options.get("limits", {}):
            return True
        rpm, tpm = self.options["limits"][model]
        calls, room, then = self.buckets.get(model, (rpm, tpm, now[0]))
        minutes = (now[0] - then) / 60
        calls, room = min(rpm, calls + minutes * rpm), min(tpm, room + minutes * tpm)
        ok: bool = calls >= 1 and room >= tokens
        if not ok:
            self.refused[model + (" requests" if calls < 1 else " tokens")] += 1
        self.buckets[model] = (calls - ok, room - ok * tokens, now[0])
        return ok

    def model(self, role: str, request: int, usual: str) -> str:
        return str(self.option("model:" + role, request, usual))

    async def call(self, model: str, role: str, request: int, key: int | str, read: int, write: int) -> tuple[int, int]:
        """A model call with the retry rule of the OpenAI client. Returns input and output tokens."""
        luck = self.luck(f"{request}/{role}/{key}")
        read += self.option("prompt:" + role, request, 0)
        write = max(5, round(write * self.option("reply:" + role, request, 1) * math.exp(luck.gauss(0, 0.25))))
        first, speed, price_in, price_out = MODELS[model]
        seconds = (first + read / 8000 + write / speed) * self.noise(luck, model)
        seconds *= self.options.get("provider", 1) * self.option("time:" + role, request, 1)
        error: Exception
        for attempt in range(self.options.get("attempts", 3)):
            if attempt:
                await asyncio.sleep(min(8, 0.25 * 2**attempt) * (1 - 0.25 * luck.random()))
            if not self.admit(model, read + write):
                error, wait = RateLimitError("rate limit"), 0.02
            elif luck.random() < 0.01:
                error, wait = ServerError("server error"), 0.3
            else:
                await asyncio.sleep(seconds)
                self.cost[request] += (read * price_in + write * price_out) / 1e6
                self.used.update({model + " requests": 1, model + " tokens": read + write})
                return read, write
            await asyncio.sleep(wait)
        raise error

    async def tool(
        self, name: str, request: int, key: int | str, seconds: float, flaky: float = 0, broken: bool = False
    ) -> None:
        luck = self.luck(f"{request}/{name}/{key}")
        await asyncio.sleep(seconds * self.noise(luck, name) * self.option("time:" + name, request, 1))
        if luck.random() < self.options.get("fail:" + name, flaky) or broken:
            raise TimeoutError(name + " timed out")


def execute(serve: Callable[[int, int], Awaitable[None]], seed: int, options: dict[str, Any]) -> dict[str, Any]:
    """Sends the 60 inputs one after another, or with `rate` a Poisson stream of `count` requests drawn from them."""
    global run
    run = Run(seed, options)
    rows: list[dict[str, Any]] = []
    now[0] = 0.0

    async def one(request: int, number: int) -> None:
        start, error = now[0], ""
        try:
            await serve(request, number + options.get("first_input", 0))
        except Exception as caught:
            error = "limit" if "rate limit" in str(caught) else "own"
            if not any(text in str(caught) for text in ("rate limit", "timed out", "server error")):
                raise
        rows.append(dict(request=request, seconds=now[0] - start, error=error))

    async def main() -> None:
        tasks, luck = [], run.luck("arrivals")
        for request in range(options.get("count", 60)):
            number = luck.randrange(60) if "rate" in options else request
            tasks.append(asyncio.create_task(one(request, number)))
            await asyncio.sleep(luck.expovariate(options["rate"] / 60) if "rate" in options else luck.uniform(1, 5))
        await asyncio.gather(*tasks)
        await asyncio.sleep(600)  # branches of failed requests may still be running

    loop = Loop()
    asyncio.set_event_loop(loop)
    loop.run_until_complete(main())
    loop.close()
    rows.sort(key=lambda row: row["request"])
    counted = rows if "rate" in options else [row for row in rows if not row["error"]]
    times = [row["seconds"] for row in counted]
    result = dict(
        seed=seed,
        options=options,
        mean=statistics.mean(times),
        p50=statistics.median(times),
        p95=statistics.quantiles(times, n=20, method="inclusive")[18],
        cost=statistics.mean(run.cost[row["request"]] for row in counted),
        limited=statistics.mean(row["error"] == "limit" for row in rows),
        refused=dict(run.refused),
        used={key: value / len(rows) for key, value in run.used.items()},
    )
    if "rate" not in options:
        result.update(failed=[row["request"] for row in rows if row["error"]], touched=sorted(run.touched))
    return result


class Spans:
    """Writes spans in the console exporter's form, one a line, without stack traces and long texts."""

    DROP = (
        "input.",
        "output.",
        "llm.input_messages",
        "llm.output_messages",
        "llm.tools",
        "tool.parameters",
        "tool.description",
    )

    def __init__(self) -> None:
        import opentelemetry.sdk.trace as sdk

        sdk.time_ns = lambda: int(tick() * 1e9)
        self.spans: list[Any] = []
        self.provider, owner = sdk.TracerProvider(), self

        class Keep(sdk.SpanProcessor):  # type: ignore[misc]
            def on_end(self, span: Any) -> None:
                owner.spans.append(span)

        self.provider.add_span_processor(Keep())

    def write(self, path: str) -> None:
        def stamp(ns: int) -> str:
            return datetime.datetime.fromtimestamp(ns / 1e9, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")

        lines = []
        for span in self.spans:
            keep = {
                key: value
                for key, value in span.attributes.items()
                if not key.startswith(self.DROP) or (span.parent is None and key.startswith("input."))
            }
            status = {"status_code": span.status.status_code.name}
            if span.status.description:
                status["description"] = span.status.description.split("Traceback")[0].split("\n")[0][:120]
            lines.append(
                json.dumps(
                    {
                        "name": span.name,
                        "context": {
                            "trace_id": f"0x{span.context.trace_id:032x}",
                            "span_id": f"0x{span.context.span_id:016x}",
                        },
                        "kind": str(span.kind),
                        "parent_id": span.parent and f"0x{span.parent.span_id:016x}",
                        "start_time": stamp(span.start_time),
                        "end_time": stamp(span.end_time),
                        "status": status,
                        "attributes": keep,
                    },
                    separators=(",", ":"),
                )
            )
        with open(path, "wb") as file:
            file.write(gzip.compress(("\n".join(lines) + "\n").encode(), mtime=0))
        self.spans.clear()
