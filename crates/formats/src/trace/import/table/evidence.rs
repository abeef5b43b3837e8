//! Recognises a table or a log of calls by the start of its file.

use super::event_name::EventName;
use super::guesses::Guesses;
use super::map::{self, StepField, TablePreset};
use super::nested::{self, ColumnHints};
use super::{claude_stream, kv_cache, log_lines, span_rows};
use crate::table::{self, CellValue, Head, ImportContext, SourceFile, TableFormat};
use crate::trace::ledger::RemovedRows;

/// Returns the evidence that a file is a table of calls, or `None` if there is none.
pub(in crate::trace::import) fn sniff(head: &Head<'_>, is_other_format: fn(&Head<'_>) -> bool) -> Option<&'static str> {
    if kv_cache::is_session(head.start) {
        return Some("the keys of a session of kv-cache-tester");
    }
    if table::is_large_workbook(head) {
        return Some(WORKBOOK_EVIDENCE);
    }

    let ignored = &mut ImportContext::default();
    let logged_names = log_lines::objects("", head.start, &mut RemovedRows::default(), ignored)
        .and_then(|file| table::names(&file, ignored));
    if logged_names.is_some_and(|names| nested::is_timed_call(&names) || nested::is_priced_call(&names)) {
        return Some("lines of a log that end in the model or tokens of calls");
    }

    let names = table::names_of(head);
    if let Some(preset) = TablePreset::find(&names) {
        return Some(preset.evidence);
    }
    if span_rows::are_surely_of_spans(&names) {
        return Some("columns with the ids and times of spans");
    }

    let matched = map::match_names(&names);
    let has = |field| matched.contains_key(&field);
    if has(StepField::Start) && (has(StepField::End) || has(StepField::Duration)) {
        return Some(TIME_COLUMNS_EVIDENCE);
    }
    let has_stamp_pair = map::stamp_pair(&names).is_some() && (has(StepField::Agent) || has(StepField::Model));
    sniff_log(head, names, is_other_format)
        .or_else(|| has_stamp_pair.then_some(TIME_COLUMNS_EVIDENCE))
        .or_else(|| claude_stream::may_be_stream(head.start).then_some(STREAM_EVIDENCE))
}

/// Returns the column of durations of a table that has only the durations and the tokens of its calls.
pub(crate) fn lone_duration(head: &Head<'_>) -> Option<String> {
    let mut guesses = ColumnHints::new(&table::names_of(head)).guesses;
    guesses.exclude_times_between_tokens();

    let has = |field| !guesses.of(field).is_empty();
    let has_tokens = has(StepField::InputTokens) || has(StepField::OutputTokens);
    if !has_tokens || has(StepField::Start) || has(StepField::End) {
        return None;
    }
    guesses.of(StepField::Duration).first().map(|column| column.name.clone())
}

/// Returns true if the bytes mention a model or tokens. The fragment `odel` matches both `model` and `Model`.
fn mentions_calls(bytes: &[u8]) -> bool {
    ["odel", "tok", "Tok", "llm", "LLM", "ttft"]
        .iter()
        .any(|word| memchr::memmem::find(bytes, word.as_bytes()).is_some())
}

fn has_several_rows(file: &SourceFile, context: &mut ImportContext) -> bool {
    table::read(file, &[], context).rows() > 1
}

/// Returns true if a column of event names has the end of a model call, such as `llm_end`.
fn has_call_ends(file: &SourceFile, guesses: &Guesses, context: &mut ImportContext) -> bool {
    let kinds: Vec<String> = guesses.of(StepField::Kind).iter().map(|column| column.name.clone()).collect();
    let table = table::read(file, &kinds, context);
    let mut texts = (0..kinds.len()).flat_map(|column| table.column(column)).filter_map(CellValue::text);
    texts.any(|text| EventName::of(&text).is_generic_end_of_call())
}

/// Returns true if the cells or the lists inside the rows hold calls with times.
fn has_nested_calls(file: &SourceFile, names: &[String], context: &mut ImportContext) -> bool {
    let in_cells = nested::from_cells(file, names, context).and_then(|flat| table::names(&flat, context));
    in_cells.is_some_and(|names| nested::is_timed_call(&names))
        || nested::from_lists(file, nested::is_timed_call, context).is_some()
}

/// Returns true if the rows of a JSON file may be calls. A single nested object with the keys of a call is more often a
/// summary or a configuration.
fn may_list_calls(file: &SourceFile, names: &[String], context: &mut ImportContext) -> bool {
    let is_flat = names.iter().all(|name| !name.contains('.'));
    is_flat || has_several_rows(file, context)
}

/// Returns true if the rows, or the lists inside them, are calls with a model and tokens.
fn has_priced_calls(
    head: &Head<'_>,
    file: &SourceFile,
    names: &[String],
    guesses: &Guesses,
    context: &mut ImportContext,
) -> bool {
    let is_json = TableFormat::infer(head.start) == TableFormat::Json;
    let is_list = !is_json || head.path.ends_with("jsonl") || has_several_rows(file, context);
    let has =
        |field| !guesses.of(field).is_empty() || (field == StepField::TotalTokens && map::lone_total(names).is_some());
    let can_price_rows = is_list && map::can_price(has);
    can_price_rows || nested::from_lists(file, nested::is_priced_call, context).is_some()
}

/// Recognises a home-made log, whose calls have unusual column names, are mixed with other events, or are nested.
fn sniff_log(head: &Head<'_>, head_names: Vec<String>, is_other_format: fn(&Head<'_>) -> bool) -> Option<&'static str> {
    const LOG_EVIDENCE: &str = "records with the times and the model or tokens of calls";
    let is_json = TableFormat::infer(head.start) == TableFormat::Json;
    if (is_json && !mentions_calls(head.start)) || is_other_format(head) {
        return None;
    }

    // The head of a JSON file may end inside a value, so it is repaired before its keys are read.
    let bytes = if is_json { nested::close_json(head.start) } else { head.start.to_vec() };
    let file = SourceFile { path: String::new(), bytes };
    let ignored = &mut ImportContext::default();
    let names = if is_json { table::names(&file, ignored)? } else { head_names };
    let columns = ColumnHints::new(&names);

    if columns.has_step_times() && columns.guesses.has_model_or_tokens() {
        if !is_json {
            return Some(TIME_COLUMNS_EVIDENCE);
        }
        if may_list_calls(&file, &names, ignored) {
            return Some(LOG_EVIDENCE);
        }
    }
    if columns.has_step_or_event_times() && has_call_ends(&file, &columns.guesses, ignored) {
        return Some("events for the start and the end of model calls");
    }
    if has_nested_calls(&file, &names, ignored) {
        return Some(LOG_EVIDENCE);
    }

    has_priced_calls(head, &file, &names, &columns.guesses, ignored).then_some(WITHOUT_DURATIONS)
}

/// Evidence for a log that can only be priced. Summaries, pilots and plans can have such columns too.
pub(crate) const WITHOUT_DURATIONS: &str = "records with the model and the tokens of calls, but no durations";
/// The evidence that any table may give, even one that holds no calls. Such evidence is weak.
pub(crate) const ANY_TABLE: [&str; 2] = [WORKBOOK_EVIDENCE, TIME_COLUMNS_EVIDENCE];
const STREAM_EVIDENCE: &str = "the keys of Claude Code's stream-json";
const WORKBOOK_EVIDENCE: &str = "an Excel workbook";
const TIME_COLUMNS_EVIDENCE: &str = "columns of times with common names";
