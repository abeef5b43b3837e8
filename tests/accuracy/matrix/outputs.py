"""Probes that give every command every kind of input, and ask for every output."""

from __future__ import annotations

import json
import xml.etree.ElementTree as ElementTree

from harness import EXIT_CODES, Trial, shows
from inputs import EXTRAS, Json, leaves, random_setting
from probes import (
    ALL,
    QUICK,
    SCENARIOS,
    WRITTEN,
    bars,
    job,
    lines,
    one_run,
    plausible,
    probe,
    two_sizes,
)


@probe(ALL - {"pilot"}, 0.8)
def story_of_run(t: Trial) -> None:
    quick = QUICK if t.case.kind in SCENARIOS else ()
    story = t.run("run", *job(t), *quick, "--narrate", "--trace-out", "t.steps.jsonl")
    done = {
        e["task"]
        for step in lines(t, "t.steps.jsonl")
        for e in step.get("task.events", [])
        if e["event"] == "complete" and step["gen_ai.operation.name"] == "chat" and '"' not in e["task"]
    }
    missing = sorted(task for task in done if task not in story)
    t.check(
        "complete",
        "a narration has every task",
        not missing,
        "",
        f"{len(missing)} of {len(done)} are missing: {missing[:3]}",
    )
    t.run(
        "run",
        *job(t),
        *t.rng.choice(
            [
                ["--step", *quick],
                ["--diagram", "d.svg", "--clocks", "--title", "A run", *quick],
                ["--html", "run.html"],
                ["-v", "--wide"],
                ["--format", "csv"],
                ["--format", "markdown"],
            ]
        ),
    )


@probe(ALL - {"pilot"}, 0.8)
def figures_of_run(t: Trial) -> None:
    quick = QUICK if t.case.kind in SCENARIOS else ()
    plain = one_run(t, *quick)
    drawn = one_run(t, *quick, "--timeline", "t.svg", "--trace-out", "t.steps.jsonl")
    t.same("neutral", "an output flag changes no figure", drawn["metrics"], plain["metrics"], "run")
    plausible(t, plain["metrics"], "run")
    seconds, budget, svg = plain["metrics"]["makespan_s"], plain["time_budget"], t.read("t.svg")
    totals = {
        "classes": sum(plain["time_classes"].values()),
        "waits": sum(sum(v.values()) if isinstance(v, dict) else v for v in plain["waiting_by_cause"].values()),
    }
    t.same(
        "agrees",
        "parts add up",
        totals,
        {"classes": sum(budget.values()), "waits": budget["waiting_s"]},
        "run",
        least=1e-3,
    )
    if t.case.kind in ("tasks", "stream", "workflow"):
        t.same(
            "agrees",
            "parts add up",
            {"time budget": sum(budget.values())},
            {"time budget": plain["agents"] * seconds},
            "run",
            least=1e-3,
        )
    title = ElementTree.fromstring(svg).findtext("{*}title") or ""
    t.check(
        "agrees",
        "a caption has the figure of JSON",
        shows(title, seconds),
        "run --timeline",
        f"{title!r}, not {seconds} s",
    )
    billed = [s for s in lines(t, "t.steps.jsonl") if s.get("gen_ai.operation.name") in ("chat", "x.api_error")]
    calls = [s for s in billed if s["gen_ai.operation.name"] == "chat"]
    exported = {
        name: sum(s.get(f"gen_ai.usage.{name}", 0) for s in billed) for name in ("input_tokens", "output_tokens")
    }
    t.same(
        "complete",
        "a trace has every token of its run",
        exported,
        {k: plain["metrics"][k] for k in exported},
        "run --trace-out",
    )
    if len(billed) > len(calls) and plain["metrics"]["cost"]:
        read = t.json("analyze", "t.steps.jsonl")["groups"][0]
        names = ("cost", "llm_calls", "input_tokens")
        t.same(
            "round trip",
            "read again, the figures are the same",
            {k: (read.get(k) or {}).get("mean") for k in names},
            {k: plain["metrics"][k] for k in names},
            "a trace with a failed call",
        )
    head = lines(t, "t.steps.jsonl")[0]
    strangers = {s["gen_ai.agent.name"] for s in calls} - {agent["gen_ai.agent.name"] for agent in head["agents"]}
    t.check("complete", "a trace lists the agents of its calls", not strangers, "", f"not listed: {sorted(strangers)}")
    if t.case.kind in WRITTEN - {"loop"} and plain["ending"] == "completed" and not plain["metrics"]["failed_calls"]:
        t.same(
            "complete",
            "a trace has every call of its run",
            # A call that the end of the run cuts off is billed, but is no reply.
            {"calls": sum(not s.get("x.cut") for s in calls)},
            {"calls": plain["metrics"]["llm_calls"]},
        )
    # The time for which a call waits is drawn as a wait, not as its bar.
    lasting = sum(s["end_us"] - s["start_us"] - s.get("x.wait_us", 0) > seconds * 1e6 / 200 for s in calls)
    if lasting <= 150:
        t.check(
            "complete",
            "a timeline has every call",
            len(bars(svg)) >= lasting,
            "run",
            f"{len(bars(svg))} bars for {lasting} calls",
        )


NOUNS = {"tasks": "a scenario", "plan": "a plan", "recording": "a recording", "pilot": "a pilot table"}
# Commands with the options that make them quick.
READERS: dict[str, list[Json]] = {
    "run": [],
    "compare": ["-r", 2, "-n", 2],
    "plan": [],
    "anomalies": [],
    "replay": [],
    "analyze": [],
    "explore": ["--states", 10],
    "forecast": ["-r", 10, "--max-agents", 1],
    "fit": [],
    "report": [],
}


@probe(set(NOUNS), 0.6)
def help_is_true(t: Trial) -> None:
    """A command refuses a kind of input if and only if its help leaves that kind out."""
    noun = NOUNS[t.case.kind]
    for command in t.rng.sample(sorted(READERS), 3):
        is_named = noun in " ".join(t.run(command, "--help").split("Options:")[0].split("Arguments:")[1].split())
        t.run(command, t.input.path, *READERS[command], accept=EXIT_CODES)
        # The rows of a pilot with tokens are also a log of calls.
        is_log = t.case.kind == "pilot" and "input_tokens=input_tokens" in t.errors
        is_true = f"this is {noun}," not in t.errors if is_named else t.code == 2 or is_log
        t.check("ends", "a command takes what its help names", is_true, f"{command} of {noun}", t.errors[:120])


@probe(ALL - {"pilot"}, 0.7)
def outputs_of_studies(t: Trial) -> None:
    sizes = (
        0
        if t.case.kind == "lesson" or t.case.name == "new-unreliable"
        else t.rng.choice([two_sizes(t), "1,2,3,5", "2,6", 0])
    )
    quick = [*job(t, sizes), "-r", 3, "-t", 1]
    plain = [word for word in job(t) if word not in ("--prices", "prices.yaml")]
    modes: list[list[Json]] = [
        ["--dry-run"],
        ["--verify"],
        ["--independent"],
        ["--adaptive", "--max-reps", 20],
        ["-o", "out", "--per-run", "jsonl"],
    ]
    commands: list[list[Json]] = [
        ["sweep", *quick, "--html", "sweep.html"],
        ["sweep", *quick, "-v", "--html", "sweep.html"],
        ["sweep", *quick, *t.rng.choice(modes)],
        ["compare", *job(t), "-r", 3, "-t", 1, "--html", "compare.html", "--timeline", "compare.svg"],
        ["plan", *plain, "--html", "plan.html"],
    ]
    if t.case.kind in SCENARIOS:
        commands += [["anomalies", *plain, "--all"]]
    if t.case.name in ("teams", "paper", "new-study"):
        commands = commands[3:]
    for command in t.rng.sample(commands, 2):
        t.run(
            *command,
            "--format",
            t.rng.choice(["table", "table", "csv", "markdown", "json"]),
            accept=(0, 1, 4) if command[0] == "anomalies" else (0,),
        )


@probe(ALL, 0.3)
def commands_that_may_refuse(t: Trial) -> None:
    path, flags = t.input.path, t.input.flags
    commands: list[list[Json]] = [
        ["explore", *job(t, 2), "--states", 300, "--diagram", "e.svg", "--clocks", "--title", "A search"],
        ["forecast", path, "-r", 10, "--max-agents", 2, "--threads", 1],
        ["fit", path, "--resamples", 20],
        ["replay", path, "--html", "replay.html"],
        ["analyze", path, "--html", "analyze.html"],
        ["analyze", path, "--as", "paper"],
        ["calibrate", path, "-o", "learned.yaml"],
        ["check", path, "-t", 1] if t.case.kind in WRITTEN else ["import", "auto", path],
        ["sweep", path, *flags, "-n", two_sizes(t), "-r", 2, "-t", 1, "--design", "lhs:3"],
        [
            "sweep",
            *job(t),
            "-r",
            2,
            "-t",
            1,
            "--axis",
            "error_rate=0..0.3",
            "--sensitivity",
            "morris:2",
            "--resamples",
            20,
        ],
    ]
    if t.case.kind in WRITTEN:
        commands += [
            [
                "optimal",
                *job(t, two_sizes(t)),
                "-r",
                100,
                "--max-reps",
                150,
                "-t",
                1,
                "-a",
                t.input.scenario.get("architecture", "self_claim"),
                "--objective",
                objective,
                "--svg",
                "front.svg",
                "--html",
                "optimal.html",
            ]
            for objective in ("cost", "quality")
        ]
        commands += [
            [
                "sweep",
                *job(t, "1..4"),
                "--max-reps",
                40,
                "-t",
                1,
                "--find",
                "crossover",
                "--between",
                "error_rate=0,error_rate=0.2",
                "--scan",
                3,
                "--html",
                "find.html",
            ],
            [
                "compare",
                *job(t),
                "-r",
                3,
                "-t",
                1,
                "--between",
                "error_rate=0,error_rate=0.2",
                "--html",
                "between.html",
                "--timeline",
                "between.svg",
            ],
        ]
    for command in t.rng.sample(commands, 3):
        t.run(*command, "--format", t.rng.choice(["table", "csv", "markdown", "json"]), accept=EXIT_CODES)


@probe(ALL - {"lesson"}, 0.3)
def foreign_keys(t: Trial) -> None:
    """Documented keys on inputs of every kind. A refusal is allowed."""
    if t.case.name in ("teams", "paper", "new-study"):
        return
    mechanisms = {
        **EXTRAS["tasks"],
        **EXTRAS["load"],
        "load": {"workload": {"requests": {"count": 5, "interarrival": "5s"}}},
        "items": {"workload": {"items": 7}},
    }
    for _ in range(3):
        settings = [random_setting(t.rng, t.keys)] if t.rng.random() < 0.4 else []
        for name in t.rng.sample(sorted(mechanisms), 2 - len(settings)):
            settings += [f"{path}={json.dumps(value)}" for path, value in leaves(mechanisms[name], lists=True)]
        words = [*job(t), *(word for setting in settings if setting for word in ("--set", setting))]
        answer = t.json("sweep", *words, "-r", 2, "-t", 1, "--html", "sweep.html", *QUICK, accept=EXIT_CODES)
        if t.code == 0:
            for row in answer["rows"][-1:]:
                if row.get("completed"):
                    plausible(t, {k.removesuffix(".mean"): v for k, v in row.items() if k.endswith(".mean")}, "sweep")
            t.run("run", *words, *QUICK, "--timeline", "t.svg", t.rng.choice(["--narrate", "-v"]), accept=EXIT_CODES)


@probe({"built-in"}, 1)
def large_dry_run(t: Trial) -> None:
    if t.case.name == "hello":
        t.run("sweep", t.input.path, "-n", "1..100000", "--dry-run", accept=EXIT_CODES)


@probe({"built-in"}, 1)
def without_input(t: Trial) -> None:
    if t.case.name != "hello":
        return
    commands: list[list[Json]] = [
        ["list", "scenarios"],
        ["explain", "speedup"],
        ["lesson"],
        ["lesson", "amdahl", "--answer"],
        ["new"],
        ["man", "-o", "man"],
        ["infer-p", "--t1", "45m", "--tn", "19m", "--n", 3],
        ["sweep", "hello", "--job-script", "parallel", "-o", "out"],
    ]
    for command in commands:
        t.run(*command)
    for command in (["schema"], ["completions", "bash"]):
        t.check(
            "complete",
            "a file that was asked for is written",
            "sweep" in t.call([t.program.binary, *command]),
            command[0],
        )


@probe({"tasks", "workflow", "load", "stream"}, 0.3)
def huge_prompts(t: Trial) -> None:
    """Prompts beyond 32 bits are counted in full, refused, or warned of."""
    parts = ["system", "briefing"] if t.case.kind in ("tasks", "stream") else ["system"]
    settings = [word for part in parts for word in ("--set", f"team.profile.tokens.{part}={2**32 - 100}")]
    run = one_run(t, *settings, *QUICK, accept=(0, 2))
    if t.code == 0 and run["metrics"]["llm_calls"]:
        is_warned = any(note["code"] == "too-many-tokens" for note in run["notes"])
        t.check("well-formed", "no count saturates silently", is_warned or not run["metrics"]["input_tokens"], "run")
