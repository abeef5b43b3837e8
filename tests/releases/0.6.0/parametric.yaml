name: "parametric"
about: "an agent as it worked alone: learned from 16 recorded runs with 153 calls"
origin: "recorded runs in alone.steps.jsonl.zst; by brooks 0.6.0: brooks calibrate alone.steps.jsonl.zst --method parametric -o parametric.yaml; the output limit is not recorded, so no reply counts as truncated; the context window is not recorded, or above 120 messages, so the whole history counts as input"
# Latency of a lead; all other agents follow behaviour.
latency: 3.205 s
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
    figures: { makespan: [4120.8, 14.9], rounds: [77.6, 5.9], tokens: [3702.8, 7.4], coverage_80: [0] }
  - against: "every other one of its own 16 runs, left out and predicted in turn"
    architecture: "self_claim"
    agents: [1, 1]
    cells: 2
    figures: { coverage_80: [50] }
  shared: 0
  models:
  - model: "unknown"
    runs: 16
    completed: 13
    in_rounds: true
    envelope: { agents: [1, 1], tasks: [20, 20], parallel_fraction: [0.9, 0.9], context: [1400, 4711] }
    fit: { calls: 153, sigma: 0.6816, sigma_left: 0.4883, sigma_runs: 0.519, lag1: -0.1301 }
    manners:
    - files: "6850fa9c753314a9"
      names: [127605808, 168281634, 344891038, 645933966, 909468643, 1091884702, 1094359840, 1150694655, 1387935684, 1683799011, 1772946618, 1900427849, 2100078430, 2359666949, 2621220177, 2951508553, 2965402716, 3682264566, 3823982216, 3917333552]
      dealt: false
      idle_s: 3.792
      base_s: 3.205
      per_file_s: 1.2197
      longest_s: 0
      spread: [0.341, 0.3496, 0.2021]
      common: 0.0878
      tokens_per_second: 68.8081
      input: { prompt: 138.9526, board: 138.9526, test: 0, window: all }
    - files: "6850fa9c753314a9"
      names: [127605808, 168281634, 344891038, 645933966, 909468643, 1091884702, 1094359840, 1150694655, 1387935684, 1683799011, 1772946618, 1900427849, 2100078430, 2359666949, 2621220177, 2951508553, 2965402716, 3682264566, 3823982216, 3917333552]
      dealt: true
      idle_s: 3.792
      base_s: 2.9754
      per_file_s: 1.7601
      longest_s: 0
      spread: [0.341, 0.3496, 0.3642]
      common: 0
      tokens_per_second: 91.2889
      input: { prompt: 627.4073, board: 627.4073, test: 0, window: all }
    styles:
    - { manner: 0, kind: batch, runs: 1, tasks_a_call: 2, looks_ahead: 0, idle: 0.0909, tested: 0, test_s: 0, rework: 1.8571, spread: 0 }
    - { manner: 0, kind: one, runs: 7, tasks_a_call: 1.2952, looks_ahead: 0, idle: 0.0866, tested: 0.1207, test_s: 0, rework: 0.7033, spread: 0.3737 }
    - { manner: 1, kind: batch, runs: 8, tasks_a_call: 10.6667, looks_ahead: 0, idle: 0, tested: 0.4667, test_s: 0, rework: 33, spread: 0.6496 }
