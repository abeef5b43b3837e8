# Learned from 72 calls. Each call is one attempt at a task, and the means include failed calls.
# A log does not show wrong answers, conflicts, or how the provider behaves at a higher load.
name: "from-recorder"
origin: "recorded runs in recorded-refusals.jsonl; by brooks 0.14.0: brooks calibrate recorded-refusals.jsonl -o from-recorder.yaml"
latency:   # recorded: 0.0915s on average, and 95 % within 0.115s
  task: "empirical([0.0508s, 0.051s, 0.0526s, 0.0557s, 0.0628s, 0.0706s, 0.0733s, 0.102s, 0.102s, 0.102s, 0.102s, 0.103s, 0.103s, 0.105s, 0.106s, 0.107s, 0.109s, 0.111s, 0.114s, 0.115s, 0.115s])"
error_rate: 0.333   # 24 of 72 calls failed
tokens:
  system: 67   # the input tokens of a call
  cached_share: 0.6   # the part of them that was read from a cache
  output: 13   # the output tokens of a call
rate_limit: { requests_per_minute: 1500, burst: 1500 }   # suggested by 0 refusals
log:
  concurrency: 4   # rarely were more calls under way
