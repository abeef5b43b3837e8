# Question: is a team of language models faster than one, for mostly, partly and hardly parallel work?
name: paper-0.6
question: does a team of language models beat one of them, and does it depend on how parallel the work is?
about: >
  The experiment of "Language Model Teams as Distributed Systems" (arXiv 2603.12229): 20 small functions, of which 90,
  50 or 20 % can be written in any order. Tasks are assigned before the start or claimed from a shared board. Every
  agent is called in every round, and the test runner blocks all agents. Other models: --set team.profile=gpt-like,
  --set team.profile=gemini-like.
workload:
  amdahl: { tasks: 20, parallel_fraction: 0.9, free: beside, size: 110 tokens }
team:
  agents: 4
  profile: sonnet-like
architecture: { self_claim: { claims: at_commit, announce: everybody } } # as the paper's harness does: claims are granted when replies arrive
pacing: rounds
resources:
  tests: { capacity: 1, service: "lognormal(mean=0.5s, cv=0.9)", blocks: everyone }
limits: { rounds: 60 }
prices: { input: 3.00, cached_input: 0.30, output: 15.00 }
baseline: self # as the study has it: an agent with a list of its own does several tasks a call, one at a board does not
sweep:
  workload.amdahl.parallel_fraction: [0.2, 0.5, 0.9]
  architecture: [preassigned, { self_claim: { claims: at_commit, announce: everybody } }]
  agents: 1..5
replications: 200
seed: 42
