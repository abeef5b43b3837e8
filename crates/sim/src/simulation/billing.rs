//! Billing of attempts: reports the time and tokens of an attempt that has ended, and reduces the bill of an attempt
//! that is stopped early.

use std::hint::cold_path;

use crate::engine::Time;
use crate::record::{Incident, IncidentKind, InputParts, Service, Step, TimeSplit};
use crate::simulation::attempt::{Attempt, AttemptBill, Stage, WorkedBy};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::team::BilledTokens;

/// The lower bound on a divisor in seconds: one tick of the clock.
const MIN_SECONDS: f64 = 1e-6;

/// A number of calls that stands for all calls of an attempt.
const ALL_CALLS: u32 = u32::MAX;

/// Records an attempt that has ended, and counts it toward the limits.
///
/// `held_up` is the pair of the time in waits and the time in services, or `None` if there were none. `is_cut` is true
/// if the end of the run has cut the attempt off.
#[inline(always)]
pub(super) fn record(
    cx: &mut Context<'_>,
    id: AttemptId,
    mut spent: TimeSplit,
    held_up: Option<(Time, Time)>,
    is_cut: bool,
) {
    if cx.model.limits_spending() {
        cx.count_spending(id, ALL_CALLS);
    }
    if cx.model.has_surcharges() {
        record_surcharge(cx, id);
    }

    let world = &mut *cx.world;
    let attempt = &world.attempts[id];
    let now = world.team.now;
    let agent = attempt.agent;
    let bill = &attempt.bill;
    // `count_spending` may have counted some or all of the calls.
    let (counted_calls, ..) = bill.counted;
    world.totals.calls = world.totals.calls + u64::from(bill.calls.max(1)) - counted_calls;

    if held_up.is_some() {
        cold_path();
        for wait in &attempt.waits {
            cx.observer.wait(wait);
        }
        for service in attempt.services.iter().filter(|service| service.start < now) {
            cx.observer.service(&Service { end: service.end.min(now), ..*service });
        }
    }

    // These incidents tell the observer how to count the step. A person's task counts only if it was not cut off.
    match attempt.worked_by {
        WorkedBy::Stronger => {
            cx.observer.incident(&Incident::new(IncidentKind::StrongerStep, agent, now).about(attempt.work()));
        }
        WorkedBy::Person if !is_cut => {
            cx.observer.incident(&Incident::new(IncidentKind::PersonStep, agent, now).about(attempt.work()));
        }
        WorkedBy::Agent | WorkedBy::Person | WorkedBy::Program => {}
    }

    if has_any_part(&bill.parts) {
        cx.observer.input(agent, &bill.parts);
    }
    world.progress.note_step(attempt.kind, now);
    if bill.calls > 1 {
        cold_path();
        cx.observer.as_dyn().calls(bill.calls);
    }

    spent.lost += bill.failed;
    let (waited, service) = held_up.unwrap_or_default();
    let step = Step {
        agent,
        kind: attempt.kind,
        task: attempt.work(),
        // The observer gets the number of tasks from the closure below, and only if it needs the number.
        tasks: 0,
        round: world.round,
        start: attempt.start,
        read: attempt.read,
        end: attempt.left.min(now),
        latency: bill.latency + bill.failed,
        waited,
        service,
        spent,
        input_tokens: bill.input_tokens,
        cached_tokens: bill.cached_tokens,
        output_tokens: bill.output_tokens,
        is_cut,
    };
    cx.observer.step(&step, || attempt.acted_on().count() as u32);
}

/// Reports what the long prompts of an attempt cost on top of the usual prices, which are all that an observer knows.
#[cold]
fn record_surcharge(cx: &mut Context<'_>, id: AttemptId) {
    let attempt = &cx.world.attempts[id];
    let mut bill = attempt.bill;
    let [input, cached_input, cache_write, output] = bill.tokens_mut().map(|tokens| u64::from(*tokens));
    let cost = cx.model.surcharge_in(attempt).cost(BilledTokens { input, cache_write, cached_input, output });
    if cost != 0.0 {
        cx.observer.as_dyn().surcharge(cost);
    }
}

/// Returns true if any part of the input has tokens.
#[inline(always)]
fn has_any_part(parts: &InputParts) -> bool {
    let InputParts { reading, briefing, messages, history, cache_write } = *parts;
    // The bitwise OR is non-zero if any part is.
    (reading | briefing | messages | history | cache_write) != 0
}

/// Stops the call at `now`. The input stays on the bill, and so does the output that was written so far.
pub(super) fn stop(attempt: &mut Attempt, now: Time) {
    attempt.end_waits(now);
    let is_sent = attempt.stage != Stage::Sending;

    // `busy` subtracts the time of failed requests. Clearing that time first makes `elapsed` include it.
    let billed_failed_time = std::mem::take(&mut attempt.bill.failed);
    let elapsed = attempt.busy(now);

    // The last request of an unanswered call may not have failed yet, so at most the elapsed time is billed.
    let bill = &mut attempt.bill;
    bill.failed = if is_sent { billed_failed_time.min(elapsed) } else { Time::ZERO };
    let busy = elapsed - bill.failed;

    let written_share = (busy.as_secs() / seconds_to_write_output(bill).max(MIN_SECONDS)).min(1.0);
    bill.latency = busy;
    if is_sent && bill.calls > 1 {
        bill_only_begun_calls(bill, written_share);
    } else {
        bill.output_tokens = (f64::from(bill.output_tokens) * written_share) as u32;
    }
}

/// Reduces the bill of a tool loop to the calls that it has begun. For example, a loop of 10 calls that is stopped
/// after a share of 0.25 is billed for 3 calls, and for 3/10 of its tokens.
#[inline]
fn bill_only_begun_calls(bill: &mut AttemptBill, written_share: f64) {
    let all_calls = f64::from(bill.calls);
    let begun_calls = (all_calls * written_share).ceil().max(1.0);
    for tokens in bill.tokens_mut() {
        *tokens = (f64::from(*tokens) * begun_calls / all_calls) as u32;
    }
    bill.calls = begun_calls as u32;
}

/// Returns the busy seconds after which an attempt has written all its output.
fn seconds_to_write_output(bill: &AttemptBill) -> f64 {
    // A stall comes after the output.
    let working = bill.latency - bill.stalled;
    // A repair comes after the stall and the tools, so a repaired attempt is writing until its very end.
    if bill.repaired > Time::ZERO {
        return bill.latency.as_secs();
    }

    let is_tool_loop = bill.calls > 0;
    if is_tool_loop {
        return working.as_secs();
    }

    // A single call writes its output before its tools run. Overhead, such as checkpoints, slows the writing down.
    let slowdown = working.as_secs() / (working - bill.overhead).as_secs().max(MIN_SECONDS);
    bill.call.as_secs() * slowdown
}

/// Takes the input off the bill of a stopped attempt, if the provider never read the input.
pub(super) fn drop_unread(attempt: &mut Attempt) {
    let was_held_back = attempt.stage == Stage::Sending || !attempt.waits.is_empty();
    let bill = &mut attempt.bill;
    let has_only_waited = was_held_back && bill.latency + bill.failed == Time::ZERO;
    let has_no_input_to_bill = bill.input_tokens == 0 || has_only_waited;
    if has_no_input_to_bill {
        bill.input_tokens = 0;
        bill.cached_tokens = 0;
        bill.calls = 0;
        bill.parts = InputParts::default();
    }
    if has_only_waited {
        bill.output_tokens = 0;
    }
}
