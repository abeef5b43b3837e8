//! Difference of a figure from its recorded value, with a 90 % interval.

use crate::engine::ROUNDING_ERROR;
use crate::scaling::Welford;
use crate::scaling::tails::{t_quantile, t_upper};

/// The degrees of freedom of a difference without any error, where they have no effect.
const PLACEHOLDER_DF: f64 = 1.0;
/// Values of a figure by replication; `None` where the run did not complete.
pub type Values = [Option<f64>];

/// A difference and its 90 % interval. It is relative to the recorded mean, or absolute for fractions.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Difference {
    /// Estimate.
    pub estimate: f64,
    /// Lower end of the 90 % interval.
    pub low: f64,
    /// Upper end.
    pub high: f64,
    /// Standard error.
    pub error: f64,
    /// Degrees of freedom of the error.
    pub df: f64,
    /// Whether the runs were compared in pairs or as independent samples.
    pub method: DifferenceMethod,
}

/// Method of a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DifferenceMethod {
    /// Pairs of replications with common random numbers.
    Paired,
    /// Pairs, and further replications that have no partner.
    PartlyPaired,
    /// Two independent samples (Welch).
    Unpaired,
}

impl DifferenceMethod {
    /// Name in files.
    pub fn name(self) -> &'static str {
        match self {
            DifferenceMethod::Paired => "paired",
            DifferenceMethod::PartlyPaired => "partly paired",
            DifferenceMethod::Unpaired => "unpaired",
        }
    }
}

/// Scale of a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scale {
    /// Fraction of the recorded mean.
    Relative,
    /// Absolute difference, for fractions.
    Absolute,
}

impl Difference {
    /// Returns true if the interval lies inside `tolerance` to either side: two one-sided t-tests at 5 % each
    /// (Schuirmann 1987).
    pub fn is_within(&self, tolerance: f64) -> bool {
        self.low >= -tolerance && self.high <= tolerance
    }

    /// Returns the p-value of a difference beyond `tolerance`: the probability of so large an estimate if the true
    /// difference is at most `tolerance`.
    pub fn p_outside(&self, tolerance: f64) -> f64 {
        let beyond = self.estimate.abs() - tolerance;
        if beyond.is_infinite() || self.error == 0.0 {
            return if beyond > 0.0 { 0.0 } else { 1.0 };
        }
        t_upper(beyond / self.error, self.df)
    }

    /// Returns the difference of two values that have no sampling error.
    pub(super) fn exact(recorded: f64, now: f64, scale: Scale) -> Difference {
        let estimate = match scale {
            Scale::Relative if recorded == 0.0 => {
                return Difference::from_zero_mean(now, PLACEHOLDER_DF, DifferenceMethod::Paired);
            }
            Scale::Relative => now / recorded - 1.0,
            Scale::Absolute => now - recorded,
        };
        let estimate = if estimate.abs() <= ROUNDING_ERROR { 0.0 } else { estimate };
        Difference::new(estimate, 0.0, PLACEHOLDER_DF, DifferenceMethod::Paired)
    }

    /// Returns the relative difference of a recorded and a present value, with the error of the delete-a-group
    /// jackknife. `partial` has both values for each batch of paired runs, computed without that batch.
    pub(super) fn by_jackknife([recorded, now]: [f64; 2], partial: &[[f64; 2]]) -> Difference {
        let whole = Difference::exact(recorded, now, Scale::Relative);
        if recorded == 0.0 {
            return whole;
        }

        // This is the error of the ratio to first order, which stays finite if a partial value is 0.
        let ratio = now / recorded;
        let residuals: Welford = partial.iter().map(|[before, after]| (after - ratio * before) / recorded).collect();
        let df = (partial.len() - 1) as f64;
        let variance = residuals.variance() * df * df / partial.len() as f64;
        Difference::new(whole.estimate, variance, df, DifferenceMethod::Paired)
    }

    pub(super) fn new(estimate: f64, variance: f64, df: f64, method: DifferenceMethod) -> Difference {
        let error = variance.max(0.0).sqrt();
        // A two-sided 90 % interval leaves 5 % on each side.
        let half_width = if error == 0.0 { 0.0 } else { t_quantile(0.95, df) * error };
        Difference { estimate, low: estimate - half_width, high: estimate + half_width, error, df, method }
    }

    /// Returns the relative difference from a recorded mean of 0: either 0 or infinite.
    fn from_zero_mean(now: f64, df: f64, method: DifferenceMethod) -> Difference {
        let estimate = if now == 0.0 { 0.0 } else { f64::INFINITY.copysign(now) };
        Difference { estimate, low: estimate, high: estimate, error: 0.0, df, method }
    }
}

/// Returns the difference of `now` from `recorded`, or `None` unless both sides have at least two completed runs.
///
/// `shared` is true if both sides used the same seed. Replications with the same number then used the same random
/// numbers, and form pairs (x, y) of a present and a recorded value. Any further replications of `now` have no partner,
/// but still improve the mean of x. With n pairs and e further replications, that mean is (1 - w) times the mean of the
/// paired x plus w times the mean of the further x. The weight w = (1 - r cov(x, y)/var(x)) e/(n + e) minimises the
/// variance of the difference. Here r is the ratio of the means of x and y for a relative difference, and 1 otherwise.
/// The first factor of w is clamped to `0..=1`.
///
/// Without correlation the result is Welch's difference, and with full correlation it is the paired difference. The
/// interval of a ratio comes from the delta method (Cochran 1977, section 2.11).
pub fn difference(recorded: &Values, now: &Values, shared: bool, scale: Scale) -> Option<Difference> {
    if shared { paired(recorded, now, scale) } else { unpaired(recorded, now, scale) }
}

/// Returns Welch's difference of two independent samples. `x` is the present sample and `y` the recorded one.
fn unpaired(recorded: &Values, now: &Values, scale: Scale) -> Option<Difference> {
    let y: Welford = recorded.iter().flatten().copied().collect();
    let x: Welford = now.iter().flatten().copied().collect();
    if x.n() < 2 || y.n() < 2 {
        return None;
    }

    // A relative difference is measured in units of the recorded mean, and the error of y is scaled by the ratio x / y.
    let (ratio, unit) = match scale {
        Scale::Relative if y.mean() == 0.0 => {
            return Some(Difference::from_zero_mean(x.mean(), PLACEHOLDER_DF, DifferenceMethod::Unpaired));
        }
        Scale::Relative => (x.mean() / y.mean(), y.mean()),
        Scale::Absolute => (1.0, 1.0),
    };

    let variance_x = x.variance() / x.n() as f64 / (unit * unit);
    let variance_y = ratio * ratio * y.variance() / y.n() as f64 / (unit * unit);
    // Degrees of freedom by Welch and Satterthwaite.
    let part_x = variance_x / (variance_x + variance_y);
    let part_y = variance_y / (variance_x + variance_y);
    let df = 1.0 / (part_x * part_x / (x.n() - 1) as f64 + part_y * part_y / (y.n() - 1) as f64);
    let estimate = if scale == Scale::Relative { ratio - 1.0 } else { x.mean() - y.mean() };
    // The formula gives no finite result if neither sample varies.
    let df = if df.is_finite() { df } else { PLACEHOLDER_DF };
    Some(Difference::new(estimate, variance_x + variance_y, df, DifferenceMethod::Unpaired))
}

/// Returns the difference of runs that share their random numbers. The symbols `x`, `y` and `w` are explained at
/// `difference`.
fn paired(recorded: &Values, now: &Values, scale: Scale) -> Option<Difference> {
    // Each pair is (x, y): the present value, then the recorded one.
    let pairs: Vec<(f64, f64)> = now.iter().zip(recorded).filter_map(|(&x, &y)| Option::zip(x, y)).collect();
    let unpaired_runs: Welford = now.iter().skip(recorded.len()).flatten().copied().collect();
    let n = pairs.len();
    if n < 2 {
        return None;
    }

    let x: Welford = pairs.iter().map(|&(present, _)| present).collect();
    let y: Welford = pairs.iter().map(|&(_, recorded)| recorded).collect();
    let extra = unpaired_runs.n() as f64;
    let df = (n - 1) as f64;
    let method = if unpaired_runs.n() > 0 { DifferenceMethod::PartlyPaired } else { DifferenceMethod::Paired };
    if scale == Scale::Relative && y.mean() == 0.0 {
        return Some(Difference::from_zero_mean(x.mean(), df, method));
    }

    // The ratio that scales y comes from the pairs alone, so that the weight does not depend on the outcome.
    let (ratio, unit) = match scale {
        Scale::Relative => (x.mean() / y.mean(), y.mean()),
        Scale::Absolute => (1.0, 1.0),
    };
    let covariance =
        pairs.iter().map(|(present, recorded)| (present - x.mean()) * (recorded - y.mean())).sum::<f64>() / df;
    let uncorrelated_share = if x.variance() > 0.0 { 1.0 - ratio * covariance / x.variance() } else { 0.0 };
    let w = uncorrelated_share.clamp(0.0, 1.0) * extra / (n as f64 + extra);
    let mean = (1.0 - w) * x.mean() + w * unpaired_runs.mean();

    // The variance of the estimate has one part from the pairs, and one from the runs without a partner.
    let residuals: Welford =
        pairs.iter().map(|(present, recorded)| ((1.0 - w) * present - ratio * recorded) / unit).collect();
    let paired_variance = residuals.variance() / n as f64;
    let unpaired_variance = if extra > 0.0 { w * w * x.variance() / extra / (unit * unit) } else { 0.0 };
    let estimate = match scale {
        Scale::Relative => mean / y.mean() - 1.0,
        Scale::Absolute => mean - y.mean(),
    };
    Some(Difference::new(estimate, paired_variance + unpaired_variance, df, method))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::baseline::t_tests::{tost_paired, welch};
    use crate::scaling::stats::paired_ratio;
    use proptest::prelude::*;

    fn some(values: &[f64]) -> Vec<Option<f64>> {
        values.iter().copied().map(Some).collect()
    }

    #[test]
    fn equal_samples_have_zero_difference() {
        let values = some(&[3.0, 4.0, 7.0]);
        for scale in [Scale::Relative, Scale::Absolute] {
            let found = difference(&values, &values, true, scale).expect("three pairs");
            assert_eq!(
                (found.estimate, found.low, found.high, found.method),
                (0.0, 0.0, 0.0, DifferenceMethod::Paired)
            );
            assert!(found.is_within(0.0) && found.p_outside(0.02) > 0.99);
        }
    }

    #[test]
    fn pairing_detects_a_three_percent_change_that_noise_would_hide() {
        let before = some(&[10.0, 40.0, 90.0]);
        let after = some(&[10.3, 41.2, 92.7]);
        let found = difference(&before, &after, true, Scale::Relative).expect("three pairs");
        assert!((found.estimate - 0.03).abs() < 1e-12 && found.high - found.low < 1e-12);
        assert!(!found.is_within(0.02) && found.p_outside(0.02) < 1e-9);
        let apart = difference(&before, &after, false, Scale::Relative).expect("three of each");
        assert!(
            (apart.estimate - 0.03).abs() < 1e-12 && apart.high > 0.5 && apart.method == DifferenceMethod::Unpaired
        );
    }

    #[test]
    fn a_difference_is_undefined_for_too_few_runs_but_defined_for_zero_means() {
        for shared in [true, false] {
            assert_eq!(difference(&[], &[], shared, Scale::Relative), None);
            assert_eq!(difference(&some(&[1.0, 2.0]), &[Some(1.0), None], shared, Scale::Relative), None);
            let nothing = difference(&some(&[0.0; 3]), &some(&[0.0; 3]), shared, Scale::Relative).expect("runs");
            assert!(nothing.estimate.abs() < 1e-12);
            let from_zero_mean = difference(&some(&[0.0; 3]), &some(&[1.0; 3]), shared, Scale::Relative).expect("runs");
            assert!(from_zero_mean.estimate.is_infinite() && from_zero_mean.p_outside(0.02) < 1e-9);
        }
    }

    proptest! {
        /// Agreement with the textbook: the ratio interval, Welch's test, and TOST.
        #[test]
        fn difference_matches_textbook_tests(pairs in prop::collection::vec((1.0..50.0_f64, 1.0..50.0_f64), 3..30)) {
            let (x, y): (Vec<f64>, Vec<f64>) = pairs.iter().copied().unzip();
            let n = pairs.len() as f64;
            let found = difference(&some(&y), &some(&x), true, Scale::Relative).expect("pairs");
            let ratio = paired_ratio(pairs.iter().copied()).expect("pairs");
            prop_assert!((found.estimate - (ratio.estimate - 1.0)).abs() < 1e-9);
            let error = ratio.half_width / t_quantile(0.975, n - 1.0);
            prop_assert!((found.error - error).abs() < 1e-9 * (1.0 + error));
            let apart = difference(&some(&y), &some(&x), false, Scale::Absolute).expect("runs");
            let test = welch(&x, &y).expect("they vary");
            prop_assert!((apart.estimate / apart.error - test.t).abs() < 1e-6 && (apart.df - test.df).abs() < 1e-6);
            let absolute = difference(&some(&y), &some(&x), true, Scale::Absolute).expect("pairs");
            let differences: Vec<f64> = pairs.iter().map(|(x, y)| x - y).collect();
            for bound in [0.5, 2.0, 10.0] {
                let p = tost_paired(&differences, -bound, bound).expect("they vary");
                prop_assert!(absolute.is_within(bound) == (p <= 0.05) || (p - 0.05).abs() < 1e-9);
            }
        }

        /// Additional unpaired runs never increase the error.
        #[test]
        fn extra_unpaired_runs_never_increase_the_standard_error(
            pairs in prop::collection::vec((1.0..50.0_f64, 1.0..50.0_f64), 5..20),
            more in prop::collection::vec(1.0..50.0_f64, 1..60),
        ) {
            let (x, y): (Vec<f64>, Vec<f64>) = pairs.iter().copied().unzip();
            let longer: Vec<f64> = x.iter().chain(&more).copied().collect();
            let before = difference(&some(&y), &some(&x), true, Scale::Absolute).expect("pairs");
            let after = difference(&some(&y), &some(&longer), true, Scale::Absolute).expect("pairs");
            prop_assert!(after.error <= before.error * (1.0 + 1e-12) && after.method == DifferenceMethod::PartlyPaired);
        }
    }
}
