//! Words the provider's limits on a team.

use crate::engine::Time;
use crate::experiment::causes::{LimitAmount, LimitOutline};
use crate::problem::plural;
use crate::report::listed;
use crate::report::render::number;

/// Returns `a rate limit of 50 requests and 30,000 tokens a minute`, or `None` if the amounts are unknown. `request` is
/// the noun for a request to the provider.
pub(super) fn with_amounts(limit: &LimitOutline, request: &str) -> Option<String> {
    let mut phrases = Vec::new();
    for group in limit.amounts.chunk_by(|one, other| one.period == other.period) {
        let amounts: Vec<String> = group.iter().map(|amount| counted(amount, request)).collect();
        phrases.push(format!("{} {}", listed(&amounts), period_name(group[0].period)));
    }

    let noun = match limit.cause {
        "rate_limit" => "rate limit",
        "quota" => "quota",
        _ => "limit",
    };
    (!phrases.is_empty()).then(|| format!("a {noun} of {}", listed(&phrases)))
}

/// Returns the name of a limit without its amounts and without an article.
pub(super) fn bare_name(limit: &LimitOutline) -> &'static str {
    match limit.cause {
        "rate_limit" => "rate limit",
        "quota" => "quota",
        _ => "limit on concurrent calls",
    }
}

fn counted(amount: &LimitAmount, request: &str) -> String {
    plural(number::count(amount.amount), if amount.unit == "request" { request } else { amount.unit })
}

fn period_name(period: Option<Time>) -> String {
    let Some(period) = period else { return "at once".to_owned() };
    match period.as_us() {
        1_000_000 => "a second".to_owned(),
        60_000_000 => "a minute".to_owned(),
        3_600_000_000 => "an hour".to_owned(),
        86_400_000_000 => "a day".to_owned(),
        _ => format!("every {}", number::seconds(period.as_secs())),
    }
}
