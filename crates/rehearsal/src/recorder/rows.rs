//! Writes the rows of the file.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Result as IoResult, Write};

use serde_json::{Map, Value, json};

use super::call::Call;
use super::event::ReplyMatch;
use super::tasks::Placement;
use crate::calls::{Axes, ClockKind, PROGRAM_PREFIX};

/// The version of the format.
const VERSION: u32 = 1;

/// What each row says about the run of the command.
#[derive(Clone, Copy, Debug, Default)]
pub struct RunLabel {
    /// Seconds since 1970.
    pub start: f64,
    pub seconds: f64,
    /// What a standing clock has left out. The rows add it to the run, and move the calls back by the start-up.
    pub outside: OutsideCalls,
    /// The processor time of the command and its children, if the system reports it.
    pub cpu_seconds: Option<f64>,
    pub exit_code: i32,
    /// True if brooks was asked to stop while the command ran.
    pub is_interrupted: bool,
    pub size: Option<u32>,
    /// In a rehearsal of a size that was not recorded, the most calls that ran at once in the recording.
    pub recorded_peak: Option<u32>,
    /// In a rehearsal, the recorded size that is closest to this one, if it is known.
    pub recorded_size: Option<u32>,
    /// A digest of the command as it was typed, which tells the series of different programs apart.
    pub program: Option<u64>,
    /// The clock of a rehearsal.
    pub clock: Option<ClockKind>,
    /// True if that clock stood still whenever the program computed, from its first call to its last.
    pub is_exact: bool,
    /// How long a rehearsed program waited for a processor core during its calls.
    pub queued_seconds: Option<f64>,
    /// How long it waited for a core before its first call and after its last.
    pub queued_outside_seconds: Option<f64>,
}

/// The seconds that a program has computed before its first call and after its last.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct OutsideCalls {
    pub start_up_s: f64,
    pub exit_s: f64,
}

impl OutsideCalls {
    /// Returns the shorter start-up and the shorter exit.
    pub fn least(self, other: OutsideCalls) -> OutsideCalls {
        OutsideCalls { start_up_s: self.start_up_s.min(other.start_up_s), exit_s: self.exit_s.min(other.exit_s) }
    }
}

impl RunLabel {
    /// Returns the time from the start of the command to its end.
    pub fn total_seconds(&self) -> f64 {
        self.outside.start_up_s + self.seconds + self.outside.exit_s
    }
}

/// Returns true if a file that starts with these bytes was written by `brooks record`.
pub fn starts_recording(head: &[u8]) -> bool {
    let first_line = head.split(|&byte| byte == b'\n').next().unwrap_or_default();
    serde_json::from_slice::<Value>(first_line).is_ok_and(|row| row["recorder"].is_u64())
}

pub(super) fn write(
    calls: &[Call],
    placements: &[Placement],
    run: Option<RunLabel>,
    axes: &Axes,
    unseen: &BTreeSet<String>,
    out: &mut dyn Write,
) -> IoResult<()> {
    let mut thread_numbers = BTreeMap::new();
    let mut job_numbers = BTreeMap::new();
    for (call, placement) in calls.iter().zip(placements) {
        let next_number = thread_numbers.len() + 1;
        let thread = *thread_numbers.entry(call.thread).or_insert(next_number);
        // The calls of a thread that have no mark count as one job.
        let next_number = job_numbers.len() + 1;
        let job = *job_numbers.entry((call.thread, call.job, call.flow)).or_insert(next_number);
        let mut row = row(call, placement, thread, job, run, calls.len());
        if !axes.is_empty() {
            row.insert("axes".to_owned(), json!(axes));
        }
        if !unseen.is_empty() {
            row.insert("unseen".to_owned(), json!(Vec::from_iter(unseen.iter().cloned()).join(", ")));
        }
        writeln!(out, "{}", Value::Object(row))?;
    }
    Ok(())
}

fn row(
    call: &Call,
    placement: &Placement,
    thread: usize,
    job: usize,
    run: Option<RunLabel>,
    run_rows: usize,
) -> Map<String, Value> {
    let after: Vec<String> = placement.after.iter().copied().map(task_name).collect();
    // An embedding has no output, though some servers report zero.
    let output = if call.is_embedding { None } else { call.usage.output };
    let values = [
        ("recorder", json!(VERSION)),
        ("start", json!(rounded(call.start + run.map_or(0.0, |run| rounded(run.outside.start_up_s))))),
        ("duration_s", json!(rounded(call.duration_s))),
        ("task", json!(task_name(placement.task))),
        ("step", json!(call.step.as_ref().map(|step| &step.name))),
        ("step_change", json!(call.step.as_ref().and_then(|step| step.change))),
        ("status", json!(call.status)),
        ("model", json!(call.model.as_str())),
        ("response_model", json!(call.response_model.as_deref())),
        ("kind", json!(call.is_embedding.then_some("embedding"))),
        ("input_tokens", json!(call.usage.input)),
        ("output_tokens", json!(output)),
        ("cached_tokens", json!(call.usage.cache_read)),
        ("cache_write_tokens", json!(call.usage.cache_write)),
        ("cache_write_1h_tokens", unless_zero(call.billing.cache_write_1h)),
        ("cache_write_12h_tokens", unless_zero(call.billing.cache_write_12h)),
        ("reasoning_tokens", unless_zero(call.billing.reasoning)),
        ("audio_input_tokens", unless_zero(call.billing.audio_input)),
        ("audio_output_tokens", unless_zero(call.billing.audio_output)),
        ("service_tier", json!(call.tier)),
        ("provider", json!(call.is_ollama.then_some("ollama"))),
        ("attempt", json!(placement.attempt)),
        ("thread", json!(thread)),
        ("job", json!(job)),
        ("after", if after.is_empty() { Value::Null } else { json!(after) }),
        ("retry_after_s", json!(call.retry_after_s)),
        ("run", json!(run.map(|run| rounded(run.start)))),
        ("run_s", json!(run.map(|run| rounded(run.total_seconds())))),
        ("run_cpu_s", json!(run.and_then(|run| run.cpu_seconds).map(rounded))),
        ("run_rows", json!(run.map(|_| run_rows))),
        ("exit_code", json!(run.map(|run| run.exit_code))),
        ("interrupted", json!(run.and_then(|run| run.is_interrupted.then_some(true)))),
        ("size", json!(run.and_then(|run| run.size))),
        ("rehearsed", json!(call.rehearsed.map(ReplyMatch::name))),
        ("recorded_peak", json!(run.and_then(|run| run.recorded_peak))),
        ("recorded_size", json!(run.and_then(|run| run.recorded_size))),
        ("program", json!(run.and_then(|run| run.program).map(|digest| format!("{PROGRAM_PREFIX}{digest:016x}")))),
        ("clock", json!(run.and_then(|run| run.clock))),
        ("exact", json!(run.and_then(|run| run.clock.map(|_| run.is_exact)))),
        ("queued_s", json!(run.and_then(|run| run.queued_seconds).map(rounded))),
        ("queued_outside_s", json!(run.and_then(|run| run.queued_outside_seconds).map(rounded))),
    ];

    let known = values.into_iter().filter(|(_, value)| !value.is_null());
    let mut row: Map<String, Value> = known.map(|(key, value)| (key.to_owned(), value)).collect();
    for stated in &call.limits {
        row.insert(format!("limit_{}", stated.kind.key()), stated.limit.into());
        if let Some(remaining) = stated.remaining {
            row.insert(format!("remaining_{}", stated.kind.key()), remaining.into());
        }
    }
    row
}

fn task_name(task: usize) -> String {
    format!("item-{task}")
}

/// Rounds to a tenth of a millisecond.
pub(super) fn rounded(seconds: f64) -> f64 {
    (seconds * 1e4).round() / 1e4
}

fn unless_zero(count: u32) -> Value {
    if count == 0 { Value::Null } else { count.into() }
}
