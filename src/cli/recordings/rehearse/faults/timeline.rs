//! Draws the calls of a run as any log of calls is drawn. The stand-in's log is used, because a call that never ends
//! gets no row from the hooks.

use std::io::{Result as IoResult, Write};

use serde_json::json;

use super::wording::flag_value;
use crate::cli::args::TraceArgs;
use crate::cli::input::traces;
use crate::cli::terminal::console::{Console, Failure};
use crate::faults::Findings;

use crate::replies::{Answer, CallLog, LoggedCall};
use crate::report::recordings::replay::log_timeline;
use crate::trace::Trace;

/// Returns pictures with their headings: the only run or the first run of each problem, and then the clean run.
pub(super) fn draw_examples(findings: &Findings) -> Result<Vec<(String, String)>, Failure> {
    let mut examples: Vec<usize> = findings.problems.iter().map(|problem| problem.runs[0]).collect();
    if findings.runs.len() == 1 {
        examples = vec![0];
    }
    examples.dedup();

    let mut logs = Vec::new();
    for run in examples.iter().map(|&position| &findings.runs[position]) {
        // A deadlock stops the clock, but its unanswered call should not look short.
        let (shortest_s, ending) = match run.exit_code {
            None => (findings.clean_runs[run.clean].seconds, ", cut off because the program did not end"),
            Some(_) => (0.0, ""),
        };
        logs.push((format!("The calls under {}{ending}", flag_value(run)), &run.log, run.seconds.max(shortest_s)));
    }
    let clean = &findings.clean_runs[examples.first().map_or(0, |&first| findings.runs[first].clean)];
    logs.push(("The calls of the clean run".to_owned(), &clean.log, clean.seconds));

    let mut pictures = Vec::new();
    for (heading, log, seconds) in logs.into_iter().filter(|(_, log, _)| !log.calls.is_empty()) {
        let trace = read_calls(&|out| write_calls(log, seconds, out))?;
        let picture = trace.and_then(|trace| log_timeline("Calls by step", &trace));
        pictures.extend(picture.map(|picture| (heading, picture)));
    }
    Ok(pictures)
}

/// Each step is an agent, so that its calls share their lanes.
fn write_calls(log: &CallLog, run_seconds: f64, out: &mut dyn Write) -> IoResult<()> {
    for call in &log.calls {
        let end_s = if call.answer == Answer::Missing { given_up_at(call, log) } else { call.end_s };
        let row = json!({
            "start": call.start_s,
            "duration_s": (end_s.min(run_seconds) - call.start_s).max(0.0),
            "agent": call.step,
            "status": if call.answer == Answer::Whole { "ok" } else { "error" },
            "model": call.model,
        });
        writeln!(out, "{row}")?;
    }
    Ok(())
}

/// Returns when an unanswered request was sent again.
fn given_up_at(call: &LoggedCall, log: &CallLog) -> f64 {
    let retry = log.calls.iter().find(|other| other.id.request == call.id.request && other.start_s > call.start_s);
    retry.map_or(f64::INFINITY, |retry| retry.start_s)
}

/// Reads the JSON lines that `write` writes as any other recording is read.
pub(super) fn read_calls(write: &dyn Fn(&mut dyn Write) -> IoResult<()>) -> Result<Option<Trace>, Failure> {
    let folder = tempfile::tempdir().map_err(|error| Failure::Io { path: std::env::temp_dir(), error })?;
    let path = folder.path().join("calls.jsonl");
    let mut bytes = Vec::new();
    let written = write(&mut bytes).and_then(|()| std::fs::write(&path, bytes));
    written.map_err(|error| Failure::Io { path: path.clone(), error })?;

    let mut first = None;
    traces::each(&Console::silent(), &TraceArgs { traces: vec![path], ..TraceArgs::default() }, |trace| {
        first.get_or_insert(trace);
        Ok(())
    })?;
    Ok(first)
}
