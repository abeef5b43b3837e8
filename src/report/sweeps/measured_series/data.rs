//! A series for programs. Its columns have the names that they have in any sweep.

use serde_json::{Map, Value, json};

use super::headline::first_line;
use super::law_lines::{fitted_times, shown_laws};
use super::words::{Noun, clock_name, measured_sizes};
use crate::experiment::summary::law_test::LawOutcome;
use crate::prediction::series::{
    Budget, MeasuredSize, RowSource, SeriesAnswer, SeriesLaw, SeriesRow, SeriesSweep, WorkKind,
};
use crate::report::laws::fit::json_of_study;
use crate::report::sweeps::brief::advised_column;
use crate::report::sweeps::point_table::PointTable;
use crate::report::sweeps::rows::{Series, table_json};
use crate::report::with_header;

/// The names that other columns have in any of the tables. The column of an axis with such a name gets a suffix.
const TAKEN_NAMES: [&str; 21] = [
    "advised",
    "borrowed_replies",
    "calls",
    "clock",
    "completed",
    "cost",
    "error",
    "exact",
    "input_tokens",
    "law",
    "output_tokens",
    "peak_concurrency",
    "requests_per_minute",
    "runs",
    "serial_share",
    "source",
    "speedup",
    "time",
    "time_s",
    "tokens_per_minute",
    "verdict",
];

/// A row with its curve.
type Point<'a> = (&'a SeriesSweep, &'a SeriesRow);

fn all_rows(answer: &SeriesAnswer) -> Vec<Point<'_>> {
    answer.curves.iter().flat_map(|curve| curve.rows.iter().map(move |row| (curve, row))).collect()
}

fn column_of_axis(name: &str) -> String {
    if TAKEN_NAMES.contains(&name) { format!("{name}_axis") } else { name.to_owned() }
}

/// Returns a column for each axis, with a cell for each of these curves.
fn axis_columns<'a>(answer: &SeriesAnswer, curves: &(impl Iterator<Item = &'a SeriesSweep> + Clone)) -> Vec<Series> {
    let mut columns = Vec::new();
    for name in &answer.axes {
        let values = curves.clone().map(|curve| curve.series.axes.get(name).unwrap_or_default().to_owned());
        columns.push(Series::text(&column_of_axis(name), values));
    }
    columns
}

/// Returns the full table.
pub(crate) fn columns(answer: &SeriesAnswer) -> Vec<Series> {
    let rows = &all_rows(answer);
    let mut columns = axis_columns(answer, &rows.iter().map(|(curve, _)| *curve));
    columns.extend([
        Series::whole("agents", rows.iter().map(|(_, row)| row.size as usize)),
        advised_column(rows.iter().map(|(curve, row)| curve.advised_size() == Some(row.size))),
        figure(rows, "makespan_s.mean", |_, row| Some(row.figures.seconds())),
        figure(rows, "speedup.mean", SeriesSweep::speedup),
        figure(rows, "cost.mean", |_, row| row.figures.cost),
        Series::whole("runs", rows.iter().map(|(_, row)| run_count(row))),
        // `brooks fit` leaves out the rows without a completed run, and so the estimates.
        Series::whole("completed", rows.iter().map(|(_, row)| run_count(row))),
        figure(rows, "llm_calls.mean", |_, row| Some(row.figures.calls)),
        figure(rows, "input_tokens.mean", |_, row| row.figures.input_tokens),
        figure(rows, "output_tokens.mean", |_, row| row.figures.output_tokens),
        measured(rows, "makespan_s.min", |size| Some(size.time_range().0)),
        measured(rows, "makespan_s.max", |size| Some(size.time_range().1)),
        measured(rows, "cost.min", |size| Some(size.cost_range?.0)),
        measured(rows, "cost.max", |size| Some(size.cost_range?.1)),
        measured(rows, "failed_calls.mean", |size| Some(size.failed_calls())),
        measured(rows, "peak_concurrency", |size| Some(size.peak_concurrency().into())),
        measured(rows, "requests_per_minute", |size| Some(size.demand().requests as f64)),
        measured(rows, "tokens_per_minute", |size| Some(size.demand().tokens? as f64)),
        measured(rows, "borrowed_replies", |size| Some(size.replies.borrowed as f64)),
        Series::text("source", rows.iter().map(|(_, row)| source_key(row.source).to_owned())),
        Series::text("clock", rows.iter().map(|(_, row)| row.measured.as_ref().map_or("", clock_name).to_owned())),
        figure(rows, "span_s.mean", |_, row| Some(row.figures.span_seconds)),
        Series::flags("exact", rows.iter().map(|(_, row)| row.measured.as_ref().is_some_and(|size| size.is_exact))),
    ]);
    columns
}

/// Returns the columns of `points.csv`.
pub(crate) fn points(answer: &SeriesAnswer) -> Vec<Series> {
    const OWN_COLUMNS: [&str; 5] = ["peak_concurrency", "requests_per_minute", "tokens_per_minute", "source", "clock"];

    let full = columns(answer);
    let axes: Vec<String> = answer.axes.iter().map(|name| column_of_axis(name)).collect();
    let mut points = PointTable::new(&axes, &full).select(&full);
    points.extend(full.into_iter().filter(|column| OWN_COLUMNS.contains(&column.name.as_str())));
    points
}

fn run_count(row: &SeriesRow) -> usize {
    row.measured.as_ref().map_or(0, |size| size.runs.len())
}

/// Builds a column in which estimates are rounded to three significant digits.
fn figure(rows: &[Point<'_>], name: &str, read: fn(&SeriesSweep, &SeriesRow) -> Option<f64>) -> Series {
    let values = rows.iter().map(|(curve, row)| match read(curve, row)? {
        value if row.source == RowSource::Estimated => format!("{value:.2e}").parse().ok(),
        value => Some(value),
    });
    Series::real(name.to_owned(), values)
}

fn measured(rows: &[Point<'_>], name: &str, read: fn(&MeasuredSize) -> Option<f64>) -> Series {
    Series::real(name.to_owned(), rows.iter().map(|(_, row)| read(row.measured.as_ref()?)))
}

fn source_key(source: RowSource) -> &'static str {
    match source {
        RowSource::Recorded => "recorded",
        RowSource::Rehearsed => "rehearsed",
        RowSource::Estimated => "estimated",
    }
}

/// Returns the columns of `verdicts.csv`: a row for each curve, and each law that applies to it.
pub(crate) fn verdicts(answer: &SeriesAnswer) -> Vec<Series> {
    let laws_by_curve = answer.curves.iter().flat_map(|curve| shown_laws(curve).iter().map(move |law| (curve, law)));
    let (curves, laws): (Vec<&SeriesSweep>, Vec<&SeriesLaw>) = laws_by_curve.unzip();

    let mut columns = axis_columns(answer, &curves.iter().copied());
    columns.extend([
        Series::text("law", laws.iter().map(|law| law_key(law).to_owned())),
        Series::text("verdict", laws.iter().map(|law| outcome_key(law).to_owned())),
        Series::real("agents".to_owned(), laws.iter().map(|law| Some(law.test?.agents.into()))),
        Series::real("error".to_owned(), laws.iter().map(|law| Some(law.test?.error()))),
        Series::real("serial_share".to_owned(), laws.iter().map(|law| law.serial_share)),
    ]);
    columns
}

fn law_key(law: &SeriesLaw) -> &'static str {
    if law.name == "usl" { "gunther" } else { law.name }
}

fn outcome_key(law: &SeriesLaw) -> &'static str {
    match law.outcome() {
        LawOutcome::Holds => "holds",
        LawOutcome::Undecided => "undecided",
        LawOutcome::Misses => "misses",
    }
}

/// Returns the advised size of each curve, in the form that the advised teams of any sweep have.
pub(super) fn chosen(answer: &SeriesAnswer) -> Value {
    let mut teams = Vec::new();
    for (index, (curve, row)) in all_rows(answer).into_iter().enumerate() {
        let Some(size) = &row.measured else { continue };
        if curve.advised_size() != Some(row.size) {
            continue;
        }

        let axes = curve.series.axes.clone().with("agents", &row.size.to_string());
        let [p10, p90] = [0.1, 0.9].map(|share| (size.runs.len() > 1).then(|| size.seconds_within(share)));
        let demand = size.demand();
        let stops_at_deadline = answer.limits.deadline.is_some() && curve.series.work() == WorkKind::Fixed;
        teams.push(json!({
            "row": index, "agents": row.size, "architecture": null, "axes": axes,
            "time_s": { "mean": row.figures.seconds(), "p10": p10, "p90": p90 }, "tied_rows": [],
            "settled": curve.doubts.is_empty(),
            "demand": { "requests_per_minute": demand.requests, "tokens_per_minute": demand.tokens },
            "open": row.size == curve.series.largest().size && !stops_at_deadline,
        }));
    }
    teams.into()
}

fn describe_curve(curve: &SeriesSweep) -> Value {
    let series = &curve.series;
    json!({
        "work": if series.work() == WorkKind::Grows { "grows" } else { "fixed" },
        "is_work_certain": series.is_work_certain() && !series.may_repeat_recorded_team(),
        "sizes": series.sizes().iter().map(|size| size.size).collect::<Vec<_>>(),
        "unestimated": curve.unestimated,
        "token_exponent": curve.laws.token_exponent,
        "fit": fitted_times(curve).map(|study| json_of_study(study, Noun::new(curve).plural())),
        "axes": series.axes,
    })
}

/// Returns the key `series`. It repeats each key of the curves on which all of them agree, and is null otherwise.
fn describe_series(answer: &SeriesAnswer) -> Value {
    let curves: Vec<Value> = answer.curves.iter().map(describe_curve).collect();
    let mut about = Map::new();
    for (key, value) in curves[0].as_object().into_iter().flatten() {
        let is_shared = curves.iter().all(|curve| curve[key] == *value);
        about.insert(key.clone(), if is_shared { value.clone() } else { Value::Null });
    }

    let mut about = Value::Object(about);
    about["axes"] = json!(answer.axes);
    about["source"] = if answer.is_rehearsed() { "rehearsed" } else { "recorded" }.into();
    about["borrowed_replies"] = measured_sizes(answer).map(|size| size.replies.borrowed).sum::<u64>().into();
    about["priced_model"] = json!(answer.priced_model);
    about["deadline_s"] = json!(answer.limits.deadline);
    about["budget"] = json!(answer.limits.budget.map(Budget::amount));
    about["curves"] = curves.into();
    about
}

pub(super) fn json(answer: &SeriesAnswer, headline: &[String], command: &str) -> Value {
    let chosen = chosen(answer);
    let advice = answer.curves.iter().map(|curve| {
        let condition = curve.series.axes.to_string();
        json!({ "for": condition, "agents": curve.advised_size(), "architecture": null, "text": first_line(answer, curve) })
    });

    let contents = json!({
        "scenario": answer.first().series.name,
        "headline": headline,
        "chosen": chosen,
        "advice": advice.collect::<Value>(),
        "series": describe_series(answer),
        "rows": table_json(&columns(answer)),
        "verdicts": table_json(&verdicts(answer)),
        "answer": { "headline": headline, "metric": "makespan_s", "advised": chosen, "chosen": chosen },
    });
    with_header(None, command, contents)
}
