//! The rate limits that a provider stated in its responses to a recorded program.

use serde::{Deserialize, Serialize};

use crate::engine::Time;
use crate::trace::model::Usage;

const MINUTE_SECONDS: f64 = 60.0;
/// A run has reached a limit if it used this share of what a full token bucket admits. Pauses after refusals leave some
/// of it unused.
const REACHED_SHARE: f64 = 0.8;
/// A limit did not hold for a run that used this share, for example because the program has several keys. The margin
/// allows for providers that estimate the tokens of a call.
const EXCEEDED_SHARE: f64 = 1.1;

/// What a limit counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LimitUnit {
    Requests,
    Tokens,
    InputTokens,
    OutputTokens,
}

impl LimitUnit {
    pub(in crate::trace) const ALL: [LimitUnit; 4] =
        [LimitUnit::Requests, LimitUnit::Tokens, LimitUnit::InputTokens, LimitUnit::OutputTokens];

    /// Returns the key of the limit in a recording.
    pub(in crate::trace) fn key(self) -> &'static str {
        match self {
            LimitUnit::Requests => "limit_requests",
            LimitUnit::Tokens => "limit_tokens",
            LimitUnit::InputTokens => "limit_input_tokens",
            LimitUnit::OutputTokens => "limit_output_tokens",
        }
    }

    pub fn noun(self) -> &'static str {
        match self {
            LimitUnit::Requests => "request",
            LimitUnit::Tokens => "token",
            LimitUnit::InputTokens => "input token",
            LimitUnit::OutputTokens => "output token",
        }
    }

    pub fn counts_input(self) -> bool {
        matches!(self, LimitUnit::Tokens | LimitUnit::InputTokens)
    }

    pub fn counts_output(self) -> bool {
        matches!(self, LimitUnit::Tokens | LimitUnit::OutputTokens)
    }
}

/// One limit of one model, and how much of it the recorded run used.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StatedLimit {
    pub model: String,
    pub unit: LimitUnit,
    pub per_minute: u64,
    /// The requests or tokens of all answers, without the input that was read from the cache.
    used: u64,
    /// The input that was read from the cache, if the limit counts input.
    cached: u64,
    /// The time from the model's first call to its last.
    duration_us: u64,
}

impl StatedLimit {
    pub(in crate::trace) fn new(
        model: &str,
        unit: LimitUnit,
        per_minute: u64,
        answers: impl Iterator<Item = Usage>,
        duration: Time,
    ) -> StatedLimit {
        let mut used = 0;
        let mut cached = 0;
        for usage in answers {
            let [input, cache_read, output] =
                [usage.input, usage.cache_read, usage.output].map(|tokens| u64::from(tokens.unwrap_or(0)));
            used += u64::from(unit == LimitUnit::Requests);
            if unit.counts_input() {
                used += input.saturating_sub(cache_read);
                cached += cache_read;
            }
            if unit.counts_output() {
                used += output;
            }
        }
        StatedLimit { model: model.to_owned(), unit, per_minute, used, cached, duration_us: duration.as_us() }
    }

    /// Returns the minutes that the limit needs to supply what the run used.
    pub fn minutes_used(&self, counts_cached: bool) -> f64 {
        let cached = if counts_cached { self.cached } else { 0 };
        self.used.saturating_add(cached) as f64 / self.per_minute as f64
    }

    pub(super) fn is_reached(&self) -> bool {
        self.used_share() >= REACHED_SHARE
    }

    pub(in crate::trace) fn is_exceeded(&self) -> bool {
        self.used_share() > EXCEEDED_SHARE
    }

    /// Compares the run with a bucket that holds one minute's allowance at the start, and refills evenly.
    fn used_share(&self) -> f64 {
        let counts_cached = false;
        let available_minutes = 1.0 + Time::from_us(self.duration_us).as_secs() / MINUTE_SECONDS;
        self.minutes_used(counts_cached) / available_minutes
    }
}
