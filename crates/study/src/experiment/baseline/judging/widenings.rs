//! Judges a check again under the tolerances of its baseline, to find those that had to be widened for it to pass.

use super::case::Case;
use super::input::compare_recordings;
use super::verdict::Verdict;
use crate::experiment::baseline::requests::{RequestComparison, Tolerances};
use crate::experiment::baseline::run::{RunComparison, RunMetricKind};
use crate::experiment::baseline::{CheckVerdict, Held, MetricOutcome, Overall, RecordedBaseline, Settings};

/// The tolerance of a metric, as recorded and now. `None` is the default.
pub struct Widening {
    pub metric: &'static str,
    pub before: Option<f64>,
    pub now: Option<f64>,
}

/// The changes of tolerances that a result depends on.
#[derive(Default)]
pub struct Widenings {
    /// The results are within these tolerances now, but not within the recorded ones.
    pub needed: Vec<Widening>,
    /// The metrics that are no longer compared, although the results have changed.
    pub removed: Vec<&'static str>,
}

impl Widenings {
    pub(super) fn find(case: &Case, stored: &RecordedBaseline, settings: &Settings, verdict: &Verdict) -> Widenings {
        let recorded = stored.details.contract.iter().flat_map(|terms| &terms.tolerances);
        let recorded: Vec<(&str, f64)> = recorded.map(|(metric, share)| (metric.as_str(), *share)).collect();

        let mut widenings = Widenings::for_curve(case, &recorded, settings, verdict);
        if widenings.needed.is_empty() {
            widenings.needed = needed_by_recordings(case, stored, &recorded, settings);
        }
        widenings
    }

    fn for_curve(case: &Case, recorded: &[(&str, f64)], settings: &Settings, verdict: &Verdict) -> Widenings {
        let points = verdict.judged_points();
        let has_changed_results = points.iter().any(|point| point.verdict != CheckVerdict::Identical);
        let present_metrics = Held::for_scenario(&case.now.file, &settings.tolerances);

        let mut widenings = Widenings::default();
        for Held { metric, tolerance, .. } in Held::with_tolerances(&case.now.file, recorded) {
            let Some(present) = present_metrics.iter().find(|present| present.metric == metric) else {
                widenings.removed.extend(has_changed_results.then_some(metric));
                continue;
            };
            let mut outcomes = points.iter().filter_map(|point| point.metric(metric));
            if present.tolerance > tolerance && outcomes.any(|outcome| needs_more_than(outcome, tolerance)) {
                widenings.needed.push(Widening { metric, before: Some(tolerance), now: Some(present.tolerance) });
            }
        }
        widenings
    }
}

/// Returns the changed tolerances if two recordings pass under them, but not under the `recorded` ones.
fn needed_by_recordings(
    case: &Case,
    stored: &RecordedBaseline,
    recorded: &[(&str, f64)],
    settings: &Settings,
) -> Vec<Widening> {
    if !case.has_new_recording() || !do_recordings_pass(case.steps.as_ref(), case.run.as_ref()) {
        return Vec::new();
    }

    let given = settings.tolerances.iter().map(|(metric, share)| (metric.as_str(), *share));
    let present: Vec<(&str, f64)> = case.now.file.tolerances().chain(given).collect();
    let mut changed = Vec::new();
    let concurrency = case.run.is_some().then_some(RunMetricKind::Concurrency.key());
    for metric in Held::names().chain(concurrency) {
        let before = tolerance_of(metric, recorded);
        let now = tolerance_of(metric, &present);
        if before != now {
            changed.push(Widening { metric, before, now });
        }
    }
    if changed.is_empty() {
        return changed;
    }

    let tolerances = Tolerances(recorded.iter().map(|&(metric, share)| (metric.to_owned(), share)).collect());
    let (steps, run) = compare_recordings(Some(&case.now), [&stored.details, &case.now.details], &tolerances);
    if do_recordings_pass(steps.as_ref(), run.as_ref()) { Vec::new() } else { changed }
}

/// Returns true if a metric passed as equivalent, but would not have passed under `tolerance`.
fn needs_more_than(outcome: &MetricOutcome, tolerance: f64) -> bool {
    outcome.verdict == CheckVerdict::Equivalent
        && outcome.difference.is_some_and(|difference| !difference.is_within(tolerance))
}

fn do_recordings_pass(steps: Option<&RequestComparison>, run: Option<&RunComparison>) -> bool {
    let allows_better = false;
    let of_run = run.map_or(Overall::Pass, |run| run.overall(allows_better));
    match steps {
        Some(steps) => steps.overall() == Overall::Pass && of_run != Overall::Fail,
        None => of_run == Overall::Pass,
    }
}

/// Looks up a metric's tolerance. The last entry wins, so that `--tolerance` overrides the scenario.
fn tolerance_of(metric: &str, tolerances: &[(&str, f64)]) -> Option<f64> {
    tolerances.iter().rfind(|(name, _)| *name == metric).map(|(_, share)| *share)
}
