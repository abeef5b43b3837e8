name: limited
workload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }
team: { agents: 2, profile: { base: plain, error_rate: 0.6 } }
error_correlation: 0.7
escalation: { after: 2, profile: { base: plain, error_rate: 0.5 }, person: 10m }
quotas: [{ every: 30m, cost: 0.1 }]
prices: { input: 3, output: 15 }
sweep: { agents: 1..2 }
