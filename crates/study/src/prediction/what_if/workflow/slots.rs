//! Advises how many of the slots that all requests share to use. A slot lets one call use a limited tool, or one request
//! be served by a pool of workers.

use crate::experiment::SweepResult;
use crate::experiment::advice::{AdviceGoal, Candidate, choose, group_rows};
use crate::experiment::replication::runner;
use crate::experiment::requests::Bottleneck;
use crate::experiment::result::is_agents;
use crate::prediction::what_if::workflow::question::Question;
use crate::prediction::what_if::workflow::row::{WorkflowRow, main_time};
use crate::scenario::Node;

/// What a lifted limit counts as. It leaves room to add the slots of other axes.
const NO_LIMIT: u32 = 1 << 28;

/// The advice among rows that differ only in their slots and their concurrency.
#[derive(Clone, Debug)]
pub struct SlotAdvice {
    /// The indices of the rows that are compared.
    pub rows: Vec<usize>,
    /// The row with the fewest slots that is nearly as fast as having no limits, or else the fastest row. `None` if all
    /// rows are overloaded or fail.
    pub advised: Option<usize>,
    /// True if the advised row is nearly as fast as it would be without limits.
    pub is_enough: bool,
    /// The seconds that the fastest row would take if the swept slots were unlimited.
    pub unlimited: Option<f64>,
    /// The row with the next smaller number of slots than the advised row, among the rows that can be advised.
    pub fewer: Option<usize>,
}

/// What a sweep shows about the shared slots.
#[derive(Clone, Debug, Default)]
pub struct SlotFindings {
    /// The axes that are numbers of slots, by their index.
    pub axes: Vec<(usize, Bottleneck)>,
    /// One for each combination of the other axes. Empty unless slots are swept.
    pub advice: Vec<SlotAdvice>,
}

impl SlotFindings {
    /// Analyses a sweep. `best` has the best row of each set of rows that differ only in concurrency.
    pub(super) fn new(
        question: Question<'_>,
        result: &SweepResult,
        rows: &[WorkflowRow],
        best: &[Option<usize>],
    ) -> SlotFindings {
        let varies = |axis: usize| result.rows.iter().any(|row| row.axes[axis] != result.rows[0].axes[axis]);
        let owners =
            result.axes.iter().enumerate().filter_map(|(axis, path)| Some((axis, Bottleneck::with_slots_at(path)?)));
        let axes = owners.filter(|(axis, _)| varies(*axis)).collect();

        let mut findings = SlotFindings { axes, advice: Vec::new() };
        if findings.axes.is_empty() {
            return findings;
        }

        let mut is_best = vec![false; rows.len()];
        for &row in best.iter().flatten() {
            is_best[row] = true;
        }
        let groups = group_rows(result, &findings.conditions(result));
        let adviser = Adviser { question, result, rows, is_best, findings: &findings };
        findings.advice = runner::map(&groups, |group| adviser.advise(group));
        findings
    }

    /// Returns the axes that are neither slots nor the concurrency.
    pub fn conditions(&self, result: &SweepResult) -> Vec<usize> {
        let is_choice =
            |axis: usize| is_agents(&result.axes[axis]) || self.axes.iter().any(|(slot_axis, _)| *slot_axis == axis);
        (0..result.axes.len()).filter(|&axis| !is_choice(axis)).collect()
    }
}

/// Chooses among the rows of a sweep whose axes vary the slots.
struct Adviser<'a> {
    question: Question<'a>,
    result: &'a SweepResult,
    rows: &'a [WorkflowRow],
    /// By row: true if the row has the best concurrency for its other values.
    is_best: Vec<bool>,
    findings: &'a SlotFindings,
}

impl Adviser<'_> {
    /// Returns the sum of the swept slots of a row. The value `none`, which lifts a limit, counts as more than any
    /// number.
    fn swept_slots(&self, row: usize) -> u32 {
        let values = self.findings.axes.iter().map(|(axis, _)| &self.result.rows[row].axes[*axis]);
        values.map(|value| value.parse().unwrap_or(NO_LIMIT)).fold(0, u32::saturating_add)
    }

    /// Returns the time of a row that can be advised.
    fn seconds(&self, row: usize) -> Option<f64> {
        let can_be_advised = self.is_best[row] && !self.rows[row].is_overloaded();
        if can_be_advised { self.rows[row].seconds } else { None }
    }

    fn seconds_without_limits(&self, row: usize) -> Option<f64> {
        let keys: Vec<String> = self.findings.axes.iter().map(|(_, owner)| owner.key()).collect();
        let lifted: Vec<(&str, Node)> = keys.iter().map(|key| (key.as_str(), Node::from("none"))).collect();
        let stats = self.question.simulate(&self.question.sweep.point(row), &lifted)?;
        let row = &self.rows[row];
        if stats.fails_too_often() && !row.fails_by_design { None } else { stats.times[main_time(row.has_percentiles)] }
    }

    /// Advises the row of `group` with the fewest slots that is nearly as fast as having no limits.
    fn advise(&self, group: &[usize]) -> SlotAdvice {
        let mut advice =
            SlotAdvice { rows: group.to_vec(), advised: None, is_enough: false, unlimited: None, fewer: None };
        let timed: Vec<(usize, f64)> = group.iter().filter_map(|&row| Some((row, self.seconds(row)?))).collect();
        let Some(&(fastest, best_seconds)) = timed.iter().min_by(|(_, a), (_, b)| a.total_cmp(b)) else {
            return advice;
        };

        // The fastest row that was tried may still wait long, so the yardstick is a run without limits.
        advice.unlimited = self.seconds_without_limits(fastest);
        let yardstick = advice.unlimited.map_or(best_seconds, |seconds| seconds.min(best_seconds));
        let mut goal = AdviceGoal::default();
        goal.deadline = Some(yardstick * (1.0 + goal.time_tolerance));
        let candidates: Vec<Candidate> =
            timed.iter().map(|&(row, seconds)| Candidate::new(self.swept_slots(row), seconds, seconds, 0.0)).collect();
        let Some(choice) = choose(&candidates, &goal) else { return advice };
        let advised = if choice.misses_deadline { fastest } else { timed[choice.team].0 };

        let smaller =
            timed.iter().map(|(row, _)| *row).filter(|&row| self.swept_slots(row) < self.swept_slots(advised));
        advice.fewer = smaller.max_by_key(|&row| self.swept_slots(row));
        advice.advised = Some(advised);
        advice.is_enough = !choice.misses_deadline;
        advice
    }
}
