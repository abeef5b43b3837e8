"""The workload of edits.yaml in SimPy and in a plain heapq loop. Both return the makespan and the input tokens."""

import heapq
import random
from collections.abc import Generator, Iterator

import simpy
import w3

FILES, SYSTEM_TOKENS, OUTPUT_TOKENS = 4, 2000, 100

# Agent, task, and the version of the task's file at the start.
Attempt = tuple[int, int, int]


class Job:
    def __init__(self, agents: int) -> None:
        self.open_needs = list(w3.OPEN)
        self.ready = list(w3.ROOTS)
        self.free = list(range(agents))
        self.history = [0] * agents
        self.known: list[set[int]] = [set() for _ in range(agents)]
        self.versions = [0] * FILES
        self.tokens = 0

    def start(self) -> Iterator[Attempt]:
        while self.free and self.ready:
            task = self.ready.pop(random.randrange(len(self.ready)))
            yield heapq.heappop(self.free), task, self.versions[task % FILES]

    def finish(self, attempt: Attempt) -> None:
        agent, task, version = attempt
        heapq.heappush(self.free, agent)
        self.history[agent] += OUTPUT_TOKENS * sum(need not in self.known[agent] for need in w3.NEEDS[task])
        self.known[agent].update(w3.NEEDS[task])
        self.tokens += SYSTEM_TOKENS + self.history[agent]
        self.history[agent] += OUTPUT_TOKENS
        if version != self.versions[task % FILES] or w3.fails():
            self.ready.append(task)
        else:
            self.versions[task % FILES] += 1
            self.known[agent].add(task)
            w3.complete(task, self.open_needs, self.ready)


def run_heapq(agents: int) -> tuple[float, int]:
    job, now = Job(agents), 0.0
    events: list[tuple[float, Attempt]] = []
    while True:
        for attempt in job.start():
            heapq.heappush(events, (now + w3.call() + w3.tool(), attempt))
        if not events:
            return now, job.tokens
        now, attempt = heapq.heappop(events)
        job.finish(attempt)


def run_simpy(agents: int) -> tuple[float, int]:
    job, env = Job(agents), simpy.Environment()

    def work(attempt: Attempt) -> Generator[simpy.Event, None, None]:
        yield env.timeout(w3.call())
        yield env.timeout(w3.tool())
        job.finish(attempt)
        dispatch()

    def dispatch() -> None:
        for attempt in job.start():
            env.process(work(attempt))

    dispatch()
    env.run()
    return env.now, job.tokens
