//! The model provider: rate limits, failed requests and retries.
//!
//! ```text
//! send -> held back -> send            the client waits for a rate limit or a quota
//!      -> refused   -> pause -> send   429: over a rate limit
//!      -> fails     -> pause -> send   an error, a timeout or an outage
//!      -> answered
//! ```
//!
//! The calls of a tool loop take this path one after another. They share the time and tokens of their attempt equally.

mod allowance;
mod limits;
mod outages;
mod retry_budget;

use std::mem::take;
use std::ops::ControlFlow::{Break, Continue};

use crate::engine::rng::{Bernoulli, unit};
use crate::engine::{IdVec, Purpose, Samplers, Stream, Time, key_of};
use crate::record::{Incident, IncidentKind, WaitCause};
use crate::simulation::attempt::{Attempt, AttemptBill, Gate, Hold, Outcome};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::mechanisms::pool::{Pool, SHARE};
use crate::simulation::model::Model;
use crate::team::{ApiErrors, Jitter, RetryPolicy};
use limits::{RateLimits, Request};
use outages::Outages;
use retry_budget::RetryBudget;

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
    Held(Request),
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

/// The current call of an attempt.
#[derive(Clone, Copy, Debug, Default)]
struct Call {
    phase: Phase,
    /// The number of requests sent for it.
    tries: u32,
    /// The input of requests that timed out. The provider has read it and bills it.
    wasted_input: u32,
    wasted_cached: u32,
    /// The number of calls of the attempt that were answered, and their input, cached and output tokens.
    answered: u32,
    served: [u32; 3],
    /// The time of the calls of a tool loop that are still to come.
    time_left: Time,
    /// When the prompt cache of a tool loop expires, unless the call is answered first.
    cached_until: Time,
}

impl Call {
    /// Returns the next request: an equal share of what is left of the bill.
    #[inline(always)]
    fn request(&self, attempt: &Attempt) -> Request {
        let (bill, [input, cached, output]) = (&attempt.bill, self.served);
        if bill.calls == 0 {
            let AttemptBill { input_tokens: input, cached_tokens: cached, output_tokens: output, .. } = *bill;
            return Request { agent: attempt.agent, input, cached, output };
        }
        let share = |all: u32, served| all.saturating_sub(served) / bill.calls.saturating_sub(self.answered).max(1);
        let cached_share = share(bill.cached_tokens, cached);
        Request {
            agent: attempt.agent,
            input: cached_share + share(bill.input_tokens.saturating_sub(bill.cached_tokens), input - cached),
            cached: cached_share,
            output: share(bill.output_tokens, output),
        }
    }

    /// Books an answered request, and adds the input of its failed tries to the bill. `missed` tokens had left the cache.
    #[inline(always)]
    fn answer(&mut self, request: Request, missed: u32, bill: &mut AttemptBill) {
        (self.phase, self.answered) = (Phase::Answered, self.answered + 1);
        if bill.calls | self.wasted_input > 0 {
            let (input, cached) = (take(&mut self.wasted_input), take(&mut self.wasted_cached));
            bill.input_tokens = bill.input_tokens.saturating_add(input);
            bill.cached_tokens = (bill.cached_tokens - missed).saturating_add(cached);
            bill.parts.cache_write = bill.parts.cache_write.saturating_add(missed);
            let tokens = [request.input.saturating_add(input), request.cached.saturating_add(cached), request.output];
            self.served = [0, 1, 2].map(|kind| self.served[kind].saturating_add(tokens[kind]));
        }
    }

    /// Takes the time of the call just answered from that of the rest of its loop.
    fn take_time(&mut self, calls: u32) -> Time {
        let time = Time::from_us(self.time_left.as_us() / u64::from(calls.saturating_sub(self.answered) + 1));
        self.time_left = self.time_left - time;
        time
    }

    /// Takes the calls that the provider never answered off a bill.
    fn bill_unanswered(&self, bill: &mut AttemptBill) {
        let [input, cached, output] = self.served;
        bill.input_tokens = input.saturating_add(self.wasted_input);
        bill.cached_tokens = cached.saturating_add(self.wasted_cached);
        (bill.output_tokens, bill.calls) = (output, bill.calls.min(self.answered));
        if self.answered > 0 {
            bill.parts.cache_write = bill.parts.cache_write.min(input - cached);
        }
    }
}

#[derive(Clone, Debug)]
pub(in crate::simulation) struct ProviderState {
    limits: RateLimits,
    /// Set if a request that passes the limits is always answered at once.
    has_only_limits: bool,
    /// Limits on concurrent calls: the resources without a service time, which a call holds while it runs.
    slots: Vec<Pool>,
    error: Bernoulli,
    no_answer: Bernoulli,
    timeout: Time,
    outages: Option<Outages>,
    retry: RetryPolicy,
    budget: RetryBudget,
    /// By agent, if agents run tool loops.
    cache_lifetimes: Vec<Time>,
    calls: IdVec<AttemptId, Call>,
}

impl ProviderState {
    /// Returns `None` if every call is answered at once.
    pub(in crate::simulation) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<ProviderState> {
        let rules = &model.scenario().mechanisms.provider;
        let slots = (0..).zip(&model.scenario().resources).filter(|(_, resource)| resource.service.is_none());
        let slots: Vec<Pool> = slots.map(|(index, resource)| Pool::new(index, resource)).collect();
        let loops = model.scenario().extensions().tool_loops.as_ref();
        let lifetime = |agent| Some(Time::from_secs(loops?.agent(agent).cache_lifetime));
        (rules.can_fail() || !slots.is_empty()).then(|| ProviderState {
            limits: RateLimits::new(model),
            has_only_limits: slots.is_empty() && rules.errors == ApiErrors::default(),
            slots,
            error: Bernoulli::new(rules.errors.rate),
            no_answer: Bernoulli::new(rules.errors.timeout_rate),
            timeout: rules.errors.timeout,
            outages: rules.errors.outage.as_ref().map(|outage| Outages::new(outage, samplers)),
            retry: rules.retry,
            budget: RetryBudget::new(rules.retry.budget),
            cache_lifetimes: (0..model.agents()).filter_map(lifetime).collect(),
            calls: IdVec::default(),
        })
    }

    pub(in crate::simulation) fn reset(&mut self, _: &mut Context<'_>) {
        self.limits.reset();
        self.slots.iter_mut().for_each(Pool::clear);
        self.outages.iter_mut().for_each(Outages::clear);
        self.budget.clear();
    }

    #[inline(always)]
    pub(in crate::simulation) fn on_start(&mut self, id: AttemptId) {
        *self.calls.entry(id) = Call::default();
    }

    /// Moves a call on. Once the provider accepts it, returns the time at which the model begins.
    pub(crate) fn send(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate<Time> {
        let (call, now) = (&mut self.calls[id], cx.now());
        let mut request = call.request(&cx.world.attempts[id]);
        let mut missed = 0;
        if let Some(&lifetime) = self.cache_lifetimes.get(request.agent.index()) {
            if call.phase == Phase::New {
                call.cached_until = now + lifetime;
            }
            missed = if now > call.cached_until { take(&mut request.cached) } else { 0 };
        }
        match call.phase {
            Phase::New => self.budget.add_call(),
            Phase::Retrying => report(cx, id, IncidentKind::CallRetried, call.tries + 1),
            // The cache may have expired meanwhile. Later requests wait for the difference.
            Phase::Held(reserved) => self.limits.top_up(now, reserved, request),
            Phase::Failing(failure) => return Break(self.fail(cx, id, failure)),
            Phase::Answered => return Continue(now),
        }
        let mut begin = if let Phase::Held(_) = call.phase { now } else { self.limits.reserve(now, request) };
        if begin > now {
            return Break(self.back_off(cx, id, begin, Phase::Held(request)));
        }
        call.tries += 1;
        if !self.limits.admit(now, request) {
            call.phase = Phase::Failing(Failure::Refused);
            return Break(Hold::Until(now));
        }
        if !self.has_only_limits {
            begin = self.submit(cx, id, request)?;
        }
        self.calls[id].answer(request, missed, &mut cx.world.attempts[id].bill);
        Continue(begin)
    }

    /// Returns the time of the calls of a tool loop after the first, apart from the time `under_locks`.
    #[inline(always)]
    pub(crate) fn later_calls(&mut self, cx: &Context<'_>, id: AttemptId, under_locks: Time) -> Time {
        let bill = &cx.world.attempts[id].bill;
        if bill.calls <= 1 {
            return Time::ZERO;
        }
        self.calls[id].time_left = bill.latency - under_locks;
        self.calls[id].take_time(bill.calls);
        self.calls[id].time_left
    }

    /// Sends the next call of a tool loop, and holds the attempt while that takes.
    #[inline(always)]
    pub(in crate::simulation) fn next_call(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let (call, calls) = (&mut self.calls[id], cx.world.attempts[id].bill.calls);
        if call.answered >= calls {
            return Continue(());
        }
        if call.phase == Phase::Answered {
            (call.phase, call.tries) = (Phase::New, 0);
        }
        let begin = self.send(cx, id)?;
        Break(Hold::Until(begin + self.calls[id].take_time(calls)))
    }

    /// Begins calls that were added to a finished loop, and that would last `until` then without any limit.
    pub(in crate::simulation) fn resume_loop(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time) -> Gate {
        self.calls[id].time_left = until - cx.now();
        self.next_call(cx, id)
    }

    /// Corrects the bill of an attempt that is stopped before the provider has answered.
    pub(in crate::simulation) fn on_interrupt(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        if self.calls[id].phase != Phase::Answered || self.calls[id].answered < cx.world.attempts[id].bill.calls {
            self.calls[id].bill_unanswered(&mut cx.world.attempts[id].bill);
        }
    }

    #[cold]
    fn back_off(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time, then: Phase) -> Hold {
        self.calls[id].phase = then;
        cx.world.attempts[id].wait(WaitCause::Backoff, cx.world.team.now, until);
        Hold::Until(until)
    }

    /// Gives an admitted request its slots and its fate. Returns when the model begins, unless the request fails.
    #[inline(never)]
    fn submit(&mut self, cx: &mut Context<'_>, id: AttemptId, request: Request) -> Gate<Time> {
        let (keys, entity, mut begin) = (&cx.world.keys, cx.world.attempts[id].entity, cx.now());
        let uses = |it: &Pool| {
            it.share.is_certain() || it.share.sample_at(keys.stream_nth(Purpose::Service, it.key, entity + 1), SHARE)
        };
        for pool in &self.slots {
            if pool.free_at(begin) > begin && uses(pool) {
                cx.world.attempts[id].wait(WaitCause::Queue(pool.index), begin, pool.free_at(begin));
                begin = pool.free_at(begin);
            }
        }
        let (failure, end) = self.fate(cx, id, begin);
        for pool in &mut self.slots {
            if uses(pool) {
                pool.hold(end);
            }
        }
        let Some(failure) = failure else { return Continue(begin) };
        if failure != Failure::TimedOut {
            self.limits.refund(cx.now(), request);
        }
        self.calls[id].phase = Phase::Failing(failure);
        cx.world.attempts[id].bill.failed += end - begin;
        Break(Hold::Until(end))
    }

    /// Returns how an accepted request fails, if it does, and when it ends.
    fn fate(&mut self, cx: &Context<'_>, id: AttemptId, begin: Time) -> (Option<Failure>, Time) {
        let happens = |rate: Bernoulli, draw| rate.is_possible() && rate.happens(self.draws(cx, id).nth(draw));
        let (failure, end) = if happens(self.error, ERROR) {
            (Some(Failure::Error), begin)
        } else if happens(self.no_answer, TIMEOUT) {
            (Some(Failure::TimedOut), begin + self.timeout)
        } else {
            let bill = &cx.world.attempts[id].bill;
            (None, begin + Time::from_us(bill.call.as_us() / u64::from(bill.calls.max(1))))
        };
        match self.outages.as_mut().map(|outages| outages.next(&cx.world.keys, begin).0.max(begin)) {
            Some(outage) if outage == begin || outage < end => (Some(Failure::Outage), outage),
            _ => (failure, end),
        }
    }

    /// The client sees a request fail. It retries after a pause, or gives up.
    #[cold]
    fn fail(&mut self, cx: &mut Context<'_>, id: AttemptId, failure: Failure) -> Hold {
        let (now, request) = (cx.now(), self.calls[id].request(&cx.world.attempts[id]));
        let call = &mut self.calls[id];
        let tries = call.tries;
        if failure == Failure::TimedOut {
            call.wasted_input = call.wasted_input.saturating_add(request.input);
            call.wasted_cached = call.wasted_cached.saturating_add(request.cached);
        }
        if failure == Failure::Outage && self.outages.as_mut().is_some_and(|it| it.meet(&cx.world.keys, now)) {
            report(cx, id, IncidentKind::Outage, 0);
            cx.world.progress.note_effort(now);
        }
        let kind = if failure == Failure::Refused { IncidentKind::CallRefused } else { IncidentKind::CallFailed };
        report(cx, id, kind, tries);
        let pause = self.pause(cx, id);
        // A session that is refused midway keeps its conversation, and goes on once the limit allows.
        let resumes = failure == Failure::Refused && self.calls[id].answered > 0;
        if resumes || tries < self.retry.attempts && self.budget.take_retry() {
            return self.back_off(cx, id, now + pause, Phase::Retrying);
        }
        report(cx, id, IncidentKind::RetriesExhausted, tries);
        // Rate limits pass by themselves, and an outage has been counted once.
        if matches!(failure, Failure::Error | Failure::TimedOut) {
            cx.world.progress.note_effort(now);
        }
        let attempt = &mut cx.world.attempts[id];
        self.calls[id].bill_unanswered(&mut attempt.bill);
        attempt.bill.latency = now - attempt.start - attempt.held_up(now).0 - attempt.bill.failed;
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
        let key = key ^ const { key_of("provider") }.wrapping_mul(2 * u64::from(call.answered) + 1);
        cx.world.keys.stream_nth(Purpose::Mishap, key, ordinal << 32 | u64::from(call.tries))
    }
}

fn report(cx: &mut Context<'_>, id: AttemptId, kind: IncidentKind, number: u32) {
    let attempt = &cx.world.attempts[id];
    let incident = Incident { task: attempt.work(), number, ..Incident::new(kind, attempt.agent, cx.now()) };
    cx.observer.incident(&incident);
}
