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
use crate::experiment::result::PointResult;
use crate::experiment::sweep::accumulator::PointAccumulator;
use crate::record::Metrics;
use crate::simulation::Scenario;

/// The number of runs whose full figures are held in memory at once, per four threads.
const ROUND: u64 = 1 << 18;
/// The number of pieces of one job that a round has for each thread. Short rounds let a long job reuse the memory of
/// its earlier pieces, but the threads wait for each other at the end of every round.
const PIECES_PER_THREAD: u64 = 16;

/// Control of a running sweep.
pub struct Control<'a> {
    /// Receives the number of runs of every finished piece.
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

        let samples = runner::map(&pieces, |piece| run_piece(&jobs.get(piece.job)?.scenario, piece, samplers, control));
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
    let keep = &mut |metrics: &Metrics| {
        if control.keep_runs {
            runs.push(*metrics);
        }
    };
    let sample =
        Replications::run_piece(scenario, piece.replications.clone(), samplers, piece.digest, keep, control.stop);
    if (control.stop)() {
        return None;
    }

    (control.done)(piece.replications.end - piece.replications.start);
    Some(FinishedPiece { sample, runs })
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
