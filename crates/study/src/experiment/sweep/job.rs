//! Runs one block of a sweep, which is a batch of points that are in memory together.
//!
//! Each point is a job, whose replications are cut into pieces. The pieces run on all threads, and their results are
//! added to each job in order of replication.

use std::ops::Range;

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::experiment::advice::RuleMetrics;
use crate::experiment::batches::BatchSums;
use crate::experiment::replication::early_stop::EarlyStop;
use crate::experiment::replication::runner::{self, PIECE};
use crate::experiment::replication::{RepeatedRuns, RunTally, measure_each_run};
use crate::experiment::requests::RequestSample;
use crate::experiment::result::PointResult;
use crate::experiment::sweep::accumulator::PointAccumulator;
use crate::experiment::sweep::watch::SweepEffort;
use crate::experiment::work_bounds::WorkBounds;
use crate::record::{Metrics, Stats};
use crate::simulation::Scenario;
use crate::spec::Spec;

/// The number of runs whose full figures are held in memory at once, per four threads.
const ROUND: u64 = 1 << 18;
/// The number of pieces of one job that a round has for each thread. Short rounds let a long job reuse the memory of
/// its earlier pieces, but the threads wait for each other at the end of every round.
const PIECES_PER_THREAD: u64 = 16;
/// With fewer pieces for each thread, the slowest piece would leave the other threads idle, so they share each piece.
const ENOUGH_PIECES_PER_THREAD: usize = 8;
/// Identical runs are simulated only once, so the effort of each is its events divided by the usual number of runs.
const REPEATED_RUN_DIVISOR: u64 = 100;

/// Control of a running sweep.
pub struct Control<'a> {
    /// Whenever some runs have finished, receives their number.
    pub done: &'a (dyn Fn(u64) + Sync),
    /// Returns true to stop; points in flight are then dropped.
    pub stop: &'a (dyn Fn() -> bool + Sync),
    /// Returns the number of runs of the next block; changes no result.
    pub budget: &'a (dyn Fn() -> u64 + Sync),
    /// Keeps the figures of every single run.
    pub keep_runs: bool,
}

impl Default for Control<'_> {
    fn default() -> Self {
        Control { done: &|_| (), stop: &|| false, budget: &|| u64::MAX, keep_runs: false }
    }
}

/// The part of a [`Control`] that running jobs need, and the count of their effort if a caller watches it.
#[derive(Clone, Copy)]
pub(super) struct JobControl<'a> {
    pub(super) done: &'a (dyn Fn(u64) + Sync),
    pub(super) stop: &'a (dyn Fn() -> bool + Sync),
    pub(super) keep_runs: bool,
    pub(super) effort: Option<&'a SweepEffort>,
}

impl<'a> JobControl<'a> {
    pub(super) fn new(control: &Control<'a>, effort: Option<&'a SweepEffort>) -> JobControl<'a> {
        JobControl { done: control.done, stop: control.stop, keep_runs: control.keep_runs, effort }
    }
}

/// A finished point.
#[derive(Clone, Debug)]
pub struct Finished {
    /// Number of the point in the sweep.
    pub number: usize,
    /// Row.
    pub row: PointResult,
    /// Single runs, if kept.
    pub runs: Vec<Metrics>,
}

/// A scenario and its replications so far.
pub(super) struct PointJob {
    pub(super) scenario: Scenario,
    pub(super) sums: PointAccumulator,
    /// Number of replications to reach.
    pub(super) want: u64,
    /// The figures of its first runs, of which it keeps at most `kept_runs`.
    pub(super) runs: Vec<Metrics>,
    pub(super) kept_runs: u64,
    /// For a point that competes with others for the advice: the metrics that are compared, and their sums so far.
    pub(super) batches: Option<(RuleMetrics, BatchSums)>,
    /// True if an adaptive sweep has stopped this point early, because its team has clearly lost.
    pub(super) is_dropped: bool,
    /// Set if the point stops as soon as its result is known.
    pub(super) early_stop: Option<EarlyStop>,
    /// The events that its runs so far took to simulate.
    effort: u64,
}

impl PointJob {
    pub(super) fn new(scenario: Scenario, sums: PointAccumulator, want: u64) -> PointJob {
        PointJob {
            scenario,
            sums,
            want,
            runs: Vec::new(),
            kept_runs: 0,
            batches: None,
            is_dropped: false,
            early_stop: None,
            effort: 0,
        }
    }

    /// Returns true if the job has all the runs that were requested so far.
    pub(super) fn has_wanted_runs(&self) -> bool {
        self.want == self.sums.len()
    }

    /// Returns the events that this many further runs would take to simulate, if the job has run at all.
    pub(super) fn effort_of(&self, runs: u64) -> Option<u64> {
        self.effort.saturating_mul(runs).checked_div(self.sums.len())
    }
}

/// Returns the number of runs whose figures may be in memory at a time.
pub(super) fn round() -> u64 {
    ROUND * (runner::threads() as u64).div_ceil(4)
}

/// Runs all jobs up to their number of replications. Returns false if stopped; the pieces that had finished by then
/// still count.
pub(super) fn advance(jobs: &mut [PointJob], samplers: &Samplers, control: &JobControl<'_>) -> bool {
    loop {
        let pieces = next_pieces(jobs);
        if pieces.is_empty() {
            return true;
        }

        let are_few = pieces.len() < ENOUGH_PIECES_PER_THREAD * runner::threads();
        let run_one = if are_few { run_piece_on_all_threads } else { run_piece };
        let samples = runner::map(&pieces, |piece| run_one(&jobs.get(piece.job)?.scenario, piece, samplers, control));
        let is_stopped = samples.iter().any(Option::is_none);
        add_to_jobs(jobs, &pieces, samples);
        if is_stopped {
            return false;
        }
    }
}

/// Returns `None` if stopped.
fn run_piece(
    scenario: &Scenario,
    piece: &JobPiece,
    samplers: &Samplers,
    control: &JobControl<'_>,
) -> Option<FinishedPiece> {
    if (control.stop)() {
        return None;
    }

    let mut runs = Vec::new();
    let mut progress = PieceProgress::new(&Spec::of(scenario), control);
    let keep = &mut |metrics: &Metrics, stats: &Stats| {
        progress.add(metrics, stats);
        if runs.len() < piece.kept_runs {
            runs.push(*metrics);
        }
    };
    let sample =
        Replications::run_piece(scenario, piece.replications.clone(), samplers, piece.digest, keep, control.stop);
    if (control.stop)() {
        return None;
    }

    Some(FinishedPiece { sample, runs, effort: progress.finish() })
}

/// Gives the same result as `run_piece`, because the runs are summed in order once all have finished.
fn run_piece_on_all_threads(
    scenario: &Scenario,
    piece: &JobPiece,
    samplers: &Samplers,
    control: &JobControl<'_>,
) -> Option<FinishedPiece> {
    let spec = Spec::of(scenario);
    let shares = runner::share_among_threads(&spec, piece.replications.clone());
    // The times of single requests are not among the metrics of a run.
    if shares.len() < 2 || RequestSample::new(&spec).has_requests() {
        return run_piece(scenario, piece, samplers, control);
    }

    let mut all = FinishedShare::default();
    for share in runner::map_in_pool(&shares, |share| run_share(&spec, share.clone(), samplers, control)) {
        all.runs.extend(share.runs);
        all.works.extend(share.works);
        all.events += share.events;
        all.effort += share.effort;
    }
    if (control.stop)() {
        return None;
    }

    let sample = Replications::from_runs(&spec, &all.runs, all.events, all.works, piece.digest);
    all.runs.truncate(piece.kept_runs);
    Some(FinishedPiece { sample, runs: all.runs, effort: all.effort })
}

/// One thread's share of a piece.
#[derive(Default)]
struct FinishedShare {
    runs: Vec<Metrics>,
    /// The bounds on the work of each run, if that is random.
    works: Vec<WorkBounds>,
    events: u64,
    effort: u64,
}

fn run_share(
    spec: &Spec<'_>,
    replications: Range<u64>,
    samplers: &Samplers,
    control: &JobControl<'_>,
) -> FinishedShare {
    let mut share = FinishedShare::default();
    let mut progress = PieceProgress::new(spec, control);
    measure_each_run(
        spec,
        &mut replications.take_while(|_| !(control.stop)()),
        samplers,
        control.stop,
        &mut |graph| share.works.push(WorkBounds::measure(spec, graph)),
        &mut |_, metrics, stats| {
            progress.add(metrics, stats);
            share.runs.push(*metrics);
            share.events += stats.events();
        },
    );
    FinishedShare { effort: progress.finish(), ..share }
}

/// Counts the finished runs of a piece and their effort, and reports them from time to time.
struct PieceProgress<'a> {
    control: &'a JobControl<'a>,
    repeated_runs: RepeatedRuns,
    unreported: RunTally,
    effort: u64,
    reported_effort: u64,
}

impl<'a> PieceProgress<'a> {
    fn new(spec: &Spec<'_>, control: &'a JobControl<'a>) -> PieceProgress<'a> {
        let repeated_runs = RepeatedRuns::new(spec);
        PieceProgress { control, repeated_runs, unreported: RunTally::default(), effort: 0, reported_effort: 0 }
    }

    fn add(&mut self, run: &Metrics, stats: &Stats) {
        let divisor = if self.repeated_runs.includes(run) { REPEATED_RUN_DIVISOR } else { 1 };
        self.effort += stats.events().div_ceil(divisor);
        self.unreported.add(run);
        if self.unreported.is_due() {
            self.report();
        }
    }

    fn report(&mut self) {
        if let Some(effort) = self.control.effort {
            effort.add(self.effort - self.reported_effort);
        }
        self.reported_effort = self.effort;

        let runs = std::mem::take(&mut self.unreported).runs;
        if runs > 0 {
            (self.control.done)(runs);
        }
    }

    /// Reports the remaining runs, and returns the effort of all.
    fn finish(mut self) -> u64 {
        self.report();
        self.effort
    }
}

/// Adds the result of each piece to its job. The jobs are updated in parallel, each in order of replication. A piece
/// that was stopped has no result, so the later pieces of its job are dropped.
fn add_to_jobs(jobs: &mut [PointJob], pieces: &[JobPiece], results: Vec<Option<FinishedPiece>>) {
    // The pieces are ordered by job, so the results of each job are consecutive.
    let mut results = pieces.iter().zip(results).peekable();
    let mut by_job: Vec<(&mut PointJob, Vec<FinishedPiece>)> = Vec::new();
    for (index, job) in jobs.iter_mut().enumerate() {
        let mut finished = Vec::new();
        let mut has_gap = false;
        while let Some((_, result)) = results.next_if(|(piece, _)| piece.job == index) {
            has_gap |= result.is_none();
            if !has_gap {
                finished.extend(result);
            }
        }
        if !finished.is_empty() {
            by_job.push((job, finished));
        }
    }

    runner::map_mut(&mut by_job, |(job, finished)| {
        for FinishedPiece { sample, runs, effort } in finished.drain(..) {
            job.sums.add(&sample);
            job.effort += effort;
            if let Some(early_stop) = &mut job.early_stop {
                early_stop.add(&sample);
            }
            if let Some((metrics, batches)) = &mut job.batches {
                metrics.add(&sample, batches);
            }
            job.runs.extend(runs);
        }
    });
}

struct FinishedPiece {
    sample: Replications,
    /// The figures of the runs that the job keeps.
    runs: Vec<Metrics>,
    /// The events that the runs took to simulate.
    effort: u64,
}

/// Consecutive replications of one job. The range never crosses a multiple of [`PIECE`].
struct JobPiece {
    /// The index of the job.
    job: usize,
    replications: Range<u64>,
    /// The digest to continue, if earlier replications have already begun this piece.
    digest: Digest,
    /// The number of its first runs whose figures the job keeps.
    kept_runs: usize,
}

/// Returns the pieces to run next, up to about `round()` runs in all.
fn next_pieces(jobs: &[PointJob]) -> Vec<JobPiece> {
    let mut pieces = Vec::new();
    let mut runs_left = round();
    let most_runs_of_job = PIECES_PER_THREAD * PIECE * runner::threads() as u64;
    for (index, job) in jobs.iter().enumerate() {
        let mut start = job.sums.len();
        let mut digest = job.sums.open_digest();
        let stop_at = job.want.min(start + most_runs_of_job);
        while start < stop_at && runs_left > 0 {
            // A piece ends at the next multiple of `PIECE`, or at the job's last replication.
            let end = (start / PIECE * PIECE + PIECE).min(job.want);
            runs_left = runs_left.saturating_sub(end - start);
            let kept_runs = job.kept_runs.min(end).saturating_sub(start) as usize;
            pieces.push(JobPiece { job: index, replications: start..end, digest, kept_runs });
            start = end;
            digest = Digest::default();
        }
    }
    pieces
}
