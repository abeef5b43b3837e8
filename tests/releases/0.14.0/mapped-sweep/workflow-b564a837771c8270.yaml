name: mapped
workload: { workflow: workflow-b564a837771c8270.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
