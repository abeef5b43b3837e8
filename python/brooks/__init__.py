"""brooks simulates teams of LLM agents: which team size and architecture, at what cost in time and tokens.

    >>> import brooks
    >>> answer = brooks.advise(tasks=200, serial=0.1, latency="30s", error_rate=0.1, conflict_probability=0.02)
    >>> answer["answer"]["chosen"][0]["agents"]
    32

`advise` gives the advice on such a job, a scenario, a plan, a trace or a pilot. `rehearse` measures a real program
with recorded replies. `simulate` runs one simulation, `sweep` every point
of a scenario many times, `compare` compares designs, `fit` fits scaling laws to measurements, and `brooks.ray.sweep`
distributes a sweep over a Ray cluster. The same scenario, seed and version give the same numbers on every machine and
for any split.

Every result has `notes`, each with `level`, `code`, `key` and `text`. Those of the level `warning` are also raised, as
`BrooksWarning`.
"""

from __future__ import annotations

import json
import operator
import os
import re
import shlex
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Union

from brooks._brooks import SCENARIOS, Scenario, Sweep, Table, __version__, merge
from brooks._brooks import agent_states as _agent_states
from brooks._brooks import compare as _compare
from brooks._brooks import explore as _explore
from brooks._brooks import fit as _fit
from brooks._brooks import narrate_run as _narrate
from brooks._errors import InputError, Problem, ScenarioError, TableError
from brooks._forecast import forecast
from brooks._frames import Frame, csv_text, is_frame, json_lines
from brooks._host import protocols_in, with_names
from brooks._job import CURVE, ONE_TEAM, Numbers, Profile, RateLimit, job_keywords, limit_keywords, split_keywords
from brooks._notes import BrooksWarning, raise_warnings
from brooks._protocol import Context, Protocol, ProtocolError
from brooks._rehearse import RehearsalError, rehearse
from brooks._replay import FRAME_FILE, Columns, columns_text, frame_file, replay
from brooks._results import ComparedDesign, Comparison, Note
from brooks._story import Exploration, Story

__all__ = [
    "SCENARIOS",
    "BrooksWarning",
    "ComparedDesign",
    "Comparison",
    "Context",
    "Exploration",
    "InputError",
    "Note",
    "Problem",
    "Protocol",
    "ProtocolError",
    "RehearsalError",
    "Scenario",
    "ScenarioError",
    "Story",
    "Sweep",
    "Table",
    "TableError",
    "__version__",
    "advise",
    "compare",
    "explore",
    "fit",
    "forecast",
    "load",
    "merge",
    "narrate",
    "prepare",
    "rehearse",
    "replay",
    "simulate",
    "states",
    "sweep",
]

# The maximum of the scenario key `replications`.
_MAX_REPS = 100_000_000

ScenarioLike = Union[str, "os.PathLike[str]", Mapping[str, Any], Scenario, Frame]
"""Name of a built-in scenario, path, text of a scenario file, its contents as a dict, loaded scenario or data frame."""

ArchitectureLike = str | type[Protocol] | Mapping[Any, Any]
"""A name or a `Protocol` subclass, or a dict from one of these to its parameters."""

Step = tuple[str, str, str]


def load(
    scenario: ScenarioLike,
    *,
    set: Mapping[str, Any] | None = None,
    protocols: Sequence[type[Protocol]] = (),
    columns: Columns | None = None,
    **overrides: Any,
) -> Scenario:
    """Reads and checks a scenario once, for many calls of `simulate` and `sweep`.

    `scenario` is the name of a built-in scenario (`brooks.SCENARIOS`), the path of a scenario, a plan or a recording,
    the text of a scenario file (with a line break or an opening brace), its contents as a dict, or a data frame with
    the rows of a plan, a pilot or a table of calls. `set` and `overrides` set keys
    by path, like `--set`:
    `agents=4`, `consistency="lock"`, `set={"team.profile.error_rate": 0.2}`. Text is parsed as on the command line
    (`"1..8"`, `"lognormal(mean=4s, cv=0.5)"`); numbers, lists and dicts are used directly. `protocols` are classes
    that the text of the scenario names as its `architecture`. `columns` is the mapping of a recording, as in `replay`.

    Raises `ScenarioError` with all problems.
    """
    opened = _open(scenario, protocols, set, overrides, columns=columns)
    loaded = _changed(opened, _set_steps({**(set or {}), **overrides}))
    raise_warnings(loaded.early_notes())
    return loaded


def simulate(
    scenario: ScenarioLike | None = None,
    *,
    tasks: int | str | None = None,
    serial: float | str | None = None,
    profile: Profile | None = None,
    latency: str | Mapping[str, Any] | None = None,
    spread: float | str | None = None,
    error_rate: float | str | None = None,
    conflict_probability: float | str | None = None,
    model: str | None = None,
    input_tokens: int | str | None = None,
    output_tokens: int | str | None = None,
    rate_limit: RateLimit | None = None,
    agents: int | None = None,
    architecture: ArchitectureLike | None = None,
    seed: int | None = None,
    replication: int = 0,
    columns: Columns | None = None,
    set: Mapping[str, Any] | None = None,
    **overrides: Any,
) -> dict[str, Any]:
    """Simulates one run. Returns the document of `brooks run --format json` as a dict.

    `metrics` and `time_budget` contain the results, `speedup` is relative to one agent, `digest` is a hash. For
    `scenario`, `columns`, `set` and `overrides` see `load`. An incomplete run is not an error: `ending` is its end
    state, and `witness` explains it.

    Without a scenario, `tasks` and the keywords after it describe the job, as in `prepare`, for 4 agents by default.
    """
    job = job_keywords(locals())
    flags, settings = split_keywords(job, scenario is not None)
    named = {"team.agents": agents, "architecture": architecture, "seed": seed}
    given = {path: value for path, value in named.items() if value is not None}
    steps = _flag_steps(flags) + _set_steps({**(set or {}), **settings, **overrides, **given})
    if scenario is None:
        loaded = _equal_tasks(ONE_TEAM, steps, [architecture, set], columns)
    else:
        opened = _open(scenario, architecture, set, columns=columns)
        loaded = _changed(opened, steps)
        if flags and any(len(values) > 1 for path, values in loaded.axes if (path, values) not in opened.axes):
            raise ValueError(f"{', '.join(job)}: only a sweep takes a list or a range")
    replication = _whole("replication", replication, 0)
    document: dict[str, Any] = json.loads(loaded.run(replication, _command("run", loaded, replication)))
    raise_warnings(document["notes"])
    return document


def advise(
    scenario: ScenarioLike | None = None,
    *,
    tasks: Numbers | None = None,
    serial: Numbers | None = None,
    profile: Profile | Sequence[Profile] | None = None,
    latency: str | Iterable[str] | None = None,
    spread: Numbers | None = None,
    error_rate: Numbers | None = None,
    conflict_probability: Numbers | None = None,
    model: str | None = None,
    input_tokens: Numbers | None = None,
    output_tokens: Numbers | None = None,
    rate_limit: RateLimit | Iterable[int | str] | None = None,
    deadline: float | str | None = None,
    budget: float | str | None = None,
    reps: int | None = None,
    adaptive: bool | None = None,
    agents: int | str | Iterable[int] | None = None,
    architecture: ArchitectureLike | Iterable[ArchitectureLike] | None = None,
    axes: Mapping[str, Iterable[Any]] | None = None,
    measured: Any = None,
    threads: int | None = None,
    columns: Columns | None = None,
    set: Mapping[str, Any] | None = None,
    **overrides: Any,
) -> dict[str, Any]:
    """Advises a team, the concurrency of a workflow, or the votes for a pilot.

    Returns the document of `brooks sweep --format json` as a dict, with the printed answer under `text`. The arguments
    are those of `prepare`.
    """
    flags, keys = split_keywords(job_keywords(locals()), scenario is not None)
    runs: dict[str, Any] = {} if adaptive is None else {"adaptive": adaptive}
    if reps is not None:
        runs.update(replications=_whole("reps", reps, 1, _MAX_REPS), adaptive=bool(adaptive))
    limits, retry_budget = limit_keywords(deadline, budget)
    settings = {**(set or {}), **keys, **retry_budget, **overrides, **runs}
    loaded = _with_axes(scenario, {**flags, **limits}, settings, agents, architecture, axes, columns)
    loaded = _with_measurements(loaded, measured)
    workers = 0 if threads is None else _whole("threads", threads, 1, 1024)
    document: dict[str, Any] = json.loads(loaded.advise(workers, _command("sweep", loaded)))
    # The `notes` of a pilot are strings.
    raise_warnings(document.get("note_details", document["notes"]))
    return document


def sweep(
    scenario: ScenarioLike | None = None,
    *,
    tasks: Numbers | None = None,
    serial: Numbers | None = None,
    profile: Profile | Sequence[Profile] | None = None,
    latency: str | Iterable[str] | None = None,
    spread: Numbers | None = None,
    error_rate: Numbers | None = None,
    conflict_probability: Numbers | None = None,
    model: str | None = None,
    input_tokens: Numbers | None = None,
    output_tokens: Numbers | None = None,
    rate_limit: RateLimit | Iterable[int | str] | None = None,
    deadline: float | str | None = None,
    budget: float | str | None = None,
    reps: int | None = None,
    shard: tuple[int, int] | None = None,
    threads: int | None = None,
    progress: Callable[[int, int], object] | None = None,
    agents: int | str | Iterable[int] | None = None,
    architecture: ArchitectureLike | Iterable[ArchitectureLike] | None = None,
    axes: Mapping[str, Iterable[Any]] | None = None,
    measured: Any = None,
    precision: float | str | None = None,
    max_reps: int = 100_000,
    design: str = "grid",
    independent: bool = False,
    adaptive: bool | None = None,
    seed: int | None = None,
    columns: Columns | None = None,
    set: Mapping[str, Any] | None = None,
    **options: Any,
) -> Table:
    """Runs every point of a sweep `reps` times. Returns one row per point, with the columns of `brooks sweep`.

    The job is a `scenario`, or `tasks` and the keywords after it.
    As in `prepare`, `agents`, `architecture` and `axes` choose the points; `adaptive`, `precision`, `design` and
    `independent` choose the replications; `seed`, `set` and `options` set single values by path. `reps` and `seed`
    default to those of the scenario; if neither states `reps`, a point of a large batch stops as soon as its time and
    cost are known within 1 %. A pilot is simulated here; `advise` computes its answer.

    `shard=(i, n)` runs only shard `i` of `n`, counted from 0; `merge` combines shards. Rows are the same for any number
    of `threads` (default: all cores) and any split. `progress(done, runs)` is called about 20 times per second, and
    `runs` is a maximum if points stop early. Its exceptions stop the sweep, like Ctrl-C.

    Any reader of Arrow accepts the table: `pyarrow.table(t)`, `polars.DataFrame(t)`, DuckDB; or `t.to_pandas()`.
    """
    prepared = prepare(
        scenario,
        deadline=deadline,
        budget=budget,
        reps=reps,
        agents=agents,
        architecture=architecture,
        axes=axes,
        measured=measured,
        precision=precision,
        max_reps=max_reps,
        design=design,
        independent=independent,
        adaptive=adaptive,
        seed=seed,
        columns=columns,
        set=set,
        **job_keywords(locals()),
        **options,
    )
    part = None if shard is None else _shard(shard)
    workers = 0 if threads is None else _whole("threads", threads, 1, 1024)
    if progress is None:
        return prepared.run(part, workers, None)
    report, runs = progress, prepared.runs()
    return prepared.run(part, workers, lambda done: report(done, runs))


def prepare(
    scenario: ScenarioLike | None = None,
    *,
    tasks: Numbers | None = None,
    serial: Numbers | None = None,
    profile: Profile | Sequence[Profile] | None = None,
    latency: str | Iterable[str] | None = None,
    spread: Numbers | None = None,
    error_rate: Numbers | None = None,
    conflict_probability: Numbers | None = None,
    model: str | None = None,
    input_tokens: Numbers | None = None,
    output_tokens: Numbers | None = None,
    rate_limit: RateLimit | Iterable[int | str] | None = None,
    deadline: float | str | None = None,
    budget: float | str | None = None,
    reps: int | None = None,
    agents: int | str | Iterable[int] | None = None,
    architecture: ArchitectureLike | Iterable[ArchitectureLike] | None = None,
    axes: Mapping[str, Iterable[Any]] | None = None,
    measured: Any = None,
    precision: float | str | None = None,
    max_reps: int = 100_000,
    design: str = "grid",
    independent: bool = False,
    adaptive: bool | None = None,
    seed: int | None = None,
    columns: Columns | None = None,
    set: Mapping[str, Any] | None = None,
    **overrides: Any,
) -> Sweep:
    """Prepares the sweep that `sweep` runs: `points`, `runs()`, and `run(shard, threads, progress)`. Pickles by value.

    Without a scenario, the keywords from `tasks` to `rate_limit` describe the job, like the flags of `brooks sweep`:

    - `tasks` equal tasks, of which the share `serial` run first, one after another;
    - the agents' `profile`, and on top of it a task's `latency` (`"30s"`), `error_rate` and `conflict_probability`;
    - the `spread` of that time, which is its standard deviation as a share of its mean: `0.5` suits real calls;
    - the `model` whose prices apply, and the `input_tokens` and `output_tokens` of a task;
    - the team's `rate_limit`: `50` for requests a minute, `{"requests": 50, "tokens": "450k"}`, `"5/s"`, `"1000/day"`
      or `"concurrent=8"`.

    A list makes an axis, except for `model`. Beside a scenario, the tokens, `spread` and `rate_limit` mean the same, and
    other keywords are paths like any of the `overrides`. So are tokens with a share from 0 to 1, for `check.tolerance`,
    and `spread` beside coding agents, for `teamwork.spread`.

    `deadline` (`"10m"`, or seconds) and `budget` (`"2usd"`, or `"200k tokens"` without prices) leave the rows as they
    are, and make `Table.chosen()` the team of `brooks optimal`; it is empty if no team qualifies. A `budget` without a
    unit is the key `retry.budget`.

    `agents` (`range(1, 9)`, `[1, 2, 4]`, `"1..8"`), `architecture` (one or several) and `axes` (values by path) replace
    the axes of the scenario or add to them; `set` and `overrides` set single values, as in `load`. `precision` (`0.02`,
    `"2%"`) instead of `reps` replicates until the 95 % interval of every mean time is within this fraction of it, or
    `max_reps` is reached. `design` is `grid`, `lhs:K` or `sobol:K`. `independent` uses independent random numbers for
    every point. `adaptive` adds runs where the advice is close, up to `max_reps`; `reps` are then the first runs.

    `measured` is a table of real runs, in any form that `fit` takes. The errors against it are under the key `measured`
    of `Table.summary()` and of `advise`.
    """
    flags, keys = split_keywords(job_keywords(locals()), scenario is not None)
    limits, retry_budget = limit_keywords(deadline, budget)
    flags.update(limits)
    settings = {**(set or {}), **keys, **retry_budget, **overrides}
    if seed is not None:
        settings["seed"] = seed
    share = None if precision is None else _text("precision", precision)
    times = None if reps is None else _whole("reps", reps, 1, _MAX_REPS)
    if adaptive is not None:
        settings["adaptive"] = adaptive
    if adaptive and share is not None:
        raise ValueError("adaptive and precision: expected one of them")
    if adaptive and times is not None:
        settings["replications"], times = times, None
    loaded = _with_measurements(_with_axes(scenario, flags, settings, agents, architecture, axes, columns), measured)
    raise_warnings(loaded.early_notes())
    return Sweep(loaded, times, share, _whole("max_reps", max_reps, 1), design, independent)


def compare(
    *designs: ScenarioLike,
    names: Sequence[str] | None = None,
    reps: int | None = None,
    agents: int | None = None,
    seed: int | None = None,
    threads: int | None = None,
    set: Mapping[str, Any] | None = None,
    **overrides: Any,
) -> Comparison:
    """Compares two or more scenarios or recordings by time, cost and success, on the same random numbers.

    Returns the document of `brooks compare A B --format json`, with the printed answer under `text`. `names` label the
    designs; by default their own names or paths do. `agents`, `seed`, `set` and `overrides` change every design, as in
    `load`. An unchanged recording is shown as recorded.
    """
    if len(designs) < 2:
        raise TypeError(f"compare: {len(designs)} given; expected at least two designs, as in compare(a, b)")
    given = {path: value for path, value in {"team.agents": agents, "seed": seed}.items() if value is not None}
    steps = _set_steps({**(set or {}), **overrides, **given})
    loaded = [_changed(_open(design, set), steps) for design in designs]
    labels = _labels(loaded) if names is None else list(names)
    if len(labels) != len(loaded) or len({*labels}) < len(labels):
        raise ValueError(f"names={names!r}: expected {len(loaded)} different names")

    times = None if reps is None else _whole("reps", reps, 1, _MAX_REPS)
    workers = 0 if threads is None else _whole("threads", threads, 1, 1024)
    words = shlex.split(_command("compare", loaded[0]))
    words[3:3] = ["-" if design.source.startswith("<") else design.source for design in loaded[1:]]
    words += [] if times is None else ["--reps", str(times)]
    text = _compare(list(zip(labels, loaded, strict=True)), times, workers, shlex.join(words))
    document: Comparison = json.loads(text)
    raise_warnings(document["notes"])
    return document


def narrate(scenario: ScenarioLike, *, replication: int = 0, clocks: bool = False, **options: Any) -> Story:
    """Simulates one run. Returns its narration and its space-time diagram, with vector clocks if `clocks` is true.

    `options` are those of `load`. An error in a protocol is not raised: the story ends with it.
    """
    return Story(*_narrate(load(scenario, **options), _whole("replication", replication, 0), clocks))


def states(scenario: ScenarioLike, *, replication: int = 0, **options: Any) -> list[tuple[float, int, dict[str, str]]]:
    """Simulates the run of `narrate`. Returns each change of an agent's own state as seconds, agent index and state.

    A protocol shows its state with `Protocol.describe_state`. `options` are those of `load`.
    """
    changes: list[tuple[float, int, dict[str, str]]] = []
    latest: dict[int, dict[str, str]] = {}
    for seconds, agent, pairs in _agent_states(load(scenario, **options), _whole("replication", replication, 0)):
        if dict(pairs) != latest.get(agent, {}):
            latest[agent] = dict(pairs)
            changes.append((seconds, agent, latest[agent]))
    return changes


def explore(
    scenario: ScenarioLike,
    *,
    crashes: int | None = None,
    lost: int | None = None,
    time_outs: int | None = None,
    states: int = 1_000_000,
    clocks: bool = False,
    properties: Sequence[str] | None = None,
    **options: Any,
) -> Exploration:
    """Tries every order of events in a small scenario, like `brooks explore`, in at most `states` states.

    `crashes`, `lost` (messages) and `time_outs` (timers that fire early) bound the faults in one run. By default there
    is one fault of each kind that the scenario gives a rate, duplicates and lies included. `properties` are the faults to
    look for, such as `["deadlock"]`; a protocol's own errors and invariants always count. `options` are those of `load`.
    """
    given = {"crashes": crashes, "lost": lost, "time_outs": time_outs}
    faults = tuple(None if most is None else _whole(name, most, 0, 100) for name, most in given.items())
    names = [properties] if isinstance(properties, str) else properties
    sought = None if names is None else [*names, "invalid decision"]
    limit = _whole("states", states, 1)
    verdict, visited, passed, story = _explore(load(scenario, **options), faults, limit, clocks, sought)
    return Exploration(verdict, visited, passed, Story(*story) if story else None)


def fit(
    table: Any,
    *,
    x: str | None = None,
    y: str | None = None,
    kind: str | None = None,
    by: str | Sequence[str] = (),
    weight: str | None = None,
    error: str | None = None,
    law: str | Sequence[str] = "all",
    predict: Iterable[float] = (),
    seed: int = 42,
    resamples: int = 2000,
) -> dict[str, Any]:
    """Fits scaling laws to measurements. Returns the document of `brooks fit --format json` as a dict.

    `table` is the path of a CSV, JSON or Parquet file, a dict of columns, a list of dicts, or a frame or table of pandas,
    Polars, Arrow or `brooks.sweep`. `x` and `y` are the columns of team sizes and measurements, if their names are not
    standard. `kind` is time, throughput, speedup or response; `by` the columns that separate curves; `weight` the column
    of weights; `error` is same or share (proportional to the measurement); `law` the laws; `predict` team sizes.

    Raises `TableError` if no law can be fitted.
    """
    by, law = ([value] if isinstance(value, str) else list(value) for value in (by, law))
    is_file = isinstance(table, (str, os.PathLike))
    name, rows = (os.fspath(table), None) if is_file else ("table", json_lines(table))
    words = ["brooks", "fit", name if is_file else "-"]
    sizes = [float(size) for size in predict]
    shown = ",".join(f"{size:g}" for size in sizes)
    flags = dict(x=x, y=y, kind=kind, by=",".join(by), weight=weight, error=error, predict=shown)
    for flag, value in flags.items():
        words += [f"--{flag}", value] if value else []
    words += ["--law", ",".join(law)] if law != ["all"] else []
    words += ["--resamples", str(resamples)] if resamples != 2000 else []
    words += ["--seed", str(seed)]
    seed, resamples = _whole("seed", seed, 0), _whole("resamples", resamples, 0, 1_000_000)
    text = _fit(name, rows, x, y, kind, by, weight, error, law, sizes, seed, resamples, shlex.join(words))
    document: dict[str, Any] = json.loads(text)
    raise_warnings(document["notes"])
    return document


def _open(scenario: ScenarioLike, *settings: Any, columns: Columns | None = None) -> Scenario:
    """Opens a scenario that knows the protocol classes in it and in `settings`."""
    protocols = list(dict.fromkeys(protocols_in([scenario, settings])))
    mapping = columns_text(columns)
    if isinstance(scenario, Scenario):
        if mapping is not None:
            raise ValueError("columns: the scenario is loaded already; pass columns= to brooks.load")
        return scenario.with_protocols(protocols) if protocols else scenario
    if isinstance(scenario, Mapping):
        text = _text("scenario", scenario)
        return Scenario.open("<dict>", os.curdir, {"<dict>": text.encode()}, False, [], protocols, mapping)
    if isinstance(scenario, str) and ("\n" in scenario or scenario.lstrip().startswith("{")):
        return Scenario.open("<text>", os.curdir, {"<text>": scenario.encode()}, True, [], protocols, mapping)
    if isinstance(scenario, (str, os.PathLike)):
        path = os.fspath(scenario)
        opened = Scenario.open(path, os.path.dirname(path), {}, True, [], protocols, mapping)
    elif is_frame(scenario):
        # The scenario keeps what it has read.
        with frame_file(scenario) as path:
            opened = Scenario.open(path, os.curdir, {}, True, [], protocols, mapping)
    else:
        expected = "a built-in name, a path, the text of a scenario file, a dict, or a brooks.Scenario"
        raise TypeError(f"scenario: {type(scenario).__name__} given; expected {expected}")
    return opened


def _labels(designs: Sequence[Scenario]) -> list[str]:
    """Labels designs by their names, or else by their paths, or else by their positions."""
    for labels in [design.name for design in designs], [design.source for design in designs]:
        if len({*labels}) == len(labels) and not any(label.startswith("<") for label in labels):
            return labels
    return [f"design {position}" for position in range(1, len(designs) + 1)]


def _with_axes(
    scenario: ScenarioLike | None,
    flags: Mapping[str, Any],
    settings: Mapping[str, Any],
    agents: Any,
    architecture: Any,
    axes: Mapping[str, Any] | None,
    columns: Columns | None,
) -> Scenario:
    steps = _flag_steps(flags) + _set_steps(settings)
    for path, values in {**(axes or {}), "architecture": architecture, "agents": agents}.items():
        if values is not None:
            steps.append(("axis", path, _axis(path, values)))
    if scenario is None:
        return _equal_tasks(CURVE, steps, [architecture, axes, settings], columns)
    return _changed(_open(scenario, architecture, axes, settings, columns=columns), steps)


def _equal_tasks(source: str, steps: list[Step], settings: Any, columns: Columns | None) -> Scenario:
    """Builds the job that the flags among `steps` describe. It knows the protocol classes in `settings`."""
    if columns is not None:
        raise ValueError("columns: applies only to a recording")
    return Scenario.open(source, os.curdir, {}, False, steps, list(dict.fromkeys(protocols_in(settings))))


def _with_measurements(scenario: Scenario, table: Any) -> Scenario:
    """Adds a table of measurements, and checks it or the one that the scenario names."""
    if isinstance(table, (str, os.PathLike)):
        path = table if table in ("paper", "none") else os.path.abspath(table)
        scenario = scenario.changed([("set", "measured", json.dumps(path, ensure_ascii=False))])
    elif is_frame(table):
        scenario = scenario.changed([("measured", "measured.csv", csv_text(table))])
    elif table is not None:
        scenario = scenario.changed([("measured", "measured.jsonl", json_lines(table).decode())])
    scenario.check_measurements()
    return scenario


def _changed(scenario: Scenario, steps: list[Step]) -> Scenario:
    return scenario.changed([_with_own_spread(scenario, step) for step in steps]) if steps else scenario


def _with_own_spread(scenario: Scenario, step: Step) -> Step:
    """Makes `spread` the short path of a key, such as `teamwork.spread`, if the agents have no time to spread."""
    kind, name, text = step
    if (kind, name) == ("flag", "spread"):
        try:
            scenario.changed([step])
        except ScenarioError as error:
            if any(problem.path.startswith("team.profile") for problem in error.problems):
                return ("set", name, text)
    return step


def _flag_steps(flags: Mapping[str, Any]) -> list[Step]:
    return [("flag", name, _flag_text(name, value)) for name, value in flags.items()]


def _flag_text(name: str, value: Any) -> str:
    text = _axis(name, value)
    # With a space, the list [2, 500] gets no warning that it may be the number 2,500.
    is_ambiguous_list = not isinstance(value, str) and re.fullmatch(r"\d{1,2},\d{3}", text)
    return text.replace(",", ", ") if is_ambiguous_list else text


def _set_steps(settings: Mapping[str, Any]) -> list[Step]:
    return [("set", path, _text(path, value)) for path, value in settings.items()]


def _text(path: str, value: Any) -> str:
    """Returns a value as text of the command line: text unchanged, other values as JSON, a subset of YAML."""
    value = with_names(value)
    if isinstance(value, str):
        return value
    try:
        return json.dumps(value, allow_nan=False, default=_plain)
    except (TypeError, ValueError) as error:
        raise type(error)(f"{path}: {error}; expected text, a finite number, a bool, a list or a dict of these") from None


def _axis(path: str, values: Any) -> str:
    if isinstance(values, (str, Mapping)) or not isinstance(values, Iterable):
        return _text(path, values)
    texts = [_text(path, value) for value in values]
    if not texts:
        raise ValueError(f"{path}: no values; expected at least one")
    # A comma separates values, so text with a comma is quoted, unless it is a list or map.
    return ",".join(json.dumps(text) if "," in text and text.lstrip()[0] not in "{[\"'" else text for text in texts)


def _whole(name: str, value: Any, least: int, most: int = 2**63 - 1) -> int:
    """Checks a whole number, of Python or NumPy, from `least` to `most`."""
    try:
        number = operator.index(value)
    except TypeError:
        raise TypeError(f"{name}={value!r}: expected a whole number of at least {least}") from None
    if number < least:
        raise ValueError(f"{name}={number}: expected at least {least}")
    if number > most:
        raise ValueError(f"{name}={number}: expected at most {most}")
    return number


def _shard(shard: Any) -> tuple[int, int]:
    expected = "expected the index of a shard, from 0, and the number of shards, such as (0, 4)"
    if not isinstance(shard, (tuple, list)) or len(shard) != 2:
        raise TypeError(f"shard={shard!r}: {expected}")
    index, count = (_whole("shard", value, 0) for value in shard)
    if not index < count < 2**32:
        raise ValueError(f"shard=({index}, {count}): {expected}")
    return index, count


def _plain(value: Any) -> Any:
    """Converts a NumPy scalar to Python."""
    if hasattr(value, "item"):
        return value.item()
    raise TypeError(f"{type(value).__name__} given")


def _command(name: str, scenario: Scenario, replication: int = 0) -> str:
    """Returns the command that repeats an answer; a scenario without a file is read from stdin."""
    source = FRAME_FILE if os.path.basename(scenario.source) == FRAME_FILE else scenario.source
    words = ["brooks", name]
    if source not in (CURVE, ONE_TEAM):
        words.append("-" if source.startswith("<") else source)
    words += ["--columns", scenario.columns] if scenario.columns else []
    for kind, path, text in scenario.steps:
        flag = {"team.agents": "--agents", "agents": "--agents", "architecture": "--architecture"}.get(path)
        if kind == "measured":
            words += ["--measured", path]
        elif kind == "flag":
            words += [f"--{path}", text]
        elif path != "seed":
            words += [flag, text] if flag else [f"--{kind}", f"{path}={text}"]
    words += ["--replication", str(replication)] if replication else []
    return shlex.join([*words, "--seed", str(scenario.seed)])
