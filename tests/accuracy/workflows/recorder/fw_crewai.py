"""Records workflows in CrewAI. Arguments: SEEDS [REGEX OF SHAPES]"""

from collections.abc import Callable
from typing import Any

from common import MODEL, Program, main, prompt, provider

# The framework is imported after `common` has switched its telemetry off.
# isort: split
from crewai import LLM, Agent, Crew, Task
from openinference.instrumentation.crewai import CrewAIInstrumentor
from openinference.instrumentation.openai import OpenAIInstrumentor

CrewAIInstrumentor().instrument(tracer_provider=provider)
OpenAIInstrumentor().instrument(tracer_provider=provider)


def maker(base_url: str) -> Callable[..., Agent]:
    llm = LLM(model="openai/" + MODEL, base_url=base_url, api_key="mock")
    return lambda role, item=None: Agent(
        role=role + ("" if item is None else str(item)), goal="go", backstory=prompt(role, item), llm=llm
    )


def mapreduce(base_url: str, concurrency: int) -> Program:
    "CrewAI has no limit of concurrency: tasks are either in sequence (1) or async (8)."
    make_agent = maker(base_url)

    def make_task(agent: Any, **options: Any) -> Any:
        return Task(description="go", expected_output="text", agent=agent, **options)

    plan = make_task(make_agent("planner"))
    workers = [make_task(make_agent("worker", i), context=[plan], async_execution=concurrency > 1) for i in range(8)]
    tasks = [plan, *workers, make_task(make_agent("synth"), context=workers)]
    crew = Crew(agents=[t.agent for t in tasks], tasks=tasks, tracing=False)
    return lambda: crew.kickoff()


main(
    "crewai",
    ["crewai", "openinference-instrumentation-crewai", "openinference-instrumentation-openai"],
    {"mapreduce": (mapreduce, [1, 8])},
)
