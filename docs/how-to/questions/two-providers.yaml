name: two-providers
question: how many agents should call each of two providers?
workload: { amdahl: { tasks: 300, parallel_fraction: 1 } }
team:
  members:
    - { count: 4, profile: { name: fast, latency: "lognormal(mean=4s, cv=0.5)" } }
    - { count: 4, profile: { name: slow, latency: "lognormal(mean=10s, cv=0.5)" } }
rate_limits:
  - { model: fast, requests_per_minute: 50, when_limited: wait }
  - { model: slow, requests_per_minute: 20, when_limited: wait }
replications: 20
sweep:
  team.members[0].count: [2, 4, 8]
  team.members[1].count: [2, 4, 8]
