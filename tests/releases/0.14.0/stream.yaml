name: stream
workload: { stream: { tasks: 60, interarrival: "exponential(mean=5s)", size: 100 tokens } }
team: { agents: 4, profile: { latency: "exponential(mean=12s)" } }
architecture: self_claim
