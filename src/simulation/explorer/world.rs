//! World: one run of a small scenario, with an adversary in place of the clock. The adversary chooses the event that happens
//! next, and its faults. Time is order only: every event takes a microsecond.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::idset::ones;
use crate::engine::{Stream, Time};
use crate::record::{Ending, Incident, IncidentKind, Observer, Sink, Start, TaskEvent, TaskEventKind, Wait, WaitCause};
use crate::simulation::event::{AttemptId, Event, Timer};
use crate::simulation::explorer::choice::{Allowance, Choice, ReplyContent};
use crate::simulation::explorer::declarations::Declarations;
use crate::simulation::explorer::moves::{Move, Moves};
use crate::simulation::explorer::pending::{Pending, has_letters};
use crate::simulation::explorer::property::Situation;
use crate::simulation::lifecycle::cut_off;
use crate::simulation::model::Model;
use crate::simulation::run::{Simulator, State, step};
use crate::simulation::scenario::Scenario;
use crate::simulation::world::Dictated;
use crate::team::{Action, Agreement, LocalState, Outbox, ProtocolEvent, Status, View};
use crate::workload::TaskId;

/// After this many reminders in one instant, the next one is an event of its own.
const MAX_INSTANT_REMINDERS: u32 = 1_000;

/// Entries of one event, with the facts before it that properties compare them with. Sets of agents and tasks are bits.
#[derive(Clone, Debug, Default)]
pub(super) struct Transition {
    pub(super) events: Vec<TaskEvent>,
    /// Agents that have started a step.
    pub(super) started: u64,
    /// Statuses of the tasks before the event.
    pub(super) before: Vec<Status>,
    /// Tasks of the step with an artifact that differs from what the step has read.
    pub(super) stale: u64,
    /// Tasks of the step that another event has settled since its decision.
    pub(super) settled: u64,
    /// Tasks that an agent took over from their owners.
    taken: u64,
    /// Situations that faults and incidents show, a bit each.
    pub(super) situations: u32,
    /// True if a reply is one of several answers: a wrong one counts, even if a test rejects nothing.
    has_votes: bool,
    /// Decisions and leads that were declared.
    declared: Vec<Incident>,
}

impl Transition {
    /// Returns true if an event of this kind happened.
    pub(super) fn has(&self, is_kind: impl Fn(&TaskEventKind) -> bool) -> bool {
        self.events.iter().any(|event| is_kind(&event.kind))
    }

    /// Number of accepted attempts.
    pub(super) fn accepted(&self) -> u32 {
        self.events.iter().filter(|event| matches!(event.kind, TaskEventKind::Completed { .. })).count() as u32
    }

    /// Returns true if the fault of a choice has had an effect. Otherwise the outcome is that of a right reply.
    pub(super) fn shows(&self, choice: Choice) -> bool {
        match choice.reply() {
            Some(ReplyContent::Wrong) => self.has_votes || self.has(|kind| *kind == TaskEventKind::Rejected),
            Some(ReplyContent::Forgotten) => self.has(|kind| *kind == TaskEventKind::Orphaned),
            _ => true,
        }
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
        if incident.kind == IncidentKind::Theft {
            self.taken |= incident.task.map_or(0, |task| 1 << task.get());
        }
        if matches!(incident.kind, IncidentKind::Decided | IncidentKind::Elected) {
            self.declared.push(*incident);
        }
        self.situations |= Situation::of_incident(incident.kind).map_or(0, Situation::bit);
    }
}

/// An architecture that notes whether it has drawn random numbers.
#[derive(Clone)]
struct Watched<'s> {
    inner: &'s dyn Architecture,
    has_drawn: Arc<AtomicBool>,
}

impl Architecture for Watched<'_> {
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action {
        let before = rng.tag();
        let action = self.inner.decide(view, rng);
        if rng.tag() != before {
            self.has_drawn.store(true, Ordering::Relaxed);
        }
        action
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        self.inner.on(view, local, event, out);
    }

    fn violation(&self, view: &View<'_>, locals: &[LocalState]) -> Option<String> {
        self.inner.violation(view, locals)
    }

    fn spec(&self) -> ProtocolSpec {
        self.inner.spec()
    }
}

/// Whether a run can go on without a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum NextChoices {
    /// It can, or it has ended.
    Open,
    /// Only reminders that renew themselves are left, and the budget allows none of them.
    Cut,
    Stuck,
}

/// A run under orders of the adversary. Between two events all decisions have been made.
#[derive(Clone)]
pub(super) struct World<'s> {
    simulator: Simulator<'s>,
    architecture: Watched<'s>,
    pub(super) pending: Pending,
    pub(super) declarations: Declarations,
    /// Faults that the adversary may still cause.
    pub(super) left: Allowance,
    pub(super) is_completed: bool,
    /// By agent, a bit for each task that another event has settled since the agent's decision: an attempt on it was
    /// accepted, it reopened, or it was assigned or taken away. Independent of the versions on the board.
    pub(super) settled: Vec<u64>,
    #[cfg(test)]
    pub(super) planted: Option<PlantedFault>,
}

/// Fault that a test plants, to see that the explorer finds it.
#[cfg(test)]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum PlantedFault {
    /// Overwritten work reopens at once, and not at the audit.
    ReopensAtOnce,
    /// A rejected attempt raises the version of its task.
    RejectionRaisesVersion,
    /// Tasks do not count the artifacts that lack their update.
    ForgetsLosses,
    /// Tasks reopen without an entry.
    ReopensSilently,
    /// An agent that has crashed never recovers.
    StaysDown,
}

impl<'s> World<'s> {
    pub(super) fn new(scenario: &'s Scenario) -> World<'s> {
        let mut simulator = Simulator::new(scenario);
        if has_letters(scenario) {
            simulator.state_mut().mechanisms.coordination.leave_to_explorer();
        }
        World {
            settled: vec![0; simulator.model().agents()],
            pending: Pending::default(),
            declarations: Declarations::default(),
            simulator,
            architecture: Watched { inner: &*scenario.architecture, has_drawn: Arc::default() },
            left: Allowance::default(),
            is_completed: false,
            #[cfg(test)]
            planted: None,
        }
    }

    pub(super) fn model(&self) -> &Model<'s> {
        self.simulator.model()
    }

    pub(super) fn state(&self) -> &State {
        self.simulator.state()
    }

    /// Takes over the state of another world of the same scenario. A move must follow, which renews `pending`.
    pub(super) fn rewind_to(&mut self, other: &World<'_>) {
        self.simulator.state_mut().clone_from(other.state());
        self.declarations.copy_from(&other.declarations);
        (self.left, self.is_completed) = (other.left, other.is_completed);
        self.settled.copy_from_slice(&other.settled);
    }

    /// Becomes equal to another world of the same scenario.
    pub(super) fn copy_from(&mut self, other: &World<'_>) {
        self.rewind_to(other);
        self.pending.clone_from(&other.pending);
    }

    /// Returns true if the architecture has drawn random numbers: then one order of events has several outcomes.
    pub(super) fn has_drawn(&self) -> bool {
        self.architecture.has_drawn.load(Ordering::Relaxed)
    }

    /// Goes back to the start, where all agents make their first decisions.
    pub(super) fn begin(&mut self, faults: Allowance, observer: &mut dyn Observer) {
        self.left = faults;
        self.settled.fill(0);
        self.declarations.clear();
        self.simulator.state_mut().world.dictated = Some(Dictated::Right);
        self.simulator.begin(&self.architecture, 0, observer);
        self.step(Event::Begin, &mut Transition::default(), observer);
    }

    /// Takes a step of the simulator. A reminder for the same instant is no choice, and follows at once.
    fn step(&mut self, mut event: Event, transition: &mut Transition, observer: &mut dyn Observer) {
        for left in (0..MAX_INSTANT_REMINDERS).rev() {
            let both = &mut (&mut *transition, &mut *observer);
            let (cx, mechanisms, pacing) = &mut self.simulator.parts(&self.architecture, Sink::Other(both));
            self.is_completed = step(cx, mechanisms, pacing, event) == Some(Ending::Completed);
            #[cfg(test)]
            self.plant(transition);
            self.pending.collect(self.simulator.model(), self.simulator.state());
            let Some((handle, due)) = self.pending.due_reminder().filter(|_| left > 0 && !self.has_ended()) else {
                break;
            };
            self.simulator.state_mut().world.agenda.cancel(handle);
            event = due;
        }
        self.note_settled(transition);
        transition.declared.iter().for_each(|incident| self.declarations.note(incident));
    }

    fn has_ended(&self) -> bool {
        self.is_completed || self.state().mechanisms.coordination.is_violated()
    }

    pub(super) fn outlook(&self) -> NextChoices {
        if self.has_ended() || !self.pending.calls.is_empty() {
            return NextChoices::Open;
        }
        let mut moves = Vec::new();
        self.list_moves(&mut moves);
        if moves.iter().any(|it| it.fault.is_none() || matches!(it.choice, Choice::TimeOut { .. })) {
            NextChoices::Open
        } else if self.pending.has_renewal(self.state()) {
            NextChoices::Cut
        } else {
            NextChoices::Stuck
        }
    }

    /// Lists the moves of the adversary, always in the same order.
    pub(super) fn list_moves(&self, list: &mut Vec<Move>) {
        list.clear();
        if !self.has_ended() {
            Moves { model: self.model(), state: self.state(), left: self.left, list }.add_all(&self.pending);
        }
    }

    /// Returns the move of a choice, if it is possible now.
    pub(super) fn find(&self, choice: Choice) -> Option<Move> {
        let mut moves = Vec::new();
        self.list_moves(&mut moves);
        moves.into_iter().find(|it| it.choice == choice)
    }

    /// Lets the chosen event happen.
    pub(super) fn apply(&mut self, chosen: &Move, transition: &mut Transition, observer: &mut dyn Observer) {
        self.note_before(chosen, transition);
        chosen.fault.into_iter().for_each(|fault| self.left.spend(fault));
        let world = &mut self.simulator.state_mut().world;
        world.team.now += Time::from_us(1);
        world.dictated = Some(match chosen.choice.reply().unwrap_or_default() {
            ReplyContent::Right => Dictated::Right,
            ReplyContent::Wrong => Dictated::Wrong,
            ReplyContent::Forgotten => Dictated::Forgotten,
        });
        if let Some(handle) = chosen.consumes {
            world.agenda.cancel(handle);
        }
        self.step(chosen.event, transition, observer);
    }

    /// Ends a run that is completed or stalled.
    pub(super) fn end(&mut self, observer: &mut dyn Observer) {
        self.left = Allowance::default();
        if self.has_ended() || self.outlook() != NextChoices::Open {
            let ending = if self.is_completed { Ending::Completed } else { Ending::Stalled };
            let (cx, mechanisms, _) = &mut self.simulator.parts(&self.architecture, Sink::Other(observer));
            cut_off(cx, mechanisms, ending);
        }
    }

    fn note_before(&self, chosen: &Move, transition: &mut Transition) {
        let board = &self.state().world.team.board;
        transition.events.clear();
        transition.declared.clear();
        (transition.started, transition.taken) = (0, 0);
        transition.before.clear();
        transition.before.extend(TaskId::all(board.len()).map(|task| board.status(task)));
        transition.stale = if let Event::Attempt(id, Timer::Stage) = chosen.event { self.stale_tasks(id) } else { 0 };
        transition.situations = match chosen.choice {
            Choice::Lose { .. } => Situation::LostMessage.bit(),
            Choice::TimeOut { is_early: true, .. } => Situation::EarlyTimeOut.bit(),
            _ => 0,
        };
        transition.has_votes = self.model().scenario().mechanisms.agreement != Agreement::default();
        transition.settled = chosen.choice.agent().map_or(0, |agent| self.settled[agent.index()]);
    }

    /// Returns the tasks whose artifacts have changed since an attempt read them.
    fn stale_tasks(&self, id: AttemptId) -> u64 {
        let State { world, mechanisms, .. } = self.state();
        // What an answer or a review gets accepted is the author's reply.
        let id = mechanisms.panels.as_ref().and_then(|panels| panels.subject(id)).unwrap_or(id);
        if mechanisms.locks.as_ref().is_some_and(|locks| locks.has_expired(id)) {
            return u64::MAX;
        }
        let (Some(contents), Some(_)) = (&mechanisms.contents, world.attempts[id].work()) else { return 0 };
        let stale =
            world.attempts[id].tasks.iter().enumerate().filter(|&(index, _)| contents.is_stale(world, id, index));
        stale.fold(0, |tasks, (_, planned)| tasks | 1 << planned.task.get())
    }

    /// Does what a planted fault does after an event.
    #[cfg(test)]
    fn plant(&mut self, transition: &mut Transition) {
        let Some(planted) = self.planted else { return };
        let rejected = transition.events.iter().find(|event| event.kind == TaskEventKind::Rejected).copied();
        let mut nobody = ();
        let observer: &mut dyn Observer =
            if planted == PlantedFault::ReopensSilently { &mut nobody } else { transition };
        let (mut cx, mechanisms, pacing) = self.simulator.parts(&self.architecture, Sink::Other(observer));
        if planted == PlantedFault::StaysDown {
            for handle in cx.world.agents.iter_mut().filter_map(|agent| agent.recovery.take()) {
                cx.world.agenda.cancel(handle);
            }
        }
        if let (PlantedFault::RejectionRaisesVersion, Some(TaskEvent { task, agent, .. })) = (planted, rejected) {
            let board = &mut cx.world.team.board;
            board.claim(task, agent, board.version(task), false);
            board.revoke(task);
        }
        for task in TaskId::all(cx.graph().len()) {
            match planted {
                PlantedFault::ReopensAtOnce if cx.world.tasks[task].is_loss_noticed => cx.reopen(task),
                PlantedFault::ReopensSilently if cx.world.team.board.status(task) == Status::Done => cx.reopen(task),
                PlantedFault::ForgetsLosses => cx.world.tasks[task].missing = 0,
                _ => {}
            }
        }
        // Lets the agents decide on what has changed.
        step(&mut cx, mechanisms, pacing, Event::Begin);
    }

    fn note_settled(&mut self, transition: &Transition) {
        for event in &transition.events {
            let is_accepted = matches!(event.kind, TaskEventKind::Completed { .. });
            let has_moved = matches!(
                event.kind,
                TaskEventKind::Reopened { .. } | TaskEventKind::Assigned | TaskEventKind::Reclaimed
            );
            if is_accepted || has_moved {
                self.settled.iter_mut().for_each(|tasks| *tasks |= 1 << event.task.get());
            }
        }
        self.settled.iter_mut().for_each(|tasks| *tasks |= transition.taken);
        for agent in ones(std::iter::once(transition.started)) {
            self.settled[agent as usize] = 0;
        }
    }
}
