//! Input tokens. An agent knows what it has written or read; everything else costs tokens and time.
//!
//! ```text
//! input   = system + board + messages + context
//! context = briefing (first call) + unread outputs of dependencies + artifacts without a current copy + history
//! ```

use std::hint::cold_path;

use crate::engine::{BitMatrix, IdVec, Samplers};
use crate::record::{InputParts, StepKind};
use crate::simulation::api::{Attempt, AttemptBill, AttemptId, CompiledProfile, Context, Model, Size, reading_us};
use crate::team::{AgentId, Status};
use crate::workload::{ArtifactId, TaskId};

/// Bills the output, and the input that every call has: the system prompt, the board and unread messages.
#[inline(always)]
pub(crate) fn bill_prompt(cx: &mut Context<'_>, id: AttemptId, profile: &CompiledProfile, size: &Size) {
    let world = &mut *cx.world;
    let model = cx.model;
    let Attempt { agent, kind, bill, .. } = &mut world.attempts[id];

    let mut input = profile.fixed_input;
    // Two rare corrections share one branch, through the bitwise OR. Tasks that are not discovered yet take no room on
    // the board, and work may bring input tokens of its own.
    if (world.totals.hidden | size.input_tokens) > 0 {
        cold_path();
        input = input.saturating_sub(profile.tokens.board_per_task.saturating_mul(world.totals.hidden));
        if *kind == StepKind::Work {
            input = input.saturating_add(size.input_tokens);
        }
    }
    if model.reads_mail() {
        bill.parts.messages = world.team.mail.read(*agent).saturating_mul(profile.tokens.per_message);
        input = input.saturating_add(bill.parts.messages);
    }

    bill.input_tokens = input;
    bill.cached_tokens = profile.cached(input);
    bill.output_tokens = size.output_tokens;
}

/// What each agent has in its context.
#[derive(Clone, Debug)]
pub(crate) struct AgentContexts {
    /// The outputs of tasks that each agent knows.
    outputs: BitMatrix<AgentId, TaskId>,
    /// The agents that have a current copy of each artifact.
    copies: BitMatrix<ArtifactId, AgentId>,
    /// Whether an artifact exists before the run: a file that one task writes and none reads is new. Empty if artifacts
    /// are free to read.
    exists: IdVec<ArtifactId, bool>,
    sessions: IdVec<AgentId, Session>,
}

/// What an agent carries over from one call to the next.
#[derive(Clone, Copy, Debug, Default)]
struct Session {
    /// The tokens that the next call sends again.
    history: u32,
    /// The input that the next call sends for the first time: the briefing, or the input of an unanswered call.
    unread: Option<InputParts>,
}

/// Returns for each artifact whether it exists before the run, which it does if a task reads it or several write it.
fn find_existing_artifacts(model: &Model<'_>) -> IdVec<ArtifactId, bool> {
    let graph = model.graph();
    let mut exists: IdVec<ArtifactId, bool> = IdVec::new(graph.artifacts().len());
    let mut is_written = exists.clone();
    for task in graph.tasks() {
        for &artifact in &task.reads {
            exists[artifact] = true;
        }
        for &artifact in &task.writes {
            exists[artifact] |= is_written[artifact];
            is_written[artifact] = true;
        }
    }
    exists
}

impl Session {
    /// Adds the history, any unread input and `read_tokens` of files and outputs to the input of a call. The call's
    /// context, messages and output then become the history of the next call, up to `history_limit` tokens.
    #[inline(always)]
    fn add_context(&mut self, bill: &mut AttemptBill, read_tokens: u32, history_limit: u32) {
        let parts = &mut bill.parts;
        parts.reading = read_tokens;
        parts.history = self.history;
        let mut new_tokens = read_tokens;
        if let Some(InputParts { briefing, reading, messages, .. }) = self.unread {
            self.unread = None;
            parts.briefing = briefing;
            parts.reading = read_tokens.saturating_add(reading);
            parts.messages = parts.messages.saturating_add(messages);
            bill.input_tokens = bill.input_tokens.saturating_add(messages);
            new_tokens = parts.reading.saturating_add(briefing);
        }

        let context = new_tokens.saturating_add(self.history);
        let sent_tokens = context.saturating_add(parts.messages);
        self.history = sent_tokens.saturating_add(bill.output_tokens).min(history_limit);
        bill.input_tokens = bill.input_tokens.saturating_add(context);
    }
}

impl AgentContexts {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        // The messages of an unanswered call are sent again, which needs a session even if reading is free.
        let may_resend_mail = model.reads_mail() && model.rules().provider.can_fail();
        if !model.profiles().iter().any(CompiledProfile::reads) && !may_resend_mail {
            return None;
        }

        let graph = model.graph();
        let agents = model.agents();
        let artifacts_cost_tokens = model.profiles().iter().any(|profile| profile.tokens.per_artifact > 0);
        let exists = if artifacts_cost_tokens { find_existing_artifacts(model) } else { IdVec::default() };

        let outputs = BitMatrix::empty(agents, graph.len());
        let copies = BitMatrix::empty(exists.len(), agents);
        Some(AgentContexts { outputs, copies, exists, sessions: IdVec::new(agents) })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        self.copies.clear();
        for agent in cx.agents() {
            self.begin_session(cx, agent);
        }
    }

    /// Drops all that an agent knows, because a new process takes its place.
    #[inline]
    pub(crate) fn forget(&mut self, cx: &Context<'_>, agent: AgentId) {
        self.begin_session(cx, agent);
        for artifact in ArtifactId::all(self.copies.rows()) {
            self.copies.remove(artifact, agent);
        }
    }

    #[inline]
    fn begin_session(&mut self, cx: &Context<'_>, agent: AgentId) {
        let unread = InputParts { briefing: cx.model.profile(agent).tokens.briefing, ..InputParts::default() };
        self.sessions[agent] = Session { history: 0, unread: Some(unread) };
        self.outputs.clear_row(agent);
    }

    /// Makes all copies of some artifacts outdated, except the writer's.
    #[inline(always)]
    pub(crate) fn on_write<'a>(&mut self, writer: AgentId, artifacts: impl FnOnce() -> &'a [ArtifactId]) {
        // Copies are not tracked if artifacts are free to read.
        if self.exists.is_empty() {
            return;
        }
        for &artifact in artifacts() {
            self.copies.clear_row(artifact);
            self.copies.insert(artifact, writer);
        }
    }

    /// Adds the context to the input of a call, and returns the microseconds that it takes to read the input.
    #[inline(always)]
    pub(crate) fn read(&mut self, cx: &mut Context<'_>, id: AttemptId) -> f64 {
        let graph = cx.graph();
        let board = &cx.world.team.board;
        let Attempt { agent, kind, ref tasks, ref mut bill, .. } = cx.world.attempts[id];
        let profile = cx.model.profile(agent);
        let mut tokens = 0_u32;
        let mut reads_dependencies = profile.tokens.reads_dependencies;

        if let Some(script) = graph.script() {
            // A step that is not a call to a model reads nothing.
            if tasks.iter().any(|planned| !script.steps[planned.task.index()].is_call) {
                return 0.0;
            }
            // The input of a workflow's step already includes the earlier outputs.
            reads_dependencies = false;
        }

        for planned in tasks {
            let task = &graph[planned.task];
            self.outputs.insert(agent, planned.task);
            for &dependency in &task.depends_on {
                if self.outputs.contains(agent, dependency) || !reads_dependencies {
                    continue;
                }
                // A dependency that is found late may have no output yet. A dependency in the same batch is not read
                // either.
                let is_unwritten = board.status(dependency) != Status::Done && task.found_late.contains(&dependency);
                let is_in_batch = || tasks.len() > 1 && tasks.iter().any(|other| other.task == dependency);
                if is_unwritten || is_in_batch() {
                    continue;
                }
                self.outputs.insert(agent, dependency);
                let output_tokens = profile.tasks[dependency].output.saturating_sub(profile.tokens.overhead);
                tokens = tokens.saturating_add(output_tokens);
            }
            if profile.tokens.per_artifact > 0 && kind == StepKind::Work {
                cold_path();
                let artifacts = task.reads.iter().chain(&task.writes).copied();
                let fetched = self.fetch_copies(agent, artifacts);
                tokens = tokens.saturating_add(profile.tokens.per_artifact.saturating_mul(fetched));
            }
        }

        self.sessions[agent].add_context(bill, tokens, profile.tokens.history_limit);

        // A recorded call may have read more from the cache than the profile's share.
        bill.cached_tokens = bill.cached_tokens.max(profile.cached(bill.input_tokens));
        // With a prompt cache, the reading time depends on what the cache holds, so the cache mechanism adds it.
        if profile.tokens.cache_lifetime.is_none() { reading_us(profile, bill) } else { 0.0 }
    }

    /// Gives an agent a current copy of each of the `artifacts` that existed before the run. Returns the number of new
    /// copies.
    #[inline]
    fn fetch_copies(&mut self, agent: AgentId, artifacts: impl Iterator<Item = ArtifactId>) -> u32 {
        let mut fetched = 0;
        for artifact in artifacts {
            if self.exists[artifact] && !self.copies.contains(artifact, agent) {
                self.copies.insert(artifact, agent);
                fetched += 1;
            }
        }
        fetched
    }

    /// Rolls the context back, because the model never saw the call.
    pub(crate) fn on_unanswered(&mut self, attempt: &mut Attempt) {
        let parts = std::mem::take(&mut attempt.bill.parts);
        self.sessions[attempt.agent] = Session { history: parts.history, unread: Some(parts) };
    }
}
