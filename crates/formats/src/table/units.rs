//! Finds the unit of time in the name of a column, and applies it to the cells.
//!
//! Measurements, logs, spans, pilots and plans all read units here. [`TimeUnit`] has the spellings. Some of them have
//! other meanings too, such as `min` and `day`, so they count only at the end of a name that is known to hold a time.

use crate::problem::{TimeUnit, quantity};
use crate::table::name_words::{has_any, is_listed, words};

/// Spellings that are units only at the end of a name. Elsewhere they may be a statistic, a variable, a part of a date
/// or the size of a model.
const AMBIGUOUS_SPELLINGS: &str = "m h d min hr day days hour minute second milli micro nano";
/// After the name of a time stamp these are parts of a date, as in `start_hour`.
const DATE_PARTS: &str = "d day days hour minute second";
/// Words for a statistic other than the minimum.
const STATISTICS: &str = "max maximum mean avg average median";
/// A stem needs this many letters before a one-letter unit other than `s`, so that `th` is not `t` in hours.
const MIN_STEM_LENGTH: usize = 3;

/// Returns the unit if the word cannot mean anything else, as `ms` and `minutes` cannot.
pub(crate) fn unambiguous(word: &str) -> Option<TimeUnit> {
    TimeUnit::from_word(word).filter(|_| !is_listed(word, AMBIGUOUS_SPELLINGS))
}

/// Returns the unit that the words of a time column's name state: `ms` for `latency_ms_min`, and minutes for
/// `max_latency_min`. See also [`is_minimum`].
pub(crate) fn stated_in(words: &[String]) -> Option<TimeUnit> {
    if let Some(unit) = words.iter().rev().find_map(|word| unambiguous(word)) {
        return Some(unit);
    }
    // A statistic may follow the unit, as in `time_h_mean`.
    let last_word = words.iter().rfind(|word| !is_listed(word, STATISTICS))?;
    TimeUnit::from_word(last_word)
}

/// Returns the unit of the first field of cells such as `40:00`, if the name of a time says `mm:ss` or `h:mm`.
pub(super) fn of_clock(name: &str) -> Option<&'static str> {
    let name = name.to_lowercase();
    if name.contains("m:ss") && !name.contains("h:mm") {
        return Some("min");
    }
    // A time of day is written like a duration.
    let is_duration = has_any(&words(&name), "duration elapsed runtime wall took");
    (is_duration && name.contains("h:mm") && !name.contains("m:ss")).then_some("h")
}

/// Returns the unit that follows `stem` in a name: `ms` for `durationms` and `durationinms`. Both are folded, so they
/// have only lower-case letters and digits.
pub(crate) fn after_stem(name: &str, stem: &str) -> Option<TimeUnit> {
    let suffix = spelling_after(name, stem)?;
    let may_be_other_word = suffix.len() == 1 && suffix != "s" && stem.len() < MIN_STEM_LENGTH;
    if may_be_other_word { None } else { TimeUnit::from_word(suffix) }
}

/// Like [`after_stem`], for a column of time stamps.
pub(crate) fn after_stem_of_stamp(name: &str, stem: &str) -> Option<TimeUnit> {
    if is_listed(spelling_after(name, stem)?, DATE_PARTS) { None } else { after_stem(name, stem) }
}

fn spelling_after<'a>(name: &'a str, stem: &str) -> Option<&'a str> {
    let suffix = name.strip_prefix(stem)?;
    Some(["in", "unix"].iter().find_map(|filler| suffix.strip_prefix(filler)).unwrap_or(suffix))
}

/// Returns true if the `min` in a column's name means the minimum and not minutes. It does if another column of the
/// table holds the same quantity, as `time_max` or `time_ms` does beside `time_min`.
pub(crate) fn is_minimum(name: &str, all_names: &[String]) -> bool {
    let own_words = words(name);
    if !has_any(&own_words, "min") || has_any(&own_words, STATISTICS) {
        return false;
    }

    let own_quantity = quantity_words(&own_words);
    let mut others = all_names.iter().map(|other| words(other));
    others.any(|other| !has_any(&other, "min") && quantity_words(&other) == own_quantity)
}

/// Returns the words that are neither a statistic nor a unit.
fn quantity_words(words: &[String]) -> Vec<&String> {
    words.iter().filter(|word| !is_listed(word, STATISTICS) && TimeUnit::from_word(word).is_none()).collect()
}

/// Parses a cell as a duration in seconds. A unit in the cell, as in `2 h` or `1:30:00`, takes precedence over the unit
/// of the column. The error is a message for the user.
pub(crate) fn seconds_in(text: &str, column_unit: Option<TimeUnit>) -> Result<f64, String> {
    match column_unit {
        Some(unit) if !has_own_unit(text) => quantity::duration(&format!("{text}{}", unit.symbol())),
        _ => quantity::duration(text),
    }
}

/// Returns false for a bare number, such as `18` or `1.8E+01`.
pub(crate) fn has_own_unit(text: &str) -> bool {
    text.contains(':') || text.contains(|c: char| c.is_alphabetic() && !"eE".contains(c))
}
