# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 84b709f40b9f68f5, checksum 3c8a16a3
name: job
workload: { amdahl: { tasks: 12, parallel_fraction: 1, free: after } }
team: { profile: "../from-calls.yaml" }
sweep: { agents: [1, 2, 4, 8, 12] }
replications: 10
