name: "tool-loop"
origin: "recorded runs in session; by brooks 0.14.0: brooks calibrate session -o tool-loop.yaml"
tool_loop:
  calls: "lognormal(median=34.72, sigma=0.62)"
  job_spread: 0.78
  pace_spread: 0.5917
  call_time: 2.323s
  tokens_per_second: 60.22
  output: 508.7
  tool_time: 2.389s
  context: 23440
  growth: 1166
  first_cached: 0.8567
  cache_miss: 0.05715
  uncached: 0.003984
  cache_lifetime: 300s
  compact_at: 162300
  compact_to: 49950
  compact_time: 71.5s
  compact_output: 4000
