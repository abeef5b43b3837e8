//! The definition of token usage that every importer maps to. docs/reference/logs.md lists the mappings.

use std::ops::AddAssign;

use serde_json::Value;

pub(crate) use crate::calls::is_default;
pub use crate::calls::{BillingDetails, ServiceTier};
use crate::team::model_name;
use crate::team::prices::{BilledTokens, ModelPrices, Prices};
use crate::trace::model::{Trace, TraceStep, Usage};

/// Step key for the part of the cache write that has a lifetime of one hour.
const CACHE_WRITE_1H: &str = "x.cache_write_1h_tokens";
/// Step key for the part of the cache write that has a lifetime of 12 hours.
const CACHE_WRITE_12H: &str = "x.cache_write_12h_tokens";
/// Step key that marks a side call: billed usage without times of its own.
const SIDE_CALL: &str = "x.side_call";

/// Step key that marks a call in fast mode.
const FAST: &str = "x.fast";
/// Step key for the service tier that answered, unless it is the standard one.
const SERVICE_TIER: &str = "x.service_tier";
/// Step keys for the audio among the input and the output tokens.
const AUDIO_INPUT: &str = "x.audio_input_tokens";
const AUDIO_OUTPUT: &str = "x.audio_output_tokens";
/// Step key for the reasoning among the output tokens.
const REASONING: &str = "x.reasoning_tokens";
/// Step key that marks a call to a local server.
const LOCAL: &str = "x.local";

/// `OpenAI` bills a write to its 12-hour cache at this multiple of the input price. The factor holds for every model
/// and size of prompt that `LiteLLM` 1.116.0 lists with such a price.
const WRITE_12H_FACTOR: f64 = 2.5;

/// Returns the factor on a model's prices in a tier, or `None` if its table lists none.
pub fn tier_factor(tier: ServiceTier, model: &ModelPrices) -> Option<f64> {
    match tier {
        ServiceTier::Standard | ServiceTier::Local => Some(1.0),
        ServiceTier::Fast => model.terms.fast,
        ServiceTier::Flex => model.terms.flex,
        ServiceTier::Batch => model.terms.batch,
        ServiceTier::Other | ServiceTier::Ultrafast => None,
    }
}

/// Token usage by billing category. No token is in two fields.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct TokenUsage {
    /// Input that was neither read from the prompt cache nor written to it.
    pub fresh_input: u64,
    /// Input read from the cache.
    pub cache_read: u64,
    /// Input written to the cache with the default lifetime.
    pub cache_write: u64,
    /// Input written to the cache with a lifetime of one hour.
    pub cache_write_1h: u64,
    /// Output, including reasoning.
    pub output: u64,
    /// The tier of a single call. Adding another usage leaves this field unchanged, so it means nothing in a sum.
    pub(crate) tier: ServiceTier,
    /// The audio tokens of a single call, as `[input, output]`. They are also counted in the fields above.
    pub(crate) audio: [u32; 2],
    /// The tokens of a single call that were written to the cache for 12 hours. They are also counted in `cache_write`.
    pub(crate) cache_write_12h: u32,
    /// The reasoning tokens of a single call. They are also counted in `output`.
    pub(crate) reasoning: u32,
}

impl TokenUsage {
    /// Returns an empty usage that belongs to `tier`.
    #[doc(hidden)]
    pub fn in_tier(tier: ServiceTier) -> TokenUsage {
        TokenUsage { tier, ..TokenUsage::default() }
    }

    pub(crate) fn of(usage: Usage, details: BillingDetails) -> TokenUsage {
        let count = |tokens: Option<u32>| u64::from(tokens.unwrap_or(0));
        let cache_read = count(usage.cache_read);
        let written = count(usage.cache_write);
        let cache_write_1h = u64::from(details.cache_write_1h).min(written);
        TokenUsage {
            fresh_input: count(usage.input).saturating_sub(cache_read + written),
            cache_read,
            cache_write: written - cache_write_1h,
            cache_write_1h,
            output: count(usage.output),
            tier: details.tier,
            audio: [details.audio_input, details.audio_output],
            cache_write_12h: details.cache_write_12h,
            reasoning: details.reasoning,
        }
    }

    #[doc(hidden)]
    pub fn of_embedding(tokens: u32) -> TokenUsage {
        TokenUsage { fresh_input: tokens.into(), ..TokenUsage::default() }
    }

    /// Returns the size of the whole prompt, cached or not.
    pub fn input(self) -> u64 {
        self.fresh_input + self.cache_read + self.cache_write + self.cache_write_1h
    }

    /// Returns the prices of this call. Every cost of a recorded call comes from here.
    ///
    /// The prices depend on the size of the prompt, the lifetime of the cache writes, the service tier, the audio and
    /// the reasoning. If the tokens of a category have several prices, the mean is used.
    #[doc(hidden)]
    pub fn prices(self, model: &ModelPrices) -> Option<Prices> {
        let one_hour_share = share(self.cache_write_1h, self.cache_write + self.cache_write_1h);
        let mut prices = model.at(self.input(), one_hour_share);

        let twelve_hour_share = share(self.cache_write_12h.into(), self.cache_write);
        prices.cache_write += (WRITE_12H_FACTOR * prices.input - prices.cache_write) * twelve_hour_share;
        self.prices_from(model, prices)
    }

    /// Applies the service tier, the audio and the reasoning of this call to the model's standard `text_prices`.
    #[doc(hidden)]
    pub fn prices_from(self, model: &ModelPrices, text_prices: Prices) -> Option<Prices> {
        // The prices of a provider's API do not apply to a model that ran on a local server.
        if self.tier == ServiceTier::Local && model.terms.api_only {
            return None;
        }

        let [audio_input, audio_output] = self.audio.map(u64::from);
        let factor = tier_factor(self.tier, model).unwrap_or(1.0);

        let input_audio_share = share(audio_input, self.fresh_input);
        let output_audio_share = share(audio_output, self.output);
        let reasoning_share = share(self.reasoning.into(), self.output).min(1.0 - output_audio_share);
        let input_price = text_prices.input + surcharge(text_prices.input, model.terms.audio_input, input_audio_share);
        let output_price = text_prices.output
            + surcharge(text_prices.output, model.terms.audio_output, output_audio_share)
            + surcharge(text_prices.output, model.reasoning_at(self.input()), reasoning_share);

        Some(Prices {
            input: factor * input_price,
            cache_write: factor * text_prices.cache_write,
            cached_input: factor * text_prices.cached_input,
            output: factor * output_price,
        })
    }

    /// Returns the counts that [`TokenUsage::prices`] apply to.
    #[doc(hidden)]
    pub fn billed(self) -> BilledTokens {
        let cache_write = self.cache_write + self.cache_write_1h;
        BilledTokens { input: self.input(), cache_write, cached_input: self.cache_read, output: self.output }
    }

    /// Returns the cost of this call, if it has prices.
    #[doc(hidden)]
    pub fn cost(self, model: &ModelPrices) -> Option<f64> {
        Some(self.prices(model)?.cost(self.billed()))
    }
}

/// Returns `part / whole`, at most 1; zero if `whole` is zero.
fn share(part: u64, whole: u64) -> f64 {
    part.min(whole) as f64 / whole.max(1) as f64
}

/// Returns what a share of tokens with its own price adds to the mean price. Without such a price, all count as text.
fn surcharge(text_price: f64, own_price: Option<f64>, share: f64) -> f64 {
    own_price.map_or(0.0, |own_price| (own_price - text_price) * share)
}

impl AddAssign for TokenUsage {
    fn add_assign(&mut self, other: TokenUsage) {
        self.fresh_input += other.fresh_input;
        self.cache_read += other.cache_read;
        self.cache_write += other.cache_write;
        self.cache_write_1h += other.cache_write_1h;
        self.output += other.output;
    }
}

impl TraceStep {
    /// Returns the token usage, or `None` if the step records neither input nor output.
    pub fn tokens(&self) -> Option<TokenUsage> {
        if self.usage.input.is_none() && self.usage.output.is_none() {
            return None;
        }
        Some(TokenUsage::of(self.usage, self.billing_details()))
    }

    pub(crate) fn billing_details(&self) -> BillingDetails {
        let mut details = BillingDetails::default();
        let mut is_local = false;
        for (key, value) in self.more().extra.iter() {
            let count = || value.as_u64().map_or(0, |count| u32::try_from(count).unwrap_or(u32::MAX));
            match (key.as_str(), value) {
                (CACHE_WRITE_1H, _) => details.cache_write_1h = count(),
                (CACHE_WRITE_12H, _) => details.cache_write_12h = count(),
                (AUDIO_INPUT, _) => details.audio_input = count(),
                (AUDIO_OUTPUT, _) => details.audio_output = count(),
                (REASONING, _) => details.reasoning = count(),
                (FAST, Value::Bool(true)) => details.tier = ServiceTier::Fast,
                (SERVICE_TIER, Value::String(name)) => details.tier = ServiceTier::from_name(name),
                (LOCAL, Value::Bool(true)) => is_local = true,
                _ => {}
            }
        }
        if is_local { BillingDetails { tier: ServiceTier::Local, ..details } } else { details }
    }

    /// Records the service tier that answered a call to `model`.
    pub(crate) fn set_service_tier(&mut self, tier: &str, model: &str) {
        let name = tier.trim().to_ascii_lowercase();
        match ServiceTier::from_name(&name) {
            ServiceTier::Standard => {}
            // Anthropic's priority tier has the standard prices, unlike its fast mode.
            ServiceTier::Fast if name == "priority" && model_name::normalised(model).starts_with("claude") => {}
            // The name of an unknown tier is dropped, because a trace stores no free text.
            ServiceTier::Other => self.more_mut().extra.set(SERVICE_TIER, "other"),
            _ => self.more_mut().extra.set(SERVICE_TIER, name),
        }
    }

    /// Records how many of the input and of the output tokens are audio.
    pub(crate) fn set_audio_tokens(&mut self, input: u32, output: u32) {
        for (key, tokens) in [(AUDIO_INPUT, input), (AUDIO_OUTPUT, output)] {
            if tokens > 0 {
                self.more_mut().extra.set(key, tokens);
            }
        }
    }

    /// Records how many of the output tokens are reasoning.
    pub(crate) fn set_reasoning_tokens(&mut self, tokens: u32) {
        if tokens > 0 {
            self.more_mut().extra.set(REASONING, tokens);
        }
    }

    /// Records that a call ran locally, if its provider is a server such as Ollama.
    pub(crate) fn set_provider(&mut self, provider: &str) {
        // Some SDKs append the kind of model, as in `ollama.chat`.
        let stem = provider.split('.').next().unwrap_or_default();
        if model_name::is_local_server(provider) || model_name::is_local_server(stem) {
            self.more_mut().extra.set(LOCAL, true);
        }
    }

    /// Records how much of the cache write has a lifetime of one hour.
    pub fn set_cache_write_1h(&mut self, tokens: u32) {
        if tokens > 0 {
            self.more_mut().extra.set(CACHE_WRITE_1H, tokens);
        }
    }

    /// Records how much of the cache write has a lifetime of 12 hours.
    pub(crate) fn set_cache_write_12h(&mut self, tokens: u32) {
        if tokens > 0 {
            self.more_mut().extra.set(CACHE_WRITE_12H, tokens);
        }
    }

    /// Records whether the call ran in fast mode.
    pub(crate) fn set_fast(&mut self, is_fast: bool) {
        if is_fast {
            self.more_mut().extra.set(FAST, true);
        }
    }

    /// Returns true for billed usage without times of its own, such as an advisor consulted within another call. Side
    /// calls count towards tokens and cost, but say nothing about latency or context growth.
    pub fn is_side_call(&self) -> bool {
        self.more().extra.get(SIDE_CALL) == Some(&Value::Bool(true))
    }

    /// Marks the step as a [side call](TraceStep::is_side_call).
    pub fn set_side_call(&mut self) {
        self.more_mut().extra.set(SIDE_CALL, true);
    }
}

impl Trace {
    /// Returns the model of a call, or else the model of its agent.
    pub fn model_of(&self, step: &TraceStep) -> Option<&str> {
        let recorded = step.model.map(|model| self.name(model));
        recorded.or_else(|| self.header.agents.get(step.agent.index())?.model.as_deref())
    }
}
