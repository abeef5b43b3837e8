"""The program of app.py in plain asyncio: the same calls and luck in a twentieth of the processor time."""

import asyncio
import random

import harness

BIG, MINI = "gpt-4.1", "gpt-4.1-mini"


async def serve(request: int, number: int) -> None:
    run, draws = harness.run, random.Random(f"1/{number}")
    kind = draws.choices(["faq", "research", "account"], [0.35, 0.35, 0.3])[0]
    width, turns, rounds = (
        draws.randint(2, 6),
        draws.choice([1, 1, 2, 2, 3, 4]),
        draws.choices([1, 2, 3], [0.55, 0.3, 0.15])[0],
    )
    broken, length, draft = kind == "account" and draws.random() < 0.15, draws.randint(20, 200), 0

    async def ask(model: str, role: str, read: int, write: int, key: int | str = 0) -> int:
        return (await run.call(run.model(role, request, model), role, request, key, read, write))[1]

    async def research(item: int) -> int:
        asked = await ask(MINI, "researcher", 300, 40, f"{item}a")
        await run.tool("web_search", request, item, 3)
        return await ask(MINI, "researcher", 1000 + asked, 200, f"{item}b")

    await ask(MINI, "router", 300 + length, 20)
    if kind == "faq":
        await run.tool("kb_search", request, 0, 1.25)
        draft = await ask(MINI, "faq_answer", 800 + length, 150)
    elif kind == "research":
        await ask(BIG, "planner", 500 + length, 100)
        tasks = [asyncio.ensure_future(research(item)) for item in range(run.vary(f"{request}/width", width, 0.1, 2))]
        try:
            notes = sum(await asyncio.gather(*tasks))
        finally:
            for task in tasks:
                task.cancel()  # as LangGraph does after an error
        for done in range(min(run.vary(f"{request}/rounds", rounds, 0.25), run.options.get("max:critic", 99))):
            draft = await ask(BIG, "writer", 500 + notes + draft, 350, done)
            await ask(BIG, "critic", 400 + draft, 90, done)
    else:
        for done in range(min(run.vary(f"{request}/turns", turns, 0.2) + 1, run.options.get("max:account_agent", 99))):
            if done:
                await run.tool("crm_lookup", request, done, 10, 0.02, broken)
            draft = await ask(BIG, "account_agent", 800 + length, 60, done)
            length += draft + 300
    await ask(MINI, "policy_check", 400 + draft, 120)
    await ask(MINI, "tagger", 200 + draft, 120)
