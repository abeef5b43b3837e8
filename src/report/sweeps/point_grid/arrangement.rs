//! The position of each point of a sweep in the table: sizes go down, one axis goes across, and the others form blocks.
//!
//! A *row* is a point of the sweep, given by its index, and a *line* is a line of the printed table. A *choice* is an
//! axis that the user can decide, such as the architecture, and a *condition* is any other axis.

use std::collections::{BTreeMap, BTreeSet};

use crate::experiment::SweepResult;
use crate::experiment::advice::{group_rows, is_choice};
use crate::experiment::result::{evenly, is_agents};

/// Thinning a table keeps at least this many values of an axis.
const MIN_KEPT_VALUES: usize = 2;
/// The axes of a sweep that have several values.
pub(super) struct VaryingAxes {
    /// The index of the axis of team sizes, if it varies.
    pub(super) size: Option<usize>,
    /// The other axes, in the order in which they are tried as column groups: the architecture, other choices,
    /// conditions.
    pub(super) others: Vec<usize>,
    pub(super) has_conditions: bool,
}

impl VaryingAxes {
    pub(super) fn of(sweep: &SweepResult) -> VaryingAxes {
        let varies = |axis: &usize| sweep.rows.iter().any(|row| row.axes.get(*axis) != sweep.rows[0].axes.get(*axis));
        let varying_axes = (0..sweep.axes.len()).filter(varies);
        let (sizes, mut others): (Vec<usize>, Vec<usize>) =
            varying_axes.partition(|&axis| is_agents(&sweep.axes[axis]));

        // `false` sorts first: the architecture, then the other choices, then the conditions.
        others.sort_by_key(|&axis| {
            let name = &sweep.axes[axis];
            (name != "architecture", !is_choice(name))
        });

        let has_conditions = others.iter().any(|&axis| !is_choice(&sweep.axes[axis]));
        VaryingAxes { size: sizes.first().copied(), others, has_conditions }
    }

    pub(super) fn count(&self) -> usize {
        self.others.len() + usize::from(self.size.is_some())
    }
}

/// An assignment of the sweep's points to the lines and column groups of a table.
#[derive(Clone)]
pub(super) struct Arrangement {
    /// The axes that label the lines. The last one changes from line to line.
    pub(super) down: Vec<usize>,
    /// The axis whose values are the groups of columns.
    pub(super) across: Option<usize>,
    /// One sample row of the sweep for each value of the `across` axis.
    pub(super) groups: Vec<usize>,
    /// For each line, the row of the sweep in each group. No line is empty.
    pub(super) lines: Vec<Vec<Option<usize>>>,
}

impl Arrangement {
    pub(super) fn new(sweep: &SweepResult, axes: &VaryingAxes, across: Option<usize>) -> Arrangement {
        // The order of `others` is reversed, so that conditions form the outer blocks and choices the inner blocks.
        let mut down: Vec<usize> = axes.others.iter().rev().copied().filter(|&axis| Some(axis) != across).collect();
        down.extend(axes.size);

        let group_by_row = value_numbers(sweep, across);
        let groups: Vec<usize> = group_rows(sweep, across.as_slice()).iter().map(|rows| rows[0]).collect();

        // For each `down` axis, the sort key of each row. Sizes sort by value, and other axes by first appearance.
        let mut keys_by_axis: Vec<Vec<usize>> = Vec::new();
        for &axis in &down {
            if Some(axis) == axes.size {
                keys_by_axis.push(sweep.rows.iter().map(|row| row.agents as usize).collect());
            } else {
                keys_by_axis.push(value_numbers(sweep, Some(axis)));
            }
        }

        // Rows that have the same keys on all `down` axes share a line.
        let mut lines: BTreeMap<Vec<usize>, Vec<Option<usize>>> = BTreeMap::new();
        for (row, &group) in group_by_row.iter().enumerate() {
            let line_key = keys_by_axis.iter().map(|keys| keys[row]).collect();
            let line = lines.entry(line_key).or_insert_with(|| vec![None; groups.len()]);
            line[group].get_or_insert(row);
        }
        Arrangement { down, across, groups, lines: lines.into_values().collect() }
    }

    /// Leaves out values of the last axis until about `max_lines` lines are left. Lines with a `wanted` row stay.
    pub(super) fn thin(&mut self, sweep: &SweepResult, max_lines: usize, wanted: &dyn Fn(usize) -> bool) {
        let Some(&last_axis) = self.down.last() else { return };
        let value = |line: &[Option<usize>]| sweep.rows[first_row(line)].axes.get(last_axis);

        let mut seen = BTreeSet::new();
        let mut distinct_values = Vec::new();
        for line in &self.lines {
            if seen.insert(value(line)) {
                distinct_values.push(value(line));
            }
        }

        // For example, to get from 100 lines to 25, a quarter of the values are kept.
        let kept_count = (max_lines * distinct_values.len() / self.lines.len()).max(MIN_KEPT_VALUES);
        let kept_indices = evenly(distinct_values.len(), kept_count);
        let kept_values: BTreeSet<_> = kept_indices.into_iter().map(|index| distinct_values[index]).collect();

        let has_wanted_row = |line: &[Option<usize>]| line.iter().flatten().any(|&row| wanted(row));
        self.lines.retain(|line| kept_values.contains(&value(line)) || has_wanted_row(line));
    }

    pub(super) fn points(&self) -> usize {
        self.lines.iter().flatten().flatten().count()
    }
}

/// Returns the first row of the sweep that a line shows.
pub(super) fn first_row(line: &[Option<usize>]) -> usize {
    line.iter().find_map(|row| *row).unwrap_or_default()
}

/// Numbers the values of an axis in the order in which they first appear, and returns the number of each row. Rows with
/// the values `b, a, b` give `0, 1, 0`. Without an axis, every row gets 0.
fn value_numbers(sweep: &SweepResult, axis: Option<usize>) -> Vec<usize> {
    let mut number_by_value = BTreeMap::new();
    let mut numbers = Vec::with_capacity(sweep.rows.len());
    for row in &sweep.rows {
        let value = axis.and_then(|axis| row.axes.get(axis));
        let next_number = number_by_value.len();
        numbers.push(*number_by_value.entry(value).or_insert(next_number));
    }
    numbers
}
