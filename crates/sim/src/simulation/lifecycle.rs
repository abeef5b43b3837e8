//! The life of an attempt after its start. [`finish`] is the only way for it to end.
//!
//! An attempt is one step of an agent, from its decision to its commit. Mechanisms, such as locks or rate limits, may
//! hold the attempt on the way. A detached attempt goes on without its agent, which is free for other work. Its tasks
//! are meanwhile hidden on the board (barred), so that no agent takes them.

use std::hint::cold_path;
use std::ops::ControlFlow::{Break, Continue};

use crate::engine::Time;
use crate::record::{Ending, StepKind, TimeSplit};
use crate::simulation::attempt::{AttemptState, Hold, Outcome, Stage};
use crate::simulation::context::Context;
use crate::simulation::event::{AttemptId, Event, Timer};
use crate::simulation::mechanisms::{Mechanisms, faults};
use crate::simulation::world::KernelEffect;
use crate::simulation::{billing, commit, waits};
use crate::team::{AgentId, Status};

/// Makes an event happen. Most events are the end of a call, so only that case is inlined into the event loop.
#[inline]
pub(super) fn fire(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, event: Event) {
    match event {
        Event::Attempt(id, Timer::Stage) => {
            cx.world.attempts[id].disarm(Timer::Stage);
            advance(cx, mechanisms, id);
        }
        _ => fire_other(cx, mechanisms, event),
    }
}

/// Handles the events that `fire` does not inline.
#[inline(never)]
fn fire_other(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, event: Event) {
    match event {
        Event::Begin => {}
        Event::Fault(index) => {
            let script = cx.model.rules().crashes[index as usize];
            crash(cx, mechanisms, AgentId::new(script.agent), None, script.recovery);
        }
        Event::Attempt(id, timer) => {
            cx.world.attempts[id].disarm(timer);
            match timer {
                Timer::Stage | Timer::DetachedStage => advance(cx, mechanisms, id),
                Timer::Hedge => {
                    if let Some(hedging) = &mut mechanisms.hedging {
                        hedging.note_late(cx, id);
                    }
                }
                Timer::LockTimeout => abort(cx, mechanisms, id, Outcome::Cancelled),
                Timer::Lease => {
                    if let Some(locks) = &mut mechanisms.locks {
                        locks.expire(cx, id);
                    }
                }
                Timer::Crash => crash(cx, mechanisms, cx.world.attempts[id].agent, None, None),
                Timer::Timeout => time_out(cx, mechanisms, id),
            }
        }
        Event::Hedge(task) => {
            if let Some(workflow) = &mut mechanisms.workflow {
                workflow.on_hedge(cx, task);
            }
        }
        Event::Release(task) => mechanisms.dispatch.release(cx, task),
        Event::Reclaim(task) => cx.reclaim(task),
        Event::Crash { agent, kept } => crash(cx, mechanisms, agent, Some(kept.into()), None),
        Event::Recover(agent) => recover(cx, mechanisms, agent),
        Event::Coordination(event) => mechanisms.coordination.fire(cx, event),
    }
}

/// Ends an attempt at the timeout of its step, unless its reply has arrived or its agent has crashed.
fn time_out(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId) {
    let attempt = &cx.world.attempts[id];
    if attempt.is_live() && attempt.stage != Stage::Landing {
        mechanisms.on_timeout(cx, id);
        abort(cx, mechanisms, id, Outcome::Cancelled);
    }
}

/// Applies the queued effects, and those that they cause. Returns false if there were none.
#[inline]
pub(super) fn apply_effects(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) -> bool {
    if cx.world.effects.is_empty() {
        return false;
    }
    cold_path();
    while let Some(effect) = cx.world.effects.pop_front() {
        apply(cx, mechanisms, effect);
    }
    true
}

/// Applies one queued effect. An effect on an attempt that has ended in the meantime is dropped.
#[inline(never)]
fn apply(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, effect: KernelEffect) {
    match effect {
        KernelEffect::Cancel(id) | KernelEffect::Resume(id) | KernelEffect::CutShort(id)
            if !cx.world.attempts[id].is_live() => {}
        KernelEffect::Cancel(id) => {
            // The changes that led to the cancellation must not be attributed to the attempt's agent.
            mechanisms.coordination.publish(cx, None);
            abort(cx, mechanisms, id, Outcome::Cancelled);
        }
        KernelEffect::Resume(id) => advance(cx, mechanisms, id),
        KernelEffect::CutShort(id) => cut_short(cx, mechanisms, id),
        KernelEffect::Locked(id, until) => mechanisms.on_locked(cx, id, until),
        KernelEffect::BreakLocks(agent) => {
            if let (Some(locks), Some(id)) = (&mut mechanisms.locks, cx.world.agents[agent].crashed_in) {
                locks.release(cx, id);
            }
        }
        KernelEffect::Redeal => mechanisms.dispatch.redeal(cx),
        KernelEffect::Inform(agent, task) => mechanisms.coordination.inform(cx, agent, task),
        KernelEffect::Closed(task, agent) => mechanisms.on_done(cx, task, agent),
        KernelEffect::Reopened(task) => mechanisms.dispatch.count(cx.world, task, true),
        KernelEffect::DependencyFound { task, on } => mechanisms.coordination.on_dependency_found(task, on),
    }
}

/// Stops the call of an attempt, and lets the attempt go on as if the reply had arrived.
#[inline]
fn cut_short(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId) {
    interrupt(cx, mechanisms, id);
    if let Some(locks) = &mut mechanisms.locks {
        locks.on_cut_short(cx, id);
    }

    let attempt = &mut cx.world.attempts[id];
    attempt.stage = Stage::Calling;
    attempt.fate = Outcome::Replied;
    advance(cx, mechanisms, id);
}

/// Sends the call of an attempt, unless a mechanism holds it back.
#[inline(always)]
pub(super) fn send(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId) {
    match mechanisms.send(cx, id) {
        Continue(reply_at) => {
            cx.world.attempts[id].stage = Stage::Calling;
            cx.resume_at(id, reply_at);
            mechanisms.on_wait(cx, id, reply_at);
        }
        Break(reason) => hold(cx, mechanisms, id, reason),
    }
}

/// Moves an attempt on until a mechanism holds it or it ends.
fn advance(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId) {
    if cx.world.attempts[id].stage == Stage::Sending {
        cold_path();
        return send(cx, mechanisms, id);
    }
    if let Break(reason) = mechanisms.land(cx, id) {
        return hold(cx, mechanisms, id, reason);
    }

    // `fate` is the outcome that the attempt has been heading for.
    match cx.world.attempts[id].fate {
        Outcome::Replied => finish(cx, mechanisms, id, Outcome::Replied),
        outcome => abort(cx, mechanisms, id, outcome),
    }
}

/// Makes an attempt wait, or ends it, as the mechanism that stopped it demands.
#[inline(always)]
fn hold(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, reason: Hold) {
    match reason {
        Hold::Until(at) => {
            cx.resume_at(id, at);
            mechanisms.on_wait(cx, id, at);
        }
        Hold::Blocked => mechanisms.on_wait(cx, id, Time::MAX),
        Hold::Finish(outcome) => abort(cx, mechanisms, id, outcome),
    }
}

/// Ends an attempt without a reply.
#[cold]
fn abort(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, outcome: Outcome) {
    finish(cx, mechanisms, id, outcome);
}

/// Ends an attempt: frees its agent, commits or drops its work, bills it and releases what it holds.
#[inline(always)]
fn finish(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, outcome: Outcome) {
    if matches!(outcome, Outcome::Crashed | Outcome::Cancelled | Outcome::CutOff) {
        interrupt(cx, mechanisms, id);
    }

    let attempt = &cx.world.attempts[id];
    let now = cx.now();
    let kind = attempt.kind;
    let is_detached = attempt.state == AttemptState::Detached;
    let AttemptTimes { busy, held_up } = measure_times(cx, id);

    vacate(cx, id);
    // Work and assignments count as effort when the run is checked for progress.
    // For an unanswered call, the provider decides whether it counts.
    if matches!(kind, StepKind::Work | StepKind::Assign) && outcome != Outcome::Unanswered {
        cx.world.progress.note_effort(now);
    }

    let spent = commit_or_drop(cx, mechanisms, id, kind, outcome, busy);
    if is_detached {
        signal_unhidden_tasks(cx, mechanisms, id);
    }

    let is_cut_off = outcome == Outcome::CutOff;
    if !is_cut_off {
        mechanisms.on_finish(cx, id, outcome);
    }
    billing::record(cx, id, spent, held_up, is_cut_off);
    if outcome == Outcome::Crashed {
        // Nobody knows of the crash yet, so claims and locks stay.
        cx.world.attempts[id].state = AttemptState::Crashed;
        cx.world.agents[cx.world.attempts[id].agent].crashed_in = Some(id);
    } else if !is_cut_off {
        dispose(cx, mechanisms, id);
    }
}

/// How the agent of an attempt has spent its time.
struct AttemptTimes {
    /// The time of the attempt without failed calls, waits and services.
    busy: Time,
    /// The time in waits and the time in services, or `None` if the attempt had neither.
    held_up: Option<(Time, Time)>,
}

/// Measures the time of an attempt that ends now.
#[inline(always)]
fn measure_times(cx: &Context<'_>, id: AttemptId) -> AttemptTimes {
    let attempt = &cx.world.attempts[id];
    let now = cx.now();
    // The agent was busy until now, or until it left the attempt by detaching it.
    let end = attempt.left.min(now);
    let busy = end - attempt.start - attempt.bill.failed;

    // The bitwise OR tests with a single branch whether both lists are empty.
    if (attempt.waits.len() | attempt.services.len()) == 0 {
        return AttemptTimes { busy, held_up: None };
    }
    cold_path();
    let (waited, served) = attempt.held_up(now);
    AttemptTimes { busy: busy - waited - served, held_up: Some((waited, served)) }
}

/// Commits or drops the work of an attempt according to its outcome, and returns what its `busy` time was spent on.
#[inline(always)]
fn commit_or_drop(
    cx: &mut Context<'_>,
    mechanisms: &mut Mechanisms,
    id: AttemptId,
    kind: StepKind,
    outcome: Outcome,
    busy: Time,
) -> TimeSplit {
    let all_lost = TimeSplit { lost: busy, ..TimeSplit::default() };
    match outcome {
        Outcome::Replied => {
            let spent = commit::reply(cx, mechanisms, id, busy);
            mechanisms.book_reply(cx, id, spent)
        }
        // A fruitless step that is not work still counts as coordination, unless a learned policy has planned it.
        Outcome::NoProgress if kind != StepKind::Work && !mechanisms.is_recorded(cx, id) => {
            TimeSplit { coordination: busy, ..TimeSplit::default() }
        }
        Outcome::Crashed => match &mut mechanisms.checkpoints {
            // A checkpoint may save part of the work.
            Some(checkpoints) => checkpoints.keep(cx, id, busy).unwrap_or(all_lost),
            None => all_lost,
        },
        Outcome::CutOff => all_lost,
        Outcome::NoProgress | Outcome::Unanswered | Outcome::Cancelled => {
            release_claims(cx, mechanisms, id);
            all_lost
        }
    }
}

/// Tells waiting agents that the tasks of a detached attempt are no longer hidden. This is skipped if all of the tasks
/// are done and no agent works from a copy of the board.
#[inline(always)]
fn signal_unhidden_tasks(cx: &mut Context<'_>, mechanisms: &Mechanisms, id: AttemptId) {
    let is_open = |task| cx.world.team.board.status(task) != Status::Done;
    let may_be_taken = mechanisms.coordination.has_copies() || cx.world.attempts[id].acted_on().any(is_open);
    if !may_be_taken {
        return;
    }

    cx.world.wait_sets.signal_task(Some(cx.world.attempts[id].agent));
    for index in 0..cx.world.attempts[id].tasks.len() {
        cx.world.signal_task(cx.world.attempts[id].tasks[index].task);
    }
    // If only the owners are woken, the other idle agents are not concerned. Otherwise they may now wait for a
    // different reason.
    cx.world.causes_changed |= !cx.world.wait_sets.wakes_only_owners;
}

/// Stops an attempt in whatever stage it is.
#[inline(never)]
fn interrupt(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId) {
    cx.cancel_timer(id, Timer::Stage);
    cx.cancel_timer(id, Timer::Crash);
    billing::stop(&mut cx.world.attempts[id], cx.world.team.now);
    mechanisms.on_interrupt(cx, id);
    billing::drop_unread(&mut cx.world.attempts[id]);
}

/// Frees the agent of a running attempt, or the tasks of a detached one.
#[inline(always)]
fn vacate(cx: &mut Context<'_>, id: AttemptId) {
    let world = &mut *cx.world;
    let attempt = &world.attempts[id];
    if attempt.state == AttemptState::Running {
        world.free(attempt.agent);
        return;
    }

    cold_path();
    world.wait_sets.change_signalled = true;
    for task in attempt.acted_on() {
        world.team.board.unbar(task);
        world.tasks[task].handed_in -= 1;
    }
    world.totals.detached -= 1;
}

/// Gives back the claims that an attempt has made, because it will not commit.
#[inline(never)]
fn release_claims(cx: &mut Context<'_>, mechanisms: &Mechanisms, id: AttemptId) {
    let agent = cx.world.attempts[id].agent;
    for index in 0..cx.world.attempts[id].tasks.len() {
        let planned = cx.world.attempts[id].tasks[index];
        let is_held = planned.intent.claims && cx.world.team.board.status(planned.task) == Status::Claimed(agent);
        if !is_held {
            continue;
        }

        // The claim stays if an earlier call has made it, or if the agent has other work on the task.
        let is_still_needed =
            mechanisms.has_earlier_claim(cx, id, planned.task) || cx.world.is_under_way(agent, planned.task);
        if !is_still_needed {
            cx.put_back(planned.task, agent);
        }
    }
}

/// Lets the mechanisms release what an attempt holds, and frees the attempt's slot.
#[inline(always)]
fn dispose(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId) {
    mechanisms.on_dispose(cx, id);
    cx.world.attempts.close(id, &mut cx.world.agenda);
}

/// Takes an agent offline. `kept` is the number of effects that the crashed attempt leaves behind.
/// Both `kept` and `downtime` are drawn at random if they are `None`.
#[inline(never)]
fn crash(
    cx: &mut Context<'_>,
    mechanisms: &mut Mechanisms,
    agent: AgentId,
    kept: Option<usize>,
    downtime: Option<Time>,
) {
    cx.keep_away(agent, downtime.unwrap_or_else(|| faults::downtime(cx, agent)));
    cx.observer.as_dyn().crash(agent, cx.world.team.now, cx.world.agents[agent].back_at);
    // An agent that has already crashed has no attempt left to end.
    if cx.world.agents[agent].is_crashed {
        return;
    }
    cx.world.agents[agent].is_crashed = true;

    // If the circuit breaker notices the crash, the agent's claims are released without waiting for its return.
    let is_noticed = mechanisms.breaker.as_mut().is_some_and(|breaker| breaker.count_failure(cx, agent));
    if let Some(id) = cx.world.agents[agent].running {
        commit::leave_effects(cx, mechanisms, id, kept.unwrap_or_else(|| faults::effects_kept(cx, id)));
        abort(cx, mechanisms, id, Outcome::Crashed);
        if is_noticed {
            release_claims(cx, mechanisms, id);
        }
    }

    cx.world.wait_sets.ask_again(agent);
    mechanisms.on_crash(cx, agent);
}

/// Brings an agent back. It gives up whatever it held when it crashed.
#[inline(never)]
fn recover(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId) {
    let state = &mut cx.world.agents[agent];
    state.is_crashed = false;
    state.is_paused = false;
    state.recovery = None;
    if state.running.is_none() {
        cx.world.wait_sets.remove(agent);
        cx.world.wait_sets.free(agent);
    }

    if let Some(id) = state.crashed_in.take() {
        release_claims(cx, mechanisms, id);
        dispose(cx, mechanisms, id);
    }

    cx.world.wait_sets.change_signalled = true;
    cx.observer.as_dyn().recovery(agent, cx.world.team.now);
    mechanisms.coordination.on_recover(cx, agent);
}

/// Ends all waits at the end of a run, then the detached and the running attempts, and closes the record.
pub(super) fn cut_off(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, ending: Ending) {
    for (agent, state) in cx.agents().zip(cx.world.agents.iter_mut()) {
        waits::close(&mut cx.observer, agent, state, cx.world.team.now);
    }

    for id in cx.world.attempts.ids() {
        if cx.world.attempts[id].state == AttemptState::Detached {
            abort(cx, mechanisms, id, Outcome::CutOff);
        }
    }
    for agent in cx.agents() {
        if let Some(id) = cx.world.agents[agent].running {
            abort(cx, mechanisms, id, Outcome::CutOff);
        }
    }

    mechanisms.on_end(cx);
    cx.observer.as_dyn().end(ending, cx.world.team.now);
}
