name: uses-refused
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: refused.yaml }
sweep: { agents: [1, 3, 6] }
