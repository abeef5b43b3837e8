workload: { workflow: workflow-0cf1e010e68a701c.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2] }
