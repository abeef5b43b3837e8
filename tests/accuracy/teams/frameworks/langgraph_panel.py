"""LangGraph: experts answer in rounds and read each other, and a chair sums up. SIZE is the number of experts."""

import asyncio
import operator
from typing import Annotated, Any, TypedDict

from langchain_openai import ChatOpenAI
from langgraph.graph import START, StateGraph
from langgraph.types import Send
from options import EXTRA_ROUNDS, GUIDELINES, LOCK, MODEL, SIZE

ROUNDS = 3 + EXTRA_ROUNDS
QUESTION = "Should the town replace its bridge or repair it?"
model = ChatOpenAI(model=MODEL, use_responses_api=False)


class Panel(TypedDict):
    opinions: Annotated[list[str], operator.add]


async def ask(role: str, opinions: list[str]) -> str:
    async with LOCK:
        reply = await model.ainvoke([("system", f"{role} {GUIDELINES}"), ("user", "\n".join([QUESTION, *opinions]))])
    return str(reply.content)


async def expert(turn: dict[str, Any]) -> Panel:
    return {"opinions": [await ask(f"You are expert {turn['number']}.", turn["heard"])]}


async def chair(panel: Panel) -> Panel:
    return {"opinions": [await ask("You chair the panel. Sum up.", panel["opinions"][-SIZE:])]}


def next_round(panel: Panel) -> Any:
    if len(panel["opinions"]) == ROUNDS * SIZE:
        return "chair"
    return [Send("expert", {"number": number, "heard": panel["opinions"][-SIZE:]}) for number in range(SIZE)]


graph = StateGraph(Panel)
graph.add_node("gather", lambda _: {"opinions": []})
graph.add_node("expert", expert)
graph.add_node("chair", chair)
graph.add_edge(START, "gather")
graph.add_conditional_edges("gather", next_round)
graph.add_edge("expert", "gather")
print(asyncio.run(graph.compile().ainvoke({"opinions": []}))["opinions"][-1])
