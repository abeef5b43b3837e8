//! The record of one curve of a sweep: its shape, and the law that describes it best. The tests of the laws are copied
//! from the curve's verdict, so that they can be counted over many curves.

use crate::experiment::batches::AdviceMetric;
use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawTest};
use crate::experiment::summary::points::{PointStore, by_size};
use crate::experiment::summary::verdict::{GuntherPrediction, Verdicts};
use crate::experiment::sweep::law_fits::{TimeScatter, judge};
use crate::scaling::bounds;
use crate::scaling::shapes::judgement::{CurveKind, CurveShape, Judgement};
use crate::scaling::shapes::trend::Trend;
use crate::scaling::stats;
use crate::scaling::{Interval, Law, Shape};

/// A team counts as about as far below the law as the worst team if its shortfall exceeds this share of the worst.
const SIMILAR_SHORTFALL: f64 = 0.85;

/// The law that describes a curve, fitted to all its team sizes.
#[derive(Clone, Copy)]
pub struct FittedLaw {
    pub law: &'static Law,
    pub lambda: f64,
    pub shape: Shape,
    /// True if the law passes through the interval of every size, or misses the size only slightly.
    pub is_close: bool,
}

// A `Law` holds a trait object but no state. Without these impls, the public `SweepAnswer` would not be unwind safe.
impl std::panic::UnwindSafe for FittedLaw {}
impl std::panic::RefUnwindSafe for FittedLaw {}

/// The judgement of one curve.
pub struct CurveRecord {
    /// The point of its largest team.
    pub last_point: usize,
    pub shape: CurveShape,
    pub trend: Option<Trend>,
    pub fitted: Option<FittedLaw>,
    /// The test of the law that predicts from the serial share: Amdahl's for fixed work, Gustafson's for scaled work.
    /// It is `None` unless the baseline is one agent.
    pub serial: Option<LawTest>,
    /// The point whose shortfall from the law in `serial` the report explains. If several teams fall about equally far
    /// below the law, this is the largest of them.
    pub worst_point: Option<usize>,
    /// The speedup that the critical path allows the largest team, if that is clearly below the law.
    pub dependency_limit: Option<f64>,
    /// True if some team ran only once, so that its noise is unknown.
    pub has_single_runs: bool,
    pub gunther: Option<GuntherPrediction>,
}

impl CurveRecord {
    /// Judges the points of a curve, all of which have a speedup.
    pub(super) fn new(store: &PointStore, curve: &[usize], has_lead: bool, verdicts: &Verdicts) -> CurveRecord {
        let groups = by_size(store, curve);
        let sizes: Vec<SizeResult> = groups.iter().map(|points| SizeResult::new(store, points)).collect();
        let last_point = groups[groups.len() - 1][0];
        let largest = &sizes[sizes.len() - 1];
        let largest_point = &store.points[last_point];

        let speedups: Vec<_> = sizes.iter().map(|size| (size.agents, size.speedup.estimate, size.scatter)).collect();
        let noise = |one: usize, other: usize| store.noise([groups[one][0], groups[other][0]], AdviceMetric::Time);
        let (_, Judgement { shape, trend, fit, is_close, .. }) =
            judge(&speedups, CurveKind { may_grow: largest_point.is_scaled, has_lead }, &noise);

        // Streams and sampled points have no verdict.
        let verdict = verdicts.of_row(last_point);
        let serial = match verdict {
            Some(verdict) => verdict.serial,
            None => LawTest::new(sizes.iter().filter_map(|size| Some((size.agents, size.speedup, size.predicted?)))),
        };
        let has_single_runs = sizes.iter().any(|size| size.scatter.runs < 2);
        let worst_size = size_with_worst_shortfall(&sizes, serial);

        CurveRecord {
            last_point,
            shape,
            trend,
            fitted: fit.map(|fit| FittedLaw { law: fit.law, lambda: fit.lambda(), shape: fit.shape(), is_close }),
            serial,
            worst_point: worst_size.map(|size| groups[size][0]),
            dependency_limit: dependency_limit(store, curve, largest, largest_point.work_span),
            has_single_runs,
            gunther: verdict.and_then(|verdict| verdict.prediction),
        }
    }
}

/// Returns the limit from the critical path, if it keeps the `largest` team clearly below the law. `work_span` is the
/// speedup that the critical path allows that team.
fn dependency_limit(store: &PointStore, curve: &[usize], largest: &SizeResult, work_span: f64) -> Option<f64> {
    let predicted = largest.predicted?;
    // Batching and faster members can carry a team beyond the bound, which then limits nothing.
    let mut points = curve.iter().map(|&point| &store.points[point]);
    let is_bounded =
        points.all(|point| point.speedup.is_none_or(|speedup| bounds::is_within(speedup.low(), point.work_span)));
    (is_bounded && falls_short(work_span, predicted)).then_some(work_span)
}

/// Returns the index of the largest size that is about as far below the law as any. Returns `None` if no size falls
/// short by more than `HOLDS_WITHIN`.
fn size_with_worst_shortfall(sizes: &[SizeResult], test: Option<LawTest>) -> Option<usize> {
    let min_shortfall = test.map_or(0.0, |test| SIMILAR_SHORTFALL * test.below).max(HOLDS_WITHIN);
    sizes.iter().rposition(|size| {
        size.predicted.is_some_and(|predicted| size.speedup.estimate < (1.0 - min_shortfall) * predicted)
    })
}

/// Returns true if a speedup is too far below a prediction for the prediction to hold.
fn falls_short(speedup: f64, predicted: f64) -> bool {
    speedup < (1.0 - HOLDS_WITHIN) * predicted
}

/// One team size of a curve.
struct SizeResult {
    agents: u32,
    /// A single run is taken as it is, with an interval of no width.
    speedup: Interval,
    scatter: TimeScatter,
    predicted: Option<f64>,
}

impl SizeResult {
    /// Averages the points of one size. Only a sampled sweep has several. Each of them then counts as a run for the
    /// scatter, but the width of the interval is still that of the first point.
    fn new(store: &PointStore, points: &[usize]) -> SizeResult {
        let stored_points = || points.iter().map(|&point| &store.points[point]);
        let speedups = || stored_points().filter_map(|point| point.speedup);
        let estimate = stats::mean(speedups().map(|speedup| speedup.estimate)).unwrap_or(0.0);
        let first = &store.points[points[0]];
        let scatter = if points.len() == 1 {
            first.scatter
        } else {
            let squares: f64 =
                speedups().map(|speedup| (speedup.estimate - estimate) * (speedup.estimate - estimate)).sum();
            TimeScatter { variation: (squares / (points.len() - 1) as f64).sqrt() / estimate, runs: points.len() }
        };

        let half_width =
            if first.scatter.runs > 1 { first.speedup.map_or(0.0, |speedup| speedup.half_width) } else { 0.0 };
        let predicted = stats::mean(stored_points().filter_map(|point| point.predicted));
        SizeResult { agents: first.agents, speedup: Interval { estimate, half_width }, scatter, predicted }
    }
}
