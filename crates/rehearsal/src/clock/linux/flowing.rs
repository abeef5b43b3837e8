//! The flowing clock. It is the real clock plus an offset, which grows whenever the whole program waits.

use std::collections::BTreeMap;
use std::io::Result as IoResult;
use std::time::Duration;

use super::board::{Board, Slot};
use super::queueing::Queueing;
use super::survey::{Rest, Timer};
use super::threads::Threads;
use crate::clock::shared::MICROSECONDS;
use crate::clock::{Clock, Findings, FlowCause, Obstacle};
use crate::recorder::OutsideCalls;

/// A shorter wait is over before a jump could save anything.
const MIN_JUMP_SECONDS: f64 = 0.001;

pub(super) struct Flowing {
    cause: FlowCause,
    offset: f64,
    /// What the standing clock had left out before the first call and since the last.
    outside: OutsideCalls,
    /// The time on the standing clock when it started to flow, plus the jumps since.
    simulated_seconds: f64,
    /// The real time and the stand-in's exchanges at that moment.
    start: (f64, u64),
    /// The timers that were set at the last jump, and have not fired. Their own timeouts would come too late.
    timers: Vec<Timer>,
    /// The deadline for which each event loop of Node was last rung. They always depend on their bell.
    last_rung: BTreeMap<u32, f64>,
    queueing: Queueing,
    /// The real time that each obstacle has cost.
    lost_seconds: BTreeMap<Obstacle, f64>,
}

impl Flowing {
    /// Adds the `owed_seconds` to a standing clock, and lets it flow.
    pub(super) fn start(
        clock: &Clock,
        board: &Board,
        cause: FlowCause,
        owed_seconds: f64,
        outside: OutsideCalls,
    ) -> IoResult<Flowing> {
        let simulated_seconds = clock.now();
        let start = (clock.real_seconds(), clock.traffic().exchanges);
        let offset = simulated_seconds + owed_seconds - start.0;
        let queueing = Queueing::new(clock);
        board.flow(offset)?;
        clock.flow(offset);
        // The waits have no timeouts yet.
        board.ring_all();
        Ok(Flowing {
            cause,
            offset,
            outside,
            simulated_seconds,
            start,
            timers: Vec::new(),
            last_rung: BTreeMap::new(),
            queueing,
            lost_seconds: BTreeMap::new(),
        })
    }

    /// Jumps to the next reply or deadline. Returns false if there is none, or if it is too close.
    pub(super) fn jump(&mut self, clock: &Clock, board: &Board, rest: &Rest) -> IoResult<bool> {
        let seconds = rest.next_deadline().map_or(0.0, |next| next as f64 / MICROSECONDS - clock.now());
        if seconds <= MIN_JUMP_SECONDS {
            return Ok(false);
        }

        // The program must see the new time before it gets a reply.
        board.flow(self.offset + seconds)?;
        self.offset += seconds;
        self.simulated_seconds += seconds;
        clock.flow(self.offset);
        self.timers.clone_from(&rest.timers);
        Ok(true)
    }

    pub(super) fn count_obstacle(&mut self, obstacle: Obstacle, time: Duration) {
        *self.lost_seconds.entry(obstacle).or_default() += time.as_secs_f64();
    }

    /// Wakes whatever is due, and returns the seconds until this must be called again.
    pub(super) fn wake(&mut self, clock: &Clock, board: &Board, event_loops: &[u32], threads: &mut Threads<'_>) -> f64 {
        let until_sample = self.queueing.sample(threads, clock).as_secs_f64();
        let until_reply = clock.wake_due_handlers();

        let now = clock.now() * MICROSECONDS;
        for timer in self.timers.extract_if(.., |timer| timer.deadline as f64 <= now) {
            board.ring(timer.thread);
        }
        let mut next = self.timers.iter().map(|timer| timer.deadline as f64).fold(f64::INFINITY, f64::min);

        for &thread in event_loops {
            let Slot::Until(deadline) = board.slot(thread) else { continue };
            if deadline > now {
                next = next.min(deadline);
            } else if self.last_rung.insert(thread, deadline) != Some(deadline) {
                board.ring(thread);
            }
        }
        ((next - now) / MICROSECONDS).min(until_reply).min(until_sample)
    }

    /// Returns true if the program has made a call or got a reply under this clock.
    pub(super) fn has_met_calls(&self, clock: &Clock) -> bool {
        clock.traffic().exchanges != self.start.1
    }

    pub(super) fn into_findings(mut self, clock: &Clock, threads: &mut Threads<'_>) -> Findings {
        let seconds = clock.now();
        let real_seconds = clock.real_seconds() - self.start.0;
        let queued = self.queueing.total(threads, clock);

        // If the clock has flowed only while the program ended, that was a long exit.
        if !self.has_met_calls(clock) {
            let exit_s = self.outside.exit_s + (real_seconds - queued.outside_calls).max(0.0);
            let outside = OutsideCalls { exit_s, ..self.outside };
            return Findings { seconds: self.simulated_seconds, outside, is_exact: true, ..Findings::default() };
        }
        Findings {
            seconds,
            outside: OutsideCalls { exit_s: 0.0, ..self.outside },
            flow_cause: Some(self.cause),
            main_obstacle: self.lost_seconds.into_iter().max_by(|one, other| one.1.total_cmp(&other.1)),
            queued: Some(queued),
            ..Findings::default()
        }
    }
}
