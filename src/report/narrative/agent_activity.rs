//! Describes what an agent does at a moment of a run. For a wait, it explains what holds the agent up and what ends the
//! wait.

use std::fmt::Write as _;

use crate::engine::Time;
use crate::record::{Entry, Facts, Log, Snapshot, Start, StepKind, TaskEventKind, TaskStage, Wait, WaitCause};
use crate::report::narrative::narrate::excerpt;
use crate::report::narrative::phrases::{activity, cause_of_wait};
use crate::team::AgentId;
use crate::workload::TaskId;

/// The maximum number of open dependencies or locked artifacts that are named.
const MAX_CAUSES: usize = 3;

/// Returns the activity of an agent, and the time at which it began.
pub(in crate::report) fn activity_at(
    facts: &Facts,
    log: &Log,
    state: &Snapshot,
    agent: AgentId,
) -> (String, Option<Time>) {
    if let Some((_, wait)) = log.wait_at(agent, state.at) {
        return (describe_wait(facts, wait), Some(wait.start));
    }
    let step = state.agents.get(agent.index()).and_then(|agent| agent.step);
    match step {
        Some(start) => (describe_work(facts, &start), Some(start.at)),
        None => ("is free".to_owned(), None),
    }
}

fn describe_work(facts: &Facts, start: &Start) -> String {
    match (start.kind, start.task) {
        (StepKind::Work, Some(task)) => format!("works on \"{}\"", facts.task(task)),
        _ => activity(facts, start),
    }
}

fn describe_wait(facts: &Facts, wait: &Wait) -> String {
    match wait.cause {
        WaitCause::Down => "is offline after a crash".to_owned(),
        WaitCause::Nothing => "has nothing to do".to_owned(),
        _ => format!("waits {}", cause_of_wait(facts, wait)),
    }
}

/// Explains from the entries of a run why an agent waits.
pub(in crate::report) fn explain_wait(facts: &Facts, log: &Log, state: &Snapshot, agent: AgentId) -> String {
    let name = facts.agent(agent);
    let Some((index, wait)) = log.wait_at(agent, state.at) else {
        let (activity_text, since) = activity_at(facts, log, state, agent);
        let since = since.map_or(String::new(), |since| format!(" since {since}"));
        return format!("{name} does not wait at {}: it {activity_text}{since}\n", state.at);
    };

    let duration = wait.end - wait.start;
    let mut text =
        format!("{name} {} from {} to {}, for {duration}\n", describe_wait(facts, wait), wait.start, wait.end);
    for cause in causes(facts, state, wait, next_task(log, index, agent)) {
        let _ = writeln!(text, "  {cause}");
    }
    if let Some(end) = end_of_wait(log, index, wait) {
        let line = excerpt(facts, std::slice::from_ref(end));
        if !line.is_empty() {
            let _ = write!(text, "  the wait ends with:\n  {line}");
        }
    }
    text
}

/// Returns the next task on which an agent starts to work, searching the log from entry `index`.
fn next_task(log: &Log, index: usize, agent: AgentId) -> Option<TaskId> {
    log.entries[index..].iter().find_map(|entry| match entry {
        Entry::Start(start) if start.agent == agent && start.kind == StepKind::Work => start.task,
        _ => None,
    })
}

/// Returns the open dependencies, the locked artifacts, or the lead for which an agent waits.
fn causes(facts: &Facts, state: &Snapshot, wait: &Wait, next: Option<TaskId>) -> Vec<String> {
    match wait.cause {
        WaitCause::Dependencies => blocking_tasks(facts, state, next),
        WaitCause::Lock => locked_artifacts(facts, state, wait.agent, next),
        WaitCause::Lead => busy_leads(facts, state),
        _ => Vec::new(),
    }
}

/// Names the open dependencies of the agent's `next` task. If that task has none, it names the open dependencies of
/// all unfinished tasks.
fn blocking_tasks(facts: &Facts, state: &Snapshot, next: Option<TaskId>) -> Vec<String> {
    let tasks: Vec<TaskId> = match next {
        Some(next) if open_dependencies(facts, state, next).next().is_some() => vec![next],
        // The next task is unknown, or has no open dependency because it was only discovered during the wait.
        _ => TaskId::all(facts.tasks.len()).filter(|&task| !is_done(state, task)).collect(),
    };

    let mut lines = Vec::new();
    for task in tasks {
        for dependency in open_dependencies(facts, state, task) {
            if lines.len() == MAX_CAUSES {
                return lines;
            }
            let status = describe_dependency(facts, state, dependency);
            lines.push(format!("\"{}\" needs \"{}\", {status}", facts.task(task), facts.task(dependency)));
        }
    }
    lines
}

fn open_dependencies(facts: &Facts, state: &Snapshot, task: TaskId) -> impl Iterator<Item = TaskId> {
    let depends_on = facts.tasks.get(task.index()).map_or(&[][..], |task| &task.depends_on);
    depends_on.iter().copied().filter(move |&dependency| !is_done(state, dependency))
}

pub(super) fn is_done(state: &Snapshot, task: TaskId) -> bool {
    state.tasks.get(task.index()).is_some_and(|task| task.stage == TaskStage::Done)
}

/// Names the artifacts that other agents are writing. If the agent's `next` task is known, only its artifacts count.
fn locked_artifacts(facts: &Facts, state: &Snapshot, agent: AgentId, next: Option<TaskId>) -> Vec<String> {
    let wanted = next.and_then(|next| facts.tasks.get(next.index())).map(|task| &task.writes);

    let mut lines = Vec::new();
    for task in TaskId::all(facts.tasks.len()) {
        for worker in state.workers(task).filter(|&worker| worker != agent) {
            for &artifact in &facts.tasks[task.index()].writes {
                if wanted.is_none_or(|wanted| wanted.contains(&artifact)) {
                    lines.push(format!("{} is in use by {}", facts.artifact(artifact), facts.agent(worker)));
                }
            }
        }
    }
    lines.truncate(MAX_CAUSES);
    lines
}

/// Describes the current step of each lead that has one.
fn busy_leads(facts: &Facts, state: &Snapshot) -> Vec<String> {
    let mut lines = Vec::new();
    for (agent, agent_state) in facts.agents.iter().zip(&state.agents) {
        if agent.is_lead
            && let Some(step) = &agent_state.step
        {
            lines.push(format!("{}, the lead, {}", agent.name, describe_work(facts, step)));
        }
    }
    lines
}

/// Describes the state of a task that others need: `which agent 1 works on`.
fn describe_dependency(facts: &Facts, state: &Snapshot, task: TaskId) -> String {
    if let Some(worker) = state.workers(task).next() {
        return format!("which {} works on", facts.agent(worker));
    }
    let task = state.tasks.get(task.index()).copied().unwrap_or_default();
    match (task.stage, task.owner) {
        (TaskStage::Forgotten, Some(owner)) => format!("which {} has forgotten", facts.agent(owner)),
        (TaskStage::Assigned | TaskStage::Claimed, Some(owner)) => format!("which {} has taken", facts.agent(owner)),
        (TaskStage::Rejected, _) => "which is to be done again".to_owned(),
        _ => "which nobody has taken".to_owned(),
    }
}

/// Returns the entry that ends a wait, if another agent's action ends it. `index` is the wait's position in the log.
fn end_of_wait<'l>(log: &'l Log, index: usize, wait: &Wait) -> Option<&'l Entry> {
    // A wait is logged when it ends, so the entry that ends it comes before it.
    let mut earlier_entries = log.entries[..index].iter().rev();
    match wait.cause {
        WaitCause::Down | WaitCause::Backoff | WaitCause::Quota | WaitCause::Barrier => None,
        WaitCause::Messages => earlier_entries.find(|entry| is_message_to(entry, wait.agent)),
        WaitCause::Queue(resource) => earlier_entries.find(|entry| match entry {
            Entry::Service(service) => service.resource == resource && service.end == wait.end,
            _ => false,
        }),
        WaitCause::Dependencies | WaitCause::Lead | WaitCause::Lock | WaitCause::Nothing => {
            // The wait ends with an event on the board that was logged at the moment of its end.
            let mut simultaneous = earlier_entries.take_while(|entry| entry.time().is_none_or(|time| time >= wait.end));
            simultaneous.find(|entry| may_free_work_for(entry, wait.agent))
        }
    }
}

fn is_message_to(entry: &Entry, agent: AgentId) -> bool {
    let Entry::Message(message) = entry else { return false };
    match message.to {
        Some(recipient) => recipient == agent,
        // A broadcast reaches everybody but its sender.
        None => message.from != agent,
    }
}

/// Returns true for an event on the task board that may give `agent` something to do. A claim cannot, and neither can
/// an assignment to another agent.
fn may_free_work_for(entry: &Entry, agent: AgentId) -> bool {
    let Entry::Task(event) = entry else { return false };
    match event.kind {
        TaskEventKind::Assigned => event.agent == agent,
        TaskEventKind::Claimed => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;
    use crate::team::TeamPrices;

    fn explained(entries: usize, agent: u32) -> String {
        let log = fixture::log();
        explain_wait(
            &fixture::facts(),
            &log,
            &Snapshot::after(&log, entries, TeamPrices::default()),
            AgentId::new(agent),
        )
    }

    #[test]
    fn working_agent_is_not_waiting() {
        assert_eq!(explained(2, 0), "ann does not wait at 0 s: it works on \"parse\" since 0 s\n");
    }

    #[test]
    fn wait_is_explained_with_cause_and_length() {
        let landed = fixture::log().entries.iter().position(|entry| matches!(entry, Entry::Step(_))).expect("a step");
        assert_eq!(explained(landed + 1, 0), "ann waits for the end of the round from 9.0 s to 12.4 s, for 3.4 s\n");
    }

    #[test]
    fn explanation_of_a_dependency_wait_names_the_task_its_worker_and_what_ends_it() {
        let ann = AgentId::new(0);
        let bo = AgentId::new(1);
        let us = Time::from_us;
        let parse = TaskId::new(0);
        let lint = TaskId::new(1);
        let start = |agent, task, at| {
            Entry::Start(Start { agent, kind: StepKind::Work, task: Some(task), about: None, at: us(at) })
        };
        let done = crate::record::TaskEvent {
            task: parse,
            agent: ann,
            at: us(50),
            kind: TaskEventKind::Completed { right: true },
        };
        let mut log = fixture::log();
        log.entries = vec![
            start(ann, parse, 0),
            Entry::Task(done),
            Entry::Wait(Wait { agent: bo, cause: WaitCause::Dependencies, start: us(0), end: us(50) }),
            start(bo, lint, 50),
        ];

        let state = Snapshot::after(&log, 1, TeamPrices::default());
        let expected = "bo & <co> waits for dependencies from 0 s to 50 µs, for 50 µs
  \"lint\" needs \"parse\", which ann works on
  the wait ends with:
     50 µs  ann        commits \"parse\": done
";
        assert_eq!(explain_wait(&fixture::facts(), &log, &state, bo), expected);
    }
}
