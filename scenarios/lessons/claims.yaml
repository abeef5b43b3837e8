name: claims
question: how much work is done twice if claims show late?
about: >
  Eight agents take eight independent tasks from one board. With claims at_commit, a claim shows only when the work is done.
workload: { amdahl: { tasks: 8, parallel_fraction: 1, size: 200 tokens } }
team: { agents: 8, profile: { latency: 30s, variation: { call: 0.2 } } }
architecture: self_claim
seed: 42
