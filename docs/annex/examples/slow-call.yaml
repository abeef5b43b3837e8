name: slow-call
question: which timeout or hedge suits a call with a long tail?
workload:
  workflow:
    - { role: answer, time: exponential(mean=10s), input: 1000, output: 100 }
prices: { input: 3, output: 15 }
diagnosis: { runs: 0 }
replications: 2000
