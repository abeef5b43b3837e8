//! Explains how a change to a scenario has affected its best team.

use super::job::CheckJob;
use crate::engine::OrderBy;
use crate::experiment::advice::Subject;
use crate::experiment::baseline::file::StoredBaseline;
use crate::experiment::baseline::{Alignment, BestTeam};
use crate::report::check::first_few;
use crate::report::checks::result::CheckResult;

/// Adds the best team before and after the change to the result, with notes on where time is now lost.
pub(super) fn explain(job: &CheckJob, stored: &StoredBaseline, result: &mut CheckResult) {
    let file = &job.now.file;
    // The best team is compared only for a plain sweep of teams. Work that grows with the team has no best team.
    if job.now.is_recording() || Subject::of(file) != Subject::Teams || file.is_scaled() {
        return;
    }

    let mut teams = BestTeam::find(&result.axes, result.points());
    // The team that changed most comes first. Only its lost time is broken down by cause.
    teams.order_by_key(|team| {
        let size_change = team.before.agents.abs_diff(team.now.agents);
        std::cmp::Reverse((team.has_moved(), size_change))
    });
    if let Some(team) = teams.first().filter(|team| team.has_moved()) {
        result.change.stack = team.stack(&Alignment::new(file, &job.grid, stored));
    }
    result.change.teams = teams;

    if let Some(losses) = result.change.losses() {
        let note = format!("{}: {losses}", result.scenario);
        result.notes.push(note);
    }
    let details = result.change.details();
    if !details.is_empty() {
        let note = format!("{}: the best team went {}", result.scenario, first_few(&details));
        result.notes.push(note);
    }
}
