#!/usr/bin/env python3
"""Records teams that edit one git repository.

record.py FOLDER... reads each setups.json and writes SETUP.csv.gz beside it.

A sleep stands for the model. No conflict is drawn: `git merge-tree` decides.
"""

import csv
import gzip
import hashlib
import json
import subprocess
import sys
import tempfile
import threading
import time
import zlib
from collections import deque
from dataclasses import dataclass
from pathlib import Path
from random import Random

REPEATS = {1: 3, 2: 3, 4: 5, 8: 5, 16: 5, 32: 5}
WORKERS_AT_ONCE = 150
LINES = 60
Edit = tuple[int, int, int]  # file, first line, lines
Row = tuple[float, float, str, str, str]


@dataclass(frozen=True)
class Setup:
    tasks: int
    files: int
    seconds: float  # median of an attempt
    failures: float
    skew: float = 0  # Zipf exponent of the files' popularity
    serial: int = 0  # tasks that run one by one before the others
    repair: float = 1  # time of the attempt after a conflict, as a share of a full one
    task_sigma: float = 0.25
    attempt_sigma: float = 0.25
    shared_line: float = 0  # share of tasks that also change one common line
    edits_follow_size: bool = False
    requeue: bool = False  # a rejected task goes to the end of the queue instead of staying with its worker

    def task(self, rng: Random) -> tuple[float, list[Edit]]:
        size = rng.lognormvariate(0, self.task_sigma)
        count = max(1, round(2 * size)) if self.edits_follow_size else 2
        files = rng.choices(range(self.files), [(rank + 1) ** -self.skew for rank in range(self.files)], k=count)
        edits = [(file, rng.randrange(LINES - 3), 4) for file in files]
        return size, edits + [(self.files, 0, 1)] * (rng.random() < self.shared_line)


class Repository:
    """A bare repository. Loose objects are read and written directly, and one git process does all merges."""

    def __init__(self, path: Path, files: int) -> None:
        self.path, self.lock = path, threading.Lock()
        subprocess.run(["git", "init", "-q", "--bare", "--template=", "-b", "main", str(path)], check=True)
        self.git = subprocess.Popen(
            ["stdbuf", "-o0", "git", "--git-dir", str(path), "merge-tree", "--stdin", "--name-only", "--no-messages"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            bufsize=0,
        )
        blobs = [
            self.put("blob", b"".join(b"file %d line %d\n" % (file, line) for line in range(LINES)))
            for file in range(files + 1)
        ]
        self.main = self.commit(
            self.put(
                "tree", b"".join(b"100644 f%03d\0" % file + bytes.fromhex(blob) for file, blob in enumerate(blobs))
            )
        )

    def put(self, kind: str, body: bytes) -> str:
        data = f"{kind} {len(body)}\0".encode() + body
        name = hashlib.sha1(data).hexdigest()
        (self.path / "objects" / name[:2]).mkdir(exist_ok=True)
        (self.path / "objects" / name[:2] / name[2:]).write_bytes(zlib.compress(data, 1))
        return name

    def get(self, name: str) -> bytes:
        return zlib.decompress((self.path / "objects" / name[:2] / name[2:]).read_bytes()).partition(b"\0")[2]

    def commit(self, tree: str, *parents: str) -> str:
        stamps = [f"{role} worker <> {int(time.time())} +0000" for role in ("author", "committer")]
        return self.put(
            "commit",
            "\n".join([f"tree {tree}", *(f"parent {each}" for each in parents), *stamps, "", "edit\n"]).encode(),
        )

    def branch(self, base: str, edits: list[Edit], mark: str) -> str:
        tree = bytearray(self.get(self.get(base)[5:45].decode()))
        for index, (file, first, count) in enumerate(edits):
            entry = slice(32 * file + 12, 32 * file + 32)
            lines = self.get(tree[entry].hex()).splitlines(keepends=True)
            lines[first : first + count] = [f"{mark} edit {index} line {line}\n".encode() for line in range(count)]
            tree[entry] = bytes.fromhex(self.put("blob", b"".join(lines)))
        return self.commit(self.put("tree", bytes(tree)), base)

    def merge(self, base: str, branch: str) -> tuple[str, float]:
        with self.lock:
            if self.main != base:
                assert self.git.stdin and self.git.stdout
                self.git.stdin.write(f"{base} -- {self.main} {branch}\n".encode())
                answer = b""
                while not answer.endswith(b"\0\0"):
                    answer += self.git.stdout.read(4096) or sys.exit("git has stopped")
                if answer.startswith(b"0"):
                    return "conflict", time.monotonic()
                branch = self.commit(answer[2:42].decode(), self.main, branch)
            self.main = branch
            return "ok", time.monotonic()

    def close(self) -> None:
        (self.path / "refs/heads/main").write_text(self.main + "\n")
        self.git.communicate()


def record(setup: Setup, workers: int, seed: str, repository: Repository) -> list[Row]:
    rng, began = Random(seed), time.monotonic()
    tasks, shares = [setup.task(rng) for _ in range(setup.tasks)], [1.0] * setup.tasks
    rows: list[Row] = []

    def attempt(worker: int, task: int) -> bool:
        (size, edits), start, base = tasks[task], time.monotonic(), repository.main
        time.sleep(setup.seconds * size * shares[task] * rng.lognormvariate(0, setup.attempt_sigma))
        if rng.random() < setup.failures:
            status, end = "failed", time.monotonic()
        else:
            status, end = repository.merge(base, repository.branch(base, edits, f"task {task} at {start}"))
        shares[task] = setup.repair if status == "conflict" else 1
        rows.append(
            (
                round(start - began, 3),
                round(round(end - began, 3) - round(start - began, 3), 3),
                f"w{worker + 1}",
                f"t{task + 1}",
                status,
            )
        )
        return status == "ok"

    def work(worker: int, queue: deque[int], requeue: bool) -> None:
        while True:
            try:
                task = queue.popleft()
            except IndexError:
                return
            while not attempt(worker, task):
                if requeue:
                    queue.append(task)
                    break

    work(0, deque(range(setup.serial)), False)
    queue = deque(range(setup.serial, setup.tasks))
    threads = [threading.Thread(target=work, args=(worker, queue, setup.requeue)) for worker in range(workers)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    repository.close()
    assert sum(row[4] == "ok" for row in rows) == setup.tasks
    return sorted(rows)


def main() -> None:
    setups = {
        Path(folder) / name: Setup(**keys)
        for folder in sys.argv[1:]
        for name, keys in json.loads((Path(folder) / "setups.json").read_text()).items()
    }
    free, writing = threading.Semaphore(WORKERS_AT_ONCE), threading.Lock()

    def run(path: Path, workers: int, repeat: int) -> None:
        try:
            with tempfile.TemporaryDirectory() as folder:
                rows = record(
                    setups[path],
                    workers,
                    f"{path.name} {workers} {repeat}",
                    Repository(Path(folder), setups[path].files),
                )
            with writing, gzip.open(path.with_suffix(".csv.gz"), "at", newline="") as file:
                csv.writer(file, lineterminator="\n").writerows((workers, repeat, *row) for row in rows)
        finally:
            free.release(workers)

    for path in setups:
        path.with_suffix(".csv.gz").write_bytes(gzip.compress(b"workers,repeat,start,duration,worker,task,status\n"))
    runs = [
        (path, workers, repeat)
        for repeat in range(1, 6)
        for path in setups
        for workers in REPEATS
        if repeat <= REPEATS[workers]
    ]
    for path, workers, repeat in sorted(runs, key=lambda each: each[1] > 2):
        for _ in range(workers):
            free.acquire()
        threading.Thread(target=run, args=(path, workers, repeat)).start()
    for _ in range(WORKERS_AT_ONCE):
        free.acquire()


if __name__ == "__main__":
    main()
