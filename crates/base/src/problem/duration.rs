//! Notations of a duration: with units (`1h 30m`, `1.5 hours`), as a clock (`1:30:00`), and ISO 8601 (`PT1H30M`).

use crate::problem::decimal::{self, Comma};
use crate::problem::time_unit::TimeUnit;

// Lengths of the units, in microseconds.
const SECOND: f64 = TimeUnit::Second.micros();
const MINUTE: f64 = TimeUnit::Minute.micros();
const HOUR: f64 = TimeUnit::Hour.micros();
const DAY: f64 = TimeUnit::Day.micros();
/// Stands for the previous unit while the first part of a duration is parsed. It is greater than every real unit.
const NO_PREVIOUS_UNIT: f64 = f64::INFINITY;

/// Returns the length of a unit in microseconds.
pub(super) fn unit(word: &str) -> Option<f64> {
    TimeUnit::from_word(word).map(TimeUnit::micros)
}

/// Parses a duration in any notation, in seconds.
pub(super) fn seconds(text: &str) -> Result<f64, String> {
    let iso = from_iso(text.trim());
    let mut rest = iso.as_deref().unwrap_or(text.trim());
    if rest.is_empty() {
        return Err("the duration is empty".to_owned());
    }

    let mut total_seconds = 0.0;
    // The length of the previous part's unit in microseconds.
    let mut previous_unit = NO_PREVIOUS_UNIT;
    while !rest.is_empty() {
        let Some((value, after_number)) = decimal::leading(rest, Comma::Ambiguous)? else {
            return Err(not_a_duration(text, ""));
        };
        if value < 0.0 {
            return Err(format!("{text} is negative"));
        }

        // A clock ends the duration. Only days may precede it, as in `2d 1:30:00`.
        if after_number.starts_with(':') && previous_unit >= DAY {
            let Some(parsed_clock) = parse_clock(rest) else { return Err(not_a_duration(text, "")) };
            let clock_seconds = parsed_clock?;
            return Ok(total_seconds + clock_seconds);
        }

        let (word, after_word) = split_after_letters(after_number.trim_start());
        let part_unit = if !word.is_empty() {
            parse_written_unit(text, word, previous_unit)?
        } else if after_word.is_empty() {
            infer_last_unit(text, value, previous_unit)?
        } else {
            return Err(not_a_duration(text, ""));
        };
        if part_unit >= previous_unit {
            return Err(not_a_duration(text, ": greater units come first, each at most once"));
        }

        previous_unit = part_unit;
        total_seconds += value * part_unit / SECOND;
        rest = without_separator(after_word);
    }
    Ok(total_seconds)
}

/// Returns the message for an invalid duration. `why` is empty or starts with a colon.
fn not_a_duration(text: &str, why: &str) -> String {
    format!("\"{text}\" is not a duration{why}")
}

fn split_after_letters(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c: char| !c.is_alphabetic()).unwrap_or(text.len()))
}

/// Returns the length in microseconds of the unit `word`, which is part of the duration `text`.
fn parse_written_unit(text: &str, word: &str, previous_unit: f64) -> Result<f64, String> {
    // Without a greater unit before it, `M` usually means millions or months.
    let is_first_part = previous_unit >= NO_PREVIOUS_UNIT;
    if word == "M" && is_first_part {
        return Err(not_a_duration(text, ": minutes are \"m\" or \"min\""));
    }
    unit(word)
        .ok_or_else(|| not_a_duration(text, &format!(": unknown unit \"{word}\"; the units are us, ms, s, m, h, d")))
}

/// Returns the unit of a last number that is written without one: minutes in `1h30`, and seconds in `2m05`.
fn infer_last_unit(text: &str, value: f64, previous_unit: f64) -> Result<f64, String> {
    let is_first_part = previous_unit >= NO_PREVIOUS_UNIT;
    if is_first_part {
        Err(format!("{text} has no unit; write \"{value}s\""))
    } else if (MINUTE..=HOUR).contains(&previous_unit) && value < 60.0 {
        Ok(previous_unit / 60.0)
    } else {
        Err(not_a_duration(text, ": its last number has no unit"))
    }
}

/// Skips what may stand between two parts, as in `1 hr., 5 min. and 3 sec.`.
fn without_separator(text: &str) -> &str {
    // A point before a digit is kept, because it starts the next number.
    let text = match text.strip_prefix('.') {
        Some(after) if !after.starts_with(|c: char| c.is_ascii_digit()) => after,
        _ => text,
    };
    let text = text.strip_prefix(", ").unwrap_or(text).trim_start();
    text.strip_prefix("and ").unwrap_or(text).trim_start()
}

/// Parses `h:mm:ss`, `m:ss.f`, `h:mm h` or `m:ss min` into seconds.
/// Returns `None` for other text, and an error for a bare `1:30`, which could be hours or minutes.
fn parse_clock(text: &str) -> Option<Result<f64, String>> {
    let (clock, word) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let written_unit = if word.is_empty() { None } else { Some(unit(word)?) };

    let fields: Vec<&str> = clock.trim_end().split(':').collect();
    match fields[..] {
        [hours, minutes, seconds] => {
            // Hours are the only unit in this range.
            let starts_with_hours = written_unit.is_none_or(|unit| (HOUR..DAY).contains(&unit));
            if minutes.len() != 2 || !starts_with_hours {
                return None;
            }
            let hours = whole_number(hours)?;
            let minutes = parse_minutes_or_seconds(minutes)?;
            let seconds = parse_minutes_or_seconds(seconds)?;
            Some(Ok(hours * 3_600.0 + minutes * 60.0 + seconds))
        }
        [large_field, small_field] => {
            let large = whole_number(large_field)?;
            let small = parse_minutes_or_seconds(small_field)?;
            let has_decimals = small_field.len() > 2;
            let large_unit = if let Some(unit) = written_unit {
                unit
            } else if has_decimals {
                // Only seconds are written with decimals, so the first field is minutes.
                MINUTE
            } else {
                return Some(Err(format!("{text} is ambiguous; write \"{large}h {small}m\" or \"{large}m {small}s\"")));
            };

            if !(MINUTE..=HOUR).contains(&large_unit) {
                return None;
            }
            Some(Ok((large * 60.0 + small) * (large_unit / MINUTE)))
        }
        _ => None,
    }
}

/// Parses the first field of a clock, which may have any number of digits.
fn whole_number(field: &str) -> Option<f64> {
    field.parse::<u32>().ok().map(f64::from)
}

/// Parses the minutes or seconds of a clock: two digits and an optional fraction, below 60.
fn parse_minutes_or_seconds(field: &str) -> Option<f64> {
    let value = field.replace(',', ".").parse::<f64>().ok()?;
    let (whole_digits, _) = decimal::digits(field);
    (whole_digits.len() == 2 && value < 60.0).then_some(value)
}

/// Rewrites `P1DT2H30M` as `1d2h30m`. Returns `None` for other notations and for months, which have no fixed length.
fn from_iso(text: &str) -> Option<String> {
    let period = text.strip_prefix('P').filter(|period| period.ends_with(['D', 'H', 'M', 'S']))?;
    let (days, time) = period.split_once('T').unwrap_or((period, ""));
    (!days.contains('M')).then(|| format!("{days}{time}").to_ascii_lowercase())
}
