# Question: who should get a task that arrives?
name: load-balancing
question: how much longer do arriving tasks take if each is given to an agent at once, and by which rule?
about: >
  Tasks of exponential length arrive at random at eight agents, who are busy 83 % of the time. A task that is given to an
  agent waits there, even if another one is free. The response time is the mean time from arrival to
  completion: the shorter of two random queues halves that of a random one, the shortest queue of all comes close to one
  common queue, from which free agents help themselves, and no rule beats that.
workload:
  stream: { tasks: 400, interarrival: "exponential(mean=3s)", size: 100 tokens }
team:
  agents: 8
  profile: { name: memoryless, latency: "exponential(mean=20s)" }
architecture: { self_claim: { claims: at_decision } }
pacing: async
baseline: { agents: 8, architecture: { self_claim: { claims: at_decision } } }
sweep:
  architecture:
    - { dispatcher: { to: random } }
    - { dispatcher: { to: round_robin } }
    - { dispatcher: { to: two_choices } }
    - { dispatcher: { to: shortest_queue } }
    - { dispatcher: { to: least_work } }
    - { self_claim: { claims: at_decision } }
replications: 100
seed: 42
