# By hand: a request takes 1 s for the router, and then 3 s or 2 + 20 s. If 7 in 10 are easy, the mean is
# 1 + 0.7 x 3 + 0.3 x 22 = 9.7 s. The p95 stays at 23 s until fewer than 1 in 20 need the expert.
name: router
workload:
  workflow:
    - { role: router, time: 1s, input: 500, output: 10 }
    - one_of:                 # each request takes one of these routes
        - { role: faq, probability: 0.7, time: 3s, input: 1000, output: 100 }
        - steps:              # without a probability, it gets the rest
            - { role: lookup, time: 2s, returns: 3000 }     # a tool; the next call reads what it returns
            - { role: expert, time: 20s, input: 1000, output: 800 }
prices: { input: 3, output: 15 }            # dollars per million tokens
roles: { faq: { prices: { input: 1, output: 5 } } }         # a smaller model
replications: 2000
sweep: { faq.probability: [0.5, 0.7, 0.9] } # a step is addressed by its role
