"""Telemetry off, spans to files only, and the loop over shapes, settings and seeds. Import this first."""

import asyncio
import base64
import gzip
import inspect
import json
import os
import pathlib
import re
import sys
import tempfile
import time
import traceback
import uuid
from collections.abc import Awaitable, Callable, Sequence
from typing import Any

from google.protobuf.json_format import MessageToDict
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.common.trace_encoder import encode_spans
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

PORT = 18473
STORE = tempfile.TemporaryDirectory()
os.environ.update(
    CREWAI_DISABLE_TELEMETRY="true",
    CREWAI_DISABLE_TRACKING="true",
    CREWAI_TRACING_ENABLED="false",
    CREWAI_DISABLE_VERSION_CHECK="true",
    LANGSMITH_TRACING="false",
    LANGCHAIN_TRACING_V2="false",
    LITELLM_LOCAL_MODEL_COST_MAP="True",
    TRACELOOP_TELEMETRY="false",
    ANONYMIZED_TELEMETRY="False",
    AGENT_FRAMEWORK_USER_AGENT_DISABLED="true",
    LOGFIRE_SEND_TO_LOGFIRE="false",
    HF_HUB_OFFLINE="1",
    OPENAI_API_KEY="mock",
    OPENAI_BASE_URL=f"http://127.0.0.1:{PORT}/r/stray/0/-/v1",
    OPENAI_API_BASE=f"http://127.0.0.1:{PORT}/r/stray/0/-/v1",
    NO_PROXY="127.0.0.1",
    CREWAI_STORAGE_DIR=STORE.name,
    XDG_DATA_HOME=STORE.name,
)

OUT = pathlib.Path(__file__).resolve().parent.parent
exporter = InMemorySpanExporter()
provider = TracerProvider(resource=Resource.create({"service.name": "app"}))
provider.add_span_processor(SimpleSpanProcessor(exporter))
trace.set_tracer_provider(provider)
tracer = provider.get_tracer("app")
MODEL = "gpt-4o-mini"

Ask = Callable[..., Awaitable[Any]]
Program = Callable[[], Any]
Builder = Callable[..., Program]
# For each shape: its builder, its settings, and optionally the options of the mock.
Shapes = dict[str, tuple[Any, ...]]


def prompt(role: str, item: int | None = None) -> str:
    return f"ROLE={role} " + ("" if item is None else f"ITEM={item} ") + " ".join(["do"] * 50)


def url(run: str, seed: int, opts: str = "-") -> str:
    return f"http://127.0.0.1:{PORT}/r/{run}/{seed}/{opts}/v1"


def otlp(spans: Sequence[Any]) -> str:
    """One line, as the collector's file exporter writes it: hex ids, enums as numbers."""
    document = MessageToDict(encode_spans(spans), use_integers_for_enums=True)
    for resource in document["resourceSpans"]:
        for scope in resource["scopeSpans"]:
            for s in scope["spans"]:
                for x in [s] + s.get("links", []):
                    for k in ("traceId", "spanId", "parentSpanId"):
                        if k in x:
                            x[k] = base64.b64decode(x[k]).hex()
    return json.dumps(document, separators=(",", ":")) + "\n"


def save(spans: Sequence[Any], stem: pathlib.Path, others: bool = False) -> None:
    stem.parent.mkdir(parents=True, exist_ok=True)
    with gzip.open(f"{stem}.otlp.jsonl.gz", "wt") as file:
        for i in range(0, len(spans), 200):
            file.write(otlp(spans[i : i + 200]))
    if others:
        p = OUT / "formats" / f"{stem.parent.name}-{stem.name}"
        p.parent.mkdir(exist_ok=True)
        with open(f"{p}.console.json", "w") as file:
            ConsoleSpanExporter(out=file).export(spans)
        open(f"{p}.otlp.pb", "wb").write(encode_spans(spans).SerializeToString())


async def one(
    framework: str, version: str, shape: str, build: Builder, n: int, seed: int, opts: str = "-", keep: bool = True
) -> None:
    run = f"{framework}.{shape}.{n}.{seed}.{uuid.uuid4().hex[:6]}"
    go = build(url(run, seed, opts), n)
    exporter.clear()
    start = time.time()
    if inspect.iscoroutinefunction(go):
        await asyncio.wait_for(go(), 90)
    else:
        await asyncio.to_thread(go)
    end = time.time()
    await asyncio.sleep(0.3 if framework.startswith("crew") else 0.03)
    if not keep:
        return
    stem = OUT / "traces" / framework / f"{shape}-n{n}-s{seed}"
    save(exporter.get_finished_spans(), stem, shape == "mapreduce" and n == 4 and seed == 1)
    with open(OUT / "runs.jsonl", "a") as file:
        file.write(
            json.dumps(
                dict(
                    run=run,
                    framework=framework,
                    version=version,
                    shape=shape,
                    setting=n,
                    seed=seed,
                    opts=opts,
                    start=start,
                    seconds=end - start,
                    trace=f"traces/{framework}/{stem.name}.otlp.jsonl.gz",
                )
            )
            + "\n"
        )


def changes(mapreduce: Builder, pipeline: Builder) -> Shapes:
    """The interventions, with unperturbed runs of their own. Both builders take (url, concurrency, items)."""
    s: Shapes = {"mapreduce_base": (mapreduce, [4, 8]), "pipeline_base": (pipeline, [2, 4])}
    for role, x in (("worker", 0.5), ("worker", 3), ("planner", 3)):
        s[f"mapreduce_time_{role}_{x}"] = (mapreduce, [4], f"role={role},times={x}")
    for x in (0.5, 3):
        s[f"pipeline_time_draft_{x}"] = (pipeline, [2], f"role=draft,times={x}")
    s["mapreduce_limit_60_3"] = (mapreduce, [8], "rps=1,burst=3")
    s["mapreduce_limit_120_2"] = (mapreduce, [4], "rps=2,burst=2")
    s["pipeline_limit_120_2"] = (pipeline, [4], "rps=2,burst=2")
    s["mapreduce_errors_0.2"] = (mapreduce, [4, 8], "err=0.2")
    s["pipeline_errors_0.2"] = (pipeline, [2], "err=0.2")
    for k in range(1, 6):  # other failures for the same replies: the truth is the mean of six runs
        s[f"mapreduce_luck_{k}"] = (mapreduce, [4, 8], f"err=0.2,luck={k}")
        s[f"pipeline_luck_{k}"] = (pipeline, [2], f"err=0.2,luck={k}")
    for x in (2, 4):
        s[f"mapreduce_items_{8 * x}"] = (
            lambda base_url, concurrency, x=x: mapreduce(base_url, concurrency, 8 * x),
            [4 * x, 8 * x],
            f"items={8 * x}",
        )
        s[f"pipeline_items_{4 * x}"] = (
            lambda base_url, concurrency, x=x: pipeline(base_url, concurrency, 4 * x),
            [2 * x],
        )
    return s


def main(framework: str, packages: list[str], shapes: Shapes) -> None:
    """argv: seeds (1,2,3) [regular expression of shapes]"""
    from importlib.metadata import version

    versions = " ".join(f"{p}=={version(p)}" for p in packages)
    only = [s for s in shapes if len(sys.argv) < 3 or re.search(sys.argv[2], s)]

    async def loop() -> None:
        s = shapes[only[0]]
        await one(framework, versions, "warm", s[0], s[1][-1], 0, keep=False)
        for seed in map(int, sys.argv[1].split(",")):
            for shape in only:
                build, settings, *opts = shapes[shape]
                for n in settings:
                    try:
                        await one(framework, versions, shape, build, n, seed, *opts)
                    except Exception:
                        print("FAILED", framework, shape, n, seed, traceback.format_exc()[-1200:], flush=True)
                        break
        print("done", framework, flush=True)

    asyncio.run(loop())
