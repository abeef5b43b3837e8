"""Probes that read again what brooks has written."""

from __future__ import annotations

import json
import re
import statistics
import sys

from harness import EXIT_CODES, Page, Trial, csv_rows
from inputs import MODELS, Json
from probes import (
    FIGURES,
    QUICK,
    READS,
    RECORDED,
    REPS,
    SCENARIOS,
    WRITTEN,
    job,
    means,
    one_run,
    point,
    probe,
    sweep,
    totals,
    two_sizes,
)


def skipped_steps(t: Trial) -> int:
    """The number of tasks in a workflow's trace that no step completes, such as lost races and unused fallbacks."""
    one_run(t, "--trace-out", "skipped.steps.jsonl", *QUICK)
    header, *steps = map(json.loads, t.read("skipped.steps.jsonl").splitlines())
    events = [event for step in steps for event in step.get("task.events", [])]
    completed = {event["task"] for event in events if event["event"] == "complete"}
    return len(header["tasks"]) - len(completed)


@probe(SCENARIOS | {"plan"}, 0.7)
def trace_of_run(t: Trial) -> None:
    ending = t.rng.choice(["steps.jsonl", "steps.jsonl", "otlp.jsonl", "otlp.jsonl", "trace.json"])
    name = f"t.{ending}"
    run = one_run(t, "--trace-out", name, *QUICK)
    if run["ending"] != "completed":
        return
    figures = run["metrics"]
    if ending == "trace.json":
        t.run("replay", name, accept=EXIT_CODES)
        names_itself = re.search("Perfetto|Chrome", t.errors) and ".steps.jsonl" in t.errors
        t.check(
            *READS, t.code == 0 or bool(names_itself), "a Perfetto trace is neither read nor recognised", t.errors[:120]
        )
        if t.code:
            return
    replayed = t.json("replay", name, "--timeline", "replay.svg", under=READS)
    right = {
        "seconds": figures["makespan_s"],
        "input_tokens": figures["input_tokens"],
        "output_tokens": figures["output_tokens"],
    }
    seen = {k: v or 0 for k, v in totals(replayed).items()}
    if t.same("round trip", "read again, the figures are the same", seen, right, f"replay of {ending}", least=2e-3):
        t.same(
            "round trip",
            "an exact replay is exact",
            {"seconds": seen["replayed"]},
            {"seconds": seen["seconds"]},
            ending,
            least=2e-3,
        )
    if ending != "trace.json":
        group = t.json("analyze", name, under=READS)["groups"][0]
        one_step_a_task = t.case.kind in ("loop", "plan") or t.case.name == "new-tasks"
        shared = (
            "llm_calls",
            "attempts",
            "conflicts",
            "messages_sent",
            "failed_calls",
            "retries",
            "response_s",
            "quality",
        )[one_step_a_task:]
        budget = run["time_budget"]
        if t.input.is_workflow:
            # The trace has lanes for roles or requests, so it leaves out idle slots.
            budget = {part: seconds for part, seconds in budget.items() if part != "waiting_s"}
            # A run counts a step that it skips as an attempt that takes no time. Its trace has no such step.
            if skipped := skipped_steps(t):
                figures = {**figures, "attempts": figures["attempts"] - skipped}
                shared = tuple(name for name in shared if name != "response_s")
                response = group["response_s"]["mean"]
                is_within_run = 0 <= response <= figures["makespan_s"] + 1e-6
                t.check("round trip", "no step takes longer than the run", is_within_run, "analyze", f"{response} s")
        t.same(
            "round trip",
            "read again, the figures are the same",
            {k: (group.get(k) or {}).get("mean") for k in shared},
            {k: figures[k] for k in shared},
            "analyze",
        )
        t.same(
            "round trip",
            "read again, the figures are the same",
            replayed["runs"][0]["time_budget"],
            budget,
            "time budget of replay",
            least=2e-3,
        )
        if t.case.kind in WRITTEN:
            found = [
                {a["anomaly"]: a["found"] for a in t.json("anomalies", *source, accept=(0, 1, 4))["anomalies"]}
                for source in ([name], job(t))
            ]
            t.same("round trip", "read again, the figures are the same", found[0], found[1], "anomalies")
    if t.rng.random() < 0.6 and figures["llm_calls"]:
        t.run("sweep", name, "-n", two_sizes(t), "-r", 3, "-t", 1, "--html", "sweep.html", under=READS)


@probe(RECORDED, 1)
def recorded_totals(t: Trial) -> None:
    source, truth = [t.input.path, *t.input.flags], t.input.truth
    first = totals(t.json("replay", *source))
    t.same(
        "agrees",
        "tokens times prices are the cost",
        first,
        {k: truth[k] for k in ("input_tokens", "output_tokens", "cost")},
        "replay",
    )
    t.same(
        "round trip",
        "an exact replay is exact",
        {"seconds": first["replayed"]},
        {"seconds": truth["seconds"]},
        "a log",
        least=0.01,
    )
    t.run("import", "auto", t.input.path, "-o", "copy.steps.jsonl")
    t.same(
        "round trip",
        "read again, the figures are the same",
        totals(t.json("replay", "copy.steps.jsonl", *t.input.flags, under=READS)),
        first,
        "replay of an import",
    )
    before = point(t)
    t.same(
        "round trip",
        "read again, the figures are the same",
        point(t, path="copy.steps.jsonl", under=READS),
        before,
        "sweep of an import",
    )
    t.same(
        "agrees",
        "commands agree on a point",
        means(t.json("replay", *job(t))["rows"][-1]),
        means(t.json("sweep", *job(t), "-t", 1)["rows"][-1]),
        "replay -n and sweep",
    )
    if t.case.kind == "recording":
        row = sweep(t, sizes=int(truth["sizes"]), reps=400 if truth["runs"] > 1 else 2)["rows"][-1]
        t.same(
            "agrees",
            "the recorded team costs what was recorded",
            {"cost": row["cost.mean"], "seconds": row["makespan_s.mean"]},
            {k: truth[k] / truth["runs"] for k in ("cost", "seconds")},
            "sweep",
            0.06 if truth["runs"] > 1 else 0.005,
        )
    if truth["runs"] == 1:
        name = f"out.{t.rng.choice(['steps.jsonl', 'otlp.jsonl'])}"
        t.run("replay", *source, "--trace-out", name, "--timeline", "replay.svg", "--html", "replay.html")
        t.same(
            "round trip",
            "read again, the figures are the same",
            totals(t.json("replay", name, *t.input.flags, under=READS)),
            first,
            f"replay of replay's {name}",
            least=2e-3,
        )


@probe(RECORDED, 1)
def saved_recording(t: Trial) -> None:
    rows = sweep(t)["rows"]
    t.run("replay", t.input.path, *t.input.flags, "--save", "saved.yaml")
    team = [] if t.case.kind == "recording" else ["-a", rows[0]["architecture"].split()[0]]
    saved = t.json("sweep", "saved.yaml", "-n", t.input.agents, *team, "-r", REPS, "-t", 1, under=READS)["rows"][0]
    t.same("round trip", "read again, the figures are the same", means(saved), means(rows[0]), "replay --save", 1e-3)
    t.write("double.yaml", {"models": {m: {k: 2 * v for k, v in p.items()} for m, p in MODELS.items()}})
    double = t.json("sweep", t.input.path, "--prices", "double.yaml", "-n", t.input.agents, "-r", REPS, "-t", 1)[
        "rows"
    ][0]
    t.same(
        "neutral",
        "twice the prices is twice the cost",
        means(double),
        {**means(rows[0]), "cost": 2 * rows[0]["cost.mean"]},
        "--prices",
        1e-3,
    )
    t.run("calibrate", t.input.path, "-o", "learned.yaml", accept=EXIT_CODES)
    if t.code == 0:
        t.run(
            "run",
            t.write(
                "uses.yaml",
                {"workload": {"tasks": 4}, "team": {"agents": 2, "profile": "learned.yaml"}, "replications": 3},
            ),
            under=READS,
        )


@probe(WRITTEN | RECORDED, 0.4)
def sweep_is_read(t: Trial) -> None:
    rows = sweep(t, "-o", "out", "--per-run", "csv", sizes="1,2,3,4")["rows"]
    if t.case.kind in ("stream", "load") or len(rows) != 4 or any(row["completed"] < row["runs"] for row in rows):
        return
    if len({row["makespan_s.mean"] for row in rows}) == 1:
        return
    source = t.rng.choice(["out", "out/sweep.csv", "out/sweep.parquet", "out/points.csv", "out/runs.csv"])
    if "scaled" not in t.case.extras:
        fitted = t.json("fit", source, "--resamples", 20, "--svg", "fit.svg", under=READS)
        speedups = {p["agents"]: p["speedup"] for p in fitted.get("curves", [fitted])[0]["points"]}
        t.same(
            "round trip",
            "read again, the figures are the same",
            {"speedup": speedups.get(4)},
            {"speedup": rows[0]["makespan_s.mean"] / rows[3]["makespan_s.mean"]},
            f"fit {source}",
            0.02,
        )
    if t.case.kind in WRITTEN and source != "out":
        sweep(t, "--measured", source, sizes="1,2,3,4", under=READS)


@probe(WRITTEN | RECORDED | {"plan"}, 0.3)
def shards(t: Trial) -> None:
    sizes = two_sizes(t)
    whole = sweep(t, sizes=sizes)
    for index in (1, 2):
        t.run(
            "sweep",
            *job(t, sizes),
            "-r",
            REPS,
            "-t",
            index,
            *(QUICK if t.case.kind in SCENARIOS else ()),
            "--shard",
            f"{index}/2",
            "-o",
            "parts",
        )
    t.run("merge", "parts", "-o", "merged", under=READS)
    names = (*FIGURES, "speedup")
    t.same(
        "round trip",
        "read again, the figures are the same",
        means(csv_rows(t.read("merged/sweep.csv"))[-1], names),
        means(whole["rows"][-1], names),
        "merge",
    )
    t.run("report", "merged", "-o", "again.html", under=READS)
    headline = whole["answer"]["headline"][0]
    t.check(
        "round trip",
        "a report has the headline of its sweep",
        " ".join(headline.split()) in " ".join(Page(t.read("again.html")).text.split()),
        "merge",
        headline,
    )


@probe({"tasks"}, 0.5)
def job_of_flags(t: Trial) -> None:
    """A sweep without a file reaches Amdahl's law, and the scenario that it stores repeats it."""
    serial, agents = t.rng.randint(0, 4), t.rng.randint(2, 5)
    tasks = serial + agents * t.rng.randint(1, 4)
    flags = ["--tasks", tasks, "--serial", serial / tasks, "--latency", "7s", "-n", f"1,{agents}", "-r", REPS, *QUICK]
    t.same(
        "agrees",
        "faultless agents reach Amdahl's law",
        {"speedup": t.json("sweep", *flags)["rows"][-1]["speedup.mean"]},
        {"speedup": tasks / (serial + (tasks - serial) / agents)},
        "sweep --tasks",
    )

    profile = t.rng.choice(["quick", t.write("mine.yaml", {"latency": "9s", "tokens": {"system": 500}})])
    first = t.json("sweep", *flags, "--profile", profile, "--error-rate", 0.2, "-o", "out")["rows"][-1]
    again = t.json("sweep", "out/scenario.yaml", under=READS)["rows"][-1]
    t.same("round trip", "read again, the figures are the same", means(again), means(first), "a stored job")


@probe({"recording"}, 1)
def profile_of_calls(t: Trial) -> None:
    """One attempt at each of a log's calls uses the tokens of the log."""
    learned = t.json("calibrate", t.input.path, "--method", "parametric", "-o", "mine.yaml")
    flags = ["--tasks", learned["calls"], "--profile", "mine.yaml", "--error-rate", 0, "-n", 1, "-r", 2, *QUICK]
    t.same(
        "round trip",
        "read again, the figures are the same",
        means(t.json("sweep", *flags, under=READS)["rows"][0]),
        {k: t.input.truth[k] for k in ("input_tokens", "output_tokens")},
        "calibrate on calls",
        0.01,
    )


@probe({"built-in"}, 0.3)
def copy_of_built_in(t: Trial) -> None:
    t.run("new", "copy.yaml", "--from", t.input.path)
    t.same(
        "round trip",
        "read again, the figures are the same",
        t.json("run", *job(t, path="copy.yaml"), *QUICK, under=READS)["metrics"],
        one_run(t, *QUICK)["metrics"],
        "new",
    )


@probe({"plan"}, 1)
def forecast(t: Trial) -> None:
    options = [extra for extra in t.case.extras if extra.startswith("--")]
    unsaved = [o for o in options if o.startswith(("--deadline", "--budget", "--value"))]
    size = ["-r", REPS, "--max-agents", 3, "--threads", 1]

    def teams(answer: Json) -> Json:
        return {
            f"{k} of a team ({team['agents']} {team['architecture']})": (team[k] or {}).get("mean")
            for team in answer["teams"]
            for k in ("time_s", "cost")
        }

    def order(path: str, **more: Json) -> Json:
        work = t.json("plan", path, **more)["work"]
        return {k: work[k] for k in ("tasks", "dependencies", "longest_chain", "write_overlaps", "work_s")}

    answer = t.json(
        "forecast",
        t.input.path,
        *options,
        *size,
        "--save",
        "saved.yaml",
        "--schedule",
        "schedule.md",
        "--html",
        "forecast.html",
        accept=(0, 1),
    )
    t.run(
        "forecast", t.input.path, *options, *size, "--format", t.rng.choice(["table", "csv", "markdown"]), accept=(0, 1)
    )
    t.same(
        "complete", "a schedule has every task", {"tasks": len(answer["schedule"])}, {"tasks": t.input.truth["tasks"]}
    )
    for team in answer["teams"]:
        spread = team["time_s"]
        t.check(
            "monotone",
            "quantiles are in order",
            0 < spread["p10"] <= spread["p50"] <= spread["p80"] <= spread["p90"],
            "forecast",
            str(spread),
        )
    again = t.json("forecast", "saved.yaml", *unsaved, "--threads", 1, accept=(0, 1), under=READS)
    t.same("round trip", "read again, the figures are the same", teams(again), teams(answer), "forecast --save")
    advised = [
        team
        for team in answer["teams"]
        if (team["agents"], team["architecture"]) == (answer["advice"]["agents"], answer["advice"]["architecture"])
    ][0]
    row = t.json(
        "sweep", "saved.yaml", "-n", advised["agents"], "-a", advised["architecture"], "-t", 1, *QUICK, under=READS
    )["rows"][0]
    t.same(
        "agrees",
        "commands agree on a point",
        means(row),
        {"makespan_s": advised["time_s"]["mean"], "cost": advised["cost"]["mean"]},
        "forecast and sweep of its scenario",
    )
    right = order(t.input.path)
    t.write("listed.csv", t.run("plan", t.input.path, "--tasks", "--format", "csv"))
    t.same(
        "round trip",
        "read again, the figures are the same",
        order("listed.csv", under=READS),
        right,
        "plan --tasks",
        0.02,
    )
    t.same(
        "round trip",
        "read again, the figures are the same",
        order("schedule.md", under=READS),
        {k: right[k] for k in ("tasks", "longest_chain")},
        "schedule",
    )
    if not any(o.startswith(("--review", "--quota")) for o in options):
        slower = t.json("forecast", t.input.path, *options, *size, "--review", "30m", accept=(0, 1))
        t.check(
            "monotone",
            "more to do is not faster",
            slower["teams"][0]["time_s"]["mean"] >= answer["teams"][0]["time_s"]["mean"],
            "forecast --review",
        )


@probe({"pilot"}, 1)
def votes(t: Trial) -> None:
    rows = t.json("sweep", t.input.path, "-n", "1,3,5", "--set", "agreement.vote=first_right", "--html", "pilot.html")[
        "rows"
    ]
    for team in {row["team"] for row in rows}:
        curve = [row["quality.mean"] for row in rows if row["team"] == team and row["agreement.vote"] == "first_right"]
        t.check(
            "monotone",
            "more tries at a test are not worse",
            all(a <= b + 1e-9 <= 1 + 2e-9 for a, b in zip(curve, curve[1:], strict=False)),
            "pilot",
            str(curve),
        )
    answers = csv_rows(t.input.files[t.input.path])
    alone = t.json(
        "sweep",
        t.input.path,
        "-n",
        1,
        "--set",
        "profile=model-b" if "two models" in t.case.extras else "agreement.vote=majority",
    )["rows"]
    right = statistics.fmean(a["right"] for a in answers if a["model"] == answers[-1]["model"])
    t.same(
        "agrees",
        "one vote is as good as the pilot's answers",
        {"quality": alone[0]["quality.mean"]},
        {"quality": right},
        "pilot",
        least=0.03,
    )
    t.run("sweep", t.input.path, "--format", t.rng.choice(["csv", "markdown"]), "-v", "--html", "pilot.html")
    t.run("baseline", "record", t.input.path, "-n", "1,3", "-r", REPS, "-t", 1, "-o", "base.json", accept=EXIT_CODES)
    if t.code == 0:
        t.run("check", "base.json", "-t", 1, "--junit", "j.xml", under=("round trip", "a fresh baseline passes"))
    head, *rest = t.input.files[t.input.path].splitlines(keepends=True)
    turned = t.json(
        "sweep",
        t.write("turned.csv", head + "".join(reversed(rest))),
        "-n",
        "1,3,5",
        "--set",
        "agreement.vote=first_right",
    )["rows"]
    t.same(
        "neutral",
        "the order of keys or rows changes nothing",
        dict(enumerate(sorted(r["quality.mean"] for r in turned))),
        dict(enumerate(sorted(r["quality.mean"] for r in rows))),
        "pilot",
        1e-3,
    )
    t.run(
        "sweep",
        *job(t),
        "-r",
        2,
        "-t",
        1,
        "--set",
        t.rng.choice(["latency=5s", "crash_rate=0.05", "api_errors.rate=0.1"]),
    )


@probe({"tasks", "workflow", "recording"}, 0.3)
def outputs_as_inputs(t: Trial) -> None:
    """Whatever brooks has written, another command reads it or says what it is."""
    t.write("answer.json", sweep(t, "-o", "out", "--per-run", t.rng.choice(["csv", "jsonl", "parquet"]), reps=2))
    # A workflow's folder also holds its scenario and its recording, which are ordinary inputs.
    files = sorted(path.name for path in (t.folder / "out").glob("[!.]*.*"))
    outputs = ["out", "answer.json", *(f"out/{name}" for name in files if not name.endswith((".yaml", ".steps.jsonl")))]
    for name in t.rng.sample(outputs, 3):
        command = t.rng.choice(["replay", "analyze", "plan", "run", "forecast"])
        t.run(command, name, accept=EXIT_CODES)
        is_recognised = t.code == 2 and "does not take" in t.errors
        is_recording_read = t.code == 0 and name == "out" and any(file.endswith(".steps.jsonl") for file in files)
        t.check(*READS, is_recognised or is_recording_read, f"{command} {name}", t.errors[:120])


# Sends each line of its input to a server in the same process, which returns it as the reply.
ECHO_CLIENT = """
import http.server, sys, threading, urllib.request

class Echo(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + body)

server = http.server.HTTPServer(("127.0.0.1", 0), Echo)
threading.Thread(target=server.serve_forever, daemon=True).start()
for line in sys.stdin.buffer:
    urllib.request.urlopen(f"http://127.0.0.1:{server.server_port}/v1/chat/completions", line).read()
"""


@probe({"recording"}, 0.1)
def recorded_program(t: Trial) -> None:
    usages = [{"prompt_tokens": t.rng.randint(1, 9000), "completion_tokens": t.rng.randint(1, 900)} for _ in range(12)]
    calls = "".join(json.dumps({"model": "gpt-4o", "usage": usage}) + "\n" for usage in usages)
    t.run("record", "-o", "program.jsonl", "--", sys.executable, "-c", ECHO_CLIENT, stdin=calls)

    right = {
        "calls": len(usages),
        "input_tokens": sum(usage["prompt_tokens"] for usage in usages),
        "output_tokens": sum(usage["completion_tokens"] for usage in usages),
    }
    seen = totals(t.json("replay", "program.jsonl", under=READS))
    t.same("round trip", "read again, the figures are the same", seen, right, "replay of a recorded program")


@probe({"recording"}, 0.1)
def rehearsed_program(t: Trial) -> None:
    usages = [{"prompt_tokens": t.rng.randint(1, 9000), "completion_tokens": t.rng.randint(1, 900)} for _ in range(6)]
    calls = "".join(json.dumps({"model": "gpt-4o", "usage": usage}) + "\n" for usage in usages)
    (t.folder / "calls.txt").write_text(calls)
    # A rehearsed program gets no input.
    client = ECHO_CLIENT.replace("sys.stdin.buffer", "open('calls.txt', 'rb')")
    program = ["--", sys.executable, "-c", client, "{n}"]
    t.run("record", "-n", 1, "-o", "program.jsonl", "--replies", "program.replies", *program)

    rehearse = ["rehearse", "program.replies", "-n", "1,2", "-o", "rehearsed.jsonl"]
    t.run(*rehearse, "--brief", "--format", "csv", "--html", "page.html", "--svg", "figure.svg", *program)
    rows = json.loads(t.run(*rehearse, "--format", "json", *program))["rows"]

    seen = {row["agents"]: row["input_tokens.mean"] for row in rows}
    right = dict.fromkeys([1, 2], sum(usage["prompt_tokens"] for usage in usages))
    t.same("round trip", "read again, the figures are the same", seen, right, "rehearsal of a recorded program")
