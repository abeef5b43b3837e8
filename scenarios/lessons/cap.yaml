name: cap
question: should the minority side of a partition keep working?
about: >
  The board is replicated, and agent 3 is cut off for the first 70 seconds. Only agent 3 can write the docs, and
  anybody can do the setup.
workload:
  tasks:
    - { id: setup, size: 200 tokens }
    - { id: docs-1, size: 200 tokens, skill: docs }
    - { id: docs-2, size: 200 tokens, skill: docs }
    - { id: docs-3, size: 200 tokens, skill: docs }
    - { id: code-1, size: 200 tokens, skill: code }
    - { id: code-2, size: 200 tokens, skill: code }
    - { id: code-3, size: 200 tokens, skill: code }
    - { id: code-4, size: 200 tokens, skill: code }
    - { id: code-5, size: 200 tokens, skill: code }
team:
  profile: { latency: 30s }
  members:
    - { count: 2, skills: [code] }
    - { skills: [docs] }
architecture: self_claim
network: { board: quorum, partitions: [{ from: 0s, to: 70s, groups: [[0, 1], [2]] }] }
seed: 42
