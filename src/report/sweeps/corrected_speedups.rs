//! Simulated speedups, next to the same speedups after a correction by recorded teams.
//!
//! The correction applies to agent profiles that were learned from recordings. It is estimated from several groups of
//! recorded teams, and its interval says where 80 % of the teams of a new group are expected.

use crate::experiment::PointResult;
use crate::problem::{first_few, plural};
use crate::report::render::number;
use crate::scaling::recalibration::Recalibration;
use crate::team::Learned;

/// The note names at most this many points.
const MOST_NAMED: usize = 8;

/// Returns a note with the simulated and the corrected speedup of each team; `None` without a correction. Only speedups
/// over one agent can be corrected.
pub(crate) fn of_points(learned: &Learned, points: &[PointResult]) -> Option<String> {
    let corrections: Vec<CorrectedPoint> = points.iter().filter_map(|point| correct(learned, point)).collect();
    let groups = corrections.iter().map(|point| point.groups).max()?;

    let texts = first_few(corrections.iter().map(|point| &point.text), MOST_NAMED);

    Some(format!(
        "speedups corrected by recorded teams of {} (brackets are 80 % prediction ranges for a new group): {}",
        plural(groups, "group"),
        texts.join("; ")
    ))
}

/// The correction of one point's speedup.
struct CorrectedPoint {
    /// The number of groups of recordings that the correction rests on.
    groups: usize,
    /// A phrase with the simulated and the corrected speedup.
    text: String,
}

fn correct(learned: &Learned, point: &PointResult) -> Option<CorrectedPoint> {
    if point.agents <= 1 || !point.over_one_agent {
        return None;
    }
    let simulated = point.speedup.map(|speedup| speedup.estimate).filter(|estimate| *estimate > 0.0)?;

    let use_every_group = |_: &str| true;
    let correction = Recalibration::learn(&learned.teams, &point.architecture, use_every_group)?;
    let (low, high) = correction.interval_80(simulated);
    let speedup = number::precise_speedup(correction.speedup(simulated));
    let simulated = number::precise_speedup(simulated);
    let text = format!("{} simulated {simulated}, corrected {speedup} [{low:.2}, {high:.2}]", name(point));
    Some(CorrectedPoint { groups: correction.groups, text })
}

/// Names a point: architecture, team size, and the values of further axes.
fn name(point: &PointResult) -> String {
    let size = point.agents.to_string();
    let other_values: Vec<&str> =
        point.axes.iter().map(String::as_str).filter(|value| *value != size && *value != point.architecture).collect();
    let suffix = if other_values.is_empty() { String::new() } else { format!(" ({})", other_values.join(", ")) };
    format!("{} of {size}{suffix}", point.architecture)
}
