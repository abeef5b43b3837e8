name: led
workload: { amdahl: { tasks: 24, parallel_fraction: 0.9, free: after } }
team: { profile: { latency: { task: "lognormal(mean=30s, cv=0.3)", idle: 3s }, error_rate: 0.1 } }
architecture: lead_dynamic
sweep: { agents: [1, 2, 3, 5, 9, 13] }
replications: 10
