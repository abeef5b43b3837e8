//! Groups calls into tasks. The first rule that fits gives the task of a call:
//!
//! 1. A call with the body of a failed attempt is its retry.
//! 2. The calls of one job share a task, if jobs are items of work rather than workers.
//! 3. A call that quotes exactly one reply, which no other call quotes, continues its task.
//! 4. Any other call starts a task.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::call::{Call, InProcess, peak_concurrency};

/// Jobs are items if there are more than this many for each thread and for each concurrent call. A program that starts
/// its workers twice has two for each.
const JOBS_PER_WORKER: usize = 2;

/// The place of a call among the tasks.
pub(super) struct Placement {
    /// Numbered from 1, in order of start.
    pub(super) task: usize,
    pub(super) attempt: u32,
    /// The other tasks whose replies the call quotes.
    pub(super) after: Vec<usize>,
}

/// Places calls that are in order of start. `sources` has the calls that each one quotes.
pub(super) fn place(calls: &[Call], sources: &[Vec<usize>]) -> Vec<Placement> {
    let retried = find_retries(calls);
    let items = item_jobs(calls);
    let direct: Vec<Vec<usize>> = sources.iter().map(|quoted| direct_sources(quoted, sources)).collect();

    let mut followers = vec![0_usize; calls.len()];
    for (quoted, _) in direct.iter().zip(&retried).filter(|(_, retried)| retried.is_none()) {
        for &source in quoted {
            followers[source] += 1;
        }
    }

    let mut placements: Vec<Placement> = Vec::with_capacity(calls.len());
    let mut task_of_job = BTreeMap::new();
    let mut task_count = 0;
    for (index, call) in calls.iter().enumerate() {
        let item = call.job.filter(|job| items.contains(job));
        let task = if let Some(failed) = retried[index] {
            placements[failed].task
        } else if let Some(&task) = item.and_then(|job| task_of_job.get(&job)) {
            task
        } else if let [source] = direct[index][..]
            && followers[source] == 1
        {
            placements[source].task
        } else {
            task_count += 1;
            task_count
        };
        if let Some(job) = item {
            task_of_job.insert(job, task);
        }

        let attempt = retried[index].map_or(1, |failed| placements[failed].attempt + 1);
        let quoted_tasks: BTreeSet<usize> = direct[index].iter().map(|&source| placements[source].task).collect();
        let after = quoted_tasks.into_iter().filter(|&other| other != task).collect();
        placements.push(Placement { task, attempt, after });
    }
    placements
}

/// Leaves out the sources that another source quotes too. The third turn of a conversation quotes the first two, but
/// follows only the second.
fn direct_sources(quoted: &[usize], sources: &[Vec<usize>]) -> Vec<usize> {
    let mut direct = Vec::new();
    let mut indirect = BTreeSet::new();
    // A call only quotes earlier ones, so the later sources are examined first.
    for &source in quoted.iter().rev() {
        if !indirect.contains(&source) {
            direct.push(source);
            indirect.extend(sources[source].iter().copied());
        }
    }
    direct
}

/// Returns the failed attempt that each call repeats.
fn find_retries(calls: &[Call]) -> Vec<Option<usize>> {
    let mut retried = vec![None; calls.len()];
    // Many tasks may send the same body, so an attempt in the same thread and job is preferred.
    match_retries(calls, &mut retried, |call| (call.body, call.thread, call.job));
    match_retries(calls, &mut retried, |call| call.body);
    retried
}

/// Pairs the failed attempts and the later calls that have the same key and no partner yet.
fn match_retries<K: Ord>(calls: &[Call], retried: &mut [Option<usize>], key: impl Fn(&Call) -> K) {
    let has_retry: BTreeSet<usize> = retried.iter().flatten().copied().collect();
    // The failed attempts, with the earliest end first. Positive floats are ordered like their bits.
    let mut waiting: BTreeMap<K, BinaryHeap<Reverse<(u64, usize)>>> = BTreeMap::new();

    for (index, call) in calls.iter().enumerate() {
        if retried[index].is_none()
            && let Some(failures) = waiting.get_mut(&key(call))
            && let Some(&Reverse((_, failed))) = failures.peek()
            && calls[failed].precedes(call)
        {
            failures.pop();
            retried[index] = Some(failed);
        }
        if !call.status.is_success() && !has_retry.contains(&index) {
            waiting.entry(key(call)).or_default().push(Reverse((call.end().to_bits(), index)));
        }
    }
}

/// Returns the jobs that are items of work. A few long jobs are workers, and none of them is returned.
fn item_jobs(calls: &[Call]) -> BTreeSet<InProcess> {
    let mut jobs: BTreeSet<InProcess> = calls.iter().filter_map(|call| call.job).collect();
    // The main job may plan before the others and combine their results afterwards.
    if let [first, .., last] = calls
        && let Some(job) = first.job
        && last.job == Some(job)
    {
        jobs.remove(&job);
    }

    let threads: BTreeSet<InProcess> = calls.iter().map(|call| call.thread).collect();
    let workers = threads.len().max(peak_concurrency(calls));
    if jobs.len() > JOBS_PER_WORKER * workers { jobs } else { BTreeSet::new() }
}
