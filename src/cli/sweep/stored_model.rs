//! Tables of stored results, labelled with the model that produced them and limited to the figures that it recorded.

use crate::cli::sweep::plan::PlanFile;
use crate::experiment::sweep::table_reader::PAIRING_COLUMNS;
use crate::experiment::sweep::{model1, model1_part};
use crate::experiment::{PointResult, SweepResult};
use crate::record::{Metrics, is_appended, is_of_requests, is_of_stream_tail};
use crate::report::parquet;
use crate::report::rows::{self, Series};

/// Returns the columns of the table of points.
pub(super) fn series(sweep: &SweepResult, model: u32) -> Vec<Series> {
    restrict(rows::series(sweep), sweep, model)
}

/// Returns the columns of the table of single runs.
pub(super) fn run_series(head: &SweepResult, points: &[(&PointResult, &[Metrics])], model: u32) -> Vec<Series> {
    let mut all = restrict(rows::run_series(head, points), head, model);
    if model == 1
        && let Some(digests) = all.iter_mut().find(|series| series.name == "digest")
    {
        let runs = points.iter().flat_map(|(_, runs)| *runs);
        digests.values = rows::Values::Text(runs.map(|run| model1_part::run_digest(run).to_string()).collect());
    }
    all
}

/// Labels the JSON document of a sweep, of which only the axes are read.
pub(in crate::cli) fn to_json(mut document: serde_json::Value, sweep: &SweepResult, model: u32) -> serde_json::Value {
    document["model_version"] = model.into();
    for row in document["rows"].as_array_mut().into_iter().flatten().filter_map(serde_json::Value::as_object_mut) {
        row.retain(|column, _| is_recorded(column, sweep, model));
        row.insert("model_version".to_owned(), model.into());
    }
    document
}

fn is_recorded(column: &str, head: &SweepResult, model: u32) -> bool {
    // Rows of models before 5 have no batch means and no requests.
    let is_newer = model < 5 && (PAIRING_COLUMNS.contains(&column) || is_of_requests(column))
        || model < 8 && is_of_stream_tail(column)
        || model < 4 && is_appended(column)
        || model == 1 && model1::lacks(column);
    !is_newer || head.axes.iter().any(|axis| axis == column)
}

/// Returns the metadata of the Parquet files.
pub(super) fn about(plan: &PlanFile) -> Vec<(String, String)> {
    let mut about = parquet::about(&plan.head(), Some(&plan.plan));
    for (key, value) in &mut about {
        match key.as_str() {
            "brooks.version" => value.clone_from(&plan.brooks),
            "brooks.model_version" => *value = plan.model_version.to_string(),
            _ => {}
        }
    }
    about
}

fn restrict(mut all: Vec<Series>, head: &SweepResult, model: u32) -> Vec<Series> {
    all.retain(|series| is_recorded(&series.name, head, model));
    for series in &mut all {
        if let ("model_version", rows::Values::Whole(values)) = (series.name.as_str(), &mut series.values) {
            values.fill(model.into());
        }
    }
    all
}
