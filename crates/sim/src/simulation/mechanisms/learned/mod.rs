//! Agents that follow a policy learned from recorded runs ([`LearnedPolicy`](crate::team::LearnedPolicy)). The policy
//! decides what a call does and how long it takes. The call is then committed like any other call, so claims,
//! consistency, resources and faults all apply.
//!
//! A policy either repeats recorded calls (`policy.rs`) or draws replies from habits (`habits/`). A trajectory is the
//! sequence of calls that one agent made in one recorded run. An observation counts the tasks that an agent sees, by
//! class; the policy repeats the recorded call whose observation is most similar.
//!
//! A log residual is the logarithm of a call's latency divided by the latency that is typical for its number of files.
//! A run effect is the logarithm of a factor on the latencies of all calls in one run.

mod habits;
mod memory;
mod plan;
mod policy;

use std::ops::ControlFlow::{Break, Continue};
use std::sync::Arc;

use crate::engine::{IdSet, IdVec, Purpose, Samplers, Stream, Time, math, rng};
use crate::record::{StepKind, TaskEventKind, TestRun, TimeSplit, WaitCause};
use crate::simulation::api::{
    AttemptId, AttemptVerdict, Conflict, Context, Gate, Hold, Intent, Model, Outcome, PlannedTask,
};
use crate::team::{AgentId, CallModel, Habits, Observation, RecordedCall, Status, TASK_CLASSES, TaskClass};
use crate::workload::{ArtifactId, TaskId};
use habits::HabitAgent;
use memory::{MESSAGES_PER_CALL, Memory};
use plan::{PlannedCall, completes_truncated, sum};
use policy::CompiledPolicy;

/// The key of an agent's own draws under [`Purpose::RandomEffect`]. The agent's id is added to the key.
const AGENT_STREAM: u64 = 3 << 40;
/// The key of the draws that a whole team shares.
const TEAM_STREAM: u64 = 4 << 40;
/// The key of the draws that all followers of one recorded call share. The call's index is added to the key.
const RECORDED_CALL_STREAM: u64 = 5 << 40;

// Indices into the draws of a team.
const RECORDED_RUN: u64 = 0;
const RUN_DEVIATION: u64 = 1;

// Indices into the draws of an agent.
const SIMILAR_TRAJECTORY: u64 = 0;
const FOLLOWS_TEAM: u64 = 1;

// Indices into the draws of a call. Indices from 16 on are used to select the recorded call.
const RESIDUAL: u64 = 0;
const TESTS: u64 = 1;
const OTHER_RESIDUAL: u64 = 2;

/// The index under which the wait for tests is recorded. No resource of a scenario has this index.
const TEST_QUEUE: u32 = u32::MAX;

/// The lower limit of a recorded latency that is used as a divisor.
const MIN_RECORDED_LATENCY_S: f64 = 1e-3;

/// The learned policies of a team, and the state of the agents that follow them.
#[derive(Clone, Debug, Default)]
pub(crate) struct LearnedAgents {
    /// For each profile, the recorded calls that fit the workload, if there are any.
    policies: Arc<[Option<CompiledPolicy>]>,
    /// For each profile, the sets of habits from which a run draws one.
    habits: Arc<[Vec<Habits>]>,
    habit_agents: IdVec<AgentId, Option<HabitAgent>>,
    /// The tasks of the latest reply that was drawn from habits.
    planned: IdSet<TaskId>,
    /// The tasks that were claimed by the latest call that has planned them, and not by an earlier one.
    new_claims: IdSet<TaskId>,
    memories: IdVec<AgentId, Memory>,
    plans: IdVec<AttemptId, CallPlan>,
    /// The time at which the tests that are running or queued end. No reply is processed while tests run.
    tests_until: Time,
    /// The artifacts that any reply has written so far.
    written: IdSet<ArtifactId>,
    /// The tasks of the latest observation, by class.
    by_class: [Vec<TaskId>; TASK_CLASSES],
    /// The tasks of the latest observation that the agent has begun and that are done.
    done: Vec<TaskId>,
}

/// What a policy has planned for one attempt, apart from the attempt's tasks.
#[derive(Clone, Debug, Default)]
struct CallPlan {
    /// The `entity` number and the kind of the attempt that this plan was made for. Ids of attempts are reused, so the
    /// id alone does not identify the attempt.
    owner: Option<(u64, StepKind)>,
    call: PlannedCall,
    /// The index of the recorded call that the attempt follows.
    row: usize,
    /// Set if the agent has nothing to do, although the agent in the recording had.
    is_idle: bool,
    /// The number of the attempt's tasks that the agent held before the commit.
    held: u32,
    /// Set if the attempt was granted a claim when it started.
    has_claimed: bool,
}

impl LearnedAgents {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        if model.sources().all(|profile| profile.learned_policy.is_none()) {
            return None;
        }

        let graph = model.graph();
        let policies: Vec<_> = model
            .sources()
            .map(|profile| {
                let learned = profile.learned_policy.as_deref()?;
                CompiledPolicy::new(learned, graph, model.assigns_tasks(), model.agents())
            })
            .collect();
        let habits: Arc<[Vec<Habits>]> = model
            .sources()
            .map(|profile| profile.learned_policy.iter().flat_map(|policy| policy.habits()).collect())
            .collect();
        let is_used = policies.iter().any(Option::is_some) || habits.iter().any(|models| !models.is_empty());
        is_used.then(|| LearnedAgents {
            habits,
            habit_agents: IdVec::new(model.agents()),
            planned: IdSet::empty(graph.len()),
            new_claims: IdSet::empty(graph.len()),
            policies: policies.into(),
            memories: (0..model.agents()).map(|_| Memory::new(graph.len())).collect(),
            written: IdSet::empty(graph.artifacts().len()),
            by_class: std::array::from_fn(|_| Vec::with_capacity(graph.len())),
            done: Vec::with_capacity(graph.len()),
            ..Self::default()
        })
    }

    /// Selects the style or the trajectory that each agent follows in this run.
    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        self.tests_until = Time::ZERO;
        self.written.clear();
        self.plans.fill(CallPlan::default());

        let team_draws = cx.world.keys.stream(Purpose::RandomEffect, TEAM_STREAM);
        for agent in cx.agents() {
            let agent_draws = cx.world.keys.stream(Purpose::RandomEffect, AGENT_STREAM + u64::from(agent));
            let profile = cx.model.profile_index(agent);
            if let Some(policy) = &self.policies[profile] {
                choose_trajectory(cx, policy, &mut self.memories, agent, team_draws, agent_draws);
            } else {
                self.habit_agents[agent] = HabitAgent::draw(cx, &self.habits[profile], team_draws, agent_draws);
                // An agent with habits follows no trajectory, so the index does not matter.
                self.memories[agent].clear(0);
            }
        }
    }

    /// Returns true if an agent follows a learned policy. A lead follows its protocol.
    pub(crate) fn controls(&self, cx: &Context<'_>, agent: AgentId) -> bool {
        let has_policy = self.habit_agents[agent].is_some() || self.policies[cx.model.profile_index(agent)].is_some();
        has_policy && cx.world.team.lead != Some(agent)
    }

    /// Returns true if a learned policy has planned this attempt.
    pub(crate) fn has_planned(&self, cx: &Context<'_>, id: AttemptId) -> bool {
        let attempt = &cx.world.attempts[id];
        self.plans.get(id.index()).is_some_and(|plan| plan.owner == Some((attempt.entity, attempt.kind)))
    }

    /// Returns true if a planned attempt has claimed a task when it started. The attempt's agent must hold the task.
    pub(crate) fn has_claimed(&self, id: AttemptId, task: TaskId) -> bool {
        self.plans[id].has_claimed && self.new_claims.contains(task)
    }

    /// Sorts the tasks that an agent sees into `by_class` and `done`, and returns their counts.
    fn observe(&mut self, cx: &Context<'_>, agent: AgentId) -> Observation {
        let memory = &self.memories[agent];
        let board = &cx.world.team.board;
        let mut total = 0_u16;
        self.by_class.iter_mut().for_each(Vec::clear);
        self.done.clear();

        for task in TaskId::all(board.len()) {
            if !is_observed(cx, memory, agent, task) {
                continue;
            }
            total = total.saturating_add(1);

            let is_begun = memory.begun.contains(task);
            let status = board.status(task);
            if status == Status::Done && is_begun {
                self.done.push(task);
                continue;
            }

            let is_available = status == Status::Pending || status == Status::Assigned(agent);
            let is_held = seems_held(memory, agent, task, status);
            if is_available || is_held {
                self.by_class[TaskClass::of(is_held, board.is_startable(task), is_begun) as usize].push(task);
            }
        }

        Observation {
            tasks: self.by_class.each_ref().map(|tasks| saturating_len(tasks)),
            done_begun: saturating_len(&self.done),
            total,
            is_first: memory.calls == 0,
            idle: memory.idle,
            finished: memory.finish_count,
        }
    }

    /// Plans a call and stores the plan. Returns `Some` if the agent makes the call, and `None` if it waits instead.
    pub(crate) fn plan(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<()> {
        let agent = cx.world.attempts[id].agent;
        let plan = if let Some(habit_agent) = &self.habit_agents[agent] {
            let call = habits::plan_reply(cx, id, habit_agent, &self.memories[agent], &mut self.planned)?;
            CallPlan { call, ..CallPlan::default() }
        } else {
            self.plan_recorded(cx, id)?
        };

        let attempt = &mut cx.world.attempts[id];
        for planned in &mut attempt.tasks {
            planned.seen = cx.world.team.board.version(planned.task);
        }
        let first = attempt.acted_on().next();
        if let Some(task) = first {
            attempt.kind = StepKind::Work;
            attempt.task = task;
        }
        *self.plans.entry(id) = CallPlan { owner: Some((attempt.entity, attempt.kind)), ..plan };
        Some(())
    }

    /// Selects the recorded call that fits best, and maps it to the tasks at hand.
    fn plan_recorded(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<CallPlan> {
        let agent = cx.world.attempts[id].agent;
        let draws = cx.attempt_draws(Purpose::Choice, id);
        let observation = self.observe(cx, agent);
        let policy = self.policies[cx.model.profile_index(agent)].as_ref()?;
        let memory = &self.memories[agent];
        let row = policy.select(&observation, memory.trajectory, memory.last, cx.model.assigns_tasks(), draws);
        let recorded = &policy.rows[row].recorded_call;
        let files_per_reply = policy.call_models[policy.rows[row].call_model as usize].files_a_reply;
        // A reply that was cut off in the recording may be complete here, if there is less to write.
        let is_no_longer_truncated = completes_truncated(recorded, &observation, files_per_reply);
        let mut call = PlannedCall::new(recorded, is_no_longer_truncated);

        if cx.model.agents() > 1 && recorded.tests > 0 {
            // The recording decides that the agent tests. The duration is drawn, so that it differs between members.
            let test_index = rng::unit(draws.nth(TESTS)) * policy.tests.len() as f64;
            let seconds_per_test = policy.tests.get(test_index as usize).unwrap_or(&0.0);
            call.tests = Time::from_secs(seconds_per_test * f64::from(recorded.tests));
        }
        let open_tasks = sum(&observation.tasks);
        let is_idle = open_tasks == 0 && !recorded.is_idle();
        if is_idle {
            call.tests = Time::ZERO;
            call.other_files = 0;
            call.common_files = 0;
        }

        call.plan_tasks(recorded, &self.by_class, &self.done, &mut cx.world.attempts[id].tasks);
        let has_retries = self.plan_retries(cx, id, files_per_reply.max(1.0) as usize);
        if has_retries {
            // The call now does more than the recorded call. It is timed like a truncated reply that is complete here.
            call.is_completed = true;
        }
        Some(CallPlan { call, row, is_idle, ..CallPlan::default() })
    }

    /// Makes a call that would complete nothing redo up to `max_tasks` rejected or reopened tasks. This rule is needed
    /// because no recording shows what follows a rejection. Returns true if it has added a task.
    #[inline]
    fn plan_retries(&self, cx: &mut Context<'_>, id: AttemptId, max_tasks: usize) -> bool {
        let attempt = &mut cx.world.attempts[id];
        let board = &cx.world.team.board;
        let is_open = |task: TaskId| board.is_startable(task) && board.status(task) != Status::Done;
        let completes_a_task = attempt.tasks.iter().any(|planned| planned.intent.completes && is_open(planned.task));
        if completes_a_task {
            return false;
        }

        let memory = &self.memories[attempt.agent];
        let was_tried = |task: TaskId| memory.rejected.contains(task) || memory.finished.contains(task);
        let to_redo = self.by_class.iter().flatten().filter(|&&task| was_tried(task) && is_open(task));
        let mut has_added = false;
        for &task in to_redo.take(max_tasks) {
            let intent = Intent { writes: true, claims: true, completes: true };
            attempt.tasks.retain(|planned| planned.task != task);
            attempt.tasks.push(PlannedTask { task, intent, ..PlannedTask::default() });
            has_added = true;
        }
        has_added
    }

    /// Determines the size of a call: bills its tokens, and returns its latency in microseconds. Returns `None` if the
    /// call is not one that a learned policy determines.
    pub(crate) fn size(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<f64> {
        let agent = cx.world.attempts[id].agent;
        let Some(habit_agent) = &self.habit_agents[agent] else { return self.bill_recorded_call(cx, id) };
        if self.has_planned(cx, id) {
            self.plans[id].has_claimed = habits::claim_at_decision(cx, id, &mut self.new_claims);
            return Some(habit_agent.bill_call(cx, id, &self.plans[id].call, &mut self.memories[agent]));
        }
        // An agent that a lock has refused is still called in each round.
        let is_idle = cx.world.attempts[id].kind == StepKind::Idle;
        is_idle.then(|| habit_agent.bill_call(cx, id, &PlannedCall::default(), &mut self.memories[agent]))
    }

    /// Bills a call that follows a recorded call, and returns its latency in microseconds.
    fn bill_recorded_call(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<f64> {
        let agent = cx.world.attempts[id].agent;
        let policy = self.policies[cx.model.profile_index(agent)].as_ref()?;
        if !self.has_planned(cx, id) {
            return None;
        }
        if let Some(task) = cx.world.attempts[id].work() {
            let (_, ordinal) = cx.world.team.board.start(task);
            cx.world.attempts[id].ordinal = ordinal;
        } else {
            cx.world.attempts[id].ordinal = 0;
        }

        let plan = &self.plans[id];
        let memory = &mut self.memories[agent];
        let row = &policy.rows[plan.row];
        let recorded = &row.recorded_call;
        let call_model = &policy.call_models[row.call_model as usize];

        // Scale the recorded call to the files that this call writes.
        let files = task_files_written(cx, id) + f64::from(plan.call.other_files);
        let ratio = latency_ratio(recorded, call_model, files, plan.call.is_completed);
        let (expected_s, output_tokens) = if plan.is_idle {
            (call_model.idle_s, call_model.idle_s * call_model.tokens_per_second)
        } else {
            (recorded.latency_s * ratio, recorded.output_tokens * ratio)
        };
        let latency_s = expected_s * draw_latency_factor(cx, id, policy, plan, memory);

        let bill = &mut cx.world.attempts[id].bill;
        bill.input_tokens = memory.input_tokens(call_model).round() as u32;
        bill.output_tokens = output_tokens.round() as u32;
        bill.cached_tokens = cx.model.profile(agent).cached(bill.input_tokens);

        memory.before_last = memory.last.replace(plan.row as u32);
        let added_tokens = call_model.board_tokens + output_tokens + f64::from(recorded.tests) * call_model.test_tokens;
        memory.remember(added_tokens, MESSAGES_PER_CALL + recorded.tests);

        // The call model caps the latency, but a latency up to the recorded one is always possible.
        let capped_by_model_s = call_model.possible_s(latency_s);
        let capped_by_recording_s = latency_s.min(recorded.latency_s);
        Some(capped_by_model_s.max(capped_by_recording_s) * 1e6)
    }

    /// Holds a reply while the tests of other replies run, and then while its own tests run.
    pub(crate) fn run_tests(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        if !self.has_planned(cx, id) {
            return Continue(());
        }
        let call = &mut self.plans[id].call;
        let has_been_queued = call.taken_up.is_some();
        if has_been_queued {
            return Continue(());
        }

        let now = cx.now();
        let tests_start = self.tests_until.max(now);
        call.taken_up = Some(tests_start);
        self.tests_until = tests_start + call.tests;
        cx.world.attempts[id].wait(WaitCause::Queue(TEST_QUEUE), now, tests_start);
        if self.tests_until > now { Break(Hold::Until(self.tests_until)) } else { Continue(()) }
    }

    /// Adapts the planned claims and completions to who holds each task now.
    pub(crate) fn before_commit(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let agent = cx.world.attempts[id].agent;
        if self.habit_agents[agent].is_some() {
            habits::recall_claims(cx, id);
        }

        for index in 0..cx.world.attempts[id].tasks.len() {
            let PlannedTask { task, ref mut intent, .. } = cx.world.attempts[id].tasks[index];
            if intent.claims {
                self.memories[agent].asked.insert(task);
            }
            match cx.world.team.board.status(task) {
                Status::Claimed(owner) if owner == agent => intent.claims = false,
                Status::Assigned(owner) if owner == agent => {
                    let is_refused =
                        intent.claims && cx.model.checks_claims() && !cx.world.team.board.is_startable(task);
                    // Completing an assigned task needs a claim, even if the claim alone would be refused.
                    intent.claims = intent.completes || (intent.claims && !is_refused);
                    if is_refused {
                        cx.emit(task, agent, TaskEventKind::BlockedClaim);
                    }
                }
                // A task that the agent does not hold can be completed only together with a claim.
                _ => intent.completes &= intent.claims,
            }
        }
        self.plans[id].held = count_held(cx, id);
    }

    pub(crate) fn on_verdict(&mut self, agent: AgentId, task: TaskId, verdict: AttemptVerdict) {
        if verdict == AttemptVerdict::Rejected {
            self.memories[agent].rejected.insert(task);
        }
    }

    /// Remembers what a call has achieved, and books its `busy` time accordingly. `accepted` is the number of the
    /// call's tasks that the commit has accepted.
    pub(crate) fn after_commit(&mut self, cx: &mut Context<'_>, id: AttemptId, accepted: u32, busy: Time) -> TimeSplit {
        let agent = cx.world.attempts[id].agent;
        let call = &self.plans[id].call;
        // An accepted task is no longer held, but the agent must have held it during the commit.
        let held_or_accepted = count_held(cx, id) + accepted;
        let has_gained_claim = held_or_accepted > self.plans[id].held || self.plans[id].has_claimed;

        if let Some(habit_agent) = &mut self.habit_agents[agent] {
            habit_agent.after_reply(call, cx.attempt_draws(Purpose::Choice, id));
        }
        if call.forgets {
            habits::forget_claims(cx, id);
        }
        report_writes_and_tests(cx, id, call);

        let attempt = &cx.world.attempts[id];
        let writes = attempt.tasks.iter().any(|planned| planned.intent.writes);
        let has_effect = writes || call.other_files > 0 || has_gained_claim || accepted > 0;
        let creates_file = self.remember_tasks(cx, id);
        let memory = &mut self.memories[agent];
        memory.idle = if has_effect { 0 } else { memory.idle.saturating_add(1) };

        if accepted > 0 || creates_file {
            TimeSplit { work: busy, ..TimeSplit::default() }
        } else if writes {
            TimeSplit { rework: busy, ..TimeSplit::default() }
        } else if has_gained_claim && attempt.kind != StepKind::Work {
            TimeSplit { coordination: busy, ..TimeSplit::default() }
        } else {
            TimeSplit { lost: busy, ..TimeSplit::default() }
        }
    }

    /// Remembers which tasks a committed call has written and finished. Returns true if the call has created a file.
    #[inline]
    fn remember_tasks(&mut self, cx: &Context<'_>, id: AttemptId) -> bool {
        let attempt = &cx.world.attempts[id];
        let memory = &mut self.memories[attempt.agent];
        let mut creates_file = false;
        for planned in &attempt.tasks {
            if planned.intent.writes && planned.conflict != Some(Conflict::Stale) {
                memory.begun.insert(planned.task);
                for &artifact in &cx.graph()[planned.task].writes {
                    creates_file |= !self.written.contains(artifact);
                    self.written.insert(artifact);
                }
            }
            if planned.intent.completes && cx.world.team.board.status(planned.task) == Status::Done {
                memory.finished.insert(planned.task);
                memory.finish_count = memory.finish_count.saturating_add(1);
            }
        }
        creates_file
    }

    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        if outcome == Outcome::Unanswered && self.has_planned(cx, id) {
            self.memories[cx.world.attempts[id].agent].forget_latest_call();
        }
        if matches!(outcome, Outcome::Replied | Outcome::NoProgress) && self.has_planned(cx, id) {
            let attempt = &mut cx.world.attempts[id];
            // Recordings measure latency until the reply is processed.
            attempt.bill.latency = self.plans[id].call.taken_up.unwrap_or(cx.world.team.now) - attempt.start;
            if outcome == Outcome::NoProgress {
                let memory = &mut self.memories[attempt.agent];
                memory.idle = memory.idle.saturating_add(1);
            }
        }
    }
}

/// Clears an agent's memory, and chooses the trajectory that the agent follows in this run. The agents with lower ids
/// must have chosen already.
fn choose_trajectory(
    cx: &Context<'_>,
    policy: &CompiledPolicy,
    memories: &mut IdVec<AgentId, Memory>,
    agent: AgentId,
    team_draws: Stream,
    agent_draws: Stream,
) {
    // A team follows a recorded team member by member. If the recorded run had one agent, each further agent follows
    // either that same run, with the probability `policy.shared`, or a run of a similar style.
    let (team_trajectory, recorded_members) = policy.pick_trajectory(team_draws.nth(RECORDED_RUN), agent.get());
    let is_team_recording = recorded_members > 1;
    let is_first_agent = agent.get() == 0;
    let follows_team = is_first_agent || is_team_recording || rng::unit(agent_draws.nth(FOLLOWS_TEAM)) < policy.shared;
    let trajectory = if follows_team {
        team_trajectory
    } else {
        policy.pick_similar(team_trajectory, agent_draws.nth(SIMILAR_TRAJECTORY))
    };
    let is_taken = memories.iter().take(agent.index()).any(|mate| mate.trajectory == trajectory);

    let memory = &mut memories[agent];
    memory.clear(trajectory);
    memory.is_copy =
        if is_team_recording { agent.get() >= recorded_members } else { cx.model.assigns_tasks() || is_taken };
    memory.team_effect = policy.run_effect(team_trajectory);
    memory.run_deviation = math::normal_quantile(rng::open_unit(team_draws.nth(RUN_DEVIATION)));
}

/// Returns true if a task counts in an agent's observation. Where tasks are assigned, only the tasks that the agent
/// owns or has finished count.
#[inline]
fn is_observed(cx: &Context<'_>, memory: &Memory, agent: AgentId, task: TaskId) -> bool {
    let board = &cx.world.team.board;
    let is_shown = board.is_visible(task) && cx.world.team.able.contains(agent, task) && !board.is_barred(task);
    if !is_shown {
        return false;
    }
    !cx.model.assigns_tasks() || board.is_owned(task, agent) || memory.finished.contains(task)
}

/// Returns true if an agent believes that it holds a task that has this `status`.
#[inline]
fn seems_held(memory: &Memory, agent: AgentId, task: TaskId, status: Status) -> bool {
    match status {
        Status::Claimed(owner) if owner == agent => true,
        // An agent cannot see who holds a task, so it assumes that its own request succeeded.
        Status::Claimed(_) | Status::Orphaned(_) => memory.asked.contains(task),
        _ => false,
    }
}

/// Returns how much an attempt writes for its tasks, in files of the reference size.
#[inline]
fn task_files_written(cx: &Context<'_>, id: AttemptId) -> f64 {
    let graph = cx.graph();
    let written = cx.world.attempts[id].tasks.iter().filter(|planned| planned.intent.writes);
    written.map(|planned| graph[planned.task].size / graph.reference_size()).sum()
}

/// Draws the factor by which the latency of a call differs from the scaled latency of the recorded call.
#[inline]
fn draw_latency_factor(
    cx: &Context<'_>,
    id: AttemptId,
    policy: &CompiledPolicy,
    plan: &CallPlan,
    memory: &Memory,
) -> f64 {
    let draws = cx.attempt_draws(Purpose::Choice, id);
    let row = &policy.rows[plan.row];
    let call_model = &policy.call_models[row.call_model as usize];
    let has_teammates = cx.model.agents() > 1;

    let own_noise = policy.noise(row, draws.nth(RESIDUAL));
    let exceeds_recording = plan.call.is_completed;
    let log_residual = if exceeds_recording {
        // The expected latency comes from the call model, so it includes no residual yet.
        own_noise
    } else if has_teammates && memory.is_copy {
        // Replace the residual that is part of the recorded latency by a new one.
        let shared_bits = cx.world.keys.stream(Purpose::RandomEffect, RECORDED_CALL_STREAM + plan.row as u64).nth(0);
        policy.log_residual(row, draws.nth(OTHER_RESIDUAL), own_noise, shared_bits) - row.recorded_call.log_residual
    } else {
        0.0
    };

    // Teammates share one run effect, which replaces the effect of the run that the recorded call comes from.
    let team_correction = if has_teammates { memory.team_effect - row.run_effect } else { 0.0 };
    let run_effect = memory.run_effect(call_model) + team_correction;
    math::exp(log_residual + run_effect)
}

/// Tells the observer which common files a call has written, and whether the call has run the tests.
#[inline]
fn report_writes_and_tests(cx: &mut Context<'_>, id: AttemptId, call: &PlannedCall) {
    let agent = cx.world.attempts[id].agent;
    let now = cx.now();
    // Each bit stands for a common file. These files are numbered after the artifacts of the graph.
    for file in (0..u16::BITS).filter(|file| (call.common_files >> file) & 1 == 1) {
        cx.emit_write(id, ArtifactId::new(cx.graph().artifacts().len() as u32 + file));
    }
    if call.is_tested || call.tests > Time::ZERO {
        let start = call.taken_up.unwrap_or(now);
        cx.observer.test(&TestRun { agent, start, end: now, has_failed: call.has_failed });
    }
}

/// Returns how many tasks of an attempt its agent holds.
fn count_held(cx: &Context<'_>, id: AttemptId) -> u32 {
    let attempt = &cx.world.attempts[id];
    let claimed = Status::Claimed(attempt.agent);
    attempt.tasks.iter().filter(|planned| cx.world.team.board.status(planned.task) == claimed).count() as u32
}

#[inline]
fn saturating_len(tasks: &[TaskId]) -> u16 {
    u16::try_from(tasks.len()).unwrap_or(u16::MAX)
}

/// Returns the expected latency of a call on the planned `files`, divided by the latency of the recorded call.
/// `exceeds_recording` is true if the call completes a reply that was truncated in the recording, or retries tasks.
fn latency_ratio(recorded: &RecordedCall, call_model: &CallModel, files: f64, exceeds_recording: bool) -> f64 {
    if exceeds_recording {
        return call_model.typical_s(files) / recorded.latency_s.max(MIN_RECORDED_LATENCY_S);
    }
    // The recorded call may have written a file several times. The planned call is assumed to do so equally often.
    let distinct_files = (sum(&recorded.writes) + recorded.rewrites + recorded.other_files).max(1);
    let writes_per_file = f64::from(recorded.files).max(1.0) / f64::from(distinct_files);
    call_model.typical_s(files * writes_per_file.max(1.0)) / call_model.typical_s(f64::from(recorded.files))
}
