//! The profiles and list prices that a scenario can name: the built-in ones, or those that stored results used.

use std::sync::Arc;

use crate::scenario::library::{self, PROFILES};
use crate::scenario::price_file::PriceFile;

/// Built-in profiles and prices. By default, nothing is replaced.
#[derive(Clone, Debug, Default)]
pub struct BuiltIns {
    /// The names and texts of the profiles that replace built-in ones.
    profiles: Vec<(String, Arc<str>)>,
    /// The prices that replace the built-in ones.
    prices: Option<Arc<PriceFile>>,
}

impl BuiltIns {
    /// Returns true if no profile or price is replaced.
    pub fn is_present(&self) -> bool {
        self.profiles.is_empty() && self.prices.is_none()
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
