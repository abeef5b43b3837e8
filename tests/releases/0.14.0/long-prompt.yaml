# How many agents should work on this job? Edit the numbers, then run `brooks sweep` on this file.
name: long-prompt
workload:
  amdahl:
    tasks: 8                         # number of equal tasks
    serial: 0%                       # share that runs one after another, before the other tasks
team:
  profile:
    latency: { task: "30s" }         # time of a task
    tokens:
      system: 120000                 # the prompt of each call
      output: 1000                   # what an agent writes for one task
  agents: 4                          # the team size for `brooks run`, `compare` and `diff`
prices:
  model: claude-haiku-5-5            # sets only the prices
architecture: self_claim             # how the agents divide the tasks
sweep:                               # `brooks sweep` tries every combination, in place of the values above
  agents: auto                       # team sizes: a list, a range, or auto to search for the best
