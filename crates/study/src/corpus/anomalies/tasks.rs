//! Finds anomalies of tasks: work on a task that is already done (a phantom), duplicate work, claims that are never
//! used, and claims that come too early.
//!
//! A step's position is its index in the order of commits.

use std::collections::BTreeMap;

use crate::corpus::anomalies::files::rewrites;
use crate::corpus::anomalies::history::{History, HistoryEvent, TWO_AGENTS, in_order};
use crate::corpus::anomalies::occurrence::{Judged, Occurrence};
use crate::record::{Ending, TaskEventKind};
use crate::workload::TaskId;

const CLAIM_EVENTS: &str = "claim events";
const TASKS_OF_CLAIMS: &str = "the tasks of claim events";

// Advice against duplicate work, by cause.
pub(super) const CLAIM_EARLY_ADVICE: &str =
    "claim tasks before the work begins (self_claim: { claims: at_decision }), or use preassigned";
const CLAIMED_TWICE_ADVICE: &str =
    "claiming first did not help: check for a board that is split by a partition or stale, or a claim that was revoked";

/// The two ways in which a step on a task can be redundant.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Redundancy {
    /// The step began after the task was done.
    Phantom,
    /// The step began while the task was not yet done.
    Duplicate,
}

/// A step on a task that another step has completed or claimed.
struct RedundantStep {
    position: usize,
    task: TaskId,
    /// The step's lost claim or repeated completion. `None` if the end of the run cut the step off.
    outcome: Option<HistoryEvent>,
    /// The completion or the claim that made the step redundant, if known.
    rival: Option<HistoryEvent>,
    kind: Redundancy,
}

/// Finds steps that began on a task after the task had been completed.
pub(super) fn phantoms(history: &History<'_>) -> Judged {
    if history.is_alone() {
        return Judged::Lacks(TWO_AGENTS);
    }
    if !history.has_tasks() {
        return Judged::Lacks(TASKS_OF_CLAIMS);
    }
    Judged::Known(redundant_steps(history, Redundancy::Phantom))
}

/// Finds steps on a task that another agent was working on. If the claims do not name their tasks, files that another
/// agent rewrote serve as a hint instead.
pub(super) fn duplicate_work(history: &History<'_>) -> Judged {
    if history.is_alone() {
        return Judged::Lacks(TWO_AGENTS);
    }
    if history.has_tasks() {
        return Judged::Known(redundant_steps(history, Redundancy::Duplicate));
    }
    if history.has_board() && history.has_writes() {
        return Judged::Known(rewrites(&history.writes));
    }
    Judged::Lacks(TASKS_OF_CLAIMS)
}

/// Returns an occurrence for each redundant step of the `wanted` kind.
fn redundant_steps(history: &History<'_>, wanted: Redundancy) -> Vec<Occurrence> {
    let steps = find_redundant_steps(history);
    steps.iter().filter(|step| step.kind == wanted).map(|step| describe_redundant_step(history, step)).collect()
}

/// Returns the steps that lost a claim, that completed a task again, or that were cut off while working on a task
/// which another agent had completed.
fn find_redundant_steps(history: &History<'_>) -> Vec<RedundantStep> {
    let mut completions: BTreeMap<TaskId, HistoryEvent> = BTreeMap::new();
    let mut claims: BTreeMap<TaskId, HistoryEvent> = BTreeMap::new();
    let mut found = Vec::new();

    for event in &history.events {
        let Some(task) = event.task else { continue };
        let completion = completions.get(&task).copied();
        match event.kind {
            TaskEventKind::Completed { .. } if completion.is_none() => {
                // The first completion of a task is not redundant.
                completions.insert(task, *event);
            }
            // A repeated completion or a lost claim.
            TaskEventKind::Completed { .. } | TaskEventKind::LostClaim => found.push(RedundantStep {
                position: event.position,
                task,
                outcome: Some(*event),
                rival: completion.or_else(|| claims.get(&task).copied()),
                kind: classify(history, event.position, completion),
            }),
            TaskEventKind::Reopened { .. } | TaskEventKind::Reclaimed => {
                completions.remove(&task);
                claims.remove(&task);
            }
            TaskEventKind::Claimed => {
                claims.insert(task, *event);
            }
            _ => {}
        }
    }

    found.extend(find_redundant_cut_steps(history, &completions));
    found
}

/// Returns the steps that the end of the run cut off while they worked on a task which another agent had completed.
/// Such steps have no outcome among the events.
fn find_redundant_cut_steps(history: &History<'_>, completions: &BTreeMap<TaskId, HistoryEvent>) -> Vec<RedundantStep> {
    let mut found = Vec::new();
    for (position, current) in history.steps.iter().enumerate().filter(|(_, current)| current.step.is_cut()) {
        let Some(task) = current.step.task else { continue };
        let Some(&completion) = completions.get(&task) else { continue };
        if completion.agent != current.step.agent {
            let kind = classify(history, position, Some(completion));
            found.push(RedundantStep { position, task, outcome: None, rival: Some(completion), kind });
        }
    }
    found
}

/// Classifies the redundant step at `position`. `completion` is the event that completed the step's task, if any.
fn classify(history: &History<'_>, position: usize, completion: Option<HistoryEvent>) -> Redundancy {
    let Some(completion) = completion else { return Redundancy::Duplicate };
    let step = history.steps[position].step;
    let completing_step = history.steps[completion.position].step;

    // In a run with rounds, a step of a later round follows the completion, whatever the recorded times say.
    let began_after_completion = step.start > completion.at || step.round > completing_step.round;
    if began_after_completion { Redundancy::Phantom } else { Redundancy::Duplicate }
}

/// Describes a redundant step, with the starts and the events of both steps as evidence.
fn describe_redundant_step(history: &History<'_>, step: &RedundantStep) -> Occurrence {
    let story = match step.kind {
        Redundancy::Phantom => "{agent} works on {task} after {other} has completed it",
        Redundancy::Duplicate => "{agent} works on {task} while {other} does the same",
    };

    // An event can name another agent than its step does. The event's agent then takes precedence.
    let agent = step.outcome.map_or(history.steps[step.position].step.agent, |outcome| outcome.agent);
    let mut evidence = vec![history.start(step.position)];
    if let Some(rival) = step.rival {
        evidence.push(history.start(rival.position));
        evidence.extend(rival.entry());
    }
    // On a split board, an agent that had claimed its task does not learn of the loss when its step ends.
    let is_simulated_duplicate = history.is_simulated && step.kind == Redundancy::Duplicate;
    let is_claimed_twice = is_simulated_duplicate && has_claimed_before_start(history, step);
    if let Some(outcome) = step.outcome
        && !is_claimed_twice
    {
        evidence.extend(outcome.entry());
    }
    let advice = if is_claimed_twice { CLAIMED_TWICE_ADVICE } else { CLAIM_EARLY_ADVICE };

    Occurrence {
        agent: Some(agent),
        other: step.rival.map(|rival| rival.agent),
        task: Some(step.task),
        advice: is_simulated_duplicate.then_some(advice),
        entries: in_order(evidence),
        ..Occurrence::new(story)
    }
}

/// Returns true if the agent of a redundant step claimed the task as the step began.
fn has_claimed_before_start(history: &History<'_>, redundant: &RedundantStep) -> bool {
    let step = history.steps[redundant.position].step;
    let first = history.events.partition_point(|event| event.at < step.start);
    let mut at_start = history.events[first..].iter().take_while(|event| event.at == step.start);
    at_start.any(|event| {
        event.kind == TaskEventKind::Claimed && event.agent == step.agent && event.task == Some(redundant.task)
    })
}

/// Finds claims that were never used. A simulated run records them. In a recorded run, they are the claims that are
/// still held at the end.
pub(super) fn orphaned_claims(history: &History<'_>) -> Judged {
    if history.is_simulated {
        let forgotten = history.events.iter().filter(|event| event.kind == TaskEventKind::Orphaned);
        return Judged::Known(forgotten.map(|event| orphan(history, event)).collect());
    }
    // A run that completed has left no task blocked by a claim.
    if history.ending == Some(Ending::Completed) && history.has_board() {
        return Judged::Known(Vec::new());
    }
    if !history.has_tasks() {
        return Judged::Lacks(if history.has_board() { TASKS_OF_CLAIMS } else { CLAIM_EVENTS });
    }

    let mut held: BTreeMap<TaskId, HistoryEvent> = BTreeMap::new();
    for event in &history.events {
        let Some(task) = event.task else { continue };
        match event.kind {
            TaskEventKind::Claimed => {
                held.insert(task, *event);
            }
            TaskEventKind::LostClaim | TaskEventKind::BlockedClaim | TaskEventKind::Assigned => {}
            // Any other event, such as a completion, ends the claim.
            _ => {
                held.remove(&task);
            }
        }
    }
    Judged::Known(held.values().map(|event| orphan(history, event)).collect())
}

fn orphan(history: &History<'_>, event: &HistoryEvent) -> Occurrence {
    Occurrence {
        agent: Some(event.agent),
        task: event.task,
        entries: in_order([history.start(event.position)].into_iter().chain(event.entry())),
        ..Occurrence::new("{agent} claims {task} and never works on it")
    }
}

/// Finds claims of tasks whose dependencies were not done.
pub(super) fn temporal_violations(history: &History<'_>) -> Judged {
    if !history.has_board() {
        return Judged::Lacks(CLAIM_EVENTS);
    }
    let blocked = history.events.iter().filter(|event| event.kind == TaskEventKind::BlockedClaim);
    Judged::Known(blocked.map(|event| temporal_violation(history, event)).collect())
}

fn temporal_violation(history: &History<'_>, event: &HistoryEvent) -> Occurrence {
    let story = if event.task.is_some() {
        "{agent} wants {task} before its dependencies are done"
    } else {
        "{agent} wants a task before its dependencies are done"
    };
    Occurrence {
        agent: Some(event.agent),
        task: event.task,
        entries: in_order([history.start(event.position)].into_iter().chain(event.entry())),
        ..Occurrence::new(story)
    }
}
