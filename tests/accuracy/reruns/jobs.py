"""Generates the logs of one job before and after a change. It shares no code with brooks."""

import heapq
import math
import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

SHAPES = ("pool", "retries", "batches", "shards", "limit")
HARMLESS = ("same", "slow day", "fast day")
REGRESSIONS = ("lock", "serial", "halved", "doubled", "errors")
MEAN_S = 4.0


class Call(NamedTuple):
    start: float
    duration: float
    worker: int
    task: str
    input_tokens: int
    output_tokens: int
    status: int


@dataclass(frozen=True)
class Job:
    tasks: int
    workers: int
    cv: float
    shape: str = "pool"
    inputs: int = 0  # the seed of the tasks' sizes, which explain half of the variance
    slowness: float = 1.0
    calls: int = 1
    errors: float = 0.0
    lock_s: float = 0.0
    serial_tasks: int = 0
    calls_per_s: float = 0.0


def draw(rng: random.Random, tasks: int, cv: float, shape: str) -> Job:
    workers = rng.choice([size for size in (2, 4, 8, 16, 32) if 5 * size <= max(tasks, 10)][-3:])
    rate = rng.uniform(0.4, 0.9) * workers / MEAN_S if shape == "limit" else 0.0
    return Job(tasks, workers, cv, shape, rng.getrandbits(32), errors=0.1 * (shape == "retries"), calls_per_s=rate)


def changed(job: Job, change: str, seconds: float) -> Job:
    """The lock and the serial stage about double the job's `seconds`."""
    return {
        "same": job,
        "slow day": replace(job, slowness=1.6),
        "fast day": replace(job, slowness=0.6),
        "lock": replace(job, lock_s=2 * seconds / job.tasks),
        "serial": replace(job, serial_tasks=min(job.tasks, round(seconds / MEAN_S / (1 - 1 / job.workers)))),
        "halved": replace(job, workers=job.workers // 2, calls_per_s=job.calls_per_s / 2),
        "doubled": replace(job, calls=2),
        "errors": replace(job, errors=job.errors + 0.3),
    }[change]


def span(calls: list[Call]) -> float:
    return max(call.start + call.duration for call in calls) - min(call.start for call in calls)


def run(job: Job, rng: random.Random) -> list[Call]:
    sigma = math.sqrt(math.log(1 + job.cv**2) / 2)
    inputs = random.Random(job.inputs)
    sizes = [inputs.lognormvariate(-(sigma**2) / 2, sigma) for _ in range(job.tasks)]
    log: list[Call] = []
    now = lock_free = filled = 0.0
    bucket = burst = 2.0 * job.workers

    def is_admitted() -> bool:
        nonlocal bucket, filled
        bucket, filled = min(burst, bucket + (now - filled) * job.calls_per_s), now
        if job.calls_per_s and bucket < 1:
            return False
        bucket -= 1
        return True

    def call(worker: int, task: int) -> Iterator[float]:
        for attempt in range(4):
            pause = 1.0
            while not is_admitted():
                log.append(Call(now, 0.05, worker, str(task), 0, 0, 429))
                yield pause * rng.uniform(0.5, 1.5)
                pause = min(2 * pause, 16)
            if rng.random() >= job.errors:
                length = sizes[task] * rng.lognormvariate(-(sigma**2) / 2, sigma)
                seconds = MEAN_S * length * job.slowness * rng.uniform(0.9, 1.1)
                log.append(
                    Call(now, seconds, worker, str(task), round(900 * sizes[task]), math.ceil(200 * length), 200)
                )
                yield seconds + 0.01
                return
            log.append(Call(now, 1.0, worker, str(task), 0, 0, 500))
            yield 1.0 + 2.0**attempt

    def work(worker: int, tasks: Iterator[int]) -> Iterator[float]:
        nonlocal lock_free
        for task in tasks:
            for _ in range(job.calls):
                yield from call(worker, task)
            lock_free = max(lock_free, now) + job.lock_s
            yield lock_free - now

    def stage(tasks: range, workers: int) -> None:
        nonlocal now
        shared = iter(tasks)
        queue = [
            (now, w, work(w, iter(tasks[w::workers]) if job.shape == "shards" else shared)) for w in range(workers)
        ]
        while queue:
            now, worker, process = heapq.heappop(queue)
            if (delay := next(process, None)) is not None:
                heapq.heappush(queue, (now + delay, worker, process))

    parallel = range(job.tasks - job.serial_tasks)
    step = job.workers if job.shape == "batches" else job.tasks
    for first in parallel[::step]:
        stage(parallel[first : first + step], job.workers)
    stage(range(len(parallel), job.tasks), 1)
    return log


def to_csv(calls: list[Call]) -> str:
    rows = [
        f"{1_790_000_000 + c.start:.3f},{c.duration:.3f},w{c.worker},{c.task},gpt-4o-mini,"
        f"{c.input_tokens},{c.output_tokens},{c.status}\n"
        for c in calls
    ]
    return "start,duration_s,worker,task,model,input_tokens,output_tokens,status\n" + "".join(rows)
