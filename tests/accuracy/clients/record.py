#!/usr/bin/env python3
"""Runs the Python packages of OpenAI and Anthropic against a mock with a token bucket, and writes recorded.csv.

usage: record.py [--runs N]

It needs `pip install openai anthropic`. All jobs run at once, which takes under four minutes. Each client keeps its
default retries, and talks only to the mock on 127.0.0.1.
"""

import argparse
import csv
import json
import math
import os
import queue
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib.metadata import version
from pathlib import Path

import anthropic
import openai

PACKAGES = ["openai", "anthropic"]
WORKERS = [1, 8]
# The jobs start this many seconds apart, so that they do not compete for the processor at the same moments.
STAGGER = 0.37


@dataclass(frozen=True)
class Job:
    """A batch of equal calls. The limit counts tokens if the calls have any, and otherwise requests."""

    calls: int
    call_seconds: float
    tokens: int
    limit_per_minute: int


JOBS = [
    Job(calls=40, call_seconds=3, tokens=0, limit_per_minute=10),
    Job(calls=180, call_seconds=0.5, tokens=0, limit_per_minute=60),
    Job(calls=10, call_seconds=5, tokens=10_500, limit_per_minute=42_000),
]

# One body that both packages accept.
ANSWER = {"id": "mock", "model": "mock", "choices": [], "type": "message", "role": "assistant", "content": []}
REFUSAL = {"type": "error", "error": {"type": "rate_limit_error", "message": "over the limit"}}


class Mock(ThreadingHTTPServer):
    """A provider whose bucket holds one minute's allowance and starts full."""

    request_queue_size = 64

    def __init__(self, job: Job) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.job = job
        self.lock = threading.Lock()
        self.level = float(job.limit_per_minute)
        self.updated = time.monotonic()
        self.first_request: float | None = None
        self.refused = 0

    def admit(self) -> float:
        """Takes a call from the bucket and returns 0, or returns the seconds until the bucket could hold the call."""
        demand = self.job.tokens or 1
        per_second = self.job.limit_per_minute / 60
        with self.lock:
            now = time.monotonic()
            self.first_request = self.first_request or now
            self.level = min(self.job.limit_per_minute, self.level + (now - self.updated) * per_second)
            self.updated = now

            if self.level >= demand:
                self.level -= demand
                return 0
            self.refused += 1
            return (demand - self.level) / per_second


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Mock

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        wait = self.server.admit()
        if wait:
            self.send_response(429)
            self.send_header("retry-after", str(math.ceil(wait)))
        else:
            time.sleep(self.server.job.call_seconds)
            self.send_response(200)

        body = json.dumps(REFUSAL if wait else ANSWER).encode()
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Keeps the requests off the screen."""


def connect(package: str, url: str) -> Callable[[], object]:
    """Returns a function that makes one call to the mock at `url`."""
    if package == "openai":
        chat = openai.OpenAI(base_url=url, api_key="unused").chat.completions
        return lambda: chat.create(model="mock", messages=[{"role": "user", "content": "hello"}])

    messages = anthropic.Anthropic(base_url=url, api_key="unused", open_telemetry=False).messages
    return lambda: messages.create(model="mock", max_tokens=16, messages=[{"role": "user", "content": "hello"}])


def work(call: Callable[[], object], tasks: queue.SimpleQueue[int]) -> int:
    """Takes tasks until none is left, and returns the number of lost calls. A lost call's task returns to the queue."""
    lost = 0
    while True:
        try:
            task = tasks.get_nowait()
        except queue.Empty:
            return lost
        try:
            call()
        except (openai.RateLimitError, anthropic.RateLimitError):
            lost += 1
            tasks.put(task)


def run(job: Job, package: str, workers: int, delay: float) -> dict[str, object]:
    time.sleep(delay)
    tasks: queue.SimpleQueue[int] = queue.SimpleQueue()
    for task in range(job.calls):
        tasks.put(task)

    with Mock(job) as mock, ThreadPoolExecutor(workers) as pool:
        threading.Thread(target=mock.serve_forever, args=(5,), daemon=True).start()
        call = connect(package, f"http://127.0.0.1:{mock.server_port}")
        results = [pool.submit(work, call, tasks) for _ in range(workers)]
        lost = sum(result.result() for result in results)
        seconds = time.monotonic() - (mock.first_request or math.nan)
        mock.shutdown()

    client = {"workers": workers, "package": package, "version": version(package)}
    return asdict(job) | client | {"seconds": round(seconds, 1), "refused": mock.refused, "lost": lost}


def main() -> None:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    runs = parser.parse_args().runs
    os.environ["NO_PROXY"] = os.environ["no_proxy"] = "127.0.0.1"

    cases = [(job, package, workers) for job in JOBS for workers in WORKERS for package in PACKAGES] * runs
    with ThreadPoolExecutor(len(cases)) as pool:
        results = [
            pool.submit(run, job, package, workers, STAGGER * index)
            for index, (job, package, workers) in enumerate(cases)
        ]
        rows = [result.result() for result in results]

    with Path(__file__).with_name("recorded.csv").open("w", newline="") as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


if __name__ == "__main__":
    main()
