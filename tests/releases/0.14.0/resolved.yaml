name: resolved
workload: { amdahl: { tasks: 24, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", conflict_probability: 0.2, conflict_cost: 5s } }
architecture: self_claim
sweep: { agents: [1, 2, 4, 8] }
replications: 10
