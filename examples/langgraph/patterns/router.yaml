# The design of `router` in ../patterns.py. Times and outputs are those of the mock model for each prompt.
name: predicted
workload:
  workflow:
    - { role: router, time: 5.10s, input: 400, output: 108 }
    - one_of:
        - { role: faq, probability: 0.7, time: 8.43s, input: 800, output: 208 }
        - steps:
            - { role: search, time: 3s, returns: 800 }
            - { role: expert, time: 8.70s, input: 1600, output: 216 }
prices: { model: gpt-6-sol }
replications: 4000
