"""Works out from the JSON of a sweep whose losses its screen must quote, by the rule in docs/model/causes.md."""

import re
from typing import Any

Json = dict[str, Any]

NOTABLE = 0.05
GAIN_END = re.compile(
    r"Bottleneck (?:At these sizes, m|M)ore (?:than (?P<size>\d+) )?agents (?P<gain>do not help|gain little), because "
)
# The most that a larger team may be faster by, for each wording of that line.
MOST_GAIN = {"do not help": 0.02, "gain little": 0.10}


def gain_end(screen: str) -> re.Match[str] | None:
    """Finds the line that says why more agents than the advised ones are not much faster."""
    return GAIN_END.search(" ".join(screen.split()))


def is_true_gain_end(sweep: Json, line: re.Match[str]) -> bool:
    """Returns true if the line names a chosen team, and no larger team on its curve is faster than the line allows."""
    for chosen in sweep["answer"]["chosen"]:
        team = sweep["rows"][chosen["row"]]
        curve = [row for row in sweep["rows"] if row["curve_id"] == team["curve_id"]]
        larger = [row for row in curve if row["agents"] > team["agents"] and row["completed"] == row["runs"]]
        most = (1.001 + MOST_GAIN[line["gain"]]) * team["speedup.mean"]
        if team["agents"] == int(line["size"] or 1) and all(row["speedup.mean"] <= most for row in larger):
            return True
    return False


def saving(cause: Json) -> float:
    return float(cause.get("together_with", cause)["time_saved"])


def is_described_alone(sweep: Json, curve: Json) -> bool:
    """Returns true for the only curve, and for the chosen team's curve among three architectures or more."""
    chosen, rows = sweep["answer"]["chosen"], sweep["rows"]
    if len(chosen) != 1 or rows[chosen[0]["row"]]["curve_id"] != curve["curve_id"]:
        return False
    if len(sweep["laws"]) == 1:
        return True
    has_only_architectures = set(chosen[0]["axes"]) == {"agents", "architecture"}
    return has_only_architectures and len(sweep["laws"]) >= 3 and all(row["completed"] == row["runs"] for row in rows)


def quoted_team(sweep: Json, curve: Json, screen: str) -> tuple[int, list[Json]]:
    """Returns the size of the quoted team, and its causes with the largest first. The sweep must state its sizes.

    If the screen says what stops the gain, its reason rests on the causes of the largest team.
    """
    largest = curve["largest_agents"], curve["causes"] or []
    if curve["scaling"] == "scaled" or not is_described_alone(sweep, curve):
        return largest
    agents = sweep["answer"]["chosen"][0]["agents"]
    if agents in (1, curve["largest_agents"]) or gain_end(screen):
        return largest

    notable = [cause for cause in sweep["causes"] or [] if saving(cause) >= NOTABLE]
    return agents, sorted(notable, key=saving, reverse=True)
