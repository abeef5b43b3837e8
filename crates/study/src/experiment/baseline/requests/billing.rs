//! Gives each call of two recordings its tokens and its cost, so that a gap in the data does not look like a saving.

use std::collections::{BTreeMap, BTreeSet};

use super::finding::StepName;
use super::observed::{Call, Part, Recordings, Usage, calls, calls_mut};
use crate::team::model_name;
use crate::team::prices::ModelPrices;
use crate::trace::TokenUsage;

/// Returns the prices of a model.
pub type PriceOf<'a> = &'a dyn Fn(&str) -> Option<ModelPrices>;

/// The cost of a role is unknown if more than this share of its replies lacks token counts, or lacks a price.
pub(super) const MOST_UNCOUNTED: f64 = 0.2;

/// What is known about the costs of two recordings.
#[derive(Default)]
pub(super) struct Billing<'a> {
    /// True if some call has a price.
    pub(super) has_prices: bool,
    /// The models whose calls are compared by their tokens.
    pub(super) unpriced: BTreeSet<&'a str>,
    /// The roles that have a price in only one recording. They are compared by their tokens.
    pub(super) priced_once: Vec<String>,
    /// The roles whose cost is unknown, with the share of their replies that lack token counts, before and now.
    pub(super) uncounted: Vec<(String, [f64; 2])>,
    prices: BTreeMap<&'a str, Option<ModelPrices>>,
}

impl<'a> Billing<'a> {
    /// Sets the model and the usage of each call. `steps` names the roles and tools that the calls refer to.
    pub(super) fn apply(all: &mut Recordings<'a>, steps: &[StepName], price_of: PriceOf<'_>) -> Billing<'a> {
        merge_aliases(all, price_of);
        let mut billing = Billing { uncounted: uncounted_roles(all, steps), ..Billing::default() };
        for call in calls_mut(all) {
            billing.charge(call, price_of);
        }

        // The gaps are filled last, with means that must already be in the role's unit: dollars or tokens.
        billing.drop_one_sided_prices(all, steps);
        for part in Part::BOTH {
            fill_in_missing_usage(all, steps.len(), part);
        }
        billing
    }

    /// Returns true if two models have the same prices for ordinary input and output.
    pub(super) fn have_equal_rates(&self, one: &str, other: &str) -> bool {
        let (Some(Some(one)), Some(Some(other))) = (self.prices.get(one), self.prices.get(other)) else { return false };
        let [one, other] = [one, other].map(|prices| prices.at(0, 0.0));
        (one.input, one.output) == (other.input, other.output)
    }

    /// Bills a call for its embeddings and, unless it is a tool, for its own tokens.
    fn charge(&mut self, call: &mut Call<'a>, price_of: PriceOf<'_>) {
        let step = call.recorded;
        self.prices.entry(call.model).or_insert_with(|| price_of(call.model));
        let embeddings =
            step.embeddings.iter().map(|(model, tokens)| (model.as_str(), TokenUsage::of_embedding(*tokens)));
        let reply = (!step.tool).then(|| (call.model, step.tokens()));

        for (model, usage) in embeddings.chain(reply) {
            let listed = self.prices.entry(model).or_insert_with(|| price_of(model));
            call.input.tokens += usage.input() as f64;
            call.output.tokens += usage.output as f64;
            if usage.input() + usage.output == 0 {
                continue;
            }

            if let Some(prices) = listed.as_ref().and_then(|listed| usage.prices(listed)) {
                let [fresh, written, cached, output] = prices.bill(usage.billed()).map(|(_, cost)| cost);
                call.input.cost += fresh + written + cached;
                call.output.cost += output;
                self.has_prices = true;
            } else {
                call.input.unpriced += usage.input() as f64;
                call.output.unpriced += usage.output as f64;
                self.unpriced.insert(model);
            }
        }
    }

    /// Counts a role in tokens if only one recording has its price.
    fn drop_one_sided_prices(&mut self, all: &mut Recordings<'a>, steps: &[StepName]) {
        let lacks_price = |call: &Call<'_>| !matches!(self.prices.get(call.model), Some(Some(_)));
        let shares = share_by_step(all, steps.len(), Call::is_reply_with_tokens, lacks_price);

        for (step, unpriced_shares) in shares.into_iter().enumerate() {
            let [Some(before), Some(now)] = unpriced_shares else { continue };
            if before.min(now) == 0.0 && before.max(now) > MOST_UNCOUNTED {
                self.priced_once.push(steps[step].name.clone());
                for call in calls_mut(all).filter(|call| call.step == step) {
                    call.input = call.input.without_price();
                    call.output = call.output.without_price();
                }
            }
        }
        if !self.priced_once.is_empty() {
            self.has_prices = calls(all).any(|call| call.cost() > 0.0);
        }
    }
}

/// Gives the calls of `gpt-4.1`, `openai/gpt-4.1` and `gpt-4.1-2025-04-14` the name that appears first, if the prices
/// are the same.
fn merge_aliases(all: &mut Recordings<'_>, price_of: PriceOf<'_>) {
    let mut first_names: BTreeMap<&str, &str> = BTreeMap::new();
    for call in calls_mut(all) {
        let model = call.model;
        if !first_names.contains_key(model) {
            let prices = price_of(model);
            let is_same_model = |other: &str| is_alias(other, model, prices.is_some()) && price_of(other) == prices;
            let first_name = first_names.values().copied().find(|other| is_same_model(other));
            first_names.insert(model, first_name.unwrap_or(model));
        }
        call.model = first_names[model];
    }
}

/// Without a price the provider must match too, because another provider may charge anything.
fn is_alias(other: &str, model: &str, has_price: bool) -> bool {
    if has_price { model_name::is_same(other, model) } else { model_name::undated(other) == model_name::undated(model) }
}

/// Gives a reply that lacks the count of a `part` the mean of its role in both recordings.
fn fill_in_missing_usage(all: &mut Recordings<'_>, step_count: usize, part: Part) {
    #[derive(Clone, Copy, Default)]
    struct Sums {
        replies: f64,
        usage: Usage,
    }

    let mut by_step = vec![Sums::default(); step_count];
    for call in calls(all).filter(|call| call.recorded.is_reply() && !call.lacks_count(part)) {
        by_step[call.step].replies += 1.0;
        by_step[call.step].usage.add(call.usage(part));
    }
    for call in calls_mut(all).filter(|call| call.lacks_count(part)) {
        let Sums { replies, usage } = by_step[call.step];
        *call.usage_mut(part) = usage.divided_by(replies.max(1.0));
    }
}

/// Lists the roles whose cost is unknown, because too many of their replies lack token counts.
fn uncounted_roles(all: &Recordings<'_>, steps: &[StepName]) -> Vec<(String, [f64; 2])> {
    let lacks_count = |call: &Call<'_>| call.lacks_count(Part::Input) || call.lacks_count(Part::Output);
    let shares = share_by_step(all, steps.len(), |call| call.recorded.is_reply(), lacks_count);

    let mut roles = Vec::new();
    for (step, [before, now]) in steps.iter().zip(shares) {
        // A role that only one recording has gets the same share on both sides.
        let shares = [before.or(now), now.or(before)].map(Option::unwrap_or_default);
        if shares.iter().any(|share| *share > MOST_UNCOUNTED) {
            roles.push((step.name.clone(), shares));
        }
    }
    roles
}

/// Returns the share of each step's selected calls that have a property, before and now. It is `None` without such calls.
fn share_by_step<'a>(
    all: &Recordings<'a>,
    step_count: usize,
    is_selected: fn(&Call<'a>) -> bool,
    has_property: impl Fn(&Call<'a>) -> bool,
) -> Vec<[Option<f64>; 2]> {
    let mut flags = vec![[Vec::new(), Vec::new()]; step_count];
    for (side, requests) in all.iter().enumerate() {
        for call in requests.iter().flat_map(|request| &request.calls).filter(|call| is_selected(call)) {
            flags[call.step][side].push(has_property(call));
        }
    }
    flags.iter().map(|sides| sides.each_ref().map(|flags| true_share(flags))).collect()
}

fn true_share(flags: &[bool]) -> Option<f64> {
    (!flags.is_empty()).then(|| flags.iter().filter(|flag| **flag).count() as f64 / flags.len() as f64)
}
