//! What an answer says about teams that are larger than the load in their profile's log.

use crate::experiment::advice::TimeMetric;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::point_grid::PointGrid;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::logged_load;

/// Returns the lines below the advice for a team beyond the log: what it assumes, and the time of the largest team that
/// the log covers. There are none for any other team.
pub(super) fn lines(view: &SweepView<'_>, advised: usize) -> Vec<String> {
    let Some(team) = view.findings.summary.team_beyond_log(advised) else { return Vec::new() };
    logged_load::assumption(&team).into_iter().chain(largest_covered_team(view, advised)).collect()
}

fn largest_covered_team(view: &SweepView<'_>, advised: usize) -> Option<String> {
    if view.findings.focus.time() != TimeMetric::Makespan || view.findings.summary.is_scaled(advised) {
        return None;
    }
    let rows = &view.sweep.rows;
    let curve = view.curves.iter().find(|curve| curve.contains(&advised))?;
    let covered = curve.iter().copied().filter(|&row| rows[row].is_extrapolated == Some(false));
    let row = covered.max_by_key(|&row| rows[row].agents)?;

    let seconds = number::seconds(view.advice.outcomes[row]?.time.mean);
    Some(format!("With {}, the job takes {seconds}.", plural(rows[row].agents, "agent")))
}

/// Adds the sentences on the log's load to the legend of a screen.
pub(super) fn add_to_legend(view: &SweepView<'_>, screen: &mut Screen) {
    let summary = &view.findings.summary;
    if !screen.points.as_ref().is_some_and(PointGrid::marks_teams_beyond_log) {
        screen.legend.extend(logged_load::teams_beyond(summary));
    }
    screen.legend.extend(logged_load::smaller_teams(summary));
}
