name: settings
workload:
  tasks:
    - { id: a, time: 4m, writes: [x] }
    - { id: b, calls: 20, writes: [x, y] }
    - { id: c, scale: 0.5, depends_on: [a] }
team: { agents: 3, profile: coding-agent }
architecture: worktrees
teamwork: { dispatch: 30s }
rate_limits: [{ input_tokens_per_minute: 2M, counts_cached: true, when_limited: wait }]
network: { board: quorum, cuts: [{ between: [0, 1], from: 10s, to: 40s }] }
failure: { checkpoint: 1m, checkpoint_cost: 2s, crashes: [{ agent: 1, at: 1m, recovery: 20s }] }
prices: { input: 3, output: 15 }
