name: gpt-like
about: an agent of many short replies, one in seven of which changes nothing
origin: >
  GPT-5.2 in the recorded runs of arXiv 2603.12229 (github.com/emieczkowski/distributed-llm-teams, MIT), 982 runs.
  Latency and tokens: medians of runs with one agent. Variation: variance components of the logarithm of latency over
  edits, all runs. Batching: quantiles of completions a call with one agent, on unowned tasks over calls, on its own
  over runs: a few runs of a hundred replies hold most of the calls there (a run has 13 on average, 2 in the median).
  No progress: share of replies without an edit on its own tasks with one agent, mean over runs that succeeded; in
  self-claiming teams it is 0.34 to 0.50, but strikes whole rounds at once, which the model does not. Orphaned
  claims: chosen so that about as many runs fail as did. Not yet calibrated cell by cell; expect shapes, not seconds.
latency: { ttft: 0.8 s, tokens_per_second: 83 }
variation: { run: 0.43, agent: 0.2, round: 0.2, call: 0.37 }
tokens:
  system: 900
  board_per_task: 25
  per_message: 60
  history_limit: 5000
  verbosity: 1.5
  overhead: 60
  cached_share: 0
batching: { tasks: "empirical([1, 1, 1, 4, 7, 11, 14, 18, 20, 20])", unowned: "empirical([1, 1, 1, 1, 1, 1, 1, 1, 1, 3])", ahead: 0.2 }
error_rate: 0.08
detection: 0.9
no_progress: 0.15
orphan_rate: 0.015
