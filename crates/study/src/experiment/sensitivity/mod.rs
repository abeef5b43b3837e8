//! Measures how much a figure, such as the makespan, depends on each axis of a sweep: by Morris' elementary effects, or
//! by Sobol indices. An evaluation is one use of a point's figure by the method, and k is the number of axes.
//!
//! Morris' method takes walks, each of which starts at a random point and changes one axis at a time. Sobol's method
//! takes rows, each of which consists of two random points and mixtures of their values.
//!
//! Both methods evaluate some points repeatedly, above all where axes hold whole numbers or names. Each point is
//! nevertheless run only once. All points share their random numbers, so differences between them are mostly due to the
//! axes. The share of the variance that is still noise is reported.
//!
//! The values on an axis of names have no order, so a change may replace one name with any other.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::rng::{self, Keys, Purpose, Stream};
use crate::experiment::sweep::design::{self, MOST_DIMENSIONS};
use crate::experiment::sweep::{Control, Finished, ReplicationCount, Sweep, label};
use crate::problem::Problems;
use crate::record::{Ending, Metric, Metrics};
use crate::scaling::elementary_effects::{Effect, InputChange, effect};
use crate::scaling::sobol_indices::{Indices, Outputs, indices};
use crate::scaling::stats::Welford;
use crate::scaling::two_way::TwoWay;
use crate::scenario::{Axis, Node};

/// The fewest Sobol samples that give a ranking. With fewer, the bootstrap intervals are themselves unreliable.
const MIN_SAMPLES: usize = 64;
/// The fewest Morris trajectories that give a ranking.
const MIN_TRAJECTORIES: usize = 10;
/// The number of Sobol samples to suggest if there are too few.
const SUGGESTED_SAMPLES: usize = 4 * MIN_SAMPLES;
/// The number of Morris trajectories to suggest if there are too few.
const SUGGESTED_TRAJECTORIES: usize = 2 * MIN_TRAJECTORIES;
/// Greatest number of walks, or rows of a sample.
const MAX_SAMPLES: usize = 1 << 17;
/// Morris' grid has this many levels on an axis of numbers.
const LEVELS: u32 = 4;
/// A walk moves a number by this many levels, which is half of the grid.
const LEVELS_PER_STEP: usize = 2;
/// A relative change of the figure up to this size is a rounding error.
const ROUNDING_ERROR: f64 = 1e-12;
/// An axis matters little if the upper end of its effect is below this share. For Sobol indices, this is a share of the
/// variance. For Morris effects, see [`Sensitivity::matters_little`].
const LITTLE_EFFECT: f64 = 0.01;
/// More runs help if at least this share of the variance is noise.
const NOISY: f64 = 0.05;
/// An interval is wide if it exceeds this share of the variance.
const WIDE: f64 = 0.2;

/// The speedup as the figure of a question. It belongs to a point and its baseline, so a single run has none.
pub static SPEEDUP: Metric =
    Metric { name: "speedup", unit: "", about: "mean time of the baseline over that of the team", of: |_| f64::NAN };

/// Method of a sensitivity analysis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SensitivityMethod {
    /// Morris: walks over a grid of four levels, each changing every axis once: k + 1 evaluations per walk. An axis of
    /// numbers is changed by two thirds of its range.
    Morris(usize),
    /// Sobol: rows of a scrambled Sobol sequence: k + 2 evaluations per row, or with pairs 2k + 2.
    Sobol(usize),
}

impl SensitivityMethod {
    /// Reads `morris:20` or `sobol:512`.
    ///
    /// # Errors
    ///
    /// Returns the text and what was expected.
    pub fn parse(text: &str) -> Result<SensitivityMethod, String> {
        let invalid =
            || format!("{text}: expected morris:R for R walks or sobol:N for N rows, from 2 to {MAX_SAMPLES}");
        let (kind, number) = text.split_once(':').ok_or_else(invalid)?;
        let number =
            number.trim().parse().ok().filter(|number| (2..=MAX_SAMPLES).contains(number)).ok_or_else(invalid)?;
        match kind.trim() {
            "morris" => Ok(SensitivityMethod::Morris(number)),
            "sobol" => Ok(SensitivityMethod::Sobol(number)),
            _ => Err(invalid()),
        }
    }

    /// Returns the method to use instead, such as `sobol:256`, if this one has too few samples for a ranking.
    pub fn with_more_samples(self) -> Option<String> {
        match self {
            SensitivityMethod::Sobol(rows) => (rows < MIN_SAMPLES).then(|| format!("sobol:{SUGGESTED_SAMPLES}")),
            SensitivityMethod::Morris(walks) => {
                (walks < MIN_TRAJECTORIES).then(|| format!("morris:{SUGGESTED_TRAJECTORIES}"))
            }
        }
    }
}

/// Question of a sensitivity analysis.
#[derive(Clone, Copy)]
pub struct SensitivityQuestion {
    /// Method.
    pub method: SensitivityMethod,
    /// The figure to analyse.
    pub of: &'static Metric,
    /// True if Sobol indices of pairs of axes are wanted.
    pub with_pairs: bool,
    /// Resamples for the intervals.
    pub resamples: u32,
}

impl SensitivityQuestion {
    pub fn is_of_speedup(&self) -> bool {
        self.of.name == SPEEDUP.name
    }
}

/// An axis and its range.
#[derive(Clone, Debug, PartialEq)]
pub struct VariedAxis {
    /// Name of its column.
    pub label: String,
    /// Range: `1 to 8`, or the names.
    pub range: String,
    /// True for names, which have no order.
    pub is_named: bool,
}

/// Indices or effects.
#[derive(Clone, Debug)]
pub enum SensitivityResult {
    /// Effects over the whole range of an axis, by axis; on an axis of names, effects of a change of name.
    Effects(Vec<Effect>),
    /// Sobol indices.
    Indices(Indices),
}

/// Results of a sensitivity analysis.
#[derive(Clone)]
pub struct Sensitivity {
    /// Question.
    pub question: SensitivityQuestion,
    /// Axes.
    pub axes: Vec<VariedAxis>,
    /// Number of evaluations.
    pub evaluations: usize,
    /// Number of distinct points.
    pub points: usize,
    /// Number of runs over all points. The figure of a point covers only its completed runs.
    pub runs: u64,
    /// Number of completed runs.
    pub completed: u64,
    /// The number of points without a completed run, and a description of the first such point.
    pub barren: Option<(usize, String)>,
    /// Mean of the figure over all evaluations.
    pub mean: f64,
    /// Variance of the figure over all evaluations.
    pub variance: f64,
    /// Fraction of that variance due to noise; `None` if unknown, as with one run per point.
    pub noise: Option<f64>,
    /// Effects or indices; `None` if there are points without a completed run, or nothing varies.
    pub found: Option<SensitivityResult>,
}

impl Sensitivity {
    /// Returns true if even the upper end of the axis's effect is negligible. A Morris effect is compared with the
    /// largest effect or with the figure's mean, whichever is smaller.
    pub fn matters_little(&self, axis: usize) -> bool {
        match &self.found {
            Some(SensitivityResult::Indices(indices)) => indices.total[axis].high < LITTLE_EFFECT,
            Some(SensitivityResult::Effects(effects)) => {
                let largest = effects.iter().map(|effect| effect.size.estimate).fold(0.0, f64::max);
                effects[axis].size.high < LITTLE_EFFECT * largest.min(self.mean.abs())
            }
            None => false,
        }
    }

    pub fn has_wide_intervals(&self) -> bool {
        let Some(SensitivityResult::Indices(indices)) = &self.found else { return false };
        indices.total.iter().any(|range| range.high - range.low > WIDE)
    }

    pub fn is_noisy(&self) -> bool {
        self.noise.is_some_and(|share| share >= NOISY)
    }
}

/// The plan of an analysis: which points to run, and in which order the method reads their figures.
pub struct Evaluations {
    axes: Vec<VariedAxis>,
    /// Position of each varied axis among all axes. The others have one value.
    places: Vec<usize>,
    /// Different points, each with one value per axis.
    points: Vec<Vec<Node>>,
    /// For each evaluation, the index of its point in `points`.
    point_of: Vec<usize>,
    /// For each evaluation of Morris' method, the step that its walk takes next; `None` at the end of a walk.
    changes: Vec<Option<WalkStep>>,
}

/// One step of a Morris walk, which changes a single axis.
#[derive(Clone, Copy)]
struct WalkStep {
    axis: usize,
    /// The signed size of the change, as a share of the axis's range. A change of name counts as 1.
    change: f64,
}

/// The evaluations that a method asks for, before repeated points are merged.
struct Design {
    /// For each evaluation, the values on the varied axes.
    evaluations: Vec<Vec<Node>>,
    /// The value of `Evaluations::changes`. It is empty for Sobol's method.
    changes: Vec<Option<WalkStep>>,
}

impl Design {
    fn morris(varied: &[Axis], walks: usize, seed: u64) -> Design {
        let levels_by_axis: Vec<Vec<Level>> = varied.iter().map(levels).collect();
        let mut evaluations = Vec::new();
        let mut changes = Vec::new();
        for number in 0..walks {
            let key = rng::key_of(&format!("morris, walk {number}"));
            let mut draws = Keys::new(seed, 0).stream(Purpose::Workload, key);
            add_morris_walk(&levels_by_axis, &mut draws, &mut evaluations, &mut changes);
        }
        Design { evaluations, changes }
    }

    /// Fails if the Sobol sequence has too few dimensions. Each row draws two points, so it needs two for each axis.
    fn sobol(varied: &[Axis], rows: usize, with_pairs: bool, seed: u64) -> Result<Design, String> {
        let dimensions = 2 * varied.len();
        if dimensions > MOST_DIMENSIONS {
            let count = varied.len();
            let most = MOST_DIMENSIONS / 2;
            return Err(format!("{count} axes; sobol takes up to {most}, morris any number"));
        }

        let mut evaluations = Vec::new();
        for shares in design::sobol(dimensions, rows, seed) {
            evaluations.extend(saltelli_row(varied, &shares, with_pairs));
        }
        Ok(Design { evaluations, changes: Vec::new() })
    }
}

impl Evaluations {
    /// Plans the evaluations over these axes. An axis with one value keeps it.
    ///
    /// # Errors
    ///
    /// Fails without an axis of several values, and for too many axes.
    pub fn new(question: &SensitivityQuestion, axes: &[Axis], seed: u64) -> Result<Evaluations, String> {
        if axes.is_empty() {
            return Err("the scenario's sweep has no axis to vary; --axis PATH=LOW..HIGH adds one".to_owned());
        }
        let places: Vec<usize> = (0..axes.len()).filter(|&place| levels(&axes[place]).len() > 1).collect();
        if places.is_empty() {
            let first = &axes[0].label;
            return Err(format!(
                "needs an axis with several values, but {first} has one; --axis PATH=LOW..HIGH adds one"
            ));
        }

        let first_values: Vec<Node> =
            axes.iter().map(|axis| axis.values.first().cloned().unwrap_or(Node::from(0u32))).collect();
        let varied: Vec<Axis> = places.iter().map(|&place| axes[place].clone()).collect();
        let descriptions: Vec<VariedAxis> = varied.iter().map(describe_axis).collect();

        let Design { evaluations, changes } = match question.method {
            SensitivityMethod::Morris(walks) => Design::morris(&varied, walks, seed),
            SensitivityMethod::Sobol(rows) => Design::sobol(&varied, rows, question.with_pairs, seed)?,
        };

        let (varied_values, point_of) = deduplicate_points(evaluations);
        let points = varied_values.into_iter().map(|values| with_values_at(&first_values, &places, values)).collect();
        Ok(Evaluations { axes: descriptions, places, points, point_of, changes })
    }

    /// Different points.
    pub fn points(&self) -> &[Vec<Node>] {
        &self.points
    }

    /// Number of evaluations.
    pub fn evaluations(&self) -> usize {
        self.point_of.len()
    }

    /// Estimates effects or indices from the figure of every point, in the order of [`Evaluations::points`]. Returns
    /// `None` if nothing varies.
    pub fn estimate(&self, question: &SensitivityQuestion, figures: &[f64], seed: u64) -> Option<SensitivityResult> {
        match question.method {
            SensitivityMethod::Morris(_) => {
                self.morris_effects(question, figures, seed).map(SensitivityResult::Effects)
            }
            SensitivityMethod::Sobol(_) => self.sobol_indices(question, figures, seed).map(SensitivityResult::Indices),
        }
    }

    fn figure_of(&self, evaluation: usize, figures: &[f64]) -> Option<f64> {
        figures.get(*self.point_of.get(evaluation)?).copied()
    }

    fn morris_effects(&self, question: &SensitivityQuestion, figures: &[f64], seed: u64) -> Option<Vec<Effect>> {
        let mut steps: Vec<Vec<InputChange>> = vec![Vec::new(); self.axes.len()];
        for (evaluation, change) in self.changes.iter().enumerate() {
            let Some(WalkStep { axis, change }) = *change else { continue };
            let before = self.figure_of(evaluation, figures)?;
            let after = self.figure_of(evaluation + 1, figures)?;
            steps.get_mut(axis)?.push(InputChange { change, before, after });
        }

        let is_unchanged = |step: &InputChange| (step.after - step.before).abs() <= ROUNDING_ERROR * step.before.abs();
        if steps.iter().flatten().all(is_unchanged) {
            return None;
        }
        steps.iter().map(|steps| effect(steps, seed, question.resamples)).collect()
    }

    fn sobol_indices(&self, question: &SensitivityQuestion, figures: &[f64], seed: u64) -> Option<Indices> {
        // The evaluations form a table with one row per sample, in the layout of `saltelli_row`.
        let inputs = self.axes.len();
        let width = row_width(inputs, question.with_pairs);
        let mut columns: Vec<Vec<f64>> = Vec::new();
        for column in 0..width {
            let evaluations = (column..self.point_of.len()).step_by(width);
            columns.push(evaluations.map(|evaluation| self.figure_of(evaluation, figures)).collect::<Option<_>>()?);
        }

        // The columns are A, A with each value of B, B with each value of A (only for pairs), and B. They are taken off
        // from the end.
        let b = columns.pop()?;
        let b_with = columns.split_off(1 + inputs);
        let a_with = columns.split_off(1);
        let a = columns.pop()?;
        indices(&Outputs { a, b, a_with, b_with }, seed, question.resamples)
    }

    /// Describes a point by its values on the varied axes: `agents 4, architecture debate`.
    fn describe(&self, point: usize) -> String {
        let all_values = self.points.get(point).map_or(&[][..], Vec::as_slice);
        let varied_values = self.places.iter().filter_map(|&place| all_values.get(place));
        let settings =
            self.axes.iter().zip(varied_values).map(|(axis, value)| format!("{} {}", axis.label, label(value)));
        settings.collect::<Vec<_>>().join(", ")
    }
}

/// Returns a copy of `point` in which `values` replace the values at `places`.
fn with_values_at(point: &[Node], places: &[usize], values: Vec<Node>) -> Vec<Node> {
    let mut point = point.to_vec();
    for (&place, value) in places.iter().zip(values) {
        point[place] = value;
    }
    point
}

/// Returns the number of evaluations in one row of a Sobol sample.
fn row_width(inputs: usize, with_pairs: bool) -> usize {
    2 + if with_pairs { 2 * inputs } else { inputs }
}

/// One of the values that a Morris walk may give an axis.
struct Level {
    value: Node,
    /// The position of the value on the axis, from 0 to 1; `None` for a name.
    position: Option<f64>,
}

/// Returns the levels of an axis: four for a range of numbers, one for a single number, and one for each distinct name.
fn levels(axis: &Axis) -> Vec<Level> {
    let Some((numbers, _)) = design::quantities(axis) else {
        let mut seen = BTreeSet::new();
        let names = axis.values.iter().filter(|value| seen.insert(label(value)));
        return names.map(|value| Level { value: value.clone(), position: None }).collect();
    };

    let least = numbers.iter().copied().fold(f64::INFINITY, f64::min);
    let span = numbers.iter().copied().fold(f64::NEG_INFINITY, f64::max) - least;
    if span <= 0.0 {
        return axis.values.iter().take(1).map(|value| Level { value: value.clone(), position: Some(0.0) }).collect();
    }

    let levels = (0..LEVELS).map(|level| {
        let value = design::value(axis, f64::from(level) / f64::from(LEVELS - 1));
        let position = value.quantity().map(|(number, _)| (number - least) / span);
        Level { value, position }
    });
    levels.collect()
}

fn describe_axis(axis: &Axis) -> VariedAxis {
    let levels = levels(axis);
    let is_named = levels.iter().any(|level| level.position.is_none());
    let range = match levels.as_slice() {
        [first, .., last] if !is_named => format!("{} to {}", label(&first.value), label(&last.value)),
        levels => levels.iter().map(|level| label(&level.value)).collect::<Vec<_>>().join(", "),
    };
    VariedAxis { label: axis.label.clone(), range, is_named }
}

/// Appends a walk that starts at a random point and changes every axis once, in random order.
fn add_morris_walk(
    levels_by_axis: &[Vec<Level>],
    draws: &mut Stream,
    evaluations: &mut Vec<Vec<Node>>,
    changes: &mut Vec<Option<WalkStep>>,
) {
    // The index of the current level on each axis.
    let mut current: Vec<usize> =
        levels_by_axis.iter().map(|levels| draws.below(levels.len() as u32) as usize).collect();
    // A Fisher-Yates shuffle gives the order in which the axes change.
    let mut order: Vec<usize> = (0..levels_by_axis.len()).collect();
    for last in (1..order.len()).rev() {
        order.swap(last, draws.below(last as u32 + 1) as usize);
    }

    evaluations.push(values_at_levels(levels_by_axis, &current));
    for axis in order {
        let levels = &levels_by_axis[axis];
        let old_level = current[axis];
        let new_level = next_level(levels, old_level, draws);
        let change = match (levels[old_level].position, levels[new_level].position) {
            (Some(from), Some(to)) => to - from,
            _ => 1.0,
        };

        changes.push(Some(WalkStep { axis, change }));
        current[axis] = new_level;
        evaluations.push(values_at_levels(levels_by_axis, &current));
    }
    changes.push(None);
}

/// Returns the level to which a walk moves from `level`. A name changes to any other name at random.
fn next_level(levels: &[Level], level: usize, draws: &mut Stream) -> usize {
    if levels[level].position.is_some() {
        // A number moves two levels up or down. Only one of the two is possible, so every level is visited equally
        // often.
        (level + LEVELS_PER_STEP) % LEVELS as usize
    } else {
        (level + 1 + draws.below(levels.len() as u32 - 1) as usize) % levels.len()
    }
}

/// Returns the point that has the `chosen` level on each axis.
fn values_at_levels(levels_by_axis: &[Vec<Level>], chosen: &[usize]) -> Vec<Node> {
    levels_by_axis.iter().zip(chosen).map(|(levels, &level)| levels[level].value.clone()).collect()
}

/// Returns the points of one row in Saltelli's scheme. `shares` gives two points, A and B. The row holds A, then A with
/// each value of B in turn, then (if pairs are wanted) B with each value of A in turn, and finally B.
fn saltelli_row(axes: &[Axis], shares: &[f64], with_pairs: bool) -> Vec<Vec<Node>> {
    let (first, second) = shares.split_at(axes.len());
    let a = point_at(axes, first);
    let b = point_at(axes, second);

    let mut row = vec![a.clone()];
    row.extend((0..axes.len()).map(|axis| with_value_from(&a, &b, axis)));
    if with_pairs {
        row.extend((0..axes.len()).map(|axis| with_value_from(&b, &a, axis)));
    }
    row.push(b);
    row
}

/// Returns the point that lies at these shares of the ranges of the axes.
fn point_at(axes: &[Axis], shares: &[f64]) -> Vec<Node> {
    axes.iter().zip(shares).map(|(axis, share)| design::value(axis, *share)).collect()
}

/// Returns `base` with the value that `other` has on one axis.
fn with_value_from(base: &[Node], other: &[Node], axis: usize) -> Vec<Node> {
    let mut point = base.to_vec();
    point[axis].clone_from(&other[axis]);
    point
}

/// Returns the distinct points in order of first appearance, and for each evaluation the index of its point.
fn deduplicate_points(evaluations: Vec<Vec<Node>>) -> (Vec<Vec<Node>>, Vec<usize>) {
    let mut points = Vec::new();
    let mut known = BTreeMap::new();
    let mut point_of = Vec::new();
    for point in evaluations {
        let key = point.iter().map(label).collect::<Vec<_>>().join(";");
        let index = *known.entry(key).or_insert_with(|| {
            points.push(point);
            points.len() - 1
        });
        point_of.push(index);
    }
    (points, point_of)
}

/// Runs the points of the evaluations and estimates the sensitivity, or returns `None` if stopped. The sweep must have
/// the axes of the evaluations.
///
/// # Errors
///
/// Reports all errors of any point.
pub fn sensitivity(
    sweep: Sweep<'_>,
    evaluations: &Evaluations,
    question: &SensitivityQuestion,
    control: &Control<'_>,
) -> Result<Option<Sensitivity>, Problems> {
    let sweep = if question.is_of_speedup() { sweep } else { sweep.without_baselines() };
    let sweep = sweep.of_points(evaluations.points.clone());
    sweep.check()?;

    let replications = match sweep.replications {
        ReplicationCount::Fixed(replications) => replications,
        ReplicationCount::Precise(precision) => precision.least,
    };
    let mut collector = MeanCollector::new(question.of, replications as usize);
    let control = Control { keep_runs: true, ..*control };
    let point_numbers = &mut (0..sweep.points());
    let has_finished = sweep.stream(point_numbers, &control, &mut |finished_points| {
        for point in &finished_points {
            collector.add(point);
        }
    })?;
    if !has_finished {
        return Ok(None);
    }

    let seed = sweep.file.seed();
    let overall: Welford =
        evaluations.point_of.iter().filter_map(|&index| collector.means.get(index)).copied().collect();
    let found = if collector.missing.is_none() { evaluations.estimate(question, &collector.means, seed) } else { None };
    let noise = if found.is_some() && overall.variance() > 0.0 {
        collector.noise().map(|noise| noise / overall.variance())
    } else {
        None
    };
    Ok(Some(Sensitivity {
        question: *question,
        axes: evaluations.axes.clone(),
        evaluations: evaluations.evaluations(),
        points: evaluations.points.len(),
        runs: collector.runs,
        completed: collector.completed,
        barren: collector.missing.map(|missing| (missing.count, evaluations.describe(missing.first_point))),
        mean: overall.mean(),
        variance: overall.variance(),
        noise,
        found,
    }))
}

/// The points that have no value, because none of their runs completed.
#[derive(Clone, Copy)]
struct MissingPoints {
    count: usize,
    first_point: usize,
}

/// Collects the mean of the metric at every point, and the data for estimating the noise in those means.
struct MeanCollector {
    metric: &'static Metric,
    /// The mean of the metric at each point.
    means: Vec<f64>,
    runs: u64,
    completed: u64,
    missing: Option<MissingPoints>,
    /// The metric by point and replication, for the points whose runs all completed.
    table: TwoWay,
    /// The number of values that each point has in `table`.
    replications: usize,
    /// One over the number of runs of each point. Its mean converts the variance of a run to the variance of a mean.
    inverse_runs: Welford,
}

impl MeanCollector {
    fn new(metric: &'static Metric, replications: usize) -> MeanCollector {
        let table = TwoWay::default();
        let inverse_runs = Welford::default();
        MeanCollector {
            metric,
            means: Vec::new(),
            runs: 0,
            completed: 0,
            missing: None,
            table,
            replications,
            inverse_runs,
        }
    }

    fn add(&mut self, point: &Finished) {
        let completed: Vec<&Metrics> = point.runs.iter().filter(|run| run.ending == Ending::Completed).collect();
        let is_speedup = self.metric.name == SPEEDUP.name;
        let values: Vec<f64> = if is_speedup {
            point.row.speedup.iter().map(|speedup| speedup.estimate).collect()
        } else {
            completed.iter().map(|run| (self.metric.of)(run)).collect()
        };

        self.runs += point.runs.len() as u64;
        self.completed += completed.len() as u64;
        if values.is_empty() {
            let missing = self.missing.get_or_insert(MissingPoints { count: 0, first_point: point.number });
            missing.count += 1;
        }

        self.means.push(values.iter().copied().collect::<Welford>().mean());
        self.inverse_runs.push(1.0 / values.len().max(1) as f64);
        if !is_speedup && values.len() == point.runs.len() {
            self.table.push(values.get(..self.replications).unwrap_or_default());
        }
    }

    /// Returns the variance of a point's mean that remains although all points share their random numbers.
    fn noise(&self) -> Option<f64> {
        // Shared random numbers cancel whatever a replication adds to all points alike. The interaction is the rest.
        let variance_of_run = self.table.interaction()?;
        Some(variance_of_run * self.inverse_runs.mean())
    }
}

#[cfg(test)]
mod tests;
