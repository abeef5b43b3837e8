# Learned from 36 calls. Each call is one attempt at a task, and the times are those of first attempts.
# A log does not show unnoticed errors, or how the provider behaves at a higher load.
name: "rates"
origin: "recorded runs in conflicts.csv; by brooks 0.14.0: brooks calibrate conflicts.csv -o rates.yaml"
latency:   # recorded: 11s on average, and 95 % within 12s
  task: "lognormal(mean=11s, cv=0.07)"
error_rate: 0.0278   # 1 of 36 calls failed
conflict_probability: 0.175   # 8 conflicts in 48 overlaps; likely 0.0838 to 0.301
log:
  concurrency: 3   # rarely were more calls under way
