name: uncounted
workload:
  workflow:
    - { role: plan, time: "lognormal(mean=2s, cv=0.4)", input: 800, output: 100 }
    - { role: answer, time: "lognormal(mean=4s, cv=0.5)", input: 1500, output: 300 }
  requests: { interarrival: "exponential(mean=2s)" }
servers: [{ slots: 4 }]
prices: { input: 3, output: 15 }
team: { profile: { name: recorded, latency: recorded } }
architecture: { self_claim: { claims: at_decision } }
baseline: self
