//! Claims that an agent with habits makes early, forgets or remembers.

use crate::engine::IdSet;
use crate::record::TaskEventKind;
use crate::simulation::api::{AttemptId, Context, PlannedTask};
use crate::team::{ClaimOutcome, Status};
use crate::workload::TaskId;

/// Claims the ready tasks of a call that starts, if the protocol grants claims then. Returns true if it got any.
/// Among the tasks that the call plans and its agent holds, `new_claims` then has those that this call has claimed.
pub(crate) fn claim_at_decision(cx: &mut Context<'_>, id: AttemptId, new_claims: &mut IdSet<TaskId>) -> bool {
    if !cx.model.claims_at_decision() {
        return false;
    }

    let agent = cx.world.attempts[id].agent;
    let mut is_granted = false;
    for index in 0..cx.world.attempts[id].tasks.len() {
        let PlannedTask { task, seen, intent, .. } = cx.world.attempts[id].tasks[index];
        let board = &mut cx.world.team.board;
        if board.status(task) == Status::Claimed(agent) {
            new_claims.remove(task);
        }
        let is_wanted = intent.claims && board.status(task) == Status::Pending;
        if is_wanted && board.claim(task, agent, seen, true) == ClaimOutcome::Granted {
            cx.emit(task, agent, TaskEventKind::Claimed);
            new_claims.insert(task);
            is_granted = true;
        }
    }
    is_granted
}

/// Forgets the claims that a committed reply has left unfinished.
pub(crate) fn forget_claims(cx: &mut Context<'_>, id: AttemptId) {
    let agent = cx.world.attempts[id].agent;
    for index in 0..cx.world.attempts[id].tasks.len() {
        cx.forget_claim(cx.world.attempts[id].tasks[index].task, agent);
    }
}

/// Frees the forgotten tasks that a reply is about to complete, so that its commit can claim them again.
pub(crate) fn recall_claims(cx: &mut Context<'_>, id: AttemptId) {
    let agent = cx.world.attempts[id].agent;
    for index in 0..cx.world.attempts[id].tasks.len() {
        let PlannedTask { task, intent, .. } = cx.world.attempts[id].tasks[index];
        if intent.completes && cx.world.team.board.status(task) == Status::Orphaned(agent) {
            cx.reclaim(task);
            cx.world.attempts[id].tasks[index].seen = cx.world.team.board.version(task);
        }
    }
}
