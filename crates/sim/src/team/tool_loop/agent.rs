//! The time and tokens of a coding agent, which alternates between calls to a model and tools.
//!
//! The calls share one growing context: each call sends the whole context again, and adds to it. When the context grows
//! beyond a limit it is compacted, which takes time and makes it small again. A job is the whole work of one run.

use std::ops::AddAssign;

use crate::engine::Dist;
use crate::team::prices::Surcharges;

/// Parameters of a coding agent. Numbers are means; times are in seconds and sizes in tokens.
#[derive(Clone, Debug, PartialEq)]
pub struct ToolLoop {
    /// Number of calls for a task whose duration and number of calls the scenario does not give.
    pub calls: Dist,
    /// Time of a call, apart from the time to write its output.
    pub call_time: f64,
    /// Speed at which the model writes output.
    pub tokens_per_second: f64,
    /// Output tokens of a call.
    pub output: f64,
    /// Tool time after a call.
    pub tool_time: f64,
    /// Variation of the time per call between tasks, as the sigma of a lognormal factor.
    pub pace_spread: f64,
    /// Variation of `calls` between runs, as the sigma of a lognormal factor that all tasks of a run share.
    pub job_spread: f64,
    /// Size of a fresh context, which is the input of the first call.
    pub context: f64,
    /// Tokens that each call adds to the context.
    pub growth: f64,
    /// Share of a fresh context that is already in the cache.
    pub first_cached: f64,
    /// Share of the previous input that a call does not find in the cache.
    pub cache_miss: f64,
    /// Share of the new input that is billed as plain input instead of a cache write.
    pub uncached: f64,
    /// Time from the sending of a call until its prompt expires from the cache.
    pub cache_lifetime: f64,
    /// Size above which a context is compacted. It is larger than `compact_to` and `context`.
    pub compact_at: f64,
    /// Size of a context after a compaction.
    pub compact_to: f64,
    /// Time of a compaction.
    pub compact_time: f64,
    /// Output tokens of a compaction.
    pub compact_output: f64,
    /// A context below this size is kept for the next task. Any other context is cleared.
    pub keep_context: f64,
    /// Extra calls that an agent with a fresh context needs to learn the state of a job that is under way.
    pub orientation: f64,
    /// The shortest prompt that the model caches; 0 if every context is long enough.
    pub cache_min_tokens: f64,
    /// What calls with a long context cost on top of the agent's prices.
    pub surcharges: Surcharges,
}

impl Default for ToolLoop {
    fn default() -> ToolLoop {
        ToolLoop {
            calls: Dist::lognormal_median_sigma(30.0, 0.8),
            call_time: 1.7,
            tokens_per_second: 118.0,
            output: 430.0,
            tool_time: 2.5,
            pace_spread: 0.25,
            job_spread: 0.5,
            context: 33_000.0,
            growth: 1_100.0,
            first_cached: 0.75,
            cache_miss: 0.0,
            uncached: 0.0,
            cache_lifetime: 3_600.0,
            compact_at: 167_000.0,
            compact_to: 52_000.0,
            compact_time: 66.0,
            compact_output: 4_000.0,
            keep_context: 80_000.0,
            orientation: 4.0,
            cache_min_tokens: 0.0,
            surcharges: Surcharges::default(),
        }
    }
}

/// An agent's conversation. The default is a fresh one.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LoopContext {
    /// False until the conversation has begun.
    is_open: bool,
    /// Input of the next call.
    tokens: f64,
    /// The part of that input that is in the cache.
    cached: f64,
    /// The seconds of the latest call and its tools, for which the cache has aged when they end.
    age: f64,
}

impl LoopContext {
    pub(crate) fn is_fresh(&self) -> bool {
        !self.is_open
    }
}

/// The time and tokens of a number of calls.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LoopUsage {
    pub(crate) calls: u32,
    pub seconds: f64,
    /// All input tokens, including `cached` and `written`.
    pub input: f64,
    /// Input tokens that are read from the cache.
    pub cached: f64,
    /// Input tokens that are written to the cache.
    pub(crate) written: f64,
    pub output: f64,
    /// The surcharge for long prompts, in millionths of the currency.
    pub(crate) surcharge: f64,
}

impl AddAssign for LoopUsage {
    fn add_assign(&mut self, other: LoopUsage) {
        self.calls += other.calls;
        self.seconds += other.seconds;
        self.input += other.input;
        self.cached += other.cached;
        self.written += other.written;
        self.output += other.output;
        self.surcharge += other.surcharge;
    }
}

impl ToolLoop {
    /// Mean time of a call without its tools.
    pub fn model_seconds(&self) -> f64 {
        self.call_time + self.output / self.tokens_per_second
    }

    /// Mean time of a call and its tools.
    pub fn seconds_per_call(&self) -> f64 {
        self.model_seconds() + self.tool_time
    }

    /// Makes `calls` calls at the mean pace.
    pub fn run(&self, calls: u32, context: &mut LoopContext) -> LoopUsage {
        self.run_at(calls, self.seconds_per_call(), context)
    }

    /// Makes `calls` calls of `pace` seconds each. The input between two compactions is an arithmetic series, so the
    /// work is proportional to the number of compactions, not of calls.
    pub(crate) fn run_at(&self, calls: u32, pace: f64, context: &mut LoopContext) -> LoopUsage {
        let mut calls_left = f64::from(calls);
        let mut usage =
            LoopUsage { calls, seconds: calls_left * pace, output: calls_left * self.output, ..LoopUsage::default() };
        // The lifetime counts from the sending of a call, so the call and its tools use it up.
        let hit_share = if pace > self.cache_lifetime { 0.0 } else { 1.0 - self.cache_miss };
        let fresh_tokens = self.context;
        let mut plain_input = 0.0;

        while calls_left > 0.0 {
            if context.is_fresh() {
                *context = self.open_context(fresh_tokens);
            } else if context.tokens > self.compact_at {
                self.compact(context, &mut usage);
            }

            // The inputs of these calls grow evenly from `context.tokens` to `last_input`.
            let mut count = self.calls_before_compaction(context, calls_left);
            let is_too_short = context.tokens < self.cache_min_tokens;
            if is_too_short {
                count = count.min(((self.cache_min_tokens - context.tokens) / self.growth).ceil());
            }
            if let Some(end_of_tier) = self.surcharges.end_of_tier(context.tokens) {
                count = count.min(((end_of_tier - context.tokens) / self.growth).floor() + 1.0);
            }
            let last_input = context.tokens + self.growth * (count - 1.0);
            let total_input = count * context.tokens.midpoint(last_input);
            usage.input += total_input;
            let mut cached = 0.0;
            if is_too_short {
                plain_input += total_input;
                context.cached = 0.0;
            } else {
                // Every call but the first finds `hit_share` of the previous call's input in the cache.
                cached = context.cached + (total_input - last_input) * hit_share;
                context.cached = last_input * hit_share;
            }
            usage.cached += cached;
            usage.surcharge += self.surcharge(context.tokens, total_input, cached, count * self.output);

            context.tokens = last_input + self.growth;
            context.age = pace;
            calls_left -= count;
        }

        usage.written = (usage.input - usage.cached - plain_input) * (1.0 - self.uncached);
        usage
    }

    /// Shrinks a context, and adds the time and tokens of the compaction to `usage`.
    #[inline]
    fn compact(&self, context: &mut LoopContext, usage: &mut LoopUsage) {
        usage.seconds += self.compact_time;
        usage.input += context.tokens;
        usage.cached += context.cached;
        usage.output += self.compact_output;
        usage.surcharge += self.surcharge(context.tokens, context.tokens, context.cached, self.compact_output);
        *context = self.open_context(self.compact_to);
    }

    /// Returns the surcharge on the tokens of calls that are all in the tier of `prompt`, in millionths of the currency.
    #[inline]
    fn surcharge(&self, prompt: f64, input: f64, cached: f64, output: f64) -> f64 {
        if self.surcharges.is_empty() {
            return 0.0;
        }
        let prices = self.surcharges.at(prompt);
        let price_of_new_input = self.uncached * prices.input + (1.0 - self.uncached) * prices.cache_write;
        (input - cached) * price_of_new_input + cached * prices.cached_input + output * prices.output
    }

    /// Returns how many of `calls_left` calls are made before the context must be compacted.
    #[inline]
    fn calls_before_compaction(&self, context: &LoopContext, calls_left: f64) -> f64 {
        let room = (self.compact_at - context.tokens).max(0.0);
        if self.growth * calls_left <= room {
            return calls_left;
        }
        // The call that takes the context over the limit is still made.
        let calls_that_fit = (room / self.growth).floor() + 1.0;
        calls_that_fit.min(calls_left)
    }

    /// Returns the agent's parameters for overhead calls, which are the additional calls that teamwork causes. In
    /// recordings of pairs of agents, such calls wrote and read about two thirds as many new tokens as a call with the
    /// default parameters.
    pub(crate) fn on_overhead(&self) -> ToolLoop {
        const RELATIVE_SIZE: f64 = 2.0 / 3.0;
        let output = RELATIVE_SIZE * self.output;
        let growth = RELATIVE_SIZE * self.growth;
        ToolLoop { calls: Dist::Constant(1.0), output, growth, surcharges: self.surcharges.clone(), ..*self }
    }

    /// Accounts for `seconds` of idle time, in which the context's cache may expire. Returns the age of the cache, or
    /// `None` if it has expired or the conversation has not begun.
    pub(crate) fn pause(&self, seconds: f64, context: &mut LoopContext) -> Option<f64> {
        let age = context.age + seconds;
        if age > self.cache_lifetime {
            context.cached = 0.0;
            return None;
        }
        context.is_open.then_some(age)
    }

    /// Returns true if the agent keeps this context for its next task.
    pub(crate) fn keeps(&self, context: &LoopContext) -> bool {
        context.tokens < self.keep_context
    }

    /// Returns the context of a newly spawned subagent. At most `max_cached_share` of the context is in the cache.
    pub(crate) fn spawned(&self, max_cached_share: f64) -> LoopContext {
        let cached = self.context * self.first_cached.min(max_cached_share);
        LoopContext { cached, ..self.open_context(self.context) }
    }

    /// Returns a new or compacted context of this size. Only the system prompt, which other sessions share, is cached.
    fn open_context(&self, tokens: f64) -> LoopContext {
        LoopContext { is_open: true, tokens, cached: (self.context * self.first_cached).min(tokens), age: 0.0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::team::prices::{ListedPrices, ModelPrices};

    #[test]
    fn each_call_of_a_loop_pays_the_surcharge_of_its_own_prompt() {
        let prices = |factor: f64| ListedPrices::from_keys(&|key| ["input", "output"].contains(&key).then_some(factor));
        let list = ModelPrices::new(prices(1.0), vec![(2_000, prices(2.0)), (4_000, prices(5.0))]);
        let surcharges = list.surcharges(0, 0.0, None);
        let agent = ToolLoop { context: 1_000.0, growth: 1_000.0, output: 100.0, surcharges, ..ToolLoop::default() };

        // The prompts have 1,000 to 6,000 tokens. Two of them pay $1 more for a million tokens, and two $4 more.
        let usage = agent.run(6, &mut LoopContext::default());
        let expected = (3_100.0 + 4_100.0) + 4.0 * (5_100.0 + 6_100.0);
        assert!((usage.surcharge - expected).abs() < 1e-6, "{}", usage.surcharge);

        let flat = ToolLoop { surcharges: Surcharges::default(), ..agent }.run(6, &mut LoopContext::default());
        assert_eq!(LoopUsage { surcharge: 0.0, ..usage }, flat);
    }
}
