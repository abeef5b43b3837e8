# Learned from 196 calls. Each call is one attempt at a task, and the means include failed calls.
# A log does not show wrong answers, conflicts, or how the provider behaves at a higher load.
name: "refused"
origin: "recorded runs in workers-refused.csv; by brooks 0.11.0: brooks calibrate workers-refused.csv -o refused.yaml"
latency:   # recorded: 0.712s on average, and 95 % within 2.02s
  task: "empirical([0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.05s, 0.824s, 1.06s, 1.15s, 1.25s, 1.39s, 1.48s, 1.65s, 1.77s, 2.02s, 2.25s])"
error_rate: 0.541   # 106 of 196 calls failed
tokens:
  system: 364   # the input tokens of a call
  output: 55   # the output tokens of a call
prices: { model: "gpt-4o-mini" }   # its list prices
log:
  concurrency: 2   # rarely were more calls under way
  best_minute: 64   # the most answers in 60 s
