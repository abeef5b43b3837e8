"""pool.py WORKERS [CHANGE..]: a thread pool summarises documents, and fails if it gets another document's reply."""

import contextlib
import json
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from provider import ask

DOCUMENTS = 16
workers = int(sys.argv[1])
changes = sys.argv[2:]
lock = threading.Lock() if "lock" in changes else contextlib.nullcontext()


def summarise(number: int) -> None:
    instruction = "Please condense, briefly," if "reworded" in changes else "Summarise"
    template = f"{instruction} this PLANTEDPROMPT document. " * (40 if "long" in changes else 10)
    stamp = f"It is now {time.time()}." if "stamped" in changes else ""
    document = " ".join(f"word{number}x{place}" for place in range(30))
    options: dict[str, object] = {}
    if "tools" in changes:
        options["tools"] = [{"type": "function", "function": {"name": "search"}}]
    if "effort" in changes:
        options["reasoning_effort"] = "high"
    with lock:
        reply = ask(template, stamp, f"{document} doc{number}", **options)
    assert json.loads(reply)["id"] == f"doc{number}", reply


if "fragile" in changes and workers > 4:
    sys.exit("too many workers")
if "cached" in changes:
    if Path("cache").exists():
        sys.exit()
    Path("cache").touch()
with ThreadPoolExecutor(min(workers, 4) if "capped" in changes else workers) as pool:
    list(pool.map(summarise, range(DOCUMENTS)))
