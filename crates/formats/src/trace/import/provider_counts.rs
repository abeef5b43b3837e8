//! The parts of a usage object that only one provider has: Gemini's separate counts, its audio and its tier,
//! Anthropic's compactions, and `OpenAI`'s 12-hour cache.

use compact_str::CompactString;
use serde_json::Value;

use super::reported_usage::{ReportedUsage, sum};
use crate::table::json::{as_number, as_tokens, text, tokens};
use crate::trace::model::Usage;

/// What the value of a key says about a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ProviderKey {
    GeminiInput,
    GeminiOutput,
    GeminiCache,
    GeminiThoughts,
    GeminiToolUse,
    GeminiTier,
    /// Lists of the tokens of each modality.
    InputModalities,
    OutputModalities,
    CacheModalities,
    /// Anthropic's list of the model calls behind one reply.
    Iterations,
    WriteForTwelveHours,
}

impl ProviderKey {
    pub(super) fn from_path(path: &str) -> Option<ProviderKey> {
        let (parent, last_key) = path.rsplit_once('.').unwrap_or(("", path));
        let key = match last_key {
            "promptTokenCount" | "prompt_token_count" => ProviderKey::GeminiInput,
            "candidatesTokenCount" | "candidates_token_count" => ProviderKey::GeminiOutput,
            "cachedContentTokenCount" | "cached_content_token_count" => ProviderKey::GeminiCache,
            "thoughtsTokenCount" | "thoughts_token_count" => ProviderKey::GeminiThoughts,
            "toolUsePromptTokenCount" | "tool_use_prompt_token_count" => ProviderKey::GeminiToolUse,
            "ttl_12h_tokens" | "cache_write_12h_tokens" => ProviderKey::WriteForTwelveHours,
            // The other names could mean something else outside a usage object.
            _ if !parent.contains("usage") => return None,
            // Gemini's Interactions API.
            "total_input_tokens" => ProviderKey::GeminiInput,
            "total_output_tokens" => ProviderKey::GeminiOutput,
            "total_cached_tokens" => ProviderKey::GeminiCache,
            "total_thought_tokens" => ProviderKey::GeminiThoughts,
            "total_tool_use_tokens" => ProviderKey::GeminiToolUse,
            "serviceTier" | "trafficType" | "traffic_type" => ProviderKey::GeminiTier,
            "promptTokensDetails" | "prompt_tokens_details" | "input_tokens_by_modality" => {
                ProviderKey::InputModalities
            }
            "candidatesTokensDetails" | "candidates_tokens_details" | "output_tokens_by_modality" => {
                ProviderKey::OutputModalities
            }
            "cacheTokensDetails" | "cache_tokens_details" | "cached_tokens_by_modality" => ProviderKey::CacheModalities,
            "iterations" => ProviderKey::Iterations,
            _ => return None,
        };
        Some(key)
    }

    pub(super) fn holds_list(self) -> bool {
        use ProviderKey::{CacheModalities, InputModalities, Iterations, OutputModalities};
        matches!(self, InputModalities | OutputModalities | CacheModalities | Iterations)
    }
}

/// The values of the [`ProviderKey`]s of one call.
#[derive(Clone, Debug, Default)]
pub(super) struct ProviderCounts {
    gemini: GeminiCounts,
    input_audio: u32,
    cached_audio: u32,
    pub(super) output_audio: u32,
    pub(super) tier: Option<CompactString>,
    /// The sum of the compactions. Its input includes the cache.
    compaction: Usage,
    pub(super) compaction_write_for_hour: u32,
    pub(super) write_for_twelve_hours: u32,
}

/// The input excludes the results of tools, and the output excludes the thoughts.
#[derive(Clone, Copy, Debug, Default)]
struct GeminiCounts {
    input: Option<u32>,
    output: Option<u32>,
    cache: Option<u32>,
    thoughts: Option<u32>,
    tool_use: Option<u32>,
}

impl ProviderCounts {
    /// Adds the value of a key. A list may be JSON text.
    pub(super) fn add(&mut self, key: ProviderKey, value: &Value) {
        let count = as_number(value).and_then(as_tokens);
        let json_text = value.as_str().filter(|text| text.starts_with('['));
        let parsed: Option<Value> = json_text.and_then(|text| serde_json::from_str(text).ok());
        let list = parsed.as_ref().unwrap_or(value).as_array().map_or(&[][..], Vec::as_slice);

        match key {
            ProviderKey::GeminiInput => self.gemini.input = self.gemini.input.max(count),
            ProviderKey::GeminiOutput => self.gemini.output = self.gemini.output.max(count),
            ProviderKey::GeminiCache => self.gemini.cache = self.gemini.cache.max(count),
            ProviderKey::GeminiThoughts => self.gemini.thoughts = self.gemini.thoughts.max(count),
            ProviderKey::GeminiToolUse => self.gemini.tool_use = self.gemini.tool_use.max(count),
            ProviderKey::GeminiTier if self.tier.is_none() => self.tier = value.as_str().map(CompactString::from),
            ProviderKey::GeminiTier => {}
            ProviderKey::InputModalities => self.input_audio = self.input_audio.max(audio_tokens(list)),
            ProviderKey::OutputModalities => self.output_audio = self.output_audio.max(audio_tokens(list)),
            ProviderKey::CacheModalities => self.cached_audio = self.cached_audio.max(audio_tokens(list)),
            // A record may hold the same reply twice.
            ProviderKey::Iterations if self.compaction.input.is_some() => {}
            ProviderKey::Iterations => self.add_compactions(list),
            ProviderKey::WriteForTwelveHours => {
                self.write_for_twelve_hours = self.write_for_twelve_hours.max(count.unwrap_or(0));
            }
        }
    }

    fn add_compactions(&mut self, iterations: &[Value]) {
        for iteration in iterations.iter().filter(|iteration| text(iteration, "type") == Some("compaction")) {
            let usage = Usage::beside_cache(
                tokens(iteration, "input_tokens"),
                tokens(iteration, "cache_read_input_tokens"),
                tokens(iteration, "cache_creation_input_tokens"),
                tokens(iteration, "output_tokens"),
            );
            self.compaction = sum_of_usages(self.compaction, usage);

            let for_hour = tokens(iteration, "cache_creation.ephemeral_1h_input_tokens").unwrap_or(0);
            self.compaction_write_for_hour = self.compaction_write_for_hour.saturating_add(for_hour);
        }
    }

    /// Adds what another record of the same call states.
    pub(super) fn merge(&mut self, other: &ProviderCounts) {
        let knows_less = self.gemini.input.is_none() && self.compaction.input.is_none();
        if knows_less && self.write_for_twelve_hours == 0 {
            self.clone_from(other);
        }
    }

    pub(super) fn has_input(&self) -> bool {
        self.gemini.input.is_some()
    }

    /// Returns the audio in the input that was not read from the cache, which is the part with a price of its own.
    pub(super) fn fresh_input_audio(&self) -> u32 {
        self.input_audio.saturating_sub(self.cached_audio)
    }

    /// Adds Gemini's separate counts, unless the reader's counts differ from Gemini's and so may include them already.
    pub(super) fn add_gemini_counts(&self, reported: &mut ReportedUsage) {
        let gemini = self.gemini;
        if gemini.input.is_none() || reported.usage.input.is_some_and(|input| Some(input) != gemini.input) {
            return;
        }

        reported.usage.input = sum(gemini.input, gemini.tool_use);
        reported.usage.cache_read = reported.usage.cache_read.or(gemini.cache);
        if reported.usage.output.is_none() || reported.usage.output == gemini.output {
            reported.usage.output = gemini.output;
            reported.reasoning = gemini.thoughts.or(reported.reasoning);
            reported.excludes_reasoning |= gemini.thoughts.is_some();
        }
    }

    /// Adds the compactions, which Anthropic bills but leaves out of the counts of the reply.
    pub(super) fn with_compactions(&self, usage: Usage) -> Usage {
        sum_of_usages(usage, self.compaction)
    }
}

fn audio_tokens(modalities: &[Value]) -> u32 {
    let audio =
        modalities.iter().find(|entry| text(entry, "modality").is_some_and(|name| name.eq_ignore_ascii_case("audio")));
    audio
        .and_then(|entry| ["tokenCount", "token_count", "tokens"].iter().find_map(|key| tokens(entry, key)))
        .unwrap_or(0)
}

fn sum_of_usages(one: Usage, other: Usage) -> Usage {
    Usage {
        input: sum(one.input, other.input),
        output: sum(one.output, other.output),
        cache_read: sum(one.cache_read, other.cache_read),
        cache_write: sum(one.cache_write, other.cache_write),
    }
}
