//! Accumulates the replications of one point in order. It keeps sums, the values needed for quantiles, and a
//! `Reference`: the figures of each replication that a comparison with another point needs.
//!
//! Replications arrive in batches, and the results do not depend on how they were divided. To keep the digest
//! independent of the batches too, it is computed over fixed pieces of `PIECE` replications.

use crate::engine::Digest;
use crate::experiment::Replications;
use crate::experiment::incident_sums::IncidentSums;
use crate::experiment::replication::runner::{self, PIECE};
use crate::experiment::requests::RequestMetric;
use crate::experiment::spend::Spend;
use crate::experiment::work_bounds::WorkBounds;
use crate::record::{Ending, METRICS, TimeBudget};
use crate::scaling::log_histogram::LogHistogram;
use crate::scaling::stats::{Summary, Welford, t95};

/// Greatest number of values of a metric that are kept for exact quantiles. Above it a histogram counts them.
pub const EXACT: usize = 1 << 17;
/// From this many completed runs on, the metrics are summarised on several threads.
const PARALLEL_FROM: usize = 4096;

/// Accumulated replications of a point.
#[derive(Clone, Debug, Default)]
pub struct PointAccumulator {
    /// The numbers of completed, stalled and timed-out runs, in that order.
    pub endings: [usize; 3],
    /// Consumption of the runs that did not complete.
    pub unfinished: Spend,
    /// Time budget summed over the completed replications.
    pub budget: TimeBudget,
    /// Incidents summed over the completed replications.
    pub incidents: IncidentSums,
    /// Names of the resources whose queues the budget lists separately.
    pub queues: Vec<String>,
    /// Values of each replication for comparisons.
    pub reference: Reference,
    /// The values of each metric, in the order of [`METRICS`]. It is empty for a baseline, which needs no metrics.
    columns: Vec<MetricColumn>,
    /// The combined digest of all full pieces.
    full_pieces_digest: Option<Digest>,
    /// The digest of the last piece, while that piece is not full.
    open_piece_digest: Option<Digest>,
}

/// Values of every replication of a point that comparisons need.
#[derive(Clone, Debug, Default)]
pub struct Reference {
    /// Team size.
    pub agents: u32,
    /// Makespan in seconds, by replication.
    pub makespans: Vec<f64>,
    /// Tokens, input and output, by replication.
    pub tokens: Vec<f64>,
    /// For each replication, true if it completed.
    pub completed: Vec<bool>,
    /// The amount of work in each replication; empty if all replications have the same work.
    pub works: Vec<WorkBounds>,
}

impl Reference {
    /// Number of replications.
    pub fn len(&self) -> u64 {
        self.completed.len() as u64
    }

    /// Returns true without replications.
    pub fn is_empty(&self) -> bool {
        self.completed.is_empty()
    }

    /// Returns the makespans of `base` and of `self` for each replication that completed in both.
    pub fn paired<'a>(&'a self, base: &'a Reference) -> impl Iterator<Item = (f64, f64)> + Clone + 'a {
        let base_times = base.makespans_if_completed();
        let team_times = self.makespans_if_completed();
        base_times.zip(team_times).filter_map(|(base_time, team_time)| Some((base_time?, team_time?)))
    }

    /// Returns the makespan of each replication, or `None` for a replication that did not complete.
    fn makespans_if_completed(&self) -> impl Iterator<Item = Option<f64>> + Clone + '_ {
        self.makespans.iter().zip(&self.completed).map(|(&makespan, &completed)| completed.then_some(makespan))
    }

    /// Returns the mean tokens of the completed runs among the first `replications`; 0 if there are none.
    pub fn mean_tokens(&self, replications: usize) -> f64 {
        let known = self.tokens.iter().zip(&self.completed).take(replications).filter(|(_, completed)| **completed);
        let (sum, n) = known.fold((0.0, 0_usize), |(sum, n), (tokens, _)| (sum + tokens, n + 1));
        sum / n.max(1) as f64
    }

    /// Mean work of the first replications; `None` if all have the same.
    pub fn work_of_first(&self, replications: usize) -> Option<WorkBounds> {
        WorkBounds::mean(&self.works[..self.works.len().min(replications)])
    }

    /// Moments of the completed makespans.
    pub fn makespan(&self) -> Welford {
        let completed = self.makespans.iter().zip(&self.completed).filter(|(_, completed)| **completed);
        completed.map(|(makespan, _)| *makespan).collect()
    }

    fn add(&mut self, sample: &Replications) {
        self.agents = sample.agents;
        self.makespans.extend_from_slice(sample.all_makespans());
        let input = sample.all_input_tokens();
        let output = sample.all_output_tokens();
        self.tokens.extend(input.iter().zip(output).map(|(input, output)| input + output));
        self.completed.extend(sample.endings.iter().map(|ending| *ending == Ending::Completed));
        self.works.extend_from_slice(&sample.works);
    }
}

impl PointAccumulator {
    /// Creates the accumulator of a point, with every figure.
    pub fn for_point() -> PointAccumulator {
        PointAccumulator {
            columns: METRICS.iter().map(|_| MetricColumn::default()).collect(),
            ..PointAccumulator::default()
        }
    }

    /// Creates the accumulator of a baseline, with the reference only.
    pub fn for_baseline(reference: Reference) -> PointAccumulator {
        PointAccumulator { reference, ..PointAccumulator::default() }
    }

    /// Creates the accumulator of finished replications.
    pub fn from_sample(sample: &Replications) -> PointAccumulator {
        let mut accumulator = PointAccumulator::for_point();
        accumulator.add(sample);
        // The sample may span several pieces, and its digest already covers all of them.
        accumulator.full_pieces_digest = Some(sample.digest);
        accumulator.open_piece_digest = None;
        accumulator
    }

    /// Number of replications.
    pub fn len(&self) -> u64 {
        self.reference.len()
    }

    /// Returns true without replications.
    pub fn is_empty(&self) -> bool {
        self.reference.is_empty()
    }

    /// Returns the digest that the next replication continues.
    pub fn open_digest(&self) -> Digest {
        self.open_piece_digest.unwrap_or_default()
    }

    /// Returns the fingerprint of all replications in order: a digest of the digests of each piece of `PIECE` runs.
    pub fn digest(&self) -> Digest {
        join_digests(self.full_pieces_digest, self.open_piece_digest).unwrap_or_default()
    }

    /// Adds the replications that follow. A sample that starts inside a piece must continue
    /// [`PointAccumulator::open_digest`], and no sample may extend beyond the end of its piece.
    pub fn add(&mut self, sample: &Replications) {
        self.reference.add(sample);
        for (count, ending) in self.endings.iter_mut().zip([Ending::Completed, Ending::Stalled, Ending::OutOfTime]) {
            *count += sample.count(ending);
        }
        self.budget += sample.budget;
        self.incidents.append(&sample.incidents);
        if self.queues.is_empty() {
            self.queues.clone_from(&sample.queues);
        }

        self.open_piece_digest = Some(sample.digest);
        let is_piece_full = self.len().is_multiple_of(PIECE);
        if is_piece_full {
            self.full_pieces_digest = join_digests(self.full_pieces_digest, self.open_piece_digest.take());
        }

        self.add_metrics(sample);
    }

    /// Adds the metrics of the completed runs to the columns, and the consumption of the other runs to `unfinished`.
    fn add_metrics(&mut self, sample: &Replications) {
        let completed_runs = sample.count(Ending::Completed);
        let all_completed = completed_runs == sample.endings.len();
        if !all_completed {
            self.add_unfinished(sample);
        }
        for (column, values) in self.columns.iter_mut().zip(&sample.columns) {
            // A sample stores no values for a metric that is zero in every run.
            if values.is_empty() {
                column.add_zeros(completed_runs);
            } else if all_completed {
                column.extend(values);
            } else {
                let completed = values.iter().zip(&sample.endings).filter(|(_, ending)| **ending == Ending::Completed);
                column.extend(&completed.map(|(value, _)| *value).collect::<Vec<_>>());
            }
        }
    }

    fn add_unfinished(&mut self, sample: &Replications) {
        let input = sample.all_input_tokens();
        let output = sample.all_output_tokens();
        let cost = sample.all_costs();
        for (run, ending) in sample.endings.iter().enumerate() {
            if *ending != Ending::Completed {
                self.unfinished += Spend { tokens: input[run] + output[run], cost: cost[run] };
            }
        }
    }

    /// Returns the summary of every metric over the completed replications. Each entry is `None` if no run completed.
    /// For a figure of requests, the mean and its interval are taken over all requests.
    pub fn summaries(&mut self) -> Vec<Option<Summary>> {
        let [completed_runs, ..] = self.endings;
        let t = t95(completed_runs);
        let mut summaries: Vec<_> = if completed_runs < PARALLEL_FROM {
            self.columns.iter_mut().map(|column| column.summary(t)).collect()
        } else {
            runner::map_mut(&mut self.columns, |column| column.summary(t))
        };

        if self.incidents.requests.has_requests() {
            self.pool_requests(&mut summaries);
        }
        summaries
    }

    /// Replaces the mean of each figure of requests, and its interval, by those of all requests together.
    fn pool_requests(&self, summaries: &mut [Option<Summary>]) {
        let requests = &self.incidents.requests;
        let Reference { makespans, works, .. } = &self.reference;
        for (metric, summary) in METRICS.iter().zip(summaries) {
            let Some(summary) = summary else { continue };
            if let Some(kind) = RequestMetric::named(metric.name)
                && let Some(estimate) = requests.estimate(kind, summary, makespans, works)
            {
                estimate.store(kind, summary);
            } else if requests.is_of_stream()
                && metric.name == "response_p95_s"
                && let Some(p95) = requests.estimate(RequestMetric::P95, summary, makespans, works)
            {
                summary.mean = p95.value;
                summary.half_width = p95.interval().half_width;
            } else if metric.name == "response_s" {
                summary.half_width *= requests.widening(summary.n);
            }
        }
    }
}

/// Appends the digest of the next piece to the digest of the earlier pieces. Either digest may be missing.
fn join_digests(earlier: Option<Digest>, next: Option<Digest>) -> Option<Digest> {
    let (Some(mut joined), Some(next)) = (earlier, next) else { return earlier.or(next) };
    joined.add(next.value());
    Some(joined)
}

/// Values of a metric: all of them up to [`EXACT`], then a histogram.
#[derive(Clone, Debug)]
enum MetricColumn {
    /// The values so far are all the same. Most metrics are always 0 in a scenario, and some are always 1.
    Constant {
        value: f64,
        count: usize,
    },
    Exact(Vec<f64>),
    Counted(LogHistogram),
}

impl Default for MetricColumn {
    fn default() -> MetricColumn {
        MetricColumn::Constant { value: 0.0, count: 0 }
    }
}

impl MetricColumn {
    fn add_zeros(&mut self, more: usize) {
        if let MetricColumn::Constant { value: 0.0, count } = self {
            *count += more;
            return;
        }
        self.repeat(0.0, more);
    }

    fn repeat(&mut self, value: f64, times: usize) {
        let copies = vec![value; times.min(PIECE as usize)];
        for added in (0..times).step_by(PIECE as usize) {
            self.extend(&copies[..copies.len().min(times - added)]);
        }
    }

    fn extend(&mut self, values: &[f64]) {
        if let (MetricColumn::Constant { value, count: 0 }, Some(&first)) = (&mut *self, values.first())
            && first.is_normal()
        {
            *value = first;
        }

        match self {
            MetricColumn::Constant { value, count } if values.iter().all(|new| new.to_bits() == value.to_bits()) => {
                *count += values.len();
            }
            &mut MetricColumn::Constant { value, count } => {
                *self = MetricColumn::Exact(Vec::new());
                self.repeat(value, count);
                self.extend(values);
            }
            MetricColumn::Exact(known) if known.len() + values.len() <= EXACT => known.extend_from_slice(values),
            MetricColumn::Exact(known) => {
                let mut histogram = LogHistogram::default();
                histogram.push_all(known);
                histogram.push_all(values);
                *self = MetricColumn::Counted(histogram);
            }
            MetricColumn::Counted(histogram) => histogram.push_all(values),
        }
    }

    /// Summarises the values. `t` is the quantile of Student's distribution for the confidence interval.
    fn summary(&mut self, t: f64) -> Option<Summary> {
        match self {
            MetricColumn::Constant { value, count } => {
                // Two equal values have the same moments and quantiles as any larger number of them.
                let mut pair = [*value; 2];
                let kept = pair.len().min(*count);
                let summary = Summary::from_sample_with_t(&mut pair[..kept], t)?;
                Some(Summary { n: *count, ..summary })
            }
            MetricColumn::Exact(values) => Summary::from_sample_with_t(values, t),
            MetricColumn::Counted(histogram) => histogram.summary(t),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counting_zeros_gives_the_same_summary_as_storing_them() {
        for zeros in [0, 1, 2, 700, EXACT, EXACT + 1] {
            for later in [&[][..], &[3.0, 0.0, 5.0]] {
                let mut counted = MetricColumn::default();
                counted.add_zeros(zeros);
                let mut stored = MetricColumn::Exact(Vec::new());
                stored.extend(&vec![0.0; zeros]);

                if !later.is_empty() {
                    for column in [&mut counted, &mut stored] {
                        column.extend(later);
                        column.add_zeros(4);
                    }
                }

                assert_eq!(counted.summary(2.0), stored.summary(2.0), "{zeros} zeros, then {later:?}");
            }
        }
    }

    #[test]
    fn counting_a_constant_gives_the_same_summary_as_storing_it() {
        for (value, copies) in [(1.0, 1), (0.3, 2), (-2.5, 700), (0.3, EXACT), (0.3, EXACT + 1)] {
            for (later, zeros) in [(&[][..], 0), (&[][..], 4), (&[0.3, 5.0][..], 0)] {
                let summaries = [MetricColumn::default(), MetricColumn::Exact(Vec::new())].map(|mut column| {
                    column.repeat(value, copies);
                    column.extend(later);
                    column.add_zeros(zeros);
                    column.summary(2.0).expect("not empty")
                });

                assert_eq!(summaries[0], summaries[1], "{copies} times {value}, then {later:?} and {zeros} zeros");
                assert_eq!(summaries[0].n, copies + later.len() + zeros);
            }
        }
    }
}
