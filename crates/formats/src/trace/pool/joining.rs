//! Joins the runs that a table was imported as into one trace.

use super::stored::{Joining, LabelSource, StampSide};
use crate::engine::Time;
use crate::problem::Note;
use crate::table::timestamp;
use crate::trace::builder::Builder;
use crate::trace::ledger::{ReadSummary, RemovedRows, Stamps};
use crate::trace::model::{Operation, Quality, Trace, TraceStep};

/// The agent of all calls in a log that names no workers.
const UNNAMED_WORKER: &str = "worker";
/// The codes of the importer's notes on how calls form requests.
const NOTES_ON_REQUESTS: [&str; 2] = ["one-request-assumed", "unknown-agents"];

impl Joining {
    /// Returns all calls on one clock, with their items and workers. `runs` must be all runs of the table.
    pub(super) fn join(&self, runs: &[Trace]) -> Option<Trace> {
        if runs.len() != self.runs {
            return None;
        }
        let first = &runs.first()?.header;
        let mut builder = Builder::new(if runs.len() == 1 { &first.trace } else { "pool" }, "", "");
        builder.header().source = first.source.clone();
        builder.header().set_pool(first);
        builder.header().set_launch(first.launch());

        // A clock that does not count from 1970 is moved, so that a corrected start cannot fall before zero.
        let is_dated = timestamp::parse(&first.origin).is_some();
        let longest_call = runs.iter().flat_map(|run| &run.steps).map(|step| step.end - step.start).max()?;
        let margin = if is_dated { Time::ZERO } else { longest_call };

        let mut removed = RemovedRows::default();
        for run in runs {
            let origin = margin + if runs.len() == 1 && !is_dated { Time::ZERO } else { run.header.table_start()? };
            for step in &run.steps {
                let mut call = copy_call(run, step, self, &mut builder);
                call.start += origin;
                call.end += origin;
                if let Some(side) = self.corrected_side {
                    (call.start, call.end) = side.correct(call.start, call.end);
                }
                builder.push(call);
            }
            for (field, quality) in &run.header.quality {
                builder.quality(field, *quality);
            }
            removed.add_all(&RemovedRows::stored_in(run));
        }
        if self.corrected_side.is_none()
            && let Some(stamps) = runs.iter().filter_map(|run| run.header.stamps()).reduce(Stamps::combined_with)
        {
            builder.header().set_stamps(stamps);
        }
        if let [run] = runs {
            let steps = run.program_steps_of_copies(builder.steps());
            builder.header().set_program_steps(&steps);
        }

        let mut trace = builder.finish(is_dated);
        removed.move_to(std::slice::from_mut(&mut trace));
        Some(trace)
    }

    pub(in crate::trace) fn revise_summary(&self, slots: usize, summary: &mut ReadSummary) {
        summary.read_as_pool(
            slots,
            self.item_column.as_deref(),
            self.worker_column.as_deref(),
            self.corrected_side.is_some(),
        );
    }

    /// Removes the importer's notes that do not hold for the pool, and notes a corrected side of the stamps.
    pub(in crate::trace) fn revise_notes(&self, notes: &mut Vec<Note>) {
        notes.retain(|note| !NOTES_ON_REQUESTS.contains(&note.code()));

        let side = match self.corrected_side {
            Some(StampSide::Start) => "start",
            Some(StampSide::End) => "end",
            None => return,
        };
        notes.retain(|note| note.code() != "times-read-as-ends");
        let text =
            format!("each time stamp is read as the {side} of its call, because the tasks then follow each other");
        notes.push(Note::new("pool-stamps", text));
    }
}

/// Returns the label of a step of `run`, which is at `index` among the steps of all runs.
fn label<'a>(source: &'a LabelSource, run: &'a Trace, step: &TraceStep, index: usize) -> Option<&'a str> {
    match source {
        LabelSource::Tasks => Some(&run.header.tasks.get(step.task?.index())?.id),
        LabelSource::Agents => Some(&run.header.agents.get(step.agent.index())?.name),
        LabelSource::Runs => Some(&run.header.trace),
        LabelSource::Listed(labels) => labels.get(index)?.as_deref(),
        LabelSource::Absent => None,
    }
}

/// Copies a call of `run` for the trace in `builder`. A call without an item becomes an item of its own.
fn copy_call(run: &Trace, step: &TraceStep, joining: &Joining, builder: &mut Builder) -> TraceStep {
    let index = builder.steps().len();
    let worker = match &joining.workers {
        LabelSource::Agents if run.quality("gen_ai.agent.name") != Some(Quality::Recorded) => None,
        source => label(source, run, step, index),
    };

    let mut call = step.clone();
    call.id = format!("call-{}", index + 1).into();
    call.task = Some(builder.task(label(&joining.items, run, step, index).unwrap_or(&call.id)));
    call.agent = builder.agent(worker.unwrap_or(UNNAMED_WORKER));

    // Each trace numbers its own names.
    call.model = run.model_of(step).map(|model| builder.name(model));
    if let Operation::Other(name) = &mut call.operation {
        *name = builder.name(run.name(*name));
    }
    if let Some(more) = call.more.as_deref_mut() {
        for name in more.error.iter_mut().chain(&mut more.est).chain(&mut more.finish_reasons) {
            *name = builder.name(run.name(*name));
        }
    }
    call
}
