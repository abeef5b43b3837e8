//! The metrics that can be measured: every row of `METRICS`, and a few that follow from a whole row.

use crate::experiment::result::PointResult;
use crate::record::{INCIDENTS, MAKESPAN_KEY, METRICS};

pub const TIME: &str = MAKESPAN_KEY;
pub const SPEEDUP: &str = "speedup";
pub const TOKENS: &str = "tokens";
pub const TOKEN_MULTIPLIER: &str = "token_multiplier";
pub const COMPLETION: &str = "completion";
/// Work per time in any unit. It is only measured, and the comparison turns it into a speedup.
pub(super) const RATE: &str = "rate";

/// Other names of columns, and their metrics.
const ALIASES: [(&str, &str); 19] = [
    ("calls", "llm_calls"),
    ("completion_pct", COMPLETION),
    ("completion_rate", COMPLETION),
    ("completion_tokens", "output_tokens"),
    ("cost_dollars", "cost"),
    ("cost_usd", "cost"),
    ("dollar_cost", "cost"),
    ("dollars", "cost"),
    ("finished", COMPLETION),
    ("messages", "messages_sent"),
    ("prompt_tokens", "input_tokens"),
    ("rewrites", "rewrites_any"),
    ("speed_up", SPEEDUP),
    ("token_count", TOKENS),
    ("token_multiple", TOKEN_MULTIPLIER),
    ("tokens_in", "input_tokens"),
    ("tokens_out", "output_tokens"),
    ("tokens_used", TOKENS),
    ("usd", "cost"),
];

/// Returns the names of all metrics, the most informative first.
pub(super) fn all() -> impl Iterator<Item = &'static str> {
    const FIRST: [&str; 6] = [TIME, SPEEDUP, TOKENS, TOKEN_MULTIPLIER, "cost", COMPLETION];
    let metrics = METRICS.iter().map(|metric| metric.name).filter(|name| !FIRST.contains(name));
    FIRST.into_iter().chain(metrics).chain(INCIDENTS.iter().map(|incident| incident.name))
}

/// Returns the metric that a column such as `mean_total_tokens` holds.
pub(super) fn named(column: &str) -> Option<&'static str> {
    let words = column.split('_').filter(|word| !["mean", "avg", "average", "total"].contains(word));
    let name = words.collect::<Vec<_>>().join("_");
    let alias = ALIASES.iter().find(|(alias, _)| *alias == name).map(|(_, metric)| *metric);
    alias.or_else(|| all().find(|metric| *metric == name))
}

/// Returns true if a column is named after a metric.
pub(super) fn is_named(column: &str) -> bool {
    named(column).is_some()
}

/// Returns true for a metric that is 1 for a single agent by definition.
pub(super) fn is_relative(metric: &str) -> bool {
    metric == SPEEDUP || metric == TOKEN_MULTIPLIER
}

/// Returns the simulated mean of a metric.
pub fn simulated(row: &PointResult, metric: &str) -> Option<f64> {
    match metric {
        SPEEDUP => row.speedup.map(|speedup| speedup.estimate),
        TOKENS => Some(row.input_tokens()?.mean + row.output_tokens()?.mean),
        TOKEN_MULTIPLIER => row.token_multiplier,
        COMPLETION => Some(row.completed as f64 / row.runs as f64),
        _ => match INCIDENTS.iter().position(|incident| incident.name == metric) {
            Some(kind) => row.incident(kind),
            None => row.metric(metric).map(|summary| summary.mean),
        },
    }
}
