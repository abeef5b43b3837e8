//! Words an assertion for people. JSON and `JUnit` identify it by `claim_name` instead.

use crate::experiment::baseline::AssertOutcome;
use crate::experiment::baseline::contract::{BoundedFigure, ClaimKind, FigureUnit};
use crate::problem::plural;
use crate::report::render::number;

/// Returns a clause such as "the speedup is at least 2.5x with 8 agents".
pub(super) fn sentence(outcome: &AssertOutcome) -> String {
    let claim = &outcome.claim;
    let mut parts = vec![match claim.kind {
        ClaimKind::Follows(_) => "the speedup follows the expected law".to_owned(),
        ClaimKind::PeakBetween(low, high) if low == high => format!("the best team has {}", plural(low, "agent")),
        ClaimKind::PeakBetween(low, high) => format!("the best team has {low} to {high} agents"),
        ClaimKind::WithinAmdahl => "the speedup stays within Amdahl's law".to_owned(),
        ClaimKind::Within(figure, at_least, at_most) => {
            let [at_least, at_most] = [at_least, at_most].map(|bound| bound.map(|bound| with_unit(figure, bound)));
            about_figure(figure, &range(at_least, at_most))
        }
    }];

    parts.extend(claim.agents.map(|agents| format!("with {}", plural(agents, "agent"))));
    parts.extend(claim.architecture.as_ref().map(|architecture| format!("under {architecture}")));
    parts.join(" ")
}

fn about_figure(figure: BoundedFigure, range: &str) -> String {
    match figure {
        BoundedFigure::Sigma => format!("contention σ is {range}"),
        BoundedFigure::Kappa => format!("coherency κ is {range}"),
        BoundedFigure::Response => format!("the mean response time is {range}"),
        BoundedFigure::RequestMean => format!("the mean time of a request is {range}"),
        BoundedFigure::RequestP50 => format!("the median time of a request is {range}"),
        BoundedFigure::RequestP95 => format!("the p95 time of a request is {range}"),
        BoundedFigure::RequestP99 => format!("the p99 time of a request is {range}"),
        BoundedFigure::RequestCost => format!("a request costs {range}"),
        BoundedFigure::RequestCalls => format!("the number of calls per request is {range}"),
        BoundedFigure::RequestTokens => format!("a request uses {range} tokens"),
        BoundedFigure::RequestSuccess => format!("{range} of requests succeed"),
        BoundedFigure::FailedRequests => format!("{range} of requests fail"),
        BoundedFigure::Speedup => format!("the speedup is {range}"),
        BoundedFigure::Makespan => format!("the job takes {range}"),
        BoundedFigure::Cost => format!("the job costs {range}"),
        BoundedFigure::Quality => format!("{range} of tasks are correct"),
        BoundedFigure::Completion => format!("{range} of runs finish"),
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

fn with_unit(figure: BoundedFigure, value: f64) -> String {
    match figure.unit() {
        FigureUnit::Factor => format!("{}x", number::plain(value)),
        FigureUnit::Number => number::plain(value),
        FigureUnit::Seconds => number::seconds(value),
        FigureUnit::Money => number::money(value),
        FigureUnit::Share => number::percent_of(value),
    }
}
