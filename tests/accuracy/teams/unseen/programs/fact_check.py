"""Checks the claims in five articles; SIZE is the number of requests allowed at once."""

import asyncio
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from client import TEXT, ask, ask_json, embed

SIZE = int(sys.argv[1])
TOPICS = ["river quality", "school meals", "rent levels", "bus delays", "library visits"]
CLAIMS = {"claims": {"type": "array", "items": TEXT, "minItems": 2, "maxItems": 4}}
RULING = {"ruling": {"type": "string", "enum": ["supported", "unclear", "false"]}}

Index = list[tuple[str, list[float]]]
slots = asyncio.Semaphore(SIZE)


async def limited(function: Callable[..., Any], *arguments: Any) -> Any:
    async with slots:
        return await asyncio.to_thread(function, *arguments)


async def check(claim: str, index: Index) -> str:
    query = await limited(embed, claim)
    scores = [sum(a * b for a, b in zip(query, v, strict=True)) for _, v in index]
    evidence = f"Claim: {claim}\nSource: {index[scores.index(max(scores))][0]}"
    ruling = (await limited(ask_json, evidence, RULING))["ruling"]
    if ruling == "false":
        ruling += ". " + await limited(ask, f"{evidence}\n\nWrite a correction.")
    return f"{claim} Ruling: {ruling}"


async def review(topic: str, index: Index) -> str:
    article = f"The council says that its record on {topic} is the best in ten years."
    found = await limited(ask_json, f"List the checkable claims in:\n{article}", CLAIMS)
    rulings = await asyncio.gather(*(check(claim, index) for claim in found["claims"]))
    return str(await limited(ask, "Write a note to the author:\n" + "\n".join(rulings)))


async def main() -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(SIZE))
    sources = [f"The annual audit found little change in {topic}." for topic in TOPICS]
    vectors = await asyncio.gather(*(limited(embed, source) for source in sources))
    index = list(zip(sources, vectors, strict=True))
    notes = await asyncio.gather(*(review(topic, index) for topic in TOPICS))
    column = await limited(ask, "Draft a fact-check column:\n\n" + "\n\n".join(notes))
    print(await limited(ask, f"Copy-edit this column:\n{column}"))


if __name__ == "__main__":
    asyncio.run(main())
