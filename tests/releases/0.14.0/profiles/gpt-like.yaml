name: uses-gpt-like
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: gpt-like }
sweep: { agents: [1, 3] }
