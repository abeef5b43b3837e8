# By hand: a request holds a worker for 4 + 2 + 9 = 15 s, and one arrives every 2 s. So 7.5 workers are busy on
# average, and 7 or fewer fall behind for good. More are needed for the bursts.
name: pool
workload:
  workflow:
    - { role: plan, time: "lognormal(mean=4s, cv=0.4)", input: 1000, output: 150 }
    - { role: fetch, time: "lognormal(mean=2s, cv=0.5)", returns: 2000 }
    - { role: answer, time: "lognormal(mean=9s, cv=0.4)", input: 1000, output: 400 }
  requests:                   # without a count they keep coming, and the times are those of the steady state
    interarrival: exponential(mean=2s)      # 30 requests a minute, at random
    slots: 10                 # workers; each holds a request from its first step to its last
prices: { input: 3, output: 15 }            # dollars per million tokens
sweep: { requests.slots: [7, 9, 11, 12, 16] }
