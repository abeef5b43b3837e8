"""AutoGen: three group chats run side by side, and their members speak in turn. SIZE is the members of each."""

import asyncio

from autogen_agentchat.agents import AssistantAgent
from autogen_agentchat.teams import RoundRobinGroupChat
from autogen_ext.models.openai import OpenAIChatCompletionClient
from options import EXTRA_ROUNDS, GUIDELINES, LOCK, MODEL, SIZE

ROUNDS = 2 + EXTRA_ROUNDS
TOPICS = ["a name for the new tram line", "the opening hours of the library", "a route for the marathon"]
ABILITIES = dict.fromkeys(["vision", "function_calling", "json_output", "structured_output"], False)
client = OpenAIChatCompletionClient(model=MODEL, model_info={**ABILITIES, "family": "unknown"})


async def discuss(topic: str) -> str:
    members = [
        AssistantAgent(f"member_{number}", client, system_message=f"You are member {number}. {GUIDELINES}")
        for number in range(SIZE)
    ]
    async with LOCK:
        result = await RoundRobinGroupChat(members, max_turns=ROUNDS * SIZE).run(task=f"Agree on {topic}.")
    return str(result.messages[-1].to_text())


async def main() -> None:
    print(await asyncio.gather(*(discuss(topic) for topic in TOPICS)))


asyncio.run(main())
