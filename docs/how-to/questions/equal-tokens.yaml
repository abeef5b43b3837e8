name: equal-tokens
question: is it better to check and redo an answer, or to take a vote, at equal tokens?
about: >
  Three agents answer 30 questions. Three in ten answers are wrong, and no test notices.
workload:
  amdahl: { tasks: 30, parallel_fraction: 1, size: 1000 tokens }
team:
  agents: 3
  profile: { latency: 30s, error_rate: 0.3, detection: 0 }
