//! Columns of a sweep's rows in files; CSV, JSON and Parquet are written from the same list.

use std::collections::BTreeSet;
use std::ops::Range;

use serde_json::{Map, Value};

use crate::engine::MODEL_VERSION;
use crate::experiment::advice::Focus;
use crate::experiment::requests::{Estimate, Load, RequestMetric};
use crate::experiment::result::is_agents;
use crate::experiment::summary::verdict::Verdicts;
use crate::experiment::sweep::QueueNames;
use crate::experiment::sweep::model1;
use crate::experiment::time_shares::TimeShares;
use crate::experiment::{PointResult, SweepResult};
use crate::record::{INCIDENTS, MAKESPAN_KEY, METRICS, Metric, Metrics, TimeBudget};
use crate::report::render::table;
use crate::report::sweeps::appended_columns::{self, APPENDED_COLUMNS, Source};
use crate::scaling::{Interval, Summary};

use crate::report::sweeps::series::{ADVISED_COLUMN, ON_TIME_COLUMN};
pub use crate::report::sweeps::series::{Series, Values};

/// The figures whose columns come first, after those that name the team.
const LEADING_FIGURES: [&str; 3] = [MAKESPAN_KEY, "speedup", "cost"];

/// Part of a metric's summary: its name in files and its accessor.
pub(in crate::report) type SummaryPart<S> = (&'static str, fn(&S) -> f64);

/// Parts of the summary of each metric.
pub(in crate::report) const SUMMARY: [SummaryPart<Summary>; 7] = [
    ("mean", |s| s.mean),
    ("sd", |s| s.sd),
    ("ci95_low", |s| s.mean - s.half_width),
    ("ci95_high", |s| s.mean + s.half_width),
    ("p10", |s| s.p10),
    ("p50", |s| s.p50),
    ("p90", |s| s.p90),
];

/// Parts of the speedup.
const SPEEDUP: [SummaryPart<Interval>; 3] =
    [("mean", |s| s.estimate), ("ci95_low", Interval::low), ("ci95_high", Interval::high)];

/// Returns all columns of a sweep in the order of the files.
///
/// An axis has a column named by its path; the axis of team sizes is called `agents`. `agents` and `architecture` are
/// always present.
pub fn series(sweep: &SweepResult) -> Vec<Series> {
    series_with_queues(sweep, &QueueNames::from_rows(&sweep.rows))
}

/// Returns the columns of some rows of a sweep. `queues` are those of the whole sweep, so that all its rows get the same
/// columns, however they are divided into blocks.
pub(crate) fn series_with_queues(sweep: &SweepResult, queues: &QueueNames) -> Vec<Series> {
    let rows = || sweep.rows.iter();
    let mut columns = Vec::from(run_count_columns(sweep));
    columns.extend((0..METRICS.len()).flat_map(|index| summary_columns(sweep, index)));
    for (kind, incident) in INCIDENTS.iter().enumerate() {
        columns.push(Series::real(format!("{}.mean", incident.name), rows().map(move |row| row.incident(kind))));
    }
    columns.extend(speedup_columns(sweep));
    columns.extend(law_columns(sweep));
    columns.extend(time_share_columns(sweep, queues));
    columns.push(Series::text("digest", rows().map(|row| row.digest.to_string())));

    for (name, cause) in model1::SHARE_COLUMNS {
        let cause_shares = rows().map(|row| (row.completed > 0).then(|| row.shares.cause(cause)));
        columns.push(Series::real(name.to_owned(), cause_shares));
    }
    columns.push(Series::whole("model_version", rows().map(|_| MODEL_VERSION as usize)));

    columns.extend(load_columns(&rows().map(|row| row.load).collect::<Vec<_>>()));
    for entry in APPENDED_COLUMNS {
        if let Source::Rows(values) = entry.source {
            columns.push(Series { name: entry.name.to_owned(), values: values(&sweep.rows) });
        }
    }

    columns.sort_by_key(|column| {
        let figure = column.name.split('.').next();
        LEADING_FIGURES.iter().position(|leading| figure == Some(leading)).unwrap_or(LEADING_FIGURES.len())
    });
    columns.splice(..0, axis_columns(sweep));
    columns
}

/// Replaces the columns of the same names, and appends the others.
pub(crate) fn set_columns(columns: &mut Vec<Series>, new_columns: Vec<Series>) {
    for new in new_columns {
        match columns.iter_mut().find(|column| column.name == new.name) {
            Some(column) => *column = new,
            None => columns.push(new),
        }
    }
}

/// Returns true for the columns in money.
fn is_cost(column: &str) -> bool {
    column.split('.').next().is_some_and(|metric| metric == "cost" || metric.ends_with("_cost"))
}

/// Empties the costs in the `columns` of a sweep wherever a model has no price.
pub fn clear_unknown_costs(columns: &mut [Series], sweep: &SweepResult, focus: &Focus) {
    let is_unknown: Vec<bool> = sweep.rows.iter().map(|row| focus.lacks_cost(&sweep.axes, row)).collect();
    clear_costs(columns, &is_unknown);
}

/// Empties the costs of the rows that are marked in `is_unknown`. A zero or a partial sum would pass for the real cost.
pub(crate) fn clear_costs(columns: &mut [Series], is_unknown: &[bool]) {
    for series in columns.iter_mut().filter(|series| is_cost(&series.name)) {
        let Values::Real(values) = &mut series.values else { continue };
        for (value, _) in values.iter_mut().zip(is_unknown).filter(|(_, is_unknown)| **is_unknown) {
            *value = None;
        }
    }
}

/// Returns the columns that identify a point: its axes, its architecture and its team size.
fn axis_columns(sweep: &SweepResult) -> Vec<Series> {
    let rows = || sweep.rows.iter();
    let mut columns = Vec::new();
    for (index, path) in sweep.axes.iter().enumerate().filter(|(_, path)| !is_agents(path)) {
        columns.push(Series::text(path, rows().map(|row| row.axes.get(index).cloned().unwrap_or_default())));
    }
    if !sweep.axes.iter().any(|path| path == "architecture") {
        columns.push(Series::text("architecture", rows().map(|row| row.architecture.clone())));
    }
    columns.push(Series::whole("agents", rows().map(|row| row.agents as usize)));
    columns
}

/// Returns the numbers of runs by their ending, and the tokens and cost of the unfinished runs.
fn run_count_columns(sweep: &SweepResult) -> [Series; 6] {
    let rows = || sweep.rows.iter();
    [
        Series::whole("runs", rows().map(|row| row.runs)),
        Series::whole("completed", rows().map(|row| row.completed)),
        Series::whole("stalled", rows().map(|row| row.stalled)),
        Series::whole("timed_out", rows().map(|row| row.timed_out)),
        Series::real("unfinished_tokens".to_owned(), rows().map(|row| Some(row.unfinished.tokens))),
        Series::real(
            "unfinished_cost".to_owned(),
            rows().map(|row| (!row.lacks_prices()).then_some(row.unfinished.cost)),
        ),
    ]
}

/// Returns the columns that compare a point with its baseline.
fn speedup_columns(sweep: &SweepResult) -> Vec<Series> {
    let rows = || sweep.rows.iter();
    let mut columns = Vec::new();
    for (part, read) in SPEEDUP {
        columns.push(Series::real(format!("speedup.{part}"), rows().map(move |row| row.speedup.as_ref().map(read))));
    }
    columns.push(Series::text("baseline", rows().map(|_| sweep.baseline.clone())));
    columns.push(Series::real("token_multiplier".to_owned(), rows().map(|row| row.token_multiplier)));
    columns
}

/// Returns the columns of the scaling laws and bounds.
fn law_columns(sweep: &SweepResult) -> [Series; 5] {
    let rows = || sweep.rows.iter();
    [
        Series::real("amdahl_bound".to_owned(), rows().map(|row| Some(row.laws.amdahl))),
        Series::real("amdahl_share".to_owned(), rows().map(PointResult::amdahl_share)),
        Series::real("gustafson".to_owned(), rows().map(|row| Some(row.laws.gustafson))),
        Series::real("work_span_bound".to_owned(), rows().map(|row| Some(row.laws.work_span))),
        Series::real("greedy_bound".to_owned(), rows().map(|row| Some(row.laws.greedy))),
    ]
}

/// Returns one column for each part of the summary of the metric at `index`.
fn summary_columns(sweep: &SweepResult, index: usize) -> [Series; 7] {
    let metric = RequestMetric::named(METRICS[index].name);
    SUMMARY.map(|(part, read)| {
        let values = sweep.rows.iter().map(|row| {
            let summary = row.known_metric(index)?;
            // The interval of a figure of requests need not be symmetric.
            match (part, metric.and_then(|metric| row.request_metric(metric))) {
                ("ci95_low", Some(Estimate { low, .. })) => Some(low),
                ("ci95_high", Some(Estimate { high, .. })) => Some(high),
                _ => Some(read(summary)),
            }
        });
        Series::real(format!("{}.{part}", METRICS[index].name), values)
    })
}

/// Returns the columns of the load on each row's tightest resource.
pub(crate) fn load_columns(loads: &[Option<Load>]) -> Vec<Series> {
    let columns = APPENDED_COLUMNS.iter().filter_map(|entry| match entry.source {
        Source::Loads(values) => Some(Series { name: entry.name.to_owned(), values: values(loads) }),
        _ => None,
    });
    columns.collect()
}

/// Adds the columns that some rows take from the verdicts on their curves. A sweep without verdicts gets none.
pub fn add_curve_columns(columns: &mut Vec<Series>, verdicts: &Verdicts, rows: Range<usize>) {
    let Some(rows) = rows.map(|row| verdicts.row(row)).collect::<Option<Vec<_>>>() else { return };
    for entry in APPENDED_COLUMNS {
        if let Source::Curves(values) = entry.source {
            columns.push(Series { name: entry.name.to_owned(), values: values(&rows) });
        }
    }
}

/// Adds the column `advised` after the team size. `advised` and `rows` are indices among all rows of the sweep.
pub(crate) fn add_advised_column(columns: &mut Vec<Series>, advised: &[usize], rows: Range<usize>) {
    let advised: BTreeSet<usize> = advised.iter().copied().collect();
    let flags = rows.map(|row| advised.contains(&row).to_string());
    let place = columns.iter().position(|column| column.name == "agents").map_or(columns.len(), |agents| agents + 1);
    columns.insert(place, Series::text(ADVISED_COLUMN, flags));
}

/// Returns true for a column that needs all rows of the sweep: `advised`, `on_time`, and those that [`add_curve_columns`] adds.
pub fn is_decided_column(column: &str) -> bool {
    [ADVISED_COLUMN, ON_TIME_COLUMN].contains(&column) || is_curve_column(column)
}

fn is_curve_column(column: &str) -> bool {
    appended_columns::find(column).is_some_and(|entry| matches!(entry.source, Source::Curves(_)))
}

/// Returns the columns of the team's time: the parts of the budget, the causes of waiting, the named queues.
fn time_share_columns(sweep: &SweepResult, queues: &QueueNames) -> Vec<Series> {
    let budget = TimeBudget::default();
    let mut columns = Vec::new();
    for (index, (part, _)) in budget.parts().into_iter().enumerate() {
        columns.push(share_column(sweep, part, |shares| shares.parts[index]));
    }
    for (index, (cause, _)) in budget.waiting_by_cause.parts().into_iter().enumerate() {
        columns.push(share_column(sweep, &format!("waiting_{cause}"), |shares| shares.causes[index]));
    }

    for queue in queues.names() {
        columns.push(share_column(sweep, &format!("waiting_queue.{queue}"), |shares| {
            shares.queues.iter().find(|(name, _)| name == queue).map_or(0.0, |(_, share)| *share)
        }));
    }
    columns
}

/// Returns a column of time shares, which is empty for points without a completed run.
fn share_column(sweep: &SweepResult, name: &str, read: impl Fn(&TimeShares) -> f64) -> Series {
    let shares = sweep.rows.iter().map(|row| (row.completed > 0).then(|| read(&row.shares)));
    Series::real(format!("share.{name}"), shares)
}

/// Returns a text column that repeats the value of each point for every run of that point.
fn point_column(name: &str, points: &[(&PointResult, &[Metrics])], read: impl Fn(&PointResult) -> String) -> Series {
    Series::text(name, points.iter().flat_map(|(row, runs)| std::iter::repeat_n(read(row), runs.len())))
}

/// Returns the value of a metric in every run. The cells are empty for a stored point that did not record the metric.
fn run_column(metric: &Metric, points: &[(&PointResult, &[Metrics])]) -> Series {
    let values = points.iter().flat_map(|(row, runs)| {
        // A point without a completed run has no summary of any metric.
        let is_recorded = row.completed == 0 || row.metric(metric.name).is_some();
        runs.iter().map(move |run| if is_recorded { metric.known(run) } else { None })
    });
    Series::real(metric.name.to_owned(), values)
}

/// Returns the columns of single runs in the order of the files: axes, architecture, agents, replication, ending,
/// metrics, incidents, digest and model version.
pub fn run_series(sweep: &SweepResult, points: &[(&PointResult, &[Metrics])]) -> Vec<Series> {
    let mut columns = Vec::new();
    for (index, path) in sweep.axes.iter().enumerate().filter(|(_, path)| !is_agents(path)) {
        columns.push(point_column(path, points, |row| row.axes.get(index).cloned().unwrap_or_default()));
    }
    if !sweep.axes.iter().any(|path| path == "architecture") {
        columns.push(point_column("architecture", points, |row| row.architecture.clone()));
    }

    let runs = || points.iter().flat_map(|(_, runs)| runs.iter());
    // The agents of a run under load are the pool of all requests, whereas its row has the concurrency.
    let sizes = points.iter().flat_map(|(row, runs)| std::iter::repeat_n(row.agents as usize, runs.len()));
    columns.push(Series::whole("agents", sizes));
    columns.push(Series::whole("replication", points.iter().flat_map(|(_, runs)| 0..runs.len())));
    columns.push(Series::text("ending", runs().map(|run| run.ending.name().to_owned())));

    columns.extend(METRICS.iter().map(|metric| run_column(metric, points)));
    for incident in INCIDENTS {
        let counts = runs().map(|run| run.incidents.of(incident.kind) as usize);
        columns.push(Series::whole(incident.name, counts));
    }

    columns.push(Series::text("digest", runs().map(|run| run.digest().to_string())));
    columns.push(Series::whole("model_version", runs().map(|_| MODEL_VERSION as usize)));
    columns
}

/// Returns CSV with all digits; unknown values are empty.
pub fn to_csv(sweep: &SweepResult) -> String {
    table_csv(&series(sweep))
}

/// Returns a whole CSV file.
pub(crate) fn table_csv(series: &[Series]) -> String {
    csv_head(series) + &csv_rows(series)
}

/// Returns a JSON object for each row.
pub(crate) fn table_json(series: &[Series]) -> Value {
    (0..row_count(series)).map(|row| Value::from(row_object(series, row))).collect()
}

/// Returns the header line of a CSV file.
pub fn csv_head(series: &[Series]) -> String {
    table::csv(std::iter::once(series.iter().map(|series| series.name.as_str()).collect()))
}

/// Returns the lines of a CSV file below the header.
pub fn csv_rows(series: &[Series]) -> String {
    let mut writer = csv::Writer::from_writer(Vec::new());
    let mut text = String::new();
    for row in 0..row_count(series) {
        for series in series {
            text.clear();
            series.write_cell(row, &mut text);
            // Writing to memory does not fail; all lines have the same number of cells.
            let _ = writer.write_field(&text);
        }
        // An empty record ends the line.
        let _ = writer.write_record(None::<&[u8]>);
    }
    String::from_utf8(writer.into_inner().unwrap_or_default()).unwrap_or_default()
}

/// Returns JSON Lines: one object per row.
pub fn json_lines(series: &[Series]) -> String {
    (0..row_count(series)).map(|row| Value::from(row_object(series, row)).to_string() + "\n").collect()
}

fn row_count(series: &[Series]) -> usize {
    series.first().map_or(0, |series| match &series.values {
        Values::Text(values) => values.len(),
        Values::Whole(values) => values.len(),
        Values::Real(values) => values.len(),
    })
}

fn row_object(series: &[Series], row: usize) -> Map<String, Value> {
    series.iter().map(|series| (series.name.clone(), series.json(row))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::answer::data;
    use crate::report::sweeps::sweep_answer::SweepAnswer;
    use crate::report::tests::sweep;

    fn to_json(sweep: &SweepResult, command: &str) -> Value {
        let answer = &SweepAnswer::without_diagnosis(sweep);
        let frame = &data::Frame { headline: answer.headline(), ..data::Frame::default() };
        data::SweepDocument { answer, frame, columns: &series(sweep), is_unreliable: None, command }.of_teams()
    }

    #[test]
    fn the_documented_columns_are_present_and_no_name_repeats() {
        let series = series(&sweep());
        let names: Vec<&str> = series.iter().map(|series| series.name.as_str()).collect();
        assert_eq!(names[..4], ["architecture", "workload.kind", "agents", "makespan_s.mean"]);
        assert!(names.windows(4).any(|four| four == ["runs", "completed", "stalled", "timed_out"]), "{names:?}");

        for metric in METRICS {
            for part in ["mean", "sd", "ci95_low", "ci95_high", "p10", "p50", "p90"] {
                assert!(names.contains(&format!("{}.{part}", metric.name).as_str()), "{}.{part}", metric.name);
            }
        }
        for name in
            "speedup.mean speedup.ci95_low speedup.ci95_high baseline amdahl_bound work_span_bound digest".split(' ')
        {
            assert!(names.contains(&name), "{name}");
        }

        let unique: std::collections::BTreeSet<&str> = names.iter().copied().collect();
        assert_eq!(unique.len(), names.len());
    }

    #[test]
    fn unknown_values_are_empty_in_csv_and_null_in_json() {
        let sweep = sweep();
        let csv = to_csv(&sweep);
        let mut reader = csv::Reader::from_reader(csv.as_bytes());
        let index = |name: &str| series(&sweep).iter().position(|series| series.name == name).expect("a column");
        let makespan = index("makespan_s.mean");
        let kind = index("workload.kind");
        let rows: Vec<csv::StringRecord> = reader.records().collect::<Result<_, _>>().expect("even rows");
        assert_eq!(rows.len(), 6);
        assert_eq!((&rows[0][makespan], &rows[5][makespan]), ("120", ""));
        assert_eq!(&rows[0][kind], "a <b> & \"c\"");

        let json = to_json(&sweep, "brooks sweep try");
        assert_eq!(json["rows"][5]["makespan_s.mean"], Value::Null);
        assert_eq!(json["rows"][5]["share.work"], Value::Null);
        assert_eq!(json["rows"][4]["agents"], 2);
        assert_eq!(json["rows"][0]["speedup.ci95_high"], 1.02);
        assert_eq!((&json["schema_version"], &json["command"]), (&Value::from(1), &Value::from("brooks sweep try")));

        // A single run has no interval.
        let mut single = sweep.clone();
        if let Some(summary) = &mut single.rows[0].metrics[0] {
            summary.half_width = f64::INFINITY;
        }
        assert_eq!(to_json(&single, "")["rows"][0]["makespan_s.ci95_low"], Value::Null);
    }
}
