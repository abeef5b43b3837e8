workload: { workflow: workflow-89d4ddb50433452e.steps.jsonl }
team: { profile: { name: recorded, latency: recorded }, agents: 4 }
architecture: { self_claim: { claims: at_decision } }
baseline: self
sweep: { agents: [1, 2, 3, 4, 5, 6, 7, 8, 16, 32, 60] }
