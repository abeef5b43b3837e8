//! Dates and times as spreadsheets show them: `03/14/2026 9:00 AM`, `14.03.2026 09:00`, `Mar 14, 2026 09:00:00 UTC`.
//! Also those of logs: `Sat Mar 14 09:00:00 UTC 2026` and `[14/Mar/2026:09:00:00 +0000]`.
//!
//! The crate `jiff` parses them. This module lists the formats, and removes the punctuation in which spellings differ.

use jiff::civil::{self, Date};
use jiff::fmt::strtime::BrokenDownTime;
use jiff::tz::Offset;

use crate::engine::Time;
use crate::table::timestamp::{Instant, LATEST, micros};

/// Seconds in a day.
pub(crate) const DAY: f64 = 86_400.0;
/// Serial number of 1970-01-01 in spreadsheets.
const SERIAL_OF_1970: f64 = 25_569.0;

// Formats of dates, after `date_fields` has joined their parts with slashes.
const DAY_FIRST: [&str; 2] = ["%d/%m/%Y", "%d/%m/%y"];
const MONTH_FIRST: [&str; 2] = ["%m/%d/%Y", "%m/%d/%y"];
const UNAMBIGUOUS: [&str; 6] = ["%Y/%m/%d", "%b/%d/%Y", "%d/%b/%Y", "%Y/%b/%d", "%b/%d/%y", "%d/%b/%y"];
/// Formats of times of day. Of two formats that start alike, the longer one comes first.
const CLOCKS: [&str; 4] = ["%I:%M:%S%.f %p", "%I:%M %p", "%H:%M:%S%.f", "%H:%M"];

/// Words of a date that carry no information.
const FILLERS: [&str; 8] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday", "at"];
/// Names of zones, with their offsets in minutes. `cst` is American as in RFC 5322, `bst` British and `ist` Indian.
#[rustfmt::skip]
const ZONES: [(&str, i32); 33] = [
    ("hst", -600), ("akst", -540), ("akdt", -480), ("pst", -480), ("pdt", -420), ("mst", -420), ("mdt", -360),
    ("cst", -360), ("cdt", -300), ("est", -300), ("edt", -240), ("z", 0), ("ut", 0), ("utc", 0), ("gmt", 0), ("wet", 0),
    ("west", 60), ("bst", 60), ("cet", 60), ("cest", 120), ("eet", 120), ("eest", 180), ("msk", 180), ("ist", 330),
    ("hkt", 480), ("sgt", 480), ("awst", 480), ("jst", 540), ("kst", 540), ("aest", 600), ("aedt", 660), ("nzst", 720),
    ("nzdt", 780),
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
    // In `2026-03-14t09:00`, the date ends with the separator `t`.
    let date = parse_date(date.strip_suffix('t').unwrap_or(&date), order)?;
    let (time, offset) = if time.is_empty() { (civil::Time::midnight(), None) } else { parse_time(&time)? };

    let at = offset.unwrap_or(Offset::UTC).to_timestamp(date.to_datetime(time)).ok()?;
    Some(Instant { at: micros(at)?, has_zone: offset.is_some() })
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
    let seconds = ((days - SERIAL_OF_1970) * DAY * 1e3).round() / 1e3;
    (0.0..=LATEST.as_secs()).contains(&seconds).then(|| Time::from_us((seconds * 1e6).round() as u64))
}

/// Parses a date in lower case without a time.
fn parse_date(text: &str, order: DateOrder) -> Option<Date> {
    let fields = date_fields(text)?;
    // A date with points, as in `14.03.2026`, always has the day first.
    let numeric = if text.contains('.') || order == DateOrder::DayFirst { DAY_FIRST } else { MONTH_FIRST };
    let mut dates = numeric.iter().chain(&UNAMBIGUOUS).filter_map(|format| Date::strptime(format, &fields).ok());
    // `%Y` also matches two digits, as a year of the first century.
    dates.find(|date| date.year() >= 100)
}

/// Joins the three parts of a date with slashes: `sat, march 14th, 2026` becomes `mar/14/2026`.
fn date_fields(text: &str) -> Option<String> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    // Drops the fillers and their abbreviations, such as `mon`, and also the empty words.
    let words = words.filter(|word| !FILLERS.iter().any(|filler| filler.starts_with(word)));
    let fields: Vec<&str> = words.map(shortened).collect();
    (fields.len() == 3).then(|| fields.join("/"))
}

/// Cuts a name to three letters, and removes the ending of an ordinal number.
fn shortened(word: &str) -> &str {
    if word.chars().all(char::is_alphabetic) {
        return word.get(..3).unwrap_or(word);
    }
    ["st", "nd", "rd", "th"].iter().find_map(|ending| word.strip_suffix(ending)).unwrap_or(word)
}

/// Parses a time of day, and returns the seconds since midnight after subtracting the offset of its zone.
pub(crate) fn seconds_of_day(text: &str) -> Option<f64> {
    let (time, offset) = parse_time(text)?;
    let seconds = time.duration_since(civil::Time::midnight()).as_secs_f64();
    Some((seconds - f64::from(offset.map_or(0, Offset::seconds))).rem_euclid(DAY))
}

/// Parses `9:00`, `09:00:40.5` or `9:00 PM UTC+1`.
fn parse_time(text: &str) -> Option<(civil::Time, Option<Offset>)> {
    let clock_end = text.find(|c: char| !c.is_ascii_digit() && !":.,".contains(c)).unwrap_or(text.len());
    let (clock, words) = text.split_at(clock_end);
    // `P.M. (UTC)` becomes `pmutc`.
    let words = words.to_ascii_lowercase().replace(|c: char| c.is_whitespace() || ".()".contains(c), "");
    let mut text = clock.replace(',', ".") + &words;
    // `%I` starts at 1, but some write `0:30 AM` for `12:30 AM`.
    if (words.starts_with("am") || words.starts_with("pm"))
        && let Some(minutes) = text.strip_prefix("0:").or(text.strip_prefix("00:"))
    {
        text = format!("12:{minutes}");
    }

    let (time, length) = CLOCKS.iter().find_map(|format| BrokenDownTime::parse_prefix(format, &text).ok())?;
    let zone = &text[length..];
    let offset = if zone.is_empty() { None } else { Some(parse_zone(zone)?) };
    Some((time.to_time().ok()?, offset))
}

/// Parses a name in `ZONES`, or an offset such as `gmt+1`, `-05:00` or `+0100cet`.
fn parse_zone(zone: &str) -> Option<Offset> {
    if let Some((_, minutes)) = ZONES.iter().find(|(name, _)| *name == zone) {
        return Offset::from_seconds(minutes * 60).ok();
    }

    let offset = zone.trim_start_matches("utc").trim_start_matches("gmt").trim_end_matches(char::is_alphabetic);
    let (sign, digits) = offset.split_at_checked(1)?;
    // `%z` needs two digits each for the hours and the minutes.
    let digits = digits.replace(':', "");
    let padded = match digits.len() {
        1 | 2 => format!("{sign}{digits:0>2}00"),
        3 | 4 => format!("{sign}{digits:0>4}"),
        _ => return None,
    };
    BrokenDownTime::parse("%z", padded).ok()?.offset()
}
