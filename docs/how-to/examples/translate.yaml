name: translate
workload:
  # Four tasks in a chain build the glossary; then 36 pages are translated independently.
  amdahl: { tasks: 40, parallel_fraction: 0.9, free: after }
  size: 800 tokens
team:
  profile:
    latency: { task: "lognormal(mean=40s, cv=0.5)", idle: 3s }   # idle: a lead's assignment
    error_rate: 0.05
    tokens: { system: 2000 }
prices: { model: claude-sonnet-5 }
sweep:
  agents: [1, 2, 3, 4, 6, 8, 12, 16, 24]
  architecture: [self_claim, lead_dynamic]
