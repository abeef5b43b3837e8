name: election
question: can one term have two leaders?
about: >
  Three agents elect a leader by majority. The algorithm self_appointed is its broken twin.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { consensus: { algorithm: election, run_by: harness } }
network: { delay: "exponential(mean=200ms)", order: none, delivery: at_most_once }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
