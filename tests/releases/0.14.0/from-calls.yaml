# Learned from 18 calls. Each call is one attempt at a task, and the means include failed calls.
# A log does not show wrong answers, conflicts, or how the provider behaves at a higher load.
name: "from-calls"
origin: "recorded runs in calls.csv; by brooks 0.14.0: brooks calibrate calls.csv -o from-calls.yaml"
latency:   # recorded: 4.62s on average, and 95 % within 6.04s
  task: "lognormal(mean=4.62s, cv=0.172)"
error_rate: 0   # 0 of 18 calls failed
tokens:
  system: 1300   # the input tokens of a call
  output: 195   # the output tokens of a call
prices: { model: "gpt-4.1" }   # its list prices
log:
  concurrency: 1   # rarely were more calls under way
