name: plain
about: half a minute a task, a few seconds to say what others should do; one task a call; nothing goes wrong
origin: round numbers, for examples and for teaching
latency: { task: "lognormal(mean=30s, cv=0.5)", idle: "lognormal(mean=6s, cv=0.5)" }
tokens: { system: 1500, board_per_task: 30, per_message: 60, history_limit: 8000, overhead: 50, cached_share: 0.5 }
