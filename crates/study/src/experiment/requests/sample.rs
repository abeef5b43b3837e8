//! The requests of all runs of a point, and the figures that are pooled from them.
//!
//! A percentile of all requests is not the mean of each run's percentile: if 4 % of the requests take 20 minutes, many
//! runs have a p95 of 20 minutes, but the true p95 is that of the fast requests.

use crate::engine::{Time, math};
use crate::experiment::requests::exact::{exact_in, exact_work, has_equal_runs};
use crate::experiment::requests::histogram::{BATCHES, RankedTimes, TimeHistogram};
use crate::experiment::requests::known_work::KnownWork;
use crate::experiment::requests::metric::{Estimate, RequestMetric};
use crate::experiment::work_bounds::WorkBounds;
use crate::record::{Ending, Metrics};
use crate::scaling::stats::{Welford, t95};
use crate::scaling::tails::t_quantile;
use crate::scaling::{Proportion, Summary};
use crate::spec::Spec;
use crate::workload::{ExpectedRequest, Script, ScriptOrigin};

/// The half-width of the normal 95 % interval, in standard deviations.
const Z95: f64 = 1.96;
/// The probability that the true value lies above a 95 % interval.
const UPPER_TAIL: f64 = 0.025;
/// The quantile of Student's t for the 95 % intervals of times in the steady state. The times of a queue are skewed:
/// runs that miss its rare long backlogs have both a low mean and little scatter. With the usual 0.975, the interval of
/// a busy pool would hold the true mean on only about 88 % of the seeds.
const STEADY_QUANTILE: f64 = 0.995;

/// What is known about the requests of a point before any run.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the requests")]
struct Prior {
    requests_per_run: u64,
    is_stream: bool,
    /// True for the long runs that measure the steady state.
    is_steady: bool,
    /// The metrics that follow from the workflow, in the order of [`RequestMetric::ALL`].
    exact: [Option<f64>; RequestMetric::ALL.len()],
    exact_work: Option<f64>,
    has_equal_runs: bool,
    /// True if a request can take longer than all requests that were drawn.
    has_random_times: bool,
    /// The number of recorded runs that the requests repeat, if they come from a recording.
    recorded: Option<u64>,
    /// The share of the recorded runs that did not end in an error. A simulation does not repeat those errors.
    answered: f64,
}

// No figure of a prior is NaN.
impl Eq for Prior {}

impl Prior {
    /// Returns `None` unless the work is a workflow or a stream.
    fn new(spec: &Spec<'_>) -> Option<Prior> {
        let script = spec.graph.script();
        let tasks = spec.graph.tasks();
        if script.is_none() && 2 * tasks.iter().filter(|task| task.release > Time::ZERO).count() <= tasks.len() {
            return None;
        }

        let (recorded, answered) = match script.map(|script| &script.origin) {
            Some(&ScriptOrigin::Recorded { runs, answered }) => (Some(runs as u64), answered),
            _ => (None, 1.0),
        };
        Some(Prior {
            requests_per_run: script.map_or(tasks.len(), |script| script.requests.len()) as u64,
            is_stream: script.is_none(),
            is_steady: spec.rules.has_warm_up,
            exact: RequestMetric::ALL.map(|metric| exact_in(spec, metric).filter(|value| value.is_finite())),
            exact_work: exact_work(spec),
            has_equal_runs: script.is_some() && has_equal_runs(spec),
            has_random_times: script
                .and_then(Script::expected)
                .is_some_and(|ExpectedRequest { is_random, .. }| *is_random),
            recorded,
            answered,
        })
    }
}

/// The requests of some runs of one point. It is empty unless the work is a workflow or a stream.
///
/// The times cover the completed runs, as all metrics do. The requests of any other run count as failures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestSample {
    prior: Option<Box<Prior>>,
    times: TimeHistogram,
    /// The number of `times`, and their sum.
    count: u64,
    total_us: u128,
    runs: u64,
    unfinished_runs: u64,
    failed: u64,
    successes: u64,
}

impl RequestSample {
    /// Returns a sample without runs.
    pub(crate) fn new(spec: &Spec<'_>) -> RequestSample {
        RequestSample { prior: Prior::new(spec).map(Box::new), ..RequestSample::default() }
    }

    /// Returns true if the work is a workflow or a stream.
    #[inline]
    pub(crate) fn has_requests(&self) -> bool {
        self.prior.is_some()
    }

    pub(crate) fn is_of_stream(&self) -> bool {
        self.prior.as_ref().is_some_and(|prior| prior.is_stream)
    }

    /// Adds a run, with the duration of each of its requests.
    pub(crate) fn add(&mut self, replication: u64, run: &Metrics, durations: &[Time]) {
        self.runs += 1;
        if run.ending != Ending::Completed {
            self.unfinished_runs += 1;
            return;
        }

        let batch = (replication % BATCHES as u64) as usize;
        for &time in durations {
            self.times.add(batch, time);
            self.total_us += u128::from(time.as_us());
        }
        self.count += durations.len() as u64;
        self.failed += u64::from(run.failed_requests);
        let success = if self.is_of_stream() { run.quality } else { run.request_success() };
        self.successes += (success * durations.len() as f64).round() as u64;
    }

    /// Adds further runs of the same point.
    pub(crate) fn append(&mut self, other: &RequestSample) {
        if self.prior.is_none() {
            self.prior.clone_from(&other.prior);
        }
        self.times.append(&other.times);
        self.count += other.count;
        self.total_us += other.total_us;
        self.runs += other.runs;
        self.unfinished_runs += other.unfinished_runs;
        self.failed += other.failed;
        self.successes += other.successes;
    }

    /// Returns the number of requests in the completed runs.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the share of the requests in the completed runs in which a step ran out of retries.
    pub(super) fn failed_share(&self) -> f64 {
        self.failed as f64 / ((self.runs - self.unfinished_runs) * self.requests_per_run()).max(1) as f64
    }

    pub(crate) fn requests_per_run(&self) -> u64 {
        self.prior.as_ref().map_or(0, |prior| prior.requests_per_run)
    }

    /// Returns the factor by which the interval of a time is wider than Student's for this number of runs or batches.
    pub(crate) fn widening(&self, count: usize) -> f64 {
        let is_steady = self.prior.as_ref().is_some_and(|prior| prior.is_steady);
        if is_steady && count > 1 { t_quantile(STEADY_QUANTILE, (count - 1) as f64) / t95(count) } else { 1.0 }
    }

    /// Returns true if no request was cut off. The workflow does not say what a limit on the run cuts off.
    fn ran_as_written(&self) -> bool {
        self.unfinished_runs == 0 && self.failed == 0
    }

    /// Returns the exact mean of the `works` that the runs drew, if it is known.
    pub(crate) fn known_work(&self, works: &[WorkBounds]) -> Option<KnownWork> {
        let exact = self.prior.as_deref()?.exact_work?;
        if !self.ran_as_written() || works.len() as u64 != self.runs {
            return None;
        }
        KnownWork::new(exact, works.iter().map(|run| run.work).collect())
    }

    /// Returns a metric of all requests. `runs` summarises the same metric of each completed run. `makespans` and
    /// `works` have the time and the work of each run.
    pub(crate) fn estimate(
        &self,
        metric: RequestMetric,
        runs: &Summary,
        makespans: &[f64],
        works: &[WorkBounds],
    ) -> Option<Estimate> {
        let prior = self.prior.as_deref().filter(|_| self.count > 0)?;
        if self.ran_as_written()
            && let Some(value) = prior.exact[metric as usize]
        {
            return Some(Estimate::exact(value));
        }
        if metric == RequestMetric::Mean
            && let Some(work) = self.known_work(works)
        {
            return Some(Summary::from_sample(&mut work.correct(makespans))?.interval().into());
        }

        let estimate = match metric {
            RequestMetric::P50 | RequestMetric::P95 | RequestMetric::P99 => self.percentile(metric.share()?)?,
            RequestMetric::Mean => {
                let mean = self.total_us as f64 / self.count as f64 / 1e6;
                Estimate::around(mean, runs.half_width * self.widening(runs.n))
            }
            RequestMetric::Cost | RequestMetric::Calls | RequestMetric::Tokens => runs.interval().into(),
            RequestMetric::Success => self.success(prior, runs),
        };
        Some(if prior.has_equal_runs { Estimate::exact(estimate.value) } else { estimate })
    }

    /// Returns the time that `share` of all requests do not exceed.
    pub fn percentile(&self, share: f64) -> Option<Estimate> {
        let prior = self.prior.as_deref().filter(|_| self.count > 0)?;
        let times = self.times.ranked(None);
        let value = percentile_of(&times, share, prior);

        let batch_shares: Welford = self.times.shares_up_to(value).into_iter().collect();
        if batch_shares.n() < 2 {
            return Some(Estimate::around(value, f64::INFINITY));
        }

        // The batches give the error of the percentile's rank. Independent requests give the least possible error.
        let independent_margin = Z95 * (share * (1.0 - share) / self.count as f64).sqrt();
        let batches = batch_shares.n();
        let margin = batch_shares.half_width(t95(batches) * self.widening(batches)).max(independent_margin);
        let low = times.nearest_rank((share - margin).max(0.0)).min(value);
        let high = times.nearest_rank((share + margin).min(1.0)).max(value);

        // In a small sample, even the longest time may well be below the percentile.
        let may_miss_tail = prior.has_random_times && self.count as f64 * math::ln(share) > math::ln(UPPER_TAIL);
        Some(Estimate { value, low, high: if may_miss_tail { f64::INFINITY } else { high } })
    }

    /// Returns a percentile of the requests outside one of the [`BATCHES`].
    pub fn percentile_without(&self, batch: usize, share: f64) -> Option<f64> {
        let prior = self.prior.as_deref()?;
        let times = self.times.ranked(Some(batch));
        (times.count > 0).then(|| percentile_of(&times, share, prior))
    }

    /// Returns the share of successful requests. Its interval is Wilson's, widened to the scatter between the runs.
    fn success(&self, prior: &Prior, runs: &Summary) -> Estimate {
        let requests = self.count + self.unfinished_runs * prior.requests_per_run;
        let value = prior.answered * self.successes as f64 / requests as f64;

        // The requests of a run that was cut off fail together, and the repeats of a recorded run add no evidence.
        let trials = if self.unfinished_runs > 0 { self.runs } else { requests };
        let trials = prior.recorded.map_or(trials, |recorded| trials.min(recorded));
        let wilson = Proportion::new((value * trials as f64).round() as u64, trials);
        let scatter = if prior.requests_per_run > 1 { runs.half_width } else { 0.0 };
        Estimate {
            value,
            low: wilson.low.min(value - scatter).max(0.0),
            high: wilson.high.max(value + scatter).min(1.0),
        }
    }
}

/// Returns a percentile by the rule of a single run, so that equal runs do not move it: the nearest rank under load,
/// and otherwise the interpolation that is used for recorded requests.
fn percentile_of(times: &RankedTimes, share: f64, prior: &Prior) -> f64 {
    if prior.requests_per_run > 1 {
        return times.nearest_rank(share);
    }
    let repeated = prior.recorded.filter(|&recorded| recorded > 1);
    times.interpolated(share, repeated.map_or(times.count, |recorded| recorded.min(times.count)))
}
