"""Reads the rows under `Assumed:` from a screen, and compares their effects with measured ones."""

import re
import shlex
from typing import NamedTuple

# An effect is right if it is within this many points of the truth, or within this share of itself.
POINTS = 0.10
SHARE_OF_EFFECT = 0.25

SETTING = r"((?: ?--(?:set|axis) (?:'[^']*'|[^\s:]+))+)"
TEAM = r"(?:concurrency )?(\d+)"
FIGURES = {"time": "time", "long": "time", "cost": "cost", "tokens": "tokens", "fail": "finished", "wrong": "quality"}
SHARES = ("finished", "quality")


class Row(NamedTuple):
    arguments: list[str]
    size: int
    # The relative change of each amount, and the new value of each share.
    effects: dict[str, float]


def read_effects(text: str) -> dict[str, float]:
    effects = {}
    for percent, direction, word in re.findall(r"(\d+) % (less|lower|fewer|more|higher) (time|cost|tokens)", text):
        effects[word] = int(percent) / (100 if direction in ("more", "higher") else -100)
    for factor, word in re.findall(r"([\d.,]+) times (?:as|the) (long|cost|tokens)", text):
        effects[FIGURES[word]] = float(factor.replace(",", "")) - 1
    for percent, word in re.findall(r"(\d+) % of the \w+ (?:end up )?(fail|wrong)", text):
        effects[FIGURES[word]] = 1 - int(percent) / 100

    # Sentences word these figures with verbs.
    for percent, direction in re.findall(r"costs? (?:about )?(\d+) % (less|more)", text):
        effects["cost"] = int(percent) / (100 if direction == "more" else -100)
    for factor in re.findall(r"([\d.,]+) times as much", text):
        effects["cost"] = float(factor.replace(",", "")) - 1
    for percent in re.findall(r"fails? (?:about )?(\d+) % of the", text):
        effects["finished"] = 1 - int(percent) / 100
    return effects


def read_rows(screen: str) -> list[Row]:
    """Reads the table, or the sentences that take its place."""
    block = re.search(r"^Assumed:.*(?:\n .*)*", screen, re.MULTILINE)
    if not block:
        return []

    rows = []
    if head := re.search(rf"rough effect on {TEAM}", block[0]):
        for setting, effect in re.findall(rf"{SETTING}  +(.*)", block[0]):
            team = re.search(rf"\((?:but on )?{TEAM}", effect) or head
            rows.append(Row(shlex.split(setting), int(team[1]), read_effects(effect)))
    elif block[0].startswith("Assumed:\n"):
        for sentence in " ".join(block[0].split()).split(" Otherwise, ")[1:]:
            if found := re.match(rf"{TEAM}(.*?)\.{SETTING}", sentence):
                rows.append(Row(shlex.split(found[3]), int(found[1]), read_effects(found[2])))
    else:
        text = " ".join(block[0].split())
        for setting, effect, size in re.findall(rf"With{SETTING}: roughly (.*?) \({TEAM}", text):
            rows.append(Row(shlex.split(setting), int(size), read_effects(effect)))
    return rows


def is_right(row: Row, before: dict[str, float], after: dict[str, float]) -> bool:
    """Returns true if all effects of a row agree with the figures of its team before and after the change."""
    for figure, shown in row.effects.items():
        if figure not in before or figure not in after:
            return False
        is_share = figure in SHARES
        truth = after[figure] if is_share else after[figure] / before[figure] - 1
        change = shown - before[figure] if is_share else shown
        if abs(shown - truth) > max(POINTS, SHARE_OF_EFFECT * abs(change)):
            return False
    return bool(row.effects)
