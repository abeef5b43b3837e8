name: subagent
question: what does a subagent with its own context save?
workload:
  history: all
  workflow:
    - returns: 500
      repeats: 3
      steps:
        - { role: research, time: 2s, input: 1000, output: 100 }
        - { role: search, time: 1s, returns: 3000 }
    - { role: write, repeats: 4, time: 2s, input: 1000, output: 100 }
prices: { input: 3, output: 15 }
diagnosis: { runs: 0 }
