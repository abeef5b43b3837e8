"""Runs a router, a writer with a critic, or a supervisor in LangGraph with a mock model, and writes the spans.

The folder `patterns` has a handwritten scenario for each. To see the prediction beside the recording:

    python patterns.py router spans.json
    brooks compare patterns/router.yaml spans.json
"""

import argparse
import asyncio
import operator
import os
import random
from typing import Annotated, Any, TypedDict

from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.graph import END, START, StateGraph
from mock_model import TOKENS_PER_WORD, MockModel
from openinference.instrumentation.langchain import LangChainInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, ConsoleSpanExporter

# Calls of several seconds keep the framework's own time small beside them.
MODEL_SPEED = 0.2
SEARCH_SECONDS = 3
SEARCH_TOKENS = 800
SECONDS_BETWEEN_REQUESTS = 1


class State(TypedDict):
    request: int
    rounds: Annotated[int, operator.add]
    texts: Annotated[list[str], operator.add]


def happens(probability: float, decision: str, state: State) -> bool:
    """Stands in for a decision of the model."""
    return random.Random(f"{decision} {state['request']} {state['rounds']}").random() < probability


def agent(model: Any, role: str, prompt_tokens: int, reads: int | None, *, ends_round: bool = False) -> Any:
    """Returns a node that reads its prompt and the last `reads` texts, or all of them."""
    prompt = " ".join([role] * (prompt_tokens // TOKENS_PER_WORD))

    async def run(state: State) -> dict[str, Any]:
        history = state["texts"] if reads is None else state["texts"][-reads:]
        reply = await model.ainvoke([("system", prompt), ("user", " ".join(history))])
        return {"texts": [str(reply.content)], "rounds": int(ends_round)}

    return run


async def search() -> str:
    """Searches the knowledge base."""
    await asyncio.sleep(SEARCH_SECONDS)
    return " ".join(["result"] * (SEARCH_TOKENS // TOKENS_PER_WORD))


SEARCH_TOOL = tool(search)


async def look_up(state: State) -> dict[str, Any]:
    return {"texts": [await SEARCH_TOOL.ainvoke({})]}


def router(model: Any) -> Any:
    graph: Any = StateGraph(State)
    graph.add_node("router", agent(model, "router", 400, 1))
    graph.add_node("faq", agent(model, "faq", 800, 1))
    graph.add_node("lookup", look_up)
    graph.add_node("expert", agent(model, "expert", 1600, 2))

    graph.add_edge(START, "router")
    graph.add_conditional_edges("router", lambda state: "faq" if happens(0.7, "route", state) else "lookup")
    graph.add_edge("lookup", "expert")
    return graph.compile()


def critic(model: Any) -> Any:
    def revise(state: State) -> str:
        return "writer" if state["rounds"] < 3 and happens(0.4, "revise", state) else END

    graph: Any = StateGraph(State)
    graph.add_node("writer", agent(model, "writer", 1200, 1))
    graph.add_node("critic", agent(model, "critic", 600, 1, ends_round=True))

    graph.add_edge(START, "writer")
    graph.add_edge("writer", "critic")
    graph.add_conditional_edges("critic", revise)
    return graph.compile()


def supervisor(model: Any) -> Any:
    def delegate(state: State) -> list[str]:
        return ["coder"] if happens(0.6, "delegate", state) else ["lookup", "analyst"]

    def go_on(state: State) -> str:
        return "supervisor" if state["rounds"] < 4 and happens(0.5, "go on", state) else "answer"

    graph: Any = StateGraph(State)
    graph.add_node("supervisor", agent(model, "supervisor", 600, None, ends_round=True))
    for role, prompt_tokens in (("coder", 1200), ("analyst", 1000), ("answer", 400)):
        graph.add_node(role, agent(model, role, prompt_tokens, None))
    graph.add_node("lookup", look_up)

    graph.add_edge(START, "supervisor")
    graph.add_conditional_edges("supervisor", delegate)
    graph.add_conditional_edges("coder", go_on)
    graph.add_conditional_edges("analyst", go_on)
    return graph.compile()


PATTERNS = {"router": router, "critic": critic, "supervisor": supervisor}


async def serve(application: Any, requests: int) -> None:
    running = []
    for request in range(requests):
        running.append(asyncio.create_task(application.ainvoke({"request": request, "rounds": 0, "texts": []})))
        await asyncio.sleep(SECONDS_BETWEEN_REQUESTS)
    await asyncio.gather(*running)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pattern", choices=PATTERNS)
    parser.add_argument("spans", type=argparse.FileType("w"), help="file for the spans")
    parser.add_argument("--requests", type=int, default=100)
    options = parser.parse_args()
    os.environ.update(LANGSMITH_TRACING="false", LANGCHAIN_TRACING_V2="false", no_proxy="127.0.0.1")

    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(ConsoleSpanExporter(out=options.spans)))
    LangChainInstrumentor().instrument(tracer_provider=provider)

    url = MockModel(MODEL_SPEED).url
    model = ChatOpenAI(model="gpt-6-sol", base_url=url, api_key=lambda: "none", use_responses_api=False)
    asyncio.run(serve(PATTERNS[options.pattern](model), options.requests))
    provider.shutdown()


if __name__ == "__main__":
    main()
