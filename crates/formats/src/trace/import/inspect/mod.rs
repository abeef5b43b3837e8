//! Logs of Inspect AI: an evaluation of many samples, several at a time, each with an agent of its own. A log becomes
//! one trace, and every sample becomes an agent and a task.

pub mod answers;
mod log;
mod sample;

use log::EvalLog;
use sample::EvalSamples;
use serde_json::Value;

use crate::table::json::{at, number, text};
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::import::{naming, order};
use crate::trace::model::{Outcome, Quality, Trace};

fn contains(bytes: &[u8], mark: &[u8]) -> bool {
    memchr::memmem::find(bytes, mark).is_some()
}

/// Returns true if the start or the end of a zip file names the entries of an Inspect log.
fn has_log_entries(head: &Head<'_>) -> bool {
    let has = |mark: &[u8]| contains(head.end, mark) || contains(head.start, mark);
    has(b"_journal/start.json") || (has(b"samples/") && has(b"_epoch_"))
}

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let is_zip = head.start.starts_with(b"PK\x03\x04");
    if is_zip && has_log_entries(head) {
        return Some("a zip file with the entries of an Inspect log");
    }

    let is_json = head.start.trim_ascii_start().starts_with(b"{");
    let marks: [&[u8]; 3] = [b"\"eval\"", b"\"task_id\"", b"\"inspect_ai\""];
    let has_marks = marks.into_iter().all(|mark| contains(head.start, mark));
    (is_json && has_marks).then_some("the keys of an Inspect log")
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    files.iter().filter_map(|file| read_log(file, context)).collect()
}

fn read_log(file: &SourceFile, context: &mut ImportContext) -> Option<Trace> {
    let mut samples = EvalSamples::new(&naming::stem(&file.path), &file.path);
    let EvalLog { header, samples: count } = log::read(file, log::is_trace_key, context, |entry, sample, context| {
        samples.add(entry, sample, context);
    });
    samples.apply_default_tier(&header);

    let mut builder = samples.builder;
    if builder.steps().is_empty() {
        if context.problems.is_empty() {
            context.bad(&file.path, 0, "samples", "no sample has a model or tool call", "the samples of an evaluation");
        }
        return None;
    }
    if let Some(stated_count) = number(&header, "results.total_samples")
        && counts_differ(stated_count, count as f64)
    {
        let message = format!("{count} samples, but {stated_count} in the header");
        context.bad(&file.path, 0, "samples", message, "all samples");
    }

    order::link(builder.steps());
    builder.qualities(&[
        ("start_us", Quality::Recorded),
        ("end_us", Quality::Recorded),
        ("gen_ai.usage.input_tokens", Quality::Recorded),
        ("gen_ai.usage.output_tokens", Quality::Recorded),
        ("gen_ai.agent.name", Quality::Inferred),
        ("task.events", Quality::Inferred),
        ("after", Quality::Inferred),
        ("class", Quality::Inferred),
        ("files.write", Quality::Absent),
        ("tests", Quality::Absent),
    ]);

    if let Some(version) = text(&header, "eval.packages.inspect_ai") {
        builder.header().source.producer = format!("inspect_ai {}", naming::id(version));
    }
    for (label, path) in [("eval", "eval.task"), ("model", "eval.model")] {
        if let Some(value) = text(&header, path) {
            builder.label(label, naming::name(value));
        }
    }
    builder.header().outcome = outcome(&header);

    let trace = builder.finish(true);
    note_totals(&header, &trace, file, context);
    Some(trace)
}

/// Returns the outcome of the evaluation: its status, and accuracy or mean of its first score.
fn outcome(header: &Value) -> Option<Outcome> {
    let status = text(header, "status")?;
    let scores = at(header, "results.scores").and_then(|scores| scores.get(0));
    let metric = |name: &str| number(scores?, &format!("metrics.{name}.value"));
    Some(Outcome {
        success: Some(status == "success"),
        score: metric("accuracy").or_else(|| metric("mean")),
        reason: Some(naming::id(status)),
        ..Outcome::default()
    })
}

/// Compares two whole numbers that are stored as floats.
fn counts_differ(one: f64, other: f64) -> bool {
    (one - other).abs() > 0.5
}

/// Notes totals of the log that differ from the sum of the calls: only the totals include retried calls.
fn note_totals(header: &Value, trace: &Trace, file: &SourceFile, context: &mut ImportContext) {
    let Some(models) = at(header, "stats.model_usage").and_then(Value::as_object) else { return };
    let mut input_total = 0.0;
    let mut output_total = 0.0;
    for usage in models.values().filter_map(sample::usage) {
        input_total += f64::from(usage.input.unwrap_or(0));
        output_total += f64::from(usage.output.unwrap_or(0));
    }

    for (key, total) in [("gen_ai.usage.input_tokens", input_total), ("gen_ai.usage.output_tokens", output_total)] {
        if let Some(sum) = trace.total(key)
            && counts_differ(sum, total)
        {
            context.remark(
                "totals-differ",
                format!("{}: {key}: the calls sum to {sum}, but the log has a total of {total}", file.path),
            );
        }
    }
}
