//! The answer for programs: the CSV and JSON of any sweep, with the figures of a workflow.

use serde_json::{Value, json};

use crate::prediction::what_if::{RANGED, TimeRanges, WorkflowAnswer, WorkflowRow};
use crate::report::recordings::reproduction::mark_unreliable;
use crate::report::recordings::workflow::{application, servers, suggestions};
use crate::report::sweeps::rows::{self, Series};
use crate::report::wording::causes;

/// Returns the figures that the rows of other sweeps do not have.
fn more_columns(answer: &WorkflowAnswer) -> Vec<Series> {
    let mut all = vec![
        column(answer, "failed_share".to_owned(), &|row| Some(row.figures.failed_share)),
        column(answer, "sustained_requests_per_minute".to_owned(), &WorkflowRow::sustained),
    ];
    all.extend(ends(answer, ["independent", "as_recorded"], |row| row.ranges));
    all
}

/// Returns the columns that were added after the flags.
fn later_columns(answer: &WorkflowAnswer) -> Vec<Series> {
    ends(answer, ["range_low", "range_high"], |row| row.bounds)
}

fn column(answer: &WorkflowAnswer, name: String, of: &dyn Fn(&WorkflowRow) -> Option<f64>) -> Series {
    Series { name, values: rows::Values::Real(answer.rows.iter().map(of).collect()) }
}

/// Returns the two ends of a range of each time.
fn ends(answer: &WorkflowAnswer, [low, high]: [&str; 2], of: fn(&WorkflowRow) -> TimeRanges) -> Vec<Series> {
    let both = |(index, metric): (usize, &&str)| {
        [
            column(answer, format!("{metric}.{low}"), &|row| Some(of(row)[index]?.0)),
            column(answer, format!("{metric}.{high}"), &|row| Some(of(row)[index]?.1)),
        ]
    };
    RANGED.iter().enumerate().flat_map(both).collect()
}

/// Returns true for the columns in money.
fn is_cost(column: &str) -> bool {
    column.split('.').next().is_some_and(|metric| metric == "cost" || metric.ends_with("_cost"))
}

/// Returns the columns of any sweep, and then those of a workflow.
pub(super) fn csv(answer: &WorkflowAnswer) -> String {
    let mut series = rows::series(&answer.result);
    for Series { values, .. } in series.iter_mut().filter(|series| is_cost(&series.name)) {
        let rows::Values::Real(values) = values else { continue };
        values
            .iter_mut()
            .zip(&answer.is_unpriced)
            .for_each(|(value, is_unpriced)| *value = value.filter(|_| !is_unpriced));
    }
    let flags = |name: &str, of: &dyn Fn(&WorkflowRow) -> bool| Series {
        name: name.to_owned(),
        values: rows::Values::Text(answer.rows.iter().map(|row| of(row).to_string()).collect()),
    };
    series.extend(more_columns(answer));
    series
        .extend([flags("order_unknown", &|row| row.doubt.is_some()), flags("unreliable", &|_| answer.is_unreliable())]);
    series.extend(later_columns(answer));
    series.push(flags("overloaded", &WorkflowRow::is_overloaded));
    let series = rows::newest_last(series);
    rows::csv_head(&series) + &rows::csv_rows(&series)
}

/// Adds the figures of a workflow to the JSON of a sweep.
pub(super) fn extend_json(document: &mut Value, answer: &WorkflowAnswer) {
    for (values, row) in document["rows"].as_array_mut().into_iter().flatten().zip(&answer.rows) {
        (values["order_unknown"], values["overloaded"]) = (row.doubt.is_some().into(), row.is_overloaded().into());
    }
    let values = document["rows"].as_array_mut().into_iter().flatten().zip(&answer.is_unpriced);
    for row in values.filter(|(_, is_unpriced)| **is_unpriced).filter_map(|(row, _)| row.as_object_mut()) {
        row.iter_mut().filter(|(column, _)| is_cost(column)).for_each(|(_, value)| *value = Value::Null);
    }
    for Series { name, values } in more_columns(answer).into_iter().chain(later_columns(answer)) {
        let rows::Values::Real(values) = values else { continue };
        for (row, value) in document["rows"].as_array_mut().into_iter().flatten().zip(values) {
            row[&name] = value.into();
        }
    }
    document["servers"] = servers::to_json(answer);
    document["suggestions"] = suggestions::to_json(answer);
    document["slow_requests"] = answer.slow_requests.as_ref().map_or(Value::Null, application::slow_json);
    document["causes"] = causes::to_json(answer.diagnosis.as_ref());
    document["answer"]["causes_of_row"] = answer.focus_row().into();
    document["recorded"] = answer.recorded.as_ref().map_or(Value::Null, |it| {
        let own = it.reproduction;
        json!({
            "agents": own.agents, "duration_s": own.seconds.0, "active_s": own.seconds.0,
            "simulated_s": own.seconds.1, "calls": it.calls,
            "runs": it.runs, "failed_runs": it.failed, "runs_without_calls": it.without_calls,
            "trace": answer.result.scenario, "work_s": it.work.work, "tasks": it.tasks,
            "parallel_fraction": it.work.parallel_fraction, "request_p50_s": it.figures.p50(),
            "request_p95_s": it.figures.p95(), "request_cost": it.figures.cost, "failed_share": it.figures.failed_share,
        })
    });
    // The what-if of a session has these keys too. Nothing is learned here, and no uncertainty is added.
    for (values, row) in document["rows"].as_array_mut().into_iter().flatten().zip(&answer.result.rows) {
        values["faster_than_baseline"] = row.speedup.map(|it| f64::from(it.estimate > 1.0)).into();
    }
    document["learned"] = answer.recorded.as_ref().map_or(Value::Null, |it| {
        json!({
            "from": "calls", "why_not_habits": "a workflow repeats its recorded calls", "runs": it.runs,
            "agents": it.reproduction.agents, "calls": it.calls.round() as u64, "steps": null, "tasks": it.tasks,
            "portions": 0, "sessions_drawn_again": 0, "sigma_between_runs": 0.0, "sigma_off": [0.0, 0.0],
        })
    });
    document["roles"] = answer.roles.clone().into();
    document["gustafson"] =
        answer.gustafson.as_ref().map(|it| json!({ "items": it.items, "time_s": it.seconds })).into();
    mark_unreliable(document, answer.is_unreliable());
}
