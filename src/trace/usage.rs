//! The definition of token usage that every importer maps to. docs/logs.md lists the mappings.

use std::ops::AddAssign;

use serde_json::Value;

use crate::trace::model::{Trace, TraceStep};

/// Step key for the part of the cache write that has a lifetime of one hour.
const CACHE_WRITE_1H: &str = "x.cache_write_1h_tokens";
/// Step key that marks a side call.
const SIDE_CALL: &str = "x.side_call";

/// Step key that marks a call in fast mode.
const FAST: &str = "x.fast";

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
    /// Set for a single call in fast mode, which has higher prices.
    pub(crate) is_fast: bool,
}

impl TokenUsage {
    /// Returns the size of the whole prompt, cached or not.
    pub fn input(self) -> u64 {
        self.fresh_input + self.cache_read + self.cache_write + self.cache_write_1h
    }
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
        self.usage.input.or(self.usage.output)?;
        let count = |tokens: Option<u32>| u64::from(tokens.unwrap_or(0));
        let (cache_read, written) = (count(self.usage.cache_read), count(self.usage.cache_write));
        let cache_write_1h = self.more().extra.get(CACHE_WRITE_1H).and_then(Value::as_u64).unwrap_or(0).min(written);
        Some(TokenUsage {
            fresh_input: count(self.usage.input).saturating_sub(cache_read + written),
            cache_read,
            cache_write: written - cache_write_1h,
            cache_write_1h,
            output: count(self.usage.output),
            is_fast: self.more().extra.get(FAST) == Some(&Value::Bool(true)),
        })
    }

    /// Records how much of the cache write has a lifetime of one hour.
    pub fn set_cache_write_1h(&mut self, tokens: u32) {
        if tokens > 0 {
            self.more_mut().extra.set(CACHE_WRITE_1H, tokens);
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
        let own = step.model.map(|model| self.name(model));
        own.or_else(|| self.header.agents.get(step.agent.index())?.model.as_deref())
    }
}
