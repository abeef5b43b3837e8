//! Explains how a change to a scenario has affected its curves, and finds the line of the change.

use std::path::Path;

use super::job::CheckJob;
use crate::cli::input::InputKind;
use crate::experiment::advice::Subject;
use crate::experiment::baseline::{Alignment, Overall, RecordedBaseline, StoredChoice, TermChange};
use crate::prediction::answer::CurveStudy;
use crate::report::checks::result::CheckResult;
use crate::report::listed;

/// Adds the best team and the limits before and after the change to the result.
pub(super) fn explain(job: &CheckJob, stored: &RecordedBaseline, result: &mut CheckResult) {
    let file = &job.now.file;
    let Some(checked) = &result.checked else { return };

    result.change.study = CurveStudy::new(&Alignment::new(file, &job.grid, stored), job.simulated_grid(), checked);
    result.change.is_workflow = Subject::of(file).is_workflow();
    if !stored.details.chosen.is_empty() && !result.change.study.advice.is_empty() {
        result.change.chosen_before.clone_from(&stored.details.chosen);
        result.change.chosen_now = StoredChoice::find_all(file, stored.replications);
    }
    if let Some(details) = result.change.details() {
        let note = format!("{}: {details}", result.scenario);
        result.notes.push(note);
    }
}

/// Points the annotation at the first edit, which may be in a profile file. If the check does not pass, says which of
/// the edited profiles were learned from a log.
pub(super) fn locate_edits(job: &CheckJob, stored: &RecordedBaseline, result: &mut CheckResult) {
    result.edited_line = edited_line(job, stored, result);
    if job.changed_settings.is_empty() || job.now.is_recording() {
        return;
    }

    let profiles = stored.details.edited_profiles(&job.now.file);
    if result.edited_line.is_none()
        && let Some(profile) = profiles.first()
    {
        let folder = Path::new(&job.source.scenario).parent().unwrap_or(Path::new(""));
        result.edited_file = Some(folder.join(&profile.name).display().to_string());
        result.edited_line = profile.line;
    }

    let strict = false;
    let learned: Vec<&str> =
        profiles.iter().filter(|profile| profile.is_learned).map(|profile| profile.name.as_str()).collect();
    if !learned.is_empty() && result.of_baseline(strict) != Overall::Pass {
        let verb = if learned.len() == 1 { "was" } else { "were" };
        result.annotate(format!(
            "{}: {} {verb} learned from a log. Two logs of an unchanged system differ by chance, and these intervals do \
             not include that. To test a change of your code, time it: brooks baseline record timings.csv",
            result.scenario,
            listed(&learned)
        ));
    }
}

/// Returns the first line of the scenario's file whose setting has been edited, or else that of its edited tolerances or
/// assertions. The settings of a plan, a recording or a built-in scenario have no lines in the file that `result` names.
fn edited_line(job: &CheckJob, stored: &RecordedBaseline, result: &CheckResult) -> Option<u32> {
    let path = &job.source.scenario;
    if result.file() != path.as_str() || job.now.is_recording() || InputKind::of(path) != InputKind::Scenario {
        return None;
    }

    let file = &job.now.file;
    if !job.changed_settings.is_empty() {
        return stored.details.first_edited_line(file);
    }
    let section = match job.term_changes.first()? {
        TermChange::Tolerance { .. } | TermChange::MaxReplications { .. } => "check",
        TermChange::AssertionRemoved(_) | TermChange::AssertionWeakened { .. } | TermChange::AssertionAdded(_) => {
            "assert"
        }
        TermChange::Reference { .. } => "baseline",
        TermChange::Mapping { .. } | TermChange::File(_) => return None,
    };
    file.root().key(section).map(|node| node.line).filter(|line| *line > 0)
}
