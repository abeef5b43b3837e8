//! Adds the learned rates and the likely ranges to JSON and CSV.

use serde_json::{Value, json};

use crate::experiment::SweepResult;
use crate::prediction::answer::Findings;
use crate::report::recordings::rates::{flags, pool_keys, words};
use crate::report::recordings::reproduction::mark_unreliable;
use crate::report::sweeps::rows::{Series, Values};
use crate::report::wording::ledger;
use crate::scenario::{AgentRates, RateEstimate, RecordedJob, RecordedRates};

const TIME_ENDS: [&str; 2] = ["makespan_s.ci95_low", "makespan_s.ci95_high"];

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

/// Returns the low and the high end of each row's likely range, which replace the interval of its mean.
fn time_ends(findings: &Findings) -> [Vec<Option<f64>>; 2] {
    let (lows, highs) = findings.likely_times.iter().map(|range| range.unzip()).unzip();
    [lows, highs]
}

/// Completes the columns of a sweep, if it is that of a recording of attempts.
pub(crate) fn extend_csv(series: &mut Vec<Series>, sweep: &SweepResult, findings: &Findings) {
    let Some(rates) = findings.rates() else { return };
    for (name, values) in TIME_ENDS.into_iter().zip(time_ends(findings)) {
        if let Some(column) = series.iter_mut().find(|column| column.name == name) {
            column.values = Values::Real(values);
        }
    }
    if rates.job.is_table() {
        pool_keys::extend_csv(series, sweep, &rates.job);
    }
}

/// Completes the JSON of such a sweep with the keys that every recording has.
pub(crate) fn extend_json(document: &mut Value, sweep: &SweepResult, findings: &Findings) {
    let Some(rates) = findings.rates() else { return };
    for (name, values) in TIME_ENDS.into_iter().zip(time_ends(findings)) {
        for (index, value) in values.into_iter().enumerate() {
            document["rows"][index][name] = value.into();
        }
    }
    for (index, row) in sweep.rows.iter().enumerate() {
        let is_faster = row.speedup.map(|speedup| f64::from(speedup.estimate > 1.0));
        document["rows"][index]["faster_than_baseline"] = is_faster.into();
    }

    let RecordedRates { agents, job, .. } = rates;
    document["recorded"] = json!({
        "trace": job.trace, "agents": job.agents, "tasks": job.tasks,
        "duration_s": job.seconds, "active_s": job.seconds, "simulated_s": job.check.simulated_seconds(),
        "work_s": agents.latency.value * job.tasks as f64, "parallel_fraction": job.parallel_fraction(),
    });
    document["learned"] = json!({
        "from": "attempts", "why_not_habits": "each call is one attempt at a task", "runs": 1, "agents": job.agents,
        "calls": job.calls, "steps": job.calls, "tasks": job.tasks, "portions": 0, "sessions_drawn_again": 0,
        "sigma_between_runs": 0.0, "sigma_off": [0.0, 0.0],
    });
    document["assumptions"] = words::assumptions(job, agents).into();
    document["ledger"] = rates.ledger.as_ref().map_or(Value::Null, ledger::to_json);
    if job.is_table() {
        pool_keys::extend_json(document, sweep, rates);
    }
    mark_unreliable(document, job.check.is_unreliable());
}
