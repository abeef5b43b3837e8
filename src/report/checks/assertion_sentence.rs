//! Words an assertion for people. JSON and `JUnit` identify it by `claim_name` instead.

use crate::experiment::baseline::AssertOutcome;
use crate::experiment::baseline::contract::{BoundedFigure, ClaimKind};
use crate::problem::plural;
use crate::report::render::number;

/// Returns a clause such as "the speedup is at least 2.5x with 8 agents".
pub(super) fn sentence(outcome: &AssertOutcome) -> String {
    let claim = &outcome.claim;
    let mut parts = vec![match claim.kind {
        ClaimKind::PeakBetween(low, high) if low == high => format!("the best team has {}", plural(low, "agent")),
        ClaimKind::PeakBetween(low, high) => format!("the best team has {low} to {high} agents"),
        ClaimKind::WithinAmdahl => "the speedup stays within Amdahl's law".to_owned(),
        ClaimKind::Within(figure, at_least, at_most) => {
            let key = outcome.load_key().unwrap_or(figure.name());
            let [at_least, at_most] = [at_least, at_most].map(|bound| bound.map(|bound| with_unit(figure, key, bound)));
            about_figure(figure, key, &range(at_least, at_most))
        }
    }];

    parts.extend(claim.agents.map(|agents| format!("with {}", plural(agents, "agent"))));
    parts.extend(claim.architecture.as_ref().map(|architecture| format!("under {architecture}")));
    parts.join(" ")
}

/// `key` is the key in `assert`. For most keys, `figure` only gives the unit.
fn about_figure(figure: BoundedFigure, key: &str, range: &str) -> String {
    match (key, figure) {
        ("follows", _) => "the speedup follows the expected law".to_owned(),
        ("sigma", _) => format!("contention σ is {range}"),
        ("kappa", _) => format!("coherency κ is {range}"),
        ("response", _) => format!("the mean response time is {range}"),
        ("request_mean", _) => format!("the mean time of a request is {range}"),
        ("request_p50", _) => format!("the median time of a request is {range}"),
        ("request_p95", _) => format!("the p95 time of a request is {range}"),
        ("request_p99", _) => format!("the p99 time of a request is {range}"),
        ("request_cost", _) => format!("a request costs {range}"),
        ("request_calls", _) => format!("the number of calls per request is {range}"),
        ("request_tokens", _) => format!("a request uses {range} tokens"),
        ("request_success", _) => format!("{range} of requests succeed"),
        ("failed_requests", _) => format!("{range} of requests fail"),
        (_, BoundedFigure::Speedup) => format!("the speedup is {range}"),
        (_, BoundedFigure::Makespan) => format!("the job takes {range}"),
        (_, BoundedFigure::Cost) => format!("the job costs {range}"),
        (_, BoundedFigure::Quality) => format!("{range} of tasks are correct"),
        (_, BoundedFigure::Completion) => format!("{range} of runs finish"),
    }
}

fn range(at_least: Option<String>, at_most: Option<String>) -> String {
    match (at_least, at_most) {
        (Some(low), Some(high)) if low == high => low,
        (Some(low), Some(high)) => format!("{low} to {high}"),
        (Some(low), None) => format!("at least {low}"),
        (None, Some(high)) => format!("at most {high}"),
        (None, None) => "any amount".to_owned(),
    }
}

fn with_unit(figure: BoundedFigure, key: &str, value: f64) -> String {
    match figure {
        BoundedFigure::Speedup if key == figure.name() => format!("{}x", number::plain(value)),
        BoundedFigure::Speedup => number::plain(value),
        BoundedFigure::Makespan => number::seconds(value),
        BoundedFigure::Cost => number::money(value),
        BoundedFigure::Quality | BoundedFigure::Completion => number::percent_of(value),
    }
}
