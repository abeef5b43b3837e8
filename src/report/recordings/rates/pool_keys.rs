//! Gives the sweep of a table with conflicts the keys and columns of a worker pool.
//!
//! One program's log is a pool on a day without conflicts, and a script has to read both answers. As in a pool, the
//! whole job counts as one request.

use serde_json::{Value, json};

use crate::experiment::SweepResult;
use crate::experiment::requests::RequestMetric;
use crate::prediction::what_if::RANGED;
use crate::report::recordings::rates::request_cells;
use crate::report::sweeps::rows::{Series, set_columns};
use crate::scenario::{RecordedJob, RecordedRates};

/// Adds the columns of a pool, in their order.
pub(super) fn add_columns(series: &mut Vec<Series>, sweep: &SweepResult, job: &RecordedJob) {
    let unknown = |name: &str| Series::real(name.to_owned(), sweep.rows.iter().map(|_| None));
    let flag = |name: &str, value: bool| Series::flags(name, sweep.rows.iter().map(|_| value));
    let failed_shares = sweep.rows.iter().map(|row| Some(1.0 - row.completed as f64 / row.runs as f64));

    let mut added =
        vec![Series::real("failed_share".to_owned(), failed_shares), unknown("sustained_requests_per_minute")];
    added.extend(bounds(sweep, ["independent", "as_recorded"]));
    added.extend([flag("order_unknown", false), flag("unreliable", job.check.is_unreliable())]);
    added.extend(bounds(sweep, ["range_low", "range_high"]));
    added.extend([flag("overloaded", false), unknown("cut_off_share")]);
    set_columns(series, added);
}

/// Returns the bounds of each time over the possible orders of the tasks. There is one order, so both are equal.
fn bounds(sweep: &SweepResult, ends: [&str; 2]) -> Vec<Series> {
    let mut columns = Vec::new();
    for name in RANGED {
        let metric = RequestMetric::named(name).unwrap_or(RequestMetric::Mean);
        let times = sweep.rows.iter().map(|row| request_cells::time(row, metric));
        columns.extend(ends.map(|end| Series::real(format!("{name}.{end}"), times.clone())));
    }
    columns
}

pub(super) fn extend_json(document: &mut Value, rates: &RecordedRates) {
    let RecordedRates { agents, job, .. } = rates;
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
