//! The commit of a reply: the moment when an agent's reply takes effect. The reply is checked against everything that
//! has changed since the agent decided what to do.
//!
//! All writes come first, then all claims, then all completions. Only an accepted task changes versions and artifacts;
//! a rejected one just costs its time and tokens.

use std::hint::cold_path;

use crate::engine::Time;
use crate::record::{IncidentKind, StepKind, TaskEventKind, TimeSplit};
use crate::simulation::attempt::{AttemptBill, AttemptVerdict, Conflict, PlannedTask};
use crate::simulation::context::{Context, draw};
use crate::simulation::event::AttemptId;
use crate::simulation::mechanisms::{Mechanisms, faults};
use crate::spec::DependencyCheck;
use crate::team::{AgentId, ClaimOutcome, Consistency, Status};
use crate::workload::TaskId;

/// One task of a reply, and its share of the time.
#[derive(Clone, Copy)]
struct TaskOfReply {
    id: AttemptId,
    /// The position of the task in the attempt's list of tasks.
    index: usize,
    agent: AgentId,
    planned: PlannedTask,
    time: Time,
}

/// The true state of an output that the team has accepted.
#[derive(Clone, Copy)]
struct AcceptedOutput {
    is_right: bool,
    /// True if the agent reported the task as done before it was.
    is_premature: bool,
}

/// Who gets a task that an agent gives back.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReturnTo {
    /// The agent to which the task is assigned, or the pool if there is none.
    Owner,
    /// The lead, if the protocol returns rejected tasks. Otherwise the same as `Owner`.
    Lead,
}

/// Commits the reply of attempt `id`, and returns how its `busy` time splits into work, coordination, loss and rework.
#[inline(always)]
pub(super) fn reply(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, busy: Time) -> TimeSplit {
    let is_planned_by_learned_policy = mechanisms.is_recorded(cx, id);
    if is_planned_by_learned_policy {
        cold_path();
        return commit_learned(cx, mechanisms, id, busy);
    }

    let kind = cx.world.attempts[id].kind;
    if kind == StepKind::Work {
        return commit_work(cx, mechanisms, id, busy);
    }

    if matches!(kind, StepKind::Assign | StepKind::Discuss) {
        mechanisms.coordination.commit(cx, id);
    }
    TimeSplit { coordination: busy, ..TimeSplit::default() }
}

/// Commits a reply that a learned policy has planned. The policy decides how the time is split.
#[inline(always)]
fn commit_learned(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, busy: Time) -> TimeSplit {
    if let Some(learned) = &mut mechanisms.learned {
        learned.before_commit(cx, id);
    }
    let (spent, accepted) = commit_batch(cx, mechanisms, id, busy);
    match &mut mechanisms.learned {
        Some(learned) => learned.after_commit(cx, id, accepted, busy),
        None => spent,
    }
}

/// Commits a reply that works on tasks. Repairs count as rework and the call's overhead as coordination. The tasks
/// share the rest of the `busy` time.
#[inline(always)]
fn commit_work(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, busy: Time) -> TimeSplit {
    let attempt = &cx.world.attempts[id];
    let agent = attempt.agent;
    let AttemptBill { repaired, overhead, .. } = attempt.bill;
    let coordination = overhead.min(busy - repaired);
    let task_time = busy - repaired - coordination;

    let mut spent = TimeSplit::default();
    if let [mut planned] = attempt.tasks[..] {
        // A single task needs none of the loops in `commit_batch`.
        let index = 0;
        planned.conflict = write_artifacts(cx, mechanisms, id, index, planned);
        let may_complete = claim(cx, mechanisms, agent, planned);
        planned.intent.completes &= may_complete;
        settle_task(cx, mechanisms, TaskOfReply { id, index, agent, planned, time: task_time }, &mut spent);
    } else {
        (spent, _) = commit_batch(cx, mechanisms, id, task_time);
    }
    TimeSplit { coordination, rework: spent.rework + repaired, ..spent }
}

/// Commits any number of tasks. Returns the split of their time and the number of accepted ones.
#[cold]
fn commit_batch(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, busy: Time) -> (TimeSplit, u32) {
    let agent = cx.world.attempts[id].agent;
    let count = cx.world.attempts[id].tasks.len();
    let total_size: f64 = cx.world.attempts[id].tasks.iter().map(|planned| cx.graph()[planned.task].size).sum();

    for index in 0..count {
        let planned = cx.world.attempts[id].tasks[index];
        cx.world.attempts[id].tasks[index].conflict = write_artifacts(cx, mechanisms, id, index, planned);
    }
    for index in 0..count {
        let planned = cx.world.attempts[id].tasks[index];
        let may_complete = claim(cx, mechanisms, agent, planned);
        cx.world.attempts[id].tasks[index].intent.completes &= may_complete;
    }

    let mut spent = TimeSplit::default();
    let mut time_left = busy;
    let mut accepted = 0;
    for index in 0..count {
        let planned = cx.world.attempts[id].tasks[index];
        // Time is shared by size, and the last task gets the remainder after rounding.
        let share = Time::from_us_f64(busy.as_us() as f64 * cx.graph()[planned.task].size / total_size);
        let is_last = index + 1 == count;
        let task_time = if is_last { time_left } else { time_left.min(share) };
        time_left = time_left - task_time;

        let part = TaskOfReply { id, index, agent, planned, time: task_time };
        let is_accepted = settle_task(cx, mechanisms, part, &mut spent);
        if is_accepted {
            accepted += 1;
        }
    }
    (spent, accepted)
}

/// Records the writes of a task unless they are stale, and returns its conflict.
#[inline(always)]
fn write_artifacts(
    cx: &mut Context<'_>,
    mechanisms: &mut Mechanisms,
    id: AttemptId,
    index: usize,
    planned: PlannedTask,
) -> Option<Conflict> {
    let conflict = mechanisms.conflict(cx, id, index);
    if planned.intent.writes && conflict != Some(Conflict::Stale) {
        for &artifact in cx.model.tasks().writes(planned.task) {
            cx.emit_write(id, artifact);
        }
    }
    conflict
}

/// Gives a task its verdict, and adds the task's time to the matching part of `spent`. Returns true if the task is
/// accepted.
#[inline(always)]
fn settle_task(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, part: TaskOfReply, spent: &mut TimeSplit) -> bool {
    let TaskOfReply { id, index, agent, planned, time } = part;
    let verdict = if planned.intent.completes {
        judge(cx, mechanisms, part)
    } else {
        // A reply that lost its claim may still have gone through the tests, and may have failed them.
        faults::test_lost_claim(cx, id, index);
        AttemptVerdict::Lost
    };

    match verdict {
        AttemptVerdict::Accepted => spent.work += time,
        AttemptVerdict::Rejected => spent.rework += time,
        AttemptVerdict::Lost => spent.lost += time,
    }
    mechanisms.on_verdict(cx, agent, planned.task, verdict);
    verdict == AttemptVerdict::Accepted
}

/// Claims a task at the version that the agent saw when it chose the task. Returns true if the agent may complete it.
#[inline(always)]
fn claim(cx: &mut Context<'_>, mechanisms: &Mechanisms, agent: AgentId, planned: PlannedTask) -> bool {
    let board = &mut cx.world.team.board;
    let PlannedTask { task, seen, .. } = planned;
    let is_already_held = board.status(task) == Status::Claimed(agent) && board.version(task) == seen;
    if is_already_held || !planned.intent.claims {
        return true;
    }

    // A second attempt on a late task runs while the first agent still holds the claim.
    if let Some(hedging) = &mechanisms.hedging
        && hedging.needs_no_claim(board, agent, task, seen)
    {
        return true;
    }

    let kind = match board.claim(task, agent, seen, cx.model.checks_claims()) {
        ClaimOutcome::Granted => TaskEventKind::Claimed,
        ClaimOutcome::Lost => TaskEventKind::LostClaim,
        ClaimOutcome::Blocked => TaskEventKind::BlockedClaim,
    };
    cx.emit(task, agent, kind);
    kind == TaskEventKind::Claimed
}

/// Decides the verdict on a task that the agent is allowed to complete, and applies the verdict.
#[inline(always)]
fn judge(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, part: TaskOfReply) -> AttemptVerdict {
    let TaskOfReply { id, index, agent, planned: PlannedTask { task, conflict, .. }, .. } = part;

    let was_given_back = give_back_if_blocked(cx, mechanisms, task, agent);
    if was_given_back {
        return AttemptVerdict::Lost;
    }

    let draws = cx.commit_draws(task);
    let fault_rates = cx.faults_in(id);
    let notices = |draw| fault_rates.detection.sample_at(draws, draw);
    cx.world.tasks[task].attempts += 1;

    // The agent may abandon the task without releasing its claim.
    if fault_rates.orphan.sample_at(draws, draw::ORPHAN) {
        let was_orphaned = cx.forget_claim(task, agent);
        if was_orphaned {
            return AttemptVerdict::Lost;
        }
    }

    // The agent may find that one of its inputs was completed prematurely. `defects` includes such completions.
    if cx.world.totals.defects > 0 && notices(draw::PREMATURE_FOUND) {
        let has_reopened_input = faults::reopen_premature_inputs(cx, task);
        if has_reopened_input {
            return reject(cx, task, agent, TaskEventKind::Rejected);
        }
    }

    // If a panel of several agents has voted on the task, the vote decides whether the work is right.
    let vote = mechanisms.panels.as_ref().and_then(|panels| panels.voted_right(id, index));
    let is_right = match vote {
        Some(voted_right) => conflict.is_none() && voted_right,
        None => conflict.is_none() && !cx.is_error(fault_rates, task, draws),
    };

    // Stale work is always rejected. Other errors and conflicts are rejected only if somebody notices them.
    let is_caught = !is_right && (conflict == Some(Conflict::Stale) || notices(draw::DETECTION));
    if is_caught || is_rejected_by_panel(cx, mechanisms, part, is_right) {
        let reason = if conflict.is_some() { TaskEventKind::Conflicted } else { TaskEventKind::Rejected };
        return reject(cx, task, agent, reason);
    }
    if conflict.is_some() {
        cx.emit(task, agent, TaskEventKind::ConflictMissed);
    }

    let is_premature = fault_rates.premature.sample_at(draws, draw::PREMATURE);
    let is_output_right = settle_correctness(cx, mechanisms, part, is_right && !is_premature);
    accept(cx, mechanisms, part, AcceptedOutput { is_right: is_output_right, is_premature });
    AttemptVerdict::Accepted
}

/// Returns a task to the board if it still lacks a dependency. Returns true if the task was given back.
#[inline(always)]
fn give_back_if_blocked(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, task: TaskId, agent: AgentId) -> bool {
    let checks_at_completion = cx.model.scenario().dependency_check == DependencyCheck::Complete;
    let lacks_known_dependency = checks_at_completion && !cx.world.team.board.is_startable(task);
    if lacks_known_dependency {
        cx.emit(task, agent, TaskEventKind::BlockedClaim);
        give_back(cx, task, agent, ReturnTo::Owner);
        return true;
    }

    let has_found_new_dependency = mechanisms.finds_dependency(cx, task, agent);
    if has_found_new_dependency {
        cx.emit(task, agent, TaskEventKind::BlockedClaim);
        give_back(cx, task, agent, ReturnTo::Lead);
    }
    has_found_new_dependency
}

/// Returns true if a vote or a review rejects the work on a task.
#[inline(always)]
fn is_rejected_by_panel(cx: &Context<'_>, mechanisms: &Mechanisms, part: TaskOfReply, is_right: bool) -> bool {
    let Some(panels) = &mechanisms.panels else { return false };
    panels.sends_back(cx, part.id, part.index, part.planned.task, is_right)
}

/// Returns true if an accepted output is right, and reports the output to the panels, which track inherited errors.
///
/// Even if the agent's own work is right, the output is wrong if it builds on an unfinished or wrong input.
#[inline(always)]
fn settle_correctness(cx: &Context<'_>, mechanisms: &mut Mechanisms, part: TaskOfReply, is_work_right: bool) -> bool {
    let task = part.planned.task;
    let ignores_dependencies = cx.model.scenario().dependency_check == DependencyCheck::None;
    let lacks_input = ignores_dependencies && !are_dependencies_done(cx, task);
    let is_right = is_work_right && !lacks_input;

    let Some(panels) = &mut mechanisms.panels else { return is_right };
    let inherits_error = panels.inherits_error(cx, task, part.agent, is_right);
    is_right && !inherits_error
}

/// Completes a task on the board, stores the state of its output, and reports the completion.
#[inline(always)]
fn accept(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, part: TaskOfReply, output: AcceptedOutput) {
    let TaskOfReply { id, index, agent, planned: PlannedTask { task, .. }, time } = part;
    let AcceptedOutput { is_right, is_premature } = output;

    complete_on_board(cx, task, agent);
    cx.world.totals.defects += u32::from(is_premature);
    let state = &mut cx.world.tasks[task];
    state.spent += time;
    state.is_right = is_right;
    state.is_premature = is_premature;
    // The output is new, so no artifact has lost it yet.
    state.missing = 0;

    cx.emit(task, agent, TaskEventKind::Completed { right: is_right });
    mechanisms.on_accept(cx, id, index, task, agent);
}

#[inline(always)]
fn are_dependencies_done(cx: &Context<'_>, task: TaskId) -> bool {
    let board = &cx.world.team.board;
    cx.graph()[task].depends_on.iter().all(|&dependency| board.status(dependency) == Status::Done)
}

/// Marks a task as done by `agent`, and signals the tasks that depend on it.
#[inline(always)]
fn complete_on_board(cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
    let world = &mut *cx.world;
    if world.team.board.status(task) != Status::Claimed(agent) {
        cold_path();
        // A second attempt has won, so the task changes hands.
        world.team.board.revoke(task);
        let checks_dependencies = false;
        world.team.board.claim(task, agent, world.team.board.version(task), checks_dependencies);
    }
    if world.team.board.complete(task, agent) {
        world.signal_dependents(&cx.model.graph()[task]);
    }
}

/// Rejects the work on a task, and releases the task for another attempt.
#[cold]
fn reject(cx: &mut Context<'_>, task: TaskId, agent: AgentId, reason: TaskEventKind) -> AttemptVerdict {
    cx.emit(task, agent, reason);
    cx.emit_failed_test(agent);
    if cx.world.team.board.status(task) == Status::Claimed(agent) {
        cx.world.team.board.reject(task, agent);
    }
    give_back(cx, task, agent, ReturnTo::Lead);
    cx.world.tasks[task].spent = Time::ZERO;
    cx.world.agents[agent].is_rejected = true;
    // All other agents get to choose a task before the rejected agent does.
    cx.world.wait_sets.last = Some(agent);
    AttemptVerdict::Rejected
}

/// Releases a task that is not done, unless another agent holds it.
#[cold]
fn give_back(cx: &mut Context<'_>, task: TaskId, agent: AgentId, return_to: ReturnTo) {
    let board = &mut cx.world.team.board;
    if board.status(task) == Status::Claimed(agent) {
        board.release(task, agent);
    }
    if return_to == ReturnTo::Lead && cx.model.spec().returns_rejected {
        board.disown(task, agent);
    }
    cx.world.wait_sets.signal_task(Some(agent));
    cx.world.signal_task(task);
}

/// Applies the partial effects that a crashing attempt leaves behind. The effects are its writes and then its claims,
/// and only the first `effects_left` of them happen. The consistency policy still applies to the writes.
pub(super) fn leave_effects(cx: &mut Context<'_>, mechanisms: &mut Mechanisms, id: AttemptId, mut effects_left: usize) {
    let agent = cx.world.attempts[id].agent;
    let task_count = cx.world.attempts[id].tasks.len().min(effects_left);
    // Writes on a private branch never reach the shared artifacts.
    let is_on_branch = matches!(cx.model.scenario().consistency, Consistency::Worktree { .. });

    for index in 0..task_count {
        cx.world.attempts[id].tasks[index].conflict = mechanisms.conflict(cx, id, index);
    }
    for index in 0..task_count {
        let PlannedTask { task, conflict, .. } = cx.world.attempts[id].tasks[index];
        for &artifact in cx.graph()[task].writes.iter().take(effects_left) {
            effects_left -= 1;
            let has_lock = mechanisms.locks.as_ref().is_none_or(|locks| locks.holder(artifact) == Some(id));
            if has_lock && !is_on_branch && conflict != Some(Conflict::Stale) {
                cx.emit_write(id, artifact);
                cx.emit_incident(IncidentKind::OrphanedWrite, agent, Some(task));
                mechanisms.on_partial_write(cx, id, index, artifact);
            }
        }
    }

    // Claims come after all writes, so only the effects that the writes have left over are claims.
    for index in 0..task_count.min(effects_left) {
        let task = cx.world.attempts[id].tasks[index].task;
        let board = &mut cx.world.team.board;
        if board.status(task) == Status::Pending
            && board.claim(task, agent, board.version(task), cx.model.checks_claims()) == ClaimOutcome::Granted
        {
            cx.emit(task, agent, TaskEventKind::Claimed);
        }
    }
}
