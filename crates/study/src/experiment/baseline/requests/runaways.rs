//! Finds runaways: requests that call a step far more often than any request of the baseline did, as a loop does that
//! fails to stop. Such requests are too few for a test of the means, but they can double the total cost.

use super::finding::{Certainty, StepFinding, StepMetric};
use super::observed::Call;
use super::permutation::Evidence;
use super::sample::RequestSample;
use super::shift::{BEFORE, NOW};

/// A step must occur in this many requests of the baseline to show how often it is normally called.
const LEAST_REQUESTS: usize = 10;
/// A runaway exceeds the most calls in any request of the baseline by at least this many calls, and has at least twice
/// as many. For example, after at most 2 calls a runaway has 6 or more, and after at most 10 it has 20 or more.
const LEAST_EXTRA_CALLS: usize = 4;
/// An ordinary loop can reach the limit in one request by chance. A single runaway therefore counts only if it has this
/// many times the calls of the limit.
const SINGLE_RUNAWAY_FACTOR: usize = 2;

/// Returns a suspected finding for each step that has runaways, unless `known` has a clear finding on its calls.
pub(super) fn runaways(sample: &RequestSample<'_>, known: &[StepFinding]) -> Vec<StepFinding> {
    let is_known = |runaway: &StepFinding| {
        known.iter().any(|finding| {
            finding.step == runaway.step && finding.metric == StepMetric::Calls && finding.certainty == Certainty::Clear
        })
    };
    (0..sample.names.len()).filter_map(|step| find_runaway(sample, step)).filter(|runaway| !is_known(runaway)).collect()
}

/// Returns the number of calls of `step` in each compared request that calls the step at all.
fn call_counts(sample: &RequestSample<'_>, side: usize, step: usize) -> Vec<usize> {
    sample.side(side).map(|request| request.calls_of(step).count()).filter(|calls| *calls > 0).collect()
}

/// Returns a finding if `step` has runaways. Its effect consists of the calls beyond the baseline's maximum.
fn find_runaway<'a>(sample: &RequestSample<'a>, step: usize) -> Option<StepFinding> {
    let counts_before = call_counts(sample, BEFORE, step);
    let most_before = *counts_before.iter().max()?;
    let most_now = call_counts(sample, NOW, step).into_iter().max()?;

    let limit = most_before + most_before.max(LEAST_EXTRA_CALLS);
    let requests: Vec<_> = sample.side(NOW).filter(|request| request.calls_of(step).count() >= limit).collect();
    let is_unusual = requests.len() > 1 || most_now >= SINGLE_RUNAWAY_FACTOR * limit;
    if counts_before.len() < LEAST_REQUESTS || !is_unusual {
        return None;
    }

    let extra: Vec<&Call<'a>> = requests.iter().flat_map(|request| request.calls_of(step).skip(most_before)).collect();
    let per_request = |read: fn(&Call<'a>) -> f64| {
        extra.iter().map(|call| read(call)).sum::<f64>() / sample.compared[NOW].len() as f64
    };
    let metric = StepMetric::Runaway(requests.len());
    let values = [most_before as f64, most_now as f64];
    Some(StepFinding {
        seconds: per_request(|call| call.share_s),
        cost: per_request(Call::cost),
        tokens: per_request(Call::unpriced_tokens),
        certainty: Certainty::Suspected,
        ..StepFinding::new(Some(&sample.names[step]), metric, values, Evidence::NONE)
    })
}
