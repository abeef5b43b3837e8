//! Cuts the graph of a workflow into tasks, and computes the gaps before their steps.
//!
//! A task is a run of steps that holds one slot, that is, one unit of the workflow's concurrency. A gap is the time
//! before a step that is explained neither by its predecessors nor by the wait for a slot.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::step::{GraphPart, WorkflowStep, firm_end};
use crate::engine::Time;
use crate::trace::summary::max_concurrent;

/// Steps in sequence that hold one slot. A task without steps only waits for several tasks, so that later tasks can
/// wait for all of them at once.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct WorkflowTask<S = WorkflowStep> {
    pub steps: Vec<S>,
    /// Indices of the tasks that it waits for, which all come earlier.
    pub after: Vec<usize>,
}

/// What takes a slot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum SlotUse {
    /// A branch, from its first step to its last.
    #[default]
    Branch,
    /// Each call, with the tools after it, as under a semaphore around the model's client.
    Call,
    /// Each answered call, with the failed attempts before it.
    Answer,
}

impl SlotUse {
    /// Infers what took a slot. The most steps that ran at once give the number of slots. If more branches than that
    /// were under way, and they paused mostly while all slots were taken, the result is [`SlotUse::Call`].
    pub(super) fn of(part: &GraphPart, steps: &[WorkflowStep]) -> SlotUse {
        // The gaps are not computed yet, so every step without work is skipped.
        let tasks = cut_into_tasks(part, steps, WorkflowStep::is_gap, SlotUse::Branch);
        let work_steps =
            tasks.iter().flat_map(|task| &task.steps).map(|&index| &steps[index]).filter(|step| !step.is_gap());
        let work_intervals: Vec<(Time, Time)> = work_steps.map(|step| (step.start, step.end())).collect();
        let slots = most_at_once(work_intervals.iter().copied());
        if most_tasks_at_once(&tasks, steps) <= slots {
            return SlotUse::Branch;
        }

        let changes = activity_changes(&work_intervals, &tasks, steps);
        if pauses_wait_for_slots(&changes, slots) { SlotUse::Call } else { SlotUse::Branch }
    }
}

/// A moment at which a step or a pause starts or ends.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ActivityChange {
    at: Time,
    /// Change in the number of running steps.
    running: isize,
    /// Change in the number of branches that pause between two steps.
    pausing: isize,
}

/// Returns the starts and ends of all work, and of the pauses between the steps of each task, in order of time.
fn activity_changes(
    work_intervals: &[(Time, Time)],
    tasks: &[WorkflowTask<usize>],
    steps: &[WorkflowStep],
) -> Vec<ActivityChange> {
    let mut changes = Vec::new();
    for &(start, end) in work_intervals {
        changes.push(ActivityChange { at: start, running: 1, pausing: 0 });
        changes.push(ActivityChange { at: end, running: -1, pausing: 0 });
    }
    for pair in tasks.iter().flat_map(|task| task.steps.windows(2)) {
        let pause_start = steps[pair[0]].end();
        let pause_end = steps[pair[1]].start.max(pause_start);
        changes.push(ActivityChange { at: pause_start, running: 0, pausing: 1 });
        changes.push(ActivityChange { at: pause_end, running: 0, pausing: -1 });
    }
    changes.sort_unstable();
    changes
}

/// Returns true if the branches paused mostly while all slots were taken.
fn pauses_wait_for_slots(changes: &[ActivityChange], slots: usize) -> bool {
    let mut running = 0;
    let mut pausing = 0;
    let mut paused_seconds = 0.0;
    let mut queued_seconds = 0.0;
    for pair in changes.windows(2) {
        let (change, next) = (pair[0], pair[1]);
        running += change.running;
        pausing += change.pausing;

        let seconds = (next.at - change.at).as_secs() * pausing as f64;
        paused_seconds += seconds;
        if running >= slots as isize {
            queued_seconds += seconds;
        }
    }
    queued_seconds > QUEUED_SHARE * paused_seconds
}

/// Pauses count as waits for a slot if all slots are taken for more than this share of the paused time.
const QUEUED_SHARE: f64 = 0.75;
/// A branch that starts late by less than this did not wait for another.
const LEAST_WAIT: Time = Time::from_us(100_000);

/// Returns the tasks of an arrangement by recorded start, without the steps that have neither work nor a gap.
pub(super) fn tasks(part: &GraphPart, steps: &[WorkflowStep], slot_use: SlotUse) -> Vec<WorkflowTask> {
    let tasks = cut_into_tasks(part, steps, is_idle, slot_use).into_iter().map(|task| WorkflowTask {
        steps: task.steps.iter().map(|&index| steps[index]).filter(|step| !is_idle(step)).collect(),
        after: task.after,
    });
    tasks.collect()
}

/// Returns true for a step that has neither work nor a gap.
fn is_idle(step: &WorkflowStep) -> bool {
    step.is_gap() && step.gap == Time::ZERO
}

/// Returns the most tasks that were under way at once.
fn most_tasks_at_once(tasks: &[WorkflowTask<usize>], steps: &[WorkflowStep]) -> usize {
    most_at_once(tasks.iter().filter_map(|task| {
        let mut work = task.steps.iter().map(|&index| &steps[index]).filter(|step| !step.is_gap());
        let first = work.next()?;
        Some((first.start, work.next_back().unwrap_or(first).end()))
    }))
}

/// What `set_gaps` finds when it replays the tasks at their recorded times.
pub(super) struct SlotReplay {
    /// The most tasks that were under way at once.
    pub(super) slots: usize,
    /// The end of the last step.
    pub(super) last_end: Time,
}

/// Sets the gap of each step: the time that remains after the wait for its predecessors and for a slot.
pub(super) fn set_gaps(part: &GraphPart, steps: &mut [WorkflowStep], slot_use: SlotUse) -> SlotReplay {
    // No step is skipped, because every step needs its gap.
    let tasks = cut_into_tasks(part, steps, |_| false, slot_use);
    let width = most_tasks_at_once(&tasks, steps);

    // The time at which each slot becomes free, the earliest on top.
    let mut slots: BinaryHeap<Reverse<Time>> = vec![Reverse(Time::ZERO); width].into();
    let mut ends: Vec<Time> = Vec::with_capacity(tasks.len());
    for task in &tasks {
        let free = slots.pop().map_or(Time::ZERO, |Reverse(free)| free);
        let mut now = task.after.iter().map(|&before| ends[before]).fold(free, Time::max);
        for &index in &task.steps {
            let step = &mut steps[index];
            step.gap = step.start - now;
            now = now.max(step.end());
        }
        slots.push(Reverse(now));
        ends.push(now);
    }
    SlotReplay { slots: width, last_end: ends.into_iter().max().unwrap_or_default() }
}

/// Finds the fan-outs that ran fewer branches at once than the run has `slots`. A late branch of such a fan-out is
/// made to wait for the branch that made room for it, instead of for a fixed time. Returns true if any branch was
/// linked in this way.
pub(super) fn link_queued_branches(part: &GraphPart, steps: &mut [WorkflowStep], slots: usize) -> bool {
    let mut is_linked = false;
    part.visit(&mut |part| {
        let GraphPart::FanOut(branches) = part else { return };
        let bounds: Vec<[usize; 2]> = branches.iter().filter_map(GraphPart::bounds).collect();
        let branch_intervals = bounds.iter().map(|&[first, last]| (steps[first].start, steps[last].end()));
        if most_at_once(branch_intervals) < slots {
            is_linked |= link_late_branches(&bounds, steps);
        }
    });
    is_linked
}

/// Makes each late branch of one fan-out wait for the branch that ended last before it. `bounds` has the indices of the
/// first and the last step of each branch. Returns true if any branch was linked.
fn link_late_branches(bounds: &[[usize; 2]], steps: &mut [WorkflowStep]) -> bool {
    let mut is_linked = false;
    // The end and the last step of each earlier branch that no other branch waits for yet.
    let mut unclaimed_ends: BTreeSet<(Time, usize)> = BTreeSet::new();

    for &[first, last] in bounds {
        let WorkflowStep { start, gap, lead_in, .. } = steps[first];
        let is_late = lead_in.is_some_and(|needed| gap - needed >= LEAST_WAIT);
        let gap_start = start - gap;
        let latest_end = unclaimed_ends.range(..=(start, usize::MAX)).next_back().copied();

        // Only a branch that ended during the gap can explain the late start.
        if is_late
            && let Some((end, awaited_step)) = latest_end
            && end > gap_start
        {
            steps[first].waits_for = Some(awaited_step);
            unclaimed_ends.remove(&(end, awaited_step));
            is_linked = true;
        }
        unclaimed_ends.insert((firm_end(steps[last].start, steps[last].end()), last));
    }
    is_linked
}

/// Returns the most intervals that overlap; at least 1.
pub(super) fn most_at_once(intervals: impl Iterator<Item = (Time, Time)>) -> usize {
    max_concurrent(intervals.map(|(start, end)| (start, firm_end(start, end)))).max(1)
}

/// Cuts an arrangement into tasks that hold the indices of their steps. The tasks are sorted by start, and each comes
/// after its predecessors. A step for which `can_skip` is true is left out, unless it waits for several tasks.
fn cut_into_tasks(
    part: &GraphPart,
    steps: &[WorkflowStep],
    can_skip: fn(&WorkflowStep) -> bool,
    slot_use: SlotUse,
) -> Vec<WorkflowTask<usize>> {
    let mut cutter = Cutter { steps, can_skip, slot_use, tasks: Vec::new(), ended_by: BTreeMap::new() };
    cutter.add(part, &mut Frontier::default());
    sort_by_start(cutter.tasks, |task| steps[task.steps[0]].start)
}

/// Sorts tasks by start, and renumbers their predecessors to match.
pub(super) fn sort_by_start<S: Default>(
    mut tasks: Vec<WorkflowTask<S>>,
    start_of: impl Fn(&WorkflowTask<S>) -> Time,
) -> Vec<WorkflowTask<S>> {
    // A task counts as starting no earlier than its predecessors, so that it stays behind them.
    let mut starts: Vec<Time> = Vec::with_capacity(tasks.len());
    for task in &tasks {
        let own_start = start_of(task);
        starts.push(task.after.iter().map(|&before| starts[before]).fold(own_start, Time::max));
    }

    let mut order: Vec<usize> = (0..tasks.len()).collect();
    order.sort_by_key(|&index| starts[index]);
    let mut new_index = vec![0; tasks.len()];
    for (new, &old) in order.iter().enumerate() {
        new_index[old] = new;
    }

    let mut sorted = Vec::with_capacity(tasks.len());
    for old in order {
        let WorkflowTask { steps, after } = std::mem::take(&mut tasks[old]);
        sorted.push(WorkflowTask { steps, after: after.into_iter().map(|before| new_index[before]).collect() });
    }
    sorted
}

/// The point in the graph after which the next part is added.
#[derive(Default)]
struct Frontier {
    /// Indices of the tasks that the next part waits for.
    tasks: Vec<usize>,
    /// True if there is a single such task, and it still holds its slot, so that a step may extend it.
    has_slot: bool,
}

/// Walks an arrangement in order, and collects its steps into tasks.
struct Cutter<'a> {
    steps: &'a [WorkflowStep],
    /// Returns true for a step that is left out, unless the step waits for several tasks and so joins them.
    can_skip: fn(&WorkflowStep) -> bool,
    slot_use: SlotUse,
    tasks: Vec<WorkflowTask<usize>>,
    /// Maps the last step of each finished branch to the tasks with which that branch ends.
    ended_by: BTreeMap<usize, Vec<usize>>,
}

impl Cutter<'_> {
    /// Adds a part at the frontier, and moves the frontier to the end of the part.
    fn add(&mut self, part: &GraphPart, frontier: &mut Frontier) {
        match part {
            GraphPart::Step(index) => self.add_step(*index, frontier),
            GraphPart::Sequence(parts) => {
                for part in parts {
                    self.add(part, frontier);
                }
            }
            GraphPart::FanOut(branches) => self.add_fan_out(branches, frontier),
        }
    }

    fn add_step(&mut self, index: usize, frontier: &mut Frontier) {
        let step = &self.steps[index];
        let joins_tasks = frontier.tasks.len() > 1;
        if (self.can_skip)(step) && !joins_tasks {
            return;
        }

        let needs_own_slot = match self.slot_use {
            SlotUse::Branch => false,
            SlotUse::Call => step.is_call,
            SlotUse::Answer => {
                let previous = frontier.tasks.first().and_then(|&task| self.tasks[task].steps.last());
                previous.is_some_and(|&previous| !self.steps[previous].failed)
            }
        };
        if frontier.has_slot && !needs_own_slot {
            let current_task = frontier.tasks[0];
            self.tasks[current_task].steps.push(index);
            return;
        }

        let new_task = self.tasks.len();
        self.tasks.push(WorkflowTask { steps: vec![index], after: std::mem::take(&mut frontier.tasks) });
        *frontier = Frontier { tasks: vec![new_task], has_slot: true };
    }

    fn add_fan_out(&mut self, branches: &[GraphPart], frontier: &mut Frontier) {
        let mut final_tasks = Vec::new();
        for branch in branches {
            // A branch that was queued behind another branch waits for that branch, and not for the frontier.
            let bounds = branch.bounds();
            let awaited_step = bounds.and_then(|[first, _]| self.steps[first].waits_for);
            let awaited_tasks = awaited_step.and_then(|step| self.ended_by.get(&step)).unwrap_or(&frontier.tasks);

            let mut branch_frontier = Frontier { tasks: awaited_tasks.clone(), has_slot: false };
            self.add(branch, &mut branch_frontier);
            if let Some([_, last]) = bounds {
                self.ended_by.insert(last, branch_frontier.tasks.clone());
            }
            final_tasks.extend(branch_frontier.tasks);
        }

        final_tasks.sort_unstable();
        final_tasks.dedup();
        *frontier = Frontier { tasks: final_tasks, has_slot: false };
    }
}
