//! Spread of errors along a chain of tasks: closed forms, against which the simulator is tested.
//!
//! A task introduces an error with probability e (the argument `error`). If the previous task's output is wrong, the
//! task inherits that error with probability p (the argument `propagation`).
//!
//! Let r(i) be the probability that the output of task i is right. Then r(0) = 1 and
//! r(i) = (1 - e) (1 - p + p r(i - 1)). This recurrence is linear, and its solution is r(i) = f + (1 - f) b^i, with the
//! decay b = (1 - e) p and the fixed point f = (1 - e) (1 - p) / (1 - b).

use brooks::internal::engine::math;

/// Probability that the output of the last of `tasks` tasks in a chain is right.
pub(crate) fn last_is_right(error: f64, propagation: f64, tasks: u32) -> f64 {
    let decay = (1.0 - error) * propagation;
    // A decay of 1 means that no task introduces an error. The formula for the fixed point would then be 0/0.
    let fixed_point = if decay < 1.0 { (1.0 - error) * (1.0 - propagation) / (1.0 - decay) } else { 1.0 };
    fixed_point + (1.0 - fixed_point) * math::pow(decay, f64::from(tasks))
}

/// Expected fraction of right outputs in a chain of `tasks` tasks; 0 for an empty chain.
pub(crate) fn share_right(error: f64, propagation: f64, tasks: u32) -> f64 {
    let expected_right_outputs: f64 = (1..=tasks).map(|length| last_is_right(error, propagation, length)).sum();
    expected_right_outputs / f64::from(tasks.max(1))
}

/// Probability that an output is still wrong after verification.
///
/// Each attempt is wrong with probability `error`. The verifier rejects a wrong output with probability `recall`, and a
/// right output with probability `false_positives`. A rejected task is redone until it is accepted.
pub(crate) fn left_by_verification(error: f64, recall: f64, false_positives: f64) -> f64 {
    let accepted_wrong = error * (1.0 - recall);
    let accepted_right = (1.0 - error) * (1.0 - false_positives);
    // The check avoids 0/0 if the verifier accepts nothing.
    if accepted_wrong > 0.0 { accepted_wrong / (accepted_wrong + accepted_right) } else { 0.0 }
}

#[test]
fn formulas_match_worked_examples() {
    assert!((last_is_right(0.05, 1.0, 10) - 0.599).abs() < 0.001);
    assert!((last_is_right(0.05, 0.0, 10) - 0.95).abs() < 1e-12);
    assert!((share_right(0.3, 0.0, 20) - 0.70).abs() < 1e-12);
    assert!((share_right(0.3, 1.0, 20) - 0.1166).abs() < 1e-4);
    // 30 of 100 outputs are wrong; 24 of these are found and done again.
    assert!((left_by_verification(0.3, 0.8, 0.0) - 0.06 / 0.76).abs() < 1e-12);
}
