"""The marks that tell the separate jobs of a program from a chain of calls."""

from __future__ import annotations

from collections import Counter

import pytest
from recording import Recorder, Result

THREADS = """
    import queue, threading, requests
    items = queue.Queue()
    for number in range(12):
        items.put(number)
    def work():
        for _ in range(4):
            {take}
            requests.post(CHAT, json=body("m"))
    for _ in range(3):
        threading.Thread(target=work).start()
"""
TASKS = """
    import asyncio, httpx
    async def work(client, items):
        for _ in range(4):
            {take}
            await client.post(CHAT, json=body("m"))
    async def main():
        items = asyncio.Queue()
        for number in range(12):
            items.put_nowait(number)
        async with httpx.AsyncClient() as client:
            await asyncio.gather(*(work(client, items) for _ in range(3)))
    asyncio.run(main())
"""
PROCESSES = """
    import concurrent.futures, multiprocessing
    if __name__ == "__main__":
        with {pool} as pool:
            list(pool.map(ask, ["m"] * 12, chunksize={chunk}))
"""


def job_sizes(result: Result) -> list[int]:
    return sorted(Counter(row["job"] for row in result.rows).values())


@pytest.mark.parametrize(
    ("source", "sizes"),
    [
        (THREADS.format(take="pass"), [4] * 3),
        (THREADS.format(take="items.get_nowait()"), [1] * 12),
        (TASKS.format(take="pass"), [4] * 3),
        (TASKS.format(take="await items.get()"), [1] * 12),
        (PROCESSES.format(pool="multiprocessing.Pool(2)", chunk=3), [1] * 12),
        (PROCESSES.format(pool="concurrent.futures.ProcessPoolExecutor(2)", chunk=1), [1] * 12),
    ],
    ids=["threads", "queue", "tasks", "asyncio-queue", "process-pool", "process-executor"],
)
def test_items_of_queues_and_pools_are_separate_jobs(recorder: Recorder, source: str, sizes: list[int]) -> None:
    assert job_sizes(recorder.run_cleanly(recorder.python(source))) == sizes


def test_node_calls_that_await_each_other_share_a_job(recorder: Recorder) -> None:
    source = """
        import OpenAI from "openai";
        const chat = new OpenAI().chat.completions;
        await Promise.all([1, 2, 3].map(async () => {
          for (let step = 0; step < 4; step++) await chat.create(body("m"));
        }));
    """
    sizes = job_sizes(recorder.run_cleanly(recorder.node(source)))

    assert (len(sizes), sum(sizes)) == (3, 12)


def test_node_calls_that_wait_for_a_semaphore_are_separate_jobs(recorder: Recorder) -> None:
    source = """
        const waiting = [];
        await Promise.all(Array.from({ length: 20 }, async (_, item) => {
          if (item >= 2) await new Promise((resume) => waiting.push(resume));
          await (await fetch(CHAT, post("m"))).json();
          waiting.shift()?.();
        }));
    """
    # The first two items that wait cannot be told from the next steps of the two that ran.
    assert len(job_sizes(recorder.run_cleanly(recorder.node(source)))) == 18
