name: cap
question: should the minority side of a partition keep working?
about: >
  The board is replicated, and agent 3 is cut off for the first 70 seconds.
workload: { amdahl: { tasks: 9, parallel_fraction: 1, size: 200 tokens } }
team: { agents: 3, profile: { latency: 30s } }
architecture: self_claim
network: { board: quorum, partitions: [{ from: 0s, to: 70s, groups: [[0, 1], [2]] }] }
seed: 42
