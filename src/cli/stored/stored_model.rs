//! Builds the tables of stored results, which may come from an older version of the simulation model. Each table is
//! labelled with that version, and has only the columns that the version recorded.

use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard::Shard;
use crate::experiment::requests::{LOAD_COLUMNS, STEADY_COLUMN};
use crate::experiment::sweep::model1;
use crate::experiment::sweep::table_reader::EXTRAPOLATED_COLUMN;
use crate::experiment::{PointResult, SweepResult};
use crate::record::Metrics;
use crate::report::sweeps::appended_columns;
use crate::report::sweeps::parquet;
use crate::report::sweeps::rows::{self, Series};

/// The model versions that appended columns to the tables, each with the first of its columns. An earlier model has
/// neither that column nor any after it. A metric that is newer than all of these has empty cells in a stored sweep
/// that did not record it.
const FIRST_APPENDED_COLUMNS: [(u32, &str); 6] = [
    (4, "quota_wait_s"),
    (5, "request_p50_s"),
    (8, "response_p95_s"),
    (10, "request_mean_s"),
    (11, STEADY_COLUMN),
    (12, EXTRAPOLATED_COLUMN),
];

/// Returns the rows that the current model has simulated for a stored sweep: those that a merge of shards has searched.
pub(in crate::cli) fn new_rows<'a>(plan: &PlanFile, searched: Option<&'a [usize]>) -> &'a [usize] {
    if plan.shard == Shard::WHOLE { &[] } else { searched.unwrap_or_default() }
}

/// Returns the columns of the table of single runs.
pub(in crate::cli) fn run_series(head: &SweepResult, points: &[(&PointResult, &[Metrics])], model: u32) -> Vec<Series> {
    let mut columns = adapt_to_model(rows::run_series(head, points), head, model, &[]);
    // Model 1 computed the digest of a run differently.
    if model == 1
        && let Some(digests) = columns.iter_mut().find(|series| series.name == "digest")
    {
        let runs = points.iter().flat_map(|(_, runs)| *runs);
        digests.values = rows::Values::Text(runs.map(|run| model1::run_digest(run).to_string()).collect());
    }
    columns
}

/// Labels the JSON document of a sweep with `model`, and removes the columns that this model did not record. Only the
/// axes of `sweep` are used.
pub(in crate::cli) fn to_json(
    mut document: serde_json::Value,
    sweep: &SweepResult,
    model: u32,
    new_rows: &[usize],
) -> serde_json::Value {
    document["model_version"] = model.into();
    let Some(rows) = document["rows"].as_array_mut() else { return document };
    for (index, row) in rows.iter_mut().filter_map(serde_json::Value::as_object_mut).enumerate() {
        // The answer for a workflow computes the load from the scenario, whatever the model.
        let has_computed_load = row.contains_key("failed_share");
        row.retain(|column, _| {
            is_recorded(column, sweep, model) || (has_computed_load && LOAD_COLUMNS.contains(&column.as_str()))
        });
        if !new_rows.contains(&index) {
            row.insert("model_version".to_owned(), model.into());
        }
    }
    document
}

/// Returns true if results of this model have the column. An axis is always kept, even if it has the name of a newer
/// column.
fn is_recorded(column: &str, head: &SweepResult, model: u32) -> bool {
    let is_axis = head.axes.iter().any(|axis| axis == column);
    is_axis || !model_predates_column(model, column)
}

/// Returns true if the column was introduced after this model version.
fn model_predates_column(model: u32, column: &str) -> bool {
    if model == 1 && model1::lacks(column) {
        return true;
    }
    let first_unrecorded = FIRST_APPENDED_COLUMNS.iter().find(|(since_model, _)| model < *since_model);
    let Some((_, first_unrecorded)) = first_unrecorded else { return false };
    appended_columns::position(column) >= appended_columns::position(first_unrecorded)
}

/// Returns the metadata of the Parquet files.
pub(in crate::cli) fn about(plan: &PlanFile) -> Vec<(String, String)> {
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

/// Removes the columns that `model` did not record, and labels all but the `new_rows` with `model`.
pub(in crate::cli) fn adapt_to_model(
    mut columns: Vec<Series>,
    head: &SweepResult,
    model: u32,
    new_rows: &[usize],
) -> Vec<Series> {
    columns.retain(|series| is_recorded(&series.name, head, model));
    for series in &mut columns {
        if let ("model_version", rows::Values::Whole(values)) = (series.name.as_str(), &mut series.values) {
            for (_, version) in values.iter_mut().enumerate().filter(|(row, _)| !new_rows.contains(row)) {
                *version = model.into();
            }
        }
    }
    columns
}
