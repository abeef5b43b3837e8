name: "gemini-3-flash"
about: "google_gemini-3-flash-preview as it worked in teams of 1 to 5: learned from 317 recorded runs with 9664 calls"
origin: >-
  Recorded runs of "Language Model Teams as Distributed Systems" (arXiv 2603.12229),
  github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski.
  Counted by brooks calibrate --method parametric --agents 1..5. scripts/tune_profiles.py then tuned these
  values to the findings of the same runs, so they are not measurements:
  test_fails, fixes, fix_share, fix_only, unfinished, confusion, recall, batch_assigned, batch_claiming, widens, ahead,
  cap_s, idle_s, base_s, per_file_s, sigma_small, sigma_large, sigma_size.
# Latency of a lead; all other agents follow behaviour.
latency: 3.779 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 5]
  corpus: "f9d03c5546406633"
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
      test_fails: 0.966 # tuned; counted 0.96
      fixes: 0.195 # tuned; counted 0.126
      fix_share: 0.184 # tuned; counted 0.174
      fix_only: 0.105 # tuned; counted 0.14
      unfinished: 0.054 # tuned; counted 0.097
      orphan: 0
      confusion: 0.208 # tuned; counted 0.116
      recall: 0.046 # tuned; counted 0.152
      micro: 0
      batch_assigned: 0.732 # tuned; counted 0.778
      batch_claiming: 0.066 # tuned; counted 0.02
      widens: 0.01 # tuned; counted 0.019
      ahead: 0.921 # tuned; counted 0.879
      helpers: 0.001
      cap_s: 23.966 # tuned; counted 19.582
      idle_s: 2.43 # tuned; counted 3.617
      base_s: 3.921 # tuned; counted 3.779
      per_file_s: 1.098 # tuned; counted 0.981
      sigma_small: 0.462 # tuned; counted 0.528
      sigma_large: 0.415 # tuned; counted 0.418
      sigma_size: 0.967 # tuned; counted 0.8
      tokens_per_second: 44.544
      input: { prompt: 837, board: 429, test: 440, window: 20 }
  # Digests of the runs, which brooks validate leaves out.
  seen: ["01cf6f7d9118c31c", "02c89b4e32aca10d", "03af245d00437c2f", "044ab64596c94835", "0640f74eda51aec0", "068cd7938a136a3b", "06fd57a0f60ffdbe", "0a3d9911a3c26792", "0a6cb71d1e262fc3", "0a8a32205ea33387", "0b05045ed520ceb0", "0b7530623dbeff12", "0be2917bf286f729", "0c0964ff4ffcc5e5", "0c563040b3d59ef8", "0e398d3fa4d63c1f", "0f4b642f662762ce", "0f6d795280776abf", "10996e6c259ee738", "11157f4d79dd88cc", "11b4a24000c72f4d", "11f2f1d7ce37f663", "12e6e2ee3a15337f", "13adb8a65ba8fa40", "13ff6575f96ffe69", "147ae834fddac025", "1482b6c8a3342cf8", "1511a79a8fc2f0d3", "157149f085fe2cbc", "16fedca0920fbe40", "174b3fd6acc4c513", "17ec1fb6f360a573", "1801bd2efcdeee52", "18b0f88922073fdb", "18caea8c1674aa75", "190e46514e286dd4", "1acbc2ea24e244e4", "1bb2fddbd994472a", "1bc436cb7edad54a", "1bef70e954d654a4", "1c80944b10ef0f77", "1d199ba499bc7cdf", "1e57f0c7ba86cd96", "1e64dca590341cc0", "1eab6fac89af60b0", "20e2c8f26587cc75", "215c044ef4f4d3c2", "229d9ac00fa19f4b", "24eba32611b17a25", "269d95660a944e79", "270d9cb61aafbfbd", "27f04addd8732d83", "2a792592e71bdfd0", "2cc3eac9b3ac527a", "2d44c82c016ddb68", "2e19d7840c4fb81e", "2e7ca6b7740badfa", "304e5ba43190eb7f", "319a36ad02733c88", "32064fb166357ceb", "33a34cf7c4a8605b", "34dbc345bc7d4fd0", "397f1c27f2963290", "39b230f8b2f84c09", "3be5389630330683", "3bef76eed799108d", "3cd1ccebed5d7c93", "3f47738373137f62", "3f67b0f127488957", "408ce6f1ef4d586c", "40c7532a7dfecc2c", "42b6aa837dc493db", "42c986bc4a02ee57", "430f3d0894248f5c", "43352fa470f8ca8d", "439c2078ddfe4079", "43e56d6f4e52c6b1", "446569bc5149fd2c", "44bf6d6791155a0d", "4690fa2295683a97", "46cf2cb00cff7e1b", "472b91300749628b", "495e998a70c87ec2", "4a2d9973711ffebd", "4a322cd771eaf970", "4a6b603cc2ba184d", "4c1acf015a49c6a0", "4c598e87d6e2205e", "4c5e0aa031a027e6", "4cf0598d68926d9e", "4d710f2afacb3f1c", "4dbf748d825ff32b", "4dee47c77c49f35e", "4df9dbd9fbefee03", "4e32ca4c21a93dde", "4f4ef7a0cf90ecbb", "4fa4feee385505d3", "50187a12cd1a3748", "5053e8d3a0e3ff29", "51d157832d882409", "51db85034e60b09d", "5303640da2b59008", "532ca079dd5665c3", "533a23525c1a68ba", "5386379d937e2ed7", "549174510e3abbe5", "5492cbd5402513aa", "55c9730d0b33ae3d", "5662001d730acd77", "5769710e5d668f6d", "579b1cffbfdb4dfc", "58c2ea2132d3db93", "58e349dfe5247ab5", "59d65af33ba3cf4e", "59fd527b5f278792", "5a2a70bda802afa0", "5a9e74959e012e0b", "5ab8de8dc0362f0d", "5b1ce22ccaf1c72c", "5b61406b03cc42de", "5e46bb52fc1d4c22", "5e9e34e35caa7014", "5eb712ae488102e5", "5f2c59aabd9b982f", "5f30830b1350bdec", "5f851c3ce090a179", "61297ff0e2ffcb70", "630768f7332071ed", "63745c04d0a09e55", "63c78870ff0c6611", "646b9751232b0a56", "64bdc2c125cab5c2", "64ccb281adceb59b", "6691e455dfc57676", "673e3368a946d28d", "676aff25be9e2673", "676b50a1c24bb750", "693f7e5d93755308", "6aef690ce8198300", "6b5d6da95effcd79", "6cd2abec0fb01b0c", "6d427aa89a639861", "6e7c2f01ddadf653", "704de2cf7f027cec", "70877654d439feed", "721f55cb2faa7730", "72c3a2be5692e78d", "72c83b81d759c143", "741938b57ebc2583", "755d86d7c04f8dd3", "75ce456510e3d2fb", "75daecd4470edc3e", "762fd52dab34109e", "76cebfccda3d7f2f", "78bd3f6432ed1374", "794c1c27a55c3b85", "797273cb5ca4bd98", "7a4d7f7daad4415c", "7b4b251cfceb1b71", "7d6b1e31afa09bc1", "7dc7c811505d1551", "7df1f45841ac3273", "80db46564bc50219", "81726a17b3181366", "85b043323643f164", "86ee821f53de4c59", "8729a0d092f4a6f2", "87dc9be33583d621", "891de2cacffc1d65", "892195ba82763219", "89da67cfc1f1d4b8", "8ae3939a085ea637", "8b1671b0fc4f0826", "8b20686c5c5ceb54", "8d73951d98ca5f0f", "8e0edc7de3965200", "8e953307c3a2b6f8", "8ea3b27b973c65c9", "9096444553ce6e24", "90a7b2449bd592b4", "90ce170715547ddd", "91de5eb4b6fb13a3", "933bca0f28704102", "934f548d4c83b3b9", "94e12f55a7ba4b9d", "959f65e829aa38f3", "972ba15546cfecbe", "98d497b6ed5adb86", "99054f779befd809", "9b97e728f3ce5026", "9c1af6148d18c281", "9c4f4b8fbe9518ea", "9cd6e08ca1e00deb", "9dadaad72def0878", "9e4a4027e4bc18fc", "9e73e28608d76f3e", "9fdbb364ae817f53", "9ff32b0f1be27289", "a18fcf14665d452d", "a2067768c222bf62", "a29faa95996ad1d2", "a3fa6a1dcc3ab68c", "a41f10913be1ff1a", "a4f021928551dac0", "a527957cf9ee445a", "a54833c6a19b4e47", "a5640b7a8471c317", "a5fde2b4d77420a3", "a61cb66bcbeac1bd", "a7304967307ef940", "a79e031232ead298", "a861010b71cbed8a", "a984a4d9014541db", "a994244b3f7d8011", "aa948264f40dc3ee", "aac07133ce7f72ec", "ac4fbe5f0d6ce773", "ac55ac908c2b471e", "acc4d8a0e5eff912", "ae4b70c995723f30", "ae63fce87f4e7b06", "af0e17847dff5fb2", "afc7d04977b23c51", "b17f2b4e0ada5637", "b1d136c490952048", "b2e5420fc6554e1d", "b4139a0c20158c7b", "b416cf3f21404872", "b4d3afe366f4ee42", "b4d8b595f4f357bd", "b51111e67c2166a0", "b54005029c97aa5b", "b5c639e3d8d32f34", "b5de9bf5cae87154", "b7857f8c6bee89ba", "b809c530db28dda5", "b885ad6982e4787b", "b977cb5345dfedcf", "ba4ab7d4ff35adf1", "badbb29e547d1ba8", "be6609c6f5511285", "bf7bf3ca82a0dd2c", "c01c8558687e0aa1", "c10c8427a43039c0", "c14213123b69149b", "c1b210f7435814d3", "c26c7f1e9013c668", "c4838b18b17bd437", "c53926b717003dc3", "c56b9756c096027a", "c8cc307cf854216d", "c9a03a4eb69b8152", "ca10967028e9454d", "caa5a2d2e306a024", "cd2eb1593cdfe6b6", "ce1e2d46403040b7", "cf1afa2e10e916bf", "d29dcc5536e924ad", "d50ca3a610f7a7c6", "d82deb0e1596aacb", "d834ad9f15cc0f51", "d8f615adf2d20d47", "d901bbcdcbaf87df", "d94c0eb00ac46c28", "d95a08507ac5683f", "db4eabf4c6c4c7c0", "db511c89b6bcad81", "db7600ba722b00fa", "dbca3e4fa1b9fa62", "dc71dd979c469992", "dd1f36152a8b71e5", "defa52f482a9d5a9", "e080c044101d4cb5", "e12d4b154b84651b", "e22e283cee7960ae", "e243aa4e1a5041de", "e249ce20a88c7208", "e42a96635e91d4bc", "e45f33008206b79f", "e47aa1ea5e363dfb", "e50653c378aca06f", "e7095b1479f6dbbf", "e73844f72b68843a", "e74f04e04990ab08", "ea634445b5facbc6", "eae208b64a90629a", "ec4907636a8458ac", "eede75bc5d771bd2", "eedf83caff5f7351", "ef271dfb05e14228", "efa89df464417386", "efc924b28f42a835", "f009b27cddd34009", "f03551252deaa5e8", "f17c558cc4d46abb", "f23b9a0e50987afb", "f25a8d725f5f3957", "f2a5cadc73b90c9d", "f2aab89a9681523c", "f2bb957749cb2a4b", "f49410b882bf220e", "f4ee9fbcb1e8a27c", "f5609a55804f34d2", "f585399760fd2529", "f675f045c516cabe", "f7d0645b2615a989", "f889824b39fde78f", "f9628eea4d00c46e", "f9681570f5845935", "fb61c925a2a1ecba", "fb640a5edf022d98", "fd09890aa308e272", "fd65571a5fb23612", "fe38beb1c81a3dbc", "ff42c7efcadb1611", "ff59fbfb78e0bd5b", "ffe957af897e3db2"]
