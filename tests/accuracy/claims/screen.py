"""Checks of all that is no finding: the advice, the table, the job, and that the screen says what the findings say."""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from generated import LEADS, Json
from runs import Sweep, finished, speedup

sys.path.append(str(Path(__file__).resolve().parents[1]))
from quoted_team import gain_end, is_described_alone, is_true_gain_end, quoted_team

Claim = tuple[str, bool, str]  # its kind, whether it holds, and what was seen

CHOICES = ["agents", "architecture", "pacing"]
MOST_POINTS = 30
NUMBER = r"\d+(?:\.\d+)?"
LABEL = r"^(?:(?:Amdahl|Gustafson|Gunther)'s law|Limit|Bottleneck|Other losses)  +"

FALSE = [
    "the advised size on the screen is that of JSON",
    "a settled advice finishes its runs",
    "a settled advice is near the fastest",
    "'the fastest team' is so in the rows",
    "number of tasks",
    "Amdahl's bound is the formula",
    "a stack adds up",
    "a plateau in JSON is one",
    "a peak in JSON is one",
    "no garbled figure",
    "the screen has only figures of findings",
    "a finding's text has its figure",
    "a share of the law is that of a curve",
    "a quoted bottleneck is that of a curve",
    "the demand on the screen is that of JSON",
]
MISLEADING = [
    "JSON advice and answer.advised agree",
    "the stated cap is within reach of the graph",
    "law findings rest on teams that finish",
    "every curve of three sizes has a verdict",
    "survivors are named",
]


def duration(seconds: float) -> str:
    micros = round(seconds * 1e6)
    whole = (micros + 500_000) // 1_000_000
    minutes, hours = (whole + 30) // 60, (whole + 1800) // 3600
    if micros < 999_500:
        return f"{micros / 1e3:.0f} ms"
    if micros < 59_950_000:
        return f"{micros / 1e6:.1f} s"
    if whole < 3600:
        return f"{whole // 60}m {whole % 60:02}s"
    return f"{minutes // 60}h {minutes % 60:02}m" if whole < 86_370 else f"{hours // 24}d {hours % 24:02}h"


def prose_words(screen: str) -> int:
    """Counts the words outside tables and the line that repeats the command."""
    lines = [re.sub(LABEL, "", line) for line in screen.splitlines()]
    return sum(len(line.split()) for line in lines if not re.search(r"\S  +\S|repeat:", line))


def shows_speedup(table: str, row: Json) -> bool:
    """Returns true if the table of speedups has that of a row, under its size and beside its architecture."""
    head, *lines = table.partition("speedup by agents")[2].splitlines()
    for line in lines:
        name, *cells = line.split()
        if name == row["architecture"] and len(cells) == len(head.split()):
            shown = dict(zip(head.split(), cells, strict=True)).get(str(row["agents"]), "nan")
            return abs(float(shown) - speedup(row)) <= 0.51 * 10.0 ** -len(shown.partition(".")[2])
    return False


def shows_every_point(sweep: Sweep) -> bool | None:
    """Returns true if the table has the time of each point, or its overload; None for a sweep that need not."""
    rows = [row for row in sweep.rows if row["completed"]]
    if not rows or len(sweep.rows) > MOST_POINTS:
        return None

    table = "\n".join(line for line in sweep.screen.splitlines() if re.search(r"\S  +\S", line))
    if compared := re.search(r"^  with (\d+) agents  ", table, re.MULTILINE):
        # Three or more architectures have their times at one size, and their speedups at all sizes.
        if not all(shows_speedup(table, row) for row in rows if row["agents"] > 1):
            return False
        rows = [row for row in rows if row["agents"] == int(compared[1])]

    wanted = Counter("overloaded !" if row.get("overloaded") else duration(sweep.mean_time(row)) for row in rows)
    return all(len(re.findall(rf"(?<![\d.]){re.escape(time)}", table)) >= count for time, count in wanted.items())


def advice(sweep: Sweep, text: str) -> Iterator[Claim]:
    advised = sweep.json["answer"]["advised"]
    sizes = {own["agents"] for own in advised}
    if found := re.search(r"\b[Uu]se (\d+)(?: to (\d+))? agents?", text):
        named = {int(size) for size in found.groups() if size}
        yield "the advised size on the screen is that of JSON", named <= sizes, f"{found[0]}, JSON {sizes}"
    if advised and sweep.json["advice"]:
        teams = {(own["agents"], own["architecture"]) for own in sweep.json["advice"] if own["agents"]}
        agree = teams <= {(own["agents"], own["architecture"]) for own in advised}
        yield "JSON advice and answer.advised agree", agree, f"advice {teams}, answer.advised {sizes}"

    for own in filter(lambda own: own["settled"], advised):
        truth = sweep.truth[own["row"]]
        yield "a settled advice finishes its runs", finished(truth) >= 0.93, f"{own['axes']}: {finished(truth):.0%}"
        rivals = [sweep.truth[at] for at in sweep.alike(truth, CHOICES)]
        times = [sweep.time(row) for row in rivals if finished(row) >= 0.99 and sweep.time(row)]
        if times and sweep.time(truth):
            ratio = sweep.time(truth) / min(times)
            yield "a settled advice is near the fastest", ratio <= 1.17, f"{own['axes']} is {ratio - 1:.0%} slower"

    if re.search(r"It is the fastest(?: and largest)? (?:team tried|reliable team)|task is fastest", text):
        row = sweep.rows[advised[0]["row"]]
        rivals = [sweep.rows[at] for at in sweep.alike(row, CHOICES)]
        fastest = min(sweep.time(other) for other in rivals if finished(other) >= 0.99)
        yield "'the fastest team' is so in the rows", sweep.time(row) <= 1.005 * fastest, "a row is faster"

    if found := re.search(r"needs? (?:about|up to) ([\d,]+) requests", text):
        highest = max(own["demand"]["requests_per_minute"] for own in advised if own["demand"])
        yield "the demand on the screen is that of JSON", int(found[1].replace(",", "")) == highest, found[0]


def figures(sweep: Sweep, text: str, tasks: float | None) -> Iterator[Claim]:
    if tasks and (found := re.search(r"Job: (?:about )?(\d+) tasks", text)):
        yield "number of tasks", abs(int(found[1]) / tasks - 1) <= 0.1, f"{found[0]}; the mean is {tasks:.0f}"

    garbled = re.search(r"\bNaN\b|\binf\b|up to over|within over|-0(?:\.0+)?[ x]", text)
    yield "no garbled figure", not garbled, garbled[0] if garbled else ""
    if any(0 < finished(row) < 1 for row in sweep.rows):
        yield "survivors are named", bool(re.search("finished|completed", text)), "no word of failed runs"

    workload = sweep.scenario["workload"]
    if "amdahl" in workload and "discovery" not in workload:
        parallel = workload["amdahl"]["parallel_fraction"]
        rows = [row for row in sweep.rows if not sweep.is_scaled(row) and row["architecture"] not in LEADS]
        errors = [abs(row["amdahl_bound"] * (1 - parallel + parallel / row["agents"]) - 1) for row in rows]
        yield "Amdahl's bound is the formula", max(errors, default=0) <= 0.01, "a row has another bound"

    for stack in sweep.json["speedup_stacks"] or []:
        size = stack["sizes"][-1]
        yield "a stack adds up", abs(size["law"] - sum(size["lost"].values()) - size["speedup"]) < 0.02, str(size)


def shapes(sweep: Sweep) -> Iterator[Claim]:
    for law in [] if "stream" in sweep.scenario["workload"] else sweep.json["laws"] or []:
        curve = [sweep.truth[at] for at in sweep.alike(law, ["agents"])]
        times = {row["agents"]: sweep.time(row) for row in curve if sweep.time(row) and finished(row) >= 0.9}
        size = law["shape_agents"]
        if size in times and law["shape"] == "plateau":
            gain = times[size] / min(time for agents, time in times.items() if agents >= size) - 1
            yield "a plateau in JSON is one", gain <= 0.08, f"from {size}, but a larger team is {gain:.0%} faster"
        elif size in times and law["shape"] == "peak" and max(times) > size:
            yield "a peak in JSON is one", times[max(times)] > times[size], f"at {size}, but the largest is no slower"


def has_figure(finding: Json, sweep: Sweep) -> bool:
    """Returns true if the text shows the figure: as a speedup, as a percentage, or as the range that it lies in."""
    if finding.get("goal") == "time" and sweep.rows[finding["rows"][0]].get("overloaded"):
        # The time of an overloaded stream depends on the length of the run, so the text must not quote a saving.
        return not re.search(r"% (?:shorter|less time)", finding["text"])

    numbers = re.findall(NUMBER, finding["text"])
    if finding["kind"] in ("ceiling", "law_beaten"):
        values = finding.get("reached", [finding["value"]])
    elif finding["kind"] in ("slower", "split") or finding.get("goal") == "time":
        values = [100 * finding["value"]]
    elif finding["kind"] in ("choice_slower", "choice_costlier"):
        return any(abs(float(n) - 100 * own) <= 0.51 for n in numbers for own in [finding["value"], *finding["range"]])
    else:
        return True
    return all(any(abs(float(n) - own) <= 0.51 * 10 ** -len(n.partition(".")[2]) for n in numbers) for own in values)


def quoted_causes(law: Json, sweep: Sweep) -> list[Json]:
    """Returns the causes of a curve, without those that repeat the serial share of Amdahl's workload."""
    causes: list[Json] = law["causes"] or []
    joint = 2 if causes and "together_with" in causes[0] else 0
    if "amdahl" not in sweep.scenario["workload"] or law["beats_law"]:
        return causes
    if all(cause["cause"] != "dependencies" for cause in causes[joint:]):
        return causes
    # Splitting the tasks also splits the serial ones.
    repeated = ("dependencies", "too_few_tasks")
    return causes[:joint] + [cause for cause in causes[joint:] if cause["cause"] not in repeated]


def quotes_ranking(text: str, sweep: Sweep) -> bool:
    """Returns true if a text gives the expected team of a curve and the savings of its first causes, as in JSON."""
    quoted = re.search(r"(\d+) agents would take (.*)", " ".join(text.split()))
    if not quoted:
        return False

    savings = [int(number) for number in re.findall(r"(\d+) % less", quoted[2])]
    alone = [law for law in sweep.json["laws"] if is_described_alone(sweep.json, law)]
    for law in alone or sweep.json["laws"]:
        agents, ranking = quoted_team(sweep.json, law, sweep.screen)
        causes = [cause.get("together_with", cause) for cause in quoted_causes(law | {"causes": ranking}, sweep)]
        ranked = [100 * cause["time_saved"] for cause in causes[: len(savings)]]
        if agents == int(quoted[1]) and len(ranked) == len(savings):
            if all(abs(shown - saved) <= 1 for shown, saved in zip(savings, ranked, strict=True)):
                return True
    return False


def law_lines(sweep: Sweep, text: str) -> Iterator[Claim]:
    if found := re.search(r"x of (?:an ideal|the law's) [\d.]+x \((\d+) %\)", text):
        shares = [100 * law["share_of_law"] for law in sweep.json["laws"] if law["share_of_law"]]
        is_known = any(abs(int(found[1]) - share) <= 0.51 for share in shares)
        yield "a share of the law is that of a curve", is_known, f"{found[0]}, JSON {shares}"
    if end := gain_end(sweep.screen):
        yield "a quoted bottleneck is that of a curve", is_true_gain_end(sweep.json, end), end[0]
    elif line := re.search(r"^(?:Bottleneck|Other losses)  .*(?:\n   +.*)*", sweep.screen, re.MULTILINE):
        yield "a quoted bottleneck is that of a curve", quotes_ranking(line[0], sweep), line[0]


def findings(sweep: Sweep) -> Iterator[Claim]:
    found = sweep.json["answer"]["findings"]
    known = {number for finding in found for number in re.findall(NUMBER, finding["text"])}
    # The list of assumptions follows the findings.
    for point in re.findall(r"^- .*(?:\n  .*)*", sweep.screen.partition("\nAssumed:")[0], re.MULTILINE):
        others = set(re.findall(NUMBER, point)) - known
        is_known = not others or quotes_ranking(point, sweep)
        yield "the screen has only figures of findings", is_known, f"{others} in {point!r}"

    for finding in found:
        is_shown = has_figure(finding, sweep)
        yield "a finding's text has its figure", is_shown, f"{finding['value']} in {finding['text']!r}"
        if finding["kind"] == "ceiling" and not finding["critical_path"] and not finding["resource"]:
            row = sweep.rows[finding["rows"][0]]
            # A team that exceeds the critical path shows that it is no bound.
            bound = max(row["work_span_bound"], speedup(row))
            yield "the stated cap is within reach of the graph", finding["predicted"] <= 1.5 * bound, finding["text"]
        if finding["kind"] in ("ceiling", "law_holds", "law_beaten"):
            least = min(finished(sweep.rows[index]) for index in finding["rows"])
            yield "law findings rest on teams that finish", least >= 0.9, f"{least:.0%} finish: {finding['text']}"

    is_clean = all(finished(row) == 1 for row in sweep.rows) and "stream" not in sweep.scenario["workload"]
    if is_clean and len(sweep.axes.get("agents", [])) >= 3:
        has_verdict = re.search(r"(Amdahl|Gustafson)('s\s+(law|speedup)|: )|explains\s+the\s+curve", sweep.screen)
        # Without serial work, the table of architectures needs no row for the law.
        has_verdict = has_verdict or re.search("speedup by agents", sweep.screen)
        yield "every curve of three sizes has a verdict", bool(has_verdict), "the screen names no law"


def claims(sweep: Sweep, tasks: float | None) -> list[Claim]:
    text = " ".join(sweep.screen.split())
    return [
        *advice(sweep, text),
        *figures(sweep, text, tasks),
        *shapes(sweep),
        *law_lines(sweep, text),
        *findings(sweep),
    ]
