name: "native"
about: "an agent as it worked in teams of 3: learned from 1 recorded run with 16 calls"
origin: "recorded runs in native.steps.jsonl; by brooks 0.12.0: brooks calibrate native.steps.jsonl --agents 3 -o native.yaml; the output limit is not recorded, so no reply counts as truncated; the context window is not recorded, or above 120 messages, so the whole history counts as input"
# Latency of a lead; all other agents follow behaviour.
latency: 15 s
variation: { call: 0.5 }
behaviour:
  version: 3
  way: resampled
  sizes: [3, 3]
  seen: ["f8aa20614c4cdc44"]
  corpus: "22e8f9f1cac1fd6a"
  shared: 0
#   numbers of a call: observed tasks (ready; ready, begun; waiting; waiting, begun; held; held, begun; total; completed,
#   begun), preceding calls without a change; tasks with writes (six classes; completed), files of no task, files; claims
#   (four classes); completions (six classes); flags 1 completes its claims + 2 truncated + 4 tests failed; latency in s,
#   test runs, seconds of tests, output tokens, files of no task that other agents also write (bits)
  models:
  - model: "unknown"
    runs: 1
    completed: 1
    in_rounds: false
    envelope: { agents: [3, 3], tasks: [12, 12], parallel_fraction: [0.6667, 0.6667] }
    fit: { calls: 16, sigma: 0, sigma_left: 0, sigma_runs: 0, lag1: 0 }
    manners:
    - files: "1a92df49807eb514"
      names: [127605808, 344891038, 909468643, 1091884702, 1150694655, 1683799011, 1900427849, 2359666949, 2621220177, 2951508553, 3148550696, 3917333552]
      dealt: false
      idle_s: 15
      base_s: 15
      per_file_s: 15
      longest_s: 0
      spread: [0, 0.3, 0]
      common: 0.35
      tokens_per_second: 3.3333
      input: { prompt: 0, board: 0, test: 0, window: all }
    scripts:
    - shape: "9103d897efaa9a4f"
      manner: 0
      run: 0
      agents: 3
      calls:
      - [1,0,11,0,0,0,12,0,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [1,0,10,0,0,0,12,1,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [1,0,9,0,0,0,12,2,0,1,0,0,0,0,0,0,0,1,1,0,0,0,0,0,0,0,0,0,4,30,1,0,100,0]
      - [9,0,0,0,0,0,12,3,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [6,0,0,0,0,0,12,4,0,1,0,0,0,0,0,0,0,1,1,0,0,0,0,0,0,0,0,0,4,30,1,0,100,0]
      - [3,0,0,0,0,1,12,4,0,0,0,0,0,0,1,0,0,1,0,0,0,0,0,0,0,0,0,1,1,30,0,0,100,0]
      - [1,0,0,0,0,0,12,5,0,1,0,0,0,0,0,0,0,1,1,0,0,0,0,0,0,0,0,0,4,30,1,0,100,0]
    - shape: "9103d897efaa9a4f"
      manner: 0
      run: 0
      agents: 3
      calls:
      - [0,0,9,0,0,0,12,0,0,0,0,0,0,0,0,0,1,1,0,0,0,0,0,0,0,0,0,0,1,30,0,0,100,0]
      - [7,0,0,0,0,0,12,1,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [5,0,0,0,0,0,12,2,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [3,0,0,0,0,0,12,3,0,1,0,0,0,0,0,0,0,1,1,0,0,0,0,0,0,0,0,0,4,30,1,0,100,0]
      - [0,0,0,0,0,1,12,3,0,0,0,0,0,0,1,0,0,1,0,0,0,0,0,0,0,0,0,1,1,30,0,0,100,0]
    - shape: "9103d897efaa9a4f"
      manner: 0
      run: 0
      agents: 3
      calls:
      - [8,0,0,0,0,0,12,0,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [4,0,0,0,0,0,12,1,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [2,0,0,0,0,0,12,2,0,1,0,0,0,0,0,0,0,1,1,0,0,0,1,0,0,0,0,0,1,30,0,0,100,0]
      - [0,0,0,0,0,0,12,3,0,0,0,0,0,0,0,0,1,1,0,0,0,0,0,0,0,0,0,0,1,30,0,0,100,0]
