//! The tables of a check, which the terminal, the summary and CSV share.
//!
//! A check compares fresh runs with a recorded baseline. A *point* is one combination of settings, and a *figure* is
//! one metric measured at a point, such as the cost.

use std::cmp::Reverse;

use crate::experiment::baseline::{CheckVerdict, ClaimStatus, MetricOutcome, PointOutcome};
use crate::problem::one_line;
use crate::report::checks::assertion_sentence;
use crate::report::checks::check_curves::compare_points;
use crate::report::checks::merged_rows::{FigureRow, Priority, merge_alike};
use crate::report::checks::metrics::{metric_name, shown};
use crate::report::checks::result::CheckResult;
use crate::report::checks::scenario::{claim_found_with, gravest_point, short_difference, tolerance};
use crate::report::checks::{findings, run_tables, series_tables, timing_tables};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};

/// The maximum number of rows in a printed table.
pub(super) const MOST_ROWS: usize = 40;

/// Builds a table with a row for each figure of each point. The short table keeps only the figures that are
/// [notable](is_notable). The full table has every figure, and lists the findings of a recording after its points.
pub(crate) fn points(entries: &[CheckResult], is_full_table: bool) -> Table {
    if is_full_table { all_figures(entries) } else { differences(entries, usize::MAX) }
}

fn empty_point_table() -> Table {
    Table::new(vec![
        Column::text("scenario", "scenario"),
        Column::text("point", "point"),
        Column::text("figure", "figure"),
        Column::number("recorded", "recorded"),
        Column::number("now", "now"),
        Column::number("difference", "difference [90 %]"),
        Column::number("ci90_low", "low"),
        Column::number("ci90_high", "high"),
        Column::number("tolerance", "tolerance"),
        Column::number("runs", "runs"),
        Column::text("method", "method"),
        Column::text("verdict", "verdict"),
    ])
}

/// Builds the table for programs, which keeps the totals of a run.
fn all_figures(entries: &[CheckResult]) -> Table {
    let mut rows = Vec::new();
    for entry in entries {
        for point in entry.points() {
            rows.extend(point.metrics.iter().map(|metric| row(entry, point, metric)));
        }
        if let Some(steps) = &entry.steps {
            rows.extend(findings::csv_rows(&entry.scenario, steps));
        }
        if let Some(run) = &entry.run {
            rows.extend(run_tables::csv_rows(&entry.scenario, "run", run));
        }
        if let Some(series) = &entry.series {
            rows.extend(series_tables::csv_rows(&entry.scenario, series));
        }
        if let Some(timings) = &entry.timings {
            rows.extend(timing_tables::csv_rows(&entry.scenario, timings));
        }
    }

    let mut table = empty_point_table();
    for mut cells in rows {
        // A check's CSV often ends up in the log of a CI job, which obeys control characters in names.
        for cell in &mut cells {
            cell.raw = one_line(&cell.raw).into_owned();
        }
        table.push(cells);
    }
    table
}

/// Builds the short table. If the caller cuts it after `max_rows`, the most important rows remain.
pub(super) fn differences(entries: &[CheckResult], max_rows: usize) -> Table {
    let gravest = entries.iter().flat_map(|entry| entry.shown_points()).map(|point| point.verdict).max();
    let mut rows: Vec<_> = entries.iter().flat_map(|entry| notable_rows(entry, gravest)).enumerate().collect();
    rows.sort_by_key(|(_, row)| (row.priority, Reverse(row.verdict)));
    let kept = max_rows.min(rows.len());
    rows[..kept].sort_by_key(|(position, _)| *position);

    let mut table = empty_point_table();
    for (_, row) in rows {
        table.push(row.cells);
    }
    // The difference column already shows the interval.
    table.retain(|column, _| !matches!(column.key.as_str(), "ci90_low" | "ci90_high"));
    table.retain(|column, cells| column.key != "point" || cells.iter().any(|cell| !cell.shown.is_empty()));
    drop_scenario_column_if_single(&mut table, entries);
    table
}

/// Returns the rows of one scenario in the order of its points.
fn notable_rows(entry: &CheckResult, gravest: Option<CheckVerdict>) -> Vec<FigureRow> {
    let mut points: Vec<&PointOutcome> = entry.shown_points().iter().collect();
    points.sort_by(|a, b| compare_points(a, b));
    let Some(advised) = advised_point(entry) else { return Vec::new() };
    let largest_change = entry.checked.as_ref().and_then(gravest_point);

    // If only other architectures have changed, one row shows that the advised one has not.
    let mut notable = points.iter().filter(|point| point.verdict >= CheckVerdict::Inconclusive).peekable();
    let lacks_advised = notable.peek().is_some() && notable.all(|point| point.architecture != advised.architecture);

    let mut rows = Vec::new();
    for point in points {
        let is_advised = point.axes == advised.axes;
        let priority = if is_advised || largest_change.is_some_and(|largest| largest.axes == point.axes) {
            Priority::InHeadline
        } else if point.architecture == advised.architecture {
            Priority::AdvisedArchitecture
        } else {
            Priority::Other
        };

        let point = entry.change.per_request(point);
        let notable = point.metrics.iter().filter(|metric| is_notable(&point, metric, gravest));
        let unchanged_time = if is_advised && lacks_advised { point.time() } else { None };
        for metric in notable.chain(unchanged_time) {
            let cells = row(entry, &point, metric);
            rows.push(FigureRow::new(entry, &point, metric, priority, cells));
        }
    }
    merge_alike(rows, entry.names)
}

/// Returns the point that stands for the advice. A check without a clear change gives no advice, so the fastest point
/// takes its place.
fn advised_point(entry: &CheckResult) -> Option<&PointOutcome> {
    let points = entry.shown_points().iter();
    // A searched team may lie between the points.
    let nearest_to_searched = entry.change.chosen_now.first().and_then(|team| {
        let same_architecture = points.clone().filter(|point| point.architecture == team.choices);
        same_architecture.min_by_key(|point| point.agents.abs_diff(team.agents))
    });
    let on_grid = entry.change.study.advice.first().map(|team| &team.now);
    nearest_to_searched.or(on_grid).or_else(|| points.min_by(|a, b| seconds(a).total_cmp(&seconds(b))))
}

fn seconds(point: &PointOutcome) -> f64 {
    point.time().and_then(|time| time.now).unwrap_or(f64::INFINITY)
}

/// Removes the column of scenario names unless several scenarios were checked.
fn drop_scenario_column_if_single(table: &mut Table, entries: &[CheckResult]) {
    table.retain(|column, _| entries.len() > 1 || column.key != "scenario");
}

/// Returns true if a figure belongs in the short table. `gravest` is the gravest verdict of the whole check. If that is
/// only "equivalent", the table shows the figure that moved most at each point.
fn is_notable(point: &PointOutcome, metric: &MetricOutcome, gravest: Option<CheckVerdict>) -> bool {
    if metric.verdict >= CheckVerdict::Inconclusive {
        return true;
    }
    gravest == Some(CheckVerdict::Equivalent)
        && metric.verdict == CheckVerdict::Equivalent
        && point.most_moved().is_some_and(|most_moved_metric| most_moved_metric.held == metric.held)
}

fn row(entry: &CheckResult, point: &PointOutcome, metric: &MetricOutcome) -> Vec<Cell> {
    let [recorded, now] =
        [metric.recorded, metric.now].map(|value| Cell::shown(value, |value| shown(metric.held.metric, value)));
    let ends = metric.difference.map_or([None; 2], |difference| [Some(difference.low), Some(difference.high)]);
    let [low, high] = ends.map(|end| Cell::shown(end, |value| format!("{value:+.4}")));
    let shown_difference = short_difference(metric).unwrap_or_else(|| number::NONE.to_owned());
    let tint = match metric.verdict {
        CheckVerdict::Worse => Tint::Bad,
        CheckVerdict::Better => Tint::Good,
        _ => Tint::Plain,
    };

    let label = entry.place(point);
    vec![
        Cell::text(entry.scenario.as_str()),
        Cell { shown: entry.names.shown(&entry.change.values.shorten(&label)), ..Cell::text(label.as_str()) },
        Cell { shown: metric_name(metric.held.metric).to_owned(), ..Cell::text(metric.held.metric) },
        recorded,
        now,
        Cell::number(metric.difference.map_or(f64::NAN, |difference| difference.estimate), shown_difference),
        low,
        high,
        Cell::number(metric.held.tolerance, tolerance(metric.held.tolerance)),
        Cell::count(point.runs as u64),
        Cell::optional(metric.difference, |difference| Cell::text(difference.method.name())),
        Cell::text(entry.reported_verdict_name(metric.verdict)).tinted(tint),
    ]
}

/// Builds the table of the rules that changed or that come with a remark.
pub(super) fn rules(entries: &[CheckResult]) -> Table {
    let names = ["scenario", "curve", "rule", "recorded", "now", "verdict"];
    let titles = ["scenario", "curve", "rule", "recorded [95 %]", "now [95 %]", "verdict"];
    let mut table = Table::new(names.iter().zip(titles).map(|(name, title)| Column::text(name, title)).collect());

    for entry in entries.iter().filter(|entry| !entry.hides_simulation()) {
        for rule in entry.rules().iter().filter(|rule| rule.verdict.is_change() || !rule.reason.is_empty()) {
            let verdict = if rule.verdict.is_change() { "changed" } else { rule.verdict.name() };
            let verdict = if rule.reason.is_empty() {
                verdict.to_owned()
            } else {
                format!("{verdict}: {}", entry.shown_reason(rule))
            };
            let [name, recorded, now] = match rule.rule.as_str() {
                "law" => ["shape", shape_name(&rule.recorded), shape_name(&rule.now)],
                "peak_agents" => ["peak", rule.recorded.as_str(), rule.now.as_str()],
                name => [name, rule.recorded.as_str(), rule.now.as_str()],
            };
            let curve = entry.change.values.shorten(&rule.curve);
            let cells = [entry.scenario.as_str(), curve.as_str(), name, recorded, now, verdict.as_str()];
            table.push(cells.map(Cell::text).to_vec());
        }
    }

    drop_scenario_column_if_single(&mut table, entries);
    table.retain(|column, cells| column.key != "curve" || cells.iter().any(|cell| !cell.raw.is_empty()));
    table
}

/// Names the shape for which a sweep has this `fitted_law`. Gunther's law may predict a curve of any shape, but it is
/// the fitted law only of one that peaks.
fn shape_name(fitted_law: &str) -> &'static str {
    match fitted_law {
        "amdahl" => "Amdahl's",
        "gustafson" | "linear" => "straight",
        "saturation" => "plateau",
        "usl" => "Gunther's peak",
        _ => "other",
    }
}

/// Builds the table of the claims that the scenarios assert, with what the check found for each.
pub(super) fn claims(entries: &[CheckResult]) -> Table {
    let names = ["scenario", "claim", "found", "runs", "verdict"];
    let titles = ["scenario", "assertion", "found [95 %]", "runs", "verdict"];
    let mut table = Table::new(names.iter().zip(titles).map(|(name, title)| Column::text(name, title)).collect());

    for entry in entries {
        for claim in &entry.claims {
            let cells = [
                entry.scenario.clone(),
                assertion_sentence::sentence(claim),
                entry.change.values.shorten(&claim_found_with(claim, entry.names)),
                number::count(claim.runs),
            ];
            let mut cells: Vec<Cell> = cells.into_iter().map(Cell::text).collect();
            let tint = if claim.status == ClaimStatus::Violated { Tint::Bad } else { Tint::Plain };
            cells.push(Cell::text(claim.status.name()).tinted(tint));
            table.push(cells);
        }
    }

    drop_scenario_column_if_single(&mut table, entries);
    table
}

/// Builds the table of everything that was not checked, with the reasons.
pub(super) fn skipped(entries: &[CheckResult]) -> Table {
    let mut table = Table::new(["scenario", "what", "why"].map(|name| Column::text(name, name)).into());
    for entry in entries {
        for skipped in &entry.skipped {
            let name = entry.names.shown(metric_name(&skipped.name));
            table.push([&entry.scenario, &name, &skipped.reason].map(|text| Cell::text(text.as_str())).into());
        }
    }
    drop_scenario_column_if_single(&mut table, entries);
    table
}
