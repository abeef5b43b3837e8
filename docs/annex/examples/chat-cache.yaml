name: chat-cache
question: is a cache of five minutes or of an hour cheaper?
workload:
  history: none
  workflow:
    - repeats: 5
      steps:
        - { role: answer, time: 2s, input: 10000 }
        - { role: user, time: exponential(mean=5m) }
prices: { model: claude-sonnet-4-5 }
diagnosis: { runs: 0 }
replications: 2000
