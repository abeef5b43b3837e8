//! The time, cost, quality and completion of each run of one team, which the search for the best team compares.
//!
//! Runs are stored in the order of their replication numbers, so that the runs of two teams can be compared in pairs.

use crate::experiment::advice::{Correction, TimeMetric};
use crate::experiment::batches::BatchSums;
use crate::experiment::requests::RequestMetric;
use crate::experiment::{PointResult, Replications};
use crate::record::Ending;
use crate::scaling::stats::{Summary, nth_smallest, paired_difference};
use crate::scaling::{Interval, Variances};

/// Objective of a selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Objective {
    /// The least mean makespan. A stream of tasks may instead be judged by its mean response time, and a workflow under
    /// load by the 95th percentile of the time of its requests.
    Time,
    /// The least mean cost of a run; without prices, tokens.
    Cost,
    /// The greatest mean quality.
    Quality,
    /// The least mean of a run's cost plus its time, where each second has a price.
    CostWithTime,
}

/// The three basic objectives, in the order of every table. `CostWithTime`, which combines two of them, is left out.
pub const OBJECTIVES: [Objective; 3] = [Objective::Time, Objective::Cost, Objective::Quality];

impl Objective {
    /// Name on the command line and in files.
    pub fn name(self) -> &'static str {
        match self {
            Objective::Time => "time",
            Objective::Cost => "cost",
            Objective::Quality => "quality",
            Objective::CostWithTime => "cost_with_time",
        }
    }

    /// Converts a value of this objective to a loss, for which less is always better.
    pub(super) fn loss(self, value: f64) -> f64 {
        if self == Objective::Quality { -value } else { value }
    }
}

/// The figures of a team's replications 0, 1, 2 and so on, with one column for each figure.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Runs {
    /// Four columns with one value per replication: time, cost, quality, and cost with the time priced in.
    columns: [Vec<f64>; 4],
    /// Whether each replication completed.
    completed: Vec<bool>,
    /// The time that [`Objective::Time`] measures.
    pub(crate) time: TimeMetric,
    /// True if each run is one request of a workflow.
    pub(super) is_one_request: bool,
    /// The replications behind the advice and all reported figures, as the row of a sweep. They are the pilot, and more
    /// if the advice is a close call.
    pub(super) row: Option<Box<PointResult>>,
    /// A correction of the simulated times, learned from recorded teams. Only the advice applies it.
    pub(super) correction: Option<Correction>,
    /// True if the team was clearly beaten while close teams got more runs, and so got no further runs.
    pub(super) is_dropped: bool,
    /// True if the team has the scenario's own architecture.
    pub(super) has_own_architecture: bool,
    /// True if the team is undecided under a deadline, and further runs would have taken too many events.
    pub(super) is_cut_short: bool,
    /// True if nothing in the team's runs is random, and they have all had the same time and cost.
    pub(super) are_all_equal: bool,
    /// Set if the team's pilot ended early because its time and cost were known.
    pub(super) early_pilot: Option<EarlyPilot>,
}

/// A pilot that has ended early.
#[derive(Clone, Copy, Debug)]
pub(super) struct EarlyPilot {
    pub(super) runs: u64,
    /// An upper bound on the standard deviation that the stated times give the time of a run.
    pub(super) deviation_bound: f64,
}

impl Runs {
    /// Appends the next replications. `price_per_second` converts time to cost for `Objective::CostWithTime`.
    pub(super) fn append(&mut self, sample: &Replications, has_prices: bool, price_per_second: f64) {
        let [times, cost, quality, cost_with_time] = &mut self.columns;
        times.extend(sample.all(self.time.name()));
        quality.extend(sample.all("quality"));

        if has_prices {
            cost.extend(sample.all_costs());
        } else {
            let tokens = sample.all_input_tokens().iter().zip(sample.all_output_tokens());
            cost.extend(tokens.map(|(input, output)| input + output));
        }

        let first_new = cost_with_time.len();
        for (seconds, run_cost) in times[first_new..].iter().zip(&cost[first_new..]) {
            cost_with_time.push(run_cost + price_per_second * seconds);
        }
        self.completed.extend(sample.endings.iter().map(|&ending| ending == Ending::Completed));
    }

    /// Keeps the first `replications`.
    pub(super) fn truncate(&mut self, replications: usize) {
        for column in &mut self.columns {
            column.truncate(replications);
        }
        self.completed.truncate(replications);
    }

    /// Returns the first `replications`.
    pub(super) fn first(&self, replications: usize) -> Runs {
        let mut runs = self.clone();
        runs.truncate(replications);
        runs
    }

    /// Returns the row of a sweep over the replications behind the advice.
    pub fn row(&self) -> Option<&PointResult> {
        self.row.as_deref()
    }

    /// Returns true if the pilot ended early, because the team's time and cost were known.
    pub fn has_stopped_early(&self) -> bool {
        self.early_pilot.is_some()
    }

    /// Returns the number of replications behind the advice.
    pub(super) fn advice_run_count(&self) -> usize {
        self.row().map_or(0, |row| row.runs)
    }

    /// Summarises an objective over the replications behind the advice. Reports show this figure, so that they compare
    /// the teams on the same random numbers, however long each team stayed in the selection.
    pub fn figure(&self, objective: Objective) -> Option<Summary> {
        if objective == Objective::Time {
            // Unlike the column, the row pools the requests of all runs, and uses what is known exactly about their mean.
            let row = self.row()?;
            let is_request_time = self.is_one_request && row.has_requests();
            return row.metric(if is_request_time { RequestMetric::Mean.name() } else { self.time.name() }).copied();
        }
        self.summary_of_completed(self.column(objective).get(..self.advice_run_count())?)
    }

    fn summary_of_completed(&self, column: &[f64]) -> Option<Summary> {
        Summary::from_sample(&mut self.only_completed(column).collect::<Vec<_>>())
    }

    /// Returns the values of a column that belong to completed runs.
    fn only_completed(&self, column: &[f64]) -> impl Iterator<Item = f64> {
        column.iter().zip(&self.completed).filter(|(_, is_completed)| **is_completed).map(|(value, _)| *value)
    }

    /// Sums the replications behind the advice by batch.
    pub(super) fn batch_sums(&self) -> BatchSums {
        let mut sums = BatchSums::default();
        let [time, cost, quality, _] = &self.columns;
        for (run, is_completed) in self.completed.iter().enumerate().take(self.advice_run_count()) {
            sums.add(is_completed.then(|| [time[run], cost[run], quality[run]]));
        }
        sums
    }

    /// Number of replications.
    pub fn len(&self) -> usize {
        self.completed.len()
    }

    /// Returns true without replications.
    pub fn is_empty(&self) -> bool {
        self.completed.is_empty()
    }

    /// Number of completed runs.
    pub fn completed(&self) -> usize {
        self.completed.iter().filter(|&&completed| completed).count()
    }

    /// Returns the completion rate: the fraction of all runs that completed, or 0 without runs.
    pub fn completing(&self) -> f64 {
        self.completed() as f64 / self.len().max(1) as f64
    }

    /// Returns the number of completed runs whose value of the objective is at most `limit`.
    pub(super) fn within(&self, objective: Objective, limit: f64) -> usize {
        self.completed_values(objective).filter(|&value| value <= limit).count()
    }

    /// Quantile over all runs, completed or not; infinite where too few complete.
    pub fn quantile(&self, objective: Objective, share: f64) -> f64 {
        let mut values: Vec<f64> = self.completed_values(objective).collect();
        let rank = (share * self.len() as f64).ceil() as usize;
        nth_smallest(&mut values, rank.max(1) - 1).unwrap_or(f64::INFINITY)
    }

    /// Summary over completed runs; `None` if no run completed.
    pub fn summary(&self, objective: Objective) -> Option<Summary> {
        self.summary_of_completed(self.column(objective))
    }

    fn completed_values(&self, objective: Objective) -> impl Iterator<Item = f64> {
        self.only_completed(self.column(objective))
    }

    fn column(&self, objective: Objective) -> &[f64] {
        let [times, cost, quality, cost_with_time] = &self.columns;
        match objective {
            Objective::Time => times,
            Objective::Cost => cost,
            Objective::Quality => quality,
            Objective::CostWithTime => cost_with_time,
        }
    }

    /// Value in a replication, if it completed.
    pub(super) fn value(&self, objective: Objective, replication: usize) -> Option<f64> {
        let completed = *self.completed.get(replication)?;
        if completed { self.column(objective).get(replication).copied() } else { None }
    }

    /// Returns the pairs (this team's value, the other team's value) of the replications that both teams completed.
    pub(super) fn pairs<'a>(&'a self, other: &'a Runs, objective: Objective) -> impl Iterator<Item = (f64, f64)> + 'a {
        let both_completed = self.completed.iter().zip(&other.completed).map(|(own, theirs)| *own && *theirs);
        let values = self.column(objective).iter().zip(other.column(objective));
        values
            .zip(both_completed)
            .filter(|(_, both_completed)| *both_completed)
            .map(|((own, theirs), _)| (*own, *theirs))
    }

    /// Returns by how much this team's value exceeds the other team's: the paired difference with its 95 % interval.
    /// Returns `None` if the teams completed no replication in common.
    pub fn beyond(&self, other: &Runs, objective: Objective) -> Option<Interval> {
        paired_difference(self.pairs(other, objective))
    }

    /// Returns the variance of the difference from another team, both with and without pairing the runs.
    pub(super) fn noise(&self, other: &Runs, objective: Objective) -> Variances {
        Variances::from_pairs(self.pairs(other, objective))
    }

    /// Returns true if both teams have the same completion and the same value of every objective in each run that
    /// both have made.
    pub(super) fn is_twin(&self, other: &Runs) -> bool {
        let mut values = self.columns.iter().zip(&other.columns).flat_map(|(own, theirs)| own.iter().zip(theirs));
        self.completed.iter().zip(&other.completed).all(|(own, theirs)| own == theirs)
            && values.all(|(a, b)| a.total_cmp(b).is_eq())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Completed runs with the time, cost and quality of each.
    pub(in crate::experiment::optimal) fn runs(rows: &[(f64, f64, f64)]) -> Runs {
        let column = |of: fn(&(f64, f64, f64)) -> f64| rows.iter().map(of).collect();
        let columns = [column(|r| r.0), column(|r| r.1), column(|r| r.2), column(|r| r.1)];
        Runs { columns, completed: vec![true; rows.len()], ..Runs::default() }
    }

    #[test]
    fn statistics_ignore_unfinished_runs() {
        let mut some = runs(&[(1.0, 10.0, 1.0), (9.0, 90.0, 0.0), (3.0, 30.0, 0.5), (5.0, 20.0, 1.0)]);
        some.completed[1] = false;
        let all = runs(&[(2.0, 1.0, 1.0), (2.0, 1.0, 1.0), (2.0, 1.0, 1.0), (2.0, 1.0, 1.0)]);

        assert_eq!((some.len(), some.completed(), some.completing()), (4, 3, 0.75));
        assert!((some.summary(Objective::Time).expect("three").mean - 3.0).abs() < 1e-12);
        assert_eq!(some.within(Objective::Time, 4.0), 2);
        assert!((some.beyond(&all, Objective::Time).expect("three pairs").estimate - 1.0).abs() < 1e-12);
        assert_eq!((some.value(Objective::Cost, 1), some.value(Objective::Cost, 2)), (None, Some(30.0)));
        // Three of four complete within 5 s. The fourth never completes.
        assert_eq!((some.quantile(Objective::Time, 0.75), some.quantile(Objective::Time, 0.8)), (5.0, f64::INFINITY));
        assert!(all.is_twin(&all.clone()) && !all.is_twin(&some));
        assert!(Runs::default().is_empty() && Runs::default().summary(Objective::Time).is_none());
    }
}
