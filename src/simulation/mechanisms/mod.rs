//! The optional parts of a simulation, and the order in which their hooks run.
//!
//! A mechanism keeps its state private, sees only a [`Context`], and never calls another mechanism. Whatever passes
//! between two of them passes through this file or is an [`KernelEffect`]. A mechanism that the scenario does not use is `None`.

mod batching;
mod consistency;
pub(super) mod coordination;
mod discovery;
mod dispatch;
mod failure;
pub(super) mod faults;
mod learned;
mod panels;
mod provider;
mod reading;
mod resources;
mod tool_loop;
mod variation;

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{Samplers, Time};
use crate::record::StepKind;
use crate::simulation::attempt::{AttemptVerdict, Conflict, Gate, Hold, Outcome};
use crate::simulation::context::Context;
use crate::simulation::event::{Activity, AttemptId};
use crate::simulation::model::Model;
use crate::simulation::sizing;
use crate::simulation::world::{KernelEffect, World};
use crate::team::AgentId;
use crate::workload::{ArtifactId, TaskId};

/// Declares the optional mechanisms. Each has `new(&Model, &Samplers) -> Option<Self>` and `reset(&mut Context)`.
macro_rules! mechanisms {
    ($($name:ident: $type:ty,)*) => {
        #[derive(Clone)]
        pub(super) struct Mechanisms {
            pub(super) coordination: coordination::Coordination,
            pub(super) dispatch: dispatch::Dispatch,
            $(pub(super) $name: Option<Box<$type>>,)*
        }

        impl Mechanisms {
            pub(super) fn new(model: &Model<'_>, world: &World, samplers: &Samplers) -> Mechanisms {
                Mechanisms {
                    coordination: coordination::Coordination::new(model, world, samplers),
                    dispatch: dispatch::Dispatch::new(model),
                    $($name: <$type>::new(model, samplers).map(Box::new),)*
                }
            }

            /// A run begins.
            pub(super) fn reset(&mut self, cx: &mut Context<'_>) {
                self.coordination.reset(cx);
                self.dispatch.reset(cx);
                faults::reset(cx);
                $(each!(self: $name.reset(cx));)*
            }
        }
    };
}

/// Calls hooks in order, skipping absent mechanisms.
macro_rules! each {
    ($all:ident: $($name:ident.$hook:ident($($argument:expr),*)),+) => {
        $(if let Some(it) = &mut $all.$name {
            it.$hook($($argument),*);
        })+
    };
}

/// Like `each`, but returns as soon as a mechanism holds the attempt.
macro_rules! gates {
    ($all:ident: $($name:ident.$hook:ident($($argument:expr),*)),+) => {
        $(if let Some(it) = &mut $all.$name {
            it.$hook($($argument),*)?;
        })+
    };
}

mechanisms! {
    batching: batching::Batcher,
    breaker: failure::Breaker,
    checkpoints: failure::Checkpoints,
    contents: consistency::Contents,
    discovery: discovery::Discoveries,
    hedging: failure::Hedging,
    history: consistency::History,
    learned: learned::LearnedAgents,
    locks: consistency::Locks,
    loops: tool_loop::hooks::Loops,
    panels: panels::Panels,
    provider: provider::ProviderState,
    reading: reading::InputReading,
    resources: resources::Resources,
    variation: variation::LatencyVariation,
}

/// How close a run is to its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Completion {
    Open,
    /// The audit waits for the attempts under way. No new work starts.
    Draining,
    Complete,
}

/// The hooks, in the order of an attempt's life.
impl Mechanisms {
    pub(super) fn on_round(&mut self, cx: &mut Context<'_>) {
        self.coordination.begin_round(cx);
        each!(self: variation.on_round(cx));
    }

    /// Adds further tasks to a planned attempt.
    #[inline]
    pub(super) fn extend_batch(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        if let Some(batching) = &mut self.batching {
            let more = batching.gather(cx, id, &self.coordination.view(cx.world, cx.world.attempts[id].agent));
            cx.world.attempts[id].tasks.extend_from_slice(more);
        }
    }

    /// Writes the bill of an attempt that starts, and draws its fate.
    #[inline(always)]
    pub(super) fn size(&mut self, cx: &mut Context<'_>, id: AttemptId, messages: u32) {
        if let Some(call_us) = self.learned.as_mut().and_then(|learned| learned.size(cx, id)) {
            return faults::settle_latency(cx, id, call_us, 0.0);
        }
        let attempt = &cx.world.attempts[id];
        let left = self.checkpoints.as_ref().map_or(1.0, |checkpoints| checkpoints.left(attempt.task));
        if let Some(loops) = &mut self.loops {
            let call_us = loops.size(cx, id, left);
            return faults::settle_latency(cx, id, call_us, 0.0);
        }
        let mut size = if attempt.tasks.is_empty() {
            sizing::talk(cx, id, messages)
        } else {
            let reports = if sizing::reports(cx, attempt.agent) { attempt.tasks.len() as u32 } else { 0 };
            sizing::work(cx, attempt.agent, &attempt.tasks, attempt.ordinal, left, reports)
        };

        each!(self: panels.resize(cx, id, &mut size));
        reading::bill_prompt(cx, id, size.output_tokens);
        each!(self: reading.resize(cx, id, &mut size), variation.resize(cx, id, &mut size));
        faults::settle_latency(cx, id, size.call_us, size.tool_us);
    }

    #[inline(always)]
    pub(super) fn on_start(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let latency = cx.world.attempts[id].bill.latency;
        let full = self.checkpoints.as_mut().map_or(latency, |checkpoints| checkpoints.plan(cx, id));
        faults::draw_crash(cx, id, full);
        each!(self: contents.read(cx, id), history.on_start(id), locks.on_start(id), resources.on_start(id));
        each!(self: hedging.on_start(cx, id), panels.on_start(cx, id), provider.on_start(cx, id));
        self.coordination.on_start(cx, id);
    }

    /// Sends the call. Continues with the time of its reply, or of the first lock that it needs.
    #[inline(always)]
    pub(super) fn send(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate<Time> {
        if self.coordination.has_gates() {
            self.coordination.before_call(cx, id)?;
        }
        let mut begin = cx.now();
        if let Some(provider) = &mut self.provider {
            each!(self: reading.expire_cache(cx, id, begin));
            begin = provider.send(cx, id)?;
        }
        each!(self: reading.on_sent(cx, id, begin));
        faults::on_sent(cx, id, begin);
        let under_locks = self.locks.as_mut().map_or(Time::ZERO, |locks| locks.plan(cx, id, begin));
        let time = cx.world.attempts[id].bill.latency - under_locks;
        Continue(begin + self.provider.as_mut().map_or(time, |provider| provider.first_call(cx, id, time)))
    }

    #[inline(always)]
    pub(super) fn during_call(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        gates!(self: provider.next_call(cx, id), locks.take_next(cx, id));
        Continue(())
    }

    /// The way from the reply to the commit. An attempt that resumes starts over, and passes the gates behind it at once.
    #[inline(always)]
    pub(super) fn before_commit(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        if let Some(Break(Hold::Until(end))) = self.loops.as_mut().map(|loops| loops.merge(cx, id)) {
            gates!(self: provider.resume_loop(cx, id, end));
            return Break(Hold::Until(end));
        }
        gates!(self: learned.run_tests(cx, id), resources.serve(cx, id));
        if self.panels.is_some() && !self.is_recorded(cx, id) {
            let is_hedged = self.hedging.as_ref().is_some_and(|hedging| hedging.is_hedged(cx.world.attempts[id].task));
            gates!(self: panels.hand_in(cx, id, is_hedged));
        }
        gates!(self: locks.take_for_write(cx, id));
        if let Some(until) = self.contents.as_mut().and_then(|contents| contents.repair(cx, id)) {
            each!(self: history.catch_up(id));
            return Break(Hold::Until(until));
        }
        if let Some(until) = self.history.as_mut().and_then(|history| history.rebase(cx, id)) {
            each!(self: resources.repeat_last(id));
            return Break(Hold::Until(until));
        }
        if self.coordination.has_gates() { self.coordination.before_commit(cx, id) } else { Continue(()) }
    }

    /// Returns the conflict of a planned task with the work accepted since the attempt read its artifacts.
    #[inline(always)]
    pub(super) fn conflict(&self, cx: &Context<'_>, id: AttemptId, index: usize) -> Option<Conflict> {
        if self.contents.as_ref().is_some_and(|contents| contents.rejects(cx, id, index))
            || self.locks.as_ref().is_some_and(|locks| locks.has_expired(id))
        {
            return Some(Conflict::Stale);
        }
        self.history.as_ref()?.conflict(cx, id, index, |other| self.coordination.has_seen(id, other))
    }

    /// Returns true if a task turns out to depend on one that is not done.
    #[inline]
    pub(super) fn finds_dependency(&self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) -> bool {
        self.discovery.is_some() && discovery::finds_dependency(cx, task, agent)
    }

    #[inline(always)]
    pub(super) fn on_accept(&mut self, cx: &mut Context<'_>, id: AttemptId, index: usize) {
        let (agent, task) = (cx.world.attempts[id].agent, cx.world.attempts[id].tasks[index].task);
        self.on_done(cx, task, agent);
        each!(self: hedging.on_accept(cx, id, task), history.on_accept(cx, task), contents.write(cx, id, index, None));
        each!(self: reading.on_write(agent, &cx.graph()[task].writes), loops.on_accept(agent, task));
        self.coordination.on_write(cx, agent, task, false);
    }

    /// A task is done, through an attempt or by a protocol's decision.
    #[inline(always)]
    pub(super) fn on_done(&mut self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
        cx.world.progress.note_success(cx.world.tasks[task].attempts);
        self.dispatch.count(cx.world, task, false);
        each!(self: discovery.on_done(cx, task, agent));
    }

    /// An attempt that crashes leaves part of an update in an artifact.
    pub(super) fn on_partial_write(&mut self, cx: &mut Context<'_>, id: AttemptId, index: usize, artifact: ArtifactId) {
        let (agent, task) = (cx.world.attempts[id].agent, cx.world.attempts[id].tasks[index].task);
        each!(self: contents.write(cx, id, index, Some(artifact)), reading.on_write(agent, &[artifact]));
        self.coordination.on_write(cx, agent, task, true);
    }

    #[inline(always)]
    pub(super) fn on_verdict(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId, verdict: AttemptVerdict) {
        each!(self: checkpoints.on_verdict(task, verdict), breaker.on_verdict(cx, agent, verdict));
        self.coordination.on_verdict(cx, agent, task, verdict);
    }

    /// An attempt is stopped before its time.
    pub(super) fn on_interrupt(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        each!(self: locks.leave_queue(cx, id), resources.leave(cx, id), provider.on_interrupt(cx, id));
    }

    /// An attempt has ended and is about to be billed.
    #[inline(always)]
    pub(super) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        if outcome == Outcome::NoProgress && cx.world.attempts[id].kind == StepKind::Work {
            each!(self: breaker.on_verdict(cx, cx.world.attempts[id].agent, AttemptVerdict::Rejected));
        }
        each!(self: learned.on_finish(cx, id, outcome), reading.on_finish(cx, id, outcome));
        each!(self: hedging.on_finish(cx, id), panels.on_finish(cx, id, outcome), loops.on_finish(cx, id));
        self.coordination.on_finish(cx, id, outcome);
    }

    /// An attempt ceases to exist, and must hold nothing afterwards.
    #[inline]
    pub(super) fn on_dispose(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        each!(self: locks.release(cx, id), hedging.forget(id));
    }

    pub(super) fn on_crash(&mut self, cx: &mut Context<'_>, agent: AgentId) {
        each!(self: locks.on_crash(cx, agent), reading.forget(agent), loops.on_crash(agent));
        self.coordination.on_crash(cx, agent);
    }

    /// Runs the final checks once all tasks are reported done. They may reopen tasks.
    #[inline(always)]
    pub(super) fn completion(&mut self, cx: &mut Context<'_>) -> Completion {
        if !cx.world.team.board.all_done() {
            return Completion::Open;
        }
        if cx.world.totals.defects > 0 && cx.world.agenda.count(Activity::Call) + cx.world.totals.detached > 0 {
            return Completion::Draining;
        }
        let is_complete = faults::audit(cx)
            && self.loops.as_ref().is_none_or(|loops| loops.is_settled())
            && self.coordination.is_converged()
            && self.panels.as_mut().is_none_or(|panels| panels.verify_all(cx));
        if is_complete { Completion::Complete } else { Completion::Open }
    }

    pub(super) fn on_end(&mut self, cx: &mut Context<'_>) {
        each!(self: panels.report_errors(cx));
    }

    /// Breaks the cycle in which work holds its locks while it awaits a panel, and everyone who could sit on that panel
    /// waits for such locks. One of them gives up its attempt.
    pub(super) fn preempt_for_panels(&self, cx: &mut Context<'_>) {
        let (Some(locks), Some(panels)) = (&self.locks, &self.panels) else { return };
        let is_stuck = |id| locks.blockers(id).any(|holder| panels.holds(holder));
        if let Some(victim) = locks.has_waiters().then(|| panels.starved_by(cx.world, is_stuck)).flatten() {
            cx.defer(KernelEffect::Cancel(victim));
        }
    }

    /// Returns true if an agent follows a learned policy. A lead follows its protocol.
    #[inline]
    pub(super) fn is_learned(&self, cx: &Context<'_>, agent: AgentId) -> bool {
        self.learned.is_some() && cx.world.team.lead != Some(agent) && cx.model.profile(agent).policy.is_some()
    }

    /// Returns true if a learned policy planned this attempt.
    #[inline]
    pub(super) fn is_recorded(&self, cx: &Context<'_>, id: AttemptId) -> bool {
        self.learned.as_ref().is_some_and(|learned| learned.has_planned(cx, id))
    }

    /// Returns true if agents get work only from the ready tasks of the true board.
    #[inline]
    pub(super) fn works_from_pool(&self, model: &Model<'_>) -> bool {
        !model.assigns_tasks() && model.spec().handlers.is_none() && !self.coordination.has_copies()
    }
}
