//! Estimates how late the stamps of a log are.
//!
//! A logger that stamps a row up to 400 ms after its call makes calls in sequence overlap by up to 400 ms. So do two
//! clocks that differ. Such a log has *handovers*, where one call follows another, that often overlap a little and never
//! much. Calls that really run together overlap by any amount.

use std::collections::BTreeSet;

use super::step::{WrittenRequest, WrittenStep};
use crate::engine::Time;
use crate::scaling::median;
use crate::trace::ledger::{JITTER, Stamps};

/// The inference of graphs ignores overlaps up to this many seconds.
pub(super) const TOLERATED_OVERLAP: f64 = 0.01;
/// The longest overlap in seconds that a delay explains, if a call has one stamp and a duration.
const LONGEST_WITH_ONE_STAMP: f64 = 1.0;
/// The same if both stamps are written, which a program usually takes from one clock as the call starts and ends.
const LONGEST_WITH_BOTH_STAMPS: f64 = 0.5;
/// A delay explains an overlap of up to this share of a call.
const SLIGHT_SHARE: f64 = 1.0 / 3.0;
/// With the rounding of the stamps, that overlap may be up to this share.
const ROUNDED_SHARE: f64 = 0.5;
/// Overlaps of up to this share of a call need no repetition to be believed.
const TINY_SHARE: f64 = 0.1;
/// A handover is *tight* if its pause is at most this multiple of the longest overlap.
const TIGHT_FACTOR: f64 = 1.5;
/// Random delays make half of the tight handovers overlap. At least this share of them must.
const MIN_OVERLAPPING_SHARE: f64 = 0.2;
/// Handovers within one role count only if there is one for this many calls.
const MAX_CALLS_PER_HANDOVER: usize = 10;

/// The evidence that a set of handovers must give.
#[derive(Clone, Copy)]
struct Burden {
    overlaps: usize,
    tight_share: f64,
}

/// For roles that never run together otherwise.
const BETWEEN_ROLES: Burden = Burden { overlaps: 2, tight_share: 0.0 };
/// Calls that arrive at random also overlap a little now and then, but most of their handovers are not tight.
const WITHIN_ROLE: Burden = Burden { overlaps: 3, tight_share: 0.6 };

/// A model call, with its times in seconds.
#[derive(Clone, Copy)]
struct Call {
    role: u64,
    start: f64,
    end: f64,
}

impl Call {
    fn new(step: &WrittenStep) -> Call {
        Call { role: step.role, start: step.start.as_secs(), end: step.end.as_secs() }
    }
}

#[derive(Clone, Copy)]
struct Handover {
    /// The seconds by which the later call starts before the earlier call ends. It is negative for a pause.
    overlap: f64,
    /// The duration of the shorter call.
    duration: f64,
}

/// The overlaps that imprecise stamps may explain, in seconds.
#[derive(Clone, Copy)]
struct Allowance {
    rounding: f64,
    longest_delay: f64,
}

impl Allowance {
    fn explains(self, Handover { overlap, duration }: Handover) -> bool {
        let delay = self.longest_delay.min(SLIGHT_SHARE * duration);
        overlap <= (self.rounding + delay).min(ROUNDED_SHARE * duration)
    }
}

/// Returns the width of the interval in which the delays of the stamps lie, or zero if the margin of `stamps` covers
/// them.
pub(super) fn estimate(requests: &[WrittenRequest], stamps: Stamps, has_both_stamps: bool) -> Time {
    // Among nested requests, a few are flat because they failed early. They are too few to speak for the whole log.
    let nested_steps = requests.iter().filter(|request| request.is_nested).flat_map(|request| &request.steps);
    let nested_calls = nested_steps.filter(|step| step.is_call).count();

    let flat_requests = requests.iter().filter(|request| !request.is_nested);
    let requests: Vec<Vec<Call>> = flat_requests.map(sorted_calls).filter(|calls| calls.len() > 1).collect();
    let allowance = Allowance {
        rounding: (stamps.margin() - JITTER).as_secs(),
        longest_delay: if has_both_stamps { LONGEST_WITH_BOTH_STAMPS } else { LONGEST_WITH_ONE_STAMP },
    };

    let Barriers { between_roles, after_lone_calls } = Barriers::find(&requests, allowance);
    let mut delay = implied_delay(&between_roles, BETWEEN_ROLES, allowance);

    // Coarse stamps blur the calls of one role too much to show a delay.
    if !stamps.is_coarse() {
        let calls = nested_calls + requests.iter().map(Vec::len).sum::<usize>();
        for handovers in [after_lone_calls, in_smallest_pool(&requests, allowance)] {
            if MAX_CALLS_PER_HANDOVER * handovers.len() >= calls {
                delay = delay.max(implied_delay(&handovers, WITHIN_ROLE, allowance));
            }
        }
    }
    Time::from_secs(delay)
}

/// Returns the timed calls of a request by start. Tools are left out, since one can start while a reply is streamed.
fn sorted_calls(request: &WrittenRequest) -> Vec<Call> {
    let timed = request.steps.iter().filter(|step| step.is_call && !step.is_untimed && step.end > step.start);
    let mut calls: Vec<Call> = timed.map(Call::new).collect();
    calls.sort_by(|one, other| one.start.total_cmp(&other.start));
    calls
}

/// The handovers to calls that start when all earlier calls have ended, or nearly so.
struct Barriers {
    between_roles: Vec<Handover>,
    /// Handovers within a role, from a call that ran alone.
    after_lone_calls: Vec<Handover>,
}

impl Barriers {
    fn find(requests: &[Vec<Call>], allowance: Allowance) -> Barriers {
        let mut by_roles: Vec<((u64, u64), Handover)> = Vec::new();
        let mut parallel_roles = BTreeSet::new();
        let mut after_lone_calls = Vec::new();

        for calls in requests {
            let mut last_to_end = calls[0];
            // Among the calls since the last barrier, the end before that of `last_to_end`.
            let mut previous_end: Option<f64> = None;
            for &call in &calls[1..] {
                let roles = (call.role.min(last_to_end.role), call.role.max(last_to_end.role));
                let duration = (call.end - call.start).min(last_to_end.end - last_to_end.start);
                let handover = Handover { overlap: last_to_end.end - call.start, duration };

                if allowance.explains(handover) {
                    let took_other_slot = previous_end.is_some_and(|end| is_prompt(call.start - end));
                    if call.role != last_to_end.role && !took_other_slot {
                        by_roles.push((roles, handover));
                    } else if previous_end.is_none() {
                        after_lone_calls.push(handover);
                    }
                    previous_end = None;
                } else {
                    parallel_roles.insert(roles);
                    previous_end = Some(previous_end.unwrap_or(0.0).max(call.end.min(last_to_end.end)));
                }
                if call.end > last_to_end.end {
                    last_to_end = call;
                }
            }
        }

        let sequential = by_roles.into_iter().filter(|(roles, _)| !parallel_roles.contains(roles));
        Barriers { between_roles: sequential.map(|(_, handover)| handover).collect(), after_lone_calls }
    }
}

/// Returns true if a pause of so many seconds is that of a call which starts at once, in a log with exact times.
fn is_prompt(pause: f64) -> bool {
    (-TOLERATED_OVERLAP..=JITTER.as_secs()).contains(&pause)
}

/// Returns the handovers in the smallest pool that the calls overfill only slightly. With `k` slots, start number
/// `i + k` follows end number `i`.
fn in_smallest_pool(requests: &[Vec<Call>], allowance: Allowance) -> Vec<Handover> {
    let durations: Vec<f64> = requests.iter().flatten().map(|call| call.end - call.start).collect();
    let Some(duration) = median(&durations) else { return Vec::new() };

    let mut sorted_ends = Vec::with_capacity(requests.len());
    let mut slots = 1;
    for calls in requests {
        let mut ends: Vec<f64> = calls.iter().map(|call| call.end).collect();
        ends.sort_unstable_by(f64::total_cmp);
        for (index, call) in calls.iter().enumerate() {
            while index >= slots
                && !allowance.explains(Handover { overlap: ends[index - slots] - call.start, duration })
            {
                slots += 1;
            }
        }
        sorted_ends.push(ends);
    }

    let queued = requests.iter().zip(&sorted_ends).flat_map(|(calls, ends)| calls.iter().skip(slots).zip(ends));
    queued.map(|(call, end)| Handover { overlap: end - call.start, duration }).collect()
}

/// Returns the delay in seconds that some handovers show, or zero if they do not meet the `burden`.
fn implied_delay(handovers: &[Handover], burden: Burden, allowance: Allowance) -> f64 {
    let longest = handovers.iter().map(|handover| handover.overlap).fold(0.0, f64::max);
    if longest <= allowance.rounding + JITTER.as_secs() {
        return 0.0;
    }

    let mut overlapping = handovers.iter().filter(|handover| handover.overlap > TOLERATED_OVERLAP);
    let overlaps = overlapping.clone().count();
    let tight = handovers.iter().filter(|handover| -handover.overlap <= TIGHT_FACTOR * longest).count();
    let is_plain =
        tight == handovers.len() && overlapping.all(|handover| handover.overlap <= TINY_SHARE * handover.duration);
    let is_regular = overlaps as f64 >= MIN_OVERLAPPING_SHARE * tight as f64
        && tight as f64 >= burden.tight_share * handovers.len() as f64;
    if !is_regular || (overlaps < burden.overlaps && !is_plain) {
        return 0.0;
    }

    // An overlap is the difference of two delays. The longest of four is about half as long as the delays can be.
    let shortfall = (2.0 / (overlaps as f64).sqrt()).min(1.0);
    (1.0 + shortfall) * (longest - allowance.rounding)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trace::import::times::evidence::precision;

    /// Returns a request whose calls have one role, and these starts and ends in seconds.
    fn request(times: &[(f64, f64)], is_nested: bool) -> WrittenRequest {
        let steps = times.iter().enumerate().map(|(position, &(start, end))| WrittenStep {
            role: 0,
            start: Time::from_secs(start),
            end: Time::from_secs(end),
            is_stamped_at_end: false,
            position,
            tokens: [100, 10],
            is_call: true,
            has_failed: false,
            is_untimed: false,
        });
        WrittenRequest { steps: steps.collect(), is_nested }
    }

    #[test]
    fn overlaps_in_a_few_flat_requests_show_no_delay_in_a_log_of_nested_ones() {
        let overlapping = [(0.001, 3.212), (2.953, 6.107), (5.871, 9.034), (8.762, 12.019)];
        let mut requests = vec![request(&overlapping, false)];
        assert!(estimate(&requests, precision(&requests), true) > Time::ZERO);

        requests.extend((0..20).map(|_| request(&[(0.001, 3.212), (3.213, 6.107)], true)));
        assert_eq!(estimate(&requests, precision(&requests), true), Time::ZERO);
    }
}
