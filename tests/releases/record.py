#!/usr/bin/env python3
"""Records the fixtures of a release: files that it wrote, and its command-line and Python interfaces.

usage: record.py BINARY CHECKOUT FOLDER

Run it once per release, with the binary built from CHECKOUT. Never regenerate the folder of an earlier release.
"""

import ast
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlencode

SCENARIO = """\
name: job
workload: { amdahl: { tasks: 6, parallel_fraction: 0.75 } }
team: { agents: 2, profile: { base: plain, error_rate: 0.1 } }
pacing: rounds
resources: { tests: { capacity: 1, service: 10s } }
prices: { input: 3, output: 15 }
sweep: { agents: 1..4 }
replications: 5
"""
# Uses every setting that has no public field in `Scenario`.
SETTINGS = """\
name: settings
workload:
  tasks:
    - { id: a, time: 4m, writes: [x] }
    - { id: b, calls: 20, writes: [x, y] }
    - { id: c, scale: 0.5, depends_on: [a] }
team: { agents: 3, profile: coding-agent }
architecture: worktrees
teamwork: { dispatch: 30s }
rate_limits: [{ input_tokens_per_minute: 2M, counts_cached: true, when_limited: wait }]
network: { board: quorum, cuts: [{ between: [0, 1], from: 10s, to: 40s }] }
failure: { checkpoint: 1m, checkpoint_cost: 2s, crashes: [{ agent: 1, at: 1m, recovery: 20s }] }
prices: { input: 3, output: 15 }
"""
# The quota runs out, and the tasks that keep failing go to a stronger profile and then to a person.
LIMITED = """\
name: limited
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { agents: 2, profile: { base: plain, error_rate: 0.6 } }
error_correlation: 0.7
escalation: { after: 2, profile: { base: plain, error_rate: 0.5 }, person: 10m }
quotas: [{ every: 30m, cost: 0.1 }]
prices: { input: 3, output: 15 }
sweep: { agents: 1..2 }
"""
PLAN = """\
- [ ] schema: Design the tables in `db.sql` (8 min)
- [ ] api: Serve them in `api.ts`, `routes.ts` (after: schema; 12 min)
- [ ] login: Add a login in `auth.ts`, `routes.ts` (after: schema; 10 min)
- [ ] page: Draw the page in `page.tsx` (after: schema; 6 min)
"""
STREAM = """\
name: stream
workload: { stream: { tasks: 60, interarrival: "exponential(mean=5s)", size: 100 tokens } }
team: { agents: 4, profile: { latency: "exponential(mean=12s)" } }
architecture: self_claim
"""
# Six requests, each a chain of three calls.
CALLS = "run_id,timestamp,model,input_tokens,output_tokens,duration_s\n" + "".join(
    f"r{request},2026-03-02T10:{request:02}:{10 * call:02}Z,gpt-4.1,{900 + 400 * call},{120 + 30 * request},"
    f"{3 + call + request / 4}\n"
    for request in range(6)
    for call in range(3)
)
CURVES = "architecture,agents,time\n" + "".join(
    f"{name},{agents},{100 * (serial + (1 - serial) / agents):.1f}\n"
    for name, serial in [("board", 0.1), ("lead", 0.3)]
    for agents in [1, 2, 3, 4, 6, 8]
)
# Conflicts and errors both cost speedup, so the sweep has stacks.
STACKED = """\
name: stacked
workload: { amdahl: { tasks: 12, parallel_fraction: 0.9 } }
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", error_rate: 0.1, conflict_probability: 0.1 } }
architecture: self_claim
prices: { model: claude-sonnet-4-5 }
sweep: { agents: [1, 2, 4, 8] }
replications: 20
"""
MEASURED = "agents,seconds\n1,390\n1,410\n2,235\n2,250\n4,160\n4,175\n8,130\n8,150\n"
HANDWRITTEN = """\
name: handwritten
workload:
  workflow:
    - { role: plan, time: "lognormal(mean=3s, cv=0.3)", input: 1000, output: 200 }
    - { role: search, per: item, time: 2s }
    - { role: summarise, per: item, time: "lognormal(mean=6s, cv=0.4)", input: 3000, output: 300 }
    - { role: write, time: 10s, input: 500, output: 900 }
  items: 6
team: { agents: 3 }
prices: { input: 3, output: 15 }
sweep: { agents: [1, 3, 6] }
"""
ROUTER = """\
name: router
workload:
  workflow:
    - { role: classify, time: "lognormal(mean=1s, cv=0.3)", input: 400, output: 10 }
    - one_of:
        - { role: faq, probability: 0.8, time: "lognormal(mean=3s, cv=0.4)", input: 900, output: 150 }
        - { role: expert, probability: 0.2, time: "lognormal(mean=40s, cv=0.4)", input: 6000, output: 900 }
prices: { input: 3, output: 15 }
"""
LOOP = """\
name: loop
workload:
  workflow:
    - steps:
        - { role: draft, time: "lognormal(mean=8s, cv=0.3)", input: 1500, output: 600 }
        - { role: critique, time: "lognormal(mean=4s, cv=0.3)", input: 800, output: 150 }
      repeats: { probability: 0.4, most: 4 }
    - { role: publish, time: 1s, input: 300, output: 20 }
prices: { input: 3, output: 15 }
"""
LOADED = """\
name: loaded
workload:
  workflow:
    - { role: plan, time: "lognormal(mean=2s, cv=0.4)", input: 800, output: 100 }
    - { role: answer, time: "lognormal(mean=4s, cv=0.5)", input: 1500, output: 300 }
  requests: { count: 60, interarrival: "exponential(mean=2s)" }
servers: [{ slots: 4 }]
prices: { input: 3, output: 15 }
"""
# A load without a count, and the same workflow with a cached prompt.
UNCOUNTED = LOADED.replace("name: loaded", "name: uncounted").replace("count: 60, ", "")
POOL = """\
name: pool
workload:
  workflow:
    - { role: answer, time: "lognormal(mean=4s, cv=0.5)", input: 1500, output: 300 }
  requests: { interarrival: "exponential(mean=1s)" }
prices: { model: claude-sonnet-4-5 }
sweep: { workload.requests.slots: [3, 6, 12] }
"""
CACHED = """\
name: cached
workload:
  workflow:
    - { role: answer, time: 4s, input: 3000, output: 200, repeats: 3 }
  cache_lifetime: 5m
prices: { model: claude-sonnet-4-5 }
"""
LED = """\
name: led
workload: { amdahl: { tasks: 24, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: { task: "lognormal(mean=30s, cv=0.3)", idle: 3s }, error_rate: 0.1 } }
architecture: lead_dynamic
sweep: { agents: [1, 2, 3, 5, 9, 13] }
replications: 10
"""
# Everybody first reads a message from everybody else, which gives Gunther's law with sigma 0.04 and kappa 0.00375.
ASSERTED = """\
name: asserted
workload: { amdahl: { tasks: 100, parallel_fraction: 0.96, free: after, size: 1 tokens } }
team:
  profile: { latency: { task: 10s, idle: 0s }, input_tokens_per_second: 100, tokens: { per_message: 375 } }
architecture: { debate: { rounds: 1 } }
sweep: { agents: [1, 2, 4, 8, 16, 24, 32, 48] }
replications: 1
assert:
  - sigma: { at_least: 0.03, at_most: 0.05 }
  - kappa: { at_least: 0.003, at_most: 0.005 }
"""
RESOLVED = """\
name: resolved
workload: { amdahl: { tasks: 24, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", conflict_probability: 0.2, conflict_cost: 5s } }
architecture: self_claim
sweep: { agents: [1, 2, 4, 8] }
replications: 10
"""
# A load without a count, at three quarters of its workers' capacity.
STEADY = """\
name: steady
workload:
  workflow:
    - { role: answer, time: "exponential(mean=3s)", input: 1500, output: 300 }
  requests: { interarrival: "exponential(mean=1s)", slots: 4 }
prices: { input: 3, output: 15 }
"""
LOGGED = """\
name: logged
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team: { profile: from-calls.yaml }
sweep: { agents: [1, 2, 4] }
"""
# The rate limit flattens the curve, so that several teams do almost the same work per hour.
GROWING = """\
name: growing
workload: { amdahl: { tasks: 10, parallel_fraction: 0.9, free: after } }
scaling: scaled
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", error_rate: 0.1 } }
architecture: self_claim
rate_limits: [{ requests_per_minute: 6, when_limited: wait }]
sweep: { agents: [1, 2, 4, 8] }
"""
TIMINGS = "workers,seconds\n" + "".join(
    f"{workers},{(10 + 90 / workers) * noise:.2f}\n" for noise in [0.99, 1.0, 1.02, 0.98] for workers in [1, 2, 4, 8]
)
SIZELESS = """\
name: sizeless
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", error_rate: 0.1 } }
"""
# The model has a higher price for prompts of over 100 k tokens.
LONG_PROMPT = "--tasks 8 --latency 30s --input-tokens 120k --output-tokens 1k --model claude-haiku-5-5"
# A plain loop over 24 documents. Calls take 2, 3 and 4 seconds in turn.
SEQUENCE = "start,duration_s,doc_id,model,input_tokens,output_tokens\n" + "".join(
    f"{1790000000 + 9 * (item // 3) + [0, 2, 5][item % 3] + item / 250:.3f},{2 + item % 3},d{item},gpt-4.1,"
    f"{500 + 170 * (item * 3 % 5)},{100 + 50 * (item % 3)}\n"
    for item in range(24)
)
# Three workers make twelve attempts each. Every fourth attempt conflicts, and its task is done again.
CONFLICTS = "start,duration,worker,task,status\n" + "".join(
    f"{worker + turn * (10 + worker)},{10 + worker},w{worker},t{worker + 3 * (turn - (turn + 2) // 4)},"
    f"{'conflict' if turn % 4 == 1 else 'ok'}\n"
    for turn in range(12)
    for worker in range(3)
)
# A link of the playground, and the command that has the same rows.
LINK = "#view=sweep&scenario=hello&tasks=12&parallel=0.5&errors=0.2&conflicts=0.05&largest=4&seed=7&runs=10"
LINKED = (
    "sweep hello --set workload.amdahl.tasks=12 --set workload.amdahl.parallel_fraction=0.5 "
    "--set team.profile.error_rate=0.2 --set team.profile.conflict_probability=0.05 -n 1..4 --seed 7 -r 10"
)
# A link of the playground's form, whose keys are the flags of `brooks sweep`.
FORM = {"tasks": "24", "serial": "25%", "latency": "45s", "error-rate": "0.1", "model": "gpt-5.2", "reps": "10"}
# One agent alone exceeds the limit, so calls are refused at every size.
REFUSED = "--tasks 20 --latency 3s --rate-limit 10 -n 1,2,4"
# A run has over 2,500 events.
LARGE = "--tasks 4000 --latency 5s --error-rate 0.1 -n 1,8"
# Its runs vary so little that each point stops after a few of them.
STOPPING = "--tasks 6000 --latency 5s --error-rate 0.05"
# The limit sustains 100 agents, so the advised team has over 64.
WIDE = "--tasks 600 --latency 5s --rate-limit 1200"
# Four threads make two calls for each document, and the second call quotes the first. A refused call is tried again.
PROGRAM = """\
import json, sys, time, urllib.error, urllib.request
from concurrent.futures import ThreadPoolExecutor
from model_server import ModelServer

server = ModelServer()

def ask(model, text):
    body = json.dumps({"model": model, "messages": [{"role": "user", "content": text}]}).encode()
    try:
        with urllib.request.urlopen(server.url + "/v1/chat/completions", body) as reply:
            return json.load(reply)["choices"][0]["message"]["content"]
    except urllib.error.HTTPError:
        time.sleep(0.05)
        return ask(model, text)

def work(number):
    ask("gpt-6-sol", "Shorten this: " + ask(sys.argv[1], f"Summarise document {number}."))

with ThreadPoolExecutor(4) as pool:
    list(pool.map(work, range(24)))
"""
# Each release takes these recordings from the fixtures of the first release that had them.
RECORDINGS = [
    Path(__file__).with_name("0.11.0") / name
    for name in ["hyperfine.json", "workers.csv", "workers-refused.csv", "workers-queued.csv"]
]
FLAGS = "--tasks 12 --serial 25% --latency 30s --error-rate 0.1"
# A log that only a mapping can read: ten requests of two calls, of which some fail.
MAPPED_LOG = "".join(
    json.dumps(
        {
            "job": f"j{request}",
            "at": f"2026-03-02T10:{request:02}:{20 * call:02}.250Z",
            "who": ["plan", "answer"][call],
            "llm": "gpt-4.1",
            "spent": {"read": 700 + 500 * call, "wrote": 90 + 20 * request},
            "took": 2500 + 1000 * call + 130 * request,
            "fault": "timeout" if call == 1 and request % 5 == 4 else None,
        }
    )
    + "\n"
    for request in range(10)
    for call in range(2)
)
MAPPING = """\
run=job
start=at
agent=who
model=llm
input_tokens=spent.read
output_tokens=spent.wrote
duration:ms=took
error=fault
"""
MAPPED = """\
name: mapped
workload: { workflow: mapped.jsonl, columns: mapped.columns }
"""
PROFILED = """\
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: PROFILE }
sweep: { agents: [1, 3] }
"""
WRITERS = [
    "sweep mine.yaml -o finished --per-run csv",
    "sweep mine.yaml -o shards --per-run csv --shard 1/2",
    "sweep mine.yaml -o shards --per-run csv --shard 2/2",
    "baseline record mine.yaml --reps 30",
    "run mine.yaml --trace-out run.steps.jsonl",
    "calibrate alone.steps.jsonl.zst -o profile.yaml",
    "calibrate session -o tool-loop.yaml",
    "forecast plan.md --max-agents 3 --reps 20 --save saved.yaml",
    "baseline record plan.md -n 1,2 --reps 30 -o coding/plan.json",
    "baseline record saved.yaml --reps 10 -o coding/saved.json",
    "baseline record settings.yaml --reps 30 -o coding/settings.json",
    "run limited.yaml --trace-out limited.steps.jsonl",
    "baseline record limited.yaml --reps 30 -o coding/limited.json",
    "sweep mine.yaml -a preassigned,self_claim --adaptive -o adaptive",
    "import auto spans.otlp.jsonl.gz -o workflow.steps.jsonl",
    "baseline record workflow.steps.jsonl -n 1,2,4 --reps 10 -o workflows/imported.json",
    "baseline record pipeline -n 1,2 --reps 10 -o workflows/pipeline.json",
    "sweep workflow.steps.jsonl -n 1,2,4 -o workflow-sweep",
    "baseline record teams -n 1,4 -a preassigned --reps 10 -o teams/teams.json",
    "baseline record stream.yaml --reps 30 -o streams/stream.json",
    "baseline record support.steps.jsonl.zst -o applications/support.json",
    "baseline record calls.csv -n 1,2 --reps 10 -o tables/calls.json",
    "sweep calls.csv -n 1,2 -r 5 -o table-sweep",
    "calibrate alone.steps.jsonl.zst --method parametric -o parametric.yaml",
    "baseline record paper --set team.profile=parametric.yaml -n 1,3 --reps 10 -o learned/parametric.json",
    "baseline record paper -n 1,3 --reps 10 -o paper/paper.json",
    "baseline record session/7d0c2a51-6f0e-4b7e-9a43-2f6f5a0c9e11.jsonl -n 1,2 --reps 10 -o logs/session.json",
    "sweep stacked.yaml --measured measured.csv -o stacked",
    "baseline record stacked.yaml -o priced/stacked.json",
    "baseline record handwritten.yaml --reps 30 -o handwritten/handwritten.json",
    "sweep handwritten.yaml -r 10 -o handwritten-sweep",
    *(f"baseline record {name}.yaml -o requests/{name}.json" for name in ["router", "loop", "loaded"]),
    *(f"sweep {name}.yaml -r 10 -o {name}-sweep" for name in ["router", "loop", "loaded", "mapped"]),
    "baseline record mapped.yaml -n 1,2 --reps 10 -o mappings/scenario.json",
    "baseline record mapped.jsonl --columns mapped.columns -n 1,2 --reps 10 -o mappings/log.json",
    *(f"baseline record {name}.yaml -o requests/{name}.json" for name in ["uncounted", "cached"]),
    *(f"baseline record {name}.yaml -o curves/{name}.json" for name in ["led", "asserted"]),
    *(f"sweep {name}.yaml -r 10 -o {name}-sweep" for name in ["stream", "uncounted", "cached", "pool"]),
    *(f"sweep {name}.yaml -o {name}-sweep" for name in ["led", "asserted"]),
    f"sweep {FLAGS} -r 10 -o flags-sweep",
    "calibrate calls.csv -o from-calls.yaml",
    "sweep --tasks 12 --profile from-calls.yaml -r 10 -o profile-sweep",
    "sweep resolved.yaml -o resolved-sweep",
    *(f"baseline record {name}.yaml -o settled/{name}.json" for name in ["logged", "steady", "resolved"]),
    "baseline record timings.csv -o timed/timings.json",
    "baseline record hyperfine.json -o timed/hyperfine.json",
    "baseline record workers.csv --reps 10 -o workers/workers.json",
    "sweep workers.csv -r 5 -o workers-sweep",
    *(f"calibrate workers-{name}.csv -o {name}.yaml" for name in ["queued", "refused"]),
    *(f"baseline record uses-{name}.yaml --reps 10 -o workers/{name}.json" for name in ["queued", "refused"]),
    "baseline record growing.yaml --reps 30 -o growing/growing.json",
    "sweep growing.yaml -r 10 -o growing-sweep",
    "sweep growing.yaml --adaptive -o growing-adaptive",
    f"new written.yaml {FLAGS}",
    f"new long-prompt.yaml {LONG_PROMPT}",
    *(f"baseline record {name}.yaml --reps 10 -o jobs/{name}.json" for name in ["written", "sizeless", "long-prompt"]),
    f"run {FLAGS} --conflict-probability 0.1 -n 3 --trace-out native.steps.jsonl",
    "baseline record native.steps.jsonl --reps 10 -o programs/native.json",
    *(f"baseline record {name}.csv --reps 10 -o programs/{name}.json" for name in ["sequence", "conflicts"]),
    "calibrate native.steps.jsonl --agents 3 -o native.yaml",
    "baseline record uses-native.yaml --reps 10 -o jobs/uses-native.json",
    "sweep --tasks 60 --latency 40s --rate-limit 15 -r 3 -o rate-limit-sweep",
    f"new limited-job.yaml {REFUSED}",
    f"new large.yaml {LARGE}",
    "baseline record limited-job.yaml --reps 10 -o batches/refused.json",
    "baseline record large.yaml -o batches/large.json",
    "calibrate conflicts.csv -o rates.yaml",
    "baseline record uses-rates.yaml --reps 10 -o jobs/uses-rates.json",
    "sweep large.yaml -o large-sweep",
    "sweep limited-job.yaml -r 10 -o refused-sweep",
    *(f"baseline record {name}.jsonl -o recorded/{name}.json" for name in ["recorded", "recorded-refusals"]),
    "calibrate recorded-refusals.jsonl -o from-recorder.yaml",
    "baseline record uses-from-recorder.yaml --reps 10 -o recorded/profile.json",
    f"new wide.yaml {WIDE}",
    "baseline record wide.yaml --reps 10 -o batches/wide.json",
    f"new stopping.yaml {STOPPING}",
    "sweep stopping.yaml -n 1,8 -o stopping-sweep",
]
READERS = [
    "run mine.yaml",
    "sweep mine.yaml",
    "sweep hello -r 5",
    "compare mine.yaml -a preassigned,self_claim",
    "diff mine.yaml --between preassigned,self_claim",
    "optimal mine.yaml --max-agents 3",
    "plan mine.yaml",
    "plan plan.md",
    "forecast plan.md --max-agents 3 --reps 20",
    "forecast saved.yaml --deadline 2h --budget 40usd",
    "forecast plan.md --max-agents 3 --reps 20 --review 5m --quota 5h=10usd",
    "run settings.yaml",
    "run limited.yaml",
    "sweep limited.yaml -r 5",
    "sweep hello -r 5 -n 1,2,4,8 -a self_claim,preassigned --axis team.profile.error_rate=0,0.2",
    "sweep session -n 1,2 -r 5",
    "replay limited.steps.jsonl",
    "plan plan.md --tasks",
    "replay session",
    "replay session --agents 1,2",
    "calibrate session -o learned-loop.yaml",
    "explore forgotten-claim",
    "report finished",
    "merge shards -o merged",
    "replay run.steps.jsonl",
    "replay run.steps.jsonl --agents 1,2",
    "import auto run.steps.jsonl -o imported.steps.jsonl",
    "analyze run.steps.jsonl",
    "anomalies run.steps.jsonl",
    "calibrate alone.steps.jsonl.zst -o learned.yaml",
    "validate profile.yaml teams.steps.jsonl.zst -r 10 --splits 5",
    "fit times.csv",
    "infer-p --t1 100s --tn 40s --n 4",
    "baseline record mine.yaml --reps 30 -o new.json",
    "check new.json",
    "explain speedup",
    "report adaptive",
    "sweep mine.yaml -a preassigned,self_claim --adaptive",
    "report workflow-sweep",
    "check workflows/imported.json",
    *(f"{command} workflow.steps.jsonl" for command in ["replay", "sweep", "run", "compare", "plan", "analyze"]),
    "optimal workflow.steps.jsonl -n 1,2,4 --deadline 1h",
    "sweep workflow.steps.jsonl -n 4 -r 3 --set workload.requests.count=20 --set workload.requests.interarrival=5s",
    "diff workflow.steps.jsonl spans.otlp.jsonl.gz",
    "sweep answers.csv",
    "sweep stream.yaml -n 3,4,6 -r 5",
    "check streams/stream.json",
    "check applications/support.json",
    "check tables/calls.json",
    "report table-sweep",
    *(f"{command} calls.csv" for command in ["replay", "analyze"]),
    "sweep calls.csv -n 1,2 -r 5",
    "sweep support.steps.jsonl.zst -n 4 -r 3",
    "sweep paper -r 3",
    "sweep gustafson -r 3",
    "run paper",
    "calibrate alone.steps.jsonl.zst --method parametric -o counted.yaml",
    "fit times.csv --predict 32",
    "fit curves.csv",
    "sweep stacked.yaml --measured measured.csv",
    "report stacked",
    "report handwritten-sweep",
    *(f"{command} handwritten.yaml" for command in ["run", "sweep", "compare", "plan"]),
    "check handwritten/handwritten.json",
    "optimal stream.yaml -n 3,4,6 --response-time 60s",
    "fit times.csv --law saturation",
    *(f"{command} {name}.yaml" for name in ["router", "loop", "loaded"] for command in ["run", "sweep"]),
    *(f"report {name}-sweep" for name in ["router", "loop", "loaded", "mapped"]),
    "compare router.yaml loop.yaml",
    "check --baselines requests",
    "check --baselines mappings",
    "check --baselines curves",
    *(f"sweep {name}.yaml" for name in ["led", "asserted", "uncounted", "cached"]),
    *(f"report {name}-sweep" for name in ["led", "asserted", "stream", "uncounted", "cached"]),
    "fit led-sweep",
    f"sweep {FLAGS} -r 10",
    "sweep --tasks 12 --profile from-calls.yaml -r 10",
    "calibrate calls.csv -o from-calls-again.yaml",
    "sweep resolved.yaml",
    *(f"report {name}-sweep" for name in ["flags", "profile", "resolved"]),
    *(f"check --baselines {name}" for name in ["settled", "timed", "workers", "growing"]),
    *(f"report {name}" for name in ["workers-sweep", "growing-sweep", "growing-adaptive"]),
    *(f"{command} workers.csv" for command in ["replay", "analyze", "run"]),
    "sweep workers.csv -r 5",
    "sweep growing.yaml -r 10",
    "calibrate workers-queued.csv -o queued-again.yaml",
    *(f"check --baselines {name}" for name in ["jobs", "programs"]),
    *(f"sweep {name}.yaml -r 10" for name in ["written", "sizeless"]),
    *(f"{command} {name}.csv" for name in ["sequence", "conflicts"] for command in ["replay", "sweep -r 5"]),
    "sweep native.steps.jsonl -r 5",
    "calibrate native.steps.jsonl --agents 3 -o native-again.yaml",
    "report rate-limit-sweep",
    *(f"report {name}-sweep" for name in ["large", "refused"]),
    "check --baselines batches",
    *(f"{command} {name}.jsonl" for name in ["recorded", "recorded-refusals"] for command in ["replay", "sweep"]),
    "optimal recorded.jsonl",
    "check --baselines recorded",
    "report stopping-sweep",
    "sweep wide.yaml -r 10",
    f"optimal {FLAGS} --max-agents 4 --deadline 10m",
    *(f"{command} mapped.jsonl --columns mapped.columns" for command in ["replay", "sweep"]),
    *(f"list {table}" for table in ["architectures", "scenarios", "profiles", "metrics", "importers", "laws"]),
]
DERIVED_TABLES = ["brief.csv", "laws.csv", "points.csv", "stacks.csv", "verdicts.csv"]
MODULES = {
    "__init__.py": "brooks",
    "_forecast.py": "brooks",
    "_protocol.py": "brooks",
    "_replay.py": "brooks",
    "_story.py": "brooks",
    "ray.py": "brooks.ray",
    "_brooks.pyi": "brooks._brooks",
}


def run(line: str, folder: Path) -> subprocess.CompletedProcess[str]:
    command = [str(Path(sys.argv[1]).resolve()), *line.split()]
    return subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def key_paths(value: object, path: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, child in value.items():
            yield f"{path}/{key}"
            yield from key_paths(child, f"{path}/{key}")
    elif isinstance(value, list):
        for child in value:
            yield from key_paths(child, path)


def flags(command: str, folder: Path) -> Iterator[dict[str, object]]:
    text = run(f"{command} --help", folder).stdout
    pairs = re.findall(r"^ {2,6}(?:(-\w), )?(--[\w-]+)", text, re.MULTILINE)
    yield {"command": f"{command} --help".strip(), "flags": [flag for pair in pairs for flag in pair if flag]}
    listed = text.partition("Commands:\n")[2].partition("\n\n")[0]
    for name in re.findall(r"^  ([a-z-]+)", listed, re.MULTILINE):
        yield from flags(f"{command} {name}", folder)


def outputs(folder: Path) -> Iterator[dict[str, object]]:
    for line in READERS:
        done = run(f"{line} --format json", folder)
        if not done.stdout:
            print(f"not in this release: {line}")
            continue
        keys = sorted(set(key_paths(json.loads(done.stdout))))
        yield {"command": f"{line} --format json", "exit": done.returncode, "keys": keys}
        header = run(f"{line} --format csv", folder).stdout.partition("\n")[0]
        if re.search(r"\w,\w", header):
            yield {"command": f"{line} --format csv", "exit": done.returncode, "columns": header.split(",")}
    # Scenario keys are the names below `properties` in the schema.
    paths = key_paths(json.loads(run("schema", folder).stdout))
    yield {"command": "schema", "properties": sorted({"/".join(re.findall("/properties/([^/]+)", p)) for p in paths})}


def signatures(body: list[ast.stmt], owner: str) -> Iterator[str]:
    for node in body:
        if isinstance(node, ast.ClassDef):
            yield from signatures(node.body, f"{owner}.{node.name}")
        elif isinstance(node, ast.FunctionDef) and not node.name.startswith("_"):
            for argument in ast.walk(node.args):
                if isinstance(argument, ast.arg):
                    argument.annotation = None
            yield f"{owner}.{node.name}({ast.unparse(node.args)})\n"


def record_profiles(checkout: Path, folder: Path) -> None:
    """Records a baseline with each built-in profile."""
    (folder / "profiles").mkdir()
    for name in sorted(path.stem for path in (checkout / "scenarios/profiles").glob("*.yaml")):
        (folder / f"profiles/{name}.yaml").write_text(f"name: uses-{name}\n" + PROFILED.replace("PROFILE", name))
        run(f"baseline record profiles/{name}.yaml --reps 10 -o profiles/{name}.json", folder).check_returncode()


def record_link(folder: Path) -> None:
    """Records a link of the playground with the digests of its rows."""
    rows = json.loads(run(f"{LINKED} --format json", folder).stdout)["rows"]
    link = {"link": LINK, "digests": [row["digest"] for row in rows]}
    (folder / "playground.json").write_text(json.dumps(link, indent=2) + "\n")

    words = " ".join(f"--{flag} {value}" for flag, value in FORM.items())
    rows = json.loads(run(f"sweep {words} --format json", folder).stdout)["rows"]
    link = {"link": "#" + urlencode({"view": "job", **FORM}), "digests": [row["digest"] for row in rows]}
    (folder / "form.json").write_text(json.dumps(link, indent=2) + "\n")


def record_programs(checkout: Path, folder: Path) -> None:
    """Records a program against the mock of the recorder's tests, which refuses the first attempts at a flaky model."""
    environment = os.environ | {"PYTHONPATH": str(checkout.resolve() / "tests/record"), "PYTHONDONTWRITEBYTECODE": "1"}
    for name, model in [("recorded", "gpt-6-sol"), ("recorded-refusals", "gpt-6-sol-flaky")]:
        command = [str(Path(sys.argv[1]).resolve()), "record", "-o", f"{name}.jsonl", "--", sys.executable]
        subprocess.run([*command, "-c", PROGRAM, model], cwd=folder, env=environment, check=True)


def record_interrupted_sweep(name: str, folder: Path) -> None:
    """Interrupts a sweep of a job once its folder holds some points."""
    output = folder / f"{name}-interrupted"
    command = [str(Path(sys.argv[1]).resolve()), *f"sweep {name}.yaml -n 1..400 -t 1 -o {output.name}".split()]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as sweep:
        while sweep.poll() is None and not any(output.glob("parts/*")):
            time.sleep(0.01)
        sweep.send_signal(signal.SIGINT)
    if json.loads((output / "plan.json").read_text())["complete"]:
        raise RuntimeError("the sweep finished before it could be interrupted")


def is_kept(path: Path) -> bool:
    """Reports and pictures are made anew from a folder's parts, so only two folders keep their derived tables."""
    if path.name in DERIVED_TABLES:
        return path.parent.name in ["finished", "stacked"]
    return path.suffix not in [".lock", ".parquet", ".svg", ".html"]


def main() -> None:
    package, folder = Path(sys.argv[2]) / "python/brooks", Path(sys.argv[3])
    folder.mkdir()
    (folder / "mine.yaml").write_text(SCENARIO)
    (folder / "settings.yaml").write_text(SETTINGS)
    (folder / "limited.yaml").write_text(LIMITED)
    (folder / "stream.yaml").write_text(STREAM)
    (folder / "stacked.yaml").write_text(STACKED)
    (folder / "measured.csv").write_text(MEASURED)
    (folder / "handwritten.yaml").write_text(HANDWRITTEN)
    (folder / "router.yaml").write_text(ROUTER)
    (folder / "loop.yaml").write_text(LOOP)
    (folder / "loaded.yaml").write_text(LOADED)
    (folder / "uncounted.yaml").write_text(UNCOUNTED)
    (folder / "cached.yaml").write_text(CACHED)
    (folder / "pool.yaml").write_text(POOL)
    (folder / "led.yaml").write_text(LED)
    (folder / "asserted.yaml").write_text(ASSERTED)
    (folder / "resolved.yaml").write_text(RESOLVED)
    (folder / "steady.yaml").write_text(STEADY)
    (folder / "logged.yaml").write_text(LOGGED)
    (folder / "mapped.jsonl").write_text(MAPPED_LOG)
    (folder / "mapped.columns").write_text(MAPPING)
    (folder / "mapped.yaml").write_text(MAPPED)
    (folder / "calls.csv").write_text(CALLS)
    (folder / "curves.csv").write_text(CURVES)
    (folder / "plan.md").write_text(PLAN)
    (folder / "times.csv").write_text("agents,time\n1,100\n2,56\n3,43\n4,36\n6,33\n8,34\n12,40\n16,49\n")
    shutil.copytree(Path(sys.argv[2]) / "docs/annex/runs", folder, dirs_exist_ok=True)
    shutil.copytree(Path(sys.argv[2]) / "docs/annex/session", folder / "session")
    shutil.copy(Path(sys.argv[2]) / "docs/annex/examples/answers.csv", folder)
    shutil.copy(Path(sys.argv[2]) / "traces/support.steps.jsonl.zst", folder)
    spans = Path(sys.argv[2]) / "tests/workflows/agent-framework-graph.otlp.jsonl.gz"
    shutil.copy(spans, folder / "spans.otlp.jsonl.gz")
    (folder / "growing.yaml").write_text(GROWING)
    (folder / "timings.csv").write_text(TIMINGS)
    (folder / "sizeless.yaml").write_text(SIZELESS)
    (folder / "sequence.csv").write_text(SEQUENCE)
    (folder / "conflicts.csv").write_text(CONFLICTS)
    for name in ["queued", "refused", "native", "rates", "from-recorder"]:
        job = PROFILED.replace("PROFILE", f"{name}.yaml").replace("[1, 3]", "[1, 3, 6]")
        (folder / f"uses-{name}.yaml").write_text(f"name: uses-{name}\n{job}")
    for recording in RECORDINGS:
        shutil.copy(recording, folder)
    record_programs(Path(sys.argv[2]), folder)
    for line in WRITERS:
        run(line, folder).check_returncode()
    record_profiles(Path(sys.argv[2]), folder)
    record_link(folder)
    record_interrupted_sweep("stopping", folder)
    (folder / "pilot.json").write_text(run("sweep answers.csv --format json", folder).stdout)
    kept = {path for path in folder.rglob("*") if is_kept(path)}
    interface = [*flags("", folder), *outputs(folder)]
    for path in sorted(set(folder.rglob("*")) - kept, reverse=True):
        (path.rmdir if path.is_dir() else path.unlink)()
    (folder / "interface.jsonl").write_text("".join(json.dumps(entry) + "\n" for entry in interface))
    with (folder / "python.txt").open("w") as out:
        for file, module in MODULES.items():
            out.writelines(signatures(ast.parse((package / file).read_text()).body, module))


if __name__ == "__main__":
    main()
