# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 52c14ab597d39d34, checksum 540346dc
name: job
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team:
  profile:
    origin: "the flags of brooks sweep"
    latency: { task: "30s" }
    error_rate: 0.1
sweep: { agents: [1, 2, 4, 8, 9] }
replications: 10
