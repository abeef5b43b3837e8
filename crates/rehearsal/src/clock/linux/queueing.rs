//! Measures how long a run was held up because its threads had to wait for a core.

use std::time::{Duration, Instant};

use super::threads::Threads;
use crate::clock::shared::Traffic;
use crate::clock::{Clock, QueuedSeconds};

/// A thread that ends takes its counters with it, so at most this much of its life is missed.
const INTERVAL: Duration = Duration::from_millis(50);
/// With many threads, the samples are spaced so that they take at most one part in this many of a core.
const COST_FACTOR: u32 = 20;

pub(super) struct Queueing {
    last_sample: Instant,
    interval: Duration,
    /// The lateness of the stand-in at the last sample.
    late_seconds: f64,
    has_served: bool,
    /// The seconds since the last reply count as outside the calls until another follows.
    since_reply: f64,
    queued: QueuedSeconds,
}

impl Queueing {
    pub(super) fn new(clock: &Clock) -> Queueing {
        let traffic = clock.traffic();
        Queueing {
            last_sample: Instant::now(),
            interval: INTERVAL,
            late_seconds: traffic.late_seconds,
            has_served: traffic.wakeups > 0,
            since_reply: 0.0,
            queued: QueuedSeconds::default(),
        }
    }

    /// Takes a sample if one is due, and returns the time until the next.
    pub(super) fn sample(&mut self, threads: &mut Threads<'_>, clock: &Clock) -> Duration {
        if self.last_sample.elapsed() >= self.interval || (clock.traffic().wakeups > 0) != self.has_served {
            let started = Instant::now();
            self.total(threads, clock);
            self.interval = INTERVAL.max(started.elapsed() * COST_FACTOR).min(Duration::from_secs(1));
        }
        self.interval.saturating_sub(self.last_sample.elapsed())
    }

    /// Takes a sample, and returns the seconds so far.
    pub(super) fn total(&mut self, threads: &mut Threads<'_>, clock: &Clock) -> QueuedSeconds {
        threads.refresh();
        let delays = threads.take_delays();
        let Traffic { late_seconds, wakeups, .. } = clock.traffic();
        let sum = delays.sum + late_seconds - self.late_seconds;

        // Threads that wait side by side hold the run up only once. The kernel counts a wait when it ends, so a single
        // one can be longer than the interval.
        let most = self.last_sample.elapsed().as_secs_f64().max(delays.longest);
        if self.has_served {
            self.since_reply += sum.min(most);
        } else {
            self.queued.outside_calls += sum.min(most);
        }
        // Every reply is a little late.
        if late_seconds > self.late_seconds {
            self.queued.during_calls += std::mem::take(&mut self.since_reply);
        }

        self.has_served = wakeups > 0;
        self.late_seconds = late_seconds;
        self.last_sample = Instant::now();
        QueuedSeconds { outside_calls: self.queued.outside_calls + self.since_reply, ..self.queued }
    }
}
