# Learned from 16 calls. Each call is one attempt at a task, and the times are those of first attempts.
# A log does not show unnoticed errors, or how the provider behaves at a higher load.
name: "native"
origin: "recorded runs in native.steps.jsonl; by brooks 0.14.0: brooks calibrate native.steps.jsonl --agents 3 -o native.yaml"
latency:   # recorded: 30s on average, and 95 % within 30s
  task: "30s"
error_rate: 0.143   # 2 of 16 calls failed
conflict_probability: 0.138   # 2 conflicts in 15 overlaps; likely 0.0244 to 0.37
