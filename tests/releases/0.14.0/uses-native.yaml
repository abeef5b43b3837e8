name: uses-native
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: native.yaml }
sweep: { agents: [1, 3, 6] }
