name: stacked
workload: { amdahl: { tasks: 12, parallel_fraction: 0.9 } }
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", error_rate: 0.1, conflict_probability: 0.1 } }
architecture: self_claim
prices: { model: claude-sonnet-4-5 }
sweep: { agents: [1, 2, 4, 8] }
replications: 20
