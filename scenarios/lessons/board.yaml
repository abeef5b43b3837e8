name: board
question: may an agent read from its own copy of the board?
about: >
  Agent 2 keeps the status of a task, and agent 3 has a copy. Agent 1 asks both to read and write it, and checks the
  history. Set reads to copy, session or board, and check to linearizable or own_writes.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { cached_board: { reads: board, check: linearizable } }
network: { delay: "exponential(mean=200ms)", order: none, delivery: at_most_once }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
