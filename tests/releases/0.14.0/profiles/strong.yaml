name: uses-strong
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: strong }
sweep: { agents: [1, 3] }
