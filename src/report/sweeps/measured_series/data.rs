//! A series for programs. Its columns have the names that they have in any sweep.

use serde_json::{Value, json};

use super::law_lines::{fitted_times, shown_laws};
use super::words::Noun;
use crate::experiment::summary::law_test::LawOutcome;
use crate::prediction::series::{MeasuredSize, RowSource, SeriesLaw, SeriesRow, SeriesSweep, WorkKind};
use crate::report::laws::fit::json_of_study;
use crate::report::sweeps::point_table::PointTable;
use crate::report::sweeps::rows::{Series, table_json};
use crate::report::with_header;

/// Returns the full table.
pub(crate) fn columns(sweep: &SeriesSweep) -> Vec<Series> {
    let rows = &sweep.rows;
    vec![
        Series::whole("agents", rows.iter().map(|row| row.size as usize)),
        Series::whole("runs", rows.iter().map(run_count)),
        // `brooks fit` leaves out the rows without a completed run, and so the estimates.
        Series::whole("completed", rows.iter().map(run_count)),
        figure(rows, "makespan_s.mean", |row| Some(row.figures.seconds())),
        figure(rows, "speedup.mean", |row| sweep.speedup(row)),
        figure(rows, "cost.mean", |row| row.figures.cost),
        figure(rows, "llm_calls.mean", |row| Some(row.figures.calls)),
        figure(rows, "input_tokens.mean", |row| row.figures.input_tokens),
        figure(rows, "output_tokens.mean", |row| row.figures.output_tokens),
        measured(rows, "makespan_s.min", |size| size.time_range().0),
        measured(rows, "makespan_s.max", |size| size.time_range().1),
        measured(rows, "failed_calls.mean", MeasuredSize::failed_calls),
        measured(rows, "peak_concurrency", |size| size.peak_concurrency().into()),
        measured(rows, "borrowed_replies", |size| size.replies.borrowed as f64),
        Series::text("source", rows.iter().map(|row| source_key(row.source).to_owned())),
        figure(rows, "span_s.mean", |row| Some(row.figures.span_seconds)),
    ]
}

/// Returns the columns of `points.csv`.
pub(crate) fn points(sweep: &SeriesSweep) -> Vec<Series> {
    let full = columns(sweep);
    let mut points = PointTable::new(&[], &full).select(&full);
    points.extend(full.into_iter().find(|column| column.name == "source"));
    points
}

fn run_count(row: &SeriesRow) -> usize {
    row.measured.as_ref().map_or(0, |size| size.runs.len())
}

/// Builds a column in which estimates are rounded to three significant digits.
fn figure(rows: &[SeriesRow], name: &str, read: impl Fn(&SeriesRow) -> Option<f64>) -> Series {
    let values = rows.iter().map(|row| match read(row)? {
        value if row.source == RowSource::Estimated => format!("{value:.2e}").parse().ok(),
        value => Some(value),
    });
    Series::real(name.to_owned(), values)
}

fn measured(rows: &[SeriesRow], name: &str, read: fn(&MeasuredSize) -> f64) -> Series {
    Series::real(name.to_owned(), rows.iter().map(|row| row.measured.as_ref().map(read)))
}

fn source_key(source: RowSource) -> &'static str {
    match source {
        RowSource::Recorded => "recorded",
        RowSource::Rehearsed => "rehearsed",
        RowSource::Estimated => "estimated",
    }
}

/// Returns the columns of `verdicts.csv`: a row for each law that applies.
pub(crate) fn verdicts(sweep: &SeriesSweep) -> Vec<Series> {
    let laws = shown_laws(sweep);
    let outcome = |law: &SeriesLaw| match law.outcome() {
        LawOutcome::Holds => "holds",
        LawOutcome::Undecided => "undecided",
        LawOutcome::Misses => "misses",
    };
    vec![
        Series::text("law", laws.iter().map(|law| law_key(law).to_owned())),
        Series::text("verdict", laws.iter().map(|law| outcome(law).to_owned())),
        Series::real("agents".to_owned(), laws.iter().map(|law| Some(law.test?.agents.into()))),
        Series::real("error".to_owned(), laws.iter().map(|law| Some(law.test?.error()))),
        Series::real("serial_share".to_owned(), laws.iter().map(|law| law.serial_share)),
    ]
}

fn law_key(law: &SeriesLaw) -> &'static str {
    if law.name == "usl" { "gunther" } else { law.name }
}

/// Returns the advised size in the form that the advised teams of any sweep have.
pub(super) fn chosen(sweep: &SeriesSweep) -> Value {
    let teams = sweep.advised.into_iter().map(|index| {
        let row = &sweep.rows[index];
        json!({
            "row": index, "agents": row.size, "architecture": null, "axes": { "agents": row.size.to_string() },
            "time_s": { "mean": row.figures.seconds(), "p10": null, "p90": null }, "tied_rows": [],
            "settled": sweep.doubts.is_empty(), "demand": null, "open": row.size == sweep.series.largest().size,
        })
    });
    teams.collect()
}

pub(super) fn json(sweep: &SeriesSweep, headline: &[String], command: &str) -> Value {
    let series = &sweep.series;
    let chosen = chosen(sweep);
    let agents = sweep.advised.map(|row| sweep.rows[row].size);
    let about = json!({
        "work": if series.work() == WorkKind::Grows { "grows" } else { "fixed" },
        "is_work_certain": series.is_work_certain() && !series.may_repeat_recorded_team(),
        "source": if series.is_rehearsed { "rehearsed" } else { "recorded" },
        "sizes": series.sizes().iter().map(|size| size.size).collect::<Vec<_>>(),
        "unestimated": sweep.unestimated,
        "borrowed_replies": series.sizes().iter().map(|size| size.replies.borrowed).sum::<u64>(),
        "token_exponent": sweep.laws.token_exponent,
        "fit": fitted_times(sweep).map(|study| json_of_study(study, Noun::new(sweep).plural())),
    });

    let contents = json!({
        "scenario": series.name,
        "headline": headline,
        "chosen": chosen,
        "advice": [{ "for": "", "agents": agents, "architecture": null, "text": headline.first() }],
        "series": about,
        "rows": table_json(&columns(sweep)),
        "verdicts": table_json(&verdicts(sweep)),
        "answer": { "headline": headline, "metric": "makespan_s", "advised": chosen, "chosen": chosen },
    });
    with_header(None, command, contents)
}
