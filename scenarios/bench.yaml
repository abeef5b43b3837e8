# Question: how fast is brooks on the workload of the comparison with other simulators?
name: bench
question: how fast is brooks itself?
about: >
  20 tasks on a lattice. An attempt is one call and one tool run, and one attempt in seven is wrong. Reference: without
  rounds n = 4 takes 143.04 s and 23.53 attempts, n = 16 138.45 s; docs/reference/speed.md compares engines on this workload.
workload:
  lattice: { tasks: 20, width: 5, size: 100 tokens }
team:
  agents: 4
  profile:
    name: bench
    latency: { task: "lognormal(mu=2.5, sigma=0.6)", per: attempt }
    tool: "lognormal(mu=0.5, sigma=0.9)"
    error_rate: 0.15
architecture: { self_claim: { claims: at_decision, pick: random } }
pacing: async
sweep:
  agents: [1, 2, 4, 8, 16]
replications: 2000
seed: 42
