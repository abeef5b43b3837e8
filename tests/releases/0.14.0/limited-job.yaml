# How many agents should work on this job? Edit the numbers, then run `brooks sweep` on this file.
name: limited-job
workload:
  amdahl:
    tasks: 20                        # number of equal tasks
    serial: 0%                       # share that runs one after another, before the other tasks
team:
  profile:
    latency: { task: "3s" }          # time of a task
  agents: 4                          # the team size for `brooks run`, `compare` and `diff`
rate_limits: [{ requests_per_minute: 10 }] # what the provider allows
architecture: self_claim             # how the agents divide the tasks
sweep:                               # `brooks sweep` tries every combination, in place of the values above
  agents: [1, 2, 4]                  # team sizes: a list, a range, or auto to search for the best
