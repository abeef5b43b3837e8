//! Expands the values of a sweep's axis, which are written as a list or as a range such as `1..8`, `0..0.3 by 0.1` or
//! `1..64 by x2`.

use crate::problem::quantity;
use crate::scenario::keys::Expects;
use crate::scenario::syntax::commas;
use crate::scenario::syntax::node::{Node, NodeKind, quoted, split_unit};

/// The value with which an axis leaves the team sizes to brooks.
pub const AUTO: &str = "auto";
/// The maximum number of values on one axis.
pub const MAX_VALUES: usize = 1_000_000;
/// The maximum number of digits in a number of a range. A whole number counts as if it ended in `.0`.
const MAX_DIGITS: usize = 16;

/// Expands the values of an axis.
///
/// # Errors
///
/// An invalid range, no values, or too many.
pub(super) fn values(node: &Node) -> Result<Vec<Node>, String> {
    match &node.kind {
        NodeKind::List(items) if items.is_empty() => Err("has no values".to_owned()),
        NodeKind::List(items) if items.len() > MAX_VALUES => Err(too_many(items.len())),
        NodeKind::List(items) => Ok(items.clone()),
        // The other sizes depend on the job, and are added once it has been resolved.
        NodeKind::Text(text) if text == AUTO => Ok(vec![Node { kind: NodeKind::Int(1), ..*node }]),
        NodeKind::Text(text) if text.contains(" step ") => {
            Err(format!("{} is not a range; write '{}'", quoted(text), text.replace(" step ", " by ")))
        }
        NodeKind::Text(text) => {
            let kinds = expand_range(text).or_else(|why| match in_seconds(text).or_else(|| in_digits(text)) {
                Some(text) => expand_range(&text),
                None => Err(why),
            })?;
            Ok(kinds.into_iter().map(|kind| Node { kind, ..*node }).collect())
        }
        _ => Err(format!("{node} is neither a range nor a list")),
    }
}

/// Expands the ranges in a list of whole numbers: `1..4,8` becomes `1,2,3,4,8`. The list is returned unchanged unless
/// its key `expects` a count.
pub(super) fn with_whole_ranges(mut list: Node, expects: Option<&Expects>) -> Node {
    if let (NodeKind::List(items), Some(Expects::Count(..))) = (&mut list.kind, expects) {
        let expand = |item: &Node| {
            if item.text().is_some()
                && let Ok(range) = values(item)
            {
                return range;
            }
            vec![item.clone()]
        };
        // One value too many is enough for the list to be refused.
        *items = items.iter().flat_map(expand).take(MAX_VALUES + 1).collect();
    }
    list
}

/// Returns true if a command-line value is meant as a range, and not as a list.
pub(super) fn is_range(text: &str) -> bool {
    !text.contains([',', '(']) && quantity::range_ends(text).is_some()
}

/// Returns the ends of a range, unless it states a step.
pub(super) fn ends_without_step(text: &str) -> Option<(&str, &str)> {
    if text.contains(" by ") || !is_range(text) { None } else { quantity::range_ends(text) }
}

/// Returns true if an argument is a range, or a list with commas between its values.
pub fn has_several_values(text: &str) -> bool {
    is_range(text) || commas::split_values(text).len() > 1
}

/// Returns the values of an argument as text. It may be a single value, a list with commas, or a range.
///
/// # Errors
///
/// An invalid range, or too many values.
pub fn argument_values(text: &str) -> Result<Vec<String>, String> {
    if !is_range(text) {
        return Ok(commas::split_values(text).into_iter().map(|value| value.trim().to_owned()).collect());
    }
    let step = missing_step(text).map_or_default(|step| format!(" by {step}"));
    let range = Node::from(format!("{text}{step}").as_str());
    Ok(values(&range)?.iter().map(ToString::to_string).collect())
}

/// Returns a step for a range that has no step, if steps of 1 would miss its upper end: `0.1` for `0..0.3`.
pub fn missing_step(text: &str) -> Option<String> {
    let (low, high) = ends_without_step(text)?;
    let (low, _unit) = split_unit(low);
    let (high, _unit) = split_unit(high);
    let low = Decimal::read(low)?;
    let high = Decimal::read(high)?;

    let places = low.places.max(high.places);
    let width = high.units_at(places) - low.units_at(places);
    let is_whole_width = width % 10i128.pow(places) == 0;
    if is_whole_width {
        return None;
    }

    // Divide the range into as many equal steps as possible, up to five. Failing that, step by the last decimal place.
    let step_count = [5, 4, 3, 2].into_iter().find(|count| width % count == 0);
    let units = step_count.map_or(1, |count| width / count);
    Some(Decimal { units, places }.kind().to_string())
}

/// Rewrites a range of durations with different units, such as `30s..2m by 30s`, in seconds.
fn in_seconds(text: &str) -> Option<String> {
    let (ends, step) = text.split_once(" by ")?;
    let (low, high) = quantity::range_ends(ends)?;
    let seconds = |text: &str| quantity::duration(text.trim()).ok().map(|seconds| format!("{seconds}s"));
    let step = if step.trim().starts_with('x') { step.to_owned() } else { seconds(step)? };
    Some(format!("{}..{} by {step}", seconds(low)?, seconds(high)?))
}

/// Rewrites a range of counts with different multipliers, such as `1k..1M by x10`, in digits.
fn in_digits(text: &str) -> Option<String> {
    let (ends, step) = text.split_once(" by ")?;
    let (low, high) = quantity::range_ends(ends)?;
    let digits = |text: &str| quantity::count(text.trim()).ok().map(|count| count.to_string());
    let step = if step.trim().starts_with('x') { step.to_owned() } else { digits(step)? };
    Some(format!("{}..{} by {step}", digits(low)?, digits(high)?))
}

fn too_many(values: usize) -> String {
    format!("{values} values on one axis; the limit is {MAX_VALUES}")
}

/// How a range gets from one value to the next.
#[derive(Clone, Copy)]
enum Step {
    /// `by 0.1`
    Add(Decimal),
    /// `by x2`
    Multiply(Decimal),
}

/// A parsed range. All its values have the same unit, which may be empty.
struct Range {
    low: Decimal,
    high: Decimal,
    step: Step,
    unit: String,
}

/// Expands `low..high`, `low..high by step` or `low..high by xfactor`; the upper end is included if a step meets it.
fn expand_range(text: &str) -> Result<Vec<NodeKind>, String> {
    let Range { low, high, step, unit } = parse_range(text)?;

    // Count in units of the smallest decimal place, so that the arithmetic is exact: `0..0.3 by 0.1` becomes 0 to 3 by
    // 1.
    let mut places = low.places.max(high.places);
    if let Step::Add(increment) = step {
        places = places.max(increment.places);
    }
    let first = low.units_at(places);
    let last = high.units_at(places);
    if first > last {
        return Err(format!("{} is empty: the lower end comes first", quoted(text)));
    }

    let values = match step {
        Step::Add(increment) => arithmetic_sequence(text, first, last, increment.units_at(places))?,
        Step::Multiply(factor) => geometric_sequence(text, first, last, factor)?,
    };
    Ok(values.into_iter().map(|units| Decimal { units, places }.with_unit(&unit)).collect())
}

fn parse_range(text: &str) -> Result<Range, String> {
    let not_a_range = || format!("{} is not a range", quoted(text));
    let plain = text.replace('_', "");
    let (ends, step) = match plain.split_once(" by ") {
        Some((ends, step)) => (ends, Some(step.trim())),
        None => (plain.as_str(), None),
    };
    let (low, high) = quantity::range_ends(ends).ok_or_else(not_a_range)?;

    // The upper end gives the unit. The other numbers have the same unit or none.
    let (_, unit) = split_unit(high.trim());
    let parse_decimal = |text: &str| {
        let (number, suffix) = split_unit(text.trim());
        let decimal = if suffix.is_empty() || suffix == unit { Decimal::read(number) } else { None };
        decimal.ok_or_else(not_a_range)
    };

    // Durations in different units, such as `30s..2m`, have no default step.
    let is_duration = |end: &str| quantity::duration(end.trim()).is_ok();
    if step.is_none() && parse_decimal(low).is_err() && is_duration(low) && is_duration(high) {
        // The lower end serves as an example of a step, unless it may be zero.
        let example = if low.starts_with('0') { "10s" } else { low };
        return Err(format!("{} needs a step; write '{text} by {example}'", quoted(text)));
    }

    let low = parse_decimal(low)?;
    let high = parse_decimal(high)?;
    let step = match step {
        None => Step::Add(Decimal { units: 1, places: 0 }),
        Some(step) => match step.strip_prefix('x') {
            Some(factor) => Step::Multiply(parse_decimal(factor)?),
            None => Step::Add(parse_decimal(step)?),
        },
    };
    Ok(Range { low, high, step, unit: unit.to_owned() })
}

/// Returns `first`, `first + increment` and so on, up to `last`. `text` is the range as written, for errors.
fn arithmetic_sequence(text: &str, first: i128, last: i128, increment: i128) -> Result<Vec<i128>, String> {
    if increment <= 0 {
        return Err(format!("{} never ends: its step is not above 0", quoted(text)));
    }
    let count = (last - first) / increment + 1;
    if count > MAX_VALUES as i128 {
        return Err(too_many(usize::try_from(count).unwrap_or(usize::MAX)));
    }
    Ok((0..count).map(|index| first + index * increment).collect())
}

/// Returns `first`, `first * factor` and so on, up to `last`. `text` is the range as written, for errors.
fn geometric_sequence(text: &str, first: i128, last: i128, factor: Decimal) -> Result<Vec<i128>, String> {
    let is_whole_factor = factor.places == 0;
    if !is_whole_factor || factor.units < 2 || first <= 0 {
        return Err(format!("{} never ends: it needs a factor of 2 or more and a start above 0", quoted(text)));
    }

    let mut values = Vec::new();
    let mut value = first;
    while value <= last {
        values.push(value);
        value = value.saturating_mul(factor.units);
    }
    Ok(values)
}

/// Exact decimal number `units` / 10^`places`, so that steps of 0.1 meet the upper end.
#[derive(Clone, Copy)]
struct Decimal {
    units: i128,
    places: u32,
}

impl Decimal {
    /// Parses a decimal number such as `-1.25`, without an exponent and with at most `MAX_DIGITS` digits.
    fn read(text: &str) -> Option<Decimal> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
        let digits = format!("{whole}{fraction}");
        let unsigned = digits.strip_prefix('-').unwrap_or(&digits);
        let has_valid_length = !whole.is_empty() && !fraction.is_empty() && unsigned.len() <= MAX_DIGITS;
        if !has_valid_length || !unsigned.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        Some(Decimal { units: digits.parse().ok()?, places: fraction.len() as u32 }.reduced())
    }

    /// Returns the number without trailing zeros after the decimal point.
    fn reduced(mut self) -> Decimal {
        while self.places > 0 && self.units % 10 == 0 {
            self = Decimal { units: self.units / 10, places: self.places - 1 };
        }
        self
    }

    /// Returns the number in units of 10^-`places`. `places` must be at least `self.places`.
    fn units_at(self, places: u32) -> i128 {
        self.units * 10i128.pow(places - self.places)
    }

    fn with_unit(self, unit: &str) -> NodeKind {
        let kind = self.kind();
        if unit.is_empty() { kind } else { NodeKind::Text(format!("{}{unit}", Node::new(kind))) }
    }

    fn kind(self) -> NodeKind {
        let Decimal { units, places } = self.reduced();
        if places == 0 { NodeKind::Int(units) } else { NodeKind::Float(units as f64 / 10i128.pow(places) as f64) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn shown(text: &str) -> String {
        let node = Node::new(NodeKind::Text(text.to_owned()));
        values(&node).map_or_else(|message| message, |values| Node::new(NodeKind::List(values)).to_string())
    }

    #[test]
    fn a_range_expands_to_its_values_or_gives_a_specific_error() {
        for (text, expected) in [
            ("1..4", "[1, 2, 3, 4]"),
            ("1..10 by 4", "[1, 5, 9]"),
            ("1..64 by x2", "[1, 2, 4, 8, 16, 32, 64]"),
            ("0..0.5 by 0.1", "[0, 0.1, 0.2, 0.3, 0.4, 0.5]"),
            ("-1 .. 1", "[-1, 0, 1]"),
            ("3..3", "[3]"),
            ("10k..1M by x10", "[10000, 100000, 1000000]"),
            ("4..1", "\"4..1\" is empty: the lower end comes first"),
            ("1..4 by 0", "\"1..4 by 0\" never ends: its step is not above 0"),
            ("0..4 by x2", "\"0..4 by x2\" never ends: it needs a factor of 2 or more and a start above 0"),
            ("1..4 by x1", "\"1..4 by x1\" never ends: it needs a factor of 2 or more and a start above 0"),
            ("1..1000000000", "1000000000 values on one axis; the limit is 1000000"),
            ("0s..10s by 5s", "[0s, 5s, 10s]"),
            ("0..1s by 0.5", "[0s, 0.5s, 1s]"),
            ("1k tokens..2k tokens", "[1k tokens, 2k tokens]"),
            ("500ms..2s", "\"500ms..2s\" needs a step; write '500ms..2s by 500ms'"),
            ("one..two", "\"one..two\" is not a range"),
            ("7", "\"7\" is not a range"),
        ] {
            assert_eq!(shown(text), expected, "{text}");
        }
    }

    proptest! {
        #[test]
        fn parsing_arbitrary_text_as_a_range_never_panics(
            text in "-?[0-9.]{0,5}[.]{0,3}[0-9.]{0,5}( by )?x?[0-9.]{0,3}|.{0,9}",
        ) {
            let node = Node::new(NodeKind::Text(text));
            prop_assert!(values(&node).is_ok_and(|values| values.len() <= MAX_VALUES) || values(&node).is_err());
        }
    }
}
