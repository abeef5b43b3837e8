name: router
workload:
  workflow:
    - { role: classify, time: "lognormal(mean=1s, cv=0.3)", input: 400, output: 10 }
    - one_of:
        - { role: faq, probability: 0.8, time: "lognormal(mean=3s, cv=0.4)", input: 900, output: 150 }
        - { role: expert, probability: 0.2, time: "lognormal(mean=40s, cv=0.4)", input: 6000, output: 900 }
prices: { input: 3, output: 15 }
