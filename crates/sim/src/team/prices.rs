//! Prices of tokens.

use std::sync::Arc;

/// The lifetime of a cache entry that is written at the standard price.
const STANDARD_CACHE_SECONDS: f64 = 300.0;

/// Prices per million tokens, in the scenario's currency.
#[derive(Clone, Copy, Debug, PartialEq, Default)]
pub struct Prices {
    /// Input tokens that are neither read from the prompt cache nor written to it.
    pub input: f64,
    /// Input tokens written to the prompt cache.
    pub cache_write: f64,
    /// Input tokens read from the cache.
    pub cached_input: f64,
    /// Output tokens.
    pub output: f64,
}

/// The token counts from which a cost is computed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BilledTokens {
    /// All input tokens, including `cache_write` and `cached_input`.
    pub input: u64,
    /// Input tokens written to the prompt cache.
    pub cache_write: u64,
    /// Input tokens read from the cache.
    pub cached_input: u64,
    /// Output tokens.
    pub output: u64,
}

impl Prices {
    /// Returns the cost of these tokens. Input tokens are read from the prompt cache, written to it, or neither.
    pub fn cost(&self, tokens: BilledTokens) -> f64 {
        let [uncached, written, cached, output] = self.costs_in_millionths(tokens);
        (uncached + written + cached + output) * 1e-6
    }

    /// Returns the bill: each kind of token with its cost.
    pub fn bill(&self, tokens: BilledTokens) -> [(&'static str, f64); 4] {
        let [uncached, written, cached, output] = self.costs_in_millionths(tokens).map(|cost| cost * 1e-6);
        [("input", uncached), ("cache write", written), ("cache read", cached), ("output", output)]
    }

    /// Returns these prices plus `factor` times the `other` ones.
    pub(crate) fn plus(self, factor: f64, other: Prices) -> Prices {
        Prices {
            input: self.input + factor * other.input,
            cache_write: self.cache_write + factor * other.cache_write,
            cached_input: self.cached_input + factor * other.cached_input,
            output: self.output + factor * other.output,
        }
    }

    /// Returns the costs of plain input, cache writes, cache reads and output, in millionths of the currency.
    fn costs_in_millionths(&self, tokens: BilledTokens) -> [f64; 4] {
        let uncached = tokens.input.saturating_sub(tokens.cached_input + tokens.cache_write);
        [
            uncached as f64 * self.input,
            tokens.cache_write as f64 * self.cache_write,
            tokens.cached_input as f64 * self.cached_input,
            tokens.output as f64 * self.output,
        ]
    }
}

/// Prices per million tokens as a price file lists them. A price that the file omits is `None`.
#[derive(Clone, Copy, Debug)]
pub struct ListedPrices {
    /// Input tokens that are neither read from the prompt cache nor written to it.
    pub input: Option<f64>,
    /// Input tokens written to the prompt cache.
    pub cache_write: Option<f64>,
    /// Input tokens written to a prompt cache that lasts one hour.
    pub cache_write_1h: Option<f64>,
    /// Input tokens read from the prompt cache.
    pub cached_input: Option<f64>,
    /// Output tokens.
    pub output: Option<f64>,
    /// Output tokens that the model spent on reasoning.
    pub reasoning: Option<f64>,
}

impl ListedPrices {
    /// Reads the prices. `price` looks up a key in the model's entry of a price file.
    pub fn from_keys(price: &dyn Fn(&str) -> Option<f64>) -> ListedPrices {
        ListedPrices {
            input: price("input"),
            cache_write: price("cache_write"),
            cache_write_1h: price("cache_write_1h"),
            cached_input: price("cached_input"),
            output: price("output"),
            reasoning: price("reasoning"),
        }
    }

    /// Returns true if the input and output prices are listed. The cache prices can be derived from the input price.
    pub fn is_complete(&self) -> bool {
        self.input.is_some() && self.output.is_some()
    }
}

/// All prices of one model: by the size of the prompt, and by the lifetime of cache writes.
#[derive(Clone, Debug, PartialEq)]
pub struct ModelPrices {
    /// Prices of calls whose prompt is below all thresholds of `long_context`.
    base: Tier,
    /// Pairs of a threshold in tokens and the prices of calls whose prompt exceeds it, by ascending threshold.
    long_context: Vec<(u64, Tier)>,
    #[doc(hidden)]
    pub terms: PriceTerms,
}

/// What a price file lists for a model besides its standard prices for text.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct PriceTerms {
    /// Factor on all prices when a call uses the provider's `fast` service.
    pub fast: Option<f64>,
    /// Factor on all prices when a call uses the provider's `flex` service.
    pub flex: Option<f64>,
    /// Factor on all prices when a call uses the provider's `batch` service.
    pub batch: Option<f64>,
    /// Price per million audio input tokens.
    pub audio_input: Option<f64>,
    /// Price per million audio output tokens.
    pub audio_output: Option<f64>,
    /// The shortest prompt that the model caches.
    pub cache_min_tokens: u32,
    /// True if the prices do not apply to a model that ran on a local server.
    pub api_only: bool,
}

impl PriceTerms {
    /// Reads the terms. `number` looks up a key in the model's entry of a price file.
    pub fn from_keys(number: &dyn Fn(&str) -> Option<f64>, api_only: bool) -> PriceTerms {
        let [fast, flex, batch, audio_input, audio_output] = PriceTerms::KEYS.map(number);
        let cache_min_tokens = number(PriceTerms::CACHE_MIN_TOKENS).map_or(0, |tokens| tokens as u32);
        PriceTerms { fast, flex, batch, audio_input, audio_output, cache_min_tokens, api_only }
    }

    /// The key of the shortest cached prompt in a price file.
    pub const CACHE_MIN_TOKENS: &str = "cache_min_tokens";

    /// The keys of the optional numbers in a price file.
    const KEYS: [&str; 5] = ["fast", "flex", "batch", "audio_input", "audio_output"];

    /// Returns the numbers in the order of `KEYS`.
    fn numbers(&self) -> [Option<f64>; 5] {
        [self.fast, self.flex, self.batch, self.audio_input, self.audio_output]
    }
}

/// The prices for one range of prompt sizes.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Tier {
    prices: Prices,
    /// The price of writing to a prompt cache that lasts one hour.
    cache_write_1h: f64,
    /// The price of reasoning tokens, if it differs from the price of other output.
    reasoning: Option<f64>,
}

impl Tier {
    /// The ratios that fill the gaps in a model's base prices: cached tokens cost as much as other input, and one-hour
    /// writes cost twice as much.
    const DEFAULT: Tier = Tier {
        prices: Prices { input: 1.0, cache_write: 1.0, cached_input: 1.0, output: 0.0 },
        cache_write_1h: 2.0,
        reasoning: None,
    };

    /// Fills the gaps in `listed` from this tier. Cache prices keep their ratio to the input price: if `listed` only
    /// doubles the input price, then the cache prices double too. Reasoning keeps its ratio to the output price.
    fn fill_gaps(&self, listed: ListedPrices) -> Tier {
        let input = listed.input.unwrap_or(self.prices.input);
        let scale = if self.prices.input > 0.0 { input / self.prices.input } else { 1.0 };
        let prices = Prices {
            input,
            cache_write: listed.cache_write.unwrap_or(self.prices.cache_write * scale),
            cached_input: listed.cached_input.unwrap_or(self.prices.cached_input * scale),
            output: listed.output.unwrap_or(self.prices.output),
        };
        let output_scale = if self.prices.output > 0.0 { prices.output / self.prices.output } else { 1.0 };
        let reasoning = listed.reasoning.or(self.reasoning.map(|price| price * output_scale));
        Tier {
            prices,
            cache_write_1h: listed.cache_write_1h.unwrap_or(self.cache_write_1h * scale),
            reasoning: reasoning.filter(|price| price.total_cmp(&prices.output).is_ne()),
        }
    }

    fn to_json(self) -> serde_json::Value {
        let Tier { prices, cache_write_1h, reasoning } = self;
        let mut json = serde_json::json!({
            "input": prices.input, "cache_write": prices.cache_write, "cache_write_1h": cache_write_1h,
            "cached_input": prices.cached_input, "output": prices.output,
        });
        if let Some(reasoning) = reasoning {
            json["reasoning"] = reasoning.into();
        }
        json
    }
}

impl ModelPrices {
    /// Fills the gaps in listed prices. Each item of `long_context` applies to prompts above its number of tokens.
    #[doc(hidden)]
    pub fn new(base: ListedPrices, mut long_context: Vec<(u64, ListedPrices)>) -> ModelPrices {
        // A missing input price means free input. `Tier::DEFAULT` only supplies ratios, so its 1.0 must not be used.
        let input = Some(base.input.unwrap_or(0.0));
        let base = Tier::DEFAULT.fill_gaps(ListedPrices { input, ..base });
        long_context.sort_by_key(|(above, _)| *above);
        let long_context = long_context.into_iter().map(|(above, listed)| (above, base.fill_gaps(listed))).collect();
        ModelPrices { base, long_context, terms: PriceTerms::default() }
    }

    #[doc(hidden)]
    pub fn with_terms(self, terms: PriceTerms) -> ModelPrices {
        ModelPrices { terms, ..self }
    }

    /// Returns the prices of a call with a prompt of `context_tokens`. `hour_share` is the share of the call's cache
    /// writes that last an hour.
    pub fn at(&self, context_tokens: u64, hour_share: f64) -> Prices {
        let tier = self.tier_at(context_tokens);
        let cache_write = tier.prices.cache_write * (1.0 - hour_share) + tier.cache_write_1h * hour_share;
        Prices { cache_write, ..tier.prices }
    }

    /// Returns the price of reasoning in a call with a prompt of `context_tokens`, if it differs from other output.
    #[doc(hidden)]
    pub fn reasoning_at(&self, context_tokens: u64) -> Option<f64> {
        self.tier_at(context_tokens).reasoning
    }

    fn tier_at(&self, context_tokens: u64) -> &Tier {
        match self.long_context.iter().rfind(|(above, _)| context_tokens > *above) {
            Some((_, highest_tier_reached)) => highest_tier_reached,
            None => &self.base,
        }
    }

    /// Returns the prices of a simulated call with a prompt of `context_tokens`.
    ///
    /// Its cache writes have the one-hour price if they are kept for more than five minutes, unless the model does not
    /// charge extra for writes at all. `billed_seconds` is a lifetime that the user has chosen for the price alone.
    #[doc(hidden)]
    pub fn for_cache_lifetime(&self, context_tokens: u64, kept_seconds: f64, billed_seconds: Option<f64>) -> Prices {
        let standard = self.at(context_tokens, 0.0);
        let bills_an_hour = match billed_seconds {
            Some(seconds) => ModelPrices::needs_hour_cache(seconds),
            None => ModelPrices::needs_hour_cache(kept_seconds) && standard.cache_write > standard.input,
        };
        if bills_an_hour { self.at(context_tokens, 1.0) } else { standard }
    }

    /// Returns what longer prompts cost on top of the prices that [`Self::for_cache_lifetime`] gives for these arguments.
    #[doc(hidden)]
    pub fn surcharges(&self, context_tokens: u64, kept_seconds: f64, billed_seconds: Option<f64>) -> Surcharges {
        let usual = self.for_cache_lifetime(context_tokens, kept_seconds, billed_seconds);
        let mut tiers = Vec::new();
        for &(above, _) in self.long_context.iter().filter(|(above, _)| *above >= context_tokens) {
            let prices = self.for_cache_lifetime(above + 1, kept_seconds, billed_seconds);
            tiers.push((above, prices.plus(-1.0, usual)));
        }
        Surcharges((!tiers.is_empty()).then(|| tiers.into()))
    }

    /// Returns true if a cache lasts so long that providers bill it as their one-hour cache.
    #[doc(hidden)]
    pub fn needs_hour_cache(seconds: f64) -> bool {
        seconds > STANDARD_CACHE_SECONDS
    }

    /// Returns the threshold of the highest tier that a prompt of `context_tokens` reaches, if it reaches one.
    #[doc(hidden)]
    pub fn tier_of(&self, context_tokens: u64) -> Option<u64> {
        self.long_context.iter().map(|(above, _)| *above).rfind(|above| context_tokens > *above)
    }

    /// Returns the size of the largest prompt that has the base prices, or `None` if all prompts have them.
    pub fn long_context_above(&self) -> Option<u64> {
        self.long_context.first().map(|(above, _)| *above)
    }

    /// Returns the number of tokens above which each higher tier applies, in ascending order.
    #[doc(hidden)]
    pub fn thresholds(&self) -> impl Iterator<Item = u64> {
        self.long_context.iter().map(|(above, _)| *above)
    }

    /// Returns the entry of a price file that gives these prices.
    #[doc(hidden)]
    pub fn to_json(&self) -> serde_json::Value {
        let mut json = self.base.to_json();
        if !self.long_context.is_empty() {
            let mut tiers = Vec::new();
            for &(above, tier) in &self.long_context {
                let mut entry = tier.to_json();
                entry["above"] = above.into();
                tiers.push(entry);
            }
            json["tiers"] = tiers.into();
        }
        for (key, number) in PriceTerms::KEYS.into_iter().zip(self.terms.numbers()) {
            if let Some(number) = number {
                json[key] = number.into();
            }
        }
        if self.terms.cache_min_tokens > 0 {
            json[PriceTerms::CACHE_MIN_TOKENS] = self.terms.cache_min_tokens.into();
        }
        if self.terms.api_only {
            json["api_only"] = true.into();
        }
        json
    }

    /// Returns true if all base prices are zero.
    #[doc(hidden)]
    pub fn is_free(&self) -> bool {
        self.base.prices == Prices::default()
    }
}

impl From<Prices> for ModelPrices {
    fn from(prices: Prices) -> ModelPrices {
        let cache_write_1h = Tier::DEFAULT.cache_write_1h * prices.input;
        let base = Tier { prices, cache_write_1h, reasoning: None };
        ModelPrices { base, long_context: Vec::new(), terms: PriceTerms::default() }
    }
}

/// What an agent pays on top of its usual prices when a prompt reaches a higher tier. Each item is a threshold in
/// tokens, with the further prices of all tokens of a call whose prompt exceeds it. The thresholds ascend.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Surcharges(Option<Arc<[(u64, Prices)]>>);

impl Surcharges {
    /// Returns true if all prompts have the usual prices.
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the surcharge on a call whose prompt has this many tokens.
    pub(crate) fn at(&self, prompt_tokens: f64) -> Prices {
        let reached = self.tiers().iter().rfind(|(above, _)| prompt_tokens > *above as f64);
        reached.map_or_else(Prices::default, |(_, surcharge)| *surcharge)
    }

    /// Returns the longest prompt with the same surcharge as this one, or `None` in the highest tier.
    pub(crate) fn end_of_tier(&self, prompt_tokens: f64) -> Option<f64> {
        self.tiers().iter().map(|(above, _)| *above as f64).find(|above| prompt_tokens <= *above)
    }

    fn tiers(&self) -> &[(u64, Prices)] {
        self.0.as_deref().unwrap_or_default()
    }
}

/// Prices of the agents of a team.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TeamPrices {
    /// Prices of agents without prices of their own.
    pub common: Prices,
    /// Prices of every agent; empty if all have the common ones.
    pub by_agent: Vec<Prices>,
}

impl TeamPrices {
    /// Returns the prices of a team. `overrides` has one item per agent; `None` selects the common prices.
    pub fn new(common: Prices, overrides: impl Iterator<Item = Option<Prices>> + Clone) -> TeamPrices {
        let agent_prices = overrides.map(|prices| prices.unwrap_or(common));
        let has_exception = agent_prices.clone().any(|prices| prices != common);
        let by_agent = if has_exception { agent_prices.collect() } else { Vec::new() };
        TeamPrices { common, by_agent }
    }

    /// Returns the prices of an agent, by its number.
    pub fn of(&self, agent: usize) -> &Prices {
        self.by_agent.get(agent).unwrap_or(&self.common)
    }
}

impl From<Prices> for TeamPrices {
    fn from(common: Prices) -> TeamPrices {
        TeamPrices { common, by_agent: Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_items_of_a_bill_add_up_to_the_total_cost() {
        let prices = Prices { input: 3.0, cache_write: 4.0, cached_input: 0.5, output: 15.0 };
        let tokens = BilledTokens { input: 1_000, cache_write: 200, cached_input: 700, output: 50 };
        let bill = prices.bill(tokens);
        assert_eq!(bill[0], ("input", 100.0 * 3.0 * 1e-6));
        let sum: f64 = bill.iter().map(|(_, cost)| cost).sum();
        assert!((sum - prices.cost(tokens)).abs() < 1e-15);
    }
}
