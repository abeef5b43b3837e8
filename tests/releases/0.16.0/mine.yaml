name: job
workload: { amdahl: { tasks: 6, parallel_fraction: 0.75 } }
team: { agents: 2, profile: { base: plain, error_rate: 0.1 } }
pacing: rounds
resources: { tests: { capacity: 1, service: 10s } }
prices: { input: 3, output: 15 }
sweep: { agents: 1..4 }
replications: 5
