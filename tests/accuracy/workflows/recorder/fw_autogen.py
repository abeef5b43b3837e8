"""Records workflows in AutoGen. Arguments: SEEDS [REGEX OF SHAPES]"""

import warnings
from typing import Any

from common import MODEL, main, prompt, provider, tracer

# The framework is imported after `common` has switched its telemetry off.
# isort: split
from autogen_agentchat.agents import AssistantAgent
from autogen_agentchat.teams import RoundRobinGroupChat
from autogen_ext.models.openai import OpenAIChatCompletionClient
from openinference.instrumentation.openai import OpenAIInstrumentor

OpenAIInstrumentor().instrument(tracer_provider=provider)  # AutoGen's own spans have agents but no model calls

warnings.simplefilter("ignore")


def ring(base_url: str, names: list[str], turns: int) -> Any:
    client = OpenAIChatCompletionClient(model=MODEL, base_url=base_url, api_key="mock")
    team = RoundRobinGroupChat([AssistantAgent(a, client, system_message=prompt(a)) for a in names], max_turns=turns)

    async def go() -> None:
        with tracer.start_as_current_span("chat"):
            await team.run(task="go")

    return go


main(
    "autogen",
    ["autogen-agentchat", "openinference-instrumentation-openai"],
    {
        "critic": (lambda base_url, n: ring(base_url, ["writer", "critic"], 6), [2]),
        "groupchat": (lambda base_url, n: ring(base_url, [f"member{i}" for i in range(n)], 2 * n), [2, 4, 8]),
    },
)
