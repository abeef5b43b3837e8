"""Small asyncio programs that log their calls. They sleep on a virtual clock."""

import asyncio
import csv
import io
import random
import selectors
from collections.abc import Awaitable, Callable, Iterable
from typing import Any

ITEM_COLUMNS = ["task", "task_id", "doc_id", "sku", "ticket", "review_id", "filename", "question_id", "product"]


class Clock(selectors.SelectSelector):
    now = 0.0

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        self.now += timeout or 0
        return []


class Job:
    """One run. The seed fixes the items and the columns; each repeat has its own noise."""

    def __init__(self, seed: str, size: int, repeat: int = 0, column: str = "", count: int = 0) -> None:
        fixed = random.Random(seed)
        self.size, self.noise, self.clock = size, random.Random(f"{seed}/{size}/{repeat}"), Clock()
        self.column, self.items = column or fixed.choice(ITEM_COLUMNS), range(count or fixed.randint(70, 130))
        self.prompts = [int(fixed.lognormvariate(6.5, 0.5)) for _ in range(1000)]
        self.replies = [int(min(450, fixed.lognormvariate(5, 0.45))) for _ in range(1000)]
        self.gaps = [fixed.expovariate(1) for _ in range(1000)]
        self.rows: list[dict[str, Any]] = []
        self.running = 0

    async def call(self, index: int, prompt: int = 0, status: int = 200, **labels: object) -> int:
        await asyncio.sleep(self.noise.uniform(0.001, 0.004))
        start, ok = self.clock.now, status == 200
        await asyncio.sleep((0.5 + self.replies[index] / 60) * self.noise.lognormvariate(0, 0.04) if ok else 0.05)
        times = {"start": f"{1790000000 + start:.3f}", "duration_s": f"{self.clock.now - start:.3f}"}
        usage = {"input_tokens": ok * (prompt or self.prompts[index]), "output_tokens": ok * self.replies[index]}
        self.rows.append(times | labels | {"model": "gpt-4o-mini"} | usage | {"status": status})
        return self.replies[index]

    def label(self, item: str) -> dict[str, Any]:
        return {self.column: item}

    async def item(self, index: int, part: int = 0, **more: Any) -> int:
        return await self.call(index + 300 * part, **self.label(f"d{index}"), **more)

    async def each(self, work: Callable[[int], Awaitable[object]], items: Iterable[int] = ()) -> None:
        slots = asyncio.Semaphore(self.size)

        async def one(index: int) -> None:
            async with slots:
                await work(index)

        await asyncio.gather(*map(one, items or self.items))

    def run(self, program: Callable[["Job"], Awaitable[None]]) -> float:
        """Returns the time from the first start to the last end."""
        loop = asyncio.SelectorEventLoop(self.clock)
        loop.time = lambda: self.clock.now  # type: ignore[method-assign]
        loop.run_until_complete(program(self))
        loop.close()
        return max(float(r["start"]) + float(r["duration_s"]) for r in self.rows) - min(
            float(r["start"]) for r in self.rows
        )

    def log(self) -> str:
        writer = csv.DictWriter(text := io.StringIO(), self.rows[0], lineterminator="\n")
        writer.writeheader()
        writer.writerows(self.rows)
        return text.getvalue()


async def plain(job: Job) -> None:
    await job.each(job.item)


async def numbered(job: Job) -> None:
    await job.each(lambda index: job.call(index, idx=index))


async def unlabelled(job: Job) -> None:
    await job.each(job.call)


async def requests(job: Job) -> None:
    async def one(index: int) -> None:
        await job.call(index, request_id=f"r{index}", agent="router")
        await job.call(index + 300, request_id=f"r{index}", agent="writer")

    await job.each(one)


async def planned(job: Job) -> None:
    job.replies[998:] = 900, 1200
    await job.call(998, **job.label("plan"))
    await job.each(job.item)
    await job.call(999, **job.label("report"))


async def own_work(job: Job) -> None:
    async def one(index: int) -> None:
        await job.item(index)
        await asyncio.sleep(job.noise.uniform(2, 2.6))

    await job.each(one)


async def per_call(job: Job) -> None:
    slots = asyncio.Semaphore(job.size)

    async def one(index: int) -> None:
        for part, step in enumerate(("answer", "grade")):
            async with slots:
                await job.item(index, part, step=step)

    await asyncio.gather(*map(one, job.items))


async def batches(job: Job) -> None:
    for at in job.items[:: job.size]:
        await asyncio.gather(*map(job.item, job.items[at : at + job.size]))


async def pipeline(job: Job) -> None:
    job.replies[300:] = [2 * reply for reply in job.replies[300:]]
    stations = {name: asyncio.Semaphore(job.size // 2) for name in ("extract", "write")}

    async def one(index: int) -> None:
        for part, (name, slots) in enumerate(stations.items()):
            async with slots:
                await job.item(index, part, stage=name)

    await asyncio.gather(*map(one, job.items))


async def capped(job: Job) -> None:
    async def one(index: int) -> None:
        while job.running >= 5:
            await job.item(index, status=429)
            await asyncio.sleep(job.noise.uniform(0.5, 1.5))
        job.running += 1
        await job.item(index)
        job.running -= 1

    await job.each(one)


async def agent_loop(job: Job) -> None:
    """Each step has an id of its own, and sends the history."""
    history = 900
    for index in job.items:
        history += await job.item(index, prompt=history) + job.prompts[index]


async def rewriting(job: Job) -> None:
    """Each call is sent the reply before it, so prompts do not grow."""
    reply = 150
    for index in job.items:
        reply = await job.item(index, prompt=400 + reply)


async def steps(job: Job) -> None:
    """A chain whose tokens do not show it."""
    for index in job.items:
        await job.call(index, step=index)


async def agents(job: Job) -> None:
    """Four agent loops, logged with one counter."""
    counter = iter(range(1000))

    async def one(_: int) -> None:
        history = 900
        for _ in range(20):
            index = next(counter)
            history += await job.call(index, history, idx=index) + 80

    await job.each(one, range(4))


async def books(job: Job) -> None:
    """Four books, each translated in order."""

    async def one(book: int) -> None:
        for index in range(20 * book, 20 * book + 20):
            await job.call(index, book=f"b{book}", passage=f"p{index}")

    await job.each(one, range(4))


async def debate(job: Job) -> None:
    for turn in range(10):
        await job.each(
            lambda index: job.call(index, 500 + 600 * (index // 4), idx=index), range(4 * turn, 4 * turn + 4)
        )


async def chat(job: Job) -> None:
    for index in job.items:
        await job.call(index, exchange=index)
        await asyncio.sleep(1 + 4 * job.gaps[index])


async def serve(job: Job, gaps: list[float]) -> None:
    slots = asyncio.Semaphore(job.size)

    async def one(index: int) -> None:
        await asyncio.sleep(sum(gaps[:index]))
        async with slots:
            await job.item(index)

    await asyncio.gather(*map(one, job.items))


async def arrivals(job: Job) -> None:
    await serve(job, [0.6 * gap for gap in job.gaps])


async def inbox(job: Job) -> None:
    await serve(job, [5 * gap for gap in job.gaps])


async def timer(job: Job) -> None:
    await serve(job, [8.0] * 1000)


async def paced(job: Job) -> None:
    await serve(job, [0.5] * 1000)


# A program, the sizes at which it may be logged, and what its log allows (see README.md).
PROGRAMS = [
    *((program, (1,), "pool") for program in (plain, planned, own_work)),
    *((program, (4, 6, 8), "pool") for program in (plain, numbered, planned, own_work, per_call, batches, pipeline)),
    (capped, (10, 12), "pool"),
    *((program, sizes, "open") for program in (unlabelled, requests) for sizes in ((1,), (4, 6))),
    (numbered, (1,), "open"),
    *((program, (1,), "flat") for program in (agent_loop, rewriting, steps, chat, inbox, timer)),
    *((program, (4,), "flat") for program in (agents, books, debate)),
    *((program, (64,), "flat") for program in (arrivals, paced)),
]
