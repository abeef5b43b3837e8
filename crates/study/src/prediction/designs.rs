//! Compares several designs by time, cost and success, for `brooks compare A B`. A design is a scenario or a recording.

use crate::engine::Samplers;
use crate::experiment::optimal::is_stream;
use crate::experiment::replication::runner;
use crate::prediction::what_if::{Overload, RecordedSession};
use crate::problem::Problems;
use crate::record::{AddedFigure, Ending, Metrics, Observer, Stats, WorkflowTotals};
use crate::scaling::Interval;
use crate::scaling::stats::{Welford, paired_difference, quantile, t95};
use crate::scenario::{RecordedRuns, ScenarioFile, SharedSteps};
use crate::simulation::{Scenario, Simulator};
use crate::spec::Spec;
use crate::trace::replay::replay;

/// An interval needs at least two runs, so even a scenario without randomness gets two.
const FEWEST_RUNS: u64 = 2;
/// Differences below this share of the lowest mean are rounding errors.
const ROUNDING_ERROR: f64 = 1e-9;

/// One side of a comparison.
#[doc(hidden)]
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
#[doc(hidden)]
pub enum Timed {
    /// A whole job, or one request alone.
    Run,
    /// A request among others, with its waits. The other figures are also per request.
    RequestUnderLoad,
    /// A task of a stream, with its waits. The other figures refer to the whole stream.
    TaskOfStream,
}

/// The figures of a run that completed.
#[derive(Clone, Copy)]
struct RunFigures {
    seconds: f64,
    /// The 95th percentile within the run, if it has many requests or tasks.
    p95: Option<f64>,
    cost: f64,
    calls: f64,
    tokens: f64,
    success: f64,
}

/// A figure on which designs are ranked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum Measure {
    Time,
    Cost,
}

impl Measure {
    fn value_in(self, run: &RunFigures) -> f64 {
        match self {
            Measure::Time => run.seconds,
            Measure::Cost => run.cost,
        }
    }
}

/// The figures of one design. Those that are unknown are `None`.
#[doc(hidden)]
pub struct DesignRow {
    pub label: String,
    /// The team size, or the concurrency of a workflow.
    pub agents: u32,
    pub is_workflow: bool,
    pub is_recorded: bool,
    pub timed: Timed,
    /// The share of the runs or requests that finish with a right result.
    pub success: Option<f64>,
    pub overload: Option<Overload>,
    has_prices: bool,
    /// By replication; `None` if it did not complete.
    runs: Vec<Option<RunFigures>>,
}

impl DesignRow {
    /// Fills the row from the recorded requests of a workflow. Each replication repeats one request to price its calls,
    /// but keeps the recorded time.
    fn with_recorded_requests(mut self, scenario: &Scenario, recording: &RecordedRuns) -> DesignRow {
        // These are the requests that did not fail, each with the most likely dependencies between its steps.
        let requests = recording.likely();
        self.runs = simulate_all(scenario, self.timed, requests.len() as u64);
        for (run, request) in self.runs.iter_mut().zip(requests) {
            if let Some(figures) = run {
                figures.seconds = request.recorded.as_secs();
            }
        }
        self.success = Some(answered_share(recording));
        self.is_recorded = true;
        self
    }

    /// Fills the row from a recorded session with this time and cost. A replay supplies the other figures.
    fn with_recorded_session(mut self, session: &RecordedSession, seconds: f64, cost: Option<f64>) -> DesignRow {
        let replayed = figures_of(&replay(&session.trace, &mut ()).metrics);
        self.runs = vec![Some(RunFigures { seconds, cost: cost.unwrap_or(0.0), ..replayed })];
        self.success = session.trace.header.outcome.as_ref().and_then(|outcome| outcome.success).map(f64::from);
        self.has_prices = cost.is_some();
        self.is_recorded = true;
        self
    }

    fn completed(&self) -> impl Iterator<Item = &RunFigures> {
        self.runs.iter().flatten()
    }

    fn has_only_completed_simulations(&self) -> bool {
        !self.is_recorded && self.runs.iter().all(Option::is_some)
    }

    fn mean_of(&self, figure: impl Fn(&RunFigures) -> f64) -> Option<Interval> {
        let moments: Welford = self.completed().map(figure).collect();
        (moments.n() > 0)
            .then(|| Interval { estimate: moments.mean(), half_width: moments.half_width(t95(moments.n())) })
    }

    pub fn runs(&self) -> usize {
        self.runs.len()
    }

    /// Returns the mean over the completed runs, with its 95 % interval.
    pub fn mean(&self, measure: Measure) -> Option<Interval> {
        if measure == Measure::Cost && !self.has_prices {
            return None;
        }
        self.mean_of(|run| measure.value_in(run))
    }

    /// Returns the 95th percentile of the time. One run alone has none.
    pub fn p95(&self) -> Option<f64> {
        // A run with many requests or tasks has a percentile of its own. Those percentiles are averaged.
        if self.timed != Timed::Run {
            return Some(self.mean_of(|run| run.p95.unwrap_or(run.seconds))?.estimate);
        }
        let mut times: Vec<f64> = self.completed().map(|run| run.seconds).collect();
        times.sort_unstable_by(f64::total_cmp);
        (times.len() > 1).then(|| quantile(&times, 0.95))
    }

    pub fn calls(&self) -> Option<f64> {
        Some(self.mean_of(|run| run.calls)?.estimate)
    }

    pub fn tokens(&self) -> Option<f64> {
        Some(self.mean_of(|run| run.tokens)?.estimate)
    }

    /// Returns by how much this design exceeds another. If both are simulated and all runs completed, the runs are
    /// compared in pairs. Otherwise the two means are treated as independent.
    pub fn excess_over(&self, other: &DesignRow, measure: Measure) -> Option<Interval> {
        let mean = self.mean(measure)?;
        let base = other.mean(measure)?;
        if self.has_only_completed_simulations() && other.has_only_completed_simulations() {
            let pairs = self.completed().zip(other.completed());
            return paired_difference(pairs.map(|(a, b)| (measure.value_in(a), measure.value_in(b))));
        }
        let half_width = (mean.half_width * mean.half_width + base.half_width * base.half_width).sqrt();
        Some(Interval { estimate: mean.estimate - base.estimate, half_width })
    }
}

/// What the runs show about the two designs with the lowest values of a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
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
#[doc(hidden)]
pub struct Ranking {
    pub first: usize,
    pub second: usize,
    pub lead: Lead,
}

/// The answer to `brooks compare A B`.
#[doc(hidden)]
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
        let default_replications = simulated.map(|contender| contender.file.replications()).fold(FEWEST_RUNS, u64::max);
        let replications = replications.unwrap_or(default_replications);

        let scenarios = DesignComparison::scenarios(contenders)?;
        let rows = contenders
            .iter()
            .zip(&scenarios)
            .map(|(contender, scenario)| design_row(contender, scenario, replications));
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
            let mut scenario = file.scenario()?;
            if let Some(workflow) = file.workflow() {
                workflow.share_draws(&mut scenario, file.root(), &mut shared);
            }
            scenarios.push(scenario);
        }
        Ok(scenarios)
    }

    /// Ranks the designs. Returns `None` unless all of them have the measure.
    pub fn ranking(&self, measure: Measure) -> Option<Ranking> {
        let mut means = Vec::new();
        for row in &self.rows {
            means.push(row.mean(measure)?.estimate);
        }
        let by_mean = |a: &usize, b: &usize| means[*a].total_cmp(&means[*b]);
        let first = (0..means.len()).min_by(by_mean)?;
        let others = || (0..means.len()).filter(|&row| row != first);
        let excess = |row: usize| self.rows[row].excess_over(&self.rows[first], measure);

        // The lead is clear only if it is clear over every other design.
        let rounding = ROUNDING_ERROR * means[first];
        let is_clearly_behind = |row: usize| excess(row).is_some_and(|gap| gap.low() > rounding);
        let closest_rival = others().filter(|&row| !is_clearly_behind(row)).min_by(by_mean);
        let Some(second) = closest_rival else {
            return Some(Ranking { first, second: others().min_by(by_mean)?, lead: Lead::Clear });
        };
        let is_tied = excess(second).is_some_and(|gap| gap.high() <= rounding);
        Some(Ranking { first, second, lead: if is_tied { Lead::Tied } else { Lead::Open } })
    }
}

/// Keeps the totals that a workflow reports.
#[derive(Default)]
struct WorkflowObserver {
    totals: Option<WorkflowTotals>,
}

impl Observer for WorkflowObserver {
    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.totals = Some(*totals);
    }
}

fn figures_of(metrics: &Metrics) -> RunFigures {
    RunFigures {
        seconds: metrics.makespan.as_secs(),
        p95: None,
        cost: metrics.cost,
        calls: f64::from(metrics.llm_calls),
        tokens: (metrics.input_tokens + metrics.output_tokens) as f64,
        success: f64::from(metrics.quality >= 1.0),
    }
}

/// Simulates one replication. Returns `None` if it does not complete.
fn simulate(scenario: &Scenario, timed: Timed, replication: u64, samplers: &Samplers) -> Option<RunFigures> {
    let scenario = scenario.of_replication(replication);
    let spec = Spec::of(&scenario);
    let mut stats = Stats::new(spec.team_prices());
    let mut workflow = WorkflowObserver::default();
    let ending = Simulator::compile(spec.clone(), samplers).run(
        spec.architecture,
        replication,
        &mut (&mut stats, &mut workflow),
    );
    if ending != Ending::Completed {
        return None;
    }

    let metrics = stats.metrics();
    let whole_run = figures_of(&metrics);
    Some(match (timed, workflow.totals) {
        (Timed::RequestUnderLoad, Some(totals)) => {
            let requests = f64::from(totals.requests);
            RunFigures {
                seconds: totals.mean.as_secs(),
                p95: Some(totals.p95.as_secs()),
                cost: whole_run.cost / requests,
                calls: whole_run.calls / requests,
                tokens: whole_run.tokens / requests,
                success: f64::from(totals.successful) / requests,
            }
        }
        (Timed::TaskOfStream, _) => {
            let p95 = f64::from(metrics.incidents.added(AddedFigure::ResponseP95Ms)) / 1e3;
            RunFigures { seconds: metrics.response_s, p95: Some(p95), success: metrics.quality, ..whole_run }
        }
        _ => whole_run,
    })
}

fn simulate_all(scenario: &Scenario, timed: Timed, replications: u64) -> Vec<Option<RunFigures>> {
    let samplers = Samplers::default();
    let numbers: Vec<u64> = (0..replications).collect();
    runner::map(&numbers, |&replication| simulate(scenario, timed, replication, &samplers))
}

/// Returns the share of the recorded requests that did not end in an error.
fn answered_share(runs: &RecordedRuns) -> f64 {
    runs.all().filter(|run| !run.failed).count() as f64 / runs.all().count() as f64
}

/// Returns the figures of one design: recorded if it is an unchanged recording, and simulated otherwise.
fn design_row(contender: &Contender<'_>, scenario: &Scenario, replications: u64) -> DesignRow {
    let workflow = contender.file.workflow();
    let timed = if Spec::of(scenario).rules.requests.is_some() {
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
        overload: Overload::of(scenario),
        has_prices: scenario.has_prices() && !workflow.is_some_and(|workflow| workflow.has_partial_cost),
        runs: Vec::new(),
    };

    let recording = workflow.and_then(|workflow| workflow.recording());
    if contender.is_as_recorded {
        if let Some(recording) = recording {
            return row.with_recorded_requests(scenario, recording);
        }
        if let Some(session) = contender.session
            && let Some(reproduction) = session.reproduction
        {
            let (recorded_seconds, _) = reproduction.seconds;
            let recorded_cost = reproduction.cost.map(|(recorded, _)| recorded);
            return row.with_recorded_session(session, recorded_seconds, recorded_cost);
        }
    }

    row.runs = simulate_all(scenario, timed, replications);
    // A simulation does not repeat the errors of a recording, so their share is applied here.
    let answered = recording.map_or(1.0, |runs| answered_share(runs));
    // The `sum` of no runs would be -0.0.
    let successes = row.completed().fold(0.0, |sum, run| sum + run.success);
    row.success = Some(answered * successes / replications.max(1) as f64);
    row
}
