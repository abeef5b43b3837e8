//! Finds the barriers between the stages of a pool. A barrier is the index of the first task of a stage.

use std::ops::Range;

use super::slots::{Slots, TaskSpan, median_duration};
use super::tasks::FEWEST_TASKS;
use crate::engine::Time;
use crate::scaling::stats::quantile_of;

/// A loop whose tasks change their kind more often than this mixes them, and has no stages.
const MOST_LOOP_BARRIERS: usize = 4;
/// A slot has waited at a barrier if it paused for this many usual pauses, plus this share of a typical task.
const BARRIER_PAUSES: f64 = 3.0;
const BARRIER_TASK_SHARE: f64 = 0.1;
/// Slots start together if each adds at most this share of a typical task, and all of them at most the second share.
const RESTART_SHARE_PER_SLOT: f64 = 0.05;
const RESTART_SHARE: f64 = 0.5;
/// Most handovers in a small batch cross a barrier, so only a low quantile of the pauses shows a plain handover.
const PLAIN_HANDOVER_QUANTILE: f64 = 0.1;

/// What tells a plan or a report from the items beside it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct TaskKind<'a> {
    pub(super) role: &'a str,
    pub(super) has_numbered_id: bool,
}

/// Divides `count` tasks at the barriers, and returns the stage with the most tasks.
pub(super) fn largest_stage(barriers: &[usize], count: usize) -> Range<usize> {
    let starts = std::iter::once(0).chain(barriers.iter().copied());
    let stages = starts.zip(barriers.iter().copied().chain([count])).map(|(start, end)| start..end);
    stages.max_by_key(ExactSizeIterator::len).unwrap_or(0..count)
}

/// Cuts the tasks wherever none of them is running, apart from an overlap of up to `slack`.
pub(super) fn unbroken_stretches(spans: &[TaskSpan], slack: Time) -> Vec<Range<usize>> {
    let mut stretches: Vec<Range<usize>> = Vec::new();
    let mut busy_until = Time::ZERO;
    for (index, span) in spans.iter().enumerate() {
        match stretches.last_mut() {
            Some(stretch) if span.start + slack < busy_until => stretch.end += 1,
            _ => stretches.push(index..index + 1),
        }
        busy_until = busy_until.max(span.end);
    }
    stretches
}

/// Returns the barriers of slots that are rarely idle together. A task that ran alone is a serial stage if it is the
/// first, the last, or longer than a typical task.
pub(super) fn of_busy_slots(spans: &[TaskSpan], stretches: &[Range<usize>]) -> Vec<usize> {
    let typical_task = median_duration(spans);
    let is_serial = |stretch: &Range<usize>| {
        let is_outermost = stretch.start == 0 || stretch.end == spans.len();
        stretch.len() == 1 && (is_outermost || spans[stretch.start].duration() > typical_task)
    };

    let mut barriers = Vec::new();
    for pair in stretches.windows(2) {
        let idle = spans[pair[1].start].start - TaskSpan::around(&spans[pair[0].clone()]).end;
        if pair.iter().any(is_serial) || idle > typical_task {
            barriers.push(pair[1].start);
        }
    }
    barriers
}

/// Returns the barriers of slots that pause between their tasks, and so are often idle together by chance. At a real
/// barrier, the slot that came free first waits unusually long.
pub(super) fn of_pausing_slots(spans: &[TaskSpan], slack: Time) -> Vec<usize> {
    let slots = Slots::fewest(spans, slack);
    let typical_task = median_duration(spans).as_secs();
    let longest_pause =
        BARRIER_PAUSES * slots.median_pause().as_secs() + BARRIER_TASK_SHARE * typical_task + slack.as_secs();

    let waits = slots.waits();
    // A first task that ran alone leaves no waiting slot behind, but is serial too.
    let starts = unbroken_stretches(spans, slack).into_iter().skip(1).map(|stretch| stretch.start);
    starts.filter(|&task| task == 1 || waits[task] > longest_pause).collect()
}

/// Returns the barriers at which no task ran, and then all slots started again together, even after a pause.
pub(super) fn of_restarts(spans: &[TaskSpan], slack: Time) -> Vec<usize> {
    let slots = Slots::fewest(spans, slack);
    let typical_task = median_duration(spans).as_secs();
    let plain_pause = quantile_of(slots.pauses(), PLAIN_HANDOVER_QUANTILE).unwrap_or(0.0).max(0.0);
    let longest_pause = BARRIER_PAUSES * plain_pause + BARRIER_TASK_SHARE * typical_task + slack.as_secs();
    let share = RESTART_SHARE.min(RESTART_SHARE_PER_SLOT * (slots.count() - 1) as f64);
    let opening = Time::from_secs(share * typical_task) + slack;

    // Slots with equal tasks and equal pauses also start together, but none of them waits for another.
    let waits = slots.waits();
    let mut drains = unbroken_stretches(spans, slack);
    drains.retain(|stretch| waits[stretch.start] > longest_pause);
    let drain_count = drains.len();

    drains.retain(|stretch| {
        let last_to_open = stretch.start + stretch.len().min(slots.count()) - 1;
        spans[last_to_open].start <= spans[stretch.start].start + opening
    });
    // A few slots with long pauses often drain, and sometimes start together by chance. The last batch can be small.
    let restarts = drains.iter().filter(|stretch| stretch.len() >= slots.count()).count();
    if slots.count() == 1 || 2 * restarts < drain_count {
        return Vec::new();
    }
    drains.into_iter().map(|stretch| stretch.start).collect()
}

/// Returns the barriers of a loop, whose times cannot show any.
pub(super) fn of_loop(kinds: &[TaskKind<'_>]) -> Vec<usize> {
    let changes: Vec<usize> = (1..kinds.len()).filter(|&task| kinds[task] != kinds[task - 1]).collect();
    let are_stages = changes.len() <= MOST_LOOP_BARRIERS && largest_stage(&changes, kinds.len()).len() >= FEWEST_TASKS;
    if are_stages { changes } else { Vec::new() }
}

/// Returns the barriers among batches of `size`. Only the last batch of a stage can be smaller, and a lone task of
/// another kind is not such a batch.
pub(super) fn of_batches(batches: &[Range<usize>], size: usize, kinds: &[TaskKind<'_>]) -> Vec<usize> {
    let mut barriers = Vec::new();
    for pair in batches.windows(2) {
        let first = pair[1].start;
        if pair[0].len() < size || (pair[1].len() == 1 && kinds[first] != kinds[first - 1]) {
            barriers.push(first);
        }
    }
    barriers
}
