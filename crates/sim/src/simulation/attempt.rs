//! Attempts: everything that an agent does between one decision and its commit, when the reply takes effect. An attempt
//! passes through these states:
//!
//! ```text
//! Free -> Running -> Free
//!            |-> Detached -> Free     the agent moves on while its reply is merged or reviewed
//!            `-> Crashed  -> Free     billed, but holding its claims and locks until the agent returns
//! ```
//!
//! A stall is a random delay at the end of a call, in which the model produces nothing. A tool loop is an attempt that
//! consists of several model calls with tool runs between them.

use std::hint::cold_path;
use std::ops::ControlFlow;

use crate::engine::Time;
use crate::record::{InputParts, Service, StepKind, Wait, WaitCause};
use crate::simulation::event::{Activity, Agenda, AttemptId, Event, Handle, Timer};
use crate::simulation::slab::Slab;
use crate::team::AgentId;
use crate::workload::TaskId;

/// The relation between an attempt and its agent; see the diagram above.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum AttemptState {
    #[default]
    Free,
    Running,
    Detached,
    Crashed,
}

/// How far an attempt has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Stage {
    /// The provider has not accepted the call yet.
    #[default]
    Sending,
    /// The model is working.
    Calling,
    /// The reply is on its way through tests, reviews and merges.
    Landing,
}

/// Who does the work of an attempt. It is the ordinary agent, except for escalated tasks and a workflow's code.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum WorkedBy {
    #[default]
    Agent,
    /// The agent, with the stronger profile.
    Stronger,
    Person,
    /// The program of a workflow, which makes no errors.
    Program,
}

/// How an attempt ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Outcome {
    /// The reply is committed, and each of its tasks gets an [`AttemptVerdict`].
    #[default]
    Replied,
    /// The reply changes nothing.
    NoProgress,
    /// The provider never answered.
    Unanswered,
    Crashed,
    /// The reply is no longer wanted.
    Cancelled,
    /// The run ended first.
    CutOff,
}

/// The result of a commit for one task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum AttemptVerdict {
    Accepted,
    /// Wrong or in conflict; the task has to be done again.
    Rejected,
    /// The claim was lost, blocked or forgotten.
    Lost,
}

/// The answer of a mechanism (an optional part of the simulation, such as locks or rate limits) to an attempt that
/// wants to move on: continue, or hold.
pub(crate) type Gate<T = ()> = ControlFlow<Hold, T>;

/// Why an attempt cannot move on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Hold {
    /// It tries again at this time.
    Until(Time),
    /// It waits until the mechanism resumes it.
    Blocked,
    /// It ends here.
    Finish(Outcome),
}

/// What an attempt means to do to one task.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct PlannedTask {
    pub(crate) task: TaskId,
    /// The version of the task that the agent saw when it chose the task.
    pub(crate) seen: u32,
    pub(crate) intent: Intent,
    /// Set by the commit.
    pub(crate) conflict: Option<Conflict>,
}

/// What an attempt does to a task. An ordinary attempt writes, claims and completes; a learned policy may spread these
/// over several calls.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Intent {
    pub(crate) writes: bool,
    pub(crate) claims: bool,
    pub(crate) completes: bool,
}

impl Intent {
    /// Returns true if the attempt works on the task rather than only claiming it.
    pub(crate) fn acts(self) -> bool {
        self.writes || self.completes
    }
}

impl Default for Intent {
    fn default() -> Intent {
        Intent { writes: true, claims: true, completes: true }
    }
}

/// How the work on a task conflicts with the work of other agents.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Conflict {
    /// The work is based on outdated contents. It is always rejected.
    Stale,
    /// The work contradicts accepted work. It is rejected if someone notices.
    Semantic,
}

/// The time and tokens of an attempt.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AttemptBill {
    /// The call, the agent's own tools, a stall, and repairs.
    pub(crate) latency: Time,
    /// The part of `latency` that the provider spends.
    pub(crate) call: Time,
    /// The part of `latency` that is a stall, at the end of the call.
    pub(crate) stalled: Time,
    /// The part of `latency` spent adapting to the changes of others.
    pub(crate) repaired: Time,
    /// The part of `latency` spent on checkpoints, or on starting a session and reporting.
    pub(crate) overhead: Time,
    /// Time in requests that failed, in addition to `latency`.
    pub(crate) failed: Time,
    /// The time since a tool loop's previous call was sent, if the prompt cache has not expired by itself.
    pub(crate) cache_age: Time,
    /// The number of calls of a tool loop; 0 for a single call.
    pub(crate) calls: u32,
    /// Includes `cached_tokens`.
    pub(crate) input_tokens: u32,
    pub(crate) cached_tokens: u32,
    pub(crate) output_tokens: u32,
    pub(crate) parts: InputParts,
    /// The prompt of a single call. Unlike `input_tokens`, it does not grow when the call is sent again.
    pub(crate) prompt_tokens: u32,
    /// The surcharge for the long prompts of a tool loop, per million input tokens. As a rate, it shrinks with the
    /// tokens of a loop that is stopped early.
    pub(crate) loop_surcharge: f64,
    /// `(calls, tokens, cost)`: the part of this bill that has already been counted toward the limits of the run.
    pub(crate) counted: (u64, u64, f64),
}

impl AttemptBill {
    /// Returns the token counts in this order: all input, cache reads, cache writes, output.
    pub(crate) fn tokens_mut(&mut self) -> [&mut u32; 4] {
        [&mut self.input_tokens, &mut self.cached_tokens, &mut self.parts.cache_write, &mut self.output_tokens]
    }

    pub(crate) fn add_repair(&mut self, time: Time) {
        self.latency += time;
        self.repaired += time;
    }
}

/// One attempt. A mechanism keeps its own data on attempts in an `IdVec<AttemptId, _>`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attempt {
    pub(crate) agent: AgentId,
    pub(crate) kind: StepKind,
    pub(crate) state: AttemptState,
    pub(crate) stage: Stage,
    pub(crate) worked_by: WorkedBy,
    /// The outcome that the attempt will have if nothing interrupts it.
    pub(crate) fate: Outcome,
    /// The first task that the attempt works on, answers or reviews.
    pub(crate) task: TaskId,
    /// The number of earlier starts on `task`. It is part of the key of the task's random draws.
    pub(crate) ordinal: u32,
    /// The key of the attempt's random draws. It encodes the agent and the number of the agent's earlier attempts.
    pub(crate) entity: u64,
    /// For a review or an additional answer in a vote, the agent whose task the attempt is about.
    pub(crate) client: Option<AgentId>,
    pub(crate) start: Time,
    /// When it last read its artifacts.
    pub(crate) read: Time,
    /// The time at which the agent left this attempt to go on with other work; `Time::MAX` if it has not left.
    pub(crate) left: Time,
    pub(crate) bill: AttemptBill,
    pub(crate) tasks: Vec<PlannedTask>,
    pub(crate) assignments: Vec<(TaskId, AgentId)>,
    /// Waits and services may end in the future. The bill counts only what has elapsed.
    pub(crate) waits: Vec<Wait>,
    pub(crate) services: Vec<Service>,
    /// The set of pending timers, with one bit for each timer; see `timer_bit`.
    armed: u8,
    /// The agenda's handle of each timer. A handle is valid only while its bit in `armed` is set.
    timers: [Handle; Timer::COUNT],
}

/// Returns the bit that stands for `timer` in `Attempt::armed`.
#[inline]
fn timer_bit(timer: Timer) -> u8 {
    1 << timer as u8
}

impl Attempt {
    /// Returns the first task if the attempt works on tasks.
    pub(crate) fn work(&self) -> Option<TaskId> {
        (self.kind == StepKind::Work).then_some(self.task)
    }

    /// Returns the tasks that the attempt writes or completes.
    #[inline]
    pub(crate) fn acted_on(&self) -> impl Iterator<Item = TaskId> + Clone {
        self.tasks.iter().filter(|planned| planned.intent.acts()).map(|planned| planned.task)
    }

    #[inline]
    pub(crate) fn includes(&self, task: TaskId) -> bool {
        self.tasks.iter().any(|planned| planned.task == task)
    }

    /// Returns a numeric identifier of the attempt that does not depend on its storage slot. It has the agent from bit
    /// 40 up, the state in bits 32 to 39, and the task in the low 32 bits.
    pub(crate) fn name(&self) -> u64 {
        let task = if self.is_live() { u64::from(self.task) } else { 0 };
        (u64::from(self.agent) << 40) | ((self.state as u64) << 32) | task
    }

    /// Returns true if the attempt is still in progress: it has neither finished nor crashed.
    pub(crate) fn is_live(&self) -> bool {
        matches!(self.state, AttemptState::Running | AttemptState::Detached)
    }

    /// Returns true if the attempt depends on a mechanism to resume it.
    pub(crate) fn is_blocked(&self) -> bool {
        self.is_live() && !self.has_timer(Timer::Stage) && !self.has_timer(Timer::DetachedStage)
    }

    pub(crate) fn has_timer(&self, timer: Timer) -> bool {
        self.armed & timer_bit(timer) != 0
    }

    /// Records that the agent waits within the attempt. Only a running attempt has an agent that can be kept waiting.
    #[inline]
    pub(crate) fn wait(&mut self, cause: WaitCause, start: Time, end: Time) {
        if start < end && self.state == AttemptState::Running {
            self.waits.push(Wait { agent: self.agent, cause, start, end });
        }
    }

    /// Adds further work of `time_us` microseconds to the bill, and returns its duration. The tokens and calls grow by
    /// the same factor as the time. A detached attempt keeps no agent busy, so it is billed only the tokens.
    #[inline]
    pub(crate) fn repair(&mut self, time_us: f64) -> Time {
        let bill = &mut self.bill;
        if bill.latency > Time::ZERO {
            // The latency, the tokens and the calls all include the earlier repairs.
            let growth = 1.0 + time_us / bill.latency.as_us() as f64;
            for tokens in bill.tokens_mut() {
                *tokens = (f64::from(*tokens) * growth).round() as u32;
            }
            bill.calls = (f64::from(bill.calls) * growth).round() as u32;
        }

        let time = Time::from_us_f64(time_us);
        if self.state == AttemptState::Running {
            bill.add_repair(time);
        }
        time
    }

    /// Drops the part of the current wait that lies after `now`.
    pub(crate) fn end_waits(&mut self, now: Time) {
        let Some(unfinished) = self.waits.pop_if(|wait| wait.end > now) else { return };
        let has_begun = unfinished.start < now;
        if has_begun {
            self.waits.push(Wait { end: now, ..unfinished });
        }
    }

    /// Returns `(time in waits, time in services)`: how long the agent has been held up within the attempt by `now`.
    #[inline(always)]
    pub(crate) fn held_up(&self, now: Time) -> (Time, Time) {
        let end = self.left.min(now);
        let mut waited = Time::ZERO;
        let mut served = Time::ZERO;
        for wait in &self.waits {
            waited += wait.end.min(end) - wait.start;
        }
        for service in &self.services {
            if service.is_held {
                served += service.end.min(end) - service.start;
            }
        }
        (waited, served)
    }

    /// Returns how long the agent has worked by `now`, without waits, services and failed requests.
    pub(crate) fn busy(&self, now: Time) -> Time {
        let (waited, served) = self.held_up(now);
        self.left.min(now) - self.start - waited - served - self.bill.failed
    }

    /// Returns when the agent last worked, by going back from `now` past any waits, services and a stall.
    #[inline]
    pub(crate) fn last_busy(&self, now: Time) -> Time {
        let mut end = self.left.min(now);
        let mut waits = &self.waits[..];
        let mut services = &self.services[..];
        loop {
            if let [earlier_waits @ .., wait] = waits
                && wait.end >= end
            {
                waits = earlier_waits;
                end = end.min(wait.start);
            } else if let [earlier_services @ .., service] = services
                && service.end >= end
            {
                services = earlier_services;
                end = end.min(service.start);
            } else {
                break;
            }
        }

        // A stall is the last part of the call, so it ends the busy time unless a repair has followed the call.
        let ends_with_call = self.stage == Stage::Landing && self.bill.repaired == Time::ZERO;
        if ends_with_call { end - self.bill.stalled } else { end }
    }

    /// Returns the start of the call that is under way or awaited at `now`. The calls of a tool loop are equally long.
    pub(crate) fn call_start(&self, now: Time) -> Time {
        if self.bill.calls <= 1 {
            return self.start;
        }

        let (waited, _) = self.held_up(now);
        let busy_us = (now - self.start - waited - self.bill.failed).as_us();
        let all_calls_us = (self.bill.latency - self.bill.stalled).as_us();
        let us_per_call = (all_calls_us / u64::from(self.bill.calls)).max(1);
        let finished_calls = (busy_us / us_per_call).min(self.bill.calls.into());
        let time_in_current_call = Time::from_us(busy_us - finished_calls * us_per_call);

        // A wait that is under way does not advance the call.
        let busy_until = match self.waits.last() {
            Some(wait) if wait.end >= now => wait.start,
            _ => now,
        };
        busy_until - time_in_current_call
    }

    /// Sets a timer, replacing a pending timer of the same kind. `tie` orders otherwise simultaneous events.
    #[inline(always)]
    pub(crate) fn set_timer(&mut self, id: AttemptId, timer: Timer, at: Time, tie: u64, agenda: &mut Agenda) {
        self.cancel_timer(timer, agenda);
        let activity = if timer == Timer::Stage { Activity::Call } else { Activity::Timer };
        self.armed |= timer_bit(timer);
        self.timers[timer as usize] = agenda.push(at, Event::Attempt(id, timer), activity, tie);
    }

    #[inline]
    pub(crate) fn cancel_timer(&mut self, timer: Timer, agenda: &mut Agenda) {
        if self.has_timer(timer) {
            cold_path();
            self.disarm(timer);
            agenda.cancel(self.timers[timer as usize]);
        }
    }

    /// Forgets a timer that is no longer on the agenda.
    pub(crate) fn disarm(&mut self, timer: Timer) {
        self.armed &= !timer_bit(timer);
    }
}

pub(crate) type Attempts = Slab<AttemptId, Attempt>;

impl Attempts {
    /// Returns a blank running attempt.
    #[inline]
    pub(crate) fn open(&mut self, agent: AgentId, kind: StepKind, entity: u64, now: Time) -> (AttemptId, &mut Attempt) {
        let (id, attempt) = self.acquire();
        attempt.agent = agent;
        attempt.kind = kind;
        attempt.entity = entity;
        attempt.client = None;
        attempt.state = AttemptState::Running;
        attempt.stage = Stage::Sending;
        attempt.fate = Outcome::Replied;
        attempt.task = TaskId::default();
        attempt.ordinal = 0;
        attempt.armed = 0;
        attempt.worked_by = WorkedBy::Agent;
        attempt.start = now;
        attempt.read = now;
        attempt.left = Time::MAX;
        attempt.bill = AttemptBill::default();

        // The vectors keep their capacity from the slot's previous attempt.
        attempt.tasks.clear();
        attempt.assignments.clear();
        attempt.waits.clear();
        attempt.services.clear();
        (id, attempt)
    }

    /// Frees the slot of an attempt and cancels its timers.
    #[inline]
    pub(crate) fn close(&mut self, id: AttemptId, agenda: &mut Agenda) {
        let attempt = self.release(id);
        attempt.state = AttemptState::Free;
        while attempt.armed != 0 {
            cold_path();
            let first_armed_timer = attempt.armed.trailing_zeros() as usize;
            agenda.cancel(attempt.timers[first_armed_timer]);
            // Clear the lowest set bit, which belongs to the timer that was just cancelled.
            attempt.armed &= attempt.armed - 1;
        }
    }

    /// Returns the running, detached and crashed attempts.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (AttemptId, &Attempt)> {
        self.ids().map(|id| (id, &self[id])).filter(|(_, attempt)| attempt.state != AttemptState::Free)
    }
}
