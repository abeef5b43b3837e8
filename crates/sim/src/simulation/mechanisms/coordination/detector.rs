//! The failure detector: an agent is suspected if nothing was heard from it for the timeout.
//!
//! ```text
//! detection of a crash = last heartbeat before it + timeout - time of the crash
//! ```
//!
//! Heartbeats are not events. Instead the detector checks on each agent from time to time, which is called a look. At
//! each look it works out when it last heard the agent, and it looks again when the timeout from then would end.
//! Heartbeats that the harness sends for an agent go on during a call. Heartbeats that the agent sends itself do not,
//! so a long call raises a false suspicion.
//!
//! The detector is one link away from every agent. During a partition it is on the board's side if the board has one,
//! and otherwise on the largest side.

use crate::engine::{IdVec, Purpose, Time, key_of};
use crate::record::{Incident, IncidentKind, TaskEventKind};
use crate::simulation::api::{Context, CoordinationEvent, Event, KernelEffect, Model};
use crate::simulation::mechanisms::coordination::routes::Routes;
use crate::simulation::mechanisms::coordination::transport::expect_repair;
use crate::team::failure::FailureDetector;
use crate::team::{AgentId, BoardPlacement, Delivery, RunBy};
use crate::workload::TaskId;

/// The number of links between an agent and the detector.
const HOPS_TO_DETECTOR: u32 = 1;
/// What the detector knows about one agent.
#[derive(Clone, Debug, Default)]
struct Liveness {
    /// The start of the agent's latest crash.
    offline_from: Time,
    /// The end of that crash; `Time::MAX` while the agent is offline.
    offline_until: Time,
    /// When the detector last heard the agent.
    heard: Time,
    /// The number of the latest heartbeat that a look has considered. Heartbeat n is sent after n intervals.
    beat: u64,
    /// The arrival times of the heartbeats that were in flight at the latest look.
    arrivals: Vec<Time>,
    /// Looks before this time have been superseded.
    next_look: Time,
    /// A look before this time can only restore trust.
    next_suspicion: Time,
}

#[derive(Clone, Debug)]
pub(super) struct Detector {
    rules: FailureDetector,
    /// Pairs of a time and an agent: from that time on, the detector is on that agent's side. Empty if it hears all
    /// sides.
    locations: Vec<(Time, AgentId)>,
    agents: IdVec<AgentId, Liveness>,
    /// The number of leads that were replaced.
    term: u32,
    /// Set until a new lead has read the board.
    pub(super) has_handover: bool,
}

impl Detector {
    pub(super) fn new(model: &Model<'_>, routes: &Routes) -> Option<Detector> {
        let rules = model.rules().failure.detector?;
        let locations = locations(model, routes);
        Some(Detector { rules, locations, agents: IdVec::new(model.agents()), term: 0, has_handover: false })
    }

    pub(super) fn reset(&mut self, cx: &mut Context<'_>) {
        self.agents.fill(Liveness::default());
        self.term = 0;
        self.has_handover = false;
        cx.world.progress.note_period(self.rules.timeout);
        for agent in cx.agents() {
            self.look_again(cx, agent, self.rules.timeout);
        }
    }

    /// Returns true if an agent can fall silent even on a perfect network. Otherwise the detector need not look.
    pub(super) fn may_miss_heartbeats(&self, model: &Model<'_>) -> bool {
        self.rules.run_by == RunBy::Agents
            || self.rules.timeout <= self.rules.heartbeat
            || !model.rules().crashes.is_empty()
            || model.has_fault(|faults| faults.crash_rate)
    }

    pub(super) fn on_crash(&mut self, cx: &Context<'_>, agent: AgentId) {
        let liveness = &mut self.agents[agent];
        let is_already_offline = liveness.offline_until == Time::MAX;
        if !is_already_offline {
            liveness.offline_from = cx.now();
            liveness.offline_until = Time::MAX;
        }
    }

    /// Notes that an agent is back. If it is suspected, the detector looks at it when its next heartbeat is due.
    pub(super) fn on_recover(&mut self, cx: &mut Context<'_>, agent: AgentId) {
        let liveness = &mut self.agents[agent];
        let was_offline = liveness.offline_until == Time::MAX;
        liveness.offline_until = liveness.offline_until.min(cx.now());
        if was_offline && cx.world.team.suspects.contains(agent) {
            let next_beat_at = self.beat_after(cx.now());
            self.agents[agent].next_suspicion = next_beat_at + self.rules.timeout;
            self.look_again(cx, agent, next_beat_at);
        }
    }

    /// Schedules the next look at an agent, at least one microsecond from now.
    fn look_again(&mut self, cx: &mut Context<'_>, agent: AgentId, at: Time) {
        // The explorer chooses suspicions itself.
        if cx.world.dictated.is_none() {
            let at = at.max(cx.now() + Time::from_us(1));
            self.agents[agent].next_look = at;
            cx.schedule_background(at, Event::Coordination(CoordinationEvent::Look(agent)));
        }
    }

    /// Returns the time of the first heartbeat after `time`.
    fn beat_after(&self, time: Time) -> Time {
        let interval = self.rules.heartbeat;
        let previous_beat = Time::from_us(time.as_us() - time.as_us() % interval.as_us());
        previous_beat + interval
    }

    /// Checks on an agent, and schedules the next look. Returns the verdict:
    ///
    /// - `Some(true)` if the agent has been silent for too long;
    /// - `Some(false)` if the agent has been heard in time;
    /// - `None` if the look has been superseded, or if the agent is silent but a new suspicion is not due yet.
    pub(super) fn look(&mut self, cx: &mut Context<'_>, routes: &Routes, agent: AgentId) -> Option<bool> {
        let now = cx.now();
        let timeout = self.rules.timeout;
        if now < self.agents[agent].next_look {
            return None;
        }

        let heard = match self.rules.run_by {
            RunBy::Agents => self.last_own_heartbeat(cx, routes, agent),
            RunBy::Harness => self.last_heartbeat(cx, routes, agent),
        };
        let next_audible_beat = self.next_audible_beat(cx, routes, agent);

        let liveness = &mut self.agents[agent];
        liveness.heard = liveness.heard.max(heard);
        let is_silent = now >= liveness.heard + timeout;
        if !is_silent {
            let next_suspicion = liveness.heard + timeout;
            liveness.next_suspicion = next_suspicion;
            self.look_again(cx, agent, next_suspicion);
            return Some(false);
        }

        let is_suspicion_due = now >= liveness.next_suspicion;
        if is_suspicion_due {
            liveness.next_suspicion = now + timeout;
        }

        // A suspect is trusted again as soon as it is heard, so look again when a heartbeat could first arrive.
        let next_heartbeat = liveness.arrivals.iter().copied().fold(next_audible_beat, Time::min);
        let next_look = liveness.next_suspicion.min(next_heartbeat);
        self.look_again(cx, agent, next_look);
        if is_suspicion_due { Some(true) } else { None }
    }

    /// Returns the time of the next heartbeat at which an agent is neither offline nor cut off from the detector. If
    /// the agent is cut off, this also notes that the network is expected to be repaired.
    #[inline]
    fn next_audible_beat(&self, cx: &mut Context<'_>, routes: &Routes, agent: AgentId) -> Time {
        let now = cx.now();
        let repaired_at = self.cut_off(routes, agent, now).map(|(_, end)| end);
        expect_repair(cx, repaired_at);

        // A heartbeat at the very moment of the repair gets through, so start just before that moment.
        let earliest = repaired_at.map_or(now, |end| end - Time::from_us(1));
        self.beat_after(earliest.max(self.agents[agent].offline_until))
    }

    /// If an agent is cut off from the detector at the time `at`, returns the start and the end of an interval that
    /// contains `at` and in which the agent is cut off.
    pub(super) fn cut_off(&self, routes: &Routes, agent: AgentId, at: Time) -> Option<(Time, Time)> {
        let moves_so_far = self.locations.partition_point(|&(from, _)| from <= at);
        let &(since, location) = self.locations[..moves_so_far].last()?;
        Some((since, routes.separated_until(agent, location, at)?))
    }

    /// Returns when an agent that sends its own heartbeats was last heard. It sends them whenever it is not in a call,
    /// which includes waits for a quota, a rate limit or a retry.
    fn last_own_heartbeat(&self, cx: &Context<'_>, routes: &Routes, agent: AgentId) -> Time {
        let liveness = &self.agents[agent];
        let state = &cx.world.agents[agent];
        let alive_until = if state.is_crashed { liveness.offline_from } else { cx.now() };
        let mut sent = match state.running.or(state.crashed_in) {
            None => alive_until,
            Some(id) => {
                // The agent fell silent when its call started, or when its latest wait before a retry ended.
                let attempt = &cx.world.attempts[id];
                let last_backoff = attempt.waits.iter().rfind(|wait| wait.cause.is_backoff());
                let backoff_end = last_backoff.map_or(Time::ZERO, |wait| wait.end.min(alive_until));
                attempt.call_start(alive_until).max(backoff_end)
            }
        };

        // Go back to the last moment at which the agent could reach the detector.
        while let Some((since, _)) = self.cut_off(routes, agent, sent)
            && sent > Time::ZERO
        {
            sent = since - Time::from_us(1);
        }

        // The agent's number of attempts takes the place of a heartbeat's number, to select the random delay. A lost
        // heartbeat is treated as resent, whatever the delivery guarantee of the network.
        let number = u64::from(state.steps);
        let arrived_at = arrival(cx, routes, agent, number, sent, Delivery::AtLeastOnce).unwrap_or_default();
        arrived_at.min(cx.now())
    }

    /// For heartbeats that the harness sends: returns the latest arrival of a heartbeat since the previous look, or
    /// zero if none has arrived.
    fn last_heartbeat(&mut self, cx: &mut Context<'_>, routes: &Routes, agent: AgentId) -> Time {
        let now = cx.now();
        let interval_us = self.rules.heartbeat.as_us();
        let delivery = cx.model.rules().network.delivery;

        let mut heard = self.agents[agent].arrivals.extract_if(.., |at| *at <= now).max().unwrap_or_default();
        let last_considered_beat = self.agents[agent].beat;
        let mut beat = now.as_us() / interval_us;
        self.agents[agent].beat = beat;

        // Go back from the latest heartbeat until one has arrived.
        while beat > last_considered_beat {
            let sent = Time::from_us(beat * interval_us);
            if let Some(since) = self.silent_since(routes, agent, sent) {
                // Skip the period of silence, and go back by at least one heartbeat.
                let beat_at_start_of_silence = since.as_us() / interval_us;
                beat = beat_at_start_of_silence.min(beat - 1);
                continue;
            }

            if let Some(at) = arrival(cx, routes, agent, beat, sent, delivery) {
                if at <= now {
                    heard = heard.max(at);
                    break;
                }
                // The heartbeat is still in flight, so a later look will count it.
                cx.world.progress.note_period(at - sent);
                self.agents[agent].arrivals.push(at);
            }
            beat -= 1;
        }
        heard
    }

    /// If an agent is offline or cut off from the detector at the time `at`, returns the start of that period.
    #[inline]
    fn silent_since(&self, routes: &Routes, agent: AgentId, at: Time) -> Option<Time> {
        let Liveness { offline_from, offline_until, .. } = self.agents[agent];
        if (offline_from..offline_until).contains(&at) {
            return Some(offline_from);
        }
        self.cut_off(routes, agent, at).map(|(since, _)| since)
    }

    /// Starts to suspect an agent if it is silent, or else trusts it again, and reacts as the scenario prescribes.
    /// Returns the new lead, if one takes over.
    pub(super) fn judge(&mut self, cx: &mut Context<'_>, agent: AgentId, is_silent: bool) -> Option<AgentId> {
        let was_suspected = cx.world.team.suspects.contains(agent);
        if !is_silent && !was_suspected {
            return None;
        }

        if is_silent != was_suspected {
            set_suspected(cx, agent, is_silent);
        }

        // The reactions are repeated for an agent that stays silent, because a task may have come back to it.
        let rules = &cx.model.rules().failure;
        let needs_new_lead = is_silent && rules.failover && cx.world.team.lead == Some(agent);
        let successor = if needs_new_lead { self.replace_lead(cx, agent) } else { None };

        let has_teammates = cx.model.agents() > 1;
        if has_teammates && is_silent && rules.reassign {
            take_tasks_of(cx, agent);
            cx.defer(KernelEffect::BreakLocks(agent));
        }
        if has_teammates && (rules.reassign || rules.failover) {
            cx.defer(KernelEffect::Redeal);
        }
        cx.world.wait_sets.signal_all();
        successor
    }

    /// Makes the first agent that is up and not suspected the lead.
    fn replace_lead(&mut self, cx: &mut Context<'_>, old: AgentId) -> Option<AgentId> {
        let new =
            cx.agents().find(|&agent| !cx.world.team.suspects.contains(agent) && !cx.world.agents[agent].is_down())?;
        self.term += 1;
        self.has_handover = true;
        cx.world.team.lead = Some(new);
        cx.world.progress.note_effort(cx.now());

        let incident = Incident::new(IncidentKind::Failover, new, cx.now());
        cx.observer.incident(&Incident { other: Some(old), number: self.term, ..incident });

        // The new lead gives up the tasks that it held as a worker.
        take_tasks_of(cx, new);
        cx.world.wait_sets.ask_again(new);
        cx.world.wait_sets.ask_again(old);
        cx.world.causes_changed = true;
        Some(new)
    }
}

/// Starts or stops suspecting an agent, and reports the change.
fn set_suspected(cx: &mut Context<'_>, agent: AgentId, is_suspected: bool) {
    let kind = if is_suspected {
        cx.world.team.suspects.insert(agent);
        if cx.world.agents[agent].is_crashed { IncidentKind::Suspicion } else { IncidentKind::FalseSuspicion }
    } else {
        cx.world.team.suspects.remove(agent);
        IncidentKind::Rehabilitation
    };
    let incident = Incident::new(kind, cx.model.harness(), cx.now());
    cx.observer.incident(&Incident { other: Some(agent), ..incident });
    cx.world.causes_changed = true;
}

/// Returns where the detector is after each change of the network.
fn locations(model: &Model<'_>, routes: &Routes) -> Vec<(Time, AgentId)> {
    let board = model.rules().network.board;
    // Each side of a split board watches its own members.
    if routes.is_intact() || board == BoardPlacement::Available {
        return Vec::new();
    }

    let changes = std::iter::successors(Some(Time::ZERO), |&at| routes.next_change(at));
    match board {
        BoardPlacement::With(host) => changes.map(|at| (at, AgentId::new(host))).collect(),
        _ => changes.map(|at| (at, best_connected(model, routes, at))).collect(),
    }
}

/// Returns the first of the agents that are cut off from the fewest others at a given time.
fn best_connected(model: &Model<'_>, routes: &Routes, at: Time) -> AgentId {
    let agents = || AgentId::all(model.agents());
    agents()
        .min_by_key(|&agent| agents().filter(|&other| routes.separated_until(agent, other, at).is_some()).count())
        .unwrap_or_default()
}

/// Returns when the heartbeat with this `number` reaches the detector, or `None` if it never does.
fn arrival(
    cx: &Context<'_>,
    routes: &Routes,
    agent: AgentId,
    number: u64,
    sent: Time,
    delivery: Delivery,
) -> Option<Time> {
    if sent < routes.perfect_until {
        return Some(sent);
    }
    let draws = cx.world.keys.stream_nth(Purpose::Service, const { key_of("heartbeat") } ^ u64::from(agent), number);
    routes.arrival([agent, cx.model.harness()], HOPS_TO_DETECTOR, sent, delivery, draws)
}

/// Returns the first task numbered `from` or higher that an agent may hold.
fn next_task_possibly_held(cx: &Context<'_>, agent: AgentId, from: u32) -> Option<TaskId> {
    // If the agent can forget claims or keep them from call to call, any task may be held. The explorer can make any
    // agent forget a claim.
    let profile = cx.model.source(agent);
    let is_explored = cx.world.dictated.is_some();
    if profile.learned_policy.is_some() || profile.fallibility.orphan_rate > 0.0 || is_explored {
        let exists = (from as usize) < cx.graph().len();
        return exists.then_some(TaskId::new(from));
    }

    // Otherwise the agent holds only the tasks that it owns and the tasks of its attempts.
    let owned = cx.world.team.board.owned_sparse(agent);
    // The intersection of the set with itself iterates over all of its tasks.
    let first_owned = owned.common(owned).find(|&task| task >= from);
    let attempts = cx.world.attempts.iter().filter(|(_, attempt)| attempt.agent == agent);
    let claimed = attempts.flat_map(|(_, attempt)| &attempt.tasks).map(|planned| planned.task.get());
    let first_claimed = claimed.filter(|&task| task >= from).min();
    [first_owned, first_claimed].into_iter().flatten().min().map(TaskId::new)
}

/// Revokes every task that an agent holds, and reports each as a reassignment.
fn take_tasks_of(cx: &mut Context<'_>, agent: AgentId) {
    let mut from = 0;
    while let Some(task) = next_task_possibly_held(cx, agent, from) {
        from = task.get() + 1;
        if cx.world.team.board.status(task).holder() == Some(agent) {
            let incident = Incident::new(IncidentKind::Reassignment, cx.model.harness(), cx.now());
            cx.observer.incident(&Incident { task: Some(task), other: Some(agent), ..incident });
            revoke(cx, task);
        }
    }
}

/// Takes a task from its holder. Its version rises, so a reply that is still under way loses its claim.
pub(super) fn revoke(cx: &mut Context<'_>, task: TaskId) {
    if let Some(agent) = cx.world.team.board.status(task).holder() {
        cx.world.team.board.revoke(task);
        cx.world.wait_sets.signal_all();
        cx.emit(task, agent, TaskEventKind::Reclaimed);
    }
}
