//! The schedule of a forecast as instructions for a lead agent.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::prediction::forecast::Forecast;
use crate::report::forecast::words::{headline, rough_time};
use crate::report::render::table::{Cell, Column, Table, markdown};
use crate::workload::contention::contested;

/// Returns the schedule as Markdown: the tasks in order of start, and those that must not run together.
pub(crate) fn to_schedule(forecast: &Forecast) -> String {
    let (facts, graph) = (&forecast.handover.run.facts, &forecast.schedule().graph);
    let titles: BTreeMap<_, _> = graph.tasks().iter().map(|task| &task.id).zip(&forecast.schedule().titles).collect();
    let columns = ["task", "title", "agent", "start", "takes", "after", "files"];
    let mut table = Table::new(columns.map(|name| Column::text(name, name)).to_vec());
    let mut writers: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for task in &forecast.handover.tasks {
        let known = &facts.tasks[task.id.index()];
        let after: Vec<&str> = known.depends_on.iter().map(|&earlier| facts.task(earlier)).collect();
        // A task that names no file writes an artifact with its own name.
        let files: Vec<&str> =
            known.writes.iter().map(|&file| facts.artifact(file)).filter(|file| *file != task.task).collect();
        for &file in &files {
            writers.entry(file).or_default().push(&task.task);
        }
        table.push(vec![
            Cell::text(&task.task),
            Cell::text(titles.get(&task.task).map_or("", |title| title.as_str())),
            Cell::text(task.agent.to_string()),
            Cell::text(rough_time(task.start_s)),
            Cell::text(rough_time(task.end_s - task.start_s)),
            Cell::text(after.join(", ")),
            Cell::text(files.join(", ")),
        ]);
    }
    table.retain(|_, cells| cells.iter().any(|cell| !cell.shown.is_empty()));

    let mut text = format!(
        "# Schedule: {}\n\n{}\n\nStart the tasks in this order. A task is ready once the tasks under \"after\" are \
         merged. The agents and times are those of a typical job; when an agent is free, give it the first ready \
         task.\n\n{}",
        markdown(forecast.scenario().name()),
        markdown(&headline(forecast)[0]),
        table.to_markdown()
    );
    let shared = contested(graph);
    if !shared.is_empty() && forecast.advice().workers > 1 {
        text.push_str(
            "\n## Shared files\n\nThese tasks write the same file, and must not run together in one working tree. \
             Where they overlap above, give each its own worktree, merge them one at a time and expect conflicts.\n\n",
        );
        for file in shared.iter().map(|file| graph.artifacts()[file.artifact.index()].as_str()) {
            let tasks = writers.get(file).map(|tasks| tasks.join(", ")).unwrap_or_default();
            let _ = writeln!(text, "- {}", markdown(&format!("{file}: {tasks}")));
        }
    }
    text
}
