"""Investigators use tools to find the cause of an outage; SIZE is the number of services."""

import asyncio
import json
import sys

from client import TEXT, Json, ask, ask_json, chat, message, tool

SIZE = int(sys.argv[1])
ALERT = "Checkout errors rose from 0.1% to 9% at 14:05 UTC."
TOOLS = [tool("logs", "Search the logs."), tool("deploys", "List recent deployments.")]
OUTPUT = {
    "logs": "14:04:51 WARN connection pool exhausted\n14:05:02 ERROR upstream timed out",
    "deploys": "13:58 release 412 rolled out\n11:20 configuration reloaded",
}
FINDING = {"suspect": {"type": "boolean"}, "evidence": TEXT}


async def investigate(service: str, plan: str) -> Json:
    history = [
        message("system", f"You are on call for {service}. Use 2 to 5 tool calls."),
        message("user", f"{ALERT}\n\nThe commander's plan: {plan}"),
    ]
    while True:
        reply = await asyncio.to_thread(chat, history, tools=TOOLS)
        history.append(reply)
        if not reply.get("tool_calls"):
            break
        for call in reply["tool_calls"]:
            output = OUTPUT[call["function"]["name"]]
            history.append(message("tool", output, tool_call_id=call["id"]))
    prompt = f"Could {service} be the cause?\n\n{reply['content']}"
    finding = await asyncio.to_thread(ask_json, prompt, FINDING)
    if finding["suspect"]:
        prompt = f"Propose a safe mitigation for {service}:\n{finding['evidence']}"
        finding["mitigation"] = await asyncio.to_thread(ask, prompt)
    return {"service": service, **finding}


async def main() -> None:
    plan = await asyncio.to_thread(ask, f"{ALERT}\nWhat should each team check first?")
    services = [f"service-{n + 1}" for n in range(SIZE)]
    findings = await asyncio.gather(*(investigate(name, plan) for name in services))
    suspects = [finding for finding in findings if finding["suspect"]] or findings
    prompt = f"{ALERT}\n\n{json.dumps(suspects)}\n\nWrite the incident report."
    print(await asyncio.to_thread(ask, prompt))


if __name__ == "__main__":
    asyncio.run(main())
