"""Probes that ask the Python package and the playground what the command line is asked."""

from __future__ import annotations

import json
import pathlib

from harness import Stop, Trial
from inputs import Json
from probes import FIGURES, QUICK, RECORDED, REPS, WRITTEN, means, probe, totals

CALL_PYTHON = """
import brooks, json, sys, warnings
warnings.simplefilter("ignore")
answers = [getattr(brooks, name)(*arguments, **options) for name, arguments, options in json.load(sys.stdin)]
print(json.dumps([answer.rows() if isinstance(answer, brooks.Table) else answer for answer in answers]))
"""
AGREE = ("agrees", "front ends agree")


def settings(t: Trial) -> list[tuple[str, str]]:
    """The input's values of `--set`. Only the command line has `--prices`, so recordings go without it."""
    values = [
        value.split("=", 1) for flag, value in zip(t.input.flags, t.input.flags[1:], strict=False) if flag == "--set"
    ]
    return [(path, value) for path, value in values]


def source(t: Trial) -> list[str]:
    return [t.input.path, *(word for path, value in settings(t) for word in ("--set", f"{path}={value}"))]


def ask(t: Trial, program: list[str], questions: Json) -> Json:
    out = t.call(program, json.dumps(questions))
    last_line = (t.errors.strip().splitlines() or [""])[-1]
    if not t.check("ends", "documented input is accepted", t.code == 0, pathlib.Path(program[0]).name, last_line[:300]):
        raise Stop
    return json.loads(out)


def in_python(t: Trial, name: str, *arguments: Json, **options: Json) -> Json:
    return ask(t, [str(t.program.python), "-c", CALL_PYTHON], [[name, arguments, options]])[0]


def in_playground(t: Trial, *questions: Json) -> Json:
    script = pathlib.Path(__file__).with_name("playground.mjs")
    answers = ask(t, [str(t.program.node), str(script), str(t.program.module)], questions)
    for question, answer in zip(questions, answers, strict=True):
        if not t.check(
            "ends",
            "documented input is accepted",
            "errors" not in answer,
            f"playground: {question['ask']}",
            str(answer)[:300],
        ):
            raise Stop
        for key in ("timeline", "chart", "graph"):
            if answer.get(key):
                t.inspect(f"{key} of the playground", "html", answer[key])
        t.inspect("advice of the playground", "text", str(answer.get("advice")))
    return answers


def forecast_times(t: Trial, *options: Json) -> Json:
    return dict(enumerate(team["time_s"]["mean"] for team in t.json("forecast", t.input.path, *options)["teams"]))


@probe(WRITTEN | RECORDED | {"plan", "pilot"}, 1, needs="python")
def python(t: Trial) -> None:
    path, agents, given = t.input.path, t.input.agents, dict(settings(t))
    if t.case.kind != "pilot":
        run = t.json("run", *source(t), "-n", agents, *QUICK)
        simulated = in_python(t, "simulate", path, agents=agents, set=given | {"diagnosis.runs": 0})
        t.same(*AGREE, simulated["metrics"], run["metrics"], "simulate")

    swept = t.json("sweep", *source(t), "-n", agents, "-r", REPS, "-t", 1)
    # In Python, `reps` is the key `replications`, which makes a pilot's sweep a simulation. `--reps` does not.
    reps = None if t.case.kind == "pilot" else REPS
    advised = in_python(t, "advise", path, agents=agents, reps=reps, threads=1, set=given)
    names = ("quality",) if t.case.kind == "pilot" else FIGURES
    t.same(*AGREE, means(advised["rows"][-1], names), means(swept["rows"][-1], names), "advise")
    if t.case.kind != "pilot":
        rows = in_python(t, "sweep", path, agents=agents, reps=REPS, threads=1, set=given)
        t.same(*AGREE, means(rows[-1]), means(swept["rows"][-1]), "sweep")

    if t.case.kind in RECORDED:
        replayed = in_python(t, "replay", path, prices="prices.yaml")
        t.same(*AGREE, totals(replayed), totals(t.json("replay", path, *t.input.flags)), "replay")
    if t.case.kind == "plan":
        teams = in_python(t, "forecast", path, reps=REPS, max_agents=2, threads=1)["teams"]
        times = dict(enumerate(team["time_s"]["mean"] for team in teams))
        t.same(*AGREE, times, forecast_times(t, "-r", REPS, "--max-agents", 2, "--threads", 1), "forecast")


@probe(WRITTEN | RECORDED | {"plan", "pilot"}, 1, needs="module")
def playground(t: Trial) -> None:
    text = t.input.files[t.input.path]
    if t.case.kind not in WRITTEN:
        (answer,) = in_playground(t, {"ask": "forecast", "attach": {t.input.path: text}})
        if t.case.kind == "plan":
            times = dict(enumerate(team["time"] for team in answer["teams"]))
            t.same(*AGREE, times, forecast_times(t, "--threads", 1), "forecast")
        return
    # The playground's editor holds one file.
    if len(t.input.files) > 1:
        return

    setup = {"text": text, "settings": settings(t)}
    sizes = f"1,{max(t.input.agents, 2)}"
    run, curve = in_playground(
        t,
        {"ask": "run", **setup, "agents": t.input.agents},
        {"ask": "curve", **setup, "axes": [("agents", sizes)], "runs": 3, "details": True},
    )
    t.same(*AGREE, run, {"digest": t.json("run", *source(t), "-n", t.input.agents, *QUICK)["digest"]}, "run")
    t.run("sweep", *source(t), "-n", sizes, "-r", 3, "-t", 1, *QUICK, "-o", "out", "-q")
    t.same(*AGREE, curve, {"digest": t.json("report", "out")["digest"]}, "curve")
