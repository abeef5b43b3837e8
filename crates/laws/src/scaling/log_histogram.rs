//! Logarithmic histogram: moments and quantiles of more values than fit into memory.
//!
//! A bucket holds the numbers that agree in sign, exponent and the first 12 binary digits after the leading one, and is
//! represented by the least of them. Whole numbers below 8,192 have buckets of their own, so their quantiles are exact.
//! Any other quantile may be too small by a relative 2^-12, 0.025 %. Mean, standard deviation, minimum and maximum are
//! exact. Counts do not depend on the order of the values.

use crate::scaling::stats::{Summary, Welford};

/// The low bits of the 52-bit mantissa that are dropped to get a value's bucket.
const DROPPED_BITS: u32 = 52 - 12;

/// Values of 0 and above, counted by size.
#[derive(Clone, Debug, Default)]
pub struct LogHistogram {
    moments: Welford,
    least: Option<f64>,
    greatest: Option<f64>,
    zeros: u64,
    /// Number of the first bucket in `counts`.
    first: u64,
    /// The number of values in each of a run of consecutive buckets.
    counts: Vec<u64>,
}

impl LogHistogram {
    /// Adds a value. For the quantiles, a negative value counts as 0.
    pub fn push(&mut self, value: f64) {
        self.push_all(&[value]);
    }

    /// Adds several values in order.
    pub fn push_all(&mut self, values: &[f64]) {
        let Some(&first) = values.first() else { return };
        // Local copies stay in registers.
        let mut moments = self.moments;
        let mut least = self.least.unwrap_or(first);
        let mut greatest = self.greatest.unwrap_or(first);

        for &value in values {
            moments.push(value);
            if !(least..=greatest).contains(&value) {
                std::hint::cold_path();
                least = least.min(value);
                greatest = greatest.max(value);
            }
            if value > 0.0 {
                self.count(value.to_bits() >> DROPPED_BITS);
            } else {
                self.zeros += 1;
            }
        }

        self.moments = moments;
        self.least = Some(least);
        self.greatest = Some(greatest);
    }

    /// Number of values.
    pub fn n(&self) -> usize {
        self.moments.n()
    }

    /// Summary of the values, where `t` is [`t95`](crate::scaling::stats::t95) of their number.
    pub fn summary(&self, t: f64) -> Option<Summary> {
        let min = self.least?;
        let max = self.greatest?;
        let quantile = |q: f64| self.quantile(q).clamp(min, max);
        Some(Summary {
            n: self.n(),
            mean: self.moments.mean(),
            sd: self.moments.sd(),
            half_width: self.moments.half_width(t),
            min,
            p10: quantile(0.1),
            p50: quantile(0.5),
            p90: quantile(0.9),
            max,
        })
    }

    fn count(&mut self, bucket: u64) {
        match self.counts.get_mut(bucket.wrapping_sub(self.first) as usize) {
            Some(count) => *count += 1,
            None => *self.new_counter(bucket) += 1,
        }
    }

    /// Extends `counts` at either end to include a bucket, and returns its counter.
    #[cold]
    fn new_counter(&mut self, bucket: u64) -> &mut u64 {
        if self.counts.is_empty() {
            self.first = bucket;
        }
        if bucket < self.first {
            let more = (self.first - bucket) as usize;
            self.counts.splice(0..0, std::iter::repeat_n(0, more));
            self.first = bucket;
        }

        let index = (bucket - self.first) as usize;
        if index >= self.counts.len() {
            self.counts.resize(index + 1, 0);
        }
        &mut self.counts[index]
    }

    /// Quantile interpolated between neighbours, each represented by its bucket.
    fn quantile(&self, q: f64) -> f64 {
        let position = q * (self.n() - 1) as f64;
        let below = position as u64;
        let low = self.value_at_rank(below);
        let high = self.value_at_rank(below + 1);
        low + (position - below as f64) * (high - low)
    }

    /// Returns the least value of the bucket that holds this rank, counted from 0. A rank beyond the last value gives
    /// the last bucket.
    fn value_at_rank(&self, rank: u64) -> f64 {
        let mut values_so_far = self.zeros;
        if rank < values_so_far {
            return 0.0;
        }

        let mut bucket_start = 0.0;
        for (index, &count) in self.counts.iter().enumerate() {
            if count == 0 {
                continue;
            }
            values_so_far += count;
            bucket_start = f64::from_bits((self.first + index as u64) << DROPPED_BITS);
            if rank < values_so_far {
                break;
            }
        }
        bucket_start
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::LogHistogram;
    use crate::scaling::stats::{Summary, t95};

    fn approximate_and_exact(values: &[f64]) -> (Summary, Summary) {
        let mut buckets = LogHistogram::default();
        buckets.push(values[0]);
        for batch in values[1..].chunks(7) {
            buckets.push_all(batch);
        }
        let exact = Summary::from_sample(&mut values.to_vec()).expect("not empty");
        (buckets.summary(t95(values.len())).expect("not empty"), exact)
    }

    #[test]
    fn an_empty_histogram_has_no_summary_and_a_single_zero_has_an_exact_one() {
        assert_eq!(LogHistogram::default().summary(2.0), None);
        let (one, exact) = approximate_and_exact(&[0.0]);
        assert_eq!(one, exact);
    }

    proptest! {
        #[test]
        fn small_whole_numbers_are_exact(values in prop::collection::vec(0..8192_u32, 1..300)) {
            let values: Vec<f64> = values.into_iter().map(f64::from).collect();
            let (counted, exact) = approximate_and_exact(&values);
            prop_assert_eq!(counted, exact);
        }

        #[test]
        fn slow_a_histogram_underestimates_quantiles_by_at_most_one_part_in_4096(
            values in prop::collection::vec(prop_oneof![Just(0.0), 1e-9..1e9_f64, 1.0..2.0_f64], 1..300),
        ) {
            let (counted, exact) = approximate_and_exact(&values);
            let with_quantiles = Summary { p10: exact.p10, p50: exact.p50, p90: exact.p90, ..counted };
            prop_assert_eq!(with_quantiles, exact);
            for (counted, exact) in [(counted.p10, exact.p10), (counted.p50, exact.p50), (counted.p90, exact.p90)] {
                prop_assert!(counted <= exact * (1.0 + 1e-15) && counted >= exact * (1.0 - 1.0 / 4096.0), "{counted} {exact}");
            }
        }
    }
}
