//! Allowances of rate limits: a token bucket, or a window. Both are exact, in whole numbers.

use crate::engine::Time;
use crate::team::{Allowed, Renewal};

/// Allowance of a rate limit, of a team or of an agent.
///
/// A call that needs more than the limit ever allows passes when the allowance is whole. A provider would refuse it for
/// ever, and so does the check of a scenario.
#[derive(Clone, Copy, Debug)]
pub(super) enum Allowance {
    Bucket(TokenBucket),
    Window(QuotaWindow),
}

impl Allowance {
    pub(super) fn new(allowed: Allowed) -> Allowance {
        match allowed.renewal {
            Renewal::Bucket { burst } => Allowance::Bucket(TokenBucket::new(allowed.amount, burst)),
            Renewal::Window { every } => {
                Allowance::Window(QuotaWindow { quota: allowed.amount, every, begin: None, used: 0 })
            }
        }
    }

    pub(super) fn clear(&mut self) {
        match self {
            Allowance::Bucket(bucket) => *bucket = TokenBucket { content: bucket.capacity, at: Time::ZERO, ..*bucket },
            Allowance::Window(window) => (window.begin, window.used) = (None, 0),
        }
    }

    /// Returns true if a call that needs so much may pass now.
    #[inline(always)]
    pub(super) fn admits(&mut self, now: Time, need: u64) -> bool {
        match self {
            Allowance::Bucket(bucket) => bucket.missing(now, need) <= 0,
            Allowance::Window(window) => {
                window.roll(now);
                window.has(need)
            }
        }
    }

    /// Takes what a call needs; returns the time from which the allowance covers it, and all that was taken before.
    #[inline(always)]
    pub(super) fn take(&mut self, now: Time, need: u64) -> Time {
        match self {
            Allowance::Bucket(bucket) => bucket.take(now, need),
            Allowance::Window(window) => window.take(now, need),
        }
    }

    /// Takes what [`Allowance::admits`] has just admitted.
    #[inline(always)]
    pub(super) fn charge(&mut self, need: u64) {
        match self {
            Allowance::Bucket(bucket) => bucket.content -= i128::from(need) * UNITS,
            Allowance::Window(window) => window.used = window.used.saturating_add(need),
        }
    }

    /// Gives back what a call took that was not sent. A window that others wait for is another one, and gets nothing.
    pub(super) fn give_back(&mut self, now: Time, need: u64) {
        match self {
            Allowance::Bucket(bucket) => bucket.content += i128::from(need) * UNITS,
            Allowance::Window(window) if window.begin.is_some_and(|begin| begin <= now) => {
                window.used = window.used.saturating_sub(need);
            }
            Allowance::Window(_) => {}
        }
    }
}

/// Token bucket: filled at a constant rate up to its capacity. The same meter as the leaky bucket (J. Turner, "New
/// Directions in Communications", 1986).
///
/// One unit is what a rate of one a minute gives in a microsecond.
#[derive(Clone, Copy, Debug)]
pub(super) struct TokenBucket {
    /// Units a microsecond.
    rate: u64,
    capacity: i128,
    /// Negative while calls wait that have taken theirs in advance.
    content: i128,
    at: Time,
}

/// Units of one token: microseconds of a minute.
const UNITS: i128 = 60_000_000;

impl TokenBucket {
    fn new(a_minute: u64, burst: u64) -> TokenBucket {
        let capacity = i128::from(burst) * UNITS;
        TokenBucket { rate: a_minute.max(1), capacity, content: capacity, at: Time::ZERO }
    }

    /// Fills the bucket up to now; returns the units that it lacks for a call.
    #[inline(always)]
    fn missing(&mut self, now: Time, need: u64) -> i128 {
        let filled = self.content + i128::from(self.rate) * i128::from(now.since(self.at).as_us());
        (self.content, self.at) = (filled.min(self.capacity), now.max(self.at));
        (i128::from(need) * UNITS).min(self.capacity) - self.content
    }

    #[inline(always)]
    fn take(&mut self, now: Time, need: u64) -> Time {
        let missing = self.missing(now, need);
        self.content -= i128::from(need) * UNITS;
        if missing <= 0 {
            return now;
        }
        let wait = missing.unsigned_abs().div_ceil(self.rate.into());
        now + Time::from_us(u64::try_from(wait).unwrap_or(u64::MAX))
    }
}

/// Quota of a window, which begins with the first call after the last window.
#[derive(Clone, Copy, Debug)]
pub(super) struct QuotaWindow {
    quota: u64,
    every: Time,
    /// Later than now while calls wait that have taken theirs in advance.
    begin: Option<Time>,
    used: u64,
}

impl QuotaWindow {
    /// Begins a window if none is open.
    fn roll(&mut self, now: Time) {
        if self.begin.is_none_or(|begin| now >= begin + self.every) {
            (self.begin, self.used) = (Some(now), 0);
        }
    }

    fn has(&self, need: u64) -> bool {
        self.used == 0 || self.used.saturating_add(need) <= self.quota
    }

    fn take(&mut self, now: Time, need: u64) -> Time {
        self.roll(now);
        if !self.has(need) {
            (self.begin, self.used) = (self.begin.map(|begin| begin + self.every), 0);
        }
        self.used = self.used.saturating_add(need);
        self.begin.map_or(now, |begin| begin.max(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::team::CountedUse;

    fn allowance(amount: u64, renewal: Renewal) -> Allowance {
        Allowance::new(Allowed { counts: CountedUse::Requests, amount, renewal })
    }

    const SECOND: u64 = 1_000_000;

    #[test]
    fn a_bucket_lets_a_burst_pass_and_then_its_rate() {
        // 7 a minute: one in 8.571428.. seconds, without a drift.
        let mut bucket = allowance(7, Renewal::Bucket { burst: 3 });
        let begins: Vec<u64> = (0..3 + 7_000).map(|_| bucket.take(Time::ZERO, 1).as_us()).collect();
        assert_eq!(begins[..4], [0, 0, 0, 8_571_429]);
        assert_eq!(begins[3 + 6_999], 1_000 * 60 * SECOND);
        assert!(!bucket.admits(Time::from_us(60 * SECOND), 1), "taken in advance");
        bucket.clear();
        assert!(bucket.admits(Time::ZERO, 3) && bucket.admits(Time::ZERO, 4), "whole");
        bucket.take(Time::ZERO, 4);
        assert!(!bucket.admits(Time::from_us(17_142_856), 1) && bucket.admits(Time::from_us(17_142_858), 1));
    }

    #[test]
    fn a_window_begins_with_its_first_call_and_is_whole_at_its_end() {
        let mut window = allowance(10, Renewal::Window { every: Time::from_us(100) });
        let mut take = |now, need| window.take(Time::from_us(now), need).as_us();
        assert_eq!([take(7, 6), take(20, 4), take(30, 1), take(31, 9), take(32, 1)], [7, 20, 107, 107, 207]);
        assert_eq!([take(400, 50), take(401, 1)], [400, 500], "a call above the quota takes a whole window");
        window.give_back(Time::from_us(402), 1);
        assert!(!window.admits(Time::from_us(402), 10), "the next window is not the present one");
        window.give_back(Time::from_us(500), 1);
        assert!(window.admits(Time::from_us(500), 10));
    }
}
