//! The prompt cache of a handwritten workflow. A role's prompt stays in it for a while after the answer. All roles of a
//! request share the profile's system prompt.

use crate::engine::Time;
use crate::simulation::api::{Attempt, AttemptId, Context};
use crate::workload::{Script, TaskId};

#[derive(Clone, Debug, Default)]
pub(super) struct RoleCache {
    /// For each task, when its call was answered. Empty if the workflow has no cache.
    answered: Vec<Option<Time>>,
    /// For each request, when its latest call was answered.
    latest_answers: Vec<Option<Time>>,
}

impl RoleCache {
    pub(super) fn reset(&mut self, script: &Script) {
        self.answered.clear();
        self.latest_answers.clear();
        if script.cache_lifetime().is_some() {
            self.answered.resize(script.steps.len(), None);
            self.latest_answers.resize(script.requests.len(), None);
        }
    }

    /// Splits the input of a call that is about to be sent into a read and a write of the cache.
    pub(super) fn look_up(&self, cx: &mut Context<'_>, script: &Script, id: AttemptId) {
        let now = cx.now();
        let Attempt { agent, task, bill, .. } = &mut cx.world.attempts[id];
        let Some(lifetime) = script.cache_lifetime() else { return };
        let Some(cache) = script.controls[task.index()].cache else { return };

        // A trial that removes the expiry of the cache edits the profile.
        let settings = &cx.model.profile(*agent).tokens;
        let lifetime = settings.cache_lifetime.unwrap_or(lifetime);
        let is_fresh = |written_at: Option<Time>| written_at.is_some_and(|at| now <= at + lifetime);

        let mut cached_tokens = 0_u32;
        if is_fresh(self.latest_answers[script.steps[task.index()].request as usize]) {
            cached_tokens = settings.system;
        }
        if is_fresh(cache.source.and_then(|source| self.answered[source as usize])) {
            cached_tokens = cached_tokens.saturating_add(cache.common_tokens);
        }
        bill.cached_tokens = cached_tokens.min(bill.input_tokens);
        bill.parts.cache_write = bill.input_tokens - bill.cached_tokens;
    }

    pub(super) fn on_answer(&mut self, script: &Script, task: TaskId, now: Time) {
        if let Some(cache) = script.controls.get(task.index()).and_then(|control| control.cache) {
            self.answered[cache.entry as usize] = Some(now);
            self.latest_answers[script.steps[task.index()].request as usize] = Some(now);
        }
    }
}
