//! A model server whose calls slow each other down.

/// A server that serves a limited number of calls at once. Further calls wait in order of arrival.
///
/// While k calls are in service, each runs `1 + contention (k - 1)` times slower, so throughput follows Amdahl's law
/// with `contention` as the serial share.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct SharedServer {
    /// The most calls that can be in service at once; `None` if there is no limit.
    pub slots: Option<u32>,
    /// The fraction of a call's time that each further call in service adds to it.
    pub contention: f64,
}

impl SharedServer {
    /// Returns how many of these concurrent calls are in service.
    pub fn in_service(self, calls: f64) -> f64 {
        self.slots.map_or(calls, |slots| calls.min(slots.into()))
    }

    /// Returns how many times slower a call runs while this many are in service.
    pub fn slowdown(self, in_service: f64) -> f64 {
        1.0 + self.contention * (in_service - 1.0).max(0.0)
    }

    /// Returns the throughput with this many concurrent calls, relative to one call at a time.
    pub fn speedup(self, calls: f64) -> f64 {
        self.in_service(calls) / self.slowdown(self.in_service(calls))
    }

    /// Returns the speedup that no number of calls exceeds.
    pub fn greatest_speedup(self) -> f64 {
        self.slots.map_or(1.0 / self.contention, |slots| self.speedup(slots.into()))
    }

    /// Returns true if any of this many concurrent calls can take longer than it would alone.
    pub fn delays(self, calls: usize) -> bool {
        self.speedup(calls as f64) < calls as f64
    }
}
