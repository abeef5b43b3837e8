# Source:    recurrence r(i) = (1 - e) (1 - p + p r(i - 1)) for a chain; see docs/model/quality.md.
# Given:     a chain of 20 tasks, and 30 % errors that nobody notices.
# Assumed:   a wrong output spreads to the next task with the same probability everywhere.
# Kind:      exact: no free parameter.
# Tolerance: three standard errors.
# Published: the closed form: .70 right outputs without propagation, .117 with propagation 1.
# Reached:   the closed form.
# Test:      error_propagation_matches_closed_form in tests/it/scenario/published_quality.rs.
name: error-propagation
question: what becomes of a chain of tasks if errors spread?
about: >
  A chain of 20 tasks. 30 % of the attempts are wrong, and nobody notices. A wrong output makes the next task wrong with
  the probability of the axis.
workload: { chain: { tasks: 20 } }
team: { agents: 1, profile: { latency: 10s, error_rate: 0.3, detection: 0 } }
propagation: 0
sweep: { propagation: [0, 0.25, 0.5, 0.75, 1] }
replications: 1000
