//! The number of requests that a long run needs, and the precision that the long runs aim for.
//!
//! A run starts with an empty queue. At a utilisation `u`, the queue needs about `2 / (1 - u)^2` requests to forget
//! that, and it takes another `L` to fill the system, where `L` is the mean number of requests under way. A run is
//! `1 / e` times as long as their sum, so that its start moves the figures by less than the share `e`. The first
//! tenth of its requests is not counted either.
//!
//! A resource that one request in fifty needs takes fifty times as many requests to settle. The probabilities of a
//! workflow show that in advance. Other slow queues, such as those of a stream, show in the scatter of the first runs.

use crate::experiment::Replications;
use crate::experiment::requests::demand::{Demand, USUAL_VARIABILITY};
use crate::experiment::requests::long_runs::FIRST_LONG_RUNS;
use crate::experiment::requests::metric::{Estimate, RequestMetric};
use crate::experiment::requests::point::{Arrivals, RequestPoint};
use crate::experiment::result::PointResult;
use crate::scenario::SHORT_RUN;
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::{Mechanisms, Renewal};

/// How exact the times of a point should be. Both values are shares of the time.
#[derive(Clone, Copy)]
struct Precision {
    /// The most that the empty start of a run may move a time.
    bias: f64,
    /// The wanted half-width of the intervals of the mean and the p95.
    half_width: f64,
}

const USUAL_PRECISION: Precision = Precision { bias: 0.04, half_width: 0.05 };
/// The precision for a slow queue. It takes a quarter of the requests.
const ROUGH_PRECISION: Precision = Precision { bias: 0.08, half_width: 0.1 };
/// A queue is slow above this utilisation.
const BUSY: f64 = 0.9;
/// A queue is also slow if it takes as many requests to settle as a [`BUSY`] one.
const SLOW_SETTLING: f64 = USUAL_VARIABILITY / ((1.0 - BUSY) * (1.0 - BUSY));
/// It is also slow if the usual precision would take more requests than this, which is half the budget of a point.
const MAX_REQUESTS_FOR_USUAL_PRECISION: f64 = 2e6;

/// A long run has at least this many requests, if the budget allows.
const USUAL_LENGTH: usize = 500;
/// A long run lasts at least this many cycles of an outage or a quota.
const CYCLES: f64 = 10.0;
/// The most steps in one run, which bounds the memory of a thread.
const MAX_STEPS_PER_RUN: f64 = 1e5;
/// Hardly a request waits if the idle slots exceed the square root of all slots by this factor (Halfin and Whitt, 1981).
const AMPLE_SPARE_SLOTS: f64 = 3.0;

/// If a precise mean takes more than this many times the requests of the first runs, those runs are replaced by longer
/// ones. More of them would narrow the interval around a mean that their empty start has lowered.
const MAX_SHORTFALL: f64 = 5.0;
/// The longer runs are sized to have a shortfall of at most this.
const SHORTFALL_OF_LONGER_RUNS: f64 = 2.0;
/// Runs are too short if the interval of the mean of the first ones is wider than this share on each side. A single
/// server whose runs follow the formula has at most about 0.27.
const MAX_FIRST_ERROR: f64 = 0.4;

/// The length that the runs of a point need to reach the steady state.
#[derive(Clone, Copy)]
pub(crate) struct RunLength {
    /// The fewest requests in a run whose start does not matter. It may be infinite.
    pub(crate) needed: f64,
    /// The most requests that a run should have. It is infinite unless the load exceeds a quota.
    most: f64,
    /// The mean number of steps in a request.
    pub(crate) steps_per_request: f64,
    precision: Precision,
}

impl RunLength {
    /// `row` summarises runs of the point, and has its load. Returns `None` if nothing arrives over time, or if the
    /// point has no steady state because it is overloaded or no run completed.
    pub(crate) fn of(point: RequestPoint<'_>, row: &PointResult) -> Option<RunLength> {
        let arrivals = point.arrivals().filter(|arrivals| arrivals.gap > 0.0)?;
        let Arrivals { count, gap, .. } = arrivals;
        let load = row.load;
        if load.is_some_and(|load| load.is_overloaded) {
            return None;
        }
        let mean_time = row.metric(RequestMetric::Mean.name())?.mean;
        let utilisation = load.and_then(|load| load.utilisation).unwrap_or(0.0);
        let uneven: Vec<Settling> =
            Demand::uneven(point.scenario).iter().filter_map(|demand| Settling::new(demand, utilisation)).collect();
        let is_slow = utilisation > BUSY || uneven.iter().any(|settling| settling.queue > SLOW_SETTLING);
        let precision = if is_slow { ROUGH_PRECISION } else { USUAL_PRECISION };

        // If nothing is left to chance, no queue builds up below a full load.
        let is_clockwork = row.makespan().is_some_and(|time| time.n > 1 && time.max <= time.min);
        let idle_share = if is_clockwork { 1.0 } else { (1.0 - utilisation).max(0.0) };
        let for_tightest = USUAL_VARIABILITY / (idle_share * idle_share) + mean_time / gap;
        let for_uneven = uneven.iter().map(|settling| settling.slots + settling.queue).fold(0.0, f64::max);
        let to_settle = for_tightest.max(for_uneven) / precision.bias;
        let for_cycles = CYCLES * longest_cycle(&point.scenario.mechanisms) / gap;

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
        let is_rougher = self.precision.half_width > other.precision.half_width;
        RunLength {
            needed: self.needed.max(other.needed),
            most: self.most.min(other.most),
            steps_per_request: self.steps_per_request.max(other.steps_per_request),
            precision: if is_rougher { self.precision } else { other.precision },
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

    /// Revises the length by the scatter of the first runs, which have this number of `requests`. Returns `None` if
    /// neither the length nor the precision changes.
    pub(super) fn revised(self, first_runs: &Replications, requests: usize) -> Option<RunLength> {
        let error = error_of_mean(first_runs)?;
        let shortfall = |precision: Precision| (error / precision.half_width) * (error / precision.half_width);
        if shortfall(self.precision) <= MAX_SHORTFALL {
            return None;
        }

        let for_usual_precision = shortfall(USUAL_PRECISION) * FIRST_LONG_RUNS as f64 * requests as f64;
        let is_slow = for_usual_precision > MAX_REQUESTS_FOR_USUAL_PRECISION;
        let precision = if is_slow { ROUGH_PRECISION } else { self.precision };
        if shortfall(precision) <= MAX_SHORTFALL {
            return Some(RunLength { precision, ..self });
        }
        let needed = requests as f64 * shortfall(precision) / SHORTFALL_OF_LONGER_RUNS;
        Some(RunLength { needed, precision, ..self })
    }

    /// Returns true if the mean and the p95 of these runs are as precise as the queue calls for.
    pub(crate) fn is_precise(self, runs: &Replications) -> bool {
        let wanted = self.precision.half_width;
        [RequestMetric::Mean, RequestMetric::P95].into_iter().all(|metric| {
            runs.request_metric(metric).is_some_and(|time| (time.high - time.low) / 2.0 <= wanted * time.value)
        })
    }
}

/// Returns true if the means of the first long runs differ so much that the runs cannot have reached the steady state.
pub(super) fn scatter_widely(first_runs: &Replications) -> bool {
    error_of_mean(first_runs).is_some_and(|error| error > MAX_FIRST_ERROR)
}

fn error_of_mean(runs: &Replications) -> Option<f64> {
    runs.request_metric(RequestMetric::Mean).map(Estimate::relative_error).filter(|error| error.is_finite())
}

/// The number of requests that arrive before a resource has forgotten its empty start.
///
/// For example, one reviewer who is 75 % busy with 2 % of the requests has a variability of 100. The reviewer is
/// occupied after about 37 requests, and the queue needs another 100 * (0.75 / 0.25)^2 = 900 to reach its usual length.
struct Settling {
    /// Until the usual number of slots is busy.
    slots: f64,
    /// From then until the queue has its usual length.
    queue: f64,
}

impl Settling {
    /// `highest` is the utilisation of the tightest resource. Returns `None` if hardly any request waits.
    fn new(demand: &Demand, highest: f64) -> Option<Settling> {
        let busy_share = demand.utilisation?.min(highest);
        let idle_share = 1.0 - busy_share;
        let slots = f64::from(demand.slots.unwrap_or(1));
        if idle_share <= 0.0 || idle_share * slots.sqrt() > AMPLE_SPARE_SLOTS {
            return None;
        }

        let odds = busy_share / idle_share;
        Some(Settling {
            slots: demand.variability / USUAL_VARIABILITY * busy_share * slots,
            queue: demand.variability * odds * odds,
        })
    }
}

/// Returns the requests that one window of a quota pays for, if more than that arrive in it. Of several such quotas,
/// the smallest counts.
fn served_by_exceeded_quota(scenario: &Scenario, row: &PointResult, arrivals: Arrivals) -> Option<f64> {
    let run_cost = row.cost().map(|cost| cost.mean).filter(|cost| *cost > 0.0)?;
    let request_cost = run_cost / arrivals.count as f64;
    let call_cost = run_cost / row.llm_calls()?.mean.max(1.0);

    let spec = Spec::of(scenario);
    let exceeded = spec.rules.provider.quotas.iter().filter_map(|quota| {
        // The last call of a window may overdraw it.
        let served = (quota.cost + call_cost) / request_cost;
        (quota.every.as_secs() / arrivals.gap > served).then_some(served)
    });
    exceeded.min_by(f64::total_cmp)
}

/// Returns the seconds of the longest cycle of an outage or a quota, or 0 if there is none.
pub(super) fn longest_cycle(rules: &Mechanisms) -> f64 {
    let provider = &rules.provider;
    let outages = provider.errors.outage.iter().map(|outage| outage.every.mean() + outage.lasts.mean());
    let quotas = provider.quotas.iter().map(|quota| quota.every.as_secs());
    let windows = provider.limits.iter().flat_map(|limit| &limit.allows).filter_map(|allowed| match allowed.renewal {
        Renewal::Window { every } => Some(every.as_secs()),
        Renewal::Bucket { .. } => None,
    });
    outages.chain(quotas).chain(windows).fold(0.0, f64::max)
}
