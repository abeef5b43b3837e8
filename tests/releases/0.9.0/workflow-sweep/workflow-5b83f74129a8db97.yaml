workload: { workflow: workflow-5b83f74129a8db97.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 4 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2, 4] }
