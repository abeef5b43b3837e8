//! What a change has done to the best team, and why.

use super::job::CheckJob;
use crate::engine::OrderBy;
use crate::experiment::advice::Subject;
use crate::experiment::baseline::BestTeam;
use crate::report::check::first_few;
use crate::report::checks::result::CheckResult;

/// Adds the best teams to a result in which points have changed.
pub(super) fn explain(job: &CheckJob, result: &mut CheckResult) {
    let file = &job.now.file;
    // Other subjects have their own rules for advice, and scaled work has no best team.
    if job.now.is_recording() || Subject::of(file) != Subject::Teams || file.is_scaled() {
        return;
    }
    let mut teams = BestTeam::find(&result.axes, result.points());
    teams.order_by_key(|team| std::cmp::Reverse((team.has_moved(), team.before.agents.abs_diff(team.now.agents))));
    result.change.teams = teams;
    let details = result.change.details();
    if !details.is_empty() {
        let note = format!("{}: the best team went {}", result.scenario, first_few(&details));
        result.notes.push(note);
    }
}
