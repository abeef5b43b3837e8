//! Runs one block of a sweep, which is a batch of points that are in memory together.
//!
//! Each point is a job, whose replications are cut into pieces. The pieces run on all threads, and their results are
//! added to each job in order of replication.

use std::ops::Range;

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::experiment::advice::RuleMetrics;
use crate::experiment::batches::BatchSums;
use crate::experiment::replication::runner::{self, PIECE};
use crate::experiment::replication::{RunTally, measure_each_run};
use crate::experiment::requests::RequestSample;
use crate::experiment::result::PointResult;
use crate::experiment::sweep::accumulator::PointAccumulator;
use crate::experiment::work_bounds::WorkBounds;
use crate::record::Metrics;
use crate::simulation::Scenario;
use crate::spec::Spec;

/// The number of runs whose full figures are held in memory at once, per four threads.
const ROUND: u64 = 1 << 18;
/// The number of pieces of one job that a round has for each thread. Short rounds let a long job reuse the memory of
/// its earlier pieces, but the threads wait for each other at the end of every round.
const PIECES_PER_THREAD: u64 = 16;
/// With fewer pieces for each thread, the slowest piece would leave the other threads idle, so they share each piece.
const ENOUGH_PIECES_PER_THREAD: usize = 8;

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
    pub(super) runs: Vec<Metrics>,
    /// For a point that competes with others for the advice: the metrics that are compared, and their sums so far.
    pub(super) batches: Option<(RuleMetrics, BatchSums)>,
    /// True if an adaptive sweep has stopped this point early, because its team has clearly lost.
    pub(super) is_dropped: bool,
}

impl PointJob {
    pub(super) fn new(scenario: Scenario, sums: PointAccumulator, want: u64) -> PointJob {
        PointJob { scenario, sums, want, runs: Vec::new(), batches: None, is_dropped: false }
    }
}

/// Returns the number of runs whose figures may be in memory at a time.
pub(super) fn round() -> u64 {
    ROUND * (runner::threads() as u64).div_ceil(4)
}

/// Runs all jobs up to their number of replications. Returns false if stopped.
pub(super) fn advance(jobs: &mut [PointJob], samplers: &Samplers, control: &Control<'_>) -> bool {
    loop {
        let pieces = next_pieces(jobs);
        if pieces.is_empty() {
            return true;
        }

        let are_few = pieces.len() < ENOUGH_PIECES_PER_THREAD * runner::threads();
        let run_one = if are_few { run_piece_on_all_threads } else { run_piece };
        let samples = runner::map(&pieces, |piece| run_one(&jobs.get(piece.job)?.scenario, piece, samplers, control));
        let Some(samples) = samples.into_iter().collect::<Option<Vec<_>>>() else { return false };
        add_to_jobs(jobs, &pieces, samples);
    }
}

/// Returns `None` if stopped.
fn run_piece(
    scenario: &Scenario,
    piece: &JobPiece,
    samplers: &Samplers,
    control: &Control<'_>,
) -> Option<FinishedPiece> {
    if (control.stop)() {
        return None;
    }

    let mut runs = Vec::new();
    let mut unreported = UnreportedRuns::default();
    let keep = &mut |metrics: &Metrics| {
        unreported.add(metrics, control);
        if control.keep_runs {
            runs.push(*metrics);
        }
    };
    let sample =
        Replications::run_piece(scenario, piece.replications.clone(), samplers, piece.digest, keep, control.stop);
    if (control.stop)() {
        return None;
    }

    unreported.report(control);
    Some(FinishedPiece { sample, runs })
}

/// Gives the same result as `run_piece`, because the runs are summed in order once all have finished.
fn run_piece_on_all_threads(
    scenario: &Scenario,
    piece: &JobPiece,
    samplers: &Samplers,
    control: &Control<'_>,
) -> Option<FinishedPiece> {
    let spec = Spec::of(scenario);
    let shares = runner::share_among_threads(&spec, piece.replications.clone());
    // The times of single requests are not among the metrics of a run.
    if shares.len() < 2 || RequestSample::new(&spec).has_requests() {
        return run_piece(scenario, piece, samplers, control);
    }

    let mut runs = Vec::new();
    let mut works = Vec::new();
    for (more_runs, more_works) in
        runner::map_in_pool(&shares, |share| run_share(&spec, share.clone(), samplers, control))
    {
        runs.extend(more_runs);
        works.extend(more_works);
    }
    if (control.stop)() {
        return None;
    }

    let sample = Replications::from_runs(&spec, &runs, works, piece.digest);
    Some(FinishedPiece { sample, runs: if control.keep_runs { runs } else { Vec::new() } })
}

/// Simulates one thread's share of a piece. Returns each run, and the bounds on its work if that is random.
fn run_share(
    spec: &Spec<'_>,
    replications: Range<u64>,
    samplers: &Samplers,
    control: &Control<'_>,
) -> (Vec<Metrics>, Vec<WorkBounds>) {
    let mut runs = Vec::new();
    let mut works = Vec::new();
    let mut unreported = UnreportedRuns::default();
    measure_each_run(
        spec,
        &mut replications.take_while(|_| !(control.stop)()),
        samplers,
        control.stop,
        &mut |graph| works.push(WorkBounds::measure(spec, graph)),
        &mut |_, metrics, _| {
            unreported.add(metrics, control);
            runs.push(*metrics);
        },
    );
    unreported.report(control);
    (runs, works)
}

/// Finished runs that `Control::done` has not received yet.
#[derive(Default)]
struct UnreportedRuns(RunTally);

impl UnreportedRuns {
    fn add(&mut self, run: &Metrics, control: &Control<'_>) {
        self.0.add(run);
        if self.0.is_due() {
            self.report(control);
        }
    }

    fn report(&mut self, control: &Control<'_>) {
        let runs = std::mem::take(&mut self.0).runs;
        if runs > 0 {
            (control.done)(runs);
        }
    }
}

/// Adds the result of each piece to its job. The jobs are updated in parallel, each in order of replication.
fn add_to_jobs(jobs: &mut [PointJob], pieces: &[JobPiece], results: Vec<FinishedPiece>) {
    // The pieces are ordered by job, so the results of each job are consecutive.
    let mut results = pieces.iter().zip(results).peekable();
    let mut by_job: Vec<(&mut PointJob, Vec<FinishedPiece>)> = Vec::new();
    for (index, job) in jobs.iter_mut().enumerate() {
        let mut finished = Vec::new();
        while let Some((_, result)) = results.next_if(|(piece, _)| piece.job == index) {
            finished.push(result);
        }
        if !finished.is_empty() {
            by_job.push((job, finished));
        }
    }

    runner::map_mut(&mut by_job, |(job, finished)| {
        for FinishedPiece { sample, runs } in finished.drain(..) {
            job.sums.add(&sample);
            if let Some((metrics, batches)) = &mut job.batches {
                metrics.add(&sample, batches);
            }
            job.runs.extend(runs);
        }
    });
}

struct FinishedPiece {
    sample: Replications,
    /// The figures of each single run; empty unless `Control::keep_runs` is set.
    runs: Vec<Metrics>,
}

/// Consecutive replications of one job. The range never crosses a multiple of [`PIECE`].
struct JobPiece {
    /// The index of the job.
    job: usize,
    replications: Range<u64>,
    /// The digest to continue, if earlier replications have already begun this piece.
    digest: Digest,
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
            pieces.push(JobPiece { job: index, replications: start..end, digest });
            start = end;
            digest = Digest::default();
        }
    }
    pieces
}
