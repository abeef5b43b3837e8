//! Arranges the log of a worker pool: each stage is a fan-out, and each task is one of its branches.

use std::collections::BTreeSet;

use super::step::{GraphPart, WorkflowStep, role_stem};
use super::tree::{FlatSteps, agent};
use crate::engine::Time;
use crate::trace::model::Trace;
use crate::trace::pool::{PoolStage, PoolTask};

/// The role of workers that have no name in common, such as thread ids, or only a letter.
const WORKER: &str = "worker";
/// The index of the span under which pauses are reported.
const PROGRAM_SPAN: Option<usize> = Some(0);

/// Returns the steps of a pool. The workers of its largest stage share one role.
pub(super) fn steps(trace: &Trace, stages: &[PoolStage]) -> FlatSteps {
    let main_calls = stages.iter().max_by_key(|stage| stage.tasks.len()).into_iter().flat_map(PoolStage::calls);
    let workers: BTreeSet<&str> = main_calls.map(|call| agent(trace, &trace.steps[call.step])).collect();
    let stems: BTreeSet<&str> = workers.iter().map(|name| role_stem(name)).collect();
    let common_role = match stems.first() {
        Some(&stem) if stems.len() == 1 && stem.len() > 1 => stem,
        _ => WORKER,
    };
    FlatSteps::new(trace, |step| {
        let name = agent(trace, step);
        if workers.contains(name) { common_role } else { role_stem(name) }
    })
}

/// Returns the arrangement of the stages, and sets the gaps of their steps.
pub(super) fn arrange(stages: &[PoolStage], steps: &mut Vec<WorkflowStep>) -> GraphPart {
    let mut parts = Vec::new();
    for stage in stages {
        let Some(first_call) = stage.calls().next() else { continue };
        if let [task] = &stage.tasks[..] {
            parts.extend(branch(task, steps));
            steps[first_call.step].gap += stage.idle;
            continue;
        }

        // The time before a fan-out passes once, and so gets a step of its own.
        let role = steps[first_call.step].role;
        let start = stage.calls().map(|call| call.start).min().unwrap_or_default();
        parts.push(GraphPart::Step(steps.len()));
        steps.push(WorkflowStep { role, start, gap: stage.idle, span: PROGRAM_SPAN, ..WorkflowStep::default() });
        parts
            .push(GraphPart::FanOut(stage.tasks.iter().map(|task| GraphPart::Sequence(branch(task, steps))).collect()));
    }
    GraphPart::Sequence(parts)
}

/// Returns the calls of a task. A step has a gap only before it, so the pause after the last call moves to the front.
/// The task holds its slot equally long either way.
fn branch(task: &PoolTask, steps: &mut [WorkflowStep]) -> Vec<GraphPart> {
    let mut gap = task.calls.last().map_or(Time::ZERO, |call| call.pause);
    let mut parts = Vec::with_capacity(task.calls.len());
    for call in &task.calls {
        let step = &mut steps[call.step];
        step.gap = gap;
        step.span = PROGRAM_SPAN;
        step.time = call.end - call.start;
        parts.push(GraphPart::Step(call.step));
        gap = call.pause;
    }
    parts
}
