//! The moves of the explorer's adversary, who decides which event happens next. Some moves are faults, such as a crash
//! or a lost message, and use up part of a limited allowance. A timeout that fires early is a fault too. The table says
//! when each event is possible.
//!
//! A reminder is a protocol's timer, which is a message from an agent to itself. A letter is a message or a reminder.
//!
//! | event | when |
//! |---|---|
//! | outcome of a protocol's random draw | before anything else |
//! | reply, recovery, lease of a forgotten claim, end of a rebase | at any time |
//! | release, scripted fault, start or end of a partition | at any time, in the scenario's order |
//! | merge | in the order of the merge queue |
//! | message | at any time, unless its recipient is down or cut off |
//! | timeout of a protocol | when nothing else can happen; otherwise it is an early timeout |
//! | reminder that renews itself | only as an early timeout, or no run would end |
//! | suspicion | when the agent sends no heartbeats that arrive in time; otherwise it is an early timeout |
//! | lease of locks | at any time after a crash; otherwise it is an early timeout |

use crate::record::StepKind;
use crate::simulation::attempt::AttemptState;
use crate::simulation::event::{CoordinationEvent, Event, Handle, Timer};
use crate::simulation::explorer::choice::{Allowance, Choice, Disturbance, Fault, ReplyContent};
use crate::simulation::explorer::pending::{Alarm, InFlight, Pending, Reply, is_crashed};
use crate::simulation::mechanisms::coordination::LetterKind;
use crate::simulation::model::Model;
use crate::simulation::run::State;
use crate::team::{AgentId, Consistency, Delivery, ProtocolMessage, RunBy};
use crate::workload::TaskId;

/// The possible contents of a reply, each with the fault that it costs the adversary.
const REPLIES: [(ReplyContent, Option<Fault>); 3] = [
    (ReplyContent::Right, None),
    (ReplyContent::Wrong, Some(Fault::WrongReply)),
    (ReplyContent::Forgotten, Some(Fault::ForgottenClaim)),
];

/// A choice of the adversary, and the event that it feeds to the simulator's step.
#[derive(Clone, Copy, Debug)]
pub(super) struct Move {
    pub(super) choice: Choice,
    pub(super) event: Event,
    /// The pending event that the move takes off the agenda.
    pub(super) consumes: Option<Handle>,
    pub(super) fault: Option<Fault>,
}

/// Collects the moves of one state.
pub(super) struct Moves<'a> {
    pub(super) model: &'a Model<'a>,
    pub(super) state: &'a State,
    /// The faults that the adversary may still use.
    pub(super) faults_left: Allowance,
    pub(super) list: Vec<Move>,
}

impl Moves<'_> {
    /// Returns all moves that are possible in the state.
    pub(super) fn collect(mut self, pending: &Pending) -> Vec<Move> {
        // A handler that waits for a random draw goes first, with one move per outcome.
        if let Some((letter, draw)) = pending.draw() {
            for outcome in draw.outcomes() {
                let message = ProtocolMessage { from: letter.to, ..outcome.message() };
                self.add(Choice::TimeOut { message, is_early: false }, letter.delivery(), Some(letter.handle), None);
            }
            return self.list;
        }

        for call in &pending.calls {
            self.add_replies(call);
            self.add_crashes(call.agent);
        }

        self.add_alarms(&pending.alarms);
        self.add_merges(&pending.merges);

        for agent in AgentId::all(self.model.agents()) {
            // An agent that runs message handlers can also crash between its calls.
            let is_between_calls =
                pending.calls.iter().all(|call| call.agent != agent) && !is_crashed(self.state, agent);
            if is_between_calls && self.model.spec().handlers.is_some() {
                self.add_crashes(agent);
            }
            self.add_judgement(agent);
            self.add_lease(agent);
        }

        self.add_letters(&pending.letters);
        self.list
    }

    /// Adds a move, unless the adversary has no such fault left.
    fn add(&mut self, choice: Choice, event: Event, consumes: Option<Handle>, fault: Option<Fault>) {
        if fault.is_none_or(|fault| self.faults_left.has(fault)) {
            self.list.push(Move { choice, event, consumes, fault });
        }
    }

    /// Adds a move for each alarm that can fire. Alarms at times that the scenario fixes keep their order, so only the
    /// first of them can come next.
    fn add_alarms(&mut self, alarms: &[Alarm]) {
        for (position, alarm) in alarms.iter().enumerate() {
            if position == 0 || alarm.scripted.is_none() {
                self.add(alarm.choice, alarm.event, Some(alarm.handle), None);
            }
        }
    }

    /// Adds the moves for replies that wait to be merged. In the merge queue, only the first reply can come next.
    fn add_merges(&mut self, merges: &[Reply]) {
        for (position, merge) in merges.iter().enumerate() {
            if position > 0 && merge.queued.is_some() {
                continue;
            }
            for (reply, fault) in REPLIES {
                let choice = Choice::Merge { agent: merge.agent, task: merge.task, reply };
                self.add(choice, Event::Attempt(merge.id, Timer::DetachedStage), Some(merge.handle), fault);
            }
        }
    }

    /// Adds a move for each content that the reply to a running call can have.
    fn add_replies(&mut self, &Reply { id, handle, agent, .. }: &Reply) {
        let kind = self.state.world.attempts[id].kind;
        for (reply, fault) in REPLIES {
            let is_possible = match reply {
                ReplyContent::Right => true,
                ReplyContent::Wrong => matches!(kind, StepKind::Work | StepKind::Review | StepKind::Answer),
                // Only work has a claim to forget.
                ReplyContent::Forgotten => kind == StepKind::Work,
            };
            if is_possible {
                self.add(Choice::Commit { agent, reply }, Event::Attempt(id, Timer::Stage), Some(handle), fault);
            }
        }
    }

    /// Adds a crash for each number of writes and claims that the crash can leave behind. A crash that leaves some
    /// behind is called a half-crash.
    fn add_crashes(&mut self, agent: AgentId) {
        let world = &self.state.world;
        let graph = self.model.graph();
        let can_half_crash = self.model.source(agent).fallibility.half_crash > 0.0;
        let effects: usize = match world.agents[agent].running.map(|id| &world.attempts[id]) {
            Some(attempt) if can_half_crash && attempt.work().is_some() => {
                // Each task has its writes and one claim.
                attempt.tasks.iter().map(|planned| graph[planned.task].writes.len() + 1).sum()
            }
            _ => 0,
        };
        for kept in 0..=effects as u16 {
            let choice = Choice::Crash { agent, stay: kept.into() };
            self.add(choice, Event::Crash { agent, kept }, None, Some(Fault::Crash));
        }
    }

    /// Adds the move in which the failure detector suspects an agent, or trusts it again.
    fn add_judgement(&mut self, agent: AgentId) {
        if self.model.rules().failure.detector.is_none() {
            return;
        }

        let world = &self.state.world;
        let is_suspected = world.team.suspects.contains(agent);
        let would_lose_task = self.would_lose_task(agent);
        // A long call counts as silence only if the suspicion would take a task away.
        let is_silent = world.agents[agent].is_crashed
            || self.state.mechanisms.coordination.is_inaudible(world, agent)
            || (would_lose_task && self.is_silent_in_call(agent));

        let suspicion = Event::Coordination(CoordinationEvent::Judgement { agent, is_silent: true });
        if !is_suspected {
            let fault = if is_silent { None } else { Some(Fault::EarlyTimeOut) };
            self.add(Choice::Suspect { agent, is_early: !is_silent }, suspicion, None, fault);
        } else if !is_silent {
            let trust = Event::Coordination(CoordinationEvent::Judgement { agent, is_silent: false });
            self.add(Choice::Trust { agent }, trust, None, None);
        } else if would_lose_task {
            // Suspecting an agent for a second time matters only if that takes a task away from it.
            self.add(Choice::Suspect { agent, is_early: false }, suspicion, None, None);
        }
    }

    /// Returns true if suspecting an agent would take a task away from it.
    fn would_lose_task(&self, agent: AgentId) -> bool {
        let board = &self.state.world.team.board;
        let has_task = TaskId::all(board.len()).any(|task| board.status(task).holder() == Some(agent));
        has_task && self.model.rules().failure.reassign && self.model.agents() > 1
    }

    /// Returns true if an agent sends its own heartbeats, which pause during a call, and its work on a task that it
    /// holds is expected to outlast the detector's timeout.
    fn is_silent_in_call(&self, agent: AgentId) -> bool {
        let world = &self.state.world;
        let Some(detector) = self.model.rules().failure.detector else { return false };
        let Some(task) = world.agents[agent].running.and_then(|id| world.attempts[id].work()) else { return false };
        detector.run_by == RunBy::Agents
            && world.team.board.status(task).holder() == Some(agent)
            && world.team.expected.seconds(agent, task) >= detector.timeout.as_secs()
    }

    /// Adds the move in which the lease on an agent's locks expires.
    fn add_lease(&mut self, agent: AgentId) {
        let State { world, mechanisms, .. } = self.state;
        let Consistency::Lease { renew, .. } = self.model.scenario().consistency else { return };
        let Some(locks) = &mechanisms.locks else { return };
        let Some(id) = world.agents[agent].running.or(world.agents[agent].crashed_in) else { return };

        // Unless the holder has crashed, the expiry is an early timeout.
        let is_early = world.attempts[id].state != AttemptState::Crashed;
        let has_lease = locks.holds_any(id) && !locks.has_expired(id);
        // A lease can expire before a crash only if the agent does not renew it.
        let is_kept_alive = is_early && renew;
        if !has_lease || is_kept_alive {
            return;
        }

        let fault = is_early.then_some(Fault::EarlyTimeOut);
        let event = Event::Attempt(id, Timer::Lease);
        let timer = world.agenda.pending().find(|&(_, _, pending)| pending == event).map(|(handle, ..)| handle);
        self.add(Choice::Unlock { agent, is_early }, event, timer, fault);
    }

    /// Adds the moves for the oldest letter of each channel whose recipient is up.
    fn add_letters(&mut self, letters: &[InFlight]) {
        let state = self.state;
        // The letters are sorted by channel, and by age within each channel.
        let oldest = letters.chunk_by(|one, other| one.channel() == other.channel()).map(|channel| &channel[0]);
        let deliverable = oldest.filter(|letter| !is_crashed(state, letter.to));
        for (number, letter) in (0..).zip(deliverable.clone().filter(|letter| !letter.is_reminder())) {
            self.add_message(letter, number);
        }

        // A timeout is early unless nothing but faults can happen before it.
        let only_faults_possible = self.list.iter().all(|other| other.fault.is_some());
        for letter in deliverable.filter(|letter| letter.is_reminder()) {
            let is_early = !only_faults_possible || letter.kind == LetterKind::Reminder { renews: true };
            let choice = Choice::TimeOut { message: letter.message, is_early };
            self.add(choice, letter.delivery(), Some(letter.handle), is_early.then_some(Fault::EarlyTimeOut));
        }
    }

    /// Adds the ways in which a message can arrive or fail to. `number` distinguishes it from the other messages.
    fn add_message(&mut self, letter: &InFlight, number: u32) {
        let InFlight { to, message, slot, handle, .. } = *letter;
        let delivery = letter.kind.delivery(self.model.rules().network.delivery);
        let is_reachable = !self.state.mechanisms.coordination.transport.separates(message.from, to);

        if is_reachable {
            self.add(Choice::Deliver { to, message }, letter.delivery(), Some(handle), None);
        }
        if delivery == Delivery::AtMostOnce {
            // A message that cannot reach its recipient is lost without costing the adversary a fault.
            let event = CoordinationEvent::Loss(slot);
            let fault = is_reachable.then_some(Fault::LostMessage);
            self.add(Choice::Lose { to, message }, Event::Coordination(event), Some(handle), fault);
        }

        // Only ordinary mail that can reach its recipient is duplicated or falsified.
        if !is_reachable || letter.kind != LetterKind::Mail {
            return;
        }
        // A protocol that reads its messages together drops duplicates, so they would have no effect.
        let can_duplicate = delivery != Delivery::ExactlyOnce && !self.model.spec().reads_together;
        if can_duplicate {
            let event = Event::Coordination(CoordinationEvent::Duplication(slot));
            let choice = Choice::Disturb { disturbance: Disturbance::Duplicate { to }, number };
            self.add(choice, event, None, Some(Fault::Duplicate));
        }

        let sender = self.model.team().get(message.from.index());
        if sender.is_some_and(|sender| sender.profile.fallibility.equivocation > 0.0) {
            let event = Event::Coordination(CoordinationEvent::Lie(slot));
            let choice = Choice::Disturb { disturbance: Disturbance::Lie { to }, number };
            self.add(choice, event, Some(handle), Some(Fault::Lie));
        }
    }
}
