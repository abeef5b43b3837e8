# By hand: the job uses 40 x 3,000 + 500 + 40 x 200 + 500 = 129,000 tokens. The first 60,000 are there at
# once, and the rest come at 1,000 a second. So the reduce starts after 69 s at best, and ends at 89 s.
name: token-limit
workload:
  workflow:                   # steps in order, with the time and the tokens of each call
    - { role: map, per: item, time: 5s, input: 2800, output: 200 }
    - { role: reduce, time: 20s, input: 500, output: 500 }   # also reads the output of every map
  items: 40
team: { agents: 8 }           # calls at a time
rate_limits:
  # Counts input and output. With when_limited: error, a call over the limit fails and is retried.
  - { tokens_per_minute: 60k, when_limited: wait }
prices: { input: 3, output: 15 }            # dollars per million tokens
sweep: { agents: [1, 2, 3, 4, 8, 16] }
