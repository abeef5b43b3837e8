//! The prompt cache of a handwritten workflow. A role's prompt stays in it for a while after the answer. All roles of a
//! request share the profile's system prompt.

use crate::engine::Time;
use crate::simulation::api::{Attempt, AttemptId, Context};
use crate::team::AgentId;
use crate::workload::{Script, TaskId};

/// The beginning of a prompt that the cache holds.
#[derive(Clone, Copy, Debug, Default)]
struct Cached {
    tokens: u32,
    expires_at: Time,
}

impl Cached {
    fn tokens_at(self, now: Time) -> u32 {
        if now <= self.expires_at { self.tokens } else { 0 }
    }
}

/// The prompts with one beginning. A shorter prompt does not displace a longer one, but may outlast it.
#[derive(Clone, Copy, Debug, Default)]
struct CacheEntry {
    longest: Cached,
    latest: Cached,
}

#[derive(Clone, Debug, Default)]
pub(super) struct RoleCache {
    /// By [`PromptPrefix::entry`](crate::workload::PromptPrefix).
    entries: Vec<CacheEntry>,
    /// For each request, when its system prompt expires.
    system_prompts: Vec<Option<Time>>,
}

/// Returns `None` if the workflow has no cache. A trial that removes the expiry of the cache edits the profile.
fn lifetime(cx: &Context<'_>, script: &Script, agent: AgentId) -> Option<Time> {
    let stated = script.cache_lifetime()?;
    Some(cx.model.profile(agent).tokens.cache_lifetime.unwrap_or(stated))
}

impl RoleCache {
    pub(super) fn reset(&mut self, script: &Script) {
        self.entries.clear();
        self.system_prompts.clear();
        if script.cache_lifetime().is_some() {
            self.entries.resize(script.prefixes.len(), CacheEntry::default());
            self.system_prompts.resize(script.requests.len(), None);
        }
    }

    /// Splits the input of a call that is about to be sent into a read and a write of the cache.
    pub(super) fn look_up(&self, cx: &mut Context<'_>, script: &Script, id: AttemptId) {
        let now = cx.now();
        let Attempt { agent, task, bill, .. } = &mut cx.world.attempts[id];
        let prefixes = script.prefixes_of(*task);
        if prefixes.is_empty() {
            return;
        }

        let hits = prefixes.iter().map(|prefix| {
            let CacheEntry { longest, latest } = self.entries[prefix.entry as usize];
            longest.tokens_at(now).max(latest.tokens_at(now)).min(prefix.tokens)
        });
        let mut cached_tokens = hits.max().unwrap_or(0);
        let request = script.steps[task.index()].request as usize;
        if self.system_prompts[request].is_some_and(|expires_at| now <= expires_at) {
            cached_tokens = cached_tokens.saturating_add(cx.model.profile(*agent).tokens.system);
        }

        bill.cached_tokens = cached_tokens.min(bill.input_tokens);
        bill.parts.cache_write = bill.input_tokens - bill.cached_tokens;
    }

    /// Stores the prompt of a step that has been answered.
    pub(super) fn on_answer(&mut self, cx: &Context<'_>, script: &Script, task: TaskId, agent: AgentId) {
        let Some(lifetime) = lifetime(cx, script, agent) else { return };
        let now = cx.now();
        let expires_at = now + lifetime;
        for prefix in script.prefixes_of(task) {
            let entry = &mut self.entries[prefix.entry as usize];
            entry.latest = Cached { tokens: prefix.tokens, expires_at };
            if prefix.tokens >= entry.longest.tokens_at(now) {
                entry.longest = entry.latest;
            }
            self.system_prompts[script.steps[task.index()].request as usize] = Some(expires_at);
        }
    }
}
