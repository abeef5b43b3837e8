name: pool
workload:
  workflow: [{ role: answer, time: "lognormal(mean=4s, cv=0.5)", input: 1500, output: 300 }]
  requests: { interarrival: "exponential(mean=1s)" }
prices: { model: claude-sonnet-4-5 }
sweep: { workload.requests.slots: [3, 6, 12] }
team: { profile: { name: recorded, latency: recorded } }
architecture: { self_claim: { claims: at_decision } }
baseline: self
