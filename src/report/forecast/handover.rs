//! The schedule of a forecast as instructions for a lead agent.
//!
//! The schedule is a Markdown table of one typical simulated run of the advised team. Each task has a row. A stall is a
//! long wait for the provider's quota or rate limit. Stalls follow the table, so that it can be read again as a plan.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::plan::{Plan, PlanTask, Reading};
use crate::prediction::forecast::{Forecast, ScheduledTask};
use crate::problem::one_line;
use crate::record::Entry;
use crate::report::forecast::words::{advice, rough_time};
use crate::report::plans::size_cells;
use crate::report::render::table::markdown;
use crate::workload::contention::contested;

const COLUMNS: [&str; 11] =
    ["task", "line", "title", "agent", "start", "takes", "after", "files", "time", "calls", "sized as"];
/// The shortest wait for the provider that the schedule names, in seconds.
const MIN_STALL: f64 = 300.0;

/// A long wait for the provider.
#[derive(Clone, Copy)]
struct Stall {
    start_s: f64,
    end_s: f64,
}

/// A row of the schedule.
struct Row {
    start_s: f64,
    /// The Markdown of each of the `COLUMNS`.
    cells: [String; COLUMNS.len()],
}

/// Maps each file to the ids of the tasks that write it.
type Writers<'a> = BTreeMap<&'a str, Vec<&'a str>>;

/// Returns the schedule as Markdown: the tasks in order of start, and the tasks that must not run together.
pub(crate) fn to_schedule(forecast: &Forecast) -> String {
    let plan = forecast.scenario().plan();
    let plan_tasks: BTreeMap<&str, &PlanTask> =
        plan.into_iter().flat_map(Plan::tasks).map(|task| (task.id.as_str(), task)).collect();
    let stalls = stalls(forecast);

    let mut rows: Vec<Row> = Vec::new();
    let mut writers = Writers::new();
    for task in &forecast.handover.tasks {
        let plan_task = plan_tasks.get(task.task.as_str()).copied();
        let files = written_files(forecast, task, plan_task);
        for &file in &files {
            writers.entry(file).or_default().push(&task.task);
        }
        rows.push(task_row(forecast, task, plan_task, &files, &stalls));
    }
    rows.sort_by(|one, other| one.start_s.total_cmp(&other.start_s));

    let mut text = format!(
        "# Schedule: {}\n\n{}\n\n{}Start the tasks in this order. A task is ready once the tasks under \"after\" are \
         merged. The agents and times are those of a typical job; when an agent is free, give it the first ready \
         task.\n\n{}",
        markdown(forecast.scenario().name()),
        markdown(&advice(forecast)[0]),
        plan.map_or_default(describe_origin),
        table(&rows)
    );
    text.push_str(&describe_stalls(forecast, &stalls));
    text.push_str(&shared_files_section(forecast, &writers));
    text
}

/// Returns a paragraph on the stalls; empty if there are none.
fn describe_stalls(forecast: &Forecast, stalls: &[Stall]) -> String {
    if stalls.is_empty() {
        return String::new();
    }
    let limit = if forecast.stalls.is_some() { "the quota resets" } else { "the rate limit allows more" };
    let pauses = stalls
        .iter()
        .map(|stall| format!("at {} for {}", rough_time(stall.start_s), rough_time(stall.end_s - stall.start_s)));
    format!("\nExpect a pause until {limit}: {}.\n", comma_list(pauses))
}

/// Returns the row of a task. `plan_task` is the task's description in the plan, if the forecast is of a plan.
fn task_row(
    forecast: &Forecast,
    task: &ScheduledTask,
    plan_task: Option<&PlanTask>,
    files: &[&str],
    stalls: &[Stall],
) -> Row {
    let facts = &forecast.handover.run.facts;
    let dependencies = &facts.tasks[task.id.index()].depends_on;
    let planned = forecast.scenario().plan().zip(plan_task);
    let location = planned.map_or_default(|(plan, task)| source_location(plan, task));
    let [time, calls, sized_as] = planned.map_or_default(|(plan, task)| size_cells(plan, task).map(|cell| cell.raw));
    let is_unsized = time.is_empty() && calls.is_empty();

    let cells = [
        escape_text(&task.task),
        location,
        escape_text(plan_task.map_or("", |plan_task| &plan_task.title)),
        task.agent.to_string(),
        rough_time(task.start_s),
        rough_time(working_time(task, stalls)),
        comma_list(dependencies.iter().map(|&earlier| escape_text(facts.task(earlier)))),
        comma_list(files.iter().copied().map(code_span)),
        time,
        calls,
        if is_unsized { sized_as } else { String::new() },
    ];
    Row { start_s: task.start_s, cells }
}

/// Returns the files of a task as the plan names them or, without a plan, as the simulated task writes them.
fn written_files<'a>(forecast: &'a Forecast, task: &ScheduledTask, plan_task: Option<&'a PlanTask>) -> Vec<&'a str> {
    if let Some(plan_task) = plan_task {
        return plan_task.files.iter().map(String::as_str).collect();
    }

    let facts = &forecast.handover.run.facts;
    let artifacts = facts.tasks[task.id.index()].writes.iter().map(|&file| facts.artifact(file));
    // A task that names no file writes an artifact with the task's own name, which is not a real file.
    artifacts.filter(|file| *file != task.task).collect()
}

/// Returns the section on files that parallel tasks share. It is empty if there are none, or only one worker.
fn shared_files_section(forecast: &Forecast, writers: &Writers<'_>) -> String {
    let graph = &forecast.schedule().graph;
    let shared_files = contested(graph);
    if shared_files.is_empty() || forecast.advice().workers <= 1 {
        return String::new();
    }

    let mut text = String::from(
        "\n## Shared files\n\nThese tasks write the same file, and must not run together in one working tree. \
         Where they overlap above, give each its own worktree, merge them one at a time and expect conflicts.\n\n",
    );
    for file in shared_files.iter().map(|file| graph.artifacts()[file.artifact.index()].as_str()) {
        let tasks = comma_list(writers.get(file).into_iter().flatten().map(|task| escape_text(task)));
        let _ = writeln!(text, "- {}: {tasks}", code_span(file));
    }
    text
}

/// Returns a paragraph on where the tasks are described, and whether their order is a guess.
fn describe_origin(plan: &Plan) -> String {
    let guess = if plan.reading() == Reading::Lanes {
        " Tasks overlap because they name different files; check that they need nothing from each other."
    } else {
        ""
    };
    format!(
        "The plan is {}; \"line\" is where it describes each task, and the last columns repeat its size.{guess}\n\n",
        code_span(plan.path())
    )
}

/// Returns the line of a task, with its file if the plan is a folder.
fn source_location(plan: &Plan, task: &PlanTask) -> String {
    let has_line = task.line != 0;
    if task.source == plan.path() {
        return if has_line { task.line.to_string() } else { String::new() };
    }
    if has_line { code_span(&format!("{}:{}", task.source, task.line)) } else { code_span(&task.source) }
}

/// Returns the long waits for the provider in order of start. Overlapping waits of several agents are merged.
fn stalls(forecast: &Forecast) -> Vec<Stall> {
    let mut waits = Vec::new();
    for entry in &forecast.handover.run.log.entries {
        if let Entry::Wait(wait) = entry
            && wait.cause.is_backoff()
        {
            waits.push(Stall { start_s: wait.start.as_secs(), end_s: wait.end.as_secs() });
        }
    }
    waits.retain(|wait| wait.end_s - wait.start_s >= MIN_STALL);
    waits.sort_by(|one, other| one.start_s.total_cmp(&other.start_s));

    let mut merged: Vec<Stall> = Vec::new();
    for wait in waits {
        match merged.last_mut() {
            Some(previous) if wait.start_s <= previous.end_s => previous.end_s = previous.end_s.max(wait.end_s),
            _ => merged.push(wait),
        }
    }
    merged
}

/// Returns the duration of a task in seconds, without the stalls that end while it runs.
fn working_time(task: &ScheduledTask, stalls: &[Stall]) -> f64 {
    let spanned = stalls.iter().filter(|stall| task.start_s < stall.end_s && stall.end_s < task.end_s);
    let stalled_s: f64 = spanned.map(|stall| stall.end_s - stall.start_s.max(task.start_s)).sum();
    task.end_s - task.start_s - stalled_s
}

/// Formats a table without its empty columns.
fn table(rows: &[Row]) -> String {
    let used_columns: Vec<usize> =
        (0..COLUMNS.len()).filter(|&column| rows.iter().any(|row| !row.cells[column].is_empty())).collect();
    let mut text = table_line(used_columns.iter().map(|&column| COLUMNS[column]));
    text += &table_line(used_columns.iter().map(|_| "---"));
    for row in rows {
        text += &table_line(used_columns.iter().map(|&column| row.cells[column].as_str()));
    }
    text
}

fn table_line<'a>(cells: impl Iterator<Item = &'a str>) -> String {
    format!("| {} |\n", cells.collect::<Vec<_>>().join(" | "))
}

fn comma_list(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(", ")
}

/// Writes a code span, so that an agent that reads the source finds `__init__.py` without backslashes.
fn code_span(text: &str) -> String {
    let text = one_line(text).replace('|', "\\|");
    // The fence must be longer than any run of backticks in the text.
    let longest_backtick_run = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest_backtick_run + 1);
    let space = if longest_backtick_run > 0 { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}

/// Escapes text, except that a name or path which would need escapes becomes a code span.
fn escape_text(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let runs = words.chunk_by(|a, b| is_name(a) == is_name(b));
    let runs = runs.map(|run| if is_name(run[0]) { code_span(&run.join(" ")) } else { markdown(&run.join(" ")) });
    runs.collect::<Vec<_>>().join(" ")
}

/// Returns true if a word looks like an identifier or a path, and would need escapes.
fn is_name(word: &str) -> bool {
    word.contains(['_', '/']) && markdown(word) != word
}
