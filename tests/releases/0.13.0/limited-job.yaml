# How many agents should work on this job? Edit the numbers, then run `brooks sweep` on this file.
name: limited-job
workload:
  amdahl:
    tasks: 20                        # number of equal tasks
    parallel_fraction: 1             # 1 minus the share of tasks that run one after another
    free: after                      # when the parallel tasks can start, relative to the serial ones
team:
  profile:
    latency: { task: "3s" }          # time of a task
  agents: 4                          # the team size for `brooks run`, `compare` and `diff`
rate_limits: [{ requests_per_minute: 10 }] # what the provider allows the whole team
architecture: self_claim             # how the agents divide the tasks
sweep:                               # `brooks sweep` tries every combination, in place of the values above
  agents: [1, 2, 4]                  # team sizes: a list, a range, or auto to search for the best
