name: locks
question: can agents that take their locks one by one block each other forever?
about: >
  Three tasks each lock two of three files, in a circle.
workload:
  tasks:
    - { id: ab, size: 200 tokens, writes: [a.rs, b.rs] }
    - { id: bc, size: 200 tokens, writes: [b.rs, c.rs] }
    - { id: ca, size: 200 tokens, writes: [c.rs, a.rs] }
team: { agents: 3, profile: { latency: 30s } }
architecture: { preassigned: { deal: round_robin } }
consistency: { lock: { acquire: as_listed } }
seed: 42
