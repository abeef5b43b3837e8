//! Tests which form of pool the times of some calls fit.

use super::barriers::{self, TaskKind, largest_stage, unbroken_stretches};
use super::slots::{LEAST_BUSY_SHARE, Slots, TaskSpan, median_duration};
use super::stored::PoolForm;
use super::tasks::{LabelledCalls, PoolTask, spans_of, stations};
use crate::engine::Time;

/// A task may overlap those before it by this time, the usual rounding of durations, and still run after them.
const ROUNDING: Time = Time::from_us(1_000);
/// Several slots that are this busy are full, even if their pauses are uneven.
const BUSY_SHARE: f64 = 2.0 / 3.0;
/// Steady slots that are this busy are full, even if they opened one by one.
const VERY_BUSY_SHARE: f64 = 0.9;
/// Items stay with their worker if they are taken up fewer times than this on average.
const MOST_TASKS_PER_ITEM: f64 = 1.5;
/// Slots that drain after fewer tasks than this, on average, are waiting for arrivals.
const FEWEST_TASKS_PER_STAGE: usize = 5;
/// Two groups of tasks can have the same size by chance.
const FEWEST_BATCHES: usize = 3;

/// A form that explains the times.
pub(super) struct FormFit {
    pub(super) form: PoolForm,
    pub(super) barriers: Vec<usize>,
    pub(super) slots: usize,
    /// True if a task was always waiting for a free slot.
    pub(super) is_full: bool,
    pub(super) is_steady: bool,
    /// The pairs of tasks that followed each other in one slot.
    pub(super) handovers: Vec<(usize, usize)>,
}

impl FormFit {
    /// Returns a key by which the better fit sorts first.
    fn rank(&self) -> (bool, bool, usize) {
        if self.is_full { (false, !self.is_steady, self.slots) } else { (true, true, 0) }
    }

    pub(super) fn add_barriers(&mut self, barriers: Vec<usize>) {
        self.barriers.extend(barriers);
        self.barriers.sort_unstable();
        self.barriers.dedup();
    }

    /// Returns a queue that is not known to be full. `slots` are those of the stage that begins with `first_task`.
    pub(super) fn queue(barriers: Vec<usize>, slots: &Slots<'_>, first_task: usize) -> FormFit {
        FormFit {
            form: PoolForm::ItemQueue,
            barriers,
            slots: slots.count(),
            is_full: false,
            is_steady: slots.is_steady(),
            handovers: slots
                .handovers
                .iter()
                .map(|(before, after)| (first_task + before, first_task + after))
                .collect(),
        }
    }
}

/// Returns the form that fits best, with its tasks. `kinds` is indexed by `PoolCall::step`.
pub(super) fn best_fit(calls: LabelledCalls<'_>, kinds: &[TaskKind<'_>]) -> Option<(FormFit, Vec<PoolTask>)> {
    let kinds_of = |tasks: &[PoolTask]| -> Vec<_> { tasks.iter().map(|task| kinds[task.calls[0].step]).collect() };
    let slack = calls.slack;
    let by_item = calls.tasks(PoolForm::ItemQueue)?;
    let by_call = calls.tasks(PoolForm::CallQueue)?;

    let mut fits = Vec::new();
    if stay_with_workers(&by_item) {
        let spans = spans_of(&by_item);
        let kinds = kinds_of(&by_item);
        fits.extend(as_batches(&spans, &kinds, slack));
        fits.extend(as_queue(&spans, &kinds, slack));
    }
    if by_call.iter().any(|task| task.station > 0) {
        fits.extend(as_pipeline(&by_call, slack));
        let queue = as_queue(&spans_of(&by_call), &kinds_of(&by_call), slack);
        fits.extend(queue.map(|fit| FormFit { form: PoolForm::CallQueue, ..fit }));
    }

    let best = fits.into_iter().min_by_key(FormFit::rank)?;
    let tasks = if best.form.is_per_call() { by_call } else { by_item };
    Some((best, tasks))
}

pub(super) fn stay_with_workers(tasks: &[PoolTask]) -> bool {
    let mut items: Vec<usize> = tasks.iter().map(|task| task.item).collect();
    items.sort_unstable();
    items.dedup();
    (tasks.len() as f64) < MOST_TASKS_PER_ITEM * items.len() as f64
}

/// Tests for several slots that were busy without a break.
pub(super) fn as_busy_queue(spans: &[TaskSpan], slack: Time) -> Option<FormFit> {
    let stretches = unbroken_stretches(spans, ROUNDING);
    let longest_stretch = stretches.iter().map(ExactSizeIterator::len).max()?;
    let barriers = barriers::of_busy_slots(spans, &stretches);
    let main = largest_stage(&barriers, spans.len());
    let slots = Slots::new(&spans[main.clone()], slack);

    // Without named workers, a slot that opens late means that tasks arrive over time.
    let has_fixed_slots = spans[0].worker.is_some() || slots.open_within(median_duration(spans));
    let has_queue = slots.count() > 1 && longest_stretch > 2 * slots.count();
    let is_full = has_queue && has_fixed_slots && slots.busy_share() >= BUSY_SHARE;
    is_full.then(|| FormFit { is_full, ..FormFit::queue(barriers, &slots, main.start) })
}

fn as_queue(spans: &[TaskSpan], kinds: &[TaskKind<'_>], slack: Time) -> Option<FormFit> {
    let barriers = if Slots::fewest(spans, slack).count() == 1 {
        barriers::of_loop(kinds)
    } else if let Some(mut fit) = as_busy_queue(spans, slack) {
        // Steady slots do not drain by chance, so they also show a stage that starts at once, as in a map and a reduce.
        if fit.is_steady {
            fit.add_barriers(barriers::of_pausing_slots(spans, slack));
        }
        return Some(fit);
    } else {
        barriers::of_pausing_slots(spans, slack)
    };

    let main = largest_stage(&barriers, spans.len());
    let slots = Slots::new(&spans[main.clone()], slack);
    let busy_share = slots.busy_share();
    if main.len() <= 2 * slots.count() || busy_share < LEAST_BUSY_SHARE {
        return None;
    }

    let rarely_drains = (barriers.len() + 1) * FEWEST_TASKS_PER_STAGE <= spans.len();
    let mut fit = FormFit::queue(barriers, &slots, main.start);
    let has_fixed_slots = slots.open_within(median_duration(&spans[main])) || busy_share > VERY_BUSY_SHARE;
    fit.is_full = fit.is_steady && has_fixed_slots && rarely_drains;
    Some(fit)
}

fn as_batches(spans: &[TaskSpan], kinds: &[TaskKind<'_>], slack: Time) -> Option<FormFit> {
    let batches = unbroken_stretches(spans, slack);
    let size = batches.iter().map(ExactSizeIterator::len).max().filter(|&size| size > 1)?;
    let members = batches.iter().map(|batch| &spans[batch.clone()]);
    let whole: Vec<TaskSpan> =
        members.filter(|batch| Slots::fewest(batch, slack).count() == size).map(TaskSpan::around).collect();
    // The other tasks can be a smaller last batch, a plan and a report.
    if whole.len() < FEWEST_BATCHES || spans.len() - size * whole.len() > size + 1 {
        return None;
    }

    let is_steady = Slots::fewest(&whole, slack).is_steady();
    Some(FormFit {
        form: PoolForm::Batches,
        barriers: barriers::of_batches(&batches, size, kinds),
        slots: size,
        is_full: is_steady,
        is_steady,
        handovers: batches.windows(2).flat_map(|pair| pair[0].clone().zip(pair[1].clone())).collect(),
    })
}

fn as_pipeline(tasks: &[PoolTask], slack: Time) -> Option<FormFit> {
    let mut slot_count = 0;
    let mut handovers = Vec::new();
    // Only the slowest station is full. The others wait for it.
    let mut is_full = false;
    for (indices, spans) in stations(tasks) {
        let slots = Slots::fewest(&spans, slack);
        slot_count += slots.count();
        handovers.extend(slots.handovers.iter().map(|&(before, after)| (indices[before], indices[after])));
        is_full |= as_queue(&spans, &[], slack).is_some_and(|queue| queue.is_full && queue.is_steady);
    }

    // If the stations shared their slots, all tasks together need fewer.
    let has_separate_slots = slot_count == Slots::fewest(&spans_of(tasks), slack).count();
    has_separate_slots.then_some(FormFit {
        form: PoolForm::Pipeline,
        barriers: Vec::new(),
        slots: slot_count,
        is_full,
        is_steady: is_full,
        handovers,
    })
}
