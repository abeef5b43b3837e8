name: wiki
workload:
  tasks:
    - { id: intro, size: 100 tokens, writes: [page.md] }
    - { id: summary, size: 150 tokens, writes: [page.md] }
team: { agents: 2, profile: { latency: { ttft: 0s, tokens_per_second: 10 }, detection: 0 } }
