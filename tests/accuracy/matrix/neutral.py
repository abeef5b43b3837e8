"""Probes of changes that must change nothing, or only one thing."""

from __future__ import annotations

import dataclasses
import datetime
import json
import re

from harness import EXIT_CODES, Trial
from inputs import HIDDEN_TIMES, PRICES, Json, build, leaves, stamp
from probes import (
    FIGURES,
    QUICK,
    RECORDED,
    WRITTEN,
    means,
    one_run,
    point,
    probe,
    sweep,
    totals,
    variant,
)


def without_batches(t: Trial) -> list[str]:
    """Options under which a tool loop is simulated call by call, for both sides of a comparison.

    A quota alone charges the calls of a tool loop in batches. Any other limit, even one that is never reached, makes
    them go one by one, which can move a stall by a few calls and the mean of ten runs by a tenth. No tolerance is both
    wide enough for that and useful, so both sides get such a limit and must then agree as closely as any others.

    Without any limit, a loop that is stopped early is billed for the share of its time that has passed. If it has
    stalled, that can differ by a call from the calls that were sent one by one.
    """
    has_batches = t.case.kind == "loop" and bool({"quotas", "failure"} & t.input.scenario.keys())
    return ["--set", "limits.cost=1000000"] if has_batches else []


@probe(WRITTEN, 0.7)
def restated(t: Trial) -> None:
    doc, base = t.input.scenario, point(t)

    def turned(value: Json) -> Json:
        if isinstance(value, dict):
            return {k: turned(value[k]) for k in reversed(value)}
        return [turned(v) for v in value] if isinstance(value, list) else value

    t.same(
        "neutral", "the order of keys or rows changes nothing", point(t, path="-", stdin=json.dumps(turned(doc))), base
    )
    present = [(p, v) for p, v in leaves(doc) if p not in ("name", "team.agents", "replications", "seed")]
    settings = [word for p, v in present for word in ("--set", f"{p}={v if isinstance(v, str) else json.dumps(v)}")]
    t.same("neutral", "a key set to its present value changes nothing", point(t, *settings), base, "--set")
    single_values = [(p, v) for p, v in present if "," not in str(v)]
    path, value = t.rng.choice(single_values or [("diagnosis.runs", 0)])
    t.same(
        "neutral",
        "a key set to its present value changes nothing",
        point(t, "--axis", f"{path}={value if isinstance(value, str) else json.dumps(value)}"),
        base,
        f"--axis {path}",
    )
    t.same(
        "neutral",
        "other points change nothing",
        means(sweep(t, sizes=f"{t.input.agents},{t.input.agents + 1}")["rows"][0]),
        {k: base[k] for k in FIGURES},
        "-n",
    )
    wide = {
        "rate_limits": doc.get("rate_limits", []) + [{"requests_per_minute": 10**6, "when_limited": "wait"}],
        "servers": doc.get("servers", [{"slots": 1000}]),
        "quotas": doc.get("quotas", [{"every": "5h", "cost": 10**6}]),
        "limits": {"tokens": 10**12},
    }
    key = t.rng.choice(sorted(wide))
    if options := without_batches(t):
        base = point(t, *options)
    loose = sweep(t, *options, path=variant(t, {key: wide[key]}), accept=EXIT_CODES)
    if t.code == 0:
        t.same(
            "neutral",
            "a limit that is never reached changes nothing",
            means(loose["rows"][-1]),
            {k: base[k] for k in FIGURES},
            key,
            1e-4,
        )


@probe(WRITTEN, 0.7)
def defaults(t: Trial) -> None:
    """Keys that the scenario leaves out, set to the default that the schema states. A refusal is allowed."""
    doc = t.input.scenario
    present = dict(leaves(doc)) | dict.fromkeys(word.split("=")[0] for word in t.input.flags)
    sections = {p.rsplit(".", i)[0] for p in present for i in range(1, p.count(".") + 1)} | {""}
    inherits = "team.profile.base" in present or t.input.is_workflow
    stated = {
        p: m[1]
        for p, key in sorted(t.keys.items())
        if p not in present
        and p not in sections
        and p.rpartition(".")[0] in sections
        and not (inherits and p.startswith("team.profile"))
        and (m := re.search(r"Default: ([^(\s]\S*)\.$", key.get("description", "")))
        and m[1] not in ("{}", "[]")
        and p not in ("baseline", "team.profile", *["consistency"] * (t.case.kind == "loop"))
    }
    if not t.check(
        "neutral", "a key set to its default changes nothing", bool(stated), "the schema states no defaults"
    ):
        return
    base = point(t)
    for path in t.rng.sample(sorted(stated), min(4, len(stated))):
        answer = sweep(t, "--set", f"{path}={stated[path]}", accept=EXIT_CODES)
        if t.code == 0:
            t.same(
                "neutral",
                "a key set to its default changes nothing",
                means(answer["rows"][-1]),
                {k: base[k] for k in FIGURES},
                path,
            )


@probe(WRITTEN | RECORDED | {"plan"}, 0.8)
def idle_mechanisms(t: Trial) -> None:
    """Mechanisms that are switched on with values at which they do nothing. A refusal is allowed."""
    doc = t.input.scenario or {}
    idle = {
        "api_errors": "api_errors.rate=0",
        "retry": "retry.attempts=3",
        "rate_limits": "rate_limits=[{tokens_per_minute: 1000M}]",
        "limits": "limits.time=900d",
        "servers": "servers=[{slots: 999}]",
    }
    if t.input.is_workflow or t.case.kind == "recording":
        role, tool = ("planner", "search") if t.case.kind == "recording" else ("first", "lookup")
        idle |= {
            "roles": f"roles.{role}.time_factor=1",
            "rounds": f"roles.{role}.max_rounds=500",
            "tools": f"tools.{tool}.slots=999",
        }
        if t.case.kind == "recording":
            idle |= {"model": "roles.planner.model=model-a", "reading": "workload.reading=likely"}
        elif "prices" in doc and "roles" not in doc:
            idle |= {"own prices": f"roles.first.prices={json.dumps(PRICES)}"}
        if t.case.kind == "load" and "pool" not in t.case.extras:
            idle |= {"pool": "workload.requests.slots=999"}
    elif t.case.kind in WRITTEN:
        idle |= {
            "verification": "verification.by=none",
            "network": "network.loss=0",
            "failure": "failure.hedge=100000",
            "escalation": "escalation={after: 100, person: 1s}",
            "resources": "resources.idle={capacity: 999, service: 0s}",
        }
        if "prices" in doc:
            idle |= {"own prices": f"team.profile.prices={json.dumps(PRICES)}"}
        if t.case.kind == "tasks" and "discovery" not in t.case.extras:
            idle |= {"discovery": "workload.discovery.probability=0"}
    options = without_batches(t)
    base = sweep(t, *options)["rows"][0]
    for name in t.rng.sample(sorted(set(idle) - set(doc)), 4):
        answer = sweep(t, *options, "--set", idle[name], accept=EXIT_CODES)
        if t.code == 0:
            t.same(
                "neutral",
                "a mechanism that does nothing changes nothing",
                means(answer["rows"][0]),
                means(base),
                idle[name].split("=")[0],
                1e-4,
            )


@probe({"workflow", "load"}, 0.8)
def rewritten_workflow(t: Trial) -> None:
    if t.input.is_certain:
        base, steps = point(t), t.input.scenario["workload"]["workflow"]
        plain = [
            {**step, **{k: 1 for k in ("probability", "repeats") if k not in step}} if "per" not in step else step
            for step in steps
        ]
        forms = {
            "a key at 1": plain,
            "a group of one": [{t.rng.choice(["steps", "parallel", "one_of"]): [steps[0]]}, *steps[1:]],
        }
        for name, form in forms.items():
            t.same(
                "neutral",
                "another way to write it changes nothing",
                point(t, path=variant(t, {"workload": {"workflow": form}})),
                base,
                name,
            )
        if t.case.kind == "workflow":
            single = point(t, path=variant(t, {"workload": {"requests": {"count": 1}}}))
            t.same("neutral", "another way to write it changes nothing", single, base, "a load of one request", 1e-4)
        else:
            row = sweep(t)["rows"][0]
            t.same(
                "agrees",
                "parts add up",
                {"cost": (row["request_cost.mean"] or 0) * t.input.scenario["workload"]["requests"]["count"]},
                {"cost": row["cost.mean"] or 0},
                "requests",
                1e-3,
            )


def point_without_guess(t: Trial) -> Json:
    """The figures of a recording, in its recorded order if brooks declares that it has guessed a fan-out.

    A role that repeats in spans may be guessed to be a fan-out. In a table of calls, it never is.
    """
    has_guess = any(doubt["kind"] == "guessed_fan_out" for doubt in sweep(t)["doubts"])
    return point(t, *(["--set", "workload.reading=as_recorded"] if has_guess else []))


@probe({"recording"}, 1)
def rewritten_recording(t: Trial) -> None:
    """The same calls in another format and order, and recorded on a slower day."""
    base = {**point_without_guess(t), "replay": totals(t.json("replay", t.input.path, *t.input.flags))["seconds"]}
    extras = tuple(extra for extra in t.case.extras if not extra.startswith("as "))
    log = build(dataclasses.replace(t.case, extras=extras)).files["calls.csv"]

    def figures(name: str, text: str) -> Json:
        return {
            **point(t, path=t.write(name, text)),
            "replay": totals(t.json("replay", name, *t.input.flags))["seconds"],
        }

    head, *rows = log.splitlines(keepends=True)
    plain = figures("plain.csv", log)
    if t.input.truth["runs"] == 1:
        t.same("neutral", "another way to write it changes nothing", plain, base, "the format of a log", 1e-3)
    t.same(
        "neutral",
        "the order of keys or rows changes nothing",
        figures("turned.csv", head + "".join(sorted(rows, key=lambda row: row.split("Z,")[1]))),
        plain,
        "a log in the order of its ends",
    )
    t.same(
        "neutral",
        "names change nothing",
        figures("renamed.csv", log.replace("worker", "maker").replace("checker", "tester")),
        plain,
        "roles of a log",
    )
    start = datetime.datetime.fromisoformat(stamp(0))
    slow = re.sub(
        r"2026-[^,]+Z", lambda m: stamp(4 * (datetime.datetime.fromisoformat(m[0]) - start).total_seconds() + 1e-4), log
    )
    t.same(
        "neutral",
        "four times the durations is four times the time",
        figures("slow.csv", slow),
        {**plain, "makespan_s": 4 * plain["makespan_s"], "replay": 4 * plain["replay"]},
        "a log",
        0.01,
    )
    steps = t.json(
        "diff",
        t.input.path,
        t.write("twin" + t.input.path, t.input.files[t.input.path]),
        *t.input.flags,
        "--html",
        "diff.html",
        accept=(0, 1, 4),
    )
    t.same(
        "neutral",
        "a copy compares as equal",
        {"difference": steps["makespan_s"]["difference"]["mean"]},
        {"difference": 0},
        "diff of a log",
        least=1e-6,
    )
    first = t.json("compare", t.input.path, "twin" + t.input.path, *t.input.flags, "-t", 1)["rows"][0]
    t.same(
        "agrees",
        "the recorded team costs what was recorded",
        {"cost": first["cost.mean"], "seconds": first["time_s.mean"]},
        {k: t.input.truth[k] / t.input.truth["runs"] for k in ("cost", "seconds")},
        "compare of files",
        0.06,
    )


@probe({"built-in"}, 1)
def inherited_value(t: Trial) -> None:
    """The task time of the profile `plain`, stated again."""
    if t.case.name in ("hello", "conflicts", "discovery"):
        words = ["-a", "lead_dynamic", *QUICK]
        restated = one_run(t, *words, "--set", "latency=lognormal(mean=30s,cv=0.5)")
        if any("idle" in note["text"] for note in restated["notes"]):
            return
        t.same(
            "neutral",
            "a key set to its present value changes nothing",
            restated["metrics"],
            {"makespan_s": one_run(t, *words)["metrics"]["makespan_s"]},
            "latency of a base profile",
        )


@probe(WRITTEN - {"loop"}, 0.6)
def rescaled(t: Trial) -> None:
    text, base = t.input.files[t.input.path], point(t)
    if base["completed"] and not HIDDEN_TIMES & set(t.case.extras) and not any("=" in extra for extra in t.case.extras):
        slow = t.write("slow.yaml", re.sub(r"\b(\d+(?:\.\d+)?)s\b", lambda m: f"{float(m[1]) * 4:.4f}s", text))
        t.input.flags = [flag.replace("=300s", "=1200s") for flag in t.input.flags]
        scaled = {**base, "makespan_s": 4 * base["makespan_s"]}
        if {"prompt cache", "role cache"} & set(t.case.extras):
            # A prompt is cached 3 s after its call starts, however long the call takes.
            del scaled["cost"]
        t.same(
            "neutral",
            "four times the durations is four times the time",
            point(t, path=slow),
            scaled,
            share=2e-3,
        )
    if t.input.is_certain:
        renamed = t.write("renamed.yaml", re.sub(r'"(t\d|first|middle|last|lookup|worker|job)', r'"\1_x', text))
        t.same("neutral", "names change nothing", point(t, path=renamed), base)


@probe(WRITTEN, 0.6)
def bounds(t: Trial) -> None:
    rows = sweep(t, sizes="1,3,64", accept=EXIT_CODES)
    if t.code or any(row["completed"] < row["runs"] for row in rows["rows"]):
        return
    one, _, many = rows["rows"]
    t.check(
        "monotone",
        "quantiles are in order",
        all(
            r["makespan_s.p10"] <= r["makespan_s.p50"] <= r["makespan_s.p90"]
            and r["makespan_s.ci95_low"] <= r["makespan_s.mean"] <= r["makespan_s.ci95_high"]
            for r in rows["rows"]
        ),
        "sweep",
    )
    shared = {
        "rate limit",
        "429s",
        "token limit",
        "quota",
        "server",
        "api errors",
        "hung calls",
        "outage",
        "errors",
        "tool slots",
        "prompt cache",
        "role cache",
        "race",
        "hedge",
    }
    if t.input.is_workflow and not shared & set(t.case.extras):
        t.check(
            "monotone",
            "a slot for every step is not slower",
            many["makespan_s.mean"] <= one["makespan_s.mean"] + 1e-3,
            "sweep",
            f"{many['makespan_s.mean']} s, and {one['makespan_s.mean']} s with one",
        )
        t.same("neutral", "concurrency changes no work", means(many, FIGURES[1:]), means(one, FIGURES[1:]))
        slower = point(t, "--set", "tools.lookup.time_factor=50", sizes=64)
        t.check(
            "monotone",
            "more to do is not faster",
            # A run that reaches its time limit has no time, and the mean of the others says nothing.
            slower["completed"] < many["completed"] or slower["makespan_s"] > many["makespan_s.mean"],
            "time_factor",
            f"{slower['makespan_s']} s, and {many['makespan_s.mean']} s before",
        )
    if (
        t.input.is_certain
        and t.case.kind == "tasks"
        and "batches" not in t.case.extras
        and "history" not in t.case.extras
        and "resource" not in t.case.extras
    ):
        t.check(
            "monotone",
            "no schedule beats work and span",
            all(r["speedup.mean"] <= r["work_span_bound"] * 1.001 for r in rows["rows"]),
            "sweep",
        )


@probe(WRITTEN, 0.4)
def sections_about_the_question(t: Trial) -> None:
    """The sections that describe, judge or extend a sweep leave the figures of its points alone."""
    base = sweep(t)["rows"][-1]
    t.write("real.csv", "agents,seconds\n1,100\n2,60\n4,40\n")
    sections: list[Json] = [
        {"about": "A job.", "question": "how many?"},
        {"metric": "cost"},
        {"adaptive": False},
        {"check": {"tolerance": {"cost": "5%"}}},
        {"sweep": {"agents": [1, 2]}},
        {"baseline": "solo"},
        {"measured": "real.csv"},
        {"diagnosis": {"runs": 2}},
    ]
    for section in t.rng.sample(sections, 2):
        answer = sweep(t, path=variant(t, section), accept=(0, 2))
        if t.code == 0:
            # `measured` adds rows for the measured sizes.
            rows = [row for row in answer["rows"] if row["agents"] == base["agents"]]
            t.same(
                "neutral",
                "a mechanism that does nothing changes nothing",
                means(rows[-1]),
                means(base),
                next(iter(section)),
            )
