//! Reads the counts of flags such as `--tasks`, in which a comma may separate values or thousands.

use crate::problem::{Note, one_line};
use crate::scenario::{DigitGroups, MinuteLimits};

/// The flags that take a count or a list of counts.
const COUNT_FLAGS: [&str; 4] = ["tasks", "input-tokens", "output-tokens", "rate-limit"];

/// Returns a value in which every comma separates two values: `10000` for `10,000`, while `2,500` stays a list.
pub(crate) fn without_thousands(value: &str) -> Result<String, String> {
    if let Some(DigitGroups::Number(number)) = DigitGroups::read(value) {
        return Ok(number.to_string());
    }
    // Nobody writes `000` as a value of its own.
    if value.split(',').skip(1).any(|part| part.starts_with('0') && DigitGroups::starts_with_group(part)) {
        return Err(format!("commas separate the values of a list, so write the numbers in {value} without them"));
    }
    Ok(value.to_owned())
}

/// Returns a warning if the value of a flag may be meant as another number than it is read as.
pub(crate) fn warning(flag: &str, value: &str) -> Option<Note> {
    let reading = if let Some(number) = odd_list(flag, value) {
        format!(
            "is read as the two values {} and {}; if you mean one number, write {number}",
            number / 1000,
            number % 1000
        )
    } else {
        let (typed, number) = thousands_after_point(flag, value)?;
        let read: f64 = typed.parse().ok()?;
        format!("has a decimal point, so it means {read}; if you mean thousands, write {number}")
    };
    let text = format!("--{flag} {} {reading}", one_line(value));
    Some(Note::warning("ambiguous-number", text).with_key(format!("--{flag}")))
}

/// Returns the end of an error on a list in a place for one value, if that list may be meant as one number.
pub(crate) fn one_number_hint(flag: &str, value: &str) -> String {
    match digit_groups(flag, value) {
        Some(DigitGroups::OddList(number) | DigitGroups::List(number)) => {
            format!(". If you mean one number, write {number}")
        }
        _ => String::new(),
    }
}

fn odd_list(flag: &str, value: &str) -> Option<u64> {
    let DigitGroups::OddList(number) = digit_groups(flag, value)? else { return None };
    Some(number)
}

fn digit_groups(flag: &str, value: &str) -> Option<DigitGroups> {
    match flag {
        "rate-limit" => DigitGroups::read(&MinuteLimits::bare_requests(value)?),
        _ if COUNT_FLAGS.contains(&flag) => DigitGroups::read(value),
        _ => None,
    }
}

/// Finds a count such as `6.000`, whose point would separate thousands in much of the world. Returns it with the number
/// that it would then be.
fn thousands_after_point<'a>(flag: &str, value: &'a str) -> Option<(&'a str, u64)> {
    if !COUNT_FLAGS.contains(&flag) {
        return None;
    }

    value.split([',', '=']).map(str::trim).find_map(|part| {
        let unit = part.trim_start_matches(|character: char| character.is_ascii_digit() || character == '.');
        // The point in `1.250k` is a decimal point everywhere.
        if unit.trim_start().starts_with(['k', 'K', 'M']) {
            return None;
        }
        let typed = part.strip_suffix(unit)?;
        let (DigitGroups::Number(number) | DigitGroups::OddList(number) | DigitGroups::List(number)) =
            DigitGroups::read(&typed.replace('.', ","))?;
        Some((typed, number))
    })
}
