//! The names and units of the metrics that a check compares. Files keep the keys, such as `makespan_s`.

use crate::experiment::baseline::{COMPLETED, FAILED_REQUESTS, UTILISATION};
use crate::report::listed;
use crate::report::render::number;

/// The totals of a run, each with the key under which a screen shows it for one request of a load.
const PER_REQUEST: [(&str, &str); 4] = [
    ("cost", "cost_per_request"),
    ("llm_calls", "calls_per_request"),
    ("input_tokens", "input_tokens_per_request"),
    ("output_tokens", "output_tokens_per_request"),
];

/// Returns the key of a total for one request, or `None` if the metric is not a total.
pub(super) fn per_request(metric: &str) -> Option<&'static str> {
    PER_REQUEST.iter().find(|(total, _)| *total == metric).map(|(_, key)| *key)
}

/// Undoes [`per_request`]. Any other metric is returned as it is.
pub(super) fn total_behind(metric: &str) -> &str {
    PER_REQUEST.iter().find(|(_, key)| *key == metric).map_or(metric, |(total, _)| total)
}

/// Returns the name of a metric for people. Any other text is returned as it is.
pub(crate) fn metric_name(metric: &str) -> &str {
    match metric {
        "makespan_s" => "time",
        "response_s" => "response time",
        "request_mean_s" => "mean response time",
        "request_p95_s" => "p95",
        "request_success" => "success",
        "llm_calls" => "calls",
        "input_tokens" => "input tokens",
        "output_tokens" => "output tokens",
        "cost_per_request" => "cost per request",
        "calls_per_request" => "calls per request",
        "input_tokens_per_request" => "input tokens per request",
        "output_tokens_per_request" => "output tokens per request",
        COMPLETED => "completion",
        FAILED_REQUESTS => "failed requests",
        other => other,
    }
}

/// Lists the names of some metrics: `time, cost and quality`.
pub(crate) fn metric_names(metrics: &[&str]) -> String {
    let names: Vec<&str> = metrics.iter().copied().map(metric_name).collect();
    listed(&names)
}

/// Formats a `value` of `metric` for people, in the metric's unit: a duration, money, a percentage or tokens.
pub(crate) fn shown(metric: &str, value: f64) -> String {
    match total_behind(metric) {
        "makespan_s" | "response_s" | "request_mean_s" | "request_p95_s" => number::seconds(value),
        "cost" => number::money(value),
        "quality" | "request_success" | COMPLETED | FAILED_REQUESTS | UTILISATION => {
            format!("{} %", number::significant(100.0 * value))
        }
        "input_tokens" | "output_tokens" => number::tokens(value),
        _ => number::significant(value),
    }
}
