"""Records an application for brooks. Copy this file; it needs only `pip install opentelemetry-sdk`.

    import recorder

    recorder.record("spans.jsonl")      # once, before you create clients or agents
    with recorder.request():            # around each request, also in async code
        with recorder.step("planner"):  # only around calls that no agent or node names
            ...

Then run `brooks sweep spans.jsonl`. Spans are appended to the file, and can include prompts and replies.
"""

import json
import os
import sys
import warnings
from contextlib import AbstractContextManager
from importlib.metadata import entry_points

from opentelemetry import trace
from opentelemetry.context import Context
from opentelemetry.sdk.trace import ReadableSpan, SpanLimits, TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor


def record(path: str = "spans.jsonl") -> None:
    """Appends every span to a file as it ends, and turns on the instrumentations that are installed."""
    if os.environ.get("OTEL_SDK_DISABLED", "").lower() == "true":
        warnings.warn("OTEL_SDK_DISABLED is set, so nothing is recorded", stacklevel=2)
    provider = _provider()
    file = open(path, "a", encoding="utf-8")
    exporter = ConsoleSpanExporter(out=file, formatter=_line)
    provider.add_span_processor(SimpleSpanProcessor(exporter))

    for entry in [*entry_points(group="openinference_instrumentor"), *entry_points(group="opentelemetry_instrumentor")]:
        try:
            instrumentor = entry.load()()
            if not instrumentor.is_instrumented_by_opentelemetry:
                instrumentor.instrument(tracer_provider=provider)
        except Exception as error:
            warnings.warn(f"{entry.name} is not recorded: {error}", stacklevel=2)


def _provider() -> TracerProvider:
    """Returns the application's provider or a new one. Either keeps all attributes of a span.

    The SDK's default is 128. Each message of a chat takes several, so a long chat would lose its model or its tokens.
    """
    provider = trace.get_tracer_provider()
    if isinstance(provider, TracerProvider):
        # The SDK has no public way to change a limit. If this one stops working, `_line` warns.
        limits = getattr(provider, "_span_limits", None)
        if limits is not None:
            limits.max_span_attributes = None
        return provider

    own = TracerProvider(span_limits=SpanLimits(max_span_attributes=SpanLimits.UNSET))
    trace.set_tracer_provider(own)
    if trace.get_tracer_provider() is not own:
        warnings.warn(
            "another kind of tracer provider is registered, so requests and steps are not recorded", stacklevel=3
        )
    return own


def _line(span: ReadableSpan) -> str:
    if span.dropped_attributes:
        warnings.warn("a span lost attributes, perhaps its tokens; raise OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", stacklevel=1)

    record = json.loads(span.to_json(indent=None))
    attributes = record["attributes"] or {}
    cached = _cached_in_agents_sdk(attributes.get("llm.token_count.prompt"))
    if cached:
        attributes.setdefault("llm.token_count.prompt_details.cache_read", cached)
    return json.dumps(record) + "\n"


def _cached_in_agents_sdk(input_tokens: int | None) -> int | None:
    """Returns the cached tokens of the call that is ending, which the instrumentation of Chat Completions drops."""
    current_span = getattr(sys.modules.get("agents.tracing"), "get_current_span", None)
    if current_span is None or input_tokens is None:
        return None

    usage = getattr(getattr(current_span(), "span_data", None), "usage", None) or {}
    if usage.get("input_tokens") != input_tokens:
        return None
    cached: int | None = (usage.get("input_tokens_details") or {}).get("cached_tokens")
    return cached


def request(name: str = "request") -> AbstractContextManager[object]:
    """Makes one request of everything inside the `with` block."""
    span: AbstractContextManager[object] = trace.get_tracer(__name__).start_as_current_span(name, context=Context())
    return span


def step(name: str) -> AbstractContextManager[object]:
    """Names the model calls inside the `with` block."""
    agent = {"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name}
    span: AbstractContextManager[object] = trace.get_tracer(__name__).start_as_current_span(name, attributes=agent)
    return span
