//! The state that every run has, whatever its mechanisms: clock, board, agents, attempts and pending events.
//!
//! An attempt is one call to a model and its effects. A detached attempt goes on without its agent, for example while
//! its output awaits a review. The kernel is the simulator's main loop, and mechanisms are its optional parts, such as
//! locks or crashes. The harness is the program that runs the agents. The explorer searches the possible runs.

use std::collections::VecDeque;
use std::num::NonZeroU32;
use std::sync::Arc;

use crate::architecture::assignment::Assigner;
use crate::engine::{BitMatrix, IdSet, IdVec, Keys, Purpose, Stream, Time};
use crate::record::WaitCause;
use crate::simulation::attempt::{AttemptState, Attempts};
use crate::simulation::event::{Agenda, AttemptId, Handle};
use crate::simulation::model::Model;
use crate::simulation::progress::Progress;
use crate::simulation::wait_sets::WaitSets;
use crate::spec::DependencyCheck;
use crate::team::protocol_memory::ProtocolMemory;
use crate::team::{AgentId, Board, ExpectedTimes, Mail, SharedState, Status, View};
use crate::workload::{Task, TaskId};

/// Work that a mechanism leaves to the kernel, because the work concerns other mechanisms. The kernel applies effects
/// in order, after the mechanism has returned and before any attempt starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum KernelEffect {
    /// Ends an attempt without a commit, unless it has already ended.
    Cancel(AttemptId),
    /// Lets a blocked attempt move on.
    Resume(AttemptId),
    /// Stops the call of an attempt and treats it as answered.
    CutShort(AttemptId),
    /// An attempt has got a lock, and works under it until this time.
    Locked(AttemptId, Time),
    /// Releases the locks that a crashed agent still holds.
    BreakLocks(AgentId),
    /// Lets the harness assign all unowned tasks again, if the protocol leaves assignment to the harness.
    Redeal,
    /// Tells an agent the true state of a task.
    Inform(AgentId, TaskId),
    /// A protocol has closed a task without an attempt.
    Closed(TaskId, AgentId),
    /// A task is no longer done.
    Reopened(TaskId),
    /// A task turned out to depend on another.
    DependencyFound { task: TaskId, on: TaskId },
}

/// The content of a reply, when the explorer chooses it instead of chance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum ReplyContent {
    /// All attempts are right.
    #[default]
    Right,
    /// All attempts are wrong, and a test finds them.
    Wrong,
    /// The claims are granted and then forgotten: the tasks look taken, and nobody works on them.
    Forgotten,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AgentState {
    /// The attempt that keeps the agent busy.
    pub(crate) running: Option<AttemptId>,
    /// The attempt in which the agent crashed, until the agent is back.
    pub(crate) crashed_in: Option<AttemptId>,
    /// The number of attempts that the agent has started.
    pub(crate) steps: u32,
    /// The random draws for the agent's next decision.
    pub(crate) choice: Stream,
    /// The agent's side while a network partition splits the board, counted from 1; 0 while the board is whole.
    pub(crate) side: u32,
    pub(crate) is_crashed: bool,
    /// Set while the agent backs off or its circuit breaker is open.
    pub(crate) is_paused: bool,
    /// Set after a rejection: the agent decides last in the next round.
    pub(crate) is_rejected: bool,
    /// Why the agent is idle, and since when.
    pub(crate) wait: Option<(WaitCause, Time)>,
    /// How much of the start of the current wait is blamed on a lock instead of the wait's own cause.
    pub(crate) behind_lock: Time,
    /// When the agent comes back after being down.
    pub(crate) back_at: Time,
    /// The event that brings the agent back.
    pub(crate) recovery: Option<Handle>,
}

impl AgentState {
    /// Returns true if the agent has crashed or is paused.
    pub(crate) fn is_down(&self) -> bool {
        self.is_crashed || self.is_paused
    }

    /// Returns true if the agent is neither busy nor down.
    pub(crate) fn is_available(&self) -> bool {
        self.running.is_none() && !self.is_down()
    }
}

/// The truth about a task, beyond what the board shows.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TaskState {
    /// The number of committed attempts that held the claim on the task.
    pub(crate) attempts: u32,
    /// The number of detached attempts that work on the task.
    pub(crate) handed_in: u32,
    /// The agent that the harness assigned the task to during the run. A released task returns to this agent.
    pub(crate) home: Option<AgentId>,
    /// The person who does or did the task, counted from 1.
    pub(crate) person: Option<NonZeroU32>,
    /// The time booked as work on the task: the time saved in checkpoints, plus the attempt that completed the task.
    pub(crate) spent: Time,
    /// The number of artifacts in which another write has overwritten the task's update.
    pub(crate) missing: u32,
    /// Set if the task is done and its output is correct.
    pub(crate) is_right: bool,
    /// Set if an agent reported the task as done without having finished it.
    pub(crate) is_premature: bool,
    /// Set if the task's update was overwritten and someone noticed.
    pub(crate) is_loss_noticed: bool,
}

/// Counters of a run. The first four describe the present moment, and the others add up over the run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Totals {
    /// The number of attempts that keep an agent busy.
    pub(crate) running: u32,
    /// The number of attempts that go on without their agent, such as replies that await a review.
    pub(crate) detached: u32,
    /// The number of `is_premature` and `is_loss_noticed` flags that are set.
    pub(crate) defects: u32,
    /// The number of tasks that nobody has discovered yet.
    pub(crate) hidden: u32,
    /// The number of events so far. Only debug builds count them.
    pub(crate) events: u64,
    /// The number of calls so far.
    pub(crate) calls: u64,
    /// The tokens used so far. The count is complete only if the run limits tokens or cost.
    pub(crate) tokens: u64,
    /// The cost so far. The sum is complete only if the run limits tokens or cost.
    pub(crate) cost: f64,
}

/// The state of one run, apart from the state of its mechanisms.
#[derive(Clone)]
pub(crate) struct World {
    /// The clock, the board and all else that a protocol may see.
    pub(crate) team: SharedState,
    /// The keys from which all random draws of the run are derived.
    pub(crate) keys: Keys,
    pub(crate) replication: u64,
    pub(crate) agents: IdVec<AgentId, AgentState>,
    pub(crate) tasks: IdVec<TaskId, TaskState>,
    pub(crate) attempts: Attempts,
    /// The events that are scheduled.
    pub(crate) agenda: Agenda,
    pub(crate) effects: VecDeque<KernelEffect>,
    pub(crate) wait_sets: WaitSets,
    /// Set when idle agents may be waiting for a different reason although the board looks the same.
    pub(crate) causes_changed: bool,
    /// The current round, counted from 1; always 0 without rounds.
    pub(crate) round: u32,
    pub(crate) totals: Totals,
    pub(crate) progress: Progress,
    /// The content that the explorer has chosen for replies. While this is set, no fault is drawn at random.
    pub(crate) dictated: Option<ReplyContent>,
}

/// A task, and the agent that works on it or has done it.
pub(crate) type AuthoredTask = (TaskId, AgentId);

impl World {
    pub(crate) fn new(model: &Model<'_>) -> World {
        let graph = model.graph();
        let team = model.team();
        // If the protocol has message handlers, the harness is one more member after the agents.
        let members = team.len() + usize::from(model.spec().handlers.is_some());
        World {
            team: SharedState {
                now: Time::ZERO,
                agents: team.len() as u32,
                lead: model.spec().has_lead.then_some(AgentId::new(0)),
                suspects: IdSet::empty(team.len()),
                graph: graph.clone(),
                board: Board::new(graph, members, model.scenario().dependency_check != DependencyCheck::None),
                mail: Mail::new(team.len()),
                memory: ProtocolMemory::default(),
                able: abilities(model, members),
                expected: Arc::new(ExpectedTimes::new(team, graph)),
            },
            keys: Keys::default(),
            replication: 0,
            agents: IdVec::new(team.len()),
            tasks: IdVec::new(graph.len()),
            attempts: Attempts::default(),
            agenda: Agenda::default(),
            effects: VecDeque::new(),
            wait_sets: WaitSets::new(team.len(), model.awake_at_start()),
            causes_changed: true,
            round: 0,
            totals: Totals::default(),
            progress: Progress::default(),
            dictated: None,
        }
    }

    /// Deals the tasks: makes the assignment that every run starts with, if the protocol has one.
    pub(crate) fn deal(&mut self, model: &Model<'_>, assigner: &mut Assigner) {
        let Some(rule) = model.spec().assigned else { return };
        self.reset(model, self.keys);
        self.team.board.begin_deal();
        let assignments = assigner.assign(rule, &View::of_all(AgentId::new(0), &self.team));
        self.team.board.assign_before_start(assignments);
    }

    /// Returns to the start of a run, with new random keys.
    pub(crate) fn reset(&mut self, model: &Model<'_>, keys: Keys) {
        self.keys = keys;
        self.round = 0;
        self.causes_changed = true;
        self.totals = Totals::default();
        self.progress = Progress::default();

        self.team.now = Time::ZERO;
        self.team.lead = model.spec().has_lead.then_some(AgentId::new(0));
        self.team.suspects.clear();
        self.team.board.clear();
        if model.spec().has_lead && model.spec().handlers.is_some() {
            // The lead may ask workers to bid, so track each agent's backlog at the pace of agent 1, the first worker.
            self.team.board.track_backlogs(&self.team.expected, AgentId::new(1));
        }
        self.team.mail.clear();
        self.team.memory = ProtocolMemory::default();

        for (agent, state) in AgentId::all(model.agents()).zip(self.agents.iter_mut()) {
            let choice = keys.stream(Purpose::Choice, step_entity(agent, 0));
            *state = AgentState { choice, ..AgentState::default() };
        }
        self.tasks.fill(TaskState::default());
        self.attempts.clear();
        self.agenda.clear();
        self.effects.clear();

        self.wait_sets.begin();
        for asleep in self.agents.iter_mut().skip(self.wait_sets.awake()) {
            asleep.wait = Some((WaitCause::Nothing, Time::ZERO));
        }
    }

    /// Makes a busy agent idle.
    #[inline]
    pub(crate) fn free(&mut self, agent: AgentId) {
        self.agents[agent].running = None;
        self.totals.running -= 1;
        self.wait_sets.free(agent);
        self.wait_sets.change_signalled = true;
    }

    /// Makes the agents that may now start a task decide again.
    #[inline]
    pub(crate) fn signal_task(&mut self, task: TaskId) {
        let owner = if let Status::Assigned(owner) = self.team.board.status(task) { Some(owner) } else { None };
        self.wait_sets.signal_task(owner);
    }

    /// Makes the agents that may now start a dependent of `done` decide again.
    #[inline]
    pub(crate) fn signal_dependents(&mut self, done: &Task) {
        if self.wait_sets.wakes_only_owners {
            for &task in &done.dependents {
                self.signal_task(task);
            }
        } else {
            self.wait_sets.ready_signalled = true;
        }
    }

    /// Returns true if an agent works on a task, or has a detached attempt on its current version.
    pub(crate) fn is_under_way(&self, agent: AgentId, task: TaskId) -> bool {
        if self.agents[agent].running.is_some_and(|id| self.attempts[id].includes(task)) {
            return true;
        }
        if self.tasks[task].handed_in == 0 {
            return false;
        }

        let version = self.team.board.version(task);
        self.attempts.iter().any(|(_, attempt)| {
            let is_detached_from_agent = attempt.state == AttemptState::Detached && attempt.agent == agent;
            is_detached_from_agent
                && attempt.tasks.iter().any(|planned| planned.task == task && planned.seen == version)
        })
    }

    /// Returns true if the work of `agent` on `task` can conflict with a task that was `accepted` after the work began.
    ///
    /// Agents and people build on their own work, even while it waits for tests, a review or a merge. An attempt that
    /// resumes from a checkpoint is an exception: the saved work lacks what its agent has finished since.
    /// `is_before_resuming` is true for a task that was accepted between the checkpoint and the attempt.
    #[inline]
    pub(crate) fn can_conflict(
        &self,
        (task, agent): AuthoredTask,
        (accepted, author): AuthoredTask,
        is_before_resuming: bool,
    ) -> bool {
        let is_own_work = match (self.tasks[task].person, self.tasks[accepted].person) {
            (None, None) => agent == author && !is_before_resuming,
            (person, other_person) => person == other_person,
        };
        task != accepted && !is_own_work
    }

    /// Returns true if two agents are on different sides of a split board. The harness is on all sides.
    pub(crate) fn divides(&self, one: AgentId, other: AgentId) -> bool {
        match (self.agents.get(one.index()), self.agents.get(other.index())) {
            (Some(one), Some(other)) => one.side != other.side,
            _ => false,
        }
    }

    /// Returns the agent that gets a task back when the task is released, or `None` if the task returns to the pool.
    pub(crate) fn home_of(&self, task: TaskId) -> Option<AgentId> {
        let home = self.team.board.assigned_before_start(task).or(self.tasks[task].home)?;
        if self.team.lead != Some(home) {
            return Some(home);
        }
        // The agent has since become the lead, which does no tasks.
        View::of_all(home, &self.team).workers().find(|&worker| self.team.able.contains(worker, task))
    }
}

/// Returns the tasks that each member can do. The harness can do none.
fn abilities(model: &Model<'_>, members: usize) -> BitMatrix<AgentId, TaskId> {
    let graph = model.graph();
    let team = model.team();
    if graph.skills().is_empty() && members == team.len() {
        return BitMatrix::repeat(members, &IdSet::full(graph.len()));
    }

    let mut able = BitMatrix::empty(members, graph.len());
    for (agent, member) in AgentId::all(team.len()).zip(team) {
        for (id, task) in TaskId::all(graph.len()).zip(graph.tasks()) {
            let needed_skill = task.skill.map(|skill| graph.skills()[skill as usize].as_str());
            if member.has_skill(needed_skill) {
                able.insert(agent, id);
            }
        }
    }
    able
}

/// Returns the key of the random draws of an agent's attempt number `step`. The agent fills the high 32 bits.
pub(crate) fn step_entity(agent: AgentId, step: u32) -> u64 {
    (u64::from(agent) << 32) | u64::from(step)
}
