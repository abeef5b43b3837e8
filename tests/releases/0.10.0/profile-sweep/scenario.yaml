# The job of this sweep. Edit it, and pass it to `brooks sweep` or `brooks baseline record`.
# sweep 9adb46f3e85644f0, checksum 31539e7d
name: job
workload: { amdahl: { tasks: 12, parallel_fraction: 1, free: after } }
team: { profile: "../from-calls.yaml" }
sweep: { agents: [1, 2, 4, 8] }
replications: 10
