//! Scores predictions against recordings.
//!
//! A cell holds the recorded runs under one condition. Each of the [`FIGURES`] compares the cells with their
//! predictions in one way, and gives a [`Score`].

use std::collections::BTreeMap;

use crate::engine::math;
use crate::experiment::measured::relative_error;
use crate::prediction::validation::measures::{BLOCKED, CALLS, GAP, MAKESPAN, REWRITES, ROUNDS, TOKENS, WRITES, mean};
use crate::prediction::validation::{Prediction, ValidationCell, ValidationPlan};
use crate::scaling::{median, spearman};

/// An error figure: a distance between predicted and recorded cells.
#[derive(Debug, PartialEq)]
pub struct ErrorFigure {
    /// Name in files.
    pub name: &'static str,
    /// A short description, which serves as the title in tables.
    pub about: &'static str,
    /// Unit of its values.
    pub unit: FigureUnit,
    rule: Rule,
}

/// Unit of the values of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigureUnit {
    /// An error in percent: less is better.
    Error,
    /// An error in percentage points: less is better.
    Points,
    /// A proportion in percent: 100 is best.
    Share,
    /// A proportion in percent with the nominal value 80.
    Coverage,
    /// A rank correlation: 1 is best.
    Correlation,
}

/// How a figure is computed. A `usize` is the index of a measure in `MEASURES`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rule {
    /// Median absolute error of a mean, over cells.
    Cells(usize),
    /// Mean absolute error of the geometric mean speedup, over sets of cells with the same parallel fraction and team
    /// size.
    SpeedupByWork,
    /// Mean absolute error of the mean over cells, over sets of cells with the same model and team size.
    ByModel(usize),
    /// Rank correlation of a mean, over cells.
    Ranks(usize),
    /// Mean absolute difference of the completion rate, over team sizes.
    Completion,
    /// Proportion of recorded runs whose makespan is in the simulated interval.
    Coverage,
    /// Proportion of cells in which prediction and recording agree on whether the team is faster than one agent. Only
    /// cells whose recorded speedup differs significantly from 1 count.
    Sign,
}

/// All figures, in the order of every table and file.
pub static FIGURES: &[ErrorFigure] = &[
    figure("makespan", "time per cell, median error", FigureUnit::Error, Rule::Cells(MAKESPAN)),
    figure("speedup", "speedup by work and team size, mean error", FigureUnit::Error, Rule::SpeedupByWork),
    figure("rounds", "rounds per cell, median error", FigureUnit::Error, Rule::Cells(ROUNDS)),
    figure("llm_calls", "calls per cell, median error", FigureUnit::Error, Rule::Cells(CALLS)),
    figure("tokens", "tokens per cell, median error", FigureUnit::Error, Rule::Cells(TOKENS)),
    figure("straggler_gap", "straggler gap by model and team size, mean error", FigureUnit::Error, Rule::ByModel(GAP)),
    figure("concurrent_writes", "concurrent writes per cell, median error", FigureUnit::Error, Rule::Cells(WRITES)),
    figure("concurrent_writes_rank", "the same, rank correlation", FigureUnit::Correlation, Rule::Ranks(WRITES)),
    figure("rewrites", "rewrites per cell, median error", FigureUnit::Error, Rule::Cells(REWRITES)),
    figure("blocked_claims", "blocked claims per cell, median error", FigureUnit::Error, Rule::Cells(BLOCKED)),
    figure("completion", "completion rate by team size, mean difference", FigureUnit::Points, Rule::Completion),
    figure("coverage_80", "runs within the 80 % interval of a run", FigureUnit::Coverage, Rule::Coverage),
    figure("speedup_sign", "faster or slower than one agent, right", FigureUnit::Share, Rule::Sign),
];

const fn figure(name: &'static str, about: &'static str, unit: FigureUnit, rule: Rule) -> ErrorFigure {
    ErrorFigure { name, about, unit, rule }
}

/// A figure's value.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Score {
    /// Value in the unit of the figure; `None` without data.
    pub value: Option<f64>,
    /// Mean absolute logarithm of predicted over recorded.
    pub log_error: Option<f64>,
    /// Mean logarithm of predicted over recorded: above 0 for overprediction.
    pub log_bias: Option<f64>,
    /// The sample size: the number of cells, sets of cells or runs from which the value is computed.
    pub units: usize,
    /// Number of cells left out, because the recorded value is 0 or missing, or the prediction is missing.
    pub left_out: usize,
}

/// Recorded cells that predictions are scored against.
pub(super) struct Recordings<'a> {
    pub(super) cells: &'a [ValidationCell],
    pub(super) recorded: &'a [Prediction],
    pub(super) plan: &'a ValidationPlan,
}

/// A cell with the summary of its recorded runs and the prediction for it.
#[derive(Clone, Copy)]
struct ScoredCell<'a> {
    cell: &'a ValidationCell,
    recorded: &'a Prediction,
    predicted: &'a Prediction,
}

impl ScoredCell<'_> {
    /// Returns the recorded and the predicted mean of a measure, if both are known.
    fn means(self, measure: usize) -> Option<(f64, f64)> {
        Some((self.recorded.mean(measure)?, self.predicted.mean(measure)?))
    }

    /// Returns the logarithms of the recorded and the predicted speedup. Returns `None` for a cell of one agent, and if
    /// the baseline has too few completed runs.
    fn log_speedups(self, recordings: &Recordings<'_>) -> Option<(f64, f64)> {
        let baseline = recordings.cells.get(self.cell.baseline?)?;
        if baseline.agents == self.cell.agents || !baseline.is_measured(recordings.plan.fewest_runs) {
            return None;
        }

        let recorded = self.recorded.speedup?;
        let predicted = self.predicted.speedup?;
        (recorded > 0.0 && predicted > 0.0).then(|| (math::ln(recorded), math::ln(predicted)))
    }
}

impl ErrorFigure {
    /// Scores the predictions of all cells under an architecture.
    pub(super) fn score(&self, recordings: &Recordings<'_>, architecture: &str, predictions: &[Prediction]) -> Score {
        let mut scored = Vec::new();
        for ((cell, recorded), predicted) in recordings.cells.iter().zip(recordings.recorded).zip(predictions) {
            if cell.is_scored && cell.architecture == architecture {
                scored.push(ScoredCell { cell, recorded, predicted });
            }
        }
        // Only the completion rate can be scored in cells with few completed runs.
        let fewest_runs = recordings.plan.fewest_runs;
        let measured: Vec<ScoredCell<'_>> =
            scored.iter().copied().filter(|row| row.cell.is_measured(fewest_runs)).collect();

        match self.rule {
            Rule::Cells(measure) => score_cells(&measured, measure),
            // Averaging the logarithms gives each group's geometric mean.
            Rule::SpeedupByWork => {
                let labels = ["p", "p_true", "parallel_fraction"];
                group_means(&measured, recordings, &labels, |row| row.log_speedups(recordings)).score_logarithms()
            }
            Rule::ByModel(measure) => group_means(&measured, recordings, &["model"], |row| row.means(measure)).score(),
            Rule::Ranks(measure) => score_ranks(&measured, measure),
            Rule::Completion => score_completion(&scored),
            Rule::Coverage => score_coverage(&measured),
            Rule::Sign => score_speedup_signs(&measured, recordings),
        }
    }
}

/// Pairs of recorded and predicted values. Speedups are stored as logarithms, and scored with `score_logarithms`.
#[derive(Default)]
struct Pairs {
    values: Vec<(f64, f64)>,
    left_out: usize,
    /// Number of cells in which no simulated run completes. Each counts as an infinite error.
    never_completed: usize,
}

impl Pairs {
    fn push(&mut self, recorded: Option<f64>, predicted: Option<f64>) {
        match (recorded, predicted) {
            (Some(recorded), Some(predicted)) if recorded > 0.0 => self.values.push((recorded, predicted)),
            _ => self.left_out += 1,
        }
    }

    /// Returns the absolute errors in percent.
    fn errors(&self) -> Vec<f64> {
        let of_pairs =
            self.values.iter().map(|(recorded, predicted)| relative_error(*recorded, *predicted).abs() * 100.0);
        of_pairs.chain(std::iter::repeat_n(f64::INFINITY, self.never_completed)).collect()
    }

    fn log_ratios(&self) -> Vec<f64> {
        let positive = self.values.iter().filter(|(recorded, predicted)| *recorded > 0.0 && *predicted > 0.0);
        positive.map(|(recorded, predicted)| math::ln(predicted / recorded)).collect()
    }

    fn score_with_value(&self, value: Option<f64>) -> Score {
        let log_ratios = self.log_ratios();
        Score {
            value: value.filter(|value| value.is_finite()),
            log_error: mean(&log_ratios.iter().map(|log| log.abs()).collect::<Vec<_>>()),
            log_bias: mean(&log_ratios),
            units: self.values.len() + self.never_completed,
            left_out: self.left_out,
        }
    }

    /// Mean absolute error.
    fn score(&self) -> Score {
        self.score_with_value(mean(&self.errors()))
    }

    /// Returns the mean absolute error of values that are stored as their logarithms.
    fn score_logarithms(mut self) -> Score {
        for (recorded, predicted) in &mut self.values {
            *recorded = math::exp(*recorded);
            *predicted = math::exp(*predicted);
        }
        self.score()
    }
}

fn score_cells(scored: &[ScoredCell<'_>], measure: usize) -> Score {
    let mut pairs = Pairs::default();
    for row in scored {
        let recorded = row.recorded.mean(measure);
        let predicted = row.predicted.mean(measure);
        let never_completes = predicted.is_none() && row.predicted.completion == Some(0.0);
        if never_completes && recorded.is_some_and(|value| value > 0.0) {
            pairs.never_completed += 1;
        } else {
            pairs.push(recorded, predicted);
        }
    }
    pairs.score_with_value(median(&pairs.errors()))
}

/// Groups the cells by team size and by the value of one label, and returns the mean of `pair_of` in each group. The
/// label is the first of `labels` that the plan has.
fn group_means<'s>(
    scored: &[ScoredCell<'s>],
    recordings: &Recordings<'_>,
    labels: &[&str],
    pair_of: impl Fn(ScoredCell<'s>) -> Option<(f64, f64)>,
) -> Pairs {
    let index = labels.iter().find_map(|label| recordings.plan.by.iter().position(|name| name == label));
    let mut groups: BTreeMap<(&str, u32), Vec<(f64, f64)>> = BTreeMap::new();
    let mut pairs = Pairs::default();
    for &row in scored {
        let label_value = index.and_then(|index| row.cell.labels.get(index)).map_or("", String::as_str);
        match pair_of(row) {
            Some(pair) => groups.entry((label_value, row.cell.agents)).or_default().push(pair),
            None => pairs.left_out += 1,
        }
    }

    for group in groups.values() {
        let count = group.len() as f64;
        let recorded = group.iter().map(|(recorded, _)| recorded).sum::<f64>() / count;
        let predicted = group.iter().map(|(_, predicted)| predicted).sum::<f64>() / count;
        pairs.values.push((recorded, predicted));
    }
    pairs
}

fn score_ranks(scored: &[ScoredCell<'_>], measure: usize) -> Score {
    let pairs: Vec<(f64, f64)> = scored.iter().filter_map(|row| row.means(measure)).collect();
    let (recorded, predicted): (Vec<f64>, Vec<f64>) = pairs.iter().copied().unzip();

    // Two points are always perfectly correlated.
    let correlation = if pairs.len() > 2 { spearman(&recorded, &predicted) } else { None };
    Score {
        value: correlation.map(|correlation| correlation.rho),
        units: pairs.len(),
        left_out: scored.len() - pairs.len(),
        ..Score::default()
    }
}

/// The runs of one team size, and how many of them complete in the recordings and in the prediction.
#[derive(Default)]
struct Completions {
    runs: f64,
    recorded: f64,
    predicted: f64,
}

fn score_completion(scored: &[ScoredCell<'_>]) -> Score {
    let mut by_size: BTreeMap<u32, Completions> = BTreeMap::new();
    let mut left_out = 0;
    for row in scored {
        let (Some(recorded_rate), Some(predicted_rate)) = (row.recorded.completion, row.predicted.completion) else {
            left_out += 1;
            continue;
        };
        let runs = row.cell.runs as f64;
        let totals = by_size.entry(row.cell.agents).or_default();
        totals.runs += runs;
        totals.recorded += recorded_rate * runs;
        totals.predicted += predicted_rate * runs;
    }

    let differences: Vec<f64> =
        by_size.values().map(|totals| (totals.predicted - totals.recorded).abs() / totals.runs * 100.0).collect();
    Score { value: mean(&differences), units: differences.len(), left_out, ..Score::default() }
}

fn score_coverage(scored: &[ScoredCell<'_>]) -> Score {
    let mut within = 0_usize;
    let mut runs = 0_usize;
    let mut left_out = 0;
    for ScoredCell { cell, predicted, .. } in scored {
        let Some((low, high)) = predicted.interval else {
            left_out += 1;
            continue;
        };
        let values = cell.values_of(MAKESPAN);
        within += values.iter().filter(|value| (low..=high).contains(value)).count();
        runs += values.len();
    }

    Score { value: (runs > 0).then(|| within as f64 / runs as f64 * 100.0), units: runs, left_out, ..Score::default() }
}

/// A recorded speedup differs significantly from 1 if its logarithm is more than this many standard errors from 0.
pub(super) const DECISIVE: f64 = 2.0;

/// A predicted speedup this close to 1 is neither faster nor slower than one agent.
const SPEEDUP_ROUNDING: f64 = 1e-12;

/// Returns whether the prediction is right about the team being faster or slower than one agent. Returns `None` if the
/// recording or the prediction shows no difference.
fn has_right_sign(row: ScoredCell<'_>, recordings: &Recordings<'_>) -> Option<bool> {
    let log_recorded = math::ln(row.recorded.speedup.filter(|speedup| *speedup > 0.0)?);
    let standard_error = row.cell.speedup_se(recordings.cells)?;
    let predicted = row.predicted.speedup?;

    let is_significant = log_recorded.abs() > DECISIVE * standard_error;
    let predicts_difference = (predicted - 1.0).abs() > SPEEDUP_ROUNDING;
    if !is_significant || !predicts_difference {
        return None;
    }
    Some((predicted > 1.0) == (log_recorded > 0.0))
}

fn score_speedup_signs(scored: &[ScoredCell<'_>], recordings: &Recordings<'_>) -> Score {
    let verdicts: Vec<bool> = scored.iter().filter_map(|&row| has_right_sign(row, recordings)).collect();
    let cells = verdicts.len();
    let right = verdicts.iter().filter(|&&is_right| is_right).count();

    Score {
        value: (cells > 0).then(|| right as f64 / cells as f64 * 100.0),
        units: cells,
        left_out: scored.len() - cells,
        ..Score::default()
    }
}
