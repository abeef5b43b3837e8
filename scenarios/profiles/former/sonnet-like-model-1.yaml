name: sonnet-like
about: an agent that writes everything in one long reply when the work is its own
origin: >
  Claude Sonnet 4.6 in the recorded runs of arXiv 2603.12229 (github.com/emieczkowski/distributed-llm-teams, MIT),
  982 runs. Latency and tokens: medians of runs with one agent. Variation: variance components of the logarithm of
  latency over edits, all runs. Batching: quantiles of completions a call with one agent. Orphaned claims: chosen so
  that about as many runs fail as did. Not yet calibrated cell by cell; expect shapes, not seconds.
latency: { ttft: 1.5 s, tokens_per_second: 108 }
variation: { run: 0.38, agent: 0.15, round: 0.2, call: 0.35 }
tokens:
  system: 900
  board_per_task: 25
  per_message: 60
  history_limit: 12000
  verbosity: 1.6
  overhead: 100
  cached_share: 0
batching: { tasks: all, unowned: "empirical([1, 1, 1, 1, 1, 1, 1, 1, 3, 5])", ahead: 0.5 }
error_rate: 0.08
detection: 0.9
no_progress: 0.1
orphan_rate: 0.008
