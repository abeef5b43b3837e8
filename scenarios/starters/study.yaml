# A study: which team is best under which conditions? Run `brooks sweep` on this file.
name: study
workload:                     # 4 tasks in a chain, then 16 that can run in parallel
  amdahl: { tasks: 20, serial: 20%, size: 800 tokens }

team:
  profile:
    latency: { task: "lognormal(mean=30s, cv=0.5)", idle: 3s }   # a task (cv is its spread); a lead's assignment
    tokens: { system: 2000, per_message: 50, history_limit: 0 }   # earlier calls are not sent again
    detection: 1              # agents notice and redo every wrong attempt
prices: { input: 3.00, output: 15.00 }     # dollars per million tokens

sweep:                        # every combination is simulated; any key can be an axis
  agents: [1, 2, 4, 8, 16]
  # See `brooks list architectures`. With at_decision, no two agents take the same task.
  architecture: [preassigned, { self_claim: { claims: at_decision } }, lead_dynamic]
  latency.mean: [10s, 60s]
  error_rate: [0, 0.1, 0.3]                # chance that an attempt is wrong
  conflict_probability: [0, 0.05, 0.2]     # chance that two concurrent tasks collide
replications: 20              # runs of each combination
adaptive: true                # more runs where two teams are close
