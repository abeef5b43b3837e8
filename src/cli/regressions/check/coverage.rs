//! Reports the points and metrics that a check could not compare with the baseline.
//!
//! The *successor* of a recorded point is the point of the edited sweep that it is compared with.

use super::job::CheckJob;
use crate::experiment::baseline::judging::Reservation;
use crate::experiment::baseline::{BaselineKind, SweepEdits, needs_default_sizes};
use crate::experiment::value_names;
use crate::problem::plural;
use crate::report::checks::check::first_few;
use crate::report::checks::result::CheckResult;
use crate::report::listed;

/// Adds to the result every point and metric that was not compared, with the reason.
pub(super) fn add_omissions(job: &CheckJob, result: &mut CheckResult) {
    add_skipped_points(job, result);
    add_unrecorded_values(job, result);
    add_skipped_metrics(result);

    let name = result.scenario.clone();
    for note in describe_matching(&job.edits) {
        result.notes.push(format!("{name}: {note}"));
    }
    if !job.has_sizes_of_job() {
        add_removed_sizes(job, result);
    }
    add_missing_curve(job, result);
}

/// Lists the times and costs that could not be compared.
fn add_skipped_metrics(result: &mut CheckResult) {
    let mut skipped = Vec::new();
    for (_, reservation) in &result.reservations {
        match reservation {
            Reservation::TooFewCompleted(places) => {
                skipped.extend(places.iter().map(|at| (format!("time and cost at {at}"), "too few runs complete")));
            }
            Reservation::PricesGone => skipped.push(("cost".to_owned(), "the prices are gone")),
            _ => {}
        }
    }
    for (name, reason) in skipped {
        result.skip(&name, reason);
    }
}

/// Warns if a new baseline would have a whole curve, whereas this one has a single agent.
fn add_missing_curve(job: &CheckJob, result: &mut CheckResult) {
    let has_one_agent = matches!(result.points(), [only] if only.agents == 1);
    if !has_one_agent || job.now.is_recording() || !needs_default_sizes(&job.now.file, None) {
        return;
    }

    let remedy = if job.changed_settings.is_empty() {
        format!("record it again: {}", job.record_command(None))
    } else {
        "record it again from the version before the edit".to_owned()
    };
    result.skip("teams of several agents", "not in the baseline");
    result.warn(format!(
        "warning: {}: this baseline guards only one agent, so an edit that slows a team can pass. To guard the whole \
         curve, {remedy}",
        result.scenario
    ));
}

/// Reports the sizes and other values of the sweep that the baseline's command line leaves out.
fn add_unrecorded_values(job: &CheckJob, result: &mut CheckResult) {
    if job.unrecorded.is_empty() {
        return;
    }

    let options = listed(&job.source.options());
    for name in job.unrecorded.names() {
        result.skip(&name, &format!("not in the baseline, which was recorded with {options}"));
    }
    let values = job.unrecorded.describe();
    result.mentions.push(format!("not checked: {values}, which the baseline lacks"));
    result.change.is_partial = true;

    let record = job.whole_sweep_command();
    let note = format!("{}: the baseline lacks {values}. To check the whole sweep: {record}", result.scenario);
    // The gap deserves a warning only if there is an edit that it may hide.
    if job.changed_settings.is_empty() {
        result.notes.push(note);
    } else {
        result.annotate(note);
    }
}

/// Reports the recorded team sizes that the sweep no longer lists. They are still simulated and compared.
fn add_removed_sizes(job: &CheckJob, result: &mut CheckResult) {
    let removed = &job.edits.unlisted_sizes;
    if removed.is_empty() {
        return;
    }

    let name = result.scenario.clone();
    let sizes: Vec<String> = removed.iter().map(|size| plural(*size, "agent")).collect();
    result.warn(format!("{name}: removed from the sweep, but simulated and compared: {}", first_few(&sizes)));
}

/// Reports the points that were removed from the sweep, were added to it, or have no clear successor.
fn add_skipped_points(job: &CheckJob, result: &mut CheckResult) {
    let SweepEdits { dropped, unmatched, added, .. } = &job.edits;
    for (points, reason) in [
        (dropped, "removed from the sweep"),
        (unmatched, "no clear successor in the edited sweep"),
        (added, "not in the baseline"),
    ] {
        for point in points {
            result.skip(point, reason);
        }
    }

    let mut reservations = result.reservations.iter();
    if reservations.any(|(_, gap)| matches!(gap, Reservation::UnrelatedAxis(_) | Reservation::UnmatchedPoints(_))) {
        advise_on_edited_sweep(job, result);
    } else {
        mention_removed_and_new_points(&job.edits, result);
    }
}

/// Tells the user how to get a verdict on a sweep whose points could not be matched.
fn advise_on_edited_sweep(job: &CheckJob, result: &mut CheckResult) {
    // For a recording, the number of requests determines the number of runs.
    let runs = (job.now.details.kind() != BaselineKind::Requests).then_some(result.replications);
    let record = job.record_command(runs);
    let advice = format!("keep the recorded values in the sweep for one check, or accept the edit: {record}");
    result.advice.push(advice);
}

/// Adds an omission such as "not compared: 2 removed points, 1 new point (8 agents)", which does not affect the
/// verdict.
fn mention_removed_and_new_points(edits: &SweepEdits, result: &mut CheckResult) {
    let mut counts = Vec::new();
    if !edits.dropped.is_empty() {
        counts.push(plural(edits.dropped.len(), "removed point"));
    }
    if !edits.added.is_empty() {
        let names: Vec<String> = edits.added.iter().map(|point| result.names.shown(point)).collect();
        counts.push(format!("{} ({})", plural(edits.added.len(), "new point"), first_few(&names)));
        result.change.is_partial = true;
    }
    if !counts.is_empty() {
        result.mentions.push(format!("not compared: {}", counts.join(", ")));
    }
}

/// Returns notes on how the recorded points were matched with the points of the edited sweep.
fn describe_matching(edits: &SweepEdits) -> Vec<String> {
    let mut notes = Vec::new();
    let mut replaced = Vec::new();
    for [axis, old, new] in &edits.replaced {
        // A profile that keeps its name has been edited, and the list of edits says how.
        let [old, new] = [old, new].map(|label| value_names(&[label]).concat());
        if old != new {
            replaced.push(format!("{axis} {old} -> {new}"));
        }
    }
    if !replaced.is_empty() {
        notes.push(format!("compared as replaced values: {}", first_few(&replaced)));
    }
    for [axis, value] in &edits.new_axes {
        notes.push(format!("the new axis {axis} is compared at {value}"));
    }
    if !edits.unmatched.is_empty() {
        notes.push(format!("without a clear successor: {}", first_few(&edits.unmatched)));
    }
    notes
}
