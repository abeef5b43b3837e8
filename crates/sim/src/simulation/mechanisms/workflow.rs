//! Workflows: program time between calls, tools that need no model, prices by call, and requests.
//!
//! A call that runs out of retries fails its request, as an uncaught exception would. Among many requests its remaining
//! steps are then skipped. A single request just stops, so that its run does not complete.

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{Samplers, Time};
use crate::record::{StepKind, WorkflowTotals};
use crate::simulation::api::{AttemptId, Context, Gate, Hold, Model, Outcome, Size, WorkedBy};
use crate::team::{BilledTokens, Status};
use crate::workload::{ScriptRequest, ScriptStep, TaskId};

#[derive(Clone, Debug, Default)]
pub(crate) struct WorkflowSteps {
    /// The most steps of one request at a time, if requests share the agents.
    slots: Option<u32>,
    requests: Vec<Request>,
    /// The times of the requests that have ended.
    latencies: Vec<Time>,
    cost: f64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Request {
    running: u32,
    has_failed: bool,
}

/// Returns the step that an attempt works on, and its request.
fn step_of<'a>(cx: &Context<'a>, id: AttemptId) -> Option<(&'a ScriptStep, &'a ScriptRequest)> {
    let script = cx.graph().script()?;
    let step = &script.steps[cx.world.attempts[id].work()?.index()];
    Some((step, &script.requests[step.request as usize]))
}

/// Hides the tasks of a request from all agents, or shows them again.
fn set_hidden(cx: &mut Context<'_>, request: &ScriptRequest, is_hidden: bool) {
    let (start, end) = (request.tasks.start, request.tasks.end);
    for word in start / 64..end.div_ceil(64) {
        let (low, high) = (start.saturating_sub(word * 64), (end - word * 64).min(64));
        let bits = (u64::MAX >> (64 - high)) & (u64::MAX << low);
        if is_hidden {
            cx.world.team.board.bar_all(word as usize, bits);
        } else {
            cx.world.team.board.unbar_all(word as usize, bits);
        }
    }
    cx.world.wait_sets.ready_signalled |= !is_hidden;
}

/// Counts the steps of the program that are right. They cannot err, so they would dilute the errors of the other steps.
fn unjudged_steps(cx: &Context<'_>) -> u32 {
    let Some(script) = cx.graph().script() else { return 0 };
    if !cx.model.has_fault(|rates| rates.error_rate + rates.conflict_probability + rates.premature_completion) {
        return 0;
    }

    let is_right = |task: TaskId| cx.world.team.board.status(task) == Status::Done && cx.world.tasks[task].is_right;
    let tasks = TaskId::all(script.steps.len());
    tasks.filter(|&task| script.steps[task.index()].is_program && is_right(task)).count() as u32
}

impl WorkflowSteps {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let slots = model.rules().requests.as_ref().map(|pool| pool.slots);
        model.graph().script().map(|_| WorkflowSteps { slots, ..WorkflowSteps::default() })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        self.requests.clear();
        self.requests.resize(cx.graph().script().map_or(0, |script| script.requests.len()), Request::default());
        self.latencies.clear();
        self.cost = 0.0;
    }

    /// Takes the gap out of the time of a step, and bills its use of the cache.
    pub(crate) fn resize(&self, cx: &mut Context<'_>, id: AttemptId, size: &mut Size) {
        let Some((step, _)) = step_of(cx, id) else { return };
        if step.is_program {
            cx.world.attempts[id].worked_by = WorkedBy::Program;
        }
        let bill = &mut cx.world.attempts[id].bill;
        size.call_us = (size.call_us - step.gap.as_us() as f64).max(0.0);
        if self.requests[step.request as usize].has_failed {
            *size = Size::default();
        } else if step.is_call {
            bill.cached_tokens = bill.cached_tokens.max(step.cache_read).min(bill.input_tokens);
            bill.parts.cache_write = step.cache_write.min(bill.input_tokens - bill.cached_tokens);
            return;
        } else {
            *size = Size { tool_us: size.call_us, ..Size::default() };
        }
        for tokens in bill.tokens_mut() {
            *tokens = 0;
        }
    }

    pub(crate) fn on_start(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Some((step, request)) = step_of(cx, id) else { return };
        let state = &mut self.requests[step.request as usize];
        state.running += 1;
        if Some(state.running) == self.slots {
            set_hidden(cx, request, true);
        }
    }

    /// Holds a step during its gap. Continues with true if it goes to the provider.
    pub(crate) fn send(&self, cx: &Context<'_>, id: AttemptId) -> Gate<bool> {
        let Some((step, _)) = step_of(cx, id) else { return Continue(true) };
        let attempt = &cx.world.attempts[id];
        if self.requests[step.request as usize].has_failed {
            return if attempt.start < cx.now() { Break(Hold::Finish(Outcome::Cancelled)) } else { Continue(false) };
        }
        let begins = attempt.start + step.gap;
        if cx.now() < begins { Break(Hold::Until(begins)) } else { Continue(step.is_call) }
    }

    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        let attempt = &cx.world.attempts[id];
        let [input, cached_input, cache_write, output] = { attempt.bill }.tokens_mut().map(|it| u64::from(*it));
        self.cost += cx.model.prices_in(attempt).cost(BilledTokens { input, cache_write, cached_input, output });
        let (task, Some((step, request))) = (attempt.task, step_of(cx, id)) else { return };
        let state = &mut self.requests[step.request as usize];
        if !step.is_call || state.has_failed && input + output == 0 {
            // Only its record changes: it does not count as a call.
            cx.world.attempts[id].kind = StepKind::Tool;
        }
        if Some(state.running) == self.slots {
            set_hidden(cx, request, false);
        }
        state.running -= 1;
        let is_answered = task.get() + 1 == request.tasks.end && cx.world.team.board.status(task) == Status::Done;
        if !state.has_failed && (is_answered || outcome == Outcome::Unanswered) {
            state.has_failed = !is_answered;
            self.latencies.push(cx.now() - request.arrival);
            if state.has_failed && self.slots.is_none() {
                set_hidden(cx, request, true);
            }
        }
    }

    pub(crate) fn on_end(&mut self, cx: &mut Context<'_>) {
        self.latencies.sort_unstable();
        let rank = |percent: usize| (self.latencies.len() * percent).div_ceil(100).saturating_sub(1);
        let [p50, p95] = [50, 95].map(|percent| self.latencies.get(rank(percent)).copied().unwrap_or_default());
        let failed = self.requests.iter().filter(|request| request.has_failed).count() as u32;
        let (cost_bits, requests) = (self.cost.to_bits(), self.requests.len() as u32);
        let unjudged = unjudged_steps(cx);
        cx.observer.as_dyn().workflow(&WorkflowTotals { cost_bits, requests, failed, unjudged, p50, p95 });
    }
}
