# By hand: 3 in 10 turns need another specialist, so a ticket has 1 + 0.3 + 0.09 + 0.027 = 1.417 turns.
# Each takes 2 + 0.6 x 6 + 0.4 x 10 = 9.6 s and two calls. With the reply, that is 17.6 s and 3.83 calls.
name: supervisor
workload:
  history: all                # every call reads all earlier outputs
  workflow:
    - repeats: { probability: 0.3, most: 4 }
      steps:
        - { role: supervisor, time: "lognormal(mean=2s, cv=0.3)", input: 1200, output: 50 }
        - one_of:
            - { role: billing, probability: 0.6, time: "lognormal(mean=6s, cv=0.4)", input: 2000, output: 300 }
            - { role: technical, time: "lognormal(mean=10s, cv=0.4)", input: 3000, output: 500 }
    - { role: reply, time: "lognormal(mean=4s, cv=0.3)", input: 1200, output: 200 }     # by the supervisor
prices: { input: 3, output: 15 }            # dollars per million tokens
replications: 2000
