//! Finds the points and metrics that a check could not compare, and decides whether it may still pass.
//!
//! The *successor* of a recorded point is the point of the edited sweep that it is compared with.

use super::case::Case;
use super::verdict::{Reservation, Verdict};
use crate::experiment::baseline::{CheckVerdict, Overall, RecordedBaseline};

pub(super) fn find(case: &Case, stored: &RecordedBaseline, verdict: &Verdict) -> Vec<(Overall, Reservation)> {
    let mut gaps = Vec::new();
    if let Some(axis) = case.edits.unrelated_axes.first() {
        gaps.push((Overall::Inconclusive, Reservation::UnrelatedAxis(axis.clone())));
    } else if !case.edits.unmatched.is_empty() || verdict.points().is_empty() {
        gaps.push((Overall::Inconclusive, Reservation::UnmatchedPoints(case.edits.unmatched.len())));
    }
    gaps.extend(skipped_metrics(case, stored, verdict));
    gaps.extend(removed_sizes(case, verdict));

    // Without an edit, a gap has nothing to hide.
    if case.is_only_model_new() {
        for (overall, _) in &mut gaps {
            *overall = Overall::Pass;
        }
    }
    gaps
}

/// Finds the points at which time or cost could not be compared.
///
/// Only points that passed as equivalent matter. An identical point needs no comparison, and any other verdict is
/// reported anyway.
fn skipped_metrics(case: &Case, stored: &RecordedBaseline, verdict: &Verdict) -> Vec<(Overall, Reservation)> {
    let mut incomplete = Vec::new();
    let mut lacks_cost = false;
    for point in verdict.points().iter().filter(|point| point.verdict == CheckVerdict::Equivalent) {
        // A difference of means can be computed only if enough runs completed.
        if point.metrics.iter().any(|metric| metric.difference.is_none()) {
            incomplete.push(verdict.place(point));
        }
        lacks_cost |= point.cost().is_none();
    }

    let mut gaps = Vec::new();
    if !incomplete.is_empty() {
        // The check can still pass if time and cost were compared at some other point.
        let overall = if incomplete.len() == verdict.points().len() { Overall::Inconclusive } else { Overall::Pass };
        gaps.push((overall, Reservation::TooFewCompleted(incomplete)));
    }
    // A step-by-step comparison of two recordings covers the cost by itself.
    if lacks_cost && case.steps.is_none() && stored.has("cost") {
        gaps.push((Overall::Inconclusive, Reservation::PricesGone));
    }
    gaps
}

/// Returns a reservation if all compared team sizes have left the sweep. They are still simulated and compared.
fn removed_sizes(case: &Case, verdict: &Verdict) -> Option<(Overall, Reservation)> {
    let removed = &case.edits.unlisted_sizes;
    let are_all_removed = verdict.points().iter().all(|point| removed.contains(&point.agents));
    if case.has_sizes_of_job() || removed.is_empty() || !are_all_removed {
        return None;
    }
    // A baseline with just one team size describes the team in use. If that size is gone, it is unclear which of the
    // new sizes replaces it, so the check cannot pass.
    Some((if removed.len() == 1 { Overall::Inconclusive } else { Overall::Pass }, Reservation::NoComparedSize))
}
