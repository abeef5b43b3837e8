"""Works out from the JSON of a sweep whose losses its screen must quote, by the rule in docs/model/causes.md."""

from typing import Any

Json = dict[str, Any]

NOTABLE = 0.05
SHARED_LIMITS = ("rate_limit", "quota", "model_server", "tool_slots", "resource", "tests", "review", "merge_queue")
BOUNDS_OF_THE_JOB = (None, "team_size", "serial_share", "critical_path")


def is_at_capacity(curve: Json) -> bool:
    if any(cause["cause"] in SHARED_LIMITS for cause in curve["causes"] or []):
        return True
    if curve["ceiling_by"] in BOUNDS_OF_THE_JOB or not curve["share_of_law"]:
        return False
    law = curve["largest_speedup"] / curve["share_of_law"]
    return bool(curve["ceiling"] < 0.97 * law)


def falls(curve: Json) -> bool:
    return curve["peak"] is not None or curve["best_speedup"] > (1 + NOTABLE) * curve["largest_speedup"]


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


def quoted_team(sweep: Json, curve: Json) -> tuple[int, list[Json]]:
    """Returns the size of the quoted team, and its causes with the largest first. The sweep must state its sizes."""
    largest = curve["largest_agents"], curve["causes"] or []
    if curve["scaling"] == "scaled" or not is_described_alone(sweep, curve):
        return largest
    agents = sweep["answer"]["chosen"][0]["agents"]
    if agents in (1, curve["largest_agents"]) or is_at_capacity(curve) or falls(curve):
        return largest

    notable = [cause for cause in sweep["causes"] or [] if saving(cause) >= NOTABLE]
    return agents, sorted(notable, key=saving, reverse=True)
