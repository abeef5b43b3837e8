//! When a run began, compared with the other runs of its recording.

use serde_json::json;

use crate::engine::Time;
use crate::table::timestamp;
use crate::trace::model::{Header, Trace};

/// Header key for the start of a run on the clock of its table, if that clock does not count from 1970.
const TABLE_START: &str = "x.table_start";
/// A run that starts earlier than this may have a clock of its own.
const NEAR_ZERO: Time = Time::from_us(250_000);

impl Header {
    /// Returns the start of the run on a clock that other runs of its recording share, or `None` without such a clock.
    #[doc(hidden)]
    pub fn shared_start(&self) -> Option<SharedStart> {
        if let Some(origin) = timestamp::parse(&self.origin) {
            return Some(SharedStart { at: origin.at, table_runs: None });
        }
        let stored = self.extra.get(TABLE_START)?;
        let at = Time::from_us(stored["us"].as_u64()?).min(Time::LONGEST);
        Some(SharedStart { at, table_runs: Some(stored["runs"].as_u64()? as usize) })
    }
}

/// The start of a run on a clock that other runs share.
#[derive(Clone, Copy, Debug)]
pub struct SharedStart {
    pub at: Time,
    /// The number of runs in the table, if the clock is valid only within that table.
    pub table_runs: Option<usize>,
}

/// Stores the starts of the runs of a table whose times do not count from 1970. If most runs start near zero, each may
/// count from its own beginning, and nothing is stored.
pub(super) fn store_table_starts(traces: &mut [Trace], starts: &[Time]) {
    let runs = traces.len();
    let near_zero = starts.iter().filter(|start| **start < NEAR_ZERO).count();
    if runs < 2 || 2 * near_zero > runs {
        return;
    }
    for (trace, start) in traces.iter_mut().zip(starts) {
        trace.header.extra.set(TABLE_START, json!({ "us": start.as_us(), "runs": runs }));
    }
}
