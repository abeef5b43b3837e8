//! The mean difference between two samples of requests, with its error.

use crate::scaling::Welford;
use crate::scaling::stats::mean;
use crate::scaling::tails::{betainc, t_quantile, t_two_sided};

/// The indices of the earlier and the present recording, also called sides, in an array of two values.
pub(super) const BEFORE: usize = 0;
pub(super) const NOW: usize = 1;

/// The t-tests add this many imaginary requests of the usual spread, so that a small sample cannot look exact. Samples
/// with the same replies get none.
const IMAGINARY_REQUESTS: f64 = 4.0;
/// With the same replies, the degrees of freedom are computed from at least this many requests.
const LEAST_REPEATS: f64 = 10.0;
/// Pairing is given up if there are more than this many incomplete pairs for each complete pair.
const MAX_INCOMPLETE_PER_PAIR: usize = 3;

/// A figure of each compared request, before and now; `None` where a request lacks it.
pub(super) type Values = [Vec<Option<f64>>; 2];

/// How the requests of two samples belong together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pairing {
    /// The requests are independent.
    None,
    /// Requests with the same index have the same input.
    ByInput,
    /// They also got the same replies, as from a mock.
    SameReplies,
}

/// The mean difference of a figure.
#[derive(Clone, Copy, Debug)]
pub(in crate::experiment::baseline) struct Shift {
    /// Before and now.
    pub(in crate::experiment::baseline) means: [f64; 2],
    /// The standard error of the difference between the means.
    pub(in crate::experiment::baseline) error: f64,
    /// The degrees of freedom of `error`.
    pub(in crate::experiment::baseline) df: f64,
}

impl Shift {
    /// Compares values by request. `spread` is the usual standard deviation. Returns `None` if there is nothing to
    /// compare.
    pub(super) fn of(values: &Values, pairing: Pairing, spread: f64) -> Option<Shift> {
        if pairing == Pairing::None || lacks_pairs(values, pairing) {
            Shift::unpaired(values, spread)
        } else {
            Shift::paired(values, pairing, spread)
        }
    }

    /// Compares two independent samples, with a pooled variance.
    fn unpaired(values: &Values, spread: f64) -> Option<Shift> {
        let [old, new] = values.each_ref().map(|side| side.iter().flatten().copied().collect::<Welford>());
        if old.n() == 0 || new.n() == 0 {
            return None;
        }

        let old_count = old.n() as f64;
        let new_count = new.n() as f64;
        let squares = sum_of_squares(&old) + sum_of_squares(&new);
        let df = old_count + new_count - 2.0;
        let weight = 1.0 / old_count + 1.0 / new_count;
        Some(Shift::with_imaginary([old.mean(), new.mean()], squares, df, weight, spread))
    }

    /// Compares the pairs that have a value on both sides.
    fn paired([old, new]: &Values, pairing: Pairing, spread: f64) -> Option<Shift> {
        let pairs: Vec<(f64, f64)> = old.iter().zip(new).filter_map(|(old, new)| old.zip(*new)).collect();
        if pairs.is_empty() {
            return None;
        }

        let count = pairs.len() as f64;
        let differences: Welford = pairs.iter().map(|(old, new)| new - old).collect();
        let before = mean(pairs.iter().map(|(old, _)| *old)).unwrap_or(0.0);
        let means = [before, before + differences.mean()];

        let squares = sum_of_squares(&differences);
        if pairing == Pairing::ByInput {
            return Some(Shift::with_imaginary(means, squares, count - 1.0, 1.0 / count, spread));
        }

        let df = count.max(LEAST_REPEATS) - 1.0;
        Some(Shift { means, error: (squares / count / df).sqrt(), df })
    }

    /// Creates a shift whose variance includes the `IMAGINARY_REQUESTS`. `weight` converts the variance of one
    /// request into the variance of the mean difference.
    fn with_imaginary(means: [f64; 2], squares: f64, df: f64, weight: f64, spread: f64) -> Shift {
        let squares = squares + IMAGINARY_REQUESTS * spread * spread;
        let df = df + IMAGINARY_REQUESTS;
        Shift { means, error: (squares / df * weight).sqrt(), df }
    }

    pub(in crate::experiment::baseline) fn difference(&self) -> f64 {
        self.means[1] - self.means[0]
    }

    /// Returns the two-sided p-value.
    pub(in crate::experiment::baseline) fn p(&self) -> f64 {
        let size = self.difference().abs();
        if size == 0.0 {
            1.0
        } else if self.error == 0.0 {
            0.0
        } else {
            t_two_sided(size / self.error, self.df)
        }
    }

    /// Returns half the width of the 90 % interval.
    pub(in crate::experiment::baseline) fn half_width(&self) -> f64 {
        t_quantile(0.95, self.df) * self.error
    }
}

/// Returns the sum of the squared deviations from the mean.
fn sum_of_squares(values: &Welford) -> f64 {
    if values.n() > 1 { values.variance() * (values.n() - 1) as f64 } else { 0.0 }
}

/// Returns true if the requests are paired by input, but few pairs have the figure on both sides. That happens for a
/// rare step that occurs at random rather than for particular inputs.
pub(super) fn lacks_pairs([old, new]: &Values, pairing: Pairing) -> bool {
    let on_both_sides = old.iter().zip(new).filter(|(old, new)| old.is_some() && new.is_some()).count();
    let on_one_side = old.iter().zip(new).filter(|(old, new)| old.is_some() != new.is_some()).count();
    pairing == Pairing::ByInput && MAX_INCOMPLETE_PER_PAIR * on_both_sides < on_one_side
}

/// Returns the two-sided p-value of the sign test.
pub(super) fn sign_test(up: usize, down: usize) -> f64 {
    if up == down {
        return 1.0;
    }
    // The tail of the binomial distribution, as an incomplete beta function.
    (2.0 * betainc(up.max(down) as f64, up.min(down) as f64 + 1.0, 0.5, 0.5)).min(1.0)
}
