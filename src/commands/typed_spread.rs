//! Reads the value of `--spread`, which is a share of the mean time, written as a percentage or as a number.

use crate::problem::{Note, one_line, quantity};
use crate::scenario::argument_values;

/// The largest value of the key `latency.cv`.
const MAX_SPREAD: f64 = 10.0;
/// A plain number from here on is more likely a percentage without its sign. Logged calls vary by up to about 1.2.
const LIKELY_PERCENTAGE: f64 = 5.0;

/// Returns the value, list or range as a list of plain numbers: `0,0.5` for `0,50%`.
pub(super) fn as_numbers(value: &str) -> Result<String, String> {
    let mut numbers = Vec::new();
    for text in argument_values(value)? {
        numbers.push(parse(&text)?.to_string());
    }
    Ok(numbers.join(","))
}

fn parse(text: &str) -> Result<f64, String> {
    match quantity::ratio(text) {
        Ok(share) if (0.0..=MAX_SPREAD).contains(&share) => Ok(share),
        Ok(share) if share > 0.0 && !text.ends_with('%') => {
            Err(format!("{text} would be {text} times the mean time; if you mean a percentage, write {text}%"))
        }
        _ => Err(format!("\"{text}\" is not a share of the mean time from 0 to 1000%, such as 50% or 0.5")),
    }
}

/// Returns a warning if a valid spread looks like a percentage without its sign.
pub(super) fn warning(value: &str) -> Option<Note> {
    let numbers = value.split(',').filter_map(|text| text.trim().parse::<f64>().ok());
    let number = numbers.reduce(f64::max).filter(|number| (LIKELY_PERCENTAGE..=MAX_SPREAD).contains(number))?;
    let text = format!(
        "--spread {} has a spread of {number} times the mean time; if you mean a percentage, write {number}%",
        one_line(value)
    );
    Some(Note::warning("ambiguous-number", text).with_key("--spread"))
}
