//! Reads the counts of flags such as `--tasks`, in which a comma may separate values or thousands.

use crate::scenario::{DigitGroups, MinuteLimits};

/// The flags that take a count or a list of counts.
const COUNT_FLAGS: [&str; 4] = ["tasks", "input-tokens", "output-tokens", "rate-limit"];

/// Returns a value in which every comma separates two values: `10000` for `10,000`, while `50,500` stays a list. The
/// error for a value with two likely meanings, such as `2,500` or `6.000`, shows how to write each.
pub(crate) fn without_thousands(value: &str) -> Result<String, String> {
    match DigitGroups::read(value) {
        Some(DigitGroups::Number(number)) => return Ok(number.to_string()),
        Some(DigitGroups::OddList(number)) => {
            let list = value.trim().replace(',', ", ");
            return Err(format!("{value} is ambiguous; write {number} for one number, or '{list}' for two values"));
        }
        _ => {}
    }
    // Nobody writes `000` as a value of its own.
    if value.split(',').skip(1).any(|part| part.starts_with('0') && DigitGroups::starts_with_group(part)) {
        return Err(format!("commas separate the values of a list, so write the numbers in {value} without them"));
    }
    refuse_thousands_after_point(value)?;
    Ok(value.to_owned())
}

/// Returns the end of an error on a list in a place for one value, if that list may be meant as one number.
pub(crate) fn one_number_hint(flag: &str, value: &str) -> String {
    match digit_groups(flag, value) {
        Some(DigitGroups::List(number)) => {
            format!(". If you mean one number, write {number}")
        }
        _ => String::new(),
    }
}

fn digit_groups(flag: &str, value: &str) -> Option<DigitGroups> {
    match flag {
        "rate-limit" => DigitGroups::read(&MinuteLimits::bare_requests(value)?),
        _ if COUNT_FLAGS.contains(&flag) => DigitGroups::read(value),
        _ => None,
    }
}

/// Refuses a count such as `6.000`, whose point separates thousands in much of the world.
pub(crate) fn refuse_thousands_after_point(value: &str) -> Result<(), String> {
    for part in value.split([',', '=']).map(str::trim) {
        let unit = part.trim_start_matches(|character: char| character.is_ascii_digit() || character == '.');
        let typed = &part[..part.len() - unit.len()];
        // The point in `1.250k` is a decimal point everywhere.
        let has_multiplier = unit.trim_start().starts_with(['k', 'K', 'M']);
        if !has_multiplier && DigitGroups::read(&typed.replace('.', ",")).is_some() {
            let decimal = typed.trim_end_matches('0').trim_end_matches('.');
            let decimal = if decimal == typed { format!("{typed}0") } else { decimal.to_owned() };
            return Err(format!("{typed} is ambiguous; write {} or {decimal}", typed.replace('.', "")));
        }
    }
    Ok(())
}

/// Refuses a list of two values that is more likely one number with a decimal comma: `0,1`, `2,5%` or `1,5s`. A list from
/// zero to a value with a unit, such as `0,50%`, is common and stays a list.
pub(crate) fn refuse_decimal_comma(value: &str) -> Result<(), String> {
    let Some((whole, rest)) = value.trim().split_once(',') else { return Ok(()) };
    let unit = rest.trim_start_matches(|character: char| character.is_ascii_digit());
    let has_digits = whole.parse::<u32>().is_ok() && unit.len() < rest.len();
    let is_unit = unit == "%" || unit.chars().all(char::is_alphabetic);
    if !has_digits || !is_unit || (whole == "0") != unit.is_empty() {
        return Ok(());
    }
    Err(format!("{value} is ambiguous; write {whole}.{rest} for one number, or '{whole}{unit}, {rest}' for two values"))
}
