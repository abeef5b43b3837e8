name: uses-queued
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: queued.yaml }
sweep: { agents: [1, 3, 6] }
