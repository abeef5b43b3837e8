//! Finds anomalies of progress: deadlock, livelock and starvation.
//!
//! In a deadlock, tasks are open but nobody can act. In a livelock, agents keep making calls but complete no further
//! task. A starving agent spends most of the run waiting for work that other agents get.

use std::collections::{BTreeMap, BTreeSet};

use crate::corpus::anomalies::history::{History, HistoryEvent, TWO_AGENTS, in_order};
use crate::corpus::anomalies::occurrence::{Judged, Occurrence};
use crate::engine::Time;
use crate::record::{Ending, Entry, Incident, IncidentKind, TaskEventKind, WaitCause};
use crate::scaling::stats;
use crate::team::AgentId;
use crate::trace::replay::facts;
use crate::workload::TaskId;

const ENDING: &str = "the ending of the run";

// Advice against deadlocks, by cause.
const ORDER_LOCKS_ADVICE: &str = "take the locks in one order (consistency: { lock: { acquire: ordered } })";
const LEASE_ADVICE: &str = "set a lease, so that unused claims expire";
const REASSIGN_ADVICE: &str = "give the tasks of crashed agents to others (failure: { detector: {}, reassign: true })";
const CRASH_ADVICE: &str = "check why the others cannot go on without the crashed agent";

/// A run that reaches its limit is a livelock if it ends with at least this many calls per agent that complete no
/// further task.
const MIN_FUTILE_CALLS_PER_AGENT: usize = 3;
/// An agent starves only if its demand is denied for more than this share of the run.
const MIN_DENIED_SHARE: f64 = 0.5;
/// An agent starves only if its served share is below this fraction of the team's mean.
const STARVED_FRACTION_OF_MEAN: f64 = 0.5;
/// Limit on each kind of entry that is listed as evidence for one occurrence.
const MAX_ENTRIES: usize = 4;

/// Finds the end of a run in which nobody can act and tasks are open.
pub(super) fn deadlocks(history: &History<'_>) -> Judged {
    match history.ending {
        None => Judged::Lacks(ENDING),
        Some(Ending::Completed | Ending::OutOfTime) => Judged::Known(Vec::new()),
        // Agents that kept trying were able to act. Such a run is a case for `livelocks`.
        Some(Ending::Stalled) if was_stopped_as_futile(history) => Judged::Known(Vec::new()),
        Some(Ending::Stalled) => Judged::Known(vec![describe_deadlock(history)]),
    }
}

/// A task that is still open at the end of the run, although its dependencies are done.
struct BlockingTask {
    task: TaskId,
    /// The last event on the task, not counting failed claims.
    last_event: Option<HistoryEvent>,
}

/// The recorded cause of a deadlock.
struct DeadlockCause {
    /// The change that prevents the deadlock.
    advice: &'static str,
    /// Entries that show the cause, in addition to the last events of the blocking tasks.
    evidence: Vec<Entry>,
}

/// Describes the deadlock of a stalled run.
fn describe_deadlock(history: &History<'_>) -> Occurrence {
    let blocking = blocking_tasks(history);
    let last_events = blocking.iter().filter_map(|open| open.last_event?.entry());
    let mut evidence: Vec<Entry> = last_events.take(MAX_ENTRIES).collect();

    let mut advice = None;
    if let Some(cause) = find_deadlock_cause(history, &blocking) {
        advice = Some(cause.advice);
        evidence.extend(cause.evidence.into_iter().take(MAX_ENTRIES));
    }
    // Timers and messages can go on long after the last commit, and then the run ends with a wait.
    let end = history.waits.iter().map(|wait| wait.end).fold(history.end, Time::max);
    evidence.push(Entry::End(Ending::Stalled, end));

    Occurrence {
        task: blocking.first().map(|open| open.task),
        advice,
        entries: in_order(evidence),
        ..Occurrence::new("nobody can act any more, and {task} is open")
    }
}

/// Returns the cause of a deadlock, or `None` if no cause is recorded. The first of these causes that applies is
/// returned: a cycle of locks, a claim that is recorded as orphaned, a crashed agent, any claim that is still held.
fn find_deadlock_cause(history: &History<'_>, blocking: &[BlockingTask]) -> Option<DeadlockCause> {
    let cycles: Vec<Entry> = unresolved_lock_cycles(history).map(Entry::Incident).collect();
    if !cycles.is_empty() {
        return Some(DeadlockCause { advice: ORDER_LOCKS_ADVICE, evidence: cycles });
    }

    let any_task_ends_with = |kind| blocking.iter().filter_map(|open| open.last_event).any(|event| event.kind == kind);
    if any_task_ends_with(TaskEventKind::Orphaned) {
        return Some(DeadlockCause { advice: LEASE_ADVICE, evidence: Vec::new() });
    }

    let crashes = crash_evidence(history, blocking);
    if !crashes.is_empty() {
        let advice = if can_reassignment_help(history, blocking) { REASSIGN_ADVICE } else { CRASH_ADVICE };
        return Some(DeadlockCause { advice, evidence: crashes });
    }

    if any_task_ends_with(TaskEventKind::Claimed) {
        return Some(DeadlockCause { advice: LEASE_ADVICE, evidence: Vec::new() });
    }
    None
}

/// Returns true if an agent has had one of the blocking tasks, or the team waits for its lead. Otherwise there is
/// nothing to take over, as when a protocol is blocked before any work starts.
fn can_reassignment_help(history: &History<'_>, blocking: &[BlockingTask]) -> bool {
    let was_taken = |open: &BlockingTask| {
        open.last_event.is_some() || history.steps.iter().any(|committed| committed.step.task == Some(open.task))
    };
    let waits_for_lead = history.waits.iter().any(|wait| wait.cause == WaitCause::Lead && wait.end >= history.end);
    waits_for_lead || blocking.iter().any(was_taken)
}

/// Returns the entries that show agents which are down at the end of the run.
fn crash_evidence(history: &History<'_>, blocking: &[BlockingTask]) -> Vec<Entry> {
    let down_at_end = history.waits.iter().filter(|wait| wait.cause == WaitCause::Down && wait.end >= history.end);
    let mut evidence: Vec<Entry> = down_at_end.map(|wait| Entry::Wait(*wait)).collect();

    // A crash that ends the run is followed by no wait, so the crashed step itself is the evidence.
    for open in blocking {
        if let Some(position) = find_final_crash(history, open.task) {
            evidence.push(history.start(position));
        }
    }
    evidence
}

/// Returns the lock cycles that were still unresolved when the run ended.
fn unresolved_lock_cycles<'h>(history: &'h History<'_>) -> impl Iterator<Item = Incident> + 'h {
    let incidents = history.trace.incidents().into_iter();
    incidents.filter(move |incident| incident.kind == IncidentKind::Deadlocked && is_unresolved(history, incident))
}

/// Returns true if the incident happened during its agent's last step, and the end of the run cut that step off.
fn is_unresolved(history: &History<'_>, incident: &Incident) -> bool {
    let last = history.steps.iter().rfind(|committed| committed.step.agent == incident.agent);
    last.is_some_and(|last| last.step.is_cut() && last.step.start <= incident.at)
}

/// Returns the position of the last step on `task` if that step crashed at the very end of a simulated run. Such a step
/// has no outcome, although the end of the run did not cut the step off.
fn find_final_crash(history: &History<'_>, task: TaskId) -> Option<usize> {
    let position = history.steps.iter().rposition(|committed| committed.step.task == Some(task))?;
    let committed = &history.steps[position];
    let has_outcome = history
        .events
        .iter()
        .any(|event| event.position == position && event.task == Some(task) && event.kind != TaskEventKind::Claimed);

    let ended_the_run = !committed.step.is_cut() && committed.at == history.end;
    let is_crash = history.is_simulated && ended_the_run && !has_outcome;
    is_crash.then_some(position)
}

/// Returns the open tasks whose dependencies are done.
fn blocking_tasks(history: &History<'_>) -> Vec<BlockingTask> {
    let tasks = facts(history.trace).tasks;

    let mut last_events: BTreeMap<TaskId, HistoryEvent> = BTreeMap::new();
    let mut done: BTreeSet<TaskId> = BTreeSet::new();
    for event in &history.events {
        let Some(task) = event.task else { continue };
        // A failed claim does not change the state of its task.
        if matches!(event.kind, TaskEventKind::LostClaim | TaskEventKind::BlockedClaim) {
            continue;
        }
        match event.kind {
            TaskEventKind::Completed { .. } => {
                done.insert(task);
            }
            TaskEventKind::Reopened { .. } => {
                done.remove(&task);
            }
            _ => {}
        }
        last_events.insert(task, *event);
    }

    let open = TaskId::all(tasks.len()).filter(|task| !done.contains(task));
    let ready = open.filter(|task| tasks[task.index()].depends_on.iter().all(|dependency| done.contains(dependency)));
    ready.map(|task| BlockingTask { task, last_event: last_events.get(&task).copied() }).collect()
}

/// Returns true if a stalled run was stopped while its agents kept trying in vain, rather than because none could act.
fn was_stopped_as_futile(history: &History<'_>) -> bool {
    /// The least number of steps on tasks, counted from the step of the last completion, that makes a run futile.
    const FUTILE_ATTEMPTS: usize = 500;

    let last_completion = history.events.iter().rfind(|event| matches!(event.kind, TaskEventKind::Completed { .. }));
    let later_steps = history.steps.iter().skip(last_completion.map_or(0, |event| event.position));
    later_steps.filter(|committed| committed.step.task.is_some()).count() >= FUTILE_ATTEMPTS
}

/// Finds a run in which the agents keep working until the limit without completing any further task.
pub(super) fn livelocks(history: &History<'_>) -> Judged {
    let Some(ending) = history.ending else { return Judged::Lacks(ENDING) };
    let has_reached_limit = match ending {
        Ending::Completed => false,
        Ending::Stalled => was_stopped_as_futile(history),
        Ending::OutOfTime => true,
    };
    if !has_reached_limit {
        return Judged::Known(Vec::new());
    }
    if ending == Ending::OutOfTime && !history.has_board() {
        return Judged::Lacks("completed tasks");
    }

    let last_progress = find_last_progress(history);
    let first_futile_step = last_progress.map_or(0, |event| event.position + 1);
    let futile_calls = history.steps[first_futile_step..].iter().filter(|committed| committed.step.is_call()).count();
    let agents: BTreeSet<AgentId> = history.steps.iter().map(|committed| committed.step.agent).collect();
    if futile_calls < MIN_FUTILE_CALLS_PER_AGENT * agents.len().max(1) {
        return Judged::Known(Vec::new());
    }

    Judged::Known(vec![Occurrence {
        number: futile_calls as u64,
        entries: livelock_evidence(history, last_progress, first_futile_step),
        ..Occurrence::new("the last {number} calls complete no further task")
    }])
}

/// Returns the last event that raised the number of completed tasks to a new maximum. Work that is undone and then
/// repeated is therefore not progress.
fn find_last_progress<'h>(history: &'h History<'_>) -> Option<&'h HistoryEvent> {
    let mut done = 0_i64;
    let mut most_done = 0;
    let mut last_progress = None;
    for event in &history.events {
        match event.kind {
            TaskEventKind::Completed { .. } => done += 1,
            TaskEventKind::Reopened { .. } => done -= 1,
            _ => {}
        }
        if done > most_done {
            most_done = done;
            last_progress = Some(event);
        }
    }
    last_progress
}

/// Returns the entries that show a livelock: the last progress, the next few events other than claims, the start of the
/// first step without progress, and the end of the run.
fn livelock_evidence(
    history: &History<'_>,
    last_progress: Option<&HistoryEvent>,
    first_futile_step: usize,
) -> Vec<Entry> {
    let futile_events = history
        .events
        .iter()
        .filter(|event| event.position >= first_futile_step && event.kind != TaskEventKind::Claimed);
    let events = last_progress.into_iter().chain(futile_events);

    let mut evidence: Vec<Entry> = events.filter_map(HistoryEvent::entry).take(MAX_ENTRIES).collect();
    evidence.push(history.start(first_futile_step));
    evidence.push(Entry::End(history.ending.unwrap_or_default(), history.end));
    in_order(evidence)
}

/// Time for which an agent wants to work. It is `served` while the agent works, and `denied` while the agent loses a
/// claim or waits for a lock, a queue or the lead.
#[derive(Clone, Copy, Default)]
struct Demand {
    served: Time,
    denied: Time,
}

impl Demand {
    /// Share of the demand that was served, or `None` if there was no demand.
    fn share(self) -> Option<f64> {
        let total = (self.served + self.denied).as_secs();
        (total > 0.0).then(|| self.served.as_secs() / total)
    }
}

/// Returns the served and the denied time of each agent.
fn demands(history: &History<'_>) -> BTreeMap<AgentId, Demand> {
    let steps_with_lost_claim: BTreeSet<usize> = history
        .events
        .iter()
        .filter(|event| event.kind == TaskEventKind::LostClaim)
        .map(|event| event.position)
        .collect();
    let steps_with_completion: BTreeSet<usize> = history
        .events
        .iter()
        .filter(|event| matches!(event.kind, TaskEventKind::Completed { .. }))
        .map(|event| event.position)
        .collect();

    let mut demands: BTreeMap<AgentId, Demand> = BTreeMap::new();
    for (position, committed) in history.steps.iter().enumerate() {
        let step = committed.step;
        let busy = step.end - step.start - step.waited();
        let demand = demands.entry(step.agent).or_default();
        if steps_with_lost_claim.contains(&position) && !steps_with_completion.contains(&position) {
            demand.denied += busy;
        } else if !step.operation.is_wait() && !step.operation.is_container() {
            demand.served += busy;
        }
    }

    for wait in &history.waits {
        if matches!(wait.cause, WaitCause::Lock | WaitCause::Lead | WaitCause::Queue(_)) {
            demands.entry(wait.agent).or_default().denied += wait.end - wait.start;
        }
    }
    demands
}

/// Jain's index of fairness: 1 if all shares are equal, 1/n if one of n has everything (Jain, Chiu and Hawe 1984).
pub fn jain_index(shares: &[f64]) -> Option<f64> {
    let (sum, squares) = shares.iter().fold((0.0, 0.0), |(sum, squares), x| (sum + x, squares + x * x));
    (squares > 0.0).then(|| sum * sum / (shares.len() as f64 * squares))
}

/// Returns Jain's index of the share of each agent's demand that was served, or `None` if unknown.
pub(super) fn fairness(history: &History<'_>) -> Option<f64> {
    let shares: Vec<f64> = demands(history).into_values().filter_map(Demand::share).collect();
    if history.has_board() && shares.len() > 1 { jain_index(&shares) } else { None }
}

/// Finds agents that are denied work for most of the run, and are served much less than the team's mean.
pub(super) fn starvations(history: &History<'_>) -> Judged {
    if history.is_alone() {
        return Judged::Lacks(TWO_AGENTS);
    }
    if !history.has_board() {
        return Judged::Lacks("claim events");
    }
    // A request that queues for a server is not an agent that is denied work.
    if history.trace.has_workflow_lanes() {
        return Judged::Known(Vec::new());
    }

    let demands = demands(history);
    let mean = stats::mean(demands.values().filter_map(|demand| demand.share())).unwrap_or(0.0);

    let mut found = Vec::new();
    for (agent, demand) in &demands {
        let Some(share) = demand.share() else { continue };
        let is_denied = demand.denied.as_secs() > MIN_DENIED_SHARE * history.end.as_secs();
        if is_denied && share < STARVED_FRACTION_OF_MEAN * mean {
            found.push(starvation(history, *agent, share));
        }
    }
    Judged::Known(found)
}

/// Describes a starving agent. `share` is the share of the agent's demand that was served.
fn starvation(history: &History<'_>, agent: AgentId, share: f64) -> Occurrence {
    let lost_claims =
        history.events.iter().filter(|event| event.agent == agent && event.kind == TaskEventKind::LostClaim);
    Occurrence {
        agent: Some(agent),
        number: (share * 100.0).round() as u64,
        entries: in_order(lost_claims.filter_map(HistoryEvent::entry).take(MAX_ENTRIES)),
        ..Occurrence::new("{agent} does useful work for only {number} % of the time it asks for work")
    }
}
