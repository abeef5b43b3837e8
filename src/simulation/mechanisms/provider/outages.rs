//! Outages of the provider: an alternating renewal process that is the same for every call of a run.

use crate::engine::{Keys, Purpose, Sampler, Samplers, Time, key_of};
use crate::team::Outage;

/// The draws of an outage, by number.
const GAP: u64 = 0;
const LENGTH: u64 = 1;
/// Shortest time between two outages, so that a run has finitely many.
const SHORTEST_GAP: Time = Time::from_us(1_000);

/// Outages of a run, drawn as far as they were asked for.
#[derive(Clone, Debug)]
pub(super) struct Outages {
    every: Sampler,
    lasts: Sampler,
    /// Begin and end of each, in order.
    drawn: Vec<(Time, Time)>,
    /// End of the last outage that a call has met.
    met_until: Time,
}

impl Outages {
    pub(super) fn new(outage: &Outage, samplers: &Samplers) -> Outages {
        Outages {
            every: samplers.get(&outage.every.scaled(1e6)),
            lasts: samplers.get(&outage.lasts.scaled(1e6)),
            drawn: Vec::new(),
            met_until: Time::ZERO,
        }
    }

    pub(super) fn clear(&mut self) {
        self.drawn.clear();
        self.met_until = Time::ZERO;
    }

    /// Notes that a call has run into the current outage, and returns true if it is the first to do so.
    pub(super) fn meet(&mut self, keys: &Keys, now: Time) -> bool {
        let is_first = now >= self.met_until;
        if is_first {
            self.met_until = self.next(keys, now).1;
        }
        is_first
    }

    /// Returns begin and end of the first outage that ends after a time.
    pub(super) fn next(&mut self, keys: &Keys, after: Time) -> (Time, Time) {
        let mut last = self.drawn.last().copied().unwrap_or_default();
        while last.1 <= after && last.1 < Time::MAX {
            let draws = keys.stream_nth(Purpose::Mishap, const { key_of("outage") }, self.drawn.len() as u64);
            let begin = last.1 + Time::from_us_f64(self.every.at(draws.nth(GAP))).max(SHORTEST_GAP);
            last = (begin, begin + Time::from_us_f64(self.lasts.at(draws.nth(LENGTH))));
            self.drawn.push(last);
        }
        let next = self.drawn.partition_point(|&(_, end)| end <= after);
        self.drawn.get(next).copied().unwrap_or((Time::MAX, Time::MAX))
    }
}
