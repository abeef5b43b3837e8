workload: { workflow: workflow-3c6e93fd43d5a82b.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 4 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2, 4] }
