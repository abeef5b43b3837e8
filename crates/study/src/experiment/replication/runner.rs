//! Runs many scenarios, on several threads if available: the only module below the command line that uses threads.
//!
//! The work is divided into pieces of fixed size, whatever the number of threads, and the pieces are joined in order.
//! Results are therefore the same bytes for any number of threads.

use std::cell::Cell;
use std::ops::Range;

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::experiment::replication::identical_runs::has_identical_runs;
pub(crate) use crate::experiment::replication::replications::PIECE;
use crate::record::{Metrics, Stats};
use crate::simulation::{Scenario, simulate};
use crate::spec::Spec;

/// The number of replications in each piece of [`more`].
const SMALL_PIECE: u64 = 64;
/// Fewer events are not worth waking a thread and compiling a simulator for it.
const MIN_EVENTS_PER_THREAD: u64 = 1_000;

/// Runs `replications` of every scenario; `done` receives the number of runs of each finished piece.
pub fn run(scenarios: &[&Scenario], replications: u64, done: &(dyn Fn(u64) + Sync)) -> Vec<Replications> {
    run_in_pieces(scenarios, &split_into_pieces(0..replications, PIECE).collect::<Vec<_>>(), done)
}

/// Like [`run`] for one scenario, but gives up as soon as its runs have made more than `most_calls` calls.
pub(crate) fn run_within(scenario: &Scenario, replications: u64, most_calls: u64) -> Option<Replications> {
    let samplers = Samplers::default();
    let calls = Cell::new(0);
    let mut count = |run: &Metrics, _: &Stats| calls.set(calls.get() + run.begun_calls());
    let is_spent = || calls.get() > most_calls;

    let mut whole = Replications::default();
    for piece in split_into_pieces(0..replications, PIECE) {
        let sample = Replications::run_piece(scenario, piece, &samplers, Digest::default(), &mut count, &is_spent);
        if is_spent() {
            return None;
        }
        whole.append(sample.into_dense());
    }
    Some(whole)
}

/// Runs `replications` of a scenario and returns the figures of each.
pub fn metrics(scenario: &Scenario, replications: u64) -> Vec<Metrics> {
    map(&(0..replications).collect::<Vec<_>>(), |&replication| simulate(scenario, replication))
}

/// Runs these further replications of every scenario in small pieces, so that few scenarios and replications keep all
/// threads busy.
pub fn more(scenarios: &[&Scenario], replications: Range<u64>, done: &(dyn Fn(u64) + Sync)) -> Vec<Replications> {
    run_in_pieces(scenarios, &split_into_pieces(replications, SMALL_PIECE).collect::<Vec<_>>(), done)
}

/// Runs each range of replications in `cuts` for every scenario, and joins each scenario's pieces in order.
fn run_in_pieces(scenarios: &[&Scenario], cuts: &[Range<u64>], done: &(dyn Fn(u64) + Sync)) -> Vec<Replications> {
    let pieces: Vec<(usize, Range<u64>)> =
        (0..scenarios.len()).flat_map(|scenario| cuts.iter().map(move |piece| (scenario, piece.clone()))).collect();

    let samplers = Samplers::default();
    let samples = map(&pieces, |(scenario, piece)| {
        let sample = Replications::run(scenarios[*scenario], piece.clone(), &samplers);
        done(piece.end - piece.start);
        sample
    });

    let mut whole: Vec<Replications> = scenarios.iter().map(|_| Replications::default()).collect();
    for ((scenario, _), sample) in pieces.iter().zip(samples) {
        whole[*scenario].append(sample);
    }
    whole
}

/// Divides replications into ranges of `piece_size`. The last range may be shorter.
fn split_into_pieces(replications: Range<u64>, piece_size: u64) -> impl Iterator<Item = Range<u64>> {
    let Range { start, end } = replications;
    let piece_count = end.saturating_sub(start).div_ceil(piece_size);
    (0..piece_count).map(move |piece| {
        let first = start + piece * piece_size;
        first..(first + piece_size).min(end)
    })
}

/// Maps items in order, on all threads.
pub(crate) fn map<T: Sync, R: Send>(items: &[T], make: impl Fn(&T) -> R + Sync) -> Vec<R> {
    #[cfg(feature = "parallel")]
    {
        use rayon::iter::{IntoParallelRefIterator, ParallelIterator};
        items.par_iter().map(&make).collect()
    }
    #[cfg(not(feature = "parallel"))]
    items.iter().map(make).collect()
}

/// Like [`map`] for a few long tasks, but uses other threads only if the caller is in a pool. Small jobs come this way
/// too, and must not start rayon's global pool, which does not survive a fork.
pub(crate) fn map_in_pool<T: Sync, R: Send>(items: &[T], make: impl Fn(&T) -> R + Sync) -> Vec<R> {
    #[cfg(feature = "parallel")]
    if items.len() > 1 && threads_of_pool() > 1 {
        use rayon::iter::{IndexedParallelIterator, IntoParallelRefIterator, ParallelIterator};
        return items.par_iter().with_max_len(1).map(&make).collect();
    }
    items.iter().map(make).collect()
}

/// Divides replications into at most one range for each thread of the caller's pool. The ranges depend on the number of
/// threads, so the caller must join single runs, never sums.
pub(crate) fn share_among_threads(spec: &Spec<'_>, replications: Range<u64>) -> Vec<Range<u64>> {
    let runs = replications.end.saturating_sub(replications.start);
    let fewest_events = runs * (spec.graph.len() + spec.team.len()) as u64;
    let shares = (fewest_events / MIN_EVENTS_PER_THREAD).min(threads_of_pool() as u64);
    let runs_per_share = if shares < 2 || has_identical_runs(spec) { runs } else { runs.div_ceil(shares) };
    split_into_pieces(replications, runs_per_share.max(1)).collect()
}

/// Returns the number of threads in the caller's pool, or 1 outside a pool.
fn threads_of_pool() -> usize {
    #[cfg(feature = "parallel")]
    if rayon::current_thread_index().is_some() {
        return rayon::current_num_threads();
    }
    1
}

/// Maps mutable items in order, on all threads.
pub(crate) fn map_mut<T: Send, R: Send>(items: &mut [T], make: impl Fn(&mut T) -> R + Sync) -> Vec<R> {
    #[cfg(feature = "parallel")]
    {
        use rayon::iter::{IntoParallelRefMutIterator, ParallelIterator};
        items.par_iter_mut().map(&make).collect()
    }
    #[cfg(not(feature = "parallel"))]
    items.iter_mut().map(make).collect()
}

/// Number of threads.
pub(crate) fn threads() -> usize {
    #[cfg(feature = "parallel")]
    {
        rayon::current_num_threads()
    }
    #[cfg(not(feature = "parallel"))]
    1
}
