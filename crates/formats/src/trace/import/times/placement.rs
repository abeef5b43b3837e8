//! Gives the steps of a request the starts that they have in a pool of slots.
//!
//! Real logs are irregular, so a stage takes the schedule of a pool only if that stays close to its written times.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::gaps::{Gaps, WrittenGap};
use super::stages::{Branch, Stage, most_at_once, plausible_sizes, sorted_ends};
use super::step::Step;
use crate::engine::Time;
use crate::trace::ledger::Stamps;

/// The repaired times of a request.
#[derive(Default)]
pub(super) struct RepairedRequest {
    /// The index of each step, and its start since the start of the request.
    pub(super) starts: Vec<(usize, Time)>,
    /// True if no pool explains one of the stages.
    pub(super) is_irregular: bool,
}

/// The steps of a stage, each with its start since the start of the stage.
type Placed<'a> = Vec<(Step<'a>, Time)>;

/// Places the stages one after another. `slots` is the usual size of the pool.
pub(super) fn place(stages: &[Stage<'_>], slots: usize, gaps: &Gaps, stamps: Stamps) -> RepairedRequest {
    let margin = stamps.margin().as_secs();
    let mut request = RepairedRequest::default();
    let mut now = Time::ZERO;

    for (number, stage) in stages.iter().enumerate() {
        if number > 0 {
            now += gaps.estimate(WrittenGap::before_stage(&stages[number - 1], stage, slots, margin));
        }
        let in_pool = in_best_pool(stage, slots, gaps, stamps);
        request.is_irregular |= in_pool.is_none();

        let stage_start = now;
        for (step, offset) in in_pool.unwrap_or_else(|| at_nearest_ends(stage, margin)) {
            request.starts.push((step.index, stage_start + offset));
            now = now.max(stage_start + offset + step.duration());
        }
    }
    request
}

/// Places a stage in the usual pool, or else in the pool that fits it best. Returns `None` if no pool fits.
fn in_best_pool<'a>(stage: &[Branch<'a>], usual_slots: usize, gaps: &Gaps, stamps: Stamps) -> Option<Placed<'a>> {
    let fit = |slots: usize, handover: Time| {
        let placed = in_pool(stage, slots, handover, gaps);
        let spread = spread_of_moves(&placed);
        (spread <= allowed_spread(&placed, slots, stamps)).then_some((placed, spread))
    };
    if let Some((placed, _)) = fit(usual_slots, Time::ZERO) {
        return Some(placed);
    }

    let margin = stamps.margin().as_secs();
    let ends = sorted_ends(stage);
    let sizes = plausible_sizes(most_at_once(stage.iter().flatten(), margin), stage.len());
    let fitting = sizes.filter_map(|slots| fit(slots, mean_handover(stage, &ends, slots).min(stamps.margin())));
    fitting.min_by(|(_, one), (_, other)| one.total_cmp(other)).map(|(placed, _)| placed)
}

/// Returns the mean time from the end of a branch to the start of the branch that takes its slot.
fn mean_handover(stage: &[Branch<'_>], sorted_ends: &[f64], slots: usize) -> Time {
    let queued = &stage[slots..];
    let total: f64 = queued.iter().zip(sorted_ends).map(|(branch, end)| branch[0].start - end).sum();
    Time::from_secs(total.max(0.0) / queued.len().max(1) as f64)
}

/// Starts each branch in the first free slot. A slot is free again `handover` after the end of its branch.
fn in_pool<'a>(stage: &[Branch<'a>], slots: usize, handover: Time, gaps: &Gaps) -> Placed<'a> {
    let mut free_times: BinaryHeap<Reverse<Time>> = vec![Reverse(Time::ZERO); slots.min(stage.len())].into();
    let mut placed = Vec::new();
    for branch in stage {
        let mut now = free_times.pop().map_or(Time::ZERO, |Reverse(free)| free);
        for (position, &step) in branch.iter().enumerate() {
            if position > 0 {
                now += gaps.estimate(WrittenGap::between(branch[position - 1], step));
            }
            placed.push((step, now));
            now += step.duration();
        }
        free_times.push(Reverse(now + handover));
    }
    placed
}

/// Returns the difference between the largest and the smallest move of a step, in seconds.
fn spread_of_moves(placed: &[(Step<'_>, Time)]) -> f64 {
    let moves = placed.iter().map(|(step, start)| step.start - start.as_secs());
    moves.clone().fold(f64::NEG_INFINITY, f64::max) - moves.fold(f64::INFINITY, f64::min)
}

/// Returns the largest `spread_of_moves` that imprecise times can explain. A step may move by the margin in either
/// direction, and the errors of rounded and of estimated durations add up along each slot.
fn allowed_spread(placed: &[(Step<'_>, Time)], slots: usize, stamps: Stamps) -> f64 {
    let rounding = stamps.duration_resolution().as_secs() / 2.0 * (placed.len() as f64 / slots as f64).sqrt();
    let doubts = placed.iter().map(|(step, _)| step.start_doubt() + step.end_doubt());
    let estimates = doubts.map(|doubt| doubt * doubt).sum::<f64>().sqrt();
    2.0 * (stamps.margin().as_secs() + rounding) + estimates
}

/// Places a stage that no pool explains. A step starts at the end of an earlier step, or else together with the step
/// before it, if that is within the margin of its written start. Any other step keeps its written start.
fn at_nearest_ends<'a>(stage: &[Branch<'a>], margin: f64) -> Placed<'a> {
    let mut steps: Vec<Step<'a>> = stage.iter().flatten().copied().collect();
    steps.sort_by(|one, other| one.start.total_cmp(&other.start));
    let origin = steps[0].start;

    let mut placed: Placed<'a> = Vec::with_capacity(steps.len());
    // The ends at which no step has started yet, the earliest on top.
    let mut open_ends: BinaryHeap<Reverse<Time>> = BinaryHeap::new();
    for (position, &step) in steps.iter().enumerate() {
        let written = step.start - origin;
        let is_near = |time: Time| (time.as_secs() - written).abs() <= margin;

        let mut near_ends = Vec::new();
        while let Some(&Reverse(end)) = open_ends.peek()
            && end.as_secs() <= written + margin
        {
            open_ends.pop();
            if is_near(end) {
                near_ends.push(end);
            }
        }

        // Several starts take the nearby ends in order. If ends are left over, the steps have waited for them too.
        let rivals = steps[position..].iter().take(near_ends.len()).filter(|later| later.start <= step.start + margin);
        let mut later_ends = near_ends.into_iter().rev().take(rivals.count()).rev();
        let previous_start = placed.last().map(|&(_, start)| start).filter(|&start| is_near(start));
        let start = later_ends.next().or(previous_start).unwrap_or_else(|| Time::from_secs(written));

        open_ends.extend(later_ends.chain([start + step.duration()]).map(Reverse));
        placed.push((step, start));
    }
    placed
}
