//! Counts the runs that the threads of a pool simulate, so that a front end can show progress in any experiment.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::record::{IncidentKind, Metrics};

/// Finished runs are reported once they have made this many calls, refused ones included. That takes about 10 ms.
const CALLS_PER_REPORT: u64 = 20_000;

thread_local! {
    static ATTACHED: RefCell<Option<RunCounter>> = const { RefCell::new(None) };
}

/// A count of finished runs, which its clones share.
#[derive(Clone, Default)]
pub struct RunCounter(Arc<Counts>);

#[derive(Default)]
struct Counts {
    runs: AtomicU64,
    calls: AtomicU64,
    refusals: AtomicU64,
}

impl RunCounter {
    /// Counts the runs of the calling thread from now on.
    pub fn attach_to_thread(&self) {
        ATTACHED.set(Some(self.clone()));
    }

    pub fn runs(&self) -> u64 {
        self.0.runs.load(Ordering::Relaxed)
    }

    /// Returns true if the runs so far have had more refusals by a rate limit than calls.
    pub fn do_refusals_dominate(&self) -> bool {
        self.0.refusals.load(Ordering::Relaxed) > self.0.calls.load(Ordering::Relaxed)
    }
}

/// Finished runs that have not been reported yet. Reporting each short run would slow the threads down.
#[derive(Default)]
pub(crate) struct RunTally {
    pub(crate) runs: u64,
    calls: u64,
    refusals: u64,
}

impl RunTally {
    pub(crate) fn add(&mut self, run: &Metrics) {
        self.runs += 1;
        self.calls += run.begun_calls();
        self.refusals += u64::from(run.incidents.of(IncidentKind::CallRefused));
    }

    /// Returns true if the runs have taken long enough to be reported.
    pub(crate) fn is_due(&self) -> bool {
        self.calls + self.refusals >= CALLS_PER_REPORT
    }

    /// Moves the runs to the counter of the calling thread, if it has one.
    pub(super) fn publish(&mut self) {
        let tally = std::mem::take(self);
        ATTACHED.with_borrow(|counter| {
            if let Some(RunCounter(counts)) = counter {
                counts.runs.fetch_add(tally.runs, Ordering::Relaxed);
                counts.calls.fetch_add(tally.calls, Ordering::Relaxed);
                counts.refusals.fetch_add(tally.refusals, Ordering::Relaxed);
            }
        });
    }
}
