//! Cause of an incomplete run: the unfinished tasks that block all others, and their states.
//!
//! The functions here read the log of a run, and describe deadlocks, livelocks, lasting faults and broken invariants.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::problem::plural;
use crate::record::{Ending, Entry, Facts, Incident, IncidentKind, Log, StepKind, TaskEventKind, WaitCause};
use crate::report::listed;
use crate::report::render::number;
use crate::simulation::FUTILE_ATTEMPTS;
use crate::team::AgentId;
use crate::workload::{ArtifactId, TaskId};

/// A livelock is blamed on a kind of setback only if there is more than one such setback per this many attempts.
const ATTEMPTS_PER_SETBACK: u64 = 10;
/// The maximum number of tasks or agents that are named.
const MAX_NAMED: usize = 3;
/// The maximum number of members of a deadlock that are named.
const MAX_IN_CIRCLE: usize = 8;

/// The blocking tasks at the end of an incomplete run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// Number of completed tasks.
    pub done: usize,
    /// Number of all tasks.
    pub tasks: usize,
    /// Unfinished tasks with all dependencies done, each with its state.
    pub culprits: Vec<(TaskId, State)>,
    /// Steps that wait for each other's locks in a circle: the agent, the artifact, and the agent that holds its lock.
    pub deadlock: Vec<(AgentId, ArtifactId, AgentId)>,
    /// True if at the end all agents wait for messages, such as the votes of an agreement.
    pub lacks_messages: bool,
}

/// State of a task after its last event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum State {
    /// Neither assigned nor claimed, which includes a task that was reclaimed or reopened.
    Untaken,
    /// Assigned, but not started.
    Given(AgentId),
    /// Claimed, but not completed.
    Held(AgentId),
    /// Claimed and orphaned.
    Forgotten(AgentId),
    /// Rejected or conflicted.
    Failed(AgentId),
    /// Completed.
    Done,
}

/// Explains why a run is incomplete. If a broken invariant or an error in the protocol ended the run, that is the
/// explanation. Otherwise the explanation names the tasks that block the rest.
pub fn cause(facts: &Facts, log: &Log, ending: Ending) -> String {
    if let Some(violation) = log.protocol_violation() {
        return violation.to_owned();
    }

    let witness = Witness::from_log(facts, log);
    let faults = lasting_faults(facts, log);
    if ending != Ending::Stalled {
        return witness.describe(facts, ending) + &faults;
    }
    match livelock(log) {
        // In a livelock nobody is waiting, so the tasks are described as still to do.
        Some(livelock) => format!("{}; {livelock}", witness.describe(facts, Ending::OutOfTime)) + &faults,
        None => witness.describe(facts, ending) + &faults + &missing_messages(log),
    }
}

/// Explains a stall by the `reasons` that the protocol gives, and by the faults that last until the end.
pub(in crate::report) fn stall_with_reasons(facts: &Facts, log: &Log, reasons: &[String]) -> String {
    let progress = Witness::from_log(facts, log).progress();
    format!("{progress}; {}{}{}", reasons.join("; "), lasting_faults(facts, log), missing_messages(log))
}

/// Returns a clause for each fault that lasts until the end of a run.
fn lasting_faults(facts: &Facts, log: &Log) -> String {
    let mut clauses: Vec<String> = log.circumstances().iter().map(|&text| text.to_owned()).collect();
    let down: Vec<String> = log.gone().iter().map(|&agent| facts.agent(agent).to_owned()).collect();
    match down.len() {
        0 => {}
        1..=MAX_NAMED => clauses.push(format!("{} crashed and never came back", listed(&down))),
        count => clauses.push(format!("{count} agents crashed and never came back")),
    }
    clauses.iter().flat_map(|clause| ["; ", clause]).collect()
}

/// Describes the first safety property that a run has broken, if any. The checks are, in order: the protocol's own
/// properties, at most one leader per term, the same decision by all members, and no cycle of waits.
pub fn broken_invariant(facts: &Facts, log: &Log) -> Option<String> {
    let reported = log.violated_property().map(str::to_owned);
    reported.or_else(|| two_leaders(facts, log)).or_else(|| disagreement(facts, log)).or_else(|| wait_cycle(facts, log))
}

/// Names two agents that were elected in the same term, if there are any.
fn two_leaders(facts: &Facts, log: &Log) -> Option<String> {
    let mut leader_by_term = BTreeMap::new();
    for entry in &log.entries {
        // The `number` of an election is its term.
        let &Entry::Incident(Incident { kind: IncidentKind::Elected, agent, number, .. }) = entry else { continue };
        let first_leader = *leader_by_term.entry(number).or_insert(agent);
        if first_leader != agent {
            return Some(format!(
                "two leaders in term {number}: {} and {}",
                facts.agent(first_leader),
                facts.agent(agent)
            ));
        }
    }
    None
}

/// Describes the deadlock that remains at the end of the run, if there is one.
fn wait_cycle(facts: &Facts, log: &Log) -> Option<String> {
    let waits = Witness::from_log(facts, log).deadlock;
    let shown: Vec<String> = waits
        .iter()
        .take(MAX_IN_CIRCLE)
        .map(|&(agent, _, holder)| format!("{} waits for {}", facts.agent(agent), facts.agent(holder)))
        .collect();
    let more = if waits.len() > MAX_IN_CIRCLE { ", and so on" } else { "" };
    (!waits.is_empty()).then(|| format!("deadlock: {}{more}", shown.join(", ")))
}

/// Names two members that decided differently, if there are any.
pub(crate) fn disagreement(facts: &Facts, log: &Log) -> Option<String> {
    let (one, first_value) = log.decisions().next()?;
    let (other, other_value) = log.decisions().find(|&(_, value)| value != first_value)?;
    let one = facts.agent(one);
    let other = facts.agent(other);
    Some(format!("the agreement failed: {one} decided on value {first_value}, but {other} on value {other_value}"))
}

/// Returns a clause on the messages that never arrived, or an empty string if all did.
fn missing_messages(log: &Log) -> String {
    let kinds = [IncidentKind::MessageLost, IncidentKind::MessageOmitted];
    let is_missing = |entry: &&Entry| matches!(entry, Entry::Incident(incident) if kinds.contains(&incident.kind));
    match log.entries.iter().filter(is_missing).count() {
        0 => String::new(),
        count => format!("; {} never arrived", plural(count, "message")),
    }
}

/// Describes what went wrong most often, if a run ends with a long series of attempts that complete nothing.
fn livelock(log: &Log) -> Option<String> {
    let has_false_suspicions = log
        .entries
        .iter()
        .any(|entry| matches!(entry, Entry::Incident(incident) if incident.kind == IncidentKind::FalseSuspicion));

    let mut attempts = 0_u64;
    let mut reasons = BTreeMap::new();
    let since_last_completion = log.entries.iter().rev().take_while(|entry| !is_completion(entry));
    for entry in since_last_completion {
        if is_attempt(entry) {
            attempts += 1;
        }
        if let Some(reason) = setback_reason(entry, has_false_suspicions) {
            // An incident counts double, because it causes the lost claim or conflict that follows it.
            let weight = if matches!(entry, Entry::Incident(_)) { 2 } else { 1 };
            *reasons.entry(reason).or_insert(0_u64) += weight;
        }
    }
    if attempts < FUTILE_ATTEMPTS {
        return None;
    }

    let frequent_reasons = reasons.into_iter().filter(|&(_, weight)| ATTEMPTS_PER_SETBACK * weight > attempts);
    let main_reason = frequent_reasons.max_by_key(|&(_, weight)| weight);
    let reason = main_reason.map_or("the replies change nothing", |(reason, _)| reason);
    Some(format!("livelock: the last {} attempts completed no task, because {reason}", number::count(attempts)))
}

fn is_completion(entry: &Entry) -> bool {
    matches!(entry, Entry::Task(event) if matches!(event.kind, TaskEventKind::Completed { .. }))
}

/// Returns true for an attempt at progress: a step that works on tasks or assigns them, or the replacement of a lead.
fn is_attempt(entry: &Entry) -> bool {
    match entry {
        Entry::Step(step) => matches!(step.kind, StepKind::Work | StepKind::Assign),
        Entry::Incident(incident) => incident.kind == IncidentKind::Failover,
        _ => false,
    }
}

/// If an entry shows a setback, returns the words that blame a livelock on setbacks of that kind.
fn setback_reason(entry: &Entry, has_false_suspicions: bool) -> Option<&'static str> {
    let reason = match entry {
        Entry::Task(event) => match event.kind {
            TaskEventKind::Rejected => "tests or reviews reject the work",
            TaskEventKind::Conflicted => "the work is outdated when it commits",
            TaskEventKind::LostClaim | TaskEventKind::BlockedClaim => "the board refuses the claims",
            TaskEventKind::Orphaned => "agents forget their claims",
            _ => return None,
        },
        Entry::Incident(incident) => match incident.kind {
            IncidentKind::Reassignment if has_false_suspicions && incident.other.is_some() => {
                "the detector takes tasks from agents that are still working"
            }
            IncidentKind::Failover => "the detector replaces one lead after another",
            IncidentKind::LeaseExpired => "the lease is shorter than a call",
            IncidentKind::RetriesExhausted => "the provider does not answer",
            IncidentKind::Deadlocked => "agents deadlock, time out and deadlock again",
            _ => return None,
        },
        Entry::Wait(wait) if wait.cause == WaitCause::Down => "agents crash before they finish",
        _ => return None,
    };
    Some(reason)
}

/// Returns the state of each task at the end of the run.
fn final_states(facts: &Facts, log: &Log) -> Vec<State> {
    let mut states = vec![State::Untaken; facts.tasks.len()];
    for entry in &log.entries {
        let Entry::Task(event) = entry else { continue };
        let Some(state) = states.get_mut(event.task.index()) else { continue };
        match event.kind {
            TaskEventKind::Assigned => *state = State::Given(event.agent),
            TaskEventKind::Claimed => *state = State::Held(event.agent),
            TaskEventKind::Completed { .. } => *state = State::Done,
            TaskEventKind::Orphaned => *state = State::Forgotten(event.agent),
            TaskEventKind::Rejected | TaskEventKind::Conflicted => *state = State::Failed(event.agent),
            TaskEventKind::Reclaimed | TaskEventKind::Reopened { .. } => *state = State::Untaken,
            TaskEventKind::Released { .. }
            | TaskEventKind::LostClaim
            | TaskEventKind::BlockedClaim
            | TaskEventKind::Overwritten { .. }
            | TaskEventKind::Restored { .. }
            | TaskEventKind::ConflictMissed => {}
        }
    }
    states
}

/// Returns the waits of the deadlock that remains at the end of the run, in the form of `Witness::deadlock`.
fn final_deadlock(log: &Log) -> Vec<(AgentId, ArtifactId, AgentId)> {
    let mut deadlock: Vec<(AgentId, ArtifactId, AgentId)> = Vec::new();
    for entry in &log.entries {
        match entry {
            Entry::Incident(Incident {
                kind: IncidentKind::Deadlocked, agent, number, other: Some(holder), ..
            }) => {
                deadlock.push((*agent, ArtifactId::new(*number), *holder));
            }
            // A member that finishes a step gives back its locks, which ends the deadlock. A step that was cut off by
            // the end of the run does not count.
            Entry::Step(step) if !step.is_cut && deadlock.iter().any(|(agent, ..)| *agent == step.agent) => {
                deadlock.clear();
            }
            _ => {}
        }
    }
    deadlock
}

impl Witness {
    /// Returns the blocking tasks from the log of a run.
    pub fn from_log(facts: &Facts, log: &Log) -> Witness {
        let states = final_states(facts, log);
        let is_done = |task: &TaskId| states.get(task.index()).is_none_or(|state| *state == State::Done);
        let blocking = (0..states.len())
            .filter(|&task| states[task] != State::Done && facts.tasks[task].depends_on.iter().all(is_done));
        Witness {
            done: states.iter().filter(|state| **state == State::Done).count(),
            tasks: states.len(),
            culprits: blocking.map(|task| (TaskId::at(task), states[task])).collect(),
            deadlock: final_deadlock(log),
            lacks_messages: all_wait_for_messages(facts, log),
        }
    }

    fn progress(&self) -> String {
        format!("{} of {} tasks done", number::count(self.done as u64), number::count(self.tasks as u64))
    }

    /// Describes the cause: `12 of 20 tasks done; everybody waits for "parse", which agent 1 claimed and forgot`.
    pub fn describe(&self, facts: &Facts, ending: Ending) -> String {
        if ending == Ending::Stalled && !self.deadlock.is_empty() {
            self.describe_deadlock(facts)
        } else {
            self.describe_blocking_tasks(facts, ending)
        }
    }

    /// Returns the progress, followed by who waits for which lock, and by how to prevent the deadlock.
    fn describe_deadlock(&self, facts: &Facts) -> String {
        let mut text = self.progress();
        let members = self.deadlock.iter().take(MAX_IN_CIRCLE).map(|&(agent, artifact, holder)| {
            format!("{} waits for {}, locked by {}", facts.agent(agent), facts.artifact(artifact), facts.agent(holder))
        });
        let _ = write!(text, "; deadlock: {}", members.collect::<Vec<_>>().join("; "));
        if self.deadlock.len() > MAX_IN_CIRCLE {
            let _ = write!(text, "; and {} more in the circle", self.deadlock.len() - MAX_IN_CIRCLE);
        }
        text.push_str("; taking locks in a fixed order prevents this (acquire: ordered)");
        text
    }

    /// Returns the progress, followed by the first blocking tasks with their states.
    fn describe_blocking_tasks(&self, facts: &Facts, ending: Ending) -> String {
        let mut text = self.progress();
        let named: Vec<String> =
            self.culprits.iter().take(MAX_NAMED).map(|culprit| describe_culprit(facts, *culprit)).collect();
        if named.is_empty() {
            let has_stalled_after_last_task = ending == Ending::Stalled && self.done == self.tasks;
            return text + if has_stalled_after_last_task { ", but not merged or checked" } else { "" };
        }

        // If nobody got as far as taking a task, the agents wait for the messages and not for the tasks.
        let is_untouched = self.culprits.iter().all(|&(_, state)| state == State::Untaken);
        let blames_messages = self.lacks_messages && is_untouched;
        let (opening, separator) = match ending {
            Ending::Stalled if blames_messages => ("still to do: ", "; "),
            Ending::Stalled => ("everybody waits for ", ", and for "),
            Ending::Completed | Ending::OutOfTime => ("still to do: ", "; "),
        };
        let _ = write!(text, "; {opening}{}", named.join(separator));
        if self.culprits.len() > MAX_NAMED {
            let _ = write!(text, "{separator}{} more", self.culprits.len() - MAX_NAMED);
        }
        if self.lacks_messages && ending == Ending::Stalled {
            text.push_str("; all agents wait for messages that never come");
        }
        text
    }
}

/// Returns true if the last thing that each agent does is to wait for a message. Agents that are gone do not count.
fn all_wait_for_messages(facts: &Facts, log: &Log) -> bool {
    let mut waits = vec![false; facts.agents.len()];
    for entry in &log.entries {
        let (agent, is_wait) = match entry {
            Entry::Wait(wait) => (wait.agent, wait.cause == WaitCause::Messages),
            Entry::Step(step) => (step.agent, false),
            _ => continue,
        };
        if let Some(is_waiting) = waits.get_mut(agent.index()) {
            *is_waiting = is_wait;
        }
    }

    let survivors: Vec<AgentId> = AgentId::all(waits.len()).filter(|agent| !log.gone().contains(agent)).collect();
    !survivors.is_empty() && survivors.iter().all(|agent| waits[agent.index()])
}

/// Names a blocking task and its state.
fn describe_culprit(facts: &Facts, (task, state): (TaskId, State)) -> String {
    let task = facts.task(task);
    match state {
        State::Untaken | State::Done => format!("\"{task}\", which nobody took"),
        State::Given(agent) => format!("\"{task}\", which {} was given and did not begin", facts.agent(agent)),
        State::Held(agent) => format!("\"{task}\", which {} had claimed", facts.agent(agent)),
        State::Forgotten(agent) => format!("\"{task}\", which {} claimed and forgot", facts.agent(agent)),
        State::Failed(agent) => format!("\"{task}\", which {} got wrong", facts.agent(agent)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;

    #[test]
    fn description_of_a_stall_names_the_forgotten_task_that_caused_it() {
        let facts = fixture::facts();
        let log = fixture::log();
        let witness = Witness::from_log(&facts, &log);
        assert_eq!(witness.culprits, [(TaskId::new(2), State::Forgotten(AgentId::new(1)))]);
        let expected = "2 of 3 tasks done; everybody waits for \"読む \"docs\"\", which bo & <co> claimed and forgot";
        assert_eq!(witness.describe(&facts, Ending::Stalled), expected);
    }

    #[test]
    fn description_of_an_unfinished_run_lists_only_tasks_whose_dependencies_are_done() {
        let facts = fixture::facts();
        let mut log = fixture::log();
        log.entries.clear();
        let witness = Witness::from_log(&facts, &log);
        let expected =
            "0 of 3 tasks done; still to do: \"parse\", which nobody took; \"読む \"docs\"\", which nobody took";
        assert_eq!(witness.describe(&facts, Ending::OutOfTime), expected);
    }
}
