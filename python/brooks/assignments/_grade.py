"""Runs the checks of an assignment on a solution file, and writes JUnit."""

from __future__ import annotations

import importlib.util
import sys
from collections.abc import Iterator, Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import brooks
from brooks.assignments._election import Election
from brooks.assignments._leases import Leases
from brooks.assignments._referee import Check, Referee
from brooks.assignments._stealing import Stealing

ASSIGNMENTS: dict[str, type[Referee]] = {"leases": Leases, "election": Election, "stealing": Stealing}

_RUNS = 10
_MAX_STATES = 50_000


class Result(NamedTuple):
    check: str
    failure: str | None = None
    counterexample: brooks.Story | None = None


def grade(assignment: str, path: Path) -> Iterator[Result]:
    """Yields the result of each check. This executes the file."""
    base = ASSIGNMENTS[assignment]
    try:
        referee = type(base.__name__, (base,), {"solution_class": _load(path)})
    except (Exception, SystemExit) as error:  # noqa: BLE001 - a broken submission is a result, not a crash
        yield Result("load", f"{path}: {type(error).__name__}: {error}")
        return
    for check in base.checks:
        yield _run(assignment, referee, check)


def _load(path: Path) -> type[brooks.Protocol]:
    loader = SourceFileLoader("brooks_submission", str(path))
    module = importlib.util.module_from_spec(ModuleSpec(loader.name, loader))
    sys.modules[loader.name] = module
    loader.exec_module(module)
    solution = getattr(module, "Solution", None)
    if not (isinstance(solution, type) and issubclass(solution, brooks.Protocol)):
        raise TypeError("expected a class Solution(brooks.Protocol)")
    solution()
    return solution


def _run(assignment: str, referee: type[Referee], check: Check) -> Result:
    scenario = brooks.load(
        {
            "name": assignment,
            "workload": {"tasks": [{"id": f"task {task}", "size": "100 tokens"} for task in range(check.tasks)]},
            "team": {"agents": check.agents, "profile": {"latency": "30s"}},
            "architecture": {referee: check.referee},
            "network": {
                "delay": "lognormal(mean=1s, cv=0.3)",
                "order": "none",
                "delivery": "at_most_once",
                **check.network,
            },
            "limits": {"time": f"{check.seconds}s"},
        }
    )
    # Random runs come first: they end even if the solution has infinitely many states.
    for replication in range(_RUNS):
        story = brooks.narrate(scenario, replication=replication)
        if story.failure:
            return Result(check.name, story.failure, story)
    if check.explore is not None:
        search = brooks.explore(scenario, states=_MAX_STATES, **check.explore)
        if not search.passed:
            advice = "" if search.counterexample else "; send fewer messages, and keep no counter that only grows"
            return Result(check.name, search.verdict + advice, search.counterexample)
    return Result(check.name)


def junit(assignment: str, results: Sequence[Result]) -> bytes:
    """Returns a JUnit report with the counterexamples as the text of the failures."""
    failures = sum(result.failure is not None for result in results)
    root = ElementTree.Element("testsuites")
    suite = ElementTree.SubElement(root, "testsuite", name=assignment, tests=str(len(results)), failures=str(failures))
    for result in results:
        case = ElementTree.SubElement(suite, "testcase", classname=assignment, name=result.check)
        if result.failure is not None:
            failure = ElementTree.SubElement(case, "failure", message=printable(result.failure))
            failure.text = printable(str(result.counterexample or ""))
    ElementTree.indent(root)
    report: bytes = ElementTree.tostring(root, encoding="utf-8", xml_declaration=True)
    return report


def printable(text: str) -> str:
    """Blanks the control characters that XML forbids and terminals obey."""
    return "".join(c if c.isprintable() or c == "\n" else " " for c in text)
