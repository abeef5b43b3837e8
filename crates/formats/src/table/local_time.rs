//! Dates and times as spreadsheets show them: `03/14/2026 9:00 AM`, `14.03.2026 09:00`, `Mar 14, 2026 09:00:00 UTC`.
//! Also those of logs: `Sat Mar 14 09:00:00 UTC 2026` and `[14/Mar/2026:09:00:00 +0000]`.

use jiff::civil::Date;

use crate::engine::Time;
use crate::problem::quantity;
use crate::table::timestamp::{Instant, LATEST};

/// Seconds in a day.
pub(crate) const DAY: f64 = 86_400.0;
/// Serial number of 1970-01-01 in spreadsheets.
const SERIAL_OF_1970: f64 = 25_569.0;

#[rustfmt::skip]
const MONTHS: [&str; 12] = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december",
];
/// Words of a date that carry no information.
const FILLERS: [&str; 8] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday", "at"];
/// Names of zones, with their offsets in minutes. `cst` is American as in RFC 5322, `bst` British and `ist` Indian.
#[rustfmt::skip]
const ZONES: [(&str, i16); 30] = [
    ("hst", -600), ("akst", -540), ("akdt", -480), ("pst", -480), ("pdt", -420), ("mst", -420), ("mdt", -360),
    ("cst", -360), ("cdt", -300), ("est", -300), ("edt", -240), ("ut", 0), ("wet", 0), ("west", 60), ("bst", 60),
    ("cet", 60), ("cest", 120), ("eet", 120), ("eest", 180), ("msk", 180), ("ist", 330), ("hkt", 480), ("sgt", 480),
    ("awst", 480), ("jst", 540), ("kst", 540), ("aest", 600), ("aedt", 660), ("nzst", 720), ("nzdt", 780),
];

/// Order of day and month in a date such as `03/04/2026`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DateOrder {
    DayFirst,
    MonthFirst,
}

/// Parses a date with an optional time and zone. `order` applies only where the notation leaves it open.
pub(crate) fn parse(text: &str, order: DateOrder) -> Option<Instant> {
    let (date, time) = split_date_and_time(text);
    let (seconds, offset) = if time.is_empty() { (0.0, None) } else { time_of_day(&time)? };

    // In `2026-03-14t09:00`, the date ends with the separator `t`.
    let date = parse_date(date.strip_suffix('t').unwrap_or(&date), order)?;
    let midnight = date.duration_since(Date::constant(1970, 1, 1));
    let at = since_1970(midnight.as_secs_f64() - offset.unwrap_or(0.0) + seconds)?;
    Some(Instant { at, has_zone: offset.is_some() })
}

/// Splits a text into its date and its time of day, both in lower case. A year after the time moves to the date.
fn split_date_and_time(text: &str) -> (String, String) {
    let text = text.trim().trim_start_matches('[').trim_end_matches(']').to_ascii_lowercase();
    let Some((before, after)) = text.split_once(':') else { return (text, String::new()) };

    // The time starts with the digits before the first colon, unless those are the year of an access log.
    let date = before.trim_end_matches(|c: char| c.is_ascii_digit());
    if is_year(&before[date.len()..]) {
        return (before.to_owned(), after.to_owned());
    }
    let time = &text[date.len()..];
    match time.split_whitespace().find(|word| is_year(word)) {
        Some(year) => {
            let rest: Vec<&str> = time.split_whitespace().filter(|word| *word != year).collect();
            (format!("{date} {year}"), rest.join(" "))
        }
        None => (date.to_owned(), time.to_owned()),
    }
}

fn is_year(word: &str) -> bool {
    word.len() == 4 && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns the name of the zone in a date that is valid apart from that name.
pub(crate) fn unknown_zone(text: &str, order: DateOrder) -> Option<&str> {
    let (_, time) = text.split_once(':')?;
    let zone = time.split_whitespace().rfind(|word| word.chars().all(char::is_alphabetic))?;
    let (before, after) = text.rsplit_once(zone)?;
    (parse(text, order).is_none() && parse(&format!("{before}{after}"), order).is_some()).then_some(zone)
}

/// Converts a spreadsheet's count of days, which is precise to about a millisecond.
pub(crate) fn from_serial(days: f64) -> Option<Time> {
    since_1970(((days - SERIAL_OF_1970) * DAY * 1e3).round() / 1e3)
}

fn since_1970(seconds: f64) -> Option<Time> {
    (0.0..=LATEST.as_secs()).contains(&seconds).then(|| Time::from_us((seconds * 1e6).round() as u64))
}

/// Returns the index of the month that `word` names, in full or by at least three letters.
fn month_index(word: &str) -> Option<usize> {
    MONTHS.iter().position(|month| word.len() >= 3 && month.starts_with(word))
}

/// Parses a date without a time.
fn parse_date(text: &str, order: DateOrder) -> Option<Date> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    // Drops the fillers and their abbreviations, such as `mon`, and also the empty words.
    let words: Vec<&str> = words.filter(|word| !FILLERS.iter().any(|filler| filler.starts_with(word))).collect();
    let &[first, second, third] = words.as_slice() else { return None };

    let [year, month, day] = if month_index(first).is_some() {
        [third, first, second]
    } else if first.len() == 4 && first.parse::<u16>().is_ok() {
        [first, second, third]
    } else if month_index(second).is_some() || text.contains('.') || order == DateOrder::DayFirst {
        // A date with points, as in `14.03.2026`, always has the day first.
        [third, second, first]
    } else {
        [third, first, second]
    };

    let century = if year.len() == 2 { 2000 } else { 0 };
    let year = century + year.parse::<i16>().ok()?;
    let month = match month_index(month) {
        Some(index) => index as i8 + 1,
        None => month.parse().ok()?,
    };
    let day = ["st", "nd", "rd", "th"].iter().find_map(|ordinal| day.strip_suffix(ordinal)).unwrap_or(day);
    Date::new(year, month, day.parse().ok()?).ok()
}

/// Parses `9:00`, `09:00:40.5` or `9:00 PM UTC+1`. Returns the seconds since midnight and the zone's offset in seconds.
pub(crate) fn time_of_day(text: &str) -> Option<(f64, Option<f64>)> {
    let clock_end = text.find(|c: char| !c.is_ascii_digit() && !":.,".contains(c)).unwrap_or(text.len());
    let (clock, rest) = text.split_at(clock_end);
    let seconds = match clock.matches(':').count() {
        1 => quantity::duration(&format!("{clock}:00")),
        _ => quantity::duration(clock),
    };
    let seconds = seconds.ok().filter(|seconds| *seconds <= DAY)?;

    // After the clock come an optional `am` or `pm` and an optional zone. `P.M. (UTC)` becomes `pmutc`.
    let rest = rest.to_ascii_lowercase().replace(|c: char| c.is_whitespace() || ".()".contains(c), "");
    let (seconds, zone) = match rest.split_at_checked(2) {
        Some(("am" | "pm", _)) if seconds >= 13.0 * 3_600.0 => return None,
        Some(("am", zone)) => (seconds % (DAY / 2.0), zone),
        Some(("pm", zone)) => (seconds % (DAY / 2.0) + DAY / 2.0, zone),
        _ => (seconds, rest.as_str()),
    };

    Some((seconds, if zone.is_empty() { None } else { Some(parse_zone_offset(zone)?) }))
}

/// Parses `utc`, `gmt+1`, `-05:00`, `+0100cet` or a name in `ZONES`.
fn parse_zone_offset(zone: &str) -> Option<f64> {
    if let Some(&(_, minutes)) = ZONES.iter().find(|(name, _)| *name == zone) {
        return Some(f64::from(minutes) * 60.0);
    }

    let zone = ["utc", "gmt", "z"].iter().find_map(|name| zone.strip_prefix(name)).unwrap_or(zone);
    if zone.is_empty() {
        return Some(0.0);
    }

    let digits = zone.strip_prefix(['+', '-'])?.trim_end_matches(char::is_alphabetic).replace(':', "");
    let number: u32 = digits.parse().ok()?;
    let (hours, minutes) = if digits.len() <= 2 { (number, 0) } else { (number / 100, number % 100) };
    let sign = if zone.starts_with('-') { -1.0 } else { 1.0 };
    (hours < 24 && minutes < 60).then(|| sign * f64::from(hours * 3_600 + minutes * 60))
}
