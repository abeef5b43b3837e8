//! The curves of a sweep whose largest team is slower than a smaller one, and why.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use crate::experiment::causes::{DeclineBudget, DeclineCauses, SweepSource};
use crate::experiment::summary::laws::LawRow;
use crate::experiment::summary::points::{AxisRole, PointStore, by_size};
use crate::scaling::shapes::trend::{Trend, trend};

/// The maximum number of curves that are studied.
const MOST_STUDIED: usize = 64;

/// The declines among the curves of either fixed or scaled work. A curve is the speedup of one kind of team over its
/// sizes.
#[derive(Default)]
pub struct Declines {
    /// The steepest declines.
    pub steepest: Vec<Decline>,
    source: SweepSource,
    /// The paths of the sweep's axes.
    axes: Vec<String>,
    /// The causes of each entry of `steepest`. They are set by `study`.
    causes: OnceLock<Vec<Option<DeclineCauses>>>,
}

/// One curve that falls after its peak.
pub struct Decline {
    /// The size of the fastest team.
    pub peak: u32,
    /// The point of the largest team.
    pub(super) last_point: usize,
    /// The point of the fastest team.
    pub(super) peak_point: usize,
    /// The speedup of the fastest team divided by the speedup of the largest team.
    ratio: f64,
    /// The values on the axes: first for the largest team, then for the fastest team.
    labels: [Vec<String>; 2],
}

/// The top of a declining curve, and the curve's end.
struct FallingCurve {
    peak_point: usize,
    last_point: usize,
    /// The speedup at `peak_point` divided by the speedup at `last_point`.
    ratio: f64,
}

impl FallingCurve {
    fn to_decline(&self, store: &PointStore) -> Decline {
        let FallingCurve { peak_point, last_point, ratio } = *self;
        let labels = [store.labels(last_point), store.labels(peak_point)];
        let peak = store.points[peak_point].agents;
        Decline { peak, last_point, peak_point, ratio, labels }
    }
}

impl Declines {
    /// Finds the declines among the curves of fixed or of scaled work, whose records are in `rows`.
    pub(super) fn new(store: &PointStore, rows: &[LawRow], is_scaled: bool) -> Declines {
        let records = rows.iter().flat_map(|row| &row.records);
        let recorded_trends: BTreeMap<usize, Trend> =
            records.filter_map(|record| Some((record.last_point, record.trend?))).collect();
        let points: Vec<usize> = (0..store.points.len())
            .filter(|&point| store.points[point].is_scaled == is_scaled && store.points[point].speedup.is_some())
            .collect();
        let axes_except_size = store.varying(&[AxisRole::Architecture, AxisRole::Choice, AxisRole::Condition]);

        let mut falling = Vec::new();
        for curve in store.groups(&points, &axes_except_size) {
            let sizes = by_size(store, &curve);
            let [first, .., last] = &sizes[..] else { continue };
            let last_point = last[0];

            // A curve of two sizes, or one that gains nothing, has no trend on record. It may still fall from its first
            // size.
            let trend = recorded_trends.get(&last_point).copied().unwrap_or_else(|| trend_of_sizes(store, &sizes));
            if let Trend::Peak { at, slower } = trend {
                let agents_in = |same_size: &[usize]| store.points[same_size[0]].agents;
                let fastest = sizes.iter().find(|same_size| agents_in(same_size) == at as u32).unwrap_or(first);
                falling.push(FallingCurve { peak_point: fastest[0], last_point, ratio: 1.0 + slower });
            }
        }
        // The steepest decline comes first.
        falling.sort_by(|a, b| b.ratio.total_cmp(&a.ratio));

        Declines {
            steepest: falling.iter().take(MOST_STUDIED).map(|curve| curve.to_decline(store)).collect(),
            source: store.source.clone(),
            axes: store.paths.clone(),
            causes: OnceLock::new(),
        }
    }

    /// Returns the causes of the decline of the curve that ends at a point, or `None` if that curve does not decline or
    /// was not studied.
    pub fn causes_at(&self, last_point: usize) -> Option<&DeclineCauses> {
        let index = self.steepest.iter().position(|decline| decline.last_point == last_point)?;
        self.causes.get()?[index].as_ref()
    }

    /// Finds the causes of the declines by further simulations, on the first call only. `runs`, the number of runs in
    /// the sweep, limits the effort.
    pub(super) fn study(&self, runs: u64) {
        self.causes.get_or_init(|| {
            let mut budget = DeclineBudget::new(self.steepest.len());
            let mut causes = Vec::new();
            for decline in &self.steepest {
                causes.push(self.source.study_teams((&self.axes, &decline.labels), runs, |teams| {
                    let (largest, fastest) = (teams[0], teams[1]);
                    largest.decline_from(fastest, decline.ratio, &mut budget)
                }));
            }
            causes
        });
    }
}

/// Returns the trend of the speedups of points that are grouped by team size.
fn trend_of_sizes(store: &PointStore, sizes: &[Vec<usize>]) -> Trend {
    let points = sizes.iter().map(|size| &store.points[size[0]]);
    let speedups: Vec<_> = points.filter_map(|point| Some((f64::from(point.agents), point.speedup?))).collect();
    trend(&speedups)
}
