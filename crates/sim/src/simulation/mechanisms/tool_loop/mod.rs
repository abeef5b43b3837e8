//! Coding agents: each step is a loop of calls, and concurrent work on overlapping tasks causes further calls.
//!
//! The `Setup` says how the team is organised: agents in separate worktrees, peers that message each other, a lead that
//! spawns a subagent for each task, or a lead with teammates that stay. Depending on the setup, these costs arise:
//!
//! - When the lead hands out tasks, it plans the job and spawns agents.
//! - When a task starts, its agent may wait to be started (dispatch), join the team, catch up with the accepted work
//!   (orientation), and report on the task.
//! - When a task commits, its agent or the lead resolves the conflicts with the tasks accepted meanwhile.
//! - When a task is accepted, the lead or the agents that worked at the same time talk about it and integrate it. A
//!   lead also reads the results of its subagents (synthesis).
//!
//! The overlap of two tasks measures how many files they share, from 0 to 1.
//!
//! Accepted tasks form the main line, and each attempt works on a branch of it, as in git.
//!
//! Teamwork is paid for with extra calls. The ledger holds each agent's debts, which are the calls that it still has to
//! make, and a payment is the part of the debts that one attempt takes on. A [`Branch`] and a [`Payment`] belong to an
//! attempt, so an attempt that fails merges nothing and settles nothing.

mod branch;
mod debts;
mod member;

use std::mem::take;
use std::sync::Arc;

use crate::engine::{IdVec, Keys, Normals, Purpose, Samplers, Stream, Time, key_of};
use crate::record::{Incident, IncidentKind, StepKind};
use crate::simulation::api::{Attempt, AttemptBill, AttemptId, AttemptState, Context, Model, Outcome, WorkedBy, World};
use crate::team::tool_loop::{LoopContext, LoopSettings, LoopUsage, Setup, TaskDraw, ToolLoop, lognormal_factor};
use crate::team::{AgentId, VerifiedAt, Verifier};
use crate::workload::TaskId;
pub(super) use branch::Fork;
use branch::{Branch, MainLine, largest_overlap};
use debts::{Ledger, Overhead, Payment};
use member::{Member, Session};

/// Name that keys the draws of this mechanism.
const ENTITY: &str = "tool loops";
/// The steps by which the draws of the job size and of the friction advance from one run to the next. They are the
/// fractional parts of the golden ratio and of the square root of 2, whose multiples cover the unit square evenly.
const STRIDES: [u64; 2] = [0x9e37_79b9_7f4a_7c15, 0x6a09_e667_f3bc_c909];

/// State of the agents' loops during a run.
#[derive(Clone)]
pub(crate) struct ToolLoops {
    settings: Arc<LoopSettings>,
    /// `None` for an agent that works alone.
    setup: Option<Setup>,
    /// The share of its planning that a lead does before it hands out the first task.
    planned_ahead: f64,
    /// The starting points to which `STRIDES` are added. They depend on the seed alone, so all runs share them.
    stride_offsets: Stream,
    normals: Normals,
    /// This run's standard normal draw for the size of the whole job.
    job_size_normal: f64,
    /// The factor by which this run multiplies the number of calls for teamwork.
    friction: f64,
    members: IdVec<AgentId, Member>,
    main_line: MainLine,
    branches: IdVec<AttemptId, Branch>,
    ledger: Ledger,
    /// Set after the first crash. Until then, no debt has to pass to another agent.
    has_crashed: bool,
    payments: IdVec<AttemptId, Payment>,
}

impl ToolLoops {
    /// Returns `None` unless the agents of the scenario work in tool loops.
    pub(crate) fn new(model: &Model<'_>, samplers: &Samplers) -> Option<ToolLoops> {
        let settings = Arc::clone(model.rules().agent_model.tool_loops()?);
        let default_setup = if model.spec().has_lead { Setup::Teammates } else { Setup::Worktrees };
        let setup = (model.agents() > 1).then_some(settings.setup.unwrap_or(default_setup));
        // Only a lead of teammates plans in advance. Other leads plan later, when accepted tasks turn out to overlap.
        let plans_ahead = setup == Some(Setup::Teammates);
        Some(ToolLoops {
            setup,
            planned_ahead: if plans_ahead { largest_overlap(model, &settings.teamwork) } else { 0.0 },
            settings,
            stride_offsets: Keys::new(model.scenario().seed, 0).stream(Purpose::RandomEffect, key_of(ENTITY)),
            normals: samplers.normals(),
            job_size_normal: 0.0,
            friction: 1.0,
            members: IdVec::new(model.agents()),
            main_line: MainLine::new(),
            branches: IdVec::default(),
            ledger: Ledger::new(model.agents()),
            has_crashed: false,
            payments: IdVec::default(),
        })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        let entity = key_of(ENTITY);
        let keys = cx.world.keys;
        let replication = cx.world.replication;

        // The job size and the friction dominate the variance between runs. Both are random in each run, but their
        // values are spread evenly over consecutive runs, so that a few dozen runs give a stable forecast.
        let [job_stride, friction_stride] = STRIDES;
        let standard_normal = |index: u64, stride: u64| {
            let bits = self.stride_offsets.nth(index).wrapping_add(replication.wrapping_mul(stride));
            self.normals.at(bits)
        };
        let job_normal = standard_normal(0, job_stride);
        let friction_normal = standard_normal(1, friction_stride);
        self.job_size_normal = job_normal;
        self.friction = lognormal_factor(self.settings.teamwork.spread, friction_normal);

        for (index, member) in (0..).zip(self.members.iter_mut()) {
            let session = Session { rounding: keys.stream_nth(Purpose::Idle, entity, index), ..Session::default() };
            *member = Member { session, ..Member::default() };
        }
        self.main_line.clear();
        self.ledger.clear();
        self.has_crashed = false;
    }

    /// Bills the calls of an attempt that does the share `share_left` of its task, and returns their time.
    pub(crate) fn size(&mut self, cx: &mut Context<'_>, id: AttemptId, share_left: f64) -> Time {
        let Attempt { agent, kind, task, worked_by, .. } = cx.world.attempts[id];
        let is_escalated = worked_by == WorkedBy::Stronger;
        let stronger = if is_escalated { cx.model.rules().hard_tasks.stronger_loop.as_deref() } else { None };
        self.begin_attempt(cx, id);
        let verification = cx.model.rules().quality.verification;

        let usage = match (kind, verification) {
            (StepKind::Work, _) => {
                let self_check =
                    verification.filter(|rules| rules.by == Verifier::Author && rules.at == VerifiedAt::Each);
                let share = share_left * (1.0 + self_check.map_or(0.0, |rules| rules.cost));
                self.work_on_task(cx, id, share, stronger)
            }
            (StepKind::Answer, _) => {
                let whole_task = self.draw(cx, self.profile(agent), task, 1.0);
                self.serve_panel(cx.world, agent, whole_task)
            }
            (StepKind::Review, Some(rules)) => {
                let share_of_task = self.draw(cx, self.profile(agent), task, rules.cost);
                self.serve_panel(cx.world, agent, share_of_task)
            }
            (StepKind::Assign, _) => self.hand_out(id, agent, cx.world.attempts[id].assignments.len()),
            (StepKind::Merge, _) => self.integrate(cx.world, id, agent),
            // Any other step is one call without tools.
            _ => self.pay(agent, Overhead::new(1.0, self.profile(agent).model_seconds())),
        };

        add_calls(&mut cx.world.attempts[id].bill, usage, stronger.unwrap_or(self.profile(agent)))
    }

    /// Opens the branch of a work attempt, and makes the calls for the start-up and for this `share` of the task. The
    /// `stronger` profile does the task if the attempt is escalated.
    #[inline]
    fn work_on_task(
        &mut self,
        cx: &mut Context<'_>,
        id: AttemptId,
        share: f64,
        stronger: Option<&ToolLoop>,
    ) -> LoopUsage {
        let Attempt { agent, task, .. } = cx.world.attempts[id];
        let draw = self.draw(cx, stronger.unwrap_or(self.profile(agent)), task, share);
        self.branches[id] = Branch::new(draw, Fork { merged: self.main_line.len(), at: cx.now() });

        let mut usage = self.start_up(id, agent, draw);
        // The start-up counts as overhead only in a team. For an agent that works alone it is part of the work.
        let is_in_team = self.setup.is_some();
        cx.world.attempts[id].bill.overhead = if is_in_team { Time::from_secs(usage.seconds) } else { Time::ZERO };

        self.members[agent].session.task = Some(task);
        usage += match stronger {
            // Another model shares no cache with the agent's, so it works in a context of its own.
            Some(profile) => run_task(profile, draw, &mut LoopContext::default()),
            None => self.run_own_task(agent, draw),
        };
        usage
    }

    /// Opens the branch of a task that a person does. It takes no calls, but others still have to integrate it.
    pub(crate) fn hand_to_person(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let Attempt { agent, task, .. } = cx.world.attempts[id];
        let draw = self.draw(cx, self.profile(agent), task, 1.0);
        *self.branches.entry(id) = Branch::new(draw, Fork { merged: self.main_line.len(), at: cx.now() });
        *self.payments.entry(id) = Payment::default();
    }

    /// Moves the branch of an attempt that has not begun its work to the end of the main line.
    pub(crate) fn fork_again(&mut self, id: AttemptId, at: Time) {
        self.branches[id] = Branch::new(self.branches[id].draw, Fork { merged: self.main_line.len(), at });
    }

    /// Returns where the branch of an attempt left the main line.
    pub(crate) fn fork(&self, id: AttemptId) -> Fork {
        self.branches[id].fork
    }

    /// Puts an attempt on the branch that a checkpoint has saved.
    pub(crate) fn resume(&mut self, id: AttemptId, fork: Fork) {
        self.branches[id].resume(fork);
    }

    /// Lets the author of a reply resolve the conflicts with the work accepted so far, and returns when that ends. This
    /// happens when the attempt's calls end, and again after each wait on the way to its commit.
    pub(crate) fn merge(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let attempt = &cx.world.attempts[id];
        let now = cx.now();
        let agent = attempt.agent;
        let task = attempt.work()?;
        if attempt.state != AttemptState::Running {
            return None;
        }

        self.payments[id] = Payment::default();
        self.members[agent].idle_since = attempt.last_busy(now);
        let can_commit = attempt.fate == Outcome::Replied && cx.world.team.board.version(task) == attempt.tasks[0].seen;
        // In a team with a lead, `on_accept` charges the conflicts to the lead instead.
        if !can_commit || cx.world.team.lead.is_some() {
            return None;
        }

        let overhead = self.price_new_conflicts(cx, id, agent)?;
        let member = &mut self.members[agent];
        let profile = self.settings.agent(agent.index());
        profile.pause((now - member.idle_since).as_secs(), &mut member.session.context);
        let usage = member.session.pay(overhead, profile);
        if usage.calls == 0 {
            return None;
        }

        let bill = &mut cx.world.attempts[id].bill;
        let time = add_calls(bill, usage, profile);
        bill.add_repair(time);
        Some(now + time)
    }

    /// Adds an accepted task to the main line, and charges it to the agents that have to integrate it.
    pub(crate) fn on_accept(&mut self, cx: &mut Context<'_>, id: AttemptId, task: TaskId) {
        let author = cx.world.attempts[id].agent;
        let lead = cx.world.team.lead;

        // Conflicts are still unresolved here if the team has a lead, or if the author has moved on.
        if let Some(overhead) = self.price_new_conflicts(cx, id, lead.unwrap_or(author)) {
            let due = if lead.is_some() { &mut self.ledger.lead.due } else { &mut self.ledger.agents[author].due };
            *due += overhead;
        }

        self.main_line.push((task, author));
        let Some(setup) = self.setup else { return };
        let Branch { draw, diverged, .. } = self.branches[id];
        let workers_integrate = lead.is_none() || self.settings.teamwork.all_integrate;
        if workers_integrate {
            for agent in cx.agents().filter(|&agent| agent != author && Some(agent) != lead) {
                self.charge_integration(cx, agent, id, task);
            }
        }

        if let Some(lead) = lead {
            // The share of the planning that the lead owes grows to the largest overlap that has occurred.
            let planning = self.ledger.take_planning(diverged);
            let mut overhead = self.integration_overhead(lead, draw, diverged);
            overhead += self.talk_overhead(lead, planning * self.settings.teamwork.plan);
            self.ledger.lead.due += overhead;
            self.ledger.lead.has_results |= setup == Setup::Subagents && author != lead;
        }
    }

    /// Charges a worker for integrating the `task` of the attempt `accepted`, if the worker is affected by it.
    ///
    /// A worker that worked at the same time pays as soon as it is free. A worker that was only merging pays before
    /// its next task.
    #[inline]
    fn charge_integration(&mut self, cx: &Context<'_>, worker: AgentId, accepted: AttemptId, task: TaskId) {
        let Branch { draw, fork, diverged, .. } = self.branches[accepted];
        let member = &self.members[worker];
        let worked_concurrently = member.is_in(StepKind::Work) || member.worked_until > fork.at;
        let is_affected = worked_concurrently || member.is_in(StepKind::Merge);
        let Some(own_task) = member.session.task else { return };
        if !is_affected || own_task == task {
            return;
        }

        let graph = cx.graph();
        let overlap = self.settings.teamwork.between(&graph[task], &graph[own_task], graph).overlap;
        // The work to integrate is capped by how far the accepted branch had diverged from the main line.
        let overhead = self.integration_overhead(worker, draw, overlap.min(diverged));
        let debts = &mut self.ledger.agents[worker];
        if worked_concurrently {
            debts.due += overhead;
        } else {
            debts.deferred += overhead;
        }
    }

    /// Updates the agent's session when an attempt ends. If the attempt did not reply, its debts go back to the ledger.
    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId, outcome: Outcome) {
        let attempt = &cx.world.attempts[id];
        let now = cx.now();
        if outcome != Outcome::Replied {
            self.has_crashed |= outcome == Outcome::Crashed;
            self.ledger.put_back(attempt.agent, take(&mut self.payments[id]));
            // A failed merge counts as an attempt without progress. If its call was unanswered, the provider counts it.
            if attempt.kind == StepKind::Merge && outcome != Outcome::Unanswered {
                cx.world.progress.note_effort(now);
            }
        }

        let member = &mut self.members[attempt.agent];
        let is_latest_attempt = member.attempt.is_some_and(|(latest, _)| latest == id);
        if is_latest_attempt {
            member.attempt = None;
            if attempt.bill.calls == 0 {
                // No call was answered, so the session is as it was before the attempt.
                member.session = member.earlier;
            } else {
                member.idle_since = attempt.last_busy(now);
                if attempt.kind == StepKind::Work {
                    member.worked_until = now;
                }
            }
        }

        self.wake_debtors(cx);
    }

    /// Drops the context of a crashed agent, which joins again when it is back. Its debts remain.
    pub(crate) fn on_crash(&mut self, cx: &mut Context<'_>, agent: AgentId) {
        let session = &mut self.members[agent].session;
        session.context = LoopContext::default();
        session.has_joined = false;
        self.has_crashed = true;
        self.wake_debtors(cx);
    }

    /// Returns true if the agent has to start a [`StepKind::Merge`] step before anything else.
    #[inline]
    pub(crate) fn has_duty(&self, world: &World, agent: AgentId) -> bool {
        // A lead is blocked while any of its subagents runs.
        let is_blocked =
            || self.setup == Some(Setup::Subagents) && self.members.iter().any(|member| member.is_in(StepKind::Work));
        self.ledger.is_due(world, agent) && !is_blocked()
    }

    /// Returns true if all accepted work has been integrated. Otherwise wakes the agents that have to do that.
    pub(crate) fn settle(&mut self, cx: &mut Context<'_>) -> bool {
        self.wake_debtors(cx);
        cx.agents().all(|agent| !self.ledger.is_due(cx.world, agent) && !self.members[agent].is_in(StepKind::Merge))
    }

    /// Wakes the agents that have to start a merge step.
    fn wake_debtors(&mut self, cx: &mut Context<'_>) {
        if self.has_crashed {
            self.ledger.pass_on(cx.world);
        }
        for agent in cx.agents() {
            if self.has_duty(cx.world, agent) {
                cx.world.wait_sets.ask_again(agent);
            }
        }
    }

    /// Resets the branch and the payment of an attempt, and ages the agent's cache by the time that it was idle.
    fn begin_attempt(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let attempt = &mut cx.world.attempts[id];
        // Mark the agent's messages as read. Their number is not needed, because talk is billed as overhead.
        cx.world.team.mail.read(attempt.agent);
        *self.branches.entry(id) = Branch::default();
        *self.payments.entry(id) = Payment::default();

        let member = &mut self.members[attempt.agent];
        let profile = self.settings.agent(attempt.agent.index());
        if member.is_in(StepKind::Work) {
            // The agent's previous reply still waits in a queue.
            member.worked_until = attempt.start;
        }

        let idle = attempt.start - member.idle_since;
        if let Some(age) = profile.pause(idle.as_secs(), &mut member.session.context) {
            attempt.bill.cache_age = Time::from_secs(age);
        }

        member.earlier = member.session;
        member.attempt = Some((id, attempt.kind));
    }

    /// Records the new conflicts of a branch, and returns the calls that `resolver` needs for them.
    fn price_new_conflicts(&mut self, cx: &mut Context<'_>, id: AttemptId, resolver: AgentId) -> Option<Overhead> {
        let Attempt { agent, task, .. } = &cx.world.attempts[id];
        let teamwork = &self.settings.teamwork;
        let number = self.branches[id].catch_up(*task, *agent, &self.main_line, teamwork, cx.world);
        if number == 0 {
            return None;
        }

        let incident = Incident::new(IncidentKind::Repaired, resolver, cx.now());
        cx.observer.incident(&Incident { task: Some(*task), number, ..incident });
        let calls = f64::from(number) * teamwork.resolve * self.friction;
        Some(Overhead::new(calls, self.profile(resolver).seconds_per_call()))
    }

    /// Chooses the context of the next task, and makes the calls that precede the task.
    fn start_up(&mut self, id: AttemptId, agent: AgentId, draw: TaskDraw) -> LoopUsage {
        let is_subagent = self.setup == Some(Setup::Subagents);
        let is_new = is_subagent || !self.members[agent].session.has_joined;

        let mut overhead = self.joining_and_reporting(agent, is_new);
        self.payments[id] = self.ledger.take_deferred(agent);
        overhead += self.payments[id].own.deferred;

        let profile = self.settings.agent(agent.index());
        let teamwork = &self.settings.teamwork;
        let session = &mut self.members[agent].session;
        session.has_joined = true;
        if is_subagent {
            session.context = profile.spawned(teamwork.subagent_cached);
        } else {
            session.make_room(profile);
        }

        // An agent with an empty context has to look at the work that has been accepted so far. A stated effort already
        // includes the orientation of a lone agent, so then only a new agent pays extra.
        let has_empty_context = is_subagent || session.context.is_fresh();
        let has_work_to_see = has_empty_context && !self.main_line.is_empty();
        if has_work_to_see && (is_new || !draw.is_stated) {
            overhead += Overhead::new(profile.orientation, profile.model_seconds());
        }

        let mut usage = session.pay(overhead, profile);
        // Only an agent in a worktree waits to be dispatched. Peers and teammates are there from the start.
        if is_new && self.setup == Some(Setup::Worktrees) {
            usage.seconds = usage.seconds.max(teamwork.dispatch);
        }
        usage
    }

    /// Returns the overhead of joining the team, if the agent `is_new`, and of a teammate's report on one task.
    #[inline]
    fn joining_and_reporting(&self, agent: AgentId, is_new: bool) -> Overhead {
        let teamwork = &self.settings.teamwork;
        let joins_team = is_new && matches!(self.setup, Some(Setup::Worktrees | Setup::Peers | Setup::Teammates));
        let join_calls = if joins_team { teamwork.join } else { 0.0 };
        let report_calls = if self.setup == Some(Setup::Teammates) { teamwork.report } else { 0.0 };
        self.talk_overhead(agent, join_calls + report_calls)
    }

    /// Answers or reviews a task. A subagent does so in a fresh context, as it does everything.
    fn serve_panel(&mut self, world: &World, agent: AgentId, draw: TaskDraw) -> LoopUsage {
        let profile = self.settings.agent(agent.index());
        let session = &mut self.members[agent].session;
        if self.setup == Some(Setup::Subagents) && world.team.lead != Some(agent) {
            session.context = profile.spawned(self.settings.teamwork.subagent_cached);
        } else {
            session.make_room(profile);
        }
        self.run_own_task(agent, draw)
    }

    /// Makes the lead's calls for planning, and for spawning the agents of `tasks` tasks.
    fn hand_out(&mut self, id: AttemptId, lead: AgentId, tasks: usize) -> LoopUsage {
        let teamwork = &self.settings.teamwork;
        let spawning = Overhead::new(1.0, teamwork.spawn + teamwork.spawn_next * tasks.saturating_sub(1) as f64);
        self.payments[id].planning = self.ledger.take_planning(self.planned_ahead);
        let planning = self.talk_overhead(lead, self.payments[id].planning * teamwork.plan);
        let mut usage = self.pay(lead, planning);
        usage += self.pay(lead, spawning);
        usage
    }

    /// Makes the calls that an agent owes now.
    fn integrate(&mut self, world: &World, id: AttemptId, agent: AgentId) -> LoopUsage {
        let payment = self.ledger.take_due(world, agent);
        self.payments[id] = payment;
        let mut due = payment.own.due;
        due += payment.lead.due;
        let mut usage = self.pay(agent, due);
        if payment.lead.has_results {
            usage += self.pay(agent, Overhead::new(1.0, self.settings.teamwork.synthesis));
        }
        usage
    }

    /// Draws the effort of a task. Draws are keyed by the task, so they are the same for every team and attempt.
    fn draw(&self, cx: &Context<'_>, profile: &ToolLoop, task: TaskId, share: f64) -> TaskDraw {
        let task = &cx.graph()[task];
        let mut effort = self.settings.effort(task, cx.graph(), profile);
        effort.scale *= share;
        self.settings.efforts.draw(
            effort,
            profile,
            self.job_size_normal,
            cx.world.keys.stream(Purpose::Latency, task.key),
            &self.normals,
        )
    }

    fn run_own_task(&mut self, agent: AgentId, draw: TaskDraw) -> LoopUsage {
        run_task(self.settings.agent(agent.index()), draw, &mut self.members[agent].session.context)
    }

    /// Makes the calls of an overhead in an agent's session, and returns what they use.
    fn pay(&mut self, agent: AgentId, overhead: Overhead) -> LoopUsage {
        self.members[agent].session.pay(overhead, self.settings.agent(agent.index()))
    }

    fn profile(&self, agent: AgentId) -> &ToolLoop {
        self.settings.agent(agent.index())
    }

    /// Returns the overhead of calls that only read and write messages. They take no tool time.
    fn talk_overhead(&self, agent: AgentId, calls: f64) -> Overhead {
        Overhead::new(calls * self.friction, self.profile(agent).model_seconds())
    }

    /// Returns the overhead of discussing and integrating another agent's task. Integration reruns the task's tools, so
    /// it proceeds at the task's pace.
    fn integration_overhead(&self, agent: AgentId, draw: TaskDraw, overlap: f64) -> Overhead {
        let teamwork = &self.settings.teamwork;
        // Agents that can message each other talk a little even about tasks that do not overlap.
        let min_overlap =
            if matches!(self.setup, Some(Setup::Peers | Setup::Teammates)) { teamwork.chatter } else { 0.0 };
        let mut overhead = self.talk_overhead(agent, teamwork.talk * overlap.max(min_overlap));
        overhead += Overhead::new(teamwork.integrate * overlap * f64::from(draw.calls) * self.friction, draw.pace);
        overhead
    }
}

/// Makes the calls of a task in a context, and returns what they use.
fn run_task(profile: &ToolLoop, draw: TaskDraw, context: &mut LoopContext) -> LoopUsage {
    let usage = profile.run_at(draw.calls, draw.pace, context);
    if draw.is_timed { LoopUsage { seconds: f64::from(draw.calls) * draw.pace, ..usage } } else { usage }
}

/// Adds calls and their tokens to a bill, and returns their time.
fn add_calls(bill: &mut AttemptBill, usage: LoopUsage, profile: &ToolLoop) -> Time {
    let input = whole_tokens(usage.input);
    let cached = whole_tokens(usage.cached);
    let written = whole_tokens(usage.written);
    let output = whole_tokens(usage.output);
    if !profile.surcharges.is_empty() {
        let earlier_input = f64::from(bill.input_tokens);
        let surcharge = bill.loop_surcharge * earlier_input + usage.surcharge;
        bill.loop_surcharge = surcharge / (earlier_input + f64::from(input)).max(1.0);
    }

    // The order is that of `tokens_mut`: all input, cache reads, cache writes, output.
    let added_tokens = [input, cached.min(input), written.min(input.saturating_sub(cached)), output];
    for (tokens, added) in bill.tokens_mut().into_iter().zip(added_tokens) {
        *tokens = tokens.saturating_add(added);
    }

    bill.calls = bill.calls.saturating_add(usage.calls);
    bill.call += Time::from_secs(usage.seconds.min(f64::from(usage.calls) * profile.model_seconds()));
    Time::from_secs(usage.seconds)
}

/// The same as `tokens.round() as u32`, which is a library call on the baseline x86-64.
fn whole_tokens(tokens: f64) -> u32 {
    let below = tokens as u32;
    below.saturating_add(u32::from(tokens - f64::from(below) >= 0.5))
}
