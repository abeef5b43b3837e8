//! Imports tables of calls in CSV, JSON or Parquet, with one row per call. Known tables have a fixed map from fields
//! to columns. Other columns are matched by common names, and every match is reported.
//!
//! A *mapping* is the user's description of a log, given with `--columns`. A log is either that of a *team* of agents
//! that work on tasks, or that of an *application* that serves requests.
//!
//! Where to find what:
//!
//! - `evidence` recognises a file of calls.
//! - `layout` decides which column holds each field, with `map`, and for home-made logs with `guesses`, `call_ids`,
//!   `outcomes` and `merging`.
//! - `reshape`, `pairs` and `running_totals` apply a mapping to the rows, and `draft` proposes a mapping.
//! - `nested`, `log_lines` and `span_rows` turn lists of calls, text logs and tables of spans into flat rows.
//! - `claude_stream` and `kv_cache` read two formats whose records are not rows of calls.
//! - `subject` tells the log of an application from the log of a team.
//! - `cells`, `dates`, `durations`, `statuses` and `usage_columns` read the values of cells.
//! - `sendings`, `repeated` and `wrappers` find rows that repeat the tokens of a call, and `suspects` warns of more.
//! - `api_results` finds the failed requests among a provider's responses.
//! - `event_name` interprets names such as `llm_start`.
//! - `events` picks the rows that are calls, `clock_changes`, `lone_stamps`, `requests` and `untimed` settle their
//!   times, and `rows` makes the steps.
//! - `unused`, `contradictions`, `statuses` and `lone_stamps` may find a second reading, which `questions` reports.
//! - `final_columns` writes down the reading that was used, and `pools` whether the table is a worker pool.

mod api_results;
mod call_ids;
mod cells;
mod claude_stream;
mod clock_changes;
mod contradictions;
mod dates;
mod draft;
mod durations;
mod event_name;
mod events;
mod evidence;
mod final_columns;
mod guesses;
mod kv_cache;
mod layout;
mod log_lines;
mod lone_stamps;
mod map;
mod merging;
mod nested;
mod outcomes;
mod pairs;
mod pools;
mod questions;
mod repeated;
mod requests;
mod reshape;
mod rows;
mod running_totals;
mod sendings;
mod span_rows;
mod statuses;
mod subject;
mod suspects;
mod torn_line;
mod untimed;
mod unused;
mod usage_columns;
mod wrappers;

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use api_results::ApiFailures;
use cells::MappedTable;
use guesses::Guesses;
use layout::{FlatRows, Layout};
use map::{FIELDS, Map, StepField, TablePreset};
use nested::ColumnHints;
use reshape::Selection;

use crate::problem::Note;
use crate::table::commas::{Commas, SETTLED_BY};
use crate::table::name_words::{has_any, words};
use crate::table::{self, CellValue, DataTable, ImportContext, SourceFile};
use crate::trace::import::mapping::parts::{FieldPart, Mapping};
use crate::trace::import::mapping::{headerless, records};
use crate::trace::import::observations;
use crate::trace::import::usage_details::UsageKey;
use crate::trace::ledger::{Removal, RemovedRows};
use crate::trace::model::Trace;
use crate::trace::pool::StatedKind;

pub(crate) use draft::Draft;
pub(super) use evidence::sniff;
pub(crate) use evidence::{ANY_TABLE, WITHOUT_DURATIONS, lone_duration};
pub(crate) use pools::read_spans_as_pool;

/// The code of the note on a table whose rows are spans. Any mapping turns that reading off.
pub(crate) const READ_AS_SPANS: &str = "rows-read-as-spans";

/// Minimum columns of a table, for error messages.
const NEEDED_COLUMNS: &str = "a start and an end or a duration: --columns start=ts,end=te or start=ts,duration=seconds (or start \
                      alone, for costs or arrivals); unit as in start:ms=ts";

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let Some(mapping) = checked_mapping(context) else { return Vec::new() };

    let maps_task = mapping.fields.iter().any(|part| part.name == StepField::Task.name() && part.column().is_some());
    let may_name_items = maps_task && matches!(mapping.stated_kind, None | Some(StatedKind::Pool));

    let mut traces = Vec::new();
    for file in files {
        if may_name_items {
            traces.extend(read_with_stated_tasks(file, &mapping, context));
        } else {
            traces.extend(read_file(file, &mapping, true, context));
        }
    }
    traces
}

/// Reads a table under `task=`, which makes it the log of a team. Such a log gets no guessed columns, merged rows or
/// repaired times. If a pool needs any of those, `task=` only names its items.
fn read_with_stated_tasks(file: &SourceFile, mapping: &Mapping, context: &mut ImportContext) -> Vec<Trace> {
    let [as_team, as_items] = [true, false].map(|task_implies_team| {
        let mut pending =
            ImportContext { columns: context.columns.clone(), decimal: context.decimal, ..ImportContext::default() };
        (read_file(file, mapping, task_implies_team, &mut pending), pending)
    });

    let (traces, mut pending) = if pools::is_better_pool(&as_items.0, &as_team.0) { as_items } else { as_team };
    context.take_notes(&mut pending);
    context.problems.append(pending.problems);
    traces
}

fn read_file(file: &SourceFile, mapping: &Mapping, task_implies_team: bool, context: &mut ImportContext) -> Vec<Trace> {
    let earlier_problems = context.problem_count();
    let mut import = FileImport { mapping, task_implies_team, removed: RemovedRows::default(), earlier_problems };
    let complete_lines = torn_line::cut_off(file, &mut import.removed, context);
    let file = complete_lines.as_ref().unwrap_or(file);

    let mut traces = if kv_cache::is_session(&file.bytes) && !mapping.describes_log() {
        kv_cache::read(file, context).into_iter().collect()
    } else if !mapping.describes_log()
        && claude_stream::may_be_stream(&file.bytes)
        && let Some(turns) = claude_stream::read(file, &mut import.removed, context)
    {
        turns
    } else if let Some(detected) = read_detected(file, &mut import, context) {
        detected
    } else {
        read_reshaped(file, &mut import, context)
    };
    import.removed.move_to(&mut traces);
    traces
}

/// How one file is read, and which of its rows are gone so far.
struct FileImport<'a> {
    mapping: &'a Mapping,
    task_implies_team: bool,
    removed: RemovedRows,
    /// The number of problems that were reported before the file was opened.
    earlier_problems: usize,
}

/// Returns the user's mapping, or `None` after a reported error.
fn checked_mapping(context: &mut ImportContext) -> Option<Mapping> {
    let mapping = Mapping::parse(&context.columns).map_err(|problem| context.problems.push(problem)).ok()?;
    let Some(unknown) = mapping.fields.iter().find(|part| map::field_of(part).is_none()) else { return Some(mapping) };

    let fields: Vec<&str> = FIELDS.iter().map(|(_, name, _)| *name).collect();
    let expected = format!(
        "one of {}; times with a unit as in start:ms; or rows, keep:KEY, drop:KEY, unique, pair, first:KEY, status:failed, counter or as",
        fields.join(", ")
    );
    context.bad("--columns", 0, &unknown.written(), "unknown field", &expected);
    None
}

/// Reads the rows that brooks finds by itself. Returns an empty list if the file cannot be read.
///
/// Returns `None` if the file must go to `read_reshaped` instead. That function can select rows, follow paths, and read
/// JSON among the lines of a logger or a table without a header.
fn read_detected(file: &SourceFile, import: &mut FileImport<'_>, context: &mut ImportContext) -> Option<Vec<Trace>> {
    let mapping = import.mapping;
    if !mapping.is_plain() {
        return None;
    }
    if mapping.describes_log() && records::has_logger_lines(&file.bytes) {
        return None;
    }

    // These notes and problems are reported only if the detected rows are used.
    let mut pending = ImportContext { decimal: context.decimal, ..ImportContext::default() };
    let mut other_lines = RemovedRows::default();
    let objects = log_lines::objects(&file.path, &file.bytes, &mut other_lines, &mut pending);
    let mut file = objects.map_or(Cow::Borrowed(file), Cow::Owned);
    let Some(mut names) = table::names(&file, context) else { return Some(Vec::new()) };
    if mapping.describes_log() && headerless::is_headerless(&file, &names) {
        return None;
    }

    // The importer of spans takes over only if the user has given no `--columns`.
    if context.columns.is_empty()
        && let Some((spans, kind)) = span_rows::to_span_lines(&file, &names, context)
    {
        report_pending(pending, context);
        context.remark(READ_AS_SPANS, format!("{}: rows are read as spans, with their kinds in {kind:?}", file.path));
        import.removed.add_all(&other_lines);
        return Some(observations::read(&[spans], context));
    }

    if !mapping.is_team()
        && let Some((flat, flat_names)) = flatten_calls(&file, &names, &mut pending)
    {
        file = Cow::Owned(flat);
        names = flat_names;
    }
    let has_all_mapped_keys = mapping.paths().iter().all(|path| names.iter().any(|name| name == path));
    if !has_all_mapped_keys {
        return None;
    }

    report_pending(pending, context);
    import.removed.add_all(&other_lines);
    let flat = FlatRows { file: &file, names: &names, is_reshaped: false, task_implies_team: import.task_implies_team };
    let layout = Layout::new(&flat, mapping, context);
    import.removed.add_problems(context, import.earlier_problems);
    Some(read_table(&flat, layout, import, context))
}

fn report_pending(pending: ImportContext, context: &mut ImportContext) {
    context.problems.append(pending.problems);
    for note in pending.notes {
        context.note(note);
    }
}

/// Reads the rows that a mapping describes.
fn read_reshaped(file: &SourceFile, import: &mut FileImport<'_>, context: &mut ImportContext) -> Vec<Trace> {
    let mapping = import.mapping;
    let records = records::read(file, &mapping.paths(), context);
    if records.list.is_empty() && !context.problems.is_empty() {
        return Vec::new();
    }
    let selection = Selection::new(&records, mapping);
    if !selection.check(&file.path, mapping, context) {
        return Vec::new();
    }
    selection.describe(&file.path, mapping, context);
    for &(reason, line) in &selection.removed {
        import.removed.add(reason, 1, &file.path, line as usize);
    }

    let lines = selection.to_lines(&file.path, mapping);
    let Some(names) = table::names(&lines, context) else { return Vec::new() };
    let flat = FlatRows { file: &lines, names: &names, is_reshaped: true, task_implies_team: import.task_implies_team };
    let mut layout = Layout::new(&flat, mapping, context);
    import.removed.add_problems(context, import.earlier_problems);
    layout.table.separator = records.separator;

    if mapping.pairs_rows() && !pairs::merge(&file.path, &mut layout, mapping, context) {
        return Vec::new();
    }
    if let Some(id) = &mapping.pair {
        layout.reconsider_id(id);
    }
    read_table(&flat, layout, import, context)
}

/// Returns the calls of a file as plain rows with their columns, or `None` if the file's rows can be read as they are.
fn flatten_calls(
    file: &SourceFile,
    names: &[String],
    context: &mut ImportContext,
) -> Option<(SourceFile, Vec<String>)> {
    if TablePreset::find(names).is_some() {
        return None;
    }
    let columns = ColumnHints::new(names);
    let has_times = columns.has_step_or_event_times();
    let guesses = columns.guesses;
    let are_rows_calls =
        has_times && !guesses.of(StepField::InputTokens).is_empty() && !guesses.of(StepField::Model).is_empty();
    if are_rows_calls {
        return with_token_details(file, names, &guesses, context);
    }

    let mut flat =
        nested::from_lists(file, nested::is_timed_call, context).or_else(|| nested::from_cells(file, names, context));
    if flat.is_none() && !guesses.can_price() {
        // The rows themselves cannot be priced, so settle for nested calls without complete times.
        let is_inner_call = if has_times { nested::is_priced_call_with_duration } else { nested::is_priced_call };
        flat = nested::from_lists(file, is_inner_call, context);
    }

    let flat = flat?;
    let flat_names = table::names(&flat, context)?;
    Some((flat, flat_names))
}

/// Expands the objects in the cells into columns, if they have counts of cached or reasoning tokens that the plain
/// columns lack.
fn with_token_details(
    file: &SourceFile,
    names: &[String],
    guesses: &Guesses,
    context: &mut ImportContext,
) -> Option<(SourceFile, Vec<String>)> {
    let mut pending = ImportContext::default();
    let flat = nested::from_cells(file, names, &mut pending)?;
    let flat_names = table::names(&flat, &mut pending)?;
    let flat_guesses = ColumnHints::new(&flat_names).guesses;
    let details = [StepField::CachedTokens, StepField::CacheWriteTokens, StepField::ReasoningTokens];
    let adds_field =
        details.into_iter().any(|field| guesses.of(field).is_empty() && !flat_guesses.of(field).is_empty());
    let mut added_keys =
        flat_names.iter().filter(|name| !names.contains(name)).filter_map(|name| UsageKey::from_path(name));
    if !adds_field && !added_keys.any(|key| matches!(key, UsageKey::WriteForHour | UsageKey::Speed)) {
        return None;
    }
    context.take_notes(&mut pending);
    Some((flat, flat_names))
}

/// Checks the chosen columns, converts their dates and numbers, and reads the rows as traces. Returns no traces if a
/// check fails.
fn read_table(
    flat: &FlatRows<'_>,
    mut layout: Layout,
    import: &mut FileImport<'_>,
    context: &mut ImportContext,
) -> Vec<Trace> {
    let FlatRows { file: source_file, names, .. } = *flat;
    let file = source_file.path.as_str();
    let mapping = import.mapping;
    // If every row was refused, the columns only seem to be missing.
    let has_lost_all_rows = layout.table.rows() == 0 && context.problem_count() > import.earlier_problems;
    if has_lost_all_rows {
        return Vec::new();
    }
    if !prepare_columns(file, names, &mut layout, mapping, context) || !check_has_rows(file, &layout.table, context) {
        return Vec::new();
    }

    let status_column = layout.index(StepField::Status);
    if !statuses::classify(file, &mut layout.table, status_column, mapping, context) {
        return Vec::new();
    }

    let columns = layout.indices();
    drop_totals(file, &columns, &mut layout, context);
    let mut dates = dates::DateColumns { file, table: &mut layout.table, map: &mut layout.map, columns: &columns };
    let details: Vec<usize> = layout.usage_columns.counts().collect();
    if !dates.convert_texts(context) || !settle_numbers(file, &columns, &details, &layout.wanted, dates.table, context)
    {
        return Vec::new();
    }
    dates.convert_serials(context);
    scale_counts(&mut layout);
    if mapping.has_running_totals() {
        running_totals::subtract(file, &mut layout, mapping, context);
    }

    let outcome_columns = api_results::outcome_columns(names);
    let api_failures = ApiFailures::find(&layout.table, &layout.wanted, &outcome_columns);
    let mut source = mapped_table(flat, &layout, mapping, &api_failures);
    source.models_with_separate_cache = source.find_models_with_separate_cache();
    let (mut traces, times) = rows::read(&source, context);

    let successes = times.call_rows.iter().filter(|&&row| source.is_success(row));
    let statuses = successes.map(|&row| source.cell(row, StepField::Status));
    let status_column = source.column(StepField::Status);
    // A column such as `had_conflict` holds flags, and any other value is a success.
    if !statuses::names_conflict(status_column) {
        source.questions.borrow_mut().extend(statuses::question(status_column, statuses));
    }
    if layout.preset.is_none()
        && let Some(first) = traces.first_mut()
    {
        let columns = final_columns::describe(&source, &times, mapping, &layout.merged);
        unused::check(&source, &columns.unused, &times.call_rows);
        columns.store_in(first);
    }
    pools::store_reading(&source, mapping, &times.runs, times.has_only_ends, &mut traces, context);

    let questions = source.questions.take();
    if !questions.is_empty() {
        questions::report(file, &questions, context);
        return Vec::new();
    }

    let removed = source.removed.into_inner();
    let step_count: usize = traces.iter().map(|trace| trace.steps.len()).sum();
    debug_assert_eq!(step_count + removed.total(), layout.table.rows(), "a row was removed without a reason");
    import.removed.add_all(&layout.removed);
    import.removed.add_all(&removed);
    traces
}

fn mapped_table<'a>(
    flat: &FlatRows<'a>,
    layout: &'a Layout,
    mapping: &'a Mapping,
    api_failures: &'a ApiFailures,
) -> MappedTable<'a> {
    MappedTable {
        file: &flat.file.path,
        source_file: flat.file,
        names: flat.names,
        table: &layout.table,
        mapping,
        map: &layout.map,
        columns: layout.indices(),
        usage_columns: &layout.usage_columns,
        api_failures,
        preset: layout.preset,
        is_application: !layout.is_team && describes_calls(&layout.map),
        removed: RefCell::default(),
        questions: RefCell::default(),
        models_with_separate_cache: BTreeSet::new(),
    }
}

/// Unmaps the unusable columns of times, and checks that the remaining columns suffice. Returns false after a reported
/// error.
fn prepare_columns(
    file: &str,
    names: &[String],
    layout: &mut Layout,
    mapping: &Mapping,
    context: &mut ImportContext,
) -> bool {
    if !has_mapped_values(file, layout, mapping, context) {
        return false;
    }
    if !layout.is_team && subject::has_usage(&layout.map) {
        drop_unusable_times(file, &layout.table, &layout.indices(), &mut layout.map, context);
    }
    if !check_time_columns(file, names, &layout.map, context) {
        return false;
    }
    layout.is_team || subject::has_calls(file, names, &layout.map, context)
}

/// Returns true if the table has rows. Reports an empty table, unless an earlier problem has been reported.
fn check_has_rows(file: &str, table: &DataTable, context: &mut ImportContext) -> bool {
    let has_rows = table.rows() > 0;
    if !has_rows && context.problems.is_empty() {
        context.bad(file, 0, "", "the table has no rows", "one row per call");
    }
    has_rows
}

/// Returns true if a table has ends, durations, event names, models or usage. A table without any of these only lists
/// the arrivals of requests.
fn describes_calls(map: &Map) -> bool {
    let call_fields = [
        StepField::End,
        StepField::Duration,
        StepField::Kind,
        StepField::Model,
        StepField::InputTokens,
        StepField::Cost,
    ];
    call_fields.iter().any(|field| map.contains_key(field)) || subject::has_usage(map)
}

/// Reports the essential fields whose mapped column is empty in every row, and returns true if there are none.
fn has_mapped_values(file: &str, layout: &Layout, mapping: &Mapping, context: &mut ImportContext) -> bool {
    let mut has_all = true;
    for part in mapping.fields.iter().filter(|part| lacks_essential_values(layout, part)) {
        context.bad(file, 0, &part.written(), "no row has a value there", "the key of a number, a time or a name");
        has_all = false;
    }
    has_all
}

/// Returns true if a part maps a time, the model or tokens to an empty column. Other columns, such as that of errors,
/// may well be empty.
fn lacks_essential_values(layout: &Layout, part: &FieldPart) -> bool {
    let Some((field, _)) = map::field_of(part) else { return false };
    let is_essential = (field.is_time() && field != StepField::FirstChunk)
        || matches!(field, StepField::Model | StepField::InputTokens | StepField::OutputTokens);
    is_essential && layout.table.rows() > 0 && layout.is_explicit(field) && !layout.has_values(field)
}

/// Unmaps guessed time columns that are empty, and a guessed duration that cannot be used without a time stamp. An end
/// without a start or a duration is mapped to the start, as the only stamp of its call.
fn drop_unusable_times(
    file: &str,
    table: &DataTable,
    columns: &BTreeMap<StepField, usize>,
    map: &mut Map,
    context: &mut ImportContext,
) {
    let is_empty = |column_index: &usize| table.column(*column_index).iter().all(cells::is_blank);
    map.retain(|field, column| column.is_explicit || !field.is_time() || !columns.get(field).is_some_and(is_empty));

    if map.contains_key(&StepField::Start) {
        return;
    }
    match (map.get(&StepField::End).cloned(), map.get(&StepField::Duration).cloned()) {
        (Some(end), None) => {
            map.remove(&StepField::End);
            map.insert(StepField::Start, end);
        }
        (None, Some(duration)) if !duration.is_explicit && !subject::can_chain(map) => {
            map.remove(&StepField::Duration);
            let name = duration.name;
            let message = format!(
                "{file}: {name} is not used without the time of each call; if a column has it, use --columns start=NAME"
            );
            context.tell(Note::new("unused-column", message).with_key("--columns"));
            if !map.contains_key(&StepField::Parent) {
                let message = format!("{file}: if the calls ran one after another, use --columns duration={name}");
                context.tell(Note::new("lone-duration", message).with_key(name));
            }
        }
        _ => {}
    }
}

/// Returns true for a row of totals. It has a label such as "Total", and in the time column either no time or the sum
/// of the cells above. The label alone is not enough, because it can also be the name of a tool or an agent.
fn is_total_row(table: &DataTable, row: usize, column: usize) -> bool {
    if !table.is_total(row) {
        return false;
    }
    let has_time = table.cell(row, column).text().is_some_and(|text| text.contains(|c: char| c.is_ascii_digit()));
    !has_time || is_final_sum(table, row, column)
}

/// Returns true if a cell is in the last row, and holds the sum of at least two cells above it.
fn is_final_sum(table: &DataTable, row: usize, column: usize) -> bool {
    const RELATIVE_TOLERANCE: f64 = 1e-6;
    if row + 1 != table.rows() || row <= 1 {
        return false;
    }
    let sum: f64 = table.column(column).iter().take(row).filter_map(CellValue::number).sum();
    table.cell(row, column).number().is_some_and(|number| (number - sum).abs() < RELATIVE_TOLERANCE * number)
}

/// Removes the rows of totals.
fn drop_totals(file: &str, columns: &BTreeMap<StepField, usize>, layout: &mut Layout, context: &mut ImportContext) {
    let Some(&column) = columns.get(&StepField::Start).or(columns.get(&StepField::End)) else { return };
    let table = &layout.table;
    let rows: Vec<usize> = (0..table.rows()).filter(|&row| is_total_row(table, row, column)).collect();
    if !rows.is_empty() {
        let lines: Vec<u32> = rows.iter().map(|&row| table.positions[row]).collect();
        context.remark("total-rows", format!("{file}: {}", table::totals::left_out(&lines)));
        layout.remove_rows(file, rows.into_iter().map(|row| (row, Removal::NotACall)).collect());
    }
}

/// Returns the tokens in one unit of a column such as `input_tokens_k`.
fn tokens_per_unit(name: &str) -> Option<f64> {
    let words = words(name);
    let units = [("k thousand thousands", 1e3), ("m million millions", 1e6)];
    units.into_iter().find(|(list, _)| has_any(&words, list)).map(|(_, tokens)| tokens)
}

fn scale_counts(layout: &mut Layout) {
    let counts = layout.indices().into_iter().filter(|(field, _)| field.name().ends_with("_tokens"));
    for column in counts.map(|(_, column)| column).collect::<BTreeSet<_>>() {
        let Some(factor) = tokens_per_unit(&layout.wanted[column]) else { continue };
        layout.table.replace(column, |cell| match cell.number() {
            Some(number) => CellValue::from_number((number * factor).round()),
            None => cell.clone(),
        });
    }
}

/// Resolves the commas and points in the numbers of a table. Returns false if the user must state the decimal mark.
fn settle_numbers(
    file: &str,
    columns: &BTreeMap<StepField, usize>,
    usage_details: &[usize],
    names: &[String],
    table: &mut DataTable,
    context: &mut ImportContext,
) -> bool {
    let mut numeric: BTreeSet<usize> =
        columns.iter().filter(|(field, _)| field.is_number()).map(|(_, column)| *column).collect();
    numeric.extend(usage_details.iter().copied());
    let cells: Vec<&[CellValue]> = numeric.iter().map(|&column| table.column(column)).collect();
    let notations = Commas::infer_all(&cells, table.separator, context.decimal);

    // A count such as `1.000` may mean one or a thousand. To judge it, the counts in the first row are examined
    // together, as if they were one column.
    let counts = columns.iter().filter(|(field, _)| field.is_number() && !field.is_time());
    let first_counts: Vec<CellValue> = counts.map(|(_, column)| table.cell(0, *column).clone()).collect();
    let are_points_unclear = Commas::infer(&first_counts, table.separator, context.decimal) == Commas::UnclearPoints;

    let mut is_settled = true;
    for (column, inferred) in numeric.into_iter().zip(notations) {
        let holds_times = columns.iter().any(|(field, index)| *index == column && field.is_time());
        let name = names.get(column).map_or("", String::as_str);
        let is_final = holds_times || tokens_per_unit(name).is_some() || context.decimal.is_some();
        let notation =
            if is_final { inferred } else { notation_of_counts(inferred, table, column, are_points_unclear) };

        if !report_notation(file, name, notation, context) {
            is_settled = false;
        }
        table.replace(column, |cell| match cell {
            CellValue::Text(text) if let Ok(whole) = text.parse() => CellValue::Int(whole),
            _ => notation.plain(cell),
        });
    }
    is_settled
}

/// Revises the inferred notation of a column of counts, using the fact that counts are whole numbers.
fn notation_of_counts(inferred: Commas, table: &DataTable, column: usize, are_points_unclear: bool) -> Commas {
    let inferred = inferred.of_counts(table.column(column));
    if inferred.is_unclear() {
        return inferred.of_whole_numbers(table.column(column), table.separator);
    }
    let has_point = table.cell(0, column).text().is_some_and(|text| text.contains('.'));
    if has_point && are_points_unclear && inferred == Commas::Absent { Commas::UnclearPoints } else { inferred }
}

/// Tells the user how the numbers in the column `name` are read. Returns false after reporting an unclear notation.
fn report_notation(file: &str, name: &str, notation: Commas, context: &mut ImportContext) -> bool {
    let Some(message) = notation.in_words(name) else { return true };
    if notation.is_unclear() {
        context.bad(file, 0, name, message, SETTLED_BY);
        context.problems.advise("--decimal");
        return false;
    }
    context.remark("number-notation", format!("{file}: {message}"));
    true
}

/// Returns true if the mapped columns of times are enough to read the table.
fn has_enough_times(map: &Map) -> bool {
    let has = |field| map.contains_key(&field);
    if has(StepField::End) {
        has(StepField::Start) || has(StepField::Duration)
    } else if has(StepField::Start) {
        // Starts alone are enough for a log of events, for costs, or if the user has mapped a column.
        has(StepField::Duration)
            || has(StepField::Kind)
            || subject::can_price(map)
            || map.values().any(|column| column.is_explicit)
    } else if has(StepField::Duration) {
        subject::can_chain(map)
    } else {
        subject::has_usage(map)
    }
}

/// Returns true if the table has enough columns for the times of its calls, and reports which columns were matched by
/// name. Otherwise reports a problem that lists the table's columns.
fn check_time_columns(file: &str, names: &[String], map: &Map, context: &mut ImportContext) -> bool {
    if !has_enough_times(map) {
        let message = format!("no columns for start and end among {}", list_columns(names));
        context.bad(file, 0, "", message, NEEDED_COLUMNS);
        context.problems.advise("--columns");
        return false;
    }

    let matched = map.iter().filter(|(_, column)| !column.is_explicit);
    let matched: Vec<String> =
        matched.map(|(field, column)| format!("{} from {:?}", field.name(), column.name)).collect();
    if !matched.is_empty() {
        let message = format!("{file}: columns matched by name: {}; change them with --columns", matched.join(", "));
        context.tell(Note::new("columns-matched", message).with_key("--columns"));
    }
    true
}

/// Lists the first columns for a message.
fn list_columns(names: &[String]) -> String {
    const MAX_LISTED: usize = 40;
    const MAX_CHARS: usize = 60;

    let shortened = names.iter().take(MAX_LISTED).map(|name| name.chars().take(MAX_CHARS).collect::<String>());
    let mut text: Vec<String> = shortened.map(|name| format!("{name:?}")).collect();
    if names.len() > MAX_LISTED {
        text.push(format!("and {} more", names.len() - MAX_LISTED));
    }
    if text.is_empty() { "no columns".to_owned() } else { text.join(", ") }
}
