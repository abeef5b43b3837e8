# By hand: a round takes 55 s, and 4 in 10 drafts are sent back. With at most 3 rounds, a request has
# 1 + 0.4 + 0.16 = 1.56 of them, or 86 s. In 0.4 x 0.4 x 0.4 = 6.4 % the last draft is rejected too.
name: critic
workload:
  history: previous           # a call reads the last output; with all, every earlier round
  workflow:
    - repeats: { probability: 0.4, most: 3 }                # the probability of another round, and the cap
      steps:
        - { role: writer, time: 40s, input: 2000, output: 1000 }    # from round 2, also reads the critique
        - { role: critic, time: 15s, input: 1000, output: 200 }     # also reads the draft
prices: { input: 3, output: 15 }            # dollars per million tokens
replications: 2000
sweep: { critic.repeats.most: 1..5 }        # the loop around the critic
