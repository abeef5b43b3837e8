//! Cuts requests into stages, by evidence from the whole log.
//!
//! A *stage* starts when the stage before it has ended, and consists of independent *branches*. A branch is a series of
//! steps that holds one *slot*. These stages only serve to repair times, and are not the graph of the request.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::step::{Step, WrittenStep, first_start};
use crate::trace::import::importer::connected;
use crate::trace::ledger::Stamps;

/// The sum of `n` rounded durations may be too long by this many times their resolution, times the root of `n`. That is
/// two standard deviations.
const ROUNDING_SPREAD: f64 = 0.6;
/// For this many seconds after a failed call, a pause may be the wait for its retry.
const LONGEST_BACKOFF: f64 = 5.0;
/// The number of later steps among which the retry of a failed call is searched.
const MAX_SEARCHED: usize = 256;
/// The number of pool sizes that are tried, from just below the certain concurrency upwards.
const SIZES_TRIED: usize = 32;

pub(super) type Branch<'a> = Vec<Step<'a>>;

/// Branches in the order of their starts. Neither a stage nor a branch is empty.
pub(super) type Stage<'a> = Vec<Branch<'a>>;

/// Returns the steps in the order of their stamps. Among equal stamps, the order of the file decides if it follows the
/// ends, as it does when each row is written after its call.
pub(super) fn in_order(written: &[WrittenStep], margin: f64) -> Vec<Step<'_>> {
    let origin = first_start(written);
    let mut steps: Vec<Step<'_>> = Vec::with_capacity(written.len());
    for (index, written) in written.iter().enumerate() {
        let start = (written.start - origin).as_secs();
        steps.push(Step { written, index, start, end: (written.end - origin).as_secs() });
    }

    steps.sort_by_key(|step| step.written.position);
    let mut last_end = 0.0;
    let mut follows_ends = true;
    for step in steps.iter().filter(|step| !step.written.is_untimed) {
        follows_ends &= step.end > last_end - margin;
        last_end = step.end.max(last_end);
    }

    if !follows_ends {
        steps.sort_by(|one, other| (one.start + one.end).total_cmp(&(other.start + other.end)));
    }
    steps.sort_by(|one, other| one.stamp().total_cmp(&other.stamp()));
    steps
}

/// The roles that run beside other roles or beside themselves, in groups that may run together.
pub(super) struct ParallelRoles {
    group_by_role: BTreeMap<u64, usize>,
}

impl ParallelRoles {
    pub(super) fn new(requests: &[Vec<Step<'_>>], stamps: Stamps) -> ParallelRoles {
        let mut pairs: Vec<Vec<u64>> = Vec::new();
        for steps in requests {
            let mut found = overlapping_roles(steps, stamps.margin().as_secs());
            found.extend(crowded_roles(steps, stamps).map(|role| [role, role]));
            for pair in found {
                if let Err(index) = pairs.binary_search_by(|known| known[..].cmp(&pair)) {
                    pairs.insert(index, pair.to_vec());
                }
            }
        }

        let mut group_by_role = BTreeMap::new();
        for (pair, group) in pairs.iter().zip(connected(&pairs)) {
            group_by_role.extend(pair.iter().map(|&role| (role, group)));
        }
        ParallelRoles { group_by_role }
    }

    /// Returns the group of a step's role, or `None` if that role always runs alone.
    pub(super) fn group(&self, step: Step<'_>) -> Option<usize> {
        self.group_by_role.get(&step.written.role).copied()
    }
}

/// Returns pairs of roles whose steps overlap by more than the margin.
fn overlapping_roles(steps: &[Step<'_>], margin: f64) -> Vec<[u64; 2]> {
    let mut by_start = steps.to_vec();
    by_start.sort_by(|one, other| one.latest_start().total_cmp(&other.latest_start()));

    // Groups are transitive, so it is enough to compare each step with the earlier step that ends last.
    let Some(mut last_to_end) = by_start.first().copied() else { return Vec::new() };
    let mut pairs = Vec::new();
    for &step in &by_start[1..] {
        if !step.may_follow(last_to_end, margin) && !last_to_end.may_follow(step, margin) {
            pairs.push([last_to_end.written.role, step.written.role]);
        }
        if step.earliest_end() > last_to_end.earliest_end() {
            last_to_end = step;
        }
    }
    pairs
}

/// Returns the roles whose consecutive steps do not fit into their time. Short calls show their overlap only this way.
fn crowded_roles(steps: &[Step<'_>], stamps: Stamps) -> impl Iterator<Item = u64> {
    let series = steps.chunk_by(|one, other| one.written.role == other.written.role);
    let crowded = series.filter(move |series| {
        let timed = series.iter().filter(|step| !step.written.is_untimed);
        let busy: f64 = timed.clone().map(|step| step.end - step.start).sum();
        let start = timed.clone().map(|step| step.start).fold(f64::INFINITY, f64::min);
        let end = timed.map(|step| step.end).fold(start, f64::max);
        let rounding = stamps.duration_resolution().as_secs() * ROUNDING_SPREAD * ((series.len() - 1) as f64).sqrt();
        busy - (end - start) > stamps.margin().as_secs() + rounding
    });
    crowded.map(|series| series[0].written.role)
}

/// Cuts the ordered steps of a request into stages.
pub(super) fn cut<'a>(steps: &[Step<'a>], roles: &ParallelRoles, margin: f64) -> Vec<Stage<'a>> {
    let run_together =
        |one: &Step<'_>, other: &Step<'_>| roles.group(*one).is_some() && roles.group(*one) == roles.group(*other);

    // Each block is listed with the last end in it or before it.
    let mut blocks: Vec<(Vec<Step<'a>>, f64)> = Vec::new();
    for mut block in steps.chunk_by(run_together).flat_map(|series| cut_at_pauses(series, margin)) {
        let start = block.iter().map(|step| step.latest_start()).fold(f64::INFINITY, f64::min);
        let own_end = block.iter().map(|step| step.earliest_end()).fold(0.0, f64::max);
        let end = blocks.last().map_or(own_end, |(_, earlier_end)| own_end.max(*earlier_end));
        // A short step of another role can lie between parallel steps, but it must not separate them.
        while let Some((mut earlier, _)) = blocks.pop_if(|(_, earlier_end)| *earlier_end - start > margin) {
            earlier.append(&mut block);
            block = earlier;
        }
        blocks.push((block, end));
    }
    blocks.into_iter().map(|(block, _)| into_branches(block, margin)).collect()
}

/// Cuts steps where certainly nothing ran, unless a retry may have been waiting.
fn cut_at_pauses<'a>(steps: &[Step<'a>], margin: f64) -> Vec<Vec<Step<'a>>> {
    let earliest_start = |step: &Step<'_>| step.start - step.start_doubt();
    let mut by_start = steps.to_vec();
    by_start.sort_by(|one, other| earliest_start(one).total_cmp(&earliest_start(other)));

    let mut blocks: Vec<Vec<Step<'a>>> = Vec::new();
    let mut busy_until = f64::NEG_INFINITY;
    for step in by_start {
        match blocks.last_mut() {
            Some(block) if earliest_start(&step) <= busy_until + margin => block.push(step),
            _ => blocks.push(vec![step]),
        }
        let backoff = if step.written.has_failed { LONGEST_BACKOFF } else { 0.0 };
        busy_until = busy_until.max(step.end + step.end_doubt() + backoff);
    }
    blocks
}

fn last_step<'a>(branch: &[Step<'a>]) -> Step<'a> {
    branch[branch.len() - 1]
}

/// Arranges the steps of a stage in branches. The role that starts first opens the branches. The steps of each later
/// role continue the branches in the order of their ends, if their times allow that.
fn into_branches(mut steps: Vec<Step<'_>>, margin: f64) -> Stage<'_> {
    steps.sort_by(|one, other| one.start.total_cmp(&other.start));
    let mut by_role: BTreeMap<u64, Vec<Branch<'_>>> = BTreeMap::new();
    for piece in join_retries(&steps, margin) {
        by_role.entry(piece[0].written.role).or_default().push(piece);
    }
    let mut roles: Vec<Vec<Branch<'_>>> = by_role.into_values().collect();
    roles.sort_by(|one, other| mean_start(one).total_cmp(&mean_start(other)));

    let mut branches: Stage<'_> = Vec::new();
    for pieces in roles {
        branches.sort_by(|one, other| last_step(one).end.total_cmp(&last_step(other).end));
        let earlier_branches = branches.len();
        let mut next_to_continue = 0;
        for piece in pieces {
            if next_to_continue < earlier_branches
                && piece[0].may_follow(last_step(&branches[next_to_continue]), margin)
            {
                branches[next_to_continue].extend(piece);
                next_to_continue += 1;
            } else {
                branches.push(piece);
            }
        }
    }

    // The order of the file would put short calls first among equal starts.
    branches.sort_by_key(|branch| (branch[0].written.start, branch[0].written.seeded_rank()));
    branches
}

fn mean_start(branches: &[Branch<'_>]) -> f64 {
    branches.iter().map(|branch| branch[0].start).sum::<f64>() / branches.len() as f64
}

/// Returns a piece of a branch for each step, in which a failed call is followed by its retry: the call with the same
/// role and input that starts closest to its end. `steps` is sorted by start.
fn join_retries<'a>(steps: &[Step<'a>], margin: f64) -> Vec<Branch<'a>> {
    let prompt = |step: Step<'_>| (step.written.role, step.written.tokens[0]);
    let mut pieces: Vec<Branch<'a>> = steps.iter().map(|&step| vec![step]).collect();

    // Later failures come first, so that a retry that failed too brings its own retry along.
    for (index, &failed) in steps.iter().enumerate().rev().filter(|(_, step)| step.written.has_failed) {
        let later = (index + 1..steps.len()).take(MAX_SEARCHED).filter(|&other| !pieces[other].is_empty());
        let retries = later.filter(|&other| prompt(steps[other]) == prompt(failed));
        let distance = |other: usize| (steps[other].start - failed.end).abs();
        let retry = retries
            .filter(|&other| steps[other].may_follow(failed, margin))
            .min_by(|&one, &other| distance(one).total_cmp(&distance(other)));
        if let Some(retry) = retry {
            let rest = std::mem::take(&mut pieces[retry]);
            pieces[index].extend(rest);
        }
    }
    pieces.retain(|piece| !piece.is_empty());
    pieces
}

/// Returns the most steps that run at once, if each ends `tolerance` seconds early. A step keeps most of its duration.
pub(super) fn most_at_once<'s, 'a: 's>(steps: impl Iterator<Item = &'s Step<'a>>, tolerance: f64) -> usize {
    const LARGEST_CUT_SHARE: f64 = 0.25;
    let mut changes: Vec<(f64, isize)> = Vec::new();
    for step in steps {
        let cut = tolerance.min(LARGEST_CUT_SHARE * (step.end - step.start));
        changes.extend([(step.start, 1), (step.end - cut, -1)]);
    }
    changes.sort_by(|one, other| one.0.total_cmp(&other.0).then(one.1.cmp(&other.1)));

    let mut running = 0;
    let mut most = 0;
    for (_, change) in changes {
        running += change;
        most = most.max(running);
    }
    most as usize
}

/// Returns the pool sizes to try for a stage. Some `certain` steps ran at once, and there are `branches` branches.
pub(super) fn plausible_sizes(certain: usize, branches: usize) -> RangeInclusive<usize> {
    let smallest = certain.saturating_sub(SIZES_TRIED / 2).max(1);
    smallest.min(branches)..=(smallest + SIZES_TRIED).min(branches)
}

/// Returns the ends of the branches of a stage, in ascending order.
pub(super) fn sorted_ends(stage: &[Branch<'_>]) -> Vec<f64> {
    let mut ends: Vec<f64> = stage.iter().map(|branch| last_step(branch).end).collect();
    ends.sort_unstable_by(f64::total_cmp);
    ends
}

/// Returns the number of slots that fits the stages best, by least squares. With `k` slots, the first `k` branches
/// start together, and start number `i + k` is end number `i`.
pub(super) fn pool_size<'s, 'a: 's>(stages: impl Iterator<Item = &'s Stage<'a>>, margin: f64) -> usize {
    let fan_outs: Vec<&Stage<'_>> = stages.filter(|stage| stage.len() > 1).collect();
    let widest = fan_outs.iter().map(|stage| stage.len()).max().unwrap_or(1);
    let certain = fan_outs.iter().map(|stage| most_at_once(stage.iter().flatten(), margin)).max().unwrap_or(1);

    let mut misfits: Vec<(usize, f64)> =
        plausible_sizes(certain, widest).filter(|&slots| slots > 1).map(|slots| (slots, 0.0)).collect();
    for stage in fan_outs {
        let ends = sorted_ends(stage);
        for (slots, misfit) in &mut misfits {
            let (opening, queued) = stage.split_at(stage.len().min(*slots));
            let release = mean_start(opening);
            let expected_starts = opening.iter().map(|_| release).chain(ends.iter().copied());
            let errors = opening.iter().chain(queued).zip(expected_starts).map(|(branch, due)| branch[0].start - due);
            *misfit += errors.map(|error| error * error).sum::<f64>();
        }
    }
    misfits.into_iter().min_by(|(_, one), (_, other)| one.total_cmp(other)).map_or(1, |(slots, _)| slots)
}
