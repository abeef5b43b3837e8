# By hand: any team takes (2 + 8) x 30 = 300 s. In that time 8 agents do 2 + 8 x 8 = 66 tasks and one
# agent does 10, so the scaled speedup is 6.6. This is Gustafson's law: 8 - 0.2 x (8 - 1).
name: growing
workload:                     # the job of one agent: 2 tasks in a chain, then 8 independent ones
  amdahl: { tasks: 10, serial: 20% }
  size: 500 tokens            # output of a task
scaling: scaled               # each further agent brings 8 more independent tasks; fixed keeps the job
team:
  agents: 8
  profile:
    latency: { task: 30s, idle: 30s, cv: 0 }  # time of a call; a cv of 0.5 adds stragglers
    tokens: { system: 2000 }  # prompt of every call
prices: { input: 3, output: 15 }            # dollars per million tokens
architecture: self_claim      # see `brooks list architectures`
sweep: { agents: [1, 2, 4, 8, 16] }
