//! Computes how far the times at one point of a sweep depend on the way that the recording is interpreted.
//!
//! A recording does not always show which steps depend on each other: two calls that ran in sequence may or may not be
//! able to run at once. An ordering is one assumption about that. Simulating the extreme orderings gives a range for
//! each time.

use crate::experiment::PointResult;
use crate::prediction::what_if::as_workload::MISS;
use crate::prediction::what_if::workflow::question::{AxisValues, Question, RANGED, RequestStats};
use crate::scenario::{Node, RecordedRuns, TEAM_SIZE};
use crate::trace::workflow::{StepOrdering, Workflow};

/// The program's total work for a call is estimated as this multiple of the recorded gap between calls. The gap shows
/// only about half of the work. The rest happens during the call, where the client builds the request and parses the
/// reply.
const WORK_PER_GAP: f64 = 2.0;
/// Chains and a pool get a range if their times differ by more than this share. It is lower than for other orderings,
/// because nothing makes chains the more likely of the two.
const WIDE_POOL_RANGE: f64 = 0.05;

/// The lowest and the highest value of each time in [`RANGED`]: the mean, the median and the 95th percentile.
pub type TimeRanges = [Option<(f64, f64)>; 3];

/// The main reason for a wide range of times.
#[derive(Clone, Copy)]
pub enum Doubt {
    /// Some calls ran in sequence, and the recording does not show whether they could run at once.
    Calls,
    /// Some calls started as others ended, and may either form chains or have queued for a pool of slots.
    Pool,
    /// The scenario adds items, and the program's own work on these items may have to wait for a processor.
    Program,
}

/// The ranges of the times at one point.
#[derive(Default)]
pub(super) struct OrderingRanges {
    pub(super) ranges: TimeRanges,
    /// Set if the time that the point is judged by has a wide range.
    pub(super) doubt: Option<Doubt>,
}

/// Returns the range of each time. At the low end, all unordered work overlaps. At the high end, work overlaps only
/// where the recording shows it.
///
/// `row` is the result of `point`, in which each run has `requests` requests. `judged_time` is the index in `RANGED` of
/// the time that the point is judged by.
pub(super) fn over_orderings<'a>(
    question: Question<'a>,
    point: &AxisValues<'a>,
    row: &PointResult,
    runs: &RecordedRuns,
    requests: usize,
    judged_time: usize,
) -> OrderingRanges {
    let has_user_chosen_ordering = question.value(point, "workload.reading").is_some();
    if has_user_chosen_ordering {
        return OrderingRanges::default();
    }

    let mean_of = |metric: &str| row.metric(metric).map(|summary| summary.mean);
    let overlapping = simulate_ordering(question, point, runs, StepOrdering::Independent, "independent");
    let as_recorded = simulate_ordering(question, point, runs, StepOrdering::AsRecorded, "as_recorded");

    let mut processor_wait_s = 0.0;
    if let Some(items) = question.value(point, "workload.items").and_then(Node::whole)
        && let Some(calls_per_run) = mean_of("llm_calls")
    {
        let most_parallel_steps = runs.widest().max(items as usize);
        let usable_concurrency = (row.agents as usize).min(most_parallel_steps);
        processor_wait_s = processor_wait(runs, calls_per_run / requests as f64, usable_concurrency as f64);
    }

    let ranges: TimeRanges = std::array::from_fn(|index| {
        let likely_s = mean_of(RANGED[index])?;
        let overlapping_s = overlapping.and_then(|stats| stats.times[index]).unwrap_or(likely_s);
        let as_recorded_s = as_recorded.and_then(|stats| stats.times[index]).unwrap_or(likely_s);
        let low = overlapping_s.min(likely_s);
        let high = as_recorded_s.max(likely_s + processor_wait_s);
        Some((low, high))
    });
    let doubt = ranges[judged_time].and_then(|range| main_doubt(range, processor_wait_s, runs.may_have_pools()));
    OrderingRanges { ranges, doubt }
}

/// Returns the cause of most of a range's width, or `None` if the range is narrow enough.
fn main_doubt((low, high): (f64, f64), processor_wait_s: f64, may_have_pools: bool) -> Option<Doubt> {
    let (doubt, tolerance) = if processor_wait_s > (high - low) / 2.0 {
        (Doubt::Program, MISS)
    } else if may_have_pools {
        (Doubt::Pool, WIDE_POOL_RANGE)
    } else {
        (Doubt::Calls, MISS)
    };
    (high > low * (1.0 + tolerance)).then_some(doubt)
}

/// Simulates a point under another ordering. `name` is the value of `workload.reading` that selects the ordering.
/// Returns `None` if the ordering changes nothing or makes the scenario invalid.
fn simulate_ordering(
    question: Question<'_>,
    point: &AxisValues<'_>,
    runs: &RecordedRuns,
    ordering: StepOrdering,
    name: &str,
) -> Option<RequestStats> {
    if !runs.differs(ordering) {
        return None;
    }

    let stats = question.simulate(point, &[("workload.reading", Node::from(name))]);
    let was_recorded_in_sequence = ordering == StepOrdering::AsRecorded && runs.width() == 1;
    if stats.is_none() && was_recorded_in_sequence {
        // Under this ordering the workflow has no fan-out, so a point that sets a number of items is invalid. Such a
        // workflow would handle the items one after another, as with a concurrency of 1.
        return question.simulate(point, &[(TEAM_SIZE, Node::from(1))]);
    }
    stats
}

/// Returns the seconds that a request loses if the program has only one processor. The request makes `calls` calls, of
/// which up to `concurrency` run at once.
///
/// Only the calls and the concurrency beyond those of the recording count, because the recorded times already include
/// the waits of the recording.
fn processor_wait(runs: &RecordedRuns, calls: f64, concurrency: f64) -> f64 {
    let recorded_calls = runs.mean(|run| run.calls().count() as f64);
    let seconds_per_call = WORK_PER_GAP * runs.mean(Workflow::program_seconds) / recorded_calls;
    let added_calls = (calls - recorded_calls).max(0.0);
    let share_of_added_concurrency = (1.0 - f64::from(runs.width()) / concurrency).max(0.0);
    seconds_per_call * added_calls * share_of_added_concurrency
}
