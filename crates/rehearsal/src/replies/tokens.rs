//! Estimates the input tokens of a request from those of a recorded one, and writes them into the reply.
//!
//! Only the difference between the two requests is estimated. Images, files, a history that the provider keeps and a
//! cached prefix therefore keep their recorded tokens when the text grows.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use serde_json::Value;

use super::body::USAGE_PLACES;
use super::file::Reply;
use super::prompt_cache::CacheUse;
use super::request::Request;
use super::shape::objects;
use super::size::{BYTES_PER_TOKEN, InputSize};
use crate::calls::Usage;

/// From indented prose to hexadecimal numbers. Any other measured rate includes tokens that are not text.
const PLAUSIBLE_TOKENS_PER_BYTE: RangeInclusive<f64> = 0.125..=0.6;
/// Two requests show the rate if one is this many times as long as the other, and this many bytes longer.
const MIN_LENGTH_RATIO: f64 = 1.5;
const MIN_ADDED_BYTES: f64 = 200.0;
/// In a shorter request, the fixed tokens of a call distort the rate.
const MIN_LONG_BYTES: f64 = 1_000.0;
/// About what the providers bill for an image of one megapixel. It applies if the recorded request had none.
const TOKENS_PER_IMAGE: f64 = 1_000.0;

/// The counts of the prompt. Anthropic's `input_tokens` leaves out the cache, and the others include it.
const PROMPT_COUNTS: [&str; 5] =
    ["prompt_tokens", "input_tokens", "total_input_tokens", "promptTokenCount", "prompt_eval_count"];
const READ_COUNTS: [&str; 5] = [
    "cached_tokens",
    "cache_read_input_tokens",
    "total_cached_tokens",
    "cachedContentTokenCount",
    "prompt_cache_hit_tokens",
];
const WRITE_COUNTS: [&str; 6] = [
    "cache_write_tokens",
    "cache_creation_input_tokens",
    "ephemeral_5m_input_tokens",
    "ephemeral_1h_input_tokens",
    "ttl_30m_tokens",
    "ttl_12h_tokens",
];
const TOTAL_COUNTS: [&str; 2] = ["total_tokens", "totalTokenCount"];

/// A number of bytes of text, and its tokens.
#[derive(Clone, Copy, Default)]
struct Sample {
    bytes: f64,
    tokens: f64,
}

impl Sample {
    fn add(&mut self, bytes: f64, tokens: f64) {
        self.bytes += bytes;
        self.tokens += tokens;
    }

    fn rate(self) -> Option<f64> {
        Some(self.tokens / self.bytes).filter(|rate| PLAUSIBLE_TOKENS_PER_BYTE.contains(rate))
    }
}

/// The tokens per byte of text of each model, as far as the recording shows them.
pub(super) struct TokenRates(BTreeMap<String, f64>);

impl TokenRates {
    pub(super) fn new(replies: &[Reply]) -> TokenRates {
        let mut by_model: BTreeMap<&str, BTreeMap<_, Vec<Sample>>> = BTreeMap::new();
        for reply in replies {
            let size = recorded_size(reply);
            if reply.input_tokens > 0 && size.media == 0 && size.history_tokens.is_none() {
                let sample = Sample { bytes: size.text_bytes.into(), tokens: reply.input_tokens.into() };
                by_model.entry(&reply.model).or_default().entry(reply.place.step).or_default().push(sample);
            }
        }

        let rates = by_model.into_iter().filter_map(|(model, steps)| {
            let rate = measured_rate(steps.into_values())?;
            Some((model.to_owned(), rate))
        });
        TokenRates(rates.collect())
    }

    /// Returns the input tokens of a request that gets this reply. They stay zero if the reply does not state them.
    pub(super) fn input_tokens(&self, reply: &Reply, request: &Request) -> u32 {
        let recorded = recorded_size(reply);
        let live = match reply.size {
            _ if reply.input_tokens == 0 => return 0,
            Some(_) => request.size,
            // A file of format 1 has only the length of the whole request.
            None if request.size.media > 0 || request.exact == reply.exact => recorded,
            None => InputSize { text_bytes: request.bytes as u32, ..recorded },
        };

        let history = f64::from(recorded.history_tokens.unwrap_or(0));
        let sent = (f64::from(reply.input_tokens) - history).max(0.0);
        let rate = self.0.get(&reply.model).copied().unwrap_or(1.0 / f64::from(BYTES_PER_TOKEN));
        let recorded_bytes = f64::from(recorded.text_bytes).max(1.0);
        // The recorded text cannot have had more tokens than its request.
        let recorded_rate = rate.min(sent / recorded_bytes);

        let added_bytes = f64::from(live.text_bytes) - recorded_bytes;
        let added_text = added_bytes * if added_bytes < 0.0 { recorded_rate } else { rate };
        let per_medium = match recorded.media {
            0 => TOKENS_PER_IMAGE,
            count => (sent - recorded_rate * recorded_bytes) / f64::from(count),
        };
        let added_media = (f64::from(live.media) - f64::from(recorded.media)) * per_medium;
        let added_history = f64::from(live.history_tokens.unwrap_or(0)) - history;

        (f64::from(reply.input_tokens) + added_text + added_media + added_history).round().max(1.0) as u32
    }
}

fn recorded_size(reply: &Reply) -> InputSize {
    reply.size.unwrap_or(InputSize { text_bytes: reply.request_bytes as u32, ..InputSize::default() })
}

/// Compares the long and the short requests of each step, which have the same fixed tokens. If their lengths are alike,
/// the rate is that of the long requests.
fn measured_rate(steps: impl Iterator<Item = Vec<Sample>>) -> Option<f64> {
    let mut differences = Sample::default();
    let mut long_requests = Sample::default();
    for mut samples in steps {
        samples.sort_by(|one, other| one.bytes.total_cmp(&other.bytes));
        for (short, long) in samples.iter().zip(samples.iter().rev()) {
            if long.bytes >= (short.bytes * MIN_LENGTH_RATIO).max(short.bytes + MIN_ADDED_BYTES) {
                differences.add(long.bytes - short.bytes, long.tokens - short.tokens);
            }
            if long.bytes >= MIN_LONG_BYTES {
                long_requests.add(long.bytes, long.tokens);
            }
        }
    }
    differences.rate().or(long_requests.rate())
}

/// The input tokens of a call by their price.
#[derive(Clone, Copy)]
struct InputTokens {
    fresh: i64,
    written: i64,
    read: i64,
}

impl InputTokens {
    fn total(self) -> i64 {
        self.fresh + self.written + self.read
    }
}

/// Changes the input tokens that the events of a reply state.
pub(super) struct Recount {
    before: InputTokens,
    after: InputTokens,
    /// The key under which Anthropic counts this request's writes by their lifetime.
    lifetime_key: &'static str,
}

impl Recount {
    /// Added tokens are fresh input. A shorter prompt loses its end first, and so its cached prefix last.
    pub(super) fn new(recorded: Usage, input: u32, cache_use: Option<CacheUse>, request: &Value) -> Recount {
        let read = i64::from(recorded.cache_read.unwrap_or(0));
        let written = i64::from(recorded.cache_write.unwrap_or(0));
        let before = InputTokens { fresh: i64::from(recorded.input.unwrap_or(0)) - read - written, written, read };

        let input = i64::from(input);
        let (read, written) = cache_use.map_or((read, written), |other| (other.read.into(), other.written.into()));
        let read = read.min(input);
        let written = written.min(input - read);
        let lasts_an_hour = cache_use.is_some()
            && objects(request).iter().any(|fields| fields.get("ttl").is_some_and(|ttl| ttl == "1h"));
        let lifetime_key = if lasts_an_hour { "ephemeral_1h_input_tokens" } else { "ephemeral_5m_input_tokens" };
        Recount { before, after: InputTokens { fresh: input - read - written, written, read }, lifetime_key }
    }

    pub(super) fn apply(&self, event: &mut Value) {
        for place in USAGE_PLACES {
            if let Some(counts) = event.pointer_mut(place) {
                let has_details = !place.is_empty();
                self.apply_to_counts(counts, has_details, false);
            }
        }
    }

    /// `are_details` is true within an object that states the input.
    fn apply_to_counts(&self, counts: &mut Value, has_details: bool, are_details: bool) {
        let Some(counts) = counts.as_object_mut() else { return };
        // Some servers fill the counts that an event does not state with zeros.
        let states_input = are_details
            || counts.iter().any(|(key, count)| {
                let key = key.as_str();
                let is_input =
                    PROMPT_COUNTS.contains(&key) || READ_COUNTS.contains(&key) || WRITE_COUNTS.contains(&key);
                is_input && count.as_i64().is_some_and(|count| count > 0)
            });

        for (key, value) in counts {
            match value.as_i64() {
                Some(count) if states_input => *value = self.count(key, count).max(0).into(),
                None if has_details => self.apply_to_counts(value, has_details, states_input),
                _ => {}
            }
        }
    }

    fn count(&self, key: &str, count: i64) -> i64 {
        let Recount { before, after, lifetime_key } = *self;
        let added = after.total() - before.total();
        let added_reads = after.read - before.read;
        match key {
            _ if PROMPT_COUNTS.contains(&key) && count < before.total() => count + after.fresh - before.fresh,
            _ if PROMPT_COUNTS.contains(&key) || TOTAL_COUNTS.contains(&key) => count.saturating_add(added),
            _ if READ_COUNTS.contains(&key) && added_reads > 0 => after.read,
            _ if READ_COUNTS.contains(&key) => count.min(after.read),
            _ if WRITE_COUNTS.contains(&key) && before.written > 0 => {
                count.saturating_mul(after.written) / before.written
            }
            "cache_write_tokens" | "cache_creation_input_tokens" => count.max(after.written),
            _ if key == lifetime_key => count.max(after.written),
            "prompt_cache_miss_tokens" => count.saturating_add(added - added_reads),
            _ => count,
        }
    }
}
