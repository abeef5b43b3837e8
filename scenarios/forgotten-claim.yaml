# Question: does a team finish if an agent forgets what it has claimed, or crashes?
name: forgotten-claim
question: does a team finish if an agent forgets what it has claimed, or crashes?
metric: completed
about: >
  Two agents claim three tasks from a shared board. A claim may be forgotten, and a call may crash. A lease gives forgotten
  tasks back to the team. `brooks explore forgotten-claim` tries every order of replies, one forgotten claim, one crash,
  one recovery and the end of the lease.
workload:
  tasks:
    - { id: parse, size: 200 tokens }
    - { id: check, size: 200 tokens, depends_on: [parse] }
    - { id: print, size: 200 tokens }
team:
  agents: 2
  profile: { base: plain, orphan_rate: 0.05, lease: 5m, crash_rate: 0.05 }
architecture: { self_claim: { claims: at_decision } }
pacing: async
sweep:
  agents: 1..3
replications: 100
seed: 42
