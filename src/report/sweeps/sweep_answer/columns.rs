//! Builds the columns of the table of a sweep, and the sentences that explain those columns.
//!
//! Each column has a role in the layout. `Main` and `Kept` columns always stay, a `Spare` column is dropped if the
//! table is too large, and a `SingleAxis` column appears only in a sweep along one axis.
//!
//! If recordings of real teams are available, the simulated time of a team is multiplied by a *correction* factor
//! that was learned from the recordings.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::advice::{TeamOutcome, TimeMetric};
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::number;
use crate::report::render::table::Cell;
use crate::report::sweeps::point_grid::ColumnRole::{Kept, Main, SingleAxis, Spare};
use crate::report::sweeps::point_grid::{
    CurveBars, GridColumn, GridData, PointMark, SpareColumn, SpeedupBar, gunther_column, law_columns, on_time_column,
    speedup_format,
};
use crate::report::sweeps::request_table::{self, RequestRow};
use crate::report::sweeps::sweep_answer::spending::{Spending, choices_by_cost};
use crate::report::sweeps::sweep_answer::stream;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::sweeps::sweep_table::speedup_title;
use crate::report::wording::early_stop::describe_early_stop;
use crate::report::wording::findings::laws::bounding_law;
use crate::report::wording::outcome::{RUNS_FOR_RANGE, between};
use crate::report::wording::terms::time_name;
use crate::report::{listed, measured};
use crate::scaling::Summary;

/// A relative margin of error in time up to this size is shown only with `-v`, because the advice allows for it.
const ROUTINE_MARGIN: f64 = 0.20;
/// A margin of error in quality up to this size is not mentioned. The advice tolerates this much noise.
const ROUTINE_QUALITY_MARGIN: f64 = 0.05;

/// Collects every column that the table could show. The layout later drops those that do not fit. `is_detailed`
/// adds Gunther's prediction, and the range of the runs.
pub(super) fn grid_data<'a>(view: &SweepView<'a>, is_detailed: bool) -> GridData<'a> {
    let sweep = view.sweep;
    let outcomes = &view.advice.outcomes;
    let time = view.findings.focus.time();
    let column = |names, role, figure: fn(&TeamOutcome) -> Option<f64>, show| {
        GridColumn::of(names, role, outcomes.iter().map(|team| figure(team.as_ref()?)), show)
    };

    let requests = stream::table_rows(view);
    let mut columns = match &requests {
        Some(rows) => request_table::time_columns(rows),
        None => vec![
            column(("time", time_name(time)), Main, |team| Some(judged_time(team).mean), number::seconds),
            column(("simulated", "simulated"), Spare(SpareColumn::SecondTime), simulated_time, number::seconds),
        ],
    };

    columns.extend(on_time_column(&view.findings.search.standings));
    columns.extend(likely_range_column(view));
    columns.extend(measured::columns::of(sweep, &view.findings));

    // For a stream of tasks, the speedup only reflects the arrival rate, so it is left out.
    let speedups = if time == TimeMetric::Makespan { speedup_columns(view, is_detailed) } else { Vec::new() };
    let spending = spending_column(view, requests.as_deref());
    // The bars of a single curve follow its speedups, so the spending comes first.
    if view.findings.summary.verdicts.curves.len() == 1 {
        columns.push(spending);
        columns.extend(speedups);
    } else {
        columns.extend(speedups);
        columns.push(spending);
    }
    if let Some(rows) = &requests {
        columns.extend(request_table::load_columns(rows));
    } else if outcomes.iter().flatten().any(|team| team.quality.mean < 1.0) {
        columns.push(column(("quality", "quality"), Kept, |team| Some(team.quality.mean), number::quality));
    }
    if view.has_extra_metric() && !matches!(view.advice.metric.as_str(), "speedup" | "completed") {
        let values = (0..sweep.rows.len()).map(|row| Some(view.value(row)?.estimate));
        columns.push(GridColumn::of(("metric", view.title), Kept, values, view.show));
    }
    columns.extend(finished_column(sweep));

    // Without a choice of teams, the range of the runs is part of the answer.
    if requests.is_none() && view.findings.likely_times.is_empty() && (is_detailed || view.advice.choices.is_empty()) {
        columns.push(GridColumn::new(
            "range",
            if has_failed_runs(sweep) { "8 in 10 finished" } else { "8 in 10 runs" },
            SingleAxis,
            outcomes.iter().map(|team| range_cell(team.as_ref())).collect(),
        ));
    }

    GridData { sweep, terms: view.terms(), columns, marks: marks(view) }
}

/// Returns the ranges of the times that are predicted from a recording of attempts.
fn likely_range_column(view: &SweepView<'_>) -> Option<GridColumn> {
    let ranges = &view.findings.likely_times;
    if ranges.is_empty() {
        return None;
    }
    let texts = ranges.iter().map(|range| range.map(|(low, high)| between(low, high, number::seconds)));
    let cells = texts.map(|text| text.map_or_default(Cell::text)).collect();
    Some(GridColumn::new("range", "likely range", SingleAxis, cells))
}

/// Returns the column of the speedup, followed by the columns of the scaling laws.
fn speedup_columns(view: &SweepView<'_>, is_detailed: bool) -> Vec<GridColumn> {
    let sweep = view.sweep;
    let speedups =
        sweep.rows.iter().zip(&view.advice.outcomes).map(|(row, team)| corrected_speedup(row, team.as_ref()));
    let show = speedup_format(speedups.clone().flatten());

    // Where the work grows with the team, the teams do different jobs, so only the speedup compares them.
    let is_scaled = sweep.rows.iter().any(|row| sweep.is_scaled(row));
    let role = if is_scaled { Kept } else { Spare(SpareColumn::Speedup) };

    let mut columns = vec![GridColumn::of(("speedup", speedup_title(&sweep.baseline)), role, speedups, show)];
    columns.extend(law_columns(sweep, &view.findings.summary, show));
    if is_detailed {
        columns.extend(gunther_column(sweep, &view.findings.summary, show));
    }
    columns
}

/// Returns the note for a table without times, if the speedups imply them: all are over the same time of one agent.
pub(super) fn describe_omitted_times(view: &SweepView<'_>) -> Option<String> {
    let rows = &view.sweep.rows;
    let mut times = (0..rows.len()).map(|row| number::seconds(view.findings.summary.baseline_seconds(row)));
    let first = times.next()?;
    let are_implied = rows.iter().all(|row| row.over_one_agent) && times.all(|time| time == first);
    (are_implied && view.findings.measured.is_none())
        .then(|| format!("One agent takes {first}; -v adds the times of the teams."))
}

/// Returns the bars of a sweep that is one curve of a job.
pub(super) fn bars(view: &SweepView<'_>) -> Option<CurveBars> {
    let [curve] = &view.findings.summary.verdicts.curves[..] else { return None };
    if curve.teams.len() < 2 || view.terms().is_workflow {
        return None;
    }

    let mut bars = vec![None; view.sweep.rows.len()];
    for team in &curve.teams {
        let speedup = corrected_speedup(&view.sweep.rows[team.point], view.advice.outcomes[team.point].as_ref());
        let bound = if curve.above_law.is_some() || curve.is_kept_flat() { None } else { team.law };
        bars[team.point] = speedup.map(|speedup| SpeedupBar { speedup, bound });
    }
    Some(CurveBars { law: bounding_law(curve.is_scaled), bars })
}

/// Returns the distribution of the time by which the advice compares teams.
fn judged_time(team: &TeamOutcome) -> Summary {
    let (_, time) = team.judged();
    time
}

fn has_failed_runs(sweep: &SweepResult) -> bool {
    sweep.rows.iter().any(|row| row.completed < row.runs)
}

/// Returns the speedup divided by the correction factor of the team's time, if there is one.
fn corrected_speedup(row: &PointResult, team: Option<&TeamOutcome>) -> Option<f64> {
    // A correction that lengthens the time lowers the speedup by the same factor.
    let correction = team.and_then(|team| team.correction).unwrap_or(1.0);
    Some(row.speedup?.estimate / correction)
}

/// Returns the mean time before the correction, or `None` if the time was not corrected.
fn simulated_time(team: &TeamOutcome) -> Option<f64> {
    Some(team.time.mean / team.correction?)
}

/// Returns the cost, the tokens or the calls. The column is never dropped if it decides the advice.
fn spending_column(view: &SweepView<'_>, requests: Option<&[RequestRow]>) -> GridColumn {
    let is_requested_metric = matches!(view.advice.metric.as_str(), "cost" | "tokens");
    let is_needed = is_requested_metric || !choices_by_cost(view).is_empty();
    let role = |spare| if is_needed { Kept } else { Spare(spare) };
    if let Some(rows) = requests
        && stream::has_task_figures(view)
        && !is_requested_metric
    {
        // The key "cost" is for the cost of a whole run.
        return GridColumn { key: "per_task", ..request_table::spending_column(rows) };
    }

    // The times of a stream are those of one task.
    let [cost_title, tokens_title] =
        if requests.is_some() { ["total cost", "total tokens"] } else { ["cost", "tokens"] };

    let spending = Spending::shown_in(view);
    let amounts = (0..view.sweep.rows.len()).map(|row| spending.amount(view, row));
    match spending {
        Spending::Money => GridColumn::of(("cost", cost_title), role(SpareColumn::Cost), amounts, number::money),
        Spending::Tokens => {
            GridColumn::of(("tokens", tokens_title), role(SpareColumn::Tokens), amounts, number::tokens)
        }
        Spending::Calls => {
            // A metric that counts the calls has a column of its own.
            let calls = amounts.map(|calls| if view.metric == "llm_calls" { None } else { calls });
            GridColumn::of(("calls", "calls"), role(SpareColumn::Tokens), calls, whole_count)
        }
    }
}

pub(super) fn whole_count(mean: f64) -> String {
    number::count(mean.round() as u64)
}

/// Says what the column of calls counts, if the provider refused or failed some of them.
pub(super) fn describe_calls(sweep: &SweepResult) -> Option<String> {
    let most = sweep.rows.iter().filter_map(|row| Some(row.metric("failed_calls")?.mean)).fold(0.0, f64::max);
    let amount = if sweep.rows.len() == 1 { "about" } else { "up to" };
    (most > 0.0)
        .then(|| format!("Refused and failed calls are not counted: {amount} {} a run.", number::mean_count(most)))
}

/// Returns the share of finished runs, if any run does not finish.
fn finished_column(sweep: &SweepResult) -> Option<GridColumn> {
    let shares = sweep.rows.iter().map(|row| Some(row.completed as f64 / row.runs.max(1) as f64));
    has_failed_runs(sweep).then(|| GridColumn::of(("completed", "finished"), Kept, shares, number::percent_of))
}

/// Shows the times from the 10th to the 90th percentile; empty if the runs are too few or do not vary.
fn range_cell(team: Option<&TeamOutcome>) -> Cell {
    let Some(time) = team.map(judged_time) else { return Cell::default() };
    if time.n >= RUNS_FOR_RANGE && time.p10 < time.p90 {
        Cell::text(between(time.p10, time.p90, number::seconds))
    } else {
        Cell::default()
    }
}

/// Marks the rows that are advised, and the rows whose team cannot keep up with the arriving tasks.
fn marks(view: &SweepView<'_>) -> Vec<PointMark> {
    let mut marks = vec![PointMark::None; view.sweep.rows.len()];
    for (mark, row) in marks.iter_mut().zip(&view.sweep.rows) {
        if view.findings.focus.overload(row).is_some() {
            *mark = PointMark::Overloaded;
        }
    }
    for (mark, standing) in marks.iter_mut().zip(&view.findings.search.standings) {
        *mark = PointMark::for_standing(standing);
    }
    for row in view.starred_rows() {
        marks[row] = PointMark::Advised;
    }
    // The headline says enough about a single condition.
    if view.advice.groups.len() > 1 {
        let search = &view.findings.search;
        let curves = search.open.iter().filter_map(|open| view.curves.iter().find(|curve| curve.contains(&open.row)));
        for &largest in curves.filter_map(|curve| curve.last()) {
            marks[largest] = PointMark::Open;
        }
    }
    marks
}

/// Explains the figures of a table: how many runs they average, how exact they are, and whether runs are left out.
pub(super) fn describe_precision(view: &SweepView<'_>, is_verbose: bool) -> Option<String> {
    let rows = &view.sweep.rows;
    let most_runs = rows.iter().map(|row| row.runs).max()?;
    let fewest_runs = rows.iter().map(|row| row.runs).min()?;
    let count = between(fewest_runs as f64, most_runs as f64, |runs| number::count(runs as u64));

    if rows.iter().all(|row| row.completed == 0) {
        return None;
    }
    if most_runs < 2 {
        if view.findings.summary.is_deterministic {
            return None;
        }
        return Some("Single runs; --reps 100 shows how much they vary.".to_owned());
    }
    if has_failed_runs(view.sweep) {
        return Some(format!("{count} runs each; the figures count only the runs that finished."));
    }

    let margins = notable_margins(view, is_verbose);
    let early_stop = describe_early_stop(&view.findings.summary);
    let means = if !margins.is_empty() {
        format!("Means of {count} runs, {} (95 % confidence).", margins.join("; "))
    } else if early_stop.is_some() {
        format!("Means of {count} runs.")
    } else {
        return None;
    };
    Some(match early_stop {
        Some(early_stop) => format!("{means} {early_stop}"),
        None => means,
    })
}

/// Describes the largest margins of error, if they are worth mentioning: "within 25 %", "quality within 6 points".
fn notable_margins(view: &SweepView<'_>, is_verbose: bool) -> Vec<String> {
    let stable_rows = (0..view.sweep.rows.len()).filter(|&row| !view.is_overloaded(row));
    let teams = stable_rows.filter_map(|row| view.advice.outcomes[row].as_ref());
    let mut margins = Vec::new();

    let time_margin = largest_finite(teams.clone().map(judged_time).map(|time| time.half_width / time.mean));
    let threshold = if is_verbose { ROUNDING_ERROR } else { ROUTINE_MARGIN };
    if time_margin > threshold {
        margins.push(format!("within {:.0} %", (100.0 * time_margin).ceil()));
    }

    // Quality can be noisy although every run takes the same time.
    let quality_margin = largest_finite(teams.map(|team| team.quality.half_width));
    if quality_margin > ROUTINE_QUALITY_MARGIN {
        margins.push(format!("quality within {:.0} points", (100.0 * quality_margin).ceil()));
    }
    margins
}

/// Returns the largest finite margin, or 0 if there is none.
fn largest_finite(margins: impl Iterator<Item = f64>) -> f64 {
    margins.filter(|margin| margin.is_finite()).fold(0.0, f64::max)
}

/// States the figures that are the same at all points, and therefore have no column: "In every case, a run costs $2.00
/// and has an average quality of 90 %."
pub(super) fn describe_constant_figures(points: &GridData<'_>) -> Option<String> {
    let mut clauses = Vec::new();
    let mut completion_sentence = None;
    for column in points.columns.iter().filter(|column| column.cells.len() > 1) {
        let Some(cell) = column.constant() else { continue };
        match column.key {
            "cost" => clauses.push(format!("costs {}", cell.shown)),
            "quality" => clauses.push(format!("has an average {} of {}", column.title, cell.shown)),
            "metric" => clauses.push(format!("has a {} of {}", column.title, cell.shown)),
            "completed" if cell.raw != "0" => {
                completion_sentence = Some(format!("Each point finishes {} of its runs.", cell.shown));
            }
            _ => {}
        }
    }

    let mut sentences = Vec::from_iter(completion_sentence);
    if !clauses.is_empty() {
        // The figures cover only finished runs, so the sentence must not claim them for failed runs.
        let subject = if has_failed_runs(points.sweep) { "A finished run" } else { "In every case, a run" };
        sentences.push(format!("{subject} {}.", listed(&clauses)));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}
