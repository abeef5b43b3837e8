//! Decides whether the team sizes of a sweep are searched after its rows have run.

use crate::experiment::advice::{Focus, Subject, TimeMetric, is_choice};
use crate::scenario::{ScenarioFile, TEAM_SIZE};

/// Each condition can add a size to every curve, so a sweep with more conditions or curves than these keeps its grid.
const MOST_CONDITIONS: usize = 4;
const MOST_CURVES: usize = 16;

/// Returns true if the scenario leaves the size of its team open, and a search can choose it.
pub(super) fn has_open_sizes(file: &ScenarioFile, focus: &Focus) -> bool {
    let is_job = focus.subject == Subject::Teams && focus.time() == TimeMetric::Makespan && !focus.has_arrivals;
    if !is_job || focus.measured.is_some() || file.is_scaled() || !(file.has_auto_sizes() || file.omits_sizes()) {
        return false;
    }

    let mut curves = 1;
    let mut conditions = 1;
    for axis in file.axes().iter().filter(|axis| axis.path != TEAM_SIZE) {
        if axis.path == "scaling" && axis.values.iter().any(|value| value.text() == Some("scaled")) {
            return false;
        }
        curves *= axis.values.len();
        if !is_choice(&axis.label) {
            conditions *= axis.values.len();
        }
    }
    conditions <= MOST_CONDITIONS && curves <= MOST_CURVES
}
