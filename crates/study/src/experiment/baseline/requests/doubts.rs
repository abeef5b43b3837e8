//! Looks for doubts: signs that two recordings do not hold comparable requests, such as skipped inputs or another mix
//! of routes. Such a difference can hide a regression or imitate one, so it leaves a check undecided.
//!
//! Two requests form a pair if they are the same request in both recordings. A route is the set of steps that a
//! request goes through. Arrays of two values are `[before, now]`: the baseline, then the new recording.
//!
//! Each metric has two thresholds. A change within the tolerance (`Tolerances::of`) does not count. A rise beyond the
//! limit (`Tolerances::limit`), which is wider by default, must be ruled out before a check can pass.

use std::collections::{BTreeMap, BTreeSet};

use super::failures::flag;
use super::finding::{Certainty, StepFinding, StepMetric};
use super::observed::Observed;
use super::sample::{COST, RequestSample, TIME};
use super::shift::{BEFORE, NOW, Pairing, Shift};
use super::totals::Tolerances;
use crate::engine::number;
use crate::experiment::baseline::outcome::COMPLETED;
use crate::problem::{Note, one_line, plural};
use crate::scaling::stats::mean;

/// Two groups of requests count as different if the two-sided p-value is below this level.
const SIGNIFICANCE_LEVEL: f64 = 0.02;
/// Reducing both recordings to the same mix must keep at least this share of the requests. Otherwise the routes
/// themselves have changed.
const LEAST_KEPT: f64 = 0.3;
/// A coarse clock can round a reply to zero if it takes less than this, as the replies of a mock model do.
const INSTANT_SECONDS: f64 = 0.1;
/// Up to this share of calls may lack a duration, because so few cannot hide a slowdown.
const NEGLIGIBLE_SHARE: f64 = 0.05;
/// Requests with a repeated or absent input count as additional if their share has grown by more than this factor.
const REPEAT_GROWTH: f64 = 3.0;
/// The t-test assumes in advance that the mean of a total is this many times its standard deviation.
const MEAN_PER_SPREAD: f64 = 5.0;
/// A recording counts as shuffled if at least one in this many pairs is out of order.
const SHUFFLED_ONE_IN: usize = 4;

/// The code of the doubt that model calls of the new recording have lost their durations.
pub(super) const UNTIMED: &str = "untimed";
/// The code of the doubt that a role has a price in only one recording. The key of the note is the role.
const PRICED_ONCE: &str = "priced-once";

/// Says what to record so that a doubt goes away.
pub fn advice_on_doubt(doubt: &Note) -> String {
    match (doubt.code(), doubt.key()) {
        (UNTIMED, _) => "to decide, record the start and the end of each call".to_owned(),
        (PRICED_ONCE, Some(role)) => {
            format!("to decide, every call of {} needs the name of a model with a price", one_line(role))
        }
        _ => "to decide, send the same inputs before and after the change, each once".to_owned(),
    }
}

/// Returns a doubt if a role has a price in only one recording, so that its cost may have changed in any way.
pub(super) fn of_prices(sample: &RequestSample<'_>) -> Option<Note> {
    let role = sample.billing.priced_once.first()?;
    let text = format!("the cost of {} is known in only one recording", one_line(role));
    Some(Note::warning(PRICED_ONCE, text).with_key(role))
}

/// Returns a doubt if a role's replies took time in the baseline, and all or many of them take no time now.
pub(super) fn of_lost_times(sample: &RequestSample<'_>) -> Option<Note> {
    let mut by_step: BTreeMap<usize, [Vec<f64>; 2]> = BTreeMap::new();
    for side in [BEFORE, NOW] {
        let calls = sample.all[side].iter().flat_map(|request| &request.calls);
        for call in calls.filter(|call| call.recorded.is_reply()) {
            by_step.entry(call.step).or_default()[side].push(call.recorded.seconds());
        }
    }

    let longest = |side: usize| by_step.values().flat_map(|times| &times[side]).copied().reduce(f64::max);
    let longest_before = longest(BEFORE)?;
    let has_lost_all = if longest_before > INSTANT_SECONDS {
        let longest_now = longest(NOW)?;
        longest_now <= 0.0
    } else {
        false
    };
    (has_lost_all || by_step.values().any(has_lost_some_times))
        .then(|| Note::warning(UNTIMED, "time not compared: the new recording has model calls that take 0 s"))
}

/// Returns true if all replies of a step took time before, and more than a negligible share take no time now.
fn has_lost_some_times([before, now]: &[Vec<f64>; 2]) -> bool {
    let all_took_time = !before.is_empty() && before.iter().all(|&seconds| seconds > INSTANT_SECONDS);
    let instant = now.iter().filter(|&&seconds| seconds <= 0.0).count();
    all_took_time && instant as f64 > NEGLIGIBLE_SHARE * now.len() as f64
}

/// Returns a doubt if the requests without a partner, which a paired test leaves out, could change the verdict.
pub(super) fn of_unpaired(sample: &RequestSample<'_>, tolerances: &Tolerances) -> Option<Note> {
    let unpaired = UnpairedRequests::new(sample)?;
    unpaired.find_skipped_or_inserted(tolerances).or_else(|| unpaired.find_added_load(tolerances))
}

/// The requests of both recordings that have no partner.
struct UnpairedRequests<'s, 'r> {
    sample: &'s RequestSample<'r>,
    requests: [Vec<&'s Observed<'r>>; 2],
    /// The inputs of all requests of each recording, whether paired or not.
    known_inputs: [BTreeSet<&'s str>; 2],
    /// The indices of the requests that form the last pair.
    last_pair: [usize; 2],
}

impl<'s, 'r> UnpairedRequests<'s, 'r> {
    /// Returns `None` if there are no pairs at all.
    fn new(sample: &'s RequestSample<'r>) -> Option<Self> {
        let last_pair = *sample.pairs.last()?;
        let requests = [BEFORE, NOW].map(|side| {
            let paired: BTreeSet<usize> = sample.pairs.iter().map(|pair| pair[side]).collect();
            sample.all[side].iter().filter(|observed| !paired.contains(&observed.index)).collect()
        });
        let known_inputs = sample
            .all
            .each_ref()
            .map(|requests| requests.iter().filter_map(|observed| observed.request.input.as_deref()).collect());
        Some(UnpairedRequests { sample, requests, known_inputs, last_pair })
    }

    /// Counts the inputs before the last pair that only the recording `side` has. The unpaired requests of the `other`
    /// recording are subtracted, because they may have replaced these inputs.
    fn count_inputs_only_in(&self, side: usize, other: usize) -> usize {
        let one_sided = self.requests[side].iter().filter(|observed| {
            observed.index < self.last_pair[side] && has_unknown_input(observed, &self.known_inputs[other])
        });
        one_sided.count().saturating_sub(self.requests[other].len())
    }

    /// Returns a doubt if the new recording has skipped many inputs, or has many new inputs between the known ones.
    fn find_skipped_or_inserted(&self, tolerances: &Tolerances) -> Option<Note> {
        let baseline_requests = self.sample.all[BEFORE].len() as f64;

        let skipped = self.count_inputs_only_in(BEFORE, NOW);
        if skipped as f64 > tolerances.limit(COMPLETED) * baseline_requests {
            let text = format!("{} left no calls, and may have failed before the first one", plural(skipped, "input"));
            return Some(Note::warning("skipped-inputs", text));
        }

        // In a shuffled recording, the position of an input means nothing.
        let inserted = self.count_inputs_only_in(NOW, BEFORE);
        if is_mostly_in_order(&self.sample.pairs) && inserted as f64 > tolerances.limit(COST) * baseline_requests {
            let inputs = plural(inserted, "input");
            let text = format!("{inputs} had no calls in the baseline, where a cache may have answered");
            return Some(Note::warning("inserted-inputs", text));
        }
        None
    }

    /// Returns a doubt if the unpaired requests of the new recording add much cost or time.
    fn find_added_load(&self, tolerances: &Tolerances) -> Option<Note> {
        if self.requests[NOW].is_empty() {
            return None;
        }

        let sample = self.sample;
        let additional = self.additional_requests();
        for metric in [COST, TIME] {
            let baseline_mean =
                mean(sample.all[BEFORE].iter().map(|observed| sample.total(observed, metric))).unwrap_or(0.0);
            let additional_total: f64 = additional.iter().map(|observed| sample.total(observed, metric)).sum();
            let added_per_pair = additional_total / sample.pairs.len() as f64;
            if added_per_pair > tolerances.of(metric) * baseline_mean {
                let requests = plural(additional.len(), "additional request");
                let text = format!("{requests} had no new input, and may be retries or background work");
                return Some(Note::warning("additional-requests", text));
            }
            if let Some(doubt) = self.find_higher_mean(metric, baseline_mean, tolerances) {
                return Some(doubt);
            }
        }
        None
    }

    /// Returns the unpaired requests of the new recording whose input is repeated or absent. They count only if the
    /// share of such requests has more than tripled.
    fn additional_requests(&self) -> Vec<&'s Observed<'r>> {
        let repeated_share =
            |side: usize| 1.0 - self.known_inputs[side].len() as f64 / self.sample.all[side].len() as f64;
        let has_tripled = repeated_share(NOW) > REPEAT_GROWTH * repeated_share(BEFORE);
        if !has_tripled {
            return Vec::new();
        }

        let new_requests = self.requests[NOW].iter().copied();
        new_requests.filter(|observed| !has_unknown_input(observed, &self.known_inputs[BEFORE])).collect()
    }

    /// Returns a doubt if the new unpaired requests raise the mean of `metric` too much. They are compared with the
    /// unpaired requests of the baseline, or with the whole baseline if all of its requests are paired.
    fn find_higher_mean(&self, metric: &str, baseline_mean: f64, tolerances: &Tolerances) -> Option<Note> {
        let sample = self.sample;
        let [old, new] = &self.requests;
        let counterparts = if old.is_empty() { sample.all[BEFORE].iter().collect() } else { old.clone() };
        let values =
            [&counterparts, new].map(|side| side.iter().map(|observed| Some(sample.total(observed, metric))).collect());

        let shift = Shift::of(&values, Pairing::None, baseline_mean / MEAN_PER_SPREAD)?;
        let rise_per_request = shift.difference() * new.len() as f64 / sample.all[NOW].len() as f64;
        let is_significant = shift.p() < SIGNIFICANCE_LEVEL;
        let allowed_share = if is_significant { tolerances.of(metric) } else { tolerances.limit(metric) };
        if rise_per_request > allowed_share * baseline_mean {
            let requests = plural(new.len(), "request");
            let [before, now] = shift.means.map(|mean| format_total(sample, metric, mean));
            let text = format!("{requests} without a partner in the baseline averaged {now} instead of {before}");
            return Some(Note::warning("unpaired-requests", text));
        }
        None
    }
}

fn format_total(sample: &RequestSample<'_>, metric: &str, total: f64) -> String {
    if metric == TIME {
        number::seconds(total)
    } else if sample.billing.has_prices {
        number::money(total)
    } else {
        format!("{} tokens", number::tokens(total))
    }
}

/// Returns true if fewer than a quarter of the pairs come earlier in the new recording than the pair before them.
fn is_mostly_in_order(pairs: &[[usize; 2]]) -> bool {
    let inversions = pairs.windows(2).filter(|adjacent| adjacent[1][NOW] < adjacent[0][NOW]).count();
    SHUFFLED_ONE_IN * inversions < pairs.len()
}

/// Returns true if the request has an input, and that input is not among `known`.
fn has_unknown_input(observed: &Observed<'_>, known: &BTreeSet<&str>) -> bool {
    observed.request.input.as_deref().is_some_and(|input| !known.contains(input))
}

/// Finds a step whose calls have clearly changed because another share of the requests reaches it.
pub(super) fn of_mix(sample: &RequestSample<'_>, findings: &[StepFinding]) -> Option<Note> {
    let clear: Vec<&StepFinding> = findings.iter().filter(|finding| finding.certainty == Certainty::Clear).collect();
    // If a step has appeared or vanished, the routes themselves have changed, and not only their mix.
    if clear.iter().any(|finding| finding.metric == StepMetric::Presence) {
        return None;
    }

    for finding in clear.iter().filter(|finding| finding.metric == StepMetric::Calls) {
        let Some(step) = sample.names.iter().position(|name| Some(name) == finding.step.as_ref()) else { continue };
        // Each request counts as 1 if it reaches the step and as 0 if not, so the means are shares of the requests.
        let reaches_step = sample.values(&|observed| Some(flag(observed.has(step))));
        if let Some(shift) = Shift::of(&reaches_step, Pairing::None, 0.0)
            && shift.p() < SIGNIFICANCE_LEVEL
        {
            let [before, now] = shift.means.map(number::percent);
            let step = one_line(&sample.names[step].name);
            let text = format!(
                "{now} of requests reach {step} instead of {before}, which may be due to their different inputs"
            );
            return Some(Note::warning("mix-of-routes", text));
        }
    }
    None
}

/// Selects equally many compared requests of each route from both recordings, and returns their indices. Returns `None`
/// if too few requests remain.
pub(super) fn equal_mix(sample: &RequestSample<'_>) -> Option<[Vec<usize>; 2]> {
    let mut requests_by_route: BTreeMap<BTreeSet<usize>, [Vec<usize>; 2]> = BTreeMap::new();
    for side in [BEFORE, NOW] {
        for request in sample.side(side) {
            let route = request.calls.iter().map(|call| call.step).collect();
            requests_by_route.entry(route).or_default()[side].push(request.index);
        }
    }

    let mut kept_before = BTreeSet::new();
    let mut kept_now = BTreeSet::new();
    for [before, now] in requests_by_route.values() {
        // `zip` stops at the shorter list, so both recordings keep equally many requests of the route.
        for (&old, &new) in before.iter().zip(now) {
            kept_before.insert(old);
            kept_now.insert(new);
        }
    }

    let smaller_sample = sample.compared[BEFORE].len().min(sample.compared[NOW].len());
    let is_enough = kept_before.len() as f64 >= LEAST_KEPT * smaller_sample as f64;
    is_enough.then(|| [Vec::from_iter(kept_before), Vec::from_iter(kept_now)])
}
