"""A support desk in LangGraph, traced by OpenInference.

router -> faq: kb_search, faq_answer | research: planner, 2-6 x researcher (web_search), writer <-> critic
        | account: account_agent <-> crm_lookup; then policy_check -> tagger.

Token counts stand in for the texts.
"""

import contextvars
import functools
import operator
import os
import random
from typing import Annotated, Any, TypedDict

import harness
import langchain_core.tracers.core
import langchain_core.tracers.langchain
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.tools import tool
from langgraph.graph import START, StateGraph
from langgraph.types import Send

os.environ.update(LANGSMITH_TRACING="false", LANGCHAIN_TRACING_V2="false")

BIG, MINI = "gpt-4.1", "gpt-4.1-mini"
TOPICS = "invoice refund login export password shipping upgrade outage quota warranty".split()


class MockChat(BaseChatModel):  # type: ignore[misc]
    model_name: str
    _llm_type = property(lambda self: "mock")

    def _generate(self, *args: Any, **kwargs: Any) -> None:
        raise NotImplementedError

    async def _agenerate(self, messages: Any, stop: Any = None, run_manager: Any = None, **kwargs: Any) -> ChatResult:
        role, request, key, read, write = messages[0].content.split()
        read, write = await harness.run.call(self.model_name, role, int(request), key, int(read), int(write))
        usage = dict(prompt_tokens=read, completion_tokens=write, total_tokens=read + write)
        return ChatResult(
            generations=[ChatGeneration(message=AIMessage(str(write)))],
            llm_output=dict(token_usage=usage, model_name=self.model_name),
        )


CHATS = {name: MockChat(model_name=name) for name in (BIG, MINI)}
CURRENT: contextvars.ContextVar[dict[str, Any]] = contextvars.ContextVar("request")


async def ask(model: str, role: str, read: int, write: int, key: int | str = 0) -> int:
    request = CURRENT.get()["request"]
    return int(
        (await CHATS[harness.run.model(role, request, model)].ainvoke(f"{role} {request} {key} {read} {write}")).content
    )


@tool  # type: ignore[untyped-decorator]
async def kb_search(key: int) -> int:
    "Search the knowledge base."
    await harness.run.tool("kb_search", CURRENT.get()["request"], key, 1.25)
    return 600


@tool  # type: ignore[untyped-decorator]
async def web_search(key: int) -> int:
    "Search the web."
    await harness.run.tool("web_search", CURRENT.get()["request"], key, 3)
    return 700


@tool  # type: ignore[untyped-decorator]
async def crm_lookup(key: int) -> int:
    "Query the CRM."
    await harness.run.tool("crm_lookup", CURRENT.get()["request"], key, 10, flaky=0.02, broken=CURRENT.get()["broken"])
    return 300


class State(TypedDict, total=False):
    question: str
    notes: Annotated[list[int], operator.add]
    draft: int
    done: int
    history: int
    item: int


async def router(state: State) -> State:
    await ask(MINI, "router", 300 + CURRENT.get()["length"], 20)
    return {}


async def rerank(state: State) -> State:
    harness.run.option("rerank", CURRENT.get()["request"])
    await ask(BIG, "rerank", 700, 30)
    return {}


async def faq_answer(state: State) -> State:
    return {
        "draft": await ask(MINI, "faq_answer", 200 + CURRENT.get()["length"] + await kb_search.ainvoke({"key": 0}), 150)
    }


async def planner(state: State) -> State:
    await ask(BIG, "planner", 500 + CURRENT.get()["length"], 100)
    return {}


async def researcher(state: State) -> State:
    item, request = state["item"], CURRENT.get()
    harness.run.option("sequential", request["request"])
    if request["width"] > 2:
        harness.run.option("concurrency", request["request"])
    asked = await ask(MINI, "researcher", 300, 40, f"{item}a")
    found = await web_search.ainvoke({"key": item})
    return {"notes": [await ask(MINI, "researcher", 300 + asked + found, 200, f"{item}b")]}


async def writer(state: State) -> State:
    return {
        "draft": await ask(BIG, "writer", 500 + sum(state["notes"]) + state.get("draft", 0), 350, state.get("done", 0))
    }


async def critic(state: State) -> State:
    await ask(BIG, "critic", 400 + state["draft"], 90, state.get("done", 0))
    return {"done": state.get("done", 0) + 1}


async def account_agent(state: State) -> State:
    history = state.get("history", CURRENT.get()["length"])
    said = await ask(BIG, "account_agent", 800 + history, 60, state.get("done", 0))
    return {"draft": said, "history": history + said, "done": state.get("done", 0) + 1}


async def tools(state: State) -> State:
    return {"history": state["history"] + await crm_lookup.ainvoke({"key": state["done"]})}


async def policy_check(state: State) -> State:
    await ask(MINI, "policy_check", 400 + state["draft"], 120)
    return {}


async def tagger(state: State) -> State:
    await ask(MINI, "tagger", 200 + state["draft"], 120)
    return {}


async def fact_check(state: State) -> State:
    harness.run.option("fact_check", CURRENT.get()["request"])
    await ask(BIG, "fact_check", 400 + state["draft"], 120)
    return {}


@functools.cache
def build(with_fact_check: bool, with_rerank: bool, sequential: bool) -> Any:
    graph, post = StateGraph(State), "fact_check" if with_fact_check else "policy_check"
    for node in (router, faq_answer, planner, researcher, writer, critic, account_agent, tools, policy_check, tagger):
        graph.add_node(node)
    if with_fact_check:
        graph.add_node(fact_check)
        graph.add_edge("fact_check", "policy_check")
    if with_rerank:
        graph.add_node(rerank)
        graph.add_edge("rerank", "faq_answer")

    async def route(state: State) -> str:
        return {"faq": "rerank" if with_rerank else "faq_answer", "research": "planner", "account": "account_agent"}[
            CURRENT.get()["kind"]
        ]

    async def fan_out(state: State) -> list[Send]:
        return [Send("researcher", {"item": i}) for i in range(1 if sequential else CURRENT.get()["width"])]

    async def next_item(state: State) -> list[Send] | str:
        return (
            [Send("researcher", {"item": len(state["notes"])})]
            if len(state["notes"]) < CURRENT.get()["width"]
            else "writer"
        )

    async def revise(state: State) -> str:
        request = CURRENT.get()
        rounds = request["rounds"] + harness.run.option("more_rounds", request["request"], 0)
        return "writer" if state["done"] < min(rounds, harness.run.options.get("max:critic", 99)) else post

    async def look_up(state: State) -> str:
        return (
            "tools"
            if state["done"] < min(CURRENT.get()["turns"] + 1, harness.run.options.get("max:account_agent", 99))
            else post
        )

    graph.add_edge(START, "router")
    graph.add_conditional_edges("router", route)
    graph.add_edge("faq_answer", post)
    graph.add_conditional_edges("planner", fan_out)
    if sequential:
        graph.add_conditional_edges("researcher", next_item)
    else:
        graph.add_edge("researcher", "writer")
    graph.add_edge("writer", "critic")
    graph.add_conditional_edges("critic", revise)
    graph.add_conditional_edges("account_agent", look_up)
    graph.add_edge("tools", "account_agent")
    graph.add_edge("policy_check", "tagger")
    return graph.compile()


async def serve(request: int, number: int) -> None:
    run, draws = harness.run, random.Random(f"1/{number}")
    kind = draws.choices(["faq", "research", "account"], [0.35, 0.35, 0.3])[0]
    width, turns, rounds = (
        draws.randint(2, 6),
        draws.choice([1, 1, 2, 2, 3, 4]),
        draws.choices([1, 2, 3], [0.55, 0.3, 0.15])[0],
    )
    CURRENT.set(
        dict(
            request=request,
            kind=kind,
            broken=kind == "account" and draws.random() < 0.15,
            length=draws.randint(20, 200),
            width=run.vary(f"{request}/width", width, 0.1, 2),
            turns=run.vary(f"{request}/turns", turns, 0.2),
            rounds=run.vary(f"{request}/rounds", rounds, 0.25),
        )
    )
    graph = build(*(key in run.options for key in ("fact_check", "rerank", "sequential")))
    config = {"recursion_limit": 80, "max_concurrency": run.options.get("concurrency")}
    await graph.ainvoke({"question": f"Ticket {1000 + number}: {TOPICS[number % 10]}"}, config)


def instrument(provider: Any) -> None:
    from openinference.instrumentation.langchain import LangChainInstrumentor

    langchain_core.tracers.core.datetime = langchain_core.tracers.langchain.datetime = harness.Datetime
    LangChainInstrumentor().instrument(tracer_provider=provider)
