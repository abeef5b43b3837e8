//! The times of the requests of many runs, in memory that does not grow with their number.
//!
//! A bin is at most 0.2 % wide, and remembers its shortest and longest time, so that a time which occurs alone is
//! exact. Requests in a queue are not independent, but runs are. Each bin therefore has a count for each batch of runs,
//! and the scatter between the batches gives the error of a percentile.

use std::collections::BTreeMap;

use crate::engine::Time;

/// Replication `i` belongs to batch `i % BATCHES`.
pub const BATCHES: usize = 20;
/// The low bits of a time's 52-bit mantissa that are dropped to get its bin.
const DROPPED_BITS: u32 = 52 - 9;

#[derive(Clone, Debug, PartialEq, Eq)]
struct Bin {
    shortest: Time,
    longest: Time,
    counts: [u32; BATCHES],
}

impl Bin {
    fn empty_at(time: Time) -> Bin {
        Bin { shortest: time, longest: time, counts: [0; BATCHES] }
    }
}

/// Times, counted by size and by batch. The result does not depend on the order in which they are added.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct TimeHistogram {
    /// A bin is boxed, because each new bin moves all later entries.
    bins: BTreeMap<u64, Box<Bin>>,
}

impl TimeHistogram {
    pub(super) fn add(&mut self, batch: usize, time: Time) {
        let key = (time.as_us() as f64).to_bits() >> DROPPED_BITS;
        let bin = self.bins.entry(key).or_insert_with(|| Box::new(Bin::empty_at(time)));
        bin.shortest = bin.shortest.min(time);
        bin.longest = bin.longest.max(time);
        bin.counts[batch] = bin.counts[batch].saturating_add(1);
    }

    pub(super) fn append(&mut self, other: &TimeHistogram) {
        for (&key, more) in &other.bins {
            let bin = self.bins.entry(key).or_insert_with(|| Box::new(Bin::empty_at(more.shortest)));
            bin.shortest = bin.shortest.min(more.shortest);
            bin.longest = bin.longest.max(more.longest);
            for (count, more) in bin.counts.iter_mut().zip(more.counts) {
                *count = count.saturating_add(more);
            }
        }
    }

    /// Returns the times in order, without those of the batch `left_out`.
    pub(super) fn ranked(&self, left_out: Option<usize>) -> RankedTimes {
        let mut ranked = RankedTimes { bins: Vec::new(), count: 0 };
        for bin in self.bins.values() {
            let all: u64 = bin.counts.iter().copied().map(u64::from).sum();
            let count = all - left_out.map_or(0, |batch| u64::from(bin.counts[batch]));
            if count > 0 {
                let [shortest, longest] = [bin.shortest, bin.longest].map(Time::as_secs);
                ranked.bins.push(RankedBin { first_rank: ranked.count, count, shortest, longest });
                ranked.count += count;
            }
        }
        ranked
    }

    /// Returns, for each batch that has times, the share of them that are in the bins up to that of `seconds`.
    pub(super) fn shares_up_to(&self, seconds: f64) -> Vec<f64> {
        let mut below = [0_u64; BATCHES];
        let mut all = [0_u64; BATCHES];
        for bin in self.bins.values() {
            let is_below = bin.shortest.as_secs() <= seconds;
            for (batch, count) in bin.counts.into_iter().enumerate() {
                all[batch] += u64::from(count);
                below[batch] += if is_below { u64::from(count) } else { 0 };
            }
        }

        let batches = below.into_iter().zip(all).filter(|(_, all)| *all > 0);
        batches.map(|(below, all)| below as f64 / all as f64).collect()
    }
}

struct RankedBin {
    first_rank: u64,
    count: u64,
    shortest: f64,
    longest: f64,
}

/// Times in ascending order, in seconds. The methods need at least one time.
pub(super) struct RankedTimes {
    bins: Vec<RankedBin>,
    pub(super) count: u64,
}

impl RankedTimes {
    /// Returns the time at a rank that is counted from 0. The times within a bin are taken to be evenly spaced.
    fn at(&self, rank: u64) -> f64 {
        let rank = rank.min(self.count - 1);
        let bin = &self.bins[self.bins.partition_point(|bin| bin.first_rank <= rank) - 1];
        let position = (rank - bin.first_rank) as f64 / (bin.count - 1).max(1) as f64;
        bin.shortest + position * (bin.longest - bin.shortest)
    }

    /// Returns the shortest time that at least `share` of the times do not exceed.
    pub(super) fn nearest_rank(&self, share: f64) -> f64 {
        // A product such as 0.95 * 20 may be rounded to slightly more than a whole number.
        const ROUNDING: f64 = 1e-6;
        self.at(((share * self.count as f64 - ROUNDING).ceil() as u64).saturating_sub(1))
    }

    /// Returns an interpolated percentile of `distinct` requests, each of which may have been simulated several times.
    /// It averages a window as wide as one request's repeats, so that exact repeats do not move it.
    pub(super) fn interpolated(&self, share: f64, distinct: u64) -> f64 {
        let width = self.count as f64 / distinct as f64;
        let start = share * (distinct - 1) as f64 * width;
        let end = start + width;

        // Adding up the differences from the first time keeps the result exact if all times are equal.
        let first = self.at(start as u64);
        let mut excess = 0.0;
        for rank in start as u64..end.ceil() as u64 {
            let overlap = (rank as f64 + 1.0).min(end) - (rank as f64).max(start);
            excess += overlap * (self.at(rank) - first);
        }
        first + excess / width
    }
}
