# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep fb6964eefc404a8c, checksum 241af617
name: job
workload: { amdahl: { tasks: 12, parallel_fraction: 1, free: after } }
team: { profile: "../from-calls.yaml" }
sweep: { agents: auto }
replications: 10
