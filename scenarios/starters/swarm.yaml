# By hand: 4 in 10 turns end in a handoff, so a ticket has 1 + 0.4 + 0.16 + 0.064 = 1.624 turns.
# Each takes 0.6 x 6 + 0.4 x 10 = 7.6 s. With the triage, that is 14.3 s and 2.62 calls.
name: swarm
workload:
  history: all                # an agent that takes over reads the whole conversation
  workflow:
    - { role: triage, time: "lognormal(mean=2s, cv=0.3)", input: 1200, output: 50 }
    - repeats: { probability: 0.4, most: 4 }                # the probability of a handoff
      one_of:                 # their prompts also describe the other agents
        - { role: billing, probability: 0.6, time: "lognormal(mean=6s, cv=0.4)", input: 2600, output: 300 }
        - { role: technical, time: "lognormal(mean=10s, cv=0.4)", input: 3600, output: 500 }
prices: { input: 3, output: 15 }            # dollars per million tokens
replications: 2000
