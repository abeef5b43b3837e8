//! Adds up the time that a standing clock leaves out, and decides when that is too much.
//!
//! It counts CPU time and real waits, because neither grows on a busy machine.

use brooks_base::calls::left_out_allowance;

use super::shared::Traffic;
use super::{FlowCause, Obstacle};
use crate::recorder::OutsideCalls;

/// A program whose computing takes this share of the simulated time, plus these seconds, is limited by its core.
const BUSY_SHARE: f64 = 0.5;
const BUSY_SECONDS: f64 = 1.0;
/// Imports take less. A longer start-up may be a loop that waits for a timer.
const MAX_START_UP_SECONDS: f64 = 30.0;

#[derive(Default)]
pub(super) struct LeftOut {
    /// The CPU time and the real waits of the whole run.
    spent_s: f64,
    /// What was spent before the first request.
    start_up_s: Option<f64>,
    /// What was spent before the latest request or reply.
    before_exit_s: f64,
    exchanges: u64,
    /// The simulated time of the first request.
    first_call_s: f64,
    /// The CPU time since the first request.
    busy_s: f64,
    /// How much of it has delayed the run.
    delay_s: f64,
    open_calls: usize,
    /// The real waits, how much of them has delayed the run, and the latest reason for one.
    waited_s: f64,
    wait_delay_s: f64,
    last_wait: Option<Obstacle>,
}

impl LeftOut {
    /// Adds CPU time that was used at the simulated time `now_s`.
    pub(super) fn add_computing(&mut self, seconds: f64, traffic: Traffic, now_s: f64) {
        self.spent_s += seconds;
        self.open_calls = traffic.open_calls;
        if self.start_up_s.is_some() {
            self.busy_s += seconds;
            self.delay_s += self.delay_by(seconds);
        } else if traffic.exchanges > 0 {
            self.start_up_s = Some(self.spent_s);
            self.first_call_s = now_s;
            self.waited_s = 0.0;
            self.wait_delay_s = 0.0;
        }

        if traffic.exchanges != self.exchanges {
            self.exchanges = traffic.exchanges;
            self.before_exit_s = self.spent_s;
        }
    }

    /// Adds real time in which nothing ran, but the end of a wait was not known.
    pub(super) fn add_wait(&mut self, seconds: f64, obstacle: Obstacle) {
        self.spent_s += seconds;
        self.waited_s += seconds;
        self.wait_delay_s += self.delay_by(seconds);
        self.last_wait = Some(obstacle);
    }

    /// Computing or a tool delays its own thread, and none of the calls that are open. So with nine open calls, a
    /// second of it delays the run by a tenth of a second.
    fn delay_by(&self, seconds: f64) -> f64 {
        seconds / (1 + self.open_calls) as f64
    }

    /// Returns why the clock must flow. The run is expected to go on for at least `call_s`.
    pub(super) fn excess(&self, now_s: f64, call_s: f64) -> Option<FlowCause> {
        let has_started = self.start_up_s.is_some();
        let span_s = if has_started { now_s - self.first_call_s + call_s } else { 0.0 };
        if self.delay_s + self.waited_s > left_out_allowance(span_s) {
            let wait = self.last_wait.clone().filter(|_| self.waited_s > self.delay_s);
            return Some(FlowCause::Obstacle(wait.unwrap_or(Obstacle::Computing)));
        }

        let is_bound = self.busy_s > BUSY_SECONDS + BUSY_SHARE * span_s;
        let is_stuck = !has_started && self.spent_s > MAX_START_UP_SECONDS;
        (is_bound || is_stuck).then_some(FlowCause::Obstacle(Obstacle::Computing))
    }

    /// Returns the seconds by which the clock must advance when it starts to flow.
    pub(super) fn owed_seconds(&self) -> f64 {
        if self.start_up_s.is_some() { self.delay_s.max(0.0) + self.wait_delay_s } else { self.spent_s.max(0.0) }
    }

    pub(super) fn outside_calls(&self) -> OutsideCalls {
        OutsideCalls {
            start_up_s: self.start_up_s.unwrap_or(0.0).max(0.0),
            exit_s: (self.spent_s - self.before_exit_s).max(0.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const COMPUTING: Option<FlowCause> = Some(FlowCause::Obstacle(Obstacle::Computing));

    fn traffic(exchanges: u64, open_calls: usize) -> Traffic {
        Traffic { exchanges, open_calls, ..Traffic::default() }
    }

    fn after_start_up(seconds: f64) -> LeftOut {
        let mut left_out = LeftOut::default();
        left_out.add_computing(seconds, traffic(0, 0), 0.0);
        assert_eq!(left_out.excess(0.0, 5.0), None);
        left_out.add_computing(0.0, traffic(1, 1), 0.0);
        left_out
    }

    #[test]
    fn start_up_and_exit_count_in_full() {
        let mut left_out = after_start_up(8.0);
        left_out.add_computing(0.125, traffic(2, 0), 5.0);
        left_out.add_computing(0.25, traffic(2, 0), 5.0);

        assert_eq!(left_out.excess(5.0, 5.0), None);
        assert_eq!(left_out.outside_calls(), OutsideCalls { start_up_s: 8.0, exit_s: 0.25 });
    }

    #[test]
    fn little_computing_for_each_of_many_calls_is_allowed() {
        let mut left_out = after_start_up(1.0);
        for call in 0..10_000 {
            // A hundred calls of 5 s run at a time.
            let now_s = call as f64 * 0.05;
            left_out.add_computing(0.01, traffic(2 + call, 99), now_s);
            assert_eq!(left_out.excess(now_s, 5.0), None, "{call}");
        }
    }

    #[test]
    fn computing_between_rounds_delays_everybody() {
        let mut left_out = after_start_up(1.0);
        left_out.add_computing(1.0, traffic(200, 0), 10.0);

        assert_eq!(left_out.excess(10.0, 5.0), COMPUTING);
        assert_eq!(left_out.owed_seconds().to_bits(), 1.0_f64.to_bits());
    }

    #[test]
    fn busy_core_counts_however_many_calls_are_open() {
        let mut left_out = after_start_up(1.0);
        left_out.add_computing(9.0, traffic(2, 999), 10.0);
        assert_eq!(left_out.excess(10.0, 5.0), COMPUTING);
    }

    #[test]
    fn tool_of_one_agent_does_not_delay_the_others() {
        let mut left_out = after_start_up(1.0);
        left_out.add_computing(0.0, traffic(5, 3), 1.0);
        left_out.add_wait(1.0, Obstacle::UnknownWait);

        assert_eq!(left_out.excess(1.0, 1.0), Some(FlowCause::Obstacle(Obstacle::UnknownWait)));
        assert_eq!(left_out.owed_seconds().to_bits(), 0.25_f64.to_bits());
    }

    #[test]
    fn real_wait_counts_before_the_first_call_too() {
        let mut left_out = LeftOut::default();
        left_out.add_wait(0.6, Obstacle::UnknownWait);
        assert_eq!(left_out.excess(0.0, 30.0), Some(FlowCause::Obstacle(Obstacle::UnknownWait)));
    }
}
