//! The answer for programs: the CSV and JSON of any sweep, with the figures of a workflow.

use serde_json::{Value, json};

use crate::prediction::what_if::{RANGED, RecordedWorkflow, TimeRanges, WorkflowRow, WorkflowSweep};
use crate::report::recordings::program_steps;
use crate::report::recordings::workflow::alternative;
use crate::report::recordings::workflow::{application, pool, servers, suggestions};
use crate::report::sweeps::answer_rows;
use crate::report::sweeps::rows::{self, Series};
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::wording::ledger;

/// Returns the columns that a workflow adds to the rows of a sweep. In the CSV they come before the flags.
fn workflow_columns(answer: &WorkflowSweep) -> Vec<Series> {
    let mut columns = vec![
        column(answer, "failed_share".to_owned(), &|row| Some(row.stats.failed_share)),
        column(answer, "sustained_requests_per_minute".to_owned(), &WorkflowRow::sustained),
    ];
    // The low end assumes that all unordered steps overlap. The high end allows only the overlaps that were recorded.
    columns.extend(range_columns(answer, ["independent", "as_recorded"], |row| row.ranges));
    columns
}

/// Returns the range of each time over everything that the recording leaves open, such as shared servers. In the CSV
/// these columns follow the flags `order_unknown` and `unreliable`.
fn bound_columns(answer: &WorkflowSweep) -> Vec<Series> {
    range_columns(answer, ["range_low", "range_high"], WorkflowRow::all_bounds)
}

fn utilisation_column(answer: &WorkflowSweep) -> Series {
    column(answer, "utilisation".to_owned(), &|row| row.tightest()?.utilisation)
}

fn column(answer: &WorkflowSweep, name: String, read: &dyn Fn(&WorkflowRow) -> Option<f64>) -> Series {
    Series::real(name, answer.rows.iter().map(read))
}

fn flag_column(answer: &WorkflowSweep, name: &str, read: &dyn Fn(&WorkflowRow) -> bool) -> Series {
    Series::flags(name, answer.rows.iter().map(read))
}

/// Returns two columns for each time in [`RANGED`]: the low and the high end of its range.
fn range_columns(
    answer: &WorkflowSweep,
    [low, high]: [&str; 2],
    ranges: fn(&WorkflowRow) -> TimeRanges,
) -> Vec<Series> {
    let mut columns = Vec::new();
    for (index, metric) in RANGED.iter().enumerate() {
        let range = |row: &WorkflowRow| ranges(row)[index];
        columns.push(column(answer, format!("{metric}.{low}"), &|row| range(row).map(|(shortest, _)| shortest)));
        columns.push(column(answer, format!("{metric}.{high}"), &|row| range(row).map(|(_, longest)| longest)));
    }
    columns
}

/// Returns the figures of a program's steps, on the rows that have the recorded size.
fn recorded_step_columns(answer: &WorkflowSweep) -> Vec<Series> {
    let is_recorded = |row: usize| !answer.is_changed && answer.current_row() == Some(row);
    let steps: Vec<_> = (0..answer.rows.len()).map(|row| is_recorded(row).then_some(&answer.program_steps)).collect();
    program_steps::columns(&steps).into_iter().map(|(name, values)| Series::real(name, values.into_iter())).collect()
}

/// Returns the columns of any sweep, and then those of a workflow.
pub(super) fn columns(answer: &WorkflowSweep, decided: &SweepAnswer<'_>) -> Vec<Series> {
    // A workflow has no prediction error, so its chance of being faster is either 0 or 1.
    let faster = answer.result.rows.iter().map(|row| row.speedup.map(|speedup| f64::from(speedup.estimate > 1.0)));

    let mut own = workflow_columns(answer);
    own.push(flag_column(answer, "order_unknown", &|row| row.doubt.is_some()));
    own.push(flag_column(answer, "unreliable", &|_| answer.is_unreliable()));
    own.extend(bound_columns(answer));
    own.push(flag_column(answer, "overloaded", &WorkflowRow::is_overloaded));
    own.push(utilisation_column(answer));
    own.push(column(answer, "cut_off_share".to_owned(), &|row| row.cut_off_share));
    own.push(Series::real("faster_than_baseline".to_owned(), faster));
    own.extend(recorded_step_columns(answer));

    let mut columns = answer_rows::columns(decided);
    rows::set_columns(&mut columns, own);
    columns
}

/// Adds the figures of a workflow to the JSON of a sweep.
pub(super) fn extend_json(document: &mut Value, answer: &WorkflowSweep) {
    document["ledger"] = answer.ledger.as_ref().map_or(Value::Null, ledger::to_json);
    document["servers"] = servers::to_json(answer);
    document["suggestions"] = suggestions::to_json(answer);
    document["slow_requests"] = answer.slow_requests.as_ref().map_or(Value::Null, application::slow_json);
    document["recorded"] = answer.recorded.as_ref().map_or(Value::Null, |recorded| recorded_json(answer, recorded));
    document["learned"] = answer.recorded.as_ref().map_or(Value::Null, learned_json);

    if let Some(ledger) = &answer.ledger
        && answer.pool().is_some()
    {
        document["learned"]["steps"] = ledger.calls.into();
        document["recorded"]["pool"] = pool::to_json(answer);
    }
    document["roles"] = answer.roles.clone().into();
    document["gustafson"] =
        answer.gustafson.as_ref().map(|check| json!({ "items": check.items, "time_s": check.seconds })).into();
}

fn recorded_json(answer: &WorkflowSweep, recorded: &RecordedWorkflow) -> Value {
    let (recorded_s, simulated_s) = recorded.reproduction.seconds;
    let stats = &recorded.stats;
    let failed = recorded.failed + recorded.unanswered;
    let failed_share = if recorded.unanswered == 0 {
        json!(stats.failed_share)
    } else {
        json!(failed as f64 / (recorded.requests() + recorded.unanswered) as f64)
    };
    json!({
        "agents": recorded.reproduction.agents, "duration_s": recorded_s, "active_s": recorded_s,
        "simulated_s": simulated_s, "calls": recorded.calls,
        "runs": recorded.runs, "failed_runs": failed, "runs_without_calls": recorded.without_calls,
        "trace": answer.result.scenario, "work_s": recorded.work.work, "tasks": recorded.tasks,
        "parallel_fraction": recorded.work.parallel_fraction, "request_p50_s": stats.p50(),
        "request_p95_s": stats.p95(), "request_cost": stats.cost, "failed_share": failed_share,
        "other_reading": alternative::to_json(answer),
    })
}

/// Returns the same keys as for a recorded session. A workflow repeats its recorded calls and learns no model, so the
/// figures about such a model are zero.
fn learned_json(recorded: &RecordedWorkflow) -> Value {
    json!({
        "from": "calls", "why_not_habits": "a workflow repeats its recorded calls", "runs": recorded.runs,
        "agents": recorded.reproduction.agents, "calls": recorded.calls.round() as u64, "steps": null,
        "tasks": recorded.tasks, "portions": 0, "sessions_drawn_again": 0, "sigma_between_runs": 0.0,
        "sigma_off": [0.0, 0.0],
    })
}
