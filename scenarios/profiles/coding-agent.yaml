name: coding-agent
about: A coding agent such as Claude Code. A task is a loop of calls and tools in a growing, cached context.
origin: Public Claude Code logs; see docs/coding-agents.md.
tool_loop:
  calls: "lognormal(median=30, sigma=0.8)"
  call_time: 1.7s
  tokens_per_second: 118
  output: 430
  tool_time: 2.5s
  context: 33000
  growth: 1100
