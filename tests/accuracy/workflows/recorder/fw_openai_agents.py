"""Records workflows in the OpenAI Agents SDK. Arguments: SEEDS [REGEX OF SHAPES]"""

import asyncio
from collections.abc import Callable, Sequence
from typing import Any

from common import MODEL, Program, main, prompt, provider

# The framework is imported after `common` has switched its telemetry off.
# isort: split
import agents
from agents import Agent, OpenAIChatCompletionsModel, Runner, function_tool
from openai import AsyncOpenAI
from openinference.instrumentation.openai_agents import OpenAIAgentsInstrumentor

agents.set_trace_processors([])  # removes the default exporter

OpenAIAgentsInstrumentor().instrument(tracer_provider=provider)


def maker(base_url: str) -> Callable[..., Agent]:
    model = OpenAIChatCompletionsModel(MODEL, AsyncOpenAI(base_url=base_url, max_retries=8))
    return lambda role, item=None, **options: Agent(name=role, instructions=prompt(role, item), model=model, **options)


async def ask(agent: Any, text: str) -> Any:
    return (await Runner.run(agent, text, max_turns=30)).final_output


@function_tool  # type: ignore[untyped-decorator]
async def search(q: str) -> str:
    "Search."
    await asyncio.sleep(0.2)
    return " ".join(["hit"] * 30)


def mapreduce(base_url: str, concurrency: int, tools: Sequence[Any] = ()) -> Program:
    make_agent = maker(base_url)
    slots = asyncio.Semaphore(concurrency)

    async def work(i: int, plan: str) -> Any:
        async with slots:
            return await ask(make_agent("worker", i, tools=list(tools)), plan)

    async def go() -> None:
        with agents.trace("mapreduce"):
            plan = await ask(make_agent("planner"), "go")
            await ask(make_agent("synth"), " ".join(await asyncio.gather(*[work(i, plan) for i in range(8)])))

    return go


def pipeline(base_url: str, concurrency: int) -> Program:
    make_agent = maker(base_url)
    slots = asyncio.Semaphore(concurrency)

    async def work(i: int, text: str = "go") -> None:
        async with slots:
            for role in ("extract", "draft", "check"):
                text = await ask(make_agent(role, i), text)

    async def go() -> None:
        with agents.trace("pipeline"):
            await asyncio.gather(*map(work, range(4)))

    return go


def supervisor(base_url: str, n: int) -> Program:
    make_agent = maker(base_url)
    sup = make_agent("supervisor")
    sup.handoffs = [make_agent(f"spec{i}", handoffs=[sup]) for i in range(n)]

    async def go() -> None:
        await ask(sup, "go")

    return go


def critic(base_url: str, n: int) -> Program:
    make_agent = maker(base_url)
    writer, reviewer = make_agent("writer"), make_agent("critic")

    async def go(history: str = "go") -> None:
        with agents.trace("critic"):
            for agent in [writer, reviewer] * 3:
                history += " " + await ask(agent, history)

    return go


main(
    "openai-agents",
    ["openai-agents", "openinference-instrumentation-openai-agents"],
    {
        "mapreduce": (mapreduce, [1, 2, 4, 8]),
        "mapreduce_tools": (lambda base_url, concurrency: mapreduce(base_url, concurrency, [search]), [1, 2, 4, 8]),
        "pipeline": (pipeline, [1, 2, 4]),
        "supervisor": (supervisor, [2, 4]),
        "critic": (critic, [2]),
    },
)
