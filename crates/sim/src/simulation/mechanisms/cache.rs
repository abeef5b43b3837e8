//! The provider's prompt cache: the prefix of an agent's last prompt is cheap to send again until it expires.
//!
//! A prompt starts with the system prompt and the conversation's history. Only that part can be found in the cache. The
//! rest of the prompt is written to the cache, and is part of the history in the agent's next call.

use crate::engine::{IdVec, Samplers, Time};
use crate::simulation::api::{Attempt, AttemptId, Context, Model, reading_us};
use crate::team::AgentId;

#[derive(Clone, Debug)]
pub(crate) struct PromptCache {
    prefixes: IdVec<AgentId, CachedPrefix>,
}

/// What the cache holds for one agent.
#[derive(Clone, Copy, Debug, Default)]
struct CachedPrefix {
    /// The length of the prefix.
    tokens: u32,
    expires_at: Time,
    /// The number of tokens that the latest call found in the cache.
    hit_tokens: u32,
}

impl PromptCache {
    /// Returns `None` if no profile uses a prompt cache, or if a workflow caches the prompts of its roles instead.
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        if model.graph().script().is_some_and(|script| script.cache_lifetime().is_some()) {
            return None;
        }
        let has_cache = model.profiles().iter().any(|profile| profile.tokens.cache_lifetime.is_some());
        has_cache.then(|| Self { prefixes: IdVec::new(model.agents()) })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.prefixes.fill(CachedPrefix::default());
    }

    pub(crate) fn forget(&mut self, agent: AgentId) {
        self.prefixes[agent] = CachedPrefix::default();
    }

    /// Splits the input of a call into reads and writes of the cache, and returns the microseconds that they take.
    pub(crate) fn look_up(&mut self, cx: &mut Context<'_>, id: AttemptId) -> f64 {
        let Attempt { agent, bill, start, .. } = &mut cx.world.attempts[id];
        let profile = cx.model.profile(*agent);
        let prefix = &mut self.prefixes[*agent];
        let settings = &profile.tokens;
        if settings.cache_lifetime.is_none() {
            return 0.0;
        }

        // A workflow's tool steps and hidden steps send no prompt, so they neither read nor fill the cache.
        if bill.input_tokens == 0 {
            prefix.hit_tokens = 0;
            return 0.0;
        }

        // The system prompt and the history are read from the cache, as far as the cache still holds them.
        let parts = &mut bill.parts;
        let available_tokens = if *start <= prefix.expires_at { prefix.tokens } else { 0 };
        let reusable_tokens = settings.system.saturating_add(parts.history).min(bill.input_tokens);
        prefix.hit_tokens = available_tokens.min(reusable_tokens);
        bill.cached_tokens = prefix.hit_tokens;
        parts.cache_write = bill.input_tokens - prefix.hit_tokens;

        // The cache now holds this prompt. It does not hold the call's output, which is new input to the next call.
        let conversation_tokens =
            parts.history.saturating_add(parts.briefing).saturating_add(parts.reading).saturating_add(parts.messages);
        prefix.tokens = settings.system.saturating_add(conversation_tokens.min(settings.history_limit));

        reading_us(profile, bill)
    }

    /// Turns a call's cache hit into a miss if the cached prefix has expired while the call waited to be sent.
    pub(crate) fn expire(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Attempt { agent, bill, .. } = &mut cx.world.attempts[id];
        let prefix = &mut self.prefixes[*agent];
        if prefix.hit_tokens == 0 || cx.world.team.now <= prefix.expires_at {
            return;
        }

        let bill_with_hit = *bill;
        let expired_tokens = prefix.hit_tokens.min(bill.cached_tokens);
        prefix.hit_tokens = 0;
        bill.cached_tokens -= expired_tokens;
        bill.parts.cache_write = bill.parts.cache_write.saturating_add(expired_tokens);

        // The expired tokens are now read at the speed of uncached input.
        let profile = cx.model.profile(*agent);
        let extra_time = Time::from_us_f64(reading_us(profile, bill) - reading_us(profile, &bill_with_hit));
        bill.call += extra_time;
        bill.latency += extra_time;
    }

    /// Restarts the lifetime of the agent's prefix, which counts from the moment at which the provider reads the
    /// prompt.
    pub(crate) fn on_sent(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Attempt { agent, bill, .. } = &cx.world.attempts[id];
        if bill.input_tokens == 0 {
            return;
        }

        let agent = *agent;
        let lifetime = cx.model.profile(agent).tokens.cache_lifetime.unwrap_or_default();
        self.prefixes[agent].expires_at = cx.now() + lifetime;
    }

    /// Undoes the cache write of a call that got no answer. Only the tokens that the call found in the cache remain.
    pub(crate) fn on_unanswered(&mut self, agent: AgentId) {
        let prefix = &mut self.prefixes[agent];
        prefix.tokens = prefix.hit_tokens;
    }
}
