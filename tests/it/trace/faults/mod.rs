//! Kinds of recordings that were once read wrongly: as built by the tests, and as reported.

#![expect(clippy::float_cmp, reason = "times and counts are small whole numbers")]

mod coding_agents;
mod current_logs;
mod encodings;
mod failed_calls;
mod reported;
mod several_files;
mod spans;
mod tables;

use brooks::internal::table::{ImportContext, SourceFile};
use brooks::internal::team::Prices;
use brooks::internal::trace::{Operation, Trace, TraceStep, TraceSummary, check, import, work_of};
use serde_json::Value;

use crate::support::files::file;
use crate::support::notes::Notes;

/// A file of JSON lines.
fn lines(path: &str, lines: &[Value]) -> SourceFile {
    let text: Vec<String> = lines.iter().map(Value::to_string).collect();
    SourceFile { path: path.to_owned(), bytes: text.join("\n").into_bytes() }
}

fn read(format: &str, files: &[SourceFile]) -> (Vec<Trace>, ImportContext) {
    let importer = import::find(format).expect("the importer is there");
    let mut reading = ImportContext::default();
    let traces = (importer.read)(files, &mut reading);
    for trace in &traces {
        check::check(trace, |fault| panic!("{}: {}", trace.header.trace, fault.problem));
    }
    (traces, reading)
}

/// The only trace of files without a problem, with the notes on them.
#[track_caller]
fn only(format: &str, files: &[SourceFile]) -> (Trace, Notes) {
    let (mut traces, reading) = read(format, files);
    assert!(reading.problems.is_empty(), "{}", reading.problems);
    assert_eq!(traces.len(), 1, "{:?}", reading.notes);
    (traces.remove(0), Notes::from_import(&reading))
}

/// Start and end of each step of an operation, in seconds.
fn spans_of(trace: &Trace, is_wanted: impl Fn(&TraceStep) -> bool) -> Vec<(f64, f64)> {
    let steps = trace.steps.iter().filter(|step| is_wanted(step));
    steps.map(|step| (step.start.as_secs(), step.end.as_secs())).collect()
}

fn waits_for_a_person(trace: &Trace) -> Vec<(f64, f64)> {
    spans_of(trace, |step| step.operation == Operation::HumanWait)
}

/// Calls, tools, input and output tokens.
fn counts(trace: &Trace) -> (usize, usize, u64, u64) {
    let summary = TraceSummary::of(trace);
    (summary.llm_calls, summary.tool_calls, summary.input_tokens, summary.output_tokens)
}

fn agents(trace: &Trace) -> Vec<&str> {
    trace.header.agents.iter().map(|agent| agent.name.as_str()).collect()
}

/// Seconds of work for another team.
fn work(trace: &Trace) -> f64 {
    let tasks = work_of(trace).tasks;
    let seconds: f64 = tasks.iter().filter_map(|task| Some(task.recorded?.time.as_secs())).sum();
    (seconds * 1000.0).round() / 1000.0
}

/// Seconds of work and of lost time in a replay.
fn work_and_loss(trace: &Trace) -> (f64, f64) {
    let budget = brooks::internal::corpus::RecordedRun::from_trace(trace, Prices::default()).metrics.budget;
    (budget.work.as_secs(), budget.lost.as_secs())
}
