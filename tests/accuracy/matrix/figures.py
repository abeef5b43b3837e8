"""Probes that compare each figure of a screen with the other formats, and the counts of one run between commands."""

from __future__ import annotations

import re

from harness import DURATION, EXIT_CODES, Page, Trial, csv_rows, shows, shows_money
from inputs import Json
from probes import ALL, QUICK, READS, RECORDED, WRITTEN, job, probe, two_sizes

# The keys that a column of a screen may show. A workflow shows the figure of a request instead of that of a run.
COLUMNS = {
    "time": ("makespan_s.mean", "request_mean_s.mean", "response_s.mean"),
    "p50": ("request_p50_s.mean",),
    "p95": ("request_p95_s.mean", "response_p95_s.mean"),
    "cost": ("cost.mean", "request_cost.mean"),
    "calls": ("llm_calls.mean", "request_calls.mean"),
    "tokens": ("tokens.mean", "request_tokens.mean"),
    "speedup": ("speedup.mean",),
}
CELL = re.compile(r"\S+(?: \S+)*")
COUNT = re.compile(r"(\d[\d,]*(?:\.\d+)?)(?: (k|M|B)|x)?")
SCALES = {None: 1, "k": 1e3, "M": 1e6, "B": 1e9}
CALLS_LINE = re.compile(r"(?m)^Calls +([\d,]+)(?:, with (.+?) tokens in(?: and (.+?) out)?)?\.")
READ_LINE = re.compile(r"Read (?:[\d,]+ rows? as )?([\d,]+) calls?(?:(?:,| and) ([\d,]+) failed)?")


def is_rounding_of(cell: str, value: Json) -> bool:
    """Whether a time, an amount of money or a count is this value, to the last digit that it prints."""
    if value is None:
        return False
    if cell.startswith("$"):
        return shows_money(cell, value)
    if DURATION.fullmatch(cell):
        return shows(cell, value)
    count = COUNT.fullmatch(cell)
    if not count:
        return False
    digits, scale = count[1].replace(",", ""), SCALES[count[2]]
    return bool(abs(float(digits) * scale - value) <= 0.51 * scale / 10 ** len(digits.partition(".")[2]))


def table_cells(screen: str) -> list[tuple[str, str, str]]:
    """The row's label, the column's title and the text of each figure in the first table. Figures align right."""
    lines = screen.splitlines()
    for number, line in enumerate(lines):
        titles = {title.end(): title[0] for title in CELL.finditer(line) if title[0] in COLUMNS}
        if not line.startswith("  ") or not titles:
            continue

        cells = []
        for row in lines[number + 1 :]:
            texts = list(CELL.finditer(row.replace(" *", "  ")))
            if not texts or not row.startswith("  "):
                break
            for text in texts[1:]:
                if text.end() in titles and re.match(r"\$?\d", text[0]):
                    cells.append((texts[0][0].replace(",", ""), titles[text.end()], text[0]))
        return cells
    return []


def flattened(team: Json) -> Json:
    """A team of `compare` or `optimal`, or a row of a sweep, with the keys of a sweep."""
    row = {f"{key}.mean": value["mean"] for key, value in team.items() if isinstance(value, dict) and "mean" in value}
    if team.get("input_tokens.mean") is not None:
        row["tokens.mean"] = team["input_tokens.mean"] + team["output_tokens.mean"]
    return {**team, **row}


def check_table(t: Trial, command: str, screen: str, formats: dict[str, list[Json]], texts: dict[str, str]) -> None:
    """Checks that each figure in the table is in every format that has its column."""
    for label, title, cell in table_cells(screen):
        for name, rows in formats.items():
            keys = [key for key in COLUMNS[title] if any(key in row for row in rows)]
            labels = [(f"{row.get('agents', 0):.0f}", str(row.get("architecture")).split()[0]) for row in rows]
            labelled = [row for row, names in zip(rows, labels, strict=True) if label.split()[0] in names]
            if not keys or not labelled:
                continue
            values = [row.get(key) for row in labelled for key in keys]
            t.check(
                "agrees",
                "every format has each figure of the screen",
                any(is_rounding_of(cell, value) for value in values),
                f"{command}, {name}: {title}",
                f"{label} has {cell}, not one of {values}",
            )
        for name, text in texts.items():
            t.check(
                "agrees",
                "every format has each figure of the screen",
                cell in " ".join(text.split()),
                f"{command}, {name}: {title}",
                f"{cell} is missing",
            )


def check_unknowns(t: Trial, what: str, row: Json, suffix: str = ".mean") -> None:
    """No call is free and no request takes no time, so a zero stands for a figure that is unknown."""
    for name in ("cost", "request_cost", "request_mean_s", "request_p95_s"):
        is_zero = row.get(name + suffix) == 0 and bool(row.get("llm_calls" + suffix, 1))
        is_possible = "only tools" in t.case.extras or (name.endswith("_s") and "milliseconds" in t.case.extras)
        t.check("well-formed", "an unknown figure is not 0", not is_zero or is_possible, f"{what}: {name}")


@probe(ALL - {"lesson", "pilot"}, 0.7)
def figures_of_a_sweep(t: Trial) -> None:
    if t.case.name in ("teams", "paper", "new-study"):
        return
    words = ["sweep", *job(t, "1,2,4"), "-r", 3, "-t", 1]
    screen = t.run(*words, "-o", "out", "--html", "page.html", accept=EXIT_CODES)
    # A team of named members cannot have other sizes.
    if t.code == 2:
        return

    formats = {
        "JSON": t.json(*words)["rows"],
        "CSV": csv_rows(t.run(*words, "--format", "csv")),
        "sweep.csv": csv_rows(t.read("out/sweep.csv")),
    }
    texts = {"Markdown": t.run(*words, "--format", "markdown"), "page": Page(t.read("page.html")).text}
    check_table(t, "sweep", screen, {name: [*map(flattened, rows)] for name, rows in formats.items()}, texts)
    for name, rows in formats.items():
        check_unknowns(t, f"sweep, {name}", rows[-1])


@probe(WRITTEN | RECORDED | {"plan"}, 0.5)
def figures_of_a_choice(t: Trial) -> None:
    teams = ["-a", "self_claim,preassigned"] if t.case.kind in ("tasks", "stream") else []
    for command, words in (
        ("compare", [*job(t), *teams, "-r", 3, "-t", 1]),
        ("optimal", [*job(t, two_sizes(t)), *teams, "--max-reps", 150, "-t", 1]),
    ):
        screen = t.run(command, *words, accept=EXIT_CODES)
        if t.code != 0:
            continue

        answer = t.json(command, *words)
        listed = answer["teams"] if command == "optimal" else answer["comparisons"][0]["architectures"]
        if answer.get("cost_unit", "$") != "$":
            # Without prices, `optimal` counts the cost in tokens.
            listed = [{"tokens" if key == "cost" else key: value for key, value in team.items()} for team in listed]
        formats = {"JSON": [*map(flattened, listed)], "CSV": csv_rows(t.run(command, *words, "--format", "csv"))}
        if t.case.kind == "stream":
            # The screen gives the cost of a task, and the other formats that of the whole stream.
            for row in (row for rows in formats.values() for row in rows if row.get("cost.mean")):
                row["cost.mean"] /= t.input.scenario["workload"]["stream"]["tasks"]
        check_table(t, command, screen, formats, {"Markdown": t.run(command, *words, "--format", "markdown")})
        for name, rows in formats.items():
            check_unknowns(t, f"{command}, {name}", rows[-1])


def check_counts(t: Trial, what: str, screen: str, right: Json) -> None:
    """Checks the lines of a screen that count calls, failed calls and tokens."""
    cells: list[tuple[str, Json]] = []
    if line := CALLS_LINE.search(screen):
        cells += zip(("calls", "input_tokens", "output_tokens"), line.groups(), strict=True)
    if line := READ_LINE.search(screen):
        cells += [("calls", line[1]), ("failed_calls", line[2] or "0")]
    for name, cell in cells:
        is_right = cell is None or is_rounding_of(cell, right[name])
        t.check("agrees", "all commands count alike", is_right, f"{what}: {name}", f"{cell}, not {right[name]}")


def counts(figures: Json, suffix: str = "") -> Json:
    names = {"calls": "llm_calls", **{name: name for name in ("failed_calls", "input_tokens", "output_tokens")}}
    return {name: figures[key + suffix] or 0 for name, key in names.items()}


def check_readers(t: Trial, source: list[Json], right: Json) -> None:
    """Checks that each command which reads a recording has these totals."""
    screen = t.run("replay", *source, under=READS)
    check_counts(t, "replay", t.errors + screen, right)
    summary = t.json("replay", *source)["summary"]
    t.same("agrees", "all commands count alike", {name: summary[name] or 0 for name in right}, right, "replay, JSON")

    groups = [group["all"] | {"runs": group["runs"]} for group in t.json("analyze", *source)["groups"]]
    totals = dict.fromkeys(right, 0)
    for group in groups:
        check_unknowns(t, "analyze", flattened(group))
        for name, mean in counts(flattened(group), ".mean").items():
            totals[name] += mean * group["runs"]
    t.same("agrees", "all commands count alike", totals, right, "analyze")


@probe(WRITTEN, 0.6)
def counts_of_a_run(t: Trial) -> None:
    words = ["run", *job(t), *QUICK]
    screen = t.run(*words, "--trace-out", "run.steps.jsonl", accept=EXIT_CODES)
    metrics = t.json(*words, accept=EXIT_CODES)["metrics"]
    row = csv_rows(t.run(*words, "--format", "csv", accept=EXIT_CODES))[0]
    check_counts(t, "run", screen, counts(metrics))
    t.same("agrees", "every format has each figure of the screen", row, metrics, "run, CSV")
    check_unknowns(t, "run", metrics, "")

    # The trace of a coding agent has one step for all calls of a task.
    if t.case.kind != "loop":
        check_readers(t, ["run.steps.jsonl"], counts(metrics))


@probe(RECORDED, 1)
def counts_of_a_recording(t: Trial) -> None:
    source, truth = [t.input.path, *t.input.flags], t.input.truth
    right = {name: truth[name] for name in ("calls", "failed_calls", "input_tokens", "output_tokens")}
    check_readers(t, source, right)

    if t.case.kind == "recording" and truth["runs"] == 1:
        row = t.json("sweep", *source, "-n", int(truth["sizes"]), "-r", 2, "-t", 1)["rows"][-1]
        t.same("agrees", "all commands count alike", counts(row, ".mean"), right, "sweep")
