//! Explains how a change to a scenario has affected its best team.

use super::job::CheckJob;
use crate::experiment::advice::Subject;
use crate::experiment::baseline::Alignment;
use crate::experiment::baseline::file::StoredBaseline;
use crate::prediction::answer::BestTeam;
use crate::report::checks::result::CheckResult;

/// Adds the best team before and after the change to the result.
pub(super) fn explain(job: &CheckJob, stored: &StoredBaseline, result: &mut CheckResult) {
    let file = &job.now.file;
    let subject = Subject::of(file);
    // A recording is compared step by step, and work that grows with the team has no best team.
    if job.now.is_recording() || subject == Subject::Votes || file.is_scaled() {
        return;
    }
    let Some(checked) = &result.checked else { return };

    let simulated = job.counterparts.as_ref().unwrap_or(&job.grid);
    result.change.teams = BestTeam::find(&Alignment::new(file, &job.grid, stored), simulated, checked);
    result.change.is_workflow = subject.is_workflow();
    if let Some(details) = result.change.details() {
        let note = format!("{}: {details}", result.scenario);
        result.notes.push(note);
    }
}
