//! Corrects the mean time of a request for the luck of the draw, if the workflow's mean work is known exactly.
//!
//! The work of a request is the sum of its steps, which is its time at a concurrency of 1. Suppose that the exact mean
//! work is 24 s, the runs happened to draw 25 s, and a second of work adds 0.4 s to a request. Then a sampled mean of
//! 13.5 s becomes 13.1 s. This is the method of control variates. It puts the exact time at a concurrency of 1, the
//! other times, the speedups and their limit on one basis.

use crate::scaling::stats::{Welford, t95};

/// A regression needs this many runs.
const FEWEST_FOR_REGRESSION: usize = 10;
/// A regression is used only if the exact work is within this many half-widths of the 95 % interval of the drawn work.
/// Otherwise the runs have missed a rare step, and the regression would extrapolate.
const MOST_HALF_WIDTHS: f64 = 2.0;

/// The work that each run drew, and the exact mean of that work.
pub(crate) struct KnownWork {
    pub(crate) exact: f64,
    works: Vec<f64>,
}

impl KnownWork {
    /// Returns `None` unless the runs drew some work.
    pub(crate) fn new(exact: f64, works: Vec<f64>) -> Option<KnownWork> {
        works.iter().any(|&work| work > 0.0).then_some(KnownWork { exact, works })
    }

    /// Returns the time of each run, less the part that is due to its having more than the exact mean work.
    pub(crate) fn correct(&self, times: &[f64]) -> Vec<f64> {
        let slope = self.seconds_per_work(times);
        times.iter().zip(&self.works).map(|(time, work)| time - slope * (work - self.exact)).collect()
    }

    /// Returns the corrected mean of the `times` as a share of the exact work.
    pub(crate) fn share_of(&self, times: &[f64]) -> f64 {
        self.correct(times).iter().sum::<f64>() / times.len() as f64 / self.exact
    }

    /// Returns the time that a second of work adds. Without a regression, the time is proportional to the work.
    fn seconds_per_work(&self, times: &[f64]) -> f64 {
        let mean_time = times.iter().sum::<f64>() / times.len() as f64;
        let drawn: Welford = self.works.iter().copied().collect();
        let mean_work = drawn.mean();
        let reach = MOST_HALF_WIDTHS * drawn.half_width(t95(drawn.n()));
        let is_typical = (mean_work - self.exact).abs() < reach;
        if drawn.n() < FEWEST_FOR_REGRESSION || !is_typical {
            return mean_time / mean_work;
        }

        let mut products = 0.0;
        let mut squares = 0.0;
        for (time, work) in times.iter().zip(&self.works) {
            let deviation = work - mean_work;
            products += deviation * (time - mean_time);
            squares += deviation * deviation;
        }
        products / squares
    }
}
