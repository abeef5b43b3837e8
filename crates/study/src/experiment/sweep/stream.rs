//! Runs the points of a sweep block by block, in bounded memory.
//!
//! A block is a batch of points, whose size is limited by a budget of runs. The rows of a block are returned when its
//! runs have finished. Between blocks, only baselines and the rivals of later points are kept.
//!
//! Rivals are teams under the same conditions. In an adaptive sweep they race: the teams that may still be advised get
//! more runs, and the others are dropped.

use std::sync::atomic::{AtomicU64, Ordering};

use crate::engine::Samplers;
use crate::experiment::advice::{Focus, RuleMetrics};
use crate::experiment::batches::BatchSums;
use crate::experiment::replication::early_stop::EarlyStop;
use crate::experiment::replication::runner;
use crate::experiment::requests::{LongRunBudget, RequestPoint, RequestSample};
use crate::experiment::result::{PointResult, SweepResult};
use crate::experiment::sweep::accumulator::PointAccumulator;
use crate::experiment::sweep::adaptive::{AdaptiveRuns, BlockPlan, RaceScale};
use crate::experiment::sweep::baselines::{Baselines, SharedBaseline};
use crate::experiment::sweep::definition::{ReplicationCount, Sweep};
use crate::experiment::sweep::job::{Control, Finished, JobControl, PointJob, advance, round};
use crate::experiment::sweep::points::{PointValues, label};
use crate::experiment::sweep::quoted;
use crate::experiment::sweep::rivals::{RivalIndex, has_choice};
use crate::experiment::sweep::watch::{SweepEffort, Watch};
use crate::experiment::work_bounds::WorkBounds;
use crate::problem::Problems;
use crate::scaling::stats::paired_ratio;
use crate::scenario::{Node, ScenarioFile};
use crate::spec::Spec;

/// Greatest number of points of a block.
const MAX_POINTS: usize = 2048;
/// Greatest number of points of a block per four threads if they have requests, whose histograms take up to a megabyte each.
const MAX_POINTS_WITH_REQUESTS: usize = 64;
/// The graphs of such a block have at most this many tasks per four threads, unless one point has more.
const MAX_TASKS_WITH_REQUESTS: usize = 100_000;
/// An adaptive point is expected to take this multiple of its first replications.
const ADAPTIVE_RUNS_FACTOR: u64 = 2;
/// A point that runs until a precision is reached is expected to take this multiple of its fewest replications.
const PRECISE_RUNS_FACTOR: u64 = 20;
/// If a watched sweep has at most this many points, each starts with one run, from which the remaining work is
/// estimated. In a larger sweep only the first block does so, because the finished blocks then predict the others.
const FEW_POINTS: usize = 256;
/// The studies after a sweep reuse this many runs of each point.
const RUNS_FOR_STUDIES: u64 = 100;
/// They reuse none in a sweep with more points, beside which they take little time.
const MOST_POINTS_WITH_KNOWN_RUNS: usize = 128;
/// Nor do they reuse the runs of a job with fewer tasks, which are quick to repeat.
const FEWEST_TASKS_WITH_KNOWN_RUNS: usize = 100;

/// The state that lasts from one block to the next.
struct StreamState<'c> {
    baselines: &'c mut Baselines,
    samplers: Samplers,
    /// The metric and the corrections by which rivals are compared; `None` if no points compete.
    focus: Option<Focus>,
    control: JobControl<'c>,
    watch: Option<Watch<'c>>,
    /// The number of points in the blocks so far, including the current one.
    started_points: usize,
}

/// The result of a block.
enum BlockEnd {
    Finished(Vec<Finished>),
    /// The sweep was stopped. These points had finished by then, if the caller keeps them.
    Stopped(Vec<Finished>),
}

impl StreamState<'_> {
    fn keeps_finished_points(&self) -> bool {
        self.watch.is_some_and(|watch| watch.keeps_finished_points)
    }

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

/// Runs points that are chosen one at a time after a sweep, and keeps their baselines from one to the next.
pub(crate) struct FurtherPoints<'a> {
    file: &'a ScenarioFile,
    /// The focus of that sweep.
    focus: Focus,
    baselines: Baselines,
}

impl<'a> FurtherPoints<'a> {
    pub(crate) fn new(file: &'a ScenarioFile, focus: &Focus) -> FurtherPoints<'a> {
        FurtherPoints { file, focus: focus.clone(), baselines: Baselines::new(file) }
    }

    /// Returns the row of the point with these `values` on the axes, or `None` if the scenario refuses that point. See
    /// [`Sweep::continuing`] for its `replications`.
    pub(crate) fn run(&mut self, values: Vec<Node>, replications: u64) -> Option<PointResult> {
        self.run_point(Sweep::continuing(self.file, &self.focus, replications), values)
    }

    /// Like `run`, but the point of a large batch may stop early even if those of the finished sweep could not.
    pub(crate) fn run_until_known(&mut self, values: Vec<Node>, replications: u64) -> Option<PointResult> {
        self.run_point(Sweep::continuing(self.file, &self.focus, replications).stopping_early(), values)
    }

    fn run_point(&mut self, sweep: Sweep<'_>, values: Vec<Node>) -> Option<PointResult> {
        let sweep = sweep.of_points(vec![values]);
        let mut state = StreamState {
            baselines: &mut self.baselines,
            samplers: Samplers::default(),
            focus: Some(self.focus.clone()),
            control: JobControl::new(&Control::default(), None),
            watch: None,
            started_points: 0,
        };
        match sweep.run_block(&BlockPlan { numbers: vec![0], ..BlockPlan::default() }, &mut state).ok()? {
            BlockEnd::Finished(mut points) => Some(points.pop()?.row),
            BlockEnd::Stopped(_) => None,
        }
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
        self.run_all(done, None)
    }

    /// Like [`Sweep::run`], but `on_progress` receives the number of events that have just been simulated, and the number
    /// that is now expected in all.
    ///
    /// # Errors
    ///
    /// Reports the errors in the scenarios of the points.
    #[doc(hidden)]
    pub fn run_watched(&self, on_progress: &(dyn Fn(u64, u64) + Sync)) -> Result<SweepResult, Problems> {
        let effort = SweepEffort::default();
        let reported = AtomicU64::new(0);
        let report = |_runs: u64| {
            let Some(expected) = effort.expected() else { return };
            let spent = effort.spent();
            on_progress(spent.saturating_sub(reported.fetch_max(spent, Ordering::Relaxed)), expected);
        };
        self.run_all(&report, Some(Watch { points: self.points(), effort: &effort, keeps_finished_points: false }))
    }

    fn run_all(&self, done: &(dyn Fn(u64) + Sync), watch: Option<Watch<'_>>) -> Result<SweepResult, Problems> {
        self.check()?;
        let mut rows = Vec::new();
        self.stream_watched(
            &mut (0..self.points()),
            &Control { done, ..Control::default() },
            watch,
            &mut |finished| {
                rows.extend(finished.into_iter().map(|point| point.row));
            },
        )?;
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
        self.stream_watched(numbers, control, None, sink)
    }

    /// Like [`Sweep::stream`], for a front end that shows progress or saves points. The rows are the same.
    ///
    /// # Errors
    ///
    /// Reports all errors of the points of a block, before it is run.
    #[doc(hidden)]
    pub fn stream_watched(
        &self,
        numbers: &mut dyn Iterator<Item = usize>,
        control: &Control<'_>,
        watch: Option<Watch<'_>>,
        sink: &mut dyn FnMut(Vec<Finished>),
    ) -> Result<bool, Problems> {
        // Rivals are compared only if the caller has asked for that with `with_ties`.
        let has_rivals = self.has_ties && has_choice(self.axes());
        let mut state = StreamState {
            baselines: &mut Baselines::new(self.file),
            samplers: Samplers::default(),
            focus: has_rivals.then(|| self.focus_for_rivals()),
            control: JobControl::new(control, watch.map(|watch| watch.effort)),
            watch,
            started_points: 0,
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
            let finished = match self.run_block(&plan, &mut state)? {
                BlockEnd::Finished(finished) => finished,
                BlockEnd::Stopped(kept) => {
                    split_at_gaps(&plan, kept).into_iter().for_each(sink);
                    return Ok(false);
                }
            };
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

    /// Runs the points of a block and their baselines.
    fn run_block(&self, plan: &BlockPlan, state: &mut StreamState<'_>) -> Result<BlockEnd, Problems> {
        let points: Vec<PointValues<'_>> = plan.numbers.iter().map(|&number| self.point(number)).collect();
        let mut jobs = self.make_jobs(&points, state)?;
        state.started_points += points.len();
        if state.samplers.is_full() {
            state.samplers = Samplers::default();
        }

        let has_all_runs =
            self.run_points(&points, &mut jobs, state) && self.run_races(plan, &points, &mut jobs, state);
        let all_baselines = if has_all_runs {
            state.baselines.run(self, &points, &jobs, &state.samplers, &state.control)
        } else {
            None
        };
        let baselines = match all_baselines {
            Some(baselines) => baselines.into_iter().map(Some).collect(),
            // The runs of an adaptive point depend on the end of its race.
            None if state.keeps_finished_points() && !self.is_adaptive() => {
                self.baselines_of_finished_points(&points, &mut jobs, state)
            }
            None => return Ok(BlockEnd::Stopped(Vec::new())),
        };
        if let Some(watch) = state.watch {
            watch.expect(state.started_points, 0);
        }

        let finished = self.take_rows(plan, &points, &mut jobs, &baselines, &state.control);
        Ok(if finished.len() == points.len() {
            BlockEnd::Finished(finished)
        } else {
            BlockEnd::Stopped(if state.keeps_finished_points() && !self.is_adaptive() { finished } else { Vec::new() })
        })
    }

    /// Returns the baseline of each point of a stopped block, or `None` if the point or its baseline lacks runs.
    fn baselines_of_finished_points(
        &self,
        points: &[PointValues<'_>],
        jobs: &mut [PointJob],
        state: &StreamState<'_>,
    ) -> Vec<Option<SharedBaseline>> {
        // A job that has its runs so far may need more.
        let starts_with_one_run = false;
        self.replications.request_runs(jobs, starts_with_one_run);

        let baselines = state.baselines.at_hand(self, points, jobs).into_iter().zip(jobs);
        baselines.map(|(baseline, job)| if job.has_wanted_runs() { baseline } else { None }).collect()
    }

    /// Returns the rows of the points that have an item in `baselines`, except those whose long runs are stopped.
    fn take_rows(
        &self,
        plan: &BlockPlan,
        points: &[PointValues<'_>],
        jobs: &mut [PointJob],
        baselines: &[Option<SharedBaseline>],
        control: &JobControl<'_>,
    ) -> Vec<Finished> {
        let mut indexed_jobs: Vec<_> = jobs.iter_mut().enumerate().collect();
        let rows = runner::map_mut(&mut indexed_jobs, |(index, job)| {
            let row = self.take_row(&points[*index], job, baselines[*index].as_ref()?);
            let runs = std::mem::take(&mut job.runs);
            if self.shares_runs_with_studies(job) {
                self.file.keep_runs(&points[*index], &runs[..runs.len().min(RUNS_FOR_STUDIES as usize)]);
            }
            Some(Finished {
                number: plan.numbers[*index],
                row,
                runs: if control.keep_runs { runs } else { Vec::new() },
            })
        });

        // Long runs take much memory, so the points get them one after another, each on all threads.
        let JobControl { done, stop, .. } = *control;
        let budget = LongRunBudget { done, stop, ..LongRunBudget::for_one_of(self.points()) };
        let mut finished = Vec::with_capacity(rows.len());
        for ((settings, job), point) in points.iter().zip(&*jobs).zip(rows) {
            let Some(mut point) = point else { continue };
            if point.row.completed == 0 || point.row.has_requests() {
                RequestPoint { file: self.file, settings, scenario: &job.scenario }.settle(
                    &mut point.row,
                    budget,
                    None,
                );
                if point.row.steadiness.is_some() && stop() {
                    break;
                }
            }
            finished.push(point);
        }
        finished
    }

    /// Runs the required replications of every point. Returns false if stopped.
    fn run_points(&self, points: &[PointValues<'_>], jobs: &mut [PointJob], state: &mut StreamState<'_>) -> bool {
        let is_first_block = state.started_points == points.len();
        let starts_with_one_run = state.watch.is_some_and(|watch| is_first_block || watch.points <= FEW_POINTS);

        while self.replications.request_runs(jobs, starts_with_one_run) {
            let have_all_run = jobs.iter().all(|job| !job.sums.is_empty());
            if have_all_run && let Some(watch) = state.watch {
                watch.expect(state.started_points, self.effort_left(points, jobs, state.baselines));
                if watch.keeps_finished_points
                    && !state.baselines.run_ahead(self, points, jobs, &state.samplers, &state.control)
                {
                    return false;
                }
            }
            if !advance(jobs, &state.samplers, &state.control) {
                return false;
            }
        }
        true
    }

    /// Estimates the events that a block still needs, from the runs that its points already have.
    fn effort_left(&self, points: &[PointValues<'_>], jobs: &[PointJob], baselines: &Baselines) -> u64 {
        let mut effort = baselines.effort_left(self, points, jobs, |job| self.replications.runs_expected(job));
        for job in jobs {
            let runs_left = self.replications.runs_expected(job).saturating_sub(job.sums.len());
            effort = effort.saturating_add(job.effort_of(runs_left).unwrap_or(0));
        }
        effort
    }

    /// Builds a job without any runs for each point, or reports the errors of all points.
    fn make_jobs(&self, points: &[PointValues<'_>], state: &StreamState<'_>) -> Result<Vec<PointJob>, Problems> {
        let mut jobs = Vec::with_capacity(points.len());
        let mut problems = Problems::default();
        for made in runner::map(points, |point| self.make_job(point, state.focus.as_ref(), state.control.keep_runs)) {
            match made {
                Ok(job) => jobs.push(job),
                Err(errors) => problems.append(errors),
            }
        }
        problems.or(jobs)
    }

    fn make_job(&self, point: &PointValues<'_>, focus: Option<&Focus>, keeps_runs: bool) -> Result<PointJob, Problems> {
        let mut job = PointJob::new(self.make(point)?, PointAccumulator::for_point(), 0);
        job.batches = focus.map(|focus| (RuleMetrics::new(focus, job.scenario.has_prices()), BatchSums::default()));
        // A caller that keeps single runs is interested in more than their mean.
        if self.stops_early && !keeps_runs && !self.is_scaled_at(point) {
            job.early_stop = EarlyStop::new(&job.scenario);
        }
        if keeps_runs {
            job.kept_runs = u64::MAX;
        } else if self.shares_runs_with_studies(&job) {
            job.kept_runs = RUNS_FOR_STUDIES;
        }
        Ok(job)
    }

    fn shares_runs_with_studies(&self, job: &PointJob) -> bool {
        !self.is_independent
            && self.points() <= MOST_POINTS_WITH_KNOWN_RUNS
            && job.scenario.graph.len() >= FEWEST_TASKS_WITH_KNOWN_RUNS
    }

    /// Runs the races of a block, if the sweep is adaptive and has rivals. Returns false if stopped.
    fn run_races(
        &self,
        plan: &BlockPlan,
        points: &[PointValues<'_>],
        jobs: &mut [PointJob],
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
        if !advance(jobs, &state.samplers, &state.control) {
            return false;
        }

        let Some(scales) = self.race_scales(points, jobs, state) else { return false };
        plan.race(jobs, &scales, max_runs, &state.samplers, &state.control)
    }

    /// Turns the sums of a finished job into its row, and leaves the sums empty.
    fn take_row(&self, point: &[(&str, &Node)], job: &mut PointJob, baseline: &SharedBaseline) -> PointResult {
        let labels = point.iter().map(|(_, value)| label(value)).collect();
        let baseline = baseline.as_deref().map(|runs| (&runs.reference, runs.work));
        let mut sums = std::mem::take(&mut job.sums);
        let work = WorkBounds::new(&job.scenario);
        let row = PointResult::from_accumulator(labels, &job.scenario.architecture_name, &mut sums, baseline, &work);
        // As in the paper, the serial part of a real run is its longest chain, even if other tasks run beside it.
        let mut row = match self.anchor() {
            Some(anchor) => anchor.scale(row, job.scenario.prices),
            None => row.with_serial_share(&job.scenario, self.is_scaled_at(point)),
        };

        row.batch_means = job.batches.as_ref().map(|(_, batches)| batches.batch_means().dropped(job.is_dropped));
        row.is_extrapolated = self.file.logged_team_at(point).and_then(|team| team.is_extrapolated());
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
        state: &mut StreamState<'_>,
    ) -> Option<Vec<RaceScale>> {
        let has_corrections = state.focus.as_ref().is_some_and(Focus::has_corrections);
        let baselines = if has_corrections {
            state.baselines.run(self, points, jobs, &state.samplers, &state.control)?
        } else {
            Vec::new()
        };

        let mut scales = Vec::new();
        for (index, job) in jobs.iter().enumerate() {
            if self.is_scaled_at(&points[index]) {
                scales.push(RaceScale::Rate(WorkBounds::new(&job.scenario).amount));
            } else {
                let correction = baselines.get(index).and_then(|baseline| state.correction(job, baseline));
                scales.push(RaceScale::Time(correction.unwrap_or(1.0)));
            }
        }
        Some(scales)
    }
}

/// Divides some points of a block into groups that have no other point of the block between them.
fn split_at_gaps(plan: &BlockPlan, points: Vec<Finished>) -> Vec<Vec<Finished>> {
    let mut points = points.into_iter().peekable();
    let mut groups = Vec::new();
    let mut group = Vec::new();
    for &number in &plan.numbers {
        match points.next_if(|point| point.number == number) {
            Some(point) => group.push(point),
            None => groups.push(std::mem::take(&mut group)),
        }
    }
    groups.push(group);
    groups.retain(|group| !group.is_empty());
    groups
}
