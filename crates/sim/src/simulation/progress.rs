//! Tells a run that is slow from one that will never finish.

use crate::engine::Time;
use crate::record::StepKind;

/// Periods of background activity without a step after which a run is at rest: within one term, and across terms.
const QUIET_PERIODS: (u64, u64) = (50, 2_000);
/// Terms without work after which agents that run a protocol themselves are given up. By then their timeouts are far
/// longer than any call.
const IDLE_TERMS: u32 = 200;
/// Starts and ends of calls that only talk, per agent, after which nothing else is expected.
const IDLE_TALKS: usize = 40;

/// Futile attempts in a row that make a livelock: in any team, and in addition per agent.
const FUTILE_ATTEMPTS: (u64, u64) = (1_000, 100);

/// When a run last got anywhere.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Progress {
    /// The longest interval of any background activity.
    period: Time,
    is_endless: bool,
    last_step: Time,
    last_term: Time,
    talks: u32,
    terms: u32,
    /// Attempts at work since the last one that achieved anything.
    futile: u64,
    /// When that number passed [`FUTILE_ATTEMPTS`].
    suspect_since: Time,
}

impl Progress {
    /// Notes the interval of a background activity, such as a heartbeat or the delay of a message.
    pub(crate) fn note_period(&mut self, period: Time) {
        self.period = self.period.max(period);
    }

    /// Notes that the protocol has a reminder that renews itself, so talk alone is no sign of progress.
    pub(crate) fn note_endless(&mut self) {
        self.is_endless = true;
    }

    /// Notes a timeout, a recovery or a repair of the network. The messages that follow it need their time.
    pub(crate) fn note_timer(&mut self, now: Time) {
        self.last_step = now;
    }

    /// Notes that a member of a protocol enters a new term.
    pub(crate) fn note_term(&mut self, now: Time) {
        (self.last_term, self.talks) = (now, 0);
        self.terms += 1;
    }

    /// Notes that an attempt starts or ends.
    #[inline]
    pub(crate) fn note_step(&mut self, kind: StepKind, now: Time) {
        if self.counts(kind) {
            (self.last_step, self.talks, self.terms) = (now, 0, 0);
        } else {
            self.talks += 1;
        }
    }

    /// Notes the end of an attempt to do or assign work.
    #[inline]
    pub(crate) fn note_effort(&mut self, now: Time) {
        self.futile += 1;
        if self.futile == FUTILE_ATTEMPTS.0 {
            self.suspect_since = now;
        }
    }

    /// Notes that a task is done, or partly saved, after so many attempts. Doing it over and over is no progress.
    #[inline]
    pub(crate) fn note_success(&mut self, attempts: u32) {
        if u64::from(attempts) < FUTILE_ATTEMPTS.0 {
            self.futile = 0;
        }
    }

    /// Returns since when the team has seemed to be in a livelock, if it has had enough attempts to get out. A higher
    /// limit on calls buys more patience.
    #[inline]
    pub(crate) fn livelock_since(&self, agents: usize, call_limit: u64) -> Option<Time> {
        let patience = || (FUTILE_ATTEMPTS.0 + FUTILE_ATTEMPTS.1 * agents as u64).max(call_limit / 100);
        (self.futile > FUTILE_ATTEMPTS.0 && self.futile >= patience()).then_some(self.suspect_since)
    }

    /// Returns true if an attempt of this kind is a sign of progress.
    pub(crate) fn counts(&self, kind: StepKind) -> bool {
        !(self.is_endless && kind.only_talks())
    }

    /// Returns true if the agents have done nothing but talk for many calls.
    pub(crate) fn talks_in_vain(&self, agents: usize) -> bool {
        self.talks as usize >= IDLE_TALKS * agents
    }

    /// Returns true if background activity has led to nothing for so long that it never will.
    pub(crate) fn is_quiet(&self, now: Time, agents: usize, is_run_by_agents: bool) -> bool {
        let periods_since = |time: Time| (now - time).as_us() / self.period.as_us().max(1_000_000);
        let is_settled = if self.is_endless && is_run_by_agents {
            self.talks_in_vain(agents)
        } else {
            periods_since(self.last_step.max(self.last_term)) >= QUIET_PERIODS.0
        };
        is_settled || is_run_by_agents && self.terms >= IDLE_TERMS || periods_since(self.last_step) >= QUIET_PERIODS.1
    }
}
