//! Adds the learned rates and the likely ranges to JSON and CSV.

use serde_json::{Value, json};

use crate::experiment::SweepResult;
use crate::prediction::answer::Findings;
use crate::prediction::rates::chance_of_being_faster;
use crate::report::recordings::rates::{flags, pool_keys, request_cells, words};
use crate::report::sweeps::rows::{Series, Values, set_columns};
use crate::report::wording::ledger;
use crate::scenario::{AgentRates, RateEstimate, RecordedJob, RecordedRates};

/// Adds the learned rates to the JSON of any prediction.
pub(crate) fn add_to_answer(document: &mut Value, rates: &RecordedRates) {
    document["rates"] = to_json(&rates.job, &rates.agents);
    if rates.job.is_table() {
        pool_keys::extend_selection(document);
    }
}

/// Returns the value of the key `rates`.
pub(crate) fn to_json(job: &RecordedJob, agents: &AgentRates) -> Value {
    json!({
        "latency_s": estimate_json(Some(agents.latency)),
        "error_rate": estimate_json(Some(agents.error_rate)),
        "conflict_probability": estimate_json(agents.conflict_probability),
        "tasks": agents.tasks,
        "attempts": agents.attempts,
        "errors": agents.errors,
        "conflicts": agents.conflicts,
        "overlaps": agents.overlaps,
        "conflict_cost_s": agents.repair_seconds,
        "rate_limit": agents.rate_limit.map(|(per_minute, _)| per_minute),
        "flags": flags::for_job_and_agents(job, agents),
    })
}

/// An unknown probability may be anything from 0 to 1.
fn estimate_json(estimate: Option<RateEstimate>) -> Value {
    let (low, high) = estimate.map_or((0.0, 1.0), |estimate| (estimate.low, estimate.high));
    json!({ "estimate": estimate.map(|estimate| estimate.value), "ci95_low": low, "ci95_high": high })
}

/// Returns the cells of a row that differ from those of a plain sweep. The likely range of the time replaces the interval
/// of its mean.
fn replaced_cells(sweep: &SweepResult, findings: &Findings, index: usize) -> Vec<(String, Option<f64>)> {
    let likely_time = findings.likely_times.get(index).copied().flatten();
    let (low, high) = likely_time.unzip();
    let mut cells = vec![("makespan_s.ci95_low".to_owned(), low), ("makespan_s.ci95_high".to_owned(), high)];
    cells.extend(request_cells::cells(&sweep.rows[index], likely_time));
    cells
}

fn set_cells(series: &mut [Series], row: usize, cells: Vec<(String, Option<f64>)>) {
    for (name, value) in cells {
        let column = series.iter_mut().find(|column| column.name == name);
        if let Some(Series { values: Values::Real(values), .. }) = column {
            values[row] = value;
        }
    }
}

/// Fills the columns of requests in plain rows, such as those of a folder. Their intervals are those of the mean.
pub(crate) fn fill_request_columns(series: &mut [Series], sweep: &SweepResult) {
    for (index, row) in sweep.rows.iter().enumerate() {
        let interval = row.makespan().map(|time| (time.mean - time.half_width, time.mean + time.half_width));
        set_cells(series, index, request_cells::cells(row, interval));
    }
}

/// Completes the columns of a sweep, if it is that of a recording of attempts.
pub(crate) fn complete_columns(series: &mut Vec<Series>, sweep: &SweepResult, findings: &Findings) {
    let Some(rates) = findings.rates() else { return };
    for index in 0..sweep.rows.len() {
        set_cells(series, index, replaced_cells(sweep, findings, index));
    }
    if rates.job.is_table() {
        pool_keys::add_columns(series, sweep, &rates.job);
    }

    let likely_time = |index: usize| findings.likely_times.get(index).copied().flatten();
    let chances = sweep.rows.iter().enumerate().map(|(index, row)| chance_of_being_faster(row, likely_time(index)));
    series.push(Series::real("faster_than_baseline".to_owned(), chances));
    set_columns(series, vec![Series::flags("unreliable", sweep.rows.iter().map(|_| rates.job.check.is_unreliable()))]);
}

/// Adds the keys that every recording has to the JSON of such a sweep.
pub(crate) fn add_recording(document: &mut Value, rates: &RecordedRates) {
    let RecordedRates { agents, job, .. } = rates;
    document["recorded"] = json!({
        "trace": job.trace, "agents": job.agents, "tasks": job.tasks,
        "duration_s": job.seconds, "active_s": job.seconds, "simulated_s": job.check.simulated_seconds(),
        "work_s": agents.latency.value * job.tasks as f64, "parallel_fraction": job.parallel_fraction(),
    });
    document["learned"] = json!({
        "from": "attempts", "why_not_habits": "each call is one attempt at a task", "runs": 1, "agents": job.agents,
        "calls": job.calls, "steps": job.calls, "tasks": job.tasks, "portions": 0, "sessions_drawn_again": 0,
        "sigma_between_runs": null, "sigma_off": [null, null],
    });
    document["assumptions"] = words::assumptions(job, agents).into();
    document["ledger"] = rates.ledger.as_ref().map_or(Value::Null, ledger::to_json);
    if job.is_table() {
        pool_keys::extend_json(document, rates);
    }
}
