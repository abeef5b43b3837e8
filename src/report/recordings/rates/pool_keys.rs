//! Gives the sweep of a table with conflicts the keys and columns of a worker pool.
//!
//! One program's log is a pool on a day without conflicts, and a script has to read both answers. As in a pool, the
//! whole job counts as one request.

use serde_json::{Value, json};

use crate::experiment::requests::RequestMetric;
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::what_if::RANGED;
use crate::report::recordings::rates::request_cells;
use crate::report::sweeps::rows::{Series, Values, set_columns};
use crate::scenario::{RecordedJob, RecordedRates};

/// Returns the cells that a pool adds to a row, in the order of its columns.
fn cells(row: &PointResult, job: &RecordedJob) -> Vec<(String, Value)> {
    let failed_share = 1.0 - row.completed as f64 / row.runs as f64;
    let mut cells = vec![("failed_share".to_owned(), json!(failed_share))];
    cells.push(("sustained_requests_per_minute".to_owned(), Value::Null));
    cells.extend(bounds(row, ["independent", "as_recorded"]));
    cells.push(("order_unknown".to_owned(), json!(false)));
    cells.push(("unreliable".to_owned(), json!(job.check.is_unreliable())));
    cells.extend(bounds(row, ["range_low", "range_high"]));
    cells.push(("overloaded".to_owned(), json!(false)));
    cells
}

/// Returns the bounds of each time over the possible orders of the tasks. There is one order, so both are equal.
fn bounds(row: &PointResult, ends: [&str; 2]) -> Vec<(String, Value)> {
    let mut cells = Vec::new();
    for metric in RANGED {
        let time = request_cells::time(row, RequestMetric::named(metric).unwrap_or(RequestMetric::Mean));
        cells.extend(ends.map(|end| (format!("{metric}.{end}"), json!(time))));
    }
    cells
}

pub(super) fn extend_csv(series: &mut Vec<Series>, sweep: &SweepResult, job: &RecordedJob) {
    let rows: Vec<_> = sweep.rows.iter().map(|row| cells(row, job)).collect();
    let mut added = Vec::new();
    for (index, (name, first)) in rows.first().into_iter().flatten().enumerate() {
        let column = rows.iter().map(|row| &row[index].1);
        let values = if first.is_boolean() {
            Values::Text(column.map(Value::to_string).collect())
        } else {
            Values::Real(column.map(Value::as_f64).collect())
        };
        added.push(Series { name: name.clone(), values });
    }

    set_columns(series, added);
}

pub(super) fn extend_json(document: &mut Value, sweep: &SweepResult, rates: &RecordedRates) {
    let RecordedRates { agents, job, .. } = rates;
    for (index, row) in sweep.rows.iter().enumerate() {
        for (name, value) in cells(row, job) {
            document["rows"][index][name] = value;
        }
        document["rows"][index]["cut_off_share"] = Value::Null;
    }

    let limit = agents.rate_limit.map(|(rate, burst)| json!({ "requests_per_minute": rate, "burst": burst }));
    let recorded = json!({
        "calls": job.calls, "runs": 1, "failed_runs": 0, "runs_without_calls": 0, "failed_share": 0.0,
        "request_p50_s": job.seconds, "request_p95_s": job.seconds, "request_cost": job.cost, "other_reading": null,
        "pool": {
            "workers": job.agents, "failed_tasks": job.failed_tasks, "refusals": agents.refusals, "rate_limit": limit,
        },
    });
    add_keys(&mut document["recorded"], &recorded);

    let of_workflows = json!({
        "servers": [], "roles": [], "steps": [], "slow_requests": null, "gustafson": null, "prompt_jump": null,
        "suggestions": { "row": 0, "sampled": false, "changes": [] },
        "slots": { "swept": [], "advice": [], "loads": [] },
    });
    add_keys(document, &of_workflows);
    document["answer"]["assumes_independent"] = json!([]);
}

/// Gives each team in the JSON of `optimal` the figures of its one request.
pub(super) fn extend_selection(document: &mut Value) {
    let Some(unit) = document.get("cost_unit") else { return };
    let (known, unknown) =
        if unit == "$" { ("request_cost", "request_tokens") } else { ("request_tokens", "request_cost") };
    for key in ["best", "advised", "indistinguishable", "front", "teams"] {
        let teams = match document.get_mut(key) {
            Some(Value::Array(teams)) => &mut teams[..],
            Some(team @ Value::Object(_)) => std::slice::from_mut(team),
            _ => continue,
        };
        for team in teams {
            team["request_mean_s"] = team["makespan_s"].clone();
            team[known] = team["cost"].clone();
            team[unknown] = Value::Null;
        }
    }
}

fn add_keys(object: &mut Value, added: &Value) {
    for (key, value) in added.as_object().into_iter().flatten() {
        object[key] = value.clone();
    }
}
