//! Merges the rows of a check's short table that say the same about neighbouring sizes of one curve.

use crate::experiment::baseline::{CheckVerdict, MetricOutcome, PointOutcome};
use crate::experiment::result::curve_of;
use crate::report::checks::point_names::PointNames;
use crate::report::checks::result::CheckResult;
use crate::report::checks::scenario::rounded_difference;
use crate::report::render::table::Cell;

/// The columns of a row whose cells differ among merged rows.
const POINT: usize = 1;
const VALUES: [usize; 2] = [3, 4];
const DIFFERENCE: usize = 5;

/// The order in which points get a place in a table that is cut short.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Priority {
    /// The advised team, or the largest change.
    InHeadline,
    AdvisedArchitecture,
    Other,
}

/// The row of one figure at one point.
pub(super) struct FigureRow {
    pub(super) priority: Priority,
    pub(super) verdict: CheckVerdict,
    pub(super) cells: Vec<Cell>,
    curve: String,
    metric: &'static str,
    agents: u32,
    /// The position of the point among the sizes of its curve.
    position: usize,
    /// The difference without its interval.
    difference: Option<String>,
}

impl FigureRow {
    pub(super) fn new(
        entry: &CheckResult,
        point: &PointOutcome,
        metric: &MetricOutcome,
        priority: Priority,
        cells: Vec<Cell>,
    ) -> FigureRow {
        let curve = curve_of(entry.axes(), &point.axes);
        let smaller = entry.points().iter().filter(|other| other.agents < point.agents);
        FigureRow {
            priority,
            verdict: metric.verdict,
            cells,
            position: smaller.filter(|other| curve_of(entry.axes(), &other.axes) == curve).count(),
            curve: entry.change.values.shorten(&curve),
            metric: metric.held.metric,
            agents: point.agents,
            difference: rounded_difference(metric),
        }
    }

    /// Returns true if this row repeats `previous` for the next size. An undecided row needs its own interval.
    fn continues(&self, previous: &FigureRow) -> bool {
        self.curve == previous.curve
            && self.metric == previous.metric
            && self.position == previous.position + 1
            && self.verdict == previous.verdict
            && self.verdict != CheckVerdict::Inconclusive
            && self.difference == previous.difference
    }
}

/// A merged row has the range of its sizes, such as `1 to 16 agents`, and the values at both ends.
pub(super) fn merge_alike(rows: Vec<FigureRow>, names: PointNames) -> Vec<FigureRow> {
    let mut groups: Vec<Vec<FigureRow>> = Vec::new();
    for row in rows {
        match groups.iter_mut().rfind(|group| group.last().is_some_and(|last| row.continues(last))) {
            Some(group) => group.push(row),
            None => groups.push(vec![row]),
        }
    }
    groups.into_iter().map(|group| merge(group, names)).collect()
}

fn merge(mut group: Vec<FigureRow>, names: PointNames) -> FigureRow {
    let mut merged = group.remove(0);
    let Some(last) = group.last() else { return merged };

    merged.priority = group.iter().map(|row| row.priority).fold(merged.priority, Priority::min);
    let sizes = names.range(merged.agents, last.agents);
    merged.cells[POINT].shown = if merged.curve.is_empty() { sizes } else { format!("{sizes}, {}", merged.curve) };
    for column in VALUES {
        let cell = &mut merged.cells[column];
        if cell.shown != last.cells[column].shown {
            cell.shown = format!("{} to {}", cell.shown, last.cells[column].shown);
        }
    }
    if let Some(difference) = &merged.difference {
        merged.cells[DIFFERENCE].shown.clone_from(difference);
    }
    merged
}
