//! Tells the page how far a sweep has come.

use std::sync::atomic::{AtomicU64, Ordering};

use brooks::internal::problem::Problems;
use brooks::{Answer, Job};

use crate::page;

/// Sweeps a job with this number of `runs` for each team, or else with its own.
pub(crate) fn sweep(job: &Job, runs: Option<u64>) -> Result<Answer<'_>, Problems> {
    let finished = AtomicU64::new(0);
    let answer = job.sweep_with_progress(runs, &|more, planned| {
        let done = finished.fetch_add(more, Ordering::Relaxed) + more;
        // An adaptive sweep can take more runs than it has planned.
        page::progress((done as f64 / planned.max(1) as f64).min(1.0));
    })?;

    // The search and the reruns follow, and their number is not known in advance.
    page::progress(1.0);
    Ok(answer)
}
