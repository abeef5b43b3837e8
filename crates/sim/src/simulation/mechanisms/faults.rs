//! Faults of agents: stalls, crashes, replies that make no progress, duplicate spawns and premature completions.
//!
//! A mishap is a fault that hits a call, such as a stall or a crash, and its draws are keyed by the attempt. The draws
//! for faults in the work itself are keyed by the task. A half-crash is a crash after which the first writes and claims
//! of the attempt stay in effect. A completion is premature if the task is marked as done although it is unfinished.

use crate::engine::{Purpose, Time, rng};
use crate::record::{IncidentKind, StepKind};
use crate::simulation::api::{AttemptId, Context, Event, Outcome, WorkedBy, draw, step_entity};
use crate::team::{AgentId, Status};
use crate::workload::TaskId;

/// Indices into the draws of an attempt's mishaps. Crashes and batches use others.
const NO_PROGRESS: u64 = 0;
const STALL: u64 = 2;
const STALL_TIME: u64 = 3;
const RECOVERY_TIME: u64 = 4;
const IS_HALF_CRASH: u64 = 10;
const EFFECTS_KEPT: u64 = 11;
const IS_DUPLICATE: u64 = 12;

/// The step number that keys the draws for testing a lost claim. No real step has this number.
const LOST_CLAIM_STEP: u32 = u32::MAX;

/// Bills the latency of an attempt's call and tools. Then draws the attempt's faults, which may add a stall.
#[inline(always)]
pub(crate) fn settle_latency(cx: &mut Context<'_>, id: AttemptId, call_us: f64, tool_us: f64) {
    let attempt = &mut cx.world.attempts[id];
    let has_faults = cx.model.profile(attempt.agent).has_mishaps;
    attempt.bill.call = Time::from_us_f64(call_us);
    attempt.bill.latency = if tool_us > 0.0 { Time::from_us_f64(call_us + tool_us) } else { attempt.bill.call };
    // `dictated` is set when the explorer chooses the faults, so none are drawn.
    if has_faults && attempt.worked_by != WorkedBy::Program && cx.world.dictated.is_none() {
        draw_faults(cx, id, call_us + tool_us);
    }
}

/// Draws whether an attempt stalls, makes no progress, or is spawned twice.
#[cold]
fn draw_faults(cx: &mut Context<'_>, id: AttemptId, latency_us: f64) {
    let draws = cx.attempt_draws(Purpose::Mishap, id);
    let attempt = &mut cx.world.attempts[id];
    let agent = attempt.agent;
    let task = attempt.work();
    let bill = &mut attempt.bill;
    let faults = cx.model.profile(agent);

    if faults.stall.sample_at(draws, STALL) {
        let stall_us = faults.stall_time.at(draws.nth(STALL_TIME));
        bill.latency = Time::from_us_f64(latency_us + stall_us);
        bill.stalled = Time::from_us_f64(stall_us);
    }
    if faults.no_progress.sample_at(draws, NO_PROGRESS) {
        attempt.fate = Outcome::NoProgress;
    }

    if faults.duplicate.sample_at(draws, IS_DUPLICATE) {
        // The agent was spawned twice. Both calls are billed, and the second reply changes nothing.
        for tokens in bill.tokens_mut() {
            *tokens = tokens.saturating_mul(2);
        }
        cx.emit_incident(IncidentKind::DuplicateSpawn, agent, task);
    }
}

/// Schedules the crashes that the scenario scripts.
pub(crate) fn reset(cx: &mut Context<'_>) {
    for (index, crash) in (0..).zip(&cx.model.rules().crashes) {
        if (crash.agent as usize) < cx.model.agents() {
            cx.schedule_background(crash.at, Event::Fault(index));
        }
    }
}

/// Draws how long an agent that crashes now stays offline.
pub(crate) fn downtime(cx: &Context<'_>, agent: AgentId) -> Time {
    // The draw is keyed by the agent's latest step. The number wraps around for an agent that has taken no step yet.
    let draws = cx.world.keys.stream(Purpose::Mishap, step_entity(agent, cx.world.agents[agent].steps.wrapping_sub(1)));
    Time::from_us_f64(cx.model.profile(agent).recovery.at(draws.nth(RECOVERY_TIME)))
}

/// Draws how many writes and claims of a crashing attempt take effect. Only a half-crash keeps any.
pub(crate) fn effects_kept(cx: &Context<'_>, id: AttemptId) -> usize {
    let attempt = &cx.world.attempts[id];
    let draws = cx.attempt_draws(Purpose::Mishap, id);
    let is_half_crash =
        rng::Bernoulli::new(cx.model.source(attempt.agent).fallibility.half_crash).sample_at(draws, IS_HALF_CRASH);
    // Each task has one effect for each artifact that it writes, and one for its claim.
    let effects: u64 = attempt.tasks.iter().map(|planned| cx.graph()[planned.task].writes.len() as u64 + 1).sum();
    if is_half_crash && attempt.kind == StepKind::Work {
        // A half-crash keeps from none to all of the effects.
        (draws.nth(EFFECTS_KEPT) % (effects + 1)) as usize
    } else {
        0
    }
}

/// Reopens the dependencies of a task that were completed prematurely. Returns false if there are none.
#[cold]
pub(crate) fn reopen_premature_inputs(cx: &mut Context<'_>, task: TaskId) -> bool {
    let defects_before = cx.world.totals.defects;
    for &dependency in &cx.graph()[task].depends_on {
        if cx.world.tasks[dependency].is_premature {
            cx.reopen(dependency);
        }
    }
    // Reopening a premature task lowers the number of defects.
    cx.world.totals.defects < defects_before
}

/// Draws whether a reply that lost its claim failed its tests, and reports the failure. Such a reply has still been
/// through the test runner.
#[cold]
pub(crate) fn test_lost_claim(cx: &mut Context<'_>, id: AttemptId, index: usize) {
    let attempt = &cx.world.attempts[id];
    let agent = attempt.agent;
    let planned = attempt.tasks[index];
    // The test runner is a service, so an attempt that has used no service has not been tested by it.
    let used_service = !attempt.services.is_empty();
    let has_lost_claim = planned.intent.claims && cx.world.team.board.status(planned.task) != Status::Claimed(agent);
    if !used_service || !has_lost_claim {
        return;
    }

    let draws = cx.task_draws(Purpose::Fault, planned.task, step_entity(agent, LOST_CLAIM_STEP), attempt.ordinal);
    let fault_rates = cx.faults_in(id);
    if cx.is_error(fault_rates, planned.task, draws) && fault_rates.detection.sample_at(draws, draw::DETECTION) {
        cx.emit_failed_test(agent);
    }
}

/// Reopens the tasks that are found to be premature or overwritten. Returns true if all tasks are still done.
///
/// Overwritten work is reopened here rather than at once, because otherwise two agents could overwrite each other
/// forever. No attempt is under way during an audit, so all following attempts start from the same contents. Each audit
/// therefore reopens fewer tasks than the previous audit.
pub(crate) fn audit(cx: &mut Context<'_>) -> bool {
    // In a mixed team the first agent audits.
    let detection = cx.model.profiles()[0].attempt_faults.detection;
    // Without a defect there is nothing to find, so no task is checked.
    let tasks_to_check = if cx.world.totals.defects > 0 { cx.graph().len() } else { 0 };
    for task in TaskId::all(tasks_to_check) {
        let state = &cx.world.tasks[task];
        let is_found_premature = || {
            state.is_premature
                && detection.sample_at(cx.task_draws(Purpose::Fault, task, 0, state.attempts), draw::AUDIT)
        };
        if state.is_loss_noticed || is_found_premature() {
            cx.reopen(task);
        }
    }
    cx.world.team.board.all_done()
}
