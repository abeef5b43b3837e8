//! Simulated speedups of learned profiles beside those that recorded teams of other groups correct.

use crate::experiment::PointResult;
use crate::problem::plural;
use crate::scaling::recalibration::Recalibration;
use crate::team::Learned;

/// Most points of a note.
const MOST_NAMED: usize = 8;

/// Returns a note with the simulated and the corrected speedup of each team; none without a correction. Only speedups over
/// one agent can be corrected.
pub fn of_points(learned: &Learned, points: &[PointResult]) -> Option<String> {
    let corrected = |point: &PointResult| {
        let simulated = point.speedup.filter(|_| point.agents > 1 && point.over_one_agent)?.estimate;
        let by = Recalibration::learn(&learned.teams, &point.architecture, |_| true).filter(|_| simulated > 0.0)?;
        let (low, high) = by.interval_80(simulated);
        let speedup = by.speedup(simulated);
        let text = format!("{} simulated {simulated:.2}, corrected {speedup:.2} [{low:.2}, {high:.2}]", name(point));
        Some((by.groups, text))
    };
    let found: Vec<(usize, String)> = points.iter().filter_map(corrected).collect();
    let groups = found.iter().map(|(groups, _)| *groups).max()?;
    let mut texts: Vec<String> = found.iter().take(MOST_NAMED).map(|(_, text)| text.clone()).collect();
    if found.len() > MOST_NAMED {
        texts.push(format!("and {} more", found.len() - MOST_NAMED));
    }
    Some(format!(
        "speedups corrected by recorded teams of {} (in brackets: 80 % of recorded teams of a new one): {}",
        plural(groups, "group"),
        texts.join("; ")
    ))
}

/// Names a point: architecture, team size, and the values of further axes.
fn name(point: &PointResult) -> String {
    let size = point.agents.to_string();
    let further = point.axes.iter().filter(|value| **value != size && **value != point.architecture);
    let further: Vec<&str> = further.map(String::as_str).collect();
    let further = if further.is_empty() { String::new() } else { format!(" ({})", further.join(", ")) };
    format!("{} of {size}{further}", point.architecture)
}
