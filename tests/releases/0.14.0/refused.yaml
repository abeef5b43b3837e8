# Learned from 90 calls. Each call is one attempt at a task, and the means include failed calls.
# A log does not show wrong answers, conflicts, or how the provider behaves at a higher load.
name: "refused"
origin: "recorded runs in workers-refused.csv; by brooks 0.14.0: brooks calibrate workers-refused.csv -o refused.yaml"
latency:   # recorded: 1.49s on average, and 95 % within 2.38s
  task: "lognormal(mean=1.49s, cv=0.32)"
error_rate: 0   # 0 of 90 calls failed
tokens:
  system: 793   # the input tokens of a call
  output: 119   # the output tokens of a call
prices: { model: "gpt-4o-mini" }   # its list prices
rate_limit: { requests_per_minute: 57, burst: 5 }   # suggested by 106 refusals
log:
  concurrency: 4   # rarely were more calls under way
