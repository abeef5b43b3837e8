# This is a job for coding agents. For latency, errors and conflicts, use `brooks new FILE --from job`.
# Edit the tasks, then run `brooks forecast` on this file.
name: tasks

workload:
  time: 5m                  # one agent's mean time on a task that states none
  uncertainty: { job: 0.3, task: 0.3 }      # how far a whole job, and each task, may be off that mean
  pace: coding-agent        # the profile for which times are stated; a slower one takes longer
  tasks:                    # or `file: tasks.md` to read a plan
    - { id: schema, writes: [db/schema.sql] }
    - { id: api, depends_on: [schema], time: 20m, writes: [src/api.ts, src/routes.ts] }
    - { id: ui, depends_on: [schema], time: 15m, writes: [src/page.tsx, src/routes.ts] }
    - { id: docs, depends_on: [schema], writes: [README.md] }
    - { id: e2e, depends_on: [api, ui], calls: 40 }   # a size in model calls

team:
  agents: 2
  profile: coding-agent     # or the file that `brooks calibrate` learns from your logs
architecture: worktrees     # or solo, peers, subagents, teammates
prices: { model: claude-sonnet-5, cache_lifetime: 1h }

sweep:
  architecture: [worktrees, subagents, teammates]
  agents: 1..5
replications: 200

# More keys, to uncomment; `brooks explain KEY` describes each.
# rate_limits: [{ input_tokens_per_minute: 450k, when_limited: wait }]
# resources: { tests: { capacity: 1, service: 30s } }
# agreement: { of: 3, vote: first_right }   # best of three attempts; needs an error_rate in the profile
# error_correlation: 0.55                   # real models fail on the same tasks
