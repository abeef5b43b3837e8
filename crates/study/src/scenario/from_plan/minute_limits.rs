//! Reads rate limits as people type them: `requests=50,tokens=450k`, `50rpm` or `30,000 tokens/min`.

use std::str::FromStr;

use crate::problem::quantity;
use crate::scenario::syntax::digit_groups::DigitGroups;

const REQUESTS: &str = "requests_per_minute";
/// Each key with its names. A name that ends in another comes before it.
const NAMES: [(&str, &[&str]); 4] = [
    ("input_tokens_per_minute", &["input_tokens", "input tokens", "input", "itpm"]),
    ("output_tokens_per_minute", &["output_tokens", "output tokens", "output", "otpm"]),
    ("tokens_per_minute", &["tokens", "tok", "tpm"]),
    (REQUESTS, &["requests", "req", "rpm"]),
];
const PER_MINUTE: [&str; 7] = ["_per_minute", "per minute", "per min", "a minute", "/minute", "/min", "/m"];

/// Rate limits per minute, parsed from text such as `requests=50,input=450k,output=90k`, `tokens=2M,cached` or
/// `50rpm,30k tokens/min`. A bare number counts requests.
#[derive(Clone, Debug, PartialEq)]
pub struct MinuteLimits {
    /// Scenario keys and their values.
    pub(super) limits: Vec<(&'static str, u64)>,
    /// `None` leaves the choice to the model's maker.
    pub(super) counts_cached: Option<bool>,
}

impl MinuteLimits {
    /// Returns the keys of a rate limit with their values.
    #[doc(hidden)]
    pub fn settings(&self) -> Vec<(&'static str, String)> {
        let mut settings: Vec<_> = self.limits.iter().map(|&(key, amount)| (key, amount.to_string())).collect();
        settings.extend(self.counts_cached.map(|counts| ("counts_cached", counts.to_string())));
        settings
    }

    pub(super) fn counts_input(&self) -> bool {
        self.limits.iter().any(|(key, _)| key.starts_with("tokens") || key.starts_with("input"))
    }

    /// Returns the values without their units if they all count requests and none has a name: `50,500` for
    /// `50rpm,500rpm`. Unlike named limits, they may be a list or a range.
    #[doc(hidden)]
    pub fn bare_requests(text: &str) -> Option<String> {
        let mut amounts = Vec::new();
        for part in text.split(',') {
            let lower_case = part.to_ascii_lowercase();
            let (amount, key) = split_unit(&lower_case);
            let has_only_unit = amount.trim().is_empty() && !part.trim().is_empty();
            let is_bare = !has_only_unit && !amount.contains('=') && !has_period(amount) && amount.trim() != "cached";
            if !is_bare || key.is_some_and(|key| key != REQUESTS) {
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
        let mut limits = Vec::new();
        let mut counts_cached = None;
        for (index, part) in parts(text).iter().enumerate() {
            let (name, value) = part.split_once('=').unwrap_or((part, "true"));
            if matches!(name.trim().to_ascii_lowercase().as_str(), "cached" | "counts_cached") {
                counts_cached = Some(value.trim().parse().map_err(|_| format!("{part}: expected true or false"))?);
                continue;
            }

            let (key, count) = read_limit(part, index == 0)?;
            if limits.iter().any(|&(known, _)| known == key) {
                return Err(format!("{} is given twice", key.trim_end_matches("_per_minute")));
            }
            limits.push((key, count));
        }

        let mut parsed = MinuteLimits { limits, counts_cached };
        if !parsed.counts_input() {
            // Every part but `cached` adds a limit, so an empty list means that `cached` was given alone.
            if parsed.limits.is_empty() || counts_cached == Some(true) {
                return Err("cached needs a limit on tokens or input, such as tokens=2M,cached".to_owned());
            }
            parsed.counts_cached = None;
        }
        Ok(parsed)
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

/// Reads one limit as a key and an amount. Only the first may lack both a name and a unit.
fn read_limit(part: &str, is_first: bool) -> Result<(&'static str, u64), String> {
    let unknown = || format!("unknown limit \"{part}\"; expected requests=N, tokens=N, input=N, output=N or cached");
    let (named_key, value) = match part.split_once('=') {
        Some((name, value)) => match split_unit(&name.trim().to_ascii_lowercase()) {
            ("", Some(key)) => (Some(key), value),
            _ => return Err(unknown()),
        },
        None => (None, part),
    };

    let lower_case = value.to_ascii_lowercase();
    let (amount, unit_key) = split_unit(&lower_case);
    let amount = &value[..amount.len()];
    if has_period(amount) {
        return Err(format!("{part}: expected a limit per minute, such as 50/min"));
    }
    let key = match (named_key, unit_key) {
        (Some(named), Some(unit)) if named != unit => return Err(format!("{part}: the name and the unit differ")),
        (Some(key), _) | (None, Some(key)) => key,
        (None, None) if is_first && quantity::count(amount).is_ok() => REQUESTS,
        (None, None) => return Err(unknown()),
    };

    // `requests=50,500` may be meant as a list, so it must not allow 50,500 requests.
    if let Some(DigitGroups::List(number)) = DigitGroups::read(amount)
        && amount.matches(',').count() == 1
    {
        return Err(format!(
            "{part}: write {number} without the comma, or compare two limits with --axis {key}={amount}"
        ));
    }
    match quantity::count(amount) {
        Ok(count) if count > 0 => Ok((key, count)),
        _ => Err(format!("{part}: expected a count above 0, such as {}=500k", key.trim_end_matches("_per_minute"))),
    }
}

/// Returns true if an amount still names a period, as `50/hour` does.
fn has_period(amount: &str) -> bool {
    amount.contains('/') || amount.split_whitespace().any(|word| word == "per")
}

/// Splits lower-case text into its amount and the key that its unit stands for: `30k` and the key of tokens for
/// `30k tokens/min`. The amount is a prefix of the text.
fn split_unit(text: &str) -> (&str, Option<&'static str>) {
    let text = text.trim_end();
    let text = PER_MINUTE.iter().find_map(|period| text.strip_suffix(period)).unwrap_or(text).trim_end();
    for (key, names) in NAMES {
        if let Some(amount) = names.iter().find_map(|name| text.strip_suffix(name)) {
            return (amount.trim_end(), Some(key));
        }
    }
    (text, None)
}
