//! The profiles and list prices that a scenario can name: those of this release, or those that stored results used.

use std::sync::Arc;

use brooks_scenarios::{FORMER_PRICES, FORMER_PROFILES};

use crate::scenario::library::{self, PROFILES};
use crate::scenario::price_file::PriceFile;

/// The first model version in which a named model also sets the tier of a stated prompt, and whether cached input counts
/// toward a rate limit.
pub(super) const NAMED_MAKER_MODEL: u32 = 14;
/// The first in which a model that only a recording or the limit names also decides whether cached input counts.
pub(super) const RECORDED_MAKER_MODEL: u32 = 15;
/// The first in which the default client obeys `Retry-After`.
pub(super) const RETRY_AFTER_MODEL: u32 = 15;
/// The latest of the versions above. Results of this version or a later one have the present terms.
const PRESENT_TERMS_MODEL: u32 = 15;

/// Built-in profiles and prices. The default is those of this release.
#[derive(Clone, Debug, Default)]
#[doc(hidden)]
pub struct BuiltIns {
    /// The names and texts of the profiles that replace the profiles of this release.
    profiles: Vec<(String, Arc<str>)>,
    /// The prices that replace the prices of this release.
    prices: Option<Arc<PriceFile>>,
    /// The model version of stored results, if that resolved some defaults differently from this release.
    former_terms: Option<u32>,
}

impl BuiltIns {
    /// Returns the profiles and prices of the release that had this version of the simulation model.
    pub(super) fn of_model(version: u32) -> BuiltIns {
        let former_terms = (version < PRESENT_TERMS_MODEL).then_some(version);
        let mut built_ins = BuiltIns { former_terms, ..BuiltIns::default() };

        // Each former entry has the last version that used it. Going back in time, older entries replace newer ones.
        for (name, last_version, text) in FORMER_PROFILES.iter().rev() {
            if version <= *last_version {
                built_ins.set_profile(name, text);
            }
        }
        for (last_version, differences) in FORMER_PRICES.iter().rev() {
            if version <= *last_version {
                built_ins.set_prices(built_ins.prices().with_former_rows(differences));
            }
        }
        built_ins
    }

    /// Returns true if these are the profiles and prices of the present release, with nothing replaced.
    pub fn is_present(&self) -> bool {
        self.profiles.is_empty() && self.prices.is_none() && !self.has_former_terms()
    }

    pub(super) fn has_former_terms(&self) -> bool {
        self.former_terms.is_some()
    }

    /// Returns true if the defaults that came with this `model` version apply.
    pub(super) fn has_terms_of(&self, model: u32) -> bool {
        self.former_terms.is_none_or(|version| version >= model)
    }

    /// Returns the same profiles and prices under the terms of this release.
    pub(super) fn with_present_terms(&self) -> BuiltIns {
        BuiltIns { former_terms: None, ..self.clone() }
    }

    /// Returns the text of a profile.
    pub(super) fn profile(&self, name: &str) -> Option<&str> {
        match self.profiles.iter().find(|(replaced, _)| replaced == name) {
            Some((_, text)) => Some(text),
            None => library::find(PROFILES, name).map(|profile| profile.text),
        }
    }

    /// Returns the list prices.
    pub fn prices(&self) -> &PriceFile {
        self.prices.as_deref().unwrap_or(PriceFile::built_in())
    }

    pub(super) fn set_profile(&mut self, name: &str, text: &str) {
        self.profiles.retain(|(replaced, _)| replaced != name);
        self.profiles.push((name.to_owned(), text.into()));
    }

    pub(super) fn set_prices(&mut self, prices: PriceFile) {
        self.prices = Some(Arc::new(prices));
    }
}
