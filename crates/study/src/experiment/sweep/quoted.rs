//! Gives further runs to the curves that the summary of an adaptive sweep quotes.
//!
//! In an adaptive sweep, the teams under the same conditions race, and a slow team is stopped after a few runs. That is
//! enough to choose a team. But the summary also quotes whole curves of speedup over team size: the curves under the
//! middle value of each condition, and the curve that falls most. All teams on these curves need enough runs.

use crate::experiment::result::middle_index;
use crate::experiment::result::{axis_number, is_agents};
use crate::experiment::sweep::job::PointJob;
use crate::experiment::sweep::points::label;
use crate::experiment::sweep::rivals::is_chosen;
use crate::scenario::{Axis, Node};

/// The possible numbers of runs for a quoted curve, the preferred one first. Batch means need a multiple of ten.
const QUOTED_RUNS: [u64; 3] = [30, 20, 10];
/// Limits the effort for one race, measured as runs x (tasks + agents) and summed over its teams. Scenarios that are
/// too large for this limit vary little from run to run.
const MOST_WORK: u64 = 100_000;
/// A curve may be the steepest if its largest team takes more than this many times as long as the fastest.
const STEEP_SLOWDOWN: f64 = 1.2;

/// Returns the runs that every team of a race should get before any is dropped. Returns 0 if no curve of the race is
/// quoted, or if the runs would exceed `MOST_WORK`.
///
/// The jobs in `race` have had their first runs, and `point` holds the axis values of one of them. `is_scaled` is true
/// if the work grows with the team; a longer time then does not show that the curve falls.
pub(super) fn least_runs(axes: &[Axis], point: &[(&str, &Node)], race: &[PointJob], is_scaled: bool) -> u64 {
    let has_curves = axes.iter().any(|axis| is_agents(&axis.label) && axis.values.len() > 1);
    let is_quoted = has_middle_conditions(axes, point) || (!is_scaled && falls_steeply(race));
    if !has_curves || !is_quoted {
        return 0;
    }

    let work_per_run: usize = race.iter().map(|job| job.scenario.graph.len() + job.scenario.team.len()).sum();
    QUOTED_RUNS.into_iter().find(|runs| runs * work_per_run as u64 <= MOST_WORK).unwrap_or(0)
}

/// Returns true if a point has the middle value of every condition. Axes that a user chooses, such as the team size,
/// are not conditions. The axis `scaling`, which switches between fixed and scaled work, may have any value.
fn has_middle_conditions(axes: &[Axis], point: &[(&str, &Node)]) -> bool {
    let mut conditions = axes.iter().zip(point).filter(|(axis, _)| !is_chosen(axis) && axis.path != "scaling");
    conditions.all(|(axis, (_, value))| is_middle(axis, value))
}

/// Returns true for the median of a numeric axis, and for the value in the middle of the list on any other axis.
fn is_middle(axis: &Axis, value: &Node) -> bool {
    let text = label(value);
    let middle = middle_index(axis.values.len());
    let numbers: Option<Vec<f64>> = axis.values.iter().map(|value| axis_number(&label(value))).collect();
    if let (Some(numbers), Some(number)) = (numbers, axis_number(&text)) {
        let smaller_values = numbers.iter().filter(|&&other| other < number).count();
        return smaller_values == middle;
    }
    axis.values.get(middle).is_some_and(|value| label(value) == text)
}

/// Returns true if even the best team of the largest size is much slower than the fastest team of the race.
fn falls_steeply(race: &[PointJob]) -> bool {
    let largest_size = race.iter().map(|job| job.scenario.team.len()).max().unwrap_or(0);
    let largest_teams = race.iter().filter(|job| job.scenario.team.len() == largest_size);
    let (Some(time_of_largest), Some(fastest_time)) = (least_time(largest_teams), least_time(race.iter())) else {
        return false;
    };
    time_of_largest > STEEP_SLOWDOWN * fastest_time
}

/// Returns the least mean makespan among the teams that have completed a run.
fn least_time<'a>(teams: impl Iterator<Item = &'a PointJob>) -> Option<f64> {
    let times = teams.map(|job| job.sums.reference.makespan()).filter(|time| time.n() > 0);
    times.map(|time| time.mean()).reduce(f64::min)
}
