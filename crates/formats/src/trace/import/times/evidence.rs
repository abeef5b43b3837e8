//! Finds the precision of a log's times, and decides which requests need a repair.

use std::collections::{BTreeMap, BTreeSet};

use super::delays::TOLERATED_OVERLAP;
use super::stages::{ParallelRoles, most_at_once};
use super::step::{Step, WrittenRequest, WrittenStep};
use crate::engine::Time;
use crate::trace::ledger::{JITTER, Stamps};

/// Resolutions in microseconds, each with the number of different values that must be its multiples. Finer values are
/// such multiples by chance in fewer than 1 of 1,000 logs.
const RESOLUTIONS: [(u32, usize); 5] = [(60_000_000, 2), (1_000_000, 1), (100_000, 3), (10_000, 3), (1000, 1)];
/// A duration that is no multiple of this many microseconds comes from a clock.
const ROUND_DURATION_US: u64 = 100_000;
/// Whole seconds come from a clock if a role has `MIN_DISTINCT_DURATIONS` different ones in a log of `MIN_CALLS` calls.
const MIN_DISTINCT_DURATIONS: usize = 3;
const MIN_CALLS: usize = 12;
const SECOND: Time = Time::from_us(1_000_000);

/// Allows for one microsecond, by which a time that was read from a float can be off.
fn is_multiple(time: Time, unit_us: u64) -> bool {
    (time.as_us() + 1) % unit_us <= 2
}

/// Returns the coarsest resolution of which all times are multiples, in microseconds.
pub(in crate::trace::import) fn resolution_us(times: &(impl Iterator<Item = Time> + Clone)) -> u32 {
    for (resolution, values_needed) in RESOLUTIONS {
        let unit = u64::from(resolution);
        if times.clone().any(|time| !is_multiple(time, unit)) {
            continue;
        }

        let mut distinct = BTreeSet::new();
        for multiple in times.clone().map(|time| (time.as_us() + 1) / unit).filter(|&multiple| multiple > 0) {
            distinct.insert(multiple);
            if distinct.len() == values_needed {
                return resolution;
            }
        }
    }
    1
}

fn timed_steps(requests: &[WrittenRequest]) -> impl Iterator<Item = &WrittenStep> + Clone {
    requests.iter().flat_map(|request| &request.steps).filter(|step| !step.is_untimed)
}

/// Returns the resolutions of the stamps and of the durations.
pub(super) fn precision(requests: &[WrittenRequest]) -> Stamps {
    let steps = timed_steps(requests);
    let of_starts = resolution_us(&steps.clone().map(|step| step.start));
    let of_ends = resolution_us(&steps.clone().map(|step| step.end));
    Stamps {
        resolution_us: of_starts.max(of_ends),
        duration_resolution_us: resolution_us(&steps.map(|step| step.end - step.start)),
        ..Stamps::default()
    }
}

/// Returns true if nearly all later steps start just after another step ends. If only the starts or only the ends were
/// rounded, that would be rare, so their round values are exact.
pub(super) fn has_exact_handovers(requests: &[WrittenRequest]) -> bool {
    const MIN_HANDOVERS: usize = 3;
    const MIN_EXACT_PERCENT: usize = 90;

    let mut handovers = 0;
    let mut exact = 0;
    for request in requests {
        let steps = timed_steps(std::slice::from_ref(request));
        let first_start = steps.clone().map(|step| step.start).min().unwrap_or_default();
        let mut ends: Vec<Time> = steps.clone().map(|step| step.end).collect();
        ends.sort_unstable();

        for step in steps.filter(|step| step.start > first_start + JITTER && step.end > step.start) {
            let last_end = ends[..ends.partition_point(|&end| end <= step.start)].last();
            handovers += 1;
            exact += usize::from(last_end.is_some_and(|&end| step.start - end <= JITTER));
        }
    }
    handovers >= MIN_HANDOVERS && 100 * exact >= MIN_EXACT_PERCENT * handovers
}

pub(super) struct Finding {
    /// True if the log has lost a part of its times to rounding.
    pub(super) is_coarse: bool,
    /// For each request, whether its times must be repaired.
    pub(super) needs_repair: Vec<bool>,
}

/// Decides what to repair. `ordered` holds the steps of each of the `requests`.
pub(super) fn examine(
    requests: &[WrittenRequest],
    ordered: &[Vec<Step<'_>>],
    roles: &ParallelRoles,
    stamps: Stamps,
    has_both_stamps: bool,
) -> Finding {
    let margin = stamps.margin().as_secs();
    let mut needs_repair: Vec<bool> = ordered.iter().map(|steps| has_slight_overlap(steps, margin)).collect();
    let mut is_coarse = false;

    if stamps.is_coarse() {
        // Rounding a start and an end alike keeps their order, so the overlaps in such a log are real.
        let keeps_order = has_both_stamps && stamps.duration_resolution() >= stamps.resolution();
        // Round times that contradict nothing may be exact, as in a log that was written by hand.
        let has_contradiction = !has_both_stamps && needs_repair.contains(&true);
        is_coarse = are_measured(requests, stamps) || has_contradiction;
        needs_repair.fill(is_coarse && !keeps_order);
    } else if stamps.delay > Time::ZERO {
        needs_repair = requests.iter().map(|request| !request.is_nested).collect();
    } else {
        for (needs_repair, request) in needs_repair.iter_mut().zip(requests) {
            *needs_repair &= !request.is_nested;
        }
        if needs_repair.contains(&true) && !are_overlaps_misleading(ordered, roles, margin) {
            needs_repair.fill(false);
        }
    }

    // An estimated duration does not fit into the time that its call really had.
    for (needs_repair, request) in needs_repair.iter_mut().zip(requests) {
        *needs_repair |= request.steps.iter().any(|step| step.is_untimed);
    }
    Finding { is_coarse, needs_repair }
}

/// Returns true if the durations vary as those of real calls do.
pub(super) fn are_measured(requests: &[WrittenRequest], stamps: Stamps) -> bool {
    let calls = timed_steps(requests).filter(|step| step.is_call && step.end > step.start);
    let has_fine_duration = calls.clone().any(|call| !is_multiple(call.end - call.start, ROUND_DURATION_US));
    if has_fine_duration {
        return calls.count() > 1;
    }
    if stamps.resolution() < SECOND || calls.clone().count() < MIN_CALLS {
        return false;
    }

    let mut durations_by_role: BTreeMap<u64, BTreeSet<Time>> = BTreeMap::new();
    for call in calls {
        durations_by_role.entry(call.role).or_default().insert(call.end - call.start);
    }
    durations_by_role.values().any(|durations| durations.len() >= MIN_DISTINCT_DURATIONS)
}

/// Returns true if a step starts shortly before another step ends.
fn has_slight_overlap(steps: &[Step<'_>], margin: f64) -> bool {
    let mut ends: Vec<f64> = steps.iter().map(|step| step.end).collect();
    ends.sort_unstable_by(f64::total_cmp);

    steps.iter().any(|step| {
        // The tolerance is widened by a microsecond, because times are not exact as floats.
        let first = ends.partition_point(|&end| end <= step.start + TOLERATED_OVERLAP + 1e-6);
        let nearby = ends[first..].iter().take(2).filter(|&&end| end <= step.start + margin).count();
        let includes_own_end = (TOLERATED_OVERLAP..=margin).contains(&(step.end - step.start));
        nearby > usize::from(includes_own_end)
    })
}

/// Returns true if slight overlaps of calls would change the graph: they add a slot, or they join two roles that never
/// run together otherwise. In a busy log with exact times, other slight overlaps occur by chance.
fn are_overlaps_misleading(ordered: &[Vec<Step<'_>>], roles: &ParallelRoles, margin: f64) -> bool {
    let mut written_slots = 0;
    let mut certain_slots = 0;
    for steps in ordered {
        let mut calls: Vec<Step<'_>> = steps.iter().copied().filter(|step| step.written.is_call).collect();
        calls.sort_by(|one, other| one.start.total_cmp(&other.start));
        if joins_sequential_roles(&calls, roles, margin) {
            return true;
        }
        written_slots = written_slots.max(most_at_once(calls.iter(), TOLERATED_OVERLAP));
        certain_slots = certain_slots.max(most_at_once(calls.iter(), margin));
    }
    written_slots > certain_slots
}

/// Returns true if one of the calls, which are sorted by start, slightly overlaps a call that it never runs beside.
fn joins_sequential_roles(calls: &[Step<'_>], roles: &ParallelRoles, margin: f64) -> bool {
    let Some(mut last_to_end) = calls.first().copied() else { return false };
    for &call in &calls[1..] {
        let overlap = last_to_end.end - call.start;
        // Calls that are shorter than the margin can never show a longer overlap.
        let are_long = call.duration().min(last_to_end.duration()).as_secs() > 2.0 * margin;
        let run_together = roles.group(call).is_some() && roles.group(call) == roles.group(last_to_end);
        if overlap > TOLERATED_OVERLAP && are_long && !run_together {
            return true;
        }
        if call.end > last_to_end.end {
            last_to_end = call;
        }
    }
    false
}
