//! Which tokens of a call count toward a rate limit.

/// The tokens of a call that a limit counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct CountedTokens {
    /// Input that is not read from the prompt cache. Cache writes are part of it.
    pub input: bool,
    /// Input that is read from the prompt cache.
    pub cached: bool,
    /// Output tokens.
    pub output: bool,
    /// A call counts as at least its `max_tokens`.
    pub max_tokens: bool,
}

impl CountedTokens {
    /// What a limit on tokens counts unless the scenario says otherwise.
    pub const DEFAULT: CountedTokens = CountedTokens { input: true, cached: false, output: true, max_tokens: false };

    /// Returns how many tokens of a call count. `input` includes `cached`.
    pub fn count(self, input: u32, cached: u32, output: u32) -> u64 {
        let mut total = 0;
        if self.input {
            total += u64::from(input.saturating_sub(cached));
        }
        if self.cached {
            total += u64::from(cached);
        }
        if self.output {
            total += u64::from(output);
        }
        total
    }

    /// Returns the minimum number of tokens that are counted for a call with this cap on its output.
    pub fn reserved(self, max_tokens: u32) -> u64 {
        if self.max_tokens { max_tokens.into() } else { 0 }
    }
}
