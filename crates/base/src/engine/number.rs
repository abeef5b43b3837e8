//! Formats numbers for people to read: rounded to a few significant digits, and with their unit.

use crate::engine::time::Time;

/// A difference or a share up to this size comes from floating-point arithmetic, and counts as zero.
pub const ROUNDING_ERROR: f64 = 1e-9;
/// Placeholder of a missing number.
pub const NONE: &str = "–";

/// Formats three significant digits, four from 1,000 on: `0.0123`, `1.35`, `38.0`, `214`, `1,235`, `12,350`.
pub fn significant(value: f64) -> String {
    if !value.is_finite() {
        return NONE.to_owned();
    }

    // At most twelve decimals are shown; smaller values appear as zero.
    let value = if value.abs() < 1e-12 { 0.0 } else { value };
    let digits = if value.abs() < 1_000.0 { 3 } else { 4 };
    let decimals = digits - 1 - magnitude(value, digits);
    if decimals >= 0 {
        return with_separators(&format!("{value:.*}", decimals.min(12) as usize));
    }
    // The integer part has more digits than are significant, so it is rounded by way of scientific notation.
    let rounded: f64 = format!("{value:.*e}", digits as usize - 1).parse().unwrap_or(value);
    with_separators(&format!("{rounded:.0}"))
}

/// Formats significant digits without trailing zeros: `38`, `1.5`.
pub fn plain(value: f64) -> String {
    without_trailing_zeros(&significant(value)).to_owned()
}

/// Formats a count with thousands separators: `12,345`.
pub fn count(value: u64) -> String {
    with_separators(&value.to_string())
}

/// Formats a mean of counts: whole from 100 on, else with one decimal.
pub fn mean_count(value: f64) -> String {
    if !value.is_finite() {
        return NONE.to_owned();
    }
    // From 99.95 on, one decimal would round to 100.0.
    if value.abs() >= 99.95 { with_separators(&fixed(value, 0)) } else { fixed(value, 1) }
}

/// Formats a factor with one decimal, or with none if it rounds to 10 or more: `2.5`, `12`.
pub fn factor(value: f64) -> String {
    fixed(value, usize::from(value < 9.95))
}

/// Formats a share in whole percent: `38 %`. A positive share below half a percent is `<1 %`.
pub fn percent(share: f64) -> String {
    if !share.is_finite() {
        NONE.to_owned()
    } else if share > 0.0 && share < 0.005 {
        "<1 %".to_owned()
    } else {
        format!("{} %", with_separators(&fixed(share * 100.0, 0)))
    }
}

/// Formats a share of right results. Targets such as 99 % are common, so a share near them keeps a decimal: `98.8 %`.
pub fn quality(share: f64) -> String {
    if (0.985..0.9995).contains(&share) { format!("{} %", fixed(share * 100.0, 1)) } else { percent(share) }
}

/// Formats a share with enough digits to differ from 0 and 1: `95 %`, `99.9 %`, `0.42 %`, `2.5 %`.
pub fn percent_of(share: f64) -> String {
    if !share.is_finite() {
        return NONE.to_owned();
    }
    let value = share * 100.0;
    let distance_to_bound = value.abs().min((100.0 - value).abs());
    let decimals =
        if distance_to_bound < 1e-9 { 0 } else { (1 - magnitude(distance_to_bound, 2)).clamp(0, 4) as usize };
    let shown = fixed(value, decimals);
    format!("{} %", without_trailing_zeros(&shown))
}

/// Formats a share in whole percent. It is never rounded up to 100 %.
pub fn whole_percent(share: f64) -> String {
    if (0.995..1.0).contains(&share) { "over 99 %".to_owned() } else { format!("{} %", fixed(100.0 * share, 0)) }
}

/// Formats a relative change with its sign: `+2.5 %`, `-8.0 %`. A change that rounds to zero is `+0.0 %`.
pub fn signed_percent(change: f64, decimals: usize) -> String {
    if !change.is_finite() {
        return NONE.to_owned();
    }
    signed(100.0 * change, decimals) + " %"
}

/// Formats a number like [`fixed`], but always with its sign.
pub fn signed(value: f64, decimals: usize) -> String {
    let shown = fixed(value, decimals);
    if value.is_finite() && !shown.starts_with('-') { format!("+{shown}") } else { shown }
}

/// Formats a speedup: `3.2x`. Two calculations of the same 3.25 may differ in their last bits, and must still read the
/// same, so the value is first rounded to millionths.
pub fn speedup(value: f64, decimals: usize) -> String {
    if !value.is_finite() {
        return NONE.to_owned();
    }
    format!("{}x", fixed((value * 1e6).round() / 1e6, decimals))
}

/// Formats a speedup for a detailed table or a single figure, with two decimals below ten: `3.25x`, `12.8x`.
pub fn precise_speedup(value: f64) -> String {
    // From 9.995 on, two decimals would round to 10.00.
    speedup(value, if value < 9.995 { 2 } else { 1 })
}

/// Formats a speedup with its interval, like [`interval`]: `1.35x [1.31, 1.39]`.
pub fn interval_speedup(mean: f64, half_width: f64) -> String {
    if !mean.is_finite() || !half_width.is_finite() {
        return precise_speedup(mean);
    }
    let decimals = decimals_for_half_width(half_width).max(2);
    let [low, high] = [mean - half_width, mean + half_width].map(|value| fixed(value, decimals));
    format!("{} [{low}, {high}]", speedup(mean, decimals))
}

/// Formats a p-value with three decimals, or in scientific notation below 0.001: `0.031`, `1.2e-9`.
pub fn p_value(p: f64) -> String {
    if !p.is_finite() {
        NONE.to_owned()
    } else if p != 0.0 && p < 0.001 {
        format!("{p:.1e}")
    } else {
        fixed(p, 3)
    }
}

/// Formats a number of tokens: `850`, `31 k`, `1.24 M`.
pub fn tokens(value: f64) -> String {
    match value {
        _ if !value.is_finite() => NONE.to_owned(),
        v if v < 999.5 => fixed(v, 0),
        v if v < 9_950.0 => format!("{:.1} k", v / 1e3),
        v if v < 999_500.0 => format!("{:.0} k", v / 1e3),
        v if v < 999_500_000.0 => format!("{} M", significant(v / 1e6)),
        v => format!("{} G", significant(v / 1e9)),
    }
}

/// Formats an amount of money: `$1.11`. Below about ten cents, two significant digits are shown: `$0.0042`.
pub fn money(value: f64) -> String {
    if !value.is_finite() {
        return NONE.to_owned();
    }
    // From 0.095 on, an amount rounds to at least $0.10, so whole cents give two significant digits.
    let are_cents_enough = value == 0.0 || value.abs() >= 0.095;
    let decimals = if are_cents_enough { 2 } else { (1 - magnitude(value, 2)).clamp(2, 8) };
    with_separators(&format!("${}", fixed(value, decimals as usize)))
}

/// Formats seconds in the format of [`Time`].
pub fn seconds(value: f64) -> String {
    if value.is_finite() { Time::from_secs(value).to_string() } else { NONE.to_owned() }
}

/// Formats a mean with its interval: `1.35 [1.31, 1.39]`. Narrow intervals get more decimals. If the half-width is not
/// finite, only the mean is shown.
pub fn interval(mean: f64, half_width: f64) -> String {
    if !mean.is_finite() || !half_width.is_finite() {
        return significant(mean);
    }
    let decimals = decimals_for_half_width(half_width).max(2);
    let [mean, low, high] = [mean, mean - half_width, mean + half_width].map(|value| fixed(value, decimals));
    format!("{mean} [{low}, {high}]")
}

/// Formats a mean with its interval in seconds: `38 s [37, 39]`, `1m 52s [1m 50s, 1m 54s]`.
pub fn interval_seconds(mean: f64, half_width: f64) -> String {
    if !mean.is_finite() || !half_width.is_finite() {
        return seconds(mean);
    }

    let low = (mean - half_width).max(0.0);
    let high = mean + half_width;
    // Times below a tenth of a second, and times that round to a minute or more, are not shown in plain seconds. Each
    // number then needs its own unit.
    if !(0.1..59.95).contains(&high) {
        return format!("{} [{}, {}]", seconds(mean), seconds(low), seconds(high));
    }
    let decimals = decimals_for_half_width(half_width);
    let [mean, low, high] = [mean, low, high].map(|value| fixed(value, decimals));
    format!("{mean} s [{low}, {high}]")
}

/// Formats a share with the ends of its interval, which may be asymmetric: `97.1 % [96.8, 97.4]`.
pub fn interval_percent(share: f64, low: f64, high: f64) -> String {
    if !share.is_finite() || !low.is_finite() || !high.is_finite() {
        return percent_of(share);
    }

    // Half of the width, times 100 for percent.
    let half_width_percent = 50.0 * (high - low);
    let decimals = decimals_for_half_width(half_width_percent);
    let [share, low, high] = [share, low, high].map(|value| fixed(100.0 * value, decimals));
    format!("{share} % [{low}, {high}]")
}

/// Formats a signed difference in seconds: `19.3 s [-1m 37s, 2m 16s]`.
pub fn difference_seconds(mean: f64, half_width: f64) -> String {
    if mean - half_width >= 0.0 {
        interval_seconds(mean, half_width)
    } else if half_width.is_finite() {
        format!(
            "{} [{}, {}]",
            signed_seconds(mean),
            signed_seconds(mean - half_width),
            signed_seconds(mean + half_width)
        )
    } else {
        signed_seconds(mean)
    }
}

fn signed_seconds(value: f64) -> String {
    let size = seconds(value.abs());
    let is_shown_as_negative = value < 0.0 && size.contains(|digit: char| matches!(digit, '1'..='9'));
    if is_shown_as_negative { format!("-{size}") } else { size }
}

/// Formats a number with this many decimals. A number that rounds to zero has no sign, and one that is not finite is
/// shown as missing.
pub fn fixed(value: f64, decimals: usize) -> String {
    if !value.is_finite() {
        return NONE.to_owned();
    }
    let text = format!("{value:.decimals$}");
    if text.bytes().all(|byte| b"-0.".contains(&byte)) { text.replace('-', "") } else { text }
}

/// Returns how many decimals, up to three, are needed to show the first digit of a half-width: 2 for 0.04.
fn decimals_for_half_width(half_width: f64) -> usize {
    if half_width > 0.0 { (-magnitude(half_width, 1)).clamp(0, 3) as usize } else { 1 }
}

/// Returns the power of ten of the first digit, after rounding to `digits` digits; 0 for zero.
fn magnitude(value: f64, digits: i32) -> i32 {
    let text = format!("{value:.*e}", (digits - 1).max(0) as usize);
    text.split_once('e').and_then(|(_, power)| power.parse().ok()).unwrap_or(0)
}

/// Drops the zeros at the end of a decimal number.
fn without_trailing_zeros(text: &str) -> &str {
    if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { text }
}

/// Inserts thousands separators into a decimal number, after any prefix.
fn with_separators(text: &str) -> String {
    let start = text.find(|c: char| c.is_ascii_digit()).unwrap_or(text.len());
    let end = text.find('.').unwrap_or(text.len());
    let mut out = text[..start].to_owned();
    for (index, digit) in text[start..end].char_indices() {
        if index > 0 && (end - start - index).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out.push_str(&text[end..]);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_rounded_and_grouped() {
        for (value, text) in [
            (0.0, "0.00"),
            (0.012_34, "0.0123"),
            (0.999_6, "1.00"),
            (1.351, "1.35"),
            (38.0, "38.0"),
            (214.4, "214"),
            (999.6, "1,000"),
            (1_234.5, "1,234"),
            (12_345.6, "12,350"),
            (-9_876_543.0, "-9,877,000"),
            (f64::NAN, "–"),
            (f64::INFINITY, "–"),
        ] {
            assert_eq!(significant(value), text, "{value}");
        }
        assert_eq!(count(0), "0");
        assert_eq!(count(1_234_567), "1,234,567");
        assert_eq!([4.0, 4.25, 123.4].map(mean_count), ["4.0", "4.2", "123"]);
    }

    #[test]
    fn no_formatter_prints_nan_or_a_negative_zero() {
        let formatters = [significant, plain, mean_count, percent, percent_of, whole_percent, tokens, money];
        for value in [f64::NAN, f64::INFINITY, -0.0, -1e-20] {
            let mut texts = formatters.map(|formatter| formatter(value)).to_vec();
            texts.extend([speedup(value, 1), interval(value, 0.0), signed_percent(value, 0), seconds(value)]);
            texts.push(signed(value, 1));
            texts.extend([interval_seconds(value, 1.0), difference_seconds(value, 0.0), p_value(value.abs().floor())]);
            for text in texts {
                assert!(!text.contains(['-', 'N', 'i']), "{value}: {text}");
            }
        }
    }

    #[test]
    fn shares_tokens_and_money_have_units() {
        assert_eq!([0.384, 0.0, 0.001, 12.0].map(percent), ["38 %", "0 %", "<1 %", "1,200 %"]);
        assert_eq!(
            [0.0, 1.0, 0.02, 0.025, 0.95, 0.9991, 0.0042, 0.333, f64::NAN].map(percent_of),
            ["0 %", "100 %", "2 %", "2.5 %", "95 %", "99.91 %", "0.42 %", "33 %", "–"]
        );
        assert_eq!(
            [850.0, 4_321.0, 31_400.0, 999_600.0, 1_240_000.0].map(tokens),
            ["850", "4.3 k", "31 k", "1.00 M", "1.24 M"]
        );
        assert_eq!(
            [1.112, 0.0, 0.0042, 0.0999, 1234.5].map(money),
            ["$1.11", "$0.00", "$0.0042", "$0.10", "$1,234.50"]
        );
    }

    #[test]
    fn narrower_intervals_are_printed_with_more_digits() {
        assert_eq!(interval_seconds(38.2, 1.1), "38 s [37, 39]");
        assert_eq!(interval_seconds(38.24, 0.25), "38.2 s [38.0, 38.5]");
        assert_eq!(interval_seconds(112.0, 2.0), "1m 52s [1m 50s, 1m 54s]");
        assert_eq!(interval_seconds(38.0, f64::INFINITY), "38.0 s");
        assert_eq!(interval_seconds(4.0, 0.0), "4.0 s [4.0, 4.0]");
        assert_eq!(difference_seconds(38.2, 1.1), "38 s [37, 39]");
        assert_eq!(difference_seconds(19.3, 116.3), "19.3 s [-1m 37s, 2m 16s]");
        assert_eq!(difference_seconds(-2.0, f64::INFINITY), "-2.0 s");
        assert_eq!(interval_percent(0.971, 0.968, 0.974), "97.1 % [96.8, 97.4]");
        assert_eq!(interval_percent(-1e-9, -1e-8, 0.0), "0.000 % [0.000, 0.000]");
        assert_eq!(interval_percent(1.0, 1.0, 1.0), "100.0 % [100.0, 100.0]");
        assert_eq!(interval(1.351, 0.04), "1.35 [1.31, 1.39]");
        assert_eq!(interval(f64::NAN, 0.1), "–");
        assert_eq!(interval_speedup(1.351, 0.04), "1.35x [1.31, 1.39]");
        assert_eq!(interval_speedup(12.84, f64::INFINITY), "12.8x");
    }
}
