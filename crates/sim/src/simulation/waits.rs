//! Records why agents are idle. At every moment an idle agent waits for exactly one cause, such as a lock or the lead.
//!
//! The causes only feed the reports: nothing here changes the course of a run.

use std::hint::cold_path;

use crate::engine::Time;
use crate::engine::idset::ones;
use crate::record::{Sink, Wait, WaitCause};
use crate::simulation::context::Context;
use crate::simulation::mechanisms::Mechanisms;
use crate::simulation::world::AgentState;
use crate::team::{AgentId, Board, Status};
use crate::workload::TaskId;

/// The facts about the whole team that the causes depend on, packed into one number by `current_phase`. The causes of
/// all waits are determined again when the phase changes.
pub(super) type Phase = u8;

/// Debug builds check the skipped agents of teams up to this size.
const MAX_CHECKED_AGENTS: usize = 12;

/// Ends and records the wait of an agent, if the agent is waiting.
#[inline(always)]
pub(super) fn close(observer: &mut Sink<'_>, agent: AgentId, state: &mut AgentState, now: Time) {
    let Some((cause, mut start)) = state.wait else { return };
    state.wait = None;

    // `set_cause` may have blamed the first part of this wait on a lock.
    if state.behind_lock > Time::ZERO {
        cold_path();
        let lock_time = std::mem::take(&mut state.behind_lock);
        let end = (start + lock_time).min(now);
        if start < end {
            observer.wait(&Wait { agent, cause: WaitCause::Lock, start, end });
        }
        start = end;
    }

    if start < now {
        observer.wait(&Wait { agent, cause, start, end: now });
    }
}

/// Determines why one idle agent waits from now on.
pub(super) fn note(cx: &mut Context<'_>, mechanisms: &Mechanisms, agent: AgentId) {
    set_cause(cx, agent, find_cause(cx, mechanisms, agent));
    // The board may still change at this instant.
    cx.world.wait_sets.mark_unexplained(agent);
}

/// Determines why each idle agent waits, unless nothing has changed since the update that saw `last_phase`.
#[inline(always)]
pub(super) fn update(cx: &mut Context<'_>, mechanisms: &Mechanisms, last_phase: &mut Option<Phase>) {
    let is_everyone_busy = cx.world.totals.running as usize == cx.model.agents();
    if is_everyone_busy {
        *last_phase = None;
        return;
    }

    let phase = current_phase(cx);
    if cx.world.causes_changed || *last_phase != Some(phase) {
        cx.world.causes_changed = false;
        *last_phase = Some(phase);
        attribute_all_waits(cx, mechanisms);
    }
}

/// Packs the facts that the causes depend on into one bit each. Phases are only compared for equality.
#[inline(always)]
fn current_phase(cx: &Context<'_>) -> Phase {
    let board = &cx.world.team.board;
    let totals = &cx.world.totals;

    let is_pool_empty = board.pending() == 0;
    let is_nothing_ready = board.ready().is_empty();
    let is_all_discovered = totals.hidden == 0;
    let is_all_done = board.all_done();
    let is_nobody_running = totals.running == 0;
    // If ready tasks concern only their owners, an idle team does not count as a new phase.
    let is_idleness_a_phase = !cx.world.wait_sets.wakes_only_owners;
    let is_winding_down = (is_nobody_running && is_idleness_a_phase) || is_all_done;

    u8::from(is_pool_empty)
        | (u8::from(is_nothing_ready) << 1)
        | (u8::from(is_all_discovered) << 2)
        | (u8::from(is_winding_down) << 3)
        | (u8::from(is_all_done) << 4)
}

/// Determines the cause of the wait of every idle agent that is awake. Skips the agents whose cause cannot have changed.
#[inline(never)]
fn attribute_all_waits(cx: &mut Context<'_>, mechanisms: &Mechanisms) {
    // If all workers see the same board and can do the same tasks, then all workers that own no task wait for the same
    // cause. That cause is computed only once.
    let are_workers_alike = !mechanisms.coordination.is_active() && cx.graph().skills().is_empty();
    let common_cause = if are_workers_alike {
        let any_agent = AgentId::new(0);
        Some(blame_queue_instead(cx, mechanisms, cause_in_pool(cx, mechanisms, any_agent)))
    } else {
        None
    };

    // An agent that may be given a task or the lead can stop being like the others at any time, so it is never skipped.
    let has_owners = cx.model.assigns_tasks();
    let shared_cause = if has_owners || cx.world.team.lead.is_some() { None } else { common_cause };
    cx.world.wait_sets.set_shared_cause(shared_cause);
    if cfg!(debug_assertions) && cx.model.agents() <= MAX_CHECKED_AGENTS {
        check_explained_agents(cx, mechanisms, shared_cause);
    }

    for group in std::iter::once(0).chain(cx.world.wait_sets.take_unexplained_groups()) {
        // These are bit masks with one bit for each agent of the group.
        let mut unexplained = cx.world.wait_sets.unexplained(group);
        let mut busy_or_down = 0_u64;
        let mut shares_cause = 0_u64;
        while unexplained != 0 {
            let bit = unexplained.trailing_zeros();
            unexplained &= unexplained - 1;
            let agent = AgentId::new(group as u32 * u64::BITS + bit);

            if cx.world.agents[agent].running.is_some() {
                busy_or_down |= 1 << bit;
            } else if cx.world.agents[agent].is_down() {
                note(cx, mechanisms, agent);
                busy_or_down |= 1 << bit;
            } else if let Some(cause) = common_cause
                && cx.world.team.lead != Some(agent)
                && (!has_owners || cx.world.team.board.owners().is_empty(agent))
            {
                set_cause(cx, agent, cause);
                shares_cause |= u64::from(shared_cause.is_some()) << bit;
            } else {
                note(cx, mechanisms, agent);
            }
        }
        cx.world.wait_sets.mark_explained(group, busy_or_down, shares_cause);
    }
}

/// Panics if an idle agent would be skipped although its cause has changed. The team must fit into one group.
fn check_explained_agents(cx: &Context<'_>, mechanisms: &Mechanisms, shared_cause: Option<WaitCause>) {
    let unexplained = cx.world.wait_sets.unexplained(0);
    for index in 0..cx.world.wait_sets.awake() {
        let agent = AgentId::at(index);
        let state = &cx.world.agents[agent];
        if state.running.is_none() && (unexplained >> index) & 1 == 0 {
            let expected = if state.is_down() { Some(find_cause(cx, mechanisms, agent)) } else { shared_cause };
            assert_eq!(state.wait.map(|(cause, _)| cause), expected, "the wait of agent {agent} is out of date");
        }
    }
}

/// Notes that the agents that have become idle during a round now wait for the end of the round.
pub(super) fn note_barrier(cx: &mut Context<'_>, mechanisms: &Mechanisms) {
    for group in 0..cx.world.wait_sets.groups() {
        // Each group is a mask with one bit per agent.
        let newly_idle = cx.world.wait_sets.take_fresh(group);
        for bit in ones(std::iter::once(newly_idle)) {
            let agent = AgentId::new(group as u32 * u64::BITS + bit);
            let state = &cx.world.agents[agent];
            if state.is_down() {
                note(cx, mechanisms, agent);
                continue;
            }

            let was_busy_or_down = matches!(state.wait, None | Some((WaitCause::Down | WaitCause::Backoff, _)));
            if was_busy_or_down {
                set_cause(cx, agent, WaitCause::Barrier);
            }
        }
    }
}

/// Changes the cause of an agent's wait, and records the wait that ends with the change.
#[inline(always)]
fn set_cause(cx: &mut Context<'_>, agent: AgentId, cause: WaitCause) {
    let previous_wait = cx.world.agents[agent].wait;
    let now = cx.now();
    if previous_wait.is_some_and(|(previous_cause, _)| previous_cause == cause) {
        return;
    }

    let state = &mut cx.world.agents[agent];
    close(&mut cx.observer, agent, state, now);
    state.wait = Some((cause, now));

    // The agent waited for a lock, and now another agent has taken the last task. Without the lock, that task would
    // have ended earlier. So after a wait of 5 s for the lock, the first 5 s of the new wait are blamed on the lock
    // too.
    if let Some((WaitCause::Lock, since)) = previous_wait
        && cause == WaitCause::Nothing
    {
        state.behind_lock = now - since;
    }
}

/// Returns why an agent is idle. `WaitCause::Nothing` means that there is nothing left for the agent to do.
#[inline(always)]
fn find_cause(cx: &Context<'_>, mechanisms: &Mechanisms, agent: AgentId) -> WaitCause {
    let world = &*cx.world;
    let board = &cx.world.team.board;
    let has_message_handlers = cx.model.spec().handlers.is_some();

    if world.agents[agent].is_down() {
        return if world.agents[agent].is_paused { WaitCause::Backoff } else { WaitCause::Down };
    }
    if mechanisms.coordination.is_active() && mechanisms.coordination.awaits_message(world, agent) {
        return WaitCause::Messages;
    }
    let acts_on_messages =
        world.team.lead == Some(agent) || (has_message_handlers && world.wait_sets.awaits_message(agent));
    if acts_on_messages {
        return if board.all_done() { WaitCause::Nothing } else { WaitCause::Messages };
    }

    cause_from_tasks(cx, mechanisms, agent)
}

/// Returns why an agent that could work on tasks is idle, judging by the unowned tasks and by the agent's own tasks.
#[inline(always)]
fn cause_from_tasks(cx: &Context<'_>, mechanisms: &Mechanisms, agent: AgentId) -> WaitCause {
    // `board` is the true board. `view.board` is the board as the agent knows it, which may be out of date.
    let board = &cx.world.team.board;
    let view = mechanisms.coordination.view(cx.world, agent);
    let mut cause = cause_in_pool(cx, mechanisms, agent);
    let owns_tasks = !view.board.owners().is_empty(agent);
    if owns_tasks {
        let own_tasks = view.mine();
        let has_locks = mechanisms.locks.is_some();
        let could_start_on =
            |board: &Board| own_tasks.meets(board.startable()) || own_tasks.meets(board.barred_startable());

        // An agent that owns a task with no open dependency waits for a lock, or for the news that the task can start.
        if has_locks && could_start_on(board) {
            return if could_start_on(view.board) { WaitCause::Lock } else { WaitCause::Messages };
        }
        // The pool has nothing for the agent, but the agent's own tasks are still to come. With locks, the check above
        // has already shown that all of the agent's tasks have open dependencies.
        let has_tasks_to_come = || has_locks || view.board.owns_any_outside(agent, board.barred());
        if cause == WaitCause::Nothing && has_tasks_to_come() {
            cause = WaitCause::Dependencies;
        }
    }
    blame_queue_instead(cx, mechanisms, cause)
}

/// Returns the queue of the busiest resource as the cause, if attempts that go on without their agents hold up the
/// team. Otherwise returns `cause`.
#[inline(always)]
fn blame_queue_instead(cx: &Context<'_>, mechanisms: &Mechanisms, cause: WaitCause) -> WaitCause {
    let Some(resources) = &mechanisms.resources else { return cause };
    if cx.world.totals.detached == 0 {
        return cause;
    }

    let is_everyone_idle = cx.world.totals.running == 0;
    let is_held_up = match cause {
        WaitCause::Dependencies => is_everyone_idle || resources.holds_up_a_task(cx.world),
        WaitCause::Nothing => is_everyone_idle,
        _ => false,
    };
    if is_held_up && let Some(resource) = resources.busiest() {
        return WaitCause::Queue(resource);
    }
    cause
}

/// Returns why an agent takes no task from the pool, which holds the tasks that nobody owns.
#[inline(always)]
fn cause_in_pool(cx: &Context<'_>, mechanisms: &Mechanisms, agent: AgentId) -> WaitCause {
    let team = &cx.world.team;
    let board = &cx.world.team.board;
    let is_preassigned = cx.model.spec().assigned.is_some();
    if is_preassigned {
        // The harness assigns the tasks, so agents never take any from the pool.
        return WaitCause::Nothing;
    }
    if board.pending() == 0 {
        // Undiscovered work waits for the tasks that reveal it.
        return if cx.world.totals.hidden > 0 { WaitCause::Dependencies } else { WaitCause::Nothing };
    }

    if team.able.meets(agent, board.ready()) {
        return cause_despite_ready_task(cx, mechanisms, agent);
    }
    if mechanisms.locks.is_some() && team.able.meets(agent, board.barred_ready()) {
        return WaitCause::Lock;
    }

    let can_do_later =
        |task| board.status(task) == Status::Pending && board.is_visible(task) && team.able.contains(agent, task);
    let can_do_every_task = cx.graph().skills().is_empty();
    if can_do_every_task || TaskId::all(board.len()).any(can_do_later) {
        WaitCause::Dependencies
    } else {
        WaitCause::Nothing
    }
}

/// Returns why an agent is idle although the pool has a ready task that the agent can do.
#[inline(always)]
fn cause_despite_ready_task(cx: &Context<'_>, mechanisms: &Mechanisms, agent: AgentId) -> WaitCause {
    let coordination = &mechanisms.coordination;
    let is_unaware = coordination.is_active() && coordination.view(cx.world, agent).ready().is_empty();
    if is_unaware {
        WaitCause::Messages
    } else if cx.world.team.lead.is_some() {
        WaitCause::Lead
    } else if mechanisms.locks.is_some() {
        WaitCause::Lock
    } else {
        // The protocol leaves the task to another agent.
        WaitCause::Nothing
    }
}
