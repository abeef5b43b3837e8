//! One permutation test of all figures: the maximum statistic of Westfall and Young (1993).
//!
//! Each figure is a column, with a row for each request. If nothing has changed, it is arbitrary which recording a
//! request belongs to. The test swaps requests at random, and compares each column with the most extreme column of each
//! draw. That bounds the chance of any false finding, whatever the number, the distribution and the correlation of the
//! figures.

use super::shift::{Pairing, Shift, Values, lacks_pairs};
use crate::engine::{Keys, Purpose, ROUNDING_ERROR, math};
use crate::scaling::stats::mean;

/// The number of random permutations.
const DRAWS: usize = 2000;
/// In a large sample, neighbouring requests are swapped as a group, which bounds the work of a draw. At least this many
/// groups remain.
const LEAST_GROUPS: usize = 64;
/// Without pairs, a figure is left out unless it is non-zero in this many requests. A rarer figure proves nothing, and
/// its extreme draws would hide changes in the other figures.
const LEAST_UNPAIRED: usize = 5;
/// Before a logarithm is taken, the mean divided by this is added to each value. That keeps the logarithm of zero
/// finite.
const MEAN_PER_FLOOR: f64 = 50.0;

/// How strongly a figure has changed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Evidence {
    /// The sum of the figure's column, after scaling the column to length one. Without pairs, only the new recording's
    /// rows are summed. It is positive for a rise.
    pub(super) statistic: f64,
    /// The p-value of a t-test of this figure alone, until the permutation test replaces it.
    pub(super) p: f64,
}

impl Evidence {
    pub(super) const NONE: Evidence = Evidence { statistic: 0.0, p: 1.0 };

    /// Combines two measures of one figure that must both show the change. Returns the weaker evidence, or none if
    /// their directions differ.
    pub(super) fn and(self, other: Evidence) -> Evidence {
        let weaker = if self.statistic.abs() < other.statistic.abs() { self } else { other };
        Evidence { p: self.p.max(other.p), ..weaker }.provided(self.statistic * other.statistic > 0.0)
    }

    /// Returns the stronger evidence of two figures with one cause.
    pub(super) fn or(self, other: Evidence) -> Evidence {
        let stronger = if self.statistic.abs() < other.statistic.abs() { other } else { self };
        Evidence { p: self.p.min(other.p), ..stronger }
    }

    /// Returns this evidence if `holds`, and no evidence otherwise.
    pub(super) fn provided(self, holds: bool) -> Evidence {
        if holds { self } else { Evidence::NONE }
    }

    /// Returns true if `change` has the direction of the evidence.
    pub(super) fn agrees_with(self, change: f64) -> bool {
        self.statistic * change > 0.0
    }
}

/// The columns of all figures.
pub(super) struct PermutationTest {
    pairing: Pairing,
    /// The number of requests that are swapped together.
    group_size: usize,
    /// The number of groups in each recording.
    groups: [usize; 2],
    /// One column per figure, with one sum per group. With pairs, the differences of the pairs are summed. Without
    /// pairs, the centred values are summed, first of the old recording and then of the new one.
    columns: Vec<Vec<f64>>,
}

impl PermutationTest {
    /// `requests` are the numbers of compared requests.
    pub(super) fn new(pairing: Pairing, requests: [usize; 2]) -> PermutationTest {
        let group_size = (requests[0].min(requests[1]) / LEAST_GROUPS).max(1);
        // Only groups of one size can change places.
        let groups = requests
            .map(|count| if pairing == Pairing::None { count / group_size } else { count.div_ceil(group_size) });
        PermutationTest { pairing, group_size, groups, columns: Vec::new() }
    }

    /// Adds a figure, and returns the evidence of its change. A mean difference under `min_difference` does not count
    /// as evidence. That minimum does not apply if both recordings have the same model replies, as from a mock model.
    pub(super) fn add(&mut self, values: &Values, min_difference: f64) -> Evidence {
        let Some(shift) = Shift::of(values, self.pairing, 0.0) else { return Evidence::NONE };

        let rows = if self.pairing == Pairing::None {
            let Some(rows) = self.centred_values(values) else { return Evidence::NONE };
            rows
        } else {
            self.pair_differences(values)
        };

        let length = rows.iter().map(|value| value * value).sum::<f64>().sqrt();
        // A column of zeros shows no change, and cannot be scaled to length one.
        if length < ROUNDING_ERROR {
            return Evidence::NONE;
        }

        let column: Vec<f64> = rows.chunks(self.group_size).map(|group| group.iter().sum::<f64>() / length).collect();
        let first_new_group = if self.pairing == Pairing::None { self.groups[0] } else { 0 };
        let statistic = column[first_new_group..].iter().sum();
        self.columns.push(column);

        let is_large = self.pairing == Pairing::SameReplies || shift.difference().abs() >= min_difference;
        Evidence { statistic, p: shift.p() }.provided(is_large)
    }

    /// Returns the rows of an unpaired figure: each value minus the common mean, the old recording first. Requests that
    /// do not fill a group are dropped. Returns `None` if the figure is too rare to test.
    fn centred_values(&self, values: &Values) -> Option<Vec<f64>> {
        let kept = (0..2).flat_map(|side| &values[side][..self.groups[side] * self.group_size]);
        let non_zero_count = kept.clone().flatten().filter(|value| **value != 0.0).count();
        if non_zero_count < LEAST_UNPAIRED {
            return None;
        }

        let centre = mean(kept.clone().flatten().copied()).unwrap_or(0.0);
        Some(kept.map(|value| value.map_or(0.0, |value| value - centre)).collect())
    }

    /// Returns the rows of a paired figure: the new value minus the old value of each pair.
    fn pair_differences(&self, values: &Values) -> Vec<f64> {
        let [old_values, new_values] = values;
        let pairs = old_values.iter().zip(new_values);
        if lacks_pairs(values, self.pairing) {
            // No swap changes the common mean, so it can stand in for absent values.
            let centre = common_mean(values);
            return pairs.map(|(old, new)| new.unwrap_or(centre) - old.unwrap_or(centre)).collect();
        }

        pairs
            .map(|pair| match pair {
                (Some(old), Some(new)) => new - old,
                _ => 0.0,
            })
            .collect()
    }

    /// Adds the logarithm of a figure that may be zero. `min_change` is the smallest relative change that is evidence.
    pub(super) fn add_logarithm(&mut self, values: &Values, min_change: f64) -> Evidence {
        let floor = common_mean(values) / MEAN_PER_FLOOR;
        if floor <= 0.0 {
            return Evidence::NONE;
        }

        let logarithms = values
            .each_ref()
            .map(|side| side.iter().map(|value| value.map(|value| math::ln(1.0 + value / floor))).collect());
        self.add(&logarithms, math::ln(1.0 + min_change))
    }

    /// Draws the swaps, and returns the function that gives the p-value of a statistic.
    pub(super) fn finish(self) -> impl Fn(f64) -> f64 {
        let maxima = self.draw_maxima();
        move |statistic| {
            let reached = maxima.iter().filter(|maximum| **maximum >= statistic.abs() - ROUNDING_ERROR).count();
            // The observed assignment counts as one more draw, so the p-value is never zero.
            (reached + 1) as f64 / (DRAWS + 1) as f64
        }
    }

    /// Returns the most extreme statistic of each random permutation.
    fn draw_maxima(&self) -> Vec<f64> {
        let [old_groups, new_groups] = self.groups;
        let all_groups = old_groups + new_groups;
        let smaller_groups = old_groups.min(new_groups);
        let totals: Vec<f64> = self.columns.iter().map(|column| column.iter().sum()).collect();

        let mut draws = Keys::new(0, 0).stream(Purpose::Choice, 0);
        let mut order: Vec<usize> = (0..all_groups).collect();
        let mut maxima = Vec::with_capacity(DRAWS);
        for _ in 0..DRAWS {
            let drawn: Vec<usize> = if self.pairing == Pairing::None {
                // A partial Fisher-Yates shuffle picks the groups that form the smaller recording.
                for index in 0..smaller_groups {
                    order.swap(index, index + draws.below((all_groups - index) as u32) as usize);
                }
                order[..smaller_groups].to_vec()
            } else {
                // A coin toss decides for each group of pairs whether it is swapped.
                (0..old_groups).filter(|_| draws.bits() & 1 == 1).collect()
            };
            maxima.push(self.largest_statistic(&drawn, &totals));
        }
        maxima
    }

    /// Returns the largest absolute statistic of any column for the `drawn` groups. `totals` holds the sum of each
    /// column.
    fn largest_statistic(&self, drawn: &[usize], totals: &[f64]) -> f64 {
        let is_paired = self.pairing != Pairing::None;
        let statistics = self.columns.iter().zip(totals).map(|(column, total)| {
            let sum: f64 = drawn.iter().map(|&group| column[group]).sum();
            // Swapping a pair flips the sign of its difference.
            if is_paired { total - 2.0 * sum } else { sum }
        });
        statistics.map(f64::abs).fold(0.0, f64::max)
    }
}

/// Returns the mean of the values of both recordings together, leaving out absent values.
fn common_mean([before, now]: &Values) -> f64 {
    mean(before.iter().chain(now).flatten().copied()).unwrap_or(0.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the least p-value of eight skewed metrics, of which the first has risen by `rise`.
    fn least_p(pairing: Pairing, requests: [usize; 2], rise: f64, seed: u64) -> f64 {
        let mut test = PermutationTest::new(pairing, requests);
        let mut draws = Keys::new(seed, 0).stream(Purpose::Fault, 0);
        let mut strongest = Evidence::NONE;
        for metric in 0..8 {
            let values = [0, 1].map(|side| {
                let rise = if (metric, side) == (0, 1) { rise } else { 0.0 };
                (0..requests[side]).map(|_| (draws.uniform() < 0.8).then(|| math::exp(draws.normal()) + rise)).collect()
            });
            strongest = strongest.or(test.add(&values, 0.0));
        }
        test.finish()(strongest.statistic)
    }

    #[test]
    fn slow_the_permutation_test_keeps_its_false_positive_rate_and_detects_a_real_rise() {
        for (pairing, requests) in
            [(Pairing::ByInput, [30, 30]), (Pairing::ByInput, [130, 130]), (Pairing::None, [15, 300])]
        {
            let found = (0..100).filter(|&seed| least_p(pairing, requests, 0.0, seed) < 0.1).count();
            assert!((2..=19).contains(&found), "{found} of 100 with {requests:?}");
            assert!(least_p(pairing, requests, 8.0, 0) < 0.01);
        }
    }
}
