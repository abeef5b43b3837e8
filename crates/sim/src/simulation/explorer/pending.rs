//! The pending events of a run, in an order that does not depend on how the run got there. This lets the explorer
//! recognise a state that it has already seen.
//!
//! A letter is a message or a reminder on its way. A reminder is a protocol's timer: a message from an agent to itself.

use std::hash::{Hash, Hasher};

use crate::engine::Time;
use crate::simulation::event::{AttemptId, CoordinationEvent, Event, Handle, LetterId, Timer};
use crate::simulation::explorer::choice::{Choice, Disturbance};
use crate::simulation::mechanisms::coordination::LetterKind;
use crate::simulation::model::Model;
use crate::simulation::run::State;
use crate::simulation::scenario::Scenario;
use crate::spec::Spec;
use crate::team::{AgentId, Delivery, MessageOrder, ProtocolMessage, RandomDraw};
use crate::workload::TaskId;

/// Returns true if the messages of a scenario are separate events: a protocol handles them, or they cross a network.
pub fn has_letters(scenario: &Scenario) -> bool {
    let spec = Spec::of(scenario);
    spec.architecture.spec().handlers.is_some() || spec.rules.network.is_described()
}

/// Returns true if a message can be lost for good. Under the other delivery guarantees it is resent, so it is merely
/// late.
pub fn loses_messages(scenario: &Scenario) -> bool {
    has_letters(scenario) && scenario.mechanisms.network.delivery == Delivery::AtMostOnce
}

/// A reply that is on its way: an attempt whose current stage can end.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reply {
    pub(super) id: AttemptId,
    pub(super) handle: Handle,
    pub(super) agent: AgentId,
    pub(super) task: TaskId,
    /// The time at which the merge queue finishes this reply, if the reply is being served there.
    pub(super) queued: Option<Time>,
}

impl Reply {
    fn new(state: &State, id: AttemptId, handle: Handle, queued: Option<Time>) -> Reply {
        let attempt = &state.world.attempts[id];
        Reply { id, handle, agent: attempt.agent, task: attempt.task, queued }
    }
}

/// A timer that belongs to no attempt and no protocol.
#[derive(Clone, Copy, Debug)]
pub(super) struct Alarm {
    pub(super) choice: Choice,
    pub(super) event: Event,
    pub(super) handle: Handle,
    /// The time of the alarm, if the scenario fixes it. Alarms with fixed times keep their order.
    pub(super) scripted: Option<Time>,
}

/// A message or reminder that has not arrived yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct InFlight {
    pub(super) kind: LetterKind,
    pub(super) to: AgentId,
    pub(super) message: ProtocolMessage,
    pub(super) slot: LetterId,
    pub(super) handle: Handle,
    /// Set if the letter cannot overtake earlier letters between the same members.
    is_ordered: bool,
    /// Set for a reminder without a delay, which is due at the moment at which it is set.
    is_due: bool,
    /// Orders the letters by when they were sent.
    serial: u64,
}

impl InFlight {
    pub(super) fn is_reminder(&self) -> bool {
        matches!(self.kind, LetterKind::Reminder { .. })
    }

    /// Returns the letter's channel. Only the oldest letter of a channel can arrive next.
    ///
    /// Ordered letters between the same two members share a channel. An unordered letter shares its channel only with
    /// identical letters, so it can overtake all others.
    pub(super) fn channel(&self) -> impl Ord + use<> {
        let content = if self.is_ordered { None } else { Some(self.message) };
        (self.kind, self.to, self.message.from, content)
    }

    pub(super) fn delivery(&self) -> Event {
        Event::Coordination(CoordinationEvent::Delivery(self.slot))
    }
}

/// The pending events by kind. `calls` are running attempts, and `merges` are detached ones.
#[derive(Clone, Debug, Default)]
pub(super) struct Pending {
    pub(super) calls: Vec<Reply>,
    pub(super) merges: Vec<Reply>,
    pub(super) alarms: Vec<Alarm>,
    pub(super) letters: Vec<InFlight>,
}

impl Pending {
    /// Collects the events on the agenda of `state`, and sorts each kind into a canonical order.
    pub(super) fn of(model: &Model<'_>, state: &State) -> Pending {
        let mut pending = Pending::default();
        let is_fifo = model.rules().network.order != MessageOrder::None;

        for (handle, at, event) in state.world.agenda.pending() {
            let mut add_alarm = |choice, scripted| pending.alarms.push(Alarm { choice, event, handle, scripted });
            match event {
                Event::Attempt(id, Timer::Stage) => pending.calls.push(Reply::new(state, id, handle, None)),
                Event::Attempt(id, Timer::DetachedStage) => {
                    let is_queued =
                        state.mechanisms.resources.as_ref().is_some_and(|resources| resources.is_serving(id));
                    pending.merges.push(Reply::new(state, id, handle, is_queued.then_some(at)));
                }
                Event::Release(task) => add_alarm(Choice::Release { task }, Some(at)),
                Event::Fault(index) => {
                    add_alarm(Choice::Disturb { disturbance: Disturbance::ScriptedFault, number: index }, Some(at));
                }
                Event::Reclaim(task) => add_alarm(Choice::Expire { task }, None),
                Event::Recover(agent) => add_alarm(Choice::Recover { agent }, None),
                Event::Coordination(CoordinationEvent::NetworkChange) => {
                    add_alarm(Choice::Disturb { disturbance: Disturbance::NetworkChange, number: 0 }, Some(at));
                }
                Event::Coordination(CoordinationEvent::Delivery(slot)) => {
                    let Some(letter) = state.mechanisms.coordination.transport.letter(slot) else { continue };
                    let is_reminder = matches!(letter.kind, LetterKind::Reminder { .. });
                    pending.letters.push(InFlight {
                        kind: letter.kind,
                        to: letter.to,
                        message: letter.message,
                        slot,
                        handle,
                        is_ordered: is_fifo && !is_reminder,
                        is_due: is_reminder && at == letter.sent,
                        serial: letter.serial,
                    });
                }
                // Leases and crashes are up to the adversary. Scenarios with other timers are refused.
                Event::Attempt(..) | Event::Begin | Event::Hedge(_) | Event::Crash { .. } | Event::Coordination(_) => {}
            }
        }

        pending.sort();
        pending
    }

    /// Sorts each kind of event. Merges and alarms that have a time come first, in the order of that time.
    fn sort(&mut self) {
        self.calls.sort_unstable_by_key(|call| call.agent);
        self.merges.sort_unstable_by_key(|merge| (merge.queued.unwrap_or(Time::MAX), merge.agent, merge.task));
        self.alarms.sort_unstable_by_key(|alarm| (alarm.scripted.unwrap_or(Time::MAX), alarm.choice));
        self.letters.sort_unstable_by_key(|letter| (letter.channel(), letter.serial));
    }

    /// Returns the first random draw that a handler waits for.
    pub(super) fn draw(&self) -> Option<(&InFlight, RandomDraw)> {
        let mut reminders = self.letters.iter().filter(|letter| letter.is_reminder());
        reminders.find_map(|letter| Some((letter, RandomDraw::of(&letter.message)?)))
    }

    /// Returns the oldest reminder without a delay, unless a draw comes first.
    pub(super) fn due_reminder(&self) -> Option<(Handle, Event)> {
        let oldest = self.letters.iter().filter(|letter| letter.is_due).min_by_key(|letter| letter.serial)?;
        if self.draw().is_some() {
            return None;
        }
        Some((oldest.handle, oldest.delivery()))
    }

    pub(super) fn has_message(&self) -> bool {
        self.letters.iter().any(|letter| !letter.is_reminder())
    }

    /// Returns true if a member that is up has a reminder that renews itself.
    pub(super) fn has_recurring_reminder(&self, state: &State) -> bool {
        self.letters
            .iter()
            .any(|letter| letter.kind == LetterKind::Reminder { renews: true } && !is_crashed(state, letter.to))
    }

    /// Returns true if a member has crashed and no recovery is pending.
    fn is_gone(&self, state: &State, member: AgentId) -> bool {
        is_crashed(state, member) && self.alarms.iter().all(|alarm| alarm.choice != Choice::Recover { agent: member })
    }

    /// Hashes the pending events into the key that identifies a state.
    pub(super) fn fingerprint(&self, state: &State, key: &mut impl Hasher) {
        // Letters to a member that is gone never arrive. If they counted, every retry would lead to a new state.
        let letters = self.letters.iter().filter(|letter| !self.is_gone(state, letter.to));

        let lengths = [self.calls.len(), self.merges.len(), self.alarms.len(), letters.clone().count()];
        lengths.map(|len| len as u16).hash(key);

        for call in &self.calls {
            call.agent.hash(key);
        }
        for merge in &self.merges {
            (merge.agent, merge.task, merge.queued.is_some()).hash(key);
        }
        for alarm in &self.alarms {
            (alarm.choice, alarm.scripted.map(Time::as_us)).hash(key);
        }
        for letter in letters {
            (letter.kind, letter.to, letter.message).hash(key);
        }
    }
}

pub(super) fn is_crashed(state: &State, member: AgentId) -> bool {
    state.world.agents.get(member.index()).is_some_and(|agent| agent.is_crashed)
}
