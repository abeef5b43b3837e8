"""Records the programs in unseen/, which use threads and real sleeps. It takes about three minutes.

usage: record_unseen.py FOLDER
"""

import csv
import gzip
import random
import sys
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path
from statistics import median

ITEMS = range(64)
SIZES = (2, 4, 16, 32)


class Run:
    def __init__(self, size: int) -> None:
        self.size = size
        self.rows: list[dict[str, object]] = []
        self.spans: list[tuple[float, float]] = []

    def call(self, key: int, prompt: int = 0, status: int = 200, **labels: object) -> int:
        """Sleeps like a model, logs the end of the call, and returns the length of the reply."""
        fixed = random.Random(key)
        reply = fixed.randint(30, 200) if status == 200 else 0
        start = time.time()
        time.sleep((0.2 + reply / 150) * random.uniform(0.92, 1.08))
        self.spans.append((start, time.time()))
        times = {"timestamp": datetime.now(UTC).isoformat(), "latency_ms": round(1000 * (time.time() - start))}
        usage = {"prompt_tokens": prompt or fixed.randint(300, 1500), "completion_tokens": reply}
        self.rows.append({**times, **labels, "model": "gpt-4o-mini", **usage, "status": status})
        return reply

    def each(self, work: Callable[[int], object], items: Iterable[int] = ITEMS, threads: int = 0) -> None:
        with ThreadPoolExecutor(threads or self.size) as pool:
            list(pool.map(work, items))

    def seconds(self) -> float:
        """Returns the time from the first start to the last end."""
        return max(end for _, end in self.spans) - min(start for start, _ in self.spans)


def polite(run: Run) -> None:
    def one(item: int) -> None:
        run.call(item, url=f"/page/{item}")
        time.sleep(0.2)

    run.each(one)


def retrying(run: Run) -> None:
    def one(item: int) -> None:
        if item % 7 == 3:
            run.call(item, status=503, invoice=f"INV-{item}")
            time.sleep(1)
        run.call(item, invoice=f"INV-{item}")

    run.each(one)


def two_passes(run: Run) -> None:
    run.each(lambda item: run.call(item, article=item, stage="draft"))
    run.each(lambda item: run.call(100 + item, article=item, stage="edit"))


def shared_semaphore(run: Run) -> None:
    slots = threading.Semaphore(run.size)

    def one(item: int) -> None:
        with slots:
            run.call(item, customer=f"c{item}", thread_name=threading.current_thread().name)

    run.each(one, threads=32)


def saved_batches(run: Run) -> None:
    for first in ITEMS[:: run.size]:
        run.each(lambda item: run.call(item, email=f"m{item}"), ITEMS[first : first + run.size])
        time.sleep(0.2)


def downloads(run: Run) -> None:
    def one(item: int) -> None:
        time.sleep(random.Random(-item - 500).expovariate(2))
        run.call(item, paper=f"p{item}")

    run.each(one)


def three_votes(run: Run) -> None:
    def one(item: int) -> None:
        run.each(lambda vote: run.call(3 * item + vote, claim=item), range(3), threads=3)

    run.each(one)


def running_summary(run: Run) -> None:
    """Each chunk is sent with the summary so far."""
    summary = 0
    for item in ITEMS:
        summary = run.call(item, 1000 + item % 9 + summary, chunk=item)


def glossary(run: Run) -> None:
    """Each chapter needs the terms of the one before, which its own length hides."""
    terms = 0
    for item in ITEMS:
        terms = run.call(item, random.Random(-item - 500).randint(2000, 6000) + terms, chapter=item)


def games(run: Run) -> None:
    def one(game: int) -> None:
        for move in range(16 * game, 16 * game + 16):
            run.call(move, game=f"g{game}", position=f"p{move}")

    run.each(one, range(4))


def poller(run: Run) -> None:
    start = time.time()
    for item in ITEMS:
        time.sleep(max(0, start + 2 * item - time.time()))
        run.call(item, alert=f"a{item}")


# A program, the size at which it is logged, and what its log should allow (see README.md).
PROGRAMS = [
    *((program, size, "pool") for program in (polite, retrying, two_passes, downloads) for size in (1, 6)),
    *((program, 6, "pool") for program in (shared_semaphore, saved_batches, three_votes)),
    *((program, 1, "flat") for program in (running_summary, glossary, poller)),
    (games, 4, "flat"),
]


def record(folder: Path, program: Callable[[Run], None], size: int, kind: str) -> str:
    """Writes one log, and returns its line of truth.csv."""
    logged = Run(size)
    others = [Run(other) for other in SIZES for _ in range(3)]
    with ThreadPoolExecutor(len(others) + 1) as pool:
        list(pool.map(program, [logged, *others]))

    name = f"{program.__name__}-{size}.csv.gz"
    with gzip.open(folder / name, "wt") as file:
        writer = csv.DictWriter(file, logged.rows[0], lineterminator="\n")
        writer.writeheader()
        writer.writerows(logged.rows)
    times = [f"{median(run.seconds() for run in others if run.size == other):.2f}" for other in SIZES]
    return ",".join([name, kind, str(size), *times])


def main() -> None:
    folder = Path(sys.argv[1])
    with ThreadPoolExecutor(len(PROGRAMS)) as pool:
        lines = []
        for program, size, kind in PROGRAMS:
            lines.append(pool.submit(record, folder, program, size, kind))
            # Starting all threads at once would delay the first calls.
            time.sleep(3)
    header = ",".join(["log,kind,slots", *(f"at_{size}_s" for size in SIZES)])
    (folder / "truth.csv").write_text("\n".join([header, *(line.result() for line in lines), ""]))


if __name__ == "__main__":
    main()
