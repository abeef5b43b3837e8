//! The fields of a step, and the map that says which column of a table holds each field.
//!
//! A column is mapped by the user (`--columns`), by a *preset* for a known format, or by having a common name.

use std::collections::BTreeMap;

use crate::problem::TimeUnit;
use crate::table::column_vocabulary::{self, ColumnRole, NameScope};
use crate::table::local_time::DateOrder;
use crate::table::timestamp::epoch_unit;
use crate::table::units;
use crate::trace::import::mapping::fields;
use crate::trace::import::mapping::parts::FieldPart;

/// A field of a step that a column can provide.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum StepField {
    Id,
    /// Id of the run or the request that the step belongs to.
    Run,
    Agent,
    Start,
    End,
    Duration,
    FirstChunk,
    InputTokens,
    OutputTokens,
    CachedTokens,
    Model,
    Task,
    /// Number of the round, in a team whose agents work in rounds.
    Round,
    Parent,
    Tool,
    Error,
    /// An HTTP status, or a word such as `failed`.
    Status,
    /// Day of a start or an end that is a time of day.
    Date,
    /// Name of the event, in a log that has other events than calls.
    Kind,
    Success,
    CacheWriteTokens,
    ReasoningTokens,
    TotalTokens,
    AudioInputTokens,
    /// The provider's service tier.
    AudioOutputTokens,
    Tier,
    Provider,
    /// True if a cache of the client answered.
    CacheHit,
    /// The cost that the log states.
    Cost,
    /// Distinguishes the row that logs a request from the row that logs its reply.
    Phase,
    /// A label whose tasks wait for all tasks with the label before it.
    Batch,
    /// The machine or the worker whose clock stamped the row, if the clocks differ.
    Clock,
}

use StepField::{
    Agent, CachedTokens, Date, Duration, End, Error, FirstChunk, Id, InputTokens, Model, OutputTokens, Parent, Round,
    Run, Start, Status, Task, Tool,
};

/// Unit or notation of a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TimeNotation {
    /// Inferred from the size of the numbers.
    Unknown,
    Unit(TimeUnit),
    /// A spreadsheet's count of days since 1900.
    Serial,
    /// A local date.
    Date(DateOrder),
}

/// The notations other than units, as `--columns` names them.
static NOTATION_NAMES: [(&str, TimeNotation); 4] = [
    ("", TimeNotation::Unknown),
    ("serial", TimeNotation::Serial),
    ("dmy", TimeNotation::Date(DateOrder::DayFirst)),
    ("mdy", TimeNotation::Date(DateOrder::MonthFirst)),
];

/// A column that provides a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MappedColumn {
    pub(super) name: String,
    pub(super) unit: TimeNotation,
    /// True if the user or a known format maps it; false if it is matched by name.
    pub(super) is_explicit: bool,
}

/// Columns by field.
pub(super) type Map = BTreeMap<StepField, MappedColumn>;

/// Fields with their names, and their roles in the vocabulary of columns.
pub(super) static FIELDS: &[(StepField, &str, Option<ColumnRole>)] = &[
    (Id, "id", Some(ColumnRole::Id)),
    (Run, "run", Some(ColumnRole::Run)),
    (Agent, "agent", Some(ColumnRole::Agent)),
    (Start, "start", Some(ColumnRole::Start)),
    (End, "end", Some(ColumnRole::End)),
    (Duration, "duration", Some(ColumnRole::Duration)),
    (FirstChunk, "first_chunk", Some(ColumnRole::FirstChunk)),
    (InputTokens, "input_tokens", Some(ColumnRole::InputTokens)),
    (OutputTokens, "output_tokens", Some(ColumnRole::OutputTokens)),
    (CachedTokens, "cached_tokens", Some(ColumnRole::CacheReadTokens)),
    (StepField::CacheWriteTokens, "cache_write_tokens", Some(ColumnRole::CacheWriteTokens)),
    (Model, "model", Some(ColumnRole::Model)),
    (Task, "task", Some(ColumnRole::Task)),
    (Round, "round", Some(ColumnRole::Round)),
    (Parent, "parent", Some(ColumnRole::Parent)),
    (Tool, "tool", Some(ColumnRole::Tool)),
    (Error, "error", Some(ColumnRole::Error)),
    (Status, "status", Some(ColumnRole::Status)),
    (Date, "date", Some(ColumnRole::Date)),
    // Only `guesses` matches these.
    (StepField::Kind, "kind", None),
    (StepField::Success, "success", None),
    (StepField::ReasoningTokens, "reasoning_tokens", None),
    (StepField::TotalTokens, "total_tokens", None),
    (StepField::AudioInputTokens, "audio_input_tokens", None),
    (StepField::AudioOutputTokens, "audio_output_tokens", None),
    (StepField::Tier, "service_tier", None),
    (StepField::Provider, "provider", None),
    (StepField::CacheHit, "cache_hit", None),
    (StepField::Cost, "cost", None),
    (StepField::Phase, "phase", None),
    // Only a mapping gives these.
    (StepField::Batch, "batch", None),
    (StepField::Clock, "clock", None),
];

/// A known format, recognized by its columns.
pub(super) struct TablePreset {
    /// Name of the format, for the source of the trace.
    pub(super) name: &'static str,
    /// Program or data set that wrote it.
    pub(super) producer: &'static str,
    /// Tells the user how the format was recognized.
    pub(super) evidence: &'static str,
    /// Names of the columns that a table of this format must have.
    required_columns: &'static [&'static str],
    /// Each field with the unit and the name of its column.
    fields: &'static [(StepField, TimeNotation, &'static str)],
}

/// All known formats.
pub(super) static PRESETS: &[TablePreset] = &[
    TablePreset {
        name: "azure-llm",
        producer: "Azure LLM inference trace",
        evidence: "columns of the Azure LLM inference traces",
        required_columns: &["TIMESTAMP", "ContextTokens", "GeneratedTokens"],
        fields: &[
            (Start, TimeNotation::Unknown, "TIMESTAMP"),
            (InputTokens, TimeNotation::Unknown, "ContextTokens"),
            (OutputTokens, TimeNotation::Unknown, "GeneratedTokens"),
        ],
    },
    TablePreset {
        name: "mooncake",
        producer: "Mooncake",
        evidence: "columns of the Mooncake traces",
        required_columns: &["timestamp", "input_length", "output_length", "hash_ids"],
        fields: &[
            (Start, TimeNotation::Unit(TimeUnit::Millisecond), "timestamp"),
            (InputTokens, TimeNotation::Unknown, "input_length"),
            (OutputTokens, TimeNotation::Unknown, "output_length"),
        ],
    },
    TablePreset {
        name: "burst-gpt",
        producer: "BurstGPT",
        evidence: "columns of the BurstGPT traces",
        required_columns: &["Timestamp", "Request tokens", "Response tokens", "Log Type"],
        fields: &[
            (Start, TimeNotation::SECONDS, "Timestamp"),
            (Duration, TimeNotation::SECONDS, "Elapsed time"),
            (Agent, TimeNotation::Unknown, "Session ID"),
            (Model, TimeNotation::Unknown, "Model"),
            (InputTokens, TimeNotation::Unknown, "Request tokens"),
            (OutputTokens, TimeNotation::Unknown, "Response tokens"),
        ],
    },
];

impl TablePreset {
    /// Returns the format of a table with these columns.
    pub(super) fn find(columns: &[String]) -> Option<&'static TablePreset> {
        PRESETS
            .iter()
            .find(|preset| preset.required_columns.iter().all(|mark| columns.iter().any(|column| column == mark)))
    }

    /// Returns the map of the columns that are present.
    pub(super) fn map(&self, columns: &[String]) -> Map {
        let present = self.fields.iter().filter(|(_, _, name)| columns.iter().any(|column| column == name));
        present
            .map(|&(field, unit, name)| (field, MappedColumn { name: name.to_owned(), unit, is_explicit: true }))
            .collect()
    }
}

/// Matches columns by name: the first common name of each field that is present.
pub(super) fn match_names(columns: &[String]) -> Map {
    let plain: Vec<String> = columns.iter().map(|name| plain(name)).collect();
    let mut map = Map::new();
    for &(field, ..) in FIELDS {
        let matched =
            field.column_names().iter().find_map(|wanted| unused_column(field, wanted, columns, &plain, &map));
        if let Some(column) = matched {
            map.insert(field, column);
        }
    }
    map
}

/// Returns the columns of the start and the end if the table has a pair such as `t0` and `t1`. Alone, either name could
/// mean something else.
pub(super) fn stamp_pair(columns: &[String]) -> Option<[MappedColumn; 2]> {
    const PAIRS: [(&str, &str); 4] = [("t0", "t1"), ("started", "ended"), ("started", "finished"), ("began", "ended")];
    let plain: Vec<String> = columns.iter().map(|name| plain(name)).collect();
    let find = |field, wanted| unused_column(field, wanted, columns, &plain, &Map::new());
    PAIRS.into_iter().find_map(|(start, end)| Some([find(Start, start)?, find(End, end)?]))
}

/// Returns the first column with the `wanted` name that `map` does not use yet. `plain` has the folded names of
/// `columns`.
fn unused_column(
    field: StepField,
    wanted: &str,
    columns: &[String],
    plain: &[String],
    map: &Map,
) -> Option<MappedColumn> {
    columns.iter().zip(plain).find_map(|(name, plain)| {
        let unit = unit_of(field, wanted, plain)?;
        let is_used = map.values().any(|column| column.name == *name);
        (!is_used && !is_minimum(name, unit, columns)).then(|| MappedColumn {
            name: name.clone(),
            unit,
            is_explicit: false,
        })
    })
}

/// Returns a column such as `tokens_used`, which has the total if no column has the input or the output.
pub(super) fn lone_total(names: &[String]) -> Option<&String> {
    let wanted = ["totaltokens", "tokens", "tokensused", "tokencount"];
    wanted.into_iter().find_map(|wanted| names.iter().find(|name| plain(name) == wanted))
}

/// Returns true if calls can be billed from the fields for which `has` is true. That takes input and output
/// tokens with a model or a time stamp, or any count of tokens with both.
pub(super) fn can_price(has: impl Fn(StepField) -> bool) -> bool {
    let has_count = has(InputTokens) || has(OutputTokens) || has(StepField::TotalTokens);
    let has_both_counts = has(InputTokens) && has(OutputTokens);
    if has_both_counts { has(Model) || has(Start) } else { has_count && has(Model) && has(Start) }
}

/// Returns the unit if the folded column name `plain` is `wanted`, or for a time, `wanted` plus a unit. For example,
/// `latency` gives `Unknown` and `latencyms` gives `Ms`. Returns `None` for any other name.
pub(super) fn unit_of(field: StepField, wanted: &str, plain: &str) -> Option<TimeNotation> {
    let suffix = plain.strip_prefix(wanted)?;
    let unit = match field {
        _ if suffix.is_empty() || (field.is_time() && suffix == "utc") => return Some(TimeNotation::Unknown),
        Start | End => units::after_stem_of_stamp(plain, wanted),
        Duration | FirstChunk => units::after_stem(plain, wanted),
        _ => None,
    };
    unit.map(TimeNotation::Unit)
}

/// Returns true if a column is taken to be in minutes, although the `min` in its name means the minimum.
pub(super) fn is_minimum(name: &str, unit: TimeNotation, columns: &[String]) -> bool {
    unit == TimeNotation::Unit(TimeUnit::Minute) && units::is_minimum(name, columns)
}

/// Returns the *folded* form of a name, which has only its letters and digits, in lower case.
pub(super) fn plain(name: &str) -> String {
    column_vocabulary::fold(name)
}

impl StepField {
    pub(super) fn name(self) -> &'static str {
        FIELDS.iter().find(|(field, ..)| *field == self).map_or("", |(_, name, _)| name)
    }

    /// Returns the common names of the field's column, folded, the best first.
    pub(super) fn column_names(self) -> &'static [&'static str] {
        match FIELDS.iter().find(|(field, ..)| *field == self) {
            Some(&(_, _, Some(role))) => column_vocabulary::names(role, NameScope::CallTable),
            _ => &[],
        }
    }

    /// Returns true for times and counts.
    pub(super) fn is_number(self) -> bool {
        self.is_time() || self == Round || self.name().ends_with("_tokens")
    }

    pub(super) fn is_time(self) -> bool {
        matches!(self, Start | End | Duration | FirstChunk)
    }
}

/// Returns the field and the unit of a part of a mapping, such as `start` or `start:ms`.
pub(super) fn field_of(part: &FieldPart) -> Option<(StepField, TimeNotation)> {
    let (field, ..) = FIELDS.iter().find(|(_, field, _)| *field == fields::in_tables(&part.name))?;
    let named = NOTATION_NAMES.iter().find(|(name, _)| *name == part.notation).map(|(_, notation)| *notation);
    let unit = named.or_else(|| TimeUnit::from_word(&part.notation).map(TimeNotation::Unit))?;
    let applies = match unit {
        TimeNotation::Unknown => true,
        TimeNotation::Serial | TimeNotation::Date(_) => matches!(field, Start | End),
        TimeNotation::Unit(_) => field.is_time(),
    };
    applies.then_some((*field, unit))
}

/// Smaller numbers of seconds, which would lie before 1973, are not taken to count from 1970.
const MIN_EPOCH_SECONDS: f64 = 1e8;

impl TimeNotation {
    pub(super) const SECONDS: TimeNotation = TimeNotation::Unit(TimeUnit::Second);

    /// Returns the number of microseconds in one unit.
    pub(super) fn micros(self) -> f64 {
        match self {
            TimeNotation::Unit(unit) => unit.micros(),
            TimeNotation::Serial => TimeUnit::Day.micros(),
            TimeNotation::Unknown | TimeNotation::Date(_) => TimeUnit::Second.micros(),
        }
    }

    /// Guesses the unit of a time stamp that counts from 1970 by its size. Returns `None` if the number is too small.
    pub(super) fn since_1970(number: f64) -> Option<TimeNotation> {
        (number >= MIN_EPOCH_SECONDS).then(|| TimeNotation::Unit(epoch_unit(number)))
    }

    /// Returns the name of the unit in `--columns`, such as `ms` in `start:ms`.
    pub(super) fn name(self) -> &'static str {
        match self {
            TimeNotation::Unit(unit) => unit.symbol(),
            _ => NOTATION_NAMES.iter().find(|(_, notation)| *notation == self).map_or("", |(name, _)| name),
        }
    }
}
