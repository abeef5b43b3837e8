name: sizeless
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team: { profile: { latency: "lognormal(mean=30s, cv=0.3)", error_rate: 0.1 } }
