//! The main figures that the paper arXiv 2603.12229 reports, and the same figures computed from simulated runs.

use crate::experiment::measured::metrics::{SPEEDUP, TIME, TOKEN_MULTIPLIER, simulated};
use crate::experiment::measured::paper::{CENTRALIZED, DECENTRALIZED, PaperReproduction, SideBySide};
use crate::experiment::result::PointResult;
use crate::scaling::Summary;

/// The number of models in the paper. Its figures pool the runs of all these models.
const MODELS: usize = 3;
/// The number of bisection steps in the search for a median.
const HALVINGS: usize = 60;
/// The 10 % of runs in a tail are a quarter of the 40 % between that tail and the median.
const INNER_TO_TAIL_RATIO: f64 = 4.0;

/// The headline figures of the paper. All cover successful runs only. A recorded speedup compares a team with one agent
/// on the same task suite.
#[derive(Clone, Copy)]
pub struct PaperHeadline {
    /// Medians over the runs of teams of two to five.
    pub centralized_speedup: SideBySide,
    pub decentralized_speedup: SideBySide,
    /// The median speedup of centralized teams of five, on 90 % parallel work.
    pub speedup_of_five: SideBySide,
    /// The highest mean of any model, architecture, fraction and size.
    pub best_speedup: SideBySide,
    /// Medians over the runs of all sizes.
    pub centralized_failed_tests: SideBySide,
    pub decentralized_failed_tests: SideBySide,
    /// The mean tokens of centralized teams divided by the tokens of one agent, on 20 % parallel work.
    pub serial_tokens: SideBySide,
}

impl PaperHeadline {
    /// Returns `None` unless all models of the paper were simulated.
    pub fn new(paper: &PaperReproduction) -> Option<PaperHeadline> {
        if paper.models.len() != MODELS {
            return None;
        }
        let team_rows = |architecture| paper.rows(architecture, None).filter(|row| row.agents > 1);
        let five_agent_rows = paper.rows(CENTRALIZED, Some(90)).filter(|row| row.agents == 5);
        let speedups = team_rows(CENTRALIZED).chain(team_rows(DECENTRALIZED)).filter_map(|row| simulated(row, SPEEDUP));
        let mostly_serial_rows = paper.rows(CENTRALIZED, Some(20)).filter(|row| row.agents > 1);
        let failed_tests = |architecture| median_failed_tests(paper.rows(architecture, None));

        // The recorded values are copied from the paper.
        Some(PaperHeadline {
            centralized_speedup: SideBySide { recorded: 1.36, simulated: median_speedup(team_rows(CENTRALIZED)) },
            decentralized_speedup: SideBySide { recorded: 0.88, simulated: median_speedup(team_rows(DECENTRALIZED)) },
            speedup_of_five: SideBySide { recorded: 2.19, simulated: median_speedup(five_agent_rows) },
            best_speedup: SideBySide { recorded: 3.35, simulated: speedups.fold(f64::NAN, f64::max) },
            centralized_failed_tests: SideBySide { recorded: 4.0, simulated: failed_tests(CENTRALIZED) },
            decentralized_failed_tests: SideBySide { recorded: 19.0, simulated: failed_tests(DECENTRALIZED) },
            serial_tokens: SideBySide {
                recorded: 5.83,
                simulated: mean_over_runs(mostly_serial_rows, TOKEN_MULTIPLIER),
            },
        })
    }
}

/// Returns the median speedup of the runs of these rows. A run's speedup is one agent's mean time divided by the run's
/// time. Rows keep only quantiles of times, so this takes the median of the relative times and inverts it.
fn median_speedup<'a>(rows: impl Iterator<Item = &'a PointResult>) -> f64 {
    let mut relative_times = Vec::new();
    for row in rows {
        let Some(time) = row.metric(TIME) else { continue };
        let Some(speedup) = simulated(row, SPEEDUP) else { continue };
        let one_agent_time = time.mean * speedup;
        relative_times.push(Distribution::new(time).divided_by(one_agent_time));
    }
    1.0 / pooled_median(&relative_times)
}

fn median_failed_tests<'a>(rows: impl Iterator<Item = &'a PointResult>) -> f64 {
    let counts: Vec<Distribution> = rows.filter_map(|row| row.metric("failed_tests")).map(Distribution::new).collect();
    pooled_median(&counts).round()
}

/// Returns the mean of a metric over these rows, each weighted by its number of completed runs.
fn mean_over_runs<'a>(rows: impl Iterator<Item = &'a PointResult>, metric: &str) -> f64 {
    let mut weighted_sum = 0.0;
    let mut total_runs = 0.0;
    for row in rows {
        let Some(mean) = simulated(row, metric) else { continue };
        let runs = row.completed as f64;
        weighted_sum += mean * runs;
        total_runs += runs;
    }
    weighted_sum / total_runs
}

/// A value of a figure, and the share of the runs below that value.
#[derive(Clone, Copy)]
struct Quantile {
    value: f64,
    share: f64,
}

/// The distribution of a figure over the runs of one row. It is linear between five ascending quantiles.
struct Distribution {
    quantiles: [Quantile; 5],
    runs: f64,
}

impl Distribution {
    fn new(summary: &Summary) -> Distribution {
        // A stored sweep has no extremes. They are estimated by assuming that the runs in each tail are as dense as the
        // runs between that tail and the median.
        let least = (summary.p10 - (summary.p50 - summary.p10) / INNER_TO_TAIL_RATIO).max(0.0);
        let greatest = summary.p90 + (summary.p90 - summary.p50) / INNER_TO_TAIL_RATIO;

        let quantiles = [
            Quantile { value: least, share: 0.0 },
            Quantile { value: summary.p10, share: 0.1 },
            Quantile { value: summary.p50, share: 0.5 },
            Quantile { value: summary.p90, share: 0.9 },
            Quantile { value: greatest, share: 1.0 },
        ];
        Distribution { quantiles, runs: summary.n as f64 }
    }

    fn divided_by(mut self, divisor: f64) -> Distribution {
        for quantile in &mut self.quantiles {
            quantile.value /= divisor;
        }
        self
    }

    fn greatest_value(&self) -> f64 {
        let [.., last] = self.quantiles;
        last.value
    }

    /// Interpolates the share of the runs up to a value.
    fn share_up_to(&self, value: f64) -> f64 {
        match self.quantiles.iter().position(|quantile| quantile.value > value) {
            None => 1.0,
            Some(0) => 0.0,
            Some(next) => {
                let below = self.quantiles[next - 1];
                let above = self.quantiles[next];
                below.share + (above.share - below.share) * (value - below.value) / (above.value - below.value)
            }
        }
    }
}

/// Returns the median of the runs of several rows together, found by bisection. Returns NaN if there are no rows.
fn pooled_median(rows: &[Distribution]) -> f64 {
    let half_of_runs = rows.iter().map(|row| row.runs).sum::<f64>() / 2.0;
    let mut low = 0.0;
    let mut high = rows.iter().map(Distribution::greatest_value).fold(f64::NAN, f64::max);

    for _ in 0..HALVINGS {
        let middle = f64::midpoint(low, high);
        let runs_up_to_middle: f64 = rows.iter().map(|row| row.runs * row.share_up_to(middle)).sum();
        if runs_up_to_middle < half_of_runs {
            low = middle;
        } else {
            high = middle;
        }
    }
    high
}
