//! Finds the roles and tools that go by another name in the second recording.

use std::collections::{BTreeMap, BTreeSet};

use super::finding::StepName;
use crate::engine::math;
use crate::trace::workflow::Schedule;

/// A step with fewer calls may be missing from a recording by chance, unless it has one call per request.
const LEAST_CALLS: usize = 5;
/// The mean position of a renamed step moves by at most this share of a request's steps.
const MOST_SHIFT: f64 = 0.25;
/// The calls per request of a renamed step change by at most this factor.
const MOST_FACTOR: f64 = 1.5;

/// Identifies a role or a tool within one recording.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct StepKey<'a> {
    name: &'a str,
    is_tool: bool,
}

/// The calls of a step in one recording.
#[derive(Default)]
struct Profile<'a> {
    calls: usize,
    models: BTreeSet<&'a str>,
    /// This field and the next two are sums over the calls. A call's place is its position in its request, from 0 to 1.
    place: f64,
    seconds: f64,
    input_tokens: f64,
}

impl Profile<'_> {
    /// Returns the mean place, seconds and input tokens of a call.
    fn means(&self) -> [f64; 3] {
        [self.place, self.seconds, self.input_tokens].map(|sum| sum / self.calls as f64)
    }
}

type Profiles<'a> = BTreeMap<StepKey<'a>, Profile<'a>>;

/// A step that is gone and a new step that resembles it.
struct PossibleRename<'a> {
    /// The former and the present name.
    keys: [StepKey<'a>; 2],
    distance: f64,
}

/// Returns former and present names. A step that is gone and a new one count as one if they have the same models, the
/// same place and about as many calls. They are then compared like any other step, so a wrong match hides no cost.
pub(super) fn renamed_steps(recordings: &[Vec<Schedule<'_>>; 2]) -> Vec<[StepName; 2]> {
    let mut candidates = find_candidates(recordings);

    // The closest matches come first, and each name is used at most once.
    candidates.sort_by(|a, b| a.distance.total_cmp(&b.distance));
    let mut taken = BTreeSet::<StepKey<'_>>::new();
    let mut renamed = Vec::new();
    for PossibleRename { keys, .. } in candidates {
        if keys.iter().all(|key| !taken.contains(key)) {
            taken.extend(keys);
            renamed.push(keys.map(|key| StepName { name: key.name.to_owned(), is_tool: key.is_tool }));
        }
    }
    renamed
}

/// Returns every combination of a vanished step and a new step that could be one renamed step.
fn find_candidates<'a>(recordings: &[Vec<Schedule<'a>>; 2]) -> Vec<PossibleRename<'a>> {
    let request_counts @ [requests_before, requests_now] = recordings.each_ref().map(Vec::len);
    let [steps_before, steps_now] = recordings.each_ref().map(|requests| profiles(requests));
    let vanished = steps_only_in(&steps_before, requests_before, &steps_now);
    let appeared = steps_only_in(&steps_now, requests_now, &steps_before);

    let mut candidates = Vec::new();
    for &(former, old) in &vanished {
        for &(present, new) in &appeared {
            let is_same_kind = present.is_tool == former.is_tool && new.models == old.models;
            if is_same_kind && let Some(distance) = distance(old, new, request_counts) {
                candidates.push(PossibleRename { keys: [*former, *present], distance });
            }
        }
    }
    candidates
}

/// Returns the `steps` of a recording that `other_steps` lacks, except for rarely called steps.
fn steps_only_in<'p, 'a>(
    steps: &'p Profiles<'a>,
    request_count: usize,
    other_steps: &Profiles<'a>,
) -> Vec<(&'p StepKey<'a>, &'p Profile<'a>)> {
    let least_calls = LEAST_CALLS.min(request_count);
    steps.iter().filter(|(key, profile)| profile.calls >= least_calls && !other_steps.contains_key(*key)).collect()
}

/// Returns how different two steps are, or `None` if they are too different to be one renamed step. `requests` has the
/// number of requests in each recording.
fn distance(old: &Profile<'_>, new: &Profile<'_>, requests: [usize; 2]) -> Option<f64> {
    let [old_place, old_seconds, old_tokens] = old.means();
    let [new_place, new_seconds, new_tokens] = new.means();
    let shift = (new_place - old_place).abs();
    let calls = log_distance(old.calls as f64 / requests[0] as f64, new.calls as f64 / requests[1] as f64);

    let is_close = shift <= MOST_SHIFT && calls <= math::ln(MOST_FACTOR);
    is_close.then(|| shift + calls + log_distance(old_seconds, new_seconds) + log_distance(old_tokens, new_tokens))
}

fn log_distance(before: f64, now: f64) -> f64 {
    math::ln(now.max(1e-6) / before.max(1e-6)).abs()
}

/// Sums up the calls of each step of a recording.
fn profiles<'a>(requests: &[Schedule<'a>]) -> Profiles<'a> {
    let mut profiles: Profiles<'a> = BTreeMap::new();
    for request in requests {
        for (index, step) in request.steps.iter().map(|step| step.recorded).enumerate() {
            let profile = profiles.entry(StepKey { name: step.name.as_str(), is_tool: step.tool }).or_default();
            profile.calls += 1;
            profile.models.extend(step.model.as_deref());
            profile.place += (index as f64 + 0.5) / request.steps.len() as f64;
            profile.seconds += step.seconds();
            profile.input_tokens += f64::from(step.input.unwrap_or(0));
        }
    }
    profiles
}
