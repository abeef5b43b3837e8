//! The log of a run: an observer that keeps every entry, so that the run can be replayed to other observers.
//!
//! Beside the entries, the log keeps details for narration and diagrams. One example is the transmissions, which record
//! when each message was sent, delivered or lost.
//!
//! The harness is the program that runs the team. The explorer is the model checker, which tries the possible orders of
//! events. A counterexample is a run in which the explorer found a violation.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::Time;
use crate::problem::one_line;
use crate::record::entry::{
    Ending, Entry, InputParts, Message, Round, Service, Start, Step, TaskEvent, TestRun, Wait, Write,
};
use crate::record::incident::{Incident, IncidentKind};
use crate::record::observer::Observer;
use crate::record::outage::NetworkOutage;
use crate::record::status::{AgentStatus, StatusChange};
use crate::record::transmission::{MessageStage, Transmission};
use crate::record::workflow_lanes::WorkflowLanes;
use crate::record::workflow_totals::WorkflowTotals;
use crate::team::{AgentId, ProtocolMessage};

/// All entries of one run, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    /// The entries.
    pub entries: Vec<Entry>,
    /// The size of the run: `(agents, tasks, artifacts)`.
    shape: (usize, usize, usize),
    /// Each transmission with the number of entries that precede it.
    transmissions: Vec<(usize, Transmission)>,
    /// The broken invariant or handler error that ended the run.
    violation: Option<String>,
    /// The protocol's own description of the violation, if the violation is a broken invariant.
    invariant: Option<String>,
    /// The protocol's description of each message; `None` if the protocol has no description for the message.
    descriptions: BTreeMap<ProtocolMessage, Option<String>>,
    /// True for a counterexample. It has no clock, so its times are only sequence numbers of events.
    is_untimed: bool,
    /// The agents that have crashed and never return.
    gone: BTreeSet<AgentId>,
    /// Crashed agents, with the messages and timers that wait for their return.
    mailboxes: BTreeMap<AgentId, Vec<Transmission>>,
    /// The changes to the agents' own states, in order.
    statuses: Vec<StatusChange>,
    /// The scenario's network partitions and cut links.
    outages: Vec<NetworkOutage>,
    /// The crashes of agents and the faults of the harness. Neither has an entry.
    faults: Vec<InjectedFault>,
    /// The splits and merges of the task board, in order.
    splits: Vec<SideChange>,
    /// Notes that explain the run's ending with facts from the scenario that no entry shows.
    circumstances: Vec<&'static str>,
    /// `(index of the entry, number of calls)` for each tool loop, which is a step with several model calls.
    loops: Vec<(usize, u32)>,
    /// The surcharge on each step with a long prompt, by the index of its entry. It is stored as the bits of an `f64`.
    surcharges: BTreeMap<usize, u64>,
    /// The cost and the requests, if the run is that of a workflow.
    workflow: Option<WorkflowTotals>,
    /// Set if the agents stand for the roles or the requests of a workflow.
    lanes: Option<WorkflowLanes>,
}

/// A place in the log: `(number of entries before it, number of transmissions before it)`.
type LogPosition = (usize, usize);

/// A fault that has no entry: its place in the log, its time, the agent that it strikes, and a description.
pub(crate) type InjectedFault = (LogPosition, Time, AgentId, &'static str);

/// A split or merge of an available board, which is a task board that agents keep using on both sides of a network
/// partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SideChange {
    /// The number of entries before it.
    pub entries: usize,
    pub at: Time,
    /// The side of each agent. Empty once the board is whole again.
    sides: Vec<usize>,
}

impl SideChange {
    /// Returns true if two agents are on different sides from then on.
    pub fn divides(&self, one: AgentId, other: AgentId) -> bool {
        match (self.sides.get(one.index()), self.sides.get(other.index())) {
            (Some(side), Some(other_side)) => side != other_side,
            _ => false,
        }
    }
}

impl Entry {
    /// Returns the time at which the entry was made; `None` for the parts of an input, which belong to the step that
    /// follows.
    pub fn time(&self) -> Option<Time> {
        match self {
            Entry::Start(start) => Some(start.at),
            Entry::Task(event) => Some(event.at),
            Entry::Write(write) => Some(write.at),
            Entry::Test(test) => Some(test.end),
            Entry::Message(message) => Some(message.at),
            Entry::Incident(incident) => Some(incident.at),
            Entry::Wait(wait) => Some(wait.end),
            Entry::Service(service) => Some(service.end),
            Entry::Input(..) => None,
            Entry::Step(step) => Some(step.end),
            Entry::Round(round) => Some(round.end),
            Entry::End(_, at) => Some(*at),
        }
    }

    /// Passes the entry to an observer, as if it were happening now.
    pub fn replay<O: Observer>(&self, observer: &mut O) {
        match self {
            Entry::Start(start) => observer.start(start),
            Entry::Task(event) => observer.task(event),
            Entry::Write(write) => observer.write(write),
            Entry::Test(test) => observer.test(test),
            Entry::Message(message) => observer.message(message),
            Entry::Incident(incident) => observer.incident(incident),
            Entry::Wait(wait) => observer.wait(wait),
            Entry::Service(service) => observer.service(service),
            Entry::Input(agent, parts) => observer.input(*agent, parts),
            Entry::Step(step) => observer.step(step),
            Entry::Round(round) => observer.round(round),
            Entry::End(ending, at) => observer.end(*ending, *at),
        }
    }
}

impl Log {
    /// Passes the whole run to another observer, as if the run were happening now.
    pub fn replay<O: Observer>(&self, observer: &mut O) {
        self.replay_first(self.entries.len(), observer);
    }

    /// Passes the beginning of the run and its first `count` entries to another observer.
    pub fn replay_first<O: Observer>(&self, count: usize, observer: &mut O) {
        let (agents, tasks, artifacts) = self.shape;
        observer.begin(agents, tasks, artifacts);
        for (index, entry) in self.entries.iter().enumerate().take(count) {
            if let Some(calls) = self.loop_calls(index) {
                observer.calls(calls);
            }
            if let Some(cost) = self.surcharge_at(index) {
                observer.surcharge(cost);
            }
            if let (Entry::End(..), Some(totals)) = (entry, &self.workflow) {
                observer.workflow(totals);
            }
            entry.replay(observer);
        }
    }

    /// Returns the number of calls of the step at this index of the entries, if the step is a tool loop.
    pub fn loop_calls(&self, index: usize) -> Option<u32> {
        let found = self.loops.binary_search_by_key(&index, |&(entry_index, _)| entry_index).ok()?;
        let (_, calls) = self.loops[found];
        Some(calls)
    }

    /// Returns what the step at this index of the entries costs on top of its agent's prices, if its prompt is long.
    #[doc(hidden)]
    pub fn surcharge_at(&self, index: usize) -> Option<f64> {
        self.surcharges.get(&index).copied().map(f64::from_bits)
    }

    /// Returns the wait that an agent is in at time `at`, with its index among the entries. A wait is logged when it
    /// ends, so the entry comes later than `at`.
    pub fn wait_at(&self, agent: AgentId, at: Time) -> Option<(usize, &Wait)> {
        for (index, entry) in self.entries.iter().enumerate() {
            if let Entry::Wait(wait) = entry
                && wait.agent == agent
            {
                // The waits of one agent are in order, so no later wait can contain `at` either.
                if wait.start > at {
                    return None;
                }
                if at < wait.end {
                    return Some((index, wait));
                }
            }
        }
        None
    }

    /// The steps, in the order in which they ended.
    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.entries.iter().filter_map(|entry| if let Entry::Step(step) = entry { Some(step) } else { None })
    }

    /// Returns the stages of all messages in order, each with the number of entries that precede it. A crashed
    /// agent gets its messages and timers when it returns, and never if it does not.
    pub fn transmissions(&self) -> &[(usize, Transmission)] {
        &self.transmissions
    }

    /// Returns the changes to the agents' own states, in order. An ordinary run records none. They are recorded when a
    /// run is inspected, when its events are chosen one by one, and in counterexamples.
    pub fn statuses(&self) -> &[StatusChange] {
        &self.statuses
    }

    /// Returns the status of each agent at the point where the log held `count` items. Both entries and transmissions
    /// count as items.
    #[doc(hidden)]
    pub fn statuses_before(&self, count: usize) -> Vec<AgentStatus> {
        let known_count = self.statuses.partition_point(|change| change.position < count);
        let known_changes = &self.statuses[..known_count];
        let latest_status = |agent| {
            let last_change = known_changes.iter().rev().find(|change| change.agent == agent);
            last_change.map_or_default(|change| change.status.clone())
        };
        AgentId::all(self.agents()).map(latest_status).collect()
    }

    /// Returns when a lead first declared an entry of a replicated log committed. The position, counted from 0, and the
    /// term identify the entry. Other agents may learn of the commit later, or never.
    #[doc(hidden)]
    pub fn commit_time(&self, position: usize, term: u32) -> Option<Time> {
        let first = self.statuses.iter().find(|change| {
            let copy = change.status.replica_log.as_ref();
            copy.is_some_and(|copy| position < copy.committed && copy.entries[position].term == term)
        })?;
        Some(first.at)
    }

    /// Returns true if a worker has discarded its change in an atomic commit, so that its tasks are rollbacks.
    #[doc(hidden)]
    pub fn has_discarded_change(&self) -> bool {
        self.entries.iter().any(|entry| {
            let Entry::Incident(incident) = entry else { return false };
            incident.kind == IncidentKind::ChangeDiscarded
        })
    }

    /// Records a new status of an agent. `position` is the number of entries and transmissions before the change.
    pub(crate) fn add_status(&mut self, position: usize, at: Time, agent: AgentId, status: AgentStatus) {
        self.statuses.push(StatusChange { agent, at, status, position });
    }

    /// Returns the partitions and cut links of the scenario, on the clock of this run.
    pub fn outages(&self) -> &[NetworkOutage] {
        &self.outages
    }

    #[doc(hidden)]
    pub fn set_outages(&mut self, outages: Vec<NetworkOutage>) {
        self.outages = outages;
    }

    /// Returns the broken invariant or handler error that ended the run.
    pub fn protocol_violation(&self) -> Option<&str> {
        self.violation.as_deref()
    }

    /// Like [`protocol_violation`](Self::protocol_violation), but for a broken invariant returns only the protocol's
    /// own description.
    #[doc(hidden)]
    pub fn violated_property(&self) -> Option<&str> {
        self.invariant.as_deref().or(self.protocol_violation())
    }

    /// Keeps the protocol's description of every message so far.
    #[doc(hidden)]
    pub fn describe_messages(&mut self, describe: &dyn Fn(&ProtocolMessage) -> Option<String>) {
        for (_, Transmission { message, .. }) in &self.transmissions {
            self.descriptions.entry(*message).or_insert_with(|| {
                let description = describe(message)?;
                Some(one_line(&description).into_owned())
            });
        }
    }

    pub(crate) fn description(&self, message: &ProtocolMessage) -> Option<&str> {
        self.descriptions.get(message)?.as_deref()
    }

    /// Returns the transmissions that reached their stage at exactly this time.
    fn transmissions_at(&self, time: Time) -> impl Iterator<Item = &Transmission> {
        let first = self.transmissions.partition_point(|(_, transmission)| transmission.at < time);
        let later = self.transmissions[first..].iter().map(|(_, transmission)| transmission);
        later.take_while(move |transmission| transmission.at == time)
    }

    /// Returns true if `entry` reports a sent or lost message that also appears among the transmissions.
    #[doc(hidden)]
    pub fn has_details_of(&self, entry: &Entry) -> bool {
        match entry {
            Entry::Message(sent) => self
                .transmissions_at(sent.at)
                .any(|detail| detail.stage == MessageStage::Sent && detail.message.from == sent.from),
            Entry::Incident(lost) if lost.kind == IncidentKind::MessageLost => self
                .transmissions_at(lost.at)
                .any(|detail| detail.stage == MessageStage::Lost && detail.to == lost.agent),
            _ => false,
        }
    }

    /// Marks the log as a counterexample, whose times are only sequence numbers of events.
    #[doc(hidden)]
    pub fn mark_counterexample(&mut self) {
        self.is_untimed = true;
    }

    /// Adds a fault of the harness at the time `at`. The fault comes before everything else that happens at that time.
    #[doc(hidden)]
    pub fn add_fault(&mut self, at: Time, text: &'static str) {
        // An entry without a time does not end the search.
        let precedes_fault = |entry: &&Entry| entry.time().is_none_or(|time| time < at);
        let entries_before = self.entries.iter().take_while(precedes_fault).count();
        let transmissions_before = self.transmissions.partition_point(|(_, transmission)| transmission.at < at);
        // The harness has the number after the last agent.
        let harness = AgentId::at(self.agents());
        self.faults.push(((entries_before, transmissions_before), at, harness, text));
    }

    /// Returns the agents that have crashed and never return.
    #[doc(hidden)]
    pub fn gone(&self) -> &BTreeSet<AgentId> {
        &self.gone
    }

    /// Adds a note that explains the run's ending with a fact that no entry shows.
    #[doc(hidden)]
    pub fn add_circumstance(&mut self, text: &'static str) {
        self.circumstances.push(text);
    }

    /// Returns the notes that `add_circumstance` has added.
    #[doc(hidden)]
    pub fn circumstances(&self) -> &[&'static str] {
        &self.circumstances
    }

    /// Returns each agent that decided in a consensus protocol, with the value that it decided on.
    #[doc(hidden)]
    pub fn decisions(&self) -> impl Iterator<Item = (AgentId, u32)> {
        self.entries.iter().filter_map(|entry| match entry {
            Entry::Incident(incident) if incident.kind == IncidentKind::Decided => {
                Some((incident.agent, incident.number))
            }
            _ => None,
        })
    }

    /// Returns the splits and merges of the task board, in order.
    #[doc(hidden)]
    pub fn splits(&self) -> &[SideChange] {
        &self.splits
    }

    /// Returns the crashes of agents and the faults of the harness.
    #[doc(hidden)]
    pub fn injected_faults(&self) -> &[InjectedFault] {
        &self.faults
    }

    /// Copies the false value of the falsified message that is delivered at `at` into the record of its sending.
    ///
    /// The explorer falsifies a message only on arrival, so the log would otherwise show an honest message being sent.
    #[doc(hidden)]
    pub fn backdate_lie(&mut self, at: Time) {
        let mut transmissions = self.transmissions.iter().map(|&(_, transmission)| transmission);
        let Some(lie) = transmissions.find(|found| found.stage == MessageStage::Delivered && found.at == at) else {
            return;
        };

        // A lie differs from the honest message in the lowest bit of its value.
        let honest = Transmission {
            stage: MessageStage::Sent,
            at: lie.sent,
            message: lie.message.with(lie.message.value ^ 1),
            ..lie
        };
        if let Some((_, sent)) = self.transmissions.iter_mut().find(|(_, transmission)| *transmission == honest) {
            sent.message = lie.message;
        }
    }

    /// Returns true for a counterexample, whose times are only sequence numbers of events.
    #[doc(hidden)]
    pub fn is_untimed(&self) -> bool {
        self.is_untimed
    }

    /// Returns what the agents and tasks stand for, if the log has been rearranged by role or by request.
    #[doc(hidden)]
    pub fn workflow_lanes(&self) -> Option<&WorkflowLanes> {
        self.lanes.as_ref()
    }

    /// Returns the log of the same workflow with other entries, whose `agents` are lanes.
    pub(super) fn on_lanes(&self, agents: usize, entries: Vec<Entry>, lanes: WorkflowLanes) -> Log {
        let (_, tasks, artifacts) = self.shape;
        let shape = (agents, tasks, artifacts);
        Log { entries, shape, workflow: self.workflow, lanes: Some(lanes), ..Log::default() }
    }

    /// Number of agents the team had.
    pub fn agents(&self) -> usize {
        let (agents, _, _) = self.shape;
        agents
    }
}

impl Observer for Log {
    fn begin(&mut self, agents: usize, tasks: usize, artifacts: usize) {
        self.entries.clear();
        self.transmissions.clear();
        self.descriptions.clear();
        self.faults.clear();
        self.splits.clear();
        self.surcharges.clear();
        self.gone.clear();
        self.mailboxes.clear();
        self.statuses.clear();
        self.outages.clear();
        self.circumstances.clear();
        self.violation = None;
        self.invariant = None;
        self.is_untimed = false;
        self.loops.clear();
        self.workflow = None;
        self.lanes = None;
        self.shape = (agents, tasks, artifacts);
    }

    fn start(&mut self, start: &Start) {
        self.entries.push(Entry::Start(*start));
    }

    fn task(&mut self, event: &TaskEvent) {
        self.entries.push(Entry::Task(*event));
    }

    fn write(&mut self, write: &Write) {
        self.entries.push(Entry::Write(*write));
    }

    fn test(&mut self, test: &TestRun) {
        self.entries.push(Entry::Test(*test));
    }

    fn message(&mut self, message: &Message) {
        self.entries.push(Entry::Message(*message));
    }

    fn transmission(&mut self, transmission: &Transmission) {
        let mut stage = transmission.stage;
        let recipient = transmission.to;

        // Only a crashed agent has a mailbox.
        let is_arrival = matches!(stage, MessageStage::Delivered | MessageStage::Timer);
        if is_arrival && let Some(mailbox) = self.mailboxes.get_mut(&recipient) {
            let will_return = !self.gone.contains(&recipient);
            if will_return {
                mailbox.push(*transmission);
                return;
            }

            // The agent never returns: its timers are dropped, and its messages are lost.
            if stage == MessageStage::Timer {
                return;
            }
            stage = MessageStage::Lost;
        }

        self.transmissions.push((self.entries.len(), Transmission { stage, ..*transmission }));
    }

    fn broken_invariant(&mut self, invariant: &str) {
        if self.violation.is_none() {
            self.invariant = Some(one_line(invariant).into_owned());
        }
    }

    fn violation(&mut self, description: &str) {
        self.violation.get_or_insert_with(|| one_line(description).into_owned());
    }

    fn crash(&mut self, agent: AgentId, at: Time, until: Time) {
        let position = (self.entries.len(), self.transmissions.len());
        self.faults.push((position, at, agent, "crashes"));

        let never_returns = until == Time::MAX;
        if never_returns {
            self.gone.insert(agent);
        }
        self.mailboxes.entry(agent).or_default();
    }

    fn recovery(&mut self, agent: AgentId, at: Time) {
        for waiting in self.mailboxes.remove(&agent).unwrap_or_default() {
            self.transmissions.push((self.entries.len(), Transmission { at, ..waiting }));
        }
    }

    fn split(&mut self, sides: &[usize], at: Time) {
        self.splits.push(SideChange { entries: self.entries.len(), at, sides: sides.to_vec() });
    }

    fn incident(&mut self, incident: &Incident) {
        self.entries.push(Entry::Incident(*incident));
    }

    fn wait(&mut self, wait: &Wait) {
        self.entries.push(Entry::Wait(*wait));
    }

    fn service(&mut self, service: &Service) {
        self.entries.push(Entry::Service(*service));
    }

    fn input(&mut self, agent: AgentId, parts: &InputParts) {
        self.entries.push(Entry::Input(agent, *parts));
    }

    fn calls(&mut self, count: u32) {
        self.loops.push((self.entries.len(), count));
    }

    fn surcharge(&mut self, cost: f64) {
        self.surcharges.insert(self.entries.len(), cost.to_bits());
    }

    fn step(&mut self, step: &Step) {
        self.entries.push(Entry::Step(*step));
    }

    fn round(&mut self, round: &Round) {
        self.entries.push(Entry::Round(*round));
    }

    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.workflow = Some(*totals);
    }

    fn end(&mut self, ending: Ending, at: Time) {
        self.entries.push(Entry::End(ending, at));
    }
}
