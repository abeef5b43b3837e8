//! The full table of a curve, and the cells and remarks that other reports share with that table.
//!
//! A curve is a set of points that differ only in the team size. A row is *reliable* if nearly all its runs complete.

use crate::experiment::advice::{Focus, is_reliable};
use crate::experiment::sweep::law_fits::predicted_speedup;
use crate::experiment::{Curve, PointResult, Spend};
use crate::record::MAKESPAN_KEY;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::wording::incidents;
use crate::report::wording::time_uses::{WORTH_NAMING, limits, name_quota_waits};
use crate::scaling::Summary;

/// The columns that count incidents are inserted before this many last columns of the table.
const COLUMNS_AFTER_INCIDENTS: usize = 6;

/// Returns the title of a column of speedups, which names any baseline other than one agent alone.
pub(in crate::report) fn speedup_title(baseline: &str) -> &'static str {
    match baseline.split(':').next() {
        Some("solo") => "speedup",
        Some("self") => "speedup vs own n=1",
        _ => "speedup vs baseline",
    }
}

/// Returns a clause on what the unfinished `runs` spent: "; the other 3 spent ... tokens and ...". The clause is empty
/// if they spent no tokens.
pub(in crate::report) fn unfinished(runs: u64, spent: Spend) -> String {
    let cost = if spent.cost > 0.0 { format!(" and {}", number::money(spent.cost)) } else { String::new() };
    let others = if runs == 1 { "the other one".to_owned() } else { format!("the other {}", number::count(runs)) };
    if spent.tokens > 0.0 {
        format!("; {others} spent {} tokens{cost}", number::tokens(spent.tokens))
    } else {
        String::new()
    }
}

/// Returns the reliable row with the least mean makespan. The smaller team wins a tie.
fn fastest<'a>(curve: &Curve<'a>) -> Option<&'a PointResult> {
    lowest_row(curve, |row| Some(row.makespan()?.mean))
}

/// Returns the reliable row that costs least, unfinished runs included. The smaller team wins a tie.
fn cheapest<'a>(curve: &Curve<'a>) -> Option<&'a PointResult> {
    lowest_row(curve, PointResult::cost_per_completed)
}

/// Returns the reliable row with the lowest `figure`. The earlier row wins a tie.
fn lowest_row<'a>(curve: &Curve<'a>, figure: impl Fn(&PointResult) -> Option<f64>) -> Option<&'a PointResult> {
    let mut lowest: Option<(&PointResult, f64)> = None;
    for &row in curve.rows.iter().filter(|row| is_reliable(row)) {
        let Some(value) = figure(row) else { continue };
        if lowest.is_none_or(|(_, lowest_value)| value < lowest_value) {
            lowest = Some((row, value));
        }
    }
    lowest.map(|(row, _)| row)
}

/// Builds a table with one row per team size, without quantiles and without columns that hold no information. `scaled`
/// is true if the work grows with the team.
pub(crate) fn table(curve: &Curve<'_>, scaled: bool) -> Table {
    narrow_table(curve, scaled, &Focus::default())
}

/// Like [`table`]. A team that `focus` knows to be overloaded gets no times and no speedup.
pub(in crate::report) fn narrow_table(curve: &Curve<'_>, scaled: bool, focus: &Focus) -> Table {
    let mut table = wide_table(curve, scaled, focus);
    // Drop the quantiles, whose keys look like `cost.p50`.
    table.retain(|column, _| !column.key.contains(".p"));
    table
}

/// Builds the table with the quantiles of time and cost.
pub(in crate::report) fn wide_table(curve: &Curve<'_>, scaled: bool, focus: &Focus) -> Table {
    let kinds = incidents::frequent(curve.rows.iter().copied());
    let mut columns = vec![
        Column::number("agents", "n"),
        Column::number("makespan_s", "mean time [95 %]"),
        Column::number("speedup", "speedup"),
        Column::number("amdahl_bound", "Amdahl"),
        Column::number("gustafson", "Gustafson"),
        Column::number("work_span_bound", "critical path"),
        Column::number("llm_calls", "calls"),
        Column::number("tokens", "tokens"),
        Column::number("cost", "cost"),
        Column::number("cost_per_completed", "cost a success"),
        Column::number("quality", "quality"),
        Column::number("lost_claims", "lost claims"),
        Column::number("conflicts", "conflicts"),
        Column::number("conflicts_noticed", "noticed"),
        Column::number("concurrent_writes", "concurrent writes"),
        Column::number("escalated_tasks", "escalated"),
        Column::number("quota_wait_s", "quota wait"),
        Column::number("completed", "completed"),
        Column::text("limit", "most time besides work"),
        Column::number("makespan_s.p50", "time p50"),
        Column::number("makespan_s.p90", "p90"),
        Column::number("cost.p50", "cost p50"),
        Column::number("cost.p90", "cost p90"),
    ];
    let incidents_position = columns.len() - COLUMNS_AFTER_INCIDENTS;
    columns.splice(incidents_position..incidents_position, incidents::columns(&kinds));

    let mut table = Table::new(columns);
    let fastest_size = fastest(curve).map(|row| row.agents);
    let cheapest_size = cheapest(curve).map(|row| row.agents);
    for row in &curve.rows {
        let mut row_cells = cells(row, focus, fastest_size == Some(row.agents), cheapest_size == Some(row.agents));
        row_cells.splice(incidents_position..incidents_position, incidents::cells(&kinds, row));
        table.push(row_cells);
    }
    drop_uninformative_columns(&mut table, curve, scaled);
    table
}

/// Drops the columns that do not apply to the curve, or that have their trivial value in every row.
fn drop_uninformative_columns(table: &mut Table, curve: &Curve<'_>, scaled: bool) {
    // Points with a precision target may have different numbers of runs.
    let first_row_runs = curve.rows.first().map_or(0, |row| row.runs);
    let all_complete = curve.rows.iter().all(|row| row.completed == row.runs && row.runs == first_row_runs);
    // The bounds are comparable with the speedup only if its baseline is one agent.
    let is_baseline_one_agent = curve.rows.iter().all(|row| row.over_one_agent);
    table.retain(|column, cells| match column.key.as_str() {
        "cost" | "cost.p50" | "cost.p90" | "lost_claims" | "conflicts" | "concurrent_writes" | "escalated_tasks"
        | "quota_wait_s" => cells.iter().any(|cell| !matches!(cell.raw.as_str(), "0" | "")),
        // The column adds nothing if every conflict is noticed.
        "conflicts_noticed" => curve.rows.iter().any(|row| means_differ(row, "conflicts", "conflicts_noticed")),
        "quality" => cells.iter().any(|cell| !matches!(cell.raw.as_str(), "1" | "")),
        "completed" => !all_complete,
        "cost_per_completed" => curve.rows.iter().any(|row| row.unfinished.cost > 0.0),
        "gustafson" => scaled,
        "amdahl_bound" => !scaled && is_baseline_one_agent,
        "work_span_bound" => is_baseline_one_agent,
        _ => true,
    });
}

/// True if the means of two metrics differ.
fn means_differ(row: &PointResult, first: &str, second: &str) -> bool {
    let mean = |name| row.metric(name).map(|summary| summary.mean);
    mean(first) != mean(second)
}

fn good_if(is_best: bool) -> Tint {
    if is_best { Tint::Good } else { Tint::Plain }
}

/// Returns the cells of one row of the `wide_table`, without the incidents.
fn cells(row: &PointResult, focus: &Focus, is_fastest: bool, is_cheapest: bool) -> Vec<Cell> {
    let mean_cell = |name: &str, show: fn(f64) -> String| mean(row, name, show);
    let completed = Cell::text(format!("{}/{}", row.completed, row.runs));
    let [amdahl, gustafson] = [false, true].map(|is_scaled| Cell::speedup(Some(predicted_speedup(row, is_scaled))));
    let [time, speedup, time_p50, time_p90] = if focus.overload(row).is_some() {
        [Cell { shown: "overloaded".to_owned(), ..Cell::none() }, Cell::none(), Cell::none(), Cell::none()]
    } else {
        [
            makespan(row).tinted(good_if(is_fastest)),
            Cell::interval(row.speedup, number::interval_speedup),
            quantile(row, MAKESPAN_KEY, |summary| summary.p50, number::seconds),
            quantile(row, MAKESPAN_KEY, |summary| summary.p90, number::seconds),
        ]
    };

    vec![
        Cell::count(u64::from(row.agents)),
        time,
        speedup,
        amdahl,
        gustafson,
        Cell::speedup(Some(row.laws.work_span)),
        calls(row),
        tokens(row),
        mean_cell("cost", number::money).tinted(good_if(is_cheapest)),
        Cell::shown(row.cost_per_completed(), number::money),
        mean_cell("quality", number::quality),
        mean_cell("lost_claims", number::mean_count),
        mean_cell("conflicts", number::mean_count),
        mean_cell("conflicts_noticed", number::mean_count),
        mean_cell("concurrent_writes", number::mean_count),
        mean_cell("escalated_tasks", number::mean_count),
        mean_cell("quota_wait_s", number::seconds),
        completed.tinted(if row.completed < row.runs { Tint::Bad } else { Tint::Plain }),
        Cell::optional(limit_in_short(row), Cell::text),
        time_p50,
        time_p90,
        quantile(row, "cost", |summary| summary.p50, number::money),
        quantile(row, "cost", |summary| summary.p90, number::money),
    ]
}

/// Returns the cell of a quantile of a metric.
fn quantile(row: &PointResult, metric: &str, read_quantile: fn(&Summary) -> f64, show: fn(f64) -> String) -> Cell {
    Cell::shown(row.metric(metric).map(read_quantile), show)
}

/// Returns the cell of a metric's mean.
pub(in crate::report) fn mean(row: &PointResult, metric: &str, show: fn(f64) -> String) -> Cell {
    Cell::shown(row.metric(metric).map(|summary| summary.mean), show)
}

/// Returns the cell of the mean number of calls.
pub(in crate::report) fn calls(row: &PointResult) -> Cell {
    mean(row, "llm_calls", number::mean_count)
}

/// Returns the cell of the mean makespan with its interval.
pub(in crate::report) fn makespan(row: &PointResult) -> Cell {
    Cell::interval(row.makespan().map(Summary::interval), number::interval_seconds)
}

/// Returns the cell of the mean number of input and output tokens.
pub(in crate::report) fn tokens(row: &PointResult) -> Cell {
    let tokens = row.input_tokens().zip(row.output_tokens());
    Cell::shown(tokens.map(|(input, output)| input.mean + output.mean), number::tokens)
}

/// Names the largest use of time other than work in one word, followed by its share, if that is worth naming.
pub(in crate::report) fn limit_in_short(row: &PointResult) -> Option<String> {
    let mut limits = if row.completed > 0 { limits(&row.shares) } else { Vec::new() };
    let waits_for_quota = row.metric("quota_wait_s").is_some_and(|summary| summary.mean > 0.0);
    name_quota_waits(&mut limits, waits_for_quota);

    let largest = limits.first().filter(|largest| largest.share >= WORTH_NAMING)?;
    Some(format!("{} {}", largest.short, number::percent(largest.share)))
}
