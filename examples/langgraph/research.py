"""Runs a LangGraph workflow against a mock model, writes its spans to a file, and prints its time and tokens.

A planner picks topics. A researcher makes a query, searches and takes notes for each. A writer drafts a report, a fact
checker and an editor read it side by side, and a publisher applies their remarks.
"""

import argparse
import asyncio
import json
import operator
import os
import time
from collections.abc import Awaitable, Callable
from typing import Annotated, Any, TypedDict

from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.graph import START, StateGraph
from langgraph.types import Send
from mock_model import MockModel
from openinference.instrumentation.langchain import LangChainInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, ConsoleSpanExporter


class State(TypedDict):
    topic: int
    texts: Annotated[list[str], operator.add]


Update = dict[str, list[str]]


def build(options: argparse.Namespace, url: str) -> Any:
    usual, research = (
        ChatOpenAI(model=name, base_url=url, api_key=lambda: "none", use_responses_api=False)
        for name in ("gpt-6-sol", options.research_model)
    )

    async def ask(model: Any, instruction: str, texts: list[str]) -> str:
        return str((await model.ainvoke([("system", instruction), ("user", " ".join(texts))])).content)

    async def search(query: str) -> str:
        """Searches the web."""
        await asyncio.sleep(0.5 / options.speed)
        return " ".join(["result"] * 200)

    async def researcher(state: State) -> Update:
        query = await ask(research, f"Write a query on topic {state['topic']}.", state["texts"])
        results = await tool(search).ainvoke(query)
        return {"texts": [await ask(research, f"Take notes on topic {state['topic']}.", [*state["texts"], results])]}

    def node(role: str) -> Callable[[State], Awaitable[Update]]:
        async def run(state: State) -> Update:
            return {"texts": [await ask(usual, f"You are the {role}.", state["texts"])]}

        return run

    def fan_out(state: State) -> list[Any]:
        return [Send("researcher", {**state, "topic": topic}) for topic in range(options.topics)]

    graph: Any = StateGraph(State).add_node("researcher", researcher)
    for role in ("planner", "writer", "fact_checker", "editor", "publisher"):
        graph.add_node(role, node(role))
    graph.add_edge(START, "planner").add_conditional_edges("planner", fan_out).add_edge("researcher", "writer")
    graph.add_edge("writer", "fact_checker").add_edge("writer", "editor")
    return graph.add_edge(["fact_checker", "editor"], "publisher").compile()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("spans", type=argparse.FileType("w"), help="file for the spans")
    parser.add_argument("--concurrency", type=int, default=2)
    parser.add_argument("--topics", type=int, default=8)
    parser.add_argument("--research-model", default="gpt-6-sol")
    parser.add_argument("--speed", type=float, default=1, help="makes the model and the search faster by this factor")
    options = parser.parse_args()
    os.environ.update(LANGSMITH_TRACING="false", LANGCHAIN_TRACING_V2="false", no_proxy="127.0.0.1")

    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(ConsoleSpanExporter(out=options.spans)))
    LangChainInstrumentor().instrument(tracer_provider=provider)

    model = MockModel(options.speed)
    workflow = build(options, model.url)
    start = time.monotonic()
    asyncio.run(workflow.ainvoke({"texts": ["Report on heat pumps."]}, {"max_concurrency": options.concurrency}))
    seconds = round(time.monotonic() - start, 2)
    provider.shutdown()
    read, written = (sum(usage[key] for usage in model.served) for key in ("prompt_tokens", "completion_tokens"))
    print(json.dumps({"seconds": seconds, "calls": len(model.served), "input_tokens": read, "output_tokens": written}))


if __name__ == "__main__":
    main()
