//! Runs the points of a sweep block by block, in bounded memory.
//!
//! A block is a batch of points, whose size is limited by a budget of runs. The rows of a block are returned when its
//! runs have finished. A baseline is the scenario against which a point's speedup is measured, and many points can
//! share one. Between blocks, only baselines and the rivals of later points are kept. A baseline that was evicted to
//! save memory is run again.
//!
//! Rivals are teams under the same conditions. In an adaptive sweep they race: the teams that may still be advised get
//! more runs, and the others are dropped.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::engine::{Samplers, SortedMap};
use crate::experiment::advice::{Focus, RuleMetrics};
use crate::experiment::batches::BatchSums;
use crate::experiment::replication::runner;
use crate::experiment::requests::{LongRunBudget, RequestPoint, RequestSample};
use crate::experiment::result::{Appended, PointResult, SweepResult};
use crate::experiment::sweep::accumulator::{PointAccumulator, Reference};
use crate::experiment::sweep::adaptive::{AdaptiveRuns, BlockPlan, RaceScale};
use crate::experiment::sweep::definition::{ReplicationCount, Sweep};
use crate::experiment::sweep::job::{Control, Finished, PointJob, advance, round};
use crate::experiment::sweep::points::{PointValues, baseline_settings, key_of, label, with};
use crate::experiment::sweep::quoted;
use crate::experiment::sweep::rivals::{RivalIndex, has_choice};
use crate::experiment::work_bounds::WorkBounds;
use crate::problem::Problems;
use crate::scaling::Precision;
use crate::scaling::stats::{paired_ratio, t95};
use crate::scenario::{Baseline as BaselineChoice, Node, ScenarioFile};
use crate::spec::Spec;

/// Greatest number of points of a block.
const MAX_POINTS: usize = 2048;
/// Greatest number of points of a block per four threads if they have requests, whose histograms take up to a megabyte each.
const MAX_POINTS_WITH_REQUESTS: usize = 64;
/// The graphs of such a block have at most this many tasks per four threads, unless one point has more.
const MAX_TASKS_WITH_REQUESTS: usize = 100_000;
/// Memory limit of kept baselines, bytes.
const BASELINE_BYTES: usize = 64 << 20;
/// An adaptive point is expected to take this multiple of its first replications.
const ADAPTIVE_RUNS_FACTOR: u64 = 2;
/// A point that runs until a precision is reached is expected to take this multiple of its fewest replications.
const PRECISE_RUNS_FACTOR: u64 = 20;

/// The results of a baseline.
struct BaselineRuns {
    reference: Reference,
    work: WorkBounds,
}

/// A baseline shared by points; `None` if its scenario is invalid.
type SharedBaseline = Option<Arc<BaselineRuns>>;

/// What the points of a block need of one baseline.
struct BaselineNeed {
    /// The most replications of any point that uses the baseline.
    replications: u64,
    /// The index of the first point that uses the baseline.
    first_user: usize,
}

/// A cache of baselines for later points.
#[derive(Default)]
struct BaselineCache {
    known: SortedMap<String, SharedBaseline>,
    /// Keys, the oldest first.
    order: VecDeque<String>,
    bytes: usize,
}

/// Estimates the memory that a kept baseline takes.
fn size_in_bytes(shared: &SharedBaseline) -> usize {
    const PER_ENTRY: usize = 100;
    // A makespan, a number of tokens and a flag.
    const PER_RUN: usize = 17;
    // The `WorkBounds` of one replication.
    const PER_WORK: usize = 32;

    let Some(BaselineRuns { reference, .. }) = shared.as_deref() else { return PER_ENTRY };
    PER_ENTRY + PER_RUN * reference.completed.len() + PER_WORK * reference.works.len()
}

impl BaselineCache {
    /// Keeps a baseline, and drops the oldest ones if the memory limit is exceeded.
    fn keep(&mut self, key: &str, shared: SharedBaseline) {
        self.bytes += size_in_bytes(&shared);
        match self.known.insert(key.to_owned(), shared) {
            Some(before) => self.bytes -= size_in_bytes(&before),
            None => self.order.push_back(key.to_owned()),
        }

        while self.bytes > BASELINE_BYTES && self.order.len() > 1 {
            let Some(oldest) = self.order.pop_front() else { break };
            self.bytes -= self.known.remove(&oldest).map_or(0, |shared| size_in_bytes(&shared));
        }
    }
}

/// The state that lasts from one block to the next.
struct StreamState<'c> {
    /// The settings that turn a point into its baseline.
    settings: Vec<(&'static str, Node)>,
    baselines: BaselineCache,
    samplers: Samplers,
    /// The metric and the corrections by which rivals are compared; `None` if no points compete.
    focus: Option<Focus>,
    control: &'c Control<'c>,
}

impl StreamState<'_> {
    /// Returns the factor by which a learned profile corrects the time of a team. The factor depends on the team's
    /// speedup over one agent.
    fn correction(&self, job: &PointJob, baseline: &SharedBaseline) -> Option<f64> {
        let alone = &baseline.as_deref()?.reference;
        if alone.agents != 1 || job.sums.reference.agents <= 1 {
            return None;
        }
        let speedup = paired_ratio(job.sums.reference.paired(alone))?;
        let correction = self.focus.as_ref()?.correction(&job.scenario.architecture_name, speedup.estimate)?;
        Some(correction.factor)
    }
}

/// Runs points that are chosen one at a time, and keeps their baselines from one to the next.
pub(crate) struct FurtherPoints<'a> {
    file: &'a ScenarioFile,
    baselines: BaselineCache,
}

impl<'a> FurtherPoints<'a> {
    pub(crate) fn new(file: &'a ScenarioFile) -> FurtherPoints<'a> {
        FurtherPoints { file, baselines: BaselineCache::default() }
    }

    /// Returns the row of the point with these `values` on the axes, or `None` if the scenario refuses that point.
    pub(crate) fn run(&mut self, values: Vec<Node>, replications: u64) -> Option<PointResult> {
        let sweep = Sweep::new(self.file, replications).with_ties().of_points(vec![values]);
        let mut state = StreamState {
            settings: baseline_settings(&self.file.baseline()),
            baselines: std::mem::take(&mut self.baselines),
            samplers: Samplers::default(),
            focus: Some(sweep.focus_for_rivals()),
            control: &Control::default(),
        };
        let finished = sweep.run_block(&BlockPlan { numbers: vec![0], ..BlockPlan::default() }, &mut state);
        self.baselines = state.baselines;
        Some(finished.ok()??.pop()?.row)
    }
}

impl Sweep<'_> {
    /// Runs the sweep on the threads of the current pool and keeps every row. `done` reports progress: whenever some
    /// runs have finished, it receives their number.
    ///
    /// # Errors
    ///
    /// Reports the errors in the scenarios of the points. A sweep of up to 4,096 points is checked completely before
    /// anything is run; in a larger sweep, some errors appear only when their block is reached.
    pub fn run(&self, done: &(dyn Fn(u64) + Sync)) -> Result<SweepResult, Problems> {
        self.check()?;
        let mut rows = Vec::new();
        self.stream(&mut (0..self.points()), &Control { done, ..Control::default() }, &mut |finished| {
            rows.extend(finished.into_iter().map(|point| point.row));
        })?;
        Ok(SweepResult { rows, ..self.head() })
    }

    /// Runs the points of these ascending numbers on the threads of the current pool, and passes each finished block to
    /// `sink`. Returns false if stopped.
    ///
    /// # Errors
    ///
    /// Reports all errors of the points of a block, before it is run.
    pub fn stream(
        &self,
        numbers: &mut dyn Iterator<Item = usize>,
        control: &Control<'_>,
        sink: &mut dyn FnMut(Vec<Finished>),
    ) -> Result<bool, Problems> {
        // Rivals are compared only if the caller has asked for that with `with_ties`.
        let has_rivals = self.has_ties && has_choice(self.axes());
        let mut state = StreamState {
            settings: baseline_settings(&self.file.baseline()),
            baselines: BaselineCache::default(),
            samplers: Samplers::default(),
            focus: has_rivals.then(|| self.focus_for_rivals()),
            control,
        };
        let has_races = self.is_adaptive() && has_rivals;
        let listed_points = self.chosen.as_deref();
        let mut adaptive = has_races.then(|| AdaptiveRuns::new(RivalIndex::new(self.axes(), listed_points)));
        let max_points = self.max_points_in_memory();
        loop {
            let points = self.block_size((control.budget)()).min(max_points);
            let plan = match &mut adaptive {
                Some(adaptive) => adaptive.plan(numbers, points),
                None => BlockPlan { numbers: numbers.take(points).collect(), ..BlockPlan::default() },
            };
            let Some(finished) = self.run_block(&plan, &mut state)? else { return Ok(false) };
            // A race also runs rivals that were not asked for yet. `exchange` holds their rows back for a later block.
            let finished = match &mut adaptive {
                Some(adaptive) => adaptive.exchange(finished),
                None => finished,
            };
            if finished.is_empty() {
                return Ok(true);
            }
            sink(finished);
        }
    }

    /// Returns what rivals are compared by. Only the races of an adaptive sweep need a learned profile's corrections.
    fn focus_for_rivals(&self) -> Focus {
        if self.is_adaptive() { self.focus() } else { Focus::new(self.file, None) }
    }

    /// Returns how many points a block may have. The first point stands for the size of all.
    fn max_points_in_memory(&self) -> usize {
        let first = if self.points() > 1 { self.make(&self.point(0)).ok() } else { None };
        let Some(scenario) = first.filter(|scenario| RequestSample::new(&Spec::of(scenario)).has_requests()) else {
            return MAX_POINTS;
        };
        (MAX_TASKS_WITH_REQUESTS / scenario.graph.len()).clamp(1, MAX_POINTS_WITH_REQUESTS)
            * runner::threads().div_ceil(4)
    }

    /// Returns the number of points that a budget of runs allows.
    fn block_size(&self, budget: u64) -> usize {
        let runs_per_point = match self.replications {
            ReplicationCount::Fixed(replications) if self.is_adaptive() => replications * ADAPTIVE_RUNS_FACTOR,
            ReplicationCount::Fixed(replications) => replications,
            ReplicationCount::Precise(precision) => PRECISE_RUNS_FACTOR * precision.least,
        };
        let max_runs_in_memory = round();
        let points = budget.min(max_runs_in_memory) / runs_per_point.max(1);
        (points as usize).clamp(1, MAX_POINTS)
    }

    /// Runs the points of a block and their baselines. Returns `None` if stopped.
    fn run_block(&self, plan: &BlockPlan, state: &mut StreamState<'_>) -> Result<Option<Vec<Finished>>, Problems> {
        let points: Vec<PointValues<'_>> = plan.numbers.iter().map(|&number| self.point(number)).collect();
        let mut jobs = self.make_jobs(&points, state.focus.as_ref())?;

        if state.samplers.is_full() {
            state.samplers = Samplers::default();
        }
        if !self.run_points(&mut jobs, &state.samplers, state.control) {
            return Ok(None);
        }
        let works: Vec<WorkBounds> = runner::map(&jobs, |job| WorkBounds::new(&job.scenario));
        if !self.run_races(plan, &points, &mut jobs, &works, state) {
            return Ok(None);
        }
        let Some(baselines) = self.run_baselines(&points, &jobs, &works, state) else { return Ok(None) };

        let mut indexed_jobs: Vec<_> = jobs.iter_mut().enumerate().collect();
        let mut finished = runner::map_mut(&mut indexed_jobs, |(index, job)| {
            let row = self.take_row(&points[*index], job, &works[*index], &baselines[*index]);
            Finished { number: plan.numbers[*index], row, runs: std::mem::take(&mut job.runs) }
        });

        // Long runs take much memory, so the points get them one after another, each on all threads.
        let Control { done, stop, .. } = *state.control;
        let budget = LongRunBudget { done, stop, ..LongRunBudget::for_one_of(self.points()) };
        for ((settings, job), Finished { row, .. }) in points.iter().zip(&jobs).zip(&mut finished) {
            if row.completed == 0 || row.has_requests() {
                RequestPoint { file: self.file, settings, scenario: &job.scenario }.settle(row, budget, None);
                if row.steadiness().is_some() && stop() {
                    return Ok(None);
                }
            }
        }
        Ok(Some(finished))
    }

    /// Builds a job without any runs for each point, or reports the errors of all points.
    fn make_jobs(&self, points: &[PointValues<'_>], focus: Option<&Focus>) -> Result<Vec<PointJob>, Problems> {
        let mut jobs = Vec::with_capacity(points.len());
        let mut problems = Problems::default();
        for made in runner::map(points, |point| self.make(point)) {
            match made {
                Ok(scenario) => {
                    let metrics = focus.map(|focus| RuleMetrics::new(focus, scenario.has_prices()));
                    let batches = metrics.map(|metrics| (metrics, BatchSums::default()));
                    jobs.push(PointJob { batches, ..PointJob::new(scenario, PointAccumulator::for_point(), 0) });
                }
                Err(errors) => problems.append(errors),
            }
        }
        problems.or(jobs)
    }

    /// Runs the races of a block, if the sweep is adaptive and has rivals. Returns false if stopped.
    fn run_races(
        &self,
        plan: &BlockPlan,
        points: &[PointValues<'_>],
        jobs: &mut [PointJob],
        works: &[WorkBounds],
        state: &mut StreamState<'_>,
    ) -> bool {
        let Some(max_runs) = self.adaptive else { return true };
        if state.focus.is_none() {
            return true;
        }

        // Give the curves that the summary quotes enough runs before the races drop any of their teams.
        for race in plan.races.iter().filter(|race| race.len() > 1) {
            let point = &points[race.start];
            let teams = &mut jobs[race.clone()];
            let min_runs = quoted::least_runs(self.axes(), point, teams, self.is_scaled_at(point)).min(max_runs);
            for job in teams {
                job.want = job.want.max(min_runs);
            }
        }
        if !advance(jobs, &state.samplers, state.control) {
            return false;
        }

        let Some(scales) = self.race_scales(points, jobs, works, state) else { return false };
        plan.race(jobs, &scales, max_runs, &state.samplers, state.control)
    }

    /// Turns the sums of a finished job into its row, and leaves the sums empty.
    fn take_row(
        &self,
        point: &[(&str, &Node)],
        job: &mut PointJob,
        work: &WorkBounds,
        baseline: &SharedBaseline,
    ) -> PointResult {
        let labels = point.iter().map(|(_, value)| label(value)).collect();
        let baseline = baseline.as_deref().map(|runs| (&runs.reference, runs.work));
        let mut sums = std::mem::take(&mut job.sums);
        let row = PointResult::from_accumulator(labels, &job.scenario.architecture_name, &mut sums, baseline, work);
        // As in the paper, the serial part of a real run is its longest chain, even if other tasks run beside it.
        let mut row = match self.anchor() {
            Some(anchor) => anchor.scale(row, job.scenario.prices),
            None => row.with_serial_share(&job.scenario, self.is_scaled_at(point)),
        };

        let batches = job.batches.as_ref().map(|(_, batches)| batches.batch_means().dropped(job.is_dropped));
        let is_extrapolated = self.file.logged_team_at(point).and_then(|team| team.is_extrapolated());
        row.set_appended(Appended { batches, is_extrapolated, ..Appended::default() });
        if self.has_ties && sums.incidents.requests.has_requests() {
            RequestPoint { file: self.file, settings: point, scenario: &job.scenario }.add_load(&mut row);
        }
        row
    }

    /// Returns true if the work at a point grows with the team.
    fn is_scaled_at(&self, point: &[(&str, &Node)]) -> bool {
        let scaling = point.iter().find(|(path, _)| *path == "scaling");
        scaling.map_or(self.file.is_scaled(), |(_, value)| value.text() == Some("scaled"))
    }

    /// Returns how the time of each point enters its race, after the first replications, or `None` if stopped.
    fn race_scales(
        &self,
        points: &[PointValues<'_>],
        jobs: &[PointJob],
        works: &[WorkBounds],
        state: &mut StreamState<'_>,
    ) -> Option<Vec<RaceScale>> {
        let has_corrections = state.focus.as_ref().is_some_and(Focus::has_corrections);
        let baselines = if has_corrections { self.run_baselines(points, jobs, works, state)? } else { Vec::new() };

        let mut scales = Vec::new();
        for (index, job) in jobs.iter().enumerate() {
            if self.is_scaled_at(&points[index]) {
                scales.push(RaceScale::Rate(works[index].amount));
            } else {
                let correction = baselines.get(index).and_then(|baseline| state.correction(job, baseline));
                scales.push(RaceScale::Time(correction.unwrap_or(1.0)));
            }
        }
        Some(scales)
    }

    /// Runs the required replications of every point. Returns false if stopped.
    fn run_points(&self, jobs: &mut [PointJob], samplers: &Samplers, control: &Control<'_>) -> bool {
        match self.replications {
            ReplicationCount::Fixed(replications) => {
                for job in jobs.iter_mut() {
                    job.want = replications;
                }
                advance(jobs, samplers, control)
            }
            ReplicationCount::Precise(precision) => {
                while request_runs_for_precision(jobs, precision) {
                    if !advance(jobs, samplers, control) {
                        return false;
                    }
                }
                true
            }
        }
    }

    /// Runs the baseline of every point, with the replications of the point. Returns `None` if stopped.
    fn run_baselines(
        &self,
        points: &[PointValues<'_>],
        jobs: &[PointJob],
        works: &[WorkBounds],
        state: &mut StreamState<'_>,
    ) -> Option<Vec<SharedBaseline>> {
        if !self.has_baselines {
            return Some(vec![None; jobs.len()]);
        }

        let StreamState { settings, baselines: cache, samplers, control, .. } = state;

        // A workflow that runs one step at a time is its own baseline, even if no axis says so.
        let may_be_own_baseline =
            self.file.workflow().is_some() && self.file.baseline() == BaselineChoice::Own && !self.is_independent;
        let mut baseline_points: Vec<PointValues<'_>> = Vec::new();
        for (point, job) in points.iter().zip(jobs) {
            let is_own_baseline = may_be_own_baseline && job.sums.reference.agents == 1;
            baseline_points.push(if is_own_baseline { point.clone() } else { with(point, settings) });
        }
        let keys: Vec<String> = baseline_points.iter().map(|base| key_of(base)).collect();
        let index_in_block: SortedMap<String, usize> = points.iter().map(|point| key_of(point)).zip(0..).collect();

        // A baseline may be a point of this block, or be cached. If it is missing or too short, it becomes a job.
        let mut available: SortedMap<&str, SharedBaseline> = SortedMap::new();
        let mut missing_keys = Vec::new();
        let mut missing_jobs = Vec::new();
        for (key, need) in baseline_needs(&keys, jobs) {
            let known = find_known_baseline(key, &index_in_block, jobs, works, cache);
            if let Some(baseline) = &known
                && need.is_met_by(baseline)
            {
                available.insert(key, baseline.clone());
                continue;
            }

            let Ok(scenario) = self.make(&baseline_points[need.first_user]) else {
                // If the baseline is invalid (one agent where two are needed), the point is kept without one.
                available.insert(key, None);
                continue;
            };
            let earlier_runs = known.flatten().map(|runs| runs.reference.clone()).unwrap_or_default();
            missing_keys.push(key);
            missing_jobs.push(PointJob::new(scenario, PointAccumulator::for_baseline(earlier_runs), need.replications));
        }

        if !advance(&mut missing_jobs, samplers, &Control { keep_runs: false, ..**control }) {
            return None;
        }
        for (key, job) in missing_keys.into_iter().zip(missing_jobs) {
            let work = WorkBounds::new(&job.scenario);
            available.insert(key, Some(Arc::new(BaselineRuns { reference: job.sums.reference, work })));
        }

        let baseline_of_points = keys.iter().map(|key| available.get(key.as_str()).cloned().flatten()).collect();
        for (key, baseline) in available {
            cache.keep(key, baseline);
        }
        Some(baseline_of_points)
    }
}

impl BaselineNeed {
    /// Returns true if a baseline needs no further runs: it has enough of them, or it is invalid.
    fn is_met_by(&self, baseline: &SharedBaseline) -> bool {
        baseline.as_deref().is_none_or(|runs| runs.reference.len() >= self.replications)
    }
}

/// Looks for a baseline among the points of the current block, and then in the cache. Returns `None` if the baseline
/// has not been run, and `Some(None)` if it is known to be invalid.
fn find_known_baseline(
    key: &str,
    index_in_block: &SortedMap<String, usize>,
    jobs: &[PointJob],
    works: &[WorkBounds],
    cache: &BaselineCache,
) -> Option<SharedBaseline> {
    let Some(&index) = index_in_block.get(key) else { return cache.known.get(key).cloned() };
    let runs = BaselineRuns { reference: jobs[index].sums.reference.clone(), work: works[index] };
    let baseline: SharedBaseline = Some(Arc::new(runs));
    Some(baseline)
}

/// Returns what is needed of each baseline. `keys` holds the key of each job's baseline.
fn baseline_needs<'k>(keys: &'k [String], jobs: &[PointJob]) -> SortedMap<&'k str, BaselineNeed> {
    let mut needs: SortedMap<&str, BaselineNeed> = SortedMap::new();
    for (index, (key, job)) in keys.iter().zip(jobs).enumerate() {
        let need = needs.entry(key.as_str()).or_insert(BaselineNeed { replications: 0, first_user: index });
        need.replications = need.replications.max(job.sums.len());
    }
    needs
}

/// Requests more runs for each job whose mean makespan is not precise enough yet. Returns true if there is such a job.
fn request_runs_for_precision(jobs: &mut [PointJob], precision: Precision) -> bool {
    let mut has_requests = false;
    for job in jobs.iter_mut().filter(|job| job.want == job.sums.len()) {
        let makespan = job.sums.reference.makespan();
        // A team that never completes has no mean makespan.
        if job.want > 0 && makespan.n() == 0 {
            continue;
        }
        let half_width = makespan.half_width(t95(makespan.n()));
        if let Some(next) = precision.next(job.want, makespan.n() as u64, makespan.mean(), half_width) {
            job.want = next;
            has_requests = true;
        }
    }
    has_requests
}
