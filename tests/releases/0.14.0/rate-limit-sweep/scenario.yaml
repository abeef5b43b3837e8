# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 9da24bb915e6f3a8, checksum 8a8a4f19
name: job
workload: { amdahl: { tasks: 60, parallel_fraction: 1, free: after } }
team: { profile: { origin: "the flags of brooks sweep", latency: { task: "40s" } } }
sweep: { agents: auto }
rate_limits: [{ requests_per_minute: 15 }]
replications: 3
