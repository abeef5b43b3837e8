//! Stochastic root finding: the intervals in which a noisily sampled difference changes its sign.
//!
//! **The sign at one point.** Values are sampled in stages, and each stage doubles their number. After each stage comes
//! a *look*: the sign is known as soon as 0 is outside of Student's interval for the mean. With L looks at level
//! 1 - alpha/L each, the sign is wrong with a probability of at most alpha (Bonferroni), for any difference.
//!
//! **The changes along a range.** A scan of several points finds the intervals in which the sign changes. Each interval
//! is then bisected down to the tolerance. If the sign in the middle stays unknown, the interval instead shrinks from
//! both ends towards the unknown part. Two changes between neighbouring points of the scan are not detected.

use crate::scaling::Welford;
use crate::scaling::tails::t_quantile;

/// Greatest error probability of a known sign, at one point.
pub const ALPHA: f64 = 0.01;
/// The refinement of an interval stops after this many probes with unknown sign, which cost the most replications.
const MOST_UNKNOWN: usize = 6;
/// A range of whole numbers is scanned geometrically if its upper end is at least this many times the lower end.
const WIDE_RANGE: f64 = 16.0;
/// Points are rounded to at most this many decimals, which is about the precision of an `f64`.
const MAX_DECIMALS: usize = 15;

/// A sign as far as it is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    /// Below 0.
    Negative,
    /// Above 0.
    Positive,
    /// Neither is significant.
    Unknown,
}

impl Sign {
    fn is_known(self) -> bool {
        self != Sign::Unknown
    }
}

/// Schedule of the looks at a point. A look tests the sign of the values sampled so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Looks {
    /// The number of values at the first look, at least 2.
    pub first: u64,
    /// The number of values at the last look.
    pub most: u64,
}

impl Looks {
    /// Returns how many looks the schedule has if none of them finds the sign.
    pub fn many(&self) -> u32 {
        let mut looks = 0_u32;
        let mut values = 0;
        while let Some(next) = self.next(values) {
            looks += 1;
            values = next;
        }
        looks.max(1)
    }

    /// Returns the number of values at the next look, given the number so far; `None` after the last look.
    pub fn next(&self, sampled: u64) -> Option<u64> {
        let most = self.most.max(self.first);
        (sampled < most).then(|| (2 * sampled).clamp(self.first, most))
    }

    /// Returns the sign of the true mean, as far as the sampled `values` determine it.
    pub fn sign(&self, values: &Welford) -> Sign {
        if values.n() < 2 {
            return Sign::Unknown;
        }
        let t = t_quantile(1.0 - ALPHA / 2.0 / f64::from(self.many()), (values.n() - 1) as f64);
        let half_width = values.half_width(t);
        if values.mean() > half_width {
            Sign::Positive
        } else if values.mean() < -half_width {
            Sign::Negative
        } else {
            Sign::Unknown
        }
    }
}

/// Range of the search.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SearchRange {
    /// The lower end.
    pub low: f64,
    /// The upper end, above the lower one.
    pub high: f64,
    /// True if only whole numbers are searched.
    pub is_whole: bool,
    /// Bisection stops at intervals of this length. For whole numbers it stops at neighbours, and this is ignored.
    pub tolerance: f64,
}

impl SearchRange {
    /// Returns `count` points from end to end, evenly spaced. If the range is wide, starts at 1 or above and has only
    /// whole numbers, the points are spaced by equal factors instead.
    ///
    /// ```
    /// use brooks_laws::scaling::stochastic_root::SearchRange;
    /// let agents = SearchRange { low: 1.0, high: 64.0, is_whole: true, tolerance: 1.0 };
    /// assert_eq!(agents.scan(7), [1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0]);
    /// let rate = SearchRange { low: 0.0, high: 0.5, is_whole: false, tolerance: 0.0025 };
    /// assert_eq!(rate.scan(5), [0.0, 0.125, 0.25, 0.375, 0.5]);
    /// ```
    pub fn scan(&self, count: u32) -> Vec<f64> {
        let count = count.max(2);
        let mut points: Vec<f64> =
            (0..count - 1).map(|step| self.point_at(f64::from(step) / f64::from(count - 1))).collect();
        points.push(self.high);
        points.dedup();
        points
    }

    /// Returns the rounded point at this fraction of the range.
    fn point_at(&self, fraction: f64) -> f64 {
        let SearchRange { low, high, .. } = *self;
        let is_geometric = self.is_whole && low >= 1.0 && high / low >= WIDE_RANGE;
        let point = if is_geometric {
            low * crate::engine::math::exp(fraction * crate::engine::math::ln(high / low))
        } else {
            low + fraction * (high - low)
        };
        self.rounded(point)
    }

    /// Rounds a point to the precision of the search, without leaving the range.
    fn rounded(&self, at: f64) -> f64 {
        let decimals = self.decimals();
        let rounded: f64 = format!("{at:.decimals$}").parse().unwrap_or(at);
        rounded.clamp(self.low, self.high)
    }

    /// Returns the fewest decimals that resolve a tenth of the tolerance; 0 for whole numbers.
    fn decimals(&self) -> usize {
        if self.is_whole {
            return 0;
        }
        let mut unit = 1.0;
        let mut decimals = 0;
        while unit > self.tolerance / 10.0 && decimals < MAX_DECIMALS {
            unit /= 10.0;
            decimals += 1;
        }
        decimals
    }

    /// Returns the middle between two points; `None` if they are within the tolerance.
    fn middle(&self, low: f64, high: f64) -> Option<f64> {
        // Whole numbers that differ by less than 1.5 are neighbours.
        let is_close = if self.is_whole { high - low < 1.5 } else { high - low <= self.tolerance };
        let middle = self.rounded(low + (high - low) / 2.0);
        (!is_close && low < middle && middle < high).then_some(middle)
    }
}

/// An interval with known, different signs at its ends.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Change {
    /// Lower end.
    pub low: f64,
    /// Upper end.
    pub high: f64,
    /// Sign at the lower end; the opposite one is at the upper end.
    pub before: Sign,
}

/// Returns the sign changes between scanned points, in order, each refined by further probes.
///
/// # Errors
///
/// Passes on the errors of `probe`.
pub fn changes<E>(
    range: &SearchRange,
    scanned: &[(f64, Sign)],
    mut probe: impl FnMut(f64) -> Result<Sign, E>,
) -> Result<Vec<Change>, E> {
    let mut found = Vec::new();
    let mut last_known: Option<(f64, Sign)> = None;
    // The points with an unknown sign since `last_known`.
    let mut unknown: Option<Span> = None;
    for &(at, sign) in scanned {
        if !sign.is_known() {
            let low = unknown.map_or(at, |span| span.low);
            unknown = Some(Span { low, high: at });
            continue;
        }

        if let Some((low, before)) = last_known
            && before != sign
        {
            found.push(narrow_change(range, Change { low, high: at, before }, unknown, &mut probe)?);
        }
        last_known = Some((at, sign));
        unknown = None;
    }
    Ok(found)
}

/// A part of the search range.
#[derive(Clone, Copy)]
struct Span {
    low: f64,
    high: f64,
}

/// Shrinks the interval of a change by probing; `unknown` is the part in which the sign is unknown, if any.
fn narrow_change<E>(
    range: &SearchRange,
    mut change: Change,
    mut unknown: Option<Span>,
    probe: &mut impl FnMut(f64) -> Result<Sign, E>,
) -> Result<Change, E> {
    let mut unknown_probes = 0;
    while unknown_probes < MOST_UNKNOWN
        && let Some(at) = next_probe(range, &change, unknown)
    {
        let sign = probe(at)?;
        if sign == Sign::Unknown {
            unknown_probes += 1;
            unknown = Some(match unknown {
                Some(span) => Span { low: span.low.min(at), high: span.high.max(at) },
                None => Span { low: at, high: at },
            });
        } else if sign == change.before {
            change.low = at;
        } else {
            change.high = at;
        }

        // The interval may have shrunk past the unknown part.
        unknown = unknown.filter(|span| change.low < span.low && span.high < change.high);
    }
    Ok(change)
}

/// Returns the point to probe next: the middle of the interval, or of the wider side next to its unknown part. `None`
/// if nothing is left to bisect.
fn next_probe(range: &SearchRange, change: &Change, unknown: Option<Span>) -> Option<f64> {
    let Some(unknown) = unknown else { return range.middle(change.low, change.high) };

    let left_middle = range.middle(change.low, unknown.low);
    let right_middle = range.middle(unknown.high, change.high);
    let is_right_wider = change.high - unknown.high > unknown.low - change.low;
    if is_right_wider { right_middle.or(left_middle) } else { left_middle.or(right_middle) }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn sign(value: f64, noise: f64) -> Sign {
        match value {
            value if value > noise => Sign::Positive,
            value if value < -noise => Sign::Negative,
            _ => Sign::Unknown,
        }
    }

    /// The changes of a function that is known to `noise`, and the number of evaluations.
    fn found(range: &SearchRange, count: u32, noise: f64, function: impl Fn(f64) -> f64) -> (Vec<Change>, usize) {
        let scanned: Vec<(f64, Sign)> =
            range.scan(count).into_iter().map(|at| (at, sign(function(at), noise))).collect();
        let mut asked = scanned.len();
        let probe = |at: f64| {
            asked += 1;
            Ok::<Sign, ()>(sign(function(at), noise))
        };
        (changes(range, &scanned, probe).expect("no errors"), asked)
    }

    #[test]
    fn sample_size_doubles_between_sign_tests_up_to_the_maximum() {
        let looks = Looks { first: 50, most: 1000 };
        let all: Vec<u64> = std::iter::successors(looks.next(0), |&have| looks.next(have)).collect();
        assert_eq!(all, [50, 100, 200, 400, 800, 1000]);
        assert_eq!((looks.many(), Looks { first: 50, most: 10 }.many()), (6, 1));
        let values = |values: &[f64]| values.iter().copied().collect::<Welford>();
        assert_eq!(looks.sign(&values(&[1.0])), Sign::Unknown);
        assert_eq!(looks.sign(&values(&[1.0, 1.0])), Sign::Positive);
        assert_eq!(looks.sign(&values(&[-1.0, -1.1, -0.9, -1.0])), Sign::Negative);
        assert_eq!(looks.sign(&values(&[0.0, 0.0])), Sign::Unknown);
    }

    #[test]
    fn root_search_finds_both_sign_changes_of_a_parabola_and_no_false_ones() {
        let range = SearchRange { low: 0.0, high: 10.0, is_whole: false, tolerance: 0.01 };
        let (both, _) = found(&range, 9, 0.0, |x| (x - 2.4) * (x - 7.7));
        assert_eq!(both.len(), 2);
        assert!(both[0].low < 2.4 && 2.4 < both[0].high && both[0].before == Sign::Positive, "{both:?}");
        assert!(both[1].low < 7.7 && 7.7 < both[1].high && both[1].before == Sign::Negative, "{both:?}");
        assert_eq!(found(&range, 9, 0.0, |x| x + 1.0).0, [] as [Change; 0]);
        // The noise hides the sign everywhere.
        assert_eq!(found(&range, 9, 100.0, |x| x - 5.0).0, [] as [Change; 0]);
    }

    proptest! {
        #[test]
        fn root_search_returns_a_narrow_interval_around_the_root(
            root in 0.02..0.98_f64, noise in 0.0..0.3_f64, count in 2..12_u32,
        ) {
            let range = SearchRange { low: 0.0, high: 1.0, is_whole: false, tolerance: 0.005 };
            let (all, asked) = found(&range, count, 0.0, |x| x - root);
            prop_assert!(all.len() == 1 && asked < 25, "{all:?} {asked}");
            prop_assert!(all[0].low <= root && root <= all[0].high && all[0].high - all[0].low <= 0.0051);
            // With noise: still inside, and not much wider than the noise.
            let (all, asked) = found(&range, count, noise, |x| x - root);
            prop_assert!(asked < 40);
            for change in all {
                prop_assert!(change.low <= root && root <= change.high);
                prop_assert!(change.high - change.low <= 2.0 * noise + 0.3, "{change:?} {root} {noise}");
            }
        }

        #[test]
        fn root_search_over_integers_ends_at_the_two_that_enclose_the_root(
            root in 1.1..63.9_f64, high in 64..5000_u32,
        ) {
            prop_assume!((root - root.round()).abs() > 1e-6);
            let range = SearchRange { low: 1.0, high: f64::from(high), is_whole: true, tolerance: 1.0 };
            let (all, _) = found(&range, 9, 0.0, |x| root - x);
            let ends = (all[0].low, all[0].high);
            prop_assert!(all.len() == 1 && all[0].before == Sign::Positive);
            prop_assert_eq!(ends, (root.floor(), root.ceil()));
        }

        /// A known sign is rarely wrong in spite of repeated looks.
        #[test]
        fn slow_a_zero_mean_is_rarely_judged_positive_or_negative_despite_repeated_tests(seed in 0..20_u64) {
            let looks = Looks { first: 20, most: 640 };
            let mut wrong = 0;
            for trial in 0..50 {
                let mut draws = crate::engine::Keys::new(seed, trial).stream(crate::engine::Purpose::Choice, 1);
                let mut values = Welford::default();
                let mut have = 0;
                while let Some(next) = looks.next(have) {
                    (have..next).for_each(|_| values.push(draws.normal()));
                    have = next;
                    if looks.sign(&values).is_known() {
                        wrong += 1;
                        break;
                    }
                }
            }
            // 0.5 are expected of 50 at the most; more than 5 has a probability below 1e-5.
            prop_assert!(wrong <= 5, "{wrong} of 50");
        }
    }
}
