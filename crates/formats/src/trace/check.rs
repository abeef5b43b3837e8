//! Consistency checks of a whole trace: unique ids, valid references, no cycles, correct totals.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::engine::cycles::first_cycle;
use crate::problem::Problem;
use crate::trace::model::{Trace, TraceStep};

/// A violation, with the index of the step that shows it; `None` for the header.
pub struct Fault {
    /// Index of the step.
    pub step: Option<usize>,
    /// The problem. The reader fills in file and line.
    pub problem: Problem,
}

/// Reports all violations.
pub fn check(trace: &Trace, mut report: impl FnMut(Fault)) {
    let mut fault = |step: Option<usize>, path: &str, message: String, expected: &str| {
        report(Fault { step, problem: Problem::new("trace", "", 0, path, message, expected) });
    };

    let index = StepIndex::new(trace);
    for duplicate in index.duplicates() {
        let id = &trace.steps[duplicate].id;
        fault(Some(duplicate), "id", format!("{id:?} occurs twice"), "unique ids");
    }
    for (position, step) in trace.steps.iter().enumerate() {
        if step.end < step.start {
            let message = format!("{} is before start_us, which is {}", step.end.as_us(), step.start.as_us());
            fault(Some(position), "end_us", message, "an end at or after the start");
        }
    }

    for (position, step) in trace.steps.iter().enumerate() {
        for id in step.after.iter().filter(|id| index.find(id).is_none()) {
            fault(Some(position), "after", format!("there is no step {id:?}"), "ids of steps of this trace");
        }
        if let Some(parent) = step.more().parent.as_deref().filter(|parent| index.find(parent).is_none()) {
            fault(Some(position), "parent", format!("there is no step {parent:?}"), "the id of a step of this trace");
        }
    }

    let dependencies = |step: usize| trace.steps[step].after.iter().filter_map(|id| index.find(id));
    if let Some(cycle) = first_cycle(trace.steps.len(), dependencies) {
        let ids: Vec<&str> = cycle.iter().chain(cycle.first()).map(|&step| &*trace.steps[step].id).collect();
        fault(
            cycle.first().copied(),
            "after",
            format!("a cycle: {}", ids.join(" after ")),
            "no step that depends on itself",
        );
    }
    if let Err((task, message)) = check_task_graph(trace) {
        fault(None, &format!("tasks[{task}].depends_on"), message, "tasks of this trace, and no cycle");
    }

    if trace.steps.iter().any(|step| step.agent.index() >= trace.header.agents.len()) {
        fault(None, "agents", "steps have agents that are not in the list".to_owned(), "every agent in the header");
    }
    for (key, message) in wrong_totals(trace) {
        fault(None, &format!("totals.{key}"), message, "totals equal to the sums of the steps");
    }
}

/// Index of steps by id. It takes only four bytes per step, because there can be millions of steps.
pub struct StepIndex<'t> {
    steps: &'t [TraceStep],
    by_id: Vec<u32>,
}

impl StepIndex<'_> {
    pub fn new(trace: &Trace) -> StepIndex<'_> {
        let steps = &trace.steps;
        let mut by_id: Vec<u32> = (0..steps.len() as u32).collect();
        // The sort is stable, so steps with equal ids keep their order.
        by_id.sort_by(|&a, &b| steps[a as usize].id.cmp(&steps[b as usize].id));
        StepIndex { steps, by_id }
    }

    /// Returns the index of the first step with this id.
    pub fn find(&self, id: &str) -> Option<usize> {
        let first = self.by_id.partition_point(|&step| *self.steps[step as usize].id < *id);
        let step = *self.by_id.get(first)? as usize;
        (*self.steps[step].id == *id).then_some(step)
    }

    /// Returns the indices of steps that repeat the id of an earlier one.
    fn duplicates(&self) -> Vec<usize> {
        let same_id =
            self.by_id.windows(2).filter(|pair| self.steps[pair[0] as usize].id == self.steps[pair[1] as usize].id);
        let mut duplicates: Vec<usize> = same_id.map(|pair| pair[1] as usize).collect();
        duplicates.sort_unstable();
        duplicates
    }
}

/// Checks that the tasks of the header form an acyclic graph. The error has the index of a task and a message.
fn check_task_graph(trace: &Trace) -> Result<(), (usize, String)> {
    let tasks = &trace.header.tasks;
    let index_of: BTreeMap<&str, usize> =
        tasks.iter().enumerate().map(|(position, task)| (task.id.as_str(), position)).collect();

    let mut dependencies = vec![Vec::new(); tasks.len()];
    for (position, task) in tasks.iter().enumerate() {
        for id in &task.depends_on {
            let Some(&dependency) = index_of.get(id.as_str()) else {
                return Err((position, format!("there is no task {id:?}")));
            };
            dependencies[position].push(dependency);
        }
    }

    match first_cycle(tasks.len(), |task| dependencies[task].iter().copied()) {
        Some(cycle) => Err((cycle[0], format!("{:?} depends on itself", tasks[cycle[0]].id))),
        None => Ok(()),
    }
}

/// Returns the sum of one token count over the calls, or `None` if a call lacks the count or has only an estimate.
fn exact_sum(trace: &Trace, calls: &[&TraceStep], key: &str, tokens: fn(&TraceStep) -> Option<u32>) -> Option<f64> {
    // Without calls, the totals were recorded for whole agents.
    if calls.is_empty() {
        return None;
    }

    let mut sum = 0_u64;
    for call in calls {
        sum += u64::from(tokens(call)?);
        if call.more().est.iter().any(|&name| trace.name(name) == key) {
            return None;
        }
    }
    Some(sum as f64)
}

/// Returns the totals that differ from the sums of the steps. A total is not checked if its steps have missing or
/// estimated values.
fn wrong_totals(trace: &Trace) -> Vec<(&'static str, String)> {
    let calls: Vec<_> = trace.steps.iter().filter(|step| step.is_call()).collect();
    let input = "gen_ai.usage.input_tokens";
    let output = "gen_ai.usage.output_tokens";
    let sums = [
        ("llm_calls", Some(calls.len() as f64)),
        (input, exact_sum(trace, &calls, input, |step| step.usage.input)),
        (output, exact_sum(trace, &calls, output, |step| step.usage.output)),
    ];

    let mut wrong = Vec::new();
    for (key, sum) in sums {
        let Some(sum) = sum else { continue };
        let Some(total) = trace.total(key) else { continue };
        // Both are whole numbers.
        if (sum - total).abs() > 0.5 {
            wrong.push((key, format!("it is {total}, but the steps sum to {sum}")));
        }
    }
    wrong
}

/// Returns the agents with overlapping model calls, each with the number of calls that start before an earlier one
/// ends. Such calls belong to several agents of one name, or to an agent with parallel calls.
pub fn overlapping_calls(trace: &Trace) -> Vec<(&str, usize)> {
    let mut busy_until = vec![Time::ZERO; trace.header.agents.len()];
    let mut overlaps = vec![0_usize; trace.header.agents.len()];
    for step in trace.steps.iter().filter(|step| step.is_call() && !step.is_side_call()) {
        let agent = step.agent.index();
        if let (Some(until), Some(count)) = (busy_until.get_mut(agent), overlaps.get_mut(agent)) {
            if step.start < *until {
                *count += 1;
            }
            *until = step.end.max(*until);
        }
    }

    let agents = trace.header.agents.iter().zip(overlaps);
    agents.filter(|(_, count)| *count > 0).map(|(agent, count)| (agent.name.as_str(), count)).collect()
}
