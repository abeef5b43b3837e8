name: stack
question: where does the speedup of a team go?
about: >
  Four tasks in a chain, then 16 independent ones. A task that is wrong, or conflicts with one finished in the meantime,
  is done again. All agents share one API key with a rate limit. The values are assumed.
workload: { amdahl: { tasks: 20, parallel_fraction: 0.8, free: after, size: 1500 tokens } }
team: { agents: 8, profile: { latency: 120s, tokens: { system: 3000 }, error_rate: 0.1, conflict_probability: 0.15 } }
architecture: preassigned
rate_limits: [{ output_tokens_per_minute: 6000, when_limited: wait }]
prices: { input: 3.00, output: 15.00 }
sweep: { agents: [1, 2, 4, 8, 16] }
replications: 100
seed: 42
