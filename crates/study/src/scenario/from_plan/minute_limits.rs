//! Reads rate limits as people type them: `requests=50,tokens=450k`, `50rpm`, `5/s`, `1000/day` or `concurrent=8`.

use std::fmt::Display;
use std::str::FromStr;

use crate::engine::SECONDS_PER_MINUTE;
use crate::problem::quantity;
use crate::scenario::sections::stated_limits::is_amount_key;
use crate::scenario::syntax::digit_groups::DigitGroups;

const REQUESTS: &str = "requests_per_minute";
const BURST: &str = "burst";

/// What a typed limit counts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counted {
    Requests,
    Tokens,
    Input,
    Output,
    ConcurrentCalls,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Period {
    Second,
    Minute,
    Hour,
    Day,
}

/// The names of what is counted. A name that ends in another comes before it.
const NAMES: [(Counted, &[&str]); 5] = [
    (Counted::ConcurrentCalls, &["concurrent_requests", "concurrent requests", "concurrent_calls", "concurrent calls"]),
    (Counted::Input, &["input_tokens", "input tokens", "input"]),
    (Counted::Output, &["output_tokens", "output tokens", "output"]),
    (Counted::Tokens, &["tokens", "tok"]),
    (Counted::Requests, &["requests", "req", "calls"]),
];
const PERIODS: [(Period, &[&str]); 4] = [
    (Period::Second, &["second", "sec", "s"]),
    (Period::Minute, &["minute", "min", "m"]),
    (Period::Hour, &["hour", "hr", "h"]),
    (Period::Day, &["day", "d"]),
];
/// What may stand before the name of a period.
const PER: [&str; 6] = ["_per_", "per ", " an ", " a ", "/ ", "/"];
/// The single words that say everything about a limit. Again, a word that ends in another comes before it.
const ABBREVIATIONS: [(&str, Counted, Option<Period>); 12] = [
    ("itpm", Counted::Input, Some(Period::Minute)),
    ("otpm", Counted::Output, Some(Period::Minute)),
    ("tpm", Counted::Tokens, Some(Period::Minute)),
    ("tph", Counted::Tokens, Some(Period::Hour)),
    ("tpd", Counted::Tokens, Some(Period::Day)),
    ("rps", Counted::Requests, Some(Period::Second)),
    ("qps", Counted::Requests, Some(Period::Second)),
    ("rpm", Counted::Requests, Some(Period::Minute)),
    ("rph", Counted::Requests, Some(Period::Hour)),
    ("rpd", Counted::Requests, Some(Period::Day)),
    ("concurrent", Counted::ConcurrentCalls, None),
    ("concurrency", Counted::ConcurrentCalls, None),
];

/// A provider's limits, parsed from text such as `requests=50,input=450k,output=90k`, `tokens=2M,cached` or
/// `50rpm,30k tokens/min`. A bare number counts requests.
///
/// A limit is per minute unless it names a period, as `5/s`, `20/h` and `tokens=2M/day` do. `concurrent=8` allows eight
/// calls at once.
#[derive(Clone, Debug, PartialEq)]
pub struct MinuteLimits {
    /// The keys of an item of `rate_limits`, and their values.
    pub(super) limits: Vec<(&'static str, u64)>,
    /// `None` leaves the choice to the model's maker.
    pub(super) counts_cached: Option<bool>,
    /// The most calls at once.
    pub(super) concurrent: Option<u64>,
}

impl MinuteLimits {
    /// The key that limits concurrent calls. A resource without a service time is held by each call.
    #[doc(hidden)]
    pub const CONCURRENT: &str = "resources.concurrent_calls.capacity";

    /// Returns the short path and the value of each key, and the limit that it belongs to as one would type it.
    #[doc(hidden)]
    pub fn settings(&self) -> Vec<(&'static str, String, String)> {
        let amount_of = |key: &str| self.limits.iter().find(|(known, _)| *known == key).map(|(_, amount)| *amount);
        let mut settings = Vec::new();
        for &(key, amount) in &self.limits {
            let typed = match (amount_of(REQUESTS), amount_of(BURST)) {
                (Some(per_minute), Some(_)) if [REQUESTS, BURST].contains(&key) => {
                    format!("requests={}/s", per_minute as f64 / SECONDS_PER_MINUTE)
                }
                _ => as_typed(key, amount),
            };
            settings.push((key, amount.to_string(), typed));
        }

        if let Some(counts) = self.counts_cached {
            settings.push(("counts_cached", counts.to_string(), format!("counts_cached={counts}")));
        }
        if let Some(calls) = self.concurrent {
            settings.push((MinuteLimits::CONCURRENT, calls.to_string(), format!("concurrent={calls}")));
        }
        settings
    }

    /// Returns true if a key states an amount that `--rate-limit` can set.
    #[doc(hidden)]
    pub fn is_amount(path: &str) -> bool {
        is_amount_key(path) || path == MinuteLimits::CONCURRENT
    }

    /// Returns true if a typed setting of the key `later` replaces one of `earlier`. The burst of a limit per second
    /// goes with that limit.
    #[doc(hidden)]
    pub fn replaces(later: &str, earlier: &str) -> bool {
        later == earlier || (later == REQUESTS && earlier == BURST)
    }

    pub(super) fn counts_input(&self) -> bool {
        self.limits.iter().any(|(key, _)| key.starts_with("tokens") || key.starts_with("input"))
    }

    /// Returns the values without their units if they all count requests a minute and none has a name: `50,500` for
    /// `50rpm,500rpm`. Unlike named limits, they may be a list or a range.
    #[doc(hidden)]
    pub fn bare_requests(text: &str) -> Option<String> {
        let mut amounts = Vec::new();
        for part in text.split(',') {
            let lower_case = part.to_ascii_lowercase();
            let (amount, unit) = split_unit(&lower_case);
            let has_only_unit = amount.trim().is_empty() && !part.trim().is_empty();
            let is_bare = !has_only_unit && !amount.contains('=') && !has_period(amount) && amount.trim() != "cached";
            if !is_bare || unit.key() != Ok(REQUESTS) || unit.period == Some(Period::Second) {
                return None;
            }
            // Lower case would turn `2M` into `2m`.
            amounts.push(&part[..amount.len()]);
        }
        Some(amounts.join(","))
    }
}

impl FromStr for MinuteLimits {
    type Err = String;

    fn from_str(text: &str) -> Result<MinuteLimits, String> {
        let mut limits: Vec<(&str, u64)> = Vec::new();
        let mut counts_cached = None;
        for (index, part) in parts(text).iter().enumerate() {
            let (name, value) = part.split_once('=').unwrap_or((part, "true"));
            if matches!(name.trim().to_ascii_lowercase().as_str(), "cached" | "counts_cached") {
                counts_cached = Some(value.trim().parse().map_err(|_| format!("{part}: expected true or false"))?);
                continue;
            }

            for (key, count) in read_limit(part, index == 0)? {
                if let Some((_, earlier)) = limits.iter().find(|&&(known, _)| known == key) {
                    return Err(format!(
                        "{} is given twice; brooks sweep compares two limits with --axis {key}={earlier},{count}",
                        short_name(key)
                    ));
                }
                limits.push((key, count));
            }
        }

        let concurrent = limits.extract_if(.., |(key, _)| *key == MinuteLimits::CONCURRENT).next();
        let mut parsed = MinuteLimits { limits, counts_cached, concurrent: concurrent.map(|(_, calls)| calls) };
        if !parsed.counts_input() {
            // Every part but `cached` adds a limit, so without one, `cached` was given alone.
            if (parsed.limits.is_empty() && concurrent.is_none()) || counts_cached == Some(true) {
                return Err("cached needs a limit on tokens or input, such as tokens=2M,cached".to_owned());
            }
            parsed.counts_cached = None;
        }
        Ok(parsed)
    }
}

/// Returns what a key counts, as the flag names it: `requests` for `requests_per_day`.
fn short_name(key: &str) -> &str {
    if key == MinuteLimits::CONCURRENT { "concurrent" } else { key.split("_per_").next().unwrap_or(key) }
}

/// Returns a limit as one would type it: `requests=1000/day`.
fn as_typed(key: &str, amount: impl Display) -> String {
    match key.split_once("_per_") {
        Some((name, period)) if period != "minute" => format!("{name}={amount}/{period}"),
        _ => format!("{}={amount}", short_name(key)),
    }
}

/// Splits a text at its commas, except those that may separate thousands.
fn parts(text: &str) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for piece in text.split(',') {
        match parts.last_mut() {
            Some(part) if part.ends_with(|last: char| last.is_ascii_digit()) && continues_number(piece) => {
                part.push(',');
                part.push_str(piece);
            }
            _ => parts.push(piece.to_owned()),
        }
    }
    parts
}

/// Returns true for `000` and `500 tokens/min`, but not for `450k tpm`.
fn continues_number(piece: &str) -> bool {
    DigitGroups::starts_with_group(piece) && split_unit(&piece.to_ascii_lowercase()).0.len() == 3
}

/// Reads one limit as keys and their amounts. Only the first may be a bare number.
fn read_limit(part: &str, is_first: bool) -> Result<Vec<(&'static str, u64)>, String> {
    let unknown = || {
        format!("unknown limit \"{part}\"; expected requests=N, tokens=N, input=N, output=N, concurrent=N or cached")
    };
    let (named, value) = match part.split_once('=') {
        Some((name, value)) => match split_unit(&name.trim().to_ascii_lowercase()) {
            ("", unit) if unit.counted.is_some() => (unit, value),
            _ => return Err(unknown()),
        },
        None => (Unit::default(), part),
    };

    let lower_case = value.to_ascii_lowercase();
    let (amount, unit) = split_unit(&lower_case);
    let amount = &value[..amount.len()];
    if has_period(amount) {
        return Err(format!("{part}: expected a limit per second, minute, hour or day, such as 50/min or 1000/day"));
    }
    let unit = named.joined(unit).ok_or_else(|| format!("{part}: the name and the unit differ"))?;
    let is_bare_number = unit == Unit::default();
    if is_bare_number && !(is_first && quantity::count(amount).is_ok()) {
        return Err(unknown());
    }
    let key = unit.key().map_err(|why| format!("{part}: {why}"))?;

    // `requests=50,500` may be meant as a list, so it must not allow 50,500 requests.
    if let Some(DigitGroups::List(number)) = DigitGroups::read(amount)
        && amount.matches(',').count() == 1
    {
        let other_reading = if unit.period.is_some_and(|period| period != Period::Minute) {
            format!("give each limit its period, as in {}", part.replacen(',', "/min,", 1))
        } else {
            format!("compare two limits with --axis {key}={amount}")
        };
        return Err(format!("{part}: write {number} without the comma, or {other_reading}"));
    }
    if unit.period == Some(Period::Second) {
        return per_second(amount)
            .ok_or_else(|| format!("{part}: expected at least one request a minute, such as 5/s"));
    }
    match quantity::count(amount) {
        Ok(count) if count > 0 => Ok(vec![(key, count)]),
        _ => {
            let example = if key == MinuteLimits::CONCURRENT { "8" } else { "500k" };
            Err(format!("{part}: expected a count above 0, such as {}", as_typed(key, example)))
        }
    }
}

/// Reads requests a second as a bucket that holds those of one second, and at least one.
fn per_second(amount: &str) -> Option<Vec<(&'static str, u64)>> {
    let rate = quantity::count(amount).map(|count| count as f64).or_else(|_| quantity::number(amount)).ok()?;
    let per_minute = (rate * SECONDS_PER_MINUTE).round();
    (per_minute >= 1.0).then(|| vec![(REQUESTS, per_minute as u64), (BURST, rate.max(1.0) as u64)])
}

/// Returns true if an amount still names a period, as `50/week` does.
fn has_period(amount: &str) -> bool {
    amount.contains('/') || amount.split_whitespace().any(|word| word == "per")
}

/// What a name or a unit says about a limit.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Unit {
    counted: Option<Counted>,
    period: Option<Period>,
}

impl Unit {
    /// Returns what both units say, or `None` if they contradict each other.
    fn joined(self, other: Unit) -> Option<Unit> {
        let agrees = self.counted.zip(other.counted).is_none_or(|(one, other)| one == other)
            && self.period.zip(other.period).is_none_or(|(one, other)| one == other);
        agrees.then_some(Unit { counted: self.counted.or(other.counted), period: self.period.or(other.period) })
    }

    /// Returns the scenario key for such a limit, or the reason why there is none.
    fn key(self) -> Result<&'static str, &'static str> {
        match (self.counted.unwrap_or(Counted::Requests), self.period) {
            (Counted::ConcurrentCalls, None) => Ok(MinuteLimits::CONCURRENT),
            (Counted::ConcurrentCalls, Some(_)) => Err("a limit on concurrent calls has no period"),
            (Counted::Requests, None | Some(Period::Second | Period::Minute)) => Ok(REQUESTS),
            (Counted::Requests, Some(Period::Hour)) => Ok("requests_per_hour"),
            (Counted::Requests, Some(Period::Day)) => Ok("requests_per_day"),
            (_, Some(Period::Second)) => Err("only requests can be limited per second; give the tokens of a minute"),
            (Counted::Tokens, None | Some(Period::Minute)) => Ok("tokens_per_minute"),
            (Counted::Tokens, Some(Period::Hour)) => Ok("tokens_per_hour"),
            (Counted::Tokens, Some(Period::Day)) => Ok("tokens_per_day"),
            (Counted::Input, None | Some(Period::Minute)) => Ok("input_tokens_per_minute"),
            (Counted::Output, None | Some(Period::Minute)) => Ok("output_tokens_per_minute"),
            (Counted::Input | Counted::Output, Some(Period::Hour | Period::Day)) => {
                Err("a limit per hour or day counts input and output together, as in tokens=2M/day")
            }
        }
    }
}

/// Splits lower-case text into its amount and its unit: `30k`, and tokens a minute for `30k tokens/min`. The amount is a
/// prefix of the text.
fn split_unit(text: &str) -> (&str, Unit) {
    let (text, period) = split_period(text.trim_end());
    for (word, counted, own_period) in ABBREVIATIONS {
        if let Some(amount) = text.strip_suffix(word)
            && let Some(unit) =
                (Unit { counted: Some(counted), period: own_period }).joined(Unit { counted: None, period })
        {
            return (amount.trim_end(), unit);
        }
    }
    for (counted, names) in NAMES {
        if let Some(amount) = names.iter().find_map(|name| text.strip_suffix(name)) {
            return (amount.trim_end(), Unit { counted: Some(counted), period });
        }
    }
    (text, Unit { counted: None, period })
}

/// Takes a period such as `/day` or `per minute` off the end of a text.
fn split_period(text: &str) -> (&str, Option<Period>) {
    for (period, names) in PERIODS {
        for before_name in names.iter().filter_map(|name| text.strip_suffix(name)) {
            if let Some(rest) = PER.iter().find_map(|per| before_name.strip_suffix(per)) {
                return (rest.trim_end(), Some(period));
            }
        }
    }
    (text, None)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> String {
        let limits: MinuteLimits = text.parse().unwrap();
        limits.settings().iter().map(|(key, value, _)| format!("{key}={value}")).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn reads_each_period_in_its_usual_spellings() {
        for text in ["5/s", "5 rps", "requests=5/sec", "5 requests per second", "RPS=5"] {
            assert_eq!(read(text), "requests_per_minute=300 burst=5", "{text}");
        }
        for text in ["1000/day", "1k RPD", "requests=1,000/d", "requests_per_day=1000", "1000 calls a day"] {
            assert_eq!(read(text), "requests_per_day=1000", "{text}");
        }
        assert_eq!(read("0.5/s"), "requests_per_minute=30 burst=1");
        assert_eq!(
            read("500,20/h,tokens=2M/day"),
            "requests_per_minute=500 requests_per_hour=20 tokens_per_day=2000000"
        );
        assert_eq!(read("8 concurrent requests"), "resources.concurrent_calls.capacity=8");
    }

    #[test]
    fn only_requests_a_minute_form_a_list() {
        assert_eq!(MinuteLimits::bare_requests("50rpm,60/min,none").as_deref(), Some("50,60,none"));
        for text in ["5/s", "500,1000/day", "8 concurrent", "20rph"] {
            assert_eq!(MinuteLimits::bare_requests(text), None, "{text}");
        }
    }

    #[test]
    fn refuses_limits_that_it_cannot_simulate() {
        for (text, reason) in [
            ("50/week", "per second, minute, hour or day"),
            ("tokens=100/s", "only requests can be limited per second"),
            ("input=2M/day", "counts input and output together"),
            ("concurrent=8/min", "concurrent"),
            ("rpm=50/day", "the name and the unit differ"),
            ("5/s,100/min", "requests is given twice"),
            ("500,200/day", "as in 500/min,200/day"),
            ("0/s", "at least one request a minute"),
            ("concurrent=0", "above 0"),
        ] {
            let error = text.parse::<MinuteLimits>().unwrap_err();
            assert!(error.contains(reason), "{text}: {error}");
        }
    }
}
