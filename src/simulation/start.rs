//! From a decision to a running attempt.

use crate::engine::Purpose;
use crate::record::{Incident, IncidentKind, Start, StepKind, TaskEventKind};
use crate::simulation::attempt::PlannedTask;
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::mechanisms::Mechanisms;
use crate::simulation::world::step_entity;
use crate::simulation::{lifecycle, waits};
use crate::team::{Action, AgentId, AssignmentRule, ClaimOutcome, Status, WaitFor};
use crate::workload::TaskId;

/// Lets an idle agent decide. Returns true if it starts an attempt; otherwise it waits.
pub(super) fn offer(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId) -> bool {
    if cx.world.agents[agent].is_down() {
        return false;
    }
    let mut until = WaitFor::Change;
    let has_started = if m.is_learned(cx, agent) {
        recorded_call(cx, m, agent)
    } else if let Some(messages) = m.coordination.begin_discussion(cx, agent) {
        call(cx, m, agent, StepKind::Discuss, messages)
    } else if join_panel(cx, m, agent) {
        true
    } else if m.loops.as_ref().is_some_and(|loops| loops.has_duty(agent)) {
        call(cx, m, agent, StepKind::Merge, 0)
    } else {
        match m.coordination.decide(cx, agent) {
            Action::Work(task) => work(cx, m, agent, task),
            Action::Take(task) => steal(cx, m, agent, task) && work(cx, m, agent, task),
            Action::Assign(rule) => assign(cx, m, agent, rule),
            // Monitoring alone does not open a round.
            Action::Monitor => !cx.model.has_rounds() && call(cx, m, agent, StepKind::Monitor, 0),
            Action::Wait(wanted) => {
                until = wanted;
                m.hedging.as_ref().and_then(|it| it.late_task(cx, agent)).is_some_and(|task| hedge(cx, m, agent, task))
            }
        }
    };
    if !has_started {
        cx.world.wait_sets.wait(agent, until);
    }
    has_started
}

/// Starts an attempt on `task` and the rest of its batch. Returns false if it is not admitted.
#[inline(always)]
fn work(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId, task: TaskId) -> bool {
    let Some(id) = plan_work(cx, m, agent, task) else { return false };
    launch(cx, m, id, 0)
}

#[inline(never)]
fn hedge(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId, task: TaskId) -> bool {
    let Some(id) = plan_work(cx, m, agent, task) else { return false };
    m.hedging.iter_mut().for_each(|hedging| hedging.note_second(cx, id));
    launch(cx, m, id, 0)
}

#[inline(always)]
fn plan_work(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId, task: TaskId) -> Option<AttemptId> {
    let id = open(cx, agent, StepKind::Work);
    let seen = m.coordination.view(cx.world, agent).version(task);
    let attempt = &mut cx.world.attempts[id];
    attempt.task = task;
    attempt.tasks.push(PlannedTask { task, seen, ..PlannedTask::default() });
    m.extend_batch(cx, id);
    if !admit(cx, m, id) {
        return None;
    }
    let (version, ordinal) = cx.world.team.board.start(task);
    cx.world.attempts[id].ordinal = ordinal;
    if cx.model.claims_at_decision() {
        for index in 0..cx.world.attempts[id].tasks.len() {
            let planned = &mut cx.world.attempts[id].tasks[index];
            // The board answers the first claim with the current version, however old the agent's copy is.
            let (task, seen) = (planned.task, if index == 0 { version } else { planned.seen });
            if cx.world.team.board.claim(task, agent, seen, true) == ClaimOutcome::Granted {
                planned.seen = seen;
                cx.emit(task, agent, TaskEventKind::Claimed);
            }
        }
    }
    Some(id)
}

/// Takes a task from an owner that has not started it. Returns false if it is too late for that.
#[inline(never)]
fn steal(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId, task: TaskId) -> bool {
    let Status::Assigned(owner) = cx.world.team.board.status(task) else { return false };
    if cx.world.is_under_way(owner, task) || !cx.world.team.board.is_startable(task) {
        return false;
    }
    cx.world.team.board.revoke(task);
    cx.world.team.board.assign(task, agent);
    let theft = Incident::new(IncidentKind::Theft, agent, cx.now());
    cx.observer.incident(&Incident { task: Some(task), other: Some(owner), ..theft });
    m.coordination.on_theft(cx, agent, task);
    true
}

/// Starts a call that hands out tasks. Returns false if there are none.
#[inline(never)]
fn assign(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId, rule: AssignmentRule) -> bool {
    let (assignments, recipients) = m.dispatch.plan(rule, &m.coordination.view(cx.world, agent));
    if assignments.is_empty() {
        return false;
    }
    let id = open(cx, agent, StepKind::Assign);
    cx.world.attempts[id].assignments.extend_from_slice(assignments);
    launch(cx, m, id, recipients)
}

/// Starts a call that works on no task and writes some messages.
pub(super) fn call(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId, kind: StepKind, messages: u32) -> bool {
    let id = open(cx, agent, kind);
    launch(cx, m, id, messages)
}

#[inline(never)]
fn recorded_call(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId) -> bool {
    let id = open(cx, agent, StepKind::Monitor);
    m.learned.iter_mut().for_each(|learned| learned.plan(cx, id));
    admit(cx, m, id) && launch(cx, m, id, 0)
}

/// Starts a review or an answer for the oldest panel that wants the agent, if there is one.
#[inline(always)]
fn join_panel(cx: &mut Context<'_>, m: &mut Mechanisms, agent: AgentId) -> bool {
    let Some(panels) = &mut m.panels else { return false };
    let Some(panel) = panels.seat_for(cx.world, agent) else { return false };
    let id = open(cx, agent, StepKind::Review);
    panels.join(cx, panel, id);
    launch(cx, m, id, 0)
}

/// Offers the open seats of panels to all idle agents.
#[inline]
pub(super) fn fill_panels(cx: &mut Context<'_>, m: &mut Mechanisms) {
    if m.panels.as_ref().is_some_and(|panels| panels.has_vacancy()) {
        for agent in cx.agents() {
            if cx.world.agents[agent].is_available() {
                join_panel(cx, m, agent);
            }
        }
        m.preempt_for_panels(cx);
    }
}

#[inline(always)]
fn open(cx: &mut Context<'_>, agent: AgentId, kind: StepKind) -> AttemptId {
    cx.world.attempts.open(agent, kind, step_entity(agent, cx.world.agents[agent].steps), cx.world.team.now)
}

/// Returns true if a planned attempt may start, and discards it otherwise.
#[inline(always)]
fn admit(cx: &mut Context<'_>, m: &mut Mechanisms, id: AttemptId) -> bool {
    let is_admitted = m.locks.as_mut().is_none_or(|locks| locks.admit(cx, id));
    if !is_admitted {
        cx.world.attempts.close(id, &mut cx.world.agenda);
    }
    is_admitted
}

/// Sizes a planned attempt, makes its agent busy and sends the call. Always returns true.
fn launch(cx: &mut Context<'_>, m: &mut Mechanisms, id: AttemptId, messages: u32) -> bool {
    m.size(cx, id, messages);
    let attempt = &cx.world.attempts[id];
    let (agent, about) = (attempt.agent, attempt.client.map(|_| attempt.task));
    let start = Start { agent, kind: attempt.kind, task: attempt.work(), about, at: attempt.start };
    waits::close(cx, agent);
    let world = &mut *cx.world;
    let state = &mut world.agents[agent];
    (state.running, state.steps) = (Some(id), state.steps + 1);
    state.choice = world.keys.stream(Purpose::Choice, step_entity(agent, state.steps));
    world.totals.running += 1;
    world.wait_sets.remove(agent);
    world.progress.note_step(start.kind, start.at);
    cx.observer.start(&start);
    m.on_start(cx, id);
    lifecycle::send(cx, m, id);
    true
}
