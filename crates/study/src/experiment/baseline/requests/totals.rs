//! Compares the totals of whole requests between two recordings: time, cost, tokens and the time between steps.
//!
//! Two thresholds apply to a total. A change within the tolerance does not count. A rise beyond the limit must be ruled
//! out before the check can pass.

use super::finding::{ANY_CHANGE, Certainty, MIN_SECONDS, StepFinding, StepMetric};
use super::observed::{Call, Observed};
use super::permutation::{Evidence, PermutationTest};
use super::sample::{COST, RequestSample, TIME};
use super::shift::{BEFORE, NOW, Shift, Values};
use super::speeds::DAY_TO_DAY;
use crate::experiment::baseline::outcome::{COMPLETED, DEFAULT_TOLERANCE, FAILED_REQUESTS};
use crate::scaling::stats::mean;
use crate::scaling::tails::t_upper;

/// If only some calls have a price, the tokens of the other calls form a total with this name.
const TOKENS: &str = "tokens";
/// The significance level for exact comparisons, in which both recordings have the same replies. The check of a curve
/// uses this level too.
pub(super) const SAME_REPLIES_P: f64 = 0.05;
/// The significance level of one total in an exact comparison. Time, cost and tokens each get a third of the level.
const LEVEL_PER_TOTAL: f64 = SAME_REPLIES_P / 3.0;
/// The usual standard deviation of a total, as a share of its mean.
const TOTAL_SPREAD: f64 = 0.2;
/// By default, a pass must rule out this rise in the share of failed requests.
const FAILURE_LIMIT: f64 = 0.1;
/// By default, a pass must rule out this relative rise in any other total.
const RISE_LIMIT: f64 = 0.15;
/// Says that the values of a total leave out no part of its rise.
const NO_OMITTED_RISE: f64 = 0.0;

/// Returns the amount that a call adds to a count, such as its output tokens.
type CountOf = fn(&Call<'_>) -> u32;

/// The tolerances that the user has set, by metric. Later ones override earlier ones.
#[derive(Default)]
pub struct Tolerances(pub Vec<(String, f64)>);

impl Tolerances {
    pub(in crate::experiment::baseline) fn user_tolerance(&self, metric: &str) -> Option<f64> {
        let applies = |name: &str| match metric {
            TOKENS => name == COST,
            COMPLETED => name == COMPLETED || name == FAILED_REQUESTS,
            _ => name == metric,
        };
        self.0.iter().rfind(|(name, _)| applies(name)).map(|(_, tolerance)| *tolerance)
    }

    /// Returns the size up to which a change does not count.
    pub(super) fn of(&self, metric: &str) -> f64 {
        self.user_tolerance(metric).unwrap_or(DEFAULT_TOLERANCE)
    }

    /// Returns the rise that a pass must rule out.
    pub(super) fn limit(&self, metric: &str) -> f64 {
        self.user_tolerance(metric).unwrap_or(if metric == COMPLETED { FAILURE_LIMIT } else { RISE_LIMIT })
    }
}

/// The largest rise of a total that its 90 % interval allows, as a share. The bound on failures has the metric
/// [`COMPLETED`].
#[derive(Clone, Copy, Debug)]
pub struct RiseBound {
    pub metric: &'static str,
    /// The measured rise.
    pub estimate: f64,
    /// The upper end of the interval.
    pub high: f64,
    /// The rise that a pass must rule out.
    pub limit: f64,
}

impl RiseBound {
    pub(super) fn new(metric: &'static str, shift: &Shift, tolerances: &Tolerances) -> RiseBound {
        let estimate = shift.difference();
        let limit = tolerances.limit(metric);
        RiseBound { metric, estimate, high: estimate + shift.half_width(), limit }
    }

    /// Returns true if a rise beyond the limit has not been ruled out.
    pub fn is_open(&self) -> bool {
        self.high > self.limit
    }
}

/// The findings and bounds of the totals.
pub(super) struct Totals<'s, 'a> {
    sample: &'s RequestSample<'a>,
    tolerances: &'s Tolerances,
    /// The mean time, cost and tokens of a request in the first recording.
    pub(super) whole: [f64; 3],
    pub(super) findings: Vec<StepFinding>,
    pub(super) bounds: Vec<RiseBound>,
}

impl<'s, 'a> Totals<'s, 'a> {
    /// Adds the totals to the test. `unexplained_seconds` are seconds per request that standard times do not show.
    pub(super) fn new(
        sample: &'s RequestSample<'a>,
        tolerances: &'s Tolerances,
        test: &mut PermutationTest,
        unexplained_seconds: f64,
    ) -> Totals<'s, 'a> {
        let mean_seconds = sample.mean(BEFORE, &|observed| observed.request.seconds());
        let mean_cost = sample.mean(BEFORE, &|observed| observed.sum(|usage| usage.cost));
        // The tokens of tools are those of embeddings. They are far cheaper, and would dilute the tokens of a model
        // without a price.
        let mean_tokens = sample.mean(BEFORE, &|observed| observed.model_tokens());

        let whole = [mean_seconds, mean_cost, mean_tokens];
        let mut totals = Totals { sample, tolerances, whole, findings: Vec::new(), bounds: Vec::new() };
        totals.add_time(test, unexplained_seconds);
        totals.add_cost(test, mean_tokens);
        totals.add_requested_counts(test);
        totals
    }

    /// Returns the mean seconds of a request in the first recording.
    fn seconds_before(&self) -> f64 {
        let [seconds, _cost, _tokens] = self.whole;
        seconds
    }

    /// Adds the cost of a request. If only some calls have a price, the tokens of the other calls are a second total.
    fn add_cost(&mut self, test: &mut PermutationTest, mean_tokens: f64) {
        let sample = self.sample;
        self.test_and_add(test, COST, &|observed| sample.total(observed, COST));

        if sample.billing.has_prices && !sample.billing.unpriced.is_empty() {
            // The priced tokens are added to both recordings as a constant. The change thus becomes a share of all
            // tokens, and a small call cannot look large.
            let unpriced_tokens = sample.mean(BEFORE, &|observed| observed.sum(|usage| usage.unpriced));
            let priced_tokens = (mean_tokens - unpriced_tokens).max(0.0);
            self.test_and_add(test, TOKENS, &|observed| priced_tokens + observed.sum(|usage| usage.unpriced));
        }
    }

    /// Adds the counts of calls and tokens for which the user has set a tolerance.
    fn add_requested_counts(&mut self, test: &mut PermutationTest) {
        let counts: [(&str, CountOf); 3] = [
            ("llm_calls", |call| call.recorded.is_reply().into()),
            ("input_tokens", |call| if call.recorded.tool { 0 } else { call.input.tokens.round() as u32 }),
            ("output_tokens", |call| call.output.tokens.round() as u32),
        ];
        for (metric, count) in counts {
            if self.tolerances.user_tolerance(metric).is_some() {
                self.test_and_add(test, metric, &|observed| {
                    observed.calls.iter().map(|call| f64::from(count(call))).sum()
                });
            }
        }
    }

    /// Tests the total that `value` gives for each request, and adds its finding and its bound.
    fn test_and_add(&mut self, test: &mut PermutationTest, metric: &'static str, value: &dyn Fn(&Observed<'_>) -> f64) {
        let values = self.sample.values(&|request| Some(value(request)));
        let evidence = test.add_logarithm(&values, ANY_CHANGE);
        self.add(metric, &values, evidence, NO_OMITTED_RISE);
    }

    /// Adds the time of a request. In the test, each tool call is replaced by the tool's mean time, because the speed
    /// of tools is tested separately. The bound uses the recorded times of tools.
    fn add_time(&mut self, test: &mut PermutationTest, unexplained_seconds: f64) {
        let sample = self.sample;
        if sample.is_exact() {
            let values = sample.values(&|observed| Some(observed.request.seconds()));
            let evidence = test.add(&values, ANY_CHANGE);
            self.add(TIME, &values, evidence, NO_OMITTED_RISE);
            return;
        }

        // A change that the day-to-day variation of the idle time could cause is no evidence.
        let mean_seconds = self.seconds_before().max(MIN_SECONDS);
        let idle_seconds = sample.mean(BEFORE, &|observed| observed.idle_seconds());
        let least_change = self.tolerances.of(TIME).max(DAY_TO_DAY * idle_seconds / mean_seconds);

        // Both estimates of the time must show the change.
        let [fixed_gaps, stretched_gaps] = nominal_times(sample);
        let evidence =
            test.add_logarithm(&fixed_gaps, least_change).and(test.add_logarithm(&stretched_gaps, least_change));

        let standard = sample.values(&|observed| Some(sample.total(observed, TIME)));
        self.add(TIME, &standard, evidence, unexplained_seconds / mean_seconds);
    }

    /// Tests the time between steps, which is measured in two ways: as the idle time, and as the gaps on the longest
    /// path. Both must have changed, because a slower call alone can change one of them. Such a call covers more of a
    /// pause that runs beside it, and makes other calls wait longer for a slot.
    pub(super) fn gaps(&self, test: &mut PermutationTest) -> Option<StepFinding> {
        let idle = self.sample.values(&|observed| Some(observed.idle_seconds()));
        let on_path = self.sample.values(&|observed| {
            let schedule = &observed.schedule;
            let calls = &observed.calls;
            let with_gaps = schedule.seconds(&|call| schedule.steps[call].gap + calls[call].nominal);
            let without_gaps = schedule.seconds(&|call| calls[call].nominal);
            Some(with_gaps - without_gaps + schedule.tail)
        });

        let evidence = test.add_logarithm(&idle, DAY_TO_DAY).and(test.add_logarithm(&on_path, DAY_TO_DAY));
        let [before, now] = self.sample.means(&idle)?;
        let evidence = evidence.provided(evidence.agrees_with(now - before));
        Some(StepFinding { seconds: now - before, ..StepFinding::new(None, StepMetric::Gaps, [before, now], evidence) })
    }

    /// Adds the finding and the bound of a total. `omitted_rise` is a rise that `values` leave out, as a share.
    fn add(&mut self, metric: &'static str, values: &Values, evidence: Evidence, omitted_rise: f64) {
        let mean_before = mean(values[BEFORE].iter().flatten().copied()).unwrap_or(0.0);
        let shares = as_shares_of(values, mean_before);
        let Some(mut shift) = Shift::of(&shares, self.sample.pairing, TOTAL_SPREAD) else { return };
        shift.means[NOW] += omitted_rise;
        self.bounds.push(RiseBound::new(metric, &shift, self.tolerances));

        let share = shift.difference();
        let certainty = self.certainty_without_test(metric, &shift);
        let evidence = evidence.provided(evidence.agrees_with(share));
        let means = shift.means.map(|relative_mean| relative_mean * mean_before);
        let mut finding =
            StepFinding { share, certainty, ..StepFinding::new(None, StepMetric::Total(metric), means, evidence) };
        match metric {
            TIME => finding.seconds = share * self.seconds_before(),
            COST if self.sample.billing.has_prices => finding.cost = share * mean_before,
            COST | TOKENS => finding.tokens = share * mean_before,
            _ => {}
        }
        self.findings.push(finding);
    }

    /// Judges a relative `shift` without the permutation test. Only recordings with the same replies allow that.
    fn certainty_without_test(&self, metric: &str, shift: &Shift) -> Certainty {
        let excess = shift.difference().abs() - self.tolerances.of(metric);
        if !self.sample.is_exact() || excess <= 0.0 {
            Certainty::None
        } else if shift.error == 0.0 || t_upper(excess / shift.error, shift.df) < LEVEL_PER_TOTAL {
            Certainty::Clear
        } else {
            Certainty::Suspected
        }
    }
}

/// Returns two estimates of each request's seconds if its calls took their nominal times. In the first estimate, the
/// gaps between calls stay as recorded. In the second, the gaps stretch with the calls that ran meanwhile.
fn nominal_times(sample: &RequestSample<'_>) -> [Values; 2] {
    let mut fixed_gaps = Values::default();
    let mut stretched_gaps = Values::default();
    for side in [BEFORE, NOW] {
        for observed in sample.side(side) {
            let [fixed, stretched] = observed.seconds_with(|call| call.nominal);
            fixed_gaps[side].push(Some(fixed));
            stretched_gaps[side].push(Some(stretched));
        }
    }
    [fixed_gaps, stretched_gaps]
}

/// Divides all values by `reference`. All results are `None` unless `reference` is positive.
fn as_shares_of(values: &Values, reference: f64) -> Values {
    let share = |value: &Option<f64>| if reference > 0.0 { value.map(|value| value / reference) } else { None };
    values.each_ref().map(|side| side.iter().map(share).collect())
}
