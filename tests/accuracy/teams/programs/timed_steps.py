"""Outline, draft and polish listings with timeouts; SIZE is listings in progress."""

import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor

from client import ask

SIZE = int(sys.argv[1])
STEPS = ["Outline a listing for this flat.", "Write the listing.", "Polish the listing."]
FLATS = [f"Flat {n}: {n % 4 + 1} rooms on floor {n % 6}." for n in range(15)]


async def process(text: str, slots: asyncio.Semaphore) -> str:
    async with slots:
        for step in STEPS:
            text = await asyncio.wait_for(asyncio.to_thread(ask, text, step), timeout=30)
        return text


async def main() -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(64))
    slots = asyncio.Semaphore(SIZE)
    listings = await asyncio.gather(*(process(flat, slots) for flat in FLATS))
    print("\n\n".join(listings))


asyncio.run(main())
