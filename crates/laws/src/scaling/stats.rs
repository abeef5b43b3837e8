//! Summary statistics: means with intervals, quantiles, and comparisons of paired runs.
//!
//! Sums are taken in the order given, so the same sample gives the same bits.

use statrs::statistics::{Data, OrderStatistics};

use crate::scaling::tails::t_quantile;

/// Returns the arithmetic mean, or `None` if there are no values.
pub fn mean(values: impl IntoIterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.into_iter().fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    (count > 0.0).then(|| sum / count)
}

/// Returns the sum of the squared distances from the mean.
pub fn squared_deviations(values: &[f64]) -> f64 {
    let mean = mean(values.iter().copied()).unwrap_or(0.0);
    values.iter().map(|value| (value - mean) * (value - mean)).sum()
}

/// Returns the value that sorting by [`f64::total_cmp`] would put at `index`. May change the order of the values.
pub fn nth_smallest(values: &mut [f64], index: usize) -> Option<f64> {
    let last = values.len().checked_sub(1)?;
    // statrs uses this order only between the extremes. It finds those with `<`, which treats NaN and -0 differently.
    match index {
        0 => values.iter().copied().min_by(f64::total_cmp),
        _ if index == last => values.iter().copied().max_by(f64::total_cmp),
        _ if index > last => None,
        _ => Some(Data::new(values).order_statistic(index + 1)),
    }
}

/// Returns the median, or the smaller of the two middle values. May change the order of the values.
pub fn lower_median(values: &mut [f64]) -> Option<f64> {
    let index = values.len().checked_sub(1)? / 2;
    nth_smallest(values, index)
}

/// Returns the median, or the larger of the two middle values. May change the order of the values.
pub fn upper_median(values: &mut [f64]) -> Option<f64> {
    let index = values.len() / 2;
    nth_smallest(values, index)
}

/// Returns the [`quantile`] of a sample in any order, or `None` if it is empty.
pub fn quantile_of(mut values: Vec<f64>, q: f64) -> Option<f64> {
    // The quantiles of statrs are R's type 8, so only the two neighbours come from it.
    let position = q * values.len().checked_sub(1)? as f64;
    let below = position as usize;
    let low = nth_smallest(&mut values, below)?;
    let high = nth_smallest(&mut values, below + 1).unwrap_or(low);
    Some(low + (position - below as f64) * (high - low))
}

/// Summary of a sample.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Summary {
    /// Number of values.
    pub n: usize,
    /// Arithmetic mean.
    pub mean: f64,
    /// Standard deviation with n - 1 in the denominator; 0 for a single value.
    pub sd: f64,
    /// Half-width of the 95 % interval of the mean by Student's t; infinite for a single value.
    pub half_width: f64,
    /// Least value.
    pub min: f64,
    /// Quantile 0.1.
    pub p10: f64,
    /// Median.
    pub p50: f64,
    /// Quantile 0.9.
    pub p90: f64,
    /// Greatest value.
    pub max: f64,
}

impl Summary {
    /// Summarises a sample in the order in which it was drawn, and may change that order. `None` if it is empty.
    pub fn from_sample(sample: &mut [f64]) -> Option<Summary> {
        let t = t95(sample.len());
        Summary::from_sample_with_t(sample, t)
    }

    /// Summarises a sample, where `t` is [`t95`] of its size: samples of one size can share it.
    pub fn from_sample_with_t(sample: &mut [f64], t: f64) -> Option<Summary> {
        // Many metrics are constant in a scenario. Two equal values have the same mean and no spread, like any larger
        // number of them, so the rest are skipped.
        let first = *sample.first()?;
        let is_constant = first.is_finite() && sample.iter().all(|value| value.to_bits() == first.to_bits());
        let needed = if is_constant { sample.len().min(2) } else { sample.len() };

        let mut moments = Welford::default();
        let mut min = first;
        let mut max = first;
        for &value in &sample[..needed] {
            moments.push(value);
            if value.total_cmp(&min).is_lt() {
                min = value;
            } else if value.total_cmp(&max).is_gt() {
                max = value;
            }
        }

        let [p10, p50, p90] = if min.total_cmp(&max).is_eq() { [min; 3] } else { quantiles(sample, [0.1, 0.5, 0.9]) };
        Some(Summary {
            n: sample.len(),
            mean: moments.mean(),
            sd: moments.sd(),
            half_width: moments.half_width(t),
            min,
            p10,
            p50,
            p90,
            max,
        })
    }

    /// The mean with its 95 % interval.
    pub fn interval(&self) -> Interval {
        Interval { estimate: self.mean, half_width: self.half_width }
    }
}

/// An estimate and its 95 % confidence interval.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Interval {
    /// Estimate, in the middle of the interval.
    pub estimate: f64,
    /// Half-width; infinite where the sample does not bound the interval.
    pub half_width: f64,
}

impl Interval {
    /// Lower end.
    pub fn low(&self) -> f64 {
        self.estimate - self.half_width
    }

    /// Upper end.
    pub fn high(&self) -> f64 {
        self.estimate + self.half_width
    }
}

/// Running mean and variance by the method of B. P. Welford (Technometrics 4(3), 1962), without cancellation.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Welford {
    n: usize,
    mean: f64,
    /// The sum of the squared distances from the mean.
    squares: f64,
}

impl Welford {
    /// Adds a value.
    pub fn push(&mut self, value: f64) {
        self.n += 1;
        let from_old_mean = value - self.mean;
        self.mean += from_old_mean / self.n as f64;
        self.squares += from_old_mean * (value - self.mean);
    }

    /// Number of values.
    pub fn n(&self) -> usize {
        self.n
    }

    /// Mean; 0 before the first value.
    pub fn mean(&self) -> f64 {
        self.mean
    }

    /// Variance with n - 1 in the denominator; 0 before the second value.
    pub fn variance(&self) -> f64 {
        if self.n < 2 { 0.0 } else { self.squares / (self.n - 1) as f64 }
    }

    /// Standard deviation; 0 before the second value.
    pub fn sd(&self) -> f64 {
        self.variance().sqrt()
    }

    /// Half-width of the interval of the mean, where `t` is the quantile for n - 1 degrees of freedom (see [`t95`]);
    /// infinite before the second value.
    pub fn half_width(&self, t: f64) -> f64 {
        if self.n < 2 { f64::INFINITY } else { t * self.sd() / (self.n as f64).sqrt() }
    }

    /// The mean with its 95 % interval; `None` before the first value.
    #[doc(hidden)]
    pub fn interval(&self) -> Option<Interval> {
        (self.n > 0).then(|| Interval { estimate: self.mean, half_width: self.half_width(t95(self.n)) })
    }
}

impl FromIterator<f64> for Welford {
    fn from_iter<I: IntoIterator<Item = f64>>(values: I) -> Welford {
        let mut moments = Welford::default();
        for value in values {
            moments.push(value);
        }
        moments
    }
}

/// Factor of a two-sided 95 % interval from `n` values: t(0.975, n - 1); infinite below two.
///
/// Takes microseconds; samples of one size should share it.
pub fn t95(n: usize) -> f64 {
    t_quantile(0.975, n.saturating_sub(1) as f64)
}

/// Quantile `q` in [0, 1] of an ascending, non-empty sample: R's type 7, which interpolates between neighbours.
///
/// ```
/// assert_eq!(brooks_laws::scaling::stats::quantile(&[1.0, 2.0, 4.0], 0.75), 3.0);
/// ```
pub fn quantile(sorted: &[f64], q: f64) -> f64 {
    let position = q * (sorted.len() - 1) as f64;
    let below = position as usize;
    let above = (below + 1).min(sorted.len() - 1);
    sorted[below] + (position - below as f64) * (sorted[above] - sorted[below])
}

/// Quantiles of a sample in any order, at ascending levels.
fn quantiles<const N: usize>(sample: &mut [f64], levels: [f64; N]) -> [f64; N] {
    // The WebAssembly build uses a standard library that is optimised for size, in which selecting is slower than
    // sorting.
    if cfg!(target_family = "wasm") {
        sample.sort_by(f64::total_cmp);
        return levels.map(|q| quantile(sample, q));
    }

    let mut keys: Vec<i64> = sample.iter().map(|value| flip_negative(value.to_bits() as i64)).collect();
    // Each selection moves the smaller keys to the front, where the next one need not look.
    // statrs would search the whole sample twice for each level, and this runs for every metric of every point.
    let mut skipped = 0;
    levels.map(|q| {
        let position = q * (keys.len() - 1) as f64;
        let below = position as usize;
        let (_, &mut low, larger) = keys[skipped..].select_nth_unstable(below - skipped);
        let high = larger.iter().copied().min().unwrap_or(low);
        skipped = below;

        let [low, high] = [low, high].map(|key| f64::from_bits(flip_negative(key) as u64));
        low + (position - below as f64) * (high - low)
    })
}

/// Converts the bits of a float to an integer with the order of [`f64::total_cmp`], and back. Integers compare faster.
fn flip_negative(bits: i64) -> i64 {
    if bits < 0 { bits ^ i64::MAX } else { bits }
}

/// Mean difference (first minus second) over paired runs, with its 95 % interval. `None` without pairs.
///
/// Runs that share their random numbers are paired; their common noise cancels.
///
/// ```
/// let pairs = [(10.0, 9.0), (20.0, 19.0), (30.0, 29.0)];
/// let difference = brooks_laws::scaling::stats::paired_difference(pairs).expect("three pairs");
/// assert_eq!((difference.estimate, difference.half_width), (1.0, 0.0));
/// ```
pub fn paired_difference(pairs: impl IntoIterator<Item = (f64, f64)>) -> Option<Interval> {
    let moments: Welford = pairs.into_iter().map(|(first, second)| first - second).collect();
    moments.interval()
}

/// Ratio of the means (first over second) of paired runs, with its 95 % interval. This is a speedup if the first values
/// are the baseline's makespans. `None` without pairs.
///
/// The delta method: to first order the error of R = mean(a) / mean(b) is the mean of (a - R b) / mean(b), whose
/// variance is small for positively correlated a and b. W. G. Cochran, "Sampling Techniques", Wiley 1977, section 2.11.
///
/// ```
/// // Always twice as fast: the ratio has no error, although both vary.
/// let pairs = [(10.0, 5.0), (20.0, 10.0), (90.0, 45.0)];
/// let speedup = brooks_laws::scaling::stats::paired_ratio(pairs).expect("three pairs");
/// assert_eq!((speedup.estimate, speedup.half_width), (2.0, 0.0));
/// ```
pub fn paired_ratio<I>(pairs: I) -> Option<Interval>
where
    I: IntoIterator<Item = (f64, f64)>,
    I::IntoIter: Clone,
{
    let pairs = pairs.into_iter();
    let first: Welford = pairs.clone().map(|(a, _)| a).collect();
    let second: Welford = pairs.clone().map(|(_, b)| b).collect();
    let n = first.n();
    if n == 0 {
        return None;
    }

    let ratio = first.mean() / second.mean();
    let errors: Welford = pairs.map(|(a, b)| (a - ratio * b) / second.mean()).collect();
    Some(Interval { estimate: ratio, half_width: errors.half_width(t95(n)) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn assert_close(left: f64, right: f64) {
        assert!((left - right).abs() <= 1e-12 * right.abs().max(1.0), "{left} is not {right}");
    }

    proptest! {
        #[test]
        fn quantile_by_selection_equals_quantile_by_sorting(
            sample in prop::collection::vec(-1e6..1e6_f64, 1..60), q in 0.0..=1.0_f64,
        ) {
            let mut sorted = sample.clone();
            sorted.sort_by(f64::total_cmp);
            let levels = [q * q, q, q, 1.0];
            let selected = quantiles(&mut sample.clone(), levels);
            let expected = levels.map(|q| quantile(&sorted, q));
            prop_assert_eq!(selected.map(f64::to_bits), expected.map(f64::to_bits));
        }

        #[test]
        fn a_constant_sample_has_the_moments_of_all_its_values(value in -1e6..1e6_f64, count in 1..40_usize) {
            let summary = Summary::from_sample_with_t(&mut vec![value; count], 2.0).expect("not empty");
            let moments: Welford = std::iter::repeat_n(value, count).collect();
            prop_assert_eq!(
                (summary.n, summary.mean, summary.sd, summary.half_width, summary.p90),
                (count, moments.mean(), moments.sd(), moments.half_width(2.0), value)
            );
        }
    }

    #[test]
    fn summary_matches_a_hand_calculation() {
        let summary = Summary::from_sample(&mut [5.0, 1.0, 2.0, 4.0, 3.0]).expect("not empty");
        assert_eq!((summary.n, summary.min, summary.max), (5, 1.0, 5.0));
        assert_close(summary.mean, 3.0);
        assert_close(summary.sd, 2.5_f64.sqrt());
        assert_close(summary.p10, 1.4);
        assert_close(summary.p50, 3.0);
        assert_close(summary.p90, 4.6);
        // t(0.975, 4) = 2.7764451052.
        assert_close(summary.half_width, 2.776_445_105_197_793 * 0.5_f64.sqrt());
        assert_close(summary.interval().low() + summary.interval().high(), 6.0);
    }

    #[test]
    fn an_empty_sample_has_no_summary_and_one_value_has_an_infinite_interval() {
        assert_eq!(Summary::from_sample(&mut []), None);
        let one = Summary::from_sample(&mut [7.0]).expect("not empty");
        assert_eq!((one.mean, one.sd, one.half_width, one.p90), (7.0, 0.0, f64::INFINITY, 7.0));
        assert_eq!(paired_difference([]), None);
        assert_eq!(paired_ratio([]), None);
        assert_eq!(paired_ratio([(6.0, 3.0)]), Some(Interval { estimate: 2.0, half_width: f64::INFINITY }));
    }

    #[test]
    fn variance_stays_precise_under_a_large_mean() {
        let moments: Welford = [1e9 + 4.0, 1e9 + 7.0, 1e9 + 13.0, 1e9 + 16.0].into_iter().collect();
        assert_close(moments.variance(), 30.0);
    }

    #[test]
    fn ratio_interval_matches_the_textbook_formula() {
        let a = [12.0, 15.0, 11.0, 18.0];
        let b = [5.0, 7.0, 6.0, 8.0];
        let pairs = a.iter().copied().zip(b.iter().copied());
        let interval = paired_ratio(pairs.clone()).expect("pairs");

        let mean_a = 14.0;
        let mean_b = 6.5;
        let covariance: f64 = pairs.map(|(a, b)| (a - mean_a) * (b - mean_b)).sum::<f64>() / 3.0;
        let variance_a = 10.0;
        let variance_b = 5.0 / 3.0;
        let ratio = mean_a / mean_b;
        let variance = (variance_a + ratio * ratio * variance_b - 2.0 * ratio * covariance) / (mean_b * mean_b);

        assert_close(interval.estimate, ratio);
        assert_close(interval.half_width, t95(4) * (variance / 4.0).sqrt());
    }

    proptest! {
        #[test]
        fn pairing_cancels_shared_noise(
            noise in proptest::collection::vec(1.0..100.0_f64, 2..40), factor in 0.1..10.0_f64,
        ) {
            let ratio = paired_ratio(noise.iter().map(|&x| (factor * x, x))).expect("pairs");
            prop_assert!((ratio.estimate / factor - 1.0).abs() < 1e-12 && ratio.half_width < 1e-10 * factor);
            let difference = paired_difference(noise.iter().map(|&x| (x + factor, x))).expect("pairs");
            prop_assert!((difference.estimate - factor).abs() < 1e-10 && difference.half_width < 1e-9);
        }

        #[test]
        fn quantiles_are_ordered_and_lie_between_minimum_and_maximum(
            mut sample in proptest::collection::vec(-5.0..5.0_f64, 1..50),
        ) {
            let summary = Summary::from_sample(&mut sample).expect("not empty");
            let ladder = [summary.min, summary.p10, summary.p50, summary.p90, summary.max];
            prop_assert!(ladder.is_sorted());
        }
    }
}
