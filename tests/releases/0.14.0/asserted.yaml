name: asserted
workload: { amdahl: { tasks: 100, parallel_fraction: 0.96, free: after, size: 1 tokens } }
team:
  profile: { latency: { task: 10s, idle: 0s }, input_tokens_per_second: 100, tokens: { per_message: 375 } }
architecture: { debate: { rounds: 1 } }
sweep: { agents: [1, 2, 4, 8, 16, 24, 32, 48] }
replications: 1
assert:
  - sigma: { at_least: 0.03, at_most: 0.05 }
  - kappa: { at_least: 0.003, at_most: 0.005 }
