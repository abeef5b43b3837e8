//! The time that elapsed from the start of the first run to the end of the last. It is less than the sum of the runs'
//! times if they overlap, and more if there are pauses between them.

use super::spending::Spending;
use crate::engine::Time;
use crate::trace::ledger::Ledger;

#[derive(Clone, Copy)]
pub(super) struct Period {
    pub(super) length: Time,
    pub(super) most_at_once: usize,
}

impl Period {
    /// Returns `None` unless all runs are timed by one clock. The `ledger` also counts those that are left out.
    pub(super) fn of_runs(runs: &[&Spending], ledger: &Ledger) -> Option<Period> {
        // Imprecise stamps can make runs seem to overlap by this much.
        let margin = ledger.stamps.unwrap_or_default().margin();
        let mut last_end = Time::ZERO;

        // An edge is a time, and whether a run starts then. At equal times, ends come first.
        let mut edges = Vec::with_capacity(2 * runs.len());
        for run in runs {
            let start = run.start.filter(|start| start.table_runs.is_none_or(|count| count == ledger.runs))?;
            edges.push((start.at, true));
            let end = start.at + run.elapsed.iter().copied().sum();
            edges.push((start.at.max(end - margin), false));
            last_end = last_end.max(end);
        }
        edges.sort_unstable();

        let mut open = 0_isize;
        let mut most_open = 1;
        for &(_, is_start) in &edges {
            open += if is_start { 1 } else { -1 };
            most_open = most_open.max(open);
        }
        Some(Period { length: last_end - edges.first()?.0, most_at_once: most_open.unsigned_abs() })
    }
}
