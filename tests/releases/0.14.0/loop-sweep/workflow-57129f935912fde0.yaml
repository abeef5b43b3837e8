name: loop
workload:
  workflow:
    - { steps: [{ role: draft, time: "lognormal(mean=8s, cv=0.3)", input: 1500, output: 600 }, { role: critique, time: "lognormal(mean=4s, cv=0.3)", input: 800, output: 150 }], repeats: { probability: 0.4, most: 4 } }
    - { role: publish, time: "1s", input: 300, output: 20 }
prices: { input: 3, output: 15 }
team: { profile: { name: recorded, latency: recorded } }
architecture: { self_claim: { claims: at_decision } }
baseline: self
