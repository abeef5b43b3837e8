//! Review panels whose members err together.

use crate::oracles::voting::majority_beta;
use crate::support::binary::brooks;

#[test]
fn share_of_errors_caught_by_a_correlated_panel_matches_the_beta_binomial() {
    // Every output is wrong and goes to a person once rejected, so `person_tasks` counts the catches.
    let scenario = b"workload: { amdahl: { tasks: 500, parallel_fraction: 1 } }\ndiagnosis: { runs: 0 }\n\
        team: { agents: 6, profile: { latency: 10s, error_rate: 1, detection: 0 } }\n\
        escalation: { after: 1, person: 1s }\nverification: { by: panel, members: 5, recall: 0.7, false_positives: 0 }";
    let sweep =
        brooks("sweep - -r 8 --axis verification.correlation=0,0.3,1 --format json").stdin(scenario).run().json();
    for (row, expected) in [0.83692, majority_beta(0.7, 0.3, 5), 0.7].into_iter().enumerate() {
        let caught = sweep["rows"][row]["person_tasks.mean"].as_f64().expect("a mean") / 500.0;
        assert!((caught - expected).abs() < 0.02, "{caught} instead of {expected}");
    }
}
