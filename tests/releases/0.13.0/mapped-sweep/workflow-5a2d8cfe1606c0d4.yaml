name: mapped
workload: { workflow: workflow-5a2d8cfe1606c0d4.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
