# How many agents should work on this job? Edit the numbers, then run `brooks sweep` on this file.
name: large
workload:
  amdahl:
    tasks: 4000                      # number of equal tasks
    serial: 0%                       # share that runs one after another, before the other tasks
team:
  profile:
    latency: { task: "5s" }          # time of a task
    error_rate: 0.1                  # chance that an attempt is wrong and is done again
  agents: 4                          # the team size for `brooks run`, `compare` and `diff`
architecture: self_claim             # how the agents divide the tasks
sweep:                               # `brooks sweep` tries every combination, in place of the values above
  agents: [1, 8]                     # team sizes: a list, a range, or auto to search for the best
