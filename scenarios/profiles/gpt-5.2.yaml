name: "gpt-5.2"
about: "openai_gpt-5.2 as it worked in teams of 1 to 5: learned from 337 recorded runs with 30423 calls"
origin: >-
  Recorded runs of "Language Model Teams as Distributed Systems" (arXiv 2603.12229),
  github.com/emieczkowski/distributed-llm-teams, MIT License, Copyright (c) 2026 Elizabeth Mieczkowski.
  Counted by brooks calibrate --method parametric --agents 1..5. scripts/tune_profiles.py then tuned these
  values to the findings of the same runs, so they are not measurements:
  test_fails, fixes, fix_share, fix_only, unfinished, orphan, confusion, recall, micro, batch_assigned, batch_claiming, widens, ahead,
  helpers, cap_s, idle_s, base_s, per_file_s, sigma_small, sigma_large, sigma_size.
# Latency of a lead; all other agents follow behaviour.
latency: 1.975 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: parametric
  sizes: [1, 5]
  corpus: "901517b13165cbf4"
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
      test_fails: 0.971 # tuned; counted 0.892
      fixes: 0.771 # tuned; counted 0.332
      fix_share: 0.12 # tuned; counted 0.16
      fix_only: 0.646 # tuned; counted 0.677
      unfinished: 0.324 # tuned; counted 0.204
      orphan: 0.23 # tuned; counted 0.079
      confusion: 0.282 # tuned; counted 0.293
      recall: 0.016 # tuned; counted 0.026
      micro: 0.156 # tuned; counted 0.392
      batch_assigned: 0.699 # tuned; counted 0.692
      batch_claiming: 0.148 # tuned; counted 0.429
      widens: 0.04 # tuned; counted 0.126
      ahead: 0.51 # tuned; counted 0.794
      helpers: 0.211 # tuned; counted 0.125
      cap_s: 48.936 # tuned; counted 47.017
      idle_s: 1.86 # tuned; counted 1.799
      base_s: 2.186 # tuned; counted 1.975
      per_file_s: 2.639 # tuned; counted 2.466
      sigma_small: 0.71 # tuned; counted 0.51
      sigma_large: 0.457 # tuned; counted 0.419
      sigma_size: 0.41 # tuned; counted 0.372
      tokens_per_second: 58.465
      input: { prompt: 891, board: 262, test: 599, window: 20 }
  # Digests of the runs, which brooks validate leaves out.
  seen: ["014bb0a8fb8fc35e", "018f74737c38c758", "01c18d888808e1ab", "026ba3a55abfa562", "02ad5752a6ea9a02", "04222aeaa8eb00f1", "05f2252ef1b76d9b", "06e8f41dfb463e31", "087c2ce3ac240f2e", "08cbc7f0db6c8eec", "08cd22fc783392c1", "0a2aabc12f5e01f4", "0bc8cf4f700f1dc1", "0c1eb75c015527c4", "0ca086dd4fb5a81d", "0cac0f63558c4b69", "0cda126b25415af4", "0d33ba8e06c743f9", "0d5989703be284b5", "0df5d113c2fbcf81", "0ea29e449cd7bcc6", "0f81c83d3604edaf", "0f9707b5cfe93e2f", "1057e5e6858ce17a", "10b1550fb1b203a5", "10d234921696298b", "10e4f4b60968cc51", "127fed105bbb02ba", "130500e50f06abff", "13e5203dbb77acfe", "14a00ec59367bc25", "157fa245be3bfaad", "188b5385d0ca2366", "1a6efbcc5bebf5f9", "1cd7c24f105ae24d", "1ce9c56dcb52ec9e", "1dcc2fdb2ddad27a", "1edf23ac6a218ed1", "1ffd56abb1c221f3", "22596b8e3a339308", "22d181ab6bfa8968", "2316bbab1397a02d", "2460f4006a35c401", "24cda83792305042", "25cb67150eddaed0", "262e7cf937e9e288", "27df414fa4d12c68", "28a90d988de5dcda", "28fb6f40b74e504a", "293ad005dfcb25e8", "2a2c9d28558b8112", "2a5e09efccd84e17", "2ad4274c366cbcb2", "2b0dbcedf7e563a6", "2b92f8a51ee2b124", "2c0ea62ca02f9a0c", "2c7d616087be5a9c", "2d72592470ebfb53", "2d92153bd7a122a7", "2daac36e1cb37ff2", "2f675430ecad9fc7", "30029e25647f7a6c", "3003730fe745b041", "302cc831ae38b6f4", "3149c95a0e7666f5", "32eac52f34665f7a", "33b84f52ac40bc93", "346933c5ca0e49a9", "359f4b55f295f919", "366648489f602510", "366fd495f4414d04", "36a2d3f93eba7e51", "36c24227d0c49e33", "38f19e3e1c53897d", "38f4c2d0655cbaac", "390f069e0f678ac8", "39128984b7f2fcaa", "392e1e29cce28172", "3a6926d67496ad91", "3b6d122404030c6c", "3cd58efa84a07d65", "3ed67bfd62823223", "4020d143f5ae9524", "418adf510cd57610", "41a92083cde594ea", "42de11ec8f2a90b0", "4344a26bd194d8c6", "456e462d05ae97d5", "45b4e172dab4f34b", "45b74511da4e2633", "46f999e1cd189a7b", "47ee90b53670a9b6", "48191e797ceca9d4", "491952b3b7ee2144", "492141d35a33ff18", "4947794699e096b4", "495563d149f6e1b6", "49a1e3579888257b", "49b4eab91012b17a", "4a097f6244eed1e0", "4b946dd811dad265", "4c3d9fc1242aa159", "4c7d1882e8be49cb", "4c92ac6a3cd56dae", "4c9cd5d2bcbb4cfe", "4e14c98f28405e00", "4ebc97e300093165", "4eefaf5da79bf452", "54ad308608cd2ab6", "54ce3807ea6a4812", "55c2a404448a1bb4", "5674b8fd78eb1ef1", "579d43d3d8868af0", "589851afd6c54a31", "5a03eee31fd01292", "5ab02b52c503dfd0", "5acd1b27da52bddb", "5c52c1fc248fea8d", "5c61d2bf5ce1149e", "5cd28ad8a625a1d1", "5d3c05009a6d9ce7", "5d409aed53f73c05", "5d7cb0b83ec012ba", "5d7f683e5a2ed937", "5da2b98eee73a464", "5e26d6f9f032598b", "5ebab921db2a8e18", "5fa97fd53b3a2419", "6031834dff242b29", "608a87360c0a5e06", "60eb76b89605042b", "628cfe527935624c", "63afc89469803222", "6465467f8e1d2969", "65010d1980edd35e", "652a54e348f41db0", "668082f46953c3ca", "679d9d6b0b9adccf", "685fdab9bad80d88", "68c350cd54495020", "68d9c3c42ecf1193", "698e8d94352f5198", "6a3e0e572d238e7b", "6a83adf07d331c3a", "6aadd79fcc211e89", "6b5728f85a209c55", "6b999fa7b6d68738", "6cc816c3c1112dea", "6d2e20c498899a73", "6fbba3f01e9b1433", "70d5634c036e1f06", "72d6aa8d9b21b1db", "740e9d7b3b97508c", "75ba1b5f12eeece8", "7a2365beee505177", "7a4fbe9a83e324fb", "7b8b3a74965a67da", "7c9654b978af8be0", "7d6148497f34329b", "7f01232bff805c7a", "7faf2d9b285b317a", "7fc1d422655f0c47", "7fddbf29cf6e89e1", "80bb35424ee3393b", "821b34f92ad96289", "826c338937080cfc", "829724d1a2fe9a9d", "8309ed3d375a678f", "831dfb052ce33808", "84594e72249c93a2", "8551ec761652e03d", "85ee4cb2f03ff1c8", "86cabef2cdcc6156", "86d2be04c4b1bd2b", "877cbcc11699fda2", "87e35e5505457f09", "881843132d26f9da", "881dd3599ef0018b", "889c4ad905f629c4", "88b050645e7317ba", "8936ef619176a85d", "89f9d28254212e5a", "8a0524c2e52a165e", "8a500d4e1364c758", "8b5dda2762b6470e", "8b74955a106dab04", "8c8f733d83a019a4", "9004e6b8d81fa40f", "907fab1de0f40f94", "91337b2865490274", "9144400ca44b029c", "91ccc316202e1bcc", "920ba97b431829a4", "933f70260d8ebb2c", "94878bc084097545", "953f27cf585209ba", "95abf3c4bddfdd25", "95f3ed27dbc53428", "98585f65e8815c42", "9946b439d98f2121", "9991af4d49eb0a19", "9bc21db96f32a0b5", "9c4348ce739381e1", "9c7bb9fd6c73a668", "9c9e9ce947a30ac7", "9d7bbd28cf51a576", "9da394bf010640ad", "9eea994ecf8e4af1", "9ef12850a89d27bc", "9fcefe3d9d290199", "a05d56305651f71b", "a068fed1e165270e", "a0f63ce2e81b6b9a", "a14f3d3575484459", "a17b0f44792b0b5f", "a3905c383ee97781", "a5031062bddeaa47", "a5272fdaf60fcf29", "a6dca80817c79fce", "a74b63381b3fde78", "a7e4d73c95ca8a61", "a80130418f02ecf7", "a82708110d32245f", "aa3572f86290c700", "aa3cd6f2b0034a61", "aa7894702231b82e", "aad79c89d949e278", "aae406ebf19dd750", "ace6ca8fd88ed51d", "acf48e6db61e84ac", "ae174e7310d6d0a7", "af565ae2188a626c", "b0252e565c21b39e", "b2bf1eeaa1f41a46", "b3dface64085f457", "b401bce88a4ab4cf", "b4681887baed2b7a", "b5888640d8774840", "b5a2b3778e06458d", "b5f78c8131e6638b", "b60baa00b365f7dc", "b625c21f0109e3be", "b64b0362da8c25b0", "b78e0eb6f358ed57", "ba611339a6bda992", "baed6027bead1e9f", "bbd30905b50bb944", "bd6a620fc233b19f", "be35812ab7a33a9f", "bf2ef2779a6c6dbb", "c00cdf725d24648f", "c0a65139c3922507", "c1579139b795dcac", "c20ff38dd8866fea", "c381eaab6491ab8b", "c394d049c1db155b", "c3dc63b982c614bf", "c4787c97e5adee91", "c4e35009945dbb3e", "c52103c9226f9b02", "c5a3cea68de3a9ef", "c601c7c1b68f627f", "c621fe9a12d5af8d", "c64a6c12dc10866f", "c6a0d80d164b7330", "c6b02ffe400f0c8b", "c71d587d93a90dc3", "c843397436717609", "c8a2c10d4e1c63b5", "c8b19cd569344709", "c8c97f708fa21930", "c90d7631a643944a", "ccb777e18825553e", "cd8339678fce19d5", "cde5026e5d9e3df9", "d046db94ac8b0f5c", "d188edd8eaf1567a", "d2c9584a0559fd6a", "d393ceec3755a0bc", "d443c6a17f837d29", "d44af47060cc083f", "d4c11500d5e31eef", "d4cf1aab2b61f415", "d4df2437bce0a386", "d5ef989cf2564725", "d626e3c79feff4f1", "d6a5e27537d89be6", "d76b30a42a1edf63", "d79bfb1f34af163a", "d85eee84c545f69a", "d8e13e1bc7484ed1", "d8e8103e500c543a", "d922faa10b5e4ad2", "d925c4f4250077c9", "d987abbb2fca88e1", "d99a757fd28e922e", "da361a75932c392a", "da7828e1b4203d73", "dab8dee73deba859", "dbd7c6227eefaf18", "dc5f0dd8e57a532d", "ddc3c016bafbc586", "dec51f546103df42", "df938725f89c45c4", "dfb96b381f28f6e4", "e118be5ead936aaa", "e140ff8e1bc52883", "e1790b2e73bb99e0", "e299a6b9fd6fa87e", "e356b7369a39152e", "e3c2c2bbbc03bde7", "e4117614187a34c3", "e49545547dfc1c07", "e5d5b3c1006ef177", "e74d90a20076c030", "e834996e9dc914b9", "eab31756f4a08f7a", "eba2671f670f6e05", "ecedc788b65cd6c8", "eee5961fce185b4b", "ef3786cdddc0be1a", "efc089a3b941c98e", "f1757668670571b7", "f38349cca61a3ce4", "f41bc0927ec285a5", "f43da84fa3f2c84e", "f6ef2556bd9469b7", "f6ffa1834e6a23dd", "f7755d6243922660", "f9b5e66ad1817e79", "fb2c3be9a0230e74", "fc660d0257fc7220", "fcdff3cdd71bb29b", "fcea1f450af3baa7", "fd810f6a93165b02", "fecdf96cf06e311a", "fff08e92f48fbb8f"]
