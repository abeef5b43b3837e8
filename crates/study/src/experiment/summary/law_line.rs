//! The line of Amdahl's or Gustafson's law beside a curve.

use crate::experiment::summary::points::PointStore;
use crate::scaling::amdahl;

/// The speedups that Amdahl's or Gustafson's law predicts for a curve.
#[derive(Clone)]
pub struct LawLine {
    /// One minus the serial share.
    pub parallel_fraction: f64,
    /// Pairs of a team size and the predicted speedup, by ascending size.
    pub speedups: Vec<(f64, f64)>,
}

impl LawLine {
    /// Collects the predictions for a curve, and solves the law for the parallel fraction at the largest size.
    pub(super) fn new(store: &PointStore, curve: &[usize]) -> Option<LawLine> {
        let points = || curve.iter().map(|&point| &store.points[point]);
        let mut speedups: Vec<(f64, f64)> =
            points().filter_map(|point| Some((f64::from(point.agents), point.predicted?))).collect();
        speedups.sort_by(|(a, _), (b, _)| a.total_cmp(b));

        let &(largest_size, speedup) = speedups.last()?;
        let is_scaled = points().next()?.is_scaled;
        let has_lead = points().any(|point| point.has_lead);
        let workers = if has_lead { largest_size - 1.0 } else { largest_size };
        let parallel_fraction = if is_scaled {
            1.0 - serial_share_of_scaled_work(speedup, largest_size, workers)
        } else {
            amdahl::parallel_fraction(speedup, workers)
        };
        Some(LawLine { parallel_fraction, speedups })
    }

    /// Orders lines by their parallel fraction, and keeps one of those that agree in two decimals.
    pub fn distinct(lines: impl Iterator<Item = LawLine>) -> Vec<LawLine> {
        let by_percent = lines.map(|line| ((100.0 * line.parallel_fraction).round() as i64, line));
        let mut distinct = std::collections::BTreeMap::new();
        for (percent, line) in by_percent {
            distinct.entry(percent).or_insert(line);
        }
        distinct.into_values().collect()
    }
}

/// Returns the serial share for which Gustafson's law predicts `speedup`, if only `workers` of the `agents` do tasks.
///
/// For a serial share s, the prediction is (s + (1 - s) agents) / (s + (1 - s) agents / workers). This function solves
/// that equation for s.
fn serial_share_of_scaled_work(speedup: f64, agents: f64, workers: f64) -> f64 {
    let numerator = agents - speedup * agents / workers;
    let denominator = agents - 1.0 + speedup * (1.0 - agents / workers);
    numerator / denominator
}
