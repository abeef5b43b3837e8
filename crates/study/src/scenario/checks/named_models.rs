//! Notes on what the name of a model implies: whose prices apply, and what counts toward a rate limit.

use crate::problem::Note;
use crate::scenario::checks::unused_keys::reads_cache;
use crate::scenario::file::ScenarioFile;
use crate::scenario::mentions::Mentions;
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::sections::counted_cache::maker_counting_cached;
use crate::spec::Spec;

impl ScenarioFile {
    /// Returns a note for each model that is named with a reseller's prefix, but billed at its maker's list price.
    pub(crate) fn reseller_notes(&self) -> Vec<Note> {
        let table = self.recording_prices();
        let mut notes = Vec::new();
        for model in &Mentions::new(self).models {
            // A recording has its own note on the source of its prices.
            let is_recorded = self.recording().is_some_and(|runs| runs.billed.models.contains_key(model));
            if !is_recorded && let Some(text) = table.reseller_note(model) {
                let text = format!("{text}; for other prices, set prices.input and prices.output instead of the model");
                notes.push(Note::new("prices", text).with_key("prices.model"));
            }
        }
        notes
    }

    /// Returns a note if the prompt cache does not ease a limit on tokens, because of the model's maker.
    pub(crate) fn counted_cache_note(&self, points: &[Spec<'_>]) -> Option<Note> {
        if !points.iter().any(reads_cache) {
            return None;
        }

        let limits = self.root().key("rate_limits")?.items();
        let source =
            ScenarioDocument { file: self.name(), root: self.root(), files: self.files(), built_ins: self.built_ins() };
        let recording = self.recording().map(|runs| &**runs);
        let maker = limits.iter().find_map(|limit| maker_counting_cached(limit, source, recording))?;
        let text = format!(
            "{} counts cached input toward its limits on tokens, and so does this simulation; if your provider does \
             not, set rate_limits.counts_cached=false",
            maker.name
        );
        Some(Note::new("meaning", text).with_key("rate_limits"))
    }
}
