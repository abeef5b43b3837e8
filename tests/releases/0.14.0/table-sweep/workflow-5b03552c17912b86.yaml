workload: { workflow: workflow-5b03552c17912b86.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 1 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2] }
