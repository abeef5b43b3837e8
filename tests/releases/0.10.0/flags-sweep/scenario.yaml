# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 3ffaa425270010a5, checksum 13159ba5
name: job
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team:
  profile:
    origin: "the flags of brooks sweep"
    latency: { task: "30s" }
    error_rate: 0.1
sweep: { agents: [1, 2, 4, 8] }
replications: 10
