//! Welch's test and the test of equivalence (TOST), against which `difference` is tested.

use crate::scaling::Welford;
use crate::scaling::tails::{t_two_sided, t_upper};

/// Result of a t-test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct TTest {
    /// Difference of the means over its standard error; infinite if only the means differ.
    pub(super) t: f64,
    /// Degrees of freedom; for Welch's test rarely a whole number.
    pub(super) df: f64,
    /// The two-sided p-value.
    pub(super) p: f64,
}

/// Tests two samples for equal means, with unequal variances. `None` if one has fewer than two values or one that is
/// not finite, or if all values are equal.
///
/// B. L. Welch, Biometrika 34(1-2), 1947; as `scipy.stats.ttest_ind` with `equal_var=False`.
pub(super) fn welch(a: &[f64], b: &[f64]) -> Option<TTest> {
    let a = Moments::new(a)?;
    let b = Moments::new(b)?;
    let error_squared = a.error_squared + b.error_squared;

    // The formula uses each sample's share of the squared error, because squaring that error again may overflow.
    // Without variance the degrees of freedom do not matter.
    let share_a = a.error_squared / error_squared;
    let share_b = b.error_squared / error_squared;
    let df = if error_squared > 0.0 { 1.0 / (share_a * share_a / a.df + share_b * share_b / b.df) } else { 1.0 };
    two_sided(a.mean - b.mean, error_squared, df)
}

/// Tests that the mean of paired differences is between `low` and `high`: the greater p-value of two one-sided t-tests.
/// A small p-value means equivalence. `None` for fewer than two differences, if one is not finite or a bound is NaN, or
/// if all differences are equal and at a bound.
///
/// D. J. Schuirmann, Journal of Pharmacokinetics and Biopharmaceutics 15(6), 1987.
pub(super) fn tost_paired(differences: &[f64], low: f64, high: f64) -> Option<f64> {
    let moments = Moments::new(differences)?;
    let error = moments.error_squared.sqrt();
    let above_low = t_upper((moments.mean - low) / error, moments.df);
    let below_high = t_upper((high - moments.mean) / error, moments.df);
    // Not `f64::max`, which ignores a NaN.
    (!above_low.is_nan() && !below_high.is_nan()).then(|| above_low.max(below_high))
}

/// Moments of a sample for t-tests.
struct Moments {
    mean: f64,
    /// Squared standard error of the mean.
    error_squared: f64,
    df: f64,
}

impl Moments {
    /// Computes the moments; `None` for fewer than two values, or if a figure is not finite.
    fn new(sample: &[f64]) -> Option<Moments> {
        let moments: Welford = sample.iter().copied().collect();
        let error_squared = moments.variance() / sample.len() as f64;
        let usable = sample.len() >= 2 && moments.mean().is_finite() && error_squared.is_finite();
        usable.then(|| Moments { mean: moments.mean(), error_squared, df: (sample.len() - 1) as f64 })
    }
}

/// Returns the two-sided test; `None` if there is neither a difference nor a variance.
fn two_sided(difference: f64, error_squared: f64, df: f64) -> Option<TTest> {
    let t = difference / error_squared.sqrt();
    (!t.is_nan()).then(|| TTest { t, df, p: t_two_sided(t, df) })
}

mod tests {
    use super::*;
    use proptest::prelude::*;

    /// To 1e-9, relative, so that far tails count too.
    fn assert_close(left: f64, right: f64) {
        assert!((left - right).abs() <= 1e-9 * right.abs(), "{left:e} is not {right:e}");
    }

    fn check(found: Option<TTest>, t: f64, df: f64, p: f64) {
        let found = found.expect("a spread");
        assert_close(found.t, t);
        assert_close(found.df, df);
        assert_close(found.p, p);
    }

    #[test]
    fn t_tests_match_scipy() {
        let differences = [1.2, -0.3, 2.4, 0.8, -1.1, 3.0, 0.5, 1.9];

        // ttest_ind(a, b, equal_var=False)
        let a = [3.1, 0.4, 7.7, 5.2, 9.9, 2.8];
        let b = [4.4, 8.1, 6.3, 12.5, 11.0, 5.9, 10.2, 13.7, 9.1];
        check(welch(&a, &b), -2.362_205_260_508_764, 10.021_985_140_930_566, 0.039_751_353_414_365_45);

        // The same with [i * 7919 % 10007 // 10 for i in range(1380)]
        //           and [j * 104729 % 10007 // 10 + 250 for j in range(4359)]
        let a: Vec<f64> = (0..1380).map(|i| f64::from(i * 7919 % 10007 / 10)).collect();
        let b: Vec<f64> = (0..4359).map(|j| f64::from(j * 104_729 % 10007 / 10 + 250)).collect();
        check(welch(&a, &b), -27.845_076_616_079_528, 2_316.910_907_120_594_4, 1.939_543_908_287_495_2e-147);

        // max(ttest_1samp(d, low, alternative="greater").pvalue, ttest_1samp(d, high, alternative="less").pvalue)
        for (low, high, p) in [
            (-1.0, 3.0, 0.002_531_443_208_056_546_4),
            (0.5, 1.0, 0.539_598_598_380_230_9),
            (-0.5, 2.5, 0.010_129_634_161_946_866),
        ] {
            assert_close(tost_paired(&differences, low, high).expect("a spread"), p);
        }
    }

    #[test]
    fn t_tests_cope_with_too_short_constant_and_non_finite_samples() {
        let nan = f64::NAN;
        for sample in [&[] as &[f64], &[1.0], &[1.0, nan], &[1.0, f64::INFINITY], &[1e300, -1e300]] {
            assert_eq!(welch(sample, &[1.0, 2.0]), None);
            assert_eq!(welch(&[1.0, 2.0], sample), None);
            assert_eq!(tost_paired(sample, -1.0, 1.0), None);
        }

        assert_eq!(welch(&[1.0; 2], &[1.0; 3]), None);
        assert_eq!(welch(&[1.0; 2], &[2.0; 3]), Some(TTest { t: f64::NEG_INFINITY, df: 1.0, p: 0.0 }));
        assert_eq!(tost_paired(&[0.5; 3], -1.0, 1.0), Some(0.0));
        assert_eq!(tost_paired(&[2.0; 3], -1.0, 1.0), Some(1.0));
        assert_eq!(tost_paired(&[1.0; 3], -1.0, 1.0), None);
        assert_eq!(tost_paired(&[1.0, 2.0], nan, 3.0), None);
    }

    proptest! {
        #[test]
        fn swapping_the_samples_negates_t(
            a in prop::collection::vec(-50.0..50.0_f64, 2..30), b in prop::collection::vec(-50.0..50.0_f64, 2..30),
        ) {
            let there = welch(&a, &b).expect("a spread");
            let back = welch(&b, &a).expect("a spread");
            prop_assert_eq!((there.t, there.p.to_bits()), (-back.t, back.p.to_bits()));
            let fewest = (a.len().min(b.len()) - 1) as f64;
            prop_assert!(there.df >= fewest * (1.0 - 1e-12) && there.df <= (a.len() + b.len()) as f64);
            prop_assert!((0.0..=1.0).contains(&there.p));
        }

        #[test]
        fn wider_equivalence_bounds_lower_the_p_value(
            differences in prop::collection::vec(-50.0..50.0_f64, 2..30), low in -60.0..0.0_f64, high in 0.0..60.0_f64,
        ) {
            let narrow = tost_paired(&differences, low, high).expect("a spread");
            let wide = tost_paired(&differences, low - 1.0, high + 1.0).expect("a spread");
            prop_assert!((0.0..=1.0).contains(&narrow) && wide <= narrow);
        }
    }
}
