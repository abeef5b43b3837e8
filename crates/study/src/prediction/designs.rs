//! Compares several designs by time, cost and success, for `brooks compare A B`. A design is a scenario or a recording.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::optimal::is_stream;
use crate::experiment::replication::runner;
use crate::experiment::requests::{
    Estimate, LongRunBudget, RequestMetric, RequestPoint, is_steady_metric, undersampled_step,
};
use crate::experiment::{PointResult, Replications};
use crate::prediction::what_if::{Overload, RecordedSession};
use crate::problem::Problems;
use crate::record::{Ending, Metrics};
use crate::scaling::Interval;
use crate::scaling::proportion::MAJORITY;
use crate::scaling::stats::{Welford, paired_difference, quantile};
use crate::scenario::{RareStep, RecordedRuns, ScenarioFile, SharedSteps};
use crate::simulation::Scenario;
use crate::trace::Trace;
use crate::trace::replay::replay;

/// An interval needs at least two runs, so even a scenario without randomness gets two.
const RUNS_FOR_INTERVAL: u64 = 2;

/// A workflow that mostly fails is not ranked if another design's success is higher by at least this much.
const CLEARLY_MORE_SUCCESS: f64 = 0.1;
/// A design has a longer tail than another if its p95 is higher by at least this factor.
const LONGER_TAIL: f64 = 1.1;

/// One side of a comparison.
pub struct Contender<'a> {
    pub label: String,
    pub file: &'a ScenarioFile,
    /// True for a recording without changes, whose recorded figures are used as they are.
    pub is_as_recorded: bool,
    /// The recorded session, if the design is a recording of coding agents or of a task board.
    pub session: Option<&'a RecordedSession>,
}

/// The unit of work whose time is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timed {
    /// A whole job, or one request alone.
    Run,
    /// A request among others, with its waits. The other figures are also per request.
    RequestUnderLoad,
    /// A task of a stream, with its waits. The other figures refer to the whole stream.
    TaskOfStream,
}

/// The metrics of a run that completed.
#[derive(Clone, Copy)]
struct CompletedRun {
    seconds: f64,
    cost: f64,
    calls: f64,
    tokens: f64,
    success: f64,
}

/// A figure on which designs are ranked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    Time,
    Cost,
}

impl Measure {
    fn request_metric(self) -> RequestMetric {
        match self {
            Measure::Time => RequestMetric::Mean,
            Measure::Cost => RequestMetric::Cost,
        }
    }

    fn value_in(self, run: &CompletedRun) -> f64 {
        match self {
            Measure::Time => run.seconds,
            Measure::Cost => run.cost,
        }
    }
}

/// The figures of one design. Those that are unknown are `None`.
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the design")]
pub struct DesignRow {
    pub label: String,
    /// The team size, or the concurrency of a workflow.
    pub agents: u32,
    pub is_workflow: bool,
    pub is_recorded: bool,
    pub timed: Timed,
    /// The share of the runs or requests that finish with a right result.
    pub success: Option<f64>,
    /// The share of the runs or requests that failed, and that the time and the cost leave out.
    pub left_out: f64,
    /// The share of the requests that failed, and that the time and the cost include up to their failure.
    pub included_failures: f64,
    pub overload: Option<Overload>,
    /// True if the requests keep coming, and the runs could not pin down their times.
    pub is_unsettled: bool,
    /// The mean time of a request in each long run. Empty unless the requests keep coming.
    steady_times: Vec<Option<f64>>,
    /// A step that matters, and that the runs drew too rarely.
    pub rare_step: Option<RareStep>,
    /// The metrics of the simulated requests, in the order of [`RequestMetric::ALL`].
    requests: [Option<Estimate>; RequestMetric::ALL.len()],
    has_prices: bool,
    /// By replication; `None` if it did not complete.
    runs: Vec<Option<CompletedRun>>,
}

impl DesignRow {
    /// Returns true if the requests keep coming, and their times are those of long runs.
    pub fn has_long_runs(&self) -> bool {
        !self.steady_times.is_empty()
    }

    /// Fills the row from the recorded requests of a workflow. Each replication repeats one request to price its calls,
    /// but keeps the recorded time.
    fn with_recorded_requests(mut self, scenario: &Scenario, recording: &RecordedRuns) -> DesignRow {
        // These are the requests that did not fail, each with the most likely dependencies between its steps.
        let requests = recording.likely();
        self.runs = completed_by_run(&simulate(scenario, requests.len() as u64), self.timed);
        for (run, request) in self.runs.iter_mut().zip(requests) {
            if let Some(figures) = run {
                figures.seconds = request.recorded.as_secs();
            }
        }
        self.success = Some(recording.answered_share());
        if recording.answered_share() > 0.0 {
            self.left_out = 1.0 - recording.answered_share();
        }
        self.is_recorded = true;
        self
    }

    /// Fills the row from a recorded session with this time and cost. A replay supplies the other figures.
    fn with_recorded_session(mut self, trace: &Trace, seconds: f64, cost: Option<f64>) -> DesignRow {
        let metrics = replay(trace, &mut ()).metrics;
        let seconds = if self.timed == Timed::TaskOfStream { metrics.response_s } else { seconds };
        self.runs = vec![Some(CompletedRun { seconds, cost: cost.unwrap_or(0.0), ..completed_run(&metrics) })];
        self.success = trace.header.outcome.as_ref().and_then(|outcome| outcome.success).map(f64::from);
        self.has_prices = cost.is_some();
        self.is_recorded = true;
        self
    }

    /// Adds the load of a design whose work arrives over time, and the metrics of the steady state if it keeps coming.
    fn add_arrivals(
        &mut self,
        point: RequestPoint<'_>,
        sample: &Replications,
        budget: LongRunBudget<'_>,
        shared: &mut SharedSteps,
    ) {
        let mut row = PointResult::from_sample(Vec::new(), "", sample, None, &sample.work_of(point.scenario));
        point.add_load(&mut row);
        if let Some(long_runs) = point.settle(&mut row, budget, Some(shared)) {
            self.steady_times = long_runs.by_replication(RequestMetric::Mean.name());
            self.requests = RequestMetric::ALL.map(|metric| row.request_metric(metric));
            self.included_failures = row.steadiness.and_then(|found| found.failed_share).unwrap_or(0.0);
        }
        self.overload = Overload::of(row.load);
        self.is_unsettled = row.is_unsettled();
    }

    fn completed(&self) -> impl Iterator<Item = &CompletedRun> {
        self.runs.iter().flatten()
    }

    /// Returns true if both designs are simulated, and the same replications completed in both.
    fn has_runs_paired_with(&self, other: &DesignRow) -> bool {
        let completes_alike = self.runs.iter().map(Option::is_some).eq(other.runs.iter().map(Option::is_some));
        !self.is_recorded && !other.is_recorded && completes_alike
    }

    pub fn mostly_fails(&self) -> bool {
        self.success.is_some_and(|success| success < MAJORITY)
    }

    fn mean_of(&self, figure: impl Fn(&CompletedRun) -> f64) -> Option<Interval> {
        let moments: Welford = self.completed().map(figure).collect();
        moments.interval()
    }

    /// Returns the mean of a workflow's requests, which may be exact, or else the mean over the completed runs.
    fn mean_of_requests(&self, metric: RequestMetric, of_run: impl Fn(&CompletedRun) -> f64) -> Option<Interval> {
        match self.request_metric(metric) {
            Some(estimate) if self.is_workflow || self.is_steady(metric) => Some(estimate.interval()),
            _ => self.mean_of(of_run),
        }
    }

    /// Returns true if a metric comes from long runs.
    fn is_steady(&self, metric: RequestMetric) -> bool {
        !self.steady_times.is_empty() && is_steady_metric(metric.name())
    }

    /// Returns a metric of the simulated requests of a workflow or a stream.
    pub fn request_metric(&self, metric: RequestMetric) -> Option<Estimate> {
        let is_unknown = metric == RequestMetric::Cost && !self.has_prices;
        if is_unknown { None } else { self.requests[metric as usize] }
    }

    /// Returns false for the time of an overloaded design, which depends on the length of the run.
    pub fn has_metric(&self, measure: Measure) -> bool {
        measure != Measure::Time || self.overload.is_none()
    }

    pub fn runs(&self) -> usize {
        self.runs.len()
    }

    /// Returns the mean over the completed runs, with its 95 % interval.
    pub fn mean(&self, measure: Measure) -> Option<Interval> {
        if measure == Measure::Cost && !self.has_prices {
            return None;
        }
        self.mean_of_requests(measure.request_metric(), |run| measure.value_in(run))
    }

    /// Returns the 95th percentile of the time. One run alone has none.
    pub fn p95(&self) -> Option<f64> {
        if let Some(p95) = self.request_metric(RequestMetric::P95) {
            return (self.timed != Timed::Run || self.runs() > 1).then_some(p95.value);
        }
        let mut times: Vec<f64> = self.completed().map(|run| run.seconds).collect();
        times.sort_unstable_by(f64::total_cmp);
        (times.len() > 1).then(|| quantile(&times, 0.95))
    }

    pub fn calls(&self) -> Option<f64> {
        Some(self.mean_of_requests(RequestMetric::Calls, |run| run.calls)?.estimate)
    }

    pub fn tokens(&self) -> Option<f64> {
        Some(self.mean_of_requests(RequestMetric::Tokens, |run| run.tokens)?.estimate)
    }

    /// Returns by how much this design exceeds another. If both are simulated and the same runs completed, they are
    /// compared in pairs, unless both means are exact. Otherwise the two means are treated as independent.
    pub fn excess_over(&self, other: &DesignRow, measure: Measure) -> Option<Interval> {
        let mean = self.mean(measure)?;
        let base = other.mean(measure)?;
        let is_exact = |row: &DesignRow| row.request_metric(measure.request_metric()).is_some_and(Estimate::is_exact);
        let are_exact = self.is_workflow && other.is_workflow && is_exact(self) && is_exact(other);
        if self.is_steady(measure.request_metric()) || other.is_steady(measure.request_metric()) {
            // Two designs may differ in their numbers of long runs, so the pairs only give the noise.
            let pairs = self.steady_times.iter().zip(&other.steady_times).filter_map(|(a, b)| a.zip(*b));
            if !are_exact && let Some(paired) = paired_difference(pairs) {
                return Some(Interval { estimate: mean.estimate - base.estimate, ..paired });
            }
        } else if !are_exact && self.has_runs_paired_with(other) {
            let pairs = self.completed().zip(other.completed());
            return paired_difference(pairs.map(|(a, b)| (measure.value_in(a), measure.value_in(b))));
        }
        let half_width = (mean.half_width * mean.half_width + base.half_width * base.half_width).sqrt();
        Some(Interval { estimate: mean.estimate - base.estimate, half_width })
    }
}

/// What the runs show about the two designs with the lowest values of a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lead {
    /// The interval of their difference excludes zero.
    Clear,
    /// They are equal in every run.
    Tied,
    /// The runs do not show which of the two is lower.
    Open,
}

/// The design with the lowest value of a measure and its closest rival, by their index.
#[derive(Clone, Copy, Debug)]
pub struct Ranking {
    pub first: usize,
    pub second: usize,
    pub lead: Lead,
}

/// The answer to `brooks compare A B`.
pub struct DesignComparison {
    pub rows: Vec<DesignRow>,
    /// The seed of the first design, which all designs use.
    pub seed: u64,
}

impl DesignComparison {
    /// Simulates every design on one seed. Steps that handwritten workflows share get the same random numbers.
    ///
    /// # Errors
    ///
    /// If a scenario is invalid.
    pub fn new(contenders: &[Contender<'_>], replications: Option<u64>) -> Result<DesignComparison, Problems> {
        let simulated = contenders.iter().filter(|contender| !contender.is_as_recorded);
        let default_replications =
            simulated.map(|contender| contender.file.replications()).fold(RUNS_FOR_INTERVAL, u64::max);
        let replications = replications.unwrap_or(default_replications);

        let scenarios = DesignComparison::scenarios(contenders)?;
        let budget = LongRunBudget::for_one_of(contenders.len());
        let mut shared = SharedSteps::default();
        let designs = contenders.iter().zip(&scenarios);
        let rows =
            designs.map(|(contender, scenario)| design_row(contender, scenario, replications, budget, &mut shared));
        Ok(DesignComparison { rows: rows.collect(), seed: scenarios.first().map_or(1, |first| first.seed) })
    }

    /// Returns the scenarios as they are compared.
    ///
    /// # Errors
    ///
    /// If a scenario is invalid.
    pub fn scenarios(contenders: &[Contender<'_>]) -> Result<Vec<Scenario>, Problems> {
        let seed = contenders.first().map_or(1, |first| first.file.seed());
        let mut shared = SharedSteps::default();
        let mut scenarios = Vec::new();
        for Contender { file, .. } in contenders {
            let reseeded =
                if file.seed() == seed { None } else { Some(file.with(&[("seed".to_owned(), seed.to_string())])?) };
            let file = reseeded.as_ref().unwrap_or(file);
            scenarios.push(file.aligned_at(&[], &mut shared)?);
        }
        Ok(scenarios)
    }

    /// Returns true for a workflow that mostly fails while another design does clearly better. Giving up is fast and
    /// cheap, so its time and cost are not ranked.
    pub fn is_unranked(&self, row: &DesignRow) -> bool {
        let rival_success = row.success.unwrap_or(1.0) + CLEARLY_MORE_SUCCESS;
        let has_better_rival = self.rows.iter().filter_map(|other| other.success).any(|other| other >= rival_success);
        row.is_workflow && row.mostly_fails() && has_better_rival
    }

    /// Returns the design that succeeds most often, if it succeeds more often than `row` beyond the tolerance.
    pub fn more_successful_than(&self, row: &DesignRow) -> Option<&DesignRow> {
        let rates = self.rows.iter().filter_map(|other| Some((other, other.success?)));
        let (best, best_rate) = rates.max_by(|(_, a), (_, b)| a.total_cmp(b))?;
        (best_rate - row.success? >= QUALITY_TOLERANCE).then_some(best)
    }

    /// Returns the design with the lowest p95, if `row` has a clearly longer tail.
    pub fn shorter_tail_than(&self, row: &DesignRow) -> Option<&DesignRow> {
        let stable_rows = self.rows.iter().filter(|other| other.has_metric(Measure::Time) && !self.is_unranked(other));
        let tails = stable_rows.filter_map(|other| Some((other, other.p95()?)));
        let (best, lowest_p95) = tails.min_by(|(_, a), (_, b)| a.total_cmp(b))?;
        (row.p95()? >= LONGER_TAIL * lowest_p95).then_some(best)
    }

    /// Ranks the designs. An overloaded design is the slowest. Returns `None` unless all ranked designs have the
    /// measure, if all are overloaded, or if fewer than two are ranked.
    pub fn ranking(&self, measure: Measure) -> Option<Ranking> {
        // The cost of a stream is that of all its tasks, whereas a workflow's is that of one request.
        let has_stream = self.rows.iter().any(|row| row.timed == Timed::TaskOfStream);
        if measure == Measure::Cost && has_stream && self.rows.iter().any(|row| row.is_workflow) {
            return None;
        }

        let mut ranked = Vec::new();
        let mut means = vec![f64::INFINITY; self.rows.len()];
        for (index, row) in self.rows.iter().enumerate() {
            if !row.has_metric(measure) {
                ranked.push(index);
            } else if !self.is_unranked(row) {
                ranked.push(index);
                means[index] = row.mean(measure)?.estimate;
            }
        }
        let by_mean = |a: &usize, b: &usize| means[*a].total_cmp(&means[*b]);
        let first = ranked.iter().copied().min_by(by_mean).filter(|&row| means[row].is_finite())?;
        let others = || ranked.iter().copied().filter(|&row| row != first);
        let excess = |row: usize| self.rows[row].excess_over(&self.rows[first], measure);

        // The lead is clear only if it is clear over every other design.
        let rounding = ROUNDING_ERROR * means[first];
        let is_clearly_behind =
            |row: usize| means[row].is_infinite() || excess(row).is_some_and(|gap| gap.low() > rounding);
        let closest_rival = others().filter(|&row| !is_clearly_behind(row)).min_by(by_mean);
        let Some(second) = closest_rival else {
            return Some(Ranking { first, second: others().min_by(by_mean)?, lead: Lead::Clear });
        };
        let is_tied = excess(second).is_some_and(|gap| gap.high() <= rounding);
        Some(Ranking { first, second, lead: if is_tied { Lead::Tied } else { Lead::Open } })
    }
}

fn completed_run(metrics: &Metrics) -> CompletedRun {
    CompletedRun {
        seconds: metrics.makespan.as_secs(),
        cost: metrics.cost,
        calls: f64::from(metrics.llm_calls),
        tokens: (metrics.input_tokens + metrics.output_tokens) as f64,
        success: f64::from(metrics.quality >= 1.0),
    }
}

/// Returns the figures of each replication; `None` if it did not complete.
fn completed_by_run(sample: &Replications, timed: Timed) -> Vec<Option<CompletedRun>> {
    let [seconds, cost, calls, success] = match timed {
        Timed::Run => ["makespan_s", "cost", "llm_calls", "all_right"],
        Timed::RequestUnderLoad => ["request_mean_s", "request_cost", "request_calls", "request_success"],
        Timed::TaskOfStream => ["response_s", "cost", "llm_calls", "quality"],
    }
    .map(|metric| sample.all(metric));
    let token_metrics: &[&str] =
        if timed == Timed::RequestUnderLoad { &["request_tokens"] } else { &["input_tokens", "output_tokens"] };

    let runs = sample.endings.iter().enumerate().map(|(run, &ending)| {
        (ending == Ending::Completed).then(|| CompletedRun {
            seconds: seconds[run],
            cost: cost[run],
            calls: calls[run],
            tokens: token_metrics.iter().map(|metric| sample.all(metric)[run]).sum(),
            success: success[run],
        })
    });
    runs.collect()
}

fn simulate(scenario: &Scenario, replications: u64) -> Replications {
    runner::more(&[scenario], 0..replications, &|_| ()).pop().unwrap_or_default()
}

/// Returns the metrics of one design: recorded if it is an unchanged recording, and simulated otherwise.
/// `budget` and `shared` are for its long runs.
fn design_row(
    contender: &Contender<'_>,
    scenario: &Scenario,
    replications: u64,
    budget: LongRunBudget<'_>,
    shared: &mut SharedSteps,
) -> DesignRow {
    let workflow = contender.file.workflow();
    let timed = if scenario.mechanisms.requests.is_some() {
        Timed::RequestUnderLoad
    } else if is_stream(contender.file) {
        Timed::TaskOfStream
    } else {
        Timed::Run
    };
    let mut row = DesignRow {
        label: contender.label.clone(),
        agents: scenario.team.len() as u32,
        is_workflow: workflow.is_some(),
        is_recorded: false,
        timed,
        success: None,
        left_out: 0.0,
        included_failures: 0.0,
        overload: None,
        is_unsettled: false,
        steady_times: Vec::new(),
        has_prices: scenario.has_prices() && !workflow.is_some_and(|workflow| workflow.has_partial_cost),
        rare_step: None,
        requests: [None; RequestMetric::ALL.len()],
        runs: Vec::new(),
    };

    let recording = workflow.and_then(|workflow| workflow.recording());
    if contender.is_as_recorded {
        if let Some(recording) = recording {
            return row.with_recorded_requests(scenario, recording);
        }
        if let Some(rates) = contender.file.rates()
            && let Some(trace) = &rates.trace
        {
            let mut row = row.with_recorded_session(trace, rates.job.seconds, rates.job.cost);
            if rates.job.is_table() {
                // As in a pool, the whole job counts as one answered request.
                row.success = Some(1.0);
            }
            return row;
        }
        if let Some(session) = contender.session
            && let Some(reproduction) = session.reproduction
        {
            let (recorded_seconds, _) = reproduction.seconds;
            let recorded_cost = reproduction.cost.map(|(recorded, _)| recorded).or_else(|| session.ledger.cost());
            return row.with_recorded_session(&session.trace, recorded_seconds, recorded_cost);
        }
    }

    let sample = simulate(scenario, replications);
    row.runs = completed_by_run(&sample, timed);
    row.requests = RequestMetric::ALL.map(|metric| sample.request_metric(metric));
    row.left_out = 1.0 - row.completed().count() as f64 / replications.max(1) as f64;
    if row.is_workflow {
        let failed_requests: f64 = sample.completed("failed_requests").iter().sum();
        row.included_failures = failed_requests / sample.requests().count().max(1) as f64;
    }
    if timed != Timed::Run {
        row.add_arrivals(RequestPoint { file: contender.file, settings: &[], scenario }, &sample, budget, shared);
    }
    if row.overload.is_none() && row.steady_times.is_empty() {
        row.rare_step = undersampled_step(scenario, replications);
    }
    // The `sum` of no runs would be -0.0.
    let successes = row.completed().fold(0.0, |sum, run| sum + run.success);
    let pooled_success = row.request_metric(RequestMetric::Success).map(|success| success.value);
    row.success = Some(pooled_success.unwrap_or(successes / replications.max(1) as f64));
    row
}
