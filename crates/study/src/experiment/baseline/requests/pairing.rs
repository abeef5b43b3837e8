//! Pairs the requests of two recordings. Two requests form a pair if they are the same request in both.
//!
//! A mock is a stand-in for a model that always gives the same replies, and a live provider is a real model service,
//! whose speed varies.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::observed::{Observed, log_seconds};
use super::shift::Pairing;
use crate::scaling::median;
use crate::trace::workflow::RequestRecord;

/// If calls were added or removed, this many replies must match in length before the recordings count as having the
/// same replies. Fewer matches could be chance.
const LEAST_EQUAL_REPLIES: usize = 3;
/// At least this many pairs of requests are needed to recognise a live provider (see [`is_live`]).
const LEAST_LIVE_PAIRS: usize = 10;
/// A typical reply of a live provider takes more than this many seconds.
const LIVE_SECONDS: f64 = 0.1;
/// The reply times of a live provider scatter by more than this share.
const LIVE_SCATTER: f64 = 0.03;

/// Returns the indices of the completed requests of a side. With pairs, the partner must have completed too.
pub(super) fn compared_indices(
    recordings: [&[RequestRecord]; 2],
    pairing: Pairing,
    pairs: &[[usize; 2]],
    side: usize,
) -> Vec<usize> {
    if pairing == Pairing::None {
        let requests = recordings[side];
        return (0..requests.len()).filter(|&index| !requests[index].failed).collect();
    }

    let [before, now] = recordings;
    let completed_pairs = pairs.iter().filter(|&&[old, new]| !before[old].failed && !now[new].failed);
    completed_pairs.map(|pair| pair[side]).collect()
}

/// Pairs requests by their input if at least half of the smaller recording has a partner. Otherwise they are paired by
/// their order, but only if equal replies show that they belong together.
pub(super) fn pair_requests([old, new]: &[Vec<Observed<'_>>; 2]) -> (Pairing, Vec<[usize; 2]>) {
    let smaller_count = old.len().min(new.len());
    let mut pairs = pair_by_input(old, new);
    let is_paired_by_input = !pairs.is_empty() && 2 * pairs.len() >= smaller_count;
    if !is_paired_by_input {
        pairs = (0..smaller_count).map(|index| [index; 2]).collect();
    }

    let requests = || pairs.iter().map(|&[old_index, new_index]| [&old[old_index], &new[new_index]]);
    let has_same_replies = have_same_replies(requests());
    if !is_paired_by_input {
        let belong_together = has_same_replies && !is_mismatched(requests());
        if !belong_together {
            return (Pairing::None, Vec::new());
        }
    }

    // Equal replies from a live provider still vary in time. Such pairs are tested like pairs with equal inputs, even
    // if they were matched by their order.
    let is_mock = has_same_replies && !is_live(requests());
    (if is_mock { Pairing::SameReplies } else { Pairing::ByInput }, pairs)
}

/// Returns the indices of requests with equal inputs. Repeats of one input are paired in their order.
fn pair_by_input(old: &[Observed<'_>], new: &[Observed<'_>]) -> Vec<[usize; 2]> {
    let mut unmatched: BTreeMap<&str, VecDeque<usize>> = BTreeMap::new();
    for observed in new {
        if let Some(input) = observed.request.input.as_deref() {
            unmatched.entry(input).or_default().push_back(observed.index);
        }
    }

    let mut pairs = Vec::new();
    for observed in old {
        let partners = observed.request.input.as_deref().and_then(|input| unmatched.get_mut(input));
        if let Some(partner) = partners.and_then(VecDeque::pop_front) {
            pairs.push([observed.index, partner]);
        }
    }
    pairs
}

/// Returns true if some pairs gain a step that other pairs lose. Such requests do not belong together.
fn is_mismatched<'a>(pairs: impl Iterator<Item = [&'a Observed<'a>; 2]>) -> bool {
    let mut lost = BTreeSet::<usize>::new();
    let mut gained = BTreeSet::<usize>::new();
    for [old, new] in pairs {
        lost.extend(old.calls.iter().map(|call| call.step).filter(|&step| !new.has(step)));
        gained.extend(new.calls.iter().map(|call| call.step).filter(|&step| !old.has(step)));
    }
    !lost.is_disjoint(&gained)
}

/// Returns true if the replies have the same lengths, apart from calls that were added or removed.
fn have_same_replies<'a>(pairs: impl Iterator<Item = [&'a Observed<'a>; 2]>) -> bool {
    let mut matching_replies = 0;
    let mut are_all_equal = true;
    for [old, new] in pairs.map(|pair| pair.map(Observed::replies)) {
        are_all_equal &= old == new;
        for (step, before) in &old {
            let Some(now) = new.get(step) else { continue };
            let (fewer, more) = if before.len() < now.len() { (before, now) } else { (now, before) };
            if !contains_all(more, fewer) {
                return false;
            }
            matching_replies += fewer.iter().filter(|tokens| **tokens > 0).count();
        }
    }

    let required = if are_all_equal { 1 } else { LEAST_EQUAL_REPLIES };
    matching_replies >= required
}

/// Returns true if `whole` contains each value at least as often as `part` does. Both lists must be sorted.
fn contains_all(whole: &[u32], part: &[u32]) -> bool {
    // Each search continues where the previous one has stopped.
    let mut rest = whole.iter();
    part.iter().all(|wanted| rest.any(|value| value == wanted))
}

/// Returns true if the times of equal replies scatter. Such replies come from a live provider, for example at
/// temperature zero, whose speed must not count. A slower mock would change all times by one factor or by one delay.
fn is_live<'a>(pairs: impl Iterator<Item = [&'a Observed<'a>; 2]>) -> bool {
    let calls = pairs
        .filter_map(|[old, new]| old.first_reply().zip(new.first_reply()))
        .filter(|(old, new)| old.step == new.step);
    let times: Vec<[f64; 2]> = calls.map(|(old, new)| [old, new].map(|call| call.recorded.seconds())).collect();

    times.len() >= LEAST_LIVE_PAIRS && typical_seconds(&times) > LIVE_SECONDS && have_scatter(&times)
}

/// Returns true if neither one factor nor one delay explains how pairs of times in seconds differ.
pub(in crate::experiment::baseline) fn have_scatter(times: &[[f64; 2]]) -> bool {
    scatter_exceeds(times, LIVE_SCATTER)
}

/// Returns true if pairs of times scatter by more than `share`, both around a common factor and around a common delay.
pub(in crate::experiment::baseline) fn scatter_exceeds(times: &[[f64; 2]], share: f64) -> bool {
    let log_ratios: Vec<f64> = times.iter().map(|&[old, new]| log_seconds(new) - log_seconds(old)).collect();
    let delays: Vec<f64> = times.iter().map(|&[old, new]| new - old).collect();
    scatter(&log_ratios) > share && scatter(&delays) > share * typical_seconds(times)
}

/// Returns the median of the shorter time of each pair.
fn typical_seconds(times: &[[f64; 2]]) -> f64 {
    let shorter: Vec<f64> = times.iter().map(|&[old, new]| old.min(new)).collect();
    median(&shorter).unwrap_or(0.0)
}

/// Returns the median absolute deviation.
fn scatter(values: &[f64]) -> f64 {
    let centre = median(values).unwrap_or(0.0);
    let deviations: Vec<f64> = values.iter().map(|value| (value - centre).abs()).collect();
    median(&deviations).unwrap_or(0.0)
}
