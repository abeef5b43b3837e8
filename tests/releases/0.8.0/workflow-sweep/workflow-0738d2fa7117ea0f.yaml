workload: { workflow: workflow-0738d2fa7117ea0f.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 4 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2, 4] }
