//! `brooks calibrate --summary`: a profile from a table of summary figures.

use serde_json::json;

use crate::cli::args::CalibrateArgs;
use crate::cli::input::table_file;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::problem::plural;
use crate::report::document::TableReport;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::table::summary_figures::{ASSUMED_SPREAD, SummaryFigures};

pub(in crate::cli) fn calibrate(console: &Console, args: &CalibrateArgs) -> CommandResult {
    let [path] = &args.traces.traces[..] else {
        return Err(Failure::Usage("--summary: expected one table".to_owned()));
    };
    let figures = SummaryFigures::read(&table_file::read(path)?)?;
    if figures.totals > 0 {
        console.note(&format!("{} of totals left out", plural(figures.totals, "row")));
    }

    let file = args.output.display().to_string();
    let name = args.output.file_stem().map_or("summary".into(), |name| name.to_string_lossy());
    let source = args.source.clone().unwrap_or_else(|| format!("summary figures in {}", path.display()));
    console.write(&args.output, figures.to_yaml(&name, &source).as_bytes())?;
    console.emit_with_footer(&report(&figures, &name, &file), None, None)
}

fn report(figures: &SummaryFigures, name: &str, file: &str) -> TableReport {
    let attempt_time = number::seconds(figures.seconds_per_attempt());
    let rate = figures.error_rate();
    let failure_clause = match rate {
        Some(rate) => format!("{} of them fail", number::percent(rate.estimate())),
        None => "no failures are counted".to_owned(),
    };

    let mut table = Table::new(vec![
        Column::text("figure", "figure"),
        Column::text("value", "value"),
        Column::text("source", "source"),
    ]);
    let mut row = |name: &str, value: String, source: &str| table.push([name, &value, source].map(Cell::text).into());
    row("completed tasks", number::count(figures.tasks), "recorded");
    row("failed attempts", figures.failures.map_or("unknown".to_owned(), number::count), "recorded");
    row("time of all agents", number::seconds(figures.agent_seconds), "recorded");
    row("latency of an attempt", attempt_time.clone(), "inferred");
    let interval = rate.map_or("0 %".to_owned(), |rate| number::interval_percent(rate.estimate(), rate.low, rate.high));
    row("error rate", interval, if rate.is_some() { "inferred" } else { "assumed" });
    row("spread of latencies (cv)", ASSUMED_SPREAD.to_string(), "assumed");

    TableReport {
        verdict: vec![format!("an attempt takes {attempt_time}, and {failure_clause}: the profile is in {file}")],
        method: vec![
            // The table does not separate waiting from working, so the real calls may be shorter than the profile's.
            format!(
                "{}; time in which agents waited counts as work, so that calls may be shorter",
                plural(figures.rows, "row")
            ),
            format!("next: brooks optimal hello --set team.profile={file}"),
        ],
        json: json!({
            "tasks": figures.tasks,
            "failures": figures.failures,
            "agent_seconds": figures.agent_seconds,
            "seconds_per_attempt": figures.seconds_per_attempt(),
            "error_rate": rate.map(|rate| rate.estimate()),
            "profile": file,
        }),
        full: table.clone(),
        table: Some(table),
        subject: name.to_owned(),
        ..TableReport::default()
    }
}
