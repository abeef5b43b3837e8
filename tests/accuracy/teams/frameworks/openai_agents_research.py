"""OpenAI Agents SDK: researchers use a tool, and a writer merges their notes. SIZE is the number of researchers."""

import asyncio

from agents import Agent, Runner, function_tool, set_default_openai_api, set_tracing_disabled
from options import EXTRA_ROUNDS, GUIDELINES, LOCK, MODEL, SIZE

ROUNDS = 2 + EXTRA_ROUNDS
set_default_openai_api("chat_completions")
set_tracing_disabled(True)


def search(query: str) -> str:
    """Searches the news archive."""
    return "\n".join(f"Article {number} discusses {query}" for number in range(5))


researcher = Agent(
    name="researcher", model=MODEL, instructions=f"Make 1 tool calls. {GUIDELINES}", tools=[function_tool(search)]
)
writer = Agent(name="writer", model=MODEL, instructions=f"Merge the notes into a report. {GUIDELINES}")


async def research(region: int, report: str) -> str:
    async with LOCK:
        result = await Runner.run(researcher, f"Study heat pumps in region {region}.\n{report}")
    return str(result.final_output)


async def main() -> None:
    report = ""
    for _ in range(ROUNDS):
        notes = await asyncio.gather(*(research(region, report) for region in range(SIZE)))
        report = (await Runner.run(writer, "\n\n".join(notes))).final_output
    print(report)


asyncio.run(main())
