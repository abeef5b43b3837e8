//! Relates the number of workers that the user stated for a recording to the slots that its times show.

use super::slots::{Slots, TaskSpan};
use super::stored::PoolForm;
use crate::engine::Time;

/// Slots that are this busy are a limit. If workers merely pause between their calls, the peak is rarely reached.
const LIMIT_BUSY_SHARE: f64 = 0.8;

/// How the workers of a pool use its slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlotsPerWorker {
    One,
    /// Something else keeps the pool at its recorded slots, however many workers it has.
    Capped,
    /// The slots grow in proportion to the workers, which make several calls at once, or pause between them.
    Proportional,
}

impl SlotsPerWorker {
    /// `spans` are the tasks of the largest stage, which `workers` ran in this many `slots`.
    pub(super) fn find(workers: usize, slots: usize, form: PoolForm, spans: &[TaskSpan], slack: Time) -> Self {
        if workers == slots {
            return SlotsPerWorker::One;
        }
        let has_queue = spans.len() > workers && !form.depends_on_size();
        let have_paused = has_queue && slots > 1 && Slots::fewest(spans, slack).busy_share() < LIMIT_BUSY_SHARE;
        if workers < slots || have_paused { SlotsPerWorker::Proportional } else { SlotsPerWorker::Capped }
    }
}
