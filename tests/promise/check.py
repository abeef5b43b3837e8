#!/usr/bin/env python3
"""Checks that programs which follow the documentation of a release still work. README.md has the rules.

usage: check.py RELEASE record RELEASED_BINARY    writes expected.json
       check.py RELEASE commands BINARY           runs the commands
       check.py RELEASE rust LIBRARY.rlib         compiles the Rust programs
       check.py RELEASE python INTERPRETER        runs the Python programs
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import breaks
import expected
import outputs
import release
from breaks import Break
from outputs import REFUSED, Outcome
from release import ROOT, Command


def record(commit: str, binary: Path, tree: Path, scratch: Path) -> None:
    commands = release.commands(tree)
    with outputs.runner(binary, tree, scratch) as runner:
        outcomes = runner.run_all(commands)

    for command in commands:
        outcome = outcomes[command.name]
        if "python" in command.arguments and outcome.exit_code != 0:
            sys.exit(f"error: {command.name} failed, so it would check nothing:\n{outcome.stderr}")
        if outcome.exit_code in REFUSED:
            outcomes[command.name] = Outcome(outcome.exit_code, frozenset())
    expected.save(commit, outcomes)


def run_commands(commands: list[Command], before: dict[str, Outcome], runner: outputs.Runner) -> list[Break]:
    # The release itself refused fragments such as `brooks sweep -o`, and commands whose input only the reader has.
    working = [command for command in commands if before[command.name].exit_code not in REFUSED]
    print(f"running {len(working)} commands with {sum(len(before[command.name].names) for command in working)} names")

    now = runner.run_all(working)
    found = []
    for command in working:
        found += breaks.compare(command, before[command.name], now[command.name])
    return found


def check_commands(commit: str, binary: Path, tree: Path, scratch: Path) -> list[Break]:
    commands = release.commands(tree)
    before = expected.load(commit)
    if {command.name for command in commands} != before.keys():
        sys.exit(f"error: the documentation has other commands than {expected.PATH}; record it again")
    with outputs.runner(binary, tree, scratch) as runner:
        return run_commands(commands, before, runner)


def check_programs(programs: dict[str, str], arguments: list[str], source: Path, folder: Path) -> list[Break]:
    """Passes each program to a compiler or an interpreter, as the file `source`."""
    if not programs:
        sys.exit("error: the documentation has no programs")
    print(f"trying {len(programs)} programs: {', '.join(programs)}")

    found = []
    environment = os.environ | {"MPLBACKEND": "agg"}
    for name, text in programs.items():
        source.write_text(text, encoding="utf-8")
        ran = subprocess.run([*arguments, source], cwd=folder, env=environment, capture_output=True, check=False)
        if ran.returncode != 0:
            found.append(Break(name, ran.stderr.decode(errors="replace")))
    return found


def check_rust(library: Path, tree: Path, scratch: Path) -> list[Break]:
    rustc = ["rustc", "--edition=2024", "--emit=metadata", "--cap-lints=allow", f"--out-dir={scratch}"]
    rustc += [f"--extern=brooks={library}"]
    rustc += [f"-Ldependency={folder}" for folder in sorted(library.parent.glob("build/*/*/out"))]
    return check_programs(release.rust_programs(tree), rustc, scratch / "program.rs", ROOT)


def report(found: list[Break], tree: Path) -> None:
    entries = breaks.allowances((ROOT / "CHANGELOG.md").read_text(encoding="utf-8"), release.version(tree))
    # One change can break many commands.
    distinct = {(each.subcommand, each.name): each for each in reversed(found)}
    unannounced = [each for _, each in sorted(distinct.items()) if not breaks.is_allowed(each, entries)]

    for each in unannounced:
        print(f"`{each.name}`: {each.description}")
    if unannounced:
        sys.exit(f"error: CHANGELOG.md does not name {len(unannounced)} breaks; see tests/promise/README.md")
    print(f"{len(distinct)} breaks, and CHANGELOG.md names them all" if distinct else "nothing is broken")


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    commit, part = sys.argv[1:3]
    subject = Path(sys.argv[3]).absolute()

    with tempfile.TemporaryDirectory() as name:
        scratch = Path(name)
        tree = scratch / "release"
        release.extract(commit, tree)
        if part == "record":
            record(commit, subject, tree, scratch)
        elif part == "commands":
            report(check_commands(commit, subject, tree, scratch), tree)
        elif part == "rust":
            report(check_rust(subject, tree, scratch), tree)
        elif part == "python":
            report(check_programs(release.python_programs(tree), [str(subject)], scratch / "program.py", tree), tree)
        else:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
