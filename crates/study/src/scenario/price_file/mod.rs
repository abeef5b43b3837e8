//! Price tables: the built-in one, a user's YAML file, and public catalogues.

mod built_in;
mod catalogues;
mod notes;
mod parse;

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use crate::problem::one_line;
use crate::problem::suggest::suggestion;
use crate::scenario::syntax::node::{Node, quoted};
use crate::team::model_name;
use crate::team::prices::{ListedPrices, ModelPrices, PriceTerms, Prices};
use crate::trace::maker::Maker;
use crate::trace::{Bill, StatedRest, Trace, TraceStep};

/// A table with at most this number of models is copied whole into a generated scenario.
const MAX_INCLUDED: usize = 50;

/// Prices by model.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PriceFile {
    models: Vec<(String, ModelPrices)>,
    /// Index of `models` by every spelling that names a model exactly.
    spellings: BTreeMap<String, usize>,
    date: Option<String>,
    /// True for a user's YAML file, in which a name also covers longer names.
    matches_prefixes: bool,
    /// True for a public catalogue, in which several providers offer the same model.
    has_offers: bool,
    /// The table for the models that this one lacks.
    fallback: Option<Arc<PriceFile>>,
}

/// Entry of a price table that applies to a model.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct PriceMatch<'a> {
    /// Name of the entry.
    pub name: &'a str,
    /// Its prices.
    pub prices: &'a ModelPrices,
    /// True if the name is only a prefix of the model's, so the entry may describe another model.
    pub by_prefix: bool,
}

impl PriceFile {
    /// Model whose built-in prices apply where a cost is needed and no model is named.
    pub const DEFAULT_MODEL: &'static str = "claude-sonnet-5";
    /// Largest catalogue, in bytes.
    pub const MAX_BYTES: usize = 64_000_000;

    /// Returns the table that ships with brooks. It holds the list prices of the large model makers, in US dollars.
    pub fn built_in() -> &'static PriceFile {
        static TABLE: LazyLock<PriceFile> = LazyLock::new(|| {
            let (date, models) = built_in::read();
            PriceFile { date, ..PriceFile::new(models) }
        });
        &TABLE
    }

    /// Returns the table with the prices of `base` for every model that it does not list.
    #[doc(hidden)]
    #[must_use]
    pub fn added_to(self, base: &PriceFile) -> PriceFile {
        PriceFile { fallback: Some(Arc::new(base.clone())), ..self }
    }

    /// Returns a copy that adds to `base`, if this table adds to another one.
    pub(crate) fn rebased(&self, base: &PriceFile) -> PriceFile {
        if self.fallback.is_some() { self.clone().added_to(base) } else { self.clone() }
    }

    /// Returns true if the table leaves this model to the one that it adds to.
    #[doc(hidden)]
    pub fn falls_back(&self, model: &str) -> bool {
        self.fallback.is_some() && self.entry(model).is_none()
    }

    /// Returns the table that decides the price of a model.
    pub(super) fn table_of(&self, model: &str) -> &PriceFile {
        match &self.fallback {
            Some(fallback) if self.falls_back(model) => fallback,
            _ => self,
        }
    }

    /// Returns a copy in which a model has these prices, or is removed if `prices` is `None`.
    pub(super) fn with_model(&self, model: &str, prices: Option<ModelPrices>) -> PriceFile {
        // New prices are stored under the given name. A removal drops the entry that the name resolves to, which may be
        // spelled differently.
        let entry = match prices {
            Some(_) => model,
            None => self.find(model).map_or(model, |found| found.name),
        };
        let mut models = self.models.clone();
        replace_entry(&mut models, entry, prices);
        PriceFile { date: self.date.clone(), ..PriceFile::new(models) }
    }

    /// Returns the table in a validated map of models.
    #[doc(hidden)]
    pub fn of_models(models: &Node) -> PriceFile {
        PriceFile::new(models.entries().iter().map(|(key, node)| (key.name.clone(), model_prices(node))).collect())
    }

    /// Returns the value of `workload.prices` for the recorded `models`. A short table is included whole, so that a
    /// role can change to any of its models.
    #[doc(hidden)]
    pub fn excerpt<'a>(&'a self, models: impl Iterator<Item = &'a str>) -> String {
        let mut models: Vec<&str> = models.collect();
        if self.models.len() <= MAX_INCLUDED {
            models.extend(self.names());
        }
        let entries = models.into_iter().filter_map(|model| {
            // Recorded calls have their recorded use of the cache, and baselines hold a fingerprint of this text.
            let mut prices = self.find(model)?.prices.clone();
            prices.terms.cache_min_tokens = 0;
            Some((model.to_owned(), prices.to_json()))
        });
        serde_json::Value::Object(entries.collect()).to_string()
    }

    /// Builds a table and its index of spellings. An entry's literal name takes precedence; any other spelling refers
    /// to the first entry whose name normalises to it.
    fn new(models: Vec<(String, ModelPrices)>) -> PriceFile {
        let names = || models.iter().enumerate().map(|(index, (name, _))| (name, index));
        let mut spellings: BTreeMap<String, usize> = names().map(|(name, index)| (name.clone(), index)).collect();
        for (name, index) in names() {
            for spelling in spellings_of(name) {
                spellings.entry(spelling).or_insert(index);
            }
        }
        PriceFile { models, spellings, date: None, matches_prefixes: false, has_offers: false, fallback: None }
    }

    /// Returns the name and the base prices of each model.
    #[doc(hidden)]
    pub fn models(&self) -> impl Iterator<Item = (&str, Prices)> {
        self.models.iter().map(|(name, prices)| (name.as_str(), base_prices(prices)))
    }

    /// Returns the day on which the prices were read, if the table states it.
    pub fn date(&self) -> Option<&str> {
        self.date.as_deref()
    }

    /// Finds a model by its name, ignoring provider prefixes and date suffixes. `opus`, `sonnet` and `haiku` are the
    /// latest models of their families. A user's YAML file falls back to the longest entry that the name starts with.
    /// A local model, such as `ollama/NAME`, has no API price unless the table lists exactly that name.
    pub fn find(&self, model: &str) -> Option<PriceMatch<'_>> {
        let found = self.table_of(model).entry(model)?;
        let is_exact_name = found.name == model;
        let is_api_price_for_local_model = found.prices.terms.api_only && model_name::is_local(model);
        if is_api_price_for_local_model && !is_exact_name { None } else { Some(found) }
    }

    /// Looks a model up by its spelling, then as an alias, and then by prefix if the table allows that.
    fn entry(&self, model: &str) -> Option<PriceMatch<'_>> {
        let by_normalised_name = || spellings_of(model).iter().find_map(|spelling| self.spellings.get(spelling));
        if let Some(&index) = self.spellings.get(model).or_else(by_normalised_name) {
            let (name, prices) = &self.models[index];
            return Some(PriceMatch { name, prices, by_prefix: false });
        }

        if PriceFile::is_alias(model) {
            return self.latest_of_family(&model_name::normalised(model));
        }

        if !self.matches_prefixes {
            return None;
        }
        let bare = model_name::without_provider(model);
        let prefixes = self.models.iter().filter(|(name, _)| model.starts_with(name) || bare.starts_with(name));
        prefixes.max_by_key(|(name, _)| name.len()).map(|(name, prices)| PriceMatch { name, prices, by_prefix: true })
    }

    /// Returns true for the short names of Claude Code, which mean the latest model of a family.
    pub fn is_alias(model: &str) -> bool {
        matches!(model_name::normalised(model).as_str(), "opus" | "sonnet" | "haiku")
    }

    /// Finds the Claude model of a family that has the highest version.
    fn latest_of_family(&self, family: &str) -> Option<PriceMatch<'_>> {
        let prefix = format!("claude-{family}-");
        let versions =
            self.spellings.iter().filter_map(|(spelling, &index)| Some((version_after(&prefix, spelling)?, index)));
        // The highest version wins, and the earlier entry wins a tie.
        let (_, index) = versions.max_by(|(a, a_index), (b, b_index)| a.cmp(b).then(b_index.cmp(a_index)))?;
        let (name, prices) = &self.models[index];
        Some(PriceMatch { name, prices, by_prefix: false })
    }

    /// Returns the base prices of the model that [`PriceFile::find`] finds.
    pub fn of(&self, model: &str) -> Option<Prices> {
        self.find(model).map(|found| base_prices(found.prices))
    }

    /// Returns the message for a model that the table lacks, with a suggestion if a name is similar.
    pub fn unknown_model(&self, model: &str) -> String {
        // People often shorten `claude-opus-4-5` to `opus-4.5`.
        let full_name = self.find(&format!("claude-{model}")).map_or(model, |found| found.name);
        format!("no price for the model {}{}", quoted(model), suggestion(full_name, self.names()))
    }

    /// Returns a note that names the entry by which a model is billed, if the match is uncertain. That is so if the
    /// entry's name is only a prefix of the model's name, and also if the entry is one provider's offer in a catalogue.
    pub fn prefix_note(&self, model: &str) -> Option<String> {
        let PriceMatch { name: entry, by_prefix, .. } = self.find(model)?;
        if by_prefix {
            return Some(format!(
                "{model} is billed as {entry}, a prefix of its name; add it to the price file if its prices differ"
            ));
        }

        if !self.table_of(model).has_offers || entry == model {
            return None;
        }
        let offers = self.models.iter().filter(|(name, _)| model_name::is_same(name, entry));
        let inputs: Vec<f64> = offers.map(|(_, prices)| base_prices(prices).input).collect();
        let low = inputs.iter().copied().fold(f64::INFINITY, f64::min);
        let high = inputs.iter().copied().fold(0.0, f64::max);

        if low < high {
            let count = inputs.len();
            return Some(format!(
                "{model} is billed as {entry}, one of {count} offers from ${low} to ${high} per million input tokens"
            ));
        }
        entry.contains('/').then(|| format!("{model} is billed as {entry}"))
    }

    /// Returns a note if a model is named with a reseller's prefix, but gets the list price of its maker.
    pub(crate) fn reseller_note(&self, model: &str) -> Option<String> {
        let PriceMatch { name: entry, prices, .. } = self.find(model)?;
        // A user's own table need not hold list prices, and `prefix_note` covers the offers of a catalogue.
        if self.table_of(model).has_offers || !prices.terms.api_only || entry == model {
            return None;
        }

        // Mistral's open models are listed as `open-mixtral-8x7b` and so on.
        let maker = Maker::from_model(entry.trim_start_matches("open-"))?;
        maker.is_resold(model).then(|| {
            format!(
                "{} is billed at {}'s list price for {entry}, which a reseller may not charge",
                one_line(model),
                maker.name
            )
        })
    }

    /// Returns the bill of a recorded run.
    pub fn bill(&self, trace: &Trace) -> Bill {
        self.bill_steps(trace, &mut trace.steps.iter())
    }

    /// Returns the bill of some steps of a recorded run.
    pub fn bill_steps(&self, trace: &Trace, steps: &mut dyn Iterator<Item = &TraceStep>) -> Bill {
        Bill::of_steps(trace, steps, &|model| self.find(model).map(|found| found.prices.clone()))
    }

    /// Returns the costs that the log states for the steps that cannot be priced from their tokens.
    #[doc(hidden)]
    pub fn stated_costs(&self, trace: &Trace, steps: &mut dyn Iterator<Item = &TraceStep>) -> StatedRest {
        let price =
            |model: &str| if model.is_empty() { None } else { self.find(model).map(|found| found.prices.clone()) };
        StatedRest::from_steps(trace, steps, &price)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> + Clone {
        self.models.iter().map(|(name, _)| name.as_str())
    }
}

/// Returns the prices for a short prompt, without the surcharge for keeping cache writes an hour.
fn base_prices(prices: &ModelPrices) -> Prices {
    prices.at(0, 0.0)
}

/// Returns the version numbers that follow `prefix` in a model's name: `[4, 5]` for `claude-opus-4-5` after
/// `claude-opus-`. A date at the end is ignored.
fn version_after(prefix: &str, name: &str) -> Option<Vec<u32>> {
    let version = model_name::undated(name).strip_prefix(prefix)?;
    version.split('-').map(|part| part.parse().ok()).collect()
}

/// Sets or removes an entry of a table that is sorted by name. The order decides which entry a short name refers to.
fn replace_entry(models: &mut Vec<(String, ModelPrices)>, name: &str, prices: Option<ModelPrices>) {
    models.retain(|(listed, _)| listed != name);
    if let Some(prices) = prices {
        let index = models.partition_point(|(listed, _)| listed.as_str() < name);
        models.insert(index, (name.to_owned(), prices));
    }
}

/// Returns the normalised name with and without its date.
fn spellings_of(name: &str) -> [String; 2] {
    let normalised = model_name::normalised(name);
    let undated = model_name::undated(&normalised).to_owned();
    [normalised, undated]
}

/// Returns the prices in a validated map.
pub(super) fn model_prices(node: &Node) -> ModelPrices {
    let tiers = node.key("tiers").map_or(&[][..], Node::items).iter();
    let tiers = tiers.filter_map(|tier| Some((tier.key("above")?.whole()? as u64, listed_prices(tier))));
    let api_only = node.is_on("api_only");
    let terms = PriceTerms::from_keys(&|key| node.key(key)?.number(), api_only);
    ModelPrices::new(listed_prices(node), tiers.collect()).with_terms(terms)
}

fn listed_prices(node: &Node) -> ListedPrices {
    ListedPrices::from_keys(&|key| node.key(key)?.number())
}
