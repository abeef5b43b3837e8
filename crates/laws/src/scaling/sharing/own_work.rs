//! The time that each recorded call would have taken alone, if it was recorded on a given server.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Calls that start within this many seconds count as sent together.
const TOGETHER_SECONDS: f64 = 0.1;
/// A call's own work is at least this many seconds, or its whole duration if the call was shorter.
const LEAST_WORK: f64 = 0.01;

/// A recorded call. Times are seconds on the clock of its server.
#[derive(Clone, Copy, Debug)]
pub struct TimedCall {
    pub start: f64,
    pub end: f64,
    /// Input and output tokens.
    pub tokens: Option<[f64; 2]>,
    /// Where tokens are unknown, calls of the same kind are assumed to do similar work.
    pub kind: u64,
}

/// Returns the indices of calls, which are sorted by start, in the order in which the server admitted them.
///
/// A server admits calls in the order of arrival. Among calls that were sent together, the call that ended first is
/// assumed to have been admitted first.
pub(super) fn admission_order(calls: &[TimedCall]) -> Vec<usize> {
    let mut order = Vec::with_capacity(calls.len());
    let mut is_admitted = vec![false; calls.len()];
    // The calls that have arrived, earliest end first. The bits of non-negative floats sort like the floats.
    let mut waiting = BinaryHeap::new();
    let mut next_arrival = 0;

    // Visit the calls in the order of arrival. Until the visited call is admitted, admit the first to end among the
    // waiting calls, which include those that were sent together with it.
    for oldest in 0..calls.len() {
        let latest_start = calls[oldest].start + TOGETHER_SECONDS;
        while next_arrival < calls.len() && calls[next_arrival].start <= latest_start {
            waiting.push(Reverse((calls[next_arrival].end.to_bits(), next_arrival)));
            next_arrival += 1;
        }

        while !is_admitted[oldest]
            && let Some(Reverse((_, first_to_end))) = waiting.pop()
        {
            is_admitted[first_to_end] = true;
            order.push(first_to_end);
        }
    }
    order
}

/// A call enters or leaves service.
struct ServiceEvent {
    time: f64,
    is_leaving: bool,
    /// The index of the call.
    index: usize,
}

/// When each call entered and left the service of a server with some number of slots.
pub(super) struct ServicePeriods<'a> {
    calls: &'a [TimedCall],
    /// Two events for each call, sorted by time.
    events: Vec<ServiceEvent>,
}

impl<'a> ServicePeriods<'a> {
    /// Admits the calls in `order` to a server with this many slots; `None` is no limit.
    pub(super) fn new(calls: &'a [TimedCall], order: &[usize], slots: Option<u32>) -> ServicePeriods<'a> {
        let mut events = Vec::with_capacity(2 * calls.len());
        // For each slot in use, the bits of the time at which it becomes free; earliest first.
        let mut busy_until = BinaryHeap::new();
        for &index in order {
            // If all slots are taken, the call waits for the first slot that becomes free.
            let is_full = slots.is_some_and(|slots| busy_until.len() as u32 == slots);
            let first_free = if is_full { busy_until.pop() } else { None };
            let slot_free_at = first_free.map_or(0.0, |Reverse(bits)| f64::from_bits(bits));

            let TimedCall { start, end, .. } = calls[index];
            busy_until.push(Reverse(end.max(slot_free_at).to_bits()));
            // On a server with too few slots, a call may have ended before its slot became free.
            let admitted_at = start.max(slot_free_at).min(end);
            events.push(ServiceEvent { time: admitted_at, is_leaving: false, index });
            events.push(ServiceEvent { time: end, is_leaving: true, index });
        }

        events.sort_by(|a, b| a.time.total_cmp(&b.time));
        ServicePeriods { calls, events }
    }

    /// Returns the seconds of each call without its wait and its slowdown.
    pub(super) fn own_work(&self, contention: f64) -> Vec<f64> {
        // `clock` advances at the speed of a call in service, so a call's work is the difference between the readings
        // when it leaves and when it enters.
        let mut clock_at_entry = vec![0.0; self.calls.len()];
        let mut work = vec![0.0; self.calls.len()];
        let mut clock = 0.0;
        let mut now = 0.0;
        let mut in_service = 0.0;

        for &ServiceEvent { time, is_leaving, index } in &self.events {
            if in_service > 0.0 {
                clock += (time - now) / (1.0 + contention * (in_service - 1.0));
            }
            now = time;

            if is_leaving {
                let TimedCall { start, end, .. } = self.calls[index];
                work[index] = (clock - clock_at_entry[index]).max(LEAST_WORK.min(end - start));
                in_service -= 1.0;
            } else {
                clock_at_entry[index] = clock;
                in_service += 1.0;
            }
        }
        work
    }
}
