//! The few curves that represent a whole sweep: a typical one for each law, the best, and one that declines.
//!
//! A curve is the speedup of one kind of team over its sizes, under fixed conditions. Some of the picked curves get a
//! speedup stack, which takes further simulations to divide the gap to the law among its causes.
//!
//! A condition is an axis that describes the job. Its middle value is the value halfway along that axis. An overview is
//! the form of report for a sweep with too many points for one chart.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::experiment::advice::{Criterion, Focus};
use crate::experiment::causes::{StackSize, SweepSource};
use crate::experiment::summary::best_teams::BestTeams;
use crate::experiment::summary::declines::Declines;
use crate::experiment::summary::law_line::LawLine;
use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::experiment::summary::points::{AxisRole, PointStore, by_size};
use crate::experiment::summary::shown_curve::ShownCurve;

/// The maximum number of curves that are drawn side by side.
const MAX_COMPARED_CURVES: usize = 12;
/// An overview draws all curves only if there are at most this many.
const MAX_OVERVIEW_CURVES: usize = MAX_COMPARED_CURVES / 2;
/// Among at most this many curves, the interval of every speedup is trusted.
const FEW_CURVES: usize = 12;
/// Among many curves, an interval from fewer runs than this may lie above the law by chance, and is not trusted.
const TRUSTED_RUNS: usize = 10;
/// A trusted interval counts as above the law if its lower end exceeds the law by this factor.
const ABOVE_LAW: f64 = 1.01;
/// Any other interval counts as above the law if its lower end exceeds the law by this factor.
const FAR_ABOVE_LAW: f64 = 1.0 + 2.0 * HOLDS_WITHIN;
/// Parallel fractions that differ by at most this many percentage points count as the same. The fraction of random
/// work differs a little with the number of runs.
const SAME_FRACTION_PERCENT: u64 = 1;

/// The curves that represent a sweep. There are none if teams are judged by their response time, if the points are a
/// sample of the grid, or if speedups are measured against a team instead of one agent.
#[derive(Default)]
pub struct Highlights {
    /// The curves of fixed work, then the curves of scaled work. Either entry is missing if there are no such curves.
    pub laws: Vec<LawCurves>,
    /// False for a workflow or a recording, whose curves get no speedup stacks.
    pub has_stacks: bool,
    source: SweepSource,
    /// The paths of the sweep's axes.
    axes: Vec<String>,
}

/// The curves that are compared with Amdahl's law, or with Gustafson's.
pub struct LawCurves {
    /// The number of curves from which these were picked.
    pub curves: usize,
    /// The curve of the advised kind of team, with every condition as close as possible to its middle value.
    pub typical: Arc<ShownCurve>,
    /// Like `typical`, but with the lowest and the highest parallel fraction, where these differ from the typical one.
    pub other_fractions: Vec<Arc<ShownCurve>>,
    /// The curve with the highest speedup at any size, after allowing for noise.
    pub best: Arc<ShownCurve>,
    /// The team that most clearly beats the law, given as its curve and its index in the curve's `teams`.
    pub excess: Option<(Arc<ShownCurve>, usize)>,
    /// A curve on which more agents are slower, and the size of its fastest team.
    pub falling: Option<(Arc<ShownCurve>, u32)>,
    /// The curves to draw side by side, the typical one first.
    pub compared: Vec<Arc<ShownCurve>>,
}

impl Highlights {
    pub(super) fn new(store: &PointStore, laws: Vec<LawCurves>, focus: &Focus) -> Highlights {
        Highlights {
            has_stacks: focus.subject.is_teams() && !laws.is_empty(),
            laws,
            source: store.source.clone(),
            axes: store.paths.clone(),
        }
    }

    /// Returns the curves that get a speedup stack, without duplicates. The typical curves come first.
    pub fn stacked(&self) -> Vec<&ShownCurve> {
        if !self.has_stacks {
            return Vec::new();
        }

        let mut curves: Vec<&ShownCurve> = self.laws.iter().map(|law| &*law.typical).collect();
        for law in &self.laws {
            let falling = law.falling.iter().map(|(curve, _)| curve);
            let excess = law.excess.iter().map(|(curve, _)| curve);
            for curve in falling.chain(&law.other_fractions).chain(excess) {
                if curves.iter().all(|known| known.largest().point != curve.largest().point) {
                    curves.push(curve);
                }
            }
        }
        curves
    }

    /// Simulates the stacks, once. The effort is limited by `runs`, the number of runs in the sweep.
    pub(super) fn study(&self, runs: u64) {
        let stacked = self.stacked();
        for curve in &stacked {
            curve.study(&self.source, &self.axes, runs / stacked.len() as u64);
        }
    }

    /// Returns the stack of a point, if it has one.
    pub fn stack_at(&self, point: usize) -> Option<&StackSize> {
        self.stacked().into_iter().find_map(|curve| curve.stack_at(point))
    }
}

/// A team whose whole interval lies above the law.
struct TeamAboveLaw {
    curve: usize,
    /// The index of the team within its curve.
    team: usize,
    /// The lower end of the speedup's interval, divided by the law's prediction.
    ratio: f64,
}

/// Picks the curves to show, for either fixed or scaled work. Its methods take a curve as an index into `curves`.
pub(super) struct CurvePicker<'a> {
    store: &'a PointStore,
    best_teams: &'a BestTeams,
    criterion: &'a Criterion,
    /// The points of each curve, ascending in size.
    curves: Vec<Vec<usize>>,
    /// The axes that describe the job.
    conditions: Vec<usize>,
    /// Maps each combination of conditions, given by their levels, to the point that is advised under it.
    advised: BTreeMap<Vec<usize>, usize>,
    /// True if the report is an overview, which names the kinds of team that are about equally fast overall.
    is_overview: bool,
    /// The curves that have been built for the report, by index.
    shown: BTreeMap<usize, Arc<ShownCurve>>,
}

/// Groups the points of fixed or of scaled work into curves, each with one point per size in ascending order.
pub(super) fn collect_curves(store: &PointStore, is_scaled: bool) -> Vec<Vec<usize>> {
    let is_usable = |&index: &usize| {
        let point = &store.points[index];
        point.is_scaled == is_scaled && point.speedup.is_some() && point.predicted.is_some()
    };
    let points: Vec<usize> = (0..store.points.len()).filter(is_usable).collect();

    let axes = store.varying(&[AxisRole::Architecture, AxisRole::Choice, AxisRole::Condition]);
    let mut curves = store.groups(&points, &axes);
    for curve in &mut curves {
        *curve = by_size(store, curve).iter().map(|same_size| same_size[0]).collect();
    }
    // A curve that ends at one agent says nothing about teams.
    curves.retain(|curve| store.points[curve[curve.len() - 1]].agents > 1);
    curves
}

impl<'a> CurvePicker<'a> {
    pub(super) fn new(
        store: &'a PointStore,
        best: &'a BestTeams,
        criterion: &'a Criterion,
        is_scaled: bool,
        is_overview: bool,
    ) -> CurvePicker<'a> {
        let curves = collect_curves(store, is_scaled);
        let conditions = store.varying(&[AxisRole::Condition]);
        let advised =
            best.advised.iter().map(|advice| (store.levels_on(advice.point, &conditions), advice.point)).collect();
        CurvePicker {
            store,
            best_teams: best,
            criterion,
            curves,
            conditions,
            advised,
            is_overview,
            shown: BTreeMap::new(),
        }
    }

    /// Picks the curves to show. Returns `None` if there are no curves.
    pub(super) fn pick(mut self, declines: &Declines) -> Option<LawCurves> {
        let by_speedup = self.rank_by_speedup();
        let by_typicality = self.rank_by_typicality(&by_speedup);
        let typical = *by_typicality.first()?;

        let extremes = self.extreme_fractions(typical, &by_typicality);
        let best =
            *by_typicality.iter().min_by(|&&a, &&b| self.surest_speedup(b).total_cmp(&self.surest_speedup(a)))?;
        let falling = self.decline_to_show(declines);
        let excess = self.largest_excess();
        let compared = self.curves_to_compare(typical, best, falling.map(|(curve, _)| curve), &by_typicality);

        Some(LawCurves {
            curves: self.curves.len(),
            typical: self.shown_curve(typical),
            other_fractions: extremes.into_iter().map(|curve| self.shown_curve(curve)).collect(),
            best: self.shown_curve(best),
            excess: excess.map(|TeamAboveLaw { curve, team, .. }| (self.shown_curve(curve), team)),
            falling: falling.map(|(curve, peak)| (self.shown_curve(curve), peak)),
            compared: compared.into_iter().map(|curve| self.shown_curve(curve)).collect(),
        })
    }

    /// Returns all curves, ordered by the speedup of their largest team, the fastest first.
    fn rank_by_speedup(&self) -> Vec<usize> {
        let mut curves: Vec<usize> = (0..self.curves.len()).collect();
        curves.sort_by(|&a, &b| self.cautious_speedup(b).total_cmp(&self.cautious_speedup(a)));
        curves
    }

    /// Returns all curves, the most typical first. The curves with the most central conditions come first, and among
    /// them the advised kind of team. The sort is stable, so if no team is advised, the fastest kind comes first.
    fn rank_by_typicality(&self, by_speedup: &[usize]) -> Vec<usize> {
        let mut curves = by_speedup.to_vec();
        curves.sort_by_cached_key(|&curve| (self.distance_from_centre(curve), !self.is_preferred(curve)));
        curves
    }

    /// Returns the curves with the lowest and the highest parallel fraction, unless that is the `typical` fraction.
    fn extreme_fractions(&self, typical: usize, by_typicality: &[usize]) -> Vec<usize> {
        let percents: Vec<i64> = (0..self.curves.len()).map(|curve| self.parallel_percent(curve)).collect();
        // Unlike `max_by_key`, `min_by_key` keeps the first of equal curves, which is the more typical one.
        let lowest = by_typicality.iter().min_by_key(|&&curve| percents[curve]);
        let highest = by_typicality.iter().min_by_key(|&&curve| std::cmp::Reverse(percents[curve]));

        let extremes = lowest.into_iter().chain(highest).copied();
        extremes.filter(|&curve| percents[curve].abs_diff(percents[typical]) > SAME_FRACTION_PERCENT).collect()
    }

    /// Returns the highest lower end of an interval on a curve. The highest of many means is probably a lucky one.
    fn surest_speedup(&self, curve: usize) -> f64 {
        let finishing =
            self.curves[curve].iter().map(|&point| &self.store.points[point]).filter(|point| point.finishes());
        finishing.filter_map(|point| Some(point.speedup?.low())).fold(0.0, f64::max)
    }

    /// Returns the curves to draw side by side, without duplicates. `ranked` lists all curves, the most typical first.
    fn curves_to_compare(&self, typical: usize, best: usize, falling: Option<usize>, ranked: &[usize]) -> Vec<usize> {
        let mut candidates = vec![best];
        candidates.extend(falling);
        if !self.is_overview || ranked.len() <= MAX_OVERVIEW_CURVES {
            candidates.extend(ranked.iter().take(MAX_COMPARED_CURVES));
        }

        let mut compared = vec![typical];
        for curve in candidates {
            if !compared.contains(&curve) && compared.len() < MAX_COMPARED_CURVES {
                compared.push(curve);
            }
        }
        compared
    }

    /// Returns a curve in the form that reports show. Each curve is built only once.
    fn shown_curve(&mut self, curve: usize) -> Arc<ShownCurve> {
        let store = self.store;
        let criterion = self.criterion;
        let points = &self.curves[curve];
        let marked = self.point_to_mark(curve);
        self.shown.entry(curve).or_insert_with(|| Arc::new(ShownCurve::new(store, points, criterion, marked))).clone()
    }

    /// Returns the point of a curve to mark as advised. In an overview, the advised size is also marked on a curve of
    /// another kind of team, if both kinds are among the fastest.
    fn point_to_mark(&self, curve: usize) -> Option<usize> {
        let advised = self.advice_at(curve)?;
        let advised_size = self.store.points[advised].agents;
        let same_size =
            self.curves[curve].iter().copied().find(|&point| self.store.points[point].agents == advised_size)?;

        let is_equally_fast =
            self.is_overview && self.is_among_fastest(advised) && self.is_among_fastest(self.last_point(curve));
        (same_size == advised || is_equally_fast).then_some(same_size)
    }

    fn last_point(&self, curve: usize) -> usize {
        self.curves[curve][self.curves[curve].len() - 1]
    }

    /// Returns the speedup of the largest team after allowing for noise. This is the lower end of its interval, but at
    /// most the share `HOLDS_WITHIN` below the estimate.
    fn cautious_speedup(&self, curve: usize) -> f64 {
        let Some(speedup) = self.store.points[self.last_point(curve)].speedup else { return 0.0 };
        speedup.low().max((1.0 - HOLDS_WITHIN) * speedup.estimate)
    }

    fn parallel_percent(&self, curve: usize) -> i64 {
        let line = LawLine::new(self.store, &self.curves[curve]);
        line.map_or(0, |line| (100.0 * line.parallel_fraction.clamp(0.0, 1.0)).round() as i64)
    }

    /// Returns the number of levels by which the conditions of a curve differ from the middle ones, summed over the
    /// axes.
    fn distance_from_centre(&self, curve: usize) -> usize {
        self.store.distance_from_middle(self.last_point(curve), self.conditions.iter().copied())
    }

    /// Returns the point that is advised under the conditions of a curve. It may lie on another curve.
    fn advice_at(&self, curve: usize) -> Option<usize> {
        self.advised.get(&self.store.levels_on(self.last_point(curve), &self.conditions)).copied()
    }

    /// Returns true if the point's kind of team is about as fast as the fastest kind.
    fn is_among_fastest(&self, point: usize) -> bool {
        let kind = self.store.kind(point);
        self.best_teams.paces.iter().any(|pace| pace.is_level && pace.kind == kind)
    }

    /// Returns true if a curve belongs to the advised kind of team. An overview may name several equally fast kinds.
    /// Only the first of them counts, so that the result does not depend on the seed.
    fn is_preferred(&self, curve: usize) -> bool {
        if self.is_overview
            && let Some(fastest) = self.best_teams.paces.iter().find(|pace| pace.is_level)
        {
            return fastest.kind == self.store.kind(self.last_point(curve));
        }

        let Some(advised) = self.advice_at(curve) else { return false };
        self.store.points[advised].agents > 1 && self.curves[curve].contains(&advised)
    }

    /// Returns a declining curve, and the size of its fastest team. It prefers the advised kind of team, then
    /// conditions that the table of best teams shows, and then the steepest decline.
    fn decline_to_show(&self, declines: &Declines) -> Option<(usize, u32)> {
        let curve_by_last_point: BTreeMap<usize, usize> =
            (0..self.curves.len()).map(|curve| (self.last_point(curve), curve)).collect();
        let candidates = declines.steepest.iter().filter_map(|decline| {
            let curve = *curve_by_last_point.get(&decline.last_point)?;
            Some((curve, decline.peak))
        });
        // `false` sorts first, and the first of equal candidates is the steepest.
        candidates.min_by_key(|&(curve, _)| {
            let is_in_grid = self.best_teams.grid.holds(self.store, self.last_point(curve));
            (!self.is_preferred(curve), !is_in_grid)
        })
    }

    /// Returns the team whose interval is furthest above the law, if any interval is above it.
    fn largest_excess(&self) -> Option<TeamAboveLaw> {
        let mut teams_above_law = Vec::new();
        for (curve, points) in self.curves.iter().enumerate() {
            for (team, &point) in points.iter().enumerate() {
                if let Some(ratio) = self.ratio_above_law(point) {
                    teams_above_law.push(TeamAboveLaw { curve, team, ratio });
                }
            }
        }
        teams_above_law.into_iter().max_by(|a, b| a.ratio.total_cmp(&b.ratio))
    }

    /// Returns the lower end of a team's speedup interval divided by the law's prediction, if it is clearly above 1.
    fn ratio_above_law(&self, point: usize) -> Option<f64> {
        let stored = &self.store.points[point];
        let (Some(speedup), Some(predicted)) = (stored.speedup, stored.predicted) else { return None };

        let is_trusted = self.curves.len() <= FEW_CURVES || stored.scatter.runs >= TRUSTED_RUNS;
        let min_ratio = if is_trusted { ABOVE_LAW } else { FAR_ABOVE_LAW };
        let is_above_law = stored.agents > 1 && speedup.low() > min_ratio * predicted;
        is_above_law.then(|| speedup.low() / predicted)
    }
}
