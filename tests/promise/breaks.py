"""Breaks of the promise, and the entries of the changelog that allow them."""

import re
from dataclasses import dataclass

from outputs import REFUSED, Outcome
from release import Command

ENTRY = re.compile(r"(?P<what>.*)\bGain: \w.*\bUpgrade: \S", re.DOTALL)


@dataclass(frozen=True)
class Break:
    # What the changelog must name: a program, a command line, a flag, a key or a column.
    name: str
    description: str
    # The changelog must also name this command. It is empty if `name` is enough.
    subcommand: str = ""


def compare(command: Command, before: Outcome, now: Outcome) -> list[Break]:
    breaks = []
    if now.exit_code != before.exit_code:
        description = f"{command.name}: exit code {now.exit_code} instead of {before.exit_code}\n{now.stderr}"
        breaks.append(Break(command.line.removesuffix(" --format json").removesuffix(" --format csv"), description))
    if now.exit_code not in REFUSED:
        missing = sorted(before.names - now.names)
        breaks += [Break(name, f"missing from {command.name}", command.arguments[0]) for name in missing]
    return breaks


def allowances(changelog: str, released_version: str) -> list[list[str]]:
    """Returns the names in each entry since the release that states a gain and an upgrade step."""
    unreleased, heading, _ = changelog.partition(f"\n## {released_version} ")
    if not heading:
        raise SystemExit(f"error: CHANGELOG.md has no heading for {released_version}")

    items = re.findall(r"^- .*(?:\n  .*)*", unreleased, re.MULTILINE)
    entries = filter(None, map(ENTRY.match, items))
    return [re.findall(r"`([^`]+)`", entry["what"]) for entry in entries]


def is_allowed(found: Break, entries: list[list[str]]) -> bool:
    for names in entries:
        subcommands = [name.removeprefix("brooks ").split(" ")[0] for name in names]
        # A key stands for the keys below it too.
        has_name = any(f"{found.name}.".startswith(name.replace("[]", "") + ".") for name in names)
        if has_name and found.subcommand in ["", *subcommands]:
            return True
    return False
