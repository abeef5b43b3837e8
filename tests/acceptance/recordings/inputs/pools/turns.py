"""A plain loop over independent items. Turn 1 runs in a child task, and turn 2 in the main one."""

import asyncio

from provider import ask

ITEMS = 8


async def turn(*texts: str) -> str:
    reply: str = ask(*texts)
    return reply


async def main() -> None:
    for item in range(ITEMS):
        first = await asyncio.create_task(turn(f"Look at item{item}"))
        await turn(f"Look at item{item}", first, "Go on")


asyncio.run(main())
