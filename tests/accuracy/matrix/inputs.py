"""Seeded inputs of every kind. An input is a plain base and a few named extras, so that it can be shrunk."""

from __future__ import annotations

import copy
import csv
import dataclasses
import datetime
import io
import json
import random
from typing import Any

Json = Any

BUILT_IN = (
    "hello teams paper amdahl gustafson stragglers conflicts lead-bottleneck specialists lost-update "
    "forgotten-claim load-balancing retry-storm discovery map-reduce pipeline group-chat bench"
).split()
LESSONS = (
    "board cap chat claims commit crash election forgetful liars locks log network paxos peak server stack store"
).split()
PUBLISHED = (
    "kim-hybrid token-coherence messages chen-votes debate coagent dpbench-three cooperbench faulty-members"
).split()
STARTERS = ["job", "tasks", "study", "unreliable", "debate", "token-limit", "review", "growing", "stream", "router"]
STARTERS += ["critic", "supervisor", "swarm", "pool"]
SHIPPED_WORKFLOWS = "map-reduce pipeline group-chat token-limit router critic supervisor swarm pool".split()
SMALLER = {
    "job": ["workload.amdahl.tasks=30"],
    "pool": ["workload.requests.count=12"],
    "stream": ["workload.stream.tasks=30"],
    "load-balancing": ["workload.stream.tasks=30"],
    "retry-storm": ["workload.amdahl.tasks=40"],
}
GENERATED = (
    "tasks",
    "workflow",
    "recording",
    "load",
    "loop",
    "tasks",
    "plan",
    "stream",
    "recording",
    "pilot",
    "workflow",
    "tasks",
    "load",
    "session",
)
PRICES = {"input": 3, "output": 15, "cached_input": 0.3, "cache_write": 3.75}
MODELS = {
    "model-a": {"input": 2, "cached_input": 0.5, "cache_write": 2.5, "output": 8},
    "model-b": {"input": 0.4, "cached_input": 0.1, "cache_write": 0.5, "output": 1.6},
}
ODD = ' <b> & "é", x|y'
RETRY = {"attempts": 4, "backoff": "3s"}


def profile(**keys: Json) -> Json:
    return {"team": {"profile": keys}}


PROVIDER: dict[str, Json] = {
    "rate limit": {"rate_limits": [{"requests_per_minute": 6, "burst": 2, "when_limited": "wait"}]},
    "429s": {"rate_limits": [{"requests_per_minute": 10, "burst": 2}], "retry": RETRY},
    "token limit": {"rate_limits": [{"output_tokens_per_minute": 2000, "when_limited": "wait"}]},
    "quota": {"quotas": [{"every": "600s", "cost": 0.06}]},
    "server": {"servers": [{"slots": 2, "contention": 0.2}]},
    "api errors": {"api_errors": {"rate": 0.2}, "retry": RETRY},
    "hung calls": {"api_errors": {"timeout_rate": 0.15, "timeout": "40s"}, "retry": RETRY},
    "outage": {"api_errors": {"outage": {"every": "30s", "lasts": "5s"}}, "retry": RETRY},
    "errors": profile(error_rate=0.2),
    "time limit": {"limits": {"time": "90s"}},
    "odd names": {},
}
# Valid values at the edge of their range.
EDGES: dict[str, Json] = {
    "no prices": {},
    "milliseconds": {},
    "days": {},
    "a single task": {},
    "a large team": {},
    "one agent": {},
    "no run ends": {"limits": {"time": "0.001s"}},
}
TEAM: dict[str, Json] = {
    "unnoticed errors": {**profile(error_rate=0.3, detection=0.5), "propagation": 0.5},
    "conflicts": profile(conflict_probability=0.2),
    "locks": {"consistency": "lock"},
    "optimistic": {"consistency": "optimistic"},
    "merges": {"consistency": {"worktree": {"merge": "4s"}}},
    "advisory": {"consistency": "advisory"},
    "rounds": {"pacing": "rounds"},
    "resource": {"resources": {"tests": {"capacity": 1, "service": "5s"}}},
    "peer review": {**profile(error_rate=0.2, detection=0), "verification": {"by": "peer"}},
    "final review": {**profile(error_rate=0.2, detection=0), "verification": {"by": "self", "at": "end"}},
    "person": {**profile(error_rate=0.4), "escalation": {"after": 1, "person": "50s"}},
    "crashes": profile(crash_rate=0.15, recovery="20s"),
    "stalls": {**profile(stall_rate=0.2, stall="70s"), "failure": {"hedge": 2}},
    "order": {"order": "critical_path_first"},
}
ONE_CALL: dict[str, Json] = {
    "votes": {**profile(error_rate=0.2, detection=0), "agreement": {"of": 3}},
    "network": {"network": {"delay": "2s", "loss": 0.1, "resend": "5s"}},
    "batches": profile(batching={"tasks": 3}),
    "prompt cache": profile(tokens={"cache_lifetime": "300s", "history_limit": 4000}),
    "cached share": profile(tokens={"cached_share": 0.5}),
    "history": profile(tokens={"briefing": 3000, "history_limit": 6000, "per_message": 40}),
    "tool time": profile(tool="3s"),
    "double spawns": profile(duplicate_spawn=0.2),
    "forgotten claims": profile(orphan_rate=0.15, lease="80s"),
    "variation": profile(variation={"run": 0.2, "agent": 0.2}),
    "base profile": profile(base="plain"),
    "members": {"team": {"members": [{"name": "ann"}, {"name": "bob", "profile": {"latency": "7s"}}]}},
    "cost limit": {"limits": {"cost": 0.07}},
}
GRAPH: dict[str, Json] = {
    "discovery": {"workload": {"discovery": {"probability": 0.3, "children": 2}}},
    "scaled": {"scaling": "scaled"},
}
WORKFLOW: dict[str, Json] = {
    "all history": {"workload": {"history": "all"}},
    "tool slots": {"tools": {"lookup": {"slots": 1}}},
    "faster role": {"roles": {"first": {"time_factor": 0.5}}},
    "role prices": {"roles": {"last": {"prices": {"input": 1, "output": 5}}}},
    "prompt cache": profile(tokens={"system": 5000, "cache_lifetime": "300s"}),
    "cached share": profile(tokens={"cached_share": 0.5}),
    "fan-out": {},
    "branches": {},
    "choice": {},
    "loop": {},
    "optional step": {},
    "chat": {},
    "compaction": {},
    "instant step": {},
    "only tools": {},
    "a role twice": {},
    "nested": {},
    "step timeout": {"retry": RETRY},
    "hedge": {},
    "fallback": {},
    "race": {},
    "own context": {"workload": {"history": "all"}},
    "role cache": {"workload": {"cache_lifetime": "300s"}},
}
ARCHITECTURES = (
    "preassigned lead_assigned lead_dynamic work_stealing hybrid hierarchical contract_net debate pipeline "
    "single_writer dispatcher consensus independent peer_review planner_worker_judge merge_queue"
).split()
SETUPS = ("worktrees", "peers", "subagents", "teammates")
EXTRAS: dict[str, dict[str, Json]] = {
    "tasks": {**PROVIDER, **TEAM, **ONE_CALL, **GRAPH},
    "stream": {**PROVIDER, **TEAM, **ONE_CALL},
    "loop": {
        **PROVIDER,
        **TEAM,
        "quota": {"quotas": [{"every": "3600s", "cost": 1.5}]},
        "time limit": {"limits": {"time": "900s"}},
    },
    "workflow": {**PROVIDER, **WORKFLOW},
    "load": {**PROVIDER, **WORKFLOW, "pool": {"workload": {"requests": {"slots": 2}}}},
    "recording": dict.fromkeys(
        [
            "cache",
            "failures",
            "tools",
            "requests",
            "fan-out",
            "two models",
            "odd names",
            "overlapping requests",
            "a loop",
            "instant call",
        ],
        {},
    ),
    "session": dict.fromkeys(["cache", "pause", "two models", "odd names"], {}),
    "plan": dict.fromkeys(
        [
            "times",
            "files",
            "finished",
            "odd names",
            "--review=3m",
            "--ci=2m",
            "--error-rate=20%",
            "--rate-limit=requests=20",
            "--quota=5h=3usd",
            "--task-time=4m",
            "--deadline=1h",
            "--budget=8usd",
            "--model=gpt-4.1",
            "--value-of-time=60usd/h",
            "--shared-files=separate",
        ],
        {},
    ),
    "pilot": dict.fromkeys(["two models", "answers", "tokens", "seconds", "odd names"], {}),
}
FORMS = {"recording": ("csv", "jsonl", "otlp"), "plan": ("md", "csv")}
# These have a time in a unit or a default that multiplying the durations of the file does not reach.
HIDDEN_TIMES = {"rate limit", "429s", "token limit", "base profile", "-a merge_queue", "recorded steps"}
# These draw no random numbers.
CERTAIN = {
    "rate limit",
    "token limit",
    "server",
    "odd names",
    "locks",
    "rounds",
    "resource",
    "order",
    "batches",
    "tool time",
    "history",
    "all history",
    "tool slots",
    "faster role",
    "fan-out",
    "branches",
    "chat",
    "compaction",
    "pool",
    "instant step",
    "a role twice",
    "nested",
    "own context",
    "no prices",
    "days",
    "a single task",
    "a large team",
    "one agent",
}


@dataclasses.dataclass(frozen=True)
class Case:
    """What determines an input. An extra is a name in EXTRAS, an architecture (`-a NAME`), or `PATH=JSON`."""

    name: str
    kind: str
    seed: int
    extras: tuple[str, ...] = ()


@dataclasses.dataclass
class Input:
    path: str
    agents: int
    files: dict[str, str] = dataclasses.field(default_factory=dict)
    flags: list[str] = dataclasses.field(default_factory=list)
    scenario: Json = None
    is_workflow: bool = False
    is_certain: bool = False
    truth: dict[str, float] = dataclasses.field(default_factory=dict)


def merge(into: Json, more: Json) -> Json:
    for key, value in more.items():
        if isinstance(value, dict) and isinstance(into.get(key), dict):
            merge(into[key], value)
        else:
            into[key] = copy.deepcopy(value)
    return into


def nested(path: str, value: Json) -> Json:
    for key in reversed(path.split(".")):
        value = {key: value}
    return value


def documented_keys(schema: Json, path: str = "") -> dict[str, Json]:
    """The keys of the schema that take one value and can be set alone, by path."""
    found: dict[str, Json] = {}
    for form in schema.get("anyOf", [schema]):
        needed = set(form.get("required", [])) if path else set()
        for key, inner in form.get("properties", {}).items():
            if any(
                "properties" not in f and f.get("type") != "array" and f.get("type") != "object"
                for f in inner.get("anyOf", [inner])
            ):
                found[path + key] = {**inner, "alone": not needed - {key}}
            found.update(documented_keys(inner, f"{path}{key}."))
    return found


def random_setting(rng: random.Random, keys: dict[str, Json]) -> str | None:
    """A documented key with a modest value of its type."""
    sections = (
        "team.profile.",
        "teamwork.",
        "network.",
        "failure.",
        "retry.",
        "api_errors.",
        "consistency.",
        "knowledge",
        "workload.uncertainty",
        "dependency_check",
        "error_correlation",
        "baseline",
        "metric",
        "workload.draw",
    )
    paths = [
        p
        for p in keys
        if p.startswith(sections)
        and keys[p]["alone"]
        and ".behaviour" not in p
        and ".habits" not in p
        and ".prices" not in p
    ]
    if not paths:
        return None
    path = rng.choice(sorted(paths))
    form = keys[path].get("anyOf", [keys[path]])[0]
    if "enum" in form:
        value = rng.choice(form["enum"])
    elif form.get("type") == "boolean":
        value = rng.random() < 0.7
    elif any(str(e).endswith("s") for e in form.get("examples", [])[:1]):
        value = f"{rng.randint(2, 20)}s"
    elif "minimum" in form or "exclusiveMinimum" in form:
        value = (
            rng.choice([0.1, 0.25])
            if form.get("maximum", 9) <= 5
            else rng.choice([2, 3]) * (500 if "tokens" in path else 1)
        )
    else:
        return None
    # This key names an agent, and only the first exists in every team.
    if path == "network.board.with":
        value = 0
    return f"{path}={json.dumps(value)}"


def cases(seed: int, count: int, keys: dict[str, Json]) -> list[Case]:
    """The built-in scenarios, the starters, eight scenarios of lessons and studies, and `count` generated inputs."""
    found = [Case(name, "built-in", seed) for name in BUILT_IN] + [
        Case(f"new-{name}", "starter", seed) for name in STARTERS
    ]
    others = [f"lessons-{name}" for name in LESSONS] + [f"published-{name}" for name in PUBLISHED]
    found += [Case(name, "lesson", seed) for name in random.Random(seed).sample(others, 8)]
    for index in range(count):
        rng = random.Random(f"{seed} {index}")
        kind = GENERATED[index % len(GENERATED)]
        own_seed = rng.randrange(10**6)
        calm = kind in ("tasks", "stream", "workflow", "load") and rng.random() < 0.35
        extras = rng.sample(
            sorted(set(EXTRAS[kind]) & CERTAIN if calm else EXTRAS[kind]),
            rng.randint(1, 3) + (kind in ("workflow", "load", "plan")),
        )
        if kind in ("tasks", "stream") and rng.random() < 0.6:
            extras.append(f"-a {rng.choice(ARCHITECTURES)}")
        if kind in ("tasks", "stream", "loop", "workflow", "load") and rng.random() < 0.4:
            extras.insert(0, rng.choice(sorted(EDGES)))
        if kind in ("workflow", "load") and rng.random() < 0.35:
            extras.insert(0, "recorded steps")
        if kind == "loop":
            extras.append(f"-a {rng.choice(SETUPS)}")
        if kind in FORMS and (form := rng.choice(FORMS[kind])) != FORMS[kind][0]:
            extras.append(f"as {form}")
        if kind in ("tasks", "stream", "loop") and rng.random() < 0.5 and (setting := random_setting(rng, keys)):
            extras.append(setting)
        found.append(Case(f"{kind}-{index}", kind, own_seed, tuple(extras)))
    return found


def build(case: Case) -> Input:
    rng = random.Random(f"{case.name} {case.seed}")
    agents = rng.choice([2, 3, 4])
    agents = 40 if "a large team" in case.extras else 1 if "one agent" in case.extras else agents
    if case.kind == "lesson":
        return Input(case.name.replace("-", "/", 1), 0)
    if case.kind in ("built-in", "starter"):
        name = case.name.removeprefix("new-")
        flags = [word for setting in SMALLER.get(name, []) for word in ("--set", setting)]
        return Input(
            name if case.kind == "built-in" else "starter.yaml",
            4 if name in ("unreliable", "specialists") else agents,
            flags=flags,
            is_workflow=name in SHIPPED_WORKFLOWS,
        )
    maker = {"recording": recording, "session": session, "plan": plan, "pilot": pilot}.get(case.kind, scenario)
    return maker(case, rng, agents)


def scenario(case: Case, rng: random.Random, agents: int) -> Input:
    constant = rng.random() < 0.6
    odd = ODD if "odd names" in case.extras else ""

    def time(low: int, high: int, is_constant: bool = constant) -> str:
        mean = round(
            rng.randint(low * 10, high * 10)
            * (0.0001 if "milliseconds" in case.extras else 1000 if "days" in case.extras else 0.1),
            4,
        )
        return f"{mean}s" if is_constant else f"lognormal(mean={mean}s, cv=0.4)"

    doc: Json = {
        "name": "job" + odd,
        "team": {"agents": agents},
        "prices": dict(PRICES),
        "replications": 6,
        "seed": case.seed,
    }
    is_workflow = case.kind in ("workflow", "load")
    if is_workflow:
        doc["workload"] = {"workflow": steps(case, rng, time, odd)}
        if "chat" in case.extras:
            doc["workload"]["speakers"] = 3
        if case.kind == "load":
            doc["workload"]["requests"] = {"count": rng.randint(4, 9), "interarrival": time(4, 15)}
    elif case.kind == "loop":
        doc["workload"] = {"tasks": [{**task, "calls": rng.randint(4, 15)} for task in task_list(rng, odd)]}
        doc["team"]["profile"] = {"base": "coding-agent"}
    else:
        doc["team"]["profile"] = {"latency": {"task": time(8, 30), "idle": time(1, 4)}, "tokens": {"system": 1500}}
        shapes: list[Json] = [{"tasks": task_list(rng, odd)}] * 3 + [
            {"amdahl": {"tasks": 10, "parallel_fraction": 0.8, "free": "after"}},
            {"fork_join": {"stages": 2, "width": 3}},
            {"tree": {"depth": 3, "branching": 2}},
        ]
        shape = rng.choice(shapes)
        arrivals = {"stream": {"tasks": 12, "interarrival": time(8, 20)}}
        doc["workload"] = {**(arrivals if case.kind == "stream" else shape), "size": "300 tokens"}
    if "a single task" in case.extras and case.kind in ("tasks", "loop"):
        doc["workload"] = {"tasks": [{"id": "t0"}]}
    if "a single task" in case.extras and case.kind in ("stream", "load"):
        merge(doc["workload"], {"stream": {"tasks": 1}} if case.kind == "stream" else {"requests": {"count": 1}})
    if "no prices" in case.extras:
        del doc["prices"]
    files = {}
    if "recorded steps" in case.extras:
        log = recording(dataclasses.replace(case, extras=("tools", "fan-out", "requests", *case.extras)), rng, 3)
        files = {
            log.path: log.files[log.path]
            .replace("planner", "first")
            .replace("search", "lookup")
            .replace("writer,", "last,")
        }
        doc["workload"]["workflow"] = log.path
    known = {**EXTRAS[case.kind], **EDGES, "recorded steps": {}}
    for extra in case.extras:
        if extra.startswith("-a "):
            doc["architecture"] = extra[3:]
        elif extra in known:
            merge(doc, known[extra])
        else:
            path, value = extra.split("=", 1)
            merge(doc, nested(path, json.loads(value)))
    flags = []
    if is_workflow and "profile" in doc["team"]:
        flags = [
            word
            for path, value in leaves(doc["team"].pop("profile"), "team.profile.")
            for word in ("--set", f"{path}={value}")
        ]
    certain = constant and case.kind != "loop" and set(case.extras) <= CERTAIN
    return Input(
        "job.yaml",
        agents,
        {**files, "job.yaml": json.dumps(doc, indent=1, ensure_ascii=False)},
        flags,
        doc,
        is_workflow,
        certain,
    )


def leaves(doc: Json, path: str = "", lists: bool = False) -> list[tuple[str, Json]]:
    """The values of a document that are not maps, by path; lists only if asked for."""
    found = []
    for key, value in doc.items():
        if isinstance(value, dict):
            found += leaves(value, f"{path}{key}.", lists)
        elif lists or not isinstance(value, list):
            found.append((path + key, value))
    return found


def task_list(rng: random.Random, odd: str) -> list[Json]:
    names = [f"t{i}{odd}" for i in range(rng.randint(5, 9))]
    return [
        {
            "id": name,
            "depends_on": [n for n in names[:i] if rng.random() < 0.2],
            "writes": [f"src/f{rng.randint(1, 5)}.rs"],
        }
        for i, name in enumerate(names)
    ]


def steps(case: Case, rng: random.Random, time: Any, odd: str) -> list[Json]:
    def call(role: str, **more: Json) -> Json:
        tokens = {"input": rng.randint(2, 30) * 100, "output": rng.randint(1, 8) * 50}
        return {"role": role, "time": time(2, 12), **({} if "only tools" in case.extras else tokens), **more}

    parts = {
        "fan-out": call("worker", items=rng.randint(2, 5)),
        "branches": {"parallel": [call("left"), {"steps": [call("right"), call("after")]}]},
        "choice": {"one_of": [call("easy", probability=0.6), call("hard")]},
        "loop": {"repeats": {"probability": 0.5, "most": 3}, "steps": [call("draft"), call("judge")]},
        "optional step": call("extra", probability=0.5),
        "chat": call("member", per="speaker"),
        "compaction": call("digest", compacts=True),
        "instant step": {**call("instant"), "time": "0s"},
        "a role twice": call("first"),
        "step timeout": call("slow", timeout=time(8, 12, is_constant=True)),
        "hedge": call("hedged", hedge=time(3, 6, is_constant=True)),
        "fallback": call("attempt", repeats={"probability": 0.5, "most": 2}, fallback=[call("strong")]),
        "race": {"first_of": [call("hare"), {"steps": [call("tortoise"), call("finish")]}]},
        "own context": {"returns": 200, "repeats": 2, "steps": [call("research"), call("notes")]},
        "role cache": call("cached", repeats=3),
        "nested": {
            "items": 2,
            "steps": [
                call("outer"),
                {"repeats": 2, "parallel": [call("inner"), {"role": "fetch", "time": time(1, 3)}]},
            ],
        },
    }
    tool = {"role": "lookup", "time": time(1, 5), "returns": 500}
    return [call("first"), tool, call("middle" + odd), *(parts[k] for k in parts if k in case.extras), call("last")]


def table(rows: list[Json]) -> str:
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]), lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue()


def stamp(seconds: float) -> str:
    moment = datetime.datetime(2026, 3, 2, 9) + datetime.timedelta(seconds=seconds)
    return moment.isoformat(timespec="milliseconds") + "Z"


def bill(calls: list[Json]) -> dict[str, float]:
    """The totals of recorded calls, worked out here."""

    def cost(call: Json) -> float:
        price, written = MODELS[call["model"]], call.get("cache_write_tokens", 0)
        dollars: float = (
            (call["input_tokens"] - call["cached_tokens"] - written) * price["input"]
            + written * price["cache_write"]
            + call["cached_tokens"] * price["cached_input"]
            + call["output_tokens"] * price["output"]
        )
        return dollars / 1e6

    failed_calls = sum(bool(c.get("error")) for c in calls)
    return {
        "calls": len(calls) - failed_calls,
        "failed_calls": failed_calls,
        "input_tokens": sum(c["input_tokens"] for c in calls),
        "output_tokens": sum(c["output_tokens"] for c in calls),
        "cost": sum(map(cost, calls)),
    }


def recording(case: Case, rng: random.Random, agents: int) -> Input:
    has = case.extras.__contains__
    rows: list[Json] = []
    gap = 4.0 if has("overlapping requests") else 200.0
    for run in range(5 if has("requests") or has("overlapping requests") else 1):

        def add(role: str, start: float, tool: str = "", error: str = "", run: int = run) -> float:
            end = round(start + rng.uniform(1, 9) * (role != "router"), 3)
            prompt = 0 if tool else rng.randint(300, 4000)
            rows.append(
                {
                    "run": f"r{run}",
                    "agent": role,
                    "start": start,
                    "end": end,
                    "tool": tool,
                    "model": "" if tool else "model-b" if has("two models") and role == "worker" else "model-a",
                    "input_tokens": prompt,
                    "output_tokens": 0 if tool or error else rng.randint(40, 500),
                    "cached_tokens": prompt // 2 if has("cache") else 0,
                    "error": error,
                }
            )
            return end

        now = add("planner", run * gap)
        if has("tools"):
            now = add("planner", now, tool="search")
        now = max(add("worker", now + i / 1000) for i in range(agents if has("fan-out") else 1))
        if has("instant call"):
            now = add("router", now)
        for _ in range(rng.randint(1, 3) if has("a loop") else 0):
            now = add("critic", add("editor", now))
        if has("failures"):
            now = add("checker", now, error="timeout")
        add("writer" + (ODD if has("odd names") else ""), add("checker", now))
    truth = {
        **bill([r for r in rows if not r["tool"]]),
        "runs": run + 1,
        "sizes": agents if has("fan-out") else 1,
        "seconds": sum(max(r["end"] for r in rows if r["run"] == f"r{i}") - i * gap for i in range(run + 1)),
    }
    stamped = [{**r, "start": stamp(r["start"]), "end": stamp(r["end"])} for r in rows]
    if has("as otlp"):
        path, text = "calls.json", json.dumps(spans(rows))
    elif has("as jsonl"):
        path, text = "calls.jsonl", "".join(json.dumps({k: v for k, v in r.items() if v != ""}) + "\n" for r in stamped)
    else:
        path, text = "calls.csv", table(stamped)
    return Input(
        path,
        agents,
        {path: text, "prices.yaml": json.dumps({"models": MODELS})},
        ["--prices", "prices.yaml"],
        truth=truth,
    )


def spans(rows: list[Json]) -> Json:
    def span(run: str, number: int, name: str, start: float, end: float, attributes: Json) -> Json:
        return {
            "traceId": f"{int(run[1:]) + 1:032x}",
            "spanId": f"{number:016x}",
            "name": name,
            "startTimeUnixNano": str(1772442000 * 10**9 + round(start * 1000) * 10**6),
            "endTimeUnixNano": str(1772442000 * 10**9 + round(end * 1000) * 10**6),
            "attributes": [
                {"key": f"gen_ai.{k}", "value": {"intValue" if isinstance(v, int) else "stringValue": str(v)}}
                for k, v in attributes.items()
            ],
        }

    found = []
    for root, run in enumerate(sorted({r["run"] for r in rows}), 1):
        own = [r for r in rows if r["run"] == run]
        found.append(
            span(
                run, root, "request", own[0]["start"], max(r["end"] for r in own), {"operation.name": "invoke_workflow"}
            )
        )
        for r in own:
            attributes = (
                {"operation.name": "execute_tool", "tool.name": r["tool"]}
                if r["tool"]
                else {
                    "operation.name": "chat",
                    "request.model": r["model"],
                    "usage.input_tokens": r["input_tokens"],
                    "usage.output_tokens": r["output_tokens"],
                    "usage.cache_read.input_tokens": r["cached_tokens"],
                }
            )
            found.append(
                {
                    **span(
                        run,
                        100 + len(found),
                        attributes["operation.name"],
                        r["start"],
                        r["end"],
                        {**attributes, "agent.name": r["agent"]},
                    ),
                    "parentSpanId": f"{root:016x}",
                    "status": {"code": 2 if r["error"] else 0},
                }
            )
    return {"resourceSpans": [{"scopeSpans": [{"spans": found}]}]}


def session(case: Case, rng: random.Random, agents: int) -> Input:
    """A coding agent's session in the format of Claude Code: it reads and writes one file after another."""
    has = case.extras.__contains__
    lines: list[Json] = []
    calls: list[Json] = []
    now, context = 0.0, 12000

    def line(role: str, content: Json, **message: Json) -> None:
        lines.append(
            {
                "type": role,
                "uuid": f"u{len(lines)}",
                "parentUuid": lines[-1]["uuid"] if lines else None,
                "sessionId": "s1",
                "cwd": "/project",
                "timestamp": stamp(now),
                "message": {"role": role, "content": content, **message},
            }
        )

    line("user", "Add the modules.")
    for i in range(2 * rng.randint(4, 7)):
        if has("pause") and i == 4:
            now += 400
            line("user", "Go on.")
        now += rng.uniform(3, 20)
        added, output = rng.randint(300, 1500), rng.randint(100, 900)
        read, written = (context, added) if has("cache") else (0, 0)
        context += added
        model = "model-b" if has("two models") and i % 3 == 0 else "model-a"
        calls.append(
            {
                "model": model,
                "input_tokens": context,
                "cached_tokens": read,
                "cache_write_tokens": written,
                "output_tokens": output,
            }
        )
        path = f"/project/m{i // 2}{ODD if has('odd names') else ''}.py"
        line(
            "assistant",
            [{"type": "tool_use", "id": f"c{i}", "name": "Write" if i % 2 else "Read", "input": {"file_path": path}}],
            id=f"m{i}",
            model=model,
            usage={
                "input_tokens": context - read - written,
                "cache_read_input_tokens": read,
                "cache_creation_input_tokens": written,
                "output_tokens": output,
            },
        )
        now += rng.uniform(0.2, 3)
        line("user", [{"type": "tool_result", "tool_use_id": f"c{i}", "content": "ok"}])
    files = {
        "session.jsonl": "".join(json.dumps(entry) + "\n" for entry in lines),
        "prices.yaml": json.dumps({"models": MODELS}),
    }
    return Input(
        "session.jsonl", agents, files, ["--prices", "prices.yaml"], truth={**bill(calls), "runs": 1, "seconds": now}
    )


def plan(case: Case, rng: random.Random, agents: int) -> Input:
    has = case.extras.__contains__
    rows = [
        {
            "id": task["id"],
            "title": f"Build part {i}" + (ODD if has("odd names") else ""),
            "status": "done" if has("finished") and i == 0 else "open",
            "depends_on": " ".join(task["depends_on"]),
            "files": task["writes"][0] if has("files") else "",
            "time": f"{minutes}m" if has("times") else "",
        }
        for i, task in enumerate(task_list(rng, ""))
        for minutes in [rng.randint(3, 20)]
    ]
    rows[-1]["depends_on"] = rows[1]["id"]
    if has("as csv"):
        path, text = "plan.csv", table(rows)
    else:
        path, text = (
            "plan.md",
            "# Plan\n\n"
            + "".join(
                f"- [{'x' if r['status'] == 'done' else ' '}] {r['id']}: {r['title']}"
                + (f" in `{r['files']}`" if r["files"] else "")
                + (f" (after: {r['depends_on'].replace(' ', ', ')})" if r["depends_on"] else "")
                + (f" (time: {r['time']})" if r["time"] else "")
                + "\n"
                for r in rows
            ),
        )
    return Input(path, agents, {path: text}, truth={"tasks": sum(r["status"] == "open" for r in rows)})


def pilot(case: Case, rng: random.Random, agents: int) -> Input:
    has = case.extras.__contains__
    rows = []
    for model in ["model-a" + (ODD if has("odd names") else ""), "model-b"][: 1 + has("two models")]:
        for task in range(30):
            chance = rng.betavariate(3, 1.5)
            for _ in range(5):
                right, wrong, tokens = rng.random() < chance, rng.choice("bcd"), rng.randint(200, 900)
                rows.append(
                    {
                        "task": f"q{task}",
                        "model": model,
                        "right": int(right),
                        **({"answer": "a" if right else wrong} if has("answers") else {}),
                        **({"input_tokens": 500, "output_tokens": tokens} if has("tokens") else {}),
                        **({"seconds": tokens / 50} if has("seconds") else {}),
                    }
                )
    return Input("pilot.csv", 3, {"pilot.csv": table(rows)})
