//! The optional parts of a simulation, and the order in which their hooks run.
//!
//! A mechanism keeps its state private, and never calls another mechanism. Whatever passes between two mechanisms
//! passes through this file or is a [`KernelEffect`]. An unused mechanism is `None`.
//!
//! An attempt is one step of one agent, which usually is one call to a model. A hook is a method that the simulator
//! calls at a fixed point in the life of an attempt. Each hook here forwards to the mechanisms that take part, with the
//! macro `each!`. The main hooks run in this order:
//!
//! 1. `chore` and `admit` decide what the attempt does, and whether it may start.
//! 2. `size` writes the attempt's bill, which holds the time and the tokens that the attempt takes.
//! 3. `send` sends the call, and `land` takes the reply to its commit. Both return a `Gate`, which either lets the
//!    attempt continue or holds it. Within these hooks, `?` returns the hold.
//! 4. `on_verdict` and `on_finish` report how the attempt has ended.
//!
//! A panel is a group of agents that reviews a task or votes on it. The audit is the check at the end of a run that
//! reopens tasks with defects, such as overwritten work.

mod batching;
mod cache;
mod consistency;
pub(super) mod coordination;
mod discovery;
mod dispatch;
mod escalation;
mod failure;
pub(super) mod faults;
mod input_tokens;
mod learned;
mod panels;
mod pool;
mod provider;
mod resources;
mod servers;
mod tool_loop;
mod variation;
mod workflow;

use std::hint::cold_path;
use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{Samplers, Time};
use crate::record::{StepKind, TimeSplit};
use crate::simulation::attempt::{AttemptState, AttemptVerdict, Conflict, Gate, Hold, Outcome, Stage, WorkedBy};
use crate::simulation::context::Context;
use crate::simulation::event::{Activity, AttemptId};
use crate::simulation::model::Model;
use crate::simulation::sizing::{self, size_talk, size_work};
use crate::simulation::world::{KernelEffect, World};
use crate::team::{AgentId, Reports};
use crate::workload::{ArtifactId, TaskId};
use tool_loop::Fork;

/// Declares the optional mechanisms. Each has `new(&Model, &Samplers) -> Option<Self>` and `reset(&mut Context)`.
macro_rules! mechanisms {
    ($($name:ident: $type:ty,)*) => {
        #[derive(Clone)]
        pub(super) struct Mechanisms {
            /// The [`Bit`] of each mechanism whose hooks run.
            active: u32,
            pub(super) coordination: coordination::Coordination,
            pub(super) dispatch: dispatch::Dispatch,
            $(pub(super) $name: Option<Box<$type>>,)*
        }

        /// The position of each mechanism in the bit mask `Mechanisms::active`.
        #[expect(non_camel_case_types, reason = "named like the fields")]
        enum Bit { coordination, $($name,)* }

        impl Mechanisms {
            pub(super) fn new(model: &Model<'_>, world: &World, samplers: &Samplers) -> Mechanisms {
                let coordination = coordination::Coordination::new(model, world, samplers);
                $(let $name = <$type>::new(model, samplers).map(Box::new);)*
                let active = $(u32::from($name.is_some()) << Bit::$name as u32)|*;
                Mechanisms { active, coordination, dispatch: dispatch::Dispatch::new(model), $($name,)* }
            }

            /// Resets all mechanisms at the start of a run.
            pub(super) fn reset(&mut self, cx: &mut Context<'_>) {
// Coordination starts inactive. `on_event` switches it on when it is first needed.
                self.active &= !(1 << Bit::coordination as u32);
                cx.world.wait_sets.wakes_only_owners = self.wakes_only_owners(cx.model);
                self.coordination.reset(cx);
                self.dispatch.reset(cx);
                faults::reset(cx);
                $(each!(self: $name.reset(cx));)*
            }
        }
    };
}

/// Calls hooks in order, skipping absent mechanisms. If all of them are absent, this costs one test of a bit mask.
///
/// A hook is `name.method(arguments)`, or `name => expression` with `name` bound to the mechanism. A `return` or `?` in
/// a hook leaves the calling function. A hook that contains another `each!` runs only if both mechanisms are present.
///
/// ```text
/// each!(self: crashes.forget(id), locks => return locks.admit(cx, id));
///
/// // means
/// if let Some(crashes) = &mut self.crashes { crashes.forget(id); }
/// if let Some(locks) = &mut self.locks { return locks.admit(cx, id); }
/// ```
macro_rules! each {
    // The `@get` rules are internal. They return a mechanism as an `Option<&mut _>`.
    (@get $all:ident.coordination) => { $all.coordination.is_active().then_some(&mut $all.coordination) };
    (@get $all:ident.$name:ident) => { $all.$name.as_deref_mut() };
    ($all:ident: $($name:ident $(.$hook:ident $arguments:tt)? $(=> $body:expr)?),+ $(,)?) => {
        if $all.active & ($(1 << Bit::$name as u32)|+) != 0 {
            cold_path();
            $(#[allow(unused_variables)]
            if let Some($name) = each!(@get $all.$name) {
                $($name.$hook $arguments)? $($body)?;
            })+
        }
    };
}

mechanisms! {
    batching: batching::Batcher,
    breaker: failure::Breaker,
    cache: cache::PromptCache,
    checkpoints: failure::Checkpoints,
    contents: consistency::Contents,
    crashes: failure::Crashes,
    discovery: discovery::Discoveries,
    escalation: escalation::Escalations,
    hedging: failure::Hedging,
    history: consistency::History,
    learned: learned::LearnedAgents,
    locks: consistency::Locks,
    loops: tool_loop::ToolLoops,
    panels: panels::Panels,
    provider: provider::ProviderState,
    input_tokens: input_tokens::AgentContexts,
    resources: resources::Resources,
    servers: servers::ModelServers,
    variation: variation::LatencyVariation,
    workflow: workflow::WorkflowSteps,
}

/// How close a run is to its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Completion {
    /// Work is left.
    Open,
    /// The audit is due, but has to wait for the attempts under way. No new work starts.
    Draining,
    Complete,
}

/// A call that a mechanism asks of an idle agent.
#[derive(Clone, Copy, Debug)]
pub(super) enum Chore {
    /// Make the call that a learned policy plans.
    Recorded,
    /// Answer the inbox with this number of messages.
    Discuss(u32),
    /// Sit on a panel, which reviews a task or votes on it.
    Panel(panels::PanelId),
    /// Make the calls that are owed for integrating the work of other agents.
    Merge,
}

/// The hooks, in the order of an attempt's life.
impl Mechanisms {
    /// Switches on the hooks of coordination once it has something to do, such as when the network is first imperfect.
    #[inline]
    pub(super) fn on_event(&mut self, cx: &Context<'_>) {
        if self.coordination.activate(cx.now()) {
            cold_path();
            self.active |= 1 << Bit::coordination as u32;
        }
    }

    pub(super) fn on_round(&mut self, cx: &mut Context<'_>) {
        self.coordination.begin_round(cx);
        each!(self: variation.on_round(cx));
    }

    /// Returns what an idle agent must do before its protocol is asked. The first mechanism that has a chore wins.
    #[inline(always)]
    pub(super) fn chore(&mut self, cx: &mut Context<'_>, agent: AgentId) -> Option<Chore> {
        let mut chore = None;
        each!(self:
            learned => chore = learned.controls(cx, agent).then_some(Chore::Recorded),
            coordination => chore = chore.or_else(|| coordination.begin_discussion(cx, agent).map(Chore::Discuss)),
            panels => chore = chore.or_else(|| panels.seat_for(cx.world, agent).map(Chore::Panel)),
            loops => chore = chore.or_else(|| loops.has_duty(cx.world, agent).then_some(Chore::Merge)),
        );
        chore
    }

    /// Turns a blank attempt into a chore. Returns how many messages it writes, or `None` if it may not start.
    pub(super) fn plan_chore(&mut self, cx: &mut Context<'_>, id: AttemptId, chore: Chore) -> Option<u32> {
        match chore {
            Chore::Discuss(_) => cx.world.attempts[id].kind = StepKind::Discuss,
            Chore::Merge => cx.world.attempts[id].kind = StepKind::Merge,
            Chore::Panel(panel) => each!(self: panels.join(cx, panel, id)),
            Chore::Recorded => {
                // `plan` returns `None` if the call may not start. A recorded call writes no messages.
                each!(self:
                    learned => learned.plan(cx, id)?,
                    locks => if !locks.admit(cx, id) { return None },
                );
            }
        }
        Some(if let Chore::Discuss(answers) = chore { answers } else { 0 })
    }

    /// Returns true if some panel has a vacant seat.
    #[inline]
    pub(super) fn has_vacancy(&self) -> bool {
        self.panels.as_ref().is_some_and(|panels| panels.has_vacancy())
    }

    /// Returns the chore of sitting on a panel, if the agent is available and some panel wants the agent.
    #[inline]
    pub(super) fn seat_for(&self, world: &World, agent: AgentId) -> Option<Chore> {
        let panels = self.panels.as_ref()?;
        if world.agents[agent].is_available() { panels.seat_for(world, agent).map(Chore::Panel) } else { None }
    }

    /// Adds further tasks to a planned attempt. Returns false if it may not start.
    #[inline(always)]
    pub(super) fn admit(&mut self, cx: &mut Context<'_>, id: AttemptId, agent: AgentId) -> bool {
        each!(self:
            batching => {
                let further_tasks = batching.gather(cx, id, &self.coordination.view(cx.world, agent));
                cx.world.attempts[id].tasks.extend_from_slice(further_tasks);
            },
            locks => return locks.admit_or_reserve(cx, id),
        );
        true
    }

    /// Writes the bill of an attempt that starts, and draws its faults.
    ///
    /// A learned policy, a person and a tool loop each write the whole bill themselves, so their hooks return early.
    #[inline(always)]
    pub(super) fn size(&mut self, cx: &mut Context<'_>, id: AttemptId, messages: u32) {
        // The share of the task that no checkpoint has saved.
        let mut share_left = 1.0;
        each!(self:
            learned => if let Some(call_us) = learned.size(cx, id) {
                let tool_us = 0.0;
                return faults::settle_latency(cx, id, call_us, tool_us);
            },
            escalation => if escalation.assign(cx, id) == WorkedBy::Person {
                each!(self: loops.hand_to_person(cx, id));
                return;
            },
            checkpoints => share_left = self.check_saved_work(cx.world.attempts[id].task),
            loops => {
                let total_time = loops.size(cx, id, share_left);
                let call_time = cx.world.attempts[id].bill.call;
                let tool_time = total_time - call_time;
                return faults::settle_latency(cx, id, call_time.as_us() as f64, tool_time.as_us() as f64);
            },
        );
        self.size_single_call(cx, id, messages, share_left);
    }

    /// Discards the checkpoint of a task if it is outdated. Returns the share of the task that is left to do.
    #[inline]
    fn check_saved_work(&mut self, task: TaskId) -> f64 {
        let Some(checkpoints) = &mut self.checkpoints else { return 1.0 };
        // Work under a lock must start from the current contents.
        if let Some(saved) = checkpoints.saved_versions(task)
            && self.locks.as_ref().is_some_and(|locks| locks.covers_work())
            && self.contents.as_ref().is_some_and(|contents| contents.has_changed(task, &saved.contents))
        {
            checkpoints.discard(task);
        }
        checkpoints.left(task)
    }

    /// Writes the bill of an ordinary call from the agent's profile, and lets the mechanisms adjust the bill.
    #[inline(always)]
    fn size_single_call(&mut self, cx: &mut Context<'_>, id: AttemptId, messages: u32, share_left: f64) {
        let attempt = &cx.world.attempts[id];
        let profile = cx.model.profile_in(attempt);
        let mut size = if attempt.tasks.is_empty() {
            size_talk(cx, id, messages)
        } else {
            let reports = if sizing::reports(cx, attempt.agent) { attempt.tasks.len() as u32 } else { 0 };
            size_work(cx, profile, &attempt.tasks, attempt.ordinal, share_left, reports)
        };

        each!(self: panels => size = panels.resize(cx, id, size));
        input_tokens::bill_prompt(cx, id, profile, &size);
        each!(self:
            workflow.resize(cx, id, &mut size),
            input_tokens => size.call_us += input_tokens.read(cx, id),
            cache => size.call_us += cache.look_up(cx, id),
            variation => size.call_us *= variation.factor(cx, id),
        );
        faults::settle_latency(cx, id, size.call_us, size.tool_us);
    }

    /// Tells the mechanisms that an attempt has started, so that they can set up their state for it.
    #[inline(always)]
    pub(super) fn on_start(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        each!(self:
            contents.read(cx, id),
            history.on_start(id),
            locks.on_start(id),
            resources.on_start(id),
        );
        each!(self:
            checkpoints => self.plan_checkpoints(cx, id),
            hedging.on_start(cx, id),
            panels.on_start(cx, id),
        );
        each!(self:
            provider.on_start(cx, id),
            coordination.on_start(cx, id),
            workflow.on_start(cx, id),
        );
    }

    /// Notes the versions that the checkpoints of an attempt save. An attempt that resumes adopts the saved versions.
    fn plan_checkpoints(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Some((versions, resumes)) = self.checkpoints.as_mut().and_then(|checkpoints| checkpoints.plan(cx, id))
        else {
            return;
        };
        if resumes {
            each!(self: contents.resume(cx, id, &versions.contents), history.resume(id, versions.accepted));
            each!(self: loops => loops.resume(id, Fork { merged: versions.accepted, at: versions.at }));
        } else {
            each!(self:
                contents => contents.read_for_first(id).clone_into(&mut versions.contents),
                history => versions.accepted = history.base(id),
                loops => versions.accepted = loops.fork(id).merged,
            );
        }
    }

    /// Sends the call. Continues with the time of its reply, or of the first lock that it needs.
    #[inline(always)]
    pub(super) fn send(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate<Time> {
        // The part of the latency that is not scheduled yet, because it waits for locks or belongs to later calls.
        let mut deferred = Time::ZERO;
        each!(self:
            coordination => coordination.before_call(cx, id)?,
            escalation => if cx.world.attempts[id].worked_by == WorkedBy::Person {
                each!(self: locks.plan(cx, id));
                return Continue(cx.now());
            },
            workflow => {
                let goes_to_provider = workflow.send(cx, id)?;
                if !goes_to_provider {
                    return Continue(cx.now() + cx.world.attempts[id].bill.latency);
                }
            },
            cache.before_sending(cx, id),
            provider => provider.send(cx, id)?,
            cache => {
                cache.on_sent(cx, id);
                let shares_server = self.servers.is_some() && servers::server_of(cx, id).is_some();
                if !shares_server {
                    cache.on_service(cx, id, 1.0);
                }
            },
            locks => deferred = locks.plan(cx, id),
            // With a provider, the calls of a tool loop are scheduled one by one.
            loops => each!(self: provider => deferred += provider.defer_later_calls(cx, id, deferred)),
            crashes => {
                let full_duration = self.checkpoints.as_ref().and_then(|checkpoints| checkpoints.full_duration(cx, id));
                crashes.draw(cx, id, full_duration);
            },
            servers => {
                let gate = servers.submit(cx, id);
                if let Some(slowdown) = servers.slowdown_of(id) {
                    each!(self: cache.on_service(cx, id, slowdown));
                }
                gate?;
            },
        );
        Continue(cx.now() + (cx.world.attempts[id].bill.latency - deferred))
    }

    /// Handles an attempt that has got a lock, and works under the lock until `until`.
    pub(super) fn on_locked(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time) {
        let task = cx.world.attempts[id].task;
        let resumes = self.checkpoints.as_ref().is_some_and(|checkpoints| checkpoints.saved_versions(task).is_some());
        // An attempt that resumes from a checkpoint keeps the versions that the checkpoint has saved.
        if !resumes && self.locks.as_ref().is_some_and(|locks| locks.begins_work(id)) {
            self.read_again(cx, id);
        }
        each!(self: contents.read(cx, id), crashes.on_wait(cx, id, until));
    }

    /// Moves the start of an attempt's conflict window to now, because it has waited without reading its inputs.
    fn read_again(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        cx.world.attempts[id].read = cx.now();
        each!(self: contents.read(cx, id), history.catch_up(id), loops.fork_again(id, cx.now()));
    }

    /// Notes that nothing happens to an attempt before `until`, unless the attempt is interrupted.
    #[inline(always)]
    pub(super) fn on_wait(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time) {
        each!(self:
            crashes.on_wait(cx, id, until),
            hedging.on_wait(cx, id, until),
            workflow.on_wait(cx, id, until),
        );
    }

    /// Decides whether a workflow's step is tried again after its timeout. The attempt is then cancelled.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let mut retry_at = None;
        each!(self:
            provider => retry_at = provider.on_timeout(cx, id),
            workflow.on_timeout(cx.world.attempts[id].task, retry_at),
        );
    }

    /// Takes an attempt from its reply to its commit, through a series of gates that may hold it. A held attempt starts
    /// again from the first gate when it resumes, and the gates that it has passed let it through at once.
    #[inline(always)]
    pub(super) fn land(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        // First the attempt's calls have to end, and the attempt has to get its remaining locks.
        each!(self:
            servers => if servers.holds(id) {
                let gate = servers.serve(cx, id);
                if let Some(slowdown) = servers.slowdown_of(id) {
                    // The call may just have left the queue.
                    each!(self: cache.on_service(cx, id, slowdown));
                } else if !servers.holds(id) {
                    // The call is answered when it leaves the server, even if the attempt still has tools to run.
                    each!(self: cache.on_answer(cx, id));
                }
                gate?;
            },
            provider => provider.next_call(cx, id)?,
            locks => locks.take_next(cx, id)?,
        );
        cx.world.attempts[id].stage = Stage::Landing;
        each!(self:
            cache.on_answer(cx, id),
            // A task that was escalated to a person waits for that person.
            escalation => if let Some(until) = escalation.await_person(cx, id) {
                self.read_again(cx, id);
                return Break(Hold::Until(until));
            },
            // The author of a tool loop resolves its merge conflicts.
            loops => if let Some(end) = loops.merge(cx, id) {
                each!(self: provider => provider.add_calls(cx, id, end)?);
                return Break(Hold::Until(end));
            },
            // An agent resolves the conflicts that it can see before it hands its reply in.
            history => if cx.world.attempts[id].state == AttemptState::Running {
                self.resolve_conflicts(cx, id)?;
            },
            // The reply is tested, served by shared resources, and reviewed or voted on.
            learned => learned.run_tests(cx, id)?,
            resources => resources.serve(cx, id)?,
            panels => if !self.learned.as_ref().is_some_and(|learned| learned.has_planned(cx, id)) {
                let is_hedged =
                    self.hedging.as_ref().is_some_and(|hedging| hedging.is_hedged(cx.world.attempts[id].task));
                panels.hand_in(cx, id, is_hedged)?;
            },
            // Before the reply is written, it is brought up to date with the work that was accepted meanwhile.
            locks => locks.take_for_write(cx, id)?,
            contents => if let Some(until) = contents.repair(cx, id) {
                each!(self: history.catch_up(id), provider => provider.add_calls(cx, id, until)?);
                return Break(Hold::Until(until));
            },
            history => if let Some(until) = history.rebase(cx, id) {
                each!(self: resources.repeat_last(id));
                return Break(Hold::Until(until));
            },
            history => self.resolve_conflicts(cx, id)?,
            coordination => coordination.before_commit(cx, id)?,
        );
        Continue(())
    }

    /// Holds a reply while its agent resolves detected conflicts, if the agent's profile has a `conflict_cost`.
    #[inline(always)]
    fn resolve_conflicts(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        if self.history.is_none() {
            return Continue(());
        }
        match cx.model.source(cx.world.attempts[id].agent).conflict_cost {
            Some(cost) => self.resolve_conflicts_at_cost(cx, id, cost),
            None => Continue(()),
        }
    }

    fn resolve_conflicts_at_cost(&mut self, cx: &mut Context<'_>, id: AttemptId, cost: Time) -> Gate {
        let Some(history) = &mut self.history else { return Continue(()) };
        let Some(until) = history.resolve(cx, id, cost, self.coordination.seen_by(id).as_ref()) else {
            return Continue(());
        };

        each!(self: contents.read(cx, id));
        if cx.world.attempts[id].state == AttemptState::Running {
            each!(self: provider => provider.add_calls(cx, id, until)?);
        }
        Break(Hold::Until(until))
    }

    /// Returns the conflict of a planned task with the work accepted since the attempt read its artifacts.
    #[inline(always)]
    pub(super) fn conflict(&mut self, cx: &Context<'_>, id: AttemptId, index: usize) -> Option<Conflict> {
        each!(self:
            contents => if contents.rejects(cx, id, index) { return Some(Conflict::Stale) },
            locks => if locks.has_expired(id) { return Some(Conflict::Stale) },
            history => return history.conflict(cx, id, index, self.coordination.seen_by(id).as_ref()),
        );
        None
    }

    /// Returns true if a task turns out to depend on one that is not done.
    #[inline]
    pub(super) fn finds_dependency(&mut self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) -> bool {
        each!(self: discovery => return discovery::finds_dependency(cx, task, agent));
        false
    }

    /// Notes that `task`, which is at `index` among the tasks of an attempt, has been accepted.
    #[inline(always)]
    pub(super) fn on_accept(
        &mut self,
        cx: &mut Context<'_>,
        id: AttemptId,
        index: usize,
        task: TaskId,
        agent: AgentId,
    ) {
        self.on_done(cx, task, agent);
        each!(self:
            hedging.on_accept(cx, id, task),
            history.on_accept(cx, task, agent),
            contents.write(cx, id, index, None),
            contents.show_to_author(cx.world, id, task),
        );
        each!(self: input_tokens.on_write(agent, || &cx.graph()[task].writes));
        let is_partial = false;
        each!(self: loops.on_accept(cx, id, task), coordination.on_write(cx, agent, task, is_partial));
    }

    /// Notes that a task is done, through an attempt or by a protocol's decision.
    #[inline(always)]
    pub(super) fn on_done(&mut self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
        cx.world.progress.note_success(cx.world.tasks[task].attempts);
        self.dispatch.count(cx.world, task, false);
        each!(self: discovery.on_done(cx, task, agent));
    }

    /// Writes the part of an update that a crashing attempt leaves in an artifact.
    pub(super) fn on_partial_write(&mut self, cx: &mut Context<'_>, id: AttemptId, index: usize, artifact: ArtifactId) {
        let agent = cx.world.attempts[id].agent;
        let task = cx.world.attempts[id].tasks[index].task;
        each!(self: contents.write(cx, id, index, Some(artifact)));
        each!(self: input_tokens.on_write(agent, || std::slice::from_ref(&artifact)));
        let is_partial = true;
        self.coordination.on_write(cx, agent, task, is_partial);
    }

    /// Tells the mechanisms whether an agent's work on a task was accepted, and reports accepted work to the team.
    #[inline(always)]
    pub(super) fn on_verdict(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId, verdict: AttemptVerdict) {
        each!(self: checkpoints.on_verdict(task, verdict), breaker.on_verdict(cx, agent, verdict));
        each!(self: coordination.on_verdict(cx, agent, task, verdict), learned.on_verdict(agent, task, verdict));
        if verdict == AttemptVerdict::Accepted && cx.model.spec().reports != Reports::Nobody {
            self.coordination.report(cx, agent, task);
        }
    }

    /// Removes an attempt that is stopped early from all queues.
    pub(super) fn on_interrupt(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        each!(self: locks.leave_queue(cx, id), resources.leave(cx, id), provider.on_interrupt(cx, id));
        each!(self: servers.leave(cx, id), crashes.forget(id), cache.on_interrupt(cx, id));
    }

    /// Tells the mechanisms that an attempt has ended and is about to be billed.
    #[inline(always)]
    pub(super) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        // For the circuit breaker, work that makes no progress counts as a rejection.
        if outcome == Outcome::NoProgress && cx.world.attempts[id].kind == StepKind::Work {
            each!(self: breaker.on_verdict(cx, cx.world.attempts[id].agent, AttemptVerdict::Rejected));
        }
        if outcome == Outcome::Unanswered {
            each!(self: input_tokens.on_unanswered(&mut cx.world.attempts[id]));
        }
        each!(self: cache.on_finish(id), learned.on_finish(cx, id, outcome), hedging.on_finish(cx, id, outcome));
        each!(self:
            loops.on_finish(cx, id, outcome),
            panels.on_finish(cx, id, outcome),
            coordination.on_finish(cx, id),
            workflow.on_finish(cx, id, outcome),
        );
    }

    /// Returns how the time of a reply counts, given the verdicts on its tasks.
    #[inline]
    pub(super) fn book_reply(&self, cx: &Context<'_>, id: AttemptId, spent: TimeSplit) -> TimeSplit {
        if self.workflow.is_some() { workflow::book_failed_call(cx, id, spent) } else { spent }
    }

    /// Releases everything that an attempt holds, before the attempt ceases to exist.
    #[inline]
    pub(super) fn on_dispose(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        each!(self: locks.release(cx, id), hedging.forget(id), crashes.forget(id));
    }

    pub(super) fn on_crash(&mut self, cx: &mut Context<'_>, agent: AgentId) {
        each!(self: locks.on_crash(cx, agent), input_tokens.forget(cx, agent), cache.forget(cx, agent));
        each!(self: loops.on_crash(cx, agent));
        self.coordination.on_crash(cx, agent);
    }

    /// Runs the final checks once all tasks are reported done. They may reopen tasks.
    #[inline(always)]
    pub(super) fn completion(&mut self, cx: &mut Context<'_>) -> Completion {
        if !cx.world.team.board.all_done() {
            return Completion::Open;
        }
        cold_path();
        // The audit reopens the tasks with defects, and may do so only while no attempt is under way.
        let has_attempts_under_way = || cx.world.agenda.count(Activity::Call) + cx.world.totals.detached > 0;
        if cx.world.totals.defects > 0 && has_attempts_under_way() {
            return Completion::Draining;
        }

        // Each check may create new work. A check runs only if the checks before it have passed.
        let is_complete = faults::audit(cx)
            && self.loops.as_mut().is_none_or(|loops| loops.settle(cx))
            && self.coordination.is_converged()
            && self.panels.as_mut().is_none_or(|panels| panels.verify_all(cx));
        if is_complete { Completion::Complete } else { Completion::Open }
    }

    pub(super) fn on_end(&mut self, cx: &mut Context<'_>) {
        each!(self: panels.report_errors(cx), workflow.on_end(cx));
    }

    /// Breaks the cycle in which work holds its locks while it awaits a panel, and every agent that could sit on that
    /// panel waits for those locks. The youngest of the waiting attempts is cancelled.
    #[inline(always)]
    pub(super) fn preempt_for_panels(&self, cx: &mut Context<'_>) {
        let (Some(locks), Some(panels)) = (&self.locks, &self.panels) else { return };
        let is_stuck = |id| locks.blockers(id).any(|holder| panels.holds(holder));
        if locks.has_waiters()
            && let Some(victim) = panels.starved_by(cx.world, is_stuck)
        {
            cx.defer(KernelEffect::Cancel(victim));
        }
    }

    /// Returns true if a learned policy planned this attempt.
    #[inline]
    pub(super) fn is_recorded(&self, cx: &Context<'_>, id: AttemptId) -> bool {
        self.learned.as_ref().is_some_and(|learned| learned.has_planned(cx, id))
    }

    /// Returns true if an attempt's claim on a task dates from an earlier call. Only a learned policy keeps claims from
    /// call to call.
    pub(super) fn has_earlier_claim(&self, cx: &Context<'_>, id: AttemptId, task: TaskId) -> bool {
        self.learned.as_ref().is_some_and(|learned| learned.has_planned(cx, id) && !learned.has_claimed(id, task))
    }

    /// Returns true if it is enough to wake the owner of a task when the task becomes ready. That is so if an idle
    /// agent's decision, and the cause of its wait, depend only on the agent's own tasks.
    fn wakes_only_owners(&self, model: &Model<'_>) -> bool {
        // With any of these mechanisms, an idle agent may be affected by the tasks of others.
        let involving_all = [Bit::hedging, Bit::learned, Bit::locks, Bit::loops, Bit::resources];
        let is_inactive = |mechanism: Bit| self.active & (1 << mechanism as u32) == 0;
        model.scenario().architecture.waits_for_own_tasks()
            && model.agents() > 1
            && !model.has_rounds()
            && model.graph().skills().is_empty()
            && self.coordination.shares_the_board()
            && self.panels.as_ref().is_none_or(|panels| panels.seat_only_the_lead(model))
            && involving_all.into_iter().all(is_inactive)
    }

    /// Returns true if agents get work only from the ready tasks of the true board.
    pub(super) fn works_from_pool(&self, model: &Model<'_>) -> bool {
        !model.assigns_tasks() && model.spec().handlers.is_none() && !self.coordination.has_copies()
    }
}
