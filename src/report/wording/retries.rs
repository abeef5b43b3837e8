//! The warning that the calls of an advised team use up their retries.

use crate::problem::plural;
use crate::report::render::number;
use crate::report::render::shell::shell_words;

/// Says that a `team`, such as `8 agents`, gives up this many `calls` in a run.
pub(crate) fn warning(team: &str, calls: f64) -> String {
    format!(
        "With {team}, calls use up their retries about {} a run. The time assumes that those tasks are sent again.",
        counted(calls, "time")
    )
}

/// Explains that a `team` with these `figures` is not advised, because it loses calls.
pub(crate) fn ruled_out(team: &str, figures: &str) -> String {
    format!("With {team} ({figures}), the rate limit makes calls use up their retries.")
}

/// Formats a mean count with its `noun`. Only a mean that would round to 0 keeps its decimals.
pub(crate) fn counted(mean: f64, noun: &str) -> String {
    plural(if mean.round() >= 1.0 { number::count(mean.round() as u64) } else { number::mean_count(mean) }, noun)
}

/// Offers the `arguments` that make calls wait at a rate limit.
pub(crate) fn offer_to_wait(arguments: &[String]) -> String {
    format!("If your client waits its turn, add {}.", shell_words(arguments))
}
