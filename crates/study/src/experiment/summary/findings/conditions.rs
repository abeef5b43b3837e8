//! Findings on what the answer depends on: axes without effect, runs that fail, and assumptions.

use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::causes::RemedyGoal;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::claim::{Claim, Finding, Gap, Sensitivity};
use crate::experiment::summary::findings::comparison::Points;
use crate::experiment::summary::findings::losses::of_diagnosis;
use crate::experiment::summary::points::AxisRole;
use crate::scaling::Ranged;
use crate::scaling::{Interval, Proportion};

/// Doubling a rate limit and halving the tokens have nearly the same effect, and noise should not decide which is
/// reported. So a changed rate limit is preferred if it costs at least this share of the time of the worst change.
const RATE_LIMIT_PREFERENCE: f64 = 0.8;

/// Returns a finding for each idle axis: one whose value makes no difference, whatever the values of the other axes.
pub(super) fn idle_axes(points: &Points<'_>) -> Vec<Finding> {
    let store = points.store;
    // Runs that all stop early have not had the time to differ.
    if store.is_sampled || store.points.iter().all(|point| point.completed == 0) {
        return Vec::new();
    }

    let axes: Vec<usize> = (0..store.axes.len()).filter(|&axis| store.axes[axis].values.len() > 1).collect();
    // For a workflow, another part of the report already says if a larger team does not help.
    let judged = axes.iter().filter(|&&axis| !(points.summary.is_workflow && store.axes[axis].role == AxisRole::Size));
    judged.filter_map(|&axis| idle_axis(points, axis, &axes)).collect()
}

/// The two points of a group with the highest and the lowest value of some figure.
struct Extremes {
    highest: usize,
    lowest: usize,
    /// The highest value minus the lowest.
    spread: f64,
}

/// Returns a finding if `axis` makes no difference. `axes` are all axes with several values.
fn idle_axis(points: &Points<'_>, axis: usize, axes: &[usize]) -> Option<Finding> {
    let store = points.store;
    let others: Vec<usize> = axes.iter().copied().filter(|&other| other != axis).collect();
    let all: Vec<usize> = (0..store.points.len()).collect();
    // The points of a group differ only on `axis`.
    let mut groups = store.groups(&all, &others);
    groups.retain(|group| group.len() > 1);

    // Points cannot be shown to be equal if their noise is unknown.
    if !all.iter().all(|&point| points.has_known_noise(point) || store.points[point].completed == 0) {
        return None;
    }

    let digest = |point: usize| store.points[point].digest;
    let is_identical = groups.iter().all(|group| group.iter().all(|&point| digest(point) == digest(group[0])));

    // The finding cites the pair of points with the widest difference in time.
    let mut widest_pair = groups.first()?[..2].to_vec();
    let mut widest_gap = Interval { estimate: 0.0, half_width: 0.0 };
    if !is_identical {
        for group in &groups {
            // A single group whose points differ shows that the axis has an effect.
            let (by_time, gap) = time_extremes_if_equal(points, group)?;
            if gap.high() >= widest_gap.high() {
                widest_pair = vec![by_time.highest, by_time.lowest];
                widest_gap = gap;
            }
        }
    }

    let claim = Claim::NoEffect {
        path: store.paths[axis].clone(),
        name: store.axes[axis].name.clone(),
        is_identical,
        is_choice: matches!(store.axes[axis].role, AxisRole::Architecture | AxisRole::Choice),
    };
    Some(Finding { claim, rows: widest_pair, figure: widest_gap.into() })
}

/// Returns the extremes of a figure within a group, or `None` if some point lacks the figure.
fn extremes(group: &[usize], figure: &dyn Fn(usize) -> Option<f64>) -> Option<Extremes> {
    let values: Vec<(usize, f64)> = group.iter().map(|&point| Some((point, figure(point)?))).collect::<Option<_>>()?;
    let &(highest, highest_value) = values.iter().max_by(|(_, a), (_, b)| a.total_cmp(b))?;
    let &(lowest, lowest_value) = values.iter().min_by(|(_, a), (_, b)| a.total_cmp(b))?;
    Some(Extremes { highest, lowest, spread: highest_value - lowest_value })
}

/// Returns the slowest and the fastest point of a group and their difference in time. Returns `None` unless all points
/// are about equal in quality, share of finished runs, cost and time.
fn time_extremes_if_equal(points: &Points<'_>, group: &[usize]) -> Option<(Extremes, Interval)> {
    let by_quality = extremes(group, &|point| points.quality(point))?;
    let by_finished = extremes(group, &|point| Some(points.store.points[point].finished_share()))?;
    if by_quality.spread > QUALITY_TOLERANCE || by_finished.spread > QUALITY_TOLERANCE {
        return None;
    }

    let by_cost = extremes(group, &|point| Some(points.contender(point)?.team.cost))?;
    let by_time = extremes(group, &|point| points.time(point))?;
    let cost_gap = points.cost_gap(by_cost.highest, by_cost.lowest)?;
    let time_gap = points.time_gap(by_time.highest, by_time.lowest)?;
    let are_equal = Gap::of(time_gap) == Gap::Equal && Gap::of(cost_gap) == Gap::Equal;
    are_equal.then_some((by_time, time_gap))
}

/// Returns why the runs of the failing point fail, and what helps.
pub(super) fn failures(points: &Points<'_>) -> Vec<Finding> {
    let Some(failing) = &points.summary.failing else { return Vec::new() };
    let Some(failure) = failing.failure() else { return Vec::new() };

    let row = failing.point;
    let point = &points.store.points[row];
    let failed = Proportion::new(u64::from(point.runs - point.completed), point.runs.into());

    let diagnosis = failure.diagnosis.as_ref().filter(|diagnosis| diagnosis.goal() == RemedyGoal::Completion);
    let diagnosed = diagnosis.map_or_default(|diagnosis| of_diagnosis(diagnosis, &[row]));
    let cause = main_cause_of_failures(&diagnosed).cloned();
    let remedies = diagnosed
        .into_iter()
        .filter(|finding| matches!(finding.claim, Claim::Remedy { goal: RemedyGoal::Completion, .. }));

    let finding = Finding {
        claim: Claim::Failure { limit: failure.limit, cause, progress: failure.progress, spent: failure.spent },
        rows: vec![row],
        figure: Ranged { estimate: failed.estimate(), low: failed.low, high: failed.high },
    };
    [finding].into_iter().chain(remedies).collect()
}

/// Returns the largest cause of unfinished runs that the findings of a diagnosis name.
fn main_cause_of_failures(findings: &[Finding]) -> Option<&crate::experiment::causes::Cause> {
    for finding in findings {
        if let Claim::Loss(loss) = &finding.claim
            && loss.goal == RemedyGoal::Completion
        {
            let (main_cause, _) = &loss.causes[0];
            return Some(main_cause);
        }
    }
    None
}

/// Returns the changed assumption under which the advised team loses most time.
pub(super) fn sensitivity(summary: &SweepSummary) -> Option<Finding> {
    // This finds the greatest loss. Unlike `max_by`, it takes the first of equal studies.
    let study = summary.rests_on.iter().min_by(|a, b| b.worst_loss().total_cmp(&a.worst_loss()))?;
    let changes = study.weak_points();
    let rate_limit_change = changes.iter().find(|change| {
        change.path.starts_with("rate_limits") && change.time_lost >= RATE_LIMIT_PREFERENCE * study.worst_loss()
    });
    let change = rate_limit_change.or(changes.first())?;

    // The study lists the advised team first.
    let mut rows = vec![study.teams[0].point];
    if let Some(better_team) = change.team {
        rows.push(study.teams[better_team].point);
    }

    let claim = Claim::Sensitive(Sensitivity {
        path: change.path.clone(),
        value: change.changed.to_string(),
        is_doubled: change.is_doubled,
        time: study.time,
        time_saved: change.time_saved,
    });
    let time_lost = Interval { estimate: change.time_lost, half_width: change.time_lost_margin };
    Some(Finding { claim, rows, figure: time_lost.into() })
}
