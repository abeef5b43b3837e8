//! The words that the layouts of the verdict table share.

use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome, LawTest};
use crate::experiment::summary::verdict::{BoundKind, Follows, GuntherParameter, LawVerdict};
use crate::report::render::number;
use crate::report::wording::causes;
use crate::report::wording::findings::times;
use crate::report::wording::terms::Terms;

pub(super) const GUNTHER: &str = "Gunther's law";

pub(super) fn serial_law(is_scaled: bool) -> &'static str {
    if is_scaled { "Gustafson's law" } else { "Amdahl's law" }
}

/// Formats a speedup with the precision that suits its size.
pub(super) fn speedup(value: f64) -> String {
    times(value, value)
}

/// Says how Amdahl's or Gustafson's law fared. A law that misses is too high or too low for the teams.
pub(super) fn serial_outcome(verdict: &LawVerdict, test: LawTest) -> &'static str {
    match test.outcome {
        LawOutcome::Holds => "holds",
        _ if verdict.above_law.is_some() && test.error() > 0.0 => "too low",
        LawOutcome::Undecided => "undecided",
        LawOutcome::Misses if test.error() < 0.0 => "too high",
        LawOutcome::Misses => "too low",
    }
}

pub(super) fn gunther_outcome(test: LawTest) -> &'static str {
    match test.outcome {
        LawOutcome::Holds => "holds",
        LawOutcome::Undecided => "undecided",
        LawOutcome::Misses => "misses",
    }
}

pub(super) fn error(test: LawTest) -> String {
    number::whole_percent(test.error().abs())
}

pub(super) fn tolerance() -> String {
    number::percent(HOLDS_WITHIN)
}

/// Names the sizes behind Gunther's prediction: `1 to 24 agents`.
pub(super) fn fitted_sizes(verdict: &LawVerdict, terms: Terms) -> Option<String> {
    let prediction = verdict.prediction?;
    let range = format!("{} to {}", prediction.from, prediction.up_to);
    Some(if terms.is_workflow { format!("concurrencies of {range}") } else { format!("{range} agents") })
}

/// Formats sigma or kappa with three digits, or with as many as its margin of error leaves.
pub(super) fn parameter(parameter: GuntherParameter) -> String {
    let estimate = parameter.value.estimate;
    if parameter.is_negligible || decimals_to_first_digit(estimate).is_none() {
        return "0".to_owned();
    }
    match notable_margin(parameter) {
        Some((margin, decimals)) => format!("{estimate:.decimals$} ± {margin:.decimals$}"),
        None => number::significant(estimate),
    }
}

/// Returns true if a table shows sigma or kappa of this curve with a margin of error.
pub(super) fn has_margin(verdict: &LawVerdict) -> bool {
    let mut parameters = verdict.shown_fit().into_iter().flat_map(|fit| [fit.sigma, fit.kappa]);
    let shows_both = verdict.follows == Follows::Gunther;
    parameters.any(|parameter| (shows_both || parameter.is_positive) && notable_margin(parameter).is_some())
}

/// Returns a parameter's margin of error and the decimals to show, if the margin affects its first two digits.
fn notable_margin(parameter: GuntherParameter) -> Option<(f64, usize)> {
    if parameter.is_negligible {
        return None;
    }
    let value = parameter.value;
    let margin = (value.high - value.estimate).max(value.estimate - value.low);
    let decimals = decimals_to_first_digit(margin)?;
    (decimals <= decimals_to_first_digit(value.estimate)? + 1).then_some((margin, decimals))
}

/// Returns the decimals that are needed to show the first digit of a number, or `None` if it is practically zero.
fn decimals_to_first_digit(number: f64) -> Option<usize> {
    const MOST_DECIMALS: usize = 8;
    format!("{number:.MOST_DECIMALS$}").find(|c| c != '0' && c != '.').map(|at| at.saturating_sub(1))
}

/// Names what sets a bound, with its article.
pub(super) fn bound_name(kind: &BoundKind) -> String {
    match kind {
        BoundKind::TeamSize => "the size of the team".to_owned(),
        BoundKind::SerialShare => "the serial work".to_owned(),
        BoundKind::CriticalPath => "the critical path".to_owned(),
        BoundKind::Capacity(cause) => causes::name(cause),
    }
}

/// Like `bound_name`, without the article.
pub(super) fn bound_label(kind: &BoundKind) -> String {
    match kind {
        BoundKind::TeamSize => "size of the team".to_owned(),
        BoundKind::SerialShare => "serial work".to_owned(),
        BoundKind::CriticalPath => "critical path".to_owned(),
        BoundKind::Capacity(cause) => causes::label(cause),
    }
}

pub(super) fn gain(share: f64) -> String {
    format!("{:+.0} %", 100.0 * share).replace("-0 %", "+0 %")
}
