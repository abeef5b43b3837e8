name: uses-gemini-3-flash
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: gemini-3-flash }
sweep: { agents: [1, 3] }
