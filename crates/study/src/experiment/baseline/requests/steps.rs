//! Compares each step (a role or a tool) between two recordings: its number of calls, its errors, its overlap with
//! other steps, and the standard time and the cost of a call. A change in time or cost is then traced to the tokens,
//! the model or the prompt cache.
//!
//! A call's standard time depends only on its model and the length of its reply, not on the provider's speed that day.
//! Its nominal time is the same, except that a tool gets its mean time. Its exposure is the share of its time that
//! counts towards the request: 1 for a call that ran alone, and 1/3 for a call beside two others.

use std::collections::BTreeMap;

use super::failures::flag;
use super::finding::{ANY_CHANGE, Certainty, MIN_SECONDS, StepFinding, StepMetric};
use super::observed::{Call, Part};
use super::permutation::{Evidence, PermutationTest};
use super::sample::RequestSample;
use super::shift::{BEFORE, NOW, Pairing, Values};
use super::speeds::DAY_TO_DAY;
use crate::engine::math;
use crate::scaling::stats::mean;
use crate::trace::ServiceTier;

/// At least this many requests must show a new step, or a step's new model, before the change can count as certain.
const MIN_REQUESTS: usize = 5;
/// If no reply was cut off before, this many cut-off replies are suspicious without a test.
const LEAST_CUT_OFFS: usize = 3;
/// Fewer cut-off replies are suspicious too if they affect more than this share of the requests.
const SUSPICIOUS_CUT_OFF_SHARE: f64 = 0.2;
/// A step is rare if it occurs in less than this share of the requests.
const RARE_SHARE: f64 = 0.2;
/// A smaller relative change in exposure is no evidence, because the order in which parallel calls end can cause it.
const MIN_EXPOSURE_CHANGE: f64 = 0.1;
/// A smaller change in a share of calls or tokens explains nothing.
const LEAST_SHARE: f64 = 0.02;
/// A call with a larger exposure counts as having run alone.
const SEQUENTIAL_EXPOSURE: f64 = 0.99;
/// The price is not the cause of a change if it accounts for less than this share of the change.
const LEAST_PRICE_SHARE: f64 = 0.25;
/// Smaller metrics count as this value in a ratio, which keeps its logarithm finite.
const MIN_FIGURE: f64 = 1e-12;
/// Prices are stated for this many tokens.
const MILLION_TOKENS: f64 = 1e6;

/// Tells whether a detail of billing, such as audio tokens, applies to a call.
type HasDetail = fn(&Call<'_>) -> bool;

/// Adds the metrics of all steps to the test, and returns their findings.
pub(super) fn step_findings(sample: &RequestSample<'_>, test: &mut PermutationTest) -> Vec<StepFinding> {
    let steps = group_calls_by_step(sample);

    // An application with rare routes is expected to show some of them in one recording only.
    let rare_limit = (RARE_SHARE * sample.compared[BEFORE].len() as f64) as usize;
    let has_rare_steps = steps.iter().any(|step| (1..rare_limit).contains(&step.requests[BEFORE]));

    let mut findings = Vec::new();
    for step in &steps {
        findings.extend(step.compare_call_counts(test, has_rare_steps));
        let is_in_both_recordings = step.requests.iter().all(|&requests| requests > 0);
        if is_in_both_recordings {
            findings.extend(step.compare_errors(test));
            findings.extend(step.compare_overlap(test));
            findings.extend(step.compare_cut_offs(test));
            findings.extend(step.compare_single_calls(test));
        }
    }
    findings
}

/// Collects the calls of each step from the compared requests.
fn group_calls_by_step<'s, 'a>(sample: &'s RequestSample<'a>) -> Vec<ComparedStep<'s, 'a>> {
    let mut steps: Vec<ComparedStep<'_, '_>> = (0..sample.names.len())
        .map(|step| ComparedStep { sample, step, calls: Default::default(), requests: [0; 2] })
        .collect();
    for side in [BEFORE, NOW] {
        let mut last_request = vec![None; steps.len()];
        for request in sample.side(side) {
            for call in &request.calls {
                steps[call.step].calls[side].push(call);
                if last_request[call.step] != Some(request.index) {
                    last_request[call.step] = Some(request.index);
                    steps[call.step].requests[side] += 1;
                }
            }
        }
    }
    steps
}

/// A metric of a single call that has been added to the test.
struct TestedMetric {
    /// Names the cause of the change. The effects on time and cost are not filled in yet.
    finding: StepFinding,
    /// The metric's mean before and now.
    means: [f64; 2],
}

/// The metrics of one step. Each pair of values is `[before, now]`.
struct ComparedStep<'s, 'a> {
    sample: &'s RequestSample<'a>,
    step: usize,
    /// The calls of this step in the compared requests.
    calls: [Vec<&'s Call<'a>>; 2],
    /// The number of compared requests that have this step.
    requests: [usize; 2],
}

impl<'a> ComparedStep<'_, 'a> {
    fn finding(&self, metric: StepMetric, values: [f64; 2], evidence: Evidence) -> StepFinding {
        StepFinding::new(Some(&self.sample.names[self.step]), metric, values, evidence)
    }

    /// Returns, for each request, the mean of `value` over this step's successful calls.
    fn values(&self, value: &dyn Fn(&Call<'a>) -> f64) -> Values {
        self.sample.per_call(self.step, &|call| Some(value(call)))
    }

    fn means(&self, value: &dyn Fn(&Call<'a>) -> f64) -> [f64; 2] {
        self.sample.means(&self.values(value)).unwrap_or_default()
    }

    /// Returns the sum of a metric over the calls of a side, per request.
    fn per_request(&self, side: usize, value: &dyn Fn(&Call<'a>) -> f64) -> f64 {
        self.calls[side].iter().map(|call| value(call)).sum::<f64>() / self.sample.compared[side].len() as f64
    }

    /// Compares the number of calls per request, which also finds a step that only one recording has.
    fn compare_call_counts(&self, test: &mut PermutationTest, has_rare_steps: bool) -> Option<StepFinding> {
        let sample = self.sample;
        let step = self.step;
        let examples = self.calls.iter().find(|calls| !calls.is_empty())?;
        let values = sample.values(&|request| Some(request.calls_of(step).count() as f64));
        let [before, now] = sample.means(&values)?;

        let is_in_both_recordings = sample.all.iter().all(|side| side.iter().any(|request| request.has(step)));
        let (metric, certainty) = if is_in_both_recordings {
            (StepMetric::Calls, Certainty::None)
        } else {
            (StepMetric::Presence, self.certainty_of_presence(now, has_rare_steps))
        };

        let added_calls = now - before;
        let mean_per_call = |read: fn(&Call<'a>) -> f64| mean(examples.iter().map(|call| read(call))).unwrap_or(0.0);
        Some(StepFinding {
            seconds: self.limit_to_added_delay(added_calls * mean_per_call(|call| call.share_s)),
            cost: added_calls * mean_per_call(Call::cost),
            tokens: added_calls * mean_per_call(Call::unpriced_tokens),
            certainty,
            ..self.finding(metric, [before, now], test.add(&values, ANY_CHANGE))
        })
    }

    /// Corrects an estimate of the `seconds` that added or removed calls change a request by. A call that runs beside
    /// others may delay nothing, so the result lies between zero and the estimate.
    fn limit_to_added_delay(&self, seconds: f64) -> f64 {
        if !self.ever_runs_in_parallel() {
            return seconds;
        }
        let added_delay = self.seconds_saved_without_step(NOW) - self.seconds_saved_without_step(BEFORE);
        let lowest = seconds.min(0.0);
        let highest = seconds.max(0.0);
        added_delay.max(lowest).min(highest)
    }

    /// Judges whether a step that only one recording has was really added or removed, rather than missed by chance.
    fn certainty_of_presence(&self, calls_per_request_now: f64, has_rare_steps: bool) -> Certainty {
        if self.sample.pairing == Pairing::None {
            return Certainty::None;
        }

        let requests_with_step = self.requests[BEFORE] + self.requests[NOW];
        let is_in_every_request = requests_with_step == self.sample.compared[BEFORE].len();
        let is_unexpected_addition = calls_per_request_now > 0.0 && !has_rare_steps;
        if requests_with_step >= MIN_REQUESTS && (is_in_every_request || is_unexpected_addition) {
            Certainty::Clear
        } else {
            Certainty::Suspected
        }
    }

    fn ever_runs_in_parallel(&self) -> bool {
        self.calls.iter().flatten().any(|call| call.exposure.stretched_gaps < 1.0)
    }

    /// Returns the nominal seconds that a request of one side would save without this step.
    fn seconds_saved_without_step(&self, side: usize) -> f64 {
        self.sample.mean(side, &|request| {
            if !request.has(self.step) {
                return 0.0;
            }
            let calls = &request.calls;
            let with_step = request.schedule.seconds(&|index| calls[index].nominal);
            let without_step = request
                .schedule
                .seconds(&|index| if calls[index].step == self.step { 0.0 } else { calls[index].nominal });
            with_step - without_step
        })
    }

    /// Compares the share of completed requests in which the step had an error.
    fn compare_errors(&self, test: &mut PermutationTest) -> Option<StepFinding> {
        if !self.calls.iter().flatten().any(|call| call.recorded.failed) {
            return None;
        }

        let values =
            self.sample.values(&|request| Some(flag(request.calls_of(self.step).any(|call| call.recorded.failed))));
        let [before, now] = self.sample.means(&values)?;
        Some(StepFinding {
            share: now - before,
            ..self.finding(StepMetric::Errors, [before, now], test.add(&values, ANY_CHANGE))
        })
    }

    /// Looks for a rise in the share of requests with a reply that was cut off at the token limit.
    fn compare_cut_offs(&self, test: &mut PermutationTest) -> Option<StepFinding> {
        let counts = self.calls.each_ref().map(|calls| calls.iter().filter(|call| call.recorded.cut_off).count());
        if counts == [0, 0] {
            return None;
        }

        let values =
            self.sample.values(&|request| Some(flag(request.calls_of(self.step).any(|call| call.recorded.cut_off))));
        let [before, now] = self.sample.means(&values)?;
        let finding = self.finding(StepMetric::CutOff, [before, now], test.add(&values, ANY_CHANGE));
        let is_new = counts[BEFORE] == 0 && (counts[NOW] >= LEAST_CUT_OFFS || now > SUSPICIOUS_CUT_OFF_SHARE);
        let certainty = if is_new { Certainty::Suspected } else { Certainty::None };
        (now > before).then_some(StepFinding { share: now - before, certainty, ..finding })
    }

    /// Compares the seconds that the step saves by running in parallel with others.
    fn compare_overlap(&self, test: &mut PermutationTest) -> Option<StepFinding> {
        if !self.ever_runs_in_parallel() {
            return None;
        }
        // `Call::exposure` has two estimates, and both must show the change.
        let with_fixed_gaps = self.values(&|call| call.exposure.fixed_gaps);
        let with_stretched_gaps = self.values(&|call| call.exposure.stretched_gaps);
        let evidence = test
            .add_logarithm(&with_fixed_gaps, MIN_EXPOSURE_CHANGE)
            .and(test.add_logarithm(&with_stretched_gaps, MIN_EXPOSURE_CHANGE));

        let call_seconds = self.per_request(BEFORE, &|call| call.recorded.seconds());
        let [before, now] = self.sample.means(&with_stretched_gaps)?.map(|exposure| call_seconds * (1.0 - exposure));
        let is_sequential = self.calls[NOW].iter().all(|call| call.exposure.stretched_gaps > SEQUENTIAL_EXPOSURE);
        let reported_now = if is_sequential { 0.0 } else { now };
        let finding = self.finding(StepMetric::Overlap, [before, reported_now], evidence);
        Some(StepFinding { seconds: before - now, ..finding })
    }

    /// Tests the standard time of a call, and the cost of its input and of its output. Returns a finding for each
    /// cause.
    fn compare_single_calls(&self, test: &mut PermutationTest) -> Vec<StepFinding> {
        let model_change = self.find_model_change();
        let mut findings = Vec::new();
        findings.extend(self.compare_standard_time(test, model_change.as_ref()));
        findings.extend(self.compare_cost(test, model_change.as_ref()));
        findings.extend(self.compare_unpriced_cache(test));
        findings.extend(model_change);
        merge_by_metric(findings)
    }

    /// Compares the standard time of a role's calls.
    fn compare_standard_time(
        &self,
        test: &mut PermutationTest,
        model_change: Option<&StepFinding>,
    ) -> Option<StepFinding> {
        if self.sample.names[self.step].is_tool {
            return None;
        }

        let mut min_change = 0.0;
        if let Some(model_change) = model_change {
            // The speeds of different models are compared only when enough requests show them.
            if self.requests.iter().any(|requests| *requests < MIN_REQUESTS) {
                return None;
            }
            // The standard time of a model that only one recording has includes its provider's day-to-day variation.
            let [share_before, share_now] = model_change.values;
            if share_before == 0.0 {
                min_change = DAY_TO_DAY * share_now;
            }
        }

        let TestedMetric { finding, means: [before, now] } =
            self.test_metric(test, model_change, Part::Output, min_change, &|call| call.standard)?;
        let seconds = self.sample.effect_of(self.step, &|_| now / before.max(MIN_SECONDS));
        Some(StepFinding { seconds, ..finding })
    }

    /// Compares the cost of a call's input and of its output. Tokens without a price are compared by their number.
    fn compare_cost(&self, test: &mut PermutationTest, model_change: Option<&StepFinding>) -> Vec<StepFinding> {
        let calls_per_request = self.per_request(NOW, &|call| flag(!call.recorded.failed));
        let mut findings = Vec::new();
        for part in Part::BOTH {
            let priced = self.test_metric(test, model_change, part, ANY_CHANGE, &|call| call.usage(part).cost);
            if let Some(TestedMetric { finding, means: [before, now] }) = priced {
                findings.push(StepFinding { cost: calls_per_request * (now - before), ..finding });
            }
            let unpriced = self.test_metric(test, model_change, part, ANY_CHANGE, &|call| call.usage(part).unpriced);
            if let Some(TestedMetric { finding, means: [before, now] }) = unpriced {
                findings.push(StepFinding { tokens: calls_per_request * (now - before), ..finding });
            }
        }
        findings
    }

    /// Compares the cached share of the input if the input has no price, because a lost cache then shows in no cost.
    fn compare_unpriced_cache(&self, test: &mut PermutationTest) -> Option<StepFinding> {
        let unpriced_tokens = self.per_request(NOW, &|call| call.input.unpriced);
        if unpriced_tokens <= 0.0 || unpriced_tokens.is_nan() {
            return None;
        }

        let values = self.values(&cached_share);
        let [before, now] = self.sample.means(&values).unwrap_or_default();
        let finding = self.finding(StepMetric::Cache, [before, now], test.add(&values, DAY_TO_DAY));
        Some(StepFinding { tokens: unpriced_tokens * (before - now), ..finding })
    }

    /// Adds a metric of a call to the test, unless the metric is always zero. `part` says whether the metric depends on
    /// the input or the output. `min_change` is the smallest relative change that counts as evidence.
    fn test_metric(
        &self,
        test: &mut PermutationTest,
        model_change: Option<&StepFinding>,
        part: Part,
        min_change: f64,
        value: &dyn Fn(&Call<'a>) -> f64,
    ) -> Option<TestedMetric> {
        if !self.calls.iter().flatten().any(|call| value(call) > 0.0) {
            return None;
        }

        let values = self.values(value);
        let means = self.sample.means(&values)?;
        let evidence = test.add_logarithm(&values, min_change);
        let evidence = evidence.provided(evidence.agrees_with(means[NOW] - means[BEFORE]));
        let finding = StepFinding { evidence, ..self.cause(part, means, model_change) };
        Some(TestedMetric { finding, means })
    }

    /// Attributes a change of `means` to the model, the number of tokens, the prompt cache or the price. `part` says
    /// whether the means depend on the input or the output of a call.
    fn cause(&self, part: Part, means: [f64; 2], model_change: Option<&StepFinding>) -> StepFinding {
        let tokens = self.means(&|call| call.usage(part).tokens);
        // The tokens are the cause if they changed at least as much as the metric per token did.
        let growth_per_token = log_growth(means) - log_growth(tokens);
        let is_by_tokens = log_growth(tokens).abs() >= growth_per_token.abs();
        if let Some(model_change) = model_change
            && (model_change.certainty == Certainty::Clear || !is_by_tokens)
        {
            return model_change.clone();
        }

        let prices = self.means(&|call| MILLION_TOKENS * call.usage(part).cost / call.usage(part).tokens.max(1.0));
        let price_explains_little = log_growth(prices).abs() < LEAST_PRICE_SHARE * log_growth(means).abs();
        if is_by_tokens || price_explains_little {
            let metric = if part == Part::Input { StepMetric::InputTokens } else { StepMetric::OutputTokens };
            return self.finding(metric, tokens, Evidence::NONE);
        }

        let [cached_before, cached_now] = self.means(&cached_share);
        if part == Part::Input && (cached_now - cached_before).abs() >= LEAST_SHARE {
            return self.finding(StepMetric::Cache, [cached_before, cached_now], Evidence::NONE);
        }
        self.finding(StepMetric::Price(self.billing_change()), self.means(&price_per_million), Evidence::NONE)
    }

    /// Names the detail of billing whose share of the calls has changed most.
    fn billing_change(&self) -> Option<&'static str> {
        let details: [(&str, HasDetail); 4] = [
            ("one-hour cache writes", |call| call.recorded.billing.cache_write_1h > 0),
            ("12-hour cache writes", |call| call.recorded.billing.cache_write_12h > 0),
            ("the service tier", |call| call.recorded.billing.tier != ServiceTier::Standard),
            ("audio", |call| call.recorded.billing.audio_input > 0 || call.recorded.billing.audio_output > 0),
        ];
        let changes = details.map(|(name, has)| {
            let [before, now] = self.means(&|call| flag(has(call)));
            (name, (now - before).abs())
        });
        changes
            .into_iter()
            .filter(|(_, change)| *change >= LEAST_SHARE)
            .max_by(|(_, a), (_, b)| a.total_cmp(b))
            .map(|(name, _)| name)
    }

    /// Returns a finding on the model that has gained the largest share of the calls, with its effects on time and cost
    /// left at zero. Returns `None` if that gain is negligible, or if a recording names no model.
    fn find_model_change(&self) -> Option<StepFinding> {
        let mut shares: BTreeMap<&str, [f64; 2]> = BTreeMap::new();
        for (side, calls) in self.calls.iter().enumerate() {
            let models: Vec<&str> = calls.iter().map(|call| call.model).filter(|model| !model.is_empty()).collect();
            if models.is_empty() {
                return None;
            }
            for model in &models {
                shares.entry(model).or_default()[side] += 1.0 / models.len() as f64;
            }
        }

        let gain = |[before, now]: &[f64; 2]| now - before;
        let (&old, _) = shares.iter().min_by(|(_, a), (_, b)| gain(a).total_cmp(&gain(b)))?;
        let (&new, &values) = shares.iter().max_by(|(_, a), (_, b)| gain(a).total_cmp(&gain(b)))?;

        // A role that picks its model by the input can seem to have changed its model if there are few requests.
        let min_requests = match self.sample.pairing {
            Pairing::None => MIN_REQUESTS,
            _ => MIN_REQUESTS.min(self.sample.compared[BEFORE].len()),
        };
        let has_common_model = shares.values().any(|&[before, now]| before > 0.0 && now > 0.0);
        let is_replaced = !has_common_model && self.requests.iter().all(|requests| *requests >= min_requests);

        // At equal prices, a replaced model is not a clear finding by itself. The permutation test must show an effect.
        let has_equal_prices = self.sample.billing.have_equal_rates(old, new);
        let certainty = if is_replaced && !has_equal_prices { Certainty::Clear } else { Certainty::None };

        let finding = self.finding(StepMetric::Model([old, new].map(str::to_owned)), values, Evidence::NONE);
        (gain(&values) >= LEAST_SHARE).then_some(StepFinding { certainty, ..finding })
    }
}

/// Merges findings on the same metric, adding up their effects.
fn merge_by_metric(findings: Vec<StepFinding>) -> Vec<StepFinding> {
    let mut merged: Vec<StepFinding> = Vec::new();
    for finding in findings {
        let Some(known) = merged.iter_mut().find(|known| known.metric == finding.metric) else {
            merged.push(finding);
            continue;
        };
        known.evidence = known.evidence.or(finding.evidence);
        known.seconds += finding.seconds;
        known.cost += finding.cost;
        known.tokens += finding.tokens;
    }
    merged
}

/// Returns the logarithm of the factor by which a metric has grown.
fn log_growth([before, now]: [f64; 2]) -> f64 {
    math::ln(now.max(MIN_FIGURE) / before.max(MIN_FIGURE))
}

fn price_per_million(call: &Call<'_>) -> f64 {
    MILLION_TOKENS * call.cost() / (call.input.tokens + call.output.tokens).max(1.0)
}

fn cached_share(call: &Call<'_>) -> f64 {
    call.input.cached / call.input.tokens.max(1.0)
}
