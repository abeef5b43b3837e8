//! Finds out whether the organisation matters, by comparing each kind of team with the fastest kind: at their best
//! sizes and, if they are equally fast there, also at every other size.
//!
//! A kind of team is an architecture together with the other choices except the size. A condition is one combination of
//! the values of the axes that describe the job.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::summary::findings::claim::{Claim, Finding, Gap, KindComparison};
use crate::experiment::summary::findings::comparison::Points;
use crate::experiment::summary::points::AxisRole;
use crate::scaling::Interval;
use crate::scaling::stats;

/// All conditions share their random numbers, so they count as at most this many independent comparisons.
const MOST_INDEPENDENT: f64 = 9.0;
/// Adaptive runs give every team at least this many runs, unless the team is clearly worse than a rival.
const SURE_RUNS: u32 = 10;
/// The most conditions whose rows a finding lists.
const MOST_LISTED: usize = 100;
/// A kind that is equally fast at its best size is reported as slower at another size if the gap exceeds this share.
const LARGE_GAP: f64 = 0.10;

/// Maps each kind of team to its best point under one condition. A kind is given by the indices of its axis values.
type BestOfKinds = BTreeMap<Vec<usize>, usize>;

/// Compares each kind of team with the one that is fastest on average.
pub(super) fn compare(points: &Points<'_>) -> Vec<Finding> {
    let store = points.store;
    let axes = store.varying(&[AxisRole::Architecture, AxisRole::Choice]);
    let Some(part) = points.summary.parts.first() else { return Vec::new() };
    // A comparison needs several kinds of team that ran under the same conditions. Workflows are not compared.
    if axes.is_empty() || store.is_sampled || points.summary.is_workflow {
        return Vec::new();
    }

    let groups = store.groups(&points.of_work(part.is_scaled), &store.varying(&[AxisRole::Condition]));
    let best_by_condition: Vec<BestOfKinds> = groups.iter().map(|group| best_of_kinds(points, group, &axes)).collect();
    let delays = delays_by_kind(points, &best_by_condition);
    let Some(fastest) = fastest_kind(&delays) else { return Vec::new() };

    let mut findings = Vec::new();
    let mut at_other_sizes = Vec::new();
    for kind in delays.keys().filter(|kind| *kind != fastest) {
        let mut pairs = Vec::new();
        let mut faster_alone_count = 0;
        for (group, best) in groups.iter().zip(&best_by_condition) {
            let Some(&team) = best.get(kind) else { continue };
            if let Some(&fastest_team) = best.get(fastest) {
                pairs.push([team, fastest_team]);
            }
            if is_faster_alone(points, group, team, &axes) {
                faster_alone_count += 1;
            }
        }

        let is_mostly_faster_alone = 2 * faster_alone_count > pairs.len();
        let at_best_sizes = compare_pairs(points, &pairs, is_mostly_faster_alone);
        let is_slower_at_best = at_best_sizes.as_ref().is_some_and(|finding| is_slower(&finding.claim));
        findings.extend(at_best_sizes);
        if !is_slower_at_best {
            // Either kind may be the slower one at other sizes.
            let reversed: Vec<[usize; 2]> = pairs.iter().map(|&[team, fastest_team]| [fastest_team, team]).collect();
            at_other_sizes.extend(compare_sizes(points, &pairs));
            at_other_sizes.extend(compare_sizes(points, &reversed));
        }
    }
    findings.extend(at_other_sizes);
    findings
}

fn is_slower(claim: &Claim) -> bool {
    matches!(claim, Claim::Choice(comparison) if comparison.gap == Gap::Higher && !comparison.is_about_cost)
}

/// Returns the finding that a kind of team is much slower than another kind at some sizes. Each of the `best_pairs`
/// holds a point of both kinds under one condition, in that order.
fn compare_sizes(points: &Points<'_>, best_pairs: &[[usize; 2]]) -> Option<Finding> {
    let verdicts = &points.summary.verdicts;
    let mut pairs_by_size: BTreeMap<u32, Vec<[usize; 2]>> = BTreeMap::new();
    for &[point, other] in best_pairs {
        let other_curve = verdicts.of_row(other)?;
        for team in verdicts.of_row(point)?.teams.iter().filter(|team| team.agents > 1) {
            if let Some(rival) = other_curve.team(team.agents) {
                pairs_by_size.entry(team.agents).or_default().push([team.point, rival.point]);
            }
        }
    }

    // One entry for each size, which is `None` unless the kind is much slower at that size.
    let mut by_size = Vec::new();
    for (agents, pairs) in &pairs_by_size {
        let gaps: Vec<Interval> = pairs.iter().filter_map(|&[point, other]| points.time_gap(point, other)).collect();
        let gap = average(&gaps).filter(|gap| gap.estimate > LARGE_GAP && Gap::of(*gap) == Gap::Higher);
        by_size.push(gap.map(|gap| (*agents, gap, pairs)));
    }

    // The finding names a range of sizes, so it covers only the unbroken range around the largest gap.
    let &(worst_size, largest_gap, pairs) =
        by_size.iter().flatten().max_by(|(_, a, _), (_, b, _)| a.estimate.total_cmp(&b.estimate))?;
    let mut ranges = by_size.split(Option::is_none);
    let range = ranges.find(|range| range.iter().flatten().any(|(agents, ..)| *agents == worst_size))?;
    let slower: Vec<_> = range.iter().flatten().collect();

    let smallest_gap = slower.iter().map(|(_, gap, _)| gap.estimate).reduce(f64::min)?;
    let comparison = KindComparison {
        gap: Gap::Higher,
        is_about_cost: false,
        is_money: false,
        range: (smallest_gap, largest_gap.estimate),
        is_faster_alone: false,
        sizes: Some((slower.first()?.0, slower.last()?.0)),
    };
    let rows = pairs.iter().take(MOST_LISTED).flatten().copied().collect();
    Some(Finding { claim: Claim::Choice(comparison), rows, figure: largest_gap.into() })
}

/// Returns the kind with the least mean delay, as `delays_by_kind` defines it, among the kinds that compete under most
/// conditions. A kind that fails under some conditions would not be a fair reference.
fn fastest_kind(delays: &BTreeMap<Vec<usize>, Vec<f64>>) -> Option<&Vec<usize>> {
    let mean_delay = |delays: &[f64]| stats::mean(delays.iter().copied()).unwrap_or(0.0);
    let (kind, _) = delays.iter().min_by(|(_, one), (_, other)| {
        let most_conditions_first = other.len().cmp(&one.len());
        most_conditions_first.then(mean_delay(one).total_cmp(&mean_delay(other)))
    })?;
    Some(kind)
}

/// Returns the fastest point of each kind, among the reliable points of the best quality. Single agents count only if
/// the group has no larger team.
fn best_of_kinds(points: &Points<'_>, group: &[usize], axes: &[usize]) -> BestOfKinds {
    let store = points.store;
    // One agent is the same team under every architecture.
    let has_teams = group.iter().any(|&point| store.points[point].agents > 1);
    let mut rivals: Vec<usize> =
        group.iter().copied().filter(|&point| store.points[point].agents > 1 || !has_teams).collect();
    rivals.retain(|&point| points.contender(point).is_some_and(|contender| contender.team.is_eligible));
    let best_quality = rivals.iter().filter_map(|&point| points.quality(point)).fold(0.0, f64::max);
    rivals.retain(|&point| points.quality(point).is_some_and(|quality| quality + QUALITY_TOLERANCE >= best_quality));

    let mut best = BestOfKinds::new();
    for kind in store.groups(&rivals, axes) {
        let most_runs = kind.iter().map(|&point| store.points[point].runs).max().unwrap_or(0);
        let is_well_sampled =
            |point: &usize| !store.may_be_dropped(*point) || store.points[*point].runs >= most_runs.min(SURE_RUNS);
        let Some(surest) = fastest_point(points, kind.iter().copied().filter(is_well_sampled)) else { continue };

        // A team whose adaptive runs stopped early may have been lucky, so it counts only if it is clearly faster.
        let is_clearly_faster =
            |point: &usize| points.time_gap(*point, surest).is_some_and(|gap| Gap::of(gap) == Gap::Lower);
        let fastest = fastest_point(points, kind.iter().copied().filter(is_clearly_faster)).unwrap_or(surest);
        best.insert(store.levels_on(fastest, axes), fastest);
    }
    best
}

fn fastest_point(points: &Points<'_>, candidates: impl Iterator<Item = usize>) -> Option<usize> {
    let timed = candidates.filter_map(|point| Some((point, points.time(point)?)));
    let (point, _) = timed.min_by(|(_, time), (_, other_time)| time.total_cmp(other_time))?;
    Some(point)
}

/// Returns true if the `group` has a single agent of the same kind as the `team` that takes less time.
fn is_faster_alone(points: &Points<'_>, group: &[usize], team: usize, axes: &[usize]) -> bool {
    let store = points.store;
    let kind = store.levels_on(team, axes);
    let mut singles = group.iter().copied().filter(|&point| store.points[point].agents == 1 && points.finishes(point));
    let Some(alone) = singles.find(|&point| store.levels_on(point, axes) == kind) else { return false };

    let (Some(time_alone), Some(time_of_team)) = (points.time(alone), points.time(team)) else { return false };
    time_alone < time_of_team
}

/// Returns the delays of each kind, one for each condition in which the kind competes. A delay is the logarithm of the
/// kind's time divided by the least time of any kind.
fn delays_by_kind(points: &Points<'_>, conditions: &[BestOfKinds]) -> BTreeMap<Vec<usize>, Vec<f64>> {
    let mut delays: BTreeMap<Vec<usize>, Vec<f64>> = BTreeMap::new();
    for best in conditions {
        let least_time = best.values().filter_map(|&point| points.time(point)).fold(f64::INFINITY, f64::min);
        for (kind, &point) in best {
            let delays_of_kind = delays.entry(kind.clone()).or_default();
            if let Some(time) = points.time(point) {
                delays_of_kind.push(math::ln(time / least_time));
            }
        }
    }
    delays
}

/// Returns the finding that a kind of team is slower than the fastest kind, costs more, or is equally fast; `None` if
/// the runs show none of these. Each pair holds the points of that kind and of the fastest kind under one condition.
fn compare_pairs(points: &Points<'_>, pairs: &[[usize; 2]], is_faster_alone: bool) -> Option<Finding> {
    let times: Vec<Interval> =
        pairs.iter().map(|&[point, other]| points.time_gap(point, other)).collect::<Option<_>>()?;
    let costs: Vec<Interval> = pairs.iter().filter_map(|&[point, other]| points.cost_gap(point, other)).collect();
    let time_gap = Gap::of(average(&times)?);

    // Teams of different sizes differ in cost for that reason alone.
    let agents = |point: usize| points.store.points[point].agents;
    let are_same_size = pairs.iter().all(|&[point, other]| agents(point) == agents(other));
    let criterion = &points.summary.criterion;
    let is_money = criterion.has_prices() && criterion.metric != "tokens";
    // The criterion may put a count, such as the number of conflicts, in the place of the cost.
    let are_costs_comparable = are_same_size && !criterion.weighs_a_count();
    let is_costlier = are_costs_comparable && average(&costs).is_some_and(|cost| Gap::of(cost) == Gap::Higher);

    let is_about_cost = is_costlier && matches!(time_gap, Gap::Equal | Gap::Open);
    let gap = if is_about_cost { Gap::Higher } else { time_gap };
    if matches!(gap, Gap::Open | Gap::Lower) {
        return None;
    }
    let differences = if is_about_cost { costs } else { times };

    let estimates = || differences.iter().map(|difference| difference.estimate);
    let range = (estimates().reduce(f64::min)?, estimates().reduce(f64::max)?);
    Some(Finding {
        claim: Claim::Choice(KindComparison { gap, is_about_cost, is_money, range, is_faster_alone, sizes: None }),
        rows: pairs.iter().take(MOST_LISTED).flatten().copied().collect(),
        figure: average(&differences)?.into(),
    })
}

/// Averages differences over conditions. Returns `None` if there are none.
fn average(gaps: &[Interval]) -> Option<Interval> {
    let variance = stats::mean(gaps.iter().map(|gap| gap.half_width * gap.half_width))?;
    let independent = (gaps.len() as f64).min(MOST_INDEPENDENT);

    Some(Interval {
        estimate: stats::mean(gaps.iter().map(|gap| gap.estimate))?,
        half_width: (variance / independent).sqrt(),
    })
}
