//! Words the provider's limits on a team.

use crate::engine::Time;
use crate::experiment::causes::{LimitAmount, LimitOutline};
use crate::problem::plural;
use crate::report::listed;
use crate::report::render::number;

/// The periods that have a name, in seconds.
const NAMED_PERIODS: [(f64, &str); 4] =
    [(1.0, "a second"), (60.0, "a minute"), (3_600.0, "an hour"), (86_400.0, "a day")];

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
    match NAMED_PERIODS.iter().find(|(seconds, _)| Time::from_secs(*seconds) == period) {
        Some((_, name)) => (*name).to_owned(),
        None => format!("every {}", number::seconds(period.as_secs())),
    }
}
