# Question: which team should I use under which conditions, and which scaling law does it follow?
name: teams
question: which team should I use under which conditions, and which scaling law does it follow?
about: >
  Two tasks in a chain, then 24 independent ones, or 24 for each agent if the work is scaled. Four architectures are
  swept over team size, task latency, error rate and conflict probability. Coordination takes the same time however long
  a task is, so it costs most when tasks are short. In a debate everybody reads everybody, and speedup peaks.
workload:
  amdahl: { tasks: 26, parallel_fraction: 0.923, free: after, size: 400 tokens }
team:
  agents: 8
  profile:
    latency: { task: 30s, idle: 3s }
    variation: { call: 0.1 }
    input_tokens_per_second: 1000
    tokens: { per_message: 1500 }
    error_rate: 0.05
    conflict_probability: 0.02
architecture: self_claim
sweep:
  scaling: [fixed, scaled]
  architecture: [self_claim, preassigned, lead_dynamic, { debate: { rounds: 4 } }]
  team.profile.latency.task: [10s, 30s, 90s]
  team.profile.error_rate: [0, 0.05, 0.2]
  team.profile.conflict_probability: [0, 0.02, 0.05, 0.1]
  agents: [1, 2, 3, 4, 6, 12, 24]
replications: 5
seed: 42
