//! Ends the pilot of a large batch as soon as its time and cost are known, as a sweep does.
//!
//! A few runs cannot show by counting that 95 % of all runs are on time. So such a team is judged by its lead over the
//! deadline, and gets more runs only if that lead is small.

use std::ops::Range;

use crate::engine::SortedMap;
use crate::experiment::optimal::{CandidateTeam, Objective, OptimalQuestion, Runs, TeamRunner};
use crate::experiment::replication::early_stop::{EarlyStop, FEWEST_RUNS, PRECISION};

/// The true standard deviation is assumed to be at most `1 + DEVIATION_MARGIN / sqrt(n - 1)` times that of `n` runs. For
/// five runs or more, this lies above the 97.5 % bound of the chi-squared distribution.
const DEVIATION_MARGIN: f64 = 4.0;

impl TeamRunner<'_> {
    /// Brings the runs behind the advice up to `most_runs` for the teams at `indices`, unless fewer are enough.
    pub(super) fn run_pilot(
        &mut self,
        question: &OptimalQuestion,
        indices: &[usize],
        most_runs: u64,
        teams: &mut [CandidateTeam],
    ) {
        loop {
            // Teams that need the same replications run together.
            let mut groups: SortedMap<(u64, u64), Vec<usize>> = SortedMap::new();
            for &index in indices {
                let next = self.next_pilot_runs(question, index, most_runs, &mut teams[index].runs);
                if !next.is_empty() {
                    groups.entry((next.start, next.end)).or_default().push(index);
                }
            }
            if groups.is_empty() {
                return;
            }

            for ((start, end), group) in groups {
                self.run_for_advice(&group, start..end, teams);
            }
        }
    }

    /// Returns the replications that a team needs next. If its pilot ends early, this is recorded in its `runs`.
    fn next_pilot_runs(&self, question: &OptimalQuestion, index: usize, most_runs: u64, runs: &mut Runs) -> Range<u64> {
        let runs_so_far = runs.advice_run_count() as u64;
        let rule = if self.stops_early { EarlyStop::new(&self.scenarios[index]) } else { None };
        let Some(mut rule) = rule else { return runs_so_far..most_runs };
        if runs_so_far > 0 {
            rule.add(&self.advice_samples[index]);
        }
        if !rule.is_known() {
            return runs_so_far..rule.runs_wanted(most_runs);
        }

        let cost = runs.figure(Objective::Cost).map(|cost| cost.interval());
        if question.budget.zip(cost).is_some_and(|(budget, cost)| cost.low() <= budget && budget < cost.high()) {
            return runs_so_far..most_runs;
        }
        runs.early_pilot = Some(runs_so_far);
        runs_so_far..runs_so_far
    }
}

impl Runs {
    /// Returns a lower bound on the share of runs within the `deadline`, from the lead of the mean time. It is 0 unless
    /// the pilot has ended early and all runs were on time.
    pub(super) fn share_on_time_by_lead(&self, deadline: f64) -> f64 {
        if !self.has_stopped_early() || self.within(Objective::Time, deadline) < self.len() {
            return 0.0;
        }
        let Some(time) = self.summary(Objective::Time) else { return 0.0 };

        // Constant task times make the time of a run move in steps, so a few equal runs do not prove that all are equal.
        let count = self.len() as f64;
        let least_deviation = PRECISION * time.mean * FEWEST_RUNS as f64 / count;
        let deviation = (time.sd * (1.0 + DEVIATION_MARGIN / (count - 1.0).sqrt())).max(least_deviation);

        // Cantelli's inequality holds for any distribution.
        let lead = (deadline - time.mean - time.half_width).max(0.0) / deviation;
        1.0 - 1.0 / (1.0 + lead * lead)
    }
}
