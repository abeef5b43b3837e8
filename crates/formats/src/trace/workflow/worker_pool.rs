//! Arranges the log of a worker pool: each stage is a fan-out, and each item is one of its branches. Batches and
//! stations add dependencies that change with the number of workers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::step::{GraphPart, WorkflowStep, role_stem};
use super::tasks::WorkflowTask;
use super::tree::{FlatSteps, agent};
use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};
use crate::trace::pool::{PoolForm, PoolStage, PoolTask, WorkerPool};

/// The role of workers that have no name in common, such as thread ids, or only a letter.
const WORKER: &str = "worker";
/// The index of the span under which pauses are reported.
const PROGRAM_SPAN: Option<usize> = Some(0);

/// Returns the steps of a pool. The roles are the steps of a recorded program, if it has several. Otherwise the workers
/// of the largest stage share one role.
pub(super) fn steps(trace: &Trace, stages: &[PoolStage]) -> FlatSteps {
    let program_steps = trace.program_steps();
    if program_steps.len() > 1 {
        let mut roles = BTreeMap::new();
        for step in &program_steps {
            roles.extend(step.calls.iter().map(|call| (call.id.as_str(), step.name.as_str())));
        }
        return FlatSteps::new(trace, |call| roles.get(call.id.as_str()).copied().unwrap_or(WORKER));
    }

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
pub(super) fn arrange(form: PoolForm, stages: &[PoolStage], steps: &mut Vec<WorkflowStep>) -> GraphPart {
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
        parts.push(fan_out(form, &stage.tasks, steps));
    }
    GraphPart::Sequence(parts)
}

fn fan_out(form: PoolForm, tasks: &[PoolTask], steps: &mut [WorkflowStep]) -> GraphPart {
    let mut branches: Vec<Vec<GraphPart>> = Vec::new();
    let mut branch_of_item = BTreeMap::new();
    for task in tasks {
        let next = branches.len();
        let index = if form.is_per_call() { *branch_of_item.entry(task.item).or_insert(next) } else { next };
        match branches.get_mut(index) {
            Some(earlier_calls) => earlier_calls.extend(branch(task, steps)),
            None => branches.push(branch(task, steps)),
        }
    }
    GraphPart::FanOut(branches.into_iter().map(GraphPart::Sequence).collect())
}

/// Returns the model and the input tokens of a call that has any. An unknown model has an empty name.
pub(super) fn model_and_input(trace: &Trace, call: &TraceStep) -> Option<(String, u32)> {
    Some((trace.model_of(call).unwrap_or_default().to_owned(), call.usage.input?))
}

/// Scales the times of queued tasks to the share of a worker that they held. A simulated worker runs one task at a time,
/// so one that really runs three at once finishes each in a third of its time.
pub(super) fn share_slots(arrangement: &GraphPart, pool: &WorkerPool, steps: &mut [WorkflowStep]) {
    for stage in arrangement.parts() {
        let GraphPart::FanOut(branches) = stage else { continue };
        let share = pool.workers.min(branches.len()) as f64 / pool.slots().min(branches.len()) as f64;
        stage.visit(&mut |part| {
            if let GraphPart::Step(index) = part {
                let step = &mut steps[*index];
                step.gap = Time::from_secs(share * step.gap.as_secs());
                step.time = Time::from_secs(share * step.time.as_secs());
            }
        });
    }
}

/// Cuts each fan-out into batches of `size`, which run one after another with a pause between each two.
pub(super) fn in_batches(arrangement: &GraphPart, size: usize, steps: &mut Vec<WorkflowStep>) -> GraphPart {
    let mut parts = Vec::new();
    for part in arrangement.parts() {
        let GraphPart::FanOut(branches) = part else {
            parts.push(part.clone());
            continue;
        };
        // `branch` has moved the pause after each task to its front, where the first batch has none.
        for branch in branches.iter().take(size) {
            if let Some(&GraphPart::Step(first)) = branch.parts().first() {
                steps[first].gap = Time::ZERO;
            }
        }
        for batch in branches.chunks(size) {
            // The empty step joins the batch, so that each task of the next one has a single dependency.
            parts.extend([GraphPart::FanOut(batch.to_vec()), GraphPart::Step(steps.len())]);
            steps.push(WorkflowStep::default());
        }
    }
    GraphPart::Sequence(parts)
}

/// Divides `size` workers among the stations of a pipeline, in the proportion of their `recorded` slots. Each task then
/// also waits for the task that frees a slot of its station. Returns when each task ends.
pub(super) fn queue_at_stations(tasks: &mut [WorkflowTask], recorded: &[usize], size: usize) -> Vec<Time> {
    let mut shares = vec![1; recorded.len()];
    for _ in recorded.len()..size {
        let by_share = |&a: &usize, &b: &usize| (shares[a] * recorded[b]).cmp(&(shares[b] * recorded[a]));
        let furthest_behind = (0..recorded.len()).min_by(by_share).unwrap_or(0);
        shares[furthest_behind] += 1;
    }

    let mut running: Vec<BinaryHeap<Reverse<(Time, usize)>>> = vec![BinaryHeap::new(); recorded.len()];
    let mut next_stations: Vec<usize> = Vec::with_capacity(tasks.len());
    let mut ends: Vec<Time> = Vec::with_capacity(tasks.len());
    for (index, task) in tasks.iter_mut().enumerate() {
        let station = task.after.first().map_or(0, |&before| next_stations[before]).min(recorded.len() - 1);
        next_stations.push(station + usize::from(task.steps.iter().any(|step| step.is_call)));

        if running[station].len() >= shares[station]
            && let Some(Reverse((_, first_to_end))) = running[station].pop()
            && !task.after.contains(&first_to_end)
        {
            task.after.push(first_to_end);
        }
        let start = task.after.iter().map(|&before| ends[before]).max().unwrap_or_default();
        ends.push(start + duration(task));
        running[station].push(Reverse((ends[index], index)));
    }
    ends
}

/// Makes each fan-out of queued items end with its last call. A recorded stage ends there too, so the pauses that
/// follow are either outside the run or already part of the time before the next stage.
pub(super) fn end_at_last_calls(tasks: &mut [WorkflowTask], workers: usize) {
    let fan_outs = tasks.chunk_by_mut(|a, b| a.after == b.after).filter(|stage| stage.len() > 1);
    for fan_out in fan_outs {
        let ends = ends_in_queue(fan_out, workers);
        end_at_last_call(fan_out, &ends);
    }
}

/// Shortens the pauses that would outlast the last call of tasks with these `ends`.
pub(super) fn end_at_last_call(tasks: &mut [WorkflowTask], ends: &[Time]) {
    // `branch` has moved the pause after a task's last call to the front.
    let pause_of = |task: &WorkflowTask| task.steps.first().map_or(Time::ZERO, |step| step.gap);
    let with_steps = tasks.iter().zip(ends).filter(|(task, _)| !task.steps.is_empty());
    let last_call_end = with_steps.map(|(task, &end)| end - pause_of(task)).max().unwrap_or_default();

    // All tasks have started by then, so a shorter pause frees no worker for another task.
    for (task, &end) in tasks.iter_mut().zip(ends) {
        if end > last_call_end
            && let Some(first) = task.steps.first_mut()
        {
            first.gap = first.gap - (end - last_call_end);
        }
    }
}

/// Returns when each task ends if `workers` take the tasks in order.
fn ends_in_queue(tasks: &[WorkflowTask], workers: usize) -> Vec<Time> {
    let mut free_at: BinaryHeap<Reverse<Time>> = vec![Reverse(Time::ZERO); workers.min(tasks.len())].into();
    let mut ends = Vec::with_capacity(tasks.len());
    for task in tasks {
        let start = free_at.pop().map_or(Time::ZERO, |Reverse(free)| free);
        let end = start + duration(task);
        free_at.push(Reverse(end));
        ends.push(end);
    }
    ends
}

fn duration(task: &WorkflowTask) -> Time {
    task.steps.iter().map(|step| step.gap + step.time).sum()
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
