//! The units of time and their spellings. Every reader of durations, column names and mappings uses this one list.

/// A unit of time. Shorter units sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TimeUnit {
    Nanosecond,
    Microsecond,
    Millisecond,
    Second,
    Minute,
    Hour,
    Day,
}

impl TimeUnit {
    /// All units, the shortest first.
    pub const ALL: [TimeUnit; 7] = [
        TimeUnit::Nanosecond,
        TimeUnit::Microsecond,
        TimeUnit::Millisecond,
        TimeUnit::Second,
        TimeUnit::Minute,
        TimeUnit::Hour,
        TimeUnit::Day,
    ];
    /// The units in which programs record times.
    pub const UP_TO_SECOND: [TimeUnit; 4] =
        [TimeUnit::Nanosecond, TimeUnit::Microsecond, TimeUnit::Millisecond, TimeUnit::Second];

    /// Returns the unit that a word spells, in any case.
    pub fn from_word(word: &str) -> Option<TimeUnit> {
        let is_same = |spelling: &&str| spelling.eq_ignore_ascii_case(word);
        TimeUnit::ALL.into_iter().find(|unit| unit.spellings().iter().any(is_same))
    }

    /// Returns all spellings in lower case. The symbol comes first, and the full name in the plural second.
    pub fn spellings(self) -> &'static [&'static str] {
        match self {
            TimeUnit::Nanosecond => &["ns", "nanoseconds", "nanosecond", "nsec", "nsecs", "nanos", "nano"],
            // The micro sign and the Greek letter look the same.
            TimeUnit::Microsecond => {
                &["us", "microseconds", "microsecond", "usec", "usecs", "micros", "micro", "\u{b5}s", "\u{3bc}s"]
            }
            TimeUnit::Millisecond => {
                &["ms", "milliseconds", "millisecond", "msec", "msecs", "millis", "milli", "millisec", "millisecs"]
            }
            TimeUnit::Second => &["s", "seconds", "second", "sec", "secs"],
            TimeUnit::Minute => &["min", "minutes", "minute", "mins", "m"],
            TimeUnit::Hour => &["h", "hours", "hour", "hr", "hrs"],
            TimeUnit::Day => &["d", "days", "day"],
        }
    }

    /// Returns the symbol, such as `ms`.
    pub fn symbol(self) -> &'static str {
        self.spellings()[0]
    }

    /// Returns the full name in the plural, such as `milliseconds`.
    pub fn name(self) -> &'static str {
        self.spellings()[1]
    }

    /// Returns the length of the unit in microseconds.
    pub const fn micros(self) -> f64 {
        match self {
            TimeUnit::Nanosecond => 1e-3,
            TimeUnit::Microsecond => 1.0,
            TimeUnit::Millisecond => 1e3,
            TimeUnit::Second => 1e6,
            TimeUnit::Minute => 60e6,
            TimeUnit::Hour => 3_600e6,
            TimeUnit::Day => 86_400e6,
        }
    }

    /// Converts a number in this unit to microseconds.
    pub fn to_micros(self, number: f64) -> f64 {
        // A thousandth has no exact binary form, so dividing is more precise.
        if self == TimeUnit::Nanosecond { number / 1e3 } else { number * self.micros() }
    }

    /// Returns the length of the unit in seconds.
    pub const fn seconds(self) -> f64 {
        self.micros() / TimeUnit::Second.micros()
    }
}
