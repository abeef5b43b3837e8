name: gpt-5.2
about: gpt-5.2 in teams of 1 to 5
origin: "recorded runs of arXiv 2603.12229, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski; counted, and tuned where marked"
# Latency of a lead; all other agents follow behaviour.
latency: 5.381 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 5]
  corpus: "03c0faa2d7928519"
  date: "2026-03-10"
  models:
  - model: "openai_gpt-5.2"
    runs: 337
    completed: 234
    in_rounds: true
    max_rounds: 100
    envelope: { agents: [1, 5], tasks: [20, 20], parallel_fraction: [0.2, 0.9], context: [994, 11813] }
    fit: { calls: 30423, sigma: 0.8354, sigma_left: 0.577, sigma_runs: 0.428, lag1: 0.1527 }
    habits:
      tested: 0.846
      test_s: 0.509
      test_fails: 0.892
      fixes: 0.87 # tuned; counted 0.332
      fix_share: 0.055 # tuned; counted 0.16
      fix_only: 0.77 # tuned; counted 0.677
      unfinished: 0.22 # tuned; counted 0.204
      orphan: 0.3 # tuned; counted 0.079
      confusion: 0.14 # tuned; counted 0.293
      recall: 0.012 # tuned; counted 0.026
      micro: 0.1 # tuned; counted 0.392
      batch_assigned: 0.74 # tuned; counted 0.692
      batch_claiming: 0.18 # tuned; counted 0.429
      widens: 0.05 # tuned; counted 0.126
      ahead: 0.38 # tuned; counted 0.794
      helpers: 0.16 # tuned; counted 0
      cap_s: 47.017
      idle_s: 2.1 # tuned; counted 1.799
      base_s: 2 # tuned; counted 0.777
      per_file_s: 3.3 # tuned; counted 3.269
      sigma_small: 0.5 # tuned; counted 0.508
      sigma_large: 0.46 # tuned; counted 0.43
      sigma_size: 0.32 # tuned; counted 0.351
      tokens_per_second: 58.465
      input: { prompt: 891, board: 262, test: 599, window: 20 }
