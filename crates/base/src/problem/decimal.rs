//! Decimal numbers as people type them: `1.5`, `1,5`, `1_000`, `1,234,567`, `2e3`.

/// How to interpret a single comma before three digits, as in `1,500`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Comma {
    /// The comma separates thousands. For quantities such as counts, where `1,500` cannot mean 1.5.
    Thousands,
    /// The comma could separate thousands or be a decimal comma, so the number is rejected.
    Ambiguous,
}

/// Characters other than the comma that may separate thousands.
const GROUP_MARKS: [char; 5] = [' ', '\u{a0}', '\u{202f}', '\'', '\u{2019}'];

/// Splits a text into its leading finite number and the rest; `None` if it does not start with one.
///
/// # Errors
///
/// The number is ambiguous: `1,500` may mean 1500 or 1.5.
pub(super) fn leading(text: &str, comma: Comma) -> Result<Option<(f64, &str)>, String> {
    let unsigned = text.strip_prefix(['+', '-', '\u{2212}']).unwrap_or(text);
    let sign = if text.starts_with(['-', '\u{2212}']) { "-" } else { "" };
    let (leading_digits, mut rest) = digits(unsigned);
    // `plain` collects the number in the notation that Rust parses.
    let mut plain = format!("{sign}{leading_digits}");

    let mut commas = 0;
    while let Some(group) = next_group(rest, leading_digits) {
        if group.mark == ',' {
            commas += 1;
        }
        plain.push_str(group.digits);
        rest = group.rest;
    }

    // Before the multipliers k and M the comma is ambiguous even in a count: `1,500k` may mean 1.5k.
    let has_multiplier = rest.trim_start().starts_with(['k', 'K', 'M']);
    let may_have_thousandths = comma == Comma::Ambiguous || has_multiplier;
    if commas == 1 && !rest.starts_with('.') && may_have_thousandths {
        let written = &text[..text.len() - rest.len()];
        return Err(format!("{written} is ambiguous; write {plain} or {}", written.replace(',', ".")));
    }

    // A comma cannot separate both thousands and decimals in one number.
    let allows_decimal_comma = commas == 0;
    if let Some(after_mark) = strip_decimal_mark(rest, allows_decimal_comma) {
        let (fraction, after_fraction) = digits(after_mark);
        plain.extend([".", fraction]);
        rest = after_fraction;
    }

    let (exponent, rest) = split_exponent(rest);
    plain.push_str(exponent);

    match plain.parse::<f64>() {
        Ok(value) if value.is_finite() => Ok(Some((value, rest))),
        _ => Ok(None),
    }
}

/// A group of digits after a separator, such as `,234` in `1,234,567`.
struct DigitGroup<'a> {
    /// The separator before the digits.
    mark: char,
    digits: &'a str,
    /// The text after the digits.
    rest: &'a str,
}

/// Reads the group of digits at the start of `text`, in a number that began with `leading_digits`.
///
/// An underscore may stand between any digits. The other marks only separate thousands.
fn next_group<'a>(text: &'a str, leading_digits: &str) -> Option<DigitGroup<'a>> {
    let mark = text.chars().next()?;
    let (group, rest) = digits(&text[mark.len_utf8()..]);

    let is_group = if mark == '_' {
        !leading_digits.is_empty() && !group.is_empty()
    } else {
        let may_have_groups = (1..=3).contains(&leading_digits.len()) && !leading_digits.starts_with('0');
        let is_thousands_mark = mark == ',' || GROUP_MARKS.contains(&mark);
        may_have_groups && is_thousands_mark && group.len() == 3
    };
    is_group.then_some(DigitGroup { mark, digits: group, rest })
}

/// Returns the text after a leading decimal point. If `allows_comma`, a comma before a digit counts as well.
fn strip_decimal_mark(text: &str, allows_comma: bool) -> Option<&str> {
    if let Some(after_point) = text.strip_prefix('.') {
        return Some(after_point);
    }
    let after_comma = text.strip_prefix(',')?;
    let is_before_digit = after_comma.starts_with(|c: char| c.is_ascii_digit());
    (allows_comma && is_before_digit).then_some(after_comma)
}

/// Splits a text after its leading exponent, such as `e-3`. The first part is empty if there is no exponent.
fn split_exponent(text: &str) -> (&str, &str) {
    let Some(signed_power) = text.strip_prefix(['e', 'E']) else { return ("", text) };
    let (power, rest) = digits(signed_power.strip_prefix(['+', '-']).unwrap_or(signed_power));
    if power.is_empty() {
        return ("", text);
    }
    text.split_at(text.len() - rest.len())
}

/// Splits a text after its leading ASCII digits.
pub(super) fn digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}

/// Returns `value` times 10^`power`. The decimal point is shifted in the text of the number, which avoids the rounding
/// error of a multiplication: `1.1k` is exactly 1100, and `0.7%` equals 0.007.
pub fn shifted(value: f64, power: i32) -> f64 {
    format!("{value}e{power}").parse().unwrap_or(f64::NAN)
}
