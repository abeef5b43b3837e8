name: crash
question: who finishes the task of an agent that never comes back?
about: >
  The first of two agents crashes for good. A failure detector gives its task to the other.
workload:
  tasks:
    - { id: parse, size: 200 tokens }
    - { id: print, size: 200 tokens }
team:
  members:
    - { profile: { latency: 30s, crash_rate: 0.9, recovery: never } }
    - { profile: { latency: 30s } }
architecture: self_claim
failure: { detector: { heartbeat: 10s, timeout: 40s }, reassign: true }
seed: 42
