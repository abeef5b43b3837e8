"""The register of probes, and what they share. A probe runs a few commands on one input, and compares their outputs."""

from __future__ import annotations

import dataclasses
import json
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable

from harness import Trial
from inputs import Json, merge

WRITTEN = {"tasks", "stream", "loop", "workflow", "load"}
SCENARIOS = WRITTEN | {"built-in", "starter", "lesson"}
RECORDED = {"recording", "session"}
ALL = SCENARIOS | RECORDED | {"plan", "pilot"}
FIGURES = ("makespan_s", "cost", "llm_calls", "input_tokens", "output_tokens", "quality")
QUICK = ("--set", "diagnosis.runs=0")
READS = ("round trip", "its own output is read")
REPS = 10


@dataclasses.dataclass
class Probe:
    run: Callable[[Trial], None]
    kinds: set[str]
    chance: float
    # The field of `Program` without which the probe cannot run.
    needs: str


PROBES: dict[str, Probe] = {}


def probe(
    kinds: set[str], chance: float, needs: str = "binary"
) -> Callable[[Callable[[Trial], None]], Callable[[Trial], None]]:
    """Registers a probe for these kinds of input, of which it gets this share."""

    def register(function: Callable[[Trial], None]) -> Callable[[Trial], None]:
        PROBES[function.__name__] = Probe(function, kinds, chance, needs)
        return function

    return register


def job(t: Trial, sizes: Json = None, path: str | None = None) -> list[Json]:
    sizes = sizes or t.input.agents
    return [path or t.input.path, *t.input.flags, *(["-n", sizes] if sizes else [])]


def two_sizes(t: Trial) -> str:
    return f"1,{max(t.input.agents, 2)}"


def sweep(
    t: Trial, *more: Json, sizes: Json = None, path: str | None = None, reps: int = REPS, **options: Json
) -> Json:
    return t.json(
        "sweep",
        *job(t, sizes, path),
        "-r",
        reps,
        "-t",
        1,
        *(QUICK if t.case.kind in SCENARIOS else ()),
        *more,
        **options,
    )


def means(row: Json, names: tuple[str, ...] = FIGURES) -> Json:
    return {name: row[f"{name}.mean"] for name in names}


def point(t: Trial, *more: Json, **options: Json) -> Json:
    """The mean figures of the last point of a sweep."""
    row = sweep(t, *more, **options)["rows"][-1]
    return {**means(row), "completed": row["completed"]}


def one_run(t: Trial, *more: Json, **options: Json) -> Json:
    return t.json("run", *job(t), *more, **options)


def variant(t: Trial, change: Json) -> str:
    return t.write("variant.yaml", merge(json.loads(json.dumps(t.input.scenario)), change))


def bars(svg: str) -> list[str]:
    """The tooltips of the bars of a timeline, without waits."""
    titles = [
        e.text or ""
        for parent in ElementTree.fromstring(svg)
        for e in parent.iter()
        if e is not parent and e.tag.endswith("title")
    ]
    return [title for title in titles if not title.startswith("waiting")]


def lines(t: Trial, name: str) -> list[Json]:
    return [json.loads(line) for line in t.read(name).splitlines()]


def plausible(t: Trial, figures: Json, what: str) -> None:
    """Bounds that follow from the sizes of the generated inputs: no call reads or writes a million tokens."""
    given = {k: v for k, v in figures.items() if isinstance(v, (int, float))}
    rules = {
        "a figure is negative": all(v >= -1e-9 for v in given.values()),
        "quality is above 1": given.get("quality", 0) <= 1,
        "more tokens are cached than read": given.get("cache_write_tokens", 0) <= given["input_tokens"] + 1e-6,
        "a call has over a million tokens": given["input_tokens"] + given["output_tokens"]
        <= 1e6 * max(given["llm_calls"], 1),
        "a token costs over $100 a million": given.get("cost", 0)
        <= (given["input_tokens"] + given["output_tokens"]) * 1e-4 + 1e-9,
        "p50 is above p95": given.get("request_p50_s", 0) <= given.get("request_p95_s", 0) + 1e-9,
    }
    broken = [rule for rule, holds in rules.items() if not holds]
    t.check(
        "well-formed",
        "magnitudes are possible",
        not broken,
        broken[0] if broken else "",
        f"{what}: { ({k: given.get(k) for k in (*FIGURES, 'cache_write_tokens')}) }",
    )


def totals(replayed: Json) -> Json:
    return {
        "seconds": sum(r["recorded_s"] for r in replayed["runs"]),
        "replayed": sum(r["replayed_s"] for r in replayed["runs"]),
        **{k: replayed["summary"][k] for k in ("input_tokens", "output_tokens", "calls", "cost")},
    }
