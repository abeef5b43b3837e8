# The design of `critic` in ../patterns.py. Times and outputs are those of the mock model for each prompt.
name: predicted
workload:
  workflow:
    - repeats: { probability: 0.4, most: 3 }
      steps:
        - { role: writer, time: 6.83s, input: 1200, output: 160 }
        - { role: critic, time: 5.77s, input: 600, output: 128 }
prices: { model: gpt-6-sol }
replications: 4000
