//! Input tokens. An agent knows what it has written or read; everything else costs tokens and time.
//!
//! ```text
//! input   = system + board + messages + context
//! context = briefing (first call) + unread outputs of dependencies + artifacts without a current copy + history
//! ```

use std::hint::cold_path;

use crate::engine::{BitMatrix, IdVec, Samplers, Time};
use crate::record::{InputParts, StepKind};
use crate::simulation::attempt::{Attempt, AttemptBill, Outcome};
use crate::simulation::compiled_profile::{CallTime, CompiledProfile};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::model::Model;
use crate::simulation::sizing::Size;
use crate::team::{AgentId, Status};
use crate::workload::{ArtifactId, TaskId};

/// Bills the output, and the input that every call has: the system prompt, the board and unread messages.
#[inline(always)]
pub(crate) fn bill_prompt(cx: &mut Context<'_>, id: AttemptId, size: &Size) {
    let (world, model) = (&mut *cx.world, cx.model);
    let Attempt { agent, kind, bill, .. } = &mut world.attempts[id];
    let profile = model.profile(*agent);
    let mut input = profile.fixed_input;
    if world.totals.hidden | size.input_tokens > 0 {
        cold_path();
        input = input.saturating_sub(profile.tokens.board_per_task.saturating_mul(world.totals.hidden));
        input = input.saturating_add(if *kind == StepKind::Work { size.input_tokens } else { 0 });
    }
    if model.reads_mail() {
        bill.parts.messages = world.team.mail.read(*agent).saturating_mul(profile.tokens.per_message);
        input = input.saturating_add(bill.parts.messages);
    }
    (bill.input_tokens, bill.cached_tokens, bill.output_tokens) = (input, profile.cached(input), size.output_tokens);
}

/// The outputs and artifacts that each agent has seen.
#[derive(Clone, Debug)]
pub(crate) struct InputReading {
    outputs: BitMatrix<AgentId, TaskId>,
    copies: BitMatrix<AgentId, ArtifactId>,
    /// Whether an artifact exists before the run: a file that one task writes and none reads is new. Empty if artifacts
    /// are free to read.
    exists: IdVec<ArtifactId, bool>,
}

impl InputReading {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        if !model.profiles().iter().any(CompiledProfile::reads) {
            return None;
        }
        let (graph, agents, mut exists) = (model.graph(), model.agents(), IdVec::default());
        if model.profiles().iter().any(|profile| profile.tokens.per_artifact > 0) {
            exists = IdVec::new(graph.artifacts().len());
            let mut is_written = exists.clone();
            for task in graph.tasks() {
                task.reads.iter().for_each(|&artifact| exists[artifact] = true);
                task.writes.iter().for_each(|&it| exists[it] |= std::mem::replace(&mut is_written[it], true));
            }
        }
        let (outputs, copies) = (BitMatrix::empty(agents, graph.len()), BitMatrix::empty(agents, exists.len()));
        Some(InputReading { outputs, copies, exists })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.outputs.clear();
        self.copies.clear();
    }

    /// Drops all that an agent knows, because a new process takes its place.
    pub(crate) fn forget(&mut self, agent: AgentId) {
        self.outputs.clear_row(agent);
        self.copies.clear_row(agent);
    }

    /// Makes all copies of some artifacts outdated, except the writer's.
    #[inline(always)]
    pub(crate) fn on_write(&mut self, writer: AgentId, artifacts: &[ArtifactId]) {
        for &artifact in if self.exists.is_empty() { &[] } else { artifacts } {
            AgentId::all(self.copies.rows()).for_each(|agent| self.copies.remove(agent, artifact));
            self.copies.insert(writer, artifact);
        }
    }

    /// Bills the outputs and artifacts that an attempt needs and its agent does not know yet.
    #[inline(always)]
    pub(crate) fn read(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let (graph, board) = (cx.graph(), &cx.world.team.board);
        let Attempt { agent, kind, ref tasks, ref mut bill, .. } = cx.world.attempts[id];
        let (profile, mut tokens) = (cx.model.profile(agent), 0_u32);
        for planned in tasks {
            let task = &graph[planned.task];
            self.outputs.insert(agent, planned.task);
            for &on in &task.depends_on {
                if self.outputs.contains(agent, on) || !profile.tokens.reads_dependencies {
                    continue;
                }
                let is_unwritten = task.found_late.contains(&on) && board.status(on) != Status::Done;
                if !is_unwritten && tasks.iter().all(|it| it.task != on) {
                    self.outputs.insert(agent, on);
                    tokens = tokens.saturating_add(profile.tasks[on].output.saturating_sub(profile.tokens.overhead));
                }
            }
            if profile.tokens.per_artifact > 0 && kind == StepKind::Work {
                cold_path();
                for &artifact in task.reads.iter().chain(&task.writes) {
                    if self.exists[artifact] && !self.copies.contains(agent, artifact) {
                        self.copies.insert(agent, artifact);
                        tokens = tokens.saturating_add(profile.tokens.per_artifact);
                    }
                }
            }
        }
        if tokens > 0 {
            (bill.parts.reading, bill.input_tokens) = (tokens, bill.input_tokens.saturating_add(tokens));
            bill.cached_tokens = profile.cached(bill.input_tokens);
        }
    }
}

/// What each agent carries from call to call: its history, its prompt cache and any input that was never answered.
#[derive(Clone, Debug)]
pub(crate) struct Sessions {
    sessions: IdVec<AgentId, Session>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Session {
    /// What the next call sends again.
    history: u32,
    cached: u32,
    cached_until: Time,
    /// What the latest call found in the cache.
    hit: u32,
    is_briefed: bool,
    /// The input of a call that was never answered, which the next call sends.
    unread: InputParts,
}

impl Sessions {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let is_used = model
            .profiles()
            .iter()
            .any(|it| it.tokens.briefing > 0 || it.tokens.history_limit > 0 || it.tokens.cache_lifetime.is_some());
        (is_used || model.scenario().mechanisms.provider.can_fail())
            .then(|| Sessions { sessions: IdVec::new(model.agents()) })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.sessions.fill(Session::default());
    }

    pub(crate) fn forget(&mut self, agent: AgentId) {
        self.sessions[agent] = Session::default();
    }

    /// Adds the session to the input of a call.
    pub(crate) fn extend(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Attempt { agent, bill, start, .. } = &mut cx.world.attempts[id];
        let (profile, session, parts) = (cx.model.profile(*agent), &mut self.sessions[*agent], &mut bill.parts);
        let (tokens, unread) = (&profile.tokens, std::mem::take(&mut session.unread));
        parts.history = session.history;
        parts.briefing =
            if std::mem::replace(&mut session.is_briefed, true) { unread.briefing } else { tokens.briefing };
        let without_reading = bill.input_tokens - parts.reading;
        parts.reading = parts.reading.saturating_add(unread.reading);
        parts.messages = parts.messages.saturating_add(unread.messages);
        let context = parts.history.saturating_add(parts.briefing).saturating_add(parts.reading);
        bill.input_tokens = without_reading.saturating_add(context).saturating_add(unread.messages);
        let sent = context.saturating_add(parts.messages);
        session.history = sent.saturating_add(bill.output_tokens).min(tokens.history_limit);
        if tokens.cache_lifetime.is_some() {
            let held = if *start <= session.cached_until { session.cached } else { 0 };
            bill.cached_tokens = held.min(tokens.system.saturating_add(parts.history));
            parts.cache_write = bill.input_tokens - bill.cached_tokens;
            session.hit = bill.cached_tokens;
            // The output of this call is new input to the next.
            session.cached = tokens.system.saturating_add(sent.min(tokens.history_limit));
        } else {
            bill.cached_tokens = profile.cached(bill.input_tokens);
        }
    }

    /// Bills the cached input of a call in full if the cache has expired by the time `at` which it is sent.
    #[inline]
    pub(crate) fn expire_cache(&mut self, cx: &mut Context<'_>, id: AttemptId, at: Time) {
        let Attempt { agent, bill, .. } = &mut cx.world.attempts[id];
        let session = &mut self.sessions[*agent];
        if session.hit > 0 && at > session.cached_until {
            let (profile, before) = (cx.model.profile(*agent), *bill);
            let missed = std::mem::take(&mut session.hit).min(bill.cached_tokens);
            bill.cached_tokens -= missed;
            bill.parts.cache_write = bill.parts.cache_write.saturating_add(missed);
            let longer = Time::from_us_f64(reading_us(profile, bill) - reading_us(profile, &before));
            (bill.call, bill.latency) = (bill.call + longer, bill.latency + longer);
        }
    }

    /// The lifetime of the cache counts from the moment at which the provider reads the prompt.
    #[inline]
    pub(crate) fn on_sent(&mut self, cx: &mut Context<'_>, id: AttemptId, begin: Time) {
        let agent = cx.world.attempts[id].agent;
        if let Some(lifetime) = cx.model.profile(agent).tokens.cache_lifetime {
            self.expire_cache(cx, id, begin);
            self.sessions[agent].cached_until = begin + lifetime;
        }
    }

    /// Rolls the context back if the model never saw the call.
    #[inline]
    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        if outcome == Outcome::Unanswered {
            let attempt = &mut cx.world.attempts[id];
            let session = &mut self.sessions[attempt.agent];
            session.unread = std::mem::take(&mut attempt.bill.parts);
            (session.history, session.cached) = (session.unread.history, session.hit);
        }
    }
}

/// Returns the time to read an input. Without a prompt cache the history takes none, as providers keep the prefix of a
/// conversation. A recorded time already includes its recorded input.
#[inline(always)]
pub(crate) fn reading_us(profile: &CompiledProfile, bill: &AttemptBill) -> f64 {
    let parts = &bill.parts;
    let (fresh, cached) = match (&profile.latency, profile.tokens.cache_lifetime) {
        (CallTime::Recorded, _) => (parts.reading.saturating_add(parts.briefing).saturating_add(parts.messages), 0),
        (_, Some(_)) => (bill.input_tokens - bill.cached_tokens, bill.cached_tokens),
        (_, None) => {
            let new = bill.input_tokens - parts.history;
            (new - profile.cached(new), profile.cached(new))
        }
    };
    f64::from(fresh) * profile.us_per_input_token + f64::from(cached) * profile.us_per_cached_token
}
