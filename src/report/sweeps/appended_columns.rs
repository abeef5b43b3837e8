//! The columns that stored sweeps may lack, in the order in which they were introduced.

use crate::experiment::PointResult;
use crate::experiment::requests::{LOAD_COLUMNS, Load, STEADY_COLUMN};
use crate::experiment::summary::verdict::RowVerdict;
use crate::experiment::sweep::table_reader::{EXTRAPOLATED_COLUMN, NO_BATCH_MEANS, PAIRING_COLUMNS};
use crate::report::sweeps::series::Values;
use crate::scenario::MODEL_AXIS;

/// `cli::stored::stored_model` uses this order to tell which columns an older model recorded. A new metric needs no
/// entry: its cells are empty in a stored sweep that lacks it.
pub(crate) static APPENDED_COLUMNS: &[AppendedColumn] = &[
    metric("quota_wait_s"),
    metric("person_tasks"),
    metric("escalated_tasks"),
    metric("request_p50_s"),
    metric("request_p95_s"),
    metric("request_cost"),
    metric("failed_requests"),
    column(PAIRING_COLUMNS[0], Source::Rows(dropped_flags), InPoints::Never),
    column(PAIRING_COLUMNS[1], Source::Rows(batch_means), InPoints::Never),
    metric("response_p95_s"),
    column(MODEL_AXIS, Source::Axis, InPoints::Never),
    metric("request_mean_s"),
    metric("request_p99_s"),
    metric("request_calls"),
    metric("request_tokens"),
    metric("request_success"),
    column(LOAD_COLUMNS[0], Source::Loads(utilisations), InPoints::WithRequests),
    column(LOAD_COLUMNS[1], Source::Loads(sustained_rates), InPoints::WithRequests),
    column(LOAD_COLUMNS[2], Source::Loads(overload_flags), InPoints::WithRequests),
    column("curve_id", Source::Curves(curve_ids), InPoints::Always),
    column("ceiling", Source::Curves(|rows| Values::real(rows, |row| row.ceiling)), InPoints::Always),
    column("gunther_predicted", Source::Curves(gunther_predictions), InPoints::Always),
    column("gunther_fitted", Source::Curves(|rows| Values::real(rows, |row| row.gunther_fitted)), InPoints::Always),
    column(STEADY_COLUMN, Source::Rows(steady_flags), InPoints::WithRequests),
    column(EXTRAPOLATED_COLUMN, Source::Rows(extrapolation_flags), InPoints::Never),
];

/// An entry of [`APPENDED_COLUMNS`].
pub(crate) struct AppendedColumn {
    pub(crate) name: &'static str,
    pub(crate) source: Source,
    pub(crate) in_points: InPoints,
}

/// Where the values of a column come from.
#[derive(Clone, Copy)]
pub(crate) enum Source {
    /// The row of `METRICS` with this name. It has one column in the table of runs, and one for each part of its summary
    /// in the table of points.
    Metric,
    /// An axis, if the sweep has it.
    Axis,
    /// The rows themselves.
    Rows(fn(&[PointResult]) -> Values),
    /// The load on each row's tightest resource.
    Loads(fn(&[Option<Load>]) -> Values),
    /// The verdict on each row's curve. A table without verdicts does not have the column.
    Curves(fn(&[RowVerdict]) -> Values),
}

/// Whether the short table, `points.csv`, repeats a column.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum InPoints {
    Never,
    /// Only for a workflow or a stream.
    WithRequests,
    Always,
}

const fn column(name: &'static str, source: Source, in_points: InPoints) -> AppendedColumn {
    AppendedColumn { name, source, in_points }
}

const fn metric(name: &'static str) -> AppendedColumn {
    column(name, Source::Metric, InPoints::Never)
}

/// Returns the index of the entry that a column belongs to. `request_cost.mean` belongs to the metric `request_cost`.
pub(crate) fn position(column: &str) -> Option<usize> {
    APPENDED_COLUMNS.iter().position(|entry| match entry.source {
        Source::Metric => column.split('.').next() == Some(entry.name),
        _ => column == entry.name,
    })
}

/// Returns the entry that a column belongs to, if it has one.
pub(crate) fn find(column: &str) -> Option<&'static AppendedColumn> {
    position(column).map(|index| &APPENDED_COLUMNS[index])
}

/// Marks the points that an adaptive sweep stopped early.
fn dropped_flags(rows: &[PointResult]) -> Values {
    Values::Whole(rows.iter().map(|row| row.batch_means.is_some_and(|batch| batch.is_dropped).into()).collect())
}

/// Returns the means of the batches into which each point's runs are divided, for paired comparisons.
fn batch_means(rows: &[PointResult]) -> Values {
    let batches = rows.iter().map(|row| row.batch_means);
    Values::Text(batches.map(|batch| batch.map_or(NO_BATCH_MEANS.to_owned(), |batch| batch.to_string())).collect())
}

fn utilisations(loads: &[Option<Load>]) -> Values {
    Values::real(loads, |load| load.as_ref()?.utilisation)
}

fn sustained_rates(loads: &[Option<Load>]) -> Values {
    Values::real(loads, |load| load.map(|load| load.sustained))
}

fn overload_flags(loads: &[Option<Load>]) -> Values {
    Values::Whole(loads.iter().map(|load| load.is_some_and(|load| load.is_overloaded).into()).collect())
}

/// Returns `true` or `false` for the rows whose requests keep coming, and nothing for the others.
fn steady_flags(rows: &[PointResult]) -> Values {
    let flags = rows.iter().map(|row| row.steadiness.map_or(String::new(), |found| found.is_steady.to_string()));
    Values::Text(flags.collect())
}

/// Returns `true` or `false` for the rows whose profile knows the load of its log, and nothing for the others.
fn extrapolation_flags(rows: &[PointResult]) -> Values {
    Values::Text(rows.iter().map(|row| row.is_extrapolated.map_or(String::new(), |flag| flag.to_string())).collect())
}

fn curve_ids(rows: &[RowVerdict]) -> Values {
    Values::Whole(rows.iter().map(|row| row.curve_id as i64).collect())
}

fn gunther_predictions(rows: &[RowVerdict]) -> Values {
    Values::real(rows, |row| row.gunther_predicted)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::sweep::model1;

    #[test]
    fn stored_tables_may_lack_the_listed_metrics() {
        for entry in APPENDED_COLUMNS.iter().filter(|entry| matches!(entry.source, Source::Metric)) {
            assert!(model1::is_later_metric(entry.name), "{}", entry.name);
        }
    }
}
