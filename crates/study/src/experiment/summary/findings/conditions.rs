//! Findings on what the answer depends on: axes without effect, runs that fail, and assumptions.

use crate::experiment::causes::{RemedyGoal, Robustness, WeakPoint};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::claim::{Claim, Finding, FoundFigure, Gap, Sensitivity};
use crate::experiment::summary::findings::comparison::Points;
use crate::experiment::summary::findings::losses::of_diagnosis;
use crate::experiment::summary::points::AxisRole;
use crate::experiment::summary::rests_on::RestsOn;
use crate::scaling::{Interval, Proportion};

/// Shares of right results, or of finished runs, that are this close count as the same.
const SAME_SHARE: f64 = 0.02;
/// Twice a rate limit and half the tokens are nearly the same change. The limit is named if it loses this share of the
/// other, so that noise does not choose between them.
const ABOUT_AS_WEAK: f64 = 0.8;

/// Returns a finding for each axis whose points are equal, whatever the other axes are.
pub(super) fn idle_axes(points: &Points<'_>) -> Vec<Finding> {
    let store = points.store;
    // Runs that all stop early have not had the time to differ.
    if store.is_sampled || store.points.iter().all(|point| point.completed == 0) {
        return Vec::new();
    }

    let axes: Vec<usize> = (0..store.axes.len()).filter(|&axis| store.axes[axis].values.len() > 1).collect();
    // The answer on a workflow says itself if concurrency does not help.
    let is_judged = |axis: &&usize| !(points.summary.is_workflow && store.axes[**axis].role == AxisRole::Size);
    axes.iter().filter(is_judged).filter_map(|&axis| idle_axis(points, axis, &axes)).collect()
}

fn idle_axis(points: &Points<'_>, axis: usize, axes: &[usize]) -> Option<Finding> {
    let store = points.store;
    let others: Vec<usize> = axes.iter().copied().filter(|&other| other != axis).collect();
    let all: Vec<usize> = (0..store.points.len()).collect();
    let mut groups = store.groups(&all, &others);
    groups.retain(|group| group.len() > 1);

    all.iter().all(|&point| points.has_known_noise(point) || store.points[point].completed == 0).then_some(())?;

    let digest = |point: usize| store.points[point].digest;
    let is_identical = groups.iter().all(|group| group.iter().all(|&point| digest(point) == digest(group[0])));
    let mut widest = (groups.first()?[..2].to_vec(), Interval { estimate: 0.0, half_width: 0.0 });
    for group in groups.iter().filter(|_| !is_identical) {
        let (pair, gap) = equal_points(points, group)?;
        if gap.high() >= widest.1.high() {
            widest = (pair.to_vec(), gap);
        }
    }

    let claim = Claim::NoEffect {
        path: store.paths[axis].clone(),
        name: store.axes[axis].name.clone(),
        is_identical,
        is_choice: matches!(store.axes[axis].role, AxisRole::Architecture | AxisRole::Choice),
    };
    Some(Finding { claim, rows: widest.0, figure: widest.1.into() })
}

/// Returns the slowest and the fastest of some points and their difference, if all are equal in every figure.
fn equal_points(points: &Points<'_>, group: &[usize]) -> Option<([usize; 2], Interval)> {
    let extremes = |figure: &dyn Fn(usize) -> Option<f64>| {
        let values: Vec<(usize, f64)> = group.iter().map(|&it| Some((it, figure(it)?))).collect::<Option<_>>()?;
        let highest = *values.iter().max_by(|a, b| a.1.total_cmp(&b.1))?;
        let lowest = *values.iter().min_by(|a, b| a.1.total_cmp(&b.1))?;
        Some(([highest.0, lowest.0], highest.1 - lowest.1))
    };
    let (_, quality) = extremes(&|point| points.quality(point))?;
    let (_, finished) = extremes(&|point| Some(points.store.points[point].finished_share()))?;
    if quality > SAME_SHARE || finished > SAME_SHARE {
        return None;
    }

    let (by_cost, _) = extremes(&|point| Some(points.contender(point)?.team.cost))?;
    let (by_time, _) = extremes(&|point| points.time(point))?;
    let cost = points.cost_gap(by_cost[0], by_cost[1])?;
    let time = points.time_gap(by_time[0], by_time[1])?;
    (Gap::of(time) == Gap::Equal && Gap::of(cost) == Gap::Equal).then_some((by_time, time))
}

/// Returns why the runs of the failing point fail, and what helps.
pub(super) fn failures(points: &Points<'_>) -> Vec<Finding> {
    let Some((row, failure)) = points.summary.failing.as_ref().and_then(|it| Some((it.point, it.failure()?))) else {
        return Vec::new();
    };
    let own = &points.store.points[row];
    let failed = Proportion::new(u64::from(own.runs - own.completed), own.runs.into());

    let diagnosis = failure.diagnosis.as_ref().filter(|diagnosis| diagnosis.goal() == RemedyGoal::Completion);
    let causes = diagnosis.map(|diagnosis| of_diagnosis(diagnosis, &[row])).unwrap_or_default();
    let cause = causes.iter().find_map(|finding| match &finding.claim {
        Claim::Loss(loss) if loss.goal == RemedyGoal::Completion => Some(loss.causes[0].0.clone()),
        _ => None,
    });
    let is_remedy = |it: &Finding| matches!(it.claim, Claim::Remedy { goal: RemedyGoal::Completion, .. });

    let finding = Finding {
        claim: Claim::Failure { limit: failure.limit, cause, progress: failure.progress, spent: failure.spent },
        rows: vec![row],
        figure: FoundFigure { value: failed.estimate(), low: failed.low, high: failed.high },
    };
    [finding].into_iter().chain(causes.into_iter().filter(is_remedy)).collect()
}

/// Returns the changed assumption under which the advice loses most.
pub(super) fn sensitivity(summary: &SweepSummary) -> Option<Finding> {
    let worst = |study: &RestsOn| weak_points(study).first().map_or(0.0, |point| point.time_lost);
    let study = summary.rests_on.iter().min_by(|a, b| worst(b).total_cmp(&worst(a)))?;
    let all = weak_points(study);
    let is_limit = |it: &&WeakPoint| it.path.starts_with("rate_limits") && it.time_lost >= ABOUT_AS_WEAK * worst(study);
    let point = all.iter().find(is_limit).or(all.first())?;

    let change = Sensitivity {
        path: point.path.clone(),
        value: point.changed.to_string(),
        is_doubled: point.is_doubled,
        time: study.time,
        time_saved: point.time_saved,
    };
    Some(Finding {
        claim: Claim::Sensitive(change),
        rows: [0].into_iter().chain(point.team).map(|team| study.teams[team].point).collect(),
        figure: Interval { estimate: point.time_lost, half_width: point.time_lost_margin }.into(),
    })
}

fn weak_points(study: &RestsOn) -> &[WeakPoint] {
    if let Some(Robustness::Studied { weak_points, .. }) = study.result() { weak_points } else { &[] }
}
