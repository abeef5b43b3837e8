//! Reports changes to the terms of a check, which are its tolerances and assertions (together, its "contract"). Also
//! reports the edits of a scenario that the check does not simulate.
//!
//! A check can pass merely because it demands less than when the baseline was recorded. The result then says so.

use super::job::CheckJob;
use crate::experiment::baseline::judging::{Evasion, EvasiveEdit, Reservation, Widenings};
use crate::experiment::baseline::{ClaimStatus, RecordedBaseline};
use crate::problem::{one_line, plural};
use crate::report::checks::check::{claim_found, first_few};
use crate::report::checks::metrics::metric_name;
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms as words;
use crate::report::listed;

/// Adds the changed terms to a result.
pub(super) fn add_changes(job: &CheckJob, stored: &RecordedBaseline, result: &mut CheckResult) {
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

    if result.reservations.iter().any(|(_, reservation)| matches!(reservation, Reservation::OtherMapping(_))) {
        result.advice.push(format!("if the mapping is right, record the baseline again: {}", job.record_command(None)));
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
    result.mentions.push(format!("not compared: {} ({reason})", first_few(&edits)));
    result.annotate(format!(
        "{}: {reason}, so not compared with the baseline: {}. To cover such edits, record the scenario as it is written",
        result.scenario,
        first_few(&edits)
    ));
}

/// Names each tolerance that had to be widened or removed for the check to pass.
pub(super) fn add_widenings(job: &CheckJob, widenings: &Widenings, result: &mut CheckResult) {
    for metric in &widenings.removed {
        result.mentions.push(format!("not compared: {}, whose tolerance was removed", metric_name(metric)));
        result.skip(metric, "its tolerance was removed");
    }
    if widenings.needed.is_empty() {
        return;
    }

    let needed = widenings.needed.iter().map(|needed| words::widening(needed.metric, needed.before, needed.now));
    let needed = needed.collect::<Vec<_>>().join(", ");
    let has_terms = job.stored.as_ref().is_some_and(|stored| stored.details.contract.is_some());
    let reference = if has_terms { "the recorded one" } else { "the default" };
    result.skip(&format!("the former tolerance ({needed})"), "the results are not within it");
    add_dependence(job, format!("this needed a wider tolerance than {reference}: {needed}"), result);
}

/// Names each edit without which an assertion does not hold.
pub(super) fn add_evasions(job: &CheckJob, evasions: &[Evasion], result: &mut CheckResult) {
    let mut texts = Vec::new();
    for Evasion { edit, as_recorded } in evasions {
        let edit = describe_edit(job, edit);
        let finding = match as_recorded {
            Some(outcome) if outcome.status == ClaimStatus::Violated => format!("violated: {}", claim_found(outcome)),
            Some(outcome) => format!("undecided: {}", claim_found(outcome)),
            None => "the scenario cannot test it".to_owned(),
        };
        result.skip(&edit, &format!("as recorded, {finding}"));
        texts.push(format!("{edit} (as recorded, {finding})"));
    }
    if !texts.is_empty() {
        add_dependence(job, format!("this needed a looser contract: {}", first_few(&texts)), result);
    }
}

fn describe_edit(job: &CheckJob, edit: &EvasiveEdit) -> String {
    let (assertion, reference) = match edit {
        EvasiveEdit::Lost(change) => return words::change(change),
        EvasiveEdit::Indirect { assertion, reference } => (assertion, reference),
    };
    let mut dropped: Vec<String> = job.edits.unlisted_sizes.iter().map(|size| plural(*size, "agent")).collect();
    dropped.extend(job.edits.dropped.iter().cloned());

    let mut edits = Vec::from_iter(reference.as_ref().map(words::change));
    if !dropped.is_empty() {
        edits.push(format!("dropped {} from the sweep", first_few(&dropped)));
    }
    format!("{}, which affects the assertion {}", edits.join(" and "), one_line(assertion))
}

/// Says on the verdict line what the pass depends on.
fn add_dependence(job: &CheckJob, text: String, result: &mut CheckResult) {
    // `add_changes` has already annotated a loosened contract for CI, but not `--tolerance` or a dropped point.
    if job.looser_terms().next().is_none() {
        result.annotate(format!("{}: {text}", result.scenario));
    }
    result.mentions.push(text);
}
