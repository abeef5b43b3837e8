//! Attributes idle time: at every moment an idle agent waits for exactly one cause. This never changes a run.

use std::cell::OnceCell;
use std::hint::cold_path;

use crate::engine::Time;
use crate::engine::idset::ones;
use crate::record::{Sink, Wait, WaitCause};
use crate::simulation::context::Context;
use crate::simulation::mechanisms::Mechanisms;
use crate::simulation::world::AgentState;
use crate::team::{AgentId, Status, View};
use crate::workload::TaskId;

/// The facts about the whole team that causes depend on. They are attributed anew when one changes.
pub(super) type Phase = u8;

/// Answers that are the same for all agents, computed at most once per update.
#[derive(Default)]
struct Shared {
    bottleneck: OnceCell<Option<(u32, bool)>>,
    is_locked_out: OnceCell<bool>,
}

/// Ends and records the wait of an agent, if it has one.
#[inline(always)]
pub(super) fn close(observer: &mut Sink<'_>, agent: AgentId, state: &mut AgentState, now: Time) {
    let Some((cause, mut start)) = state.wait else { return };
    state.wait = None;
    if state.behind_lock > Time::ZERO {
        cold_path();
        let end = (start + std::mem::take(&mut state.behind_lock)).min(now);
        if start < end {
            observer.wait(&Wait { agent, cause: WaitCause::Lock, start, end });
        }
        start = end;
    }
    if start < now {
        observer.wait(&Wait { agent, cause, start, end: now });
    }
}

/// Attributes the wait of one idle agent from now on.
pub(super) fn note(cx: &mut Context<'_>, m: &Mechanisms, agent: AgentId) {
    set(cx, agent, cause(cx, m, agent, &Shared::default()));
}

/// Attributes the waits of all idle agents, if the situation differs from the `last` one.
#[inline(always)]
pub(super) fn update(cx: &mut Context<'_>, m: &Mechanisms, last: &mut Option<Phase>) {
    let (board, totals) = (&cx.world.team.board, &cx.world.totals);
    if totals.running as usize == cx.model.agents() {
        *last = None;
        return;
    }
    let is_winding_down = totals.running == 0 || board.all_done();
    let tasks =
        u8::from(board.pending() == 0) + 2 * u8::from(board.ready().is_empty()) + 4 * u8::from(totals.hidden == 0);
    let phase = tasks + 8 * (u8::from(is_winding_down) + u8::from(board.all_done()));
    if cx.world.causes_changed || *last != Some(phase) {
        (cx.world.causes_changed, *last) = (false, Some(phase));
        note_all(cx, m);
    }
}

#[inline(never)]
fn note_all(cx: &mut Context<'_>, m: &Mechanisms) {
    let shared = Shared::default();
    for agent in cx.agents() {
        if cx.world.agents[agent].running.is_none() {
            set(cx, agent, cause(cx, m, agent, &shared));
        }
    }
}

/// Puts the agents that have become idle during a round at the barrier.
pub(super) fn note_barrier(cx: &mut Context<'_>, m: &Mechanisms) {
    for group in 0..cx.world.wait_sets.groups() {
        for bit in ones(std::iter::once(cx.world.wait_sets.take_fresh(group))) {
            let agent = AgentId::new(group as u32 * 64 + bit);
            let state = &cx.world.agents[agent];
            if state.is_down() {
                note(cx, m, agent);
            } else if matches!(state.wait, None | Some((WaitCause::Down | WaitCause::Backoff, _))) {
                set(cx, agent, WaitCause::Barrier);
            }
        }
    }
}

#[inline(always)]
fn set(cx: &mut Context<'_>, agent: AgentId, cause: WaitCause) {
    let (before, now) = (cx.world.agents[agent].wait, cx.now());
    if before.is_some_and(|(before, _)| before == cause) {
        return;
    }
    let state = &mut cx.world.agents[agent];
    close(&mut cx.observer, agent, state, now);
    state.wait = Some((cause, now));
    // Another agent took the last task. Without the lock that task, and so this wait, would end that much earlier.
    if let (Some((WaitCause::Lock, since)), WaitCause::Nothing) = (before, cause) {
        state.behind_lock = now - since;
    }
}

/// Returns why an agent is idle.
#[inline(always)]
fn cause(cx: &Context<'_>, m: &Mechanisms, agent: AgentId, shared: &Shared) -> WaitCause {
    let (world, board, spec) = (&*cx.world, &cx.world.team.board, cx.model.spec());
    if world.agents[agent].is_down() {
        return if world.agents[agent].is_paused { WaitCause::Backoff } else { WaitCause::Down };
    }
    if m.coordination.is_active() && m.coordination.awaits_message(world, agent) {
        return WaitCause::Messages;
    }
    if world.team.lead == Some(agent) || spec.handlers.is_some() && world.wait_sets.awaits_message(agent) {
        return if board.all_done() { WaitCause::Nothing } else { WaitCause::Messages };
    }
    let own = m.coordination.view(world, agent).mine();
    if m.locks.is_some() && own.iter().any(|task| board.is_startable(task)) {
        return WaitCause::Lock;
    }
    let mut cause = if spec.assigned.is_none() { cause_in_pool(cx, m, agent, shared) } else { WaitCause::Nothing };
    if cause == WaitCause::Nothing && !own.is_empty() && (m.locks.is_some() || !own.is_within(board.barred())) {
        cause = WaitCause::Dependencies;
    }
    if world.totals.detached > 0
        && matches!(cause, WaitCause::Dependencies | WaitCause::Nothing)
        && let Some((resource, blocks_a_task)) =
            *shared.bottleneck.get_or_init(|| m.resources.as_ref()?.bottleneck(world))
        && (world.totals.running == 0 || cause == WaitCause::Dependencies && blocks_a_task)
    {
        return WaitCause::Queue(resource);
    }
    cause
}

/// Returns why an agent takes no unowned task.
#[inline(always)]
fn cause_in_pool(cx: &Context<'_>, m: &Mechanisms, agent: AgentId, shared: &Shared) -> WaitCause {
    let (team, board) = (&cx.world.team, &cx.world.team.board);
    if board.pending() == 0 {
        // Undiscovered work waits for the tasks that reveal it.
        return if cx.world.totals.hidden > 0 { WaitCause::Dependencies } else { WaitCause::Nothing };
    }
    if !board.ready().is_empty() && !View::of_all(agent, team).ready().is_empty() {
        return match team.lead {
            _ if m.coordination.view(cx.world, agent).ready().is_empty() => WaitCause::Messages,
            Some(_) => WaitCause::Lead,
            None if m.locks.is_some() => WaitCause::Lock,
            // The protocol leaves the task to another agent.
            None => WaitCause::Nothing,
        };
    }
    let can_do =
        |task| board.status(task) == Status::Pending && board.is_visible(task) && team.able.contains(agent, task);
    let is_locked_out = || board.barred().iter().any(|task| can_do(task) && board.is_startable(task));
    let are_alike = cx.graph().skills().is_empty();
    if m.locks.is_some() && (if are_alike { *shared.is_locked_out.get_or_init(is_locked_out) } else { is_locked_out() })
    {
        WaitCause::Lock
    } else if are_alike || TaskId::all(board.len()).any(can_do) {
        WaitCause::Dependencies
    } else {
        WaitCause::Nothing
    }
}
