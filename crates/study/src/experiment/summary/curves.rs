//! The record of one curve of a sweep: its shape, and the law that describes it best.

use crate::experiment::batches::AdviceMetric;
use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::experiment::summary::points::{PointStore, by_size};
use crate::experiment::sweep::law_fits::{TimeScatter, judge};
use crate::scaling::bounds;
use crate::scaling::shapes::judgement::{CurveKind, CurveShape, Judgement};
use crate::scaling::shapes::trend::Trend;
use crate::scaling::stats;
use crate::scaling::{Law, Shape};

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
    /// The speedup that the critical path allows the largest team, if that is clearly below the law.
    pub dependency_limit: Option<f64>,
}

impl CurveRecord {
    /// Judges the points of a curve, all of which have a speedup.
    pub(super) fn new(store: &PointStore, curve: &[usize], has_lead: bool) -> CurveRecord {
        let groups = by_size(store, curve);
        let sizes: Vec<SizeResult> = groups.iter().map(|points| SizeResult::new(store, points)).collect();
        let last_point = groups[groups.len() - 1][0];
        let largest = &sizes[sizes.len() - 1];
        let largest_point = &store.points[last_point];

        let speedups: Vec<_> = sizes.iter().map(|size| (size.agents, size.speedup, size.scatter)).collect();
        let noise = |one: usize, other: usize| store.noise([groups[one][0], groups[other][0]], AdviceMetric::Time);
        let (_, Judgement { shape, trend, fit, is_close, .. }) =
            judge(&speedups, CurveKind { may_grow: largest_point.is_scaled, has_lead }, &noise);

        CurveRecord {
            last_point,
            shape,
            trend,
            fitted: fit.map(|fit| FittedLaw { law: fit.law, lambda: fit.lambda(), shape: fit.shape(), is_close }),
            dependency_limit: dependency_limit(store, curve, largest, largest_point.work_span),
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

/// Returns true if a speedup is too far below a prediction for the prediction to hold.
fn falls_short(speedup: f64, predicted: f64) -> bool {
    speedup < (1.0 - HOLDS_WITHIN) * predicted
}

/// One team size of a curve.
struct SizeResult {
    agents: u32,
    speedup: f64,
    scatter: TimeScatter,
    predicted: Option<f64>,
}

impl SizeResult {
    /// Averages the points of one size. Only a sampled sweep has several. Each of them then counts as a run for the
    /// scatter.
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

        let predicted = stats::mean(stored_points().filter_map(|point| point.predicted));
        SizeResult { agents: first.agents, speedup: estimate, scatter, predicted }
    }
}
