name: mapped
workload: { workflow: workflow-3a2ffec0edb8c8bf.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
