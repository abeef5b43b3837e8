name: uses-coding-agent
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: coding-agent }
sweep: { agents: [1, 3] }
