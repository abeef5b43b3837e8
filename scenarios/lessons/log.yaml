name: log
question: does a granted claim survive the lead?
about: >
  Three agents keep the task board as a replicated log. Agent 3 claims a task, and the lead, agent 1, crashes for good.
  The algorithms primary_backup and raft_blind_votes are broken twins of raft.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { replicated_log: { algorithm: raft } }
network: { delay: 1s, order: fifo, delivery: at_most_once }
failure: { crashes: [{ agent: 0, at: 2.5s, recovery: never }] }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
