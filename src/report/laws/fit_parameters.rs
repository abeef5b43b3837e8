//! The fitted parameters of the laws, as a table and in sentences.

use crate::report::laws::fit_predict::number_cell;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::Study;
use crate::scaling::confidence::{Confidence, IntervalMethod};
use crate::scaling::study::Fitted;

/// Builds a table with one row per parameter.
pub(super) fn parameter_table(study: &Study) -> Table {
    let mut table = Table::new(vec![
        Column::text("law", "law"),
        Column::text("parameter", "parameter"),
        Column::number("estimate", "estimate"),
        Column::number("se", "SE"),
        Column::text("ci95", "95 % interval"),
        Column::number("rss", "RSS"),
        Column::number("df", "df"),
        Column::number("aicc", "AICc"),
        Column::text("note", "note"),
    ]);

    for fitted in &study.laws {
        push_parameter_rows(&mut table, fitted);
    }
    drop_empty_note_column(&mut table);
    table
}

/// Adds a row for each parameter of a law. Only the first row has the name of the law and the statistics of its fit.
fn push_parameter_rows(table: &mut Table, fitted: &Fitted) {
    let fit = &fitted.fit;
    for (index, estimate) in fit.estimates().iter().enumerate() {
        let interval = fitted.intervals.get(index).copied().flatten();
        let in_first_row = |cell: Cell| if index == 0 { cell } else { Cell::default() };
        let note = if estimate.at_bound {
            "at bound"
        } else if interval.is_some_and(|interval| interval.method == IntervalMethod::Profile) {
            "profile likelihood"
        } else {
            ""
        };
        table.push(vec![
            in_first_row(Cell::text(fit.law.name)),
            Cell::text(estimate.name),
            Cell::number(estimate.value, format_parameter(estimate.value)),
            Cell::optional(estimate.se, number_cell),
            Cell::text(
                interval.map_or(number::NONE.to_owned(), |interval| format_interval(&interval, format_parameter)),
            ),
            in_first_row(number_cell(fit.rss)),
            in_first_row(Cell::count(fit.df as u64)),
            in_first_row(Cell::ratio(fit.aicc)),
            Cell::text(note),
        ]);
    }
}

pub(super) fn drop_empty_note_column(table: &mut Table) {
    table.retain(|column, cells| column.key != "note" || cells.iter().any(|cell| !cell.raw.is_empty()));
}

/// Formats the estimate of a parameter with its confidence interval, such as `0.95 [0.93, 0.97]`.
pub(super) fn estimate_with_interval(fitted: &Fitted, name: &str) -> String {
    format_estimate(fitted, name, format_parameter)
}

/// Like [`estimate_with_interval`], with two significant digits.
pub(super) fn rough_estimate(fitted: &Fitted, name: &str) -> String {
    format_estimate(fitted, name, |value| number::plain(format!("{value:.1e}").parse().unwrap_or(value)))
}

fn format_estimate(fitted: &Fitted, name: &str, show: fn(f64) -> String) -> String {
    let estimates = fitted.fit.estimates();
    let Some(index) = estimates.iter().position(|estimate| estimate.name == name) else { return String::new() };
    let value = show(estimates[index].value);
    match fitted.intervals.get(index) {
        Some(Some(interval)) => format!("{value} {}", format_interval(interval, show)),
        _ => value,
    }
}

/// Returns the serial share of Amdahl's or Gustafson's law; `None` for other laws.
pub(super) fn serial_share(fitted: &Fitted) -> Option<f64> {
    match fitted.fit.law.name {
        "amdahl" => Some(1.0 - fitted.fit.estimate("p")?.value),
        "gustafson" => Some(fitted.fit.estimate("s")?.value),
        _ => None,
    }
}

/// Formats the serial share of a law with its confidence interval, such as `5.8 % [5.1 %, 6.5 %]`. The share is
/// Gustafson's `s`, or one minus the `p` of the other laws.
pub(super) fn serial_share_with_interval(fitted: &Fitted) -> String {
    let estimates = fitted.fit.estimates();
    let Some(index) = estimates.iter().position(|estimate| matches!(estimate.name, "p" | "s")) else {
        return number::NONE.to_owned();
    };
    let is_parallel = estimates[index].name == "p";
    let share = |value: f64| if is_parallel { 1.0 - value } else { value };

    let estimate = share(estimates[index].value);
    let Some(Some(ends)) = fitted.intervals.get(index) else { return number::percent_of(estimate) };
    let [low, high] = if is_parallel { [ends.high, ends.low] } else { [ends.low, ends.high] };
    let shares = [estimate, share(low), share(high)];

    let mut shown = shares.map(number::percent_of);
    // If only one end rounds to the estimate, as in `10 % [9.5 %, 10 %]`, the interval looks one-sided.
    let precise = shares.map(|share| format!("{} %", number::plain((1000.0 * share).round() / 10.0)));
    if (shown[0] == shown[1]) != (shown[0] == shown[2]) && !precise[1..].contains(&precise[0]) {
        shown = precise;
    }
    let [estimate, low, high] = shown;
    format!("{estimate} [{low}, {high}]")
}

fn format_interval(interval: &Confidence, show: fn(f64) -> String) -> String {
    let high = if interval.high.is_finite() { show(interval.high) } else { "no end".to_owned() };
    format!("[{}, {high}]", show(interval.low))
}

/// Formats a parameter, with enough digits to distinguish a fraction such as 0.999975 from 1.
fn format_parameter(value: f64) -> String {
    /// A value that is at most this far from 1 is formatted as usual, and so rounds to 1.
    const NEGLIGIBLE_GAP: f64 = 1e-7;
    /// The decimals to print if the gap to 1 is below a bound. The smallest bound comes first.
    const DECIMALS_BY_GAP: [(f64, usize); 4] = [(1e-6, 8), (1e-5, 7), (1e-4, 6), (1e-3, 5)];

    let gap_to_one = 1.0 - value;
    for (bound, decimals) in DECIMALS_BY_GAP {
        if gap_to_one > NEGLIGIBLE_GAP && gap_to_one < bound {
            return format!("{value:.decimals$}");
        }
    }
    number::significant(value)
}
