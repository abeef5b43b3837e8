//! Arranges the rows of a sweep as conditions, each with a curve for every kind of team.
//!
//! A *step* is a value on the axis along which the curves run, normally a team size.

use crate::experiment::SweepResult;
use crate::experiment::advice::group_rows;
use crate::report::render::chart::axis::{AxisRange, is_logarithmic};
use crate::report::sweeps::sweep_answer::view::SweepView;

/// The values that the rows have on some axes.
pub(super) struct Levels {
    pub(super) axes: Vec<usize>,
    /// One row with each value.
    pub(super) examples: Vec<usize>,
    /// For each row, the index of its value.
    of_row: Vec<usize>,
}

impl Levels {
    fn new(sweep: &SweepResult, axes: &[usize]) -> Levels {
        Levels::from_groups(sweep, axes, &group_rows(sweep, axes))
    }

    fn from_groups(sweep: &SweepResult, axes: &[usize], groups: &[Vec<usize>]) -> Levels {
        let mut of_row = vec![0; sweep.rows.len()];
        for (level, rows) in groups.iter().enumerate() {
            for &row in rows {
                of_row[row] = level;
            }
        }
        Levels { axes: axes.to_vec(), examples: groups.iter().map(|rows| rows[0]).collect(), of_row }
    }

    pub(super) fn count(&self) -> usize {
        self.examples.len()
    }
}

/// The rows that share their conditions.
pub(super) struct ConditionRows {
    /// The index of the condition's value on each axis.
    pub(super) at: Vec<usize>,
    /// All rows, ascending.
    pub(super) rows: Vec<usize>,
    /// The row of each team at each step.
    pub(super) curves: Vec<Vec<Option<usize>>>,
}

pub(super) struct Grid {
    pub(super) steps: Levels,
    pub(super) teams: Levels,
    /// The conditions that vary, each with a single axis.
    pub(super) axes: Vec<Levels>,
    pub(super) conditions: Vec<ConditionRows>,
    /// The range of the steps.
    pub(super) range: AxisRange,
}

impl Grid {
    /// Returns `None` if the sweep has no numeric axis, or lacks a combination of conditions.
    pub(super) fn new(view: &SweepView<'_>) -> Option<Grid> {
        let sweep = view.sweep;
        let along = [view.along?];
        let x = |rows: &[usize]| view.x(rows[0]).unwrap_or(0.0);
        let mut by_step = group_rows(sweep, &along);
        by_step.sort_by(|a, b| x(a).total_cmp(&x(b)));
        let steps = Levels::from_groups(sweep, &along, &by_step);

        let low = x(by_step.first()?);
        let high = x(by_step.last()?);
        let range = AxisRange { low, high, is_log: is_logarithmic(low, high) };

        let (team_axes, condition_axes): (Vec<usize>, Vec<usize>) =
            view.across.iter().partition(|axis| view.advice.choices.contains(axis));
        let teams = Levels::new(sweep, &team_axes);
        let axes: Vec<Levels> = condition_axes.iter().map(|&axis| Levels::new(sweep, &[axis])).collect();
        let groups = group_rows(sweep, &condition_axes);
        if axes.iter().map(Levels::count).try_fold(1, usize::checked_mul) != Some(groups.len()) {
            return None;
        }

        let mut conditions = Vec::new();
        for rows in groups {
            let mut curves = vec![vec![None; steps.count()]; teams.count()];
            for &row in &rows {
                curves[teams.of_row[row]][steps.of_row[row]] = Some(row);
            }
            let at = axes.iter().map(|axis| axis.of_row[rows[0]]).collect();
            conditions.push(ConditionRows { at, rows, curves });
        }
        Some(Grid { steps, teams, axes, conditions, range })
    }

    /// Returns the team and the step of a row.
    pub(super) fn place(&self, row: usize) -> (usize, usize) {
        (self.teams.of_row[row], self.steps.of_row[row])
    }

    /// Returns the index of a row's value on each axis of conditions.
    pub(super) fn condition_of(&self, row: usize) -> Vec<usize> {
        self.axes.iter().map(|axis| axis.of_row[row]).collect()
    }
}
