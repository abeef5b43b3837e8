"""Records an application for brooks. Copy this file; it needs only `pip install opentelemetry-sdk`.

    import recorder

    recorder.record("spans.jsonl")      # once, before you create clients or agents
    with recorder.request():            # around each request, also in async code
        with recorder.step("planner"):  # only around calls that no agent or node names
            ...

Then run `brooks sweep spans.jsonl`. Spans are appended to the file, and can include prompts and replies.
"""

import os
import warnings
from contextlib import AbstractContextManager
from importlib.metadata import entry_points

from opentelemetry import trace
from opentelemetry.context import Context
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor


def record(path: str = "spans.jsonl") -> None:
    """Appends every span to a file as it ends, and turns on the instrumentations that are installed."""
    if os.environ.get("OTEL_SDK_DISABLED", "").lower() == "true":
        warnings.warn("OTEL_SDK_DISABLED is set, so nothing is recorded", stacklevel=2)
    provider = trace.get_tracer_provider()
    if not isinstance(provider, TracerProvider):
        provider = TracerProvider()
        trace.set_tracer_provider(provider)
    file = open(path, "a", encoding="utf-8")
    exporter = ConsoleSpanExporter(out=file, formatter=lambda span: span.to_json(indent=None) + "\n")
    provider.add_span_processor(SimpleSpanProcessor(exporter))

    for entry in [*entry_points(group="openinference_instrumentor"), *entry_points(group="opentelemetry_instrumentor")]:
        try:
            instrumentor = entry.load()()
            if not instrumentor.is_instrumented_by_opentelemetry:
                instrumentor.instrument(tracer_provider=provider)
        except Exception as error:
            warnings.warn(f"{entry.name} is not recorded: {error}", stacklevel=2)


def request(name: str = "request") -> AbstractContextManager[object]:
    """Makes one request of everything inside the `with` block."""
    span: AbstractContextManager[object] = trace.get_tracer(__name__).start_as_current_span(name, context=Context())
    return span


def step(name: str) -> AbstractContextManager[object]:
    """Names the model calls inside the `with` block."""
    agent = {"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name}
    span: AbstractContextManager[object] = trace.get_tracer(__name__).start_as_current_span(name, attributes=agent)
    return span
