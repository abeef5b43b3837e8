//! `brooks sweep --dry-run`: axes and number of runs.

use serde_json::json;

use crate::cli::terminal::console::{CommandResult, Console};
use crate::commands::Job;
use crate::experiment::Sweep;
use crate::problem::plural;
use crate::report::document::Document;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};

/// The screen shows only the first and the last values of an axis that has more than this many.
const MOST_SHOWN: usize = 40;
const SHOWN_AT_EACH_END: usize = 5;

pub(super) fn dry_run(console: &Console, job: &Job, sweep: &Sweep<'_>) -> CommandResult {
    let points = sweep.points();
    let replications = sweep.replications();
    let runs = sweep.runs()?;

    let mut table = axes_table();
    for axis in sweep.axes() {
        let mut values: Vec<String> = axis.values.iter().map(ToString::to_string).collect();
        if console.is_prose() && values.len() > MOST_SHOWN {
            let left_out = values.len() - 2 * SHOWN_AT_EACH_END;
            values.drain(SHOWN_AT_EACH_END..SHOWN_AT_EACH_END + left_out);
            values.insert(SHOWN_AT_EACH_END, format!("({} more)", number::count(left_out as u64)));
        }
        let name = if console.is_prose() { job.axis_name(&axis.label) } else { &axis.label };
        table.push(vec![Cell::text(name), Cell::text(values.join(", "))]);
    }

    if console.is_prose() {
        let points = plural(points, "point");
        let each = plural(replications, "run");
        let runs = plural(number::count(runs), "run");
        let more = if sweep.is_adaptive() { ", and more where the advice is close" } else { "" };
        let line = if sweep.may_stop_early() {
            format!(
                "{points}, up to {each} each: at most {runs} including the baselines. A large job stops as soon as its \
                 time and cost are known."
            )
        } else {
            format!("{points}, {each} each: {runs} including the baselines{more}")
        };
        console.show(Document::default().line(line));
    }
    console.print_table("axes", &table, json!({ "points": points, "replications": replications, "runs": runs }));
    Ok(())
}

/// Answers the dry run of a pilot whose sweep simulates nothing.
pub(super) fn without_runs(console: &Console) {
    if console.is_prose() {
        console.show(Document::default().line("0 runs: a pilot's accuracies are computed, not simulated"));
    } else {
        console.print_table("axes", &axes_table(), json!({ "points": 0, "replications": 0, "runs": 0 }));
    }
}

fn axes_table() -> Table {
    Table::new(vec![Column::text("axis", "axis"), Column::text("values", "values")])
}
