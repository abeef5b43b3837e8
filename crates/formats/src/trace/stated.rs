//! The cost and the total tokens that a log states itself.
//!
//! They serve as a check: if the figures computed from the imported calls differ from the stated figures, the import
//! has missed something. A figure is called *stated* if the log gives it, and *read* if brooks computes it from the
//! tokens of the calls.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::team::model_name;
use crate::team::prices::ModelPrices;
use crate::trace::bill::Bill;
use crate::trace::model::{Extra, Trace, TraceStep, Usage};
use crate::trace::usage::TokenUsage;

/// Key of the stated cost, in a step or a header.
const COST: &str = "x.stated_cost";
/// Key of the stated total of tokens. A step has it only if its input and output add up to another number.
const TOKENS: &str = "x.stated_tokens";
/// The largest share of a stated figure by which the computed figure may differ.
const TOLERANCE: f64 = 0.05;
/// Logs round the cost of a call to as few as four decimals.
const ROUNDING: f64 = 0.000_05;
/// A stated cost of this size or more is not plausible, and is ignored.
const HIGHEST_COST: f64 = 1e9;

/// The note for [`StatedUsage::add_thinking`].
pub(super) const THINKING_NOTE: &str =
    "total tokens exceed input and output; the rest is assumed to be thinking, and billed as output";

/// What a log states about one call or one request. A figure of zero is treated like a missing figure.
#[derive(Clone, Copy)]
pub(super) struct StatedUsage {
    pub(super) cost: Option<f64>,
    pub(super) total: Option<u32>,
    pub(super) reasoning: Option<u32>,
}

impl StatedUsage {
    /// Adds hidden thinking tokens to the output of a call, and returns true if there are any.
    ///
    /// Some providers count thinking only in the total: with input 100, output 20 and total 150, the output becomes 50.
    pub(super) fn add_thinking(self, usage: &mut Usage, model: &str) -> bool {
        let (Some(total), Some(input), Some(output)) = (self.total, usage.input, usage.output) else {
            return false;
        };
        let has_uncounted_tokens = total > input.saturating_add(output);
        let reports_reasoning = self.reasoning.unwrap_or(0) > 0;
        if !has_uncounted_tokens || reports_reasoning || !omits_thinking_from_output(model) {
            return false;
        }
        usage.output = Some(total - input);
        true
    }

    /// Stores the stated cost and reasoning in a call, and the total if it differs from the sum of the call's tokens.
    pub(super) fn store_in_call(mut self, call: &mut TraceStep) {
        call.set_reasoning_tokens(self.reasoning.unwrap_or(0));
        let read = call.tokens().unwrap_or_default();
        self.total = self.total.filter(|&total| !adds_up(read, total.into()));
        if self.cost.is_some() || self.total.is_some() {
            self.store(&mut call.more_mut().extra);
        }
    }

    /// Stores the stated figures under their keys. A figure that is zero or implausible is left out.
    pub(super) fn store(self, extra: &mut Extra) {
        if let Some(cost) = self.cost.filter(|&cost| is_plausible_cost(cost)) {
            extra.set(COST, cost);
        }
        if let Some(total) = self.total.filter(|&total| total > 0) {
            extra.set(TOKENS, total);
        }
    }
}

/// Returns true if a model's provider leaves thinking out of the output. For other models, the excess of a total over
/// input and output could also be cached input.
fn omits_thinking_from_output(model: &str) -> bool {
    let name = model_name::normalised(model).replace('.', "-");
    let cannot_think = name.starts_with("gemini-1") || name.starts_with("gemini-2-0");
    (name.starts_with("gemini") || name.starts_with("grok")) && !cannot_think
}

/// Returns true if `total` is the sum of input and output, with or without the cached tokens.
fn adds_up(tokens: TokenUsage, total: u64) -> bool {
    total == tokens.input() + tokens.output || total == tokens.fresh_input + tokens.output
}

fn is_plausible_cost(cost: f64) -> bool {
    cost > 0.0 && cost < HIGHEST_COST
}

pub(super) fn stated_cost(extra: &Extra) -> Option<f64> {
    extra.get(COST).and_then(Value::as_f64).filter(|&cost| is_plausible_cost(cost))
}

/// Returns the stated total, or else the sum of the tokens that were read.
fn stated_total(extra: &Extra, read: TokenUsage) -> u64 {
    match extra.get(TOKENS).and_then(Value::as_u64) {
        Some(total) if !adds_up(read, total) => total.min(u32::MAX.into()),
        _ => read.input() + read.output,
    }
}

/// A figure as the log states it, and as it was read.
#[derive(Clone, Copy, Debug, Default)]
pub struct StatedAndRead {
    pub stated: f64,
    pub read: f64,
}

impl StatedAndRead {
    /// Returns true if the figures differ by more than both `rounding` and the relative `TOLERANCE`.
    fn differ(self, rounding: f64) -> bool {
        (self.read - self.stated).abs() > rounding.max(TOLERANCE * self.stated)
    }
}

/// The rest of a bill: the stated costs of the calls that cannot be priced, for lack of tokens or of a model's price.
#[derive(Clone, Copy, Debug, Default)]
pub struct StatedRest {
    pub amount: f64,
    /// The calls that the amount covers.
    pub calls: usize,
    /// Answered calls that have neither a price nor a stated cost.
    pub unknown: usize,
}

impl StatedRest {
    /// Sums the stated costs of the calls among `steps` that cannot be priced. `price` looks up the prices of a model.
    pub fn from_steps(
        trace: &Trace,
        steps: &mut dyn Iterator<Item = &TraceStep>,
        price: &dyn Fn(&str) -> Option<ModelPrices>,
    ) -> StatedRest {
        let mut rest = StatedRest::default();
        let mut prices = BTreeMap::new();

        for call in steps.filter(|step| step.is_call() || step.is_failed_attempt()) {
            let model = trace.model_of(call).unwrap_or_default();
            let model_prices = prices.entry(model).or_insert_with(|| price(model));
            let nonzero_tokens = call.tokens().filter(|tokens| tokens.input() + tokens.output > 0);
            if let (Some(tokens), Some(model_prices)) = (nonzero_tokens, model_prices.as_ref())
                && tokens.cost(model_prices).is_some()
            {
                continue;
            }

            // A call with usage was answered if it has tokens. A call without usage was answered unless it has an
            // error.
            let has_usage = call.tokens().is_some();
            let is_answered = if has_usage { nonzero_tokens.is_some() } else { call.more().error.is_none() };
            if let Some(amount) = stated_cost(&call.more().extra) {
                rest.amount += amount;
                rest.calls += 1;
            } else if is_answered && call.is_call() {
                rest.unknown += 1;
            }
        }
        rest
    }

    /// Returns the cost on a bill plus these stated costs, or `None` if a call has neither a price nor a stated cost.
    pub fn total_with(self, bill: Option<&Bill>) -> Option<f64> {
        // `Bill::total` is enough unless the log states costs, or the bill consists of embeddings only.
        let needs_own_sum = self.calls > 0 || bill.is_some_and(Bill::has_only_embeddings);
        if !needs_own_sum {
            return bill.and_then(Bill::total);
        }
        let has_unpriced_embeddings = bill.is_some_and(|bill| bill.unpriced_embeddings > 0);
        (self.unknown == 0 && !has_unpriced_embeddings).then(|| bill.map_or(0.0, Bill::cost) + self.amount)
    }

    pub fn add(&mut self, other: StatedRest) {
        self.amount += other.amount;
        self.calls += other.calls;
        self.unknown += other.unknown;
    }
}

/// A stated cost, with the model and the tokens of each call that it covers.
#[derive(Clone)]
struct StatedCost {
    amount: f64,
    calls: Vec<(String, TokenUsage)>,
}

impl StatedCost {
    /// Returns true if the cost covers a single call, and that call has no tokens.
    fn lacks_tokens(&self) -> bool {
        matches!(&self.calls[..], [(_, tokens)] if tokens.input() + tokens.output == 0)
    }
}

fn model_and_tokens(trace: &Trace, step: &TraceStep) -> (String, TokenUsage) {
    (trace.model_of(step).unwrap_or_default().to_owned(), step.tokens().unwrap_or_default())
}

/// The stated figures of some runs.
#[derive(Clone, Default)]
pub(super) struct StatedTotals {
    costs: Vec<StatedCost>,
    tokens: StatedAndRead,
}

impl StatedTotals {
    pub(super) fn add(&mut self, trace: &Trace) {
        self.add_costs(trace);

        let mut read = TokenUsage::default();
        let mut stated = 0;
        for step in &trace.steps {
            let tokens = step.tokens().unwrap_or_default();
            read += tokens;
            stated += stated_total(&step.more().extra, tokens);
        }
        // A total for the whole run replaces the totals of its steps.
        if trace.header.extra.get(TOKENS).is_some() {
            stated = stated_total(&trace.header.extra, read);
        }

        self.tokens.stated += stated as f64;
        self.tokens.read += (read.input() + read.output) as f64;
    }

    /// Adds the stated cost of the whole run if it has one, or else the stated cost of each step.
    fn add_costs(&mut self, trace: &Trace) {
        if let Some(amount) = stated_cost(&trace.header.extra) {
            let calls =
                trace.steps.iter().filter(|step| step.is_call()).map(|step| model_and_tokens(trace, step)).collect();
            self.costs.push(StatedCost { amount, calls });
            return;
        }

        for step in &trace.steps {
            if let Some(amount) = stated_cost(&step.more().extra) {
                self.costs.push(StatedCost { amount, calls: vec![model_and_tokens(trace, step)] });
            }
        }
    }

    /// Returns the stated cost of the calls without tokens, and their number. Returns `None` if there are no such
    /// calls.
    pub(super) fn without_tokens(&self) -> Option<(f64, usize)> {
        let costs = self.costs.iter().filter(|cost| cost.lacks_tokens());
        let calls = costs.clone().count();
        (calls > 0).then(|| (costs.map(|cost| cost.amount).sum(), calls))
    }

    /// Returns the stated and the computed total of tokens, if they differ.
    pub(super) fn token_mismatch(&self) -> Option<StatedAndRead> {
        Some(self.tokens).filter(|tokens| tokens.differ(0.0))
    }

    /// Returns the stated and the computed cost with the number of calls that they cover, if the costs differ. Calls
    /// without a price or without tokens are left out.
    pub(super) fn cost_mismatch(&self, price: &dyn Fn(&str) -> Option<ModelPrices>) -> Option<(StatedAndRead, usize)> {
        let mut prices = BTreeMap::new();
        let mut sums = StatedAndRead::default();
        let mut calls = 0;
        let mut rounding = 0.0;

        for stated in &self.costs {
            let call_costs = stated.calls.iter().map(|(model, tokens)| {
                let model_prices = prices.entry(model.as_str()).or_insert_with(|| price(model));
                tokens.cost(model_prices.as_ref()?)
            });
            // The sum is `None` if any of the calls has no price.
            let Some(read) = call_costs.sum::<Option<f64>>() else { continue };
            if stated.lacks_tokens() {
                continue;
            }
            sums.stated += stated.amount;
            sums.read += read;
            calls += stated.calls.len();
            rounding += ROUNDING;
        }
        sums.differ(rounding).then_some((sums, calls))
    }
}
