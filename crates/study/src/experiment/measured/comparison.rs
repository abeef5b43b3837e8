//! Puts measurements of real runs beside the rows of a sweep, and computes how far each simulated metric is from them.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::experiment::measured::added_sizes;
use crate::experiment::measured::matching::LeftOutTeam;
use crate::experiment::measured::means::{PointRuns, welch_half_width};
use crate::experiment::measured::metrics::{self, COMPLETION, RATE, SPEEDUP, TIME, TOKENS, simulated};
use crate::experiment::measured::points::{MeasuredPoints, PointMeans, SetupMeans};
use crate::experiment::result::{SweepResult, axis_number, is_agents};
use crate::problem::Note;
use crate::scaling::median;

/// An error is too high or too low only if the bias is at least this share of the error.
const ONE_SIDED_SHARE: f64 = 0.9;
/// A bias below this value does not count.
const MIN_BIAS: f64 = 0.01;
/// Measurements that differ from the simulation by more than this factor may be in another unit.
const SUSPICIOUS_FACTOR: f64 = 100.0;
/// The metrics that have a unit, each with its name, its unit, and a title that states another unit.
const METRIC_UNITS: [[&str; 4]; 3] = [
    [TIME, "times", "seconds", "time_ms"],
    ["cost", "costs", "dollars", "cost_cents"],
    [TOKENS, "tokens", "single tokens", "tokens_k"],
];

/// How well a sweep agrees with its measurements.
#[derive(Clone, Default)]
pub struct MeasuredComparison {
    /// The measurements as they were read from their table.
    pub table: MeasuredPoints,
    /// The measured means, by row of the sweep and metric. A speedup follows from the times, unless the table has one.
    pub rows: BTreeMap<usize, BTreeMap<String, f64>>,
    /// The metrics of the table, the most informative first.
    pub metrics: Vec<MetricError>,
    /// The errors for groups of runs that were kept out of the means, such as the runs at another temperature.
    pub apart: Vec<SetupError>,
    /// The runs behind the means, by row of the sweep.
    pub(super) runs: BTreeMap<usize, PointRuns>,
    /// See [`MeasuredComparison::assumed_baseline`].
    assumed_baselines: BTreeMap<usize, usize>,
    /// For each row whose speedup is derived from times or rates, the half-width of its interval as a share of it.
    speedup_margins: BTreeMap<usize, Option<f64>>,
    /// The warnings that arise only from the simulated rows. They are also among the notes of `table`.
    pub warnings: Vec<Note>,
}

/// The error against a group of runs that was kept out of the means, in the group's most informative metric.
#[derive(Clone)]
pub struct SetupError {
    /// The column that distinguishes the group, and the group's value in that column, such as `temperature 1`.
    pub label: String,
    pub runs: u64,
    /// `None` if the group has no metric at any point of the sweep.
    pub figure: Option<MetricError>,
}

/// The median error of one metric.
#[derive(Clone, Debug)]
pub struct MetricError {
    pub name: &'static str,
    /// The points that have a relative error, which needs a measurement above 0.
    pub points: usize,
    /// The median of the absolute relative errors. Infinite if most points have no simulated value.
    pub error: Option<f64>,
    /// The median of the errors with their signs; positive if the simulation is too high.
    pub bias: Option<f64>,
    /// The error of a naive prediction, for comparison: that each team does just as the measured single agent did.
    pub no_change: Option<f64>,
}

impl MetricError {
    /// Returns the bias, if the simulation is too high or too low at nearly all points.
    pub fn clear_bias(&self) -> Option<f64> {
        let min_bias = (ONE_SIDED_SHARE * self.error?).max(MIN_BIAS);
        self.bias.filter(|bias| bias.is_finite() && bias.abs() >= min_bias)
    }
}

/// Returns the error of a prediction with its sign, as a share of the measurement.
pub(crate) fn relative_error(measured: f64, predicted: f64) -> f64 {
    predicted / measured - 1.0
}

impl MeasuredComparison {
    /// Compares a sweep with measurements.
    pub fn new(sweep: &SweepResult, table: &MeasuredPoints) -> MeasuredComparison {
        let mut comparison = MeasuredComparison::of_points(sweep, &table.points, &table.runs);
        comparison.table = table.clone();
        comparison.apart = table.apart.iter().map(|setup| SetupError::new(sweep, setup)).collect();
        comparison.leave_out(sweep, &added_sizes::points(sweep, table));
        comparison.ask_about_units();

        let note = comparison.baseline_note(sweep);
        comparison.table.notes.extend(note);
        // The speedups of a growing job may be mere ratios of its times, so they are always derived again.
        let has_growing_times = table.scaling.as_deref() == Some("scaled") && comparison.has_metric(TIME);
        if has_growing_times || !comparison.has_metric(SPEEDUP) {
            comparison.add_speedups(sweep);
        }
        comparison
    }

    fn warn(&mut self, text: String) {
        self.warnings.push(Note::warning("measured", &text));
        self.table.warn(text);
    }

    /// Accounts for measured points whose sizes could not be simulated.
    fn leave_out(&mut self, sweep: &SweepResult, points: &[&PointMeans]) {
        let Some(axis) = sweep.axes.iter().position(|axis| is_agents(axis)) else { return };
        let mut sizes = Vec::new();
        for (labels, means) in points {
            let size = labels[axis].as_str();
            if !sizes.contains(&size) {
                sizes.push(size);
            }
            if let Some(&seconds) = means.get(TIME) {
                let name = format!("agents {size}");
                self.table.left_out.push(LeftOutTeam {
                    name,
                    seconds,
                    agents: axis_number(size),
                    labels: labels.clone(),
                });
            }
        }
        if !sizes.is_empty() {
            self.warn(format!("left out the rows with agents {}, which could not be simulated", sizes.join(", ")));
        }
    }

    /// Warns of metrics that are so far from the simulation that their unit is in doubt.
    fn ask_about_units(&mut self) {
        for [metric, name, unit, title] in METRIC_UNITS {
            let Some(bias) = self.metrics.iter().find(|error| error.name == metric).and_then(|error| error.bias) else {
                continue;
            };
            // A scenario without prices has a cost of 0, which says nothing about the unit.
            let simulated_over_measured = 1.0 + bias;
            let factor = simulated_over_measured.max(1.0 / simulated_over_measured);
            if factor.is_finite() && factor > SUSPICIOUS_FACTOR {
                let direction = if bias < 0.0 { "larger" } else { "smaller" };
                self.warn(format!(
                    "the measured {name} are {factor:.0} times {direction} than the simulated ones; are they in {unit}, \
                     and of the same job? A title such as {title} states another unit"
                ));
            }
        }
    }

    /// Matches the measured points to the rows of the sweep, and computes the error of each metric. `runs` has one
    /// entry for each of the `points`, or is empty.
    fn of_points(sweep: &SweepResult, points: &[PointMeans], runs: &[PointRuns]) -> MeasuredComparison {
        let point_by_labels: BTreeMap<_, _> =
            points.iter().enumerate().map(|(point, (labels, _))| (labels, point)).collect();

        let mut comparison = MeasuredComparison::default();
        for (row_index, row) in sweep.distinct_rows() {
            let Some(&point) = point_by_labels.get(&row.axes) else { continue };
            let (_, means) = &points[point];
            if means.is_empty() {
                continue;
            }

            comparison.rows.insert(row_index, means.clone());
            if let Some(point_runs) = runs.get(point) {
                comparison.runs.insert(row_index, point_runs.clone());
            }
        }

        comparison.turn_rates_into_speedups(sweep);
        let baselines = comparison.single_agent_rows(sweep);
        let measured = metrics::all().filter(|metric| comparison.has_metric(metric));
        comparison.metrics = measured.map(|metric| comparison.error_of(metric, sweep, &baselines)).collect();
        comparison
    }

    /// Replaces each measured rate by its speedup over the smallest measured team of its curve. If that team has
    /// several agents, its own speedup is taken from the simulation.
    fn turn_rates_into_speedups(&mut self, sweep: &SweepResult) {
        let mut rates: Vec<(usize, f64)> = Vec::new();
        for (&row, means) in &mut self.rows {
            if let Some(rate) = means.remove(RATE) {
                rates.push((row, rate));
            }
        }
        rates.sort_by_key(|&(row, _)| sweep.rows[row].agents);

        let noises: BTreeMap<usize, (f64, f64)> = rates
            .iter()
            .filter_map(|&(row, rate)| Some((row, self.runs.get(&row)?.relative_noise(RATE, rate)?)))
            .collect();

        // For each curve, its smallest team and the speedup that a rate of 1 stands for.
        let mut baselines: BTreeMap<Vec<&String>, (usize, f64)> = BTreeMap::new();
        for (row, rate) in rates {
            let Some(simulated_speedup) = simulated(&sweep.rows[row], SPEEDUP) else { continue };
            if rate > 0.0 {
                let curve = conditions(sweep, row, None);
                let (smallest, factor) = *baselines.entry(curve).or_insert((row, simulated_speedup / rate));
                self.rows.entry(row).or_default().insert(SPEEDUP.to_owned(), factor * rate);
                let both_noises = if row == smallest { None } else { noises.get(&row).zip(noises.get(&smallest)) };
                self.speedup_margins.insert(row, both_noises.map(|(own, base)| welch_half_width(&[*own, *base])));
                if sweep.rows[smallest].agents > 1 {
                    self.assumed_baselines.insert(row, smallest);
                }
            }
        }
    }

    /// Returns the smallest measured team on the curve of a row, if its speedup is taken from the simulation. Only the
    /// ratio of the two speedups is then measured.
    pub fn assumed_baseline(&self, row: usize) -> Option<usize> {
        self.assumed_baselines.get(&row).copied()
    }

    /// Returns the measured work of `row` divided by that of `other`. Unless the table shows that the work is
    /// proportional to the team, it is taken to grow as in the scenario.
    pub(super) fn measured_work_ratio(&self, sweep: &SweepResult, row: usize, other: usize) -> f64 {
        let team = &sweep.rows[row];
        if sweep.is_scaled(team) && self.table.scaling.as_deref() == Some("scaled") {
            f64::from(team.agents) / f64::from(sweep.rows[other].agents)
        } else {
            work_ratio(sweep, row, other)
        }
    }

    /// Returns the number of measured runs at a row of the sweep, finished or not.
    pub fn runs_at(&self, row: usize) -> Option<u64> {
        self.runs.get(&row).map(|point| point.runs.round() as u64)
    }

    /// Returns the number of measured runs at all rows, if it was stored.
    pub fn total_runs(&self) -> Option<u64> {
        self.rows.keys().map(|&row| self.runs_at(row)).try_fold(0_u64, |sum, runs| Some(sum.saturating_add(runs?)))
    }

    /// Returns the measured mean of a metric at a row of the sweep.
    pub fn value(&self, row: usize, metric: &str) -> Option<f64> {
        self.rows.get(&row)?.get(metric).copied()
    }

    /// Returns the ends of the 95 % interval of [`MeasuredComparison::value`], if repeated runs give one.
    pub fn interval(&self, row: usize, metric: &str) -> Option<(f64, f64)> {
        let mean = self.value(row, metric)?;
        if metric == SPEEDUP
            && let Some(&margin) = self.speedup_margins.get(&row)
        {
            // The error of a ratio is symmetric on a logarithmic scale.
            let factor = math::exp(margin?);
            return factor.is_finite().then(|| (mean / factor, mean * factor));
        }

        let margin = mean * welch_half_width(&[self.runs.get(&row)?.relative_noise(metric, mean)?]);
        Some(((mean - margin).max(0.0), mean + margin))
    }

    /// Returns true if the means at a row cover so little of the work that they cannot be compared with other rows.
    pub fn is_partial(&self, row: usize) -> bool {
        self.runs.get(&row).is_some_and(|point| point.is_partial)
    }

    /// Returns the rows at which a metric is compared with the simulation. A row that covers only part of the work is
    /// left out, unless the metric is a ratio or no complete row has the metric.
    pub(super) fn comparable_rows(&self, metric: &str) -> Vec<usize> {
        let has_complete_row = self.rows.keys().any(|&row| !self.is_partial(row) && self.value(row, metric).is_some());
        let keeps_partial_rows = !has_complete_row || metrics::is_relative(metric) || metric == COMPLETION;
        self.rows.keys().copied().filter(|&row| keeps_partial_rows || !self.is_partial(row)).collect()
    }

    pub(super) fn has_metric(&self, metric: &str) -> bool {
        self.rows.values().any(|means| means.contains_key(metric))
    }

    /// Returns a note if the table's speedups seem to be over its smallest team, and the sweep's are over one agent.
    fn baseline_note(&self, sweep: &SweepResult) -> Option<String> {
        let smallest = self.rows.keys().map(|&row| sweep.rows[row].agents).min()?;
        let mut smallest_teams = self.rows.keys().copied().filter(|&row| sweep.rows[row].agents == smallest);
        let looks_like_baseline =
            smallest_teams.all(|row| sweep.rows[row].over_one_agent && self.value(row, SPEEDUP) == Some(1.0));
        if smallest <= 1 || !looks_like_baseline {
            return None;
        }

        Some(format!(
            "the speedup of {smallest} agents is exactly 1; if that team is the baseline, the speedups cannot be \
                 compared with the sweep's, which are over one agent"
        ))
    }

    /// Maps each measured row to the row of one agent under the same conditions, and if possible with the same
    /// architecture.
    fn single_agent_rows(&self, sweep: &SweepResult) -> BTreeMap<usize, usize> {
        let with_architecture = |row: usize| conditions(sweep, row, None);
        let without_architecture = |row: usize| conditions(sweep, row, Some("architecture"));

        // Each single agent is listed under its conditions both with and without the architecture.
        let mut by_conditions = BTreeMap::new();
        for &row in self.rows.keys().filter(|&&row| sweep.rows[row].agents == 1) {
            by_conditions.entry(with_architecture(row)).or_insert(row);
            by_conditions.entry(without_architecture(row)).or_insert(row);
        }

        let mut baselines = BTreeMap::new();
        for &row in self.rows.keys() {
            let exact_match = by_conditions.get(&with_architecture(row));
            if let Some(&baseline) = exact_match.or_else(|| by_conditions.get(&without_architecture(row))) {
                baselines.insert(row, baseline);
            }
        }
        baselines
    }

    /// Returns the median errors of the metric `name`. `baselines` maps each row to the row of its single agent.
    fn error_of(&self, name: &'static str, sweep: &SweepResult, baselines: &BTreeMap<usize, usize>) -> MetricError {
        let mut errors = Vec::new();
        let mut naive_errors = Vec::new();
        let is_relative = metrics::is_relative(name);
        for index in self.comparable_rows(name) {
            let row = &sweep.rows[index];
            let is_team = row.agents > 1;
            let Some(measured) = self.value(index, name).filter(|value| *value > 0.0) else { continue };

            // A relative metric of one agent is 1 by definition, so it does not test the simulation.
            if is_team || !is_relative {
                errors.push(simulated(row, name).map_or(f64::INFINITY, |value| relative_error(measured, value)));
            }

            let naive_prediction = if is_relative {
                Some(1.0)
            } else {
                baselines.get(&index).and_then(|&baseline| self.value(baseline, name))
            };
            if is_team && let Some(predicted) = naive_prediction {
                naive_errors.push(relative_error(measured, predicted).abs());
            }
        }

        let magnitudes: Vec<f64> = errors.iter().map(|error| error.abs()).collect();
        let no_change = median(&naive_errors);
        MetricError { name, points: errors.len(), error: median(&magnitudes), bias: median(&errors), no_change }
    }

    /// Derives speedups from the times. If the work grows with the team, a speedup compares the work per hour.
    fn add_speedups(&mut self, sweep: &SweepResult) {
        for (index, single) in self.single_agent_rows(sweep) {
            let row = &sweep.rows[index];
            let Some(speedup) = self.speedup(index, single) else { continue };
            let has_one_agent_baseline = row.over_one_agent;
            if has_one_agent_baseline {
                let speedup = speedup * self.measured_work_ratio(sweep, index, single);
                self.rows.entry(index).or_default().insert(SPEEDUP.to_owned(), speedup);
                let both_runs = if index == single { None } else { self.runs.get(&index).zip(self.runs.get(&single)) };
                self.speedup_margins.insert(index, both_runs.and_then(|(team, alone)| team.speedup_margin(alone)));
            }
        }
    }

    /// Returns the measured speedup of `row` over the row `single`. Uses the times on each piece of work if they were
    /// stored, and otherwise the overall mean times.
    fn speedup(&self, row: usize, single: usize) -> Option<f64> {
        if let (Some(team), Some(alone)) = (self.runs.get(&row), self.runs.get(&single)) {
            return team.speedup_over(alone);
        }
        let team = self.value(row, TIME).filter(|time| *time > 0.0)?;
        Some(self.value(single, TIME)? / team)
    }
}

/// Returns the work of `row` divided by the work of `other`, which is 1 unless the work grows with the team.
pub(super) fn work_ratio(sweep: &SweepResult, row: usize, other: usize) -> f64 {
    let [team, other_team] = [row, other].map(|index| &sweep.rows[index]);
    if !sweep.is_scaled(team) || team.agents == other_team.agents {
        return 1.0;
    }

    // The speedup times the makespan is the time that the baseline would take for the team's work. Each curve has its
    // own baseline, so both sizes are taken from one curve if possible.
    let curve = conditions(sweep, row, None);
    let is_counterpart =
        |&index: &usize| sweep.rows[index].agents == other_team.agents && conditions(sweep, index, None) == curve;
    let counterpart = (0..sweep.rows.len()).find(is_counterpart).unwrap_or(other);
    let work = |index: usize| Some(simulated(&sweep.rows[index], SPEEDUP)? * simulated(&sweep.rows[index], TIME)?);
    match (work(row), work(counterpart)) {
        (Some(work), Some(other_work)) if other_work > 0.0 => work / other_work,
        _ => f64::from(team.agents) / f64::from(other_team.agents),
    }
}

/// Returns the labels of a row on all axes but the team size and `ignored`.
fn conditions<'a>(sweep: &'a SweepResult, row: usize, ignored: Option<&str>) -> Vec<&'a String> {
    let labels = sweep.axes.iter().zip(&sweep.rows[row].axes);
    labels.filter(|(axis, _)| !is_agents(axis) && Some(axis.as_str()) != ignored).map(|(_, label)| label).collect()
}

impl SetupError {
    fn new(sweep: &SweepResult, setup: &SetupMeans) -> SetupError {
        let figure = MeasuredComparison::of_points(sweep, &setup.points, &[]).metrics.into_iter().next();
        SetupError { label: setup.label.clone(), runs: setup.runs.round() as u64, figure }
    }
}
