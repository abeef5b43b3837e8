"""A planner, researchers with search and a writer; SIZE is the number of researchers."""

import sys
from concurrent.futures import ThreadPoolExecutor

from client import TEXT, ask, ask_json, chat, message, tool

SIZE = int(sys.argv[1])
TOPIC = "the market for second-hand electric cars"
TOOLS = [tool("search", "Search the news archive.")]


def research(subtask: str) -> str:
    messages = [
        message("system", "Research the subtask with 3 to 6 tool calls, then report."),
        message("user", subtask),
    ]
    while (reply := chat(messages, tools=TOOLS)).get("tool_calls"):
        messages.append(reply)
        for call in reply["tool_calls"]:
            query = call["function"]["arguments"]
            hits = "\n".join(f"Article {n} discusses {query}" for n in range(1, 6))
            messages.append(message("tool", hits, tool_call_id=call["id"]))
    return str(reply["content"])


subtasks = {"type": "array", "items": TEXT, "minItems": SIZE, "maxItems": SIZE}
plan = ask_json(
    f"Plan a study of {TOPIC} as exactly {SIZE} subtasks.",
    {"approach": TEXT, "subtasks": subtasks},
    system="You lead a research team.",
)
with ThreadPoolExecutor(SIZE) as pool:
    findings = "\n\n".join(pool.map(research, plan["subtasks"]))
draft = ask(f"Write a report on {TOPIC}.\n\n{findings}", system="You are a writer.")
print(ask(f"Tighten this report.\n\n{draft}", system="You are a writer."))
