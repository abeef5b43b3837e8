name: store
question: can a writer whose lease has expired still do damage?
about: >
  Agent 1 is a store that leases the right to write. Switch off fencing or idempotent to break it.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { leased_store: { fencing: true, idempotent: true } }
network: { delay: "exponential(mean=200ms)", order: none, delivery: at_most_once }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
