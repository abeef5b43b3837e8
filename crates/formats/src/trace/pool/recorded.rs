//! Finds the shape of a program that `brooks record` has recorded. Its tasks and threads are known, so it is a pool of
//! some form, however few its calls are.

use std::collections::{BTreeMap, BTreeSet};

use super::barriers::{self, TaskKind, largest_stage, unbroken_stretches};
use super::decision::usual_slack;
use super::forms::{self, FormFit};
use super::links::{self, Links};
use super::slots::{Slots, TaskSpan, median_duration};
use super::stated_limits::StatedLimit;
use super::stored::{Joining, LabelSource, PoolForm, PoolShape, RecordedFacts, TablePool, TaskOrder};
use super::tasks::{LabelledCalls, PoolCall, PoolTask, calls_of_workers, peak_of, spans_of};
use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep, TraceTask};
use crate::workload::TaskId;

/// Threads take turns if an earlier thread comes back this often. A main thread that plans and reports comes back once,
/// and the processes of a shell's loop never do.
const FEWEST_RETURNS: usize = 3;
/// A thread that makes this share of the calls is the only worker, and the others merely prepare its work.
const LONE_WORKER_SHARE: f64 = 0.9;
/// A task is a plan or a report if it is linked to this share of the others. Short replies leave no link.
const HUB_SHARE: f64 = 1.0 / 3.0;
/// Two links only make a task part of a chain.
const FEWEST_HUB_LINKS: usize = 3;
/// Slots open together if they do so within this share of a typical task. A client needs some time for each request.
const OPENING_SHARE: f64 = 0.5;
/// A timer paces the starts if the lowest decile of the gaps between them is this share of the median. In a busy pool,
/// the gaps are about exponential, and the share is 0.15.
const PACED_GAP_SHARE: f64 = 0.7;
/// Fewer starts can be evenly spaced by chance.
const FEWEST_PACED_TASKS: usize = 10;
/// Tasks may form chains if more than this share follow another task of their job. In Node, the first tasks that wait for
/// a semaphore seem to do so too.
const CHAINED_SHARE: f64 = 0.25;
/// So few other calls are only the plan and the report of a pool that makes embeddings.
const MOST_CALLS_AROUND_EMBEDDINGS: usize = 2;

/// What the importer knows about a run, besides its trace.
pub(in crate::trace) struct RecordedProgram {
    /// The thread of each step.
    pub(in crate::trace) threads: Vec<usize>,
    /// The job of each step, if the file states it.
    pub(in crate::trace) jobs: Vec<Option<u32>>,
    pub(in crate::trace) limits: Vec<StatedLimit>,
    /// True if the user has said that the tasks could run side by side from the start.
    pub(in crate::trace) is_forced: bool,
}

/// The way in which the calls share their slots.
struct Layout {
    fit: FormFit,
    tasks: Vec<PoolTask>,
    /// True if each thread is a slot.
    has_named_workers: bool,
}

/// Stores the pool of a recording in its header.
pub(in crate::trace) fn store_recorded_pool(trace: &mut Trace, program: RecordedProgram) {
    let RecordedProgram { threads, jobs, mut limits, is_forced } = program;
    let has_side_embeddings = do_embeddings_raise_peak(trace);
    let calls = calls_of_workers(trace, has_side_embeddings);
    let slack = usual_slack(&calls);
    separate_overlapping_calls(trace, &calls, slack);
    if has_side_embeddings {
        limits.retain(|limit| calls.iter().any(|call| trace.model_of(&trace.steps[call.step]) == Some(&limit.model)));
    }

    let items: Vec<usize> = trace.steps.iter().map(|step| step.task.map_or(0, TaskId::index)).collect();
    let call_threads: Vec<usize> = calls.iter().map(|call| threads[call.step]).collect();
    let links = links::find(trace, &calls, slack);
    let unnamed = LabelledCalls { calls: &calls, items: &items, workers: None, slack };

    let peak = peak_of(&calls, slack);
    let is_sequential = peak == 1;
    let mut order = if is_sequential && is_chain(&calls, &links) {
        TaskOrder::Chain
    } else if is_sequential && !is_forced && take_turns(&call_threads) {
        TaskOrder::Serialised { threads: count_distinct(&call_threads) }
    } else {
        TaskOrder::Free
    };

    let layout = if matches!(order, TaskOrder::Serialised { .. }) {
        one_by_one(unnamed)
    } else {
        let kinds = kinds(&calls, &items, &links);
        let has_spare_threads = count_parallel_threads(&calls, &threads, slack) > peak;
        let possible_workers = (!is_sequential && !has_spare_threads).then_some(&threads[..]);
        as_loop(unnamed, &kinds).or_else(|| find_layout(unnamed, possible_workers, &kinds, is_sequential))
    };
    let Some(Layout { mut fit, tasks, has_named_workers }) = layout else { return };
    if !is_sequential && !fit.form.depends_on_size() {
        fit.add_barriers(barriers::of_restarts(&spans_of(&tasks), slack));
    }

    let is_open = !is_forced && order == TaskOrder::Free && largest_stage(&fit.barriers, tasks.len()).len() > 1;
    // Threads that are kept busy need no other evidence of a queue.
    let has_busy_threads = has_named_workers && fit.is_full;
    let may_arrive = is_paced(&tasks, &fit, slack) || (!has_busy_threads && may_have_arrived(&tasks, &fit, slack));
    if is_open && !is_sequential && may_arrive {
        order = TaskOrder::MayArrive;
    }
    if is_open && may_be_chains(&tasks, &fit.barriers, &jobs) {
        order = TaskOrder::MayBeChains;
    }
    let is_assumed = is_open && (is_sequential || fit.form == PoolForm::Batches || order != TaskOrder::Free);

    let labels = threads.iter().map(|thread| Some(format!("worker {thread}")));
    let joining = Joining {
        runs: 1,
        item_column: Some("task".to_owned()),
        worker_column: None,
        items: LabelSource::Tasks,
        workers: if has_named_workers { LabelSource::Listed(labels.collect()) } else { LabelSource::Absent },
        corrected_side: None,
    };
    let size = trace.header.launch().size;
    let outside_us = trace.time_outside_calls().map(|times| times.map(Time::as_us));
    let recorded = Some(RecordedFacts { order, limits, has_side_embeddings, size, outside_us });
    let shape = PoolShape { form: fit.form, slack_us: slack.as_us(), barriers: fit.barriers, is_assumed, recorded };
    trace.header.set_table_pool(&TablePool { joining, shape, doubt: None });
}

/// Returns true if more calls ran at once with the embeddings than without, so that they have slots of their own.
fn do_embeddings_raise_peak(trace: &Trace) -> bool {
    if !trace.steps.iter().any(TraceStep::is_embedding_call) {
        return false;
    }
    let others = calls_of_workers(trace, true);
    let slack = usual_slack(&others);
    let answers = others.iter().filter(|call| !call.has_failed).count();
    answers > MOST_CALLS_AROUND_EMBEDDINGS && peak_of(&calls_of_workers(trace, false), slack) > peak_of(&others, slack)
}

/// Counts the threads that made a call while another call ran. A main thread that only plans and reports does not count.
fn count_parallel_threads(calls: &[PoolCall], threads: &[usize], slack: Time) -> usize {
    let spans: Vec<TaskSpan> = calls.iter().map(PoolCall::span).collect();
    let parallel = unbroken_stretches(&spans, slack).into_iter().filter(|stretch| stretch.len() > 1).flatten();
    parallel.map(|index| threads[calls[index].step]).collect::<BTreeSet<_>>().len()
}

/// Gives a call a task of its own if it starts while another call of its task runs, because each needs a slot.
fn separate_overlapping_calls(trace: &mut Trace, calls: &[PoolCall], slack: Time) {
    let tasks = &mut trace.header.tasks;
    let mut busy_until = vec![Time::ZERO; tasks.len()];
    for call in calls {
        let step = &mut trace.steps[call.step];
        let Some(task) = step.task.map(TaskId::index) else { continue };
        if step.start + slack < busy_until[task] {
            step.task = Some(TaskId::at(tasks.len()));
            tasks.push(TraceTask { id: format!("{}/{}", tasks[task].id, step.id), ..TraceTask::default() });
        } else {
            busy_until[task] = step.end;
        }
    }
}

fn count_distinct(numbers: &[usize]) -> usize {
    numbers.iter().collect::<BTreeSet<_>>().len()
}

/// Returns true if there are several answers, and each needs the one before.
fn is_chain(calls: &[PoolCall], links: &Links) -> bool {
    let answers: Vec<usize> = calls.iter().filter(|call| !call.has_failed).map(|call| call.step).collect();
    answers.len() > 1
        && answers.windows(2).all(|pair| links.get(&pair[1]).is_some_and(|needed| needed.contains(&pair[0])))
}

/// Returns true if many items follow another item of their job, with no barrier between them. A pool would run such
/// items side by side, but each may need the reply before it.
fn may_be_chains(tasks: &[PoolTask], barriers: &[usize], jobs: &[Option<u32>]) -> bool {
    let mut items_by_job: BTreeMap<(usize, u32), BTreeSet<usize>> = BTreeMap::new();
    for (index, task) in tasks.iter().enumerate() {
        let stage = barriers.partition_point(|&barrier| barrier <= index);
        if let Some(job) = jobs[task.calls[0].step] {
            items_by_job.entry((stage, job)).or_default().insert(task.item);
        }
    }
    let items: usize = items_by_job.values().map(BTreeSet::len).sum();
    (items - items_by_job.len()) as f64 > CHAINED_SHARE * items as f64
}

/// Returns true if several threads were at work during the same period. `threads` has the thread of each call.
fn take_turns(threads: &[usize]) -> bool {
    let mut calls_by_thread: BTreeMap<usize, usize> = BTreeMap::new();
    let mut returns = 0;
    for turn in threads.chunk_by(|one, next| one == next) {
        let calls = calls_by_thread.entry(turn[0]).or_default();
        returns += usize::from(*calls > 0);
        *calls += turn.len();
    }

    let most_calls = calls_by_thread.into_values().max().unwrap_or(0);
    returns >= FEWEST_RETURNS && (most_calls as f64) < LONE_WORKER_SHARE * threads.len() as f64
}

/// Tells plans and reports from the other tasks, by their links. The list is indexed by step.
fn kinds(calls: &[PoolCall], items: &[usize], links: &Links) -> Vec<TaskKind<'static>> {
    let mut partners: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
    for (&step, needed) in links {
        for other in needed.iter().map(|&other| items[other]).filter(|&other| other != items[step]) {
            partners.entry(items[step]).or_default().insert(other);
            partners.entry(other).or_default().insert(items[step]);
        }
    }

    let called_items: Vec<usize> = calls.iter().map(|call| items[call.step]).collect();
    let fewest_links = FEWEST_HUB_LINKS.max((HUB_SHARE * count_distinct(&called_items) as f64) as usize);
    let kinds = items.iter().map(|item| {
        let is_hub = partners.get(item).is_some_and(|others| others.len() >= fewest_links);
        TaskKind { role: if is_hub { "hub" } else { "" }, has_numbered_id: true }
    });
    kinds.collect()
}

/// Returns the layout in which each call is a stage of its own.
fn one_by_one(calls: LabelledCalls<'_>) -> Option<Layout> {
    let tasks = calls.tasks(PoolForm::CallQueue)?;
    let fit = plain_queue(PoolForm::CallQueue, (1..tasks.len()).collect(), &tasks, calls.slack);
    Some(Layout { fit, tasks, has_named_workers: false })
}

/// Returns the layout of a loop, if each task ended before the next one began.
fn as_loop(calls: LabelledCalls<'_>, kinds: &[TaskKind<'_>]) -> Option<Layout> {
    let tasks = calls.tasks(PoolForm::ItemQueue)?;
    if Slots::fewest(&spans_of(&tasks), calls.slack).count() > 1 {
        return None;
    }
    let kinds: Vec<TaskKind<'_>> = tasks.iter().map(|task| kinds[task.calls[0].step]).collect();
    let fit = plain_queue(PoolForm::ItemQueue, barriers::of_loop(&kinds), &tasks, calls.slack);
    Some(Layout { fit, tasks, has_named_workers: false })
}

/// Returns the form that fits best, or else a plain queue. `threads` is given if they can be the workers.
fn find_layout(
    unnamed: LabelledCalls<'_>,
    threads: Option<&[usize]>,
    kinds: &[TaskKind<'_>],
    is_sequential: bool,
) -> Option<Layout> {
    let slack = unnamed.slack;
    let named = LabelledCalls { workers: threads, ..unnamed };
    // Threads are workers if each makes one call at a time, and takes several tasks.
    let call_threads: Vec<usize> = unnamed.calls.iter().filter_map(|call| Some(threads?[call.step])).collect();
    let thread_count = count_distinct(&call_threads);
    let named_tasks = if thread_count > 1 { named.tasks(PoolForm::ItemQueue) } else { None };
    let named_tasks = named_tasks.filter(|tasks| tasks.len() >= 2 * thread_count);

    // Many threads may share a few slots, so a full fit without them beats a loose fit with them.
    let mut fits = Vec::new();
    if named_tasks.is_some() {
        fits.extend(forms::best_fit(named, kinds).map(|(fit, tasks)| Layout { fit, tasks, has_named_workers: true }));
    }
    let without_threads = forms::best_fit(unnamed, kinds).filter(|(fit, _)| fit.is_full || named_tasks.is_none());
    fits.extend(without_threads.map(|(fit, tasks)| Layout { fit, tasks, has_named_workers: false }));

    let mut layout = if let Some(best) = fits.into_iter().min_by_key(|layout| !layout.fit.is_full) {
        best
    } else if let Some(tasks) = named_tasks {
        Layout { fit: plain_queue(PoolForm::ItemQueue, Vec::new(), &tasks, slack), tasks, has_named_workers: true }
    } else {
        let tasks = unnamed.tasks(PoolForm::ItemQueue)?;
        let barriers = if is_sequential { Vec::new() } else { barriers::of_pausing_slots(&spans_of(&tasks), slack) };
        Layout { fit: plain_queue(PoolForm::ItemQueue, barriers, &tasks, slack), tasks, has_named_workers: false }
    };

    if !is_sequential && !layout.fit.form.depends_on_size() {
        layout.fit.add_barriers(around_outer_tasks(&spans_of(&layout.tasks), slack));
    }
    Some(layout)
}

fn plain_queue(form: PoolForm, barriers: Vec<usize>, tasks: &[PoolTask], slack: Time) -> FormFit {
    let main = largest_stage(&barriers, tasks.len());
    let spans = spans_of(&tasks[main.clone()]);
    FormFit { form, ..FormFit::queue(barriers, &Slots::new(&spans, slack), main.start) }
}

/// Returns the barriers around each task that ran alone before or after all parallel work. The task of a thread that
/// also took part in that work may have run alone by chance.
fn around_outer_tasks(spans: &[TaskSpan], slack: Time) -> Vec<usize> {
    let mut parallel = unbroken_stretches(spans, slack);
    parallel.retain(|stretch| stretch.len() > 1);
    let Some((first, last)) = parallel.first().zip(parallel.last()) else { return Vec::new() };
    let workers: BTreeSet<usize> = spans[first.start..last.end].iter().filter_map(|span| span.worker).collect();

    let mut barriers = Vec::new();
    for task in (0..first.start).chain(last.end..spans.len()) {
        if spans[task].worker.is_none_or(|worker| !workers.contains(&worker)) {
            barriers.extend([task, task + 1]);
        }
    }
    barriers.retain(|&barrier| 0 < barrier && barrier < spans.len());
    barriers
}

/// Returns true if the tasks of the largest stage kept a distance between their starts, while their workers waited.
fn is_paced(tasks: &[PoolTask], fit: &FormFit, slack: Time) -> bool {
    let spans = spans_of(&tasks[largest_stage(&fit.barriers, tasks.len())]);
    if spans.len() < FEWEST_PACED_TASKS || fit.form.depends_on_size() {
        return false;
    }
    let mut gaps: Vec<Time> = spans.windows(2).map(|pair| pair[1].start - pair[0].start).collect();
    gaps.sort_unstable();

    let median = gaps[gaps.len() / 2];
    let is_even = median > slack && gaps[gaps.len() / 10].as_secs() >= PACED_GAP_SHARE * median.as_secs();
    is_even && Slots::new(&spans, slack).median_pause() > slack
}

/// Returns true if most tasks are in stages whose slots neither opened together, nor were refilled as they came free.
fn may_have_arrived(tasks: &[PoolTask], fit: &FormFit, slack: Time) -> bool {
    if fit.form.depends_on_size() {
        return false;
    }
    let spans = spans_of(tasks);
    let opening = Time::from_secs(OPENING_SHARE * median_duration(&spans).as_secs());
    let bounds = [&[0], &fit.barriers[..], &[spans.len()]].concat();

    let mut ready = 0;
    let mut late = 0;
    for stage in bounds.windows(2).map(|pair| &spans[pair[0]..pair[1]]).filter(|stage| stage.len() > 1) {
        let slots = Slots::new(stage, slack);
        let is_ready = slots.open_within(opening) || (stage.len() > 2 * slots.count() && slots.is_steady());
        if is_ready {
            ready += stage.len();
        } else {
            late += stage.len();
        }
    }
    late > ready
}
