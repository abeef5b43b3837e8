//! Words the errors and the notes on the parts of a scenario that cannot be compared with its baseline.

use std::collections::BTreeSet;
use std::path::Path;

use super::job::{CheckCommand, CheckJob};
use super::scenario_change::ScenarioChange;
use crate::cli::terminal::console::{Failure, shell_word};
use crate::experiment::baseline::judging::Refusal;
use crate::experiment::baseline::{BaselineKind, FAILED_REQUESTS, RecordedBaseline, Settings, WAITING_TIMES};
use crate::problem::{Problem, Problems, one_line};
use crate::report::VERSION;
use crate::report::checks::check::first_few;
use crate::report::checks::metrics::metric_names;
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms;

/// Fails if the comparison of a job with its baseline is impossible or refused.
pub(super) fn require_comparable(command: &CheckCommand, settings: &Settings, job: &CheckJob) -> Result<(), Failure> {
    let Some((path, stored)) = job.path.as_ref().zip(job.stored.as_ref()) else { return Ok(()) };
    let Some(refusal) = job.refusal(settings, command.refuse_changes) else { return Ok(()) };
    let scenario = &job.source.scenario;
    let record = job.record_command(None);

    let (message, expected) = match refusal {
        Refusal::MissingMetrics(metrics) => {
            let message = format!("does not contain {}", metrics.join(", "));
            let expected = format!("a tolerance in the check of the scenario, then: {record}");
            return Err(baseline_error("baseline", path, message, expected));
        }
        Refusal::OtherWorkload { has_load } => {
            let change = if has_load { "added" } else { "removed" };
            (
                format!("workload.requests has been {change}, and a load cannot be compared with a single request"),
                format!("a new baseline: {record}"),
            )
        }
        Refusal::Changed => {
            let change = ScenarioChange::new(job, stored);
            let part = &change.changed_part;
            let version = &stored.brooks;
            let edits = change.edits_suffix();
            let name = shell_word(&path.display().to_string());
            (
                format!("{part} of {scenario} changed since brooks {version} recorded this baseline{edits}"),
                format!("the recorded scenario. To see the effect: brooks check {name}. To accept it: {record}"),
            )
        }
        Refusal::LooserTerms => {
            let mut edits = terms::overridden_edits(&job.overridden);
            edits.extend(job.looser_terms().map(terms::change));
            (
                format!("{scenario} changed since this baseline was recorded: {}", first_few(&edits)),
                format!("the recorded scenario. To accept the change: {record}"),
            )
        }
    };
    Err(baseline_error("baseline-scenario", path, message, expected))
}

/// Returns an error about the baseline file at `path`.
pub(super) fn baseline_error(code: &'static str, path: &Path, message: String, expected: String) -> Failure {
    let problem = Problem { code, file: path.display().to_string(), line: 0, path: String::new(), message, expected };
    Problems::one(problem).into()
}

/// Notes what has changed since the baseline, in brooks or in the scenario, and what is therefore not compared.
pub(super) fn add_notes(job: &CheckJob, settings: &Settings, result: &mut CheckResult) {
    let Some(stored) = &job.stored else {
        let record = job.record_command(None);
        result.skip("the curve", "there is no baseline");
        result.notes.push(format!("{}: only assertions checked; to check the curve too: {record}", result.scenario));
        return;
    };
    let name = &stored.scenario;

    if !job.does_curve_decide() {
        note_unused_tolerances(settings, job, result);
        if job.run.is_none() {
            note_uncounted_prices(job, result);
        }
    }
    skip_quality(settings, job, result);
    skip_missing_metrics(settings, job, name, result);

    if let Some(model) = stored.older_model() {
        result.notes.push(format!("{name}: {}", terms::older_model(model, &job.record_command(None))));
    }
    if job.has_changed() {
        note_scenario_change(job, stored, result);
    }
    if stored.brooks != VERSION && stored.older_model().is_none() {
        result.notes.push(format!("{name}: recorded by brooks {}, this is {VERSION}", stored.brooks));
    }
}

fn note_scenario_change(job: &CheckJob, stored: &RecordedBaseline, result: &mut CheckResult) {
    let name = &stored.scenario;
    if let [[recorded, present], others @ ..] = &job.renames[..] {
        let others = if others.is_empty() { String::new() } else { format!(", and {} more", others.len()) };
        let [recorded, present] = [recorded, present].map(|task| one_line(task));
        result.notes.push(format!("{name}: compared as renamed tasks: {recorded} to {present}{others}"));
    }

    // A comparison of two runs already shows that the recording is new.
    if job.run.is_none() || job.has_edited_settings() {
        let change = ScenarioChange::new(job, stored).describe(job);
        result.notes.push(format!("{name}: {change}"));
        if job.does_curve_decide() {
            result.cause = Some(change);
        }
    }
}

/// Reports a tolerance of quality as not checked for recorded requests, whose simulated answers are always right.
fn skip_quality(settings: &Settings, job: &CheckJob, result: &mut CheckResult) {
    const REASON: &str = "a recording does not show which answers are right";
    let is_asked_for = settings.tolerances.iter().any(|(metric, _)| metric == "quality");
    let is_recording_of_requests = job.now.is_recording() && job.now.details.kind() == BaselineKind::Requests;
    if !is_asked_for || !is_recording_of_requests {
        return;
    }
    result.skip("quality", REASON);
    // Avoid a second note: `note_unused_tolerances` covers the checks that the curve does not decide.
    if job.does_curve_decide() {
        result.notes.push(format!("{}: quality is not compared, because {REASON}", job.now.file.name()));
    }
}

/// Reports the metrics that the baseline of the scenario `name` lacks.
fn skip_missing_metrics(settings: &Settings, job: &CheckJob, name: &str, result: &mut CheckResult) {
    let mut others = Vec::new();
    for metric in job.missing_metrics(settings) {
        result.skip(metric, "not in the baseline");
        if WAITING_TIMES.contains(&metric) || metric == FAILED_REQUESTS {
            result.unwatched.push(metric);
        } else {
            others.push(metric);
        }
    }
    if !others.is_empty() {
        result.notes.push(format!(
            "{name}: not compared, because the baseline lacks them: {}. To add them: {}",
            metric_names(&others),
            job.record_command(None)
        ));
    }
}

/// Adds a note for each tolerance that a comparison of recordings does not use.
fn note_unused_tolerances(settings: &Settings, job: &CheckJob, result: &mut CheckResult) {
    let Some(stored) = &job.stored else { return };
    let name = &stored.scenario;
    let from_flags = settings.tolerances.iter().map(|(metric, _)| metric.as_str());
    let from_scenario = job.now.file.tolerances().map(|(metric, _)| metric);
    let metrics_with_tolerance: BTreeSet<&str> = from_flags.chain(from_scenario).collect();
    let parts = if job.steps.is_some() { "steps" } else { "tasks" };
    for metric in metrics_with_tolerance {
        if metric == "quality" || WAITING_TIMES.contains(&metric) {
            result.notes.push(format!("{name}: the tolerance of {metric} has no effect, because the {parts} decide"));
        }
    }
}

/// Adds a note on changed prices, which a step-by-step comparison does not count as a change.
fn note_uncounted_prices(job: &CheckJob, result: &mut CheckResult) {
    let Some(stored) = &job.stored else { return };
    let name = &stored.scenario;
    let prices = stored.details.changed_prices(&job.now.details);
    if !prices.is_empty() && !job.has_edited_settings() {
        result.notes.push(format!(
            "{name}: both recordings are billed at the present prices, so these changes are not counted: {}",
            first_few(&prices)
        ));
    }
}
