# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 167530d02a9f7bba, checksum 872b6bb8
name: job
workload: { amdahl: { tasks: 40, parallel_fraction: 0.9, free: after } }
team:
  profile:
    origin: "the flags of brooks sweep"
    latency: { task: "30s" }
    error_rate: 0.1
    conflict_probability: 0.05
sweep: { agents: auto }
replications: 10
