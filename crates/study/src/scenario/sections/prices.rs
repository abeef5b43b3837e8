//! Reads the key `prices` of a scenario or a profile. It holds prices per million tokens, or names a model of the
//! built-in table or of a price file.

use std::sync::Arc;

use crate::problem::Problems;
use crate::problem::quantity::duration;
use crate::problem::suggest::suggestion;
use crate::scenario::price_file::{PriceFile, model_prices};
use crate::scenario::resolver::{Resolver, ScenarioDocument};
use crate::scenario::syntax::node::{Node, quoted};
use crate::team::prices::{ModelPrices, PriceTerms, Prices, Surcharges, TeamPrices};

/// The largest number of model names that an error message lists.
const MOST_NAMES: usize = 12;
/// The two names of the lifetime of a handwritten workflow's prompt cache.
pub(in crate::scenario) const CACHE_LIFETIME_PATHS: [&str; 2] =
    ["workload.cache_lifetime", "team.profile.tokens.cache_lifetime"];

/// Returns the seconds for which a handwritten workflow caches its prompts, if it does.
pub(in crate::scenario) fn workflow_cache_lifetime(root: &Node) -> Option<f64> {
    if root.get("workload.workflow")?.items().is_empty() {
        return None;
    }
    CACHE_LIFETIME_PATHS.iter().find_map(|path| duration(root.get(path)?.text()?).ok())
}

/// The value of a key `prices`. What a call costs also depends on its prompt, and on how long its cache lasts.
#[derive(Clone)]
pub(in crate::scenario) struct StatedPrices {
    list: Arc<ModelPrices>,
    /// The lifetime for which cache writes are billed, however long they are kept.
    billed_seconds: Option<f64>,
}

impl Default for StatedPrices {
    fn default() -> StatedPrices {
        StatedPrices { list: Arc::new(Prices::default().into()), billed_seconds: Some(0.0) }
    }
}

impl StatedPrices {
    pub(in crate::scenario) fn list(&self) -> &ModelPrices {
        &self.list
    }

    pub(in crate::scenario) fn billed_seconds(&self) -> Option<f64> {
        self.billed_seconds
    }

    /// Returns the usual prices of an agent: those of its shortest prompt, with a cache that lasts `kept_seconds`.
    pub(in crate::scenario) fn of_agent(&self, prompt_tokens: u64, kept_seconds: Option<f64>) -> Prices {
        self.list.for_cache_lifetime(prompt_tokens, kept_seconds.unwrap_or(0.0), self.billed_seconds)
    }

    /// Returns what longer prompts cost on top of [`Self::of_agent`].
    pub(in crate::scenario) fn surcharges(&self, prompt_tokens: u64, kept_seconds: Option<f64>) -> Surcharges {
        self.list.surcharges(prompt_tokens, kept_seconds.unwrap_or(0.0), self.billed_seconds)
    }
}

impl Resolver<'_> {
    /// Returns the prices that a map contains, or those of the model that it names.
    pub(in crate::scenario) fn prices(&mut self, node: &Node, path: &str) -> StatedPrices {
        let file = node.key("file");
        let model = node.key("model");
        let billed_seconds = node.key("cache_lifetime").and_then(Node::seconds);
        let Some(price_source) = file.or(model) else {
            // If `cache_write` is given, it already is the price for the stated lifetime.
            let billed_seconds = if node.key("cache_write").is_some() { None } else { billed_seconds };
            return StatedPrices { list: Arc::new(model_prices(node)), billed_seconds: billed_seconds.or(Some(0.0)) };
        };

        let has_own_prices =
            ["input", "cache_write", "cached_input", "output", "tiers"].iter().any(|key| node.key(key).is_some());
        if has_own_prices {
            let (key, what) = if file.is_some() { ("file", "price file") } else { ("model", "model") };
            let expected = "one of them, such as prices: { model: NAME } or prices: { file: prices.yaml, model: NAME }";
            let message = format!("there are prices beside the {what}");
            self.report("combination", price_source.line, &format!("{path}.{key}"), message, expected);
        }

        let list_prices = match file {
            Some(file) => self.prices_from_file(file, model, path),
            None => self.built_in_prices(price_source, path),
        };
        let Some(mut list) = list_prices else { return StatedPrices::default() };
        if let Some(tokens) = node.key(PriceTerms::CACHE_MIN_TOKENS).and_then(Node::integer) {
            list.terms.cache_min_tokens = tokens;
        }
        StatedPrices { list: Arc::new(list), billed_seconds }
    }

    fn built_in_prices(&mut self, model: &Node, path: &str) -> Option<ModelPrices> {
        let table = self.built_ins.prices();
        let name = model.text()?;
        let found = table.find(name);
        if found.is_none() {
            let expected = "a model of the built-in price table, or prices.file as well. You can also leave out the \
                            model, and set prices.input and prices.output per million tokens";
            self.report("unknown-name", model.line, &format!("{path}.model"), table.unknown_model(name), expected);
        }
        found.map(|found| found.prices.clone())
    }

    /// Returns the prices of a model in a price file, or else in the built-in table. A file with only one model needs no name.
    fn prices_from_file(&mut self, file: &Node, model: Option<&Node>, path: &str) -> Option<ModelPrices> {
        let file_name = file.text()?;
        let bytes = self.read_file(file_name, file.line, &format!("{path}.file"))?;
        let table = match PriceFile::parse(file_name, &bytes) {
            Ok(table) => table,
            Err(problems) => {
                self.problems.append(problems);
                return None;
            }
        };

        let mut model_names: Vec<&str> = table.names().collect();
        let wanted = match (model, model_names.as_slice()) {
            (None, [only]) => only,
            _ => model.and_then(Node::text).unwrap_or_default(),
        };
        if let Some(found) = table.find(wanted).or_else(|| self.built_ins.prices().find(wanted)) {
            return Some(found.prices.clone());
        }

        let spelling_hint = suggestion(wanted, table.names());
        let message = match model {
            Some(_) => format!("{} has no prices of {}{spelling_hint}", quoted(file_name), quoted(wanted)),
            None => format!("{} has several models", quoted(file_name)),
        };
        if model_names.len() > MOST_NAMES {
            model_names.truncate(MOST_NAMES);
            model_names.push("..");
        }
        let line = model.map_or(file.line, |model| model.line);
        self.report("unknown-name", line, &format!("{path}.model"), message, &model_names.join(", "));
        None
    }
}

/// Returns the prices of the default model if a scenario limits its cost but states no price anywhere.
pub(in crate::scenario) fn default_for_cost_limit(source: ScenarioDocument<'_>, team: &TeamPrices) -> Option<Prices> {
    let root = source.root;
    let is_needed = root.get("limits.cost").is_some() && root.key("prices").is_none() && *team == TeamPrices::default();
    if is_needed { source.built_ins.prices().of(PriceFile::DEFAULT_MODEL) } else { None }
}

/// Returns a warning if the resolved `prices` are assumed, or come from a model with only a similar name.
pub(in crate::scenario) fn note(source: ScenarioDocument<'_>, prices: Prices) -> Option<String> {
    let Some(given) = source.root.key("prices") else {
        let is_workflow = source.root.get("workload.workflow").is_some();
        if prices == Prices::default() || is_workflow {
            return None;
        }
        let model = PriceFile::DEFAULT_MODEL;
        return Some(format!("limits.cost: assuming the list prices of {model}; set prices.model for another model"));
    };

    let file = given.key("file")?.text()?;
    let model = given.key("model")?.text()?;
    let bytes = (source.files)(file).ok()?;
    let table = PriceFile::parse(file, &bytes).ok()?;
    table.prefix_note(model)
}

/// Checks that the team of a point has prices, which a limit of its cost needs.
pub(in crate::scenario) fn check_limit(prices: &TeamPrices, source: ScenarioDocument<'_>) -> Result<(), Problems> {
    if *prices != TeamPrices::default() {
        return Ok(());
    }
    let message = "tokens have no price, so no run costs anything";
    let expected = "prices, such as prices: { input: 3, output: 15 }";
    Err(Problems::one(source.problem("combination", "limits.cost", message, expected)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "date: 2026-12-01\nmodels:\n  swift: { input: 1, output: 5 }\n  swift-pro: { input: 3, cached_input: 0.3, output: 15 }\n";

    #[test]
    fn longest_matching_prefix_sets_the_price() {
        let prices = PriceFile::parse("p.yaml", FILE.as_bytes()).expect("valid");
        let input = |model: &str| prices.of(model).map(|prices| prices.input);
        assert_eq!([input("swift-pro-20260101"), input("swift-2"), input("other")], [Some(3.0), Some(1.0), None]);
        assert_eq!(prices.of("swift-pro").map(|prices| prices.cache_write), Some(3.0));
    }

    #[test]
    fn price_file_errors_have_line_numbers() {
        let wrong = PriceFile::parse("p.yaml", b"models:\n  swift: { inputs: 1 }\n").expect_err("an unknown key");
        let problem = &wrong.list()[0];
        assert_eq!((problem.file.as_str(), problem.line), ("p.yaml", 2), "{problem}");
    }
}
