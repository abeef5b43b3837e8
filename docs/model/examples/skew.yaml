workload:
  tasks:
    - { id: price, size: 200 tokens, reads: [stock.rs], writes: [price.rs] }
    - { id: stock, size: 300 tokens, reads: [price.rs], writes: [stock.rs] }
team: { agents: 2, profile: { latency: 10s } }
consistency: lock
