//! The critical path of a run: the chain of steps that determined when it ended.

use crate::record::{Facts, Log, Step, StepKind};

/// Walks back from the last step on a task. The predecessor of a step is whichever ended last before it: a step on the
/// same task, on one of its dependencies, or by the same agent. Returns the steps in order of time.
pub(in crate::report) fn steps<'a>(facts: &Facts, log: &'a Log) -> Vec<&'a Step> {
    let is_on_task = |step: &&Step| step.task.is_some() && step.kind != StepKind::Wait && step.end > step.start;
    let mut steps: Vec<&Step> = log.steps().filter(is_on_task).collect();
    steps.sort_by_key(|step| step.end);
    let mut path = Vec::new();
    while let Some(current) = steps.pop() {
        path.push(current);
        steps.truncate(steps.partition_point(|step| step.end <= current.start));
        let task = current.task.and_then(|task| facts.tasks.get(task.index()));
        let is_needed = |step: &Step| {
            step.task == current.task
                || task.zip(step.task).is_some_and(|(task, other)| task.depends_on.contains(&other))
        };
        let Some(latest) = steps.iter().rposition(|step| is_needed(step) || step.agent == current.agent) else { break };
        let end = steps[latest].end;
        // A task that arrived later than that was held up by no step.
        if task.is_some_and(|task| task.release > end) {
            break;
        }
        let mut tied = (0..=latest).rev().take_while(|&index| steps[index].end == end);
        let before = tied.find(|&index| is_needed(steps[index])).unwrap_or(latest);
        steps.truncate(before + 1);
    }
    path.reverse();
    path
}
