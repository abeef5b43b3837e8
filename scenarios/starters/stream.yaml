# Ask `brooks optimal FILE --response-time 2m`; --on-time 99% changes the share of tasks from 95 %.
# By hand (an M/M/c queue): the tasks keep 30 / 20 = 1.5 agents busy. In the long run, two agents answer
# 83 % of them within 2 minutes of their arrival, and three answer 97 %.
name: stream
workload:
  stream: { tasks: 1000, interarrival: exponential(mean=20s) }   # random arrivals; 20s spaces them evenly
  size: 300 tokens            # output of a task
team:
  agents: 3
  profile:
    latency: exponential(mean=30s)          # time of a task, without its wait for a free agent
    tokens: { system: 2000 }  # prompt of every call
prices: { input: 3, output: 15 }            # dollars per million tokens
sweep:
  agents: 2..5
  architecture: [self_claim]  # a free agent takes the oldest task
