//! Notes on the cost of recorded calls: where the prices come from, what the cost leaves out, and where it differs from
//! the figures that the log states.

use crate::problem::{Note, one_line, plural};
use crate::scenario::price_file::PriceFile;
use crate::team::model_name;
use crate::team::prices::ModelPrices;
use crate::trace::{BillCheck, BilledCalls, ModelUse, ServiceTier, TokenUsage, tier_factor};

impl PriceFile {
    /// Returns the note on the source of the built-in prices, if any call has one of them.
    #[doc(hidden)]
    pub fn source_note(billed: &BilledCalls) -> Option<String> {
        let table = PriceFile::built_in();
        let date = table.date()?;
        table.bills_any(billed).then(|| format!("costs use API list prices of {date}; --prices FILE overrides them"))
    }

    /// Returns a note on the called models that a user's table leaves to the built-in one.
    #[doc(hidden)]
    pub fn fallback_note(&self, billed: &BilledCalls) -> Option<String> {
        let mut models: Vec<&String> = billed.models.keys().chain(billed.embeddings.keys()).collect();
        models.retain(|model| self.falls_back(model) && self.recorded_model_prices(model).is_some());
        let date = self.table_of(models.first()?).date()?;
        let names: Vec<String> = models.into_iter().map(|model| display_name(model)).collect();
        Some(format!("costs use API list prices of {date} for {}, which your table lacks", names.join(", ")))
    }

    /// Compares recorded calls at these prices with the figures that their log states.
    #[doc(hidden)]
    pub fn check_bill(&self, billed: &BilledCalls) -> BillCheck {
        billed.check(&|model| self.recorded_model_prices(model).cloned())
    }

    /// Returns the prices of a recorded model. An empty name means that the log does not name the model.
    fn recorded_model_prices(&self, model: &str) -> Option<&ModelPrices> {
        if model.is_empty() { None } else { self.find(model).map(|found| found.prices) }
    }

    /// Returns true if any call has a price. Without calls, returns true if there are embeddings.
    fn bills_any(&self, billed: &BilledCalls) -> bool {
        if billed.models.is_empty() {
            return !billed.embeddings.is_empty();
        }
        billed.models.iter().any(|(model, used)| self.unpriced_calls(model, used) < used.calls.values().sum())
    }

    /// Returns the notes on inexact prices, on what the cost leaves out, and on calls without a price. `place` is where
    /// the user can list prices.
    #[doc(hidden)]
    pub fn caveats(&self, billed: &BilledCalls, place: &str) -> Vec<Note> {
        let mut notes: Vec<String> =
            billed.models.iter().flat_map(|(model, used)| self.model_notes(model, used)).collect();

        if self.bills_any(billed) {
            for (model, &tokens) in &billed.embeddings {
                notes.extend(self.embedding_notes(model, tokens));
            }
            if billed.uncounted > 0 {
                let calls = plural(billed.uncounted, "call");
                notes.push(format!("the cost is a lower bound: token counts are missing for {calls}"));
            }
        }

        notes.extend(mismatch_notes(self.check_bill(billed), place));
        notes.extend(self.unpriced_note(billed, place));
        Note::from_texts("prices", &notes)
    }

    /// Returns the note on a cost that the log states, if these prices give another.
    #[doc(hidden)]
    pub fn stated_cost_notes(&self, billed: &BilledCalls, place: &str) -> Vec<Note> {
        Note::from_texts("prices", &mismatch_notes(BillCheck { tokens: None, ..self.check_bill(billed) }, place))
    }

    /// Returns the notes on whether the cost includes the embeddings of a model.
    fn embedding_notes(&self, model: &str, tokens: u64) -> Vec<String> {
        let tokens = plural(tokens, "token");
        if self.recorded_model_prices(model).is_none() {
            return vec![format!(
                "the whole cost is unknown: no price for {}, which has {tokens} of embeddings",
                display_name(model)
            )];
        }

        Vec::from_iter(self.prefix_note(model))
    }

    /// Returns a note that counts the calls without a price and names their models, if there are such calls.
    fn unpriced_note(&self, billed: &BilledCalls, place: &str) -> Option<String> {
        let mut total_calls = 0;
        let mut names = Vec::new();
        for (model, used) in &billed.models {
            let calls = self.unpriced_calls(model, used);
            if calls > 0 {
                total_calls += calls;
                names.push(unpriced_name(model, used));
            }
        }
        if names.is_empty() {
            return None;
        }

        let calls = plural(total_calls, "call");
        let models = names.join(", ");
        Some(format!("the cost of {calls} is unknown: no price for {models}; list it in {place}"))
    }

    /// Returns the number of calls without a price.
    fn unpriced_calls(&self, model: &str, used: &ModelUse) -> usize {
        let prices = self.recorded_model_prices(model);
        let lacks_price = |tier| prices.and_then(|prices| TokenUsage::in_tier(tier).prices(prices)).is_none();
        used.calls.iter().filter(|(tier, _)| lacks_price(**tier)).map(|(_, calls)| calls).sum()
    }

    /// Returns the notes on a model's inexact prices: an uncertain match, or no price for a service tier or for audio.
    fn model_notes(&self, model: &str, used: &ModelUse) -> Vec<String> {
        let is_billed = self.unpriced_calls(model, used) < used.calls.values().sum();
        if !is_billed {
            return Vec::new();
        }
        let Some(prices) = self.find(model).map(|found| found.prices) else { return Vec::new() };

        let mut notes = Vec::from_iter(self.prefix_note(model).or_else(|| self.reseller_note(model)));
        for (tier, &calls) in used.calls.iter().filter(|(tier, _)| tier_factor(**tier, prices).is_none()) {
            let tier = match tier {
                ServiceTier::Fast => "fast mode or the priority tier",
                ServiceTier::Flex => "the flex tier",
                ServiceTier::Batch => "the batch tier",
                ServiceTier::Ultrafast => "the ultrafast tier",
                _ => "a special service tier",
            };
            let calls = plural(calls, "call");
            notes.push(format!("{model} has no price for {tier}, so the standard price applies to {calls} in it"));
        }

        let audio_prices = [prices.terms.audio_input, prices.terms.audio_output];
        let billed_as_text: u64 =
            used.audio.iter().zip(audio_prices).filter(|(_, price)| price.is_none()).map(|(tokens, _)| tokens).sum();
        if billed_as_text > 0 {
            let tokens = plural(billed_as_text, "audio token");
            notes.push(format!("{model} has no price for audio, so the price of text applies to {tokens}"));
        }
        notes
    }
}

/// Returns the notes on figures that the log states differently, with the likely causes.
fn mismatch_notes(check: BillCheck, place: &str) -> Vec<String> {
    let mut notes = Vec::new();
    if let Some((cost, _)) = check.cost {
        let missing_tokens = if cost.read > cost.stated { "cached tokens" } else { "thinking or cache writes" };
        notes.push(format!(
            "the log states a cost of ${:.4}, not ${:.4}: {missing_tokens} may be missing, or it used other prices (set them in {place})",
            cost.stated, cost.read
        ));
    }
    if let Some(tokens) = check.tokens {
        let cause = if tokens.read < tokens.stated {
            "calls, thinking or cached tokens may be missing"
        } else {
            "some may be counted twice"
        };
        notes.push(format!("the log states a total of {} tokens, not {}: {cause}", tokens.stated, tokens.read));
    }
    notes
}

/// Returns the name of a model without a price, with a remark if it ran locally.
fn unpriced_name(model: &str, used: &ModelUse) -> String {
    let is_local = used.calls.contains_key(&ServiceTier::Local) || model_name::is_local(model);
    format!("{}{}", display_name(model), if is_local { " (run locally)" } else { "" })
}

fn display_name(model: &str) -> String {
    if model.is_empty() { "(unknown)".to_owned() } else { one_line(model).into_owned() }
}
