//! Reduces a large sweep to as many conditions as the explorer holds. The rows can be added while the sweep runs.

use std::collections::BTreeSet;

use crate::experiment::advice::{Focus, group_rows, is_choice};
use crate::experiment::result::{axis_name, evenly, is_agents};
use crate::experiment::sweep::label;
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::answer::Findings;
use crate::report::listed;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_answer::explorer::builder::Builder;
use crate::report::sweeps::sweep_answer::explorer::page::Explorer;
use crate::report::wording::conditions;

/// The explorer holds at most this many points, which take about 2 MB.
pub(super) const MOST_POINTS: usize = 10_000;

/// The rows of some evenly spaced conditions of a sweep.
pub(crate) struct ThinnedSweep {
    sweep: SweepResult,
    focus: Focus,
    command: Option<String>,
    /// The axes that were thinned, each with the values that are kept.
    kept: Vec<(usize, BTreeSet<String>)>,
    /// Says what is left out.
    note: String,
}

impl ThinnedSweep {
    /// Prepares for the rows of a sweep of `points` points, which `head` describes and `command` repeats. Returns
    /// `None` if the scenario is unknown, if the points are not its grid, or if thinning is not enough.
    pub(crate) fn new(head: &SweepResult, focus: &Focus, points: usize, command: Option<&str>) -> Option<ThinnedSweep> {
        let axes = focus.source.scenario()?.axes();
        let mut values: Vec<Vec<String>> = Vec::new();
        for name in &head.axes {
            values.push(axes.iter().find(|axis| axis.label == *name)?.values.iter().map(label).collect());
        }
        ThinnedSweep::with_values(head, &values, points, focus, command)
    }

    /// Thins a sweep whose rows are all known.
    pub(super) fn from_rows(sweep: &SweepResult, focus: &Focus, command: Option<&str>) -> Option<ThinnedSweep> {
        let mut values: Vec<Vec<String>> = Vec::new();
        for axis in 0..sweep.axes.len() {
            values.push(group_rows(sweep, &[axis]).iter().map(|rows| sweep.rows[rows[0]].axes[axis].clone()).collect());
        }

        let mut thinned = ThinnedSweep::with_values(sweep, &values, sweep.rows.len(), focus, command)?;
        for row in &sweep.rows {
            thinned.add(row);
        }
        Some(thinned)
    }

    fn with_values(
        head: &SweepResult,
        values: &[Vec<String>],
        points: usize,
        focus: &Focus,
        command: Option<&str>,
    ) -> Option<ThinnedSweep> {
        let mut counts: Vec<usize> = values.iter().map(Vec::len).collect();
        if counts.iter().copied().try_fold(1, usize::checked_mul) != Some(points) {
            return None;
        }

        // The longest axis of conditions loses a value, until the points fit. Each keeps its two ends.
        let is_condition = |axis: &usize| !is_agents(&head.axes[*axis]) && !is_choice(&head.axes[*axis]);
        let condition_axes: Vec<usize> = (0..counts.len()).filter(is_condition).collect();
        while counts.iter().product::<usize>() > MOST_POINTS {
            let longest =
                condition_axes.iter().copied().filter(|&axis| counts[axis] > 2).max_by_key(|&axis| counts[axis])?;
            counts[longest] -= 1;
        }

        let mut kept = Vec::new();
        let mut shares = Vec::new();
        for (axis, all) in values.iter().enumerate().filter(|(axis, all)| counts[*axis] < all.len()) {
            kept.push((axis, evenly(all.len(), counts[axis]).into_iter().map(|index| all[index].clone()).collect()));
            let name = conditions::name(axis_name(&head.axes, axis));
            shares.push(format!("{} of {} values of the {name}", count(counts[axis]), count(all.len())));
        }
        let note = format!(
            "The explorer holds {} of {} points: {}. The answer uses all points, and points.csv has them if the sweep \
             is saved with -o.",
            count(counts.iter().product()),
            count(points),
            listed(&shares)
        );

        let sweep = SweepResult {
            scenario: head.scenario.clone(),
            question: head.question.clone(),
            seed: head.seed,
            axes: head.axes.clone(),
            baseline: head.baseline.clone(),
            scaled: head.scaled,
            width: head.width,
            rows: Vec::new(),
        };
        Some(ThinnedSweep { sweep, focus: focus.clone(), command: command.map(str::to_owned), kept, note })
    }

    /// Keeps a row if it belongs to one of the kept conditions.
    pub(crate) fn add(&mut self, row: &PointResult) {
        if self.kept.iter().all(|(axis, values)| values.contains(&row.axes[*axis])) {
            self.sweep.rows.push(row.clone());
        }
    }

    /// Returns the explorer of the kept rows. Each condition has the same advice and verdicts as in the whole sweep.
    pub(crate) fn explorer(&self) -> Option<Explorer> {
        let answer = SweepAnswer::of(&self.sweep, &Findings::of_teams(&self.sweep, &self.focus));
        let builder = Builder::new(&answer, answer.points(), None)?;
        Explorer::build(&builder, self.command.as_deref(), &self.note)
    }
}

fn count(number: usize) -> String {
    number::count(number as u64)
}
