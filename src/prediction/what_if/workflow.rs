//! What the sweep of a workflow means: the concurrency to use, what the recording cannot tell, and the limits of load.

use crate::engine::Samplers;
use crate::experiment::advice::AdviceGoal;
use crate::experiment::replication::runner;
use crate::experiment::sweep::with;
use crate::experiment::{PointResult, Replications, Sweep, SweepResult, WorkBounds};
use crate::prediction::what_if::Reproduction;
use crate::prediction::what_if::as_workload::MISS;
use crate::prediction::what_if::recorded_scenario::mean;
use crate::problem::Problems;
use crate::scenario::library::no_files;
use crate::scenario::{Node, RecordedRuns, ScenarioFile, TEAM_SIZE};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::{CountedUse, LimitScope, Renewal};
use crate::trace::workflow::{OrderReading, Workflow};

/// The times for which a row gives the range over the readings of its recording.
pub(crate) const RANGED: [&str; 3] = ["makespan_s", "request_p50_s", "request_p95_s"];
/// A difference in the share of failed requests that counts as a tie.
const SAME_FAILURES: f64 = 0.02;
/// Relative differences below this read as "the same".
const SAME: f64 = 0.005;
/// A framework's work per call over its time between calls. About as much again is inside the spans of the calls, where
/// the client builds the request and parses the reply.
const WORK_PER_GAP: f64 = 2.0;
/// The replications over which the calls and tokens of a request are averaged.
const USAGE_DRAWS: u64 = 8;

/// The answer to a sweep of a workflow.
pub(crate) struct WorkflowAnswer {
    pub(crate) result: SweepResult,
    /// In the order of the result's rows.
    pub(crate) rows: Vec<WorkflowRow>,
    /// The rows that differ only in concurrency, lowest first, and the advised one of each such curve.
    pub(crate) curves: Vec<(Vec<usize>, Option<usize>)>,
    pub(crate) recorded: Option<RecordedWorkflow>,
    pub(crate) roles: Vec<String>,
    /// The most steps that can run at once at any point.
    pub(crate) widest: usize,
    pub(crate) gustafson: Option<GustafsonCheck>,
    /// Why the advised row was chosen, if that was for the user's own goal.
    pub(crate) reason: Option<String>,
}

pub(crate) struct WorkflowRow {
    /// The mean time of the request, or under load the 95th percentile. `None` if no run completed.
    pub(crate) seconds: Option<f64>,
    pub(crate) requests: usize,
    pub(crate) failed_share: f64,
    /// For each of [`RANGED`]: the value if all unordered work overlaps, and if none does that the recording does not show.
    pub(crate) ranges: [Option<(f64, f64)>; 3],
    /// Set if the ends of the range differ too much.
    pub(crate) doubt: Option<Doubt>,
    /// The requests that arrive per minute, under load.
    pub(crate) rate: Option<f64>,
    /// The most requests per minute that the rate limits allow.
    pub(crate) sustained: Option<f64>,
}

/// The work of which a recording cannot show whether it overlaps.
#[derive(Clone, Copy)]
pub(crate) enum Doubt {
    /// Calls that ran in sequence.
    Calls,
    /// The program's own work on added items, which may wait for a processor.
    Program,
}

/// The runs that were recorded, beside their simulation.
pub(crate) struct RecordedWorkflow {
    pub(crate) runs: usize,
    pub(crate) failed: usize,
    pub(crate) has_only_failed: bool,
    pub(crate) without_calls: usize,
    /// Means over the runs.
    pub(crate) calls: f64,
    /// Branches of an average run.
    pub(crate) tasks: u64,
    pub(crate) work: WorkBounds,
    pub(crate) is_sequential: bool,
    pub(crate) reproduction: Reproduction,
}

/// The time for two numbers of items, each with as many slots. Gustafson's law assumes that it stays the same.
pub(crate) struct GustafsonCheck {
    pub(crate) items: [u32; 2],
    pub(crate) seconds: [f64; 2],
}

type AxisValues<'a> = [(&'a str, &'a Node)];

/// A sweep and its scenario.
#[derive(Clone, Copy)]
struct Question<'a> {
    file: &'a ScenarioFile,
    sweep: &'a Sweep<'a>,
}

/// Simulates a point with some of its values replaced.
fn simulate(
    Question { file, sweep }: Question<'_>,
    point: &AxisValues<'_>,
    settings: &[(&'static str, Node)],
) -> Option<Replications> {
    let scenario = file.at(&with(point, settings)).ok()?;
    Some(Replications::run(&scenario, 0..sweep.replications().min(1_000), &Samplers::default()))
}

/// Returns a value of a point, from its axis or else from the scenario.
fn value<'a>(file: &'a ScenarioFile, point: &AxisValues<'a>, path: &str) -> Option<&'a Node> {
    point.iter().find(|(axis, _)| *axis == path).map(|(_, value)| *value).or_else(|| file.root().get(path))
}

impl WorkflowAnswer {
    /// Interprets the result of a sweep, with a few more simulations. Returns `None` if it is not of a workflow.
    pub(crate) fn new(
        file: &ScenarioFile,
        sweep: &Sweep<'_>,
        result: &SweepResult,
    ) -> Result<Option<WorkflowAnswer>, Problems> {
        let Some(workflow) = file.workflow() else { return Ok(None) };
        let (question, runs) = (Question { file, sweep }, workflow.recording());
        let numbers: Vec<usize> = (0..result.rows.len()).collect();
        let row = |&number: &usize| WorkflowRow::new(question, number, &result.rows[number], runs.map(|it| &**it));
        let width = runs.map_or(1, |runs| runs.width());
        let rows = runner::map(&numbers, row).into_iter().collect::<Result<Vec<_>, _>>()?;
        let index_of = |row: &PointResult| result.rows.iter().position(|other| std::ptr::eq(other, row));
        let curves = result.curves().into_iter().map(|curve| {
            let indices: Vec<usize> = curve.rows.into_iter().filter_map(index_of).collect();
            let advised = advise(&indices, &rows, |row| result.rows[row].agents >= width);
            (indices, advised)
        });
        let curves = curves.collect();
        let recorded = runs.map(|runs| {
            let file = ScenarioFile::of_workflow(file.name(), runs, &no_files())?;
            RecordedWorkflow::new(runs, &file)
        });
        let items = sweep.axes().iter().filter(|axis| axis.path == "workload.items").flat_map(|axis| &axis.values);
        let widest = items.filter_map(Node::whole).map(|count| count as usize).fold(workflow.widest, usize::max);
        Ok(Some(WorkflowAnswer {
            result: result.clone(),
            rows,
            curves,
            recorded: recorded.transpose()?,
            roles: workflow.roles(),
            widest,
            gustafson: GustafsonCheck::new(question, runs.and_then(|runs| runs.likely().find_map(Workflow::items))),
            reason: None,
        }))
    }

    /// Advises this concurrency instead. Returns false under load, where a row's time is not that of the whole run.
    pub(crate) fn choose(&mut self, concurrency: u32, reason: String) -> bool {
        let [(curve, advised)] = &mut self.curves[..] else { return false };
        let row = curve.iter().copied().find(|&row| self.result.rows[row].agents == concurrency);
        let Some(row) = row.filter(|&row| self.rows[row].rate.is_none()) else { return false };
        (*advised, self.reason) = (Some(row), Some(reason));
        true
    }

    /// Returns the advised row of each curve that has one.
    pub(crate) fn advised(&self) -> impl Iterator<Item = usize> + Clone {
        self.curves.iter().filter_map(|(_, advised)| *advised)
    }

    /// Returns true if the simulation misses the recorded time at the recorded concurrency.
    pub(crate) fn is_unreliable(&self) -> bool {
        self.recorded.as_ref().is_some_and(|recorded| recorded.reproduction.misses())
    }
}

pub(crate) fn is_same(one: f64, other: f64) -> bool {
    (one - other).abs() <= SAME * one.max(other)
}

/// Returns the lowest concurrency that fails no more often than the others, is nearly as fast as the fastest, and is no
/// slower than the recorded one. That is the first row that `reaches_recorded`, or else the last.
fn advise(curve: &[usize], rows: &[WorkflowRow], reaches_recorded: impl Fn(usize) -> bool) -> Option<usize> {
    let timed = || curve.iter().filter_map(|&row| Some((row, rows[row].seconds?, rows[row].failed_share)));
    let fewest = timed().map(|(.., failed)| failed).reduce(f64::min)?;
    let eligible = || timed().filter(|(.., failed)| *failed <= fewest + SAME_FAILURES);
    let fastest = eligible().map(|(_, seconds, _)| seconds).reduce(f64::min)?;
    let (_, today, _) = eligible().find(|(row, ..)| reaches_recorded(*row)).or_else(|| eligible().next_back())?;
    let enough = (fastest * (1.0 + AdviceGoal::default().time_tolerance)).min(today * (1.0 + SAME));
    eligible().find(|(_, seconds, _)| *seconds <= enough).map(|(row, ..)| row)
}

/// Returns the seconds that a request with this many calls and slots loses if the program's work on the added calls
/// waits for one processor. At the recorded concurrency, that wait is part of the recorded times.
fn processor_wait(runs: &RecordedRuns, calls: f64, slots: f64) -> f64 {
    let recorded = runs.mean(|run| run.calls().count() as f64);
    let work = WORK_PER_GAP * runs.mean(Workflow::program_seconds) / recorded;
    work * (calls - recorded).max(0.0) * (1.0 - f64::from(runs.width()) / slots).max(0.0)
}

impl WorkflowRow {
    fn new(
        question @ Question { file, sweep }: Question<'_>,
        number: usize,
        row: &PointResult,
        runs: Option<&RecordedRuns>,
    ) -> Result<WorkflowRow, Problems> {
        let point = sweep.point(number);
        let scenario = file.at(&point)?;
        let own = |metric: &str| row.metric(metric).map(|summary| summary.mean);
        let runs = runs.filter(|_| value(file, &point, "workload.reading").is_none());
        let read_as = |reading, name: &str| {
            let runs = runs.filter(|runs| runs.differs(reading))?;
            // Without its fan-out, a run that was recorded in sequence takes more items one after another.
            let in_sequence = || simulate(question, &point, &[(TEAM_SIZE, Node::from(1))]);
            simulate(question, &point, &[("workload.reading", Node::from(name))])
                .or_else(|| (reading == OrderReading::AsRecorded && runs.width() == 1).then(in_sequence)?)
        };
        let others =
            [read_as(OrderReading::Independent, "independent"), read_as(OrderReading::AsRecorded, "as_recorded")];
        let spec = Spec::of(&scenario);
        let load = spec.rules.requests.as_ref();
        let requests = spec.graph.script().map_or(1, |script| script.requests.len());
        let items = value(file, &point, "workload.items").and_then(Node::whole);
        let wait = runs.zip(items).zip(own("llm_calls")).map_or(0.0, |((runs, items), calls)| {
            let slots = (row.agents as usize).min(runs.widest().max(items as usize));
            processor_wait(runs, calls / requests as f64, slots as f64)
        });
        let ranges = RANGED.map(|metric| {
            let likely = own(metric).filter(|_| runs.is_some())?;
            let [low, high] = others.each_ref().map(|runs| runs.as_ref().and_then(|runs| mean(runs, metric)));
            Some((low.unwrap_or(likely).min(likely), high.unwrap_or(likely).max(likely + wait)))
        });
        let main = if load.is_some() { 2 } else { 0 };
        let wide = ranges[main].filter(|(low, high)| *high > low * (1.0 + MISS));
        let completed = row.completed as f64 / row.runs.max(1) as f64;
        Ok(WorkflowRow {
            seconds: own(RANGED[main]),
            requests,
            failed_share: 1.0 - completed * (1.0 - own("failed_requests").unwrap_or(0.0) / requests as f64),
            ranges,
            doubt: wide.map(|(low, high)| if wait > (high - low) / 2.0 { Doubt::Program } else { Doubt::Calls }),
            rate: load.map(|load| 60.0 / load.interarrival),
            sustained: sustained_rate(&scenario),
        })
    }
}

/// Returns the requests per minute that use up the tightest rate limit.
fn sustained_rate(scenario: &Scenario) -> Option<f64> {
    let rules = Spec::of(scenario).rules;
    let provider = &rules.provider;
    let graphs: Vec<_> = (0..if provider.limits.is_empty() { 0 } else { USAGE_DRAWS })
        .map(|replication| scenario.of_replication(replication).graph.clone())
        .collect();
    let scripts = || graphs.iter().filter_map(|graph| Some((graph, graph.script()?)));
    let requests: usize = scripts().map(|(_, script)| script.requests.len()).sum();
    let steps = || scripts().flat_map(|(graph, script)| graph.tasks().iter().zip(&script.steps));
    let calls =
        || steps().filter(|(_, step)| step.is_call).map(|(task, step)| (task.recorded.unwrap_or_default(), step));
    let mut rates = Vec::new();
    for (index, limit) in provider.limits.iter().enumerate().filter(|(_, limit)| limit.scope == LimitScope::Team) {
        for (place, allowed) in limit.allows.iter().enumerate() {
            let counted = provider.counting.get(index, place);
            let used: f64 = match allowed.counts {
                // Calls that fail count toward the limit too.
                CountedUse::Requests => {
                    calls().count() as f64 / (1.0 - provider.errors.rate) / (1.0 - provider.errors.timeout_rate)
                }
                CountedUse::Tokens => calls()
                    .map(|(it, step)| counted.count(it.input_tokens, step.cache_read, it.output_tokens) as f64)
                    .sum(),
            };
            let minutes = if let Renewal::Window { every } = allowed.renewal { every.as_secs() / 60.0 } else { 1.0 };
            rates.push(allowed.amount as f64 / minutes * requests as f64 / used);
        }
    }
    rates.into_iter().filter(|rate| rate.is_finite()).reduce(f64::min)
}

impl RecordedWorkflow {
    /// `file` is the scenario of the runs without any change.
    fn new(runs: &RecordedRuns, file: &ScenarioFile) -> Result<RecordedWorkflow, Problems> {
        let count = runs.likely().len();
        let scenario = file.scenario()?;
        let simulated = Replications::run(&scenario, 0..count as u64, &Samplers::default());
        let cost = mean(&simulated, "cost").filter(|cost| *cost > 0.0);
        let seconds = (runs.mean(|run| run.recorded.as_secs()), mean(&simulated, "makespan_s").unwrap_or(0.0));
        Ok(RecordedWorkflow {
            runs: count,
            failed: runs.failed,
            has_only_failed: runs.likely().all(|run| run.failed),
            without_calls: runs.without_calls,
            calls: runs.mean(|run| run.calls().count() as f64),
            tasks: runs.mean(|run| run.tasks.len() as f64).round() as u64,
            work: WorkBounds::new(&scenario),
            is_sequential: runs.likely().all(Workflow::is_sequential),
            reproduction: Reproduction { agents: runs.width(), seconds, cost: cost.zip(cost) },
        })
    }
}

impl GustafsonCheck {
    /// Compares the most items of the sweep with the fewest, or with the `recorded` ones.
    fn new(question @ Question { file, sweep }: Question<'_>, recorded: Option<usize>) -> Option<GustafsonCheck> {
        let items_at = |number| value(file, &sweep.point(number), "workload.items")?.whole().map(|it| it as u32);
        let counts: Vec<u32> = (0..sweep.points()).filter_map(items_at).collect();
        let most = *counts.iter().max()?;
        let fewest = counts.into_iter().chain(recorded.map(|count| count as u32)).min().filter(|&it| it < most)?;
        let time = |items: u32| {
            let settings = [("workload.items", Node::from(items)), (TEAM_SIZE, Node::from(items))];
            mean(&simulate(question, &sweep.point(0), &settings)?, "request_p50_s")
        };
        Some(GustafsonCheck { items: [fewest, most], seconds: [time(fewest)?, time(most)?] })
    }
}
