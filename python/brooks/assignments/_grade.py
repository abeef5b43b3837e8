"""Runs the checks of an assignment on a solution file, and writes JUnit."""

from __future__ import annotations

import importlib.util
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import brooks
from brooks.assignments._counterexample import printable, tell
from brooks.assignments._election import Election
from brooks.assignments._leases import Leases
from brooks.assignments._log import Log
from brooks.assignments._log_player import play_script, shorten_script
from brooks.assignments._log_scripts import Script
from brooks.assignments._referee import Budget, Check, EndlessHandler, Referee
from brooks.assignments._replay import (
    Replay,
    Setting,
    can_be_shortened,
    fails_alike,
    play_shuffled,
    replay_calls,
    shorten,
)
from brooks.assignments._stealing import Stealing

ASSIGNMENTS: dict[str, type[Referee]] = {"leases": Leases, "election": Election, "stealing": Stealing, "log": Log}

_MAX_STATES = 15_000
# The most events that a solution handles in all runs of a check, and in one search.
_CHECK_EVENTS = 8_000
_SEARCH_EVENTS = 12_000


class Result(NamedTuple):
    check: str
    failure: str | None = None
    explain: Callable[[], brooks.Story] | None = None
    """Shortens the failing run and returns its story. That takes longer than most checks."""
    coverage: str = ""
    """What a passed check has tried."""
    counterexample: brooks.Story | None = None

    def explained(self) -> Result:
        """Returns the result with its counterexample, and with the failure in the numbers of that shorter run."""
        if self.explain is None:
            return self
        story = self.explain()
        return Result(self.check, story.failure, counterexample=story)


def grade(assignment: str, path: Path) -> Iterator[Result]:
    """Yields the result of each check. This executes the file."""
    base = ASSIGNMENTS[assignment]
    try:
        referee: type[Referee] = type(base.__name__, (base,), {"solution_class": _load(path)})
    except (Exception, SystemExit) as error:  # noqa: BLE001 - a broken submission is a result, not a crash
        yield Result("load", f"{path}: {type(error).__name__}: {error}")
        return
    for check in base.checks:
        result = _simulate(assignment, referee, check) if check.is_simulated else _play(referee, check)
        is_spent = referee.budget.is_spent
        yield result
        # A solution that never ends would use up the time of every other check too.
        if result.failure and (is_spent or EndlessHandler.__name__ in result.failure):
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


def _play(referee: type[Referee], check: Check) -> Result:
    setting = Setting(referee, check, check.events)
    runs = events = 0
    while runs < check.runs and events < _CHECK_EVENTS:
        script = check.script(runs) if check.script else None
        replay = play_script(setting, script) if script else play_shuffled(setting, seed=runs)
        if replay.failure:
            return Result(check.name, replay.failure, partial(_explain_played, replay, script))
        runs, events = runs + 1, events + referee.budget.used
    return Result(check.name, coverage=_count_runs(runs, events))


def _simulate(assignment: str, referee: type[Referee], check: Check) -> Result:
    scenario = _scenario(assignment, referee, check)
    runs = events = 0
    while runs < check.runs and events < _CHECK_EVENTS:
        referee.budget = Budget(check.events)
        story = brooks.narrate(scenario, replication=runs)
        if story.failure and (check.must_finish or story.is_violation and not referee.budget.is_spent):
            setting = Setting(referee, check, check.events)
            explain = partial(_explain_smallest, assignment, setting, runs, referee.budget, story)
            return Result(check.name, story.failure, explain)
        runs, events = runs + 1, events + referee.budget.used
    coverage = [_count_runs(runs, events)] if runs else []
    if check.explore is not None:
        referee.budget = Budget(_SEARCH_EVENTS, is_search=True)
        # An adversary can keep a correct solution busy forever, so the timed runs judge progress beyond deadlocks.
        search = brooks.explore(scenario, states=_MAX_STATES, properties=["deadlock"], **check.explore)
        if search.counterexample and not referee.budget.is_spent:
            setting = Setting(referee, check, _SEARCH_EVENTS, is_search=True)
            explain = partial(_explain_run, setting, referee.budget, search.counterexample)
            return Result(check.name, search.verdict, explain)
        coverage.append(f"{'all' if search.passed else 'the nearest'} {search.states:,} states{_faults(check)}")
    return Result(check.name, coverage="; ".join(coverage))


def _explain_played(replay: Replay, script: Script | None) -> brooks.Story:
    shortest = shorten(shorten_script(replay, script) if script else replay)
    return tell(shortest, str(shortest.failure))


def _explain_smallest(assignment: str, setting: Setting, run: int, budget: Budget, story: brooks.Story) -> brooks.Story:
    """Explains a simulated run by the smallest version of its check that fails in the same way."""
    referee = setting.referee
    checks = list(referee.smaller_checks(setting.check))
    if checks and can_be_shortened(original := replay_calls(setting, budget.calls.values())):
        for check in checks:
            smaller = replace(setting, check=check)
            referee.budget = new_budget = Budget(check.events)
            new_story = brooks.narrate(_scenario(assignment, referee, check), replication=run)
            if new_story.is_violation and fails_alike(replay_calls(smaller, new_budget.calls.values()), original):
                return _explain_run(smaller, new_budget, new_story)
    return _explain_run(setting, budget, story)


def _explain_run(setting: Setting, budget: Budget, simulated: brooks.Story) -> brooks.Story:
    replay = replay_calls(setting, budget.calls.values())
    if replay.error is None and len(replay.played) < len(budget.calls):
        # The solution answered differently this time, so only the simulator's own account is true.
        return simulated
    shortest = shorten(replay)
    return tell(shortest, str(shortest.failure or simulated.failure))


def _count_runs(runs: int, events: int) -> str:
    return f"{runs} {'run' if runs == 1 else 'runs'}, {events:,} events"


def _faults(check: Check) -> str:
    bounds = {"duplicates": int("duplicate" in check.network), **(check.explore or {})}
    names = {"time_outs": "early timers", "lost": "lost messages", "duplicates": "duplicates"}
    used = [f"{name}: {bounds[key]}" for key, name in names.items() if bounds.get(key)]
    return f" ({', '.join(used)})" if used else ""


def _scenario(assignment: str, referee: type[Referee], check: Check) -> brooks.Scenario:
    seconds = [check.task_seconds * (10 if agent == check.slow_agent else 1) for agent in range(check.agents)]
    # The simulator counts agents from 1, but a solution's messages and states hold their indexes.
    members = [{"name": f"agent {agent}", "profile": {"latency": f"{each}s"}} for agent, each in enumerate(seconds)]
    return brooks.load(
        {
            "name": assignment,
            "workload": {"tasks": [{"id": f"task {task}", "size": "100 tokens"} for task in range(check.tasks)]},
            "team": {"members": members},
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
