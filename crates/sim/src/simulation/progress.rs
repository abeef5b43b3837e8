//! Distinguishes a run that is slow from one that will never finish.
//!
//! A run can fail to finish in two ways. It is at rest if only background activity, such as heartbeats, goes on. It is
//! in a livelock if the agents keep making futile attempts, which are attempts that achieve nothing.
//!
//! - A step is the start or the end of an attempt.
//! - A period is the longest interval of any background activity. It is the unit in which quiet time is measured.
//! - A term is the time in office of one leader, in a protocol that elects leaders.
//! - A message call is a call that only exchanges messages. Such calls are also called talk.
//! - A protocol is endless if it has a repeating timer, so that it never stops sending messages.

use crate::engine::Time;
use crate::record::StepKind;

/// A run is at rest after this many periods without a step or a new term.
const QUIET_PERIODS_IN_TERM: u64 = 50;
/// A run is at rest after this many periods without a step, even if new terms keep starting.
const QUIET_PERIODS_ACROSS_TERMS: u64 = 2_000;
/// Shorter periods count as this long.
const MIN_PERIOD_US: u64 = 1_000_000;
/// If agents run the protocol themselves, a run is at rest after this many terms without work. By then their timeouts
/// are far longer than any call.
const MAX_TERMS_WITHOUT_WORK: u32 = 200;
/// The steps of message calls, per agent, after which a team counts as doing nothing but exchange messages.
const MAX_MESSAGE_STEPS_PER_AGENT: usize = 40;

/// A livelock takes this many futile attempts in a row, plus `FUTILE_ATTEMPTS_PER_AGENT` for each agent.
pub const FUTILE_ATTEMPTS: u64 = 1_000;
const FUTILE_ATTEMPTS_PER_AGENT: u64 = 100;
/// A livelock also takes at least as many futile attempts as the run's limit on calls divided by this number. With a
/// limit of 1,000,000 calls, it takes at least 10,000 futile attempts.
const CALL_LIMIT_DIVISOR: u64 = 100;

/// Tracks when a run last made progress.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Progress {
    /// The longest interval of any background activity.
    period: Time,
    /// Set if the protocol has a repeating timer. It then sends messages forever, so message calls are not progress.
    is_endless: bool,
    /// The time of the latest step that counts as progress, or of the latest timer.
    last_step: Time,
    /// The time at which a member last entered a new term.
    last_term: Time,
    /// The number of steps of message calls since the latest progress or new term.
    talks: u32,
    /// How often a member has entered a new term since the latest progress.
    terms: u32,
    /// The number of attempts that have ended since the latest success.
    futile: u64,
    /// When `futile` reached [`FUTILE_ATTEMPTS`].
    suspect_since: Time,
}

impl Progress {
    /// Notes the interval of a background activity, such as a heartbeat or the delay of a message.
    pub(crate) fn note_period(&mut self, period: Time) {
        self.period = self.period.max(period);
    }

    /// Notes that the protocol has a repeating timer. From now on, message calls do not count as progress.
    pub(crate) fn note_endless(&mut self) {
        self.is_endless = true;
    }

    /// Notes a timeout, a recovery or a repair of the network. The quiet time starts again, so that the messages that
    /// follow the event have time to arrive.
    pub(crate) fn note_timer(&mut self, now: Time) {
        self.last_step = now;
    }

    /// Notes that a member of a protocol enters a new term.
    pub(crate) fn note_term(&mut self, now: Time) {
        self.last_term = now;
        self.talks = 0;
        self.terms += 1;
    }

    /// Notes that an attempt starts or ends.
    #[inline]
    pub(crate) fn note_step(&mut self, kind: StepKind, now: Time) {
        if self.counts(kind) {
            self.last_step = now;
            self.talks = 0;
            self.terms = 0;
        } else {
            self.talks += 1;
        }
    }

    /// Notes the end of an attempt to do or assign work. Every such attempt counts as futile until `note_success`
    /// resets the count.
    #[inline]
    pub(crate) fn note_effort(&mut self, now: Time) {
        self.futile += 1;
        if self.futile == FUTILE_ATTEMPTS {
            self.suspect_since = now;
        }
    }

    /// Notes that a task is done, or partly saved, after `attempts` attempts on that task.
    #[inline]
    pub(crate) fn note_success(&mut self, attempts: u32) {
        // A task that is completed and reopened over and over must not hide a livelock.
        if u64::from(attempts) < FUTILE_ATTEMPTS {
            self.futile = 0;
        }
    }

    /// Returns when the suspected livelock began, or `None` until the team has had enough attempts to get out of it. A
    /// higher limit on calls allows more attempts.
    #[inline]
    pub(crate) fn livelock_since(&self, agents: usize, call_limit: u64) -> Option<Time> {
        // A fast path: the threshold below is always higher than this.
        if self.futile <= FUTILE_ATTEMPTS {
            return None;
        }
        let team_threshold = FUTILE_ATTEMPTS + FUTILE_ATTEMPTS_PER_AGENT * agents as u64;
        let threshold = team_threshold.max(call_limit / CALL_LIMIT_DIVISOR);
        (self.futile >= threshold).then_some(self.suspect_since)
    }

    /// Returns true if an attempt of this kind counts as progress.
    pub(crate) fn counts(&self, kind: StepKind) -> bool {
        let is_routine_message_call = self.is_endless && kind.only_talks();
        !is_routine_message_call
    }

    /// Returns true if the agents have made many message calls in a row, and no other calls.
    pub(crate) fn has_only_talked(&self, agents: usize) -> bool {
        self.talks as usize >= MAX_MESSAGE_STEPS_PER_AGENT * agents
    }

    /// Returns true if background activity has led to nothing for so long that the run is at rest.
    pub(crate) fn is_quiet(&self, now: Time, agents: usize, is_run_by_agents: bool) -> bool {
        let periods_since = |time: Time| (now - time).as_us() / self.period.as_us().max(MIN_PERIOD_US);

        // If agents handle the repeating messages in calls, the quiet time is measured in calls instead of periods.
        let is_quiet_in_term = if self.is_endless && is_run_by_agents {
            self.has_only_talked(agents)
        } else {
            periods_since(self.last_step.max(self.last_term)) >= QUIET_PERIODS_IN_TERM
        };
        let has_too_many_terms = is_run_by_agents && self.terms >= MAX_TERMS_WITHOUT_WORK;
        if is_quiet_in_term || has_too_many_terms {
            return true;
        }
        periods_since(self.last_step) >= QUIET_PERIODS_ACROSS_TERMS
    }
}
