name: commit
question: can several agents merge all their changes or none?
about: >
  Agent 1 coordinates a two-phase commit of two changes. It may crash, and comes back unless its recovery is never.
  Set on_silence to merge or discard to break the protocol.
workload:
  tasks:
    - { id: client, size: 200 tokens }
    - { id: server, size: 200 tokens }
team:
  members:
    - { profile: { base: plain, crash_rate: 0.01, recovery: 30s } }
    - { count: 2, profile: plain }
architecture: { atomic_commit: { on_silence: ask } }
network: { delay: "exponential(mean=200ms)", order: fifo, delivery: at_most_once }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
