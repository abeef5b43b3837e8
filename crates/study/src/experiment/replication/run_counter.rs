//! Counts the runs that the threads of a pool simulate, so that a front end can show progress in any experiment.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

thread_local! {
    static ATTACHED: RefCell<Option<RunCounter>> = const { RefCell::new(None) };
}

/// A count of finished runs, which its clones share.
#[derive(Clone, Default)]
#[doc(hidden)]
pub struct RunCounter(Arc<AtomicU64>);

impl RunCounter {
    /// Counts the runs of the calling thread from now on.
    pub fn attach_to_thread(&self) {
        ATTACHED.set(Some(self.clone()));
    }

    pub fn runs(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// Adds runs to the counter of the calling thread, if it has one.
pub(super) fn count_runs(runs: u64) {
    ATTACHED.with_borrow(|counter| {
        if let Some(counter) = counter {
            counter.0.fetch_add(runs, Ordering::Relaxed);
        }
    });
}
