//! The value parsers never panic, stay within their ranges, and read their own results back.

#![no_main]

use brooks::internal::problem::quantity::{self, MAX_SECONDS, MAX_TOKENS};

type Parser = fn(&str) -> Result<f64, String>;

/// Each parser with its unit and its least and greatest value.
const PARSERS: [(Parser, &str, f64, f64); 6] = [
    (quantity::duration, "s", 0.0, MAX_SECONDS),
    (quantity::size, " tokens", 0.0, MAX_TOKENS),
    (quantity::number, "", f64::MIN, f64::MAX),
    (quantity::fraction, "", 0.0, 1.0),
    (quantity::money, "usd", 0.0, f64::MAX),
    (quantity::money_per_hour, "usd/h", 0.0, f64::MAX),
];

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    let text = String::from_utf8_lossy(bytes);
    for (parse, unit, least, greatest) in PARSERS {
        let Ok(value) = parse(&text) else { continue };
        assert!((least..=greatest).contains(&value), "{text:?} is {value}");
        let again = parse(&format!("{value}{unit}")).expect("a plain value is valid");
        assert!((again - value).abs() <= 1e-12 * value.abs().max(1.0), "{text:?} is {value}, then {again}");
    }
    if let (Ok(count), Ok(number)) = (quantity::count(&text), quantity::number(&text)) {
        assert_eq!(count as f64, number, "{text:?}");
    }
    // Only a bare number may get the suggestion to append a unit.
    if quantity::duration(&text).is_err_and(|message| message.starts_with(&format!("{text} has no unit"))) {
        assert!(quantity::number(&text).is_ok(), "{text:?}");
    }
    if let Some((low, high)) = quantity::range_ends(&text) {
        assert!(low.len() + high.len() < text.len(), "{text:?}");
    }
});
