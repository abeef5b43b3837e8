# Source:    R. D. Blumofe, C. E. Leiserson, "Scheduling Multithreaded Computations by Work Stealing", Journal of the ACM 46(5), 1999.
# Given:     agents without work take tasks from the one that has most.
# Assumed:   32 tasks, dealt in turn to 4 agents, so that one of them gets all long ones.
# Kind:      ordering.
# Tolerance: work stealing lowers the gap between the last agent and the mean one.
# Published: the ordering.
# Reached:   gap 60 s with stealing and 720 s without; time 540 s and 1200 s.
# Test:      work_stealing_repairs_unbalanced_assignment in tests/it/scenario/published_teams.rs.
name: work-stealing
question: does it help to take work from others if the tasks are dealt badly?
about: >
  Every fourth task takes five times as long, and tasks are dealt in turn to four agents.
workload:
  tasks:
    - { id: task-00, size: 500 tokens }
    - { id: task-01, size: 100 tokens }
    - { id: task-02, size: 100 tokens }
    - { id: task-03, size: 100 tokens }
    - { id: task-04, size: 500 tokens }
    - { id: task-05, size: 100 tokens }
    - { id: task-06, size: 100 tokens }
    - { id: task-07, size: 100 tokens }
    - { id: task-08, size: 500 tokens }
    - { id: task-09, size: 100 tokens }
    - { id: task-10, size: 100 tokens }
    - { id: task-11, size: 100 tokens }
    - { id: task-12, size: 500 tokens }
    - { id: task-13, size: 100 tokens }
    - { id: task-14, size: 100 tokens }
    - { id: task-15, size: 100 tokens }
    - { id: task-16, size: 500 tokens }
    - { id: task-17, size: 100 tokens }
    - { id: task-18, size: 100 tokens }
    - { id: task-19, size: 100 tokens }
    - { id: task-20, size: 500 tokens }
    - { id: task-21, size: 100 tokens }
    - { id: task-22, size: 100 tokens }
    - { id: task-23, size: 100 tokens }
    - { id: task-24, size: 500 tokens }
    - { id: task-25, size: 100 tokens }
    - { id: task-26, size: 100 tokens }
    - { id: task-27, size: 100 tokens }
    - { id: task-28, size: 500 tokens }
    - { id: task-29, size: 100 tokens }
    - { id: task-30, size: 100 tokens }
    - { id: task-31, size: 100 tokens }
team: { agents: 4, profile: { latency: 60s } }
architecture: { work_stealing: { deal: round_robin } }
sweep: { architecture: [{ preassigned: { deal: round_robin } }, { work_stealing: { deal: round_robin } }] }
replications: 1
