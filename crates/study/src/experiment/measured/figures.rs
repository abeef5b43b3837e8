//! The figures that can be measured: every metric, and a few that follow from a whole row.

use crate::experiment::result::PointResult;
use crate::record::{INCIDENTS, METRICS};

#[doc(hidden)]
pub const TIME: &str = "makespan_s";
#[doc(hidden)]
pub const SPEEDUP: &str = "speedup";
#[doc(hidden)]
pub const TOKENS: &str = "tokens";
#[doc(hidden)]
pub const TOKEN_MULTIPLIER: &str = "token_multiplier";
#[doc(hidden)]
pub const COMPLETION: &str = "completion";
/// Work per time in any unit. It is only measured, and the comparison turns it into a speedup.
pub(super) const RATE: &str = "rate";

/// Other names of columns, and their figures.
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

/// Returns the names of all figures, the most informative first.
pub(super) fn all() -> impl Iterator<Item = &'static str> {
    const FIRST: [&str; 6] = [TIME, SPEEDUP, TOKENS, TOKEN_MULTIPLIER, "cost", COMPLETION];
    let metrics = METRICS.iter().map(|metric| metric.name).filter(|name| !FIRST.contains(name));
    FIRST.into_iter().chain(metrics).chain(INCIDENTS.iter().map(|incident| incident.name))
}

/// Returns the figure that a column such as `mean_total_tokens` holds.
pub(super) fn named(column: &str) -> Option<&'static str> {
    let words = column.split('_').filter(|word| !["mean", "avg", "average", "total"].contains(word));
    let name = words.collect::<Vec<_>>().join("_");
    let alias = ALIASES.iter().find(|(alias, _)| *alias == name).map(|(_, figure)| *figure);
    alias.or_else(|| all().find(|figure| *figure == name))
}

/// Returns true if a column is named after a figure.
pub(super) fn is_named(column: &str) -> bool {
    named(column).is_some()
}

/// Returns true for a figure that is 1 for a single agent by definition.
pub(super) fn is_relative(figure: &str) -> bool {
    figure == SPEEDUP || figure == TOKEN_MULTIPLIER
}

/// Returns the simulated mean of a figure.
#[doc(hidden)]
pub fn simulated(row: &PointResult, figure: &str) -> Option<f64> {
    match figure {
        SPEEDUP => row.speedup.map(|speedup| speedup.estimate),
        TOKENS => Some(row.metric("input_tokens")?.mean + row.metric("output_tokens")?.mean),
        TOKEN_MULTIPLIER => row.token_multiplier,
        COMPLETION => Some(row.completed as f64 / row.runs as f64),
        _ => match INCIDENTS.iter().position(|incident| incident.name == figure) {
            Some(kind) => row.incident(kind),
            None => row.metric(figure).map(|summary| summary.mean),
        },
    }
}
