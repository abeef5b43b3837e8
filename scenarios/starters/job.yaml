# How many agents should work on this job? Edit the numbers, then run `brooks sweep` on this file.
name: job
workload:
  # 20 tasks run in a chain, and then the other 180 can run in parallel.
  amdahl: { tasks: 200, serial: 10% }
  size: 800 tokens               # what an agent writes for one task
team:
  profile:
    latency: { task: "lognormal(mean=30s, cv=0.5)", idle: 3s }   # a task; a lead's assignment
    error_rate: 0.1              # chance that an attempt is wrong and is done again
    conflict_probability: 0.02   # chance of a conflict with each task that is accepted meanwhile
    tokens: { system: 2000 }     # the prompt of each call
prices: { model: claude-sonnet-5 }
sweep:
  agents: [1, 2, 4, 8, 16, 32, 64]
  architecture: [self_claim, lead_dynamic]   # agents claim tasks, or a lead assigns them
