# Learned from 200 calls. Each call is one attempt at a task, and the means include failed calls.
# A log does not show wrong answers, conflicts, or how the provider behaves at a higher load.
name: "queued"
origin: "recorded runs in workers-queued.csv; by brooks 0.14.0: brooks calibrate workers-queued.csv -o queued.yaml"
latency:   # without waiting for the server: 1.54s on average, and 95 % within 2.47s
  task: "lognormal(mean=1.54s, cv=0.327)"
error_rate: 0   # 0 of 200 calls failed
tokens:
  system: 797   # the input tokens of a call
  output: 124   # the output tokens of a call
server: { slots: 4 }   # fitted to the log, whose calls took 11.4s on average
log:
  concurrency: 32   # rarely were more calls under way
