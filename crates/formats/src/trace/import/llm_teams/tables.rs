//! Reads the two Parquet tables of the `distributed-llm-teams` harness: `runs.parquet` has a row for each run, and
//! `events.parquet` a row for each event. The column `run_dir` joins them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::assemble::{Assembly, Event};
use super::task_files::TaskGraphs;
use crate::table::{self, CellValue, ImportContext, SourceFile};
use crate::trace::builder::Builder;
use crate::trace::model::{Outcome, Quality, Trace};

/// Required columns of the table of runs.
const RUN_COLUMNS: &[&str] = &[
    "run_dir",
    "model_dir",
    "exp_dir",
    "mode",
    "task_type",
    "p_label",
    "p_true",
    "n_teammates",
    "rep",
    "success",
    "wall_clock_seconds",
    "total_rounds",
    "concurrent_writes",
    "claims_blocked",
    "total_input_tokens",
    "total_output_tokens",
];
/// Largest valid team size.
const MAX_TEAM: f64 = 1000.0;
/// Required columns of the table of events.
const EVENT_COLUMNS: &[&str] = &["type", "ts", "run_dir", "round", "agent", "path", "returncode", "seconds"];

/// The events of one run within the table of events.
struct RunEvents<'a> {
    table: &'a HarnessTable,
    rows: Range<usize>,
    /// Path of the table's file, for error messages.
    path: &'a str,
}

/// Returns a trace for each row of the table of runs, and reports rows that the two tables do not agree on.
pub(super) fn read(
    runs: &SourceFile,
    events: &SourceFile,
    graphs: &TaskGraphs,
    context: &mut ImportContext,
) -> Vec<Trace> {
    // Read both tables before giving up, so that the problems of both are reported.
    let runs_table = read_table(runs, RUN_COLUMNS, context);
    let events_table = read_table(events, EVENT_COLUMNS, context);
    let (Some(runs_table), Some(events_table)) = (runs_table, events_table) else { return Vec::new() };

    let mut traces = Vec::new();
    let rows_by_run = rows_by_run(&events_table, events, context);
    let mut seen_runs: BTreeSet<&str> = BTreeSet::new();
    for row in 0..runs_table.rows {
        let Some(name) = runs_table.text("run_dir", row) else {
            context.bad(&runs.path, row + 1, "run_dir", "it is missing", "the name of the run");
            continue;
        };
        if !seen_runs.insert(name) {
            context.bad(&runs.path, row + 1, "run_dir", format!("{name:?} occurs twice"), "one row per run");
            continue;
        }
        let Some(event_rows) = rows_by_run.get(name) else {
            context.bad(&runs.path, row + 1, "run_dir", format!("{name:?} has no events"), "a run of events.parquet");
            continue;
        };

        let run_events = RunEvents { table: &events_table, rows: event_rows.clone(), path: &events.path };
        if let Some(trace) = assemble_run(&runs_table, row, name, graphs, run_events, context) {
            traces.push(trace);
        }
    }

    for (name, event_rows) in rows_by_run.iter().filter(|(name, _)| !seen_runs.contains(**name)) {
        let message = format!("{name:?} is in no row of runs.parquet");
        context.bad(&events.path, event_rows.start + 1, "run_dir", message, "the name of a run");
    }
    traces
}

/// Returns the range of rows that holds the events of each run, and reports runs whose rows are not contiguous.
fn rows_by_run<'t>(
    table: &'t HarnessTable,
    file: &SourceFile,
    context: &mut ImportContext,
) -> BTreeMap<&'t str, Range<usize>> {
    let mut rows_by_run: BTreeMap<&str, Range<usize>> = BTreeMap::new();
    let mut start = 0;
    while start < table.rows {
        let name = table.text("run_dir", start);
        let end = (start + 1..table.rows).find(|&row| table.text("run_dir", row) != name).unwrap_or(table.rows);

        if let Some(name) = name
            && rows_by_run.insert(name, start..end).is_some()
        {
            let message = format!("the rows of {name:?} are not contiguous");
            context.bad(&file.path, start + 1, "run_dir", message, "contiguous rows for each run");
        }
        start = end;
    }
    rows_by_run
}

/// Assembles the trace of the run that `run_row` of the table of runs describes.
fn assemble_run(
    runs: &HarnessTable,
    run_row: usize,
    name: &str,
    graphs: &TaskGraphs,
    events: RunEvents<'_>,
    context: &mut ImportContext,
) -> Option<Trace> {
    let text = |column: &str| runs.text(column, run_row).unwrap_or_default();
    // A graph is stored under the last folder and the stem of its file, such as `amdahl_svgutils/p05`.
    let graph = graphs.get(&format!("amdahl_{}/{}", text("task_type"), text("p_label"))).map(Vec::as_slice);
    let mut assembly = Assembly::new(name, graph);

    // An agent without a reply occurs in no event, so all agents are added here, named as the harness names them.
    let valid_team_size = runs.number_at("n_teammates", run_row).filter(|size| (0.0..=MAX_TEAM).contains(size));
    let team_size = valid_team_size.unwrap_or(0.0) as u32;
    for number in 1..=team_size {
        assembly.builder().agent(&format!("Dev{number}"));
    }

    let first_event_row = events.rows.start;
    for event_row in events.rows {
        let event = read_event(events.table, event_row);
        if let Err(message) = assembly.event(&event) {
            context.bad(events.path, event_row + 1, event.kind, message, "events as the harness writes them");
            return None;
        }
    }

    describe_run(assembly.builder(), runs, run_row);
    let trace = assembly.finish(runs.number_at("wall_clock_seconds", run_row));
    if trace.steps.is_empty() {
        let message = format!("{name:?} has no agent_reply");
        context.bad(events.path, first_event_row + 1, "type", message, "the events of a run of the harness");
        return None;
    }
    Some(trace)
}

/// Returns the event in a row of the table of events.
fn read_event(events: &HarnessTable, row: usize) -> Event<'_> {
    let integer_at = |column: &str| events.number_at(column, row).map(|value| value as i64);
    Event {
        kind: events.text("type", row).unwrap_or_default(),
        at: events.number_at("ts", row),
        round: integer_at("round").unwrap_or(0) as u32,
        agent: events.text("agent", row),
        path: events.text("path", row),
        returncode: integer_at("returncode"),
        seconds: events.number_at("seconds", row),
        ..Event::default()
    }
}

/// Adds labels, outcome and totals from a row of the table of runs.
fn describe_run(builder: &mut Builder, runs: &HarnessTable, row: usize) {
    let text = |column: &str| runs.text(column, row).unwrap_or_default();
    let mode = text("mode");
    for (label, value) in
        [("model", text("model_dir")), ("mode", mode), ("suite", text("task_type")), ("p", text("p_label"))]
    {
        builder.label(label, value);
    }
    for (label, column) in [("n", "n_teammates"), ("rep", "rep")] {
        builder.label(label, runs.number_at(column, row).unwrap_or(0.0) as i64);
    }
    builder.label("p_true", runs.number_at("p_true", row).unwrap_or(f64::NAN));

    let header = builder.header();
    header.architecture = Some(architecture(mode).to_owned());
    let success = match runs.text("success", row) {
        Some(word) => Some(word.eq_ignore_ascii_case("true")),
        None => runs.number_at("success", row).map(|value| value != 0.0),
    };
    let reason = success.map(|success| if success { "completed" } else { "out_of_time" }.to_owned());
    header.outcome = Some(Outcome { success, reason, ..Outcome::default() });

    let columns = [
        ("gen_ai.usage.input_tokens", "total_input_tokens"),
        ("gen_ai.usage.output_tokens", "total_output_tokens"),
        ("x.recorded_rounds", "total_rounds"),
        ("x.recorded_concurrent_writes", "concurrent_writes"),
        ("x.recorded_claims_blocked", "claims_blocked"),
    ];
    for (key, column) in columns {
        if let Some(value) = runs.number_at(column, row) {
            header.totals.insert(key.to_owned(), (value as u64).into());
        }
    }
    builder.quality("totals", Quality::Recorded);
}

/// Returns the architecture of brooks for a mode of the harness.
fn architecture(mode: &str) -> &str {
    match mode {
        "preassign_nolead" => "preassigned",
        "preassign" => "preassigned_lead",
        "lead_assign" => "lead_assigned",
        "decentralized" => "self_claim",
        other => other,
    }
}

/// The required columns of one of the two tables, with access by the name of a column.
struct HarnessTable {
    rows: usize,
    names: &'static [&'static str],
    cells: table::DataTable,
}

impl HarnessTable {
    fn cell(&self, column: &str, row: usize) -> &CellValue {
        static NOTHING: CellValue = CellValue::Nothing;
        let index = self.names.iter().position(|name| *name == column);
        index.map_or(&NOTHING, |index| self.cells.cell(row, index))
    }

    fn text(&self, column: &str, row: usize) -> Option<&str> {
        if let CellValue::Text(text) = self.cell(column, row) { Some(text) } else { None }
    }

    fn number_at(&self, column: &str, row: usize) -> Option<f64> {
        self.cell(column, row).number()
    }
}

/// Reads a table with these columns; reports missing ones.
fn read_table(file: &SourceFile, wanted: &'static [&'static str], context: &mut ImportContext) -> Option<HarnessTable> {
    let present = table::names(file, context)?;
    let missing: Vec<&str> =
        wanted.iter().copied().filter(|name| !present.iter().any(|present| present == name)).collect();
    if !missing.is_empty() {
        let message = format!("columns {} are missing; the table has {}", missing.join(", "), present.join(", "));
        context.bad(&file.path, 0, "", message, "a table of the harness");
        return None;
    }

    let problems_before = context.problems.list().len();
    let names: Vec<String> = wanted.iter().map(|&name| name.to_owned()).collect();
    let cells = table::read(file, &names, context);
    if context.problems.list().len() != problems_before {
        return None;
    }
    Some(HarnessTable { rows: cells.rows(), names: wanted, cells })
}
