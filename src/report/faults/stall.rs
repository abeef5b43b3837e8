//! What is left when a protocol stalls: the open tasks, their dead workers, and what the survivors wait for.

use std::collections::BTreeSet;

use crate::architecture::{TeachingProtocol, WAITS_FOR};
use crate::problem::plural;
use crate::record::{Facts, Log, Observer, TaskEvent, TaskEventKind};
use crate::report::listed;
use crate::report::runs::witness;
use crate::simulation::Scenario;
use crate::workload::TaskId;

/// More agents than this are counted instead of named.
const MAX_NAMED: usize = 5;

/// Tracks the tasks that are not done while a log is replayed.
struct OpenTasks(BTreeSet<TaskId>);

impl Observer for OpenTasks {
    fn task(&mut self, event: &TaskEvent) {
        if matches!(event.kind, TaskEventKind::Completed { .. }) {
            self.0.remove(&event.task);
        } else if matches!(event.kind, TaskEventKind::Reopened { .. }) {
            self.0.insert(event.task);
        }
    }
}

fn open_tasks(scenario: &Scenario, log: &Log) -> BTreeSet<TaskId> {
    let mut open = OpenTasks(TaskId::all(scenario.graph.len()).collect());
    log.replay(&mut open);
    open.0
}

/// Describes the open tasks, their dead workers and each thing that agents wait for, in a sentence each if any exist.
pub(super) fn leftovers(scenario: &Scenario, log: &Log) -> String {
    let open = open_tasks(scenario, log);
    let tasks: Vec<String> = open.iter().map(|&task| format!("\"{}\"", scenario.graph[task].id)).collect();

    let mut sentences = Vec::new();
    if !tasks.is_empty() {
        sentences.push(format!("Not done: {}.", listed(&tasks)));
    }
    if let Some(stranded) = stranded_tasks(scenario, log) {
        sentences.push(format!("{stranded}."));
    }
    for (obstacle, agents) in obstacles(scenario, log) {
        sentences.push(format!("Waiting for {obstacle}: {}.", list_or_count_agents(&agents)));
    }
    sentences.join(" ")
}

/// Explains a stalled run in the terms of its protocol, if that gives a reason. `log` must hold the agents' states.
pub(crate) fn protocol_cause(scenario: &Scenario, facts: &Facts, log: &Log) -> Option<String> {
    let mut reasons: Vec<String> = stranded_tasks(scenario, log).into_iter().collect();
    for (obstacle, agents) in obstacles(scenario, log) {
        let verb = if agents.len() == 1 { "waits" } else { "wait" };
        reasons.push(format!("{} {verb} for {obstacle}", list_or_count_agents(&agents)));
    }

    (!reasons.is_empty()).then(|| witness::stall_with_reasons(facts, log, &reasons))
}

/// Describes the open tasks whose only worker has crashed for good. They stay open even if the protocol succeeds.
fn stranded_tasks(scenario: &Scenario, log: &Log) -> Option<String> {
    let protocol = TeachingProtocol::named(&scenario.architecture_name)?;

    let mut tasks = Vec::new();
    let mut workers = BTreeSet::new();
    for task in open_tasks(scenario, log) {
        let worker = protocol.worker(task, scenario.team.len() as u32)?;
        if log.gone().contains(&worker) {
            tasks.push(task);
            workers.insert(worker);
        }
    }

    let subject = match tasks[..] {
        [] => return None,
        [task] => format!("\"{}\"", scenario.graph[task].id),
        _ => plural(tasks.len(), "task"),
    };
    let names: Vec<&str> = workers.iter().map(|worker| scenario.team[worker.index()].name.as_str()).collect();
    let verb = if names.len() == 1 { "is" } else { "are" };
    Some(format!("{subject} can only be done by {}, which {verb} gone", list_or_count_agents(&names)))
}

/// Lists the agents by name, or only counts them if there are more than `MAX_NAMED`.
fn list_or_count_agents(agents: &[&str]) -> String {
    if agents.len() > MAX_NAMED { plural(agents.len(), "agent") } else { listed(agents) }
}

/// Groups the agents that are up by what they wait for.
fn obstacles<'a>(scenario: &'a Scenario, log: &Log) -> Vec<(String, Vec<&'a str>)> {
    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();

    for (agent, status) in scenario.team.iter().zip(log.statuses_before(usize::MAX)) {
        if status.is_crashed {
            continue;
        }
        let Some((_, obstacle)) = status.protocol.into_iter().find(|(name, _)| name == WAITS_FOR) else { continue };

        match groups.iter_mut().find(|(known, _)| *known == obstacle) {
            Some((_, agents)) => agents.push(agent.name.as_str()),
            None => groups.push((obstacle, vec![agent.name.as_str()])),
        }
    }
    groups
}
