//! Report of `brooks compare`: the fastest architecture at each team size, with paired differences.

use serde_json::{Value, json};

use crate::experiment::advice::{TimeMetric, is_reliable, ties_in_time};
use crate::experiment::compare::{ArchitectureResult, Comparison};
use crate::experiment::requests::RequestMetric;
use crate::experiment::summary::ranking::loses_to_one_agent;
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::chart::style::for_architecture;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::selection::optimal::common_noise;
use crate::report::wording::advice::quality_of;
use crate::report::wording::incidents;
use crate::report::wording::terms::{Terms, time_name};
use crate::report::{json_interval, json_noise, listed, runs::token_parts, selection::refused, sweeps::sweep_table};
use crate::scaling::Variances;
use crate::scaling::stats::{Interval, Summary};

/// Columns by importance, for tables that have to be narrow.
const IMPORTANT: [&str; 13] = [
    "agents",
    "architecture",
    "makespan_s.mean",
    "slower_by_s",
    "speedup.mean",
    "cost.mean",
    "utilisation",
    "token_multiplier",
    "completed",
    "waiting",
    "quality.mean",
    "tokens.mean",
    "llm_calls.mean",
];
/// The position right after the makespan in `IMPORTANT`.
const AFTER_MAKESPAN: usize = 3;
/// The half-width that makes the number formats leave out the interval.
const NO_INTERVAL: f64 = f64::INFINITY;

/// Returns the columns by importance, for tables that have to be narrow. The quality comes early if some work is wrong.
pub(crate) fn important(comparisons: &[Comparison]) -> Vec<&'static str> {
    let mut columns = IMPORTANT.to_vec();
    let rows = comparisons.iter().flat_map(|comparison| &comparison.entries).map(|entry| &entry.row);
    let mut qualities = rows.filter_map(PointResult::quality);
    // A quality that is printed as 100 % counts as perfect.
    let has_wrong_work = qualities.any(|quality| number::percent(quality.mean) != number::percent(1.0));
    if has_wrong_work {
        columns.retain(|key| *key != "quality.mean");
        columns.insert(AFTER_MAKESPAN, "quality.mean");
    }
    columns
}

/// Returns the `verdict` in the vocabulary of `terms`, which may describe a team or a workflow.
pub(super) fn verdict_in_terms(comparison: &Comparison, terms: Terms) -> String {
    let line = fastest(comparison, terms);
    let winner = comparison.entries.iter().find(|entry| entry.row.completed > 0);
    match winner.and_then(|winner| token_parts::of_point(&winner.row)) {
        Some(tokens) if !terms.is_workflow => line + &format!("\n  {tokens}"),
        _ => line,
    }
}

/// Returns one line: the fastest architecture of a team size, and its lead over the next.
///
/// ```text
/// 4 agents: self_claim is fastest, 1m 52s on average; next is preassigned, slower by 19.3 s
/// ```
fn fastest(comparison: &Comparison, terms: Terms) -> String {
    let size = size_label(comparison, terms);

    // The entries are ranked, so the first one that completes a run is the winner.
    let completing: Vec<&ArchitectureResult> =
        comparison.entries.iter().filter(|entry| entry.row.completed > 0).collect();
    let Some((winner, others)) = completing.split_first() else {
        let is_refused = comparison.entries.is_empty();
        let reason = if is_refused { "every architecture is refused" } else { "no architecture completes a run" };
        return format!("{size}: {reason}");
    };

    let mean_time = mean_time_phrase(&winner.row, terms.time);
    let rows: Vec<&PointResult> = comparison.entries.iter().map(|entry| &entry.row).collect();
    let quality = quality_of(&winner.row, &rows);
    let caveat = winner_caveat(&winner.row, terms);
    let opening = format!("{size}: {} is fastest, {mean_time}{quality}{caveat}", winner.row.architecture);

    let has_rivals = comparison.entries.len() > 1;
    if has_rivals && winner.row.runs == 1 {
        return format!("{opening}, but one run may be luck; use --reps 100 to compare means");
    }
    let has_same_runs = comparison.entries.iter().all(|entry| entry.row.digest == winner.row.digest);
    if has_rivals && has_same_runs {
        return format!("{size}: no difference, all settings give the same runs, {mean_time}{quality}");
    }

    let tied_architectures: Vec<&str> = others
        .iter()
        .filter(|entry| is_reliable(&entry.row))
        // The rows of the library's `compare` have no batch means.
        .filter(|entry| ties_in_time(&entry.row, &winner.row, terms.time).unwrap_or_else(|| entry.is_as_fast()))
        .map(|entry| entry.row.architecture.as_str())
        .collect();
    if !tied_architectures.is_empty() {
        return format!("{opening}; it is not clearly faster than {}", listed(&tied_architectures));
    }
    match others.first() {
        Some(runner_up) => {
            format!("{opening}; next is {}, slower by {}", runner_up.row.architecture, format_extra_time(runner_up))
        }
        None => opening,
    }
}

/// Returns what the table of one size does not show: that the teams do not differ, or that all lose to one agent.
pub(super) fn remarks(comparison: &Comparison, terms: Terms) -> Vec<String> {
    let Some(winner) = comparison.entries.iter().map(|entry| &entry.row).find(|row| row.completed > 0) else {
        return Vec::new();
    };

    let mut remarks = Vec::new();
    if comparison.entries.len() > 1 {
        if comparison.entries.iter().all(|entry| entry.row.digest == winner.digest) {
            remarks.push("There is no difference: all settings give the same runs.".to_owned());
        } else if winner.runs == 1 {
            remarks.push("One run may be luck; use --reps 100 to compare means.".to_owned());
        }
    }
    if is_slower_than_one_agent(winner) && !terms.is_workflow {
        remarks.push("Even the fastest is slower than one agent alone.".to_owned());
    }
    remarks
}

fn is_slower_than_one_agent(row: &PointResult) -> bool {
    row.agents > 1 && row.over_one_agent && row.speedup.is_some_and(|speedup| loses_to_one_agent(speedup.high()))
}

/// Returns the size of the compared teams; `None` if their sizes differ. `solo` is one agent at any size.
pub(super) fn common_size(comparison: &Comparison) -> Option<u32> {
    let rows = comparison.entries.iter().map(|entry| &entry.row);
    let size = rows.clone().map(|row| row.agents).max().unwrap_or(comparison.agents);
    rows.filter(|row| row.architecture != "solo").all(|row| row.agents == size).then_some(size)
}

/// Names the size of the compared teams, or says that their sizes differ.
pub(super) fn size_label(comparison: &Comparison, terms: Terms) -> String {
    common_size(comparison).map_or("teams of different sizes".to_owned(), |size| terms.in_short(size, ""))
}

/// Returns a phrase such as `1m 52s on average`, which names the metric unless it is the makespan. The phrase is empty
/// if the row lacks the metric.
fn mean_time_phrase(row: &PointResult, metric: TimeMetric) -> String {
    let Some(time) = row.metric(metric.name()) else { return String::new() };
    let time = number::seconds(time.mean);
    match metric {
        TimeMetric::Makespan => format!("{time} on average"),
        TimeMetric::Response => format!("{time} response time on average"),
        TimeMetric::RequestP95 => format!("a p95 of {time}"),
    }
}

/// Returns a warning if the fastest team completes too rarely, or is slower than one agent. It continues a sentence, so
/// it starts with a comma unless it is empty.
fn winner_caveat(row: &PointResult, terms: Terms) -> String {
    let slower =
        if is_slower_than_one_agent(row) && !terms.is_workflow { ", and slower than one agent alone" } else { "" };
    if is_reliable(row) {
        slower.to_owned()
    } else {
        format!("{slower}, of the {} of {} runs that completed", row.completed, row.runs)
    }
}

/// Formats how much longer an architecture takes than the fastest one, without the interval.
fn format_extra_time(entry: &ArchitectureResult) -> String {
    entry.slower_by.map_or("?".to_owned(), |by| number::difference_seconds(by.estimate, NO_INTERVAL))
}

/// Draws the `differences` in the vocabulary and time metric of `terms`.
pub(super) fn differences_in_terms(
    comparison: &Comparison,
    advised: Option<&PointResult>,
    terms: Terms,
) -> Option<String> {
    let mut bars = Vec::new();
    for (index, entry) in comparison.entries.iter().enumerate() {
        let row = &entry.row;
        let extra_time = if index == 0 { Some(Interval { estimate: 0.0, half_width: 0.0 }) } else { entry.slower_by };
        let Some(value) = extra_time else { continue };
        bars.push(ValueBar {
            is_advised: advised.is_some_and(|team| team.agents == row.agents && team.architecture == row.architecture),
            is_pale: !is_reliable(row),
            ..ValueBar::new(row.architecture.clone(), for_architecture(&row.architecture), value)
        });
    }

    let chart = BarChart {
        title: format!("{}: extra {} over the fastest", terms.in_short(comparison.agents, ""), time_name(terms.time)),
        subtitle: "whiskers: 95 % interval of the mean paired difference".to_owned(),
        axis: ChartAxis::time(""),
        bars,
        is_narrow: false,
    };
    let svg = chart.to_svg(false)?;
    (chart.bars.len() > 1).then_some(svg)
}

/// Returns a line on how much common random numbers reduce the noise in all comparisons together. Returns `None` if
/// the runs do not vary.
pub(crate) fn noise(comparisons: &[Comparison]) -> Option<String> {
    let noise: Variances = comparisons.iter().map(|comparison| comparison.noise).sum();
    common_noise(&noise)
}

/// Returns true if the table describes single requests, or single tasks of a stream, as the table of a sweep does.
pub(super) fn shows_requests(comparisons: &[Comparison], terms: Terms) -> bool {
    let mut entries = comparisons.iter().flat_map(|comparison| &comparison.entries);
    terms.time != TimeMetric::Makespan && entries.all(|entry| entry.row.completed == 0 || entry.row.has_requests())
}

fn time_cell(row: &PointResult, time: TimeMetric) -> Cell {
    // The interval of a percentile is not symmetric, and few requests leave it unbounded.
    if time == TimeMetric::RequestP95
        && let Some(p95) = row.request_metric(RequestMetric::P95)
    {
        let [value, low, high] = [p95.value, p95.low, p95.high].map(number::seconds);
        let is_bounded = p95.low.is_finite() && p95.high.is_finite();
        let shown = if is_bounded && low != high { format!("{value} [{low}, {high}]") } else { value };
        return Cell::number(p95.value, shown);
    }
    Cell::interval(row.metric(time.name()).map(Summary::interval), number::interval_seconds)
}

/// Builds a table with one row per architecture and team size. If `extra_metric` is given, a further column shows it,
/// and for a workflow's requests another one shows their cost. An overloaded team gets no times.
pub(super) fn table_in_terms(
    comparisons: &[Comparison],
    has_prices: bool,
    terms: Terms,
    extra_metric: Option<TimeMetric>,
    is_overloaded: &dyn Fn(&PointResult) -> bool,
) -> Table {
    let rows = comparisons.iter().flat_map(|comparison| &comparison.entries).map(|entry| &entry.row);
    let over_one_agent = rows.clone().all(|row| row.over_one_agent);
    let incident_kinds = incidents::frequent(rows);
    let is_per_request = shows_requests(comparisons, terms);
    let statistic = if terms.time == TimeMetric::RequestP95 { "" } else { "mean " };

    let mut columns = vec![
        Column::number("agents", terms.sizes()),
        Column::text("architecture", if terms.is_workflow { "setting" } else { "architecture" }),
        // The key is the same for every time metric, so that `IMPORTANT` can refer to this column.
        Column::number("makespan_s.mean", &format!("{statistic}{} [95 %]", time_name(terms.time))),
        Column::number("slower_by_s", "slower by [95 %]"),
        Column::number("speedup.mean", "speedup"),
        Column::number("llm_calls.mean", "calls"),
        Column::number("tokens.mean", "tokens"),
        Column::number("token_multiplier", if over_one_agent { "token ratio" } else { "x baseline" }),
        Column::number("cost.mean", "cost"),
        Column::number("quality.mean", "quality"),
        Column::number("lost", "lost"),
        Column::number("waiting", "waiting"),
        Column::number("completed", "completed"),
        Column::number("utilisation", "utilisation"),
    ];
    columns.extend(incidents::columns(&incident_kinds));
    columns.extend(extra_metric.map(|time| Column::number(&format!("{}.mean", time.name()), time_name(time))));
    let has_request_cost = has_prices && extra_metric == Some(TimeMetric::RequestP95);
    columns.extend(has_request_cost.then(|| Column::number("request_cost.mean", "cost of a request")));

    let mut table = Table::new(columns);
    for entry in comparisons.iter().flat_map(|comparison| &comparison.entries) {
        let is_overloaded = is_overloaded(&entry.row);
        let mut cells = standard_cells(entry, terms.time, is_overloaded, is_per_request);
        cells.extend(incidents::cells(&incident_kinds, &entry.row));
        if let Some(extra_metric) = extra_metric {
            cells.push(if is_overloaded { Cell::none() } else { time_cell(&entry.row, extra_metric) });
        }
        if has_request_cost {
            cells.push(Cell::shown(entry.row.metric("request_cost").map(|cost| cost.mean), number::money));
        }
        table.push(cells);
    }

    table.retain(|column, _| match column.key.as_str() {
        "cost.mean" => has_prices,
        "utilisation" => is_per_request,
        // The arrivals decide how long a run takes, and so how much of it the team is idle.
        "speedup.mean" | "lost" | "waiting" => !is_per_request,
        _ => true,
    });
    table
}

/// Returns the cells from the team size to the utilisation.
fn standard_cells(
    entry: &ArchitectureResult,
    time: TimeMetric,
    is_overloaded: bool,
    is_per_request: bool,
) -> Vec<Cell> {
    let row = &entry.row;
    let [mean_time, slower_by, speedup] = if is_overloaded {
        [Cell { shown: "overloaded".to_owned(), ..Cell::none() }, Cell::none(), Cell::none()]
    } else {
        [
            time_cell(row, time),
            Cell::interval(entry.slower_by, number::difference_seconds),
            Cell::speedup(row.speedup.map(|speedup| speedup.estimate)),
        ]
    };

    let [calls, tokens, cost] = if is_per_request {
        [
            request_cell(row, RequestMetric::Calls, number::mean_count),
            request_cell(row, RequestMetric::Tokens, number::tokens),
            request_cell(row, RequestMetric::Cost, number::money),
        ]
    } else {
        [sweep_table::calls(row), sweep_table::tokens(row), sweep_table::mean(row, "cost", number::money)]
    };

    let time_share = |part: &str| Cell::shown((row.completed > 0).then(|| row.shares.part(part)), number::percent);
    vec![
        Cell::count(u64::from(row.agents)),
        Cell::text(row.architecture.clone()),
        mean_time,
        slower_by,
        speedup,
        calls,
        tokens,
        Cell::ratio(row.token_multiplier),
        cost,
        sweep_table::mean(row, "quality", number::quality),
        time_share("lost"),
        time_share("waiting"),
        Cell::number(row.completed as f64, format!("{}/{}", row.completed, row.runs)),
        Cell::shown(row.load.and_then(|load| load.utilisation), number::whole_percent),
    ]
}

fn request_cell(row: &PointResult, metric: RequestMetric, show: fn(f64) -> String) -> Cell {
    Cell::shown(row.request_metric(metric).map(|estimate| estimate.value), show)
}

/// Returns the comparisons as a sweep over team size and architecture, for pictures.
pub(crate) fn as_sweep(scenario: &str, seed: u64, baseline: &str, comparisons: &[Comparison]) -> SweepResult {
    let entries = comparisons.iter().flat_map(|comparison| &comparison.entries);
    let rows = entries.map(|entry| {
        let row = entry.row.clone();
        PointResult { axes: vec![row.agents.to_string(), row.architecture.clone()], ..row }
    });
    SweepResult {
        scenario: scenario.to_owned(),
        question: None,
        seed,
        axes: vec!["agents".to_owned(), "architecture".to_owned()],
        baseline: baseline.to_owned(),
        scaled: false,
        width: None,
        rows: rows.collect(),
    }
}

/// Returns JSON for programs: means with intervals, and paired differences in `time` from the fastest.
pub(super) fn json_for_metric(comparisons: &[Comparison], time: TimeMetric) -> Value {
    comparisons.iter().map(|comparison| comparison_json(comparison, time)).collect()
}

fn comparison_json(comparison: &Comparison, time: TimeMetric) -> Value {
    let architectures: Vec<Value> = comparison.entries.iter().map(|entry| entry_json(entry, time)).collect();
    json!({
        "agents": comparison.agents,
        "architectures": architectures,
        "refused": refused::to_json(&comparison.refused),
        "common_random_numbers": json_noise(&comparison.noise),
    })
}

fn entry_json(entry: &ArchitectureResult, time: TimeMetric) -> Value {
    let row = &entry.row;
    let mut json = json!({
        "architecture": row.architecture,
        "makespan_s": row.makespan().map(Summary::interval).map(json_interval),
        "slower_by_s": entry.slower_by.map(json_interval),
        "dearer_by": entry.dearer_by.map(json_interval),
        "speedup": row.speedup.map(json_interval),
        "token_multiplier": row.token_multiplier,
        "incidents": incidents::to_json(row),
        "runs": row.runs,
        "completed": row.completed,
        "digest": row.digest.to_string(),
    });
    json[time.name()] = row.metric(time.name()).map(Summary::interval).map(json_interval).into();
    json
}
