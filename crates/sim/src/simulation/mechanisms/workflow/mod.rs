//! Workflows: program time between calls, tools that need no model, prices by call, and requests.
//!
//! A request is one execution of the workflow, and each of its steps is a task. A step's gap is the time that the
//! program takes before the step begins.
//!
//! A call that runs out of retries fails its request, as an uncaught exception would. If the run has many requests, the
//! remaining steps of the failed one are skipped. A single request just stops, so that its run does not complete,
//! unless the workflow has timeouts, races or fallbacks.
//!
//! Three limits apply. A request may need one of a limited number of slots, and its tasks are hidden until a slot is
//! free. A request may run only so many steps at a time. A tool may serve only so many steps at a time.

mod scopes;
mod timeouts;
mod tool_queues;

use std::ops::ControlFlow::{Break, Continue};

use self::scopes::Scopes;
use self::timeouts::Timeouts;
use self::tool_queues::ToolQueues;
use crate::engine::{Samplers, Time};
use crate::record::{Incident, IncidentKind, StepKind, TimeSplit, WorkflowTotals};
use crate::simulation::api::{Attempt, AttemptId, Context, Gate, Hold, Model, Outcome, Size, Stage, WorkedBy};
use crate::team::{BilledTokens, Status};
use crate::workload::{Embeddings, Script, ScriptRequest, ScriptStep, TaskId};

#[derive(Clone, Debug, Default)]
pub(crate) struct WorkflowSteps {
    /// The most steps that one request may run at a time, or `None` if the team or `scopes` sets that limit. It is
    /// separate from the slots that whole requests wait for.
    slots: Option<u32>,
    requests: Vec<Request>,
    /// The number of requests at the start of the run that the figures leave out.
    warm_up: usize,
    /// For each later request that has been answered or has failed, the time from its arrival until then.
    latencies: Vec<Time>,
    cost: f64,
    embeddings: Embeddings,
    tools: ToolQueues,
    /// The first request that has no slot yet. Requests get their slots in order of arrival.
    next_request: usize,
    /// How long each request that has ended held its slot.
    slot_times_us: Vec<u64>,
    /// `None` unless the workflow has races or fallbacks.
    scopes: Option<Scopes>,
    timeouts: Timeouts,
}

#[derive(Clone, Copy, Debug, Default)]
struct Request {
    /// The number of the request's steps that are under way.
    running: u32,
    has_failed: bool,
    /// True once the last step is done, even if it was skipped after a failure.
    has_ended: bool,
    /// When a slot became free for the request, which may be before the request arrives.
    admitted: Time,
}

/// Returns the step that an attempt works on, and its request.
fn step_of<'a>(cx: &Context<'a>, id: AttemptId) -> Option<(&'a ScriptStep, &'a ScriptRequest)> {
    let script = cx.graph().script()?;
    let step = &script.steps[cx.world.attempts[id].work()?.index()];
    Some((step, &script.requests[step.request as usize]))
}

/// Books the time of a recorded call that failed as lost. Its task still completes, so that the workflow goes on.
pub(crate) fn book_failed_call(cx: &Context<'_>, id: AttemptId, spent: TimeSplit) -> TimeSplit {
    if step_of(cx, id).is_some_and(|(step, _)| step.is_failed_call) {
        TimeSplit { work: Time::ZERO, lost: spent.lost + spent.work, ..spent }
    } else {
        spent
    }
}

/// Bills a call that ends without an answer for its input only. Returns false, and bills nothing, if the call was never
/// under way.
fn bill_unanswered(attempt: &mut Attempt) -> bool {
    let bill = &mut attempt.bill;
    bill.output_tokens = 0;
    let was_under_way = bill.latency + bill.failed > Time::ZERO;
    if !was_under_way {
        for tokens in bill.tokens_mut() {
            *tokens = 0;
        }
    }
    was_under_way
}

/// Hides the tasks of a request from all agents, or shows them again.
fn set_hidden(cx: &mut Context<'_>, request: &ScriptRequest, is_hidden: bool) {
    let start = request.tasks.start;
    let end = request.tasks.end;
    for word in start / 64..end.div_ceil(64) {
        // The board takes 64 tasks at a time. Bits `low..high` of this word belong to the request.
        let low = start.saturating_sub(word * 64);
        let high = (end - word * 64).min(64);
        let bits = (u64::MAX >> (64 - high)) & (u64::MAX << low);
        if is_hidden {
            cx.world.team.board.bar_all(word as usize, bits);
        } else {
            cx.world.team.board.unbar_all(word as usize, bits);
        }
    }
    if !is_hidden {
        cx.world.wait_sets.ready_signalled = true;
    }
}

/// Counts the correct program steps, and the steps that `scopes` has skipped. They cannot make errors, so they would
/// dilute the error rate of the other steps.
fn count_correct_program_steps(cx: &Context<'_>, scopes: Option<&Scopes>) -> u32 {
    let Some(script) = cx.graph().script() else { return 0 };
    // The sum of the rates is positive if any of these faults can occur.
    if !cx.model.has_fault(|rates| rates.error_rate + rates.conflict_probability + rates.premature_completion) {
        return 0;
    }

    let is_right = |task: TaskId| cx.world.team.board.status(task) == Status::Done && cx.world.tasks[task].is_right;
    let tasks = TaskId::all(script.steps.len());
    let was_skipped = |task: TaskId| scopes.is_some_and(|scopes| scopes.was_closed(task));
    tasks.filter(|&task| (script.steps[task.index()].is_program || was_skipped(task)) && is_right(task)).count() as u32
}

impl WorkflowSteps {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let slots = model.rules().pool().map(|pool| pool.slots);
        if model.graph().script()?.has_scopes() {
            let scopes = Scopes::new(slots.unwrap_or(model.agents() as u32));
            return Some(WorkflowSteps { scopes: Some(scopes), ..WorkflowSteps::default() });
        }
        Some(WorkflowSteps { slots, ..WorkflowSteps::default() })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        self.requests.clear();
        self.requests.resize(cx.graph().script().map_or(0, |script| script.requests.len()), Request::default());
        self.latencies.clear();
        self.cost = 0.0;
        self.embeddings = Embeddings::default();
        self.slot_times_us.clear();

        let Some(script) = cx.graph().script() else { return };
        self.warm_up = cx.model.rules().warm_up_of(script.requests.len());
        self.tools.reset(&script.slots.tools);
        self.timeouts.reset(script);
        if let Some(scopes) = &mut self.scopes {
            scopes.reset(script);
        }

        self.next_request = script.slots.requests.map_or(script.requests.len(), |slots| slots as usize);
        for request in script.requests.iter().skip(self.next_request) {
            set_hidden(cx, request, true);
        }
    }

    /// Ends a request, and gives its slot to the next one.
    fn end_request(&mut self, cx: &mut Context<'_>, index: usize) {
        let Some(script) = cx.graph().script() else { return };
        let state = &mut self.requests[index];
        if state.has_ended {
            return;
        }
        state.has_ended = true;
        let slot_taken_at = state.admitted.max(script.requests[index].arrival);
        self.slot_times_us.push((cx.now() - slot_taken_at).as_us());

        if let Some(next) = script.requests.get(self.next_request) {
            self.requests[self.next_request].admitted = cx.now();
            self.next_request += 1;
            set_hidden(cx, next, false);
        }
    }

    /// Returns true if a task's request has failed, or if its scope is stopped.
    fn is_stopped(&self, script: &Script, task: TaskId) -> bool {
        self.requests[script.steps[task.index()].request as usize].has_failed
            || self.scopes.as_ref().is_some_and(|scopes| scopes.is_stopped(script, task))
    }

    /// Takes the gap out of the time of a step, and bills its recorded use of the cache.
    pub(crate) fn resize(&self, cx: &mut Context<'_>, id: AttemptId, size: &mut Size) {
        let (Some(script), Some((step, _))) = (cx.graph().script(), step_of(cx, id)) else { return };
        let Attempt { task, worked_by, .. } = cx.world.attempts[id];
        if worked_by == WorkedBy::Agent
            && let Some(redrawn_us) = self.timeouts.redrawn_us(cx, script, task)
        {
            size.call_us = redrawn_us;
        }
        if step.is_program {
            cx.world.attempts[id].worked_by = WorkedBy::Program;
        }

        let bill = &mut cx.world.attempts[id].bill;
        size.call_us = (size.call_us - step.gap.as_us() as f64).max(0.0);
        let is_skipped = self.is_stopped(script, task);
        if (step.is_call || step.is_billed_attempt) && !is_skipped {
            bill.cached_tokens = bill.cached_tokens.max(step.cache_read).min(bill.input_tokens);
            bill.parts.cache_write = step.cache_write.min(bill.input_tokens - bill.cached_tokens);
        } else {
            for tokens in bill.tokens_mut() {
                *tokens = 0;
            }
        }

        // A skipped step takes no time, and all the time of any other step but a call is tool time.
        if is_skipped {
            *size = Size::default();
        } else if !step.is_call {
            *size = Size { tool_us: size.call_us, ..Size::default() };
        }
    }

    /// Counts a step as running, and hides the other tasks of its request if the request has reached its limit.
    pub(crate) fn on_start(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Some((step, request)) = step_of(cx, id) else { return };
        let state = &mut self.requests[step.request as usize];
        state.running += 1;
        if Some(state.running) == self.slots {
            set_hidden(cx, request, true);
        }

        if let Some(script) = cx.graph().script().filter(|script| script.has_scopes()) {
            let Attempt { task, agent, ordinal, .. } = cx.world.attempts[id];
            Scopes::report_hedge(cx, script, task, agent, ordinal);
        }
    }

    /// Starts the copy of a hedged step, whose delay is over.
    pub(crate) fn on_hedge(&mut self, cx: &mut Context<'_>, task: TaskId) {
        if let (Some(scopes), Some(script)) = (&mut self.scopes, cx.graph().script()) {
            scopes.on_hedge(cx, script, task);
        }
    }

    /// Starts the timeout of a call that is at its server, or of a running tool. It is busy or queued `until` then.
    pub(crate) fn on_wait(&mut self, cx: &mut Context<'_>, id: AttemptId, until: Time) {
        let Some(script) = cx.graph().script().filter(|script| script.has_timeouts()) else { return };
        if cx.world.attempts[id].stage != Stage::Calling {
            return;
        }

        if until < Time::MAX {
            self.timeouts.on_slot(cx, script, id);
        } else {
            self.timeouts.on_queue(cx, script, id);
        }
    }

    /// Notes that the attempt on a task is about to be cancelled by its timeout, and when the task is tried again.
    pub(crate) fn on_timeout(&mut self, task: TaskId, retry_at: Option<Time>) {
        self.timeouts.note(task, retry_at);
    }

    /// Holds a step during its gap, and until its tool has a free slot. Continues with true if it goes to the provider.
    pub(crate) fn send(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate<bool> {
        let (Some(script), Some((step, _))) = (cx.graph().script(), step_of(cx, id)) else { return Continue(true) };
        let Attempt { task, start, .. } = cx.world.attempts[id];

        if self.is_stopped(script, task) {
            // A step that was already waiting is cancelled. A step that starts now is skipped, and takes no time.
            let was_waiting = start < cx.now();
            return if was_waiting { Break(Hold::Finish(Outcome::Cancelled)) } else { Continue(false) };
        }

        let begins = start + step.gap;
        if cx.now() < begins {
            return Break(Hold::Until(begins));
        }

        self.timeouts.pause(cx, id, task)?;
        if let Some(tool) = step.limited_tool
            && let Break(hold) = self.tools.enter(cx, id, tool as usize)
        {
            self.timeouts.on_queue(cx, script, id);
            return Break(hold);
        }
        Continue(step.is_call)
    }

    /// Adds the cost of a step, frees its slots, and notes whether its request is now answered or has failed.
    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        let Some(script) = cx.graph().script() else { return };
        let mut was_under_way = true;
        if script.handles_failures() && matches!(outcome, Outcome::Cancelled | Outcome::Unanswered) {
            was_under_way = bill_unanswered(&mut cx.world.attempts[id]);
        }

        let attempt = &cx.world.attempts[id];
        let mut bill = attempt.bill;
        let [input, cached_input, cache_write, output] = bill.tokens_mut().map(|tokens| u64::from(*tokens));
        self.cost += cx.model.prices_in(attempt).cost(BilledTokens { input, cache_write, cached_input, output });

        let Attempt { task, agent, .. } = *attempt;
        let Some((step, request)) = step_of(cx, id) else { return };
        if step.limited_tool.is_some() {
            self.tools.leave(cx, id);
        }

        let is_stopped = self.is_stopped(script, task);
        let was_skipped = is_stopped && input + output == 0;
        if outcome == Outcome::Replied && !was_skipped {
            self.count_recorded_extras(cx, id, step);
        }
        if !step.is_call || was_skipped || !was_under_way {
            // This only changes the record, so that the step does not count as a call.
            cx.world.attempts[id].kind = StepKind::Tool;
        }

        // If the request was at its limit of running steps, its other tasks were hidden.
        let index = step.request as usize;
        let state = &mut self.requests[index];
        if Some(state.running) == self.slots {
            set_hidden(cx, request, false);
        }
        state.running -= 1;

        // A request is answered when its last task is done.
        let is_done = cx.world.team.board.status(task) == Status::Done;
        let last_task = TaskId::new(request.tasks.end - 1);
        if task == last_task && is_done {
            if !self.requests[index].has_failed {
                self.note_latency(index, cx.now() - request.arrival);
            }
            return self.end_request(cx, index);
        }

        let has_step_failed = outcome == Outcome::Unanswered || self.timeouts.has_given_up(task);
        let mut has_request_failed = has_step_failed;
        if let Some(scopes) = &mut self.scopes {
            if is_stopped && outcome == Outcome::Cancelled {
                cx.observer
                    .incident(&Incident::new(IncidentKind::StepCancelled, agent, cx.world.team.now).about(Some(task)));
            }
            scopes.on_finish(cx, script, task, agent, has_step_failed);
            has_request_failed = scopes.is_stopped(script, last_task);
        }
        if has_request_failed && !self.requests[index].has_failed {
            if script.has_scopes() {
                cx.observer
                    .incident(&Incident::new(IncidentKind::RequestFailed, agent, cx.world.team.now).about(Some(task)));
            }
            self.fail_request(cx, script, index);
        }
    }

    /// Counts the failure and the embeddings that the recording has for a step.
    fn count_recorded_extras(&mut self, cx: &mut Context<'_>, id: AttemptId, step: &ScriptStep) {
        self.embeddings.calls += step.embeddings.calls;
        self.embeddings.failed_calls += step.embeddings.failed_calls;
        self.embeddings.tokens += step.embeddings.tokens;
        if step.ends_in_error {
            let Attempt { task, agent, .. } = cx.world.attempts[id];
            let failure = Incident::new(IncidentKind::FailureRepeated, agent, cx.now());
            cx.observer.incident(&failure.about(Some(task)));
        }
    }

    fn note_latency(&mut self, request: usize, latency: Time) {
        if request >= self.warm_up {
            self.latencies.push(latency);
        }
    }

    /// Scales a count among the requests after the warm-up to all requests, so that it gives their share.
    fn scaled_to_all(&self, count: u32) -> u32 {
        let all = self.requests.len() as u64;
        let counted = (all - self.warm_up as u64).max(1);
        ((u64::from(count) * all + counted / 2) / counted) as u32
    }

    /// Marks the request at `index` as failed, because a step has run out of retries and nothing takes its place.
    fn fail_request(&mut self, cx: &mut Context<'_>, script: &Script, index: usize) {
        let request = &script.requests[index];
        self.requests[index].has_failed = true;
        self.note_latency(index, cx.now() - request.arrival);
        // A single request stops here, because no agent sees its remaining tasks any more.
        let is_single_request = self.slots.is_none();
        if is_single_request && !script.handles_failures() {
            set_hidden(cx, request, true);
        }
    }

    /// Returns the number of answered requests that the cap of a loop cut off, and the number of other answered
    /// requests whose tasks are all right.
    fn count_answers(&self, cx: &Context<'_>, script: &Script) -> (u32, u32) {
        let mut cut_off = 0;
        let mut successful = 0;
        for (index, (request, state)) in script.requests.iter().zip(&self.requests).enumerate().skip(self.warm_up) {
            if state.has_failed || !state.has_ended {
                continue;
            }

            // The results of a stopped scope are discarded, so their errors do not count.
            let is_right = |task: TaskId| cx.world.tasks[task].is_right || self.is_stopped(script, task);
            let is_fallback_cut_off = self.scopes.as_ref().is_some_and(|scopes| scopes.is_cut_off(index));
            if script.steps[request.tasks.end as usize - 1].is_cut_off || is_fallback_cut_off {
                cut_off += 1;
            } else if request.tasks.clone().map(TaskId::new).all(is_right) {
                successful += 1;
            }
        }
        (cut_off, successful)
    }

    /// Reports the totals of the workflow at the end of a run.
    pub(crate) fn on_end(&mut self, cx: &mut Context<'_>) {
        self.latencies.sort_unstable();
        let p50 = percentile(&self.latencies, 50);
        let p95 = percentile(&self.latencies, 95);

        let failed = self.requests[self.warm_up..].iter().filter(|request| request.has_failed).count() as u32;
        let cost_bits = self.cost.to_bits();
        let requests = self.requests.len() as u32;
        let (cut_off, successful) = cx.graph().script().map_or((0, 0), |script| self.count_answers(cx, script));
        let correct_program_steps = count_correct_program_steps(cx, self.scopes.as_ref());
        let mean_latency = mean_time(self.latencies.iter().map(|time| time.as_us()));
        let mean_time_in_slot = mean_time(self.slot_times_us.iter().copied());

        let totals = WorkflowTotals {
            cost_bits,
            embeddings: self.embeddings,
            requests,
            failed: self.scaled_to_all(failed),
            unjudged: correct_program_steps,
            cut_off: self.scaled_to_all(cut_off),
            successful: self.scaled_to_all(successful),
            mean: mean_latency,
            under_way: mean_time_in_slot,
            p50,
            p95,
            p99: percentile(&self.latencies, 99),
        };
        cx.observer.as_dyn().workflow(&totals);
        cx.observer.as_dyn().request_times(&self.latencies);
    }
}

/// Returns the nearest-rank percentile of sorted times, or zero if there are none.
fn percentile(sorted: &[Time], percent: usize) -> Time {
    let rank = (sorted.len() * percent).div_ceil(100).saturating_sub(1);
    sorted.get(rank).copied().unwrap_or_default()
}

fn mean_time(microseconds: impl ExactSizeIterator<Item = u64>) -> Time {
    let count = microseconds.len().max(1) as u128;
    Time::from_us((microseconds.map(u128::from).sum::<u128>() / count) as u64)
}
