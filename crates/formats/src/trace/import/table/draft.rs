//! Drafts a mapping (a value for `--columns`) for a file that brooks could not read, or read only in part.
//!
//! The draft shows what brooks guessed, which keys are still unused, and some rows as they were read, so that the user
//! can correct it. It contains no message text.

use std::fmt::Write as _;

use serde_json::Value;

use super::api_results;
use super::cells::is_filled;
use super::layout::{FlatRows, Layout};
use super::map::{MappedColumn, StepField, TimeNotation};
use super::reshape::Selection;
use crate::engine::Time;
use crate::problem::{one_line, plural};
use crate::table::{self, ColumnMap, ImportContext, SourceFile, timestamp};
use crate::trace::hints;
use crate::trace::import::mapping::parts::{Condition, FieldPart, Mapping};
use crate::trace::import::mapping::rows::Row;
use crate::trace::import::mapping::survey::{self, KeySummary, KeySurvey, Sample};
use crate::trace::import::mapping::text::STAMP_KEY;
use crate::trace::import::mapping::{path, records};
use crate::trace::model::{Quality, Trace, TraceStep};

/// Number of rows from which the mapping is guessed.
const MAX_ROWS: usize = 2000;
const SHOWN_ROWS: usize = 3;
/// Number of unused keys that are listed, one per line.
const MAX_KEYS: usize = 20;
/// Number of keys with hidden text that are listed by name.
const MAX_TEXT_KEYS: usize = 8;
/// The fields that a draft maps before those in [`SHOWN_FIELDS`].
const DRAFTED_FIRST: [StepField; 2] = [StepField::Run, StepField::Agent];
/// The fields that a draft maps after those in [`SHOWN_FIELDS`]. Other fields rarely need a correction, and mapping
/// some of them would change how the file is read.
const DRAFTED_LAST: [StepField; 6] = [
    StepField::CachedTokens,
    StepField::CacheWriteTokens,
    StepField::ReasoningTokens,
    StepField::TotalTokens,
    StepField::Cost,
    StepField::Tool,
];
/// The only fields that a draft maps in a file of spans. The span importer finds the others from the file's structure.
const DRAFTED_IN_SPANS: [StepField; 4] =
    [StepField::Model, StepField::InputTokens, StepField::OutputTokens, StepField::CachedTokens];
/// The fields of the rows that are shown.
const SHOWN_FIELDS: [StepField; 6] = [
    StepField::Start,
    StepField::End,
    StepField::Duration,
    StepField::Model,
    StepField::InputTokens,
    StepField::OutputTokens,
];

/// A sample row, with a cell for each field in [`SHOWN_FIELDS`].
type ShownRow = [Option<String>; SHOWN_FIELDS.len()];

/// What a user needs to write the mapping of a file.
pub(crate) struct Draft {
    file: String,
    /// The comma-separated parts of the drafted `--columns` value, such as `model=KEY`.
    parts: Vec<String>,
    unused: Vec<KeySummary>,
    /// The number of rows in which keys were counted.
    surveyed_rows: usize,
    rows: Vec<ShownRow>,
    /// True for a plain-text log.
    is_text: bool,
    /// The number of keys, used or not, that hold numbers.
    pub(crate) numeric_keys: usize,
    /// The number of keys, used or not, that hold times.
    pub(crate) time_keys: usize,
}

impl Draft {
    /// Drafts the mapping of a file. `traces` are those that were read from it, if any. Returns `None` for a file
    /// without numbers and times.
    pub(crate) fn new(file: &SourceFile, columns: &ColumnMap, traces: &[Trace], is_spans: bool) -> Option<Draft> {
        let ignored = &mut ImportContext::default();
        let records = records::read(records::sample(file).as_ref().unwrap_or(file), &[], ignored);

        let (mapping, selection) = select_rows(&records, columns);

        let mut survey = KeySurvey::new(&selection.kept);
        let is_text = selection.kept.iter().any(Row::is_text);
        // A number in a line of text may come from a prompt, so it is shown only once the user has selected lines.
        if mapping.keep.is_empty() {
            survey.hide_positions();
        }
        if !survey.keys.iter().any(|key| key.has_numbers() || key.has_times()) {
            return None;
        }

        let lines = selection.to_lines(&file.path, &mapping);
        let names = table::names(&lines, ignored)?;
        // The results of a batch have no durations that a mapping could name.
        if !traces.is_empty() && api_results::is_batch(&names) {
            return None;
        }
        let flat = FlatRows { file: &lines, names: &names, is_reshaped: true, task_implies_team: true };
        let mut layout = Layout::new(&flat, &mapping, ignored);
        if !is_spans && is_stamped_at_end(&layout, traces, is_text) {
            move_start_to_end(&mut layout);
        }

        let mut parts = if is_spans { Vec::new() } else { row_parts(&selection.path, &mapping) };
        let mut used_keys: Vec<&str> = mapping.fields.iter().filter_map(FieldPart::path).collect();
        used_keys.extend(mapping.fields.iter().filter_map(FieldPart::path).flat_map(path::terms));

        // Write a part for each guessed field, followed by the parts that the user gave.
        for field in drafted_fields(is_spans) {
            if let Some(column) = guessed_column(field, &layout, &mapping, &survey.keys) {
                parts.push(field_part(field, column));
                used_keys.push(&column.name);
            }
        }
        // A column that is mapped to one field is no longer guessed to hold the names of events as well.
        if let Some(kinds) = guessed_column(StepField::Kind, &layout, &mapping, &survey.keys)
            && used_keys.contains(&kinds.name.as_str())
        {
            parts.push(field_part(StepField::Kind, kinds));
        }
        parts.extend(mapping.fields.iter().map(FieldPart::written));

        let numeric_keys = survey.keys.iter().filter(|key| key.has_numbers()).count();
        let time_keys = survey.keys.iter().filter(|key| key.has_times()).count();
        let unused = survey.keys.into_iter().filter(|key| !used_keys.contains(&key.path.as_str())).collect();
        let rows = sample_rows(traces, &layout);

        Some(Draft {
            file: file.path.clone(),
            parts,
            unused,
            surveyed_rows: survey.rows,
            rows,
            is_text,
            numeric_keys,
            time_keys,
        })
    }

    /// Returns true for a plain-text log in which a field was recognized.
    pub(crate) fn is_of_text_log(&self) -> bool {
        self.is_text && !self.parts.is_empty()
    }

    pub(crate) fn maps_tokens(&self) -> bool {
        self.parts.iter().any(|part| part.contains("_tokens="))
    }

    /// Returns the lines that are printed.
    pub(crate) fn text(&self) -> String {
        let mut text =
            format!("draft of a mapping for {} (docs/how-to/calls.md explains the parts):\n", one_line(&self.file));
        if self.parts.is_empty() {
            text.push_str("  no key was recognized; start from --columns start=KEY,end=KEY,model=KEY,input_tokens=KEY,output_tokens=KEY\n");
        } else {
            let _ = writeln!(text, "  --columns '{}'", one_line(&self.parts.join(",")).replace('\'', r"'\''"));
        }

        self.write_keys(&mut text);
        self.write_rows(&mut text);
        text.push_str(
            "other parts: model:=NAME (a constant), keep:KEY=VALUE (only some rows), pair=ID or first:KEY=VALUE (a start and \
             an end),\n  input_tokens:cumulative=KEY (a running total)",
        );
        if self.is_text {
            text.push_str(", keep:line=*WORD* (lines of text, whose numbers are numbers.0 and so on)");
        }
        text.extend(["\n", hints::RECORDER]);
        text
    }

    /// Lists the unused keys with sample values. Keys that hold free text are listed by name only.
    fn write_keys(&self, text: &mut String) {
        let (hidden_keys, mut listed_keys): (Vec<&KeySummary>, Vec<&KeySummary>) =
            self.unused.iter().partition(|key| key.samples == [Sample::Hidden]);
        if self.unused.is_empty() {
            text.push_str("unused keys: none\n");
            return;
        }

        let left_out = listed_keys.len().saturating_sub(MAX_KEYS);
        if left_out > 0 {
            // `false` sorts first, so promising keys are kept first, and then keys with numbers.
            listed_keys.sort_by_key(|key| (!key.is_promising(), !key.has_numbers()));
            listed_keys.truncate(MAX_KEYS);
        }

        text.push_str("unused keys:\n");
        let lines: Vec<Vec<String>> =
            listed_keys.iter().map(|key| vec![key.path.clone(), self.describe_samples(key)]).collect();
        write_columns(&lines, text);
        if left_out > 0 {
            let _ = writeln!(text, "  and {}; keep:KEY=VALUE narrows them down", plural(left_out, "more key"));
        }
        if !hidden_keys.is_empty() {
            let names: Vec<&str> = hidden_keys.iter().take(MAX_TEXT_KEYS).map(|key| key.path.as_str()).collect();
            let more = if hidden_keys.len() > MAX_TEXT_KEYS { ", .." } else { "" };
            let _ = writeln!(text, "  with text, which is not shown: {}{more}", one_line(&names.join(", ")));
        }
    }

    /// Returns the sample values of a key as text, with the number of rows if only some rows have the key.
    fn describe_samples(&self, key: &KeySummary) -> String {
        let values = key.samples.iter().map(sample_text).collect::<Vec<_>>().join(", ");
        if key.rows < self.surveyed_rows {
            format!("{values} (in {} of {} rows)", key.rows, self.surveyed_rows)
        } else {
            values
        }
    }

    fn write_rows(&self, text: &mut String) {
        text.push_str("some rows as read:\n");
        let mut lines = vec![SHOWN_FIELDS.map(|field| field.name().to_owned()).to_vec()];
        for row in &self.rows {
            lines.push(row.iter().map(|cell| cell.as_deref().unwrap_or("-").to_owned()).collect());
        }
        write_columns(&lines, text);
    }
}

/// Returns the usable parts of the user's mapping, and the first rows that it selects.
fn select_rows<'a>(records: &'a records::Records, columns: &ColumnMap) -> (Mapping, Selection<'a>) {
    let mut mapping = Mapping::parse(columns).unwrap_or_default();
    let mut selection = Selection::new(records, &mapping);
    // If the user's filters leave no rows, ignore them so that there is something to show.
    if selection.kept.is_empty() {
        mapping = Mapping { fields: mapping.fields, ..Mapping::default() };
        selection = Selection::new(records, &mapping);
    }

    mapping.fields.retain(|part| selection.kept.iter().any(|row| has_value(part, &|path| row.find(path))));
    selection.kept.truncate(MAX_ROWS);
    (mapping, selection)
}

/// Returns the column that was guessed for a field, if it has values and is among the `keys` of the file. Returns
/// `None` for a field that the user has mapped.
fn guessed_column<'a>(
    field: StepField,
    layout: &'a Layout,
    mapping: &Mapping,
    keys: &[KeySummary],
) -> Option<&'a MappedColumn> {
    let column = layout.map.get(&field)?;
    let is_given = mapping.fields.iter().any(|part| part.name == field.name());
    let is_key_of_file = keys.iter().any(|key| key.path == column.name);
    (!is_given && is_key_of_file && layout.has_values(field)).then_some(column)
}

fn move_start_to_end(layout: &mut Layout) {
    if let Some(stamp) = layout.map.remove(&StepField::Start) {
        layout.map.insert(StepField::End, stamp);
    }
}

/// Returns the fields that a draft maps, in the order of their parts.
fn drafted_fields(is_spans: bool) -> Vec<StepField> {
    if is_spans { DRAFTED_IN_SPANS.to_vec() } else { [&DRAFTED_FIRST[..], &SHOWN_FIELDS, &DRAFTED_LAST].concat() }
}

/// Returns the part that maps a field to a column, such as `model=engine` or `duration:ms=latency_ms`.
fn field_part(field: StepField, column: &MappedColumn) -> String {
    let unit = if column.unit == TimeNotation::Unknown { String::new() } else { format!(":{}", column.unit.name()) };
    format!("{}{unit}={}", field.name(), column.name)
}

/// Returns the rows to show: the first calls that were read, or else the raw cells of the table.
fn sample_rows(traces: &[Trace], layout: &Layout) -> Vec<ShownRow> {
    let mut rows = rows_of_traces(traces);
    if rows.is_empty() {
        return rows_of_cells(layout);
    }

    if layout.has_values(StepField::End) && !layout.has_values(StepField::Start) {
        // A call without a duration has a single stamp. Show it as the end, since that is the column it came from.
        for [start, end, ..] in &mut rows {
            if end.is_none() {
                *end = start.take();
            }
        }
    }
    rows
}

/// Returns true if the column that was guessed to be the start holds the ends of the calls.
fn is_stamped_at_end(layout: &Layout, traces: &[Trace], is_text: bool) -> bool {
    let Some(stamp) = layout.map.get(&StepField::Start) else { return false };
    if stamp.is_explicit || layout.has_values(StepField::End) || !layout.has_values(StepField::Duration) {
        return false;
    }

    match traces.first() {
        Some(trace) => trace.quality("start_us") == Some(Quality::Inferred),
        // A logger can write the duration of a call only after the call.
        None => is_text && stamp.name == STAMP_KEY,
    }
}

/// Returns true if a part needs no key, or if `find`, which looks up a path in a row, gives the part a value.
fn has_value(part: &FieldPart, find: &dyn Fn(&str) -> Option<Value>) -> bool {
    part.path().is_none() || part.value(find).is_some()
}

/// Returns the parts that select and merge rows.
fn row_parts(path: &str, mapping: &Mapping) -> Vec<String> {
    let mut parts = Vec::new();
    if !path.is_empty() {
        parts.push(format!("rows={path}"));
    }
    parts.extend(mapping.conditions().map(Condition::written));
    parts.extend(mapping.unique.iter().map(|key| format!("unique={key}")));
    parts.extend(mapping.pair.iter().map(|id| format!("pair={id}")));
    parts.extend(mapping.counter.iter().map(|key| format!("counter={key}")));
    parts
}

fn sample_text(sample: &Sample) -> &str {
    match sample {
        Sample::Number(text) | Sample::Time(text) | Sample::Name(text) => text,
        Sample::Hidden => "(text)",
    }
}

/// Returns the text at a key if it is safe to show, and a placeholder otherwise.
fn safe_text(key: &str, text: &str) -> String {
    sample_text(&survey::sample(key, &text.into())).to_owned()
}

fn rows_of_traces(traces: &[Trace]) -> Vec<ShownRow> {
    let calls =
        traces.iter().flat_map(|trace| trace.steps.iter().filter(|step| step.is_call()).map(move |call| (trace, call)));
    calls.take(SHOWN_ROWS).map(|(trace, call)| row_of_call(trace, call)).collect()
}

fn row_of_call(trace: &Trace, call: &TraceStep) -> ShownRow {
    let origin = timestamp::parse(&trace.header.origin).map(|origin| origin.at);
    let format_time = |at: Time| origin.map_or_else(|| at.to_string(), |origin| timestamp::rfc3339(origin + at));
    let has_duration = call.end > call.start;
    // In a log without times, every call starts and ends at zero. That zero is not shown.
    let has_stamp = has_duration || call.start > Time::ZERO || origin.is_some_and(|origin| origin > Time::ZERO);

    [
        has_stamp.then(|| format_time(call.start)),
        has_duration.then(|| format_time(call.end)),
        has_duration.then(|| (call.end - call.start).to_string()),
        trace.model_of(call).map(|model| safe_text("model", model)),
        call.usage.input.map(|tokens| tokens.to_string()),
        call.usage.output.map(|tokens| tokens.to_string()),
    ]
}

/// Returns the first rows, preferring rows with output tokens.
fn rows_of_cells(layout: &Layout) -> Vec<ShownRow> {
    let mut rows: Vec<usize> = (0..layout.table.rows()).collect();
    rows.sort_by_key(|&row| !is_filled(layout.cell(row, StepField::OutputTokens)));

    let cell = |row: usize, field: StepField| layout.cell(row, field).text().map(|text| safe_text(field.name(), &text));
    rows.into_iter().take(SHOWN_ROWS).map(|row| SHOWN_FIELDS.map(|field| cell(row, field))).collect()
}

/// Writes indented lines whose cells are aligned.
fn write_columns(lines: &[Vec<String>], text: &mut String) {
    let width = |column: usize| lines.iter().map(|cells| cells[column].chars().count()).max().unwrap_or(0);
    for cells in lines {
        let mut line = String::new();
        for (column, cell) in cells.iter().enumerate() {
            let _ = write!(line, "  {:width$}", one_line(cell), width = width(column));
        }
        let _ = writeln!(text, "{}", line.trim_end());
    }
}
