"""Records 50 requests of the LangGraph map-reduce that arrive at random. Argument: SEEDS

They run without a limit, and at two loads under a limit of 300 calls a minute with a burst of 10. Each load and seed
has its own process.
"""

import asyncio
import functools
import json
import os
import random
import sys
import time
import uuid

import fw_langgraph as lg
import openai
from common import (
    OUT,
    exporter,
    save,
    url,
)

lg.ChatOpenAI = functools.partial(
    lg.ChatOpenAI, http_client=openai.DefaultHttpxClient(), http_async_client=openai.DefaultAsyncHttpxClient()
)
lg.mapreduce(url("warm", 0), 8)
REQUESTS = 50


async def load(name: str, rate: float, seed: int, opts: str) -> None:
    await lg.mapreduce(url("warm." + uuid.uuid4().hex, 0), 8)()
    tag = f"many3.{name}.{seed}"
    rng = random.Random(seed)
    programs = [lg.mapreduce(url(f"{tag}.{i}", 1000 * seed + i, f"{opts},group={tag}"), 8) for i in range(REQUESTS)]
    exporter.clear()
    rows = []

    async def send(i: int, at: float) -> None:
        await asyncio.sleep(at)
        start = time.time()
        ok = True
        try:
            await asyncio.wait_for(programs[i](), 100)
        except Exception:
            ok = False
        rows.append(
            dict(
                run=f"{tag}.{i}",
                name=name,
                rate=rate,
                seed=seed,
                opts=opts,
                start=start,
                seconds=time.time() - start,
                ok=ok,
            )
        )

    at, requests = 0.0, []
    for i in range(REQUESTS):
        requests.append(send(i, at))
        at += rng.expovariate(rate)
    await asyncio.gather(*requests)
    (OUT / "many").mkdir(exist_ok=True)
    with open(OUT / "many" / "requests.jsonl", "a") as f:
        f.write("".join(json.dumps(r) + "\n" for r in rows))
    if seed == 1:
        save(exporter.get_finished_spans(), OUT / "many" / f"{name}-s{seed}")


pids = []
for seed in map(int, sys.argv[1].split(",")):
    for name, rate, opts in (
        ("free-0.35", 0.35, "-"),
        ("limit-0.35", 0.35, "rps=5,burst=10"),
        ("limit-0.6", 0.6, "rps=5,burst=10"),
    ):
        if seed > 1 and opts == "-":
            continue
        pid = os.fork()
        if not pid:
            if seed > 1:
                lg.Instrumentor().uninstrument()  # only seed 1 is traced
            import signal

            signal.alarm(260)
            asyncio.run(load(name, rate, seed, opts))
            os._exit(0)
        pids.append(pid)
for p in pids:
    os.waitpid(p, 0)
print("done")
