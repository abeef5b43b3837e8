"""One application in each Python framework: a planner, two agents with a tool side by side, and a writer.

check.py starts it with the name of a framework. It writes spans.jsonl, and the time of each request to seconds.json.
"""

import asyncio
import json
import sys
import time
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import recorder
from mock_api import TOOL_RESULT

MODEL = "gpt-4.1"
REQUESTS = 3
Tools = list[Callable[[str], str]]
# Runs the agent with a name, a prompt and tools.
Ask = Callable[[str, str, Tools], Awaitable[None]]


def search(query: str) -> str:
    """Searches for offers."""
    return TOOL_RESULT


def with_langgraph() -> Ask:
    from langchain_openai import ChatOpenAI
    from langgraph.graph import START, MessagesState, StateGraph
    from langgraph.prebuilt import ToolNode, tools_condition

    model = ChatOpenAI(model=MODEL)

    async def ask(name: str, prompt: str, tools: Tools) -> None:
        async def call(state: Any) -> Any:
            return {"messages": [await model.bind_tools(tools).ainvoke(state["messages"])]}

        graph = StateGraph(MessagesState).add_node(name, call).add_node("tools", ToolNode(tools))
        graph.add_edge(START, name).add_conditional_edges(name, tools_condition).add_edge("tools", name)
        await graph.compile().ainvoke({"messages": [prompt]})

    return ask


def with_openai_agents() -> Ask:
    from agents import Agent, Runner, function_tool

    async def ask(name: str, prompt: str, tools: Tools) -> None:
        await Runner.run(Agent(name=name, model=MODEL, tools=[function_tool(tool) for tool in tools]), prompt)

    return ask


def with_openai_agents_chat() -> Ask:
    from agents import set_default_openai_api

    set_default_openai_api("chat_completions")
    return with_openai_agents()


def with_pydantic_ai() -> Ask:
    from pydantic_ai import Agent

    Agent.instrument_all()

    async def ask(name: str, prompt: str, tools: Tools) -> None:
        await Agent(f"openai:{MODEL}", name=name, tools=tools).run(prompt)

    return ask


def with_google_adk() -> Ask:
    from google.adk.agents import Agent
    from google.adk.runners import InMemoryRunner

    async def ask(name: str, prompt: str, tools: Tools) -> None:
        await InMemoryRunner(Agent(name=name, model="gemini-2.5-flash", tools=tools)).run_debug(prompt, quiet=True)

    return ask


def with_crewai() -> Ask:
    from crewai import Agent, Crew, Task
    from crewai.tools import tool

    async def ask(name: str, prompt: str, tools: Tools) -> None:
        agent = Agent(role=name, goal="Help.", backstory="None.", llm=MODEL, tools=[tool(it) for it in tools])
        task = Task(description=prompt, expected_output="Text.", agent=agent)
        await Crew(agents=[agent], tasks=[task], tracing=False).kickoff_async()

    return ask


def with_strands() -> Ask:
    from strands import Agent, tool
    from strands.models.openai import OpenAIModel

    async def ask(name: str, prompt: str, tools: Tools) -> None:
        agent = Agent(OpenAIModel(model_id=MODEL), name=name, tools=[tool(it) for it in tools], callback_handler=None)
        await agent.invoke_async(prompt)

    return ask


def with_client(complete: Callable[..., Awaitable[object]]) -> Ask:
    async def ask(name: str, prompt: str, tools: Tools) -> None:
        with recorder.step(name):
            for text in [prompt, *(prompt + tool("Lisbon") for tool in tools)]:
                await complete(model=MODEL, messages=[{"role": "user", "content": text}])

    return ask


def with_litellm() -> Ask:
    import litellm

    return with_client(litellm.acompletion)


def with_openai() -> Ask:
    from openai import AsyncOpenAI

    return with_client(AsyncOpenAI().chat.completions.create)


async def serve(ask: Ask, prompt: str) -> float:
    with recorder.request():
        start = time.monotonic()
        await ask("planner", prompt, [])
        await asyncio.gather(ask("flights", prompt, [search]), ask("hotels", prompt, [search]))
        await ask("writer", prompt, [])
        return time.monotonic() - start


def refuse_other_hosts(event: str, arguments: tuple[Any, ...]) -> None:
    """Stops a look-up or a connection that is not for the mock, and leaves a file that fails the check."""
    if event not in ("socket.getaddrinfo", "socket.connect"):
        return
    host = arguments[0] if event == "socket.getaddrinfo" else arguments[1][0]
    if host not in ("127.0.0.1", b"127.0.0.1"):
        Path("refused.txt").write_text(str(host))
        raise PermissionError(f"{host} is not the mock")


async def main(framework: str) -> None:
    sys.addaudithook(refuse_other_hosts)
    if framework.startswith("openai_agents"):
        import agents

        # Its own processor would upload the traces.
        agents.set_trace_processors([])
    recorder.record("spans.jsonl")
    ask = globals()[f"with_{framework}"]()
    seconds = [await serve(ask, f"Plan trip {number}.") for number in range(REQUESTS)]
    Path("seconds.json").write_text(json.dumps(seconds))


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
