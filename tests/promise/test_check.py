"""The check finds planted breaks, and only a complete entry of the changelog allows one."""

import os
import shlex
import sys
from pathlib import Path

import breaks
import check
import expected
import outputs
import pytest
import release
from breaks import Break

RELEASE = os.environ["RELEASE"]


def plant(folder: Path, subcommand: str, pipeline: str) -> list[Break]:
    """Checks the documented uses of a command, with a binary whose output passes through `pipeline`."""
    binary = folder / "brooks"
    binary.write_text(f'#!/bin/sh\n{shlex.quote(os.environ["BROOKS_BIN"])} "$@" | {pipeline}\n')
    binary.chmod(0o755)

    tree = folder / "release"
    release.extract(RELEASE, tree)
    commands = [command for command in release.commands(tree) if command.arguments[0] == subcommand]
    with outputs.runner(binary, tree, folder) as runner:
        return check.run_commands(commands, expected.load(RELEASE), runner)


def test_finds_renamed_key_column_and_flag(tmp_path: Path) -> None:
    found = plant(tmp_path, "infer-p", "sed 's/speedup/gain/; s/--tn/--team-time/'")

    descriptions = {(each.name, each.description.split()[-1]) for each in found}
    assert descriptions == {("speedup", "json"), ("predicted.speedup", "json"), ("speedup", "csv"), ("--tn", "--help")}


def test_finds_changed_exit_code(tmp_path: Path) -> None:
    found = plant(tmp_path, "infer-p", "cat; exit 1")

    assert {each.name for each in found} == {"brooks infer-p --help", "brooks infer-p --t1 45m --tn 19m -n 3"}


def test_finds_failing_program(tmp_path: Path) -> None:
    programs = {"good": "{'cost': 1}['cost']", "bad": "{'price': 1}['cost']"}

    found = check.check_programs(programs, [sys.executable], tmp_path / "program.py", tmp_path)

    assert [each.name for each in found] == ["bad"]


@pytest.mark.parametrize(
    ("entry", "is_allowed"),
    [
        ("- `sweep` drops `rows[].cost`. Gain: one cost.\n  Upgrade: read `price`.", True),
        ("- `brooks sweep` drops `rows`. Gain: less output. Upgrade: read `points`.", True),
        ("- `fit` drops `rows.cost`. Gain: one cost. Upgrade: read `price`.", False),
        ("- `sweep` drops `row`. Gain: less output. Upgrade: read `points`.", False),
        ("- `sweep` drops `rows.cost`. Upgrade: read `price`.", False),
        ("- `sweep` drops `rows.cost`. Gain: one cost.\n- Upgrade: read `price`.", False),
        ("- `sweep` drops `rows.price`. Gain: one cost. Upgrade: read `rows.cost`.", False),
        ("## 1.0.0 (model 1)\n- `sweep` drops `rows.cost`. Gain: one cost. Upgrade: read `price`.", False),
    ],
)
def test_changelog_allows_only_named_break_with_gain_and_upgrade_step(entry: str, is_allowed: bool) -> None:
    entries = breaks.allowances(f"## 2.0.0 (model 2)\n\n{entry}\n\n## 1.0.0 (model 1)\n", "1.0.0")

    assert breaks.is_allowed(Break("rows.cost", "", "sweep"), entries) == is_allowed
