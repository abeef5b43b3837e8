//! The model provider: rate limits, failed requests and retries.
//!
//! ```text
//! send -> held back -> send            the client waits for a rate limit or a quota
//!      -> refused   -> pause -> send   429: over a rate limit
//!      -> fails     -> pause -> send   an error, a timeout or an outage
//!      -> answered
//! ```

mod allowance;
mod limits;
mod outages;
mod retry_budget;
mod slots;

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::rng::{Bernoulli, unit};
use crate::engine::{IdVec, Purpose, Samplers, Stream, Time, key_of};
use crate::record::{Incident, IncidentKind, WaitCause};
use crate::simulation::attempt::{Bill, Gate, Hold, Outcome};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::model::Model;
use crate::team::{Jitter, RetryPolicy};
use limits::{RateLimits, Reception, Request};
use outages::Outages;
use retry_budget::RetryBudget;
use slots::CallSlots;

/// Indices into the draws of a request.
const ERROR: u64 = 0;
const TIMEOUT: u64 = 1;
const JITTER: u64 = 2;

/// What happens to a call when its attempt next moves on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum Phase {
    #[default]
    New,
    Retrying,
    /// The client has waited for its reservation.
    Held,
    Failing(Failure),
    Answered,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Failure {
    Refused,
    Error,
    TimedOut,
    Outage,
}

#[derive(Clone, Copy, Debug, Default)]
struct Call {
    phase: Phase,
    /// The number of requests sent for it.
    tries: u32,
    /// The input of requests that timed out. The provider has read it and bills it.
    wasted_input: u32,
    wasted_cached: u32,
}

impl Call {
    /// Reduces a bill to what the provider charges for a call that it never answered.
    fn bill_unanswered(&self, bill: &mut Bill) {
        (bill.input_tokens, bill.cached_tokens, bill.output_tokens) = (self.wasted_input, self.wasted_cached, 0);
    }
}

#[derive(Clone, Debug)]
pub(in crate::simulation) struct Provider {
    limits: RateLimits,
    slots: CallSlots,
    error: Bernoulli,
    no_answer: Bernoulli,
    timeout: Time,
    outages: Option<Outages>,
    retry: RetryPolicy,
    budget: RetryBudget,
    salt: u64,
    calls: IdVec<AttemptId, Call>,
}

impl Provider {
    /// Returns `None` if every call is answered at once.
    pub(in crate::simulation) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<Provider> {
        let rules = &model.scenario().mechanisms.provider;
        let slots = CallSlots::new(&model.scenario().resources);
        (rules.can_fail() || !slots.is_empty()).then(|| Provider {
            limits: RateLimits::new(model),
            slots,
            error: Bernoulli::new(rules.errors.rate),
            no_answer: Bernoulli::new(rules.errors.timeout_rate),
            timeout: rules.errors.timeout,
            outages: rules.errors.outage.as_ref().map(|outage| Outages::new(outage, samplers)),
            retry: rules.retry,
            budget: RetryBudget::new(rules.retry.budget),
            salt: key_of("provider"),
            calls: IdVec::default(),
        })
    }

    pub(in crate::simulation) fn reset(&mut self, _: &mut Context<'_>) {
        self.limits.reset();
        self.slots.reset();
        self.outages.iter_mut().for_each(Outages::clear);
        self.budget.clear();
    }

    pub(in crate::simulation) fn on_start(&mut self, _cx: &mut Context<'_>, id: AttemptId) {
        *self.calls.entry(id) = Call::default();
    }

    /// Moves a call on. Once the provider accepts it, returns the time at which the model begins.
    pub(in crate::simulation) fn send(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate<Time> {
        let now = cx.now();
        match self.calls[id].phase {
            Phase::New => self.budget.add_call(),
            Phase::Retrying => report(cx, id, IncidentKind::CallRetried, self.calls[id].tries + 1),
            Phase::Held => return self.submit(cx, id),
            Phase::Failing(failure) => return Break(self.fail(cx, id, failure)),
            Phase::Answered => return Continue(now),
        }
        let allowed = self.limits.reserve(now, request(cx, id));
        if allowed == now { self.submit(cx, id) } else { Break(self.back_off(cx, id, allowed, Phase::Held)) }
    }

    /// Corrects the bill of an attempt that is stopped before the provider has answered.
    pub(in crate::simulation) fn on_interrupt(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        if self.calls[id].phase != Phase::Answered {
            self.calls[id].bill_unanswered(&mut cx.world.attempts[id].bill);
        }
    }

    fn back_off(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time, then: Phase) -> Hold {
        self.calls[id].phase = then;
        cx.world.attempts[id].wait(WaitCause::Backoff, cx.world.team.now, until);
        Hold::Until(until)
    }

    /// Sends one request.
    fn submit(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate<Time> {
        let (now, request) = (cx.now(), request(cx, id));
        self.calls[id].tries += 1;
        if !self.limits.admit(now, request) {
            self.limits.settle(now, request, Reception::Refused);
            self.calls[id].phase = Phase::Failing(Failure::Refused);
            return Break(Hold::Until(now));
        }
        let begin = self.slots.take(&cx.world.keys, &mut cx.world.attempts[id], now);
        let (failure, end) = self.fate(cx, id, begin);
        let is_read = matches!(failure, None | Some(Failure::TimedOut));
        self.limits.settle(now, request, if is_read { Reception::Read } else { Reception::Accepted });
        self.slots.hold(&cx.world.keys, &cx.world.attempts[id], end);
        let (call, bill) = (&mut self.calls[id], &mut cx.world.attempts[id].bill);
        if let Some(failure) = failure {
            call.phase = Phase::Failing(failure);
            bill.failed += end - begin;
            return Break(Hold::Until(end));
        }
        call.phase = Phase::Answered;
        bill.input_tokens = bill.input_tokens.saturating_add(call.wasted_input);
        bill.cached_tokens = bill.cached_tokens.saturating_add(call.wasted_cached);
        Continue(begin)
    }

    /// Returns how an accepted request fails, if it does, and when it ends.
    fn fate(&mut self, cx: &Context<'_>, id: AttemptId, begin: Time) -> (Option<Failure>, Time) {
        let happens = |rate: Bernoulli, draw| rate.is_possible() && rate.happens(self.draws(cx, id).nth(draw));
        let (failure, end) = if happens(self.error, ERROR) {
            (Some(Failure::Error), begin)
        } else if happens(self.no_answer, TIMEOUT) {
            (Some(Failure::TimedOut), begin + self.timeout)
        } else {
            (None, begin + cx.world.attempts[id].bill.call)
        };
        match self.outages.as_mut().map(|outages| outages.next(&cx.world.keys, begin).0.max(begin)) {
            Some(outage) if outage == begin || outage < end => (Some(Failure::Outage), outage),
            _ => (failure, end),
        }
    }

    /// The client sees a request fail. It retries after a pause, or gives up.
    fn fail(&mut self, cx: &mut Context<'_>, id: AttemptId, failure: Failure) -> Hold {
        let (now, request) = (cx.now(), request(cx, id));
        let call = &mut self.calls[id];
        let tries = call.tries;
        if failure == Failure::TimedOut {
            call.wasted_input = call.wasted_input.saturating_add(request.input);
            call.wasted_cached = call.wasted_cached.saturating_add(request.cached);
        }
        if failure == Failure::Outage && self.outages.as_mut().is_some_and(|it| it.meet(&cx.world.keys, now)) {
            report(cx, id, IncidentKind::Outage, 0);
        }
        let kind = if failure == Failure::Refused { IncidentKind::CallRefused } else { IncidentKind::CallFailed };
        report(cx, id, kind, tries);
        let pause = self.pause(cx, id);
        if tries < self.retry.attempts && self.budget.take_retry() {
            return self.back_off(cx, id, now + pause, Phase::Retrying);
        }
        report(cx, id, IncidentKind::RetriesExhausted, tries);
        let bill = &mut cx.world.attempts[id].bill;
        self.calls[id].bill_unanswered(bill);
        bill.latency = Time::ZERO;
        cx.pause(request.agent, pause);
        Hold::Finish(Outcome::Unanswered)
    }

    /// Returns the back-off after a failed request. It is never zero, so that time passes between two requests.
    fn pause(&self, cx: &Context<'_>, id: AttemptId) -> Time {
        let fixed = match self.retry.jitter {
            Jitter::Full => 0.0,
            Jitter::Equal => 0.5,
            Jitter::None => 1.0,
        };
        let drawn = unit(self.draws(cx, id).nth(JITTER));
        let backoff = self.retry.backoff.after(self.calls[id].tries).as_us() as f64;
        Time::from_us_f64(backoff * (fixed + (1.0 - fixed) * drawn)).max(Time::from_us(1))
    }

    /// Returns the draws of the latest request. For work on a task they do not depend on who does it.
    fn draws(&self, cx: &Context<'_>, id: AttemptId) -> Stream {
        let (attempt, call) = (&cx.world.attempts[id], &self.calls[id]);
        let (key, ordinal) = match attempt.work() {
            Some(task) => (cx.graph()[task].key, u64::from(attempt.ordinal)),
            None => (attempt.entity + 1, 0),
        };
        cx.world.keys.stream_nth(Purpose::Mishap, key ^ self.salt, ordinal << 32 | u64::from(call.tries))
    }
}

fn request(cx: &Context<'_>, id: AttemptId) -> Request {
    let (agent, bill) = (cx.world.attempts[id].agent, &cx.world.attempts[id].bill);
    Request { agent, input: bill.input_tokens, cached: bill.cached_tokens, output: bill.output_tokens }
}

fn report(cx: &mut Context<'_>, id: AttemptId, kind: IncidentKind, number: u32) {
    let attempt = &cx.world.attempts[id];
    let incident = Incident { task: attempt.work(), number, ..Incident::new(kind, attempt.agent, cx.now()) };
    cx.observer.incident(&incident);
}
