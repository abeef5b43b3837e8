//! Finds edits of a scenario that evade an assertion, by testing the assertion as it stood when the baseline was
//! recorded.
//!
//! An edit can evade an assertion by removing or weakening it, by measuring the speedup against another team, or by
//! dropping the points of the sweep at which it fails.

use std::collections::BTreeSet;

use super::claims::{ClaimScope, Claims};
use super::job::CheckJob;
use crate::cli::input;
use crate::experiment::baseline::contract::Claim;
use crate::experiment::baseline::{
    AssertOutcome, ClaimStatus, Grid, Overall, RecordedBaseline, TermChange, stated_assertions,
};
use crate::problem::{one_line, plural};
use crate::report::checks::check::{claim_found, first_few};
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms as words;
use crate::scenario::{ScenarioFile, TEAM_SIZE};

/// An assertion that an edit may have evaded.
struct Suspect {
    assertion: Claim,
    /// The edit, in words.
    edit: String,
    /// True if the scenario still makes the assertion.
    is_kept: bool,
}

/// Tests each affected assertion with the edits undone. If an assertion then does not hold, the result's summary line
/// names the edit that evaded it. `judge` runs the simulations that test assertions.
pub(super) fn add_evaded_assertions(
    job: &CheckJob,
    stored: &RecordedBaseline,
    judge: &dyn Fn(&Claims) -> Vec<AssertOutcome>,
    result: &mut CheckResult,
) {
    let suspects = find_suspects(job, stored);
    if suspects.is_empty() {
        return;
    }

    let file = undo_edits(&job.now.file, job, stored);
    let written = job.now.written.as_ref().and_then(|written| undo_edits(written, job, stored));
    let grid = file.as_ref().and_then(|file| Grid::new(file).ok());
    let scope = match (&file, &grid) {
        (Some(file), Some(grid)) => Some(ClaimScope {
            file,
            written: written.as_ref(),
            grid,
            source: &job.source,
            keeps_settings: job.overridden.is_empty(),
        }),
        // Undoing the edits gave an invalid scenario, so no assertion can be tested.
        _ => None,
    };

    let strict = false;
    let is_undecided = result.overall(strict) == Overall::Inconclusive;
    let mut evasions = Vec::new();
    for Suspect { assertion, edit, is_kept } in suspects {
        // An assertion that cannot be assigned to any points has no outcome. It is reported below as untestable.
        let (claims, _problems) = scope.as_ref().map(|scope| scope.assign(vec![assertion])).unwrap_or_default();
        let finding = match judge(&claims).first() {
            Some(outcome) if outcome.status == ClaimStatus::Satisfied => continue,
            Some(outcome) if outcome.status == ClaimStatus::Violated => format!("violated: {}", claim_found(outcome)),
            // The check is undecided with the edit too, so the edit need not have hidden anything.
            Some(_) if is_kept && is_undecided => continue,
            Some(outcome) => format!("undecided: {}", claim_found(outcome)),
            None => "the scenario cannot test it".to_owned(),
        };
        result.skip(&edit, &format!("as recorded, {finding}"));
        evasions.push(format!("{edit} (as recorded, {finding})"));
    }

    if !evasions.is_empty() {
        let text = format!("this needed a looser contract: {}", first_few(&evasions));
        // A loosened tolerance or assertion has already been annotated for CI. A dropped point has not.
        if job.looser_terms().next().is_none() {
            result.annotate(format!("{}: {text}", result.scenario));
        }
        result.omissions.push((Overall::Pass, text));
    }
}

/// Returns the assertions that were removed or weakened, and those that remain but are affected by another edit.
fn find_suspects(job: &CheckJob, stored: &RecordedBaseline) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    for change in &job.term_changes {
        if let Some(assertion) = change.lost_assertion() {
            suspects.push(Suspect { assertion, edit: words::change(change), is_kept: false });
        }
    }

    let kept_assertions = match (&stored.details.contract, &job.now.details.contract) {
        (Some(recorded), Some(present)) => recorded.kept_assertions(present),
        // An older baseline stores no assertions, so assume that they were the same as now.
        _ => stated_assertions(&job.now.file, &job.now.file),
    };
    let reference_change = job.term_changes.iter().find(|change| matches!(change, TermChange::Reference { .. }));
    let mut dropped: Vec<String> = job.edits.unlisted_sizes.iter().map(|size| plural(*size, "agent")).collect();
    dropped.extend(job.edits.dropped.iter().cloned());

    for (text, assertion) in kept_assertions {
        let mut edits = Vec::new();
        if let Some(reference_change) = reference_change
            && assertion.is_about_speedup()
        {
            edits.push(words::change(reference_change));
        }
        if !dropped.is_empty() {
            edits.push(format!("dropped {} from the sweep", first_few(&dropped)));
        }
        if !edits.is_empty() {
            let edit = format!("{}, which affects the assertion {}", edits.join(" and "), one_line(&text));
            suspects.push(Suspect { assertion, edit, is_kept: true });
        }
    }
    suspects
}

/// Returns the scenario with two kinds of edit undone: the speedup is measured against the recorded reference team
/// again, and the points dropped from the sweep are put back.
fn undo_edits(file: &ScenarioFile, job: &CheckJob, stored: &RecordedBaseline) -> Option<ScenarioFile> {
    let mut restored = file.clone();

    if let Some(reference) = stored.details.contract.as_ref().and_then(|terms| terms.reference.as_deref()) {
        // The scenario's key `baseline` names the reference team. Setting it to `solo` first clears the present team's
        // keys.
        let settings = ["solo", reference].map(|value| ("baseline".to_owned(), value.to_owned()));
        restored = restored.with(&settings).ok()?;
    }

    if !job.edits.dropped.is_empty() {
        restored = restore_axes(restored, file, job, stored);
    }

    if !job.edits.unlisted_sizes.is_empty() {
        let mut sizes: BTreeSet<u32> = job.grid.points.iter().map(|point| point.agents).collect();
        sizes.extend(job.edits.unlisted_sizes.iter().copied());
        let sizes: Vec<String> = sizes.iter().map(ToString::to_string).collect();
        restored = input::with_axes(restored, &[], Some(sizes.join(",").as_str()), None).ok()?;
    }
    Some(restored)
}

/// Puts the recorded values of the sweep's axes back into `restored`. The axes are those of the scenario `edited`.
///
/// The team sizes are left alone, and so is an axis whose values were replaced by others. An axis that cannot be
/// restored also stays as it is; the result reports its missing points as not compared.
fn restore_axes(
    mut restored: ScenarioFile,
    edited: &ScenarioFile,
    job: &CheckJob,
    stored: &RecordedBaseline,
) -> ScenarioFile {
    for axis in edited.axes().iter().filter(|axis| axis.path != TEAM_SIZE) {
        let is_replaced = job.edits.replaced.iter().any(|[replaced_axis, _old, _new]| *replaced_axis == axis.path);
        if is_replaced {
            continue;
        }
        let Some(recorded_values) = stored.details.value(&format!("sweep.{}", axis.label)) else { continue };
        if let Ok(wider) = restored.with_axis(&axis.path, recorded_values) {
            restored = wider;
        }
    }
    restored
}
