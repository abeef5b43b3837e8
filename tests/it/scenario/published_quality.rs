//! Presets of published figures in scenarios/published/: quality and agreement. Each file names source, kind and tolerance.

use std::path::Path;

use brooks::internal::record::Metrics;
use brooks::internal::scenario::library::no_files;
use brooks::internal::scenario::{Node, ScenarioFile};

use crate::oracles::error_propagation::share_right;
use crate::oracles::voting::{TwoDifficulties, majority_beta, majority_common_cause, majority_copying};
use crate::simulation::quality::{assert_is, mean};
use crate::support::worlds::is_slow;

/// Reads a preset, and checks its heading.
fn preset(name: &str) -> ScenarioFile {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/published").join(format!("{name}.yaml"));
    let text = std::fs::read_to_string(&path).expect("the preset");
    for (line, heading) in text.lines().zip(["# Source:", "# Given:", "# Assumed:", "# Kind:", "# Tolerance:"]) {
        assert!(line.starts_with(heading), "{name}: {line}");
    }
    ScenarioFile::parse(name, text.as_bytes(), &no_files()).unwrap_or_else(|problems| panic!("{problems}"))
}

/// Mean and standard error of a figure at the values of the only axis.
fn curve(name: &str, runs: u64, of: fn(&Metrics) -> f64) -> Vec<(f64, f64)> {
    let file = preset(name);
    let axis = &file.axes()[0];
    let at = |value: &Node| file.at(&[(&axis.path, value)]).unwrap_or_else(|problems| panic!("{problems}"));
    let values = axis.values.iter().take(if is_slow() { usize::MAX } else { 5 });
    values.map(|value| mean(&at(value), runs, of)).collect()
}

fn all_right(metrics: &Metrics) -> f64 {
    f64::from(u8::from(metrics.quality >= 1.0))
}

#[test]
fn chen_preset_vote_accuracy_matches_majority_formula() {
    let tasks = TwoDifficulties { easy: 0.6, p_easy: 0.85, p_hard: 0.4 };
    let found = curve("chen-votes", if is_slow() { 5_000 } else { 50 }, |metrics| metrics.quality);
    for (calls, found) in [1, 3, 5, 9, 15, 25, 51, 101].into_iter().zip(found) {
        assert_is(&format!("{calls} calls"), found, tasks.majority(calls));
    }
}

#[test]
fn correlated_voters_match_closed_forms() {
    let found = curve("correlated-voters", if is_slow() { 2_000 } else { 60 }, |metrics| metrics.quality);
    for (found, of) in found.into_iter().zip([majority_common_cause, majority_beta, majority_copying]) {
        assert_is("nine voters", found, of(0.7, 0.391, 9));
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn error_propagation_matches_closed_form() {
    let found = curve("error-propagation", if is_slow() { 100_000 } else { 7_000 }, |metrics| metrics.quality);
    for (propagation, found) in [0.0, 0.25, 0.5, 0.75, 1.0].into_iter().zip(found) {
        assert_is(&format!("propagation {propagation}"), found, share_right(0.3, propagation, 20));
    }
}

#[test]
fn cooperbench_success_matches_published_rates() {
    let found = curve("cooperbench", if is_slow() { 100_000 } else { 12_000 }, all_right);
    for ((found, published), agents) in found.into_iter().zip([0.686, 0.465, 0.300]).zip(2..) {
        // All parts work, and all pairs fit.
        let model = 0.885_f64.powi(agents) * 0.875_f64.powi(agents * (agents - 1) / 2);
        assert_is(&format!("{agents} agents"), found, model);
        assert!((found.0 - published).abs() < 0.07, "{agents} agents: {found:?}, published {published}");
    }
}
