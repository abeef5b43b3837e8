"""Probes that look at one point through several commands."""

from __future__ import annotations

import itertools
import json
import re
import shlex
import statistics
import xml.etree.ElementTree as ElementTree

from harness import EXIT_CODES, Page, Trial, csv_rows, shows, shows_money
from inputs import MODELS, PRICES, Json, nested
from probes import (
    FIGURES,
    QUICK,
    READS,
    RECORDED,
    REPS,
    WRITTEN,
    job,
    means,
    one_run,
    plausible,
    point,
    probe,
    sweep,
    two_sizes,
    variant,
)


def stated_time(row: Json) -> Json:
    """The time that an answer states. For a request it is exact where possible, while `makespan_s` is sampled."""
    return row["request_mean_s.mean"] or row["makespan_s.mean"]


@probe(WRITTEN | RECORDED | {"plan"}, 0.7)
def sweep_folder(t: Trial) -> None:
    answer = sweep(t, "-o", "out", "--per-run", "csv")
    row, runs = answer["rows"][-1], csv_rows(t.read("out/runs.csv"))
    runs = runs[-int(row["runs"]) :]
    done = [r for r in runs if r["ending"] == "completed"]
    t.same(
        "agrees",
        "a table has the figures of JSON",
        means(csv_rows(t.read("out/sweep.csv"))[-1]),
        means(row),
        "sweep.csv",
    )
    t.same(
        "agrees",
        "parts add up",
        {"runs": row["completed"] + row["stalled"] + row["timed_out"], "completed": len(done)},
        {"runs": row["runs"], "completed": row["completed"]},
        "sweep",
    )
    if done:
        plausible(t, {k.removesuffix(".mean"): v for k, v in row.items() if k.endswith(".mean")}, "sweep")
        t.same(
            "agrees",
            "a mean is the mean of its runs",
            {k: statistics.fmean(r[k] or 0 for r in done) for k in FIGURES},
            {k: v or 0 for k, v in means(row).items()},
            "runs.csv",
        )
        shares = sum(row[f"share.{k}"] for k in ("work", "service", "coordination", "waiting", "lost", "rework"))
        t.same("agrees", "parts add up", {"shares": shares}, {"shares": 1}, "sweep")
        short = csv_rows(t.read("out/points.csv"))[-1]
        t.same(
            "agrees",
            "a table has the figures of JSON",
            short,
            {
                "time_s": row["makespan_s.mean"],
                "speedup": row["speedup.mean"],
                "input_tokens": row["input_tokens.mean"],
            },
            "points.csv",
        )
    if t.case.kind in WRITTEN:
        printed = csv_rows(t.run("sweep", *job(t), "-r", REPS, "-t", 2, *QUICK, "--format", "csv"))[-1]
        t.same("agrees", "a table has the figures of JSON", means(printed), means(row), "--format csv")
        index = t.rng.randrange(len(runs))
        alone = one_run(t, "--replication", index, *QUICK)
        t.same(
            "agrees",
            "commands agree on a point",
            {**alone["metrics"], "ending": alone["ending"]},
            {k: runs[index][k] for k in (*FIGURES, "request_p95_s")},
            "run and runs.csv",
        )
    t.run("report", "out", "-o", "again.html", under=READS)
    again = Page(t.read("again.html")).text
    for headline in answer["answer"]["headline"][:1]:
        t.check(
            "round trip",
            "a report has the headline of its sweep",
            " ".join(headline.split()) in " ".join(again.split()),
            "report",
            headline,
        )
    t.same(
        "round trip",
        "read again, the figures are the same",
        means(sweep(t, "-o", "out", "--per-run", "csv", "--resume", under=READS)["rows"][-1]),
        means(row),
        "--resume",
    )


@probe(WRITTEN | RECORDED | {"plan"}, 0.6)
def one_point_everywhere(t: Trial) -> None:
    row = sweep(t)["rows"][0]
    right, team = {"makespan_s": row["makespan_s.mean"], "cost": row["cost.mean"] or 0}, row["architecture"].split()[0]
    choice = ["-a", team] if t.case.kind not in ("workflow", "load", "recording") else []
    t.run(
        "baseline",
        "record",
        *job(t),
        "-r",
        REPS,
        "-t",
        1,
        "-o",
        "base.json",
        accept=(0,) if row["completed"] == row["runs"] else EXIT_CODES,
    )
    if t.code == 0:
        stored = [p for p in json.loads(t.read("base.json"))["points"] if p["architecture"].split()[0] == team][0]
        if row["completed"]:
            t.same(
                "agrees",
                "commands agree on a point",
                {"makespan_s": stored["mean"], "cost": stored["more"].get("cost", {}).get("mean", 0)},
                right,
                "baseline and sweep",
            )
        verdict = t.json(
            "check",
            "base.json",
            "-t",
            1,
            "--junit",
            "j.xml",
            "--markdown",
            "c.md",
            accept=(0,) if row["completed"] else (0, 4),
            under=("round trip", "a fresh baseline passes"),
        )
        t.check(
            "round trip",
            "a fresh baseline passes",
            not row["completed"] or {p["verdict"] for p in verdict["points"]} == {"identical"},
            "not identical",
        )
    if not row["completed"]:
        return
    compared = t.json("compare", *job(t), *choice, "-r", REPS, "-t", 1)["comparisons"][0]["architectures"][0]
    t.same(
        "agrees",
        "commands agree on a point",
        {"makespan_s": compared["makespan_s"]["mean"], "speedup": (compared["speedup"] or {}).get("mean")},
        {"makespan_s": right["makespan_s"], "speedup": row["speedup.mean"]},
        "compare and sweep",
    )
    if t.case.kind in WRITTEN and row["completed"] == row["runs"]:
        twin = t.write("twin.yaml", {**t.input.scenario, "name": "twin"})
        first, second = t.json("compare", t.input.path, twin, *job(t)[1:], "-r", REPS, "-t", 1)["rows"]
        t.same(
            "neutral",
            "a copy compares as equal",
            second,
            {k: first[k] for k in ("time_s.mean", "cost.mean", "p95_s")},
            "compare",
        )
        if t.case.kind not in ("load", "stream") and not row["failed_requests.mean"]:
            t.same(
                "agrees",
                "commands agree on a point",
                {"makespan_s": first["time_s.mean"], "cost": first["cost.mean"] or 0},
                {"makespan_s": stated_time(row), "cost": row["request_cost.mean"] or right["cost"]},
                "compare of files and sweep",
                1e-3,
            )
        gap = t.json("diff", t.input.path, twin, *job(t)[1:], "-r", REPS)["makespan_s"]
        t.same(
            "agrees",
            "commands agree on a point",
            dict(zip("ab", gap["means"], strict=False)),
            dict.fromkeys("ab", right["makespan_s"]),
            "diff and sweep",
        )


@probe(WRITTEN | RECORDED, 0.3)
def optimal_agrees(t: Trial) -> None:
    row = sweep(t, reps=100)["rows"][0]
    if row["completed"] < row["runs"] or "scaled" in t.case.extras:
        return
    choice = ["-a", row["architecture"].split()[0]] if t.case.kind not in ("workflow", "load", "recording") else []
    answer = t.json(
        "optimal",
        *job(t, two_sizes(t)),
        *choice,
        "-r",
        100,
        "--max-reps",
        150,
        "-t",
        1,
        "--svg",
        "front.svg",
        accept=(0, 1, 2, 4) if t.case.kind in ("stream", "load") else (0, 1, 4),
    )
    if answer is None:
        return
    for team in (team for team in answer["teams"] if team["agents"] == row["agents"] and team["makespan_s"]):
        same_runs = row if team["runs"] == 100 else sweep(t, reps=team["runs"])["rows"][0]
        names = ("makespan_s", "cost") if answer["cost_unit"] == "$" else ("makespan_s",)
        t.same(
            "agrees",
            "commands agree on a point",
            {k: team[k]["mean"] for k in names},
            means(same_runs, names),
            "optimal and sweep",
        )


def suggested_settings(screen: str, given: list[str]) -> list[list[str]]:
    """Returns the settings of each suggestion on a screen. Consecutive ones may be valid only together."""
    setting = r"--set\s+('[^']+'|[^\s']+=\S+)"
    groups = set()
    for suggestion in re.finditer(rf"(?:{setting}\s*)+", screen.split("repeat:")[0]):
        words = [s.strip("'") if s.startswith("'") else s.rstrip(".,:;)") for s in re.findall(setting, suggestion[0])]
        # Capitals mark a placeholder, such as FILE or N.
        groups.add(tuple(word for word in words if word not in given and not re.search("[A-Z]{3}|=N$", word)))
    return [list(group) for group in sorted(groups) if group]


@probe(WRITTEN | RECORDED | {"plan", "pilot"}, 0.7)
def screen_repeats(t: Trial) -> None:
    """The screen has the figures of JSON, and each command or setting that it prints works."""
    words = ["sweep", *job(t, two_sizes(t)), "-r", REPS, "-t", 1]
    screen, answer = t.run(*words), t.json(*words)
    for advised in answer.get("answer", {}).get("advised", [])[:1]:
        row = answer["rows"][advised["row"]]
        if answer["answer"]["metric"] == "makespan_s" and row["makespan_s.mean"]:
            t.check(
                "agrees",
                "the screen has the figure of JSON",
                shows(screen, stated_time(row)),
                "sweep",
                f"{stated_time(row)} s is missing",
            )
        costs = [c for c in (row["cost.mean"], row["request_cost.mean"]) if c]
        if costs and "$" in screen:
            t.check(
                "agrees",
                "the screen has the figure of JSON",
                any(shows_money(screen, c) for c in costs),
                "sweep: cost",
                f"${costs} is missing",
            )
    command = re.search(r"repeat: brooks (.*)", screen, re.DOTALL)
    t.check("round trip", "the repeat command repeats", bool(command), "there is none")
    if command:
        again = t.run(*shlex.split(command[1].replace("\\\n", " ")), under=("round trip", "the repeat command repeats"))
        t.check(
            "round trip",
            "the repeat command repeats",
            again.split("repeat:")[0] == screen.split("repeat:")[0],
            "another screen",
        )
    remedies = [c["remedy"]["set"] for c in answer.get("causes") or [] if c.get("remedy")]
    others = [group for group in suggested_settings(screen, t.input.flags) if group not in remedies]
    assumed = [default["set"] for default in answer.get("assumed") or [] if default["set"]]
    for group in remedies[:2] + assumed[:4] + t.rng.sample(others, min(2, len(others))):
        t.run(
            "sweep",
            t.input.path,
            *t.input.flags,
            "-r",
            2,
            "-t",
            1,
            *(w for s in group for w in ("--set", s)),
            "-q",
            under=("round trip", "a suggested setting is accepted"),
        )


@probe({"tasks", "stream", "loop"}, 0.4)
def two_teams(t: Trial) -> None:
    teams = "worktrees,subagents" if t.case.kind == "loop" else "self_claim,preassigned"
    rows = sweep(t, "-a", teams, accept=EXIT_CODES)
    if t.code or len(rows["rows"]) < 2 or any(row["completed"] < row["runs"] for row in rows["rows"]):
        return
    gap = t.json("diff", *job(t), "--between", teams, "-r", REPS, "--html", "diff.html")
    t.same(
        "agrees",
        "commands agree on a point",
        dict(enumerate(gap["makespan_s"]["means"])),
        dict(enumerate(r["makespan_s.mean"] for r in rows["rows"])),
        "diff --between and sweep",
    )
    t.same(
        "agrees",
        "parts add up",
        {"uses": sum(u["difference"]["mean"] for u in gap["uses"])},
        {"uses": gap["makespan_s"]["difference"]["mean"]},
        "diff",
        least=1e-3,
    )


@probe(WRITTEN | RECORDED, 0.5)
def race(t: Trial) -> None:
    """With one run, the typical run of a picture is the run of the table."""
    choice = (
        ["-a", t.input.scenario.get("architecture", "self_claim")] if t.case.kind in ("tasks", "stream", "loop") else []
    )
    answer = t.json(
        "compare", *job(t, two_sizes(t)), *choice, "-r", 1, "-t", 1, "--timeline", "race.svg", accept=EXIT_CODES
    )
    if t.code == 0:
        text = " | ".join(
            e.text or ""
            for e in ElementTree.fromstring(t.read("race.svg")).iter()
            if e.tag.endswith("text") and "faint" not in e.get("class", "") or "done" in (e.text or "")
        )
        teams = [team for size in answer["comparisons"] for team in size["architectures"] if team["completed"]]
        if 0 < len(teams) <= 2:
            missing = [team["makespan_s"]["mean"] for team in teams if not shows(text, team["makespan_s"]["mean"])]
            t.check(
                "agrees",
                "a caption has the figure of JSON",
                not missing,
                "compare --timeline",
                f"{missing} s, but {re.findall('done in [^·|]*', text)}",
            )


@probe({"workflow", "load", "stream"}, 0.5)
def race_of_files(t: Trial) -> None:
    twin = t.write("twin.yaml", {**t.input.scenario, "name": "twin"})
    if t.input.is_certain:
        row = t.json("compare", t.input.path, twin, *job(t)[1:], "-r", 2, "-t", 1, "--timeline", "race.svg")["rows"][0]
        text = " | ".join(
            e.text or ""
            for e in ElementTree.fromstring(t.read("race.svg")).iter()
            if re.search("done in|response", e.text or "")
        )
        t.check(
            "agrees",
            "a caption has the figure of JSON",
            # The time of an overloaded design depends on the length of the run, so only programs get it.
            shows(text, row["time_s.mean"]) or (bool(row["overloaded"]) and "overloaded" in text),
            "compare of files",
            f"{row['time_s.mean']} s is missing from {text[:150]}",
        )


@probe(WRITTEN | RECORDED | {"plan"}, 0.5)
def formats_agree(t: Trial) -> None:
    """Each format has the advice of JSON, and a figure's title has a speedup of the rows."""
    words = ["sweep", *job(t, t.rng.choice([two_sizes(t), "1,2,4"])), "-r", 4, "-t", 1]
    answer = t.json(*words, "--html", "page.html", "-o", "out")
    advice = " ".join(answer["answer"]["headline"][0].split())
    form = t.rng.choice(["table", "markdown"])
    for name, text in ((form, t.run(*words, "--format", form)), ("html", Page(t.read("page.html")).text)):
        figures = re.findall(r"\d+(?:\.\d+)?", advice)
        t.check(
            "agrees", "every format has the advice of JSON", all(figure in text for figure in figures), name, advice
        )
    if (t.folder / "out/curve.svg").exists():
        title = ElementTree.fromstring(t.read("out/curve.svg")).findtext("{*}title") or ""
        if claim := re.search(r"([\d.]+)x as fast", title):
            step = 0.51 / 10 ** len(claim[1].partition(".")[2])
            t.check(
                "agrees",
                "a caption has the figure of JSON",
                any(abs((r["speedup.mean"] or 0) - float(claim[1])) <= step for r in answer["rows"]),
                "curve.svg",
                title,
            )


@probe(WRITTEN, 0.5)
def prices(t: Trial) -> None:
    if "no prices" in t.case.extras:
        return
    base = point(t, "--set", "prices.cached_input=3", "--set", "prices.cache_write=3")
    if base["completed"] and "role prices" not in t.case.extras:
        right = (base["input_tokens"] * PRICES["input"] + base["output_tokens"] * PRICES["output"]) / 1e6
        t.same("agrees", "tokens times prices are the cost", base, {"cost": right}, "sweep", 1e-4)
    if base["completed"] and not {"quota", "cost limit", "role prices"} & set(t.case.extras):
        double = point(t, path=variant(t, {"prices": {"input": 6, "output": 30, "cached_input": 6, "cache_write": 6}}))
        t.same("neutral", "twice the prices is twice the cost", double, {**base, "cost": 2 * base["cost"]})


def changes(t: Trial) -> list[tuple[str, Json, Json]]:
    """Keys that apply to this input, each with two values."""
    if t.case.kind == "recording":
        return [
            ("roles.planner.time_factor", 0.5, 2),
            ("api_errors.rate", 0.1, 0.3),
            ("workload.requests.count", 3, 6),
            ("roles.checker.model", "model-a", "model-b"),
        ]
    found: list[tuple[str, Json, Json]] = [("team.profile.error_rate", 0.05, 0.15), ("api_errors.rate", 0.05, 0.15)]
    if t.case.kind in WRITTEN:
        found += [("prices.output", 5, 30)]
    if t.input.is_workflow:
        found += [("workload.history", "none", "all"), ("tools.lookup.time_factor", 0.5, 3)]
        found += [("last.timeout", "600s", "9s"), ("last.hedge", "2s", "6s"), ("workload.cache_lifetime", "1s", "1h")]
    elif t.case.kind in WRITTEN:
        found += [
            ("consistency", "lock", "optimistic"),
            ("pacing", "async", "rounds"),
            ("order", "list", "longest_first"),
        ]
    return found


@probe(WRITTEN | RECORDED | {"plan"}, 0.7)
def ways_to_change_a_key(t: Trial) -> None:
    path, first, second = t.rng.choice(changes(t))
    answer = sweep(t, "--set", f"{path}={second}", accept=EXIT_CODES)
    if t.code:
        return
    row = answer["rows"][0]
    team = ["-a", row["architecture"].split()[0]] if t.case.kind in ("plan", "session") else []
    along = sweep(t, *team, "--axis", f"{path}={first},{second}", accept=EXIT_CODES)
    if t.code == 0:
        t.same(
            "agrees", "every way to set a key gives the same", means(along["rows"][-1]), means(row), f"--axis {path}"
        )
    if t.case.kind in WRITTEN and not (t.input.is_workflow and path.startswith(("team.", "last."))):
        t.same(
            "agrees",
            "every way to set a key gives the same",
            point(t, path=variant(t, nested(path, second))),
            means(row),
            f"{path} in the file",
        )
    if t.case.kind in WRITTEN and t.code == 0 and along and all(r["completed"] == r["runs"] for r in along["rows"]):
        between = ["--between", f"{path}={first},{path}={second}", "-r", REPS]
        sides = t.json("compare", *job(t), *between, "-t", 1)["comparisons"][0]["architectures"]
        t.same(
            "agrees",
            "every way to set a key gives the same",
            dict(enumerate(sorted(side["makespan_s"]["mean"] for side in sides))),
            dict(enumerate(sorted(r["makespan_s.mean"] for r in along["rows"]))),
            f"--between {path}",
        )
    if t.case.kind in RECORDED:
        t.same(
            "agrees",
            "commands agree on a point",
            means(t.json("replay", *job(t), "--set", f"{path}={second}")["rows"][-1]),
            means(t.json("sweep", *job(t), "--set", f"{path}={second}", "-t", 1)["rows"][-1]),
            "replay --set and sweep --set",
        )


@probe(WRITTEN, 0.4)
def gate(t: Trial) -> None:
    """`check` finds the figures of the sweep, and tells a bound that holds from one that is far off."""
    row = sweep(t, reps=30)["rows"][0]
    if row["completed"] < row["runs"] or t.input.flags:
        return
    figures = {
        "makespan": (row["makespan_s.mean"], "s"),
        "cost": (row["cost.mean"], ""),
        "response": (row["response_s.mean"], "s"),
    }
    figures = {
        name: figure
        for name, figure in figures.items()
        if figure[0] and (name != "response" or t.case.kind == "stream")
    }
    claims = [
        {name: {"at_most": f"{value * factor:.9f}{unit}"}}
        for name, (value, unit) in figures.items()
        for factor in (5, 0.2)
    ]
    found = t.json(
        "check",
        variant(t, {"assert": claims, "replications": 30}),
        "-t",
        1,
        "--junit",
        "j.xml",
        "--markdown",
        "c.md",
        accept=(0, 1, 4),
    )["asserts"]
    # An overloaded stream violates every upper bound on its response time.
    verdicts = [
        "violated" if i % 2 or ("response" in claim and row["overloaded"]) else "holds"
        for i, claim in enumerate(claims)
    ]
    t.same(
        "agrees",
        "check judges the figures of the sweep",
        {str(i): a["verdict"] for i, a in enumerate(found)},
        {str(i): verdict for i, verdict in enumerate(verdicts)},
        "assert",
    )
    t.run("baseline", "record", t.input.path, "-r", 30, "-t", 1, "-o", "base.json")
    if row["cost.mean"] and not {"quota", "cost limit"} & set(t.case.extras):
        t.write(t.input.path, {**t.input.scenario, "prices": {k: 3 * v for k, v in PRICES.items()}})
        t.run(
            "check",
            "base.json",
            "-t",
            1,
            "--junit",
            "j.xml",
            "--markdown",
            "c.md",
            accept=(1,),
            under=("agrees", "check fails when the prices treble"),
        )
        t.run("baseline", "review", "base.json")
        t.run("baseline", "accept", "base.json")
        t.run("check", "base.json", "-t", 1, "--github", under=("round trip", "a fresh baseline passes"))


@probe({"workflow", "load", "recording"}, 0.7)
def promises(t: Trial) -> None:
    """A suggested change is accepted, and gives what was promised where nothing is random."""
    answer = t.json("sweep", *job(t), "-r", REPS, "-t", 1)
    offered = (answer.get("suggestions") or {}).get("changes", [])
    for change in t.rng.sample(offered, min(3, len(offered))):
        words = shlex.split(change["arguments"])
        row = t.json(
            "sweep",
            *(job(t)[:-2] if "-n" in words else job(t)),
            *words,
            "-r",
            REPS,
            "-t",
            1,
            under=("round trip", "a suggested setting is accepted"),
        )["rows"][0]
        if (
            row["completed"] == row["runs"]
            and row["makespan_s.sd"] == 0 == answer["rows"][0]["makespan_s.sd"]
            and not answer["suggestions"]["sampled"]
        ):
            t.same(
                "round trip",
                "a suggestion keeps its promise",
                {"time_s": row["makespan_s.mean"], **means(row, ("request_p95_s", "request_cost"))},
                {k: change[k] for k in ("time_s", "request_p95_s", "request_cost") if change[k] is not None},
                change["kind"],
                0.01,
            )


@probe({"workflow", "load", "stream"}, 0.5)
def one_p95(t: Trial) -> None:
    twin = t.write("twin.yaml", {**t.input.scenario, "name": "twin"})
    row = sweep(t, reps=100)["rows"][0]
    screen = t.run("sweep", *job(t), "-r", 100, "-t", 1, *QUICK)
    p95 = t.json("compare", t.input.path, twin, *job(t)[1:], "-r", 100, "-t", 1)["rows"][0]["p95_s"]
    if "p95" in screen and p95 and row["completed"] == row["runs"] and not row["failed_requests.mean"]:
        stated = row["response_p95_s.mean" if t.case.kind == "stream" else "request_p95_s.mean"]
        t.same("agrees", "commands agree on a p95", {"p95": stated}, {"p95": p95}, "sweep and compare of files", 0.1)
        t.check(
            "agrees",
            "commands agree on a p95",
            # The screen has no time for an overload, because that depends on the length of the run.
            shows(screen, stated) or (bool(row["overloaded"]) and screen.startswith("Overload")),
            "screen and JSON of sweep",
            f"{stated} s is missing from {' '.join(screen.split())[:150]}",
        )


@probe(WRITTEN, 0.7)
def limits_hold(t: Trial) -> None:
    doc = t.input.scenario
    if not {"rate limit", "server", "time limit", "cost limit", "token limit", "quota"} & set(t.case.extras):
        return
    run = one_run(t, *QUICK)
    figures, seconds = run["metrics"], run["metrics"]["makespan_s"]
    if run["ending"] != "completed":
        return
    limit, room = (doc.get("rate_limits") or [{}])[0], {}
    if "requests_per_minute" in limit and not figures["failed_calls"]:
        room["requests a minute"] = (
            figures["llm_calls"] - run["incidents"]["answers_stopped"],
            limit["burst"] + limit["requests_per_minute"] * seconds / 60 + run["agents"],
        )
    if "output_tokens_per_minute" in limit and t.case.kind != "loop":
        room["tokens a minute"] = (figures["output_tokens"], limit["output_tokens_per_minute"] * (2 + seconds / 60))
    if "time" in doc.get("limits", {}):
        room["time"] = (seconds, float(doc["limits"]["time"][:-1]))
    if "quotas" in doc and figures["llm_calls"]:
        windows = 2 + seconds // float(doc["quotas"][0]["every"][:-1])
        room["quota"] = (
            figures["cost"],
            windows * (doc["quotas"][0]["cost"] + 4 * figures["cost"] / figures["llm_calls"]),
        )
    for name, (used, allowed) in room.items():
        t.check(
            "monotone", "a run keeps its limits", used <= allowed + 1e-6, name, f"{used}, where {allowed} is possible"
        )


@probe({"workflow", "tasks"}, 0.7)
def work_and_span(t: Trial) -> None:
    """Without chance or overheads, one agent takes the work of `plan`, and enough agents take its span."""
    if t.input.is_certain and not set(t.case.extras) & {
        "rate limit",
        "token limit",
        "server",
        "locks",
        "rounds",
        "resource",
        "batches",
        "tool slots",
    }:
        work = t.json("plan", t.input.path, *t.input.flags)["work"]
        one, many = sweep(t, sizes="1,64", reps=2)["rows"]
        right = {"work_s": one["makespan_s.mean"], "span_s": many["makespan_s.mean"]}
        if many["conflicts.mean"]:
            # Listed tasks that write one file conflict even without chance, and are then repeated.
            seconds = right.pop("span_s")
            is_bounded = seconds >= work["span_s"] * 0.999
            t.check("monotone", "no schedule beats work and span", is_bounded, "plan and sweep", f"{seconds} s")
        t.same("agrees", "commands agree on a point", work, right, "plan and sweep", 1e-3)


@probe({"tasks"}, 0.4)
def validation(t: Trial) -> None:
    """`validate` finds the times of the runs that it is given."""
    times: dict[int, list[float]] = {1: [], 3: []}
    for agents, replication in itertools.product(times, range(3)):
        trace = f"runs/{agents}-{replication}.steps.jsonl"
        run = t.json("run", *job(t, agents), *QUICK, "--replication", replication, "--trace-out", trace, accept=(0, 2))
        if t.code or run["ending"] != "completed":
            return
        times[agents].append(run["metrics"]["makespan_s"])

    quick = ["-r", 5, "--splits", 5, "-t", 1]
    answer = t.json("validate", "--holdout", "n", "runs", *quick, "--html", "validate.html", accept=(0, 2))
    if t.code == 0:
        recorded = {cell["agents"]: cell["recorded_mean"] for cell in answer["cells"]}
        t.same(
            "agrees",
            "commands agree on a point",
            recorded,
            {3: statistics.fmean(times[3])},
            "validate and run",
            1e-4,
        )
    t.run("calibrate", *(f"runs/1-{index}.steps.jsonl" for index in range(3)), "-o", "learned.yaml", accept=(0, 2))
    if t.code == 0:
        form = t.rng.choice(["table", "csv", "markdown"])
        t.run(
            "validate",
            "learned.yaml",
            "runs",
            *quick,
            "--update-profile",
            "learned.yaml",
            "--format",
            form,
            accept=(0, 2),
        )
        t.run(
            "run",
            t.write("uses.yaml", {"workload": {"tasks": 4}, "team": {"profile": "learned.yaml"}}),
            *QUICK,
            under=READS,
        )


@probe({"tasks", "workflow"}, 0.4)
def edited_prices(t: Trial) -> None:
    """`check` names an edited file, whether or not the recorded `--set` hides the edit."""
    t.write("list.yaml", {"models": MODELS})
    path = t.write("priced.yaml", {**t.input.scenario, "prices": {"file": "list.yaml", "model": "model-a"}})
    hiding = t.rng.choice([[], ["--set", "prices.model=model-b"]])
    t.run(
        "baseline", "record", path, *t.input.flags, *hiding, "-r", REPS, "-t", 1, "-o", "base.json", accept=EXIT_CODES
    )
    if t.code == 0:
        t.write("list.yaml", {"models": {**MODELS, "model-a": {"input": 20, "output": 80}}})
        t.run("check", "base.json", "--refuse-changes", "-t", 1, accept=EXIT_CODES)
        t.check(
            "complete",
            "check names an edited file",
            t.code == 2 and "list.yaml" in t.errors,
            " ".join(hiding),
            t.errors[:200],
        )
