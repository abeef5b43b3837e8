name: "parametric"
about: "an agent as it worked alone: learned from 16 recorded runs with 153 calls"
origin: "recorded runs in alone.steps.jsonl.zst; by brooks 0.14.0: brooks calibrate alone.steps.jsonl.zst --method parametric -o parametric.yaml; the output limit is not recorded, so no reply counts as truncated; the context window is not recorded, or above 120 messages, so the whole history counts as input"
# Latency of a lead; all other agents follow behaviour.
latency: 2.511 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 1]
  seen: ["02eafca932b6242d", "15fb91e26b935ea5", "2388750f77c229cc", "367cb0e8c3c9a88a", "5295dd1da02eb23a", "6bb262678352e9aa", "6fab2e38306082c4", "9207740f2d0d0400", "ad54028f10422a8c", "b3475c8e710b0681", "c4c9e328a12dffad", "cfb81b46f5baad9d", "d8d8a26ccc3ae75b", "e547f770e284cda1", "f61747b82cb95645", "f81783cdd55deea4"]
  corpus: "ed08db4e14acf95c"
  # [error in %, that of a perfect model]; coverage_80 is a coverage in %, nominally 80.
  accuracy:
  - against: "every other one of its own 16 runs, left out and predicted in turn"
    architecture: "preassigned"
    agents: [1, 1]
    cells: 2
    figures: { makespan: [28.5, 14.9], rounds: [44.4, 5.9], tokens: [55.3, 7.4], coverage_80: [62.5] }
  - against: "every other one of its own 16 runs, left out and predicted in turn"
    architecture: "self_claim"
    agents: [1, 1]
    cells: 2
    figures: { makespan: [27.1, 28.3], rounds: [48, 15.8], tokens: [49.3, 21.5], coverage_80: [60] }
  models:
  - model: "unknown"
    runs: 16
    completed: 13
    in_rounds: true
    envelope: { agents: [1, 1], tasks: [20, 20], parallel_fraction: [0.9, 0.9], context: [1400, 4711] }
    fit: { calls: 153, sigma: 0.6816, sigma_left: 0.4883, sigma_runs: 0.519, lag1: -0.1301 }
    habits:
      tested: 0.149
      test_s: 0
      test_fails: 1
      fixes: 0.81
      fix_share: 0.236
      fix_only: 0
      unfinished: 0.077
      orphan: 0.222
      confusion: 0
      recall: 0.087
      micro: 0
      batch_assigned: 1
      batch_claiming: 0
      widens: 0.152
      ahead: 0
      helpers: 0
      cap_s: 0
      idle_s: 3.792
      base_s: 2.511
      per_file_s: 1.76
      sigma_small: 0.345
      sigma_large: 0.334
      sigma_size: 0.609
      tokens_per_second: 76.315
      input: { prompt: 1397, board: 0, test: 1, window: all }
