//! What the scaling laws predict for the curves of a sweep, and how far the simulated curves are from that.
//!
//! A curve is the speedup of one kind of team over its sizes. The result is a table of [`LawRow`]s: one row for each
//! curve if there are few curves, and otherwise one for each architecture. A gap is the amount by which a team's
//! speedup falls short of the law. A lead is an agent that coordinates the team and does no tasks.

use crate::experiment::replication::runner;
use crate::experiment::result::evenly;
use crate::experiment::summary::curves::CurveRecord;
use crate::experiment::summary::gap::LawGap;
use crate::experiment::summary::law_line::LawLine;
use crate::experiment::summary::law_test::{LawOutcome, LawTest};
use crate::experiment::summary::points::{AxisRole, PointStore, by_size};
use crate::experiment::summary::verdict::{FEW_CURVES, GuntherPrediction, Verdicts};
use crate::scaling::ranks;
use crate::scaling::shapes::judgement::CurveShape;

/// A curve needs this many team sizes to be compared with the laws.
const FEWEST_SIZES: usize = 3;
/// For each `LawRow`, the gap to the law is studied at no more than this many team sizes.
const STUDIED_SIZES: usize = 8;
/// The maximum number of values of a condition by which curves are broken down.
const BREAKDOWN_VALUES: usize = 8;

/// The least, the median and the greatest of some values.
#[derive(Clone, Copy, Debug)]
pub struct ValueRange {
    pub low: f64,
    pub median: f64,
    pub high: f64,
}

impl ValueRange {
    fn of(values: impl Iterator<Item = f64>) -> Option<ValueRange> {
        let values: Vec<f64> = values.filter(|value| value.is_finite()).collect();
        let low = values.iter().copied().min_by(f64::total_cmp)?;
        let high = values.iter().copied().max_by(f64::total_cmp)?;
        let median = ranks::median(&values)?;
        Some(ValueRange { low, median, high })
    }
}

/// The errors of a law on some curves. The error of a curve is its largest at any tested size, relative to the
/// prediction.
#[derive(Clone, Copy)]
pub struct PredictionTest {
    pub error: ValueRange,
    pub curves: usize,
    /// The number of curves on which the law holds.
    pub holds: usize,
}

impl PredictionTest {
    fn of(tests: impl Iterator<Item = LawTest>) -> Option<PredictionTest> {
        let tests: Vec<LawTest> = tests.collect();
        let error = ValueRange::of(tests.iter().map(|test| test.error().abs()))?;
        let holds = tests.iter().filter(|test| test.outcome == LawOutcome::Holds).count();
        Some(PredictionTest { error, curves: tests.len(), holds })
    }
}

/// An axis whose values distinguish curves.
#[derive(Clone)]
pub struct CurveAxis {
    pub path: String,
    pub name: String,
    pub values: Vec<String>,
}

impl CurveAxis {
    pub(super) fn new(store: &PointStore, axis: usize) -> CurveAxis {
        CurveAxis {
            path: store.paths[axis].clone(),
            name: store.axes[axis].name.clone(),
            values: store.axes[axis].values.clone(),
        }
    }
}

/// The curves of one architecture, or a single curve, beside the laws.
pub struct LawRow {
    pub name: String,
    pub architecture: String,
    /// True if the teams have a lead. The laws then count only the other agents.
    pub has_lead: bool,
    /// The number of curves in this row.
    pub curves: usize,
    /// The judgement of each curve.
    pub(crate) records: Vec<CurveRecord>,
    /// The figures of each team size, in ascending order. Never empty.
    pub sizes: Vec<SizeSpeedups>,
    /// The errors of the law that predicts from the serial share: Amdahl's for fixed work, Gustafson's for scaled work.
    pub serial_share: Option<PredictionTest>,
    /// The errors of Gunther's law.
    pub gunther: Option<PredictionTest>,
    /// The largest team that Gunther's law was fitted to.
    pub gunther_up_to: u32,
    /// Number of curves of each shape, the most frequent first.
    pub shapes: Vec<(CurveShape, usize)>,
    /// For each axis other than size and architecture, the curves grouped by their value on that axis.
    pub by_condition: Vec<ConditionBreakdown>,
}

impl LawRow {
    pub fn largest(&self) -> &SizeSpeedups {
        &self.sizes[self.sizes.len() - 1]
    }
}

/// Speedups of one team size over all curves of a row.
pub struct SizeSpeedups {
    pub agents: u32,
    /// The speedups that the simulation gives.
    pub measured: ValueRange,
    /// The speedups that Amdahl's or Gustafson's law predicts.
    pub predicted: Option<ValueRange>,
    /// The median of the speedups that Gunther's law predicts.
    pub gunther: Option<f64>,
    pub gap: LawGap,
}

/// The curves of a row along one condition.
pub struct ConditionBreakdown {
    pub name: String,
    pub values: Vec<CurvesAtValue>,
    /// The values at which the other conditions are held for the example curves in `values`, each as `name value`.
    pub others: Vec<String>,
}

/// An example of the curves of a row that share the value of one condition.
pub struct CurvesAtValue {
    pub value: String,
    /// Pairs of a team size and its speedup on one example curve: the first curve with this value.
    pub speedups: Vec<(f64, f64)>,
    /// The prediction for that curve.
    pub law: Option<LawLine>,
}

/// Compares the curves among `points` with the laws.
pub(super) fn rows(store: &PointStore, points: &[usize], verdicts: &Verdicts) -> Vec<LawRow> {
    let with_speedup: Vec<usize> =
        points.iter().copied().filter(|&point| store.points[point].speedup.is_some()).collect();
    if store.varying(&[AxisRole::Size]).is_empty() {
        return Vec::new();
    }

    let architectures = store.varying(&[AxisRole::Architecture]);
    // Sampled points form no curves, so all points of an architecture are pooled into one.
    let others = if store.is_sampled { Vec::new() } else { store.varying(&[AxisRole::Choice, AxisRole::Condition]) };
    let axes = [&architectures[..], &others].concat();
    let mut curves = store.groups(&with_speedup, &axes);
    curves.retain(|curve| by_size(store, curve).len() >= FEWEST_SIZES);

    if curves.len() <= FEW_CURVES {
        let mut rows = Vec::new();
        for curve in &curves {
            let mut name = store.settings(curve[0], &others);
            // The architecture leads the name if it varies, or if the curve has no other settings to be named by.
            if name.is_empty() || !architectures.is_empty() {
                name.insert(0, store.architecture(curve[0]).to_owned());
            }
            rows.push(build_row(store, name.join(", "), std::slice::from_ref(curve), verdicts));
        }
        return rows;
    }

    let architecture_level = |curve: &[usize]| architectures.first().map(|&axis| store.level(curve[0], axis));
    let same_architecture = curves.chunk_by(|a, b| architecture_level(a) == architecture_level(b));
    same_architecture
        .map(|curves| build_row(store, store.architecture(curves[0][0]).to_owned(), curves, verdicts))
        .collect()
}

/// Builds the row for some curves, each given as a list of points.
fn build_row(store: &PointStore, name: String, curves: &[Vec<usize>], verdicts: &Verdicts) -> LawRow {
    let has_lead = curves[0].iter().any(|&point| store.points[point].has_lead);
    let records = runner::map(curves, |curve| CurveRecord::new(store, curve, has_lead));
    let judged = records.iter().filter_map(|record| verdicts.of_row(record.last_point));
    let gunther_fits: Vec<GuntherPrediction> = judged.clone().filter_map(|curve| curve.prediction).collect();

    let sizes = speedups_by_size(store, curves, &gunther_fits);
    LawRow {
        name,
        architecture: store.architecture(curves[0][0]).to_owned(),
        has_lead,
        curves: curves.len(),
        serial_share: PredictionTest::of(judged.filter_map(|curve| curve.serial)),
        gunther: PredictionTest::of(gunther_fits.iter().map(|fit| fit.test)),
        gunther_up_to: gunther_fits.iter().map(|fit| fit.up_to).max().unwrap_or(0),
        shapes: count_shapes(records.iter()),
        by_condition: if curves.len() > 1 { breakdowns(store, curves) } else { Vec::new() },
        sizes,
        records,
    }
}

/// Returns the speedups of each team size over all `curves`, by ascending size.
fn speedups_by_size(
    store: &PointStore,
    curves: &[Vec<usize>],
    gunther_fits: &[GuntherPrediction],
) -> Vec<SizeSpeedups> {
    let groups = by_size(store, &curves.concat());
    let studied_sizes = evenly(groups.len(), STUDIED_SIZES);

    let mut sizes = Vec::new();
    for (index, points) in groups.iter().enumerate() {
        let agents = store.points[points[0]].agents;
        let stored = points.iter().map(|&point| &store.points[point]);
        let speedups = stored.clone().filter_map(|point| Some(point.speedup?.estimate));
        let Some(measured) = ValueRange::of(speedups) else { continue };

        let gap = if studied_sizes.contains(&index) { LawGap::new(store, points) } else { None };
        sizes.push(SizeSpeedups {
            agents,
            measured,
            predicted: ValueRange::of(stored.filter_map(|point| point.predicted)),
            gunther: ValueRange::of(gunther_fits.iter().filter_map(|fit| fit.law.speedup(agents.into())))
                .map(|range| range.median),
            gap: gap.unwrap_or_default(),
        });
    }
    sizes
}

/// Returns the number of curves of each shape, the most frequent first.
fn count_shapes<'a>(curves: impl Iterator<Item = &'a CurveRecord>) -> Vec<(CurveShape, usize)> {
    let mut shapes: Vec<CurveShape> = curves.map(|curve| curve.shape).collect();
    shapes.sort_unstable();
    let mut counts: Vec<_> = shapes.chunk_by(|a, b| a == b).map(|same| (same[0], same.len())).collect();
    counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    counts
}

/// Breaks the curves of a row down by the values of each axis other than the size and the architecture.
fn breakdowns(store: &PointStore, curves: &[Vec<usize>]) -> Vec<ConditionBreakdown> {
    let axes = store.varying(&[AxisRole::Choice, AxisRole::Condition]);
    let mut breakdowns = Vec::new();
    for &axis in &axes {
        let condition = &store.axes[axis];
        let levels = evenly(condition.values.len(), BREAKDOWN_VALUES);
        let others: Vec<usize> = axes.iter().copied().filter(|&other| other != axis).collect();
        breakdowns.push(ConditionBreakdown {
            name: condition.name.clone(),
            values: levels.into_iter().map(|level| curves_at(store, curves, axis, level)).collect(),
            others: store.settings(curves[0][0], &others),
        });
    }
    breakdowns
}

/// Returns the first curve that has one level on an axis.
fn curves_at(store: &PointStore, curves: &[Vec<usize>], axis: usize, level: usize) -> CurvesAtValue {
    let first_match = curves.iter().find(|curve| store.level(curve[0], axis) == level);
    let first_curve: &[usize] = first_match.map_or_default(Vec::as_slice);
    let teams = by_size(store, first_curve).into_iter().map(|size| &store.points[size[0]]);
    let speedups = teams.filter_map(|team| Some((f64::from(team.agents), team.speedup?.estimate))).collect();

    CurvesAtValue { value: store.axes[axis].values[level].clone(), speedups, law: LawLine::new(store, first_curve) }
}
