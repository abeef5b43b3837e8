"""A simulator that implements docs/model/core-model.md independently of the Rust kernel.

It was written from that page alone, so agreement with the kernel is evidence that the page is complete.
Tasks are identified by their position in the list, agents by their number, and times are whole microseconds.
"""

import math
import random
from collections.abc import Callable
from dataclasses import dataclass, field

MICROSECONDS_PER_SECOND = 1_000_000
LEAD = 1


@dataclass(frozen=True)
class _Task:
    parents: list[int]
    factor: float  # multiplies the task's draw from latency.task


@dataclass(frozen=True)
class _Call:
    end: int
    tie_break: float
    agent: int
    task: int | None  # None in a call of the lead
    done_at_start: int


def _round_half_up(value: float) -> int:
    return math.floor(value + 0.5)


def _microseconds(seconds: float) -> int:
    return _round_half_up(seconds * MICROSECONDS_PER_SECOND)


def _listed_tasks(rows: list[tuple[str, list[str], float | None, float | None]], latency_mean: float) -> list[_Task]:
    position = {name: index for index, (name, _, _, _) in enumerate(rows)}
    parents = [[position[name] for name in depends_on] for _, depends_on, _, _ in rows]

    sizes = [size for _, _, size, _ in rows if size is not None]
    times = [time for _, _, _, time in rows if time is not None]
    if sizes:
        mean_size = sum(sizes) / len(sizes)
        factors = [size / mean_size for size in sizes]
    else:
        factors = [time / latency_mean for time in times]

    return [_Task(its_parents, factor) for its_parents, factor in zip(parents, factors, strict=True)]


def _amdahl_tasks(count: int, parallel_fraction: float, free: str) -> list[_Task]:
    free_count = _round_half_up(count * parallel_fraction)
    chain = [_Task([index - 1] if index else [], 1.0) for index in range(count - free_count)]

    free_parents = [len(chain) - 1] if free == "after" and chain else []
    return chain + [_Task(free_parents, 1.0) for _ in range(free_count)]


def _deal_owners(tasks: list[_Task], agents: int, deal: str) -> dict[int, int]:
    """Choose the owner of every task, for `preassigned`."""
    owners: dict[int, int] = {}
    followed: set[int] = set()
    turns = 0

    while len(owners) < len(tasks):
        index = next(
            index
            for index, task in enumerate(tasks)
            if index not in owners and all(parent in owners for parent in task.parents)
        )
        parents = tasks[index].parents

        if deal == "chain_affine" and parents and parents[-1] not in followed:
            owners[index] = owners[parents[-1]]
            followed.add(parents[-1])
        else:
            owners[index] = turns % agents + 1
            turns += 1

    return owners


@dataclass
class _Run:
    tasks: list[_Task]
    durations: list[int]
    agents: int
    has_lead: bool
    per_call: str
    latency_idle: Callable[[], float]
    error_rate: float
    conflict_probability: float
    rng: random.Random

    owners: dict[int, int]  # task -> agent, dealt before the start or assigned by the lead
    batch: dict[int, int] = field(default_factory=dict)  # task -> worker, in the lead's current call
    last_rejected: dict[int, int] = field(default_factory=dict)  # task -> agent
    calls: dict[int, _Call] = field(default_factory=dict)  # agent -> its call under way
    done: set[int] = field(default_factory=set)
    now: int = 0
    call_count: int = 0

    def play(self) -> None:
        rejected: int | None = None

        while len(self.done) < len(self.tasks):
            order = [agent for agent in range(1, self.agents + 1) if agent != rejected]
            if rejected is not None:
                order.append(rejected)

            for agent in order:
                if agent not in self.calls:
                    self.decide(agent)

            call = min(self.calls.values(), key=lambda call: (call.end, call.tie_break))
            rejected = self.commit(call)

    def ready_tasks(self) -> list[int]:
        taken = self.done | {call.task for call in self.calls.values()}
        return [
            index for index, task in enumerate(self.tasks) if index not in taken and self.done.issuperset(task.parents)
        ]

    def decide(self, agent: int) -> None:
        if self.has_lead and agent == LEAD:
            self.batch = self.choose_batch()
            if self.batch:
                self.start(agent, None, _microseconds(self.latency_idle()))
            return

        for task in self.ready_tasks():
            open_to_everyone = not self.has_lead and task not in self.owners
            if open_to_everyone or self.owners.get(task) == agent:
                self.start(agent, task, self.durations[task])
                return

    def choose_batch(self) -> dict[int, int]:
        free = [worker for worker in range(LEAD + 1, self.agents + 1) if worker not in self.owners.values()]
        unassigned = [task for task in self.ready_tasks() if task not in self.owners]
        batch: dict[int, int] = {}

        for task in unassigned:
            if not free or (batch and self.per_call == "one"):
                break

            preferred = [worker for worker in free if worker != self.last_rejected.get(task)]
            batch[task] = min(preferred or free)
            free.remove(batch[task])

        return batch

    def start(self, agent: int, task: int | None, duration: int) -> None:
        self.calls[agent] = _Call(self.now + duration, self.rng.random(), agent, task, len(self.done))
        self.call_count += 1

    def commit(self, call: _Call) -> int | None:
        """End a call, and return its agent if it is rejected."""
        self.now = call.end
        del self.calls[call.agent]

        if call.task is None:
            self.owners.update(self.batch)
            return None

        if self.has_lead:
            del self.owners[call.task]

        overlapping = len(self.done) - call.done_at_start
        wrong = self.rng.random() < self.error_rate
        conflicts = self.rng.random() < 1 - (1 - self.conflict_probability) ** overlapping
        if wrong or conflicts:
            self.last_rejected[call.task] = call.agent
            return call.agent

        self.done.add(call.task)
        return None


def simulate(
    *,
    tasks: list[tuple[str, list[str], float | None, float | None]] | None,
    amdahl: tuple[int, float, str] | None,
    agents: int,
    architecture: str,
    deal: str,
    per_call: str,
    latency_task: Callable[[], float],
    latency_task_mean: float,
    latency_idle: Callable[[], float] | None,
    error_rate: float,
    conflict_probability: float,
    rng: random.Random,
) -> tuple[float, int]:
    """Simulate one run, and return its time in seconds and its number of calls."""
    if tasks is not None:
        workload = _listed_tasks(tasks, latency_task_mean)
    elif amdahl is not None:
        workload = _amdahl_tasks(*amdahl)
    else:
        raise ValueError("either tasks or amdahl is required")

    run = _Run(
        tasks=workload,
        durations=[_microseconds(latency_task() * task.factor) for task in workload],
        agents=agents,
        has_lead=architecture == "lead_dynamic" and agents > 1,
        per_call=per_call,
        latency_idle=latency_idle or latency_task,
        error_rate=error_rate,
        conflict_probability=conflict_probability,
        rng=rng,
        owners=_deal_owners(workload, agents, deal) if architecture == "preassigned" else {},
    )
    run.play()

    return run.now / MICROSECONDS_PER_SECOND, run.call_count
