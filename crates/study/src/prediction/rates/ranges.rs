//! Gives each simulated time the range in which a real run is likely to be.
//!
//! The range combines the uncertainty of the learned rates with the spread between runs.

use crate::engine::math;
use crate::experiment::replication::runner;
use crate::experiment::variant::settings_of_row;
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::rates::estimate::Z_95;
use crate::scaling::stats::mean;
use crate::scaling::tails::normal_upper;
use crate::scenario::{Node, NodeKind, Rate, RateEstimate, ScenarioFile};

/// More runs than this at the ends of the intervals would not change a range noticeably.
const MOST_RUNS: usize = 100;

/// Returns the likely range of each row's time. The list is empty unless `file` is that of a recording of attempts.
pub(crate) fn likely_times(file: &ScenarioFile, sweep: &SweepResult) -> Vec<Option<(f64, f64)>> {
    let Some(rates) = file.rates() else { return Vec::new() };
    let latency = rates.agents.latency;
    let learned = [Rate::Errors, Rate::Conflicts].into_iter().filter(|&rate| !file.states_rate(rate));
    let uncertainty = Uncertainty {
        file,
        axes: &sweep.axes,
        latency_margin: if file.states_rate(Rate::Latency) { 0.0 } else { math::ln(latency.high / latency.value) },
        rates: learned.filter_map(|rate| Some((rate, rates.agents.estimate(rate)?))).collect(),
    };
    sweep.rows.iter().map(|row| uncertainty.range(row)).collect()
}

/// Estimates the chance that a row's team is faster than the baseline, whose time is taken to be equally uncertain.
pub fn chance_of_being_faster(row: &PointResult, likely_time: Option<(f64, f64)>) -> Option<f64> {
    let gain = math::ln(row.speedup?.estimate);
    let (low, high) = likely_time?;
    let sigma = std::f64::consts::SQRT_2 * math::ln(high / low) / (2.0 * Z_95);

    // The baseline is not faster than itself.
    if gain == 0.0 || sigma == 0.0 {
        return Some(f64::from(gain > 0.0));
    }
    Some(normal_upper(-gain / sigma))
}

struct Uncertainty<'a> {
    file: &'a ScenarioFile,
    axes: &'a [String],
    /// The half-width of the latency's interval, as a logarithm.
    latency_margin: f64,
    /// The probabilities that were learned, and that the user has not replaced.
    rates: Vec<(Rate, RateEstimate)>,
}

impl Uncertainty<'_> {
    fn range(&self, row: &PointResult) -> Option<(f64, f64)> {
        let time = row.makespan()?.mean;
        Some((time / self.factor(row, |rate| rate.low)?, time * self.factor(row, |rate| rate.high)?))
    }

    /// Returns the factor between a row's time and one end of its range, or `None` if no run finishes at that end.
    fn factor(&self, row: &PointResult, end: fn(RateEstimate) -> f64) -> Option<f64> {
        let time = row.makespan().filter(|time| time.mean > 0.0)?;
        let mut shift = self.latency_margin;
        if !self.rates.is_empty() {
            shift += math::ln(self.time_at(row, end)? / time.mean).abs();
        }

        let spread = Z_95 * time.sd / time.mean;
        Some(math::exp((shift * shift + spread * spread).sqrt()))
    }

    /// Simulates the team of a row with the rates at one end of their intervals.
    fn time_at(&self, row: &PointResult, end: fn(RateEstimate) -> f64) -> Option<f64> {
        let mut settings = settings_of_row(self.file, self.axes, &row.axes)?;
        for &(rate, estimate) in &self.rates {
            settings.push((rate.path().to_owned(), Node::new(NodeKind::Float(end(estimate)))));
        }

        let point: Vec<_> = settings.iter().map(|(path, value)| (path.as_str(), value)).collect();
        let scenario = self.file.at(&point).ok()?;
        mean(runner::run(&[&scenario], row.runs.min(MOST_RUNS) as u64, &|_| ())[0].completed_makespans())
    }
}
