# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 0ea2ac78f868e16d, checksum f543243f
name: job
workload: { amdahl: { tasks: 12, parallel_fraction: 0.75, free: after } }
team:
  profile:
    origin: "the flags of brooks sweep"
    latency: { task: "30s" }
    error_rate: 0.1
sweep: { agents: auto }
replications: 10
