# Question: how much concurrency can a pipeline use under a rate limit?
name: pipeline
question: how much concurrency can a pipeline use under a rate limit?
about: >
  Each of 24 documents passes through three model calls. The provider allows 60 calls a minute, so more concurrency
  soon stops helping. The times and tokens are assumed.
workload:
  workflow:
    - { role: extract, per: item, time: "lognormal(mean=4s, cv=0.4)", input: 4000, output: 200 }
    - { role: draft, per: item, time: "lognormal(mean=9s, cv=0.4)", input: 400, output: 600 }
    - { role: check, per: item, time: "lognormal(mean=3s, cv=0.4)", input: 400, output: 100 }
  items: 24
team: { agents: 4 }
rate_limits: [{ requests_per_minute: 60, burst: 5, when_limited: wait }]
prices: { input: 3, output: 15 }
sweep:
  agents: [1, 2, 4, 6, 8, 12, 24]
