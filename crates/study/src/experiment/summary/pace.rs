//! Compares the speed of the kinds of team in a sweep, each at its fastest size, to show whether the organisation
//! matters.
//!
//! A kind is a team apart from its size. A kind's delay is the share by which it takes longer than the fastest kind
//! under one condition: 66 s against 60 s is a delay of 0.1. A kind counts as about as fast as the fastest if its delay
//! is small under nearly all conditions, and it is often advised.

use std::collections::BTreeMap;

use crate::experiment::summary::points::AxisRole;
use crate::experiment::summary::ranking::{ConditionAdvice, Ranking, TeamKind, Yardstick};
use crate::scaling::stats;

/// A kind that is at most this much slower than the fastest on average is about as fast.
const MAX_MEAN_DELAY: f64 = 0.05;
/// A kind that is slower than the fastest by more than this share is clearly slower.
const CLEARLY_SLOWER: f64 = 0.15;
/// A kind that is about as fast may be clearly slower under at most this share of the conditions.
const MAX_EXCEPTION_SHARE: f64 = 0.06;
/// A kind that is about as fast must also be advised, or tie with the advised team, under this share of the conditions.
/// Otherwise its cost or quality is worse.
const OFTEN_ADVISED: f64 = 0.2;
/// Adaptive runs give every team at least this many runs, unless the team is clearly worse than a rival.
const SURE_RUNS: usize = 10;

/// The speed of one kind of team over all conditions.
pub struct KindPace {
    pub kind: TeamKind,
    /// True if this kind is about as fast as the fastest kind, as the module's comment defines it.
    pub is_level: bool,
}

/// A point of the sweep, and the time that its team takes.
#[derive(Clone, Copy)]
struct TimedPoint {
    point: usize,
    time: f64,
}

/// The delays of one kind of team.
struct KindDelays {
    /// Any point whose team is of this kind.
    point: usize,
    /// One delay for each condition under which the kind has a reliable team.
    delays: Vec<f64>,
}

/// Compares the kinds of team, in the order of the axes. `groups` has the points of each condition. The result is empty
/// unless several kinds are ranked by speed.
pub(super) fn paces(ranking: &Ranking<'_>, groups: &[Vec<usize>], advised: &[ConditionAdvice]) -> Vec<KindPace> {
    let store = ranking.store;
    let kind_axes = store.varying(&[AxisRole::Architecture, AxisRole::Choice]);
    let is_ranked_by_speed = ranking.yardstick == Yardstick::Speedup && ranking.ruling.is_none();
    if kind_axes.is_empty() || store.is_sampled || !is_ranked_by_speed {
        return Vec::new();
    }

    let delays_by_kind = collect_delays(ranking, groups, &kind_axes);
    let wins_by_kind = count_wins(ranking, advised, &kind_axes);
    let conditions = advised.len() as f64;

    let mut paces = Vec::new();
    for KindDelays { point, delays } in delays_by_kind.into_values() {
        let slower = stats::mean(delays.iter().copied()).unwrap_or(0.0);
        let close_conditions = delays.iter().filter(|&&delay| delay <= CLEARLY_SLOWER).count() as f64;
        let wins = wins_by_kind.get(&store.levels_on(point, &kind_axes)).copied().unwrap_or(0) as f64;

        let is_nearly_always_close = close_conditions >= (1.0 - MAX_EXCEPTION_SHARE) * conditions;
        let is_often_advised = wins >= OFTEN_ADVISED * conditions;
        let is_level = slower <= MAX_MEAN_DELAY && is_nearly_always_close && is_often_advised;
        paces.push(KindPace { kind: store.kind(point), is_level });
    }
    paces
}

/// Returns the delays of each kind. A kind is identified by the indices of its values on `kind_axes`.
fn collect_delays(
    ranking: &Ranking<'_>,
    groups: &[Vec<usize>],
    kind_axes: &[usize],
) -> BTreeMap<Vec<usize>, KindDelays> {
    let store = ranking.store;
    let mut delays_by_kind: BTreeMap<Vec<usize>, KindDelays> = BTreeMap::new();
    for group in groups {
        let kinds = store.groups(group, kind_axes);
        let fastest_by_kind: Vec<TimedPoint> =
            kinds.iter().filter_map(|points| fastest_team(ranking, points)).collect();
        let Some(fastest) = fastest_trusted(ranking, fastest_by_kind.iter().copied()) else { continue };

        for TimedPoint { point, time } in fastest_by_kind {
            let key = store.levels_on(point, kind_axes);
            let kind = delays_by_kind.entry(key).or_insert(KindDelays { point, delays: Vec::new() });
            kind.delays.push(time / fastest.time - 1.0);
        }
    }
    delays_by_kind
}

/// Counts for each kind how often one of its teams is advised, or ties with the advised team. One agent is no team.
fn count_wins(ranking: &Ranking<'_>, advised: &[ConditionAdvice], kind_axes: &[usize]) -> BTreeMap<Vec<usize>, usize> {
    let store = ranking.store;
    let mut wins_by_kind: BTreeMap<Vec<usize>, usize> = BTreeMap::new();
    for advice in advised {
        for &point in advice.ties.iter().chain([&advice.point]) {
            if store.points[point].agents > 1 {
                *wins_by_kind.entry(store.levels_on(point, kind_axes)).or_default() += 1;
            }
        }
    }
    wins_by_kind
}

/// Returns the fastest reliable team of several agents among `points`.
fn fastest_team(ranking: &Ranking<'_>, points: &[usize]) -> Option<TimedPoint> {
    let teams = points.iter().filter(|&&point| ranking.store.points[point].agents > 1);
    let timed = teams.filter_map(|&point| Some(TimedPoint { point, time: comparable_time(ranking, point)? }));
    fastest_trusted(ranking, timed)
}

/// Returns the mean time of a point. Scaled work differs between sizes, so there the inverse speedup stands in for it.
fn comparable_time(ranking: &Ranking<'_>, point: usize) -> Option<f64> {
    if ranking.store.points[point].is_scaled {
        return ranking.value(point).map(f64::recip);
    }
    let (time, _cost) = ranking.time_and_cost(point)?;
    Some(time)
}

/// Returns the point with the least time. A point whose adaptive runs stopped early may have been lucky, so it is
/// chosen only if all points stopped early.
fn fastest_trusted(ranking: &Ranking<'_>, timed: impl Iterator<Item = TimedPoint>) -> Option<TimedPoint> {
    let store = ranking.store;
    let was_dropped =
        |team: &TimedPoint| store.may_be_dropped(team.point) && store.points[team.point].scatter.runs < SURE_RUNS;
    timed.min_by(|a, b| was_dropped(a).cmp(&was_dropped(b)).then(a.time.total_cmp(&b.time)))
}
