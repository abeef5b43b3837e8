name: mapped
workload: { workflow: workflow-c5e7020e25dde681.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
