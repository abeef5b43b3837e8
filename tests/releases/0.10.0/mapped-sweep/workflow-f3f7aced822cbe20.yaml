name: mapped
workload: { workflow: workflow-f3f7aced822cbe20.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
