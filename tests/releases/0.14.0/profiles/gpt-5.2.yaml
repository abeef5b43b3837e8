name: uses-gpt-5.2
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: gpt-5.2 }
sweep: { agents: [1, 3] }
