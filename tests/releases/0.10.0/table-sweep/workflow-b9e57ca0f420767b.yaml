workload: { workflow: workflow-b9e57ca0f420767b.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2] }
