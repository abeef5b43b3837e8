name: network
question: does your protocol work on a network that reorders messages?
about: >
  Three agents and three independent tasks: a world small enough to explore a protocol of your own.
workload:
  tasks:
    - { id: parse, size: 200 tokens }
    - { id: check, size: 200 tokens }
    - { id: print, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { debate: { rounds: 1, run_by: harness } }
network: { delay: "exponential(mean=200ms)", order: none, delivery: at_most_once }
seed: 42
