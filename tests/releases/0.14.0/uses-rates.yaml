name: uses-rates
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: rates.yaml }
sweep: { agents: [1, 3, 6] }
