# The lattice of the scenario `bench`, with token accounting and conflicting edits. Task j edits file j mod 4, and an
# attempt is rejected if that file changed while it ran. A call reads the outputs of its task's dependencies, and sends
# everything that its agent has read or written again.
name: edits
workload:
  tasks:
    - { id: t0, size: 100 tokens, writes: [f0] }
    - { id: t1, size: 100 tokens, writes: [f1] }
    - { id: t2, size: 100 tokens, writes: [f2] }
    - { id: t3, size: 100 tokens, writes: [f3] }
    - { id: t4, size: 100 tokens, writes: [f0] }
    - { id: t5, size: 100 tokens, writes: [f1], depends_on: [t0, t1] }
    - { id: t6, size: 100 tokens, writes: [f2], depends_on: [t1] }
    - { id: t7, size: 100 tokens, writes: [f3], depends_on: [t2, t3] }
    - { id: t8, size: 100 tokens, writes: [f0], depends_on: [t3] }
    - { id: t9, size: 100 tokens, writes: [f1], depends_on: [t4, t5] }
    - { id: t10, size: 100 tokens, writes: [f2], depends_on: [t5] }
    - { id: t11, size: 100 tokens, writes: [f3], depends_on: [t6, t7] }
    - { id: t12, size: 100 tokens, writes: [f0], depends_on: [t7] }
    - { id: t13, size: 100 tokens, writes: [f1], depends_on: [t8, t9] }
    - { id: t14, size: 100 tokens, writes: [f2], depends_on: [t9] }
    - { id: t15, size: 100 tokens, writes: [f3], depends_on: [t10, t11] }
    - { id: t16, size: 100 tokens, writes: [f0], depends_on: [t11] }
    - { id: t17, size: 100 tokens, writes: [f1], depends_on: [t12, t13] }
    - { id: t18, size: 100 tokens, writes: [f2], depends_on: [t13] }
    - { id: t19, size: 100 tokens, writes: [f3], depends_on: [t14, t15] }
team:
  agents: 4
  profile:
    latency: { task: "lognormal(mu=2.5, sigma=0.6)", per: attempt }
    tool: "lognormal(mu=0.5, sigma=0.9)"
    error_rate: 0.15
    tokens: { system: 2000, history_limit: 100000 }
architecture: { self_claim: { claims: at_decision, pick: random } }
consistency: optimistic
prices: { input: 3, output: 15 }
seed: 42
