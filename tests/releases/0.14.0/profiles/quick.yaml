name: uses-quick
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: quick }
sweep: { agents: [1, 3] }
