"""Records workflows in LangGraph. Arguments: SEEDS [REGEX OF SHAPES]"""

import operator
import os
from typing import Annotated, Any, TypedDict

from common import MODEL, Ask, Program, changes, main, prompt, provider

# The framework is imported after `common` has switched its telemetry off.
# isort: split
from langchain_openai import ChatOpenAI
from langgraph.graph import END, START, StateGraph
from langgraph.types import Command, Send

# many.py uses these.
__all__ = ["ChatOpenAI", "Instrumentor", "mapreduce"]

INSTR = os.environ.get("INSTR", "oi")
if INSTR == "oi":
    from openinference.instrumentation.langchain import LangChainInstrumentor as Instrumentor

    PACKAGE = "openinference-instrumentation-langchain"
else:
    from opentelemetry.instrumentation.langchain import LangchainInstrumentor as Instrumentor

    PACKAGE = "opentelemetry-instrumentation-langchain"
Instrumentor().instrument(tracer_provider=provider)


class State(TypedDict):
    log: Annotated[list[str], operator.add]


def asker(base_url: str) -> Ask:
    llm = ChatOpenAI(model=MODEL, base_url=base_url, max_retries=8, use_responses_api=False)

    async def ask(role: str, texts: list[str], item: int | None = None) -> Any:
        return (await llm.ainvoke([("system", prompt(role, item))] + [("user", t) for t in texts])).content

    return ask


def node(ask: Ask, role: str) -> Any:
    async def f(state: dict[str, Any]) -> Any:
        return {"log": [await ask(role, state["log"])]}

    return f


def runner(graph: Any, concurrency: int | None = None) -> Program:
    app = graph.compile()

    async def go() -> None:
        await app.ainvoke(
            {"log": ["go"]},
            {"max_concurrency": concurrency, "recursion_limit": 60} if concurrency else {"recursion_limit": 60},
        )

    return go


def mapreduce(base_url: str, concurrency: int, items: int = 8) -> Program:
    ask = asker(base_url)
    graph = StateGraph(State)

    async def worker(state: dict[str, Any]) -> Any:
        return {"log": [await ask("worker", state["log"], state["i"])]}

    graph.add_node("planner", node(ask, "planner"))
    graph.add_node("worker", worker)
    graph.add_node("synth", node(ask, "synth"))
    graph.add_edge(START, "planner")
    graph.add_conditional_edges(
        "planner", lambda state: [Send("worker", {"i": i, "log": state["log"]}) for i in range(items)]
    )
    graph.add_edge("worker", "synth")
    graph.add_edge("synth", END)
    return runner(graph, concurrency)


def pipeline(base_url: str, concurrency: int, items: int = 4) -> Program:
    ask = asker(base_url)

    class ItemState(TypedDict):
        i: int
        t: str

    sub = StateGraph(ItemState)
    prev = START
    for role in ("extract", "draft", "check"):

        async def f(state: dict[str, Any], role: str = role) -> Any:
            return {"t": await ask(role, [state["t"]], state["i"])}

        sub.add_node(role, f)
        sub.add_edge(prev, role)
        prev = role
    sub = sub.compile()

    async def item(state: dict[str, Any]) -> Any:
        return {"log": [(await sub.ainvoke(state))["t"]]}

    graph = StateGraph(State)
    graph.add_node("item", item)
    graph.add_conditional_edges(START, lambda state: [Send("item", {"i": i, "t": "go"}) for i in range(items)])
    return runner(graph, concurrency)


def supervisor(base_url: str, n: int) -> Program:
    ask = asker(base_url)
    graph = StateGraph(State)

    async def sup(state: dict[str, Any]) -> Any:
        k = len(state["log"]) // 2
        return Command(update={"log": [await ask("supervisor", state["log"])]}, goto=f"spec{k % n}" if k < 4 else END)

    graph.add_node("supervisor", sup)
    graph.add_edge(START, "supervisor")
    for i in range(n):
        graph.add_node(f"spec{i}", node(ask, f"spec{i}"))
        graph.add_edge(f"spec{i}", "supervisor")
    return runner(graph)


def ring(names: list[str], turns: int) -> Any:
    def build(base_url: str) -> Program:
        ask = asker(base_url)
        graph = StateGraph(State)
        for a in names:
            graph.add_node(a, node(ask, a))
        graph.add_edge(START, names[0])
        for a, b in zip(names, names[1:] + names[:1], strict=True):
            graph.add_conditional_edges(a, lambda state, b=b: b if len(state["log"]) <= turns else END)
        return runner(graph)

    return build


def debate(base_url: str, n: int) -> Program:
    ask = asker(base_url)
    graph = StateGraph(State)
    names = [f"member{i}" for i in range(n)]
    graph.add_node("gather", lambda state: {})
    graph.add_node("judge", node(ask, "judge"))
    for a in names:
        graph.add_node(a, node(ask, a))
        graph.add_edge(START, a)
        graph.add_edge(a, "gather")
    graph.add_conditional_edges("gather", lambda state: names if len(state["log"]) <= 2 * n else "judge")
    return runner(graph)


SHAPES = {
    "mapreduce": (mapreduce, [1, 2, 4, 8]),
    "pipeline": (pipeline, [1, 2, 4]),
    "supervisor": (supervisor, [2, 4]),
    "groupchat": (lambda base_url, n: ring([f"member{i}" for i in range(n)], 2 * n)(base_url), [2, 4, 8]),
    "debate": (debate, [2, 4, 8]),
    "critic": (lambda base_url, n: ring(["writer", "critic"], 6)(base_url), [2]),
    "mapreduce_500s": (mapreduce, [8], "err=0.25"),
    "mapreduce_cap2": (mapreduce, [2, 8], "cap=2"),
    **changes(mapreduce, pipeline),
}
if __name__ == "__main__":
    main("langgraph-" + INSTR, ["langgraph", PACKAGE], SHAPES)
