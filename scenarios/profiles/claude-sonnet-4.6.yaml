name: "claude-sonnet-4.6"
about: "anthropic_claude-sonnet-4-6 as it worked in teams of 1 to 5: learned from 328 recorded runs with 14463 calls"
origin: >-
  Recorded runs of "Language Model Teams as Distributed Systems" (arXiv 2603.12229),
  github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski.
  Counted by brooks calibrate --method parametric --agents 1..5. scripts/tune_profiles.py then tuned these
  values to the findings of the same runs, so they are not measurements:
  test_fails, fixes, fix_share, fix_only, unfinished, orphan, confusion, recall, batch_assigned, widens, ahead,
  helpers, cap_s, idle_s, base_s, per_file_s, sigma_small, sigma_large, sigma_size.
# Latency of a lead; all other agents follow behaviour.
latency: 8.558 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 5]
  corpus: "e406bfba96e7cbb4"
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
      test_fails: 0.964 # tuned; counted 0.673
      fixes: 0.896 # tuned; counted 0.743
      fix_share: 0.365 # tuned; counted 0.216
      fix_only: 0.629 # tuned; counted 0.684
      unfinished: 0.212 # tuned; counted 0.186
      orphan: 0.02 # tuned; counted 0.146
      confusion: 0.441 # tuned; counted 0.214
      recall: 0.014 # tuned; counted 0.04
      micro: 0
      batch_assigned: 0.994 # tuned; counted 0.927
      batch_claiming: 0.998
      widens: 0.426 # tuned; counted 0.25
      ahead: 0.978 # tuned; counted 0.974
      helpers: 0.693 # tuned; counted 0.154
      cap_s: 44.87 # tuned; counted 44.593
      idle_s: 3.23 # tuned; counted 2.578
      base_s: 4.035 # tuned; counted 8.558
      per_file_s: 1.687 # tuned; counted 1.342
      sigma_small: 0.547 # tuned; counted 0.543
      sigma_large: 0.14 # tuned; counted 0.38
      sigma_size: 0.527 # tuned; counted 0.756
      tokens_per_second: 78.095
      input: { prompt: 645, board: 493, test: 548, window: 20 }
  # Digests of the runs, which brooks validate leaves out.
  seen: ["00d6996f956f9b02", "00df5cbee472844b", "033e4f1a580bbf73", "03857d56f4034080", "0392f26e897d4d18", "03e313807308b937", "0477a76cb7656b5d", "04b5f4d24f0fd95b", "04fb7ae6851db614", "059033c8b8bbedfd", "094c9f0561c3ce73", "098d49adec42e314", "0a4c618bd484c492", "0a5d5ca9e9e238d4", "0b57ccd8bf028101", "0bbeed8e9d0fd3c0", "0c5be3cddbc3afd9", "0c9b9a6b6150914b", "0e2e30fe332b3a6c", "0e4409616d793233", "0e4d470c0fcc6332", "0e87cce533a66853", "0f3f2baeebd15159", "0f7b1e5648a4ec24", "106a9389c3de719e", "10b574d7e3794bab", "11882b4f8826f766", "119056931de5748a", "123b1d71bc1233b5", "12ab843d7de80c55", "12f48040ea882433", "1506c6cd24233ac2", "150916af5f52df8e", "156ae1165c204dcd", "163596ff4509f718", "16466902a7e8d492", "16764f85fe2d1f8e", "1746668b2a33f520", "178df0116155502a", "17a9bfc51ad006d0", "17c6444c29fb1d33", "1845b35d8725191a", "19342b292b1993da", "1a9423a4fd036adc", "1c0de14f7f327297", "1df4ca2c47695f14", "1e593c6c77d9ff3c", "1ebcfe39309ccbdb", "1ef3b18d44c7d7d9", "209c691420d81fa0", "223263d09876b95f", "2388a14d9da3e9e7", "23b2a289ed86e5a9", "258dfb953ac05bed", "26919e57da0aafda", "26f669c2ca3eff33", "28215ab7366f1331", "2824394dd8402583", "298c65c20da3b8bd", "2aacbcc58c20cd96", "2cdf1724eeea06dd", "2ce753b00468962f", "2d232784ed975f3f", "2d82dccb9790571e", "2e570acc28d7f116", "2e7869f91fadc5e0", "314426f66f542e21", "31c91bf506e1ae90", "339a39eea14164a7", "350c76d2706d2c45", "358e7a99f49cfd8c", "35d900afef6bee77", "360aae17fc1f7861", "3625781e10d0e17b", "367a05f7c9945792", "36a122a9806f6438", "3769f510f49a3a56", "38a7c9f3e0b8fd20", "39c9de7c34fc8768", "3a1c79e5f8eec500", "3a842029aa7bd03a", "3b5643173896340d", "3bc518e5c73fe363", "3bcf537660dfdf3d", "3c8c5133270fa8f4", "3cefb8c44bf079b4", "3edd37abc0afb3ac", "3f0882b5b3915dfd", "3f37ea1cf2b6ed33", "3f47166c11909e85", "405cfba378e61d3e", "4060cf5df112a453", "40881b56f4608ded", "419b0a5c756639e0", "419b58f869050881", "4386ed1715d6aca4", "44aa4f44a8bdf462", "44b00851facf9a28", "44cddea4513af758", "450e10e3908e1504", "46319d89ca6c449c", "471387c759b4123d", "4813fa54ff5e550d", "49a8e4941bfb46c5", "4c7b4c7aa28978f0", "4f4ef53dc2db0da4", "4f716660ec714b3e", "50af21d3ea2899a9", "50e92148a46aa9f4", "51adb23527ab580c", "53f5fc08b3fcc4b0", "53fc7ba499f920f8", "53fda7ba9a557992", "547f0f85d7713667", "54f063238456666a", "5509d9eff3fb484b", "551eeafb27e8779a", "562500646546fbbb", "566568271d5796f0", "58b2ed9800321f1a", "5a10cb9087d8640a", "5a7296d80f506b54", "5aafde1d0f3943b7", "5ac8556eabcf4888", "5b6bdb2503f110d4", "5cc5a125e6112a93", "5e4796f956dc30a6", "5e64870be870ea13", "5e80ac2fe8d372bd", "5ea902aa4e684f01", "5ec6c3036692637e", "5f2c6259674f294f", "604c687b798ae68d", "606094c200ae6c85", "60b796c87c8c3428", "610cd39f893ece4c", "625aabe4c189dc7d", "6266d9b7e19b3f41", "63271e0b4bb5fa80", "639efeffb6e9fa5c", "6499b99114f663e5", "649b4ee0e259af88", "65564ee5177348ab", "659b707ed41b94ef", "65e794e94873b07b", "66a548622fbc286b", "66ccd5d9a133428c", "67435c6674b61e31", "67b5021e185beaf9", "6899c651cc899cff", "6909cd8690003cbf", "6998f5b241f85c5d", "69d8eb03477e5424", "69de58adf8535d3a", "69f2543c851f1f3e", "6b1433f28b13507b", "6b3e5108b2456e52", "6b8cb596d638ddcf", "6ccc034d82802f4f", "6dd214a78dddd7fe", "6de30d0541c40cc7", "6f4b0d264fb71ee3", "72cb232fc731a504", "733b9505593a5ba8", "75deda82aa871c6f", "764151bd80acf2b7", "76f1c1b319a43f3d", "78a92f0082b54c34", "78dcaef609d61466", "798ce52e312bc2db", "79baf6bb5810c0ab", "79be92600e7bbae6", "79e75200eefffc5e", "7b22ee4d5a6939ba", "7c5f82210c5c4fd4", "7c6d3324968c5626", "7cdb4682f5218523", "7fa368445a0796f3", "80700b765af7820b", "8098056db06d45af", "80b0b58361954240", "81cdb980a7a26717", "834e79ac2156f4a3", "854b77f3fabed17a", "869782f740a9765a", "86e114adeedfe456", "876a4131a6b0be30", "87b52aa76f313ab8", "8c4e0e3b84e4ae93", "8ea9e558f66fdbc5", "8f095e4af75216aa", "90f53d03050468f8", "91b2995a5c9cb81c", "91c645717346c892", "92216c91d8d7760e", "9230de612be9c3b0", "928c0d64579f7a14", "928e99edd9ddb930", "92facb32bcbf5ac0", "93218c42f1e26252", "9607921b0fe44af2", "97532a7876d67896", "98aea6bf10b9a99d", "990987cc36f1ff3f", "9abd2dcc8c689414", "9af3ad150e559210", "9c647eda06174e9d", "9c69be20f359670d", "9d8f73a50ea24225", "9f0fb3ec4a7df268", "9f8893f6daae1a99", "a022dccfbf39d18d", "a3ab0619351f4500", "a4a745bd8d5bad9f", "a5562e47e689f537", "a6b00c5a3d145142", "a7c321b3670e175d", "a7ec470046fcfb7c", "a87aba8679c7b12f", "a8c1a09bb26ca913", "aa2962bd524c9362", "aa8a7683c8926eff", "aacbfea90b5d958e", "ac13833660a8f478", "ac345265113b87ed", "acf4f1ebd21b4119", "ae0fb56e997b9805", "af2a0edc1a8f7e00", "af7f9edeae89d9c0", "afbd8d1ed9c81999", "b10dd0a0579441d2", "b11f0cb3658cc06b", "b293e0a38ffddecc", "b2e142fcd9b72e9b", "b46ec47064aa6b6d", "b4e4f1c1812af093", "b5ac4031bc84796b", "b8760d674f4eb734", "ba509013ac617577", "ba6400e3eaaf7b19", "ba95d807f1d291f4", "bee939d358c35b44", "c491e748de3fd624", "c4e601ab2a5a8344", "c56fbe90702f83f2", "c594850d6fe5e525", "c5f12ff7542779b2", "c88a77c707f9f25c", "c891d8462c9e687a", "c8c152209031eb06", "c98287280ec268d1", "c9acb6cf7785c5ff", "ca7e497c7ac59c5f", "cbd26e0c6c9cfa0b", "cc1d1bca5c6e2e9d", "cc367f3b3a869a3b", "cdaa6ff61e32ea02", "cdebda4c257b4dd4", "cdf146d94ca79519", "cf2093cabacf2a13", "cf466daf1ec6657e", "d37fd618c8874456", "d44599a1cbea7fe4", "d586bb6660c3f53b", "d6f65f2801357626", "d8aa04395fa0d0dc", "d97443e2ea317d49", "da461f025d57e2b6", "da97cba7db91a84b", "db5a51d595fc57b3", "db781489a17023ad", "dc92a6f3cdfa7754", "dcafe524fbd115b3", "dd2084e3951070c6", "dee0d45323a6ecd0", "df2055f155f9fd6f", "df551d09007f06c7", "dfb8902f53048c83", "e05fddd477566426", "e1ae25cd7547e9e3", "e1e0ca3806c14825", "e20630be2ef9fb32", "e25cd37dc85817d7", "e2659d5c472ef7ef", "e281be358f034997", "e284e5fed7ebb492", "e2f5257bf6b2458e", "e34732c0617ed49b", "e3fc4c92808dfa01", "e49aba4ab8c32b75", "e4df83cc2899c77e", "e565300919504cc6", "e7e4800332224617", "e7e88514a5b6f427", "e88579bc2266c81c", "e9bf2fc22f5132c8", "ea2301762429df65", "ea52de892c5fa0a6", "eabf0214a8c36600", "eb8501f2165621c1", "ec5ed92873cde720", "ecabd8bf0e8acb91", "ed2cc5343325618c", "ed2dc306e37c4a1b", "ee3bdbd462bbb98a", "ee767a8c152c86c3", "ee9dac5fa3126957", "ef8f0378099bd5f9", "efa89fa64e1cd00b", "f0da5246349e65ef", "f33d4d7b1916f69c", "f3b37b52471db484", "f489233ed70ba684", "f678f305f3da1dc4", "f73fdc9e2b98f1ba", "f7f7c4fc68efb25c", "f93b81ab588602da", "facb68fea8a3e716", "fae818b984262eaf", "fb0cf8498eea10fa", "fb69f00b7792b594", "fd70394d92bef9c4", "fdbb28c4c3beda7f", "fe14aa37ace83bf3", "fe80580433f7192a", "fea604d53a755bea", "ff2673800efabb64", "ffbcfd36a66aaf2d"]
