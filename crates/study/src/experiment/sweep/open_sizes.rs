//! Decides whether a team is chosen by further runs after the rows of a sweep have run.

use crate::experiment::advice::{Focus, Subject, TimeMetric};
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// Each curve can add a size to all others, so a sweep with more curves than this keeps its grid.
pub const MOST_SEARCHED_CURVES: usize = 16;

/// Returns true if the scenario leaves the size of its team open, and a search can choose it.
pub(super) fn has_open_sizes(file: &ScenarioFile, focus: &Focus) -> bool {
    // The sizes of a recording are those that its log can support.
    let is_handwritten = file.workflow().is_some_and(|workflow| workflow.recording().is_none());
    let is_lone_workflow = is_handwritten && file.axes().iter().all(|axis| axis.path == TEAM_SIZE);
    let is_job = (focus.subject == Subject::Teams || is_lone_workflow)
        && focus.time() == TimeMetric::Makespan
        && !focus.has_arrivals;
    if !is_job || focus.measured.is_some() || !(file.has_auto_sizes() || file.omits_sizes()) {
        return false;
    }
    (1..=MOST_SEARCHED_CURVES).contains(&fixed_curves(file))
}

/// Counts the curves whose job does not grow with the team.
pub fn fixed_curves(file: &ScenarioFile) -> usize {
    let is_fixed = |value: &&Node| value.text() != Some("scaled");
    let mut curves = match file.axes().iter().find(|axis| axis.path == "scaling") {
        Some(axis) => axis.values.iter().filter(is_fixed).count(),
        None => usize::from(!file.is_scaled()),
    };
    for axis in file.axes().iter().filter(|axis| axis.path != TEAM_SIZE && axis.path != "scaling") {
        curves = curves.saturating_mul(axis.values.len());
    }
    curves
}
