name: rate-limit
question: do failures cascade when 6 agents share 50 requests a minute?
about: >
  A call takes 4 seconds, so each agent wants 15 calls a minute: three agents stay below the limit, and six ask for 90.
metric: failed_calls
workload:
  amdahl: { tasks: 300, parallel_fraction: 1 }
team:
  profile: { latency: "lognormal(mean=4s, cv=0.3)" }
rate_limits:
  - { requests_per_minute: 50, burst: 5 }
retry: { attempts: 10 }
sweep:
  agents: [3, 6]
  retry.backoff: [100ms, "exponential(1s, 60s)"]
replications: 10
