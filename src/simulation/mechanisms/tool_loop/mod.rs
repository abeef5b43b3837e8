//! Coding agents: each step is a loop of calls, and concurrent work on overlapping tasks causes further calls.
//!
//! | when | who | pays for |
//! |---|---|---|
//! | tasks are handed out | the lead | planning, spawning |
//! | a task starts | its agent | dispatch, joining, orientation, reporting |
//! | its calls end | its agent, or the lead | conflicts with the tasks that ended meanwhile |
//! | it is accepted | those who worked beside it, or the lead | talk, integration, synthesis |

mod cost;
pub(super) mod hooks;
mod member;

use std::mem::take;
use std::sync::Arc;

use crate::engine::{Keys, Purpose, Stream, Time, key_of, math, rng};
use crate::record::StepKind;
use crate::simulation::scenario::Scenario;
use crate::team::AgentId;
use crate::team::tool_loop::{Contact, LoopContext, LoopSettings, LoopUsage, Setup, TaskDraw, lognormal_factor};
use crate::workload::{TaskGraph, TaskId};
pub(crate) use cost::Cost;
use member::{Activity, Member, Overhead};

const LEAD: usize = 0;
/// Name that keys the draws of this mechanism.
const ENTITY: &str = "tool loops";
/// The fractional parts of the golden ratio and of the square root of 2. Their multiples cover the unit square evenly.
const STRIDES: [u64; 2] = [0x9e37_79b9_7f4a_7c15, 0x6a09_e667_f3bc_c909];

/// The latest attempt on a task.
#[derive(Clone, Copy, Debug, Default)]
struct Branch {
    draw: TaskDraw,
    start: Time,
    /// Length of [`ToolLoops::finished`] at its start.
    base: usize,
    /// Largest overlap with a task that finished while it ran. At 0 it merges without anything to reconcile.
    diverged: f64,
}

/// State of the agents' loops during a run.
#[derive(Clone)]
pub(crate) struct ToolLoops {
    settings: Arc<LoopSettings>,
    /// `None` for an agent that works alone.
    setup: Option<Setup>,
    has_lead: bool,
    graph: Arc<TaskGraph>,
    keys: Keys,
    /// Draws that depend on the seed alone.
    offsets: Stream,
    /// Standard normal draw of the size of the whole job.
    job: f64,
    /// This run's factor on the calls of teamwork.
    friction: f64,
    members: Vec<Member>,
    branches: Vec<Branch>,
    /// Tasks in the order in which their calls ended.
    finished: Vec<TaskId>,
    /// Share of the lead's planning that has been charged.
    planned: f64,
    /// Subagents have returned results that the lead has not read.
    has_results: bool,
}

impl ToolLoops {
    /// Returns `None` unless the agents of the scenario loop.
    pub(crate) fn new(scenario: &Scenario) -> Option<ToolLoops> {
        let settings = Arc::clone(scenario.extensions().tool_loops.as_ref()?);
        let spec = scenario.architecture.spec();
        let is_team = scenario.team.len() > 1 && !spec.alone;
        let implied = if spec.has_lead { Setup::Teammates } else { Setup::Worktrees };
        Some(ToolLoops {
            setup: is_team.then_some(settings.setup.unwrap_or(implied)),
            has_lead: is_team && spec.has_lead,
            settings,
            graph: Arc::clone(&scenario.graph),
            keys: Keys::default(),
            offsets: Keys::new(scenario.seed, 0).stream(Purpose::RandomEffect, key_of(ENTITY)),
            job: 0.0,
            friction: 1.0,
            members: vec![Member::default(); scenario.team.len()],
            branches: Vec::new(),
            finished: Vec::new(),
            planned: 0.0,
            has_results: false,
        })
    }

    /// Prepares a run.
    pub(crate) fn reset(&mut self, keys: Keys, replication: u64, graph: &Arc<TaskGraph>) {
        let entity = key_of(ENTITY);
        // These two factors dominate the variance. Each run's are random, but consecutive runs spread them evenly, so
        // that a few dozen runs give a stable forecast.
        let [job, friction] = [0, 1].map(|index| {
            let bits = self.offsets.nth(index as u64).wrapping_add(replication.wrapping_mul(STRIDES[index]));
            math::normal_quantile(rng::open_unit(bits))
        });
        self.job = job;
        self.friction = lognormal_factor(self.settings.teamwork.spread, friction);
        for (index, member) in self.members.iter_mut().enumerate() {
            *member = Member { rounding: keys.stream_nth(Purpose::Idle, entity, index as u64), ..Member::default() };
        }
        self.branches.clear();
        self.branches.resize(graph.len(), Branch::default());
        self.finished.clear();
        (self.keys, self.graph, self.planned, self.has_results) = (keys, Arc::clone(graph), 0.0, false);
    }

    /// Returns the cost of a step that starts now. `task` is the task that it works on, answers or reviews, with
    /// the share of that task's calls that it makes.
    pub(crate) fn start(
        &mut self,
        agent: AgentId,
        kind: StepKind,
        task: Option<(TaskId, f64)>,
        assignments: usize,
        now: Time,
    ) -> Cost {
        let index = agent.index();
        let member = &mut self.members[index];
        if member.activity == Activity::Working {
            // Its previous reply still waits in a queue.
            member.worked_until = now;
        }
        member.activity = Activity::Idle;
        self.settings.agent(index).pause(now.since(member.idle_since).as_secs(), &mut member.context);
        match (kind, task) {
            (StepKind::Work, Some((task, share))) => self.work(index, task, share, now),
            (_, Some((task, share))) => self.run_task(index, self.draw(index, task, share)).into(),
            (StepKind::Assign, None) => self.hand_out(index, assignments).into(),
            (StepKind::Merge, None) => self.integrate(index).into(),
            (_, None) => self.pay(index, Overhead::new(1.0, self.settings.agent(index).model_seconds())).into(),
        }
    }

    /// Merges the task whose calls have just ended. Returns the cost of the conflicts that its agent has to resolve.
    pub(crate) fn extend(&mut self, agent: AgentId, now: Time) -> Option<Cost> {
        let index = agent.index();
        self.members[index].idle_since = now;
        let task = self.members[index].task?;
        let meanwhile = &self.finished[self.branches[task.index()].base..];
        let (mut conflicts, mut diverged) = (0, 0.0);
        for &other in meanwhile.iter().filter(|&&other| other != task) {
            let contact = self.contact(task, other);
            // Keyed by the pair, so two tasks conflict in every team that runs them at the same time, or in none.
            let mut draws = self.keys.stream(Purpose::Fault, self.graph[task].key ^ self.graph[other].key);
            conflicts += u32::from(draws.uniform() < contact.conflict);
            diverged = contact.overlap.max(diverged);
        }
        self.branches[task.index()].diverged = diverged;
        self.finished.push(task);
        if conflicts == 0 {
            return None;
        }
        let calls = f64::from(conflicts) * self.settings.teamwork.resolve * self.friction;
        let resolver = if self.has_lead { LEAD } else { index };
        let overhead = Overhead::new(calls, self.settings.agent(resolver).seconds_per_call());
        if resolver != index {
            self.members[resolver].owed += overhead;
            return None;
        }
        let cost = Cost::from(self.pay(index, overhead));
        (cost.calls > 0).then_some(cost)
    }

    /// Charges an accepted task to those who have to take it in.
    pub(crate) fn completed(&mut self, agent: AgentId, task: TaskId) {
        let Some(setup) = self.setup else { return };
        let Branch { start, diverged, .. } = self.branches[task.index()];
        let workers_integrate = !self.has_lead || self.settings.teamwork.all_integrate;
        for index in (0..self.members.len()).filter(|&index| workers_integrate && index != agent.index()) {
            let member = &self.members[index];
            let was_beside = member.activity == Activity::Working || member.worked_until > start;
            let is_affected = was_beside || member.activity == Activity::Integrating;
            let Some(own) = member.task.filter(|&own| is_affected && own != task) else { continue };
            let overhead = self.taking_in(index, task, self.contact(task, own).overlap.min(diverged));
            let member = &mut self.members[index];
            *(if was_beside { &mut member.owed } else { &mut member.deferred }) += overhead;
        }
        if self.has_lead {
            let mut overhead = self.taking_in(LEAD, task, diverged);
            overhead += self.planning(diverged);
            self.members[LEAD].owed += overhead;
            self.has_results = setup == Setup::Subagents;
        }
    }

    /// Notes the end of a step, whatever its outcome. `task` is the task of a working step.
    pub(crate) fn ended(&mut self, agent: AgentId, task: Option<TaskId>, now: Time) {
        let member = &mut self.members[agent.index()];
        match member.activity {
            Activity::Working if task == member.task => member.worked_until = now,
            Activity::Integrating | Activity::Idle if task.is_none() => {}
            _ => return,
        }
        (member.activity, member.idle_since) = (Activity::Idle, now);
    }

    /// A crashed agent loses its context, and joins again when it is back.
    pub(crate) fn crashed(&mut self, agent: AgentId) {
        let member = &mut self.members[agent.index()];
        *member = Member { activity: Activity::Down, rounding: member.rounding, ..Member::default() };
    }

    /// Returns true if the agent has to start a [`StepKind::Merge`] step before anything else.
    pub(crate) fn has_duty(&self, agent: AgentId) -> bool {
        // A lead is blocked while any of its subagents runs.
        self.owes(agent.index())
            && (self.setup != Some(Setup::Subagents)
                || self.members.iter().all(|member| member.activity != Activity::Working))
    }

    /// Returns true if all finished work has been integrated.
    pub(crate) fn is_settled(&self) -> bool {
        (0..self.members.len()).all(|index| !self.owes(index) && self.members[index].activity != Activity::Integrating)
    }

    fn owes(&self, index: usize) -> bool {
        let member = &self.members[index];
        member.activity != Activity::Down && (member.owed.calls >= 1.0 || index == LEAD && self.has_results)
    }

    fn work(&mut self, index: usize, task: TaskId, left: f64, now: Time) -> Cost {
        let draw = self.draw(index, task, left);
        self.branches[task.index()] = Branch { draw, start: now, base: self.finished.len(), diverged: 0.0 };
        let mut usage = self.start_up(index, draw);
        // The orientation of an agent that works alone is part of the work.
        let coordination = if self.setup.is_some() { Time::from_secs(usage.seconds) } else { Time::ZERO };
        usage += self.run_task(index, draw);
        let member = &mut self.members[index];
        (member.activity, member.task) = (Activity::Working, Some(task));
        Cost { coordination, ..usage.into() }
    }

    /// Chooses the context of the next task, and makes the calls that precede the task.
    fn start_up(&mut self, index: usize, draw: TaskDraw) -> LoopUsage {
        let (agent, teamwork) = (self.settings.agent(index), &self.settings.teamwork);
        let is_subagent = self.setup == Some(Setup::Subagents);
        let is_new = is_subagent || self.members[index].task.is_none();
        let joins = if is_new && self.setup.is_some() && !is_subagent { teamwork.join } else { 0.0 };
        let reports = if self.setup == Some(Setup::Teammates) { teamwork.report } else { 0.0 };
        let mut overhead = self.talking(index, joins + reports);
        let member = &mut self.members[index];
        overhead += take(&mut member.deferred);
        if is_subagent {
            member.context = agent.spawned(teamwork.subagent_cached);
        } else if !agent.keeps(&member.context) {
            member.context = LoopContext::default();
        }
        let is_fresh = is_subagent || member.context.is_fresh();
        if is_fresh && !self.finished.is_empty() && (is_new || !draw.is_stated) {
            overhead += Overhead::new(agent.orientation, agent.model_seconds());
        }
        let mut usage = member.pay(overhead, agent);
        // Peers and teammates are there from the start; later sessions are dispatched like those in worktrees.
        let is_dispatched = match self.setup {
            Some(Setup::Worktrees) => true,
            Some(Setup::Peers | Setup::Teammates) => !is_new,
            Some(Setup::Subagents) | None => false,
        };
        if is_fresh && is_dispatched {
            usage.seconds = usage.seconds.max(teamwork.dispatch);
        }
        usage
    }

    fn hand_out(&mut self, index: usize, tasks: usize) -> LoopUsage {
        let teamwork = &self.settings.teamwork;
        let spawning = Overhead::new(1.0, teamwork.spawn + teamwork.spawn_next * tasks.saturating_sub(1) as f64);
        // A lead of subagents plans only as far as their tasks turn out to overlap.
        let planning = self.planning(if self.setup == Some(Setup::Teammates) { 1.0 } else { 0.0 });
        let mut usage = self.pay(index, planning);
        usage += self.pay(index, spawning);
        usage
    }

    fn integrate(&mut self, index: usize) -> LoopUsage {
        self.members[index].activity = Activity::Integrating;
        let owed = take(&mut self.members[index].owed);
        let mut usage = self.pay(index, owed);
        if index == LEAD && take(&mut self.has_results) {
            usage += self.pay(index, Overhead::new(1.0, self.settings.teamwork.synthesis));
        }
        usage
    }

    /// Draws are keyed by the task, so every team and every attempt meets the same task.
    fn draw(&self, index: usize, task: TaskId, share: f64) -> TaskDraw {
        let (efforts, task) = (&self.settings.efforts, &self.graph[task]);
        let mut effort = efforts.of(task, &self.graph);
        effort.scale *= share;
        efforts.draw(effort, self.settings.agent(index), self.job, self.keys.stream(Purpose::Latency, task.key))
    }

    fn run_task(&mut self, index: usize, draw: TaskDraw) -> LoopUsage {
        let usage = self.settings.agent(index).run_at(draw.calls, draw.pace, &mut self.members[index].context);
        if draw.is_timed { LoopUsage { seconds: f64::from(draw.calls) * draw.pace, ..usage } } else { usage }
    }

    fn pay(&mut self, index: usize, overhead: Overhead) -> LoopUsage {
        self.members[index].pay(overhead, self.settings.agent(index))
    }

    /// Calls that only read and write messages take no tool time.
    fn talking(&self, index: usize, calls: f64) -> Overhead {
        Overhead::new(calls * self.friction, self.settings.agent(index).model_seconds())
    }

    /// The lead's planning up to `share`, less what has been charged.
    fn planning(&mut self, share: f64) -> Overhead {
        let more = (share - self.planned).max(0.0);
        self.planned += more;
        self.talking(LEAD, more * self.settings.teamwork.plan)
    }

    /// Talk about another agent's task, and its integration, which reruns the task's tools and so has its pace.
    fn taking_in(&self, index: usize, task: TaskId, overlap: f64) -> Overhead {
        let (teamwork, draw) = (&self.settings.teamwork, self.branches[task.index()].draw);
        let least = if matches!(self.setup, Some(Setup::Peers | Setup::Teammates)) { teamwork.chatter } else { 0.0 };
        let mut overhead = self.talking(index, teamwork.talk * overlap.max(least));
        overhead += Overhead::new(teamwork.integrate * overlap * f64::from(draw.calls) * self.friction, draw.pace);
        overhead
    }

    fn contact(&self, a: TaskId, b: TaskId) -> Contact {
        self.settings.teamwork.between(&self.graph[a], &self.graph[b], &self.graph)
    }
}
