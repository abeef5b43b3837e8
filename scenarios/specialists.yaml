# Question: what does specialisation cost?
name: specialists
question: what does it cost that only some of the team can do some of the work?
about: >
  Six features, each a chain of a backend, a frontend and a test task. The first agent has all skills, the next three
  have one skill each, and further agents have all skills again. The distance to the critical path's bound, which ignores
  skills, shows the cost of specialisation.
workload:
  tasks:
    - { id: api-1, size: 300 tokens, skill: backend }
    - { id: api-2, size: 300 tokens, skill: backend }
    - { id: api-3, size: 300 tokens, skill: backend }
    - { id: api-4, size: 300 tokens, skill: backend }
    - { id: api-5, size: 300 tokens, skill: backend }
    - { id: api-6, size: 300 tokens, skill: backend }
    - { id: page-1, size: 300 tokens, skill: frontend, depends_on: [api-1] }
    - { id: page-2, size: 300 tokens, skill: frontend, depends_on: [api-2] }
    - { id: page-3, size: 300 tokens, skill: frontend, depends_on: [api-3] }
    - { id: page-4, size: 300 tokens, skill: frontend, depends_on: [api-4] }
    - { id: page-5, size: 300 tokens, skill: frontend, depends_on: [api-5] }
    - { id: page-6, size: 300 tokens, skill: frontend, depends_on: [api-6] }
    - { id: test-1, size: 300 tokens, skill: testing, depends_on: [page-1] }
    - { id: test-2, size: 300 tokens, skill: testing, depends_on: [page-2] }
    - { id: test-3, size: 300 tokens, skill: testing, depends_on: [page-3] }
    - { id: test-4, size: 300 tokens, skill: testing, depends_on: [page-4] }
    - { id: test-5, size: 300 tokens, skill: testing, depends_on: [page-5] }
    - { id: test-6, size: 300 tokens, skill: testing, depends_on: [page-6] }
team:
  agents: 4
  profile: plain
  members:
    - { name: all-rounder }
    - { name: backend, skills: [backend] }
    - { name: frontend, skills: [frontend] }
    - { name: tester, skills: [testing] }
architecture: { self_claim: { claims: at_decision } }
pacing: async
sweep:
  agents: 1..8
replications: 100
seed: 42
