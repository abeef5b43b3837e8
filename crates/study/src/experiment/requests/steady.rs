//! Gives a row the figures of the steady state, and warns if a stated count hides them.
//!
//! A point whose requests keep coming first gets the usual short runs, which give the totals of a run and the load.
//! Long runs then replace the times and the success of its requests.

use crate::engine::number;
use crate::experiment::Replications;
use crate::experiment::advice::TimeMetric;
use crate::experiment::requests::load::Steadiness;
use crate::experiment::requests::long_runs::{FIRST_LONG_RUNS, LongRunBudget, with_warm_up};
use crate::experiment::requests::metric::RequestMetric;
use crate::experiment::requests::point::RequestPoint;
use crate::experiment::requests::run_length::{RunLength, longest_cycle, scatter_widely};
use crate::experiment::result::PointResult;
use crate::problem::{Note, plural};
use crate::record::{Ending, METRICS};
use crate::scenario::{ArrivalKind, SharedSteps};

/// The metrics that long runs supply.
const STEADY_METRICS: [&str; 7] = [
    RequestMetric::Mean.name(),
    RequestMetric::P50.name(),
    RequestMetric::P95.name(),
    RequestMetric::P99.name(),
    RequestMetric::Success.name(),
    "response_s",
    "response_p95_s",
];
/// Runs are replaced only by runs that are at least this many times as long.
const MIN_LENGTHENING: usize = 2;
/// A stated count is too low if the steady mean or p95 is higher by more than this share.
const NOTABLE_BIAS: f64 = 0.04;
/// The steps of the long runs that test a stated count.
const STEPS_FOR_WARNING: f64 = 4e5;
/// They are compared with runs of the stated count that have as many requests in all, but at most this many.
const MAX_STATED_REQUESTS: usize = 30_000;
/// The most long runs that test a stated count.
const MAX_RUNS_FOR_WARNING: u64 = 4 * FIRST_LONG_RUNS;
/// The most runs of the stated count beside the first long runs.
const MAX_STATED_RUNS: u64 = 200;

/// What the long runs of a point have reached so far.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RunState {
    /// Longer runs would come next. These may understate the times, so they can only show that a time is too long.
    MayBeTooShort,
    /// More runs of the same length would come next.
    Rough,
    Precise,
}

/// The long runs of a point.
pub(crate) struct LongRuns {
    pub(crate) runs: Replications,
    /// False if the runs are too short for the steady state, whose times may be much longer.
    pub(crate) is_long_enough: bool,
}

/// Returns true if the figure of this metric comes from long runs, where a point has them.
pub(crate) fn is_steady_metric(metric: &str) -> bool {
    STEADY_METRICS.contains(&metric)
}

impl RequestPoint<'_> {
    /// Gives `row` the figures of the steady state if the point's requests keep coming, and returns the long runs.
    /// `row` summarises the short runs, and may already have its load. See [`RequestPoint::with_count`] for `shared`.
    pub(crate) fn settle(
        self,
        row: &mut PointResult,
        budget: LongRunBudget<'_>,
        shared: Option<&mut SharedSteps>,
    ) -> Option<Replications> {
        let long_runs = self.settle_until(row, budget, shared, &|_, state| state == RunState::Precise)?;
        Some(long_runs.runs)
    }

    /// Like [`RequestPoint::settle`], but `is_enough` decides when to stop. It gets the runs so far, and their state.
    pub(crate) fn settle_until(
        self,
        row: &mut PointResult,
        mut budget: LongRunBudget<'_>,
        mut shared: Option<&mut SharedSteps>,
        is_enough: &dyn Fn(&Replications, RunState) -> bool,
    ) -> Option<LongRuns> {
        if !self.is_open_ended() {
            return None;
        }
        if row.load.is_none() {
            self.add_load(row);
        }
        row.steadiness = Some(Steadiness::UNMEASURED);

        // The first runs are repeated at a greater length for as long as their scatter calls for it.
        let mut length = RunLength::of(self, row)?;
        let mut requests = length.within(budget.steps);
        let mut is_long_enough = length.is_reached_by(requests);
        let (scenario, first_runs) = loop {
            let scenario = with_warm_up(self.with_count(requests, shared.as_deref_mut())?);
            let runs = budget.run(&scenario, 0..FIRST_LONG_RUNS);
            let revised = if is_long_enough && !(budget.stop)() { length.revised(&runs, requests) } else { None };
            let Some(revised) = revised else { break (scenario, runs) };
            length = revised;

            let steps_left = budget.steps - (FIRST_LONG_RUNS as usize * requests) as f64 * length.steps_per_request;
            let longer = length.within(steps_left.max(0.0));
            if longer < MIN_LENGTHENING * requests {
                is_long_enough = !scatter_widely(&runs);
                break (scenario, runs);
            }
            if is_enough(&runs, RunState::MayBeTooShort) {
                is_long_enough = false;
                break (scenario, runs);
            }
            budget.steps = steps_left;
            requests = longer;
        };

        // More runs do not make up for runs that are too short.
        let state = |runs: &Replications| if length.is_precise(runs) { RunState::Precise } else { RunState::Rough };
        let can_stop = |runs: &Replications| !is_long_enough || is_enough(runs, state(runs));
        let runs = budget.add_runs_until(&scenario, first_runs, length.steps_per_request * requests as f64, &can_stop);

        let long_row = PointResult::from_sample(Vec::new(), "", &runs, None, &runs.work_of(&scenario));
        if (budget.stop)() || long_row.completed == 0 {
            return None;
        }
        self.adopt(row, &long_row, requests, is_long_enough && length.is_precise(&runs));
        self.adopt_batches(row, &runs);
        Some(LongRuns { runs, is_long_enough })
    }

    /// Copies the figures of long runs with this number of `requests` into `row`.
    fn adopt(self, row: &mut PointResult, long_row: &PointResult, requests: usize, has_settled: bool) {
        for ((metric, summary), steady) in METRICS.iter().zip(&mut row.metrics).zip(&long_row.metrics) {
            if is_steady_metric(metric.name) {
                *summary = *steady;
            }
        }

        // A rate limit starts with a full bucket, so only the long runs may show that it turns requests away.
        let failed_share = Some(long_row.failed_share(requests));
        let load = row.load.map(|load| self.with_failures(load, long_row, requests));

        let is_steady = has_settled && load.is_none_or(|load| !load.is_overloaded);
        row.load = load;
        row.steadiness = Some(Steadiness { is_steady, failed_share });
    }

    /// Takes the noise of the time by which teams are compared from the long runs. An adaptive sweep may have dropped
    /// the team for its short runs, but the long runs overrule that.
    fn adopt_batches(self, row: &mut PointResult, runs: &Replications) {
        let Some(batches) = row.batch_means else { return };
        let batches = if self.scenario.graph.script().is_some() {
            batches.with_times(&runs.by_replication(TimeMetric::RequestP95.name()))
        } else if self.is_judged_by_makespan() {
            batches
        } else {
            batches.with_times(&runs.by_replication(TimeMetric::Response.name())).dropped(false)
        };
        row.batch_means = Some(batches);
    }

    fn is_judged_by_makespan(self) -> bool {
        matches!(self.file.root().key("metric").and_then(|metric| metric.text()), Some("makespan_s" | "speedup"))
    }

    /// Warns if the point has so few requests that their times are notably shorter than in the steady state.
    pub(crate) fn short_count_warning(self) -> Option<Note> {
        let arrivals = self.arrivals().filter(|arrivals| arrivals.stated.has_count && arrivals.gap > 0.0)?;
        let row = self.sampled_row();
        let length = RunLength::of(self, &row)?;
        let requests = length.within(STEPS_FOR_WARNING);
        if length.is_reached_by(arrivals.count) || requests <= arrivals.count || !self.can_queue(&row) {
            return None;
        }

        let budget = LongRunBudget::of_steps(STEPS_FOR_WARNING);
        let stated_requests = MAX_STATED_REQUESTS.min(FIRST_LONG_RUNS as usize * requests);
        let stated_runs = ((stated_requests / arrivals.count) as u64).clamp(FIRST_LONG_RUNS, MAX_STATED_RUNS);
        let long_scenario = with_warm_up(self.with_count(requests, None)?);
        let mut stated = budget.run(self.scenario, 0..stated_runs);
        let mut steady = budget.run(&long_scenario, 0..FIRST_LONG_RUNS);

        // The metric that the advice goes by is named if it is among those that rise.
        let mut figures = [(RequestMetric::P95, "p95"), (RequestMetric::Mean, "mean response time")];
        if arrivals.stated.kind == ArrivalKind::Stream {
            figures.reverse();
        }

        // While a notable rise may be noise, both kinds of runs are doubled.
        let most_runs = budget.most_runs(length.steps_per_request * requests as f64).min(MAX_RUNS_FOR_WARNING);
        let mut factor: u64 = 1;
        let (name, seconds) = loop {
            let rises = figures.map(|(metric, name)| notable_rise(&stated, &steady, metric).map(|rise| (name, rise)));
            if let Some((name, rise)) = rises.into_iter().flatten().find(|(_, rise)| rise.is_clear) {
                break (name, rise.seconds);
            }
            if rises.iter().all(Option::is_none) || 2 * factor * FIRST_LONG_RUNS > most_runs {
                return None;
            }
            stated.append(budget.run(self.scenario, factor * stated_runs..2 * factor * stated_runs));
            steady.append(budget.run(&long_scenario, factor * FIRST_LONG_RUNS..2 * factor * FIRST_LONG_RUNS));
            factor *= 2;
        };

        let kind = arrivals.stated.kind;
        let bound = if length.is_reached_by(requests) { "about" } else { "at least" };
        let text = format!(
            "These times are for {} that find an empty queue. If {}s keep coming, the {name} is {bound} {}; remove {} to \
             see that.",
            plural(number::count(arrivals.count as u64), kind.noun()),
            kind.noun(),
            number::seconds(seconds),
            kind.count_key(),
        );
        Some(Note::warning("short-stream", text))
    }

    /// Returns false if the requests share nothing, so that none is slower for those before it.
    fn can_queue(self, row: &PointResult) -> bool {
        let is_stream = self.scenario.graph.script().is_none();
        let has_cycles = longest_cycle(&self.scenario.mechanisms) > 0.0;
        is_stream || row.load.is_some() || has_cycles || !self.scenario.resources.is_empty()
    }
}

/// A time that is notably longer in the steady state than with the stated count.
#[derive(Clone, Copy)]
struct Rise {
    /// The time in the steady state.
    seconds: f64,
    /// True if the difference exceeds its noise.
    is_clear: bool,
}

fn notable_rise(stated: &Replications, steady: &Replications, metric: RequestMetric) -> Option<Rise> {
    let short = stated.request_metric(metric)?;
    let long = steady.request_metric(metric)?;
    // The intervals of long runs are widened because their upper ends are too low. This needs only the lower end.
    let long_error = (long.value - long.low) / steady.requests().widening(steady.count(Ending::Completed));
    let short_error = short.high - short.value;
    let noise = (long_error * long_error + short_error * short_error).sqrt();

    let excess = long.value - short.value;
    (excess > NOTABLE_BIAS * short.value).then_some(Rise { seconds: long.value, is_clear: excess > noise })
}
