//! Simulated time in whole microseconds: sums are exact and the same on every machine.

use std::fmt;
use std::iter::Sum;
use std::ops::{Add, AddAssign, Sub};

pub const SECONDS_PER_MINUTE: f64 = 60.0;
pub const SECONDS_PER_HOUR: f64 = 3600.0;

/// Time since the start of the run, or a duration, in whole microseconds.
///
/// Addition saturates at [`Time::MAX`] (584,542 years). serde writes the number of microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, serde::Serialize, serde::Deserialize)]
pub struct Time(u64);

impl Time {
    /// Start of a run.
    pub const ZERO: Time = Time(0);
    /// Greatest time; later than every event.
    pub const MAX: Time = Time(u64::MAX);
    /// Longest time of a run and of a recording, 285 years: the last count of microseconds that JSON numbers (doubles)
    /// represent exactly. A sum of up to 2,047 such times stays below [`Time::MAX`].
    pub const LONGEST: Time = Time(1 << 53);

    /// Returns a time of `us` microseconds.
    #[inline]
    pub const fn from_us(us: u64) -> Time {
        Time(us)
    }

    /// Returns the nearest microsecond to `seconds`; negative values and NaN give 0, too large ones [`Time::MAX`].
    #[inline]
    pub fn from_secs(seconds: f64) -> Time {
        Time::from_us_f64(seconds * 1e6)
    }

    /// Returns the nearest whole microsecond to `us`, within the same limits as [`Time::from_secs`].
    #[inline]
    pub fn from_us_f64(us: f64) -> Time {
        const MANTISSA_BITS: u32 = 52;
        const EXPONENT_BIAS: u64 = 1023;

        // For values from 1 to 2^64, shifting the mantissa gives the same result as the saturating cast below, in fewer
        // instructions. For all other values, including negative ones and NaN, `shift` is 64 or more.
        let bits = (us + 0.5).to_bits();
        let biased_exponent = bits >> MANTISSA_BITS;
        let shift = (EXPONENT_BIAS + 63).wrapping_sub(biased_exponent);
        if shift < 64 {
            // The mantissa moves to the top of the word, below its implicit leading one.
            let mantissa = (bits << 11) | (1 << 63);
            return Time(mantissa >> shift);
        }
        std::hint::cold_path();
        Time((us + 0.5) as u64)
    }

    /// Returns the microseconds.
    #[inline]
    pub const fn as_us(self) -> u64 {
        self.0
    }

    /// Returns the seconds.
    #[inline]
    pub fn as_secs(self) -> f64 {
        self.0 as f64 / 1e6
    }

    /// Returns the time since `earlier`, or 0 if `earlier` is later.
    #[inline]
    pub const fn since(self, earlier: Time) -> Time {
        Time(self.0.saturating_sub(earlier.0))
    }
}

impl Add for Time {
    type Output = Time;
    #[inline]
    fn add(self, other: Time) -> Time {
        Time(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Time {
    #[inline]
    fn add_assign(&mut self, other: Time) {
        *self = *self + other;
    }
}

impl Sub for Time {
    type Output = Time;
    #[inline]
    fn sub(self, other: Time) -> Time {
        self.since(other)
    }
}

impl Sum for Time {
    fn sum<I: Iterator<Item = Time>>(times: I) -> Time {
        times.fold(Time::ZERO, Add::add)
    }
}

/// Formats the time, rounded to at most two units: `840 ms`, `4.2 s`, `1m 52s`, `3h 05m`, `2d 04h`.
impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = self.as_secs();
        let whole_seconds = self.0.saturating_add(500_000) / 1_000_000;
        // Each range ends where rounding would carry into the next unit: 59.95 s is shown as `1m 00s`.
        // In microseconds, the limits below are 1 ms, 999.5 ms, 59.95 s, 59 min 59.5 s and 23 h 59.5 min.
        let text = match self.0 {
            0 => "0 s".to_owned(),
            1..1_000 => format!("{} µs", self.0),
            1_000..999_500 => format!("{:.0} ms", seconds * 1e3),
            999_500..59_950_000 => format!("{seconds:.1} s"),
            59_950_000..3_599_500_000 => format!("{}m {:02}s", whole_seconds / 60, whole_seconds % 60),
            3_599_500_000..86_370_000_000 => {
                let minutes = (whole_seconds + 30) / 60;
                format!("{}h {:02}m", minutes / 60, minutes % 60)
            }
            _ => {
                let hours = (whole_seconds + 1800) / 3600;
                format!("{}d {:02}h", hours / 24, hours % 24)
            }
        };
        f.pad(&text)
    }
}

impl fmt::Debug for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}us", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::Time;

    #[test]
    fn time_is_displayed_in_units_that_suit_its_size() {
        for (us, text) in [
            (0, "0 s"),
            (7, "7 µs"),
            (840_000, "840 ms"),
            (4_200_000, "4.2 s"),
            (59_949_999, "59.9 s"),
            (59_999_999, "1m 00s"),
            (112_000_000, "1m 52s"),
            (3_599_600_000, "1h 00m"),
            (11_100_000_000, "3h 05m"),
            (187_200_000_000, "2d 04h"),
            (u64::MAX, "213503982d 08h"),
        ] {
            assert_eq!(Time::from_us(us).to_string(), text);
        }
    }

    #[test]
    fn time_from_a_float_rounds_like_a_saturating_cast() {
        let mut us = 0.01_f64;
        while us < 1e21 {
            assert_eq!(Time::from_us_f64(us).as_us(), (us + 0.5) as u64, "{us}");
            us *= 1.01;
        }
    }

    #[test]
    fn out_of_range_values_saturate() {
        assert_eq!(Time::from_secs(-1.0), Time::ZERO);
        assert_eq!(Time::from_secs(f64::NAN), Time::ZERO);
        assert_eq!(Time::from_secs(f64::INFINITY), Time::MAX);
        assert_eq!(Time::from_secs(0.000_001_4), Time::from_us(1));
        assert_eq!(Time::MAX + Time::from_us(1), Time::MAX);
    }
}
