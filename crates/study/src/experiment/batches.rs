//! Batch means: a few numbers per team that are enough to compute its paired difference from any other team.
//!
//! Replication `i` belongs to batch `i mod 10`. All teams share their random numbers, so the scatter of the differences
//! between their batches gives the error of the difference between their means, wherever each of them was run.

use std::fmt::{self, Write as _};
use std::str::FromStr;

use crate::scaling::stats::{Welford, t95};

pub(crate) const BATCHES: usize = 10;
/// The number of variants of `AdviceMetric`.
pub(crate) const FIGURES: usize = 3;
/// The hexadecimal digits of one deviation in the text form.
const HEX_DIGITS: usize = 4;
/// Deviations are stored as integer multiples of `1 / RESOLUTION`, so that they survive a round trip through text.
const RESOLUTION: f64 = 4096.0;
/// The factors of 95 % and 99 % intervals by the number of batches, from Student's t. One batch says nothing about
/// noise.
const T_95: [f64; BATCHES + 1] = [0.0, 0.0, 12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262];
const T_99: [f64; BATCHES + 1] = [0.0, 0.0, 63.657, 9.925, 5.841, 4.604, 4.032, 3.707, 3.499, 3.355, 3.250];

/// A metric that the advice weighs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AdviceMetric {
    Time,
    Cost,
    Quality,
}

/// How far the mean of each batch is from the overall mean: relatively for time and cost, absolutely for quality.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct BatchMeans {
    pub(crate) deviations: [[i16; BATCHES]; FIGURES],
    pub(crate) batches: u8,
    /// True if adaptive runs have shown that the team is not the one to advise, and have stopped early.
    pub is_dropped: bool,
}

impl BatchMeans {
    /// Takes the deviations of the time from other runs. `times` has the time of each, or `None` if it did not complete.
    pub(crate) fn with_times(mut self, times: &[Option<f64>]) -> BatchMeans {
        let batches = usize::from(self.batches).max(1);
        let overall: Welford = times.iter().flatten().copied().collect();
        for (batch, deviation) in self.deviations[AdviceMetric::Time as usize].iter_mut().enumerate().take(batches) {
            let own: Welford = times.iter().skip(batch).step_by(batches).flatten().copied().collect();
            *deviation =
                if own.n() > 0 { ((own.mean() / overall.mean() - 1.0) * RESOLUTION).round() as i16 } else { 0 };
        }
        self
    }

    /// Returns the half-width of the 95 % interval of the difference to another team, or if `is_strict` of the 99 %
    /// interval.
    pub(crate) fn margin(&self, other: &BatchMeans, metric: AdviceMetric, is_strict: bool) -> f64 {
        let count = usize::from(self.batches.min(other.batches));
        let pairs = self.deviations[metric as usize].iter().zip(&other.deviations[metric as usize]).take(count);
        let differences: Welford = pairs.map(|(ours, theirs)| f64::from(*ours) - f64::from(*theirs)).collect();
        let quantiles = if is_strict { T_99 } else { T_95 };
        quantiles[count] * (differences.variance() / count.max(1) as f64).sqrt() / RESOLUTION
    }

    pub(crate) fn dropped(self, is_dropped: bool) -> BatchMeans {
        BatchMeans { is_dropped, ..self }
    }
}

/// Four hexadecimal digits for each batch, with a slash after each metric. A metric that does not vary is left empty,
/// except for the time. Whether the team was dropped is not included.
impl fmt::Display for BatchMeans {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (metric, deviations) in self.deviations.iter().enumerate() {
            let is_time = metric == AdviceMetric::Time as usize;
            if is_time || *deviations != [0; BATCHES] {
                for value in deviations.iter().take(self.batches.into()) {
                    write!(f, "{value:04x}")?;
                }
            }
            f.write_char('/')?;
        }
        Ok(())
    }
}

impl FromStr for BatchMeans {
    type Err = ();

    fn from_str(text: &str) -> Result<BatchMeans, ()> {
        let figures: Vec<&str> = text.split_terminator('/').collect();
        // The time is never left empty, so its length gives the number of batches.
        let digits = figures.first().map_or(0, |time| time.len());
        let batches = digits / HEX_DIGITS;
        let has_valid_length = digits.is_multiple_of(HEX_DIGITS) && (1..=BATCHES).contains(&batches);
        if figures.len() != FIGURES || !has_valid_length {
            return Err(());
        }

        let mut deviations = [[0; BATCHES]; FIGURES];
        for (row, text) in deviations.iter_mut().zip(figures).filter(|(_, text)| !text.is_empty()) {
            if text.len() != digits {
                return Err(());
            }
            for (batch, value) in row.iter_mut().enumerate().take(batches) {
                let start = HEX_DIGITS * batch;
                let hex = text.get(start..start + HEX_DIGITS).ok_or(())?;
                *value = u16::from_str_radix(hex, 16).map_err(drop)?.cast_signed();
            }
        }
        Ok(BatchMeans { deviations, batches: batches as u8, is_dropped: false })
    }
}

/// Sums of time, cost and quality by batch, over the completed runs of a team.
#[derive(Clone, Debug, Default)]
pub(crate) struct BatchSums {
    sums: [[f64; BATCHES]; FIGURES],
    completed: [u32; BATCHES],
    quality: Welford,
    runs: usize,
}

impl BatchSums {
    /// Adds the time, cost and quality of the next replication, or `None` if it did not complete.
    pub(crate) fn add(&mut self, run: Option<[f64; FIGURES]>) {
        let batch = self.runs % BATCHES;
        self.runs += 1;
        let Some(figures) = run else { return };
        self.completed[batch] += 1;
        self.quality.push(figures[AdviceMetric::Quality as usize]);
        for (sums, value) in self.sums.iter_mut().zip(figures) {
            sums[batch] += value;
        }
    }

    /// Returns the share of the runs that completed.
    pub(crate) fn completing(&self) -> f64 {
        self.quality.n() as f64 / self.runs.max(1) as f64
    }

    /// Returns the means of time, cost and quality.
    pub(crate) fn means(&self) -> [f64; FIGURES] {
        self.sums.map(|sums| sums.iter().sum::<f64>() / self.quality.n().max(1) as f64)
    }

    /// Returns the half-width of the 95 % interval of the mean quality.
    pub(crate) fn quality_margin(&self) -> f64 {
        if self.quality.variance() > 0.0 { self.quality.half_width(t95(self.quality.n())) } else { 0.0 }
    }

    pub(crate) fn batch_means(&self) -> BatchMeans {
        let means = self.means();
        let deviations =
            std::array::from_fn(|figure| std::array::from_fn(|batch| self.deviation(figure, batch, means[figure])));
        BatchMeans { deviations, batches: self.runs.clamp(1, BATCHES) as u8, is_dropped: false }
    }

    /// Returns how far the mean of one batch is from the overall `mean`, in the stored form.
    fn deviation(&self, metric: usize, batch: usize, mean: f64) -> i16 {
        let unit = if metric == AdviceMetric::Quality as usize { 1.0 } else { mean };
        let batch_mean = self.sums[metric][batch] / f64::from(self.completed[batch]);
        // An empty batch, or a mean of zero, gives NaN, which converts to 0.
        ((batch_mean - mean) / unit * RESOLUTION).round() as i16
    }
}
