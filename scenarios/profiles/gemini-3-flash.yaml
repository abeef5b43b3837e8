name: gemini-3-flash
about: gemini-3-flash in teams of 1 to 5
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
  - model: "google_gemini-3-flash-preview"
    runs: 317
    completed: 313
    in_rounds: true
    max_rounds: 35
    envelope: { agents: [1, 5], tasks: [20, 20], parallel_fraction: [0.2, 0.9], context: [994, 9528] }
    fit: { calls: 9664, sigma: 0.6169, sigma_left: 0.5282, sigma_runs: 0.2765, lag1: 0.2324 }
    habits:
      tested: 0.982
      test_s: 0.448
      test_fails: 0.96
      fixes: 0.16 # tuned; counted 0.126
      fix_share: 0.23 # tuned; counted 0.174
      fix_only: 0 # tuned; counted 0.14
      unfinished: 0.058 # tuned; counted 0.097
      orphan: 0 # tuned; counted 0
      confusion: 0.3 # tuned; counted 0.116
      recall: 0.067 # tuned; counted 0.152
      micro: 0 # tuned; counted 0
      batch_assigned: 0.75 # tuned; counted 0.778
      batch_claiming: 0.035 # tuned; counted 0.02
      widens: 0.01 # tuned; counted 0.019
      ahead: 0.95 # tuned; counted 0.879
      helpers: 0.047 # tuned; counted 0
      cap_s: 19.582
      idle_s: 1.9 # tuned; counted 3.617
      base_s: 4 # tuned; counted 2.798
      per_file_s: 0.79 # tuned; counted 1.699
      sigma_small: 0.62 # tuned; counted 0.517
      sigma_large: 0.39 # tuned; counted 0.422
      sigma_size: 0.45 # tuned; counted 0.692
      tokens_per_second: 44.544
      input: { prompt: 837, board: 429, test: 440, window: 20 }
