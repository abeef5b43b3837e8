//! Compares the failed requests of two recordings: their number, and the time and cost that they take.
//!
//! Arrays of two values are `[before, now]`. Two requests form a pair if they are the same request in both recordings.
//! A `Shift` is the difference between two means, with its standard error.

use super::finding::{Certainty, StepFinding, StepMetric, StepName};
use super::observed::{Call, Observed};
use super::permutation::{Evidence, PermutationTest};
use super::sample::{COST, RequestSample, TIME};
use super::shift::{BEFORE, NOW, Pairing, Shift, Values, sign_test};
use super::totals::{RiseBound, Tolerances};
use crate::scaling::stats::mean;

/// The standard deviation that the t-test assumes in advance for a value that is 1 if a request fails and 0 if not.
/// This keeps a small sample without failures from looking exact.
const FAILURE_SPREAD: f64 = 0.3;
/// With this many degrees of freedom, a t-distribution is practically a normal distribution.
const NEARLY_NORMAL_DF: f64 = 1e3;
/// A rise in the time or cost of failed requests is clear if its p-value is below this level.
const CLEAR_SPENDING: f64 = 0.005;
/// A rise in the time or cost of failed requests is suspected if its p-value is below this level.
const SUSPECTED_SPENDING: f64 = 0.05;

/// Returns a finding on the number of failed requests, and the change in their share.
pub(super) fn failures(sample: &RequestSample<'_>) -> Option<(StepFinding, Shift)> {
    let (shift, p) = test_failed_share(sample)?;
    let step = blamed_step(sample, shift.difference());
    let counts =
        sample.all.each_ref().map(|side| side.iter().filter(|observed| observed.request.failed).count() as f64);

    // This figure is not part of a permutation test, so its evidence consists of the p-value alone.
    let finding = StepFinding::new(step, StepMetric::Failures, counts, Evidence { statistic: 0.0, p });
    Some((StepFinding { share: shift.difference(), ..finding }, shift))
}

/// Returns the change in the share of failed requests, and its p-value. If there are pairs, the paired test is
/// preferred.
fn test_failed_share(sample: &RequestSample<'_>) -> Option<(Shift, f64)> {
    let unpaired = unpaired_failures(sample);
    let Some((paired_shift, paired_p)) = paired_failures(sample) else { return unpaired };

    // Requests without a partner can fail too, so the unpaired test is used if it shows a rise more clearly.
    let has_unpaired_requests = sample.all.iter().any(|side| side.len() > sample.pairs.len());
    if has_unpaired_requests
        && let Some((shift, p)) = unpaired
        && p < paired_p
        && shift.difference() > 0.0
    {
        return Some((shift, p));
    }
    Some((paired_shift, paired_p))
}

/// Returns the shift in the share of failed requests among all requests, and its p-value.
fn unpaired_failures(sample: &RequestSample<'_>) -> Option<(Shift, f64)> {
    let flags =
        sample.all.each_ref().map(|side| side.iter().map(|observed| Some(flag(observed.request.failed))).collect());
    test_unpaired_flags(&flags)
}

/// Returns the p-value of a rise in the share of failures between two independent samples, or 1 if it has not risen.
pub(in crate::experiment::baseline) fn p_of_more_failures(failed: [usize; 2], total: [usize; 2]) -> f64 {
    match shift_of_share(failed, total) {
        Some(shift) if shift.difference() > 0.0 => one_sided(shift.p(), &shift),
        _ => 1.0,
    }
}

/// Returns the shift in the share of failures, or of successes, between two independent samples.
pub(in crate::experiment::baseline) fn shift_of_share(count: [usize; 2], total: [usize; 2]) -> Option<Shift> {
    let flags = [BEFORE, NOW].map(|side| (0..total[side]).map(|index| Some(flag(index < count[side]))).collect());
    Shift::of(&flags, Pairing::None, FAILURE_SPREAD)
}

/// Compares two independent samples in which 1 stands for a failure.
fn test_unpaired_flags(flags: &Values) -> Option<(Shift, f64)> {
    let shift = Shift::of(flags, Pairing::None, FAILURE_SPREAD)?;
    Some((shift, one_sided(shift.p(), &shift)))
}

/// Returns the step that accounts for the largest part of a `change` in the share of failed requests. Returns `None` if
/// that part is less than half.
fn blamed_step<'s>(sample: &'s RequestSample<'_>, change: f64) -> Option<&'s StepName> {
    // Failures add to a step's blame in the recording that has more failures, and reduce the blame in the other one.
    let weight_now = if change < 0.0 { -1.0 } else { 1.0 };
    let weights = [-weight_now, weight_now];
    let mut blame = vec![0.0; sample.names.len()];
    for (requests, weight) in sample.all.iter().zip(weights) {
        for step in requests.iter().filter(|observed| observed.request.failed).filter_map(failing_step) {
            blame[step] += weight / requests.len() as f64;
        }
    }

    let (&largest_blame, name) = blame.iter().zip(&sample.names).max_by(|(a, _), (b, _)| a.total_cmp(b))?;
    (largest_blame > 0.0 && largest_blame >= change.abs() / 2.0).then_some(name)
}

/// Returns findings on the time and cost of failed requests, which the table of steps leaves out. Also raises the
/// `bounds` on time and cost, so that they include the failed requests.
pub(super) fn compare_spending(
    sample: &RequestSample<'_>,
    tolerances: &Tolerances,
    bounds: &mut [RiseBound],
) -> Vec<StepFinding> {
    let spending = Spending::new(sample);
    if spending.failed[NOW].is_empty() {
        return Vec::new();
    }

    let mut test = PermutationTest::new(Pairing::None, spending.failed.each_ref().map(Vec::len));
    let mut findings = Vec::new();
    for bound in bounds.iter_mut().filter(|bound| [TIME, COST].contains(&bound.metric)) {
        let metric = bound.metric;
        let [mean_before, mean_now] = spending.requests.each_ref().map(|side| mean_total(sample, side, metric));
        // A relative rise from zero is not defined.
        if mean_before <= 0.0 {
            continue;
        }
        raise_bound(bound, mean_now / mean_before - 1.0);

        let finding = spending.measure_rise(metric, mean_before, &mut test);
        if finding.share > tolerances.of(metric) {
            findings.push((metric, finding));
        }
    }

    let p_value = test.finish();
    for (metric, finding) in &mut findings {
        // Only a rise counts as evidence, so a negative statistic is treated as zero.
        finding.evidence.p = p_value(finding.evidence.statistic.max(0.0));
        finding.certainty = spending.judge_rise(finding, metric, tolerances);
    }
    findings.into_iter().map(|(_, finding)| finding).collect()
}

/// The requests from which the time and the cost of failures are computed.
struct Spending<'s, 'r> {
    sample: &'s RequestSample<'r>,
    /// The completed and the failed requests. If there are pairs, requests without a partner are left out.
    requests: [Vec<&'s Observed<'r>>; 2],
    /// The failed requests among `requests`.
    failed: [Vec<&'s Observed<'r>>; 2],
}

impl<'s, 'r> Spending<'s, 'r> {
    fn new(sample: &'s RequestSample<'r>) -> Self {
        let requests = [BEFORE, NOW].map(|side| sample.with_failed(side));
        let failed =
            requests.each_ref().map(|side| side.iter().copied().filter(|observed| observed.request.failed).collect());
        Spending { sample, requests, failed }
    }

    /// Measures how much `metric` has risen in a failed request, and adds that figure to `test`. `mean_before` is the
    /// mean of `metric` over the earlier requests, whether they failed or not.
    fn measure_rise(&self, metric: &'static str, mean_before: f64, test: &mut PermutationTest) -> StepFinding {
        let sample = self.sample;
        let [failed_before, failed_now] = &self.failed;

        // If no request failed before, the failed requests are compared with all the earlier requests.
        let reference = if failed_before.is_empty() { &self.requests[BEFORE] } else { failed_before };
        let groups = [reference, failed_now];
        let means = groups.map(|group| mean_total(sample, group, metric));
        let rise_per_failure = means[NOW] - means[BEFORE];
        let step = most_grown_step(sample, groups, metric, rise_per_failure);

        let totals = self
            .failed
            .each_ref()
            .map(|side| side.iter().map(|observed| Some(sample.total(observed, metric))).collect());
        let min_change = 0.0;
        let evidence = test.add_logarithm(&totals, min_change);
        let mut finding = StepFinding::new(step, StepMetric::OfFailed(metric), means, evidence);

        let rise_per_request = rise_per_failure * failed_now.len() as f64 / self.requests[NOW].len() as f64;
        finding.share = rise_per_request / mean_before;
        if metric == TIME {
            finding.seconds = rise_per_request;
        } else if sample.billing.has_prices {
            finding.cost = rise_per_request;
        } else {
            finding.tokens = rise_per_request;
        }
        finding
    }

    /// Returns how certain a rise in `metric` is. `finding` must already have its final p-value.
    fn judge_rise(&self, finding: &StepFinding, metric: &str, tolerances: &Tolerances) -> Certainty {
        // If the same requests got the same replies and failed alike, a difference in cost cannot be due to chance.
        let [before, now] = &self.requests;
        let is_exact_cost = metric == COST && self.sample.is_exact() && have_same_failures(before, now);

        if finding.p() < CLEAR_SPENDING || is_exact_cost {
            Certainty::Clear
        } else if finding.p() < SUSPECTED_SPENDING || finding.share > tolerances.limit(metric) {
            Certainty::Suspected
        } else {
            Certainty::None
        }
    }
}

/// Returns the mean time or cost of `requests`.
fn mean_total(sample: &RequestSample<'_>, requests: &[&Observed<'_>], metric: &str) -> f64 {
    mean(requests.iter().map(|observed| sample.total(observed, metric))).unwrap_or(0.0)
}

/// Raises a bound that covers only the completed requests, if the relative rise over all requests is larger.
fn raise_bound(bound: &mut RiseBound, overall_rise: f64) {
    let hidden_rise = (overall_rise - bound.estimate).max(0.0);
    bound.estimate += hidden_rise;
    bound.high += hidden_rise;
}

/// Returns true if the requests at the same positions failed in both recordings.
fn have_same_failures(before: &[&Observed<'_>], now: &[&Observed<'_>]) -> bool {
    let has_failed = |observed: &&Observed<'_>| observed.request.failed;
    before.iter().map(has_failed).eq(now.iter().map(has_failed))
}

/// Returns the step whose time or cost has grown most between two groups of requests, if it accounts for at least half
/// of the `rise` per request.
fn most_grown_step<'s>(
    sample: &'s RequestSample<'_>,
    sides: [&Vec<&Observed<'_>>; 2],
    metric: &str,
    rise: f64,
) -> Option<&'s StepName> {
    let mut gains = vec![0.0_f64; sample.names.len()];
    for (side, sign) in sides.into_iter().zip([-1.0, 1.0]) {
        for call in side.iter().flat_map(|request| &request.calls) {
            gains[call.step] += sign * call_total(sample, call, metric) / side.len() as f64;
        }
    }

    let (&gain, name) = gains.iter().zip(&sample.names).max_by(|(a, _), (b, _)| a.total_cmp(b))?;
    (gain >= rise / 2.0).then_some(name)
}

/// Like [`RequestSample::total`], for one call.
fn call_total(sample: &RequestSample<'_>, call: &Call<'_>, metric: &str) -> f64 {
    if metric == TIME {
        return if sample.is_exact() { call.recorded.seconds() } else { call.standard };
    }
    if sample.billing.has_prices { call.cost() } else { call.unpriced_tokens() }
}

/// Returns the shift in the share of failed requests among the pairs, and its p-value.
fn paired_failures(sample: &RequestSample<'_>) -> Option<(Shift, f64)> {
    if sample.pairs.is_empty() {
        return None;
    }

    let newly_failing = count_pairs(sample, [false, true]);
    let no_longer_failing = count_pairs(sample, [true, false]);
    let always_failing = count_pairs(sample, [true, true]);

    let pairs = sample.pairs.len() as f64;
    let share_before = (no_longer_failing + always_failing) as f64 / pairs;
    let share_now = (newly_failing + always_failing) as f64 / pairs;
    // Only the pairs that changed add to the error. One more is counted, so that the error is never zero.
    let error = ((newly_failing + no_longer_failing + 1) as f64).sqrt() / pairs;
    let shift = Shift { means: [share_before, share_now], error, df: NEARLY_NORMAL_DF };

    // If the replies are the same and all differences point in one direction, chance cannot explain them.
    let changes_one_way = (newly_failing > 0) != (no_longer_failing > 0);
    let is_certain = sample.is_exact() && changes_one_way;
    let p = if is_certain { 0.0 } else { one_sided(sign_test(newly_failing, no_longer_failing), &shift) };
    Some((shift, p))
}

/// Counts the pairs that have this pattern of failures. For example, `[false, true]` counts the requests that completed
/// before and fail now.
fn count_pairs(sample: &RequestSample<'_>, pattern: [bool; 2]) -> usize {
    let failures_of = |pair: &[usize; 2]| [BEFORE, NOW].map(|side| sample.all[side][pair[side]].request.failed);
    sample.pairs.iter().filter(|pair| failures_of(pair) == pattern).count()
}

/// Makes a two-sided p-value one-sided for a rise, because missing a rise is the worse mistake.
fn one_sided(p: f64, shift: &Shift) -> f64 {
    if shift.difference() > 0.0 { p / 2.0 } else { p }
}

/// Returns 1 for true and 0 for false. The mean of such values is the share of the cases that are true.
pub(super) fn flag(is_set: bool) -> f64 {
    f64::from(u8::from(is_set))
}

/// Returns the step that made a request fail. This is the first error after which no step started, since later errors
/// may be cancellations. If there is no such error, it is the last error.
fn failing_step(request: &Observed<'_>) -> Option<usize> {
    let last_start = request.calls.iter().map(|call| call.recorded.start()).max()?;
    let errors = request.calls.iter().filter(|call| call.recorded.failed).map(|call| (call.recorded.end(), call.step));
    let first_final_error = errors.clone().filter(|(end, _)| *end >= last_start).min();
    first_final_error.or(errors.max()).map(|(_, step)| step)
}
