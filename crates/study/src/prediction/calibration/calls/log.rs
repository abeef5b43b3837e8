//! Collects the times, failures and tokens of the model calls in a recording.

use std::collections::BTreeMap;

use crate::scenario::PriceFile;
use crate::team::prices::ModelPrices;
use crate::trace::read::lacks_durations;
use crate::trace::summary::API_ERROR;
use crate::trace::{Bill, Operation, TokenUsage, Trace, TraceStep};

/// The model calls of any number of recorded runs. It does not matter which run or agent made a call.
#[derive(Default)]
#[doc(hidden)]
pub struct CallLog {
    /// The calls that name no model are under the empty name.
    pub(super) by_model: BTreeMap<String, Calls>,
    pub(super) tool_runs: usize,
}

/// The sums over some calls.
#[derive(Default)]
pub(super) struct Calls {
    /// The number of calls, including the failed ones.
    pub(super) count: usize,
    pub(super) failed: usize,
    /// The recorded durations. Calls without one are in neither list.
    pub(super) answered_seconds: Vec<f64>,
    pub(super) failed_seconds: Vec<f64>,
    pub(super) input: TokenTally,
    pub(super) output: TokenTally,
    pub(super) usage: TokenUsage,
    /// The prices at which further calls are billed.
    list_prices: Option<&'static ModelPrices>,
    /// The cost and the tokens of the calls that have a list price.
    pub(super) bill: Bill,
    pub(super) priced_usage: TokenUsage,
    /// The number of answered calls that have tokens, but no list price.
    pub(super) unpriced: usize,
}

/// The input tokens, or the output tokens, of some calls.
#[derive(Default)]
pub(super) struct TokenTally {
    /// The number of answered calls that state these tokens.
    pub(super) counted_calls: usize,
    /// The tokens of those calls.
    answered: u64,
    /// The tokens of failed calls, and of side calls.
    other: u64,
}

impl CallLog {
    /// Adds the calls of a run.
    pub fn add(&mut self, trace: &Trace) {
        let is_timed = !lacks_durations(trace);
        for step in &trace.steps {
            self.tool_runs += usize::from(step.operation == Operation::ExecuteTool);
            let is_unanswered = matches!(step.operation, Operation::Other(name) if trace.name(name) == API_ERROR);
            if !step.is_call() && !is_unanswered {
                continue;
            }

            let model = trace.model_of(step).unwrap_or_default();
            let calls = self.by_model.entry(model.to_owned()).or_insert_with(|| Calls::for_model(model));
            let has_failed = is_unanswered || step.more().error.is_some();
            calls.add_tokens(step, has_failed);
            if !step.is_side_call() {
                // A refusal may take no time at all, and may be the only call of its run.
                let has_duration = !step.is_untimed() && (is_timed || has_failed);
                calls.add_call(has_duration.then(|| step.latency_s()), has_failed);
            }
        }
    }

    /// Returns the number of calls, including the failed ones.
    pub fn calls(&self) -> usize {
        self.by_model.values().map(|calls| calls.count).sum()
    }
}

impl Calls {
    fn for_model(model: &str) -> Calls {
        Calls { list_prices: PriceFile::built_in().find(model).map(|found| found.prices), ..Calls::default() }
    }

    fn add_call(&mut self, seconds: Option<f64>, has_failed: bool) {
        self.count += 1;
        if has_failed {
            self.failed += 1;
            self.failed_seconds.extend(seconds);
        } else {
            self.answered_seconds.extend(seconds);
        }
    }

    fn add_tokens(&mut self, call: &TraceStep, has_failed: bool) {
        let Some(usage) = call.tokens() else { return };
        let is_answer = !has_failed && !call.is_side_call();
        self.input.count(call.usage.input, is_answer);
        self.output.count(call.usage.output, is_answer);
        self.usage += usage;

        if self.list_prices.and_then(|prices| usage.prices(prices)).is_some() {
            self.bill.charge("", self.list_prices, usage);
            self.priced_usage += usage;
        } else if is_answer && usage.input() + usage.output > 0 {
            self.unpriced += 1;
        }
    }

    pub(super) fn add(&mut self, other: &Calls) {
        self.count += other.count;
        self.failed += other.failed;
        self.answered_seconds.extend(&other.answered_seconds);
        self.failed_seconds.extend(&other.failed_seconds);
        self.input.add(&other.input);
        self.output.add(&other.output);
        self.usage += other.usage;
        self.bill.add(&other.bill);
        self.priced_usage += other.priced_usage;
        self.unpriced += other.unpriced;
    }

    /// Returns the number of calls with a recorded duration.
    pub(super) fn timed(&self) -> usize {
        self.answered_seconds.len() + self.failed_seconds.len()
    }

    /// Returns the mean of `tally` over all calls, or `None` if no answered call states these tokens. An answered call
    /// without a count is taken to be like the other answered calls, and a failed one to have used no tokens.
    pub(super) fn mean_tokens(&self, tally: &TokenTally) -> Option<f64> {
        if tally.counted_calls == 0 {
            return None;
        }
        let per_answer = tally.answered as f64 / tally.counted_calls as f64;
        let total = per_answer * (self.count - self.failed) as f64 + tally.other as f64;
        Some(total / self.count as f64)
    }
}

impl TokenTally {
    fn count(&mut self, tokens: Option<u32>, is_answer: bool) {
        let Some(tokens) = tokens else { return };
        if is_answer {
            self.counted_calls += 1;
            self.answered += u64::from(tokens);
        } else {
            self.other += u64::from(tokens);
        }
    }

    fn add(&mut self, other: &TokenTally) {
        self.counted_calls += other.counted_calls;
        self.answered += other.answered;
        self.other += other.other;
    }
}
