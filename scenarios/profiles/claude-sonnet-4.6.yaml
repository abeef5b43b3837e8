name: claude-sonnet-4.6
about: claude-sonnet-4.6 in teams of 1 to 5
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
  - model: "anthropic_claude-sonnet-4-6"
    runs: 328
    completed: 288
    in_rounds: true
    max_rounds: 100
    envelope: { agents: [1, 5], tasks: [20, 20], parallel_fraction: [0.2, 0.9], context: [1069, 31578] }
    fit: { calls: 14463, sigma: 1.1369, sigma_left: 0.5487, sigma_runs: 0.3262, lag1: 0.3757 }
    habits:
      tested: 0.972
      test_s: 0.699
      test_fails: 0.673
      fixes: 0.98 # tuned; counted 0.743
      fix_share: 0.65 # tuned; counted 0.216
      fix_only: 0.76 # tuned; counted 0.684
      unfinished: 0.26 # tuned; counted 0.186
      orphan: 0.02 # tuned; counted 0.146
      confusion: 0.39 # tuned; counted 0.214
      recall: 0.013 # tuned; counted 0.04
      micro: 0 # tuned; counted 0
      batch_assigned: 1 # tuned; counted 0.927
      batch_claiming: 1 # tuned; counted 0.998
      widens: 0 # tuned; counted 0.25
      ahead: 0.93 # tuned; counted 0.974
      helpers: 0.8 # tuned; counted 0.179
      cap_s: 44.593
      idle_s: 8.2 # tuned; counted 2.578
      base_s: 4.2 # tuned; counted 5.381
      per_file_s: 1.5 # tuned; counted 2.13
      sigma_small: 0.33 # tuned; counted 0.52
      sigma_large: 0.14 # tuned; counted 0.378
      sigma_size: 0.47 # tuned; counted 0.634
      tokens_per_second: 78.095
      input: { prompt: 645, board: 493, test: 548, window: 20 }
