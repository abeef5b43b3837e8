//! Estimates a probability q from trials that each have m chances, and so hit with probability 1 - (1 - q)^m.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::scenario::RateEstimate;

/// The log-likelihood falls by this much at the ends of a 95 % interval: half the quantile of chi-squared.
const LIKELIHOOD_DROP: f64 = 1.92;
/// Without a hit, the upper bound is the value under which that outcome has this probability.
const SIGNIFICANCE: f64 = 0.05;
const BISECTIONS: usize = 50;

#[derive(Default)]
pub(super) struct Trials {
    /// The number of hits for each number of chances.
    hits: BTreeMap<usize, usize>,
    /// The chances of all trials without a hit.
    missed_chances: usize,
}

impl Trials {
    pub(super) fn add(&mut self, chances: usize, is_hit: bool) {
        if is_hit {
            *self.hits.entry(chances).or_default() += 1;
        } else {
            self.missed_chances += chances;
        }
    }

    pub(super) fn hits(&self) -> usize {
        self.hits.values().sum()
    }

    pub(super) fn chances(&self) -> usize {
        self.missed_chances + self.hits.iter().map(|(chances, count)| chances * count).sum::<usize>()
    }

    /// Returns the maximum-likelihood estimate with its likelihood-ratio interval, or `None` without trials.
    pub(super) fn estimate(&self) -> Option<RateEstimate> {
        if self.chances() == 0 {
            return None;
        }
        if self.hits.is_empty() {
            let high = 1.0 - math::pow(SIGNIFICANCE, 1.0 / self.missed_chances as f64);
            return Some(RateEstimate { value: 0.0, low: 0.0, high });
        }

        let value = bisect(0.0, 1.0, &|q| self.is_rising(q));
        let level = self.log_likelihood(value) - LIKELIHOOD_DROP;
        let low = bisect(0.0, value, &|q| self.log_likelihood(q) < level);
        let high = bisect(value, 1.0, &|q| self.log_likelihood(q) > level);
        Some(RateEstimate { value, low, high })
    }

    fn log_likelihood(&self, q: f64) -> f64 {
        let hits = self.hits.iter().map(|(&chances, &count)| count as f64 * math::ln_1p(-all_miss(q, chances)));
        self.missed_chances as f64 * math::ln_1p(-q) + hits.sum::<f64>()
    }

    /// Returns true if the derivative of the likelihood is not negative at `q`.
    fn is_rising(&self, q: f64) -> bool {
        let gains = self.hits.iter().map(|(&chances, &count)| {
            let miss = all_miss(q, chances);
            (count * chances) as f64 * miss / (1.0 - miss)
        });
        gains.sum::<f64>() >= self.missed_chances as f64
    }
}

fn all_miss(q: f64, chances: usize) -> f64 {
    math::exp(chances as f64 * math::ln_1p(-q))
}

/// Returns the point between `low` and `high` at which `is_below` turns false.
fn bisect(mut low: f64, mut high: f64, is_below: &dyn Fn(f64) -> bool) -> f64 {
    for _ in 0..BISECTIONS {
        let middle = f64::midpoint(low, high);
        if is_below(middle) {
            low = middle;
        } else {
            high = middle;
        }
    }
    low
}
