//! The evidence that further agents slow the others down, which is what Gunther's kappa stands for.
//!
//! A free fit finds a kappa on most curves that merely level off, because that is its only way to bend sharply. So a
//! fixed job gets a kappa only if its curve was seen to fall, or if its agents' work grows faster than their number.
//! Both tests miss an overhead that appears as waiting, until the curve falls.

use crate::experiment::batches::AdviceMetric;
use crate::experiment::summary::points::PointStore;
use crate::experiment::summary::verdict::JudgedTeam;
use crate::experiment::sweep::law_fits::{ends_in_long_plateau, judge};
use crate::scaling::shapes::judgement::CurveKind;
use crate::scaling::shapes::trend::{Trend, trend};

/// The work test passes if this share of the largest team's working time lies above the line through smaller teams.
const MIN_EXCESS_WORK: f64 = 0.05;

/// Returns true if these teams may have a kappa. They have workers, and are in ascending order.
pub(super) fn allows_kappa(store: &PointStore, teams: &[JudgedTeam]) -> bool {
    // Neither test applies to a job that grows with the team. No screen shows its fit.
    let is_scaled = teams.iter().any(|team| store.points[team.point].is_scaled);
    is_scaled || is_seen_to_fall(store, teams) || work_outgrows_team(store, teams)
}

pub(super) fn is_seen_to_fall(store: &PointStore, teams: &[JudgedTeam]) -> bool {
    // The store assumes an interval for a single random run.
    let speedup = |team: &JudgedTeam| {
        if store.has_known_noise(team.point) { Some(team.speedup) } else { store.points[team.point].speedup }
    };
    let speedups: Vec<_> = teams.iter().filter_map(|team| Some((f64::from(team.agents), speedup(team)?))).collect();
    matches!(trend(&speedups), Trend::Peak { .. })
}

/// The work test. An overhead for each worker puts the teams' working times on a straight line, and only an overhead
/// for each pair of workers lifts the largest team above it. The line passes through the smallest team and the largest
/// one with at most half the workers.
fn work_outgrows_team(store: &PointStore, teams: &[JudgedTeam]) -> bool {
    let [smallest, .., largest] = teams else { return false };
    let half = teams.iter().rfind(|team| team.workers <= largest.workers / 2);
    let Some(half) = half.filter(|half| half.workers > smallest.workers) else { return false };

    let working_s = |team: &JudgedTeam| store.points[team.point].working_s;
    let slope = (working_s(half) - working_s(smallest)) / f64::from(half.workers - smallest.workers);
    // Work that shrinks at first, as with smaller contexts, cannot go on shrinking in a straight line.
    let on_line = working_s(half) + slope.max(0.0) * f64::from(largest.workers - half.workers);
    working_s(largest) - on_line > MIN_EXCESS_WORK * working_s(largest)
}

/// Returns true if a kappa may be hidden from both tests: an overhead still grows at the largest team, and the curve
/// has not shown by a long plateau that this overhead is harmless.
pub(super) fn may_hide_kappa(store: &PointStore, teams: &[JudgedTeam]) -> bool {
    let [.., previous, largest] = teams else { return false };
    let point = &store.points[largest.point];
    if !point.overheads.grow_from(store.points[previous.point].overheads, point.is_scaled) {
        return false;
    }

    let sizes: Vec<_> =
        teams.iter().map(|team| (team.agents, team.speedup.estimate, store.points[team.point].scatter)).collect();
    let noise = |one: usize, other: usize| store.noise([teams[one].point, teams[other].point], AdviceMetric::Time);
    let (_, judgement) = judge(&sizes, CurveKind { may_grow: point.is_scaled, has_lead: point.has_lead }, &noise);
    !ends_in_long_plateau(&judgement, largest.agents)
}
