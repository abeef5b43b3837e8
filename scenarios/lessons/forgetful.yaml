name: forgetful
question: what happens to a task whose claim is forgotten?
about: >
  Two agents share three tasks. As in the paper's harness, a claim is granted when the reply arrives, an agent may forget
  it, and nothing gives the task back.
workload:
  tasks:
    - { id: parse, size: 200 tokens }
    - { id: check, size: 200 tokens }
    - { id: print, size: 200 tokens }
team: { agents: 2, profile: { base: plain, orphan_rate: 0.05 } }
architecture: { self_claim: { claims: at_commit } }
seed: 42
