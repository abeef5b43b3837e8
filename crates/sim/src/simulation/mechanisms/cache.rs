//! The provider's prompt cache, for tasks and for the steps of a workflow.
//!
//! A call reads the longest cached beginning of its prompt, and writes the rest. An entry is usable once the
//! answer to its call begins. Its lifetime counts from the sending of the last call that wrote or read it. A prompt that
//! is shorter than the model's minimum is plain input.
//!
//! A prompt starts with the system prompt, which all agents and requests with one profile and model share. What follows
//! is private: an agent's conversation, or the input and history of a role within one request. Tool loops have the
//! same lifetimes in closed form (`team/tool_loop/agent.rs`), but their first call finds a stated share of its prompt.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::engine::{IdVec, Samplers, Time};
use crate::simulation::api::{Attempt, AttemptBill, AttemptId, CallTime, Context, Model, WorkedBy, reading_us};
use crate::team::AgentId;
use crate::workload::Script;

/// The assumed time to the first token, if a call has only a total time. Hosted models usually take a few seconds.
const ASSUMED_FIRST_TOKEN_US: f64 = 3e6;

#[derive(Clone, Debug, Default)]
pub(crate) struct PromptCache {
    /// One for each pair of a profile and a model; see [`system_prompt_index`].
    system_prompts: Vec<Entry>,
    /// What follows the system prompt. There is one entry for each agent, or for each
    /// [`PromptPrefix::entry`](crate::workload::PromptPrefix) of a workflow that caches its roles.
    entries: Vec<Entry>,
    /// The calls that use the cache and have not been stored in it yet.
    calls: IdVec<AttemptId, Option<Call>>,
    /// When the answer to each call in service begins, earliest first. Calls that have ended are removed lazily.
    first_tokens: BinaryHeap<Reverse<(Time, AttemptId)>>,
}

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
struct Entry {
    longest: Cached,
    latest: Cached,
}

impl Entry {
    fn tokens_at(self, now: Time) -> u32 {
        self.longest.tokens_at(now).max(self.latest.tokens_at(now))
    }

    fn store(&mut self, prompt: Cached, now: Time) {
        for candidate in [self.latest, prompt] {
            let rank = |cached: Cached| (cached.tokens_at(now), cached.expires_at);
            if rank(candidate) > rank(self.longest) {
                self.longest = candidate;
            }
        }
        if (prompt.expires_at, prompt.tokens) > (self.latest.expires_at, self.latest.tokens) {
            self.latest = prompt;
        }
    }
}

/// How one call uses the cache.
#[derive(Clone, Copy, Debug)]
struct Call {
    /// The tokens of the whole prompt. The bill has twice as many if the agent was spawned twice.
    prompt: u32,
    system_tokens: u32,
    system_index: usize,
    /// The tokens of the agent's conversation that the next call sends again.
    conversation: u32,
    min_tokens: u32,
    lifetime: Time,
    /// The tokens that the call finds in the cache.
    hit: u32,
    /// `None` until the provider has accepted the call.
    sent_at: Option<Time>,
    /// When the answer begins; `None` until the model works on the call.
    first_token_at: Option<Time>,
}

/// A private beginning of a call's prompt, without the system prompt.
struct Beginning {
    entry: usize,
    /// The tokens that earlier calls may have left in the entry.
    readable: u32,
    /// The tokens that the call leaves there.
    written: u32,
}

/// Returns the workflow, if it caches the prompts of its roles.
fn script_with_cache<'a>(model: &'a Model<'_>) -> Option<&'a Script> {
    model.graph().script().filter(|script| script.cache_lifetime().is_some())
}

/// Returns the number of system prompts that each profile has: one for each named model, and one for all other calls.
fn prompts_per_profile(model: &Model<'_>) -> usize {
    1 + model.graph().script().map_or(0, |script| script.models.len())
}

/// Returns the place of an attempt's system prompt. The stronger profile of an escalation follows those of the team.
fn system_prompt_index(model: &Model<'_>, attempt: &Attempt) -> usize {
    let is_escalated = attempt.worked_by == WorkedBy::Stronger;
    let profile = if is_escalated { model.profiles().len() } else { model.profile_index(attempt.agent) };
    let named_model = model.graph().script().and_then(|script| script.steps[attempt.work()?.index()].model);
    profile * prompts_per_profile(model) + named_model.map_or(0, |index| 1 + index as usize)
}

/// Returns the private beginnings of a call's prompt. An escalated call has none, because it goes to another model.
fn beginnings<'a>(model: &'a Model<'_>, attempt: &Attempt, call: &Call) -> impl Iterator<Item = Beginning> + use<'a> {
    let mut of_agent = None;
    let mut of_role = &[][..];
    if attempt.worked_by != WorkedBy::Stronger {
        if let Some(script) = script_with_cache(model) {
            of_role = attempt.work().map_or(of_role, |task| script.prefixes_of(task));
        } else {
            let readable = attempt.bill.parts.history;
            of_agent = Some(Beginning { entry: attempt.agent.index(), readable, written: call.conversation });
        }
    }

    let of_role = of_role.iter().map(|prefix| Beginning {
        entry: prefix.entry as usize,
        readable: prefix.tokens,
        written: prefix.tokens,
    });
    of_agent.into_iter().chain(of_role)
}

/// Divides the input of a bill into the reads and the writes of a call.
fn split_input(bill: &mut AttemptBill, call: &Call) {
    let copies = bill.input_tokens / call.prompt;
    bill.cached_tokens = call.hit * copies;
    bill.parts.cache_write = bill.input_tokens - bill.cached_tokens;
}

/// Returns the microseconds in which a call reads its prompt. `input_tokens.rs` leaves them to the cache only if the
/// agent's profile has a cache.
fn reading_time_us(model: &Model<'_>, attempt: &Attempt, call: &Call) -> f64 {
    let profile = model.profile(attempt.agent);
    if profile.tokens.cache_lifetime.is_none() {
        return 0.0;
    }
    reading_us(profile, &AttemptBill { input_tokens: call.prompt, cached_tokens: call.hit, ..attempt.bill })
}

/// Returns the time from the start of a call's service until its answer begins, if nothing slows the call down.
fn time_to_first_token(model: &Model<'_>, attempt: &Attempt, call: &Call) -> Time {
    let bill = AttemptBill { input_tokens: call.prompt, cached_tokens: call.hit, ..attempt.bill };
    let prompt_us = reading_us(model.profile(attempt.agent), &bill);
    let first_token_us = match model.profile_in(attempt).latency {
        CallTime::Tokens { ttft_us, us_per_token } => ttft_us + us_per_token,
        CallTime::PerTask { .. } | CallTime::Recorded => ASSUMED_FIRST_TOKEN_US,
    };
    Time::from_us_f64(prompt_us + first_token_us).min(bill.call)
}

impl PromptCache {
    /// Returns `None` if neither a profile nor a workflow uses a prompt cache.
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let mut profiles = model.sources().chain(model.rules().hard_tasks.stronger.as_deref());
        let has_cache =
            script_with_cache(model).is_some() || profiles.any(|profile| profile.tokens.cache_lifetime.is_some());
        has_cache.then(PromptCache::default)
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        let system_prompts = (cx.model.profiles().len() + 1) * prompts_per_profile(cx.model);
        self.system_prompts.clear();
        self.system_prompts.resize(system_prompts, Entry::default());

        let entries = script_with_cache(cx.model).map_or(cx.model.agents(), |script| script.prefixes.len());
        self.entries.clear();
        self.entries.resize(entries, Entry::default());
        self.calls.fill(None);
        self.first_tokens.clear();
    }

    /// Drops the conversation of a crashed agent. The roles of a workflow do not belong to an agent.
    pub(crate) fn forget(&mut self, cx: &Context<'_>, agent: AgentId) {
        if script_with_cache(cx.model).is_none() {
            self.entries[agent.index()] = Entry::default();
        }
    }

    /// Divides the input of a call that starts into reads and writes of the cache, and returns the microseconds that
    /// they take.
    pub(crate) fn look_up(&mut self, cx: &mut Context<'_>, id: AttemptId) -> f64 {
        let attempt = &cx.world.attempts[id];
        let own_tokens = &cx.model.profile(attempt.agent).tokens;
        let tokens = &cx.model.profile_in(attempt).tokens;
        let of_workflow = cx.graph().script().and_then(Script::cache_lifetime);
        let Some(lifetime) = tokens.cache_lifetime.or(own_tokens.cache_lifetime).or(of_workflow) else { return 0.0 };

        // A workflow's tool steps and hidden steps send no prompt, so they neither read nor fill the cache.
        let AttemptBill { input_tokens: prompt, parts, .. } = attempt.bill;
        if prompt == 0 {
            return 0.0;
        }

        // The cache will hold this prompt, but not the call's output, which is new input to the next call.
        let conversation =
            parts.history.saturating_add(parts.briefing).saturating_add(parts.reading).saturating_add(parts.messages);
        let mut call = Call {
            prompt,
            system_tokens: tokens.system,
            system_index: system_prompt_index(cx.model, attempt),
            conversation: conversation.min(own_tokens.history_limit),
            min_tokens: cx.model.cache_min_tokens(attempt),
            lifetime,
            hit: 0,
            sent_at: None,
            first_token_at: None,
        };

        if prompt >= call.min_tokens {
            call.hit = self.find(cx, id, &call);
            split_input(&mut cx.world.attempts[id].bill, &call);
            *self.calls.entry(id) = Some(call);
        }
        reading_time_us(cx.model, &cx.world.attempts[id], &call)
    }

    /// Returns the length of the longest beginning of a call's prompt that the cache holds now.
    fn find(&mut self, cx: &Context<'_>, id: AttemptId, call: &Call) -> u32 {
        let now = cx.now();
        self.store_begun_answers(cx);

        let system = self.system_prompts[call.system_index].tokens_at(now);
        let private = beginnings(cx.model, &cx.world.attempts[id], call)
            .map(|beginning| self.entries[beginning.entry].tokens_at(now).min(beginning.readable))
            .max();
        let hit = system.saturating_add(private.unwrap_or(0)).min(call.prompt);
        // A beginning below the minimum is never stored by itself.
        if hit < call.min_tokens { 0 } else { hit }
    }

    /// Stores the prompts of all calls whose answers have begun by now.
    fn store_begun_answers(&mut self, cx: &Context<'_>) {
        while let Some(&Reverse((at, id))) = self.first_tokens.peek()
            && at <= cx.now()
        {
            self.first_tokens.pop();
            // The call may have ended, and another attempt may have taken its id.
            if self.calls[id].is_some_and(|call| call.first_token_at == Some(at)) {
                self.on_answer(cx, id);
            }
        }
    }

    /// Looks a call up again before it is sent. While it waited, entries may have expired or become usable.
    pub(crate) fn before_sending(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Some(earlier) = *self.calls.entry(id) else { return };
        let call = Call { hit: self.find(cx, id, &earlier), ..earlier };
        if call.hit == earlier.hit {
            return;
        }
        self.calls[id] = Some(call);

        let attempt = &mut cx.world.attempts[id];
        let extra_us = reading_time_us(cx.model, attempt, &call) - reading_time_us(cx.model, attempt, &earlier);
        let bill = &mut attempt.bill;
        split_input(bill, &call);

        let after_call = bill.latency - bill.call;
        bill.call = Time::from_us_f64((bill.call.as_us() as f64 + extra_us).max(0.0));
        bill.latency = bill.call + after_call;
    }

    /// Restarts the lifetime of what a call reads, now that the provider has accepted the call.
    pub(crate) fn on_sent(&mut self, cx: &Context<'_>, id: AttemptId) {
        let Some(call) = self.calls.entry(id) else { return };
        let attempt = &cx.world.attempts[id];
        let now = cx.now();
        call.sent_at = Some(now);
        if call.hit == 0 {
            return;
        }

        let expires_at = now + call.lifetime;
        let system_prompt = &mut self.system_prompts[call.system_index];
        system_prompt.store(Cached { tokens: system_prompt.tokens_at(now), expires_at }, now);
        for beginning in beginnings(cx.model, attempt, call) {
            let entry = &mut self.entries[beginning.entry];
            let tokens = entry.tokens_at(now).min(beginning.readable);
            if tokens > 0 {
                entry.store(Cached { tokens, expires_at }, now);
            }
        }
    }

    /// Notes when the answer to a call begins, now that the model works on the call. `slowdown` is the factor by which
    /// other calls on a shared server lengthen it. Only the first notice of a call counts.
    pub(crate) fn on_service(&mut self, cx: &Context<'_>, id: AttemptId, slowdown: f64) {
        let Some(call) = self.calls.entry(id) else { return };
        if call.first_token_at.is_some() {
            return;
        }

        let delay_us = time_to_first_token(cx.model, &cx.world.attempts[id], call).as_us() as f64 * slowdown;
        // Calls that start together all miss, however fast the model is.
        let at = cx.now() + Time::from_us_f64(delay_us.max(1.0));
        call.first_token_at = Some(at);
        self.first_tokens.push(Reverse((at, id)));
    }

    /// Stores the prompt of a call whose answer has begun, unless it has been stored already.
    pub(crate) fn on_answer(&mut self, cx: &Context<'_>, id: AttemptId) {
        let Some(call) = self.calls.entry(id).take() else { return };
        let Some(sent_at) = call.sent_at else { return };
        let now = cx.now();
        let expires_at = sent_at + call.lifetime;

        self.system_prompts[call.system_index].store(Cached { tokens: call.system_tokens, expires_at }, now);
        for beginning in beginnings(cx.model, &cx.world.attempts[id], &call) {
            self.entries[beginning.entry].store(Cached { tokens: beginning.written, expires_at }, now);
        }
    }

    /// Handles an attempt that is stopped. Its prompt is stored only if the answer had begun by then.
    pub(crate) fn on_interrupt(&mut self, cx: &Context<'_>, id: AttemptId) {
        let first_token_at = self.calls.entry(id).and_then(|call| call.first_token_at);
        if first_token_at.is_some_and(|at| at <= cx.now()) {
            self.on_answer(cx, id);
        } else {
            self.on_finish(id);
        }
    }

    /// Forgets the call of an attempt that ends. If it has got no answer, it has written nothing.
    pub(crate) fn on_finish(&mut self, id: AttemptId) {
        *self.calls.entry(id) = None;
    }
}
