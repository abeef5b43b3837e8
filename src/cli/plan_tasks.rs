//! `brooks plan --tasks`: the tasks as they were read. As CSV, the list is a plan again.

use clap::Args;

use crate::cli::args::{Format, PlanArgs};
use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::input;
use crate::plan::{Plan, PlanFormat, PlanTask, Reading};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};

/// The width of the list in a terminal.
const WIDTH: usize = 120;

#[derive(Debug, Args)]
pub(super) struct TaskListOptions {
    /// List the tasks of a plan as they were read; with --format csv, the list is a plan that you can correct
    #[arg(long, conflicts_with_all = ["lint", "html", "agents"])]
    pub(super) tasks: bool,
}

pub(super) fn list(console: &Console, args: &PlanArgs) -> CommandResult {
    let file = input::scenario(console, &args.scenario, &[])?;
    let plan = file.plan().ok_or_else(|| Failure::Usage("--tasks applies only to plans".to_owned()))?;
    let mut table = table(plan);
    match console.format {
        Format::Csv => console.print(&table.to_csv()),
        Format::Json => {
            let mut document = crate::report::document(None, &repeat(file.scenario()?.seed));
            document["summary"] = plan.summary().into();
            document["read_as_tasks"] = plan.selection().into();
            document["tasks"] = table.to_json();
            for (row, task) in document["tasks"].as_array_mut().into_iter().flatten().zip(plan.tasks()) {
                row["depends_on"] = awaited(plan, task).into();
                row["files"] = task.files.clone().into();
            }
            document["warnings"] = plan.warnings().iter().map(ToString::to_string).collect();
            console.print_json(&document);
        }
        Format::Table | Format::Markdown => {
            let has_time = plan.tasks().iter().any(|task| task.seconds.is_some());
            let has_calls = plan.tasks().iter().any(|task| task.calls.is_some());
            table.retain(|column, _| match column.key.as_str() {
                "time" => has_time,
                "calls" => has_calls,
                key => key != "sized_as",
            });
            let is_text = matches!(console.format, Format::Table);
            console.print(&if is_text { table.wrapped(WIDTH).to_text(console.color) } else { table.to_markdown() });
        }
    }
    Ok(())
}

fn awaited<'p>(plan: &'p Plan, task: &PlanTask) -> Vec<&'p str> {
    task.depends_on.iter().map(|&earlier| plan.tasks()[earlier].id.as_str()).collect()
}

fn table(plan: &Plan) -> Table {
    let mut table = Table::new(vec![
        Column::text("id", "id"),
        Column::number("line", "line"),
        Column::text("status", "status"),
        Column::text("title", "title"),
        Column::text("depends_on", "depends on"),
        Column::text("files", "files"),
        Column::text("time", "time"),
        Column::number("calls", "calls"),
        Column::text("sized_as", "sized as"),
    ]);
    let format = if plan.reading() == Reading::Subtasks { PlanFormat::Checklist } else { plan.format().sized_like() };
    for task in plan.tasks() {
        table.push(vec![
            Cell::text(&task.id),
            Cell::number(f64::from(task.line), task.line.to_string()),
            Cell::text(if task.is_finished { "done" } else { "open" }),
            Cell::text(&task.title),
            Cell::text(awaited(plan, task).join(", ")),
            Cell::text(task.files.join(", ")),
            Cell::optional(task.seconds, |seconds| Cell::text(duration(seconds))),
            Cell::shown(task.calls, number::significant),
            Cell::text(format.name()),
        ]);
    }
    table
}

/// Writes a time without rounding it.
fn duration(seconds: f64) -> String {
    if seconds % 60.0 > 0.0 { format!("{seconds} s") } else { format!("{} min", seconds / 60.0) }
}
