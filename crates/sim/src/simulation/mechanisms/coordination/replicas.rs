//! Eventual consistency: each agent reads and writes its own replica of the artifacts. While the replicas differ, every
//! agent regularly exchanges updates with a random other one (anti-entropy, Demers et al. 1987).
//!
//! Nothing is lost, but agents work on old contents. Only the updates that some replica lacks are kept.

use crate::engine::{IdSet, IdVec, Purpose, Time, key_of};
use crate::record::{Incident, IncidentKind};
use crate::simulation::api::{AttemptId, Context, CoordinationEvent, Event, Model};
use crate::team::{AgentId, Consistency};
use crate::workload::TaskId;

/// The number of exchanges that count as one period when a run is checked for progress.
const PATIENCE: u64 = 10;

#[derive(Clone, Debug)]
struct Update {
    serial: u32,
    /// The number of tasks that had been accepted before.
    position: usize,
    /// `None` for what a crashed attempt left behind.
    task: Option<TaskId>,
    known_to: IdSet<AgentId>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Written {
    /// The serial numbers of the task's complete update and of its partial one.
    serials: [Option<u32>; 2],
    at: Time,
}

/// The updates that an attempt read: those below `next`, except for `missing`.
#[derive(Clone, Debug, Default)]
struct ReplicaSnapshot {
    next: u32,
    missing: Vec<u32>,
    /// It has read all of so many first accepted tasks.
    base: usize,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Replicas {
    every: Time,
    /// In ascending order of their serial numbers.
    spreading: Vec<Update>,
    next: u32,
    accepted: usize,
    tasks: IdVec<TaskId, Written>,
    snapshots: IdVec<AttemptId, ReplicaSnapshot>,
    /// The latest write, until all replicas agree.
    last_write: Option<(AgentId, Time)>,
    is_exchange_due: bool,
}

impl Replicas {
    pub(super) fn new(model: &Model<'_>) -> Option<Replicas> {
        let Consistency::Eventual { every } = model.scenario().consistency else { return None };
        Some(Replicas { every, tasks: IdVec::new(model.graph().len()), ..Replicas::default() })
    }

    pub(super) fn reset(&mut self) {
        self.spreading.clear();
        self.tasks.fill(Written::default());
        (self.next, self.accepted, self.last_write, self.is_exchange_due) = (0, 0, None, false);
    }

    pub(super) fn is_converged(&self) -> bool {
        self.last_write.is_none()
    }

    /// An attempt reads its agent's replica. Reports the updates that it misses.
    pub(super) fn read(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let (attempt, graph, now) = (&cx.world.attempts[id], cx.graph(), cx.now());
        let missing = self.spreading.iter().filter(|update| !update.known_to.contains(attempt.agent));
        let snapshot = self.snapshots.entry(id);
        (snapshot.next, snapshot.base) = (self.next, missing.clone().next().map_or(self.accepted, |it| it.position));
        snapshot.missing.clear();
        snapshot.missing.extend(missing.clone().map(|update| update.serial));
        for artifact in attempt.acted_on().flat_map(|task| graph[task].writes.iter().chain(&graph[task].reads)) {
            for writer in missing.clone().filter_map(|it| it.task).filter(|&it| graph[it].writes.contains(artifact)) {
                let incident = Incident::new(IncidentKind::UpdateUnseen, attempt.agent, now);
                let number = milliseconds(now - self.tasks[writer].at);
                cx.observer.incident(&Incident { task: Some(writer), number, ..incident });
            }
        }
    }

    /// Returns how many of the first accepted tasks an attempt has all read, and whether it has read a later one.
    pub(super) fn seen_by(&self, id: AttemptId) -> (usize, impl Fn(TaskId) -> bool) {
        let ReplicaSnapshot { next, missing, base } = &self.snapshots[id];
        let is_read = move |serial: u32| serial < *next && missing.binary_search(&serial).is_err();
        (*base, move |task| self.tasks[task].serials[0].is_some_and(is_read))
    }

    /// Adds an update to its author's replica.
    pub(super) fn write(&mut self, cx: &mut Context<'_>, agent: AgentId, task: TaskId, is_partial: bool) {
        let written = &mut self.tasks[task];
        if !is_partial {
            written.at = cx.now();
        }
        let serial = *written.serials[usize::from(is_partial)].get_or_insert(self.next);
        if serial == self.next {
            let known_to = IdSet::empty(cx.model.agents());
            self.spreading.push(Update {
                serial,
                position: self.accepted,
                task: (!is_partial).then_some(task),
                known_to,
            });
            self.next += 1;
        }
        self.accepted += usize::from(!is_partial);
        self.merge(cx, agent, &[serial]);
        if !self.spreading.is_empty() {
            self.last_write = Some((agent, cx.now()));
            self.schedule_exchange(cx);
        }
    }

    /// Exchanges happen at multiples of the interval.
    fn schedule_exchange(&mut self, cx: &mut Context<'_>) {
        if !std::mem::replace(&mut self.is_exchange_due, true) {
            let every = self.every.as_us().max(1);
            let at = Time::from_us((cx.now().as_us() / every + 1).saturating_mul(every));
            // A lossy network may need many exchanges for one update.
            cx.world.progress.note_period(Time::from_us(every.saturating_mul(PATIENCE)));
            cx.schedule_background(at, Event::Coordination(CoordinationEvent::AntiEntropy));
        }
    }

    /// Returns the agent that `agent` exchanges updates with now.
    pub(super) fn partner(cx: &Context<'_>, agent: AgentId) -> AgentId {
        let (key, agents) = (const { key_of("anti-entropy") } ^ u64::from(agent) << 32, cx.model.agents() as u32);
        let mut draws = cx.world.keys.stream_nth(Purpose::Choice, key, cx.now().as_us());
        AgentId::new((agent.get() + 1 + draws.below(agents - 1)) % agents)
    }

    /// Returns the updates that one replica has and another lacks.
    pub(super) fn news(&self, from: AgentId, to: AgentId) -> Vec<u32> {
        let is_news = |update: &&Update| update.known_to.contains(from) && !update.known_to.contains(to);
        self.spreading.iter().filter(is_news).map(|update| update.serial).collect()
    }

    /// Adds updates to an agent's replica. `serials` is sorted.
    pub(super) fn merge(&mut self, cx: &mut Context<'_>, agent: AgentId, serials: &[u32]) {
        self.spreading.retain_mut(|update| {
            if serials.binary_search(&update.serial).is_err() {
                return true;
            }
            update.known_to.insert(agent);
            update.known_to.len() < cx.model.agents()
        });
        if let Some((writer, at)) = self.last_write.take_if(|_| self.spreading.is_empty()) {
            let incident = Incident::new(IncidentKind::ReplicasAgree, writer, cx.now());
            cx.observer.incident(&Incident { number: milliseconds(incident.at - at), ..incident });
        }
    }

    /// Ends a round of exchanges. There is another one while the replicas differ.
    pub(super) fn end_exchange(&mut self, cx: &mut Context<'_>) {
        self.is_exchange_due = false;
        if !self.is_converged() {
            self.schedule_exchange(cx);
        }
    }
}

fn milliseconds(time: Time) -> u32 {
    u32::try_from(time.as_us() / 1_000).unwrap_or(u32::MAX)
}
