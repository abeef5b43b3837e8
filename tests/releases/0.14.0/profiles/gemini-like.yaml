name: uses-gemini-like
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { profile: gemini-like }
sweep: { agents: [1, 3] }
