//! Sums up the calls of a logged run by task.

use std::collections::BTreeMap;

use super::quotes::quoted_tokens;
use super::record::{NANODOLLARS_PER_DOLLAR, RunRecord, TaskRecord};
use crate::engine::{Digest, Time};
use crate::experiment::baseline::requests::PriceOf;
use crate::experiment::clock_shares::{Event, clock_shares};
use crate::experiment::program_steps::ProgramSteps;
use crate::team::prices::ModelPrices;
use crate::trace::model::{Operation, TaskNoteKind};
use crate::trace::pool::is_refusal;
use crate::trace::{Trace, TraceStep};

/// A hash keeps this many bits, so that tools that read JSON numbers as floats do not round it.
const HASH_BITS: u32 = 48;

impl RunRecord {
    /// Sums up a run, which is either one trace, or a trace for each task. Returns `None` if no call has a duration, or
    /// if the traces have no common clock.
    pub fn new(traces: &[Trace], prices_of: PriceOf<'_>) -> Option<RunRecord> {
        let mut tally = Tally::default();
        if let [trace] = traces {
            for step in &trace.steps {
                let task = step.task.and_then(|task| trace.header.tasks.get(task.index()));
                tally.add(trace, step, task.map(|task| task.id.as_str()), Time::ZERO, prices_of);
            }
        } else {
            for trace in traces {
                let origin = trace.header.table_start()?;
                for step in &trace.steps {
                    tally.add(trace, step, Some(&trace.header.trace), origin, prices_of);
                }
            }
        }

        let Tally { mut tasks, events, refusals, unpriced_tokens, uncounted_calls, models, .. } = tally;
        let clocks = clock_shares(events, tasks.len());
        for (task, clock_us) in tasks.iter_mut().zip(clocks) {
            task.clock_us = clock_us;
        }
        let numbered = traces.iter().all(|trace| trace.header.is_from_recorder());
        if numbered {
            for task in &mut tasks {
                task.id = None;
            }
        }
        let mut run = RunRecord {
            workers: None,
            reading: None,
            numbered,
            priced: unpriced_tokens == 0,
            unpriced_tokens,
            uncounted_calls: Some(uncounted_calls),
            models: models.into_iter().map(|(model, is_billed)| (model.to_owned(), is_billed)).collect(),
            refusals,
            ending: None,
            outside_us: None,
            cpu_us: None,
            quoted_tokens: Some(0),
            steps: ProgramSteps::default(),
            tasks,
            runs: 1,
        };
        if let [trace] = traces {
            run.ending = trace.header.launch().ending;
            run.outside_us = trace.time_outside_calls().map(|[before, after]| (before + after).as_us());
            run.cpu_us = trace.header.launch().cpu_time().map(Time::as_us);
            run.quoted_tokens = Some(quoted_tokens(trace));
            run.steps = ProgramSteps::of_run(trace, prices_of);
        }
        run.sort_tasks();
        run.is_valid().then_some(run)
    }
}

#[derive(Default)]
struct Tally<'a> {
    tasks: Vec<TaskRecord>,
    index_by_id: BTreeMap<u64, usize>,
    events: Vec<(Time, Event)>,
    prices_by_model: BTreeMap<&'a str, Option<ModelPrices>>,
    refusals: u64,
    unpriced_tokens: u64,
    uncounted_calls: u64,
    models: BTreeMap<&'a str, bool>,
}

impl<'a> Tally<'a> {
    /// Adds a step of a trace that starts at `origin`. The steps of a task must come in order.
    fn add(&mut self, trace: &'a Trace, step: &'a TraceStep, id: Option<&str>, origin: Time, prices_of: PriceOf<'_>) {
        let end = origin + step.end;
        // A simulated step includes its time in queues, which is waiting.
        let start = (origin + step.start + step.waited()).min(end);
        if step.operation == Operation::HumanWait {
            self.events.extend([(start, Event::WaitStarts), (end, Event::WaitEnds)]);
        }
        if !step.is_call() && !step.is_failed_attempt() {
            return;
        }

        if is_refusal(trace, step) {
            self.refusals += 1;
            if id.is_some() {
                let index = self.index_of(id);
                self.tasks[index].refusals += 1;
                self.tasks[index].failed = true;
            }
            return;
        }

        let index = self.index_of(id);
        let task = &mut self.tasks[index];
        task.calls += 1;
        task.work_us = task.work_us.saturating_add((end - start).as_us());
        task.failed = step.more().error.is_some()
            || step.rejection().is_some()
            || step.events.iter().any(|note| note.event == TaskNoteKind::Fail);
        task.has_uncounted_call |= lacks_token_count(step);
        self.uncounted_calls += u64::from(lacks_token_count(step));
        self.events.extend([(start, Event::CallStarts(index)), (end, Event::CallEnds(index))]);

        let model = trace.model_of(step).unwrap_or_default();
        let is_billed = self.charge(index, model, step, prices_of);
        if is_reply(step) && !model.is_empty() {
            *self.models.entry(model).or_default() |= is_billed;
        }
    }

    /// Returns the index of a task, and adds the task if it is new or has no id.
    fn index_of(&mut self, id: Option<&str>) -> usize {
        let id = id.map(hash);
        let next = self.tasks.len();
        let index = id.map_or(next, |id| *self.index_by_id.entry(id).or_insert(next));
        if index == next {
            self.tasks.push(TaskRecord { id, ..TaskRecord::default() });
        }
        index
    }

    /// Adds the tokens and the cost of a call to its task. Returns false if the cost is unknown.
    fn charge(&mut self, index: usize, model: &'a str, call: &TraceStep, prices_of: PriceOf<'_>) -> bool {
        let Some(tokens) = call.tokens().filter(|tokens| tokens.input() + tokens.output > 0) else { return false };
        let task = &mut self.tasks[index];
        task.input_tokens += tokens.input();
        task.output_tokens += tokens.output;

        let mut uncached = tokens;
        uncached.fresh_input = tokens.input();
        uncached.cache_read = 0;
        uncached.cache_write = 0;
        uncached.cache_write_1h = 0;

        let prices = self.prices_by_model.entry(model).or_insert_with(|| prices_of(model));
        let Some((billed, without_cache)) =
            prices.as_ref().and_then(|prices| tokens.cost(prices).zip(uncached.cost(prices)))
        else {
            self.unpriced_tokens += tokens.input() + tokens.output;
            return false;
        };
        for (sum, dollars) in [(&mut task.nanodollars, billed), (&mut task.uncached_nanodollars, without_cache)] {
            *sum = sum.saturating_add((dollars * NANODOLLARS_PER_DOLLAR).round() as u64);
        }
        true
    }
}

/// Returns true for a reply without a count of its input or its output. No prompt is empty, so a zero is no count.
fn lacks_token_count(step: &TraceStep) -> bool {
    is_reply(step) && (step.usage.output.is_none() || step.tokens().is_none_or(|tokens| tokens.input() == 0))
}

fn is_reply(step: &TraceStep) -> bool {
    step.is_call() && step.more().error.is_none()
}

fn hash(id: &str) -> u64 {
    Digest::of_texts(&[id]).value() >> (u64::BITS - HASH_BITS)
}
