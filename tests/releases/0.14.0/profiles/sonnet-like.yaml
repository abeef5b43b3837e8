name: uses-sonnet-like
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: sonnet-like }
sweep: { agents: [1, 3] }
