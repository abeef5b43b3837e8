//! Interprets the keys of a usage object that change the price of a call: the cache, its lifetime, and the tier.
//!
//! Programs copy such an object to any depth of a row, a span or a reply. So every reader passes its paths and values
//! to [`UsageDetails`], which knows them by their last keys.

use compact_str::CompactString;
use serde_json::Value;

use super::provider_counts::{ProviderCounts, ProviderKey};
use super::reported_usage::ReportedUsage;
use crate::table::json;
use crate::trace::model::{TraceStep, Usage};
use crate::trace::usage::BillingDetails;

/// What the value of a key says about a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum UsageKey {
    /// Under this name, the input leaves out the cache if it stands beside one of Anthropic's counts.
    Input,
    CacheRead,
    CacheWrite,
    AnthropicRead,
    AnthropicWrite,
    WriteForFiveMinutes,
    WriteForHour,
    Tier,
    /// `LangChain` states the tier by counting tokens under its name.
    TokensInTier(&'static str),
    Speed,
    Provider(ProviderKey),
}

/// The last keys of the paths that the SDKs of Anthropic and `OpenAI`, `LangChain` and OpenTelemetry write.
const KEYS: &[(&str, UsageKey)] = &[
    ("cached_tokens", UsageKey::CacheRead),
    ("cache_read", UsageKey::CacheRead),
    ("flex_cache_read", UsageKey::CacheRead),
    ("priority_cache_read", UsageKey::CacheRead),
    ("cache_read.input_tokens", UsageKey::CacheRead),
    ("cache_write_tokens", UsageKey::CacheWrite),
    ("cache_creation", UsageKey::CacheWrite),
    ("flex_cache_creation", UsageKey::CacheWrite),
    ("priority_cache_creation", UsageKey::CacheWrite),
    ("cache_write.input_tokens", UsageKey::CacheWrite),
    ("cache_creation.input_tokens", UsageKey::CacheWrite),
    ("cache_read_input_tokens", UsageKey::AnthropicRead),
    ("cache_creation_input_tokens", UsageKey::AnthropicWrite),
    ("cache_write_1h_tokens", UsageKey::WriteForHour),
    ("service_tier", UsageKey::Tier),
    ("input_token_details.flex", UsageKey::TokensInTier("flex")),
    ("input_token_details.priority", UsageKey::TokensInTier("priority")),
    ("prompt_token_details.flex", UsageKey::TokensInTier("flex")),
    ("prompt_token_details.priority", UsageKey::TokensInTier("priority")),
    ("usage.speed", UsageKey::Speed),
    ("usage_object.speed", UsageKey::Speed),
];
/// An object is searched if its key contains one of these. Other objects, such as a prompt, may quote other calls.
const CONTAINERS: [&str; 11] = [
    "usage",
    "Usage",
    "etails",
    "ttributes",
    "metadata",
    "extra",
    "response",
    "body",
    "cache_creation",
    "span_data",
    "tags",
];
/// Ends the search in objects that nest without end.
const MAX_PATH_BYTES: usize = 200;

impl UsageKey {
    pub(super) fn from_path(path: &str) -> Option<UsageKey> {
        let key = match path {
            "input_tokens" => UsageKey::Input,
            "speed" => UsageKey::Speed,
            // Exports put a prefix before these two, as in `input_ephemeral_1h_input_tokens`.
            _ if path.ends_with("ephemeral_5m_input_tokens") => UsageKey::WriteForFiveMinutes,
            _ if path.ends_with("ephemeral_1h_input_tokens") => UsageKey::WriteForHour,
            _ if ends_in_keys(path, "usage.input_tokens") && !path.contains("gen_ai") => UsageKey::Input,
            _ if let Some(key) = ProviderKey::from_path(path) => UsageKey::Provider(key),
            _ => KEYS.iter().find(|(keys, _)| ends_in_keys(path, keys))?.1,
        };
        // Trace stores list dollars under the same keys, and a request may ask for a tier that it does not get.
        let is_other_subject = ["cost", "Cost", "request."].iter().any(|part| path.contains(part));
        (!is_other_subject).then_some(key)
    }

    pub(super) fn states_tier(self) -> bool {
        matches!(
            self,
            UsageKey::Tier | UsageKey::TokensInTier(_) | UsageKey::Speed | UsageKey::Provider(ProviderKey::GeminiTier)
        )
    }

    pub(super) fn holds_count(self) -> bool {
        !self.states_tier() && !matches!(self, UsageKey::Provider(key) if key.holds_list())
    }
}

fn ends_in_keys(path: &str, keys: &str) -> bool {
    path.strip_suffix(keys).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

/// Returns a path without its last key.
pub(super) fn parent_path(path: &str) -> &str {
    path.rsplit_once('.').map_or("", |(parent, _)| parent)
}

/// The details of one call. A record may repeat them in several notations, so the largest of each count is kept.
#[derive(Clone, Debug, Default)]
pub(super) struct UsageDetails {
    cache_read: u32,
    cache_write: u32,
    write_for_five_minutes: u32,
    write_for_hour: u32,
    /// Each `input_tokens`, with the path of its object.
    inputs: Vec<(CompactString, u32)>,
    /// The paths of the objects that count cached tokens under Anthropic's names.
    anthropic_objects: Vec<CompactString>,
    tier: Option<CompactString>,
    is_fast: bool,
    is_batch: bool,
    pub(super) provider: ProviderCounts,
}

impl UsageDetails {
    /// Reads the value at `path`, and the usage objects inside it. An object may be JSON text.
    pub(super) fn read(&mut self, path: &str, value: &Value) {
        let json_text = value.as_str().filter(|text| text.starts_with('{'));
        if !value.is_object() && json_text.is_none() {
            if let Some(key) = UsageKey::from_path(path) {
                self.add(key, path, value);
            }
            return;
        }

        let last_key = path.rsplit('.').next().unwrap_or_default();
        let is_container = path.is_empty() || CONTAINERS.iter().any(|part| last_key.contains(part));
        if path.len() > MAX_PATH_BYTES || !is_container {
            return;
        }
        let parsed = json_text.filter(|text| may_have_details(text)).and_then(super::literal::literal);
        for (key, inner) in parsed.as_ref().unwrap_or(value).as_object().into_iter().flatten() {
            self.read(&[path, key].join("."), inner);
        }
    }

    /// Adds a plain value whose `path` is known to mean `key`.
    pub(super) fn add(&mut self, key: UsageKey, path: &str, value: &Value) {
        let count = json::as_number(value).and_then(json::as_tokens).unwrap_or(0);
        if count > 0 && matches!(key, UsageKey::AnthropicRead | UsageKey::AnthropicWrite) {
            self.anthropic_objects.push(parent_path(path).into());
        }
        match key {
            UsageKey::Input => self.inputs.push((parent_path(path).into(), count)),
            UsageKey::CacheRead | UsageKey::AnthropicRead => self.cache_read = self.cache_read.max(count),
            UsageKey::CacheWrite | UsageKey::AnthropicWrite => self.cache_write = self.cache_write.max(count),
            UsageKey::WriteForFiveMinutes => self.write_for_five_minutes = self.write_for_five_minutes.max(count),
            UsageKey::WriteForHour => self.write_for_hour = self.write_for_hour.max(count),
            // MLflow writes every attribute as JSON text.
            UsageKey::Tier if self.tier.is_none() => {
                self.tier = value.as_str().map(|name| name.trim_matches('"').into());
            }
            UsageKey::TokensInTier(name) if count > 0 => self.tier = Some(name.into()),
            UsageKey::Tier | UsageKey::TokensInTier(_) => {}
            UsageKey::Speed => self.is_fast |= value == "fast",
            UsageKey::Provider(key) => self.provider.add(key, value),
        }
    }

    /// Reads the id of a row. The results of an `OpenAI` batch state the default tier, and only their ids reveal them.
    pub(super) fn add_row_id(&mut self, id: &str) {
        self.is_batch |= id.starts_with("batch_req_");
    }

    /// Adds what another record of the same call states.
    pub(super) fn merge(&mut self, other: &UsageDetails) {
        self.cache_read = self.cache_read.max(other.cache_read);
        self.cache_write = self.cache_write.max(other.cache_write);
        self.write_for_five_minutes = self.write_for_five_minutes.max(other.write_for_five_minutes);
        self.write_for_hour = self.write_for_hour.max(other.write_for_hour);
        if self.anthropic_objects.is_empty() {
            self.inputs.clone_from(&other.inputs);
            self.anthropic_objects.clone_from(&other.anthropic_objects);
        }
        if self.tier.is_none() {
            self.tier.clone_from(&other.tier);
        }
        self.is_fast |= other.is_fast;
        self.is_batch |= other.is_batch;
        self.provider.merge(&other.provider);
    }

    /// Returns the tokens of the call, with the cached tokens and the provider's own counts that `reported` lacks.
    pub(super) fn complete(&self, mut reported: ReportedUsage) -> Usage {
        self.provider.add_gemini_counts(&mut reported);
        let Some(input) = reported.usage.input else { return reported.normalize() };

        // LangChain sets the sum of the writes to zero if it lists them by lifetime.
        let written = self.cache_write.max(self.write_for_five_minutes.saturating_add(self.write_for_hour));
        let Usage { cache_read, cache_write, .. } = &mut reported.usage;
        for (count, detail) in [(cache_read, self.cache_read), (cache_write, written)] {
            if detail > 0 && count.unwrap_or(0) == 0 {
                *count = Some(detail);
            }
        }

        reported.excludes_cache |=
            self.inputs.iter().any(|(object, count)| *count == input && self.anthropic_objects.contains(object));
        let usage = reported.normalize();

        // A library that states another input than the reply does may have added the compactions itself.
        let cached = self.cache_read.saturating_add(written);
        let is_input_of_reply = self.inputs.iter().any(|(_, count)| Some(count.saturating_add(cached)) == usage.input);
        if is_input_of_reply { self.provider.with_compactions(usage) } else { usage }
    }

    /// Returns the tier that answered, if the usage states one.
    pub(super) fn tier(&self) -> Option<&str> {
        self.tier.as_deref().or(self.provider.tier.as_deref())
    }

    /// Returns the parts of the usage that have their own prices. The tier is left at its default.
    pub(super) fn billing(&self) -> BillingDetails {
        BillingDetails {
            cache_write_1h: self.write_for_hour.saturating_add(self.provider.compaction_write_for_hour),
            cache_write_12h: self.provider.write_for_twelve_hours,
            audio_input: self.provider.fresh_input_audio(),
            audio_output: self.provider.output_audio,
            ..BillingDetails::default()
        }
    }

    /// Records the lifetime of the cache write, the audio and the tier in a call to `model`. `tier` is the reader's
    /// best choice, but a batch and fast mode outrank it, because both state the standard tier.
    pub(super) fn store_in(&self, step: &mut TraceStep, tier: Option<&str>, model: &str) {
        let billing = self.billing();
        step.set_cache_write_1h(billing.cache_write_1h);
        step.set_cache_write_12h(billing.cache_write_12h);
        step.set_audio_tokens(billing.audio_input, billing.audio_output);

        if self.is_batch {
            step.set_service_tier("batch", model);
        } else if self.is_fast && model.contains("claude") {
            step.set_fast(true);
        } else if let Some(tier) = tier.or(self.tier()) {
            step.set_service_tier(tier, model);
        }
    }
}

/// Returns true if JSON text is worth parsing for its details.
pub(super) fn may_have_details(text: &str) -> bool {
    const PARTS: [&str; 8] =
        ["cache_", "cached_", "ephemeral_", "service_tier", "speed", "TokenCount", "_token_count", "total_input_"];
    PARTS.iter().any(|part| text.contains(part))
}
