"""Probes that check that every output of a sweep gives the answer of its screen."""

from __future__ import annotations

import json
import re

from harness import EXIT_CODES, Page, Trial, csv_rows, readable_text, shows
from inputs import Json
from probes import ALL, job, probe

ADVICE = re.compile(r"\bUse (?:a concurrency of |a pool of |at least )?(\d[\d,]*)\b")
VERDICT = re.compile(r"(?m)^(Amdahl|Gustafson|Gunther)'s law +(\w+)")
MARKED_ROW = re.compile(r"(?m)^ +(\d[\d,]*) .* \*.*$")


def advised_sizes(text: str) -> set[int]:
    return {int(size.replace(",", "")) for size in ADVICE.findall(" ".join(text.split()))}


def size_of(team: Json) -> int:
    return int(team["agents"] if "agents" in team else team["agreement.of"])


def sweep_arguments(t: Trial) -> list[Json]:
    """A job of tasks leaves its sizes to the search. Other inputs have their own sizes, or these."""
    if t.case.kind == "tasks":
        return [*job(t, "auto"), "-r", 3, "-t", 1]
    if t.case.kind == "pilot":
        return [t.input.path, *t.input.flags]
    return [*job(t, "1,2,4"), "-r", 3, "-t", 1]


@probe(ALL - {"lesson"}, 0.7)
def one_answer(t: Trial) -> None:
    if t.case.name in ("teams", "paper", "new-study"):
        return
    words = sweep_arguments(t)
    screen = t.run("sweep", *words, "-o", "out", "--html", "page.html", "--svg", "figure.svg", accept=EXIT_CODES)
    # A team of named members cannot have other sizes.
    if t.code == 2:
        return
    whole = t.json("sweep", *words)
    brief = t.json("sweep", *words, "--brief")
    table = t.run("sweep", *words, "--brief", "--format", "csv")

    texts = {"screen": screen, "brief CSV": t.errors, "JSON": json.dumps(whole), "brief JSON": json.dumps(brief)}
    texts["CSV"] = t.run("sweep", *words, "--format", "csv") + t.errors
    texts["Markdown"] = t.run("sweep", *words, "--format", "markdown")
    texts["page"] = Page(t.read("page.html")).text
    if (t.folder / "figure.svg").exists():
        texts["figure"] = readable_text("svg", t.read("figure.svg"))

    # Under several conditions, each has its own chosen team.
    named = advised_sizes(" ".join(whole["headline"]))
    if len(whole["chosen"]) > 1:
        named |= {size_of(team) for team in whole["chosen"]}
    for name, text in texts.items():
        others = advised_sizes(text) - named
        t.check("agrees", "every 'Use N' is the headline's", not others, name, f"{others}, not {named}")

    check_brief(t, screen, whole, brief, table)


def check_brief(t: Trial, screen: str, whole: Json, brief: Json, table: str) -> None:
    def check(what: str, ok: bool, detail: object = "") -> None:
        t.check("agrees", "--brief is the screen", ok, what, str(detail))

    check("headline", brief["headline"] == whole["headline"], brief["headline"])
    check("first line", " ".join(brief["headline"][0].split()) in " ".join(screen.split()), brief["headline"][0])
    check("chosen", [*map(size_of, brief["chosen"])] == [*map(size_of, whole["chosen"])])
    check("brief.csv", t.read("out/brief.csv") == table)
    marks = [(size_of(row), row["advised"]) for row in brief["points"]]
    check("points", marks == [(size_of(row), row["advised"] == "true") for row in csv_rows(table)])

    advised = [row for row in brief["points"] if row["advised"]]
    sizes = {size_of(row) for row in advised}
    check("advised is chosen", sizes <= {size_of(team) for team in brief["chosen"]}, sizes)
    if len(brief["chosen"]) == 1:
        # Under a load, the headline may name the workers of a pool instead of the concurrency.
        marked = sizes | {row["slots"] for row in advised if "slots" in row}
        check("the headline's team is marked", advised_sizes(brief["headline"][0]) <= marked, marked)
    if t.case.kind == "pilot":
        return

    is_one_curve = len(marks) == len({size for size, _ in marks})
    if is_one_curve and re.search(r"(?m)^ +(agents|workers|concurrency) ", screen):
        stars = {int(size.replace(",", "")) for size in MARKED_ROW.findall(screen)}
        check("stars", stars == sizes, f"{stars} on the screen, {sizes} in points")
        for row in advised if t.case.kind in ("tasks", "plan", "loop", "session") else []:
            check("time", shows(screen, row["time_s"]), row["time_s"])

    stored = csv_rows(t.read("out/verdicts.csv"))
    verdicts = [(row["law"], row["verdict"]) for row in brief["verdicts"]]
    check("verdicts.csv", verdicts == [(row["law"], row["verdict"]) for row in stored])
    for law, word in VERDICT.findall(screen):
        check("a law's line starts with its verdict", (law.lower(), word.lower()) in verdicts, f"{law}: {word}")
