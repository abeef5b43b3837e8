//! The standing clock. It delivers one event at a time, and counts what it leaves out.

use std::io::Result as IoResult;
use std::time::{Duration, Instant};

use super::board::Board;
use super::survey::Rest;
use super::threads::Threads;
use crate::clock::left_out::LeftOut;
use crate::clock::shared::MICROSECONDS;
use crate::clock::{FlowCause, Obstacle, Setup};

/// An event takes about this long, plus this much for each thread. The estimate does not depend on the machine's load.
const EVENT_SECONDS: f64 = 0.002;
const EVENT_SECONDS_PER_THREAD: f64 = 0.000_005;
/// The events may take this much longer than real time would.
const MAX_EXTRA_SECONDS: f64 = 10.0;
/// If nothing has changed for this long, something that the judge cannot see waits for time to pass. An example is a
/// large reply that the program reads only after a sleep.
const MAX_STUCK: Duration = Duration::from_secs(5);

pub(super) struct Standing {
    /// In microseconds.
    now: u64,
    pub(super) left_out: LeftOut,
    cpu_seconds: f64,
    /// The estimated real time of all events.
    event_seconds: f64,
    /// The last look, if it has found an unknown wait, and the threads' activity until then.
    last_unknown_wait: Option<(Instant, f64)>,
    /// The last change in the program's activity or in the stand-in's wakeups.
    last_change: (Instant, (f64, u64)),
}

impl Standing {
    pub(super) fn new() -> Standing {
        Standing {
            now: 0,
            left_out: LeftOut::default(),
            cpu_seconds: 0.0,
            event_seconds: 0.0,
            last_unknown_wait: None,
            last_change: (Instant::now(), (0.0, 0)),
        }
    }

    fn now_seconds(&self) -> f64 {
        self.now as f64 / MICROSECONDS
    }

    /// Delivers the next event.
    ///
    /// The requests of an instant are decided only after its last event, because each event may add one.
    pub(super) fn advance(&mut self, setup: &Setup, board: &Board, rest: &Rest, threads: usize) -> IoResult<()> {
        self.last_unknown_wait = None;
        self.event_seconds += EVENT_SECONDS + EVENT_SECONDS_PER_THREAD * threads as f64;
        let next = rest.next_deadline();
        if rest.stand_in.has_arrivals && next.is_none_or(|next| next > self.now) {
            setup.clock.admit_arrivals();
            return Ok(());
        }
        let Some(next) = next else { return Ok(()) };

        // The program must see the new time before it wakes.
        self.now = self.now.max(next);
        board.stand_at(self.now)?;
        setup.clock.stand_at(self.now);
        if rest.stand_in.next_deadline == Some(next) {
            setup.clock.wake_next_handler();
        } else if let Some(timer) = rest.timers.iter().min() {
            board.ring(timer.thread);
        }
        Ok(())
    }

    /// Notes a look that has found a thread at work, which includes reading from a slow disk and waiting for a core.
    pub(super) fn count_work(&mut self, has_seen_thread: bool) {
        self.last_unknown_wait = None;
        if has_seen_thread {
            self.last_change.0 = Instant::now();
        }
    }

    /// Counts the time since the last look if that has found such a wait too, apart from the threads' activity.
    pub(super) fn count_unknown_wait(&mut self, obstacle: Obstacle, threads: &Threads<'_>) {
        let active = threads.active_seconds();
        if let Some((then, active_then)) = self.last_unknown_wait.replace((Instant::now(), active)) {
            let seconds = then.elapsed().as_secs_f64() - (active - active_then);
            self.left_out.add_wait(seconds.max(0.0), obstacle);
        }
    }

    /// `cpu_seconds` is the total so far.
    pub(super) fn count_computing(&mut self, setup: &Setup, cpu_seconds: f64) {
        let seconds = cpu_seconds - std::mem::replace(&mut self.cpu_seconds, cpu_seconds);
        self.left_out.add_computing(seconds, setup.clock.traffic(), self.now_seconds());
    }

    /// Returns why the clock cannot stand any longer.
    pub(super) fn flow_cause(&mut self, setup: &Setup, threads: &Threads<'_>) -> Option<FlowCause> {
        let traffic = setup.clock.traffic();
        let activity = (threads.active_seconds() + self.cpu_seconds, traffic.wakeups);
        if activity != self.last_change.1 {
            self.last_change = (Instant::now(), activity);
        }

        if self.event_seconds > self.now_seconds() + MAX_EXTRA_SECONDS {
            Some(FlowCause::ManyEvents)
        } else if self.last_change.0.elapsed() > MAX_STUCK && self.last_unknown_wait.is_none() {
            Some(FlowCause::Obstacle(Obstacle::UnknownWait))
        } else {
            self.left_out.excess(self.now_seconds(), setup.longest_of(traffic.open_calls))
        }
    }
}
