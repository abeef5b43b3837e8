# The design of `supervisor` in ../patterns.py. Times and outputs are those of the mock model for each prompt.
name: predicted
workload:
  history: all
  workflow:
    - repeats: { probability: 0.5, most: 4 }
      steps:
        - { role: supervisor, time: 12.17s, input: 600, output: 320 }
        - one_of:
            - { role: coder, probability: 0.6, time: 5.63s, input: 1200, output: 124 }
            - parallel:
                - { role: search, time: 3s, returns: 800 }
                - { role: analyst, time: 6.97s, input: 1000, output: 164 }
    - { role: answer, time: 5.37s, input: 400, output: 116 }
team: { agents: 2 }
prices: { model: gpt-6-sol }
replications: 4000
