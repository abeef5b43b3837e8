//! Public price catalogues in JSON: that of `LiteLLM` and that of models.dev.

use serde_json::Value;

use crate::problem::shifted;
use crate::team::prices::{ListedPrices, ModelPrices, PriceTerms};
use crate::trace::maker::Maker;

/// A model as one provider sells it.
struct Offer {
    /// The result of `rank`. Lower ranks are preferred.
    rank: u8,
    name: String,
    prices: ModelPrices,
}

/// Ranks an offer: the model's maker comes first, then other makers, then resellers.
fn rank(provider: &str, model: &str) -> u8 {
    match Maker::from_provider(provider) {
        Some(maker) if maker.makes(model) => 0,
        Some(_) => 1,
        None => 2,
    }
}

/// Returns the priced models of a catalogue, the preferred offer of each model first. Empty for any other document.
pub(super) fn read(document: &Value) -> Vec<(String, ModelPrices)> {
    let mut offers = Vec::new();
    for (name, entry) in entries(document).filter(|(name, _)| *name != "sample_spec") {
        // A top-level entry is a model in `LiteLLM`, and a provider with its models in models.dev. Both forms are
        // tried.
        let provider = entry["litellm_provider"].as_str().unwrap_or(name);
        if let Some(prices) = read_litellm_model(name, entry) {
            offers.push(Offer { rank: rank(provider, name), name: name.clone(), prices });
        }
        for (id, model) in entries(&entry["models"]) {
            if let Some(prices) = read_models_dev_model(id, &model["cost"]) {
                offers.push(Offer { rank: rank(provider, id), name: format!("{name}/{id}"), prices });
            }
        }
    }

    // Catalogues write 0 for subscriptions and for prices that they do not know.
    offers.retain(|offer| !offer.prices.is_free());
    offers.sort_by_key(|offer| (offer.rank, offer.name.len()));
    offers.into_iter().map(|offer| (offer.name, offer.prices)).collect()
}

fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

/// Reads a price that is written as a number or as a text. Returns `None` if it is out of range.
fn price(value: &Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.trim().parse().ok()).filter(|price| (0.0..=1e9).contains(price))
}

/// Completes the price of long-lived cache writes. Claude models have a one-hour cache at the default price, even where
/// a catalogue omits it. Any other model that lists only one price of writes has that price for every lifetime.
fn with_hour_price(model: &str, listed: ListedPrices) -> ListedPrices {
    if model.to_lowercase().contains("claude") {
        return listed;
    }
    ListedPrices { cache_write_1h: listed.cache_write_1h.or(listed.cache_write), ..listed }
}

/// Reads the prices of a `LiteLLM` entry whose keys end in `suffix`.
fn litellm_prices(entry: &Value, suffix: &str) -> ListedPrices {
    let per_million = |key: &str| price(&entry[format!("{key}{suffix}")]).map(|price| shifted(price, 6));
    ListedPrices {
        input: per_million("input_cost_per_token"),
        cache_write: per_million("cache_creation_input_token_cost").filter(|price| *price > 0.0),
        cache_write_1h: per_million("cache_creation_input_token_cost_above_1hr"),
        cached_input: per_million("cache_read_input_token_cost"),
        output: per_million("output_cost_per_token"),
        reasoning: per_million("output_cost_per_reasoning_token").filter(|price| *price > 0.0),
    }
}

/// Reads a `LiteLLM` entry, whose prices are per token.
fn read_litellm_model(model: &str, entry: &Value) -> Option<ModelPrices> {
    // An entry with a list of ranges may state its base prices only in the first range.
    let first_range = &entry["tiered_pricing"][0];
    let base =
        [entry, first_range].into_iter().map(|entry| litellm_prices(entry, "")).find(ListedPrices::is_complete)?;
    Some(ModelPrices::new(with_hour_price(model, base), litellm_tiers(entry)).with_terms(litellm_terms(entry)))
}

/// Reads the prices of long prompts, each with the number of tokens above which it applies. They are given by keys
/// such as `input_cost_per_token_above_200k_tokens`, or by a list of ranges.
fn litellm_tiers(entry: &Value) -> Vec<(u64, ListedPrices)> {
    let by_key = entries(entry).filter_map(|(key, _)| {
        let suffix = key.strip_prefix("input_cost_per_token")?;
        let thousands: u32 = suffix.strip_prefix("_above_")?.strip_suffix("k_tokens")?.parse().ok()?;
        Some((u64::from(thousands) * 1_000, litellm_prices(entry, suffix)))
    });

    let later_ranges = entry["tiered_pricing"].as_array().into_iter().flatten().skip(1);
    let by_range = later_ranges.filter_map(|tier| Some((tier["range"][0].as_f64()? as u64, litellm_prices(tier, ""))));
    by_key.chain(by_range).collect()
}

/// Reads the prices of audio, and the factor of each service tier, which is the ratio of its output price to the
/// standard output price.
fn litellm_terms(entry: &Value) -> PriceTerms {
    let standard = price(&entry["output_cost_per_token"]).filter(|standard| *standard > 0.0);
    let factor = |tier: &str| Some(price(&entry[format!("output_cost_per_token_{tier}")])? / standard?);
    let audio = |key: &str| price(&entry[key]).map(|price| shifted(price, 6));
    PriceTerms {
        fast: price(&entry["provider_specific_entry"]["fast"]).or(factor("priority")).filter(|factor| *factor >= 1.0),
        flex: factor("flex"),
        batch: factor("batches"),
        audio_input: audio("input_cost_per_audio_token"),
        audio_output: audio("output_cost_per_audio_token"),
        cache_min_tokens: entry["prompt_cache_min_tokens"].as_f64().map_or(0, |tokens| tokens as u32),
        api_only: true,
    }
}

fn models_dev_prices(cost: &Value) -> ListedPrices {
    ListedPrices {
        input: price(&cost["input"]),
        cache_write: price(&cost["cache_write"]).filter(|price| *price > 0.0),
        cache_write_1h: None,
        cached_input: price(&cost["cache_read"]),
        output: price(&cost["output"]),
        reasoning: price(&cost["reasoning"]).filter(|price| *price > 0.0),
    }
}

/// Reads the cost of a models.dev entry, whose prices are per million tokens. Tiers are a list, or the older key
/// `context_over_200k`.
fn read_models_dev_model(model: &str, cost: &Value) -> Option<ModelPrices> {
    let tiers = match cost["tiers"].as_array() {
        Some(tiers) => {
            tiers.iter().filter_map(|tier| Some((tier["tier"]["size"].as_u64()?, models_dev_prices(tier)))).collect()
        }
        None => cost.get("context_over_200k").map(|tier| (200_000, models_dev_prices(tier))).into_iter().collect(),
    };
    let audio_input = price(&cost["input_audio"]);
    let audio_output = price(&cost["output_audio"]);
    let terms = PriceTerms { audio_input, audio_output, api_only: true, ..PriceTerms::default() };

    let base = models_dev_prices(cost);
    base.is_complete().then(|| ModelPrices::new(with_hour_price(model, base), tiers).with_terms(terms))
}
