name: uses-from-recorder
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: from-recorder.yaml }
sweep: { agents: [1, 3, 6] }
