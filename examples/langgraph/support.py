"""Sends tickets to a LangGraph support desk with a mock model, and writes the spans of all requests to a file.

A router sends each ticket down one of three branches: an answer from the FAQ, a look at the order in a slow database,
or research with a writer and a critic who take turns. A tagger closes the ticket. Some lookups of orders time out.
"""

import argparse
import asyncio
import operator
import os
import random
from typing import Annotated, Any, TypedDict

from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.graph import START, StateGraph
from langgraph.types import Send
from mock_model import MockModel
from openinference.instrumentation.langchain import LangChainInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, ConsoleSpanExporter

BRANCHES = ("faq", "researcher", "orders", "researcher", "faq")
UNKNOWN_ORDERS = (12, 27)


class State(TypedDict, total=False):
    ticket: int
    source: int
    rounds: int
    texts: Annotated[list[str], operator.add]


def build(options: argparse.Namespace, url: str) -> Any:
    large, small = (
        ChatOpenAI(model=name, base_url=url, api_key=lambda: "none", use_responses_api=False)
        for name in ("gpt-6-sol", "gpt-6-luna")
    )

    def luck(*key: object) -> random.Random:
        return random.Random(f"{options.seed} {key}")

    async def ask(model: Any, role: str, state: State, *more: str) -> State:
        subject = f"Ticket {state['ticket']}, source {state.get('source', 0)}."
        prompt = [("system", f"You are the {role}."), ("user", " ".join([subject, *state["texts"], *more]))]
        return {"texts": [str((await model.ainvoke(prompt)).content)]}

    async def search(ticket: int, source: int) -> str:
        """Searches the knowledge base."""
        await asyncio.sleep(0.6 * luck(ticket, source).lognormvariate(0, 0.3) / options.speed)
        return " ".join(["result"] * 150)

    async def order_lookup(ticket: int) -> str:
        """Reads an order from the database."""
        await asyncio.sleep(4 * luck(ticket).lognormvariate(0, 0.3) / options.speed)
        if ticket in UNKNOWN_ORDERS:
            raise TimeoutError("the order database did not answer")
        return " ".join(["order"] * 60)

    async def faq(state: State) -> State:
        return await ask(
            small, "help desk", state, await tool(search).ainvoke({"ticket": state["ticket"], "source": 0})
        )

    async def orders(state: State) -> State:
        return await ask(large, "order desk", state, await tool(order_lookup).ainvoke({"ticket": state["ticket"]}))

    async def researcher(state: State) -> State:
        found = await tool(search).ainvoke({"ticket": state["ticket"], "source": state["source"]})
        return await ask(small, "researcher", state, found)

    async def critic(state: State) -> State:
        return {**await ask(large, "critic", state), "rounds": state.get("rounds", 0) + 1}

    def route(state: State) -> Any:
        branch = BRANCHES[state["ticket"] % len(BRANCHES)]
        sources = range(2 + state["ticket"] % 3)
        return [Send(branch, {**state, "source": source}) for source in sources] if branch == "researcher" else branch

    closing = "fact_check" if options.fact_check else "tagger"

    def revise(state: State) -> str:
        rounds = 1 + state["ticket"] % 4 // 2 + (luck(state["ticket"], "critic").random() < 0.2)
        return "writer" if state["rounds"] < rounds else closing

    def node(model: Any, role: str) -> Any:
        async def run(state: State) -> State:
            return await ask(model, role, state)

        return run

    graph: Any = StateGraph(State).add_node(faq).add_node(orders).add_node(researcher).add_node(critic)
    for model, role in ((small, "router"), (large, "writer"), (small, "tagger")):
        graph.add_node(role, node(model, role))
    if options.fact_check:
        graph.add_node("fact_check", node(large, "fact_check")).add_edge("fact_check", "tagger")
    graph.add_edge(START, "router").add_conditional_edges("router", route).add_conditional_edges("critic", revise)
    graph.add_edge("researcher", "writer").add_edge("writer", "critic")
    return graph.add_edge("faq", closing).add_edge("orders", closing).compile()


async def serve(desk: Any, tickets: int) -> int:
    """Sends the tickets one after another, and returns how many failed."""
    failed = 0
    for ticket in range(tickets):
        try:
            await desk.ainvoke({"ticket": ticket, "texts": []})
        except TimeoutError:
            failed += 1
    return failed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("spans", type=argparse.FileType("w"), help="file for the spans")
    parser.add_argument("--tickets", type=int, default=40)
    parser.add_argument("--seed", type=int, default=1, help="changes the lengths and times of replies")
    parser.add_argument("--fact-check", action="store_true", help="adds a model call before the tagger")
    parser.add_argument("--speed", type=float, default=1, help="makes the model and the tools faster by this factor")
    options = parser.parse_args()
    os.environ.update(LANGSMITH_TRACING="false", LANGCHAIN_TRACING_V2="false", no_proxy="127.0.0.1")

    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(ConsoleSpanExporter(out=options.spans)))
    LangChainInstrumentor().instrument(tracer_provider=provider)

    failed = asyncio.run(serve(build(options, MockModel(options.speed, options.seed).url), options.tickets))
    provider.shutdown()
    print(f"{options.tickets} requests, {failed} failed")


if __name__ == "__main__":
    main()
