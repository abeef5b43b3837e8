//! Learns an agent's working style from recorded runs: whether a reply takes on tasks one by one or in a batch, and
//! whether it works ahead on tasks that still wait for a dependency.

use std::collections::BTreeSet;

use crate::prediction::calibration::Demonstration;
use crate::prediction::calibration::habits::tally::{OPEN, READY, Tally, UNWRITTEN, WAITING, among};
use crate::team::{Habits, RecordedCall, TaskClass};

/// Fewest tasks of a reply that counts as a batch.
const MIN_BATCH_TASKS: u32 = 3;
/// The largest value of `Habits::helpers` that a profile accepts.
const MAX_HELPER_FILES: f64 = 100.0;

/// Returns true if a run has the "micro" style, in which an agent uses separate calls to claim, write and complete a
/// task. The style is recognised by most replies that claim a new task doing nothing else.
pub(super) fn is_micro(run: &Demonstration) -> bool {
    let mut only_claims = Tally::default();
    for call in run.calls().filter(|call| call.claims[TaskClass::Ready as usize] > 0) {
        only_claims.note(call.files == 0 && among(&call.completes, OPEN) == 0 && tasks_taken(call) < MIN_BATCH_TASKS);
    }
    only_claims.share() > 0.5
}

/// Sets the habits that describe the style, by counting the choices in these runs.
pub(super) fn count(habits: &mut Habits, runs: &[&Demonstration]) {
    // Whether an agent starts with a batch, if tasks are assigned to it, and if it claims them.
    let mut assigned_batch = Tally::default();
    let mut claimed_batch = Tally::default();
    // Whether an agent that has not taken a batch so far takes one now.
    let mut switches_to_batch = Tally::default();
    let mut works_ahead = Tally::default();

    for run in runs {
        for calls in &run.trajectories {
            let mut choices = calls.iter().filter(|call| shows_style(call, run.is_dealt));
            let Some(first_choice) = choices.next() else { continue };
            let mut is_batch = tasks_taken(first_choice) >= MIN_BATCH_TASKS;
            let starts_with_batch = if run.is_dealt { &mut assigned_batch } else { &mut claimed_batch };
            starts_with_batch.note(is_batch);

            while !is_batch && let Some(call) = choices.next() {
                is_batch = tasks_taken(call) >= MIN_BATCH_TASKS;
                switches_to_batch.note(is_batch);
            }
            if !run.is_dealt {
                count_working_ahead(&mut works_ahead, calls);
            }
        }
    }

    // If only one way of dividing the work was recorded, the other is assumed to be like it.
    habits.reply.batch_assigned = assigned_batch.ratio().unwrap_or(claimed_batch.share());
    habits.reply.batch_claiming = claimed_batch.ratio().unwrap_or(assigned_batch.share());
    habits.reply.widens = switches_to_batch.share();
    habits.reply.ahead = works_ahead.share();
    habits.reply.helpers = helper_files(runs).clamp(0.0, MAX_HELPER_FILES);
}

/// Returns the number of new tasks that a reply takes on. A claim that another agent won is not recorded, but the files
/// that the reply wrote for the task are, so the largest of three counts is used.
fn tasks_taken(call: &RecordedCall) -> u32 {
    among(&call.writes, UNWRITTEN).max(among(&call.claims, OPEN)).max(among(&call.completes, OPEN))
}

/// Returns true if a reply takes tasks, and could have taken a batch.
fn shows_style(call: &RecordedCall, is_assigned: bool) -> bool {
    let available = among(&call.observation.tasks, if is_assigned { OPEN } else { READY });
    tasks_taken(call) > 0 && available.max(tasks_taken(call)) >= MIN_BATCH_TASKS
}

/// Counts the replies that take waiting tasks, from an agent's first batch on.
fn count_working_ahead(ahead: &mut Tally, calls: &[RecordedCall]) {
    for call in calls.iter().skip_while(|call| tasks_taken(call) < MIN_BATCH_TASKS) {
        if tasks_taken(call) > 0 && among(&call.observation.tasks, WAITING) > 0 {
            let claims_waiting_task = among(&call.claims, WAITING) > 0;
            let begins_waiting_task = call.writes[TaskClass::Waiting as usize] > 0;
            ahead.note(claims_waiting_task || begins_waiting_task);
        }
    }
}

/// Compares teams with single agents, among the runs with assigned tasks. Returns how many more files outside any task
/// a team writes, per task that waits for a dependency at the start.
fn helper_files(runs: &[&Demonstration]) -> f64 {
    let mut alone = Tally::default();
    let mut teams = Tally::default();
    for run in runs.iter().filter(|run| run.is_dealt) {
        let tally = if run.agents == 1 { &mut alone } else { &mut teams };
        let paths: BTreeSet<u64> = run.others.iter().flatten().flatten().copied().collect();
        let first_calls = run.trajectories.iter().filter_map(|calls| calls.first());
        let waiting: u32 = first_calls.map(|call| among(&call.observation.tasks, WAITING)).sum();
        tally.add(paths.len() as f64, waiting);
    }
    teams.ratio().unwrap_or(0.0) - alone.ratio().unwrap_or(0.0)
}
