# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 9e3ecb66db75137c, checksum 6cec73ae
name: job
workload: { amdahl: { tasks: 60, parallel_fraction: 1, free: after } }
team: { profile: { origin: "the flags of brooks sweep", latency: { task: "40s" } } }
sweep: { agents: [1, 2, 4, 8, 16, 32, 60] }
rate_limits: [{ requests_per_minute: 15 }]
replications: 3
