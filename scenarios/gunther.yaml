# Question: at what size do more agents make a team slower?
name: gunther
question: at what size do more agents make a team slower?
about: >
  Gunther's law: everybody first reads a message from everybody else, so n agents take 40 + 960/n + 3.75 (n - 1) seconds.
  Of one agent's 1,000 seconds, 40 cannot be shared (sigma = 0.04), and each further agent adds 3.75 (kappa = 0.00375).
  The speedup peaks at sqrt((1 - sigma)/kappa) = 16 agents.
workload:
  amdahl: { tasks: 100, parallel_fraction: 0.96, free: after, size: 1 tokens }
team:
  agents: 4
  profile:
    latency: { task: 10s, idle: 0s }
    input_tokens_per_second: 100
    tokens: { per_message: 375 }
architecture: { debate: { rounds: 1 } }
sweep:
  agents: [1, 2, 4, 8, 12, 16, 24, 32, 48]
replications: 1
seed: 42
assert:
  - follows: { one_of: [gunther] }
  - sigma: { at_least: 0.039, at_most: 0.041 }
  - kappa: { at_least: 0.0037, at_most: 0.0038 }
  - peak_agents: { between: [16, 16] }
