//! The `Context` through which a mechanism acts on a run. A mechanism is an optional part of the simulation, such as
//! locks, rate limits or crashes. It can reach the model (the run's fixed settings), the world (the run's changing
//! state) and the observer, but no other mechanism and not the simulator.

use crate::architecture::Architecture;
use crate::engine::{Purpose, Stream, Time, key_of, rng};
use crate::record::{Incident, IncidentKind, Sink, TaskEvent, TaskEventKind, TestRun, WaitCause, Write};
use crate::simulation::attempt::{Attempt, AttemptState};
use crate::simulation::compiled_profile::AttemptFaults;
use crate::simulation::event::{Activity, AttemptId, Event, Handle, Timer};
use crate::simulation::model::Model;
use crate::simulation::world::{KernelEffect, World};
use crate::team::{AgentId, BilledTokens, Status};
use crate::workload::{ArtifactId, TaskGraph, TaskId};

/// The tie-breaker for an event whose order among simultaneous events is not randomized.
const NO_TIE_BREAK: u64 = 0;

/// The `salt` for the main use of a random stream's purpose.
const NO_SALT: u64 = 0;

/// Indices into the stream of [`Context::commit_draws`]. Each random decision has its own index.
pub(crate) mod draw {
    /// Whether the agent abandons the task without releasing its claim.
    pub(crate) const ORPHAN: u64 = 0;
    /// Whether the work is wrong.
    pub(crate) const ERROR: u64 = 1;
    /// Whether an error or a conflict is noticed.
    pub(crate) const DETECTION: u64 = 2;
    /// Whether the task is reported as done before it is.
    pub(crate) const PREMATURE: u64 = 3;
    /// Whether the agent notices that an input was completed prematurely.
    pub(crate) const PREMATURE_FOUND: u64 = 4;
    /// Whether the final audit notices a premature completion.
    pub(crate) const AUDIT: u64 = 5;
    /// Whether the work contradicts accepted work.
    pub(crate) const SEMANTIC_CONFLICT: u64 = 6;
    /// Whether the loss of overwritten work is noticed.
    pub(crate) const LOSS: u64 = 7;
    /// The first of several consecutive indices, one for each merge.
    pub(crate) const MERGE_CONFLICT: u64 = 16;
}

/// Everything that a mechanism may read or change.
pub(crate) struct Context<'a> {
    pub(crate) model: &'a Model<'a>,
    pub(crate) architecture: &'a dyn Architecture,
    pub(crate) world: &'a mut World,
    pub(crate) observer: Sink<'a>,
}

impl<'a> Context<'a> {
    pub(crate) fn now(&self) -> Time {
        self.world.team.now
    }

    pub(crate) fn graph(&self) -> &'a TaskGraph {
        self.model.graph()
    }

    pub(crate) fn agents(&self) -> impl Iterator<Item = AgentId> + Clone + use<> {
        AgentId::all(self.model.agents())
    }

    /// Queues an effect for the kernel to carry out later.
    #[inline]
    pub(crate) fn defer(&mut self, effect: KernelEffect) {
        self.world.effects.push_back(effect);
    }

    /// Schedules an event that the run waits for.
    pub(crate) fn schedule(&mut self, at: Time, event: Event) -> Handle {
        self.world.agenda.push(at, event, Activity::Timer, NO_TIE_BREAK)
    }

    /// Schedules an event that does not by itself keep the run going.
    pub(crate) fn schedule_background(&mut self, at: Time, event: Event) -> Handle {
        self.world.agenda.push(at, event, Activity::Background, NO_TIE_BREAK)
    }

    pub(crate) fn set_timer(&mut self, id: AttemptId, timer: Timer, at: Time) {
        self.world.attempts[id].set_timer(id, timer, at, NO_TIE_BREAK, &mut self.world.agenda);
    }

    #[inline]
    pub(crate) fn cancel_timer(&mut self, id: AttemptId, timer: Timer) {
        self.world.attempts[id].cancel_timer(timer, &mut self.world.agenda);
    }

    /// Schedules the end of an attempt's current stage. Simultaneous replies arrive in random order.
    #[inline(always)]
    pub(crate) fn resume_at(&mut self, id: AttemptId, at: Time) {
        let World { attempts, agents, agenda, .. } = self.world;
        let attempt = &mut attempts[id];
        if attempt.state == AttemptState::Running {
            // `choice` is the random stream of the agent's next decision.
            let random_tie_break = agents[attempt.agent].choice.tag();
            attempt.set_timer(id, Timer::Stage, at, random_tie_break, agenda);
        } else {
            attempt.set_timer(id, Timer::DetachedStage, at, NO_TIE_BREAK, agenda);
        }
    }

    /// Records what the agent of an attempt waits for from now on. `None` ends the current wait.
    pub(crate) fn set_wait(&mut self, id: AttemptId, cause: Option<WaitCause>) {
        let attempt = &mut self.world.attempts[id];
        let now = self.world.team.now;
        let ongoing_wait = attempt.waits.last().filter(|wait| wait.end > now);
        if ongoing_wait.map(|wait| wait.cause) != cause {
            attempt.end_waits(now);
            if let Some(cause) = cause {
                attempt.wait(cause, now, Time::MAX);
            }
        }
    }

    /// Counts the first `calls` calls of an attempt toward the budget of the run.
    #[cold]
    pub(crate) fn count_spending(&mut self, id: AttemptId, calls: u32) {
        let prices = self.model.prices_in(&self.world.attempts[id]);
        let Attempt { bill, .. } = &mut self.world.attempts[id];
        let totals = &mut self.world.totals;

        // The bill covers all calls of the attempt, so take a proportional share of its tokens.
        let all_calls = u64::from(bill.calls.max(1));
        let calls = u64::from(calls).min(all_calls);
        let [input, cached_input, cache_write, output] =
            bill.tokens_mut().map(|tokens| u64::from(*tokens) * calls / all_calls);
        let cost = prices.cost(BilledTokens { input, cache_write, cached_input, output });

        // Part of the attempt may have been counted before, so add only the difference.
        let (earlier_calls, earlier_tokens, earlier_cost) = bill.counted;
        bill.counted = (calls, input + output, cost);
        totals.calls = totals.calls + calls - earlier_calls;
        totals.tokens = totals.tokens + input + output - earlier_tokens;
        totals.cost += cost - earlier_cost;
    }

    /// Lets an attempt go on without its agent, which becomes free. The tasks are hidden so that nobody starts them
    /// again.
    #[inline]
    pub(crate) fn detach(&mut self, id: AttemptId) {
        let world = &mut *self.world;
        let attempt = &mut world.attempts[id];
        if attempt.state != AttemptState::Running {
            return;
        }

        attempt.state = AttemptState::Detached;
        attempt.left = world.team.now;

        // `bar` hides a task from all agents, and `handed_in` counts the detached attempts on the task.
        for task in attempt.acted_on() {
            world.team.board.bar(task);
            world.tasks[task].handed_in += 1;
        }
        world.totals.detached += 1;
        world.free(world.attempts[id].agent);
    }

    /// Keeps an agent from starting anything for a while.
    pub(crate) fn pause(&mut self, agent: AgentId, duration: Time) {
        self.world.agents[agent].is_paused = true;
        self.keep_away(agent, duration);
    }

    /// Schedules the return of a crashed or paused agent, unless it is already away for longer.
    pub(crate) fn keep_away(&mut self, agent: AgentId, duration: Time) {
        let at = self.world.agents[agent].back_at.max(self.now() + duration);
        if let Some(earlier) = self.world.agents[agent].recovery {
            self.world.agenda.cancel(earlier);
        }
        // An agent that is away until `Time::MAX` never returns, so it needs no event.
        let recovery = if at < Time::MAX { Some(self.schedule(at, Event::Recover(agent))) } else { None };
        self.world.agents[agent].recovery = recovery;
        self.world.agents[agent].back_at = at;
        self.world.wait_sets.mark_unexplained(agent);
        self.world.causes_changed = true;
    }

    /// Returns a claimed task to its owner or to the pool.
    pub(crate) fn put_back(&mut self, task: TaskId, agent: AgentId) {
        self.world.team.board.release(task, agent);
        self.world.signal_task(task);
    }

    /// Reopens a task that was reported done.
    pub(crate) fn reopen(&mut self, task: TaskId) {
        let owner = self.world.home_of(task);
        let state = &mut self.world.tasks[task];

        // A premature completion and a noticed loss of output each count as one defect. Reopening clears both.
        self.world.totals.defects -= u32::from(state.is_premature) + u32::from(state.is_loss_noticed);

        // If part of the output is missing, the task already stopped counting as right when that part was lost.
        let counted_as_right = state.is_right && state.missing == 0;
        let event = TaskEventKind::Reopened { spent: state.spent, right: counted_as_right };
        state.is_premature = false;
        state.is_loss_noticed = false;
        state.is_right = false;
        state.spent = Time::ZERO;
        state.missing = 0;

        self.world.team.board.reopen(task, owner);
        // Tasks that were discovered to depend on this task have to wait for it again.
        self.world.team.board.close_found(task);
        self.world.wait_sets.ready_signalled = true;
        self.emit(task, owner.unwrap_or_default(), event);
        self.defer(KernelEffect::Reopened(task));
    }

    /// Forgets a claim, so that the task looks taken until its lease expires. Returns false, and does nothing, if the
    /// agent holds no claim or the task is assigned to it.
    #[cold]
    pub(crate) fn forget_claim(&mut self, task: TaskId, agent: AgentId) -> bool {
        let board = &mut self.world.team.board;
        if board.status(task) != Status::Claimed(agent) || board.is_owned(task, agent) {
            return false;
        }

        board.orphan(task, agent);
        if let Some(lease) = self.model.source(agent).fallibility.lease {
            self.schedule(self.now() + lease, Event::Reclaim(task));
        }
        self.emit(task, agent, TaskEventKind::Orphaned);
        true
    }

    /// Frees a task whose claim was forgotten.
    pub(crate) fn reclaim(&mut self, task: TaskId) {
        let owner = self.world.home_of(task);
        if self.world.team.board.reclaim(task, owner) {
            self.world.wait_sets.signal_all();
            self.emit(task, owner.unwrap_or_default(), TaskEventKind::Reclaimed);
        }
    }

    /// Returns the random stream for the `ordinal`-th use of `purpose` on a task. `salt` separates different uses of
    /// one purpose.
    #[inline]
    pub(crate) fn task_draws(&self, purpose: Purpose, task: TaskId, salt: u64, ordinal: u32) -> Stream {
        self.world.keys.stream_nth(purpose, self.model.tasks().key(task) ^ salt, u64::from(ordinal))
    }

    /// Returns the draws that decide the next commit on a task.
    #[inline(always)]
    pub(crate) fn commit_draws(&self, task: TaskId) -> Stream {
        self.task_draws(Purpose::Fault, task, NO_SALT, self.world.tasks[task].attempts + 1)
    }

    /// Returns draws that belong to an agent's attempt, whatever it works on.
    #[inline]
    pub(crate) fn attempt_draws(&self, purpose: Purpose, id: AttemptId) -> Stream {
        self.world.keys.stream(purpose, self.world.attempts[id].entity)
    }

    /// Returns the probabilities of faults in an agent's replies.
    #[inline(always)]
    pub(crate) fn faults_of(&self, agent: AgentId) -> &'a AttemptFaults {
        let profile = self.model.profile(agent);
        // `dictated` is the outcome of the reply, if the explorer has chosen one.
        match self.world.dictated {
            Some(reply) => &profile.dictated_faults[reply as usize],
            None => &profile.attempt_faults,
        }
    }

    /// Returns the probabilities of faults in the work of an attempt. They differ from the agent's own if the attempt
    /// was escalated to another profile.
    #[inline(always)]
    pub(crate) fn faults_in(&self, id: AttemptId) -> &'a AttemptFaults {
        let attempt = &self.world.attempts[id];
        if self.world.dictated.is_some() { self.faults_of(attempt.agent) } else { self.model.faults_in(attempt) }
    }

    /// Returns true if the work on a task is wrong. `draws` is the stream that `commit_draws` returns for the task.
    #[inline]
    pub(crate) fn is_error(&self, fault_rates: &AttemptFaults, task: TaskId, draws: Stream) -> bool {
        let Some(rates) = fault_rates.by_task else { return fault_rates.error.sample_at(draws, draw::ERROR) };

        // Tasks differ in difficulty, so the error rate depends on how hard this task is.
        std::hint::cold_path();
        let difficulty_rank = rng::open_unit(self.difficulty(task));
        rates.is_error(difficulty_rank, rng::open_unit(draws.nth(draw::ERROR)))
    }

    /// Returns the random bits that rank a task by difficulty. All attempts, answers and profiles share them.
    pub(crate) fn difficulty(&self, task: TaskId) -> u64 {
        self.task_draws(Purpose::Fault, task, const { key_of("difficulty") }, 0).nth(0)
    }

    /// Records an event of a task.
    #[inline(always)]
    pub(crate) fn emit(&mut self, task: TaskId, agent: AgentId, kind: TaskEventKind) {
        self.observer.task(&TaskEvent { task, agent, at: self.world.team.now, kind });
    }

    pub(crate) fn emit_incident(&mut self, kind: IncidentKind, agent: AgentId, task: Option<TaskId>) {
        self.observer.incident(&Incident { task, ..Incident::new(kind, agent, self.world.team.now) });
    }

    pub(crate) fn emit_failed_test(&mut self, agent: AgentId) {
        let now = self.now();
        self.observer.test(&TestRun { agent, start: now, end: now, has_failed: true });
    }

    #[inline(always)]
    pub(crate) fn emit_write(&mut self, id: AttemptId, artifact: ArtifactId) {
        let Attempt { agent, start, .. } = self.world.attempts[id];
        self.observer.write(&Write { artifact, agent, start, at: self.world.team.now, round: self.world.round });
    }
}
