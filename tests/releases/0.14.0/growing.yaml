name: growing
workload: { amdahl: { tasks: 10, parallel_fraction: 0.9, free: after } }
scaling: scaled
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", error_rate: 0.1 } }
architecture: self_claim
rate_limits: [{ requests_per_minute: 6, when_limited: wait }]
sweep: { agents: [1, 2, 4, 8] }
