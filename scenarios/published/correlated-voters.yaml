# Source:    L. Kish, "Survey Sampling", 1965 (effective number of voters); closed forms in docs/model/agreement.md.
# Given:     nine voters with accuracy .7, and a pairwise correlation of their errors of .391: they count for 2.18 voters.
# Assumed:   the origin of the correlation, which the pairwise correlation does not determine.
# Kind:      exact: no free parameter.
# Tolerance: three standard errors.
# Published: the closed forms: .823 with a common cause, .737 with a beta distribution, .717 with copying; .901 without correlation.
# Reached:   the closed forms.
# Test:      correlated_voters_match_closed_forms in tests/it/scenario/published_quality.rs.
name: correlated-voters
question: what are nine answers worth if one model gives them all?
about: >
  50 free tasks with nine answers each. The majority decides. Agents of one profile tend to make the same errors.
workload: { amdahl: { tasks: 50, parallel_fraction: 1 } }
team: { agents: 9, profile: { latency: 10s, error_rate: 0.3, detection: 0 } }
agreement:
  of: 9
  vote: majority
  correlation: { rho: 0.391, by: common_cause }
sweep: { agreement.correlation.by: [common_cause, beta, copying] }
replications: 100
