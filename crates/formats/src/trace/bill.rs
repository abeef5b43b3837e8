//! Cost of a recorded run: every call at the prices of its model.

use std::collections::{BTreeMap, BTreeSet};

use crate::problem::one_line;
use crate::team::prices::{ModelPrices, Prices};
use crate::trace::model::{Trace, TraceStep};
use crate::trace::usage::TokenUsage;

/// The index of the cost of input tokens in `Bill::parts`.
const INPUT_PART: usize = 0;
/// Bill of a recorded run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bill {
    /// The cost of each kind of token, in this order: input, cache write, cache read, output.
    pub parts: [f64; 4],
    /// Number of calls with tokens.
    pub calls: usize,
    /// How many of these calls have no known price. Their cost is missing from `parts`.
    pub unpriced: usize,
    /// The number of embeddings without a known price. Their cost is missing too.
    #[doc(hidden)]
    pub unpriced_embeddings: usize,
    /// The names of the models that lack prices. The empty name means that a call did not name its model.
    pub unknown: BTreeSet<String>,
}

impl Bill {
    /// Returns the bill of a run, including failed calls. `prices_of` looks up the prices of a model by its name.
    pub fn of(trace: &Trace, prices_of: &dyn Fn(&str) -> Option<Prices>) -> Bill {
        Bill::of_steps(trace, &mut trace.steps.iter(), &|model| prices_of(model).map(ModelPrices::from))
    }

    /// Returns the bill of `steps`, which belong to `trace`. The trace is needed for the names of their models.
    #[doc(hidden)]
    pub fn of_steps(
        trace: &Trace,
        steps: &mut dyn Iterator<Item = &TraceStep>,
        prices_of: &dyn Fn(&str) -> Option<ModelPrices>,
    ) -> Bill {
        let mut bill = Bill::default();
        let mut prices_by_model = BTreeMap::new();
        let look_up = |model: &str| if model.is_empty() { None } else { prices_of(model) };
        for step in steps {
            for (model, tokens) in step.embeddings() {
                let prices = prices_by_model.entry(model).or_insert_with(|| look_up(model));
                if let Some(cost) = prices.as_ref().and_then(|prices| TokenUsage::of_embedding(tokens).cost(prices)) {
                    bill.parts[INPUT_PART] += cost;
                } else if tokens > 0 {
                    bill.unpriced_embeddings += 1;
                    bill.unknown.insert(model.to_owned());
                }
            }

            let Some(tokens) = step.tokens() else { continue };
            let model = trace.model_of(step).unwrap_or("");
            let prices = prices_by_model.entry(model).or_insert_with(|| look_up(model));
            bill.charge(model, prices.as_ref(), tokens);
        }
        bill
    }

    /// Adds one call. A call without tokens is free, whatever its model.
    #[doc(hidden)]
    pub fn charge(&mut self, model: &str, model_prices: Option<&ModelPrices>, tokens: TokenUsage) {
        if tokens.input() + tokens.output == 0 {
            return;
        }

        self.calls += 1;
        // The prices of a call depend on more than its model, for example on the size of its prompt.
        let Some(call_prices) = model_prices.and_then(|prices| tokens.prices(prices)) else {
            self.unpriced += 1;
            self.unknown.insert(model.to_owned());
            return;
        };
        let costs_by_kind = call_prices.bill(tokens.billed());
        for (sum, (_, cost)) in self.parts.iter_mut().zip(costs_by_kind) {
            *sum += cost;
        }
    }

    /// Adds the calls of another bill.
    pub fn add(&mut self, other: &Bill) {
        for (sum, cost) in self.parts.iter_mut().zip(other.parts) {
            *sum += cost;
        }
        self.calls += other.calls;
        self.unpriced += other.unpriced;
        self.unpriced_embeddings += other.unpriced_embeddings;
        self.unknown.extend(other.unknown.iter().cloned());
    }

    /// Returns the cost of the calls that have a price.
    pub fn cost(&self) -> f64 {
        self.parts.iter().sum()
    }

    /// Returns the whole cost; `None` if a call or an embedding has no price, or no tokens are recorded.
    pub fn total(&self) -> Option<f64> {
        (self.calls > 0 && self.unknown.is_empty()).then(|| self.cost())
    }

    /// Returns true if there is a cost, but no call. Embeddings add to the cost without counting as calls.
    #[doc(hidden)]
    pub fn has_only_embeddings(&self) -> bool {
        self.calls == 0 && self.cost() > 0.0
    }

    /// Lists the models without a price, for messages.
    #[doc(hidden)]
    pub fn unknown_models(&self) -> String {
        let models = self.unknown.iter().map(|model| if model.is_empty() { "(unknown)" } else { model });
        models.map(one_line).collect::<Vec<_>>().join(", ")
    }
}
