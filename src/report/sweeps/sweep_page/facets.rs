//! Divides the points of a sweep into the groups that the table of best teams compares.
//!
//! The points of a *facet* differ only in their architecture and along one numeric axis, normally the team size.

use std::collections::BTreeSet;

use crate::experiment::advice::group_rows;
use crate::experiment::result::{is_agents, short};
use crate::experiment::{PointResult, SweepResult};

pub(crate) struct Layout {
    /// The numeric axis along which the points of a facet differ, unless that is the team size.
    pub(super) along: Option<usize>,
    /// Indices of the axes that separate facets.
    pub(super) others: Vec<usize>,
    /// The indices of the rows of each facet.
    pub(super) facets: Vec<Vec<usize>>,
}

impl Layout {
    pub(crate) fn of(sweep: &SweepResult) -> Layout {
        let along = numeric_axis(sweep);
        let others: Vec<usize> = (0..sweep.axes.len()).filter(|&index| separates_facets(sweep, along, index)).collect();
        Layout { along, facets: group_rows(sweep, &others), others }
    }
}

/// Names a row's value on an axis, such as `error_rate 0.1`.
pub(super) fn setting(sweep: &SweepResult, row: &PointResult, axis: usize) -> String {
    format!("{} {}", short(&sweep.axes[axis]), value(row, axis))
}

/// True for an axis that varies, and is neither the architecture nor the axis that a facet runs along.
fn separates_facets(sweep: &SweepResult, along: Option<usize>, index: usize) -> bool {
    let path = sweep.axes[index].as_str();
    let is_along = along.map_or_else(|| is_agents(path), |along| along == index);
    path != "architecture" && !is_along && has_several_values(sweep, index)
}

/// True if an axis has two values or more.
fn has_several_values(sweep: &SweepResult, index: usize) -> bool {
    let first = sweep.rows.first().map_or("", |row| value(row, index));
    sweep.rows.iter().any(|row| value(row, index) != first)
}

pub(super) fn value(row: &PointResult, index: usize) -> &str {
    row.axes.get(index).map_or("", String::as_str)
}

/// Returns the numeric axis with the most values, or `None` if the team size varies.
fn numeric_axis(sweep: &SweepResult) -> Option<usize> {
    let first = sweep.rows.first();
    if sweep.rows.iter().any(|row| first.is_some_and(|first| first.agents != row.agents)) {
        return None;
    }

    let mut best_axis = None;
    let mut most_values = 1;
    for (index, path) in sweep.axes.iter().enumerate() {
        if is_agents(path) || path == "architecture" {
            continue;
        }

        let values: BTreeSet<&str> = sweep.rows.iter().map(|row| value(row, index)).collect();
        let is_numeric = values.iter().all(|value| value.parse::<f64>().is_ok_and(f64::is_finite));
        if is_numeric && values.len() > most_values {
            best_axis = Some(index);
            most_values = values.len();
        }
    }
    best_axis
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn layout_puts_each_point_in_one_facet() {
        // An axis with a single value separates no facets.
        let mut sweep = sweep();
        let layout = Layout::of(&sweep);
        assert_eq!((layout.along, layout.facets), (None, vec![vec![0, 1, 2, 3, 4, 5]]));

        sweep.rows[3].axes[2] = "other".to_owned();
        assert_eq!(Layout::of(&sweep).facets, [vec![0, 1, 2, 4, 5], vec![3]]);
    }

    #[test]
    fn layout_uses_a_numeric_axis_if_team_size_is_constant() {
        let mut sweep = sweep();
        sweep.rows.retain(|row| row.architecture == "preassigned");
        for (index, row) in sweep.rows.iter_mut().enumerate() {
            row.agents = 4;
            row.axes[1] = "4".to_owned();
            row.axes[2] = format!("0.{}", 9 - index);
        }
        assert_eq!((Layout::of(&sweep).along, Layout::of(&sweep).facets.len()), (Some(2), 1));

        sweep.rows[0].axes[2] = "words".to_owned();
        assert_eq!((Layout::of(&sweep).along, Layout::of(&sweep).facets.len()), (None, 3));
        sweep.rows.clear();
        assert_eq!(Layout::of(&sweep).facets, [] as [Vec<usize>; 0]);
    }
}
