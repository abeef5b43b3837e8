//! Confidence interval of a proportion.

use crate::engine::math;

/// A share above this is "most": of the requests that fail, or of the jobs that fit a quota.
pub const MAJORITY: f64 = 0.5;

/// The proportion of trials that have some outcome, with its 95 % interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Proportion {
    /// Number of trials with the outcome, such as the 97 in "97 of 100".
    pub hits: u64,
    /// Number of all trials, such as the 100 in "97 of 100".
    pub of: u64,
    /// Lower end of the interval.
    pub low: f64,
    /// Upper end.
    pub high: f64,
}

impl Proportion {
    /// Creates the proportion with the interval of E. B. Wilson (JASA 22, 1927): the proportions p with |hits/n - p| <=
    /// z sqrt(p (1 - p)/n). It stays within 0 and 1 and has a positive width even if all trials are hits.
    ///
    /// ```
    /// let share = brooks_laws::scaling::Proportion::new(97, 100);
    /// assert!((share.low - 0.915_481).abs() < 1e-6 && (share.high - 0.989_745).abs() < 1e-6);
    /// ```
    pub fn new(hits: u64, of: u64) -> Proportion {
        if of == 0 {
            return Proportion { hits: 0, of, low: 0.0, high: 1.0 };
        }

        let n = of as f64;
        let z = math::normal_quantile(0.975);
        let p = hits.min(of) as f64 / n;
        let middle = (p + z * z / (2.0 * n)) / (1.0 + z * z / n);
        let half_width = z / (1.0 + z * z / n) * (p * (1.0 - p) / n + z * z / (4.0 * n * n)).sqrt();
        let low = (middle - half_width).max(0.0);
        let high = (middle + half_width).min(1.0);

        // Rounding must not exclude the estimate.
        Proportion { hits: hits.min(of), of, low: low.min(p), high: high.max(p) }
    }

    /// Point estimate; 0 without trials.
    pub fn estimate(&self) -> f64 {
        if self.of == 0 { 0.0 } else { self.hits as f64 / self.of as f64 }
    }

    /// Returns how many trials with the same estimate would put the whole interval above `share`.
    /// `None` if the estimate is not above `share`.
    ///
    /// ```
    /// let trials = brooks_laws::scaling::Proportion::new(97, 100).trials_above(0.95).map(f64::ceil);
    /// assert_eq!(trials, Some(457.0));
    /// ```
    pub fn trials_above(&self, share: f64) -> Option<f64> {
        let margin = self.estimate() - share;
        let z = math::normal_quantile(0.975);
        (margin > 0.0).then(|| z * z * share * (1.0 - share) / (margin * margin))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Wilson's formula in Python, with `z = statistics.NormalDist().inv_cdf(0.975)`.
    #[test]
    fn intervals_match_wilsons_formula() {
        for (hits, of, low, high) in [
            (0, 10, 0.0, 0.277_532_799_862_889_15),
            (10, 10, 0.722_467_200_137_111_1, 1.0),
            (950, 1000, 0.934_686_179_755_749_2, 0.961_869_737_607_251_3),
        ] {
            let share = Proportion::new(hits, of);
            assert!((share.low - low).abs() < 1e-9 && (share.high - high).abs() < 1e-9, "{share:?}");
            assert!(share.low <= share.estimate() && share.estimate() <= share.high);
        }
        assert_eq!(Proportion::new(0, 0).estimate().to_bits(), 0);
    }
}
