//! Parsers of the values that users type: durations, sizes, numbers, fractions, money and ranges.
//!
//! Scenario files, flags, plans and tables all use these, so a value means the same everywhere.

use crate::problem::decimal::{self, Comma, shifted};
use crate::problem::duration;

/// Unit of a quantity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Durations, in seconds.
    Seconds,
    /// Sizes, in tokens.
    Tokens,
    /// Plain numbers.
    Count,
}

/// Longest duration, seconds: about 31 years.
pub const MAX_SECONDS: f64 = 1e9;
/// Largest size in tokens. Also the largest plain number that `Unit::Count` accepts.
pub const MAX_TOKENS: f64 = 1e12;
/// Whole numbers below this one are exact in floating point.
pub const MAX_EXACT: f64 = (1u64 << 53) as f64;

impl Unit {
    /// Parses a quantity of this unit; 0 or more.
    ///
    /// # Errors
    ///
    /// A description of the error.
    pub fn read(self, text: &str) -> Result<f64, String> {
        match self {
            Unit::Seconds => duration(text),
            Unit::Tokens => size(text),
            Unit::Count => match number(text) {
                Ok(value) if (0.0..=MAX_TOKENS).contains(&value) => Ok(value),
                _ => Err(format!("\"{text}\" is not a number from 0 up")),
            },
        }
    }

    /// Returns an example, for messages.
    pub fn example(self) -> &'static str {
        match self {
            Unit::Seconds => "4s",
            Unit::Tokens => "110 tokens",
            Unit::Count => "4",
        }
    }
}

/// Parses a duration in seconds: `90 sec`, `1.5 hours`, `1h 30m`, `1h30`, `1:30:00` or `PT1H30M`. A number without a
/// unit is an error.
///
/// # Errors
///
/// A description of the error.
pub fn duration(text: &str) -> Result<f64, String> {
    let total = duration::seconds(text)?;
    if total > MAX_SECONDS { Err(format!("{text} is more than {MAX_SECONDS} s")) } else { Ok(total) }
}

/// Parses a size in tokens: `110 tokens`, `1.2k tokens`, `2M tokens`, or the plain number.
///
/// # Errors
///
/// A description of the error.
pub fn size(text: &str) -> Result<f64, String> {
    let invalid = || format!("\"{text}\" is not a size in tokens");
    let trimmed = text.trim();
    let number = ["tokens", "token", "tok"].iter().find_map(|word| trimmed.strip_suffix(word)).unwrap_or(trimmed);
    let (value, multiplier) = decimal::leading(number, Comma::Thousands)?.ok_or_else(invalid)?;
    let power = multiplier_power(multiplier).ok_or_else(invalid)?;
    let factor = shifted(1.0, power);
    let total = value * factor;

    if total < 0.0 {
        Err(format!("{text} is negative"))
    } else if total > MAX_TOKENS {
        Err(format!("{text} is more than {MAX_TOKENS} tokens"))
    } else {
        Ok(total)
    }
}

/// Parses a finite number: `-2.5`, `2,5`, `1_000`, `200k` or `1.5M`.
///
/// # Errors
///
/// A description of the error.
pub fn number(text: &str) -> Result<f64, String> {
    parse_with_multiplier(text, Comma::Ambiguous)?.ok_or_else(|| format!("\"{text}\" is not a number"))
}

/// Parses a whole number from 0 up: `1000`, `1_000`, `1,000` or `1k`.
///
/// # Errors
///
/// A description of the error.
pub fn count(text: &str) -> Result<u64, String> {
    if let Ok(count) = text.trim().parse() {
        return Ok(count);
    }
    match parse_with_multiplier(text, Comma::Thousands)? {
        Some(value) if value.fract() == 0.0 && (0.0..MAX_EXACT).contains(&value) => Ok(value as u64),
        _ => Err(format!("\"{text}\" is not a whole number from 0 up")),
    }
}

/// Parses a number or a percentage of any size.
pub fn ratio(text: &str) -> Result<f64, String> {
    match text.trim().strip_suffix('%') {
        Some(percent) => number(percent).map(|percent| shifted(percent, -2)),
        None => number(text),
    }
}

/// Parses a fraction from 0 to 1: `10%`, `10 %` or `0.1`.
///
/// # Errors
///
/// A description of the error.
pub fn fraction(text: &str) -> Result<f64, String> {
    let value = ratio(text).ok().filter(|value| (0.0..=1.0).contains(value));
    value.ok_or_else(|| format!("\"{text}\" is not a fraction from 0 to 1, such as 10% or 0.1"))
}

/// Parses an amount of dollars from 0 up: `5`, `$5`, `5usd`, `USD 5` or `$1.5k`.
///
/// # Errors
///
/// A description of the error.
pub fn money(text: &str) -> Result<f64, String> {
    let trimmed = text.trim();
    let after_currency = strip_leading_currency(trimmed);
    let amount = without_trailing_currency(after_currency.unwrap_or(trimmed));

    // Locales with a decimal comma put the currency last, so the comma in `$1,500` separates thousands.
    let comma = if after_currency.is_some() { Comma::Thousands } else { Comma::Ambiguous };
    match parse_with_multiplier(amount, comma)? {
        Some(dollars) if dollars >= 0.0 => Ok(dollars),
        _ => Err(format!("\"{text}\" is not an amount in dollars")),
    }
}

/// Returns the text after a leading currency sign, ignoring case; `None` if there is no such sign.
fn strip_leading_currency(text: &str) -> Option<&str> {
    let lowercase = text.to_ascii_lowercase();
    let sign = ["us$", "usd", "$"].into_iter().find(|sign| lowercase.starts_with(sign))?;
    Some(&text[sign.len()..])
}

/// Removes a trailing currency sign or word, ignoring case.
fn without_trailing_currency(text: &str) -> &str {
    let lowercase = text.to_ascii_lowercase();
    match ["usd", "$", "dollars", "dollar"].into_iter().find(|sign| lowercase.ends_with(sign)) {
        Some(sign) => &text[..text.len() - sign.len()],
        None => text,
    }
}

/// Parses a rate in dollars per hour: `60usd/h`, `$1/min`, `$60 per hour`, or an amount alone.
///
/// # Errors
///
/// A description of the error.
pub fn money_per_hour(text: &str) -> Result<f64, String> {
    const MICROSECONDS_PER_HOUR: f64 = 3_600e6;

    let amount_and_period = text.split_once('/').or_else(|| text.split_once(" per "));
    let Some((amount, period)) = amount_and_period else { return money(text) };
    let dollars = money(amount)?;

    let invalid = || format!("\"{text}\" is not a rate such as 60usd/h");
    let period_us = duration::unit(period.trim()).ok_or_else(invalid)?;
    let rate = dollars * (MICROSECONDS_PER_HOUR / period_us);
    if rate.is_finite() { Ok(rate) } else { Err(invalid()) }
}

/// Splits a range into its ends, both included: `1..4`, `1..=4`, `1-4` or `1 to 4`. The ends are not validated.
pub fn range_ends(text: &str) -> Option<(&str, &str)> {
    let dotted_ends = text.split_once("..=").or_else(|| text.split_once(".."));
    let (low, high) = dotted_ends.or_else(|| informal_range_ends(text))?;
    Some((low.trim(), high.trim()))
}

/// Splits a range that is written with a dash or with "to".
fn informal_range_ends(text: &str) -> Option<(&str, &str)> {
    let (low, high) = [" to ", "\u{2013}", "-"].iter().find_map(|mark| text.split_once(mark))?;
    // `1e-3` is a number, not a range.
    let is_range = could_be_range_end(low) && could_be_range_end(high) && number(text).is_err();
    is_range.then_some((low, high))
}

fn could_be_range_end(text: &str) -> bool {
    text.trim().starts_with(|c: char| c.is_ascii_digit()) && !text.contains('-')
}

/// Parses a number with an optional `k`, `M` or `B`; `None` for any other text.
fn parse_with_multiplier(text: &str, comma: Comma) -> Result<Option<f64>, String> {
    let Some((value, multiplier)) = decimal::leading(text.trim(), comma)? else { return Ok(None) };
    let Some(power) = multiplier_power(multiplier) else { return Ok(None) };
    let total = shifted(value, power);
    Ok(total.is_finite().then_some(total))
}

/// Returns the power of ten of a multiplier: 3 for the `k` in `200k`.
fn multiplier_power(multiplier: &str) -> Option<i32> {
    match multiplier.trim() {
        "" => Some(0),
        "k" | "K" => Some(3),
        "M" => Some(6),
        "B" => Some(9),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn shown(result: Result<f64, String>) -> String {
        result.map_or_else(|message| message, |value| value.to_string())
    }

    #[test]
    fn parses_durations_and_explains_errors() {
        for (text, expected) in [
            ("45s", "45"),
            ("1.5 s", "1.5"),
            ("19m", "1140"),
            ("1h 30m", "5400"),
            ("1m52s", "112"),
            ("3h 05m", "11100"),
            ("250ms", "0.25"),
            ("10us", "0.00001"),
            ("10 \u{b5}s", "0.00001"),
            ("2d 04h", "187200"),
            ("1e3s", "1000"),
            ("0s", "0"),
            ("4", "4 has no unit; write \"4s\""),
            ("-3 s", "-3 s is negative"),
            ("", "the duration is empty"),
            ("soon", "\"soon\" is not a duration"),
            (
                "4 parsecs",
                "\"4 parsecs\" is not a duration: unknown unit \"parsecs\"; the units are us, ms, s, m, h, d",
            ),
            ("30m 1h", "\"30m 1h\" is not a duration: greater units come first, each at most once"),
            ("1e9h", "1e9h is more than 1000000000 s"),
            ("nans", "\"nans\" is not a duration"),
            ("1e999s", "\"1e999s\" is not a duration"),
        ] {
            assert_eq!(shown(duration(text)), expected, "{text}");
        }
    }

    #[test]
    fn parses_sizes_and_explains_errors() {
        for (text, expected) in [
            ("110 tokens", "110"),
            ("1 token", "1"),
            ("1.2k tokens", "1200"),
            ("2M", "2000000"),
            ("7", "7"),
            ("-7 tokens", "-7 tokens is negative"),
            ("7 words", "\"7 words\" is not a size in tokens"),
            ("1e13", "1e13 is more than 1000000000000 tokens"),
        ] {
            assert_eq!(shown(size(text)), expected, "{text}");
        }
    }

    proptest! {
        #[test]
        fn parsing_arbitrary_text_gives_a_quantity_in_range_or_an_error(
            text in "[-+0-9.eEkMsmhdu\u{b5} a-z]{0,12}|.{0,12}",
        ) {
            for unit in [Unit::Seconds, Unit::Tokens] {
                if let Ok(value) = unit.read(&text) {
                    prop_assert!((0.0..=MAX_TOKENS).contains(&value), "{text}: {value}");
                }
            }
        }
    }
}
