name: "claude-sonnet-4.6"
about: "anthropic_claude-sonnet-4-6 as it worked alone: learned from 90 recorded runs with 744 calls"
origin: "recorded runs of \"Language Model Teams as Distributed Systems\" (arXiv 2603.12229), github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski; by brooks 0.6.0: brooks calibrate paper --way parametric --model anthropic_claude-sonnet-4-6 -o claude-sonnet-4.6.yaml --source 'recorded runs of \"Language Model Teams as Distributed Systems\" (arXiv 2603.12229), github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski'"
# Latency of a lead; all other agents follow behaviour.
latency: 8.5619 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 1]
  seen: ["00d6996f956f9b02", "04b5f4d24f0fd95b", "04fb7ae6851db614", "094c9f0561c3ce73", "0a5d5ca9e9e238d4", "0b57ccd8bf028101", "0e4d470c0fcc6332", "0f3f2baeebd15159", "10b574d7e3794bab", "1506c6cd24233ac2", "156ae1165c204dcd", "16764f85fe2d1f8e", "178df0116155502a", "1c0de14f7f327297", "1ebcfe39309ccbdb", "1ef3b18d44c7d7d9", "209c691420d81fa0", "26919e57da0aafda", "26f669c2ca3eff33", "298c65c20da3b8bd", "2ce753b00468962f", "2d232784ed975f3f", "2e7869f91fadc5e0", "314426f66f542e21", "350c76d2706d2c45", "35d900afef6bee77", "36a122a9806f6438", "3a842029aa7bd03a", "4060cf5df112a453", "44b00851facf9a28", "450e10e3908e1504", "4813fa54ff5e550d", "4f4ef53dc2db0da4", "50e92148a46aa9f4", "51adb23527ab580c", "53f5fc08b3fcc4b0", "547f0f85d7713667", "562500646546fbbb", "5a7296d80f506b54", "5ec6c3036692637e", "606094c200ae6c85", "6266d9b7e19b3f41", "65564ee5177348ab", "65e794e94873b07b", "66ccd5d9a133428c", "67435c6674b61e31", "6998f5b241f85c5d", "69de58adf8535d3a", "6b1433f28b13507b", "6dd214a78dddd7fe", "798ce52e312bc2db", "7c6d3324968c5626", "86e114adeedfe456", "91b2995a5c9cb81c", "91c645717346c892", "92facb32bcbf5ac0", "9607921b0fe44af2", "9abd2dcc8c689414", "9c647eda06174e9d", "a7ec470046fcfb7c", "a87aba8679c7b12f", "aa8a7683c8926eff", "aacbfea90b5d958e", "ac13833660a8f478", "b10dd0a0579441d2", "b11f0cb3658cc06b", "b293e0a38ffddecc", "b46ec47064aa6b6d", "ba6400e3eaaf7b19", "c5f12ff7542779b2", "c891d8462c9e687a", "c9acb6cf7785c5ff", "cdebda4c257b4dd4", "d586bb6660c3f53b", "df551d09007f06c7", "e2659d5c472ef7ef", "e49aba4ab8c32b75", "e4df83cc2899c77e", "e565300919504cc6", "e7e4800332224617", "e7e88514a5b6f427", "eabf0214a8c36600", "ed2dc306e37c4a1b", "ee767a8c152c86c3", "f678f305f3da1dc4", "f7f7c4fc68efb25c", "f93b81ab588602da", "fb69f00b7792b594", "fe14aa37ace83bf3", "fe80580433f7192a"]
  corpus: "6581e38157e3f517"
  date: "2026-03-10"
  # [error in %, that of a perfect model]; coverage_80 is a coverage in %, nominally 80.
  accuracy:
  - against: "238 recorded runs of teams"
    architecture: "preassigned"
    agents: [2, 5]
    cells: 24
    figures: { makespan: [26.4, 7.8], makespan_no_change: [60.8], speedup: [77.2, 18.5], speedup_no_change: [81.4], rounds: [34.7, 0], tokens: [59.4, 4.2], straggler_gap: [48.4, 5], concurrent_writes: [100, 79.6], coverage_80: [80.2] }
  - against: "238 recorded runs of teams"
    architecture: "self_claim"
    agents: [2, 5]
    cells: 24
    figures: { makespan: [25.8, 9.1], makespan_no_change: [22.4], speedup: [52.1, 14.5], speedup_no_change: [32.6], rounds: [15.3, 13.1], tokens: [27.5, 16.5], straggler_gap: [52.4, 13.5], concurrent_writes: [52.7, 4.9], coverage_80: [49.4] }
  - against: "every other one of its own 90 runs, left out and predicted in turn"
    architecture: "preassigned"
    agents: [1, 1]
    cells: 18
    figures: { makespan: [19.1, 6.1], rounds: [19.3, 0], tokens: [47.2, 3.6], coverage_80: [38.6] }
  - against: "every other one of its own 90 runs, left out and predicted in turn"
    architecture: "self_claim"
    agents: [1, 1]
    cells: 18
    figures: { makespan: [30.4, 12.5], rounds: [25.1, 7.5], tokens: [32.6, 14.3], coverage_80: [53.3] }
  shared: 0
  unused:
    "of another model": 654
    "of another team size": 238
  models:
  - model: "anthropic_claude-sonnet-4-6"
    runs: 90
    completed: 89
    in_rounds: true
    max_rounds: 60
    envelope: { agents: [1, 1], tasks: [20, 20], parallel_fraction: [0.2, 0.9], context: [1133, 31578] }
    fit: { calls: 744, sigma: 1.2064, sigma_left: 0.5694, sigma_runs: 0.3047, lag1: 0.3423 }
    manners:
    - files: "032f552da3a5249f"
      names: [596936, 25356558, 103171292, 583782165, 615582124, 861444467, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 3029517807, 3144294762, 3501264424, 3606294100, 3914740488, 3996001885, 4044954669]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 2.9072
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.4231]
      common: 0.592
      files_a_reply: 11.5597
      tokens_per_second: 75.8075
      input: { prompt: 2234.9771, board: 394.9851, test: 1367.2581, window: 20 }
    - files: "032f552da3a5249f"
      names: [596936, 25356558, 103171292, 583782165, 615582124, 861444467, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 3029517807, 3144294762, 3501264424, 3606294100, 3914740488, 3996001885, 4044954669]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 4.1904
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.0518]
      common: 0
      files_a_reply: 11.5597
      tokens_per_second: 109.3015
      input: { prompt: 1441.1039, board: 725.6872, test: 0, window: 20 }
    - files: "890d6a11acb08d73"
      names: [586920703, 921975229, 938570035, 1475777210, 1534611469, 1540283506, 1569274931, 1611871908, 1630065015, 1726171103, 1942108785, 2146796565, 2421062559, 2789958547, 2954909973, 3105793438, 3300879151, 3463077590, 3932746643, 3947722971]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 0.7494
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.0706]
      common: 0.592
      files_a_reply: 39.3502
      tokens_per_second: 85.1588
      input: { prompt: 586.3208, board: 550.9358, test: 472.8641, window: 20 }
    - files: "890d6a11acb08d73"
      names: [586920703, 921975229, 938570035, 1475777210, 1534611469, 1540283506, 1569274931, 1611871908, 1630065015, 1726171103, 1942108785, 2146796565, 2421062559, 2789958547, 2954909973, 3105793438, 3300879151, 3463077590, 3932746643, 3947722971]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 0.8227
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.0339]
      common: 0
      files_a_reply: 39.3502
      tokens_per_second: 114.399
      input: { prompt: 600.1998, board: 600.1998, test: 0, window: 20 }
    - files: "8d3ebc3a61a8b32b"
      names: [227260737, 436372358, 494203427, 684795416, 1533909899, 1603669574, 1875351771, 2102155675, 2112361446, 2176753399, 2538590642, 2824314720, 2859478810, 3091592618, 3172903824, 3365371233, 3457895886, 3555193425, 3829076949, 3852163129]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 2.1086
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.2656]
      common: 0.592
      files_a_reply: 15.1256
      tokens_per_second: 91.0299
      input: { prompt: 320.5109, board: 547.7448, test: 553.8413, window: 20 }
    - files: "8d3ebc3a61a8b32b"
      names: [227260737, 436372358, 494203427, 684795416, 1533909899, 1603669574, 1875351771, 2102155675, 2112361446, 2176753399, 2538590642, 2824314720, 2859478810, 3091592618, 3172903824, 3365371233, 3457895886, 3555193425, 3829076949, 3852163129]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 2.0357
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.3662]
      common: 0
      files_a_reply: 15.1256
      tokens_per_second: 101.0061
      input: { prompt: 594.1987, board: 586.2843, test: 1021.1485, window: 20 }
    - files: "a0cdd19bd400336f"
      names: [34131259, 140113069, 574478167, 586920703, 921975229, 927075931, 1475777210, 1534611469, 1540283506, 1630065015, 1854612139, 1942108785, 2058956386, 2146796565, 2258909676, 3105793438, 3225022608, 3626800782, 3932746643, 3947722971]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 0.2793
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.0583]
      common: 0.592
      files_a_reply: 51.0723
      tokens_per_second: 91.0401
      input: { prompt: 862.067, board: 156.4976, test: 791.2424, window: 20 }
    - files: "a0cdd19bd400336f"
      names: [34131259, 140113069, 574478167, 586920703, 921975229, 927075931, 1475777210, 1534611469, 1540283506, 1630065015, 1854612139, 1942108785, 2058956386, 2146796565, 2258909676, 3105793438, 3225022608, 3626800782, 3932746643, 3947722971]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 0.6693
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.1533]
      common: 0
      files_a_reply: 51.0723
      tokens_per_second: 111.5843
      input: { prompt: 566.2168, board: 566.2168, test: 0, window: 20 }
    - files: "a9894876435ec266"
      names: [586920703, 938570035, 1569274931, 1611871908, 1630065015, 1791200462, 1824483911, 1871761284, 2004331865, 2146796565, 2421062559, 2774492698, 2789958547, 2954909973, 3105793438, 3300879151, 3317913682, 3463077590, 3932746643, 3947722971]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 1.4088
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.1039]
      common: 0.592
      files_a_reply: 28.3788
      tokens_per_second: 87.4156
      input: { prompt: 4226.9449, board: 255.1763, test: 247.7485, window: 20 }
    - files: "a9894876435ec266"
      names: [586920703, 938570035, 1569274931, 1611871908, 1630065015, 1791200462, 1824483911, 1871761284, 2004331865, 2146796565, 2421062559, 2774492698, 2789958547, 2954909973, 3105793438, 3300879151, 3317913682, 3463077590, 3932746643, 3947722971]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 2.027
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.196]
      common: 0
      files_a_reply: 28.3788
      tokens_per_second: 115.2503
      input: { prompt: 738.0969, board: 708.1399, test: 98.2827, window: 20 }
    - files: "f1c820b7c1873d96"
      names: [596936, 28759354, 75902611, 148258367, 297314737, 615582124, 1273783725, 2171124238, 2300973292, 2656039184, 2992492961, 3163945110, 3231473875, 3371755308, 3501264424, 3501279695, 3530724226, 3606294100, 3767190712, 4163621864]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 2.4532
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.5782]
      common: 0.592
      files_a_reply: 10.1638
      tokens_per_second: 112.1572
      input: { prompt: 869.9878, board: 728.2062, test: 890.9773, window: 20 }
    - files: "f1c820b7c1873d96"
      names: [596936, 28759354, 75902611, 148258367, 297314737, 615582124, 1273783725, 2171124238, 2300973292, 2656039184, 2992492961, 3163945110, 3231473875, 3371755308, 3501264424, 3501279695, 3530724226, 3606294100, 3767190712, 4163621864]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 3.31
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.0344]
      common: 0
      files_a_reply: 10.1638
      tokens_per_second: 124.3822
      input: { prompt: 859.3321, board: 771.0673, test: 0, window: 20 }
    - files: "fd9aa25e143fe0dc"
      names: [596936, 28759354, 148258367, 615582124, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 2656039184, 3029517807, 3144294762, 3163945110, 3371755308, 3501264424, 3606294100, 3996001885, 4163621864]
      dealt: false
      idle_s: 3.2887
      base_s: 8.5619
      per_file_s: 2.7142
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.0976]
      common: 0.592
      files_a_reply: 11.0454
      tokens_per_second: 95.0677
      input: { prompt: 5100.6193, board: 188.98, test: 263.1811, window: 20 }
    - files: "fd9aa25e143fe0dc"
      names: [596936, 28759354, 148258367, 615582124, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 2656039184, 3029517807, 3144294762, 3163945110, 3371755308, 3501264424, 3606294100, 3996001885, 4163621864]
      dealt: true
      idle_s: 3.2887
      base_s: 1.7837
      per_file_s: 3.7141
      longest_s: 62.492
      spread: [0.5931, 0.281, 0.1077]
      common: 0
      files_a_reply: 11.0454
      tokens_per_second: 115.8891
      input: { prompt: 846.4348, board: 847.7373, test: 0, window: 20 }
    styles:
    - { manner: 0, kind: one, runs: 5, tasks_a_call: 1.2346, looks_ahead: 0.4156, idle: 0.019, tested: 0.6875, test_s: 0.4048, rework: 2.54, spread: 0.099 }
    - { manner: 0, kind: micro, runs: 1, tasks_a_call: 1.8, looks_ahead: 0.3333, idle: 0, tested: 0.9833, test_s: 0.4352, rework: 7.15, spread: 0 }
    - { manner: 1, kind: batch, runs: 5, tasks_a_call: 6.6667, looks_ahead: 0.7292, idle: 0, tested: 0.1429, test_s: 0.3875, rework: 0, spread: 0.1476 }
    - { manner: 2, kind: batch, runs: 5, tasks_a_call: 2, looks_ahead: 1, idle: 0.0364, tested: 1, test_s: 0.4668, rework: 0.21, spread: 0.0758 }
    - { manner: 3, kind: batch, runs: 5, tasks_a_call: 20, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.601, rework: 0.05, spread: 0.0301 }
    - { manner: 4, kind: batch, runs: 5, tasks_a_call: 10, looks_ahead: 1, idle: 0, tested: 0.9655, test_s: 0.6075, rework: 0.88, spread: 0.1386 }
    - { manner: 4, kind: one, runs: 10, tasks_a_call: 1.5267, looks_ahead: 0.9508, idle: 0.0105, tested: 0.9146, test_s: 0.6297, rework: 2.94, spread: 0.0823 }
    - { manner: 5, kind: batch, runs: 14, tasks_a_call: 15.5556, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.4153, rework: 0.4643, spread: 0.3524 }
    - { manner: 6, kind: batch, runs: 5, tasks_a_call: 10, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.3065, rework: 0.01, spread: 0.1619 }
    - { manner: 7, kind: batch, runs: 5, tasks_a_call: 20, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.4818, rework: 0.01, spread: 0.2236 }
    - { manner: 8, kind: one, runs: 5, tasks_a_call: 1.2346, looks_ahead: 1, idle: 0.0313, tested: 1, test_s: 0.4223, rework: 1, spread: 0.0978 }
    - { manner: 9, kind: batch, runs: 5, tasks_a_call: 20, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.5437, rework: 0.1625, spread: 0.6361 }
    - { manner: 10, kind: batch, runs: 4, tasks_a_call: 8.8889, looks_ahead: 1, idle: 0.2273, tested: 0.4375, test_s: 0.4609, rework: 1.5, spread: 0.6871 }
    - { manner: 10, kind: one, runs: 1, tasks_a_call: 10, looks_ahead: 1, idle: 0.1176, tested: 0.2857, test_s: 1.0175, rework: 1, spread: 0 }
    - { manner: 11, kind: batch, runs: 5, tasks_a_call: 9.0909, looks_ahead: 1, idle: 0, tested: 0.4545, test_s: 0.4482, rework: 0, spread: 0.1113 }
    - { manner: 12, kind: batch, runs: 1, tasks_a_call: 1.8182, looks_ahead: 1, idle: 0, tested: 0.8, test_s: 0.3828, rework: 1.05, spread: 0 }
    - { manner: 12, kind: one, runs: 4, tasks_a_call: 1.9512, looks_ahead: 0.7333, idle: 0, tested: 0.7895, test_s: 0.5629, rework: 0.65, spread: 0.2043 }
    - { manner: 13, kind: batch, runs: 5, tasks_a_call: 8.3333, looks_ahead: 1, idle: 0, tested: 0.3333, test_s: 0.3423, rework: 0, spread: 0.2146 }
