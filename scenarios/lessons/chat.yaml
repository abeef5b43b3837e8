name: chat
question: can a reply arrive before the message it answers?
about: >
  Agent 1 posts a plan and agent 2 posts a fix to it. Agent 3 must not read the fix first.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team: { agents: 3, profile: plain }
architecture: { causal_chat: { vector_clocks: false } }
network: { delay: "exponential(mean=200ms)", order: none, delivery: at_most_once }
seed: 42
