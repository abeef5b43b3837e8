//! The transport: messages in flight, their order, and senders that omit or falsify them.
//!
//! A letter is one copy of a message on its way to one member. The members are the agents and the harness. Random draws
//! are keyed by the content of a message, so that they do not depend on other messages.
//!
//! No message arrives before its horizon, which is the latest arrival among the messages that must precede it. These
//! are the earlier messages of the same sender (fifo order), all messages that the sender knows of (causal order), or
//! the earlier messages of the sequencer (total order).

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::engine::rng::Bernoulli;
use crate::engine::{Digest, Purpose, Samplers, Stream, Time, key_of};
use crate::record::{IncidentKind, Message, MessageStage};
use crate::simulation::api::Slab;
use crate::simulation::api::{Context, CoordinationEvent, Event, LetterId, Model};
use crate::simulation::mechanisms::coordination::letter::{Cargo, Letter, LetterKind};
use crate::simulation::mechanisms::coordination::routes::Routes;
use crate::team::{AgentId, BoardPlacement, MessageOrder, ProtocolMessage};

/// A fault of the sender of a message. The value is the index of the fault's random draw.
#[derive(Clone, Copy)]
enum SenderFault {
    /// The sender does not send the message.
    Omission = 0,
    /// The sender tells different recipients different values.
    Equivocation = 1,
}

/// Stands in for the recipient in the key of draws that hold for all recipients of a message.
const ALL_RECIPIENTS: AgentId = AgentId::MAX;

/// Distinguishes the draws for a letter's route from the draws for the faults of its sender.
const ROUTE_SALT: u64 = 0;
const FAULT_SALT: u64 = key_of("message fault");

/// The number of links on a route through the harness, which is one link from each agent.
const HOPS_VIA_HARNESS: u32 = 2;

/// What decides when a message arrives.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Timing {
    /// The network is perfect, so every message arrives at once.
    Instant,
    /// The delays, losses and partitions on the message's route decide.
    Routes,
    /// The explorer (the model checker) chooses the order of arrival.
    Explorer,
}

#[derive(Clone, Debug)]
pub(crate) struct Transport {
    pub(super) routes: Arc<Routes>,
    timing: Timing,
    order: MessageOrder,
    /// The scheduled time of the latest [`CoordinationEvent::NetworkChange`]. An explored run's clock differs from it.
    pub(super) epoch: Time,
    in_flight: Slab<LetterId, Option<Letter>>,
    /// The serial number of the last letter that was put in flight.
    serial: u64,
    /// Under causal order, the slots of the copies of the message that is being sent.
    new_slots: Vec<LetterId>,
    /// Letters that have arrived and are not yet handed to their recipients.
    arrived: VecDeque<Letter>,
    /// For the digest of each message, how often the message was drawn for, so that equal messages get different draws.
    repeats: BTreeMap<u64, u32>,
    /// The horizon for each sender and recipient, at index `sender * members + recipient`. Empty if no message can
    /// overtake another.
    horizons: Vec<Time>,
    /// The number of agents plus one for the harness.
    members: usize,
}

impl Transport {
    pub(super) fn new(model: &Model<'_>, samplers: &Samplers) -> Transport {
        let network = &model.rules().network;
        let members = model.agents() + 1;
        let routes = Routes::new(model, samplers);
        let is_intact = routes.is_intact();
        let is_instant = network.has_perfect_links() && is_intact;
        let needs_horizons = match network.order {
            MessageOrder::None => false,
            MessageOrder::Fifo => routes.is_random || !is_intact,
            MessageOrder::Causal | MessageOrder::Total => !is_instant,
        };

        Transport {
            routes: Arc::new(routes),
            timing: if is_instant { Timing::Instant } else { Timing::Routes },
            order: network.order,
            epoch: Time::ZERO,
            in_flight: Slab::default(),
            serial: 0,
            new_slots: Vec::new(),
            arrived: VecDeque::new(),
            repeats: BTreeMap::new(),
            horizons: vec![Time::ZERO; if needs_horizons { members * members } else { 0 }],
            members,
        }
    }

    pub(super) fn reset(&mut self, cx: &mut Context<'_>) {
        self.in_flight.clear();
        self.repeats.clear();
        self.horizons.fill(Time::ZERO);
        self.epoch = Time::ZERO;
        // Only the explorer and a board that depends on the network need an event when a partition begins or ends.
        let needs_change_events =
            self.timing == Timing::Explorer || cx.model.rules().network.board != BoardPlacement::Everywhere;
        if needs_change_events {
            self.schedule_change(cx);
        }
    }

    fn schedule_change(&self, cx: &mut Context<'_>) {
        if let Some(at) = self.routes.next_change(self.epoch) {
            cx.schedule(at, Event::Coordination(CoordinationEvent::NetworkChange));
        }
    }

    /// Moves on to the next time at which a partition or a cut begins or ends.
    pub(super) fn enter_next_epoch(&mut self, cx: &mut Context<'_>) {
        self.epoch = self.routes.next_change(self.epoch).unwrap_or(self.epoch);
        cx.world.progress.note_timer(cx.world.team.now);
        self.schedule_change(cx);
    }

    /// Returns true if a partition or a cut separates two members in the current state of the network.
    pub(crate) fn separates(&self, one: AgentId, other: AgentId) -> bool {
        self.routes.separated_until(one, other, self.epoch).is_some()
    }

    /// Returns true if a partition or a cut that never ends separates two members.
    pub(super) fn separates_for_good(&self, one: AgentId, other: AgentId, now: Time) -> bool {
        // The explorer's clock only counts events.
        let at = if self.timing == Timing::Explorer { self.epoch } else { now };
        self.routes.separated_until(one, other, at).is_some_and(|end| end >= Time::LONGEST)
    }

    /// Makes every message an event without a delay or a fault, for the explorer to order.
    pub(super) fn leave_to_explorer(&mut self) {
        self.timing = Timing::Explorer;
        self.horizons = Vec::new();
    }

    pub(crate) fn letter(&self, slot: LetterId) -> Option<&Letter> {
        self.in_flight[slot].as_ref()
    }

    /// Replaces the message of a letter in flight.
    pub(crate) fn rewrite(&mut self, slot: LetterId, message: ProtocolMessage) {
        if let Some(letter) = &mut self.in_flight[slot] {
            letter.message = message;
        }
    }

    /// Sends a message to one member, or to all other agents.
    pub(super) fn post(&mut self, cx: &mut Context<'_>, to: Option<AgentId>, message: ProtocolMessage, cargo: Cargo) {
        let from = message.from;
        let at = cx.now();
        let is_reachable = |&agent: &AgentId| agent != from && self.routes.hops(from, agent).is_some();
        let deliveries = if to.is_some() { 1 } else { cx.agents().filter(is_reachable).count() as u32 };
        if deliveries == 0 {
            return;
        }
        if self.has_fault(cx, &message, SenderFault::Omission) {
            return cx.emit_incident(IncidentKind::MessageOmitted, from, message.task);
        }

        cx.observer.message(&Message { from, to, deliveries, at });
        if self.order == MessageOrder::Total {
            self.dispatch(cx, from, Letter::new(LetterKind::ToSequencer(to), cx.model.harness(), message, cargo, at));
        } else {
            self.fan_out(cx, from, to, message, &cargo);
        }
    }

    /// Sends a message between the agents' processes.
    pub(super) fn notify(&mut self, cx: &mut Context<'_>, letter: Letter) {
        let from = letter.message.from;
        // To the explorer, a notice that is merely slow is the same as a slow call.
        let skips_network = self.timing == Timing::Explorer
            && letter.kind == LetterKind::Notice
            && !self.separates(from, letter.to)
            && !self.routes.loses_everything();
        if skips_network {
            letter.record(cx, MessageStage::Sent);
            self.arrived.push_back(letter);
        } else {
            self.dispatch(cx, from, letter);
        }
    }

    /// Sends a letter with the message to the member `to`, or to all agents except the author. The `sender` is either
    /// the author or the sequencer, which never equivocates.
    fn fan_out(
        &mut self,
        cx: &mut Context<'_>,
        sender: AgentId,
        to: Option<AgentId>,
        message: ProtocolMessage,
        cargo: &Cargo,
    ) {
        self.new_slots.clear();
        let arrived_before = self.arrived.len();
        let equivocates = sender == message.from && self.has_fault(cx, &message, SenderFault::Equivocation);
        let is_broadcast = to.is_none();
        let recipients = match to {
            Some(recipient) => recipient.get()..recipient.get() + 1,
            None => 0..cx.model.agents() as u32,
        };
        for recipient in recipients.map(AgentId::new) {
            if is_broadcast && recipient == message.from {
                continue;
            }
            let mut letter = Letter::new(LetterKind::Mail, recipient, message, cargo.clone(), cx.now());
            if equivocates && is_lied_to(cx, recipient) {
                letter.falsify(cx);
            }
            self.dispatch(cx, sender, letter);
        }

        if self.order == MessageOrder::Causal && !self.horizons.is_empty() {
            self.attach_horizons(sender, arrived_before);
        }
    }

    /// Attaches the sender's horizons to each copy that was just sent, for its recipient to adopt on arrival. The
    /// copies are in `new_slots`, or in `arrived` from the index `first_arrived` on.
    #[inline]
    fn attach_horizons(&mut self, sender: AgentId, first_arrived: usize) {
        let row_start = sender.index() * self.members;
        let past: Arc<[Time]> = self.horizons[row_start..][..self.members].into();
        for letter in self.arrived.range_mut(first_arrived..) {
            letter.past = Some(past.clone());
        }
        for &slot in &self.new_slots {
            if let Some(letter) = &mut self.in_flight[slot] {
                letter.past = Some(past.clone());
            }
        }
    }

    /// Puts a letter on the network, where it may be delayed, lost or duplicated.
    fn dispatch(&mut self, cx: &mut Context<'_>, sender: AgentId, letter: Letter) {
        letter.record(cx, MessageStage::Sent);
        let has_unknown_recipient = letter.to.index() >= self.members;
        if has_unknown_recipient {
            return letter.lose(cx);
        }

        match self.timing {
            Timing::Instant => self.arrived.push_back(letter),
            Timing::Routes => self.send_along_route(cx, sender, letter),
            Timing::Explorer => self.offer_to_explorer(cx, letter),
        }
    }

    /// Returns the number of links that a letter crosses, or `None` if it has no route. The route starts at the author,
    /// so that a sequencer does not bridge a partition.
    #[inline]
    fn route_length(&self, letter: &Letter) -> Option<u32> {
        let direct_hops = self.routes.hops(letter.message.from, letter.to);
        // Processes without a route to each other talk through the harness.
        let may_detour = matches!(letter.kind, LetterKind::Notice | LetterKind::Update);
        if direct_hops.is_none() && may_detour { Some(HOPS_VIA_HARNESS) } else { direct_hops }
    }

    /// Schedules a letter without a delay, or loses the letter if it can never arrive.
    #[inline]
    fn offer_to_explorer(&mut self, cx: &mut Context<'_>, letter: Letter) {
        let now = cx.now();
        let can_arrive = self.route_length(&letter).is_some_and(|hops| hops == 0 || !self.routes.loses_everything());
        if can_arrive { self.schedule(cx, now, letter) } else { letter.lose(cx) }
    }

    /// Draws whether, when and how often a letter arrives, and delivers it accordingly.
    #[inline]
    fn send_along_route(&mut self, cx: &mut Context<'_>, sender: AgentId, letter: Letter) {
        let now = cx.now();
        let author = letter.message.from;
        let hops = self.route_length(&letter);
        let delivery = letter.kind.delivery(cx.model.rules().network.delivery);
        let draws = if self.routes.is_random {
            self.draws(cx, letter.to, &letter.message, ROUTE_SALT)
        } else {
            Stream::default()
        };
        let arrival = hops.and_then(|hops| self.routes.arrival([author, letter.to], hops, now, delivery, draws));
        let Some(unordered_arrival) = arrival else {
            expect_repair(cx, self.routes.separated_until(author, letter.to, now));
            return letter.lose(cx);
        };

        let delayed_until = self.keep_order(cx, sender, &letter, unordered_arrival);
        cx.world.progress.note_period(delayed_until.unwrap_or(now) - now);
        if self.routes.repeats(delivery, draws) {
            letter.report(cx, IncidentKind::MessageRepeated, 0);
            // A protocol that reads a whole round at once counts messages, and drops repeated ones.
            if !cx.model.spec().reads_together {
                self.deliver(cx, letter.clone(), delayed_until);
            }
        }
        self.deliver(cx, letter, delayed_until);
    }

    /// Holds a letter back until its horizon, and moves the horizon to the letter's arrival. Returns the time of that
    /// arrival, or `None` if the letter arrives at once, as on a perfect network.
    #[inline]
    fn keep_order(&mut self, cx: &mut Context<'_>, sender: AgentId, letter: &Letter, arrival: Time) -> Option<Time> {
        let now = cx.now();
        let Some(horizon) = self.horizons.get_mut(sender.index() * self.members + letter.to.index()) else {
            return if arrival == now { None } else { Some(arrival) };
        };

        // A horizon is zero until a letter has been delayed.
        let has_letter_ahead = *horizon >= now && *horizon != Time::ZERO;
        if arrival == now && !has_letter_ahead {
            return None;
        }

        if *horizon > arrival {
            let held_ms = (*horizon - arrival).as_us() / 1_000;
            letter.report(cx, IncidentKind::MessageHeld, held_ms as u32);
        }
        *horizon = arrival.max(*horizon);
        Some(*horizon)
    }

    /// Lets a letter arrive at once, or puts it in flight if it is delayed.
    #[inline]
    fn deliver(&mut self, cx: &mut Context<'_>, letter: Letter, delayed_until: Option<Time>) {
        match delayed_until {
            Some(arrival) => self.schedule(cx, arrival, letter),
            None => self.arrived.push_back(letter),
        }
    }

    /// Delivers a message to its own sender after a while.
    pub(super) fn remind(&mut self, cx: &mut Context<'_>, after: Time, message: ProtocolMessage, renews: bool) {
        if renews {
            cx.world.progress.note_endless();
            cx.world.progress.note_period(after);
        }
        let letter = Letter::new(LetterKind::Reminder { renews }, message.from, message, Cargo::None, cx.now());
        self.schedule(cx, cx.now() + after, letter);
    }

    /// Puts a letter in flight, and schedules its delivery.
    fn schedule(&mut self, cx: &mut Context<'_>, at: Time, letter: Letter) {
        let (slot, _) = self.in_flight.acquire();
        let event = Event::Coordination(CoordinationEvent::Delivery(slot));
        let keeps_run_going = matches!(letter.kind, LetterKind::Reminder { renews: false } | LetterKind::Notice);
        if keeps_run_going {
            cx.schedule(at, event);
        } else {
            cx.schedule_background(at, event);
        }

        if self.order == MessageOrder::Causal && letter.kind == LetterKind::Mail {
            self.new_slots.push(slot);
        }
        self.serial += 1;
        self.in_flight[slot] = Some(Letter { serial: self.serial, ..letter });
    }

    /// Lets a letter in flight arrive.
    pub(super) fn arrive(&mut self, slot: LetterId) {
        if let Some(letter) = self.in_flight.release(slot).take() {
            self.arrived.push_back(letter);
        }
    }

    /// Lets a copy of a letter arrive, while the letter itself stays in flight.
    pub(super) fn duplicate(&mut self, cx: &mut Context<'_>, slot: LetterId) {
        if let Some(letter) = self.letter(slot).cloned() {
            letter.report(cx, IncidentKind::MessageRepeated, 0);
            self.arrived.push_back(letter);
        }
    }

    /// Lets a letter arrive with a different value from the one that its sender's protocol gave it.
    pub(super) fn arrive_falsified(&mut self, cx: &mut Context<'_>, slot: LetterId) {
        if let Some(letter) = &mut self.in_flight[slot] {
            letter.falsify(cx);
        }
        self.arrive(slot);
    }

    pub(super) fn lose(&mut self, cx: &mut Context<'_>, slot: LetterId) {
        if let Some(letter) = self.in_flight.release(slot).take() {
            letter.lose(cx);
        }
    }

    /// Returns the next letter that has reached its recipient.
    pub(super) fn receive(&mut self, cx: &mut Context<'_>) -> Option<Letter> {
        loop {
            let letter = self.arrived.pop_front()?;
            let is_timer = matches!(letter.kind, LetterKind::Reminder { .. });
            if letter.kind == (LetterKind::Reminder { renews: false }) {
                cx.world.progress.note_timer(cx.world.team.now);
            }
            letter.record(cx, if is_timer { MessageStage::Timer } else { MessageStage::Delivered });

            // Under causal order, the recipient adopts the sender's horizons where they are later than its own.
            if let Some(sender_horizons) = &letter.past {
                let own_horizons = &mut self.horizons[letter.to.index() * self.members..];
                for (own, &received) in own_horizons.iter_mut().zip(sender_horizons.iter()) {
                    *own = received.max(*own);
                }
            }
            // A letter that has reached the sequencer is passed on to its real recipients.
            let LetterKind::ToSequencer(to) = letter.kind else { return Some(letter) };
            let sequencer = letter.to;
            self.fan_out(cx, sequencer, to, letter.message, &letter.cargo);
        }
    }

    /// Draws a fault once for all recipients of a message. The harness has no faults.
    fn has_fault(&mut self, cx: &Context<'_>, message: &ProtocolMessage, fault: SenderFault) -> bool {
        if message.from == cx.model.harness() || self.timing == Timing::Explorer {
            return false;
        }
        let faults = &cx.model.source(message.from).fallibility;
        let rate = Bernoulli::new(match fault {
            SenderFault::Omission => faults.omission,
            SenderFault::Equivocation => faults.equivocation,
        });
        rate.is_possible() && rate.sample_at(self.draws(cx, ALL_RECIPIENTS, message, FAULT_SALT), fault as u64)
    }

    /// Returns draws that are keyed by a message, its recipient, and the number of equal messages before it.
    fn draws(&mut self, cx: &Context<'_>, to: AgentId, message: &ProtocolMessage, salt: u64) -> Stream {
        let ProtocolMessage { from, topic, task, number, value } = *message;
        let mut digest = Digest::default();
        let task = task.map_or(u64::MAX, u64::from);
        for word in [from.into(), to.into(), topic.code().into(), task, number.into(), value] {
            digest.add(word);
        }

        let repeats = self.repeats.entry(digest.value()).or_default();
        *repeats += 1;
        digest.add((*repeats).into());
        cx.world.keys.stream(Purpose::Service, digest.value() ^ salt)
    }
}

/// Keeps a run from being given up as stuck before a partition ends. `repair_time` is the end of the partition, if
/// there is a partition.
pub(super) fn expect_repair(cx: &mut Context<'_>, repair_time: Option<Time>) {
    if let Some(at) = repair_time
        && at < Time::MAX
    {
        cx.world.progress.note_period(at - cx.world.team.now);
    }
}

/// Returns true if an equivocating sender lies to the agent `to`. All equivocators lie to the second half of the honest
/// agents, which is the worst case for a vote.
fn is_lied_to(cx: &Context<'_>, to: AgentId) -> bool {
    let honest = cx.agents().filter(|&agent| cx.model.source(agent).fallibility.equivocation == 0.0);
    honest.clone().skip(honest.count() / 2).any(|agent| agent == to)
}
