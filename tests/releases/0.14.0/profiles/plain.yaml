name: uses-plain
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: plain }
sweep: { agents: [1, 3] }
