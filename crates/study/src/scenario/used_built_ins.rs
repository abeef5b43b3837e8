//! The built-in profiles and prices that a scenario has resolved. Baselines and sweep folders store them, so that a
//! new price list or profile is not taken for a change of the user's job.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

use crate::problem::Problems;
use crate::scenario::built_ins::BuiltIns;
use crate::scenario::file::ScenarioFile;
use crate::scenario::mentions::Mentions;
use crate::scenario::price_file::PriceFile;
use crate::scenario::same_json::is_same_json;
use crate::scenario::syntax::read::read;

/// The keys of a profile that only describe it.
const DESCRIPTIONS: [&str; 2] = ["about", "origin"];
/// The name under which stored prices are parsed.
const STORED_MODEL: &str = "stored";

/// The built-in profiles and prices of one scenario.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UsedBuiltIns {
    /// The text of each profile.
    profiles: BTreeMap<String, String>,
    /// The prices of each model, under the name that the scenario uses; null if the table had none.
    #[serde(deserialize_with = "prices_as_written")]
    prices: BTreeMap<String, Value>,
}

impl UsedBuiltIns {
    /// Returns the built-ins that a scenario uses, including those that only its sweep names.
    pub fn new(file: &ScenarioFile) -> UsedBuiltIns {
        let mut used = UsedBuiltIns::default();
        used.add(file);
        used
    }

    /// Adds what another version of the scenario uses.
    pub fn add(&mut self, file: &ScenarioFile) {
        let built_ins = file.built_ins();
        let mentions = Mentions::new(file);

        for name in &mentions.profiles {
            if let Some(text) = built_ins.profile(name) {
                self.profiles.insert(name.clone(), text.to_owned());
            }
        }

        self.add_prices(file, &mentions);
    }

    /// Adds the list prices of every model that a scenario may look up in the built-in table.
    fn add_prices(&mut self, file: &ScenarioFile, mentions: &Mentions) {
        let built_ins = file.built_ins();
        let root = file.root();

        // The models in the workload's own table are not looked up in the built-in one.
        let own_table = root.get("workload.prices").map_or_default(PriceFile::of_models);
        for model in &mentions.models {
            if own_table.find(model).is_none() && built_ins.prices().find(model).is_some() {
                self.add_model(built_ins, model);
            }
        }

        // Plans, and cost limits without prices, fall back on the prices of the default model.
        let states_prices = root.key("prices").is_some();
        let limits_cost_without_prices = root.get("limits.cost").is_some() && !states_prices;
        if file.plan().is_some() || limits_cost_without_prices {
            self.add_model(built_ins, PriceFile::DEFAULT_MODEL);
        }

        if let Some(pilot) = file.pilot() {
            for model in &pilot.models {
                self.add_model(built_ins, &model.listed_as);
            }
        }

        // Recorded calls are billed at the list prices of their models, unless the scenario has prices of its own.
        let recording = file.workflow().and_then(|workflow| workflow.recording());
        if !states_prices && let Some(runs) = recording {
            let models = runs.billed.models.keys().chain(runs.billed.embeddings.keys());
            for model in models.filter(|model| own_table.find(model).is_none()) {
                self.add_model(built_ins, model);
            }
        }
    }

    /// Adds the list prices of a model, or the fact that it has none.
    pub fn add_model(&mut self, built_ins: &BuiltIns, model: &str) {
        if !model.is_empty() {
            self.prices.insert(model.to_owned(), prices_of(built_ins.prices(), model));
        }
    }

    /// Returns true if the scenario uses nothing that is built in.
    pub fn is_empty(&self) -> bool {
        self.profiles.is_empty() && self.prices.is_empty()
    }

    /// Returns the built-ins that stored results were made with: the profiles and prices stored here, and for all other
    /// names the present ones.
    ///
    /// # Errors
    ///
    /// Stored prices that are invalid.
    pub fn restored(&self) -> Result<BuiltIns, Problems> {
        let mut built_ins = BuiltIns::default();

        for (name, text) in &self.profiles {
            if built_ins.profile(name) != Some(text) {
                built_ins.set_profile(name, text);
            }
        }

        for (model, prices) in &self.prices {
            if prices_of(built_ins.prices(), model) == *prices {
                continue;
            }
            let mut stored = None;
            if !prices.is_null() {
                stored = as_price_file(prices)?.find(STORED_MODEL).map(|found| found.prices.clone());
            }
            built_ins.set_prices(built_ins.prices().with_model(model, stored));
        }
        Ok(built_ins)
    }

    /// Returns the profiles whose built-in version has other values.
    pub fn outdated_profiles(&self) -> Vec<&str> {
        let present = BuiltIns::default();
        let profiles = self.profiles.iter();
        let outdated = profiles.filter(|(name, text)| present.profile(name).map(parameters) != Some(parameters(text)));
        outdated.map(|(name, _)| name.as_str()).collect()
    }

    /// Returns the models that have other prices in the built-in table.
    pub fn outdated_prices(&self) -> Vec<&str> {
        let prices = self.prices.iter();
        let outdated = prices.filter(|(model, used)| is_repriced(used, &prices_of(PriceFile::built_in(), model)));
        outdated.map(|(model, _)| model.as_str()).collect()
    }
}

impl ScenarioFile {
    /// Returns this scenario under the built-ins of stored results.
    ///
    /// # Errors
    ///
    /// All errors of the scenario with these profiles and prices.
    #[doc(hidden)]
    pub fn with_built_ins(self, built_ins: &BuiltIns) -> Result<ScenarioFile, Problems> {
        if built_ins.is_present() {
            return Ok(self);
        }

        // A scenario cannot name a model without a price. If the stored results had no price for it, the model was added
        // to the scenario later, and gets the present prices.
        let mut built_ins = built_ins.clone();
        for model in &Mentions::new(&self).models {
            if let (None, Some(present)) = (built_ins.prices().find(model), PriceFile::built_in().find(model)) {
                built_ins.set_prices(built_ins.prices().with_model(model, Some(present.prices.clone())));
            }
        }
        self.resolved_with(&built_ins)
    }
}

/// Parses the stored prices of a model as a price file whose only model is [`STORED_MODEL`].
fn as_price_file(prices: &Value) -> Result<PriceFile, Problems> {
    let document = json!({ "models": { (STORED_MODEL): prices } }).to_string();
    PriceFile::parse("built_in.prices", document.as_bytes())
}

/// Reads stored prices, and restores the order of their keys and the notation of their numbers. A formatter may have
/// changed both, and a baseline's checksum depends on them.
fn prices_as_written<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeMap<String, Value>, D::Error> {
    let mut models: BTreeMap<String, Value> = BTreeMap::deserialize(deserializer)?;
    for prices in models.values_mut() {
        let Ok(table) = as_price_file(prices) else { continue };
        let written = prices_of(&table, STORED_MODEL);
        if is_same_json(&written, prices) {
            *prices = written;
        }
    }
    Ok(models)
}

fn prices_of(table: &PriceFile, model: &str) -> Value {
    table.find(model).map_or(Value::Null, |found| found.prices.to_json())
}

/// Returns true if a model's prices have changed. Added prices for special calls, such as those of a batch, do not
/// count.
fn is_repriced(used: &Value, present: &Value) -> bool {
    match used.as_object() {
        // The tiers for long contexts are compared separately, because adding them does count as a change.
        Some(prices) => prices.iter().any(|(key, price)| present[key] != *price) || used["tiers"] != present["tiers"],
        None => !present.is_null(),
    }
}

/// Returns the values of a profile without its comments and descriptions.
fn parameters(text: &str) -> Vec<String> {
    let Ok(profile) = read("profile", text.as_bytes()) else { return Vec::new() };
    let entries = profile.entries().iter().filter(|(key, _)| !DESCRIPTIONS.contains(&key.name.as_str()));
    entries.map(|(key, value)| format!("{}: {value}", key.name)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::library::no_files;

    fn scenario(settings: &str) -> ScenarioFile {
        let text = format!("workload: {{ tasks: 2 }}\n{settings}");
        ScenarioFile::parse("job.yaml", text.as_bytes(), &no_files()).unwrap()
    }

    #[test]
    fn used_built_ins_include_base_profiles_and_prices_on_sweep_axes() {
        let used = UsedBuiltIns::new(&scenario(
            "team: { profile: strong }\nprices: { model: sonnet }\nsweep: { prices.model: [gpt-4o, sonnet] }",
        ));
        assert_eq!(used.profiles.keys().collect::<Vec<_>>(), ["plain", "strong"]);
        assert_eq!(used.prices.keys().collect::<Vec<_>>(), ["gpt-4o", "sonnet"]);
        assert!(used.restored().unwrap().is_present());
    }

    #[test]
    fn stored_profiles_and_prices_replace_the_current_built_in_ones() {
        let file = scenario("team: { profile: strong }\nprices: { model: sonnet }");
        let mut used = UsedBuiltIns::new(&file);
        used.prices.get_mut("sonnet").unwrap()["input"] = json!(77.0);
        used.profiles.insert("plain".to_owned(), "tokens: { system: 77 }".to_owned());
        assert_eq!((used.outdated_profiles(), used.outdated_prices()), (vec!["plain"], vec!["sonnet"]));

        let restored = file.with_built_ins(&used.restored().unwrap()).unwrap();
        let point = restored.with(&[("team.agents".to_owned(), "2".to_owned())]).unwrap().scenario().unwrap();
        assert_eq!((point.prices.input, point.team[0].profile.tokens.system), (77.0, 77));
        assert_eq!(UsedBuiltIns::new(&restored), used);
    }
}
