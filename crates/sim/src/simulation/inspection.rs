//! Runs that also record the state of each agent after every event. This costs ordinary runs nothing.

use crate::problem::one_line;
use crate::record::{AgentStatus, Facts, Log, Sink, WaitCause, described_label};
use crate::simulation::event::{CoordinationEvent, Event};
use crate::simulation::lifecycle::cut_off;
use crate::simulation::mechanisms::coordination::LetterKind;
use crate::simulation::run::{Simulator, State, next_event, step};
use crate::simulation::scenario::Scenario;
use crate::team::{AgentId, ProtocolMessage, Status};
use crate::workload::{ArtifactId, TaskId};

/// The number of agents that are recorded. It is limited because the inspector looks at every agent after each event.
const MAX_AGENTS: usize = 16;
/// The number of events after which the recording stops.
const MAX_EVENTS: u32 = 100_000;

/// Compares each agent with its last recorded status, and logs the status if it has changed.
pub(super) struct Inspector<'s> {
    pub(super) scenario: &'s Scenario,
    pub(super) facts: Facts,
    /// The last recorded status of each agent.
    last: Vec<AgentStatus>,
    /// The number of events seen so far.
    events: u32,
    /// The length of the log before the latest event.
    position: usize,
}

impl<'s> Inspector<'s> {
    pub(super) fn new(scenario: &'s Scenario) -> Inspector<'s> {
        Inspector { scenario, facts: scenario.facts(&scenario.graph), last: Vec::new(), events: 0, position: 0 }
    }

    /// Records what the latest event has changed.
    pub(super) fn record(&mut self, state: &State, log: &mut Log) {
        self.events = self.events.saturating_add(1);
        self.last.resize(state.world.agents.len().min(MAX_AGENTS), AgentStatus::default());
        for agent in AgentId::all(self.last.len()) {
            // Beyond the limit an empty status is recorded, so that the last real status does not seem to persist.
            let status = if self.events > MAX_EVENTS { AgentStatus::default() } else { self.status(state, agent) };
            if status != self.last[agent.index()] {
                log.add_status(self.position, state.world.team.now, agent, status.clone());
                self.last[agent.index()] = status;
            }
        }
        self.position = log.entries.len() + log.transmissions().len();
    }

    /// Describes a message or a timer.
    pub(super) fn label(&self, message: &ProtocolMessage) -> String {
        let description = self.scenario.architecture.describe(message).map(|text| one_line(&text).into_owned());
        described_label(&self.facts, description.as_deref(), message)
    }

    /// Returns the current status of an agent: its protocol state, its pending timers and its locks.
    fn status(&self, state: &State, agent: AgentId) -> AgentStatus {
        let State { world, mechanisms, .. } = state;
        let view = mechanisms.coordination.view(world, agent);
        let mut status = AgentStatus { is_crashed: world.agents[agent].is_crashed, ..AgentStatus::default() };
        // `dictated` is set only when the explorer directs the run.
        if world.dictated.is_some() {
            status.step = world.agents[agent].running.map(|id| world.attempts[id].kind);
        }
        status.leader = view.local().leader;
        for (name, value) in self.scenario.architecture.describe_state(&view) {
            status.protocol.push((one_line(&name).into_owned(), one_line(&value).into_owned()));
        }
        status.history = self.scenario.architecture.history(&view);
        status.replica_log = self.scenario.architecture.replica_log(&view);

        self.add_timers(state, agent, &mut status);
        self.add_locks(state, agent, &mut status);
        status
    }

    /// Adds an agent's timers to its status, sorted by time. They are the reminders that are on their way to the agent.
    fn add_timers(&self, state: &State, agent: AgentId, status: &mut AgentStatus) {
        for (_, at, event) in state.world.agenda.pending() {
            if let Event::Coordination(CoordinationEvent::Delivery(letter_id)) = event
                && let Some(letter) = state.mechanisms.coordination.transport.letter(letter_id)
                && letter.to == agent
                && matches!(letter.kind, LetterKind::Reminder { .. })
            {
                let place = status.timers.partition_point(|&(_, due)| due <= at);
                status.timers.insert(place, (self.label(&letter.message), at));
            }
        }
    }

    /// Adds the locks that an agent holds to its status, and the lock that it waits for.
    fn add_locks(&self, state: &State, agent: AgentId, status: &mut AgentStatus) {
        let Some(locks) = &state.mechanisms.locks else { return };
        for (id, _) in state.world.attempts.iter().filter(|(_, attempt)| attempt.agent == agent) {
            status.holds.extend(locks.held_by(id).iter().filter(|&&artifact| locks.holder(artifact) == Some(id)));
        }
        // An attempt lists an artifact once for each of its tasks that writes the artifact.
        status.holds.dedup();
        status.awaits = self.awaited_lock(state, agent);
    }

    /// Returns the artifact whose lock an agent waits for, and the holder of that lock.
    fn awaited_lock(&self, state: &State, agent: AgentId) -> Option<(ArtifactId, AgentId)> {
        let world = &state.world;
        let locks = state.mechanisms.locks.as_ref()?;

        if let Some(id) = world.agents[agent].running {
            return match locks.queued_for(id)?.last() {
                // The attempt takes its locks one by one, and waits for the next.
                Some(&artifact) => Some((artifact, holder_of(state, artifact)?)),
                // The attempt needs all its locks at once for its final write.
                None => world.attempts[id].acted_on().find_map(|task| self.first_busy_lock(state, task)),
            };
        }

        // An agent that needs its locks for the whole call has not started an attempt yet.
        let Some((WaitCause::Lock, ..)) = world.agents[agent].wait else { return None };
        let board = &world.team.board;
        let graph = &self.scenario.graph;
        let is_ready = |task: TaskId| graph[task].depends_on.iter().all(|&on| board.status(on) == Status::Done);
        TaskId::all(board.len())
            .filter(|&task| board.status(task).is_open_to(agent) && is_ready(task))
            .find_map(|task| self.first_busy_lock(state, task))
    }

    /// Returns the first locked artifact that a task writes, and the holder of its lock.
    fn first_busy_lock(&self, state: &State, task: TaskId) -> Option<(ArtifactId, AgentId)> {
        for &artifact in &self.scenario.graph[task].writes {
            if let Some(holder) = holder_of(state, artifact) {
                return Some((artifact, holder));
            }
        }
        None
    }
}

/// Returns the agent whose attempt holds the lock on an artifact.
fn holder_of(state: &State, artifact: ArtifactId) -> Option<AgentId> {
    let id = state.mechanisms.locks.as_ref()?.holder(artifact)?;
    Some(state.world.attempts[id].agent)
}

/// Runs one replication, and returns its log with the status of the agents.
pub fn inspect(scenario: &Scenario, replication: u64) -> Log {
    let mut simulator = Simulator::new(scenario);
    let mut inspector = Inspector::new(scenario);
    let mut log = Log::default();

    simulator.begin(replication, &mut log);
    let mut event = Event::Begin;
    let ending = loop {
        let (cx, mechanisms, pacing) = &mut simulator.parts(Sink::Other(&mut log));
        let ending = step(cx, mechanisms, pacing, event);
        inspector.record(&simulator.state, &mut log);

        if let Some(ending) = ending {
            break ending;
        }
        let (cx, ..) = &mut simulator.parts(Sink::Other(&mut log));
        match next_event(cx) {
            Ok(next) => event = next,
            Err(ending) => break ending,
        }
    };

    let (cx, mechanisms, _) = &mut simulator.parts(Sink::Other(&mut log));
    cut_off(cx, mechanisms, ending);
    log
}
