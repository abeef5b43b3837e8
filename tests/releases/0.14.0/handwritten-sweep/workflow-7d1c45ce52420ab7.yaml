name: handwritten
workload:
  workflow:
    - { role: plan, time: "lognormal(mean=3s, cv=0.3)", input: 1000, output: 200 }
    - { role: search, per: item, time: "2s" }
    - { role: summarise, per: item, time: "lognormal(mean=6s, cv=0.4)", input: 3000, output: 300 }
    - { role: write, time: "10s", input: 500, output: 900 }
  items: 6
team: { agents: 3, profile: { name: recorded, latency: recorded } }
prices: { input: 3, output: 15 }
sweep: { agents: [1, 3, 6] }
architecture: { self_claim: { claims: at_decision } }
baseline: self
