//! The time that a rehearsed program spent waiting for a processor core.

use serde::{Deserialize, Serialize};

use crate::engine::Time;
use crate::trace::series::Launch;

/// How long the rehearsed runs at one size waited for a processor core, on average.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Queueing {
    pub during_calls_us: u64,
    pub outside_calls_us: u64,
}

impl Queueing {
    pub(super) fn mean(launches: &[Launch]) -> Queueing {
        let mean_us = |time: fn(&Launch) -> Option<Time>| {
            let sum = launches.iter().filter_map(time).map(Time::as_us).fold(0, u64::saturating_add);
            sum / launches.len().max(1) as u64
        };
        Queueing { during_calls_us: mean_us(Launch::queued), outside_calls_us: mean_us(Launch::queued_outside_calls) }
    }
}
