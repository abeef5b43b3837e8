name: "gemini-3-flash"
about: "google_gemini-3-flash-preview as it worked alone: learned from 92 recorded runs with 1016 calls"
origin: "recorded runs of \"Language Model Teams as Distributed Systems\" (arXiv 2603.12229), github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski; by brooks 0.6.0: brooks calibrate paper --way parametric --model google_gemini-3-flash-preview -o gemini-3-flash.yaml --source 'recorded runs of \"Language Model Teams as Distributed Systems\" (arXiv 2603.12229), github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski'"
# Latency of a lead; all other agents follow behaviour.
latency: 1.8853 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 1]
  seen: ["01cf6f7d9118c31c", "044ab64596c94835", "0640f74eda51aec0", "068cd7938a136a3b", "0a8a32205ea33387", "0be2917bf286f729", "11157f4d79dd88cc", "13adb8a65ba8fa40", "13ff6575f96ffe69", "1511a79a8fc2f0d3", "157149f085fe2cbc", "1bc436cb7edad54a", "1c80944b10ef0f77", "1d199ba499bc7cdf", "1e64dca590341cc0", "215c044ef4f4d3c2", "2cc3eac9b3ac527a", "2d44c82c016ddb68", "397f1c27f2963290", "3be5389630330683", "3bef76eed799108d", "43352fa470f8ca8d", "44bf6d6791155a0d", "495e998a70c87ec2", "4cf0598d68926d9e", "4fa4feee385505d3", "51d157832d882409", "5386379d937e2ed7", "5a9e74959e012e0b", "5ab8de8dc0362f0d", "5b61406b03cc42de", "5e9e34e35caa7014", "5eb712ae488102e5", "5f851c3ce090a179", "63745c04d0a09e55", "673e3368a946d28d", "6cd2abec0fb01b0c", "75ce456510e3d2fb", "78bd3f6432ed1374", "794c1c27a55c3b85", "7b4b251cfceb1b71", "81726a17b3181366", "8ae3939a085ea637", "9096444553ce6e24", "90a7b2449bd592b4", "90ce170715547ddd", "934f548d4c83b3b9", "94e12f55a7ba4b9d", "99054f779befd809", "9b97e728f3ce5026", "9c1af6148d18c281", "9fdbb364ae817f53", "a18fcf14665d452d", "a2067768c222bf62", "a41f10913be1ff1a", "a527957cf9ee445a", "a54833c6a19b4e47", "a5fde2b4d77420a3", "ae63fce87f4e7b06", "af0e17847dff5fb2", "b17f2b4e0ada5637", "b1d136c490952048", "b54005029c97aa5b", "b7857f8c6bee89ba", "b885ad6982e4787b", "b977cb5345dfedcf", "be6609c6f5511285", "c10c8427a43039c0", "c14213123b69149b", "c1b210f7435814d3", "c4838b18b17bd437", "c8cc307cf854216d", "c9a03a4eb69b8152", "ca10967028e9454d", "caa5a2d2e306a024", "ce1e2d46403040b7", "d82deb0e1596aacb", "d901bbcdcbaf87df", "d95a08507ac5683f", "db4eabf4c6c4c7c0", "defa52f482a9d5a9", "e12d4b154b84651b", "e42a96635e91d4bc", "e50653c378aca06f", "ea634445b5facbc6", "ec4907636a8458ac", "f03551252deaa5e8", "f2a5cadc73b90c9d", "f4ee9fbcb1e8a27c", "fd09890aa308e272", "fe38beb1c81a3dbc", "ffe957af897e3db2"]
  corpus: "4a4a98cf7c2b7a45"
  date: "2026-03-10"
  # [error in %, that of a perfect model]; coverage_80 is a coverage in %, nominally 80.
  accuracy:
  - against: "225 recorded runs of teams"
    architecture: "preassigned"
    agents: [2, 5]
    cells: 24
    figures: { makespan: [49.3, 20.2], makespan_no_change: [56.9], speedup: [36.9, 27.5], speedup_no_change: [31.5], rounds: [52.8, 22.1], tokens: [47, 28.3], straggler_gap: [10.6, 8.5], concurrent_writes: [100, 100], coverage_80: [46] }
  - against: "225 recorded runs of teams"
    architecture: "self_claim"
    agents: [2, 5]
    cells: 24
    figures: { makespan: [26.7, 8.6], makespan_no_change: [34], speedup: [31.8, 13.2], speedup_no_change: [55.6], rounds: [25, 7.6], tokens: [30.7, 8.6], straggler_gap: [29.9, 6.4], concurrent_writes: [17.1, 9.7], coverage_80: [35.2] }
  - against: "every other one of its own 92 runs, left out and predicted in turn"
    architecture: "preassigned"
    agents: [1, 1]
    cells: 18
    figures: { makespan: [50.1, 17.3], rounds: [93.1, 18.4], tokens: [108, 8.3], coverage_80: [55.6] }
  - against: "every other one of its own 92 runs, left out and predicted in turn"
    architecture: "self_claim"
    agents: [1, 1]
    cells: 18
    figures: { makespan: [31.3, 11.7], rounds: [22.1, 3.3], tokens: [38.4, 5.1], coverage_80: [38.3] }
  shared: 0
  unused:
    "of another model": 665
    "of another team size": 225
  models:
  - model: "google_gemini-3-flash-preview"
    runs: 92
    completed: 92
    in_rounds: true
    envelope: { agents: [1, 1], tasks: [20, 20], parallel_fraction: [0.2, 0.9], context: [1002, 9528] }
    fit: { calls: 1016, sigma: 0.6371, sigma_left: 0.4386, sigma_runs: 0.1679, lag1: 0.1798 }
    manners:
    - files: "032f552da3a5249f"
      names: [596936, 25356558, 103171292, 583782165, 615582124, 861444467, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 3029517807, 3144294762, 3501264424, 3606294100, 3914740488, 3996001885, 4044954669]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 2.2356
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.2343]
      common: 0.2678
      files_a_reply: 24.8745
      tokens_per_second: 46.3539
      input: { prompt: 2411.493, board: 323.3448, test: 488.0339, window: 20 }
    - files: "032f552da3a5249f"
      names: [596936, 25356558, 103171292, 583782165, 615582124, 861444467, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 3029517807, 3144294762, 3501264424, 3606294100, 3914740488, 3996001885, 4044954669]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 1.5787
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.3336]
      common: 0
      files_a_reply: 24.8745
      tokens_per_second: 75.4162
      input: { prompt: 2039.0025, board: 458.4249, test: 360.282, window: 20 }
    - files: "890d6a11acb08d73"
      names: [586920703, 921975229, 938570035, 1475777210, 1534611469, 1540283506, 1569274931, 1611871908, 1630065015, 1726171103, 1942108785, 2146796565, 2421062559, 2789958547, 2954909973, 3105793438, 3300879151, 3463077590, 3932746643, 3947722971]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 1.3997
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.0459]
      common: 0.2678
      files_a_reply: 60.0147
      tokens_per_second: 49.2402
      input: { prompt: 752.9316, board: 752.9316, test: 0, window: 20 }
    - files: "890d6a11acb08d73"
      names: [586920703, 921975229, 938570035, 1475777210, 1534611469, 1540283506, 1569274931, 1611871908, 1630065015, 1726171103, 1942108785, 2146796565, 2421062559, 2789958547, 2954909973, 3105793438, 3300879151, 3463077590, 3932746643, 3947722971]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 0.3988
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.5875]
      common: 0
      files_a_reply: 60.0147
      tokens_per_second: 58.1874
      input: { prompt: 642.6177, board: 446.0868, test: 455.444, window: 20 }
    - files: "8d3ebc3a61a8b32b"
      names: [227260737, 436372358, 494203427, 684795416, 1533909899, 1603669574, 1875351771, 2102155675, 2112361446, 2176753399, 2538590642, 2824314720, 2859478810, 3091592618, 3172903824, 3365371233, 3457895886, 3555193425, 3829076949, 3852163129]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 1.9365
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.231]
      common: 0.2678
      files_a_reply: 27.9019
      tokens_per_second: 54.1589
      input: { prompt: 717.1563, board: 717.1563, test: 0, window: 20 }
    - files: "8d3ebc3a61a8b32b"
      names: [227260737, 436372358, 494203427, 684795416, 1533909899, 1603669574, 1875351771, 2102155675, 2112361446, 2176753399, 2538590642, 2824314720, 2859478810, 3091592618, 3172903824, 3365371233, 3457895886, 3555193425, 3829076949, 3852163129]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 0.7873
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.3681]
      common: 0
      files_a_reply: 27.9019
      tokens_per_second: 115.0729
      input: { prompt: 548.0293, board: 493.2616, test: 398.9124, window: 20 }
    - files: "a0cdd19bd400336f"
      names: [34131259, 140113069, 574478167, 586920703, 921975229, 927075931, 1475777210, 1534611469, 1540283506, 1630065015, 1854612139, 1942108785, 2058956386, 2146796565, 2258909676, 3105793438, 3225022608, 3626800782, 3932746643, 3947722971]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 0.6083
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.3363]
      common: 0.2678
      files_a_reply: 50.5055
      tokens_per_second: 58.295
      input: { prompt: 407.4861, board: 313.4948, test: 506.1116, window: 20 }
    - files: "a0cdd19bd400336f"
      names: [34131259, 140113069, 574478167, 586920703, 921975229, 927075931, 1475777210, 1534611469, 1540283506, 1630065015, 1854612139, 1942108785, 2058956386, 2146796565, 2258909676, 3105793438, 3225022608, 3626800782, 3932746643, 3947722971]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 0.3714
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.1798]
      common: 0
      files_a_reply: 50.5055
      tokens_per_second: 143.4094
      input: { prompt: 568.3101, board: 493.0972, test: 170.6574, window: 20 }
    - files: "a9894876435ec266"
      names: [586920703, 938570035, 1569274931, 1611871908, 1630065015, 1791200462, 1824483911, 1871761284, 2004331865, 2146796565, 2421062559, 2774492698, 2789958547, 2954909973, 3105793438, 3300879151, 3317913682, 3463077590, 3932746643, 3947722971]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 1.9394
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.2621]
      common: 0.2678
      files_a_reply: 36.7849
      tokens_per_second: 54.9541
      input: { prompt: 1498.5811, board: 266.3964, test: 608.1084, window: 20 }
    - files: "a9894876435ec266"
      names: [586920703, 938570035, 1569274931, 1611871908, 1630065015, 1791200462, 1824483911, 1871761284, 2004331865, 2146796565, 2421062559, 2774492698, 2789958547, 2954909973, 3105793438, 3300879151, 3317913682, 3463077590, 3932746643, 3947722971]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 0.5584
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.4988]
      common: 0
      files_a_reply: 36.7849
      tokens_per_second: 89.1206
      input: { prompt: 763.2172, board: 559.0236, test: 371.7371, window: 20 }
    - files: "f1c820b7c1873d96"
      names: [596936, 28759354, 75902611, 148258367, 297314737, 615582124, 1273783725, 2171124238, 2300973292, 2656039184, 2992492961, 3163945110, 3231473875, 3371755308, 3501264424, 3501279695, 3530724226, 3606294100, 3767190712, 4163621864]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 3.0255
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.0784]
      common: 0.2678
      files_a_reply: 12.1724
      tokens_per_second: 65.2491
      input: { prompt: 742.3301, board: 403.4124, test: 563.8171, window: 20 }
    - files: "f1c820b7c1873d96"
      names: [596936, 28759354, 75902611, 148258367, 297314737, 615582124, 1273783725, 2171124238, 2300973292, 2656039184, 2992492961, 3163945110, 3231473875, 3371755308, 3501264424, 3501279695, 3530724226, 3606294100, 3767190712, 4163621864]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 1.4976
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.0392]
      common: 0
      files_a_reply: 12.1724
      tokens_per_second: 187.835
      input: { prompt: 720.0245, board: 480.8463, test: 1426.7503, window: 20 }
    - files: "fd9aa25e143fe0dc"
      names: [596936, 28759354, 148258367, 615582124, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 2656039184, 3029517807, 3144294762, 3163945110, 3371755308, 3501264424, 3606294100, 3996001885, 4163621864]
      dealt: false
      idle_s: 3.232
      base_s: 1.8853
      per_file_s: 2.4688
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.1853]
      common: 0.2678
      files_a_reply: 34.9091
      tokens_per_second: 41.7857
      input: { prompt: 1070.1959, board: 424.1755, test: 519.2943, window: 20 }
    - files: "fd9aa25e143fe0dc"
      names: [596936, 28759354, 148258367, 615582124, 1221941640, 1273783725, 1509401527, 1662764903, 1778956612, 2171124238, 2492662409, 2656039184, 3029517807, 3144294762, 3163945110, 3371755308, 3501264424, 3606294100, 3996001885, 4163621864]
      dealt: true
      idle_s: 3.232
      base_s: 3.0159
      per_file_s: 1.4249
      longest_s: 26.211
      spread: [0.421, 0.4237, 0.3162]
      common: 0
      files_a_reply: 34.9091
      tokens_per_second: 76.2489
      input: { prompt: 786.1116, board: 786.1116, test: 0, window: 20 }
    styles:
    - { manner: 0, kind: one, runs: 5, tasks_a_call: 1.0309, looks_ahead: 0, idle: 0, tested: 0.5979, test_s: 0.3748, rework: 0.25, spread: 0.1936 }
    - { manner: 1, kind: batch, runs: 4, tasks_a_call: 5.7143, looks_ahead: 0.4109, idle: 0, tested: 1, test_s: 0.3884, rework: 0.15, spread: 0.3187 }
    - { manner: 1, kind: one, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.3899, rework: 0.3, spread: 0 }
    - { manner: 2, kind: batch, runs: 1, tasks_a_call: 2, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.3321, rework: 1.25, spread: 0 }
    - { manner: 2, kind: one, runs: 6, tasks_a_call: 1.3953, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.625, rework: 0.025, spread: 0.1142 }
    - { manner: 3, kind: batch, runs: 3, tasks_a_call: 20, looks_ahead: 1, idle: 0.25, tested: 1, test_s: 0.861, rework: 0, spread: 0.1573 }
    - { manner: 3, kind: one, runs: 2, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.4569, rework: 0.025, spread: 0.0148 }
    - { manner: 4, kind: batch, runs: 2, tasks_a_call: 5, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.8435, rework: 0.025, spread: 0.0355 }
    - { manner: 4, kind: one, runs: 13, tasks_a_call: 1.0788, looks_ahead: 0, idle: 0.0038, tested: 1, test_s: 0.5734, rework: 0.4324, spread: 0.1357 }
    - { manner: 5, kind: batch, runs: 13, tasks_a_call: 17.3333, looks_ahead: 0.9901, idle: 0, tested: 1, test_s: 2.0971, rework: 0, spread: 0.1073 }
    - { manner: 5, kind: one, runs: 2, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.6233, rework: 0.075, spread: 0.0878 }
    - { manner: 6, kind: batch, runs: 3, tasks_a_call: 4.2857, looks_ahead: 0.3333, idle: 0, tested: 1, test_s: 0.4964, rework: 0.0833, spread: 0.3094 }
    - { manner: 6, kind: one, runs: 2, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.4462, rework: 0, spread: 0.1125 }
    - { manner: 7, kind: batch, runs: 5, tasks_a_call: 14.2857, looks_ahead: 0.8, idle: 0, tested: 1, test_s: 0.3266, rework: 0, spread: 0.0858 }
    - { manner: 8, kind: one, runs: 5, tasks_a_call: 1.1905, looks_ahead: 0.1042, idle: 0.0102, tested: 0.9655, test_s: 0.4048, rework: 1.23, spread: 0.2034 }
    - { manner: 9, kind: batch, runs: 4, tasks_a_call: 20, looks_ahead: 1, idle: 0.2, tested: 1, test_s: 0.5628, rework: 0, spread: 0.1446 }
    - { manner: 9, kind: one, runs: 1, tasks_a_call: 1, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.4214, rework: 0.05, spread: 0 }
    - { manner: 10, kind: batch, runs: 1, tasks_a_call: 4, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.437, rework: 0.6, spread: 0 }
    - { manner: 10, kind: one, runs: 4, tasks_a_call: 1.0526, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.6231, rework: 0.075, spread: 0.0506 }
    - { manner: 11, kind: batch, runs: 5, tasks_a_call: 10, looks_ahead: 1, idle: 0, tested: 1, test_s: 0.5678, rework: 0, spread: 0.063 }
    - { manner: 12, kind: one, runs: 5, tasks_a_call: 1.1364, looks_ahead: 0, idle: 0.0111, tested: 0.9888, test_s: 0.5664, rework: 0.15, spread: 0.1751 }
    - { manner: 13, kind: batch, runs: 3, tasks_a_call: 8.5714, looks_ahead: 0.5909, idle: 0.125, tested: 0.7143, test_s: 0.5714, rework: 0.1167, spread: 0.3484 }
    - { manner: 13, kind: one, runs: 2, tasks_a_call: 1.1111, looks_ahead: 0, idle: 0, tested: 1, test_s: 0.5991, rework: 0.4054, spread: 0.2815 }
