//! The findings of "Language Model Teams as Distributed Systems" (arXiv 2603.12229), recorded and simulated.
//!
//! The paper ran centralized and decentralized teams of one to five agents on work that is 90, 50 or 20 % parallel.
//! Each finding has a value, such as the speedup of large teams, and a trend, which is the ratio between two groups of
//! teams. The simulation misses a finding if its value is far off, it lacks the trend, or it falls short of Amdahl's
//! law where the recorded teams do not.

use crate::experiment::measured::comparison::MeasuredComparison;
use crate::experiment::measured::metrics::{COMPLETION, SPEEDUP, TIME, TOKEN_MULTIPLIER, simulated};
use crate::experiment::result::{PointResult, SweepResult, axis_number, short};
use crate::scaling::amdahl;
use crate::scaling::stats;

pub const CENTRALIZED: &str = "preassigned";
pub const DECENTRALIZED: &str = "self_claim";
/// The parallel fractions in percent.
pub const PAPER_FRACTIONS: &[u32] = &[90, 50, 20];

/// The sizes of all teams in the paper's experiment, apart from the single agent.
const TEAM_SIZES: &[u32] = &[2, 3, 4, 5];
/// The sizes whose mean is reported as the value of a finding.
const LARGE_SIZES: &[u32] = &[4, 5];
/// The number of points for each model: two architectures, three fractions and five sizes.
const POINTS_PER_MODEL: usize = 30;
/// The number of recorded runs of all models together. It stands in for the counts that a stored sweep may lack.
const FITTED_RUNS: u64 = 982;
/// A recorded ratio beyond this factor is a trend.
const CLEAR_TREND: f64 = 1.2;
/// The simulation shows a recorded trend if its ratio is beyond this factor, in the same direction.
const WEAK_TREND: f64 = 1.05;
/// A simulated figure that is off by more than this factor is a miss.
const TOLERATED_FACTOR: f64 = 1.5;
/// A simulated speedup below this share of Amdahl's law misses the law.
const NEAR_LAW: f64 = 0.9;
/// With fewer runs per point, chance decides some of the findings.
const MIN_RUNS: usize = 50;

/// Points of the experiment that are averaged.
#[derive(Clone, Copy)]
pub struct PaperTeams<'a> {
    pub architecture: &'a str,
    pub fractions: &'a [u32],
    pub sizes: &'a [u32],
}

/// A recorded value and its simulation.
#[derive(Clone, Copy)]
pub struct SideBySide {
    pub recorded: f64,
    pub simulated: f64,
}

/// What a finding compares.
#[derive(Clone, Copy)]
enum Contrast {
    /// Centralized teams at the first parallel fraction against teams at the second, or against one agent if that is
    /// `None`.
    Fraction(u32, Option<u32>),
    /// Decentralized teams of the sizes in the first field, against the team whose size is in the second field.
    Sizes(&'static [u32], u32),
    /// Decentralized against centralized teams. The finding is shown as their ratio.
    Architectures,
}

/// The name, the figure and the contrast of each finding.
const FINDINGS: [(&str, &str, Contrast); 14] = [
    ("speedup, 90 % parallel", SPEEDUP, Contrast::Fraction(90, Some(20))),
    ("speedup, 50 % parallel", SPEEDUP, Contrast::Fraction(50, None)),
    ("speedup, 20 % parallel", SPEEDUP, Contrast::Fraction(20, None)),
    ("speedup", SPEEDUP, Contrast::Sizes(TEAM_SIZES, 1)),
    ("concurrent writes", "concurrent_writes", Contrast::Sizes(LARGE_SIZES, 2)),
    ("rewrites", "rewrites_any", Contrast::Sizes(LARGE_SIZES, 1)),
    ("claims out of order", "temporal_violations", Contrast::Sizes(LARGE_SIZES, 1)),
    ("idle rounds", "idle_rounds", Contrast::Sizes(LARGE_SIZES, 1)),
    ("tokens over one agent", TOKEN_MULTIPLIER, Contrast::Sizes(LARGE_SIZES, 2)),
    ("finished runs", COMPLETION, Contrast::Sizes(LARGE_SIZES, 1)),
    ("time", TIME, Contrast::Architectures),
    ("failed tests", "failed_tests", Contrast::Architectures),
    ("messages", "llm_calls", Contrast::Architectures),
    ("straggler gap", "straggler_gap_s", Contrast::Architectures),
];

/// One finding for one model.
pub struct FindingScore {
    pub name: &'static str,
    pub figure: &'static str,
    /// `None` for the ratio of decentralized to centralized teams.
    pub architecture: Option<&'static str>,
    /// The mean over teams of four and five. If architectures are compared, this is the ratio of their means.
    pub value: SideBySide,
    /// The ratio that the finding is about.
    pub trend: SideBySide,
    /// True if the recorded teams reach Amdahl's law, and the simulated ones stay more than 10 % below it.
    pub misses_law: bool,
}

impl FindingScore {
    /// Returns true if the recorded runs have a clear trend that the simulation lacks.
    pub fn misses_trend(&self) -> bool {
        let SideBySide { recorded, simulated } = self.trend;
        let misses_rise = recorded >= CLEAR_TREND && simulated < WEAK_TREND;
        let misses_fall = recorded <= 1.0 / CLEAR_TREND && simulated > 1.0 / WEAK_TREND;
        misses_rise || misses_fall
    }

    /// Returns true if the simulated figure is too far from the recorded one.
    pub fn misses_value(&self) -> bool {
        self.value.is_missed()
    }

    pub fn is_missed(&self) -> bool {
        self.misses_trend() || self.misses_value() || self.misses_law
    }
}

/// One simulated point of the experiment.
struct PaperPoint {
    /// The index of the model in `PaperReproduction::models`.
    model: usize,
    /// The parallel fraction in percent.
    fraction: u32,
    row: PointResult,
}

/// A sweep that repeats the paper's whole experiment for one or more of its models.
pub struct PaperReproduction {
    pub models: Vec<String>,
    points: Vec<PaperPoint>,
    pub measured: MeasuredComparison,
}

impl PaperReproduction {
    /// Returns `None` if the sweep has other points or settings than the experiment.
    pub fn new(sweep: &SweepResult, measured: &MeasuredComparison) -> Option<PaperReproduction> {
        let table = &measured.table;
        if !table.is_of_paper() || !table.changes.is_empty() || measured.rows.len() != sweep.rows.len() {
            return None;
        }

        let fraction_axis = sweep.axes.iter().position(|axis| short(axis) == "parallel_fraction")?;
        let model_axis = sweep.axes.iter().position(|axis| ["model", "profile", "base"].contains(&short(axis)));
        let mut models = Vec::new();
        let mut points = Vec::new();
        for row in &sweep.rows {
            let name = match model_axis {
                Some(axis) => &row.axes[axis],
                None => table.profile.as_ref()?,
            };
            if !models.contains(name) {
                models.push(name.clone());
            }
            let model = models.iter().position(|known| known == name)?;
            let fraction = (100.0 * axis_number(&row.axes[fraction_axis])?).round() as u32;
            points.push(PaperPoint { model, fraction, row: row.clone() });
        }

        let is_whole = !points.is_empty() && points.len() == POINTS_PER_MODEL * models.len();
        is_whole.then(|| PaperReproduction { models, points, measured: measured.clone() })
    }

    /// Averages a metric over the points where it was recorded. A side without any value is NaN.
    pub fn mean(&self, model: usize, metric: &str, teams: PaperTeams<'_>) -> SideBySide {
        let mut recorded = Vec::<f64>::new();
        let mut predicted = Vec::<f64>::new();
        // The points are in the order of the sweep's rows, so a point's index is also its row in the measurements.
        for (index, point) in self.points.iter().enumerate() {
            let is_chosen = point.model == model
                && point.row.architecture.starts_with(teams.architecture)
                && teams.fractions.contains(&point.fraction)
                && teams.sizes.contains(&point.row.agents);
            if is_chosen && let Some(value) = self.measured.value(index, metric) {
                recorded.push(value);
                if let Some(simulated_value) = simulated(&point.row, metric) {
                    predicted.push(simulated_value);
                }
            }
        }

        let average = |values: Vec<f64>| stats::mean(values).unwrap_or(f64::NAN);
        SideBySide { recorded: average(recorded), simulated: average(predicted) }
    }

    /// Returns the simulated rows of an architecture. If `percent` is given, only that parallel fraction counts.
    pub(super) fn rows<'a>(
        &'a self,
        architecture: &'a str,
        percent: Option<u32>,
    ) -> impl Iterator<Item = &'a PointResult> {
        let points = self.points.iter().filter(move |point| percent.is_none_or(|percent| percent == point.fraction));
        points.map(|point| &point.row).filter(move |row| row.architecture.starts_with(architecture))
    }

    /// Returns the simulated row of one team, at a parallel fraction in percent.
    pub(super) fn row(&self, model: usize, architecture: &str, percent: u32, agents: u32) -> Option<&PointResult> {
        Some(&self.points[self.position(model, architecture, percent, agents)?].row)
    }

    fn position(&self, model: usize, architecture: &str, percent: u32, agents: u32) -> Option<usize> {
        self.points.iter().position(|point| {
            let is_team = point.row.agents == agents && point.row.architecture.starts_with(architecture);
            is_team && point.model == model && point.fraction == percent
        })
    }

    /// Returns the 95 % interval of one team's simulated speedup, if several of its runs finished.
    pub fn simulated_interval(
        &self,
        model: usize,
        architecture: &str,
        percent: u32,
        agents: u32,
    ) -> Option<(f64, f64)> {
        let row = self.row(model, architecture, percent, agents)?;
        let speedup = row.speedup?;
        (row.completed > 1 && speedup.half_width.is_finite()).then(|| (speedup.low(), speedup.high()))
    }

    /// Returns the 95 % interval of one team's recorded speedup. A stored sweep with other recorded runs has none.
    pub fn recorded_interval(&self, model: usize, architecture: &str, percent: u32, agents: u32) -> Option<(f64, f64)> {
        let runs = self.measured.runs_at(self.position(model, architecture, percent, agents)?)?;
        let key = format!("{},{architecture},{},{agents},{runs},", self.models[model], f64::from(percent) / 100.0);
        let ends = brooks_scenarios::PAPER_INTERVALS.lines().find_map(|line| line.strip_prefix(key.as_str()))?;
        let (low, high) = ends.split_once(',')?;
        Some((low.parse().ok()?, high.parse().ok()?))
    }

    /// Returns the number of recorded runs that are shown. If a stored sweep lacks the counts, it is known only for all models
    /// together.
    pub fn recorded_runs(&self) -> Option<u64> {
        let has_all_measured_points = self.points.len() == self.measured.table.points.len();
        // The paper has three models.
        let has_all_models = has_all_measured_points && self.models.len() >= 3;
        self.measured.total_runs().or(has_all_models.then_some(FITTED_RUNS))
    }

    /// Returns true if some point has too few simulated runs for reliable findings.
    pub fn has_few_runs(&self) -> bool {
        self.points.iter().any(|point| point.row.runs < MIN_RUNS)
    }

    /// Returns the mean of Amdahl's law for teams of four and five, at a parallel fraction in percent.
    pub fn amdahl(percent: u32) -> f64 {
        let fraction = f64::from(percent) / 100.0;
        f64::midpoint(amdahl::speedup(fraction, 4.0), amdahl::speedup(fraction, 5.0))
    }

    /// Returns all findings for one model.
    pub fn findings(&self, model: usize) -> Vec<FindingScore> {
        FINDINGS.iter().map(|&(name, metric, contrast)| self.score(model, name, metric, contrast)).collect()
    }

    /// Computes the value and the trend of one finding for one model.
    fn score(&self, model: usize, name: &'static str, figure: &'static str, contrast: Contrast) -> FindingScore {
        let centralized = |fractions: &[u32], sizes: &[u32]| {
            self.mean(model, figure, PaperTeams { architecture: CENTRALIZED, fractions, sizes })
        };
        let decentralized = |sizes: &[u32]| {
            self.mean(model, figure, PaperTeams { architecture: DECENTRALIZED, fractions: PAPER_FRACTIONS, sizes })
        };

        match contrast {
            Contrast::Fraction(percent, reference_percent) => {
                let reference = match reference_percent {
                    Some(reference_percent) => centralized(&[reference_percent], TEAM_SIZES),
                    None => centralized(&[percent], &[1]),
                };
                let value = centralized(&[percent], LARGE_SIZES);
                let trend = centralized(&[percent], TEAM_SIZES).divided_by(reference);

                let law = PaperReproduction::amdahl(percent);
                let misses_law = value.recorded >= law && value.simulated < NEAR_LAW * law;
                FindingScore { name, figure, architecture: Some(CENTRALIZED), value, trend, misses_law }
            }
            Contrast::Sizes(sizes, reference_size) => {
                let value = decentralized(LARGE_SIZES);
                let trend = decentralized(sizes).divided_by(decentralized(&[reference_size]));
                FindingScore { name, figure, architecture: Some(DECENTRALIZED), value, trend, misses_law: false }
            }
            Contrast::Architectures => {
                let ratio_at = |sizes: &[u32]| decentralized(sizes).divided_by(centralized(PAPER_FRACTIONS, sizes));
                let value = ratio_at(LARGE_SIZES);
                let trend = ratio_at(TEAM_SIZES);
                FindingScore { name, figure, architecture: None, value, trend, misses_law: false }
            }
        }
    }
}

impl SideBySide {
    /// Returns true if the simulated figure is too far from the recorded one.
    pub fn is_missed(self) -> bool {
        !(1.0 / TOLERATED_FACTOR..=TOLERATED_FACTOR).contains(&(self.simulated / self.recorded))
    }

    pub(super) fn divided_by(self, other: SideBySide) -> SideBySide {
        SideBySide { recorded: self.recorded / other.recorded, simulated: self.simulated / other.simulated }
    }
}
