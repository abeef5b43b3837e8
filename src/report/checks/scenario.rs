//! Words the outcome of the check of one scenario.
//!
//! A *point* is one team size and setting of the sweep, a *rule* compares a property of a whole curve with the
//! baseline, and a *claim* is an assertion of the scenario.

use std::fmt::Write as _;

use crate::experiment::baseline::contract::{BoundedFigure, ClaimKind, FigureUnit};
use crate::experiment::baseline::{
    AssertOutcome, CheckVerdict, Checked, ClaimStatus, Difference, MetricOutcome, PointOutcome, UTILISATION,
};
use crate::experiment::result::curve_of;
use crate::problem::plural;
use crate::report::checks::assertion_sentence;
use crate::report::checks::metrics::{metric_name, shown};
use crate::report::checks::point_names::{PointNames, ValueNames};
use crate::report::render::number;

/// A headline leaves out the name of a curve or a condition that has more bytes than this.
pub(super) const LONGEST_CURVE_NAME: usize = 24;
/// A relative difference of at most this size comes from the rounding of recorded values.
const ROUNDING_ERROR: f64 = 1e-5;
/// An interval that is narrower than this share is printed with two decimals instead of one.
const NARROW_INTERVAL: f64 = 0.002;

/// Counts the points by their verdicts, and names the largest change.
pub(super) fn summary_of_curve(checked: &Checked, names: PointNames) -> String {
    let verdicts = verdict_of_points(checked);
    match gravest_point(checked).and_then(|point| largest_change(checked, point, names)) {
        Some(change) => format!("{verdicts}; {change}"),
        None => verdicts,
    }
}

/// Formats `largest change: time +42.4 % at 32 agents, self_claim`.
fn largest_change(checked: &Checked, point: &PointOutcome, names: PointNames) -> Option<String> {
    let metric = point.most_moved()?;
    let name = metric_name(metric.held.metric);
    let (size, _) = size_and_interval(metric)?;
    let values = ValueNames::new(&checked.points);
    let is_long = values.shorten(&curve_of(&checked.axes, &point.axes)).len() > LONGEST_CURVE_NAME;
    let place = values.shorten(&checked.place(point));
    let location = at(&if is_long { names.size(point.agents) } else { names.shown(&place) });
    if crosses_capacity(metric) {
        let change = if metric.verdict == CheckVerdict::Better { "no longer" } else { "now" };
        let [recorded, now] = [metric.recorded?, metric.now?].map(number::percent);
        return Some(format!("{change} overloaded: utilisation {recorded} -> {now}{location}"));
    }
    Some(format!("largest change: {name} {size}{location}"))
}

/// Returns true for the utilisation of a point that is overloaded in exactly one version. It then has no tolerance.
pub(super) fn crosses_capacity(metric: &MetricOutcome) -> bool {
    metric.held.metric == UTILISATION && metric.held.tolerance == 0.0
}

/// Returns ` at NAME`, or nothing if the name is empty.
fn at(name: &str) -> String {
    if name.is_empty() { String::new() } else { format!(" at {name}") }
}

/// Returns the point with the gravest verdict, and among those the one that moved most. Ignores points that have not
/// moved.
pub(super) fn gravest_point(checked: &Checked) -> Option<&PointOutcome> {
    let moved = checked.points.iter().filter(|point| point.verdict.is_change() || movement(point) > ROUNDING_ERROR);
    moved.max_by(|a, b| a.verdict.cmp(&b.verdict).then(movement(a).total_cmp(&movement(b))))
}

/// Returns the size of the change in the figure that has moved most at a point.
fn movement(point: &PointOutcome) -> f64 {
    point.most_moved().map_or(0.0, MetricOutcome::movement)
}

/// Lists the first few of some texts, and counts the others.
#[cfg(feature = "cli")]
pub(crate) fn first_few(texts: &[String]) -> String {
    const MAX_LISTED: usize = 4;
    crate::problem::first_few(texts, MAX_LISTED).join("; ")
}

/// Formats a tolerance without trailing zeros: `2 %`, `0.5 %`.
pub(super) fn tolerance(share: f64) -> String {
    format!("{} %", number::plain(100.0 * share))
}

/// Counts the points by verdict: `all 9 points identical`, or `2 of 9 points worse, 1 better`.
fn verdict_of_points(checked: &Checked) -> String {
    let all = checked.points.len();
    let points = match all {
        0 => return "no point was compared".to_owned(),
        1 => "the only point is".to_owned(),
        2 => "both points".to_owned(),
        _ => format!("all {all} points"),
    };

    let worse = checked.count(CheckVerdict::Worse);
    let better = checked.count(CheckVerdict::Better);
    let inconclusive = checked.count(CheckVerdict::Inconclusive);
    let identical = checked.count(CheckVerdict::Identical);
    if identical == all {
        return format!("{points} identical");
    }
    if worse + better + inconclusive == 0 {
        let runs = checked.points.iter().map(|point| point.runs).max().unwrap_or(0);
        return if identical == 0 {
            format!("{points} equivalent ({} runs at most)", number::count(runs as u64))
        } else {
            format!("{} equivalent, the others identical", share_of_points(all - identical, all))
        };
    }

    // Only the first count names the total: `2 of 9 points worse, 1 better`.
    let mut parts = Vec::new();
    for (count, verdict) in [(worse, "worse"), (better, "better"), (inconclusive, "inconclusive")] {
        if count > 0 {
            let count = if parts.is_empty() { share_of_points(count, all) } else { count.to_string() };
            parts.push(format!("{count} {verdict}"));
        }
    }
    parts.join(", ")
}

fn share_of_points(count: usize, all: usize) -> String {
    if all == 1 { "the only point is".to_owned() } else { format!("{count} of {all} points") }
}

pub(super) fn verdict_of_claims(claims: &[AssertOutcome]) -> String {
    if let Some((violated, names)) = claims_with_status(claims, ClaimStatus::Violated) {
        return format!("{} violated: {names}", plural(violated, "assertion"));
    }
    if let Some((inconclusive, names)) = claims_with_status(claims, ClaimStatus::Inconclusive) {
        return format!("{} inconclusive: {names}", plural(inconclusive, "assertion"));
    }

    match claims.len() {
        1 => "its assertion holds".to_owned(),
        2 => "both assertions hold".to_owned(),
        all => format!("all {all} assertions hold"),
    }
}

/// Counts the claims with a status and names the first of them. Returns `None` if there are none.
fn claims_with_status(claims: &[AssertOutcome], status: ClaimStatus) -> Option<(usize, String)> {
    let matching: Vec<&AssertOutcome> = claims.iter().filter(|claim| claim.status == status).collect();
    let first = assertion_sentence::sentence(matching.first()?);
    let names = if matching.len() > 1 { first + ", and more" } else { first };
    Some((matching.len(), names))
}

/// Names a claim: `speedup at least 2.5 with 8 agents`.
pub(crate) fn claim_name(outcome: &AssertOutcome) -> String {
    let claim = &outcome.claim;
    let mut text = match &claim.kind {
        ClaimKind::PeakBetween(low, high) => format!("best team size between {low} and {high}"),
        ClaimKind::Follows(_) => "follows".to_owned(),
        ClaimKind::WithinAmdahl => "within Amdahl's law".to_owned(),
        ClaimKind::Within(figure, at_least, at_most) => {
            let mut bounds = Vec::new();
            for (word, bound) in [("at least", at_least), ("at most", at_most)] {
                if let Some(bound) = *bound {
                    bounds.push(format!(" {word} {}", format_in_units(*figure, bound)));
                }
            }
            format!("{}{}", figure.name(), bounds.join(" and"))
        }
    };

    if let Some(agents) = claim.agents {
        let _ = write!(text, " with {}", plural(agents, "agent"));
    }
    if let Some(architecture) = &claim.architecture {
        let _ = write!(text, " under {architecture}");
    }
    text
}

fn format_in_units(figure: BoundedFigure, value: f64) -> String {
    match figure.unit() {
        FigureUnit::Factor | FigureUnit::Number => number::significant(value),
        FigureUnit::Seconds => number::seconds(value),
        FigureUnit::Money => number::money(value),
        FigureUnit::Share => format!("{} %", number::significant(100.0 * value)),
    }
}

/// Returns the measured value of a claim: `2.31x [2.24, 2.38] at 8 agents, preassigned`.
pub(crate) fn claim_found(outcome: &AssertOutcome) -> String {
    claim_found_with(outcome, PointNames::Teams)
}

pub(super) fn claim_found_with(outcome: &AssertOutcome, names: PointNames) -> String {
    let mut value_and_place = Vec::new();
    if let Some(interval) = claim_interval(outcome) {
        value_and_place.push(interval);
    }
    // The witness is the point or the curve that decides the claim.
    let witness = names.shown(&outcome.witness);
    if !witness.is_empty() {
        value_and_place.push(format!("at {witness}"));
    }

    let mut parts = Vec::new();
    if !value_and_place.is_empty() {
        parts.push(value_and_place.join(" "));
    }
    // For a load bound or a parameter of a law, `text` holds the figure's name, which `claim_name` already conveys.
    let kind = &outcome.claim.kind;
    let is_load_bound = matches!(kind, ClaimKind::Within(figure, ..) if figure.load_metric().is_some());
    let text_repeats_name = (is_load_bound || kind.is_about_law()) && outcome.found.is_some();
    if !outcome.text.is_empty() && !text_repeats_name {
        parts.push(outcome.text.clone());
    }
    parts.join("; ")
}

/// Formats the measured value of a claim with its confidence interval. A claim on the best team size has none.
fn claim_interval(outcome: &AssertOutcome) -> Option<String> {
    let found = outcome.found?;
    let figure = match outcome.claim.kind {
        ClaimKind::PeakBetween(..) | ClaimKind::Follows(_) => return None,
        ClaimKind::WithinAmdahl => BoundedFigure::Speedup,
        ClaimKind::Within(figure, ..) => figure,
    };

    Some(match figure.unit() {
        FigureUnit::Factor => number::interval_speedup(found.estimate, found.half_width),
        FigureUnit::Number if !found.half_width.is_finite() => number::significant(found.estimate),
        FigureUnit::Seconds => number::interval_seconds(found.estimate, found.half_width),
        // The cost of a request is often exact. Two digits could hide on which side of its bound it lies.
        FigureUnit::Money if figure == BoundedFigure::RequestCost && found.half_width <= 0.0 => {
            format!("${}", number::significant(found.estimate))
        }
        _ => {
            let [low, middle, high] =
                [found.low(), found.estimate, found.high()].map(|value| format_in_units(figure, value));
            if figure == BoundedFigure::Completion {
                // This estimate is only the middle of the interval, not the measured share of completed runs.
                format!("[{low}, {high}]")
            } else {
                format!("{middle} [{low}, {high}]")
            }
        }
    })
}

/// Formats a difference: `+3.0 % [+2.9, +3.1]`. The difference of two shares is in percentage points.
pub(crate) fn difference(metric: &MetricOutcome) -> Option<String> {
    let (size, interval) = size_and_interval(metric)?;
    Some(size + &interval)
}

/// Like [`difference`], but a difference without any error gets no interval.
pub(super) fn short_difference(metric: &MetricOutcome) -> Option<String> {
    let is_exact = metric.difference?.error <= ROUNDING_ERROR;
    if is_exact { rounded_difference(metric) } else { difference(metric) }
}

/// Formats a difference with one decimal and without its interval.
pub(super) fn rounded_difference(metric: &MetricOutcome) -> Option<String> {
    let estimate = metric.difference?.estimate;
    if estimate.is_infinite() {
        return difference(metric);
    }
    Some(format!("{} {}", signed_percentage(estimate, 1), unit_of_difference(metric)))
}

fn unit_of_difference(metric: &MetricOutcome) -> &'static str {
    if metric.held.is_fraction() { "points" } else { "%" }
}

/// Returns the size and the interval that make up a [`difference`]. The interval is empty or starts with a space.
fn size_and_interval(metric: &MetricOutcome) -> Option<(String, String)> {
    let Difference { estimate, low, high, .. } = metric.difference?;
    let unit = unit_of_difference(metric);
    if estimate.is_infinite() {
        // The recorded value was zero.
        return Some(("from nothing".to_owned(), String::new()));
    }

    let width = high - low;
    let is_narrow = width > 0.0 && width < NARROW_INTERVAL;
    let decimals = if is_narrow { 2 } else { 1 };
    let [estimate, low, high] = [estimate, low, high].map(|share| signed_percentage(share, decimals));
    Some((format!("{estimate} {unit}"), format!(" [{low}, {high}]")))
}

/// Formats a share as a percentage with its sign but without a unit: `+3.0`. A value that rounds to zero gets no sign.
fn signed_percentage(share: f64, decimals: usize) -> String {
    let text = format!("{:+.decimals$}", 100.0 * share);
    let rounds_to_zero = text.trim_start_matches(['+', '-', '0', '.']).is_empty();
    if rounds_to_zero { format!("{:.decimals$}", 0.0) } else { text }
}

/// Explains in one line the verdict of a `point`, by the metric that has moved most. `name` is the name of the point.
pub(super) fn reason(name: &str, point: &PointOutcome) -> String {
    let Some(metric) = point.most_moved() else { return String::new() };
    let [recorded, now] = [metric.recorded, metric.now]
        .map(|value| value.map_or_else(|| number::NONE.to_owned(), |value| shown(metric.held.metric, value)));
    let found = difference(metric).unwrap_or_else(|| "too few runs completed to tell".to_owned());
    let tolerance = tolerance(metric.held.tolerance);
    let separator = if name.is_empty() { "" } else { ": " };
    format!(
        "{name}{separator}{} {recorded} -> {now}, {found}, tolerance {tolerance}, {} runs",
        metric.held.metric,
        number::count(point.runs as u64),
    )
}
