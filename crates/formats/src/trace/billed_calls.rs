//! The calls of recorded runs, grouped by the properties that decide their prices.

use std::collections::BTreeMap;

use crate::team::prices::ModelPrices;
use crate::trace::activity::AgentActivity;
use crate::trace::ledger::{Removal, RemovedRows};
use crate::trace::model::{Trace, TraceStep};
use crate::trace::stated::{StatedAndRead, StatedTotals};
use crate::trace::usage::{ServiceTier, TokenUsage};

/// Counts the recorded calls of each model. A price table uses the counts to report calls that it prices inexactly or
/// not at all.
#[derive(Clone, Default)]
pub struct BilledCalls {
    /// The use of each model, by the model's name. The name is empty for an unknown model.
    pub models: BTreeMap<String, ModelUse>,
    /// Tokens of embeddings, by model.
    pub embeddings: BTreeMap<String, u64>,
    /// The number of answered calls that lack their count of input or output tokens.
    pub uncounted: usize,
    /// True if rows were left out that may be calls, because they are damaged or unfinished.
    has_lost_rows: bool,
    /// The costs and token totals that the logs themselves report.
    stated: StatedTotals,
}

/// The reasons to doubt the cost of recorded calls.
#[derive(Clone, Copy, Debug, Default)]
pub struct BillCheck {
    /// The cost that the log states and the cost computed from its tokens, if they differ. The second item is the
    /// number of calls that were compared.
    pub cost: Option<(StatedAndRead, usize)>,
    /// The stated and the counted total of tokens, if they differ.
    pub tokens: Option<StatedAndRead>,
    /// The cost that the log states for calls without tokens, and the number of those calls.
    pub without_tokens: Option<(f64, usize)>,
    /// True if some calls lack their token counts or were left out, so that the real cost may be higher.
    pub is_lower_bound: bool,
}

/// The recorded use of one model: the number of calls in each service tier, and the audio tokens.
#[derive(Clone, Default)]
pub struct ModelUse {
    pub calls: BTreeMap<ServiceTier, usize>,
    /// Input and output tokens of audio.
    pub audio: [u64; 2],
}

impl BilledCalls {
    pub fn of(traces: &[Trace]) -> BilledCalls {
        let mut billed = BilledCalls::default();
        let has_user_prices = false;
        for trace in traces {
            billed.add(trace, has_user_prices);
        }
        billed
    }

    /// Adds the calls of a run, and returns whether it did. A run whose calls name no model, such as a simulated run,
    /// is skipped unless the user has supplied the price table (`has_user_prices`) or the run has only embeddings. The
    /// totals that the log states are recorded in any case.
    pub fn add(&mut self, trace: &Trace, has_user_prices: bool) -> bool {
        self.stated.add(trace);
        let removed = RemovedRows::stored_in(trace);
        self.has_lost_rows |= removed.count(Removal::Damaged) > 0 || removed.count(Removal::Unfinished) > 0;

        let calls = || trace.steps.iter().filter_map(|step| Some((trace.model_of(step), step.tokens()?)));
        let has_only_embeddings =
            calls().next().is_none() && trace.steps.iter().any(|step| !step.embeddings().is_empty());
        let names_a_model = calls().any(|(model, _)| model.is_some());
        if !(has_user_prices || has_only_embeddings || names_a_model) {
            return false;
        }

        for (model, tokens) in calls().filter(|(_, tokens)| tokens.input() + tokens.output > 0) {
            self.add_call(model.unwrap_or_default(), tokens);
        }
        for (model, tokens) in trace.steps.iter().flat_map(TraceStep::embeddings) {
            *self.embeddings.entry(model.to_owned()).or_default() += u64::from(tokens);
        }

        // A side call is billed usage without times of its own. It may carry the usage of the other calls, so in a run
        // with side calls, a missing count does not mean that tokens are missing.
        if !trace.steps.iter().any(TraceStep::is_side_call) {
            let answered = trace.steps.iter().filter(|step| step.activity(&trace.names) == AgentActivity::Model);
            self.uncounted += answered.filter(|call| call.usage.input.is_none() || call.usage.output.is_none()).count();
        }
        true
    }

    /// Compares the calls with what their log states. `price` returns the prices of a model.
    pub fn check(&self, price: &dyn Fn(&str) -> Option<ModelPrices>) -> BillCheck {
        BillCheck {
            cost: self.stated.cost_mismatch(price),
            tokens: self.stated.token_mismatch(),
            without_tokens: self.stated.without_tokens(),
            is_lower_bound: self.uncounted > 0 || self.has_lost_rows,
        }
    }

    fn add_call(&mut self, model: &str, tokens: TokenUsage) {
        // Look up first, so that the name is copied only for a new model.
        let used = match self.models.get_mut(model) {
            Some(used) => used,
            None => self.models.entry(model.to_owned()).or_default(),
        };
        *used.calls.entry(tokens.tier).or_default() += 1;
        for (sum, audio) in used.audio.iter_mut().zip(tokens.audio) {
            *sum += u64::from(audio);
        }
    }
}
