//! The figures in the summary of a recorded program.

use std::collections::{BTreeMap, BTreeSet};

use super::call::{Call, peak_concurrency};
use super::event::{Failure, Status};
use super::limits::{LimitKind, OtherLimit};
use super::tasks::Placement;

/// The totals of a recorded program.
#[derive(Clone, Debug, Default)]
pub struct RecordedTotals {
    /// All attempts, including those that failed.
    pub calls: usize,
    pub failed: usize,
    /// True if most calls failed in the end. A call and its retries count once, and cancelled calls do not count.
    pub has_mostly_failed: bool,
    /// The successful calls whose reply did not state all of their tokens.
    pub without_tokens: usize,
    pub tasks: usize,
    /// The greatest number of calls that ran at once.
    pub peak: usize,
    /// From the start of the first call to the end of the last.
    pub seconds: f64,
    /// The latest limits per minute that were stated for each model.
    pub limits: BTreeMap<String, BTreeMap<LimitKind, u64>>,
    /// The stated limits that were left out, because they are not known to be per minute.
    pub ignored_limits: BTreeSet<LimitKind>,
    /// The stated limits that were left out, because they are for another period.
    pub other_limits: BTreeSet<OtherLimit>,
    /// When the requests started that are only hops of other calls, in order. Their replies must not be kept.
    pub hop_starts: Vec<f64>,
    /// The hosts that the program could not reach.
    pub unreachable: BTreeSet<String>,
    /// The clients whose model calls are missing.
    pub unseen: BTreeSet<String>,
    /// The hosts of the requests that were not for a model.
    pub called: BTreeSet<String>,
    /// The ports of this machine to which model calls went.
    pub local_ports: BTreeSet<u32>,
}

impl RecordedTotals {
    pub(super) fn new(calls: &[Call], placements: &[Placement], ignored_limits: BTreeSet<LimitKind>) -> RecordedTotals {
        let mut limits: BTreeMap<String, BTreeMap<LimitKind, u64>> = BTreeMap::new();
        for call in calls.iter().filter(|call| !call.limits.is_empty()) {
            let stated = call.limits.iter().map(|stated| (stated.kind, stated.limit));
            limits.entry(call.model.to_string()).or_default().extend(stated);
        }

        let start = calls.first().map_or(0.0, |call| call.start);
        let end = calls.iter().map(Call::end).fold(start, f64::max);
        let succeeded = calls.iter().filter(|call| call.status.is_success()).count();
        let cancelled = calls.iter().filter(|call| call.status == Status::Failure(Failure::Cancelled)).count();
        let first_attempts = placements.iter().filter(|placement| placement.attempt == 1).count();
        RecordedTotals {
            calls: calls.len(),
            failed: calls.len() - succeeded,
            has_mostly_failed: 2 * succeeded + cancelled < first_attempts,
            without_tokens: calls.iter().filter(|call| call.status.is_success() && lacks_tokens(call)).count(),
            tasks: placements.iter().map(|placement| placement.task).max().unwrap_or(0),
            peak: peak_concurrency(calls),
            seconds: end - start,
            limits,
            ignored_limits,
            other_limits: calls.iter().flat_map(|call| call.other_limits.iter().copied()).collect(),
            local_ports: calls.iter().filter_map(|call| call.local_port).collect(),
            ..RecordedTotals::default()
        }
    }
}

fn lacks_tokens(call: &Call) -> bool {
    call.usage.input.is_none() || (call.usage.output.is_none() && !call.is_embedding)
}
