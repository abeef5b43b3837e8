# Question: how much concurrency does a map-reduce of model calls need?
name: map-reduce
question: how much concurrency does a map-reduce of model calls need?
about: >
  A planner splits a job, a worker searches and answers for each item, and a writer reads all answers. The times and
  tokens are assumed. To use your own, record a run and pass the trace instead.
workload:
  workflow:
    - { role: planner, time: "lognormal(mean=5s, cv=0.3)", input: 800, output: 250 }
    - { role: search, per: item, time: "lognormal(mean=1s, cv=0.5)" }
    - { role: worker, per: item, time: "lognormal(mean=8s, cv=0.4)", input: 3000, output: 400 }
    - { role: writer, time: "lognormal(mean=14s, cv=0.3)", input: 500, output: 900 }
  items: 12
team: { agents: 4 }
prices: { input: 3, output: 15 }
sweep:
  agents: [1, 2, 4, 6, 8, 12, 16]
