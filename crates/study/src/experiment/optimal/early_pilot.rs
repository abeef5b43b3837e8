//! Ends the pilot of a large batch as soon as its time and cost are known, as a sweep does.
//!
//! A few runs cannot show by counting that 95 % of all runs are on time. So such a team is judged by its lead over the
//! deadline, and gets more runs only if that lead is small.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::experiment::optimal::runs::EarlyPilot;
use crate::experiment::optimal::{CandidateTeam, Objective, OptimalQuestion, Runs, TeamRunner};
use crate::experiment::replication::early_stop::{EarlyStop, FIRST_CHECKPOINT, PRECISION};
use crate::experiment::size_rules::share_on_time;

/// The true standard deviation is assumed to be at most `1 + DEVIATION_MARGIN / sqrt(n - 1)` times that of `n` runs. For
/// five runs or more, this lies above the 97.5 % bound of the chi-squared distribution.
const DEVIATION_MARGIN: f64 = 4.0;
/// By Cantelli's inequality, a mean of runs is too low by more than this many standard errors in at most 2.5 % of the
/// samples, for any distribution.
const MEAN_MARGIN: f64 = 6.25;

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
            let mut groups: BTreeMap<(u64, u64), Vec<usize>> = BTreeMap::new();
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
        let most_runs = most_runs.min(self.pilot_limit(question, index, runs));
        let rule = if self.stops_early { EarlyStop::new(&self.scenarios[index]) } else { None };
        // Without a bound on the deviation, only counted runs can show that a team is on time.
        let rule = rule.filter(|rule| question.deadline.is_none() || rule.deviation_bound().is_finite());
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
        runs.early_pilot = Some(EarlyPilot { runs: runs_so_far, deviation_bound: rule.deviation_bound() });
        runs_so_far..runs_so_far
    }
}

impl Runs {
    /// Returns a lower bound on the share of runs within the `deadline`, from the lead of the mean time. It is 0 unless
    /// the pilot has ended early and all runs were on time.
    pub(super) fn share_on_time_by_lead(&self, deadline: f64) -> f64 {
        if self.within(Objective::Time, deadline) < self.len() {
            return 0.0;
        }
        if self.are_all_equal {
            return 1.0;
        }
        let (Some(pilot), Some(time)) = (self.early_pilot, self.summary(Objective::Time)) else { return 0.0 };

        // Constant task times make the time of a run move in steps, so a few equal runs do not prove that all are equal.
        let count = self.len() as f64;
        let least_deviation = PRECISION * time.mean * FIRST_CHECKPOINT as f64 / count;
        let seen_deviation = (time.sd * (1.0 + DEVIATION_MARGIN / (count - 1.0).sqrt())).max(least_deviation);

        // The runs may have missed a rare long task, which would raise both the deviation and the mean.
        let deviation = seen_deviation.max(pilot.deviation_bound);
        let highest_mean = time.mean + time.half_width.max(MEAN_MARGIN * pilot.deviation_bound / count.sqrt());
        share_on_time(deadline - highest_mean, deviation)
    }
}
