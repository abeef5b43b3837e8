name: cached
workload:
  workflow:
    - { role: answer, time: 4s, input: 3000, output: 200, repeats: 3 }
  cache_lifetime: 5m
prices: { model: claude-sonnet-4-5 }
