//! The long runs that measure requests in the steady state: how long they are, and how many are made.
//!
//! A run starts with an empty queue. At a utilisation `u`, the queue needs about `2 / (1 - u)^2` requests to forget
//! that, and it takes another `L` to fill the system, where `L` is the mean number of requests under way. A run is
//! `1 / e` times as long as their sum, so that its start moves the figures by less than the precision `e`. The first
//! tenth of its requests is not counted either.

use std::ops::Range;
use std::sync::Arc;

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::experiment::replication::runner;
use crate::experiment::requests::figure::RequestFigure;
use crate::experiment::requests::histogram::BATCHES;
use crate::experiment::requests::point::{Arrivals, RequestPoint};
use crate::experiment::result::PointResult;
use crate::record::Ending;
use crate::scenario::SHORT_RUN;
use crate::simulation::Scenario;
use crate::spec::{Rules, Spec};
use crate::team::Renewal;

/// The number of long runs that a point gets first. Each is one batch of the interval of a percentile.
pub const FIRST_LONG_RUNS: u64 = BATCHES as u64;
/// The wanted half-width of the 95 % intervals of the mean and the p95, as a share of the figure.
const PRECISION: f64 = 0.04;
/// Above this utilisation the wanted precision is [`BUSY_PRECISION`], which takes a quarter of the requests.
const BUSY: f64 = 0.9;
const BUSY_PRECISION: f64 = 0.08;
/// A long run has at least this many requests, if the budget allows.
const USUAL_LENGTH: usize = 500;
/// A long run lasts at least this many cycles of an outage or a quota.
const CYCLES: f64 = 10.0;

/// The most steps in one run, which bounds the memory of a thread.
const MAX_STEPS_PER_RUN: f64 = 1e5;
const MAX_STEPS_PER_POINT: f64 = 4e6;
const MAX_STEPS_PER_SWEEP: f64 = 2e7;

/// What the long runs of one point may take, and whom they report to.
#[derive(Clone, Copy)]
pub(crate) struct LongRunBudget<'a> {
    pub(crate) steps: f64,
    /// Receives the number of runs that have just finished.
    pub(crate) done: &'a (dyn Fn(u64) + Sync),
    /// Returns true to stop. The runs must then be discarded.
    pub(crate) stop: &'a (dyn Fn() -> bool + Sync),
}

impl LongRunBudget<'_> {
    /// Returns the budget of one of the `points` of a sweep.
    pub(crate) fn for_one_of(points: usize) -> LongRunBudget<'static> {
        LongRunBudget::of_steps(MAX_STEPS_PER_POINT.min(MAX_STEPS_PER_SWEEP / points.max(1) as f64))
    }

    pub(crate) fn of_steps(steps: f64) -> LongRunBudget<'static> {
        LongRunBudget { steps, done: &|_| (), stop: &|| false }
    }

    /// Makes some runs of a scenario on all threads. Their figures do not depend on how they are divided.
    pub(crate) fn run(self, scenario: &Scenario, replications: Range<u64>) -> Replications {
        let Range { start, end } = replications;
        let piece_size = (end - start).div_ceil(runner::threads() as u64).clamp(1, runner::PIECE);
        let starts: Vec<u64> = (start..end).step_by(piece_size as usize).collect();

        let samplers = Samplers::default();
        let pieces = runner::map(&starts, |&first| {
            let piece = first..(first + piece_size).min(end);
            let report = &mut |_: &_| (self.done)(1);
            Replications::run_piece(scenario, piece, &samplers, Digest::default(), report, self.stop).into_dense()
        });

        let mut whole = Replications::default();
        for piece in pieces {
            whole.append(piece);
        }
        whole
    }

    /// Returns the most runs of this many steps. The first runs are always allowed.
    pub(crate) fn most_runs(self, steps_per_run: f64) -> u64 {
        let affordable_runs = (self.steps / steps_per_run) as u64;
        (affordable_runs - affordable_runs % FIRST_LONG_RUNS).max(FIRST_LONG_RUNS)
    }

    /// Makes the first long runs, and doubles their number until `is_enough` holds or the budget is spent. A run has
    /// about `steps_per_run` steps.
    pub(crate) fn run_until(
        self,
        scenario: &Scenario,
        steps_per_run: f64,
        is_enough: &dyn Fn(&Replications) -> bool,
    ) -> Replications {
        let most_runs = self.most_runs(steps_per_run);
        let mut runs = self.run(scenario, 0..FIRST_LONG_RUNS);
        loop {
            let made = runs.endings.len() as u64;
            if made >= most_runs || runs.count(Ending::Completed) == 0 || (self.stop)() || is_enough(&runs) {
                return runs;
            }
            runs.append(self.run(scenario, made..most_runs.min(2 * made)));
        }
    }
}

/// The length that the runs of a point need to reach the steady state.
#[derive(Clone, Copy)]
pub(crate) struct RunLength {
    /// The fewest requests in a run whose start does not matter. It may be infinite.
    pub(crate) needed: f64,
    /// The most requests that a run should have. It is infinite unless the load exceeds a quota.
    most: f64,
    /// The mean number of steps in a request.
    pub(crate) steps_per_request: f64,
    precision: f64,
}

impl RunLength {
    /// `row` summarises runs of the point, and has its load. Returns `None` if nothing arrives over time, or if the
    /// point has no steady state because it is overloaded or no run completed.
    pub(crate) fn of(point: RequestPoint<'_>, row: &PointResult) -> Option<RunLength> {
        let arrivals = point.arrivals().filter(|arrivals| arrivals.gap > 0.0)?;
        let Arrivals { count, gap, .. } = arrivals;
        let load = row.load();
        if load.is_some_and(|load| load.is_overloaded) {
            return None;
        }
        let mean_time = row.metric(RequestFigure::Mean.name())?.mean;
        let utilisation = load.and_then(|load| load.utilisation).unwrap_or(0.0);
        let precision = if utilisation > BUSY { BUSY_PRECISION } else { PRECISION };

        // If nothing is left to chance, no queue builds up below a full load.
        let is_clockwork = row.metric("makespan_s").is_some_and(|time| time.n > 1 && time.max <= time.min);
        let idle_share = if is_clockwork { 1.0 } else { (1.0 - utilisation).max(0.0) };
        let to_settle = (2.0 / (idle_share * idle_share) + mean_time / gap) / precision;
        let for_cycles = CYCLES * longest_cycle(&Spec::of(point.scenario).rules) / gap;

        let steps_per_request = point.scenario.graph.len() as f64 / count as f64;
        // Behind such a quota the queue never settles. Every waiting call tries again in every window, so the work of a
        // run grows with the square of its length.
        if let Some(requests) = served_by_exceeded_quota(point.scenario, row, arrivals) {
            return Some(RunLength { needed: f64::INFINITY, most: CYCLES * requests, steps_per_request, precision });
        }
        Some(RunLength { needed: to_settle.max(for_cycles), most: f64::INFINITY, steps_per_request, precision })
    }

    /// Returns a length that suits both of two points.
    pub(crate) fn shared_with(self, other: RunLength) -> RunLength {
        RunLength {
            needed: self.needed.max(other.needed),
            most: self.most.min(other.most),
            steps_per_request: self.steps_per_request.max(other.steps_per_request),
            precision: self.precision.max(other.precision),
        }
    }

    /// Returns the number of requests in a run, if the first runs must fit into `steps`.
    pub(crate) fn within(self, steps: f64) -> usize {
        let steps_per_run = MAX_STEPS_PER_RUN.min(steps / FIRST_LONG_RUNS as f64);
        let affordable = (steps_per_run / self.steps_per_request).min(self.most) as usize;
        // Rounding up keeps the noise of the short runs from changing the length.
        let wanted = (self.needed.min(MAX_STEPS_PER_RUN) as usize + 1).next_multiple_of(SHORT_RUN).max(USUAL_LENGTH);
        wanted.min(affordable).max(SHORT_RUN)
    }

    pub(crate) fn is_reached_by(self, requests: usize) -> bool {
        requests as f64 >= self.needed
    }

    /// Returns true if the mean and the p95 of these runs are as precise as the utilisation calls for.
    pub(crate) fn is_precise(self, runs: &Replications) -> bool {
        [RequestFigure::Mean, RequestFigure::P95].into_iter().all(|figure| {
            runs.request_figure(figure).is_some_and(|time| (time.high - time.low) / 2.0 <= self.precision * time.value)
        })
    }
}

/// Returns the requests that one window of a quota pays for, if more than that arrive in it. Of several such quotas,
/// the smallest counts.
fn served_by_exceeded_quota(scenario: &Scenario, row: &PointResult, arrivals: Arrivals) -> Option<f64> {
    let run_cost = row.metric("cost").map(|cost| cost.mean).filter(|cost| *cost > 0.0)?;
    let request_cost = run_cost / arrivals.count as f64;
    let call_cost = run_cost / row.metric("llm_calls")?.mean.max(1.0);

    let spec = Spec::of(scenario);
    let exceeded = spec.rules.provider.quotas.iter().filter_map(|quota| {
        // The last call of a window may overdraw it.
        let served = (quota.cost + call_cost) / request_cost;
        (quota.every.as_secs() / arrivals.gap > served).then_some(served)
    });
    exceeded.min_by(f64::total_cmp)
}

/// Returns the seconds of the longest cycle of an outage or a quota, or 0 if there is none.
pub(super) fn longest_cycle(rules: &Rules) -> f64 {
    let provider = &rules.provider;
    let outages = provider.errors.outage.iter().map(|outage| outage.every.mean() + outage.lasts.mean());
    let quotas = provider.quotas.iter().map(|quota| quota.every.as_secs());
    let windows = provider.limits.iter().flat_map(|limit| &limit.allows).filter_map(|allowed| match allowed.renewal {
        Renewal::Window { every } => Some(every.as_secs()),
        Renewal::Bucket { .. } => None,
    });
    outages.chain(quotas).chain(windows).fold(0.0, f64::max)
}

/// Makes the figures of a scenario leave out the first tenth of its requests.
pub(crate) fn with_warm_up(scenario: Scenario) -> Scenario {
    let rules = Rules { has_warm_up: true, ..Arc::unwrap_or_clone(Spec::of(&scenario).rules) };
    scenario.with_rules(rules)
}
