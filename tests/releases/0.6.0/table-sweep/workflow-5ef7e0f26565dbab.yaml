workload: { workflow: workflow-5ef7e0f26565dbab.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2] }
