//! Predictions of fitted curves at chosen team sizes, measured or not.

use serde_json::{Value, json};

use crate::report::laws::fit_words::plain;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::{Fit, MeasurementKind, Study};

/// Prediction of a fitted curve at one team size.
pub(in crate::report) struct Prediction {
    pub(super) n: f64,
    /// The estimate, in the unit of the measurements.
    pub(super) value: f64,
    /// The ends of the estimate's interval, ascending.
    ci95: Option<[f64; 2]>,
    pub(super) speedup: f64,
    shares: TimeShares,
    /// True if `n` is outside the measured sizes.
    pub(super) is_extrapolated: bool,
}

/// How a team spends its time, in the terms of the Universal Scalability Law (USL). The shares add up to 1.
pub(in crate::report) struct TimeShares {
    /// Work, equal to the efficiency.
    pub(in crate::report) work: f64,
    /// Waiting for serial work or for a shared resource, which a curve cannot tell apart.
    pub(in crate::report) contention: f64,
    /// Time that each pair of agents spends on keeping in sync.
    pub(in crate::report) coherency: f64,
}

impl TimeShares {
    /// Returns the shares of a team of `n` on a fitted curve.
    pub(in crate::report) fn of(fit: &Fit, n: f64) -> TimeShares {
        let work = fit.speedup(n) / n;
        // By the USL, n agents spend 1 + sigma (n - 1) + kappa n (n - 1) units of time for each unit of work. The last
        // term is the coherency. Other laws have no `kappa`, and so no coherency.
        let kappa = fit.estimate("kappa").map_or(0.0, |kappa| kappa.value);
        let coherency = kappa * n * (n - 1.0) * work;
        TimeShares { work, contention: (1.0 - work - coherency).max(0.0), coherency }
    }
}

/// Predicts the measurement at each of `sizes` by the best law. The result is empty if no law was fitted.
pub(in crate::report) fn predict(study: &Study, sizes: &[f64]) -> Vec<Prediction> {
    let Some(fitted) = study.best() else { return Vec::new() };
    let fit = &fitted.fit;
    let sample = &study.sample;
    let largest = sample.points.iter().map(|point| point.n).fold(1.0, f64::max);
    let smallest = sample.points.iter().map(|point| point.n).fold(largest, f64::min);

    let predictions = sizes.iter().map(|&n| {
        let x = fit.throughput(n);
        Prediction {
            n,
            value: sample.kind.convert(n, x),
            ci95: study.throughput_range(n).map(|range| in_measured_unit(sample.kind, n, range)),
            speedup: x / study.one,
            shares: TimeShares::of(fit, n),
            is_extrapolated: n > largest || n < smallest,
        }
    });
    predictions.collect()
}

/// Converts an interval of throughputs at size `n` to the unit of the measurements.
fn in_measured_unit(kind: MeasurementKind, n: f64, [low, high]: [f64; 2]) -> [f64; 2] {
    // A throughput cannot be negative. A time is its inverse, so the ends may swap.
    let ends = [low.max(0.0), high].map(|x| kind.convert(n, x));
    if ends[0] <= ends[1] { ends } else { [ends[1], ends[0]] }
}

/// Builds a table with one row per team size.
pub(in crate::report) fn table(study: &Study, sizes: &[f64], size_title: &str, value_title: &str) -> Table {
    let law = study.best().map(|fitted| fitted.fit.law.name);
    let has_ceiling = law == Some("saturation");
    let contention_title = match law {
        Some("saturation") => "waiting",
        Some("usl") => "contention",
        _ => "lost",
    };
    let mut table = Table::new(vec![
        Column::number("agents", size_title),
        Column::number("value", value_title),
        Column::text("ci95", "95 % interval"),
        Column::number("speedup", "speedup"),
        Column::number("work", "work"),
        Column::number("contention", contention_title),
        Column::number("coherency", "coherency"),
        Column::text("note", "note"),
    ]);

    for Prediction { n, value, ci95, speedup, shares, is_extrapolated } in predict(study, sizes) {
        // The warning that the curve may level off applies only above the measured sizes, and only if the curve has
        // neither a ceiling nor a decline yet.
        let is_below_measured_sizes = study.sample.points.iter().any(|point| point.n > n);
        let note = if !is_extrapolated {
            ""
        } else if has_ceiling || study.declines() || is_below_measured_sizes {
            "beyond the data"
        } else {
            "beyond the data; gains may stop sooner"
        };
        table.push(vec![
            Cell::number(n, plain(n)),
            number_cell(value),
            Cell::text(ci95.map_or(number::NONE.to_owned(), shown_interval)),
            Cell::speedup(Some(speedup)),
            share_cell(shares.work),
            share_cell(shares.contention),
            share_cell(shares.coherency),
            Cell::text(note),
        ]);
    }

    let has_coherency = study.best().is_some_and(|fitted| fitted.fit.estimate("kappa").is_some());
    table.retain(|column, cells| match column.key.as_str() {
        "coherency" => has_coherency,
        "note" => cells.iter().any(|cell| !cell.raw.is_empty()),
        _ => true,
    });
    table
}

fn share_cell(share: f64) -> Cell {
    Cell::number(share, number::percent(share))
}

fn shown_interval(ends: [f64; 2]) -> String {
    let [low, high] = ends.map(|end| if end.is_finite() { number::significant(end) } else { "no end".to_owned() });
    format!("[{low}, {high}]")
}

pub(in crate::report) fn to_json(study: &Study, sizes: &[f64]) -> Vec<Value> {
    predict(study, sizes).iter().map(prediction_json).collect()
}

fn prediction_json(prediction: &Prediction) -> Value {
    let Prediction { n, value, ci95, speedup, ref shares, is_extrapolated } = *prediction;
    json!({
        "agents": n, "value": finite_or_null(value), "ci95": ci95.map(|ends| ends.map(finite_or_null)),
        "speedup": finite_or_null(speedup), "work": finite_or_null(shares.work),
        "contention": finite_or_null(shares.contention), "coherency": finite_or_null(shares.coherency),
        "measured_range": !is_extrapolated,
    })
}

/// Returns a number, or null if it is not finite.
fn finite_or_null(value: f64) -> Value {
    if value.is_finite() { Value::from(value) } else { Value::Null }
}

pub(super) fn number_cell(value: f64) -> Cell {
    Cell::number(value, number::significant(value))
}
