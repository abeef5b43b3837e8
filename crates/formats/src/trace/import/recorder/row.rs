//! Reads one line of a file of `brooks record`, which is one HTTP attempt.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde_json::Value;

use crate::calls::{MAX_SIZE, PROGRAM_PREFIX};
use crate::engine::Time;
use crate::table::json::{as_tokens, at};
use crate::table::timestamp;
use crate::trace::import::naming;
use crate::trace::model::Usage;
use crate::trace::pool::LimitUnit;
use crate::trace::series::{Axes, ClockKind, ProgramEnding, StepChange};

/// The newest version of the format that brooks reads.
pub(super) const VERSION: u64 = 1;
/// The keys of that version, apart from those of the limits.
const KEYS: &[&str] = &[
    "recorder",
    "start",
    "duration_s",
    "task",
    "step",
    "step_change",
    "status",
    "model",
    "response_model",
    "kind",
    "input_tokens",
    "output_tokens",
    "cached_tokens",
    "cache_write_tokens",
    "cache_write_1h_tokens",
    "cache_write_12h_tokens",
    "reasoning_tokens",
    "audio_input_tokens",
    "audio_output_tokens",
    "service_tier",
    "provider",
    "attempt",
    "thread",
    "job",
    "after",
    "retry_after_s",
    "run",
    "run_s",
    "run_cpu_s",
    "run_rows",
    "exit_code",
    "interrupted",
    "size",
    "rehearsed",
    "recorded_peak",
    "recorded_size",
    "unseen",
    "program",
    "clock",
    "exact",
    "queued_s",
    "queued_outside_s",
    "axes",
];

#[expect(clippy::struct_excessive_bools, reason = "each is a key of the row")]
pub(super) struct Attempt {
    pub(super) start: Time,
    pub(super) end: Time,
    pub(super) task: String,
    pub(super) step: Option<String>,
    pub(super) step_change: Option<StepChange>,
    pub(super) thread: u32,
    pub(super) job: Option<u32>,
    pub(super) after: Vec<String>,
    pub(super) is_retry: bool,
    pub(super) is_embedding: bool,
    /// The HTTP status or the recorder's word for a failure.
    pub(super) error: Option<String>,
    /// The model that is priced: the one that answered if the row names it, or else the requested one.
    pub(super) model: Option<String>,
    requested_model: Option<String>,
    pub(super) usage: Usage,
    pub(super) cache_write_1h_tokens: u32,
    pub(super) cache_write_12h_tokens: u32,
    pub(super) reasoning_tokens: u32,
    pub(super) audio_input_tokens: u32,
    pub(super) audio_output_tokens: u32,
    pub(super) service_tier: Option<String>,
    pub(super) provider: Option<String>,
    /// The limits per minute that the response stated.
    pub(super) limits: Vec<(LimitUnit, u64)>,
    /// When the recorded command started. This tells the runs of a file apart.
    pub(super) run_start: Option<Time>,
    pub(super) run_duration: Option<Time>,
    pub(super) run_cpu: Option<Time>,
    /// The number of rows that were written for the run.
    pub(super) run_rows: Option<u32>,
    pub(super) ending: Option<ProgramEnding>,
    pub(super) size: Option<u32>,
    pub(super) rehearsed: Option<ReplyChoice>,
    pub(super) recorded_peak: Option<u32>,
    pub(super) recorded_size: Option<u32>,
    pub(super) has_unseen_calls: bool,
    pub(super) program: Option<u64>,
    pub(super) clock: Option<ClockKind>,
    pub(super) is_exact: bool,
    pub(super) queued: Option<Time>,
    pub(super) queued_outside: Option<Time>,
    pub(super) axes: Axes,
}

/// How a rehearsal chose the reply to a call.
#[derive(Clone, Copy)]
pub(super) enum ReplyChoice {
    Exact,
    Similar,
    Borrowed,
}

/// A key whose value is missing or invalid.
pub(super) struct InvalidKey {
    pub(super) key: &'static str,
    pub(super) expected: &'static str,
}

impl Attempt {
    pub(super) fn read(row: &Value) -> Result<Attempt, InvalidKey> {
        required(row, "recorder", "the version of the format, in every row", |version| {
            as_whole(version).filter(|version| *version > 0)
        })?;
        let start = required(row, "start", "seconds since 1970", as_time)?;
        let duration = required(row, "duration_s", "seconds, zero or more", as_time)?;
        let status = required(row, "status", "an HTTP status, or a word that starts with error", as_status)?;

        let mut usage = Usage {
            input: count(row, "input_tokens")?,
            output: count(row, "output_tokens")?,
            cache_read: count(row, "cached_tokens")?,
            cache_write: count(row, "cache_write_tokens")?,
        };
        let is_embedding = text(row, "kind")? == Some("embedding");
        if usage.input.is_some() && is_embedding {
            usage.output.get_or_insert(0);
        }

        let mut limits = Vec::new();
        for unit in LimitUnit::ALL {
            let amount = optional(row, unit.key(), "a number, zero or more", as_amount)?;
            // Some gateways send a zero for a limit that they do not have.
            limits.extend(amount.filter(|amount| *amount > 0).map(|amount| (unit, amount)));
        }

        let exit_code = optional(row, "exit_code", "a whole number", as_exit_code)?;
        let is_interrupted = optional(row, "interrupted", "true or false", as_flag)?.unwrap_or(false);
        let requested_model = text(row, "model")?;
        Ok(Attempt {
            start,
            end: (start + duration).min(timestamp::LATEST),
            task: naming::id(required(row, "task", "the name of a task", Value::as_str)?),
            step: text(row, "step")?.map(str::to_owned),
            step_change: optional(row, "step_change", "prompt or new", |change| StepChange::deserialize(change).ok())?,
            thread: count(row, "thread")?.unwrap_or(1),
            job: count(row, "job")?,
            after: optional(row, "after", "a list of the names of tasks", as_names)?.unwrap_or_default(),
            is_retry: at(row, "attempt").and_then(as_whole).is_some_and(|number| number > 1),
            is_embedding,
            error: match status {
                Status::Answered => None,
                Status::Failed(error) => Some(error),
            },
            model: text(row, "response_model")?.or(requested_model).map(naming::model),
            requested_model: requested_model.map(naming::model),
            usage,
            cache_write_1h_tokens: count(row, "cache_write_1h_tokens")?.unwrap_or(0),
            cache_write_12h_tokens: count(row, "cache_write_12h_tokens")?.unwrap_or(0),
            reasoning_tokens: count(row, "reasoning_tokens")?.unwrap_or(0),
            audio_input_tokens: count(row, "audio_input_tokens")?.unwrap_or(0),
            audio_output_tokens: count(row, "audio_output_tokens")?.unwrap_or(0),
            service_tier: text(row, "service_tier")?.map(str::to_owned),
            provider: text(row, "provider")?.map(str::to_owned),
            limits,
            run_start: optional(row, "run", "seconds since 1970", as_time)?,
            run_duration: optional(row, "run_s", "seconds, zero or more", as_time)?,
            run_cpu: optional(row, "run_cpu_s", "seconds, zero or more", as_time)?,
            run_rows: count(row, "run_rows")?,
            ending: exit_code.map(|code| ProgramEnding::new(code, is_interrupted)),
            size: optional(row, "size", "a whole number from 1 to 1,000,000", as_size)?,
            rehearsed: optional(row, "rehearsed", "exact, similar or borrowed", as_reply_choice)?,
            recorded_peak: count(row, "recorded_peak")?,
            recorded_size: count(row, "recorded_size")?,
            has_unseen_calls: text(row, "unseen")?.is_some(),
            program: optional(row, "program", "the digest that brooks has written", as_program)?,
            clock: optional(row, "clock", "virtual or real", as_clock)?,
            is_exact: optional(row, "exact", "true or false", Value::as_bool)?.unwrap_or(false),
            queued: optional(row, "queued_s", "seconds, zero or more", as_time)?,
            queued_outside: optional(row, "queued_outside_s", "seconds, zero or more", as_time)?,
            axes: optional(row, "axes", "an object with a text or a number for each axis", as_axes)?
                .unwrap_or_default(),
        })
    }

    pub(super) fn lacks_tokens(&self) -> bool {
        self.usage.input.is_none() || self.usage.output.is_none()
    }

    /// Returns true if the provider may have begun its reply before the attempt ended.
    pub(super) fn was_cut_short(&self) -> bool {
        matches!(self.error.as_deref(), Some("error_cancelled" | "error_in_stream"))
    }
}

/// Gives a failed attempt the model that answered all other requests for its model, such as the one behind a deployment.
/// A refusal names no model, but it counts against the same limits.
pub(super) fn name_models_of_failures(attempts: &mut [Attempt]) {
    let mut answering_models: BTreeMap<Option<String>, BTreeSet<Option<String>>> = BTreeMap::new();
    for answer in attempts.iter().filter(|attempt| attempt.error.is_none()) {
        answering_models.entry(answer.requested_model.clone()).or_default().insert(answer.model.clone());
    }

    for failure in attempts.iter_mut().filter(|attempt| attempt.error.is_some()) {
        if failure.model == failure.requested_model
            && let Some(models) = answering_models.get(&failure.requested_model)
            && models.len() == 1
        {
            failure.model = models.iter().next().cloned().flatten();
        }
    }
}

/// Adds the keys of a row that brooks does not know.
pub(super) fn add_unknown_keys(row: &Value, unknown: &mut BTreeSet<String>) {
    for key in row.as_object().into_iter().flat_map(serde_json::Map::keys) {
        let is_limit = LimitUnit::ALL.iter().any(|unit| unit.key() == key) || key.starts_with("remaining_");
        if !is_limit && !KEYS.contains(&key.as_str()) {
            unknown.insert(naming::id(key));
        }
    }
}

fn optional<'a, T>(
    row: &'a Value,
    key: &'static str,
    expected: &'static str,
    read: fn(&'a Value) -> Option<T>,
) -> Result<Option<T>, InvalidKey> {
    at(row, key).map(|value| read(value).ok_or(InvalidKey { key, expected })).transpose()
}

fn required<'a, T>(
    row: &'a Value,
    key: &'static str,
    expected: &'static str,
    read: fn(&'a Value) -> Option<T>,
) -> Result<T, InvalidKey> {
    optional(row, key, expected, read)?.ok_or(InvalidKey { key, expected })
}

fn count(row: &Value, key: &'static str) -> Result<Option<u32>, InvalidKey> {
    optional(row, key, "a count", |value| as_tokens(value.as_f64()?))
}

fn text<'a>(row: &'a Value, key: &'static str) -> Result<Option<&'a str>, InvalidKey> {
    optional(row, key, "a text", Value::as_str)
}

fn as_time(value: &Value) -> Option<Time> {
    value.as_f64().filter(|seconds| (0.0..timestamp::LATEST.as_secs()).contains(seconds)).map(Time::from_secs)
}

/// Accepts `1.0` too, which pandas writes for a column with gaps.
pub(super) fn as_whole(value: &Value) -> Option<u64> {
    value.as_f64().filter(|number| *number >= 0.0 && number.fract() == 0.0).map(|number| number as u64)
}

fn as_amount(value: &Value) -> Option<u64> {
    value.as_f64().filter(|amount| *amount >= 0.0).map(|amount| amount as u64)
}

fn as_size(value: &Value) -> Option<u32> {
    value
        .as_f64()
        .filter(|size| (1.0..=f64::from(MAX_SIZE)).contains(size) && size.fract() == 0.0)
        .map(|size| size as u32)
}

/// Windows has negative exit codes.
fn as_exit_code(value: &Value) -> Option<i32> {
    value.as_f64().filter(|code| code.fract() == 0.0).map(|code| code as i32)
}

/// Accepts `1.0` too, which pandas writes for a column with gaps.
fn as_flag(value: &Value) -> Option<bool> {
    value.as_bool().or_else(|| as_whole(value).map(|number| number > 0))
}

fn as_reply_choice(value: &Value) -> Option<ReplyChoice> {
    match value.as_str()? {
        "exact" => Some(ReplyChoice::Exact),
        "similar" => Some(ReplyChoice::Similar),
        "borrowed" => Some(ReplyChoice::Borrowed),
        _ => None,
    }
}

fn as_program(value: &Value) -> Option<u64> {
    u64::from_str_radix(value.as_str()?.strip_prefix(PROGRAM_PREFIX)?, 16).ok()
}

fn as_clock(value: &Value) -> Option<ClockKind> {
    ClockKind::ALL.into_iter().find(|clock| value == clock.name())
}

fn as_axes(value: &Value) -> Option<Axes> {
    let mut axes = Axes::default();
    for (name, value) in value.as_object()? {
        axes = match value {
            Value::String(text) => axes.with(name, text),
            Value::Number(number) => axes.with(name, &number.to_string()),
            _ => return None,
        };
    }
    Some(axes)
}

fn as_names(value: &Value) -> Option<Vec<String>> {
    value.as_array()?.iter().map(|name| name.as_str().map(naming::id)).collect()
}

enum Status {
    Answered,
    Failed(String),
}

fn as_status(value: &Value) -> Option<Status> {
    let code = match value.as_str() {
        Some(word) if word.starts_with("error") => return Some(Status::Failed(naming::error_type(word))),
        // A table with both codes and words in this column may be saved with all of them as text.
        Some(digits) => digits.parse().ok()?,
        None => as_whole(value)?,
    };
    match code {
        200..300 => Some(Status::Answered),
        code @ 100..1000 => Some(Status::Failed(code.to_string())),
        _ => None,
    }
}
