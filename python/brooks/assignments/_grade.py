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
from brooks.assignments._log import Log
from brooks.assignments._referee import Budget, Check, EndlessHandler, Referee
from brooks.assignments._stealing import Stealing

ASSIGNMENTS: dict[str, type[Referee]] = {"leases": Leases, "election": Election, "stealing": Stealing, "log": Log}

_MAX_STATES = 15_000
# The most events that a solution handles in one run, in all runs of a check, and in one search.
_RUN_EVENTS = 4_000
_CHECK_EVENTS = 8_000
_SEARCH_EVENTS = 12_000


class Result(NamedTuple):
    check: str
    failure: str | None = None
    counterexample: brooks.Story | None = None
    coverage: str = ""
    """What a passed check has tried."""


def grade(assignment: str, path: Path) -> Iterator[Result]:
    """Yields the result of each check. This executes the file."""
    base = ASSIGNMENTS[assignment]
    try:
        referee: type[Referee] = type(base.__name__, (base,), {"solution_class": _load(path)})
    except (Exception, SystemExit) as error:  # noqa: BLE001 - a broken submission is a result, not a crash
        yield Result("load", f"{path}: {type(error).__name__}: {error}")
        return
    for check in base.checks:
        result = _run(assignment, referee, check)
        yield result
        # A solution that never ends would use up the time of every other check too.
        if result.failure and (referee.budget.is_spent or EndlessHandler.__name__ in result.failure):
            return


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
    scenario = _scenario(assignment, referee, check)
    runs = events = 0
    while runs < check.runs and events < _CHECK_EVENTS:
        referee.budget = Budget(_RUN_EVENTS)
        story = brooks.narrate(scenario, replication=runs)
        if story.failure and (check.must_finish or story.is_violation and not referee.budget.is_spent):
            return Result(check.name, story.failure, story)
        runs, events = runs + 1, events + referee.budget.used
    coverage = [f"{runs} {'run' if runs == 1 else 'runs'}, {events:,} events"] if runs else []
    if check.explore is not None:
        referee.budget = Budget(_SEARCH_EVENTS, is_search=True)
        # An adversary can keep a correct solution busy forever, so the timed runs judge progress beyond deadlocks.
        search = brooks.explore(scenario, states=_MAX_STATES, properties=["deadlock"], **check.explore)
        if search.counterexample and not referee.budget.is_spent:
            return Result(check.name, search.verdict, search.counterexample)
        coverage.append(f"{'all' if search.passed else 'the nearest'} {search.states:,} states{_faults(check)}")
    return Result(check.name, coverage="; ".join(coverage))


def _faults(check: Check) -> str:
    bounds = {"duplicates": int("duplicate" in check.network), **(check.explore or {})}
    names = {"time_outs": "early timers", "lost": "lost messages", "duplicates": "duplicates"}
    used = [f"{name}: {bounds[key]}" for key, name in names.items() if bounds.get(key)]
    return f" ({', '.join(used)})" if used else ""


def _scenario(assignment: str, referee: type[Referee], check: Check) -> brooks.Scenario:
    seconds = [check.task_seconds * (10 if agent == check.slow_agent else 1) for agent in range(check.agents)]
    return brooks.load(
        {
            "name": assignment,
            "workload": {"tasks": [{"id": f"task {task}", "size": "100 tokens"} for task in range(check.tasks)]},
            "team": {"members": [{"profile": {"latency": f"{each}s"}} for each in seconds]},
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
        else:
            ElementTree.SubElement(case, "system-out").text = result.coverage
    ElementTree.indent(root)
    report: bytes = ElementTree.tostring(root, encoding="utf-8", xml_declaration=True)
    return report


def printable(text: str) -> str:
    """Blanks the control characters that XML forbids and terminals obey."""
    return "".join(c if c.isprintable() or c == "\n" else " " for c in text)
