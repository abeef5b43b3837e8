workload: { workflow: workflow-f0329698d6a1b929.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 4 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2, 4] }
