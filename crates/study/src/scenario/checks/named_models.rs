//! Notes on what the name of a model implies: whose prices apply, and what counts toward a rate limit.

use crate::problem::Note;
use crate::scenario::checks::unused_keys::reads_cache;
use crate::scenario::file::ScenarioFile;
use crate::scenario::mentions::Mentions;
use crate::scenario::sections::counted_cache::maker_counting_cached;
use crate::spec::Spec;

impl ScenarioFile {
    /// Returns a note for each model that is named with a reseller's prefix, but billed at its maker's list price.
    pub(crate) fn reseller_notes(&self) -> Vec<Note> {
        if self.root().get("workload.prices").is_some() {
            return Vec::new();
        }

        let mut notes = Vec::new();
        for model in &Mentions::new(self).models {
            // A recording has its own note on the source of its prices.
            let is_recorded = self.recording().is_some_and(|runs| runs.billed.models.contains_key(model));
            if !is_recorded && let Some(text) = self.built_ins().prices().reseller_note(model) {
                let text = format!("{text}; for other prices, set prices.input and prices.output instead of the model");
                notes.push(Note::new("prices", text).with_key("prices.model"));
            }
        }
        notes
    }

    /// Returns a note if the prompt cache does not ease a limit on tokens, because of the model's maker.
    pub(crate) fn counted_cache_note(&self, points: &[Spec<'_>]) -> Option<Note> {
        if self.built_ins().has_former_terms() || !points.iter().any(reads_cache) {
            return None;
        }

        let limits = self.root().key("rate_limits")?.items();
        let maker = limits.iter().find_map(|limit| maker_counting_cached(limit, self.root(), self.files()))?;
        let text = format!(
            "{} counts cached input toward its limits on tokens, and so does this simulation; if your provider does \
             not, set rate_limits.counts_cached=false",
            maker.name
        );
        Some(Note::new("meaning", text).with_key("rate_limits"))
    }

    /// Describes how stored results were simulated, if this release would treat their models differently.
    #[doc(hidden)]
    pub fn former_model_terms(&self) -> Option<&'static str> {
        if !self.built_ins().has_former_terms() || Mentions::new(self).models.is_empty() {
            return None;
        }

        let present = self.clone().resolved_with(&self.built_ins().with_present_terms()).ok()?;
        // The file's own team stands for all, except on the axes that can change a tier or a limit.
        let axes =
            self.axes().iter().filter(|axis| ["tokens", "prices", "profile"].iter().any(|key| axis.path.contains(key)));
        let swept = axes.flat_map(|axis| axis.values.iter().map(|value| vec![(axis.path.as_str(), value)]));
        for point in [Vec::new()].into_iter().chain(swept) {
            let (Ok(then), Ok(now)) = (self.at(&point), present.at(&point)) else { continue };
            let [then, now] = [&then, &now].map(Spec::of);
            if then.team_prices() != now.team_prices() {
                return Some("the base price for a prompt that reaches a higher tier");
            }
            if reads_cache(&now) && then.rules.provider.counting != now.rules.provider.counting {
                return Some("cached input left out of the limit on tokens");
            }
        }
        None
    }
}
