//! Divides the joined trace of a pool into stages and slots, in the shape that its importer found.

use std::collections::BTreeMap;

use super::barriers::unbroken_stretches;
use super::limit::{self, FittedLimit};
use super::links::{self, Links};
use super::migration;
use super::slots::{SLOT_SLACK, Slots, TaskSpan};
use super::stated_limits::StatedLimit;
use super::stated_size::SlotsPerWorker;
use super::stored::{PoolForm, RecordedFacts, TaskOrder};
use super::tasks::{
    LabelledCalls, PoolCall, PoolTask, calls_of_workers, is_independent_call, peak_of, spans_of, stations,
};
use crate::engine::Time;
use crate::scaling::stats::mean;
use crate::trace::model::{Trace, TraceStep};
use crate::trace::series::is_notable_outside;

/// Shorter pauses cannot move a prediction by more than the tolerance of the advice, whatever caused them.
const NOTABLE_PAUSE_SHARE: f64 = 0.1;

/// The structure of a pool's run.
#[derive(Clone, Debug)]
pub struct WorkerPool {
    pub form: PoolForm,
    pub stages: Vec<PoolStage>,
    /// The size that the user stated, or else the slots of the stage with the most tasks.
    pub workers: usize,
    /// Those slots by station. Only a pipeline has several stations.
    pub stations: Vec<usize>,
    pub slots_per_worker: SlotsPerWorker,
    /// The most calls that ran at once, if the user stated the size.
    pub peak_at_stated_size: Option<usize>,
    /// The number of embeddings that ran beside the workers. They are in none of the stages.
    pub side_embeddings: usize,
    /// True if the log would look the same had its tasks depended on each other, or arrived over time.
    pub is_assumed: bool,
    /// The number of distinct task ids.
    pub task_count: usize,
    /// The tasks whose last call failed.
    pub failed_tasks: usize,
    /// The number of successive rounds in which calls quoted the replies of several other tasks.
    pub exchanges: usize,
    pub refusals: usize,
    pub limit: Option<FittedLimit>,
    /// The most calls that the provider admitted at once, if that explains the refusals.
    pub cap: Option<usize>,
    /// The logged rate, if calls slowed down as they do when a client retries refusals without logging them.
    pub hidden_limit: Option<FittedLimit>,
    /// The time from the first start to the last end.
    pub duration: Time,
    /// Set for a file of `brooks record`.
    pub recorded: Option<RecordedFacts>,
    pub(in crate::trace) links: Links,
}

/// The tasks of independent items, in the order of their starts. A stage with one task is serial.
#[derive(Clone, Debug)]
pub struct PoolStage {
    /// The time before the stage in which nothing ran.
    pub idle: Time,
    pub tasks: Vec<PoolTask>,
}

impl WorkerPool {
    /// Returns the pool of a joined trace.
    pub fn find(trace: &Trace) -> Option<WorkerPool> {
        if !trace.steps.iter().all(is_independent_call) || !trace.steps.iter().any(TraceStep::is_call) {
            return None;
        }
        let stored_shape = trace.header.pool_shape();
        let form = stored_shape.as_ref().map_or(PoolForm::ItemQueue, |shape| shape.form);
        let slack = stored_shape.as_ref().map_or(SLOT_SLACK, |shape| Time::from_us(shape.slack_us));

        let recorded = stored_shape.as_ref().and_then(|shape| shape.recorded.as_ref());
        let stated_size = recorded.and_then(|recorded| recorded.size).filter(|size| *size > 0);
        let calls = calls_of_workers(trace, recorded.is_some_and(|recorded| recorded.has_side_embeddings));
        let tasks = tasks_of(trace, &calls, form, slack)?;
        let steps = calls.iter().map(|call| &trace.steps[call.step]);
        let last_calls: BTreeMap<_, _> = steps.map(|call| (call.task, call)).collect();
        let shape = stored_shape.or_else(|| migration::shape(&tasks, last_calls.len()))?;

        let mut stages = split(tasks, &shape.barriers);
        let mut slots_by_stage: Vec<_> = stages.iter_mut().map(|stage| stage.fill_slots(form, slack)).collect();
        let main = (0..stages.len()).max_by_key(|&stage| stages[stage].tasks.len())?;
        let stations = slots_by_stage.swap_remove(main);

        let mut pool = WorkerPool {
            form,
            workers: stations.iter().sum(),
            stations,
            slots_per_worker: SlotsPerWorker::One,
            peak_at_stated_size: stated_size.map(|_| peak_of(&calls, slack)),
            side_embeddings: trace.steps.len() - calls.len(),
            is_assumed: shape.is_assumed,
            task_count: last_calls.len(),
            failed_tasks: last_calls.values().filter(|call| call.more().error.is_some()).count(),
            exchanges: 0,
            refusals: stages.iter().flat_map(PoolStage::calls).filter(|call| call.is_refusal).count(),
            limit: None,
            cap: None,
            hidden_limit: None,
            duration: stages.iter().flat_map(PoolStage::calls).map(|call| call.end).max()?,
            stages,
            links: if shape.recorded.is_some() { links::find(trace, &calls, slack) } else { Links::new() },
            recorded: shape.recorded,
        };
        pool.fit_limits(trace, main);
        pool.remove_waits_for_replies(trace);
        if pool.side_embeddings > 0 {
            pool.duration = trace.steps.iter().map(|step| step.end).max()?;
        }
        if let Some(size) = stated_size {
            pool.workers = size as usize;
            let spans = spans_of(&pool.stages[main].tasks);
            pool.slots_per_worker = SlotsPerWorker::find(pool.workers, pool.slots(), form, &spans, slack);
        }
        pool.exchanges = links::count_exchanges(trace, &pool.links);
        Some(pool)
    }

    /// Returns the slots of the stage with the most tasks.
    pub fn slots(&self) -> usize {
        self.stations.iter().sum()
    }

    /// Returns true if the number of workers changes the graph of the tasks.
    pub fn depends_on_size(&self) -> bool {
        self.form.depends_on_size() || self.slots_per_worker != SlotsPerWorker::One || self.pauses_after_items()
    }

    /// Returns true if the workers take independent items from a queue, and spend notable time on each after its calls.
    pub(in crate::trace) fn pauses_after_items(&self) -> bool {
        self.form == PoolForm::ItemQueue && self.links.is_empty() && self.pause_share() > NOTABLE_PAUSE_SHARE
    }

    /// Returns the time for which a recorded program ran before its first call, and after its last.
    pub fn time_outside_calls(&self) -> Option<[Time; 2]> {
        Some(self.recorded.as_ref()?.outside_us?.map(Time::from_us))
    }

    /// Like [`Self::time_outside_calls`], if that time is a notable share of the run.
    pub fn notable_time_outside_calls(&self) -> Option<[Time; 2]> {
        let is_notable = is_notable_outside(self.outside_calls().as_secs(), self.duration.as_secs());
        if is_notable { self.time_outside_calls() } else { None }
    }

    /// Returns the sum of [`Self::time_outside_calls`], which every number of workers shares.
    pub fn outside_calls(&self) -> Time {
        self.time_outside_calls().map_or(Time::ZERO, |[before, after]| before + after)
    }

    /// Returns the pool as if its program had started with the first call, and ended with the last.
    #[must_use]
    pub fn without_time_outside_calls(mut self) -> WorkerPool {
        if let Some(recorded) = &mut self.recorded {
            recorded.outside_us = None;
        }
        self
    }

    /// Shortens each pause in which a worker waited for the reply to another task, because that wait is simulated.
    fn remove_waits_for_replies(&mut self, trace: &Trace) {
        if self.links.is_empty() || self.form.depends_on_size() {
            return;
        }
        // By the start of a call, the time since the last reply that it needs.
        let mut own_time_by_start: BTreeMap<Time, Time> = BTreeMap::new();
        for (&step, needed) in &self.links {
            let start = trace.steps[step].start;
            let ready = needed.iter().map(|&other| trace.steps[other].end).fold(Time::ZERO, Time::max);
            own_time_by_start.insert(start, start - ready);
        }

        for call in self.stages.iter_mut().flat_map(|stage| &mut stage.tasks).flat_map(|task| &mut task.calls) {
            if let Some(&own_time) = own_time_by_start.get(&(call.end + call.pause)) {
                call.pause = call.pause.min(own_time);
            }
        }
    }

    /// Returns the share of its workers' time that a recorded program spent between calls, if that is notable.
    pub fn notable_pause_share(&self) -> Option<f64> {
        self.recorded.as_ref()?;
        Some(self.pause_share()).filter(|share| *share > NOTABLE_PAUSE_SHARE)
    }

    /// Returns the share of the workers' time that passed between calls. Backoffs after failures do not count.
    fn pause_share(&self) -> f64 {
        let mut paused = 0.0;
        let mut total = 0.0;
        for call in self.stages.iter().flat_map(PoolStage::calls) {
            total += (call.end - call.start + call.pause).as_secs();
            if !call.has_failed {
                paused += call.pause.as_secs();
            }
        }
        if total > 0.0 { paused / total } else { 0.0 }
    }

    /// Looks for a limit of the provider in one stage.
    fn fit_limits(&mut self, trace: &Trace, stage: usize) {
        if self.has_met_stated_limit() {
            return;
        }
        let stage = &self.stages[stage];
        let admitted = stage.sorted_seconds(|call| (!call.is_refusal).then_some(call.start));
        let refused = stage.sorted_seconds(|call| call.is_refusal.then_some(call.start));
        self.limit = FittedLimit::fit(&admitted, &refused, self.workers);

        let ends = stage.sorted_seconds(|call| (!call.is_refusal).then_some(call.end));
        self.cap = limit::find_cap(&admitted, &ends, &refused).filter(|&cap| cap < self.workers);
        // The recorder sees the retries of a client too.
        let may_hide_retries = self.recorded.is_none() && self.refusals == 0;
        if self.cap.is_some() {
            self.limit = None;
        } else if self.limit.is_some() {
            self.limit = FittedLimit::between_refusals(&admitted, &refused).or(self.limit);
        } else if may_hide_retries && self.workers > 1 && stage.slows_down(trace, self.workers) {
            let seconds = TaskSpan::around(&spans_of(&stage.tasks)).duration().as_secs();
            self.hidden_limit = Some(FittedLimit::at_logged_rate(admitted.len(), seconds, self.workers));
        }
    }

    /// Returns the limits that the provider stated in its responses.
    pub fn stated_limits(&self) -> &[StatedLimit] {
        self.recorded.as_ref().map_or(&[], |recorded| &recorded.limits)
    }

    /// Returns true if the run was refused because it used up a limit that the provider stated.
    pub fn has_met_stated_limit(&self) -> bool {
        self.refusals > 0 && self.stated_limits().iter().any(StatedLimit::is_reached)
    }

    /// Returns what the tasks wait for, if the recorder has seen that.
    pub fn order(&self) -> Option<TaskOrder> {
        self.recorded.as_ref().map(|recorded| recorded.order)
    }

    /// Returns true if a stated limit, a fitted rate or a cap takes the place of the logged refusals.
    pub fn explains_refusals(&self) -> bool {
        self.limit.is_some() || self.cap.is_some() || self.has_met_stated_limit()
    }

    /// Returns the stages without the refusals and the pauses after them, which a simulated limit replaces.
    pub fn stages_without_refusals(&self) -> Vec<PoolStage> {
        let mut stages = self.stages.clone();
        for stage in &mut stages {
            for task in &mut stage.tasks {
                task.calls.retain(|call| !call.is_refusal);
            }
            stage.tasks.retain(|task| !task.calls.is_empty());
        }
        stages.retain(|stage| !stage.tasks.is_empty());
        stages
    }
}

impl PoolStage {
    pub fn calls(&self) -> impl Iterator<Item = &PoolCall> {
        self.tasks.iter().flat_map(|task| &task.calls)
    }

    fn sorted_seconds(&self, time_of: fn(&PoolCall) -> Option<Time>) -> Vec<f64> {
        let mut seconds: Vec<f64> = self.calls().filter_map(time_of).map(Time::as_secs).collect();
        seconds.sort_by(f64::total_cmp);
        seconds
    }

    /// Compares only the first calls of the items, because later calls may do other work.
    fn slows_down(&self, trace: &Trace, slots: usize) -> bool {
        let first_calls = self.tasks.iter().filter(|task| task.station == 0).map(|task| &task.calls[0]);
        let mut replies = Vec::new();
        let mut seconds = Vec::new();
        for call in first_calls.filter(|call| !call.has_failed) {
            replies.push(f64::from(trace.steps[call.step].usage.output.unwrap_or(0)));
            seconds.push((call.end - call.start).as_secs());
        }
        limit::slows_down(&replies, &seconds, slots)
    }

    /// Sets the slot of each task and the pause after it. Returns the number of slots by station.
    fn fill_slots(&mut self, form: PoolForm, slack: Time) -> Vec<usize> {
        match form {
            PoolForm::ItemQueue | PoolForm::CallQueue => vec![self.fill_queue(slack)],
            PoolForm::Batches => vec![self.fill_batches(slack)],
            PoolForm::Pipeline => self.fill_stations(slack),
        }
    }

    fn fill_queue(&mut self, slack: Time) -> usize {
        let spans = spans_of(&self.tasks);
        let slots = Slots::new(&spans, slack);
        for (task, &slot) in self.tasks.iter_mut().zip(&slots.slot_of_task) {
            task.slot = slot;
        }

        // Coarse stamps make up both pauses and overlaps, which cancel out only in their mean.
        let common_pause = if slack > SLOT_SLACK { mean(slots.pauses()) } else { None };
        for &(before, after) in &slots.handovers {
            match common_pause {
                Some(seconds) => self.tasks[before].set_pause(Time::from_secs(seconds.max(0.0))),
                None => self.tasks[before].hold_until(spans[after].start),
            }
        }
        slots.count()
    }

    /// The wait for the slowest task is simulated, so a pause is only the program's mean time between two batches.
    fn fill_batches(&mut self, slack: Time) -> usize {
        let spans = spans_of(&self.tasks);
        let batches = unbroken_stretches(&spans, slack);
        let slowest = batches.iter().filter_map(|batch| spans[batch.clone()].iter().map(TaskSpan::duration).max());
        let between = TaskSpan::around(&spans).duration() - slowest.sum::<Time>();
        let pause = Time::from_us(between.as_us() / (batches.len() as u64 - 1).max(1));

        for batch in &batches {
            for (slot, task) in self.tasks[batch.clone()].iter_mut().enumerate() {
                task.slot = slot;
                task.set_pause(pause);
            }
        }
        batches.iter().map(ExactSizeIterator::len).max().unwrap_or(1)
    }

    /// The waits for other stations are simulated, so all tasks get the usual pause of the station that waits least.
    fn fill_stations(&mut self, slack: Time) -> Vec<usize> {
        let mut counts = Vec::new();
        let mut pauses = Vec::new();
        for (indices, spans) in stations(&self.tasks) {
            let slots = Slots::fewest(&spans, slack);
            let first_slot: usize = counts.iter().sum();
            for (&task, slot) in indices.iter().zip(&slots.slot_of_task) {
                self.tasks[task].slot = first_slot + slot;
            }
            counts.push(slots.count());
            pauses.push(slots.median_pause());
        }

        let pause = pauses.into_iter().min().unwrap_or_default();
        for task in &mut self.tasks {
            task.set_pause(pause);
        }
        counts
    }
}

fn tasks_of(trace: &Trace, calls: &[PoolCall], form: PoolForm, slack: Time) -> Option<Vec<PoolTask>> {
    let steps = &trace.steps;
    let items: Vec<usize> = steps.iter().map(|step| Some(step.task?.index())).collect::<Option<_>>()?;
    let agents: Vec<usize> = steps.iter().map(|step| step.agent.index()).collect();
    let workers = (trace.header.agents.len() > 1).then_some(&agents[..]);
    LabelledCalls { calls, items: &items, workers, slack }.tasks(form)
}

fn split(tasks: Vec<PoolTask>, barriers: &[usize]) -> Vec<PoolStage> {
    let mut stages: Vec<PoolStage> = Vec::new();
    let mut busy_until = Time::ZERO;
    for (index, task) in tasks.into_iter().enumerate() {
        let span = task.span();
        match stages.last_mut() {
            Some(stage) if barriers.binary_search(&index).is_err() => stage.tasks.push(task),
            _ => stages.push(PoolStage { idle: span.start - busy_until, tasks: vec![task] }),
        }
        busy_until = busy_until.max(span.end);
    }
    stages
}
