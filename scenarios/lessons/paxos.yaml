name: paxos
question: can two agents decide on different plans?
about: >
  Three agents agree on a plan with Paxos. The algorithm paxos_forgetful is its broken twin.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { consensus: { algorithm: paxos, run_by: harness } }
network: { delay: "exponential(mean=200ms)", order: fifo, delivery: at_most_once }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
