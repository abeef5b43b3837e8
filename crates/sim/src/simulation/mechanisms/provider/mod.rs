//! The model provider: rate limits, failed requests and retries.
//!
//! ```text
//! send -> held back -> send            the client waits for a rate limit, a quota or a slot
//!      -> refused   -> pause -> send   429: over a rate limit, which may say how long to pause (Retry-After)
//!      -> fails     -> pause -> send   an error, a timeout or an outage
//!      -> answered
//! ```
//!
//! The calls of a tool loop take this path one after another. They share the time and tokens of their attempt equally.
//!
//! If nothing but a quota can stop the calls, and the quota is far from empty, the simulator sends several calls as one
//! request to save events. The calls after the first one of such a request are said to be sent ahead.

mod allowance;
mod limits;
mod outages;
mod quotas;
mod retry_budget;

use std::hint::cold_path;
use std::mem::take;
use std::ops::ControlFlow::{Break, Continue};

use crate::engine::rng::{Bernoulli, unit};
use crate::engine::{IdVec, Purpose, Samplers, Stream, Time, key_of};
use crate::record::{Incident, IncidentKind, WaitCause};
use crate::simulation::api::{Attempt, AttemptBill, AttemptId, Context, Gate, Hold, Model, Outcome};
use crate::team::provider::LimitedModels;
use crate::team::{ApiErrors, BilledTokens, Jitter, Provider, WhenLimited};
use crate::workload::Script;
use limits::{LimitSet, Request};
use outages::Outages;
use quotas::QuotaWindows;
use retry_budget::RetryBudget;

/// Indices into the draws of a request.
const ERROR: u64 = 0;
const TIMEOUT: u64 = 1;
const JITTER: u64 = 2;
/// A tool loop that is under way retries a call regardless of the retry policy, until the call has this many errors.
const MAX_ERRORS: u32 = 1_000;
const MICROSECONDS_PER_SECOND: u64 = 1_000_000;

/// What happens to a call when its attempt next moves on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[repr(u8)]
enum Phase {
    #[default]
    New,
    Retrying,
    /// The call waits for a rate limit or a slot.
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

/// The tokens that the provider has processed for an attempt.
#[derive(Clone, Copy, Debug, Default)]
struct ServedTokens {
    /// Includes `cached`.
    input: u32,
    cached: u32,
    output: u32,
}

/// The progress of an attempt through its calls. `phase`, `tries` and `errors` describe the current call only.
#[derive(Clone, Copy, Debug, Default)]
struct Call {
    phase: Phase,
    /// When the call's slots are free again.
    busy_until: Time,
    /// The number of requests sent for the call.
    tries: u32,
    /// The number of those requests that failed for another reason than a rate limit.
    errors: u32,
    /// The input of requests that timed out. The provider has read it and bills it.
    wasted_input: u32,
    wasted_cached: u32,
    /// The number of calls of the attempt that were answered.
    answered: u32,
    /// The tokens of the calls that were answered.
    served: ServedTokens,
    /// The number of further calls that the latest request covers besides its first call.
    ahead: u32,
    /// The cost that each call sent ahead took from the quotas.
    cost_each: u64,
    /// The number of the attempt's calls, including calls for merges and repairs. Zero until there is such a call.
    calls_with_repairs: u32,
    /// The time of the calls of a tool loop that are still to come.
    time_left: Time,
    /// The time for which the attempt stalls. It is added to the last call.
    stall: Time,
    /// When the prompt cache of a tool loop expires, unless the call is answered first.
    cached_until: Time,
    /// The time of the latest answered call of a tool loop, with its tools.
    latest_time: Time,
}

impl Call {
    /// Returns the number of calls of a tool loop or a repair that have not been answered.
    #[inline]
    fn calls_left(&self, bill: &AttemptBill) -> u32 {
        bill.calls.max(self.calls_with_repairs).saturating_sub(self.answered)
    }

    /// Returns the next request: an equal share of what is left of the bill.
    #[inline]
    fn request(&self, cx: &Context<'_>, id: AttemptId) -> Request {
        let Attempt { agent, ref bill, .. } = cx.world.attempts[id];
        let whole_bill = Request {
            id,
            agent,
            input: bill.input_tokens,
            cached: bill.cached_tokens,
            output: bill.output_tokens,
            duration: Time::ZERO,
        };
        // The bitwise OR tests both counts with one branch. Both are zero for an attempt with a single call.
        if (bill.calls | self.calls_with_repairs) == 0 {
            return whole_bill;
        }

        cold_path();
        let calls_in_request = u64::from(self.ahead + 1);
        let calls_left = u64::from(self.calls_left(bill).max(self.ahead + 1));
        let share_of_rest = |billed: u32, served: u32| {
            let tokens_left = u64::from(billed.saturating_sub(served));
            (tokens_left * calls_in_request / calls_left) as u32
        };
        let billed_uncached = bill.input_tokens.saturating_sub(bill.cached_tokens);
        let uncached = share_of_rest(billed_uncached, self.served.input - self.served.cached);
        let cached = share_of_rest(bill.cached_tokens, self.served.cached);
        let output = share_of_rest(bill.output_tokens, self.served.output);
        Request { input: cached + uncached, cached, output, ..whole_bill }
    }

    /// Books an answered request, and adds the input of its failed tries to the bill. `expired_tokens` were expected to
    /// be in the prompt cache, but had expired.
    #[inline]
    fn answer(&mut self, request: Request, expired_tokens: u32, bill: &mut AttemptBill) {
        self.phase = Phase::Answered;
        self.answered += 1 + self.ahead;
        // In the usual case, a single call without a repair or a timeout, all three counts are zero.
        if (bill.calls | self.calls_with_repairs | self.wasted_input) == 0 {
            self.served = ServedTokens { input: request.input, cached: request.cached, output: request.output };
            return;
        }

        cold_path();
        let wasted_input = take(&mut self.wasted_input);
        let wasted_cached = take(&mut self.wasted_cached);
        bill.input_tokens = bill.input_tokens.saturating_add(wasted_input);
        bill.cached_tokens = (bill.cached_tokens - expired_tokens).saturating_add(wasted_cached);
        bill.parts.cache_write = bill.parts.cache_write.saturating_add(expired_tokens);

        let served = &mut self.served;
        served.input = served.input.saturating_add(request.input.saturating_add(wasted_input));
        served.cached = served.cached.saturating_add(request.cached.saturating_add(wasted_cached));
        served.output = served.output.saturating_add(request.output);
    }

    /// Returns the time of the calls that were just answered, and subtracts it from the time that is left in the loop.
    fn take_time(&mut self, bill: &AttemptBill) -> Time {
        let calls_left = u64::from(self.calls_left(bill));
        if calls_left == 0 {
            // The last call takes all of the remaining time, and the stall.
            return take(&mut self.time_left) + take(&mut self.stall);
        }

        let just_answered = u64::from(self.ahead + 1);
        let time_each_us = self.time_left.as_us() / (calls_left + just_answered);
        let time = Time::from_us(time_each_us * just_answered);
        self.time_left = self.time_left - time;
        self.latest_time = Time::from_us(time_each_us);
        time
    }

    /// Holds the call if a quota is used up.
    #[inline]
    fn await_quotas(&mut self, cx: &mut Context<'_>, id: AttemptId, quotas: &mut QuotaWindows) -> Gate {
        let Some(until) = quotas.blocks_until(cx, id) else { return Continue(()) };
        let now = cx.now();
        self.phase = Phase::Held;
        cx.set_wait(id, None);
        cx.world.attempts[id].wait(WaitCause::Quota, now, until);
        Break(Hold::Until(until))
    }

    /// Lets the next request cover as many of the remaining calls as the quotas allow.
    #[inline]
    fn send_ahead(&mut self, cx: &Context<'_>, bill: &AttemptBill, quotas: &QuotaWindows) {
        let calls_left = u64::from(self.calls_left(bill));
        let time_left = if self.answered == 0 { bill.latency } else { self.time_left };
        let time_each = Time::from_us(time_left.as_us() / calls_left);
        let allowed_calls = quotas.max_calls_at_once(cx.now(), self.cost_each, time_each, cx.model.agents());
        self.ahead = allowed_calls.min(calls_left) as u32 - 1;
    }

    /// Takes the cached tokens out of a request if the prompt cache has expired, and returns their number.
    #[inline]
    fn expire_cache(&mut self, cx: &mut Context<'_>, request: &mut Request, lifetime: Time) -> u32 {
        let now = cx.now();
        if self.phase == Phase::New {
            // The cache has aged since the previous call was sent, which may have been part of an earlier attempt. If it
            // has expired without any wait, the bill already says so.
            let cache_age = take(&mut cx.world.attempts[request.id].bill.cache_age).max(self.latest_time);
            self.cached_until = now + (lifetime - cache_age);
        }
        if now > self.cached_until { take(&mut request.cached) } else { 0 }
    }

    /// Takes the calls that the provider never answered off a bill.
    fn bill_unanswered(&self, bill: &mut AttemptBill) {
        let ServedTokens { input, cached, output } = self.served;
        bill.input_tokens = input.saturating_add(self.wasted_input);
        bill.cached_tokens = cached.saturating_add(self.wasted_cached);
        bill.output_tokens = output;
        bill.calls = bill.calls.min(self.answered);
        bill.parts.cache_write = bill.parts.cache_write.min(bill.input_tokens - bill.cached_tokens);
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ProviderState {
    /// The limits that the client waits for.
    awaited: Option<LimitSet>,
    /// The limits that the provider enforces by refusing a request.
    enforced: Option<LimitSet>,
    quotas: Option<QuotaWindows>,
    /// Set if calls may be sent ahead, because nothing but the quotas depends on single calls.
    may_send_ahead: bool,
    /// Set if a request can fail or holds a slot.
    draws_outcomes: bool,
    outages: Option<Outages>,
    /// The models of a workflow that `api_errors.model` names. `None` if it names a profile, or nothing.
    failing_models: Option<LimitedModels>,
    budget: RetryBudget,
    /// The lifetime of each agent's prompt cache. Empty unless agents run tool loops.
    cache_lifetimes: Vec<Time>,
    calls: IdVec<AttemptId, Call>,
    /// For each step of a workflow with timeouts, the tries that its next attempt follows. Empty otherwise.
    earlier_tries: Vec<u32>,
}

impl ProviderState {
    /// Returns `None` if no quota, slot or failure can hold up a call, and no budget can run out within a tool loop.
    pub(crate) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<ProviderState> {
        let rules = &model.rules().provider;
        let has_slots = limits::slots(model).next().is_some();
        let loops = model.rules().agent_model.tool_loops();
        let may_exhaust_budget = loops.is_some() && model.has_budget();
        let has_timeouts = model.graph().script().is_some_and(Script::has_timeouts);
        let needs_single_calls = rules.can_fail() || has_slots || may_exhaust_budget || has_timeouts;
        (needs_single_calls || !rules.quotas.is_empty()).then(|| ProviderState {
            quotas: QuotaWindows::new(model),
            may_send_ahead: !needs_single_calls,
            awaited: LimitSet::new(model, WhenLimited::Wait),
            enforced: LimitSet::new(model, WhenLimited::Error),
            draws_outcomes: has_slots || rules.errors != ApiErrors::default(),
            outages: rules.errors.outage.as_ref().map(|outage| Outages::new(outage, samplers)),
            failing_models: (rules.failing_model.as_deref().zip(model.graph().script()))
                .and_then(|(name, script)| LimitedModels::named(name, script)),
            budget: RetryBudget::new(rules.retry.budget),
            cache_lifetimes: match loops {
                Some(loops) => {
                    (0..model.agents()).map(|agent| Time::from_secs(loops.agent(agent).cache_lifetime)).collect()
                }
                None => Vec::new(),
            },
            ..ProviderState::default()
        })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        for limits in self.awaited.iter_mut().chain(&mut self.enforced) {
            limits.reset();
        }
        if let Some(outages) = &mut self.outages {
            outages.clear();
        }
        if let Some(quotas) = &mut self.quotas {
            quotas.reset();
        }
        self.budget.clear();

        self.earlier_tries.clear();
        if cx.graph().script().is_some_and(Script::has_timeouts) {
            self.earlier_tries.resize(cx.graph().len(), 0);
        }
    }

    #[inline]
    pub(crate) fn on_start(&mut self, cx: &Context<'_>, id: AttemptId) {
        let call = self.calls.entry(id);
        *call = Call::default();
        if !self.earlier_tries.is_empty()
            && let Some(task) = cx.world.attempts[id].work()
            && self.earlier_tries[task.index()] > 0
        {
            call.tries = take(&mut self.earlier_tries[task.index()]);
            call.phase = Phase::Retrying;
        }
    }

    /// Counts a try that the timeout of a workflow's step cuts off. Returns when the step is tried again, if it is.
    #[cold]
    pub(crate) fn on_timeout(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let Attempt { agent, task, .. } = cx.world.attempts[id];
        let now = cx.now();
        cx.observer.incident(&Incident::new(IncidentKind::StepTimedOut, agent, now).about(Some(task)));

        // A tool is not sent to the provider, so its try has not been counted.
        let call = &mut self.calls[id];
        if call.phase == Phase::New {
            self.budget.add_call();
        }
        call.tries += u32::from(call.phase != Phase::Answered);
        let tries = call.tries;

        if tries < cx.model.rules().provider.retry.attempts && self.budget.take_retry() {
            self.earlier_tries[task.index()] = tries;
            return Some(now + self.draw_backoff(cx, id));
        }
        report(cx, id, IncidentKind::RetriesExhausted, tries);
        None
    }

    /// Holds a call until the model begins to answer it.
    #[inline(always)]
    pub(crate) fn send(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let call = &mut self.calls[id];
        let now = cx.now();
        let mut request = call.request(cx, id);
        let mut expired_tokens = 0;

        if let Some(&lifetime) = self.cache_lifetimes.get(request.agent.index()) {
            cold_path();
            expired_tokens = call.expire_cache(cx, &mut request, lifetime);
        }

        match call.phase {
            Phase::New => self.budget.add_call(),
            Phase::Failing(failure) => return Break(self.fail(cx, request, failure)),
            Phase::Retrying => report(cx, id, IncidentKind::CallRetried, call.tries + 1),
            Phase::Held | Phase::Answered => {}
        }

        if let Some(quotas) = &mut self.quotas {
            cold_path();
            call.await_quotas(cx, id, quotas)?;
            call.cost_each = quota_cost(cx, &request, expired_tokens);
            let bill = &cx.world.attempts[id].bill;
            if self.may_send_ahead && call.calls_left(bill) > 1 && expired_tokens == 0 {
                call.send_ahead(cx, bill, quotas);
                request = call.request(cx, id);
            }
        }

        self.pass_limits(cx, &request)?;
        if self.draws_outcomes {
            return self.submit(cx, request, expired_tokens);
        }

        // The request cannot fail, so it is answered at once.
        if let Some(quotas) = &mut self.quotas {
            quotas.charge(now, quota_cost(cx, &request, expired_tokens));
        }
        self.calls[id].answer(request, expired_tokens, &mut cx.world.attempts[id].bill);
        self.charge(cx, &request);
        Continue(())
    }

    /// Holds a request at the limits that the client waits for. Then counts the try, which the provider may refuse.
    #[inline(always)]
    fn pass_limits(&mut self, cx: &mut Context<'_>, request: &Request) -> Gate {
        let call = &mut self.calls[request.id];
        if let Some(limits) = &mut self.awaited {
            let was_in_line = call.phase == Phase::Held;
            // If the request passes, its outcome replaces this phase.
            call.phase = Phase::Held;
            limits.await_turn(cx, request, was_in_line)?;
        }

        call.tries += 1;
        if let Some(limits) = &self.enforced
            && let Some((position, _)) = limits.obstacle(cx, request)
        {
            limits.report(cx, request.agent, position);
            // The attempt resumes at once, and `send` then handles the failure.
            call.phase = Phase::Failing(Failure::Refused);
            return Break(Hold::Until(cx.now()));
        }
        Continue(())
    }

    /// Charges a request to the awaited and the enforced limits.
    #[inline(always)]
    fn charge(&mut self, cx: &Context<'_>, request: &Request) {
        if let Some(limits) = &mut self.awaited {
            limits.charge(cx, request);
        }
        if let Some(limits) = &mut self.enforced {
            limits.charge(cx, request);
        }
    }

    /// Divides the time of a tool loop among its calls, and returns the time of the calls after the first. The time
    /// `under_locks` is left out, because the locks schedule it.
    #[inline]
    pub(crate) fn defer_later_calls(&mut self, cx: &Context<'_>, id: AttemptId, under_locks: Time) -> Time {
        let bill = &cx.world.attempts[id].bill;
        if bill.calls <= 1 {
            return Time::ZERO;
        }
        let call = &mut self.calls[id];
        let time = bill.latency - under_locks;
        call.time_left = time - bill.stalled;
        call.stall = time.min(bill.stalled);
        time - call.take_time(bill)
    }

    /// Sends the next call of a tool loop, and holds the attempt while that takes.
    #[inline(always)]
    pub(crate) fn next_call(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        if self.calls[id].calls_left(&cx.world.attempts[id].bill) == 0 { Continue(()) } else { self.send_next(cx, id) }
    }

    /// Begins or continues the next call, and holds the attempt for the time of that call.
    #[inline(never)]
    fn send_next(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let call = &mut self.calls[id];
        if call.phase == Phase::Answered {
            call.phase = Phase::New;
            call.tries = 0;
            call.errors = 0;
            call.ahead = 0;
            // The run's budget may run out in the middle of a loop, so count the calls that were made so far.
            if cx.model.has_budget() && call.time_left > Time::ZERO {
                cx.count_spending(id, call.answered);
            }
        }
        self.send(cx, id)?;
        Break(Hold::Until(cx.now() + self.calls[id].take_time(&cx.world.attempts[id].bill)))
    }

    /// Adds one call for a merge or a repair, which would end at `until` if no limit held it up.
    pub(crate) fn add_calls(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time) -> Gate {
        let call = &mut self.calls[id];
        call.time_left = until - cx.now();
        call.calls_with_repairs = call.answered + 1;
        self.next_call(cx, id)
    }

    /// Gives up the place in line or the slots of an attempt that is stopped, and corrects its bill.
    pub(crate) fn on_interrupt(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let call = &mut self.calls[id];
        let slot_time_left = take(&mut call.busy_until) - cx.now();
        let request = Request { duration: slot_time_left, ..call.request(cx, id) };

        if let Some(limits) = &mut self.awaited {
            if call.phase != Phase::Answered {
                limits.leave_lines(cx, request);
            }
            limits.release_slots(cx, &request);
        }

        // The provider has read the input of a call that hangs, even if the call then loses a race.
        if call.phase == Phase::Failing(Failure::TimedOut) && handles_failures(cx) {
            call.wasted_input = call.wasted_input.saturating_add(request.input);
            call.wasted_cached = call.wasted_cached.saturating_add(request.cached);
        }

        let bill = &mut cx.world.attempts[id].bill;
        if let Some(quotas) = &mut self.quotas {
            // Refund the calls that were sent ahead and charged, but that the attempt never began.
            let calls_ahead = take(&mut call.ahead);
            let not_begun = call.answered.saturating_sub(bill.calls).min(calls_ahead);
            quotas.refund(call.cost_each.saturating_mul(not_begun.into()));
        }

        let has_unanswered_calls = call.phase != Phase::Answered || call.calls_left(bill) > 0;
        if has_unanswered_calls {
            call.bill_unanswered(bill);
        }
        // Leave no call pending.
        call.phase = Phase::Answered;
        call.calls_with_repairs = 0;
    }

    /// Draws whether a request that has passed all limits fails, and charges the request. An error uses no tokens.
    #[cold]
    fn submit(&mut self, cx: &mut Context<'_>, request: Request, expired_tokens: u32) -> Gate {
        let id = request.id;
        let (failure, end) = self.draw_outcome(cx, id);
        let duration = end - cx.now();
        let is_input_billed = matches!(failure, None | Some(Failure::TimedOut));
        let used = if is_input_billed { request } else { Request { input: 0, cached: 0, output: 0, ..request } };
        self.charge(cx, &Request { duration, ..used });
        if is_input_billed && let Some(quotas) = &mut self.quotas {
            let output = if failure.is_none() { request.output } else { 0 };
            quotas.charge(cx.now(), quota_cost(cx, &Request { output, ..request }, expired_tokens));
        }

        self.calls[id].busy_until = end;
        let Some(failure) = failure else {
            self.calls[id].answer(request, expired_tokens, &mut cx.world.attempts[id].bill);
            return Continue(());
        };
        self.calls[id].phase = Phase::Failing(failure);
        cx.world.attempts[id].bill.failed += duration;
        Break(Hold::Until(end))
    }

    /// Returns how an accepted request fails, if it does, and when it ends.
    fn draw_outcome(&mut self, cx: &Context<'_>, id: AttemptId) -> (Option<Failure>, Time) {
        let errors = &cx.model.rules().provider.errors;
        let begin = cx.now();
        let can_fail = self.is_exposed_to_errors(cx, id);
        let (failure, end) = if can_fail && self.happens(cx, id, errors.rate, ERROR) {
            (Some(Failure::Error), begin)
        } else if can_fail && self.happens(cx, id, errors.timeout_rate, TIMEOUT) {
            (Some(Failure::TimedOut), begin + errors.timeout)
        } else {
            let call = &self.calls[id];
            let bill = &cx.world.attempts[id].bill;
            let usual_time = Time::from_us(bill.call.as_us() / u64::from(bill.calls.max(1)));
            let duration = if call.calls_with_repairs > 0 { usual_time.min(call.time_left) } else { usual_time };
            (None, begin + duration)
        };
        let end = step_timeout(cx, id).map_or(end, |limit| end.min(begin + limit));

        // An outage fails the request if it has already begun, or begins before the request would end.
        if can_fail && let Some(outages) = &mut self.outages {
            let outage_start = outages.next(&cx.world.keys, begin).max(begin);
            if outage_start == begin || outage_start < end {
                return (Some(Failure::Outage), outage_start);
            }
        }
        (failure, end)
    }

    /// Returns true unless `api_errors.model` restricts the errors to other calls than that of this attempt.
    fn is_exposed_to_errors(&self, cx: &Context<'_>, id: AttemptId) -> bool {
        let Some(name) = &cx.model.rules().provider.failing_model else { return true };
        let attempt = &cx.world.attempts[id];
        match (&self.failing_models, cx.graph().script()) {
            (Some(models), Some(script)) => {
                attempt.work().is_some_and(|task| models.include(&script.steps[task.index()]))
            }
            _ => *cx.model.source(attempt.agent).name == **name,
        }
    }

    /// Draws whether a failure with this `rate` hits the latest request. `draw` is an index into the request's draws.
    #[inline]
    fn happens(&self, cx: &Context<'_>, id: AttemptId, rate: f64, draw: u64) -> bool {
        rate > 0.0 && Bernoulli::new(rate).happens(self.draws(cx, id).nth(draw))
    }

    /// Handles a failed request: the client retries after a pause, or gives up.
    #[cold]
    fn fail(&mut self, cx: &mut Context<'_>, request: Request, failure: Failure) -> Hold {
        let id = request.id;
        self.record_failure(cx, id, failure);

        let call = &self.calls[id];
        // A tool loop that fails midway keeps its conversation, and goes on once the provider answers.
        let resumes_loop = call.answered > 0 && call.errors < MAX_ERRORS;
        let has_tries_left = call.tries < cx.model.rules().provider.retry.attempts;
        if resumes_loop || (has_tries_left && self.budget.take_retry()) {
            let now = cx.now();
            let pause = self.retry_after(cx, &request, failure).unwrap_or_else(|| self.draw_backoff(cx, id));
            self.calls[id].phase = Phase::Retrying;
            cx.world.attempts[id].wait(WaitCause::Backoff, now, now + pause);
            return Hold::Until(now + pause);
        }

        // A client that gives up raises an error at once, so `Retry-After` does not set the agent's pause.
        let pause = self.draw_backoff(cx, id);
        self.give_up(cx, id, failure, pause);
        Hold::Finish(Outcome::Unanswered)
    }

    /// Returns the pause that a refusal asks for, if the client obeys it. The header counts whole seconds.
    fn retry_after(&self, cx: &Context<'_>, request: &Request, failure: Failure) -> Option<Time> {
        if failure != Failure::Refused || !cx.model.rules().provider.obeys_retry_after {
            return None;
        }

        let admitted_at = self.enforced.as_ref()?.blocks_until(cx, request)?;
        let pause = Time::from_us((admitted_at - cx.now()).as_us().next_multiple_of(MICROSECONDS_PER_SECOND));
        (pause <= Provider::LONGEST_RETRY_AFTER).then_some(pause)
    }

    /// Counts a failed request and the input that it has wasted, and reports the failure.
    fn record_failure(&mut self, cx: &mut Context<'_>, id: AttemptId, failure: Failure) {
        let now = cx.now();
        let call = &mut self.calls[id];
        let request = call.request(cx, id);
        if failure != Failure::Refused {
            call.errors += 1;
        }
        if failure == Failure::TimedOut {
            call.wasted_input = call.wasted_input.saturating_add(request.input);
            call.wasted_cached = call.wasted_cached.saturating_add(request.cached);
        }

        // Only the first call that runs into an outage reports the outage.
        if failure == Failure::Outage && self.outages.as_mut().is_some_and(Outages::note_hit) {
            report(cx, id, IncidentKind::Outage, 0);
            cx.world.progress.note_effort(now);
        }
        let kind = if failure == Failure::Refused { IncidentKind::CallRefused } else { IncidentKind::CallFailed };
        report(cx, id, kind, call.tries);
    }

    /// Gives up a call that has run out of retries, and makes its agent wait for `pause`.
    fn give_up(&self, cx: &mut Context<'_>, id: AttemptId, failure: Failure, pause: Time) {
        let now = cx.now();
        let call = &self.calls[id];
        report(cx, id, IncidentKind::RetriesExhausted, call.tries);
        // Count the failure towards the run's limit on attempts without progress. A refusal does not count, because a
        // rate limit passes by itself. `record_failure` has counted an outage, once for all calls.
        if matches!(failure, Failure::Error | Failure::TimedOut) {
            cx.world.progress.note_effort(now);
        }

        let attempt = &mut cx.world.attempts[id];
        let agent = attempt.agent;
        call.bill_unanswered(&mut attempt.bill);
        attempt.bill.latency = attempt.busy(now);
        // A fallback starts at once.
        if !handles_failures(cx) {
            cx.pause(agent, pause);
        }
    }

    /// Returns the back-off after a failed request. It is never zero, so that time passes between two requests.
    fn draw_backoff(&self, cx: &Context<'_>, id: AttemptId) -> Time {
        let fixed_share = match cx.model.rules().provider.retry.jitter {
            Jitter::Full => 0.0,
            Jitter::Equal => 0.5,
            Jitter::None => 1.0,
        };
        let drawn = unit(self.draws(cx, id).nth(JITTER));
        let backoff = cx.model.rules().provider.retry.backoff.after(self.calls[id].tries).as_us() as f64;
        Time::from_us_f64(backoff * (fixed_share + (1.0 - fixed_share) * drawn)).max(Time::from_us(1))
    }

    /// Returns the draws of the latest request. For work on a task they do not depend on who does it.
    fn draws(&self, cx: &Context<'_>, id: AttemptId) -> Stream {
        let attempt = &cx.world.attempts[id];
        let call = &self.calls[id];
        let (key, ordinal) = match attempt.work() {
            Some(task) => (cx.graph()[task].key, u64::from(attempt.ordinal)),
            None => (attempt.entity + 1, 0),
        };
        // Each call of a tool loop gets its own key, and each try of a call its own stream.
        let call_salt = const { key_of("provider") }.wrapping_mul(2 * u64::from(call.answered) + 1);
        cx.world.keys.stream_nth(Purpose::Mishap, key ^ call_salt, (ordinal << 32) | u64::from(call.tries))
    }
}

fn handles_failures(cx: &Context<'_>) -> bool {
    cx.graph().script().is_some_and(Script::handles_failures)
}

/// Returns the timeout of an attempt's step, if it is the step of a workflow and has one.
#[inline]
fn step_timeout(cx: &Context<'_>, id: AttemptId) -> Option<Time> {
    let script = cx.graph().script()?;
    Some(script.timeout_of(cx.world.attempts[id].work()?)?.limit)
}

/// Returns what a request takes from the quotas. `expired_tokens` have left the cache, and are written to it again.
fn quota_cost(cx: &Context<'_>, request: &Request, expired_tokens: u32) -> u64 {
    let attempt = &cx.world.attempts[request.id];
    let [input, cached_input, output, expired_tokens] =
        [request.input, request.cached, request.output, expired_tokens].map(u64::from);
    // The request gets a share of the attempt's cache writes, in proportion to its share of the uncached input.
    let uncached_in_attempt = u64::from(attempt.bill.input_tokens.saturating_sub(attempt.bill.cached_tokens)).max(1);
    let uncached_in_request = input.saturating_sub(cached_input + expired_tokens);
    let written = uncached_in_request * u64::from(attempt.bill.parts.cache_write) / uncached_in_attempt;
    let tokens = BilledTokens { input, cache_write: written + expired_tokens, cached_input, output };
    quotas::units(cx.model.prices_in(attempt).cost(tokens))
}

/// Reports an incident of an attempt's call. `number` is the ordinal of the try, or 0 if no try is meant.
#[cold]
fn report(cx: &mut Context<'_>, id: AttemptId, kind: IncidentKind, number: u32) {
    let attempt = &cx.world.attempts[id];
    let incident = Incident { task: attempt.work(), number, ..Incident::new(kind, attempt.agent, cx.now()) };
    cx.observer.incident(&incident);
}
