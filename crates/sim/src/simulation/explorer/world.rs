//! The explorer's world: one run of a small scenario, with an adversary in place of the clock. The adversary chooses
//! which event happens next, and which faults occur. Time only records the order: every event takes one microsecond.
//!
//! A reminder is a protocol's timer: a message from an agent to itself. A move is one choice of the adversary, and a
//! transition is the record of what that move did.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::record::{Ending, Incident, IncidentKind, Observer, Sink, Start, TaskEvent, TaskEventKind, Wait, WaitCause};
use crate::simulation::event::{AttemptId, CoordinationEvent, Event, Timer};
use crate::simulation::explorer::choice::{Allowance, Choice, Fault, ReplyContent};
use crate::simulation::explorer::moves::{Move, Moves};
use crate::simulation::explorer::pending::{Pending, has_letters, is_crashed};
use crate::simulation::explorer::property::Situation;
use crate::simulation::lifecycle::cut_off;
use crate::simulation::model::Model;
use crate::simulation::run::{Simulator, State, step};
use crate::simulation::scenario::Scenario;
use crate::team::{AgentId, Agreement, Status};
use crate::workload::TaskId;

/// The limit on the simulator's steps for one move: one for the event, and the rest for reminders without a delay. A
/// reminder beyond the limit is an event of its own.
const MAX_STEPS_PER_MOVE: u32 = 1_000;
/// The number of events for which recurring timers get a chance to free the task of an agent that is gone.
const MAX_EVENTS_TO_FREE_TASK: usize = 200;
/// The bit mask that contains every task.
const ALL_TASKS: u64 = u64::MAX;

/// The record of one move: what it caused, and the facts from before the move that the checks compare this with. Sets
/// of agents and of tasks are bit masks.
#[derive(Clone, Debug, Default)]
pub(super) struct Transition {
    pub(super) events: Vec<TaskEvent>,
    /// Agents that have started a step.
    pub(super) started: u64,
    /// Statuses of the tasks before the event.
    pub(super) before: Vec<Status>,
    /// Tasks of the step with an artifact that differs from what the step has read.
    pub(super) stale: u64,
    /// Tasks of the step that another event has settled since the step began; see `World::settled`.
    pub(super) settled: u64,
    /// The situations that the faults and incidents show, one bit per situation.
    pub(super) situations: u32,
    /// True if a reply is one of several answers: a wrong reply then has an effect even if no test rejects it.
    has_votes: bool,
    incidents: Vec<Incident>,
}

impl Transition {
    /// Number of accepted attempts.
    pub(super) fn accepted(&self) -> u16 {
        self.events.iter().filter(|event| matches!(event.kind, TaskEventKind::Completed { .. })).count() as u16
    }

    /// Returns false if a wrong reply or a forgotten claim has had no effect, so that the outcome is the same as for a
    /// right reply. Returns true for any other choice.
    pub(super) fn has_had_effect(&self, choice: Choice) -> bool {
        match choice.reply() {
            Some(ReplyContent::Wrong) => self.has_votes || self.has_event(TaskEventKind::Rejected),
            Some(ReplyContent::Forgotten) => self.has_event(TaskEventKind::Orphaned),
            _ => true,
        }
    }

    fn has_event(&self, kind: TaskEventKind) -> bool {
        self.events.iter().any(|event| event.kind == kind)
    }

    fn incidents_of(&self, kind: IncidentKind) -> impl Iterator<Item = &Incident> {
        self.incidents.iter().filter(move |incident| incident.kind == kind)
    }
}

impl Observer for Transition {
    fn start(&mut self, start: &Start) {
        self.started |= 1 << start.agent.get();
    }

    fn task(&mut self, event: &TaskEvent) {
        self.events.push(*event);
    }

    fn wait(&mut self, wait: &Wait) {
        if wait.cause == WaitCause::Lock {
            self.situations |= Situation::LockWait.bit();
        }
    }

    fn incident(&mut self, incident: &Incident) {
        self.incidents.push(*incident);
        if let Some(situation) = Situation::of_incident(incident.kind) {
            self.situations |= situation.bit();
        }
    }
}

/// Whether a run can go on without a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outlook {
    Completed,
    /// The run can go on, or its protocol has ended it.
    Open,
    /// Only reminders that renew themselves are left, and the adversary may not fire any more of them. The search cuts
    /// the run off here.
    Cut,
    /// Tasks remain, but the run cannot go on: a deadlock.
    Stuck,
}

/// A run that the adversary directs. Between two events all decisions have been made.
#[derive(Clone)]
pub(super) struct World<'s> {
    simulator: Simulator<'s>,
    pub(super) pending: Pending,
    /// The decisions so far, as pairs of a member and the value that it has decided on.
    pub(super) decisions: BTreeSet<(AgentId, u32)>,
    /// The elections so far, as pairs of a term and the member that leads in it.
    pub(super) leads: BTreeSet<(u32, AgentId)>,
    /// Faults that the adversary may still cause.
    pub(super) faults_left: Allowance,
    pub(super) is_completed: bool,
    /// For each agent, the set of tasks that have been settled since the agent's last decision. A task is settled when
    /// it is completed, reopened, assigned or taken away. This is tracked independently of the versions on the board.
    pub(super) settled: Vec<u64>,
    #[cfg(test)]
    pub(super) planted: Option<PlantedFault>,
}

/// Corrupts the state after each event, so that a test can see whether the explorer notices.
#[cfg(test)]
pub(super) type PlantedFault = fn(&mut crate::simulation::context::Context<'_>, TaskId, &[TaskEvent]);

impl<'s> World<'s> {
    pub(super) fn new(scenario: &'s Scenario) -> World<'s> {
        let mut simulator = Simulator::new(scenario);
        if has_letters(scenario) {
            simulator.state.mechanisms.coordination.leave_to_explorer();
        }
        World {
            settled: vec![0; simulator.model.agents()],
            pending: Pending::default(),
            decisions: BTreeSet::new(),
            leads: BTreeSet::new(),
            simulator,
            faults_left: Allowance::default(),
            is_completed: false,
            #[cfg(test)]
            planted: None,
        }
    }

    pub(super) fn model(&self) -> &Model<'s> {
        &self.simulator.model
    }

    pub(super) fn state(&self) -> &State {
        &self.simulator.state
    }

    /// Copies the state of another world of the same scenario. `pending` is not copied, so a move must follow, which
    /// recomputes it.
    pub(super) fn rewind_to(&mut self, other: &World<'_>) {
        self.simulator.state.clone_from(other.state());
        self.decisions.clone_from(&other.decisions);
        self.leads.clone_from(&other.leads);
        self.faults_left = other.faults_left;
        self.is_completed = other.is_completed;
        self.settled.copy_from_slice(&other.settled);
    }

    /// Returns true if the architecture has drawn random numbers: then one order of events has several outcomes.
    pub(super) fn has_drawn(&self) -> bool {
        self.state().mechanisms.coordination.has_drawn
    }

    /// Starts a new world: all agents make their first decisions.
    pub(super) fn begin(&mut self, faults: Allowance, observer: &mut dyn Observer) {
        self.faults_left = faults;
        // The adversary, not chance, decides whether a reply is right. `apply` sets this anew for each move.
        self.simulator.state.world.dictated = Some(ReplyContent::Right);
        self.simulator.begin(0, observer);
        self.step(Event::Begin, &mut Transition::default(), observer);
    }

    /// Takes a step of the simulator. A reminder for the same instant is not a choice, so it follows at once.
    fn step(&mut self, mut event: Event, transition: &mut Transition, observer: &mut dyn Observer) {
        for steps_taken in 1..=MAX_STEPS_PER_MOVE {
            let observers = &mut (&mut *transition, &mut *observer);
            let (cx, mechanisms, pacing) = &mut self.simulator.parts(Sink::Other(observers));
            self.is_completed = step(cx, mechanisms, pacing, event) == Some(Ending::Completed);
            #[cfg(test)]
            self.apply_planted_fault(transition);

            self.pending = Pending::of(self.model(), self.state());
            let Some((handle, reminder)) = self.pending.due_reminder() else { break };
            if steps_taken == MAX_STEPS_PER_MOVE || self.has_ended() {
                break;
            }
            self.simulator.state.world.agenda.cancel(handle);
            event = reminder;
        }

        self.note_decisions_and_leads(transition);
        self.note_settled(transition);
    }

    /// Corrupts the state if a test has planted a fault, and lets the agents react.
    #[cfg(test)]
    fn apply_planted_fault(&mut self, transition: &mut Transition) {
        let Some(planted) = self.planted else { return };
        let events = transition.events.clone();
        let (cx, mechanisms, pacing) = &mut self.simulator.parts(Sink::Other(transition));
        for task in TaskId::all(cx.graph().len()) {
            planted(cx, task, &events);
        }
        step(cx, mechanisms, pacing, Event::Begin);
    }

    /// Records the decisions and the elections of a transition.
    fn note_decisions_and_leads(&mut self, transition: &Transition) {
        for decided in transition.incidents_of(IncidentKind::Decided) {
            self.decisions.insert((decided.agent, decided.number));
        }
        for elected in transition.incidents_of(IncidentKind::Elected) {
            self.leads.insert((elected.number, elected.agent));
        }
    }

    pub(super) fn has_ended(&self) -> bool {
        self.is_completed || self.state().mechanisms.coordination.is_violated()
    }

    /// Returns whether the run is completed, can go on, is cut off or is stuck.
    pub(super) fn outlook(&self) -> Outlook {
        if self.is_completed {
            Outlook::Completed
        } else if self.has_ended() || self.can_go_on() {
            Outlook::Open
        } else if self.pending.has_recurring_reminder(self.state()) && !self.has_abandoned_task() {
            Outlook::Cut
        } else {
            Outlook::Stuck
        }
    }

    /// Returns true if a call is running, or if the adversary has a move that is not a fault. An early time-out counts
    /// as such a move, because a timer also fires without an adversary.
    fn can_go_on(&self) -> bool {
        let continues_run = |next: &Move| next.fault.is_none() || matches!(next.choice, Choice::TimeOut { .. });
        !self.pending.calls.is_empty() || self.moves().iter().any(continues_run)
    }

    /// Returns true if a crashed agent holds a task, and a long run without further faults neither brings the agent
    /// back nor frees the task.
    fn has_abandoned_task(&self) -> bool {
        if !self.has_crashed_holder() {
            return false;
        }

        let mut world = self.clone();
        for turn in 0..MAX_EVENTS_TO_FREE_TASK {
            if !world.has_crashed_holder() {
                return false;
            }
            world.faults_left = Allowance::UNLIMITED;
            let Some(next) = world.next_harmless_move(turn) else { break };
            world.apply(&next, &mut ());
        }
        world.has_crashed_holder()
    }

    /// Returns a move without a fault if there is one, and otherwise a timer that fires early. The timers take turns as
    /// `turn` grows.
    fn next_harmless_move(&self, turn: usize) -> Option<Move> {
        let mut moves = self.moves();
        if let Some(faultless) = moves.iter().find(|next| next.fault.is_none()) {
            return Some(*faultless);
        }

        moves.retain(|next| matches!(next.choice, Choice::TimeOut { .. }) && next.fault == Some(Fault::EarlyTimeOut));
        if moves.is_empty() { None } else { Some(moves[turn % moves.len()]) }
    }

    /// Returns true if a crashed agent holds a task.
    fn has_crashed_holder(&self) -> bool {
        let board = &self.state().world.team.board;
        TaskId::all(board.len())
            .filter_map(|task| board.status(task).holder())
            .any(|holder| is_crashed(self.state(), holder))
    }

    /// Lists the moves of the adversary, always in the same order.
    pub(super) fn moves(&self) -> Vec<Move> {
        if self.has_ended() {
            return Vec::new();
        }
        Moves { model: self.model(), state: self.state(), faults_left: self.faults_left, list: Vec::new() }
            .collect(&self.pending)
    }

    /// Returns the move of a choice, if it is possible now.
    pub(super) fn find(&self, choice: Choice) -> Option<Move> {
        self.moves().into_iter().find(|candidate| candidate.choice == choice)
    }

    /// Lets the chosen event happen.
    pub(super) fn apply(&mut self, chosen: &Move, observer: &mut dyn Observer) -> Transition {
        let mut transition = self.note_before(chosen);
        if let Some(fault) = chosen.fault {
            self.faults_left.spend(fault);
        }

        let world = &mut self.simulator.state.world;
        world.team.now += Time::from_us(1);
        world.dictated = Some(chosen.choice.reply().unwrap_or_default());
        if let Some(handle) = chosen.consumes {
            world.agenda.cancel(handle);
        }

        // The choice of a time-out may carry the outcome of a random draw, so its message replaces the pending message.
        if let Choice::TimeOut { message, .. } = chosen.choice
            && let Event::Coordination(CoordinationEvent::Delivery(slot)) = chosen.event
        {
            self.simulator.state.mechanisms.coordination.transport.rewrite(slot, message);
        }

        self.step(chosen.event, &mut transition, observer);
        transition
    }

    /// Closes the record of a run that has ended or cannot go on. Does nothing else if the run can still go on.
    pub(super) fn end(&mut self, observer: &mut dyn Observer) {
        // Take away the allowance, so that a run which only a fault could continue counts as stalled.
        self.faults_left = Allowance::default();
        if self.has_ended() || self.outlook() != Outlook::Open {
            let ending = if self.is_completed { Ending::Completed } else { Ending::Stalled };
            let (cx, mechanisms, _) = &mut self.simulator.parts(Sink::Other(observer));
            cut_off(cx, mechanisms, ending);
        }
    }

    /// Starts the transition for a move, with the facts that must be read before the move is applied.
    fn note_before(&self, chosen: &Move) -> Transition {
        let board = &self.state().world.team.board;
        let attempts = &self.state().world.attempts;

        let stale = match chosen.event {
            Event::Attempt(id, Timer::Stage) => self.stale_tasks(id),
            _ => 0,
        };
        let situations = match chosen.choice {
            Choice::Lose { .. } => Situation::LostMessage.bit(),
            Choice::TimeOut { is_early: true, .. } => Situation::EarlyTimeOut.bit(),
            _ => 0,
        };

        // An attempt has a client if it reviews another agent's work, or answers the same task as that agent.
        let is_review = matches!(chosen.event, Event::Attempt(id, _) if attempts[id].client.is_some());
        let settled = match chosen.choice.agent() {
            None => 0,
            // The end of a review commits an earlier attempt, about which `self.settled` says nothing.
            Some(_) if is_review => ALL_TASKS,
            Some(agent) => self.settled[agent.index()],
        };

        Transition {
            before: TaskId::all(board.len()).map(|task| board.status(task)).collect(),
            stale,
            situations,
            has_votes: self.model().rules().agreement != Agreement::default(),
            settled,
            ..Transition::default()
        }
    }

    /// Returns a bit for each task whose artifacts have changed since an attempt read them. If the attempt's locks have
    /// expired, all tasks count as stale.
    fn stale_tasks(&self, id: AttemptId) -> u64 {
        let State { world, mechanisms, .. } = self.state();
        // An answer or a review leads to the acceptance of the author's reply, so the author's reads count.
        let id = mechanisms.panels.as_ref().and_then(|panels| panels.subject(id)).unwrap_or(id);
        if mechanisms.locks.as_ref().is_some_and(|locks| locks.has_expired(id)) {
            return ALL_TASKS;
        }

        let Some(contents) = &mechanisms.contents else { return 0 };
        let attempt = &world.attempts[id];
        if attempt.work().is_none() {
            return 0;
        }

        let mut stale = 0;
        for (index, planned) in attempt.tasks.iter().enumerate() {
            if contents.is_stale(world, id, index) {
                stale |= 1 << planned.task.get();
            }
        }
        stale
    }

    /// Adds the tasks that a transition has settled to each agent's set. An agent that has started a new step gets an
    /// empty set.
    fn note_settled(&mut self, transition: &Transition) {
        use TaskEventKind::{Assigned, Completed, Reclaimed, Reopened};

        let mut newly_settled = 0_u64;
        for event in &transition.events {
            if matches!(event.kind, Completed { .. } | Reopened { .. } | Assigned | Reclaimed) {
                newly_settled |= 1 << event.task.get();
            }
        }
        for stolen in transition.incidents_of(IncidentKind::Theft).filter_map(|theft| theft.task) {
            newly_settled |= 1 << stolen.get();
        }

        for (agent, settled) in self.settled.iter_mut().enumerate() {
            let has_started = transition.started & (1 << agent) != 0;
            *settled = if has_started { 0 } else { *settled | newly_settled };
        }
    }
}
