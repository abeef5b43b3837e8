name: logged
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team: { profile: from-calls.yaml }
sweep: { agents: [1, 2, 4] }
