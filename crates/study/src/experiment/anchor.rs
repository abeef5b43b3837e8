//! Scales the rows of a sweep to a real run, so that the recorded team takes the recorded time and tokens.
//!
//! For example, three agents took 30 s, and their simulation takes 60 s. Every simulated time is then halved, and the
//! speedups stay as they are. If the run says nothing about other team sizes, every row gets the recorded 30 s instead.

use crate::experiment::advice::RealRun;
use crate::experiment::result::PointResult;
use crate::experiment::work_bounds::SerialShare;
use crate::record::METRICS;
use crate::scaling::stats::Summary;
use crate::team::Prices;

/// The time and the tokens of a run, or the factors on them.
#[derive(Clone, Copy, Debug)]
pub struct RunTotals {
    pub time: f64,
    pub input_tokens: f64,
    pub output_tokens: f64,
}

impl RunTotals {
    /// Returns the means of a row, or `None` if none of its runs completed.
    fn of_row(row: &PointResult) -> Option<RunTotals> {
        Some(RunTotals {
            time: row.makespan()?.mean,
            input_tokens: row.input_tokens()?.mean,
            output_tokens: row.output_tokens()?.mean,
        })
    }

    /// Returns the factors that turn `simulated` into these totals.
    fn over(self, simulated: RunTotals) -> RunTotals {
        RunTotals {
            time: factor(self.time, simulated.time),
            input_tokens: factor(self.input_tokens, simulated.input_tokens),
            output_tokens: factor(self.output_tokens, simulated.output_tokens),
        }
    }

    /// Returns the factor on a weighted sum of the input and output tokens, when each of them is scaled by `factors`.
    fn factor_on_tokens(self, factors: RunTotals, input_weight: f64, output_weight: f64) -> f64 {
        let input = input_weight * self.input_tokens;
        let output = output_weight * self.output_tokens;
        factor(input * factors.input_tokens + output * factors.output_tokens, input + output)
    }
}

/// Returns `wanted / actual`. A figure that is missing on either side stays as it is.
fn factor(wanted: f64, actual: f64) -> f64 {
    if wanted > 0.0 && actual > 0.0 { wanted / actual } else { 1.0 }
}

/// A real run, and the simulation of its team, from which the rows of a sweep are scaled.
#[derive(Debug)]
pub struct Anchor {
    pub run: RealRun,
    pub recorded: RunTotals,
    /// The recorded totals divided by those of the simulated team.
    pub factors: RunTotals,
    /// The simulation of the recorded team, before scaling.
    simulated: PointResult,
    /// The share of the listed tasks that are outside the longest chain, if the sweep has the listed tasks.
    parallel_fraction: Option<f64>,
}

impl Anchor {
    /// Returns `None` if no `simulated` run of the recorded team completed.
    pub(crate) fn new(
        run: RealRun,
        recorded: RunTotals,
        simulated: PointResult,
        parallel_fraction: Option<f64>,
    ) -> Option<Anchor> {
        let factors = recorded.over(RunTotals::of_row(&simulated)?);
        Some(Anchor { run, recorded, factors, simulated, parallel_fraction })
    }

    /// Returns the factor on the sum of input and output tokens, or `None` if the run records no tokens.
    pub fn token_factor(&self) -> Option<f64> {
        let has_tokens = self.recorded.input_tokens + self.recorded.output_tokens > 0.0;
        let simulated = RunTotals::of_row(&self.simulated)?;
        has_tokens.then(|| simulated.factor_on_tokens(self.factors, 1.0, 1.0))
    }

    /// Scales a row whose tokens are billed at `prices`, and bases its laws on the task list.
    pub(crate) fn scale(&self, mut row: PointResult, prices: Prices) -> PointResult {
        if let Some(parallel_fraction) = self.parallel_fraction {
            let is_scaled = false;
            row.laws = row.laws.with_share(SerialShare::stated(parallel_fraction), row.agents, is_scaled);
        }
        if self.run.is_repeated {
            row = self.without_comparison(row);
        }
        let Some(simulated) = RunTotals::of_row(&row) else { return row };

        // A row that stands for the recording gets its own factors, so that sampling noise does not move it.
        let is_recorded_team = !self.run.is_changed && row.agents == self.run.agents;
        let factors =
            if self.run.is_repeated || is_recorded_team { self.recorded.over(simulated) } else { self.factors };
        let cost_factor = simulated.factor_on_tokens(factors, prices.input, prices.output);

        for (metric, summary) in METRICS.iter().zip(&mut row.metrics) {
            let factor = match metric.unit {
                "s" => factors.time,
                "$" => cost_factor,
                "tokens" if metric.name == "output_tokens" => factors.output_tokens,
                "tokens" => factors.input_tokens,
                _ => continue,
            };
            *summary = summary.map(|summary| scaled(summary, factor));
        }
        row.unfinished.tokens *= simulated.factor_on_tokens(factors, 1.0, 1.0);
        row.unfinished.cost *= cost_factor;
        row
    }

    /// Removes the comparison with one agent from a row. If no run of the row completed, the runs of the recorded team
    /// take their place.
    fn without_comparison(&self, row: PointResult) -> PointResult {
        let row = if row.completed > 0 {
            row
        } else {
            let PointResult { axes, agents, architecture, laws, digest, .. } = row;
            PointResult { axes, agents, architecture, laws, digest, ..self.simulated.clone() }
        };
        PointResult { speedup: None, token_multiplier: None, ..row }
    }
}

fn scaled(summary: Summary, factor: f64) -> Summary {
    Summary {
        n: summary.n,
        mean: factor * summary.mean,
        sd: factor * summary.sd,
        half_width: factor * summary.half_width,
        min: factor * summary.min,
        p10: factor * summary.p10,
        p50: factor * summary.p50,
        p90: factor * summary.p90,
        max: factor * summary.max,
    }
}
