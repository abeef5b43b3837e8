//! The tokens of a call, and what else its price depends on.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Reads the `usage` object in a response of the named model.
pub type UsageReader = fn(&Value, &str) -> (Usage, BillingDetails);

/// Token counts of a call; `None` if missing in the source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    /// Input tokens, including those read from the cache.
    pub input: Option<u32>,
    /// Output tokens.
    pub output: Option<u32>,
    /// Input tokens read from the cache.
    pub cache_read: Option<u32>,
    /// Input tokens written to the cache.
    pub cache_write: Option<u32>,
}

impl Usage {
    /// Creates a usage from a source that counts cached tokens separately from `input`, by adding them to the input.
    /// For example, an input of 10 and 90 tokens read from the cache give an input of 100. An unknown input stays
    /// unknown.
    pub fn beside_cache(
        input: Option<u32>,
        cache_read: Option<u32>,
        cache_write: Option<u32>,
        output: Option<u32>,
    ) -> Usage {
        let cached = cache_read.unwrap_or_default().saturating_add(cache_write.unwrap_or_default());
        Usage { input: input.map(|tokens| tokens.saturating_add(cached)), output, cache_read, cache_write }
    }
}

/// How a call was served, as far as it changes the price.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ServiceTier {
    #[default]
    Standard,
    /// Anthropic's fast mode, or another provider's priority tier.
    Fast,
    Flex,
    Batch,
    /// A tier that no price table lists, such as reserved capacity.
    Other,
    /// A server that the user runs, such as Ollama.
    Local,
    /// The fastest tier of Codex, for which price tables have no factor.
    Ultrafast,
}

impl ServiceTier {
    pub fn from_name(name: &str) -> ServiceTier {
        match name.strip_prefix("on_demand_").unwrap_or(name) {
            ""
            | "auto"
            | "default"
            | "standard"
            | "standard_only"
            | "on_demand"
            | "none"
            | "null"
            | "unspecified"
            | "traffic_type_unspecified" => ServiceTier::Standard,
            "fast" | "priority" => ServiceTier::Fast,
            "ultrafast" => ServiceTier::Ultrafast,
            "flex" => ServiceTier::Flex,
            "batch" => ServiceTier::Batch,
            _ => ServiceTier::Other,
        }
    }
}

/// What the price of a call depends on besides its model and its [`Usage`]. The counts are parts of that usage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BillingDetails {
    /// The tokens of the cache write that have a lifetime of one hour.
    #[serde(skip_serializing_if = "is_default")]
    pub cache_write_1h: u32,
    #[serde(skip_serializing_if = "is_default")]
    pub tier: ServiceTier,
    /// The input tokens that are audio.
    #[serde(skip_serializing_if = "is_default")]
    pub audio_input: u32,
    /// The output tokens that are audio.
    #[serde(skip_serializing_if = "is_default")]
    pub audio_output: u32,
    /// The tokens of the cache write that have a lifetime of 12 hours.
    #[serde(skip_serializing_if = "is_default")]
    pub cache_write_12h: u32,
    /// The output tokens that are reasoning.
    #[serde(skip_serializing_if = "is_default")]
    pub reasoning: u32,
}

pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
