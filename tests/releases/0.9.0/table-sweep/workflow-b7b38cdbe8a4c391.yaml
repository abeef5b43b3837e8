workload: { workflow: workflow-b7b38cdbe8a4c391.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2] }
