//! `verdicts.csv`: a row for each curve and law.

use crate::experiment::result::is_agents;
use crate::experiment::summary::SweepSummary;
use crate::report::sweeps::point_table::PointTable;
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::sweep_summary::curve_table::outcome_key;

/// Returns the columns of the file. Finding the main causes may take further runs.
pub(crate) fn verdict_series(summary: &SweepSummary) -> Vec<Series> {
    let checks = summary.study_law_checks();
    let rows: Vec<usize> = checks.iter().map(|check| check.curve.last_point()).collect();
    let causes = checks.iter().map(|check| check.cause.as_ref().map_or("", |cause| cause.kind.key).to_owned());

    let mut columns = axis_columns(summary, &rows);
    columns.extend([
        Series::text("law", checks.iter().map(|check| check.law.to_owned())),
        Series::text("verdict", checks.iter().map(|check| outcome_key(check.outcome).to_owned())),
        Series::real("agents".to_owned(), checks.iter().map(|check| Some(check.team?.agents.into()))),
        Series::real("predicted_speedup".to_owned(), checks.iter().map(|check| check.predicted)),
        Series::real("simulated_speedup".to_owned(), checks.iter().map(|check| Some(check.team?.speedup.estimate))),
        Series::text("main_cause", causes),
        Series::whole("curve_id", checks.iter().map(|check| check.curve.id)),
        Series::real("predicted_with_whole_tasks".to_owned(), checks.iter().map(|check| check.with_whole_tasks)),
    ]);
    columns
}

/// Returns the axes other than the size, and the architecture, with the names and values that `points.csv` has.
fn axis_columns(summary: &SweepSummary, rows: &[usize]) -> Vec<Series> {
    let mut paths = Vec::new();
    let mut columns = Vec::new();
    for (path, values) in summary.axis_values(rows) {
        paths.push(path.to_owned());
        if !is_agents(path) {
            columns.push(Series::text(path, values.into_iter().map(str::to_owned)));
        }
    }
    if paths.iter().all(|path| path != "architecture") {
        columns.push(Series::text("architecture", rows.iter().map(|&row| summary.architecture(row).to_owned())));
    }
    PointTable::new(&paths, &columns).select(&columns)
}
