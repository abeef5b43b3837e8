name: uses-claude-sonnet-4.6
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: claude-sonnet-4.6 }
sweep: { agents: [1, 3] }
