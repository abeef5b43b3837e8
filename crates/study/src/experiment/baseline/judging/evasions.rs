//! Finds edits of a scenario that evade an assertion, by testing the assertion as it stood when the baseline was
//! recorded.
//!
//! An edit can evade an assertion by removing or weakening it, by measuring the speedup against another team, or by
//! dropping the points of the sweep at which it fails.

use std::collections::BTreeSet;

use super::case::Case;
use super::claims::{ClaimScope, Claims};
use crate::experiment::baseline::contract::Claim;
use crate::experiment::baseline::{AssertOutcome, ClaimStatus, Grid, RecordedBaseline, TermChange, stated_assertions};
use crate::scenario::{ScenarioFile, TEAM_SIZE};

/// An edit that may evade an assertion.
pub enum EvasiveEdit {
    /// The assertion was removed or weakened.
    Lost(TermChange),
    /// The scenario still makes the `assertion`, but its `reference` team has changed, or points have left the sweep.
    Indirect { assertion: String, reference: Option<TermChange> },
}

/// An edit without which an assertion does not hold.
pub struct Evasion {
    pub edit: EvasiveEdit,
    /// The outcome with the edit undone, or `None` if the scenario cannot test the assertion.
    pub as_recorded: Option<AssertOutcome>,
}

/// Tests each affected assertion with the edits undone. `judge` runs the simulations that test assertions.
/// `is_undecided` is true if the check is inconclusive with the edits.
pub(super) fn find(
    case: &Case,
    stored: &RecordedBaseline,
    judge: &dyn Fn(&Claims) -> Vec<AssertOutcome>,
    is_undecided: bool,
) -> Vec<Evasion> {
    let suspects = find_suspects(case, stored);
    if suspects.is_empty() {
        return Vec::new();
    }

    let file = undo_edits(&case.now.file, case, stored);
    let written = case.now.written.as_ref().and_then(|written| undo_edits(written, case, stored));
    let grid = file.as_ref().and_then(|file| Grid::new(file).ok());
    // If undoing the edits gives an invalid scenario, no assertion can be tested.
    let scope = file.as_ref().zip(grid.as_ref());
    let scope = scope.map(|(file, grid)| ClaimScope { file, written: written.as_ref(), grid, ..case.claim_scope() });

    let mut evasions = Vec::new();
    for (assertion, edit) in suspects {
        let (claims, _problems) = scope.as_ref().map_or_default(|scope| scope.assign(vec![assertion]));
        let as_recorded = judge(&claims).into_iter().next();
        let is_evaded = match as_recorded.as_ref().map(|outcome| outcome.status) {
            Some(ClaimStatus::Satisfied) => false,
            // The check is undecided with the edit too, so the edit need not have hidden anything.
            Some(ClaimStatus::Inconclusive) => !is_undecided || matches!(edit, EvasiveEdit::Lost(_)),
            Some(ClaimStatus::Violated) | None => true,
        };
        if is_evaded {
            evasions.push(Evasion { edit, as_recorded });
        }
    }
    evasions
}

/// Returns the assertions that were removed or weakened, and those that remain but are affected by another edit.
fn find_suspects(case: &Case, stored: &RecordedBaseline) -> Vec<(Claim, EvasiveEdit)> {
    let mut suspects = Vec::new();
    for change in &case.term_changes {
        if let Some(assertion) = change.lost_assertion() {
            suspects.push((assertion, EvasiveEdit::Lost(change.clone())));
        }
    }

    let kept_assertions = match (&stored.details.contract, &case.now.details.contract) {
        (Some(recorded), Some(present)) => recorded.kept_assertions(present),
        // An older baseline stores no assertions, so assume that they were the same as now.
        _ => stated_assertions(&case.now.file, &case.now.file),
    };
    let reference_change = case.term_changes.iter().find(|change| matches!(change, TermChange::Reference { .. }));
    let has_dropped_points = !case.edits.unlisted_sizes.is_empty() || !case.edits.dropped.is_empty();

    for (text, assertion) in kept_assertions {
        let reference = if assertion.is_about_speedup() { reference_change.cloned() } else { None };
        if reference.is_some() || has_dropped_points {
            suspects.push((assertion, EvasiveEdit::Indirect { assertion: text, reference }));
        }
    }
    suspects
}

/// Returns the scenario with two kinds of edit undone: the speedup is measured against the recorded reference team
/// again, and the points dropped from the sweep are put back.
fn undo_edits(file: &ScenarioFile, case: &Case, stored: &RecordedBaseline) -> Option<ScenarioFile> {
    let mut restored = file.clone();

    if let Some(reference) = stored.details.contract.as_ref().and_then(|terms| terms.reference.as_deref()) {
        // The scenario's key `baseline` names the reference team. Setting it to `solo` first clears the present team's
        // keys.
        let settings = ["solo", reference].map(|value| ("baseline".to_owned(), value.to_owned()));
        restored = restored.with(&settings).ok()?;
    }

    if !case.edits.dropped.is_empty() {
        restored = restore_axes(restored, file, case, stored);
    }

    if !case.edits.unlisted_sizes.is_empty() {
        let mut sizes: BTreeSet<u32> = case.grid.points.iter().map(|point| point.agents).collect();
        sizes.extend(case.edits.unlisted_sizes.iter().copied());
        let sizes: Vec<String> = sizes.iter().map(ToString::to_string).collect();
        restored = (case.overrides.teams)(restored, Some(sizes.join(",").as_str()), None)?;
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
    case: &Case,
    stored: &RecordedBaseline,
) -> ScenarioFile {
    for axis in edited.axes().iter().filter(|axis| axis.path != TEAM_SIZE) {
        let is_replaced = case.edits.replaced.iter().any(|[replaced_axis, _old, _new]| *replaced_axis == axis.path);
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
