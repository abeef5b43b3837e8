"""A check against reruns for each kind of finding, and a wrong finding of each kind that the check must refuse.

A check yields the faults of a finding. It raises Untestable if no plain edit of the scenario can test it. The margins
are wide, so that a fault is not the noise of the reruns.
"""

from collections.abc import Callable, Iterator
from statistics import mean

from generated import Json, split, switched_off
from runs import Sweep, finished, speedup

Faults = Iterator[str]

SHARE_MARGIN = 0.12  # of finished runs, of saved time, or of a ratio
EQUAL_WITHIN = 0.10
LAW_MARGIN = 0.05


class Untestable(Exception):
    pass


def outside(finding: Json, truth: float, margin: float) -> Faults:
    """Yields a fault if the truth is beyond one and a half times the finding's interval, and a margin."""
    value, (low, high) = finding["value"], finding["ci95"]
    if not value + 1.5 * (low - value) - margin <= truth <= value + 1.5 * (high - value) + margin:
        yield f"{value} {finding['ci95']} is {truth:.3f} in truth"


def no_effect(sweep: Sweep, finding: Json) -> Faults:
    axis = "agents" if finding["axis"] == "team.agents" else finding["axis"]
    for row in sweep.rows:
        group = [sweep.truth[at] for at in sweep.alike(row, [axis])]
        for figure in (sweep.time, sweep.cost):
            values = [figure(other) for other in group if finished(other) >= 0.5 and figure(other)]
            if values and max(values) > (1 + EQUAL_WITHIN) * min(values):
                yield f"{axis} changes the {figure.__name__} by {max(values) / min(values) - 1:.0%}"
                return


def failure(sweep: Sweep, finding: Json) -> Faults:
    (index,) = finding["rows"]
    point, share = sweep.point(index), 1 - finished(sweep.truth[index])
    yield from outside(finding, share, 0.03)

    if finding["needed"]:
        free = sweep.true_row({key: value for key, value in point.items() if key != "limits"})
        if share > 0.05 and finished(free) <= 1 - share:
            yield "no more runs finish without the limit"
        # Where only the slowest runs are stopped, they need more than the mean.
        if share > 0.9 and abs(finding["needed"] / free["makespan_s.mean"] - 1) > 0.5:
            yield f"they need {free['makespan_s.mean']:.0f} s, not {finding['needed']}"
    if finding["cause"] and (without := switched_off(point, finding["cause"])):
        if share > 0.05 and finished(sweep.true_row(without)) <= 1 - share:
            yield f"no more runs finish without {finding['cause']}"


def no_baseline(sweep: Sweep, finding: Json) -> Faults:
    point = sweep.point(finding["rows"][0])
    point["team"]["agents"] = 1
    yield from outside(finding, finished(sweep.true_row(point)), 0.03)


def law_error(sweep: Sweep, index: int) -> float:
    curve = [sweep.truth[at] for at in sweep.alike(sweep.rows[index], ["agents"])]
    tested = [row for row in curve if row["agents"] <= sweep.rows[index]["agents"] and finished(row) >= 0.9]
    return max((abs(speedup(row) / sweep.expected(row) - 1) for row in tested if speedup(row)), default=0)


def law_holds(sweep: Sweep, finding: Json) -> Faults:
    for index in finding["rows"]:
        if (error := law_error(sweep, index)) > finding["ci95"][1] + LAW_MARGIN:
            yield f"row {index}'s curve is {error:.0%} from the law"


def law_beaten(sweep: Sweep, finding: Json) -> Faults:
    truth = sweep.truth[finding["rows"][0]]
    if abs(finding["predicted"] / sweep.law(truth) - 1) > 2 * LAW_MARGIN:
        yield f"the law gives {sweep.law(truth):.2f}, not {finding['predicted']}"
    if speedup(truth) <= sweep.law(truth):
        yield f"the speedup is {speedup(truth):.2f} in truth, and the law {sweep.law(truth):.2f}"


def ceiling(sweep: Sweep, finding: Json) -> Faults:
    rows = [sweep.rows[index] for index in finding["rows"]]
    truths = [sweep.truth[index] for index in finding["rows"]]
    reached = speedup(truths[0])

    laws = [sweep.law(rows[0], counts_lead) for counts_lead in (False, True)]
    if all(abs(finding["predicted"] / law - 1) > LAW_MARGIN for law in laws):
        yield f"the law gives {laws}, not {finding['predicted']}"
    if any(abs(speedup(row) - stated) > 1e-3 for row, stated in zip(rows, finding["reached"], strict=True)):
        yield f"{finding['reached']} are not the speedups of the rows"
    if finished(truths[0]) >= 0.9:
        yield from outside(finding, reached, SHARE_MARGIN * reached)

    caps = {"the law": finding["predicted"] if finding["is_cap"] else None, "the path": finding["critical_path"]}
    for name, cap in caps.items():
        if cap and max(map(speedup, truths)) > (1 + SHARE_MARGIN) * cap:
            yield f"{name} is no cap at {cap}"
    if (allows := finding["resource_allows"]) and reached > (1 + 2 * SHARE_MARGIN) * max(allows, finding["ci95"][1]):
        yield f"{finding['resource']} allows {reached:.2f}, not {allows}"

    point = sweep.point(finding["rows"][0])
    if finding["without_cause"] and (without := switched_off(point, finding["cause"])):
        freed = sweep.true_row(without)
        after, stated = speedup(freed), finding["without_cause"]
        noise = (finding["ci95"][1] - finding["value"]) / finding["value"]
        # The cause saves time. It may also slow the baseline, so the speedup need not rise without it.
        if sweep.mean_time(freed) >= sweep.mean_time(truths[0]):
            yield f"without {finding['cause']} they are no faster"
        if abs(after / stated - 1) > 2 * SHARE_MARGIN + noise:
            yield f"without {finding['cause']} they go from {reached:.2f} to {after:.2f}, not to {stated}"


def slower(sweep: Sweep, finding: Json) -> Faults:
    largest, fastest = (sweep.time(sweep.truth[index]) for index in finding["rows"])
    if largest <= fastest:
        yield "the largest team is no slower in truth"
    yield from outside(finding, largest / fastest - 1, SHARE_MARGIN)


def gunther(sweep: Sweep, finding: Json) -> Faults:
    rows = [sweep.truth[index] for index in finding["rows"]]
    leads = int(sweep.law(rows[-1]) != sweep.law(rows[-1], counts_lead=True))

    def shape(agents: int) -> float:
        workers = agents - leads
        return float(workers / (1 + finding["sigma"] * (workers - 1) + finding["kappa"] * workers * (workers - 1)))

    # The law's height is free, so only the spread of these ratios counts.
    ratios = [speedup(row) / shape(row["agents"]) for row in rows if row["agents"] > leads]
    if (error := (max(ratios) - min(ratios)) / (max(ratios) + min(ratios))) > finding["error"] + SHARE_MARGIN:
        yield f"the law is {error:.0%} off in truth"


def choice(sweep: Sweep, finding: Json) -> Faults:
    figure = sweep.cost if finding["kind"] == "choice_costlier" else sweep.time
    values = [figure(sweep.truth[index]) for index in finding["rows"]]
    gaps = [own / other - 1 for own, other in zip(values[::2], values[1::2], strict=True) if own and other]
    if not gaps:
        raise Untestable

    if finding["kind"] == "choice_equal":
        if abs(mean(gaps)) > EQUAL_WITHIN:
            yield f"they differ by {mean(gaps):.0%} in truth"
        return
    if mean(gaps) <= 0:
        yield f"the difference is {mean(gaps):.0%} in truth"
    yield from outside(finding, mean(gaps), SHARE_MARGIN * (1 + finding["value"]))


def gain(sweep: Sweep, finding: Json, after: Json) -> Faults:
    """Compares the gain that a finding claims with that of a changed point."""
    before = sweep.true_row(sweep.point(finding["rows"][0]))
    goal = finding.get("goal", "time")
    if goal == "completion":
        truth = finished(after) - finished(before)
    elif not (before["completed"] and after["completed"]):
        raise Untestable
    elif goal == "quality":
        truth = after["quality.mean"] - before["quality.mean"]
    else:
        figure = sweep.cost if goal == "cost" else sweep.mean_time
        truth = 1 - figure(after) / figure(before)

    if truth <= 0.01:
        yield f"it gains {truth:.1%} in truth"
    yield from outside(finding, truth, SHARE_MARGIN / 2)


def loss(sweep: Sweep, finding: Json) -> Faults:
    gains = finding["gains"][2 * finding["is_joint"] :]
    if gains != sorted(gains, reverse=True):
        yield f"the causes are not in order: {gains}"

    without: Json | None = sweep.point(finding["rows"][0])
    for cause in finding["causes"][: 1 + finding["is_joint"]]:
        without = without and switched_off(without, cause)
    if not without:
        raise Untestable
    yield from gain(sweep, finding, sweep.true_row(without))


def remedy(sweep: Sweep, finding: Json) -> Faults:
    yield from gain(sweep, finding, sweep.true_row(sweep.point(finding["rows"][0]), finding["set"]))


def split_task(sweep: Sweep, finding: Json) -> Faults:
    point = sweep.point(finding["rows"][0])
    if not isinstance(point["workload"].get("tasks"), list):
        raise Untestable
    yield from gain(sweep, finding, sweep.true_row(split(point, finding["task"])))


def sensitive(sweep: Sweep, finding: Json) -> Faults:
    advised, *others = (sweep.true_row(sweep.point(index), finding["set"]) for index in finding["rows"])
    if finished(advised) < 0.99:
        return
    if not others:
        if "stream" in sweep.scenario["workload"]:
            raise Untestable
        yield "the advised team still finishes"
    elif not sweep.time(others[0]) or sweep.time(others[0]) > 0.97 * sweep.time(advised):
        yield f"with {finding['set']}, the other team is not faster"


CHECKS: dict[str, Callable[[Sweep, Json], Faults]] = {
    "no_effect": no_effect,
    "failure": failure,
    "no_baseline": no_baseline,
    "law_holds": law_holds,
    "law_beaten": law_beaten,
    "ceiling": ceiling,
    "slower": slower,
    "gunther": gunther,
    "choice_slower": choice,
    "choice_costlier": choice,
    "choice_equal": choice,
    "loss": loss,
    "remedy": remedy,
    "split": split_task,
    "sensitive": sensitive,
}


def moved(finding: Json, by: float) -> Json:
    """Returns a finding whose figure is wrong by twice its interval and some more."""
    low, high = finding["ci95"]
    shift = by + (high - low) * (1 if by > 0 else -1)
    return finding | {"value": finding["value"] + shift, "ci95": [low + shift, high + shift]}


def planted(sweep: Sweep, finding: Json) -> Json | None:
    """Returns a wrong finding of the same kind, or None if this sweep offers none."""
    kind, rows = finding["kind"], finding["rows"]
    timed = sorted(
        (at for at, row in enumerate(sweep.truth) if sweep.time(row)), key=lambda at: sweep.time(sweep.truth[at])
    )
    has_effects = bool(timed) and sweep.time(sweep.truth[timed[-1]]) > 1.5 * sweep.time(sweep.truth[timed[0]])

    if kind == "no_effect":
        return finding | {"axis": "agents"} if has_effects and len(sweep.axes) == 2 and "agents" in sweep.axes else None
    if kind in ("failure", "no_baseline"):
        return moved(finding, -0.3 if finding["value"] > 0.5 else 0.3)
    if kind == "law_holds":
        missed = [at for at in range(len(sweep.rows)) if law_error(sweep, at) > 0.25]
        return finding | {"rows": missed[:1]} if missed else None
    if kind == "law_beaten":
        return finding | {"predicted": finding["predicted"] / 2}
    if kind == "ceiling":
        return finding | {"critical_path": 0.7 * speedup(sweep.truth[rows[0]])}
    if kind == "gunther":
        return finding | {"kappa": 10 * finding["kappa"] + 0.1}
    if kind == "choice_equal":
        return finding | {"rows": [timed[-1], timed[0]]} if has_effects else None
    if kind == "sensitive":
        return finding | {"rows": rows[::-1]} if len(rows) == 2 and finding["value"] is not None else None
    if kind in ("slower", "choice_slower", "choice_costlier"):
        return finding | {"rows": [rows[at ^ 1] for at in range(len(rows))]}
    return moved(finding, 0.3)
