# By hand, under lead_assigned: the lead takes 5 s to give each worker 10 tasks. The unreliable one
# needs 1 / (1 - 0.5) = 2 attempts a task, so the job takes 5 + 10 x 2 x 30 = 605 s instead of 305 s.
name: unreliable
workload: { tasks: 30, size: 500 tokens }   # independent tasks, and the output of each
team:
  members:                    # a member's profile replaces team.profile, so each is complete
    - role: lead              # does no tasks in a team; idle is the time of its other calls
      profile: { latency: { task: 30s, idle: 5s }, tokens: { system: 2000, per_message: 50 } }
    - { name: steady, count: 2, profile: { latency: 30s, tokens: { system: 2000, per_message: 50 } } }
    - name: shaky
      # It notices and redoes every wrong attempt. With detection: 0, they lower the quality instead.
      profile: { latency: 30s, tokens: { system: 2000, per_message: 50 }, error_rate: 0.5, detection: 1 }
prices: { input: 3, output: 15 }            # dollars per million tokens
architecture: lead_assigned
sweep:                        # the lead assigns all tasks up front, or one whenever a worker is free
  architecture: [lead_assigned, lead_dynamic]
