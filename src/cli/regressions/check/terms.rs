//! Reports changes to the terms of a check, which are its tolerances and assertions (together, its "contract"). Also
//! reports the edits of a scenario that the check does not simulate.
//!
//! A check can pass merely because it demands less than when the baseline was recorded. The result then says so.

use super::as_recorded::add_evaded_assertions;
use super::claims::Claims;
use super::job::CheckJob;
use crate::cli::regressions::baseline_input::compare;
use crate::experiment::baseline::requests::{RequestComparison, Tolerances};
use crate::experiment::baseline::run::{RunComparison, RunMetricKind};
use crate::experiment::baseline::{
    AssertOutcome, CheckVerdict, Held, MetricOutcome, Overall, RecordedBaseline, Settings, TermChange,
};
use crate::report::checks::check::first_few;
use crate::report::checks::metrics::metric_name;
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms as words;
use crate::report::listed;

/// Adds the changed terms to a result. If the check passes only because of such a change, the result's summary line
/// says so. `judge` tests assertions.
pub(super) fn add_changes(
    job: &CheckJob,
    stored: &RecordedBaseline,
    settings: &Settings,
    judge: &dyn Fn(&Claims) -> Vec<AssertOutcome>,
    result: &mut CheckResult,
) {
    let name = result.scenario.clone();
    add_overridden_edits(job, result);

    let changes: Vec<String> = job.term_changes.iter().map(words::change).collect();
    if !changes.is_empty() {
        let note = format!("{name}: the contract changed since the baseline was recorded: {}", changes.join("; "));
        if job.looser_terms().next().is_some() {
            result.annotate(note);
        } else {
            result.notes.push(note);
        }
        result.edits.extend(changes);
    }
    if stored.details.contract.is_none() {
        let reason = words::unknown_terms(stored);
        result.skip("changes to tolerances and assertions", &reason);
        result.annotate(format!("{name}: {reason}"));
    }
    add_unknown_files(job, stored, result);

    // A check that fails anyway has gained nothing from looser terms.
    let strict = false;
    if result.overall(strict) != Overall::Fail {
        if let Some(change) = job.term_changes.iter().find(|change| matches!(change, TermChange::Mapping { .. })) {
            let text = format!("the recordings may not be comparable, because {}", words::change(change));
            // Another mapping can hide failed calls or drop rows, so equal figures prove nothing.
            result.omissions.push((Overall::Inconclusive, text));
            result
                .advice
                .push(format!("if the mapping is right, record the baseline again: {}", job.record_command(None)));
        }
        add_wider_tolerances(job, stored, settings, result);
        add_evaded_assertions(job, stored, judge, result);
    }
}

/// Adds a note if the input reads files, and its baseline is too old to hold their fingerprints.
fn add_unknown_files(job: &CheckJob, stored: &RecordedBaseline, result: &mut CheckResult) {
    let Some(terms) = &job.now.details.contract else { return };
    let names = terms.files.names();
    if !stored.has_file_fingerprints() && !names.is_empty() {
        let note = format!(
            "{}: this baseline of brooks {} has no fingerprint of {}, so an edit there may go unnoticed",
            result.scenario,
            stored.brooks,
            first_few(&names)
        );
        result.notes.push(note);
    }
}

/// Reports the edits of the scenario file that are not compared, because the baseline's command line overrides them.
fn add_overridden_edits(job: &CheckJob, result: &mut CheckResult) {
    let edits = words::overridden_edits(&job.overridden);
    if edits.is_empty() {
        return;
    }

    let reason = format!("overridden by the recorded {}", listed(&job.overridden.options));
    for edit in &edits {
        result.skip(edit, &reason);
        result.edits.push(format!("{edit} ({reason})"));
    }
    result.omissions.push((Overall::Pass, format!("not compared: {} ({reason})", first_few(&edits))));
    result.annotate(format!(
        "{}: {reason}, so not compared with the baseline: {}. To cover such edits, record the scenario as it is written",
        result.scenario,
        first_few(&edits)
    ));
}

/// Judges the results again under the recorded tolerances (or the defaults, if the baseline has none), and reports each
/// tolerance that had to be widened for the check to pass.
fn add_wider_tolerances(job: &CheckJob, stored: &RecordedBaseline, settings: &Settings, result: &mut CheckResult) {
    let terms = stored.details.contract.as_ref();
    let recorded: Vec<(&str, f64)> = match terms {
        Some(terms) => terms.tolerances.iter().map(|(metric, share)| (metric.as_str(), *share)).collect(),
        None => Vec::new(),
    };
    let mut widenings = widenings_needed_by_curve(job, &recorded, settings, result);
    if widenings.is_empty() {
        // The check may have been decided by a step-by-step comparison of two recordings instead.
        widenings = widenings_needed_by_steps(job, stored, &recorded, settings);
    }

    if !widenings.is_empty() {
        let reference = if terms.is_some() { "the recorded one" } else { "the default" };
        let text = format!("this needed a wider tolerance than {reference}: {}", widenings.join(", "));
        result.skip(&format!("the former tolerance ({})", widenings.join(", ")), "the results are not within it");
        // `add_changes` has already annotated a loosened contract for CI, but not a wider `--tolerance`.
        if job.looser_terms().next().is_none() {
            result.annotate(format!("{}: {text}", result.scenario));
        }
        result.omissions.push((Overall::Pass, text));
    }
}

/// Describes each tolerance that the points of the curve pass under, but would not pass under its `recorded` value.
/// A tolerance that has been removed is reported in `result`.
fn widenings_needed_by_curve(
    job: &CheckJob,
    recorded: &[(&str, f64)],
    settings: &Settings,
    result: &mut CheckResult,
) -> Vec<String> {
    let present_metrics = Held::for_scenario(&job.now.file, &settings.tolerances);
    let mut widenings = Vec::new();
    for before in Held::with_tolerances(&job.now.file, recorded) {
        let Some(present) = present_metrics.iter().find(|present| present.metric == before.metric) else {
            add_removed_tolerance(before.metric, result);
            continue;
        };

        let is_widened = present.tolerance > before.tolerance;
        let mut outcomes = result.judged_points().iter().filter_map(|point| point.metric(before.metric));
        if is_widened && outcomes.any(|outcome| needs_more_than(outcome, before.tolerance)) {
            widenings.push(words::widening(before.metric, Some(before.tolerance), Some(present.tolerance)));
        }
    }
    widenings
}

/// Reports that a metric is no longer compared, unless all results are identical to the baseline's.
fn add_removed_tolerance(metric: &str, result: &mut CheckResult) {
    let has_changed_results = result.judged_points().iter().any(|point| point.verdict != CheckVerdict::Identical);
    if has_changed_results {
        let text = format!("not compared: {}, whose tolerance was removed", metric_name(metric));
        result.omissions.push((Overall::Pass, text));
        result.skip(metric, "its tolerance was removed");
    }
}

/// Returns true if a metric passed as equivalent, but would not have passed under `tolerance`.
fn needs_more_than(outcome: &MetricOutcome, tolerance: f64) -> bool {
    outcome.verdict == CheckVerdict::Equivalent
        && outcome.difference.is_some_and(|difference| !difference.is_within(tolerance))
}

/// Returns the changed tolerances if two recordings pass under them, but not under the `recorded` ones.
fn widenings_needed_by_steps(
    job: &CheckJob,
    stored: &RecordedBaseline,
    recorded: &[(&str, f64)],
    settings: &Settings,
) -> Vec<String> {
    if !job.has_new_recording() || !do_recordings_pass(job.steps.as_ref(), job.run.as_ref()) {
        return Vec::new();
    }

    let given = settings.tolerances.iter().map(|(metric, share)| (metric.as_str(), *share));
    let present: Vec<(&str, f64)> = job.now.file.tolerances().chain(given).collect();
    let mut changed = Vec::new();
    let concurrency = job.run.is_some().then_some(RunMetricKind::Concurrency.key());
    for metric in Held::names().chain(concurrency) {
        let before = tolerance_of(metric, recorded);
        let now = tolerance_of(metric, &present);
        if before != now {
            changed.push(words::widening(metric, before, now));
        }
    }
    if changed.is_empty() {
        return Vec::new();
    }

    let tolerances = Tolerances(recorded.iter().map(|&(metric, share)| (metric.to_owned(), share)).collect());
    let (steps, run) = compare(Some(&job.now), [&stored.details, &job.now.details], &tolerances);
    if do_recordings_pass(steps.as_ref(), run.as_ref()) { Vec::new() } else { changed }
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
