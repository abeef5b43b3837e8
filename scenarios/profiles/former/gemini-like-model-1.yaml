name: gemini-like
about: an agent that mostly does one task a reply, fast
origin: >
  Gemini 3 Flash (preview) in the recorded runs of arXiv 2603.12229 (github.com/emieczkowski/distributed-llm-teams,
  MIT), 982 runs. Latency and tokens: medians of runs with one agent. Variation: variance components of the logarithm
  of latency over edits, all runs. Batching: quantiles of completions a call with one agent. Not yet calibrated cell
  by cell; expect shapes, not seconds.
latency: { ttft: 2.3 s, tokens_per_second: 170 }
variation: { run: 0.33, agent: 0.15, round: 0.2, call: 0.33 }
tokens:
  system: 900
  board_per_task: 25
  per_message: 60
  history_limit: 5000
  verbosity: 1.35
  overhead: 60
  cached_share: 0
batching: { tasks: "empirical([1, 1, 1, 1, 1, 1, 1, 1, 20, 20])", unowned: "empirical([1, 1, 1, 1, 1, 1, 1, 1, 1, 2])", ahead: 0.2 }
error_rate: 0.08
detection: 0.9
no_progress: 0.03
orphan_rate: 0.001
