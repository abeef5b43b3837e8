name: steady
workload:
  workflow:
    - { role: answer, time: "exponential(mean=3s)", input: 1500, output: 300 }
  requests: { interarrival: "exponential(mean=1s)", slots: 4 }
prices: { input: 3, output: 15 }
