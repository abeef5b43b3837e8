name: "gpt-5.2"
about: "openai_gpt-5.2 as it worked alone: learned from 101 recorded runs with 2778 calls"
origin: "recorded runs of \"Language Model Teams as Distributed Systems\" (arXiv 2603.12229), github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski; by brooks 0.6.0: brooks calibrate paper --way parametric --model openai_gpt-5.2 -o gpt-5.2.yaml --source 'recorded runs of \"Language Model Teams as Distributed Systems\" (arXiv 2603.12229), github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski'"
# Latency of a lead; all other agents follow behaviour.
latency: 1.4973 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 1]
  seen: ["087c2ce3ac240f2e", "0cda126b25415af4", "0df5d113c2fbcf81", "0ea29e449cd7bcc6", "0f81c83d3604edaf", "1057e5e6858ce17a", "127fed105bbb02ba", "14a00ec59367bc25", "1cd7c24f105ae24d", "1ce9c56dcb52ec9e", "1edf23ac6a218ed1", "1ffd56abb1c221f3", "22596b8e3a339308", "25cb67150eddaed0", "28fb6f40b74e504a", "293ad005dfcb25e8", "2a2c9d28558b8112", "2a5e09efccd84e17", "2b0dbcedf7e563a6", "2b92f8a51ee2b124", "2d72592470ebfb53", "30029e25647f7a6c", "3149c95a0e7666f5", "36a2d3f93eba7e51", "390f069e0f678ac8", "4020d143f5ae9524", "418adf510cd57610", "41a92083cde594ea", "45b4e172dab4f34b", "46f999e1cd189a7b", "47ee90b53670a9b6", "4b946dd811dad265", "4c3d9fc1242aa159", "4e14c98f28405e00", "4eefaf5da79bf452", "54ad308608cd2ab6", "5674b8fd78eb1ef1", "5ab02b52c503dfd0", "5acd1b27da52bddb", "5d7cb0b83ec012ba", "5da2b98eee73a464", "5ebab921db2a8e18", "679d9d6b0b9adccf", "68c350cd54495020", "6b5728f85a209c55", "6fbba3f01e9b1433", "740e9d7b3b97508c", "7d6148497f34329b", "7f01232bff805c7a", "7fc1d422655f0c47", "8309ed3d375a678f", "84594e72249c93a2", "85ee4cb2f03ff1c8", "87e35e5505457f09", "88b050645e7317ba", "8936ef619176a85d", "8c8f733d83a019a4", "907fab1de0f40f94", "920ba97b431829a4", "953f27cf585209ba", "a05d56305651f71b", "a3905c383ee97781", "a5031062bddeaa47", "a6dca80817c79fce", "aae406ebf19dd750", "ace6ca8fd88ed51d", "af565ae2188a626c", "b2bf1eeaa1f41a46", "b4681887baed2b7a", "b60baa00b365f7dc", "ba611339a6bda992", "bbd30905b50bb944", "bf2ef2779a6c6dbb", "c00cdf725d24648f", "c0a65139c3922507", "c1579139b795dcac", "c394d049c1db155b", "c4787c97e5adee91", "c843397436717609", "c8a2c10d4e1c63b5", "cd8339678fce19d5", "cde5026e5d9e3df9", "d393ceec3755a0bc", "d443c6a17f837d29", "d44af47060cc083f", "d79bfb1f34af163a", "d925c4f4250077c9", "d99a757fd28e922e", "da7828e1b4203d73", "ddc3c016bafbc586", "dec51f546103df42", "dfb96b381f28f6e4", "e3c2c2bbbc03bde7", "e4117614187a34c3", "e49545547dfc1c07", "e5d5b3c1006ef177", "e834996e9dc914b9", "f1757668670571b7", "fb2c3be9a0230e74", "fcdff3cdd71bb29b", "fff08e92f48fbb8f"]
  corpus: "62c19020f562e388"
  date: "2026-03-10"
  # [error in %, that of a perfect model]; coverage_80 is a coverage in %, nominally 80.
  accuracy:
  - against: "236 recorded runs of teams"
    architecture: "preassigned"
    agents: [2, 5]
    cells: 22
    figures: { makespan: [34.8, 12.5], makespan_no_change: [32.1], speedup: [35.8, 18.7], speedup_no_change: [23.3], rounds: [73.6, 21.9], tokens: [59.4, 27], straggler_gap: [28.3, 8.3], concurrent_writes: [100, 44.6], coverage_80: [65.8] }
  - against: "236 recorded runs of teams"
    architecture: "self_claim"
    agents: [2, 5]
    cells: 24
    figures: { makespan: [38.5, 9.4], makespan_no_change: [19.4], speedup: [53.6, 17.1], speedup_no_change: [18.5], rounds: [21.3, 11.2], tokens: [35.3, 9.4], straggler_gap: [27.3, 9.8], concurrent_writes: [17.4, 21.6], coverage_80: [58] }
  - against: "every other one of its own 101 runs, left out and predicted in turn"
    architecture: "preassigned"
    agents: [1, 1]
    cells: 17
    figures: { makespan: [19.1, 19.7], rounds: [63.2, 5.5], tokens: [56.1, 17.7], coverage_80: [50] }
  - against: "every other one of its own 101 runs, left out and predicted in turn"
    architecture: "self_claim"
    agents: [1, 1]
    cells: 18
    figures: { makespan: [16.6, 14], rounds: [20, 6.1], tokens: [29.4, 14.2], coverage_80: [57.9] }
  shared: 0
  unused:
    "of another model": 645
    "of another team size": 236
  models:
  - model: "openai_gpt-5.2"
    runs: 101
    completed: 82
    in_rounds: true
    max_rounds: 60
    envelope: { agents: [1, 1], tasks: [20, 20], parallel_fraction: [0.2, 0.9], context: [997, 10935] }
    fit: { calls: 2778, sigma: 0.9346, sigma_left: 0.642, sigma_runs: 0.5368, lag1: 0.2006 }
    manners:
    - files: "032f552da3a5249f"
      names: [596936, 25356558, 103171292, 583782165, 615582124, 861444467, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 3029517807, 3144294762, 3501264424, 3606294100, 3914740488, 3996001885, 4044954669]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 3.0246
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.2546]
      common: 0.3639
      files_a_reply: 18.4817
      tokens_per_second: 72.5246
      input: { prompt: 815.4161, board: 815.4161, test: 0, window: 20 }
    - files: "032f552da3a5249f"
      names: [596936, 25356558, 103171292, 583782165, 615582124, 861444467, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 3029517807, 3144294762, 3501264424, 3606294100, 3914740488, 3996001885, 4044954669]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 3.9636
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.1826]
      common: 0
      files_a_reply: 18.4817
      tokens_per_second: 91.8421
      input: { prompt: 597.0574, board: 597.0574, test: 0, window: 20 }
    - files: "890d6a11acb08d73"
      names: [586920703, 921975229, 938570035, 1475777210, 1534611469, 1540283506, 1569274931, 1611871908, 1630065015, 1726171103, 1942108785, 2146796565, 2421062559, 2789958547, 2954909973, 3105793438, 3300879151, 3463077590, 3932746643, 3947722971]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 2.13
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.1102]
      common: 0.3639
      files_a_reply: 25.2062
      tokens_per_second: 68.9959
      input: { prompt: 283.2057, board: 465.1885, test: 231.2331, window: 20 }
    - files: "890d6a11acb08d73"
      names: [586920703, 921975229, 938570035, 1475777210, 1534611469, 1540283506, 1569274931, 1611871908, 1630065015, 1726171103, 1942108785, 2146796565, 2421062559, 2789958547, 2954909973, 3105793438, 3300879151, 3463077590, 3932746643, 3947722971]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 9.9926
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.0944]
      common: 0
      files_a_reply: 25.2062
      tokens_per_second: 84.3545
      input: { prompt: 552.013, board: 552.013, test: 0, window: 20 }
    - files: "8d3ebc3a61a8b32b"
      names: [227260737, 436372358, 494203427, 684795416, 1533909899, 1603669574, 1875351771, 2102155675, 2112361446, 2176753399, 2538590642, 2824314720, 2859478810, 3091592618, 3172903824, 3365371233, 3457895886, 3555193425, 3829076949, 3852163129]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 1.4079
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.115]
      common: 0.3639
      files_a_reply: 14.2025
      tokens_per_second: 42.1416
      input: { prompt: 500.8928, board: 269.8697, test: 696.5573, window: 20 }
    - files: "8d3ebc3a61a8b32b"
      names: [227260737, 436372358, 494203427, 684795416, 1533909899, 1603669574, 1875351771, 2102155675, 2112361446, 2176753399, 2538590642, 2824314720, 2859478810, 3091592618, 3172903824, 3365371233, 3457895886, 3555193425, 3829076949, 3852163129]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 2.5685
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.2755]
      common: 0
      files_a_reply: 14.2025
      tokens_per_second: 45.6465
      input: { prompt: 634.8777, board: 117.4592, test: 1103.9727, window: 20 }
    - files: "a0cdd19bd400336f"
      names: [34131259, 140113069, 574478167, 586920703, 921975229, 927075931, 1475777210, 1534611469, 1540283506, 1630065015, 1854612139, 1942108785, 2058956386, 2146796565, 2258909676, 3105793438, 3225022608, 3626800782, 3932746643, 3947722971]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 1.2784
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.1161]
      common: 0.3639
      files_a_reply: 34.1903
      tokens_per_second: 66.3802
      input: { prompt: 43.8804, board: 279.9295, test: 1010.9877, window: 20 }
    - files: "a0cdd19bd400336f"
      names: [34131259, 140113069, 574478167, 586920703, 921975229, 927075931, 1475777210, 1534611469, 1540283506, 1630065015, 1854612139, 1942108785, 2058956386, 2146796565, 2258909676, 3105793438, 3225022608, 3626800782, 3932746643, 3947722971]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 1.5081
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.2385]
      common: 0
      files_a_reply: 34.1903
      tokens_per_second: 79.0093
      input: { prompt: 498.2508, board: 498.2508, test: 0, window: 20 }
    - files: "a9894876435ec266"
      names: [586920703, 938570035, 1569274931, 1611871908, 1630065015, 1791200462, 1824483911, 1871761284, 2004331865, 2146796565, 2421062559, 2774492698, 2789958547, 2954909973, 3105793438, 3300879151, 3317913682, 3463077590, 3932746643, 3947722971]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 2.6423
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.141]
      common: 0.3639
      files_a_reply: 18.245
      tokens_per_second: 64.671
      input: { prompt: 468.3588, board: 268.6568, test: 892.6979, window: 20 }
    - files: "a9894876435ec266"
      names: [586920703, 938570035, 1569274931, 1611871908, 1630065015, 1791200462, 1824483911, 1871761284, 2004331865, 2146796565, 2421062559, 2774492698, 2789958547, 2954909973, 3105793438, 3300879151, 3317913682, 3463077590, 3932746643, 3947722971]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 2.6953
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.1592]
      common: 0
      files_a_reply: 18.245
      tokens_per_second: 83.7265
      input: { prompt: 657.3689, board: 393.7548, test: 778.3283, window: 20 }
    - files: "f1c820b7c1873d96"
      names: [596936, 28759354, 75902611, 148258367, 297314737, 615582124, 1273783725, 2171124238, 2300973292, 2656039184, 2992492961, 3163945110, 3231473875, 3371755308, 3501264424, 3501279695, 3530724226, 3606294100, 3767190712, 4163621864]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 3.7815
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.2396]
      common: 0.3639
      files_a_reply: 13.7296
      tokens_per_second: 88.7804
      input: { prompt: 0, board: 0, test: 0, window: 20 }
    - files: "f1c820b7c1873d96"
      names: [596936, 28759354, 75902611, 148258367, 297314737, 615582124, 1273783725, 2171124238, 2300973292, 2656039184, 2992492961, 3163945110, 3231473875, 3371755308, 3501264424, 3501279695, 3530724226, 3606294100, 3767190712, 4163621864]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 2.7407
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.305]
      common: 0
      files_a_reply: 13.7296
      tokens_per_second: 90.5347
      input: { prompt: 326.0487, board: 326.0487, test: 0, window: 20 }
    - files: "fd9aa25e143fe0dc"
      names: [596936, 28759354, 148258367, 615582124, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 2656039184, 3029517807, 3144294762, 3163945110, 3371755308, 3501264424, 3606294100, 3996001885, 4163621864]
      dealt: false
      idle_s: 1.7389
      base_s: 1.4973
      per_file_s: 2.6361
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.3981]
      common: 0.3639
      files_a_reply: 15.3778
      tokens_per_second: 72.4757
      input: { prompt: 635.2239, board: 635.2239, test: 0, window: 20 }
    - files: "fd9aa25e143fe0dc"
      names: [596936, 28759354, 148258367, 615582124, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 2656039184, 3029517807, 3144294762, 3163945110, 3371755308, 3501264424, 3606294100, 3996001885, 4163621864]
      dealt: true
      idle_s: 1.7389
      base_s: 1.0453
      per_file_s: 3.2218
      longest_s: 50.419
      spread: [0.5206, 0.4669, 0.2338]
      common: 0
      files_a_reply: 15.3778
      tokens_per_second: 84.1585
      input: { prompt: 436.0027, board: 436.0027, test: 0, window: 20 }
    styles:
    - { manner: 0, kind: one, runs: 4, tasks_a_call: 1.0959, looks_ahead: 0.0613, idle: 0.0636, tested: 0.9492, test_s: 0.328, rework: 0.8625, spread: 0.0664 }
    - { manner: 0, kind: micro, runs: 2, tasks_a_call: 1.2917, looks_ahead: 0.3, idle: 0.37, tested: 0.9744, test_s: 0.2789, rework: 7.65, spread: 0.2432 }
    - { manner: 1, kind: batch, runs: 5, tasks_a_call: 10, looks_ahead: 0.809, idle: 0.0909, tested: 0.6, test_s: 0.5098, rework: 0, spread: 0.5903 }
    - { manner: 2, kind: batch, runs: 3, tasks_a_call: 1.9355, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.3002, rework: 0.45, spread: 0.1481 }
    - { manner: 2, kind: one, runs: 3, tasks_a_call: 1.9355, looks_ahead: 1, idle: 0.0517, tested: 1, test_s: 0.3814, rework: 0.95, spread: 0.1896 }
    - { manner: 3, kind: batch, runs: 5, tasks_a_call: 20, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.566, rework: 0.025, spread: 1.3561 }
    - { manner: 4, kind: micro, runs: 23, tasks_a_call: 1, looks_ahead: 0, idle: 0.0442, tested: 0.8872, test_s: 0.5868, rework: 0.1569, spread: 0.1474 }
    - { manner: 5, kind: batch, runs: 3, tasks_a_call: 10, looks_ahead: 0.7941, idle: 0, tested: 1, test_s: 0.5818, rework: 0.0667, spread: 0.1134 }
    - { manner: 5, kind: one, runs: 2, tasks_a_call: 1.25, looks_ahead: 0, idle: 0.15, tested: 0.8696, test_s: 0.497, rework: 0.55, spread: 0.225 }
    - { manner: 5, kind: micro, runs: 10, tasks_a_call: 1, looks_ahead: 0, idle: 0.0784, tested: 0.7927, test_s: 0.9202, rework: 0.0649, spread: 0.255 }
    - { manner: 6, kind: batch, runs: 4, tasks_a_call: 10, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.3751, rework: 0.1, spread: 0.1198 }
    - { manner: 6, kind: one, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.5028, rework: 0, spread: 0 }
    - { manner: 7, kind: batch, runs: 5, tasks_a_call: 20, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.8356, rework: 0.2, spread: 0.3575 }
    - { manner: 8, kind: one, runs: 3, tasks_a_call: 1.2, looks_ahead: 0.88, idle: 0.0735, tested: 1, test_s: 0.4083, rework: 1.0833, spread: 0.1261 }
    - { manner: 8, kind: micro, runs: 1, tasks_a_call: 1.3333, looks_ahead: 0.1538, idle: 0.0333, tested: 1, test_s: 0.465, rework: 0.95, spread: 0 }
    - { manner: 9, kind: batch, runs: 5, tasks_a_call: 8.3333, looks_ahead: 0.9091, idle: 0, tested: 0.8235, test_s: 0.4004, rework: 0.36, spread: 0.1018 }
    - { manner: 10, kind: batch, runs: 5, tasks_a_call: 4.7619, looks_ahead: 0, idle: 0.5918, tested: 0.9189, test_s: 0.4128, rework: 91, spread: 0.6764 }
    - { manner: 10, kind: micro, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0.4333, tested: 1, test_s: 0.4587, rework: 0, spread: 0 }
    - { manner: 11, kind: batch, runs: 4, tasks_a_call: 8.8889, looks_ahead: 0, idle: 0.2143, tested: 0.5455, test_s: 0.5805, rework: 0, spread: 0.7069 }
    - { manner: 11, kind: one, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0.0345, tested: 0.05, test_s: 0.337, rework: 0, spread: 0 }
    - { manner: 12, kind: one, runs: 4, tasks_a_call: 1.4545, looks_ahead: 0.5294, idle: 0.2143, tested: 0.8958, test_s: 0.5001, rework: 6.9, spread: 0.3051 }
    - { manner: 12, kind: micro, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0.1509, tested: 0.4231, test_s: 0.4975, rework: 0, spread: 0 }
    - { manner: 13, kind: batch, runs: 4, tasks_a_call: 5.7143, looks_ahead: 0.7292, idle: 0.05, tested: 0.5, test_s: 0.3284, rework: 0.1625, spread: 0.1684 }
    - { manner: 13, kind: one, runs: 1, tasks_a_call: 1.8182, looks_ahead: 0, idle: 0.0714, tested: 0.25, test_s: 0.3923, rework: 0.55, spread: 0 }
    - { manner: 13, kind: micro, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 0.6364, test_s: 0.361, rework: 0.1, spread: 0 }
