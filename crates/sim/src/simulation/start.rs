//! Turns the decision of an idle agent into a running attempt, which is one call to a model and its effects.
//!
//! An idle agent first does any chore: a call that a mechanism asks of the agent, such as a review. If there is no
//! chore, the agent's protocol decides what the agent does. Every attempt is opened blank, filled in, and then either
//! launched or discarded.

use std::hint::cold_path;

use crate::engine::Purpose;
use crate::record::{Incident, IncidentKind, Start, StepKind, TaskEvent, TaskEventKind};
use crate::simulation::attempt::{Attempt, PlannedTask};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::mechanisms::{Chore, Mechanisms};
use crate::simulation::world::{World, step_entity};
use crate::simulation::{lifecycle, waits};
use crate::team::{Action, AgentId, AssignmentRule, ClaimOutcome, Status, WaitFor};
use crate::workload::TaskId;

/// The number of messages of a call that writes none.
pub(super) const NO_MESSAGES: u32 = 0;
/// Lets an idle agent decide. Returns true if it starts an attempt; otherwise it waits.
#[inline(always)]
pub(super) fn offer(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId) -> bool {
    if cx.world.agents[agent].is_down() {
        return false;
    }
    if let Some(chore) = mechanisms.chore(cx, agent) {
        let has_started = start_chore(cx, mechanisms, agent, chore);
        if !has_started {
            cx.world.wait_sets.wait(agent, WaitFor::Change);
        }
        return has_started;
    }

    let mut wait_for = WaitFor::Change;
    let has_started = match mechanisms.coordination.decide(cx, agent) {
        Action::Work(task) => start_work(cx, mechanisms, agent, task, AttemptRole::Regular),
        Action::Take(task) => {
            let is_stolen = steal(cx, mechanisms, agent, task);
            if is_stolen { start_work(cx, mechanisms, agent, task, AttemptRole::Regular) } else { false }
        }
        Action::Assign(rule) => start_assigning(cx, mechanisms, agent, rule),
        Action::Monitor => start_monitoring(cx, mechanisms, agent),
        Action::Wait(condition) => {
            wait_for = condition;
            start_hedge(cx, mechanisms, agent)
        }
    };
    if !has_started {
        cx.world.wait_sets.wait(agent, wait_for);
    }
    has_started
}

/// The reason why an agent works on a task.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AttemptRole {
    /// The agent's protocol has chosen the task.
    Regular,
    /// Another attempt on the task takes too long, and this attempt races it.
    Hedge,
}

/// Starts a call that only looks at the board and the mail. Returns false if the team works in rounds: there, the lead
/// monitors only after another attempt has started the round.
#[inline(always)]
fn start_monitoring(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId) -> bool {
    if cx.model.has_rounds() {
        return false;
    }
    call(cx, mechanisms, agent, StepKind::Monitor, NO_MESSAGES)
}

/// Starts a second attempt on a task that takes too long, if hedging is on and there is such a task. Returns true if
/// an attempt starts.
#[inline(always)]
fn start_hedge(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId) -> bool {
    let Some(hedging) = &mechanisms.hedging else { return false };
    let Some(late_task) = hedging.late_task(cx, agent) else { return false };
    start_work(cx, mechanisms, agent, late_task, AttemptRole::Hedge)
}

/// Starts an attempt on `task` and the rest of its batch. Returns false if a mechanism does not admit the attempt.
fn start_work(
    cx: &mut Context<'_>,
    mechanisms: &mut Mechanisms,
    agent: AgentId,
    task: TaskId,
    role: AttemptRole,
) -> bool {
    let seen_version = mechanisms.coordination.view(cx.world, agent).version(task);
    let (id, attempt) = open_attempt(cx.world, agent, StepKind::Work);
    attempt.task = task;
    attempt.tasks.push(PlannedTask { task, seen: seen_version, ..PlannedTask::default() });
    if !mechanisms.admit(cx, id, agent) {
        discard(cx, id);
        return false;
    }

    let attempt = &mut cx.world.attempts[id];
    let board = &mut cx.world.team.board;
    let at = cx.world.team.now;
    let (current_version, earlier_starts) = board.start(task);
    attempt.ordinal = earlier_starts;

    if cx.model.claims_at_decision() {
        let checks_dependencies = true;
        for planned in &mut attempt.tasks {
            // The claim on the first task uses the current version, however old the agent's copy of the board is.
            let version = if planned.task == task { current_version } else { planned.seen };
            if board.claim(planned.task, agent, version, checks_dependencies) == ClaimOutcome::Granted {
                planned.seen = version;
                cx.observer.task(&TaskEvent { task: planned.task, agent, at, kind: TaskEventKind::Claimed });
            }
        }
    }

    if role == AttemptRole::Hedge {
        cold_path();
        if let Some(hedging) = &mut mechanisms.hedging {
            hedging.note_second(cx, id);
        }
    }
    launch(cx, mechanisms, id, NO_MESSAGES);
    true
}

/// Takes a task from its owner. Returns false if the task is not assigned, is under way, or cannot be started yet.
#[inline(never)]
fn steal(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId, task: TaskId) -> bool {
    let Status::Assigned(owner) = cx.world.team.board.status(task) else { return false };
    if cx.world.is_under_way(owner, task) || !cx.world.team.board.is_startable(task) {
        return false;
    }

    cx.world.team.board.revoke(task);
    cx.world.team.board.assign(task, agent);
    let theft = Incident::new(IncidentKind::Theft, agent, cx.now());
    cx.observer.incident(&Incident { task: Some(task), other: Some(owner), ..theft });
    mechanisms.coordination.publish(cx, Some(agent));
    true
}

/// Starts a call that hands out tasks. Returns false if there is no task to hand out.
#[inline(never)]
fn start_assigning(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId, rule: AssignmentRule) -> bool {
    let (assignments, recipients) = mechanisms.dispatch.plan(rule, &mechanisms.coordination.view(cx.world, agent));
    if assignments.is_empty() {
        return false;
    }

    let (id, attempt) = open_attempt(cx.world, agent, StepKind::Assign);
    attempt.assignments.extend_from_slice(assignments);
    // The call writes one message to each agent that gets tasks.
    launch(cx, mechanisms, id, recipients);
    true
}

/// Starts a call that works on no task and writes `messages` messages. Such a call always starts, so this returns true.
pub(super) fn call(
    cx: &mut Context<'_>,
    mechanisms: &mut Mechanisms,
    agent: AgentId,
    kind: StepKind,
    messages: u32,
) -> bool {
    let (id, _) = open_attempt(cx.world, agent, kind);
    launch(cx, mechanisms, id, messages);
    true
}

/// Starts the call for a chore. Returns false if the call may not start.
fn start_chore(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, agent: AgentId, chore: Chore) -> bool {
    // `Monitor` is only the default: `plan_chore` sets another kind if the chore needs one.
    let (id, _) = open_attempt(cx.world, agent, StepKind::Monitor);
    let Some(messages) = mechanisms.plan_chore(cx, id, chore) else {
        discard(cx, id);
        return false;
    };
    launch(cx, mechanisms, id, messages);
    true
}

/// Offers the open seats of panels to all idle agents. A panel is a group of agents that vote on one task or output.
#[inline(always)]
pub(super) fn fill_panels(cx: &mut Context<'_>, mechanisms: &mut Mechanisms) {
    if !mechanisms.has_vacancy() {
        return;
    }
    cold_path();

    let candidates = match &mechanisms.panels {
        Some(panels) => panels.candidates(cx.world),
        None => 0..0,
    };
    for agent in candidates.map(AgentId::at) {
        let is_everyone_busy = cx.world.totals.running as usize == cx.model.agents();
        if !mechanisms.has_vacancy() || is_everyone_busy {
            break;
        }
        if let Some(chore) = mechanisms.seat_for(cx.world, agent) {
            start_chore(cx, mechanisms, agent, chore);
        }
    }
    mechanisms.preempt_for_panels(cx);
}

/// Creates a blank attempt for an agent.
#[inline]
fn open_attempt(world: &mut World, agent: AgentId, kind: StepKind) -> (AttemptId, &mut Attempt) {
    let draw_key = step_entity(agent, world.agents[agent].steps);
    world.attempts.open(agent, kind, draw_key, world.team.now)
}

/// Drops an attempt that may not start.
fn discard(cx: &mut Context<'_>, id: AttemptId) {
    cx.world.attempts.close(id, &mut cx.world.agenda);
}

/// Starts a planned attempt whose call writes `messages` messages: sizes the call, makes the agent busy, and sends the
/// call.
#[inline(always)]
fn launch(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, messages: u32) {
    mechanisms.size(cx, id, messages);

    let world = &mut *cx.world;
    let attempt = &mut world.attempts[id];
    attempt.bill.prompt_tokens = attempt.bill.input_tokens;
    let Attempt { agent, kind, start: at, entity, .. } = *attempt;
    let state = &mut world.agents[agent];
    waits::close(&mut cx.observer, agent, state, at);
    state.running = Some(id);
    state.steps += 1;
    // `entity` is the key of this attempt's random draws. The agent's next attempt has the next key.
    state.choice = world.keys.stream(Purpose::Choice, entity + 1);
    world.totals.running += 1;
    world.wait_sets.remove(agent);
    world.progress.note_step(kind, at);

    // A call that serves another attempt, such as a review, is about a task without working on the task.
    let about = if attempt.client.is_some() { Some(attempt.task) } else { None };
    cx.observer.start(&Start { agent, kind, task: attempt.work(), about, at });
    mechanisms.on_start(cx, id);
    lifecycle::send(cx, mechanisms, id);
}
