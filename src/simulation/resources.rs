//! Stages of a step after its call: tests, shared resources, the write under a lock, and then the commit.
//!
//! A user of a resource waits in its queue first and is served then. Service is time of its own kind: neither work of the
//! agent nor waiting.

#![expect(clippy::inline_always, reason = "see simulator.rs")]

use std::ops::ControlFlow;

use crate::engine::{Purpose, Time};
use crate::record::{Observer, Service, StepKind, Wait, WaitCause};
use crate::simulation::features::Feature;
use crate::simulation::simulator::{PARKED, Simulator};
use crate::simulation::state::servers::SHARE;
use crate::simulation::state::step::{Parked, StepFault, step_entity};
use crate::team::{AgentId, Blocks};

/// Draw of the length of a service.
const SERVICE: u64 = 0;

impl Simulator<'_> {
    /// Time at which the call of a step arrives, or comes to its next attempt.
    #[inline]
    pub(super) fn call_arrival(&mut self, agent: AgentId, latency: Time) -> Time {
        if self.features.uses(Feature::Stages) { self.staged_arrival(agent) } else { self.team.now + latency }
    }

    fn staged_arrival(&mut self, agent: AgentId) -> Time {
        let flight = &mut self.agents[agent].flight;
        flight.waits.clear();
        flight.services.clear();
        flight.wanted.clear();
        if self.features.uses(Feature::Provider) {
            return self.begin_call(agent);
        }
        let begin = self.take_places(agent);
        self.hold_places(agent, begin + self.agents[agent].flight.step.call);
        self.reply_arrival(agent, begin)
    }

    /// Takes a place at every rate limit that a call needs; returns the time from which it has them all.
    pub(super) fn take_places(&mut self, agent: AgentId) -> Time {
        let now = self.team.now;
        let entity = step_entity(agent, self.agents[agent].steps);
        let flight = &mut self.agents[agent].flight;
        let mut begin = now;
        let keys = &self.keys;
        let servers = (0..).zip(&mut self.servers).filter(|(_, server)| server.limits_call(keys, entity));
        for (index, server) in servers {
            let place = server.take_place(now);
            if place > begin {
                flight.waits.push((WaitCause::Queue(index), begin, place));
                begin = place;
            }
        }
        flight.step.waited += begin - now;
        begin
    }

    /// Gives the places of a call back at its end.
    pub(super) fn hold_places(&mut self, agent: AgentId, end: Time) {
        let entity = step_entity(agent, self.agents[agent].steps);
        let keys = &self.keys;
        for server in self.servers.iter_mut().filter(|server| server.limits_call(keys, entity)) {
            server.hold_place(end);
        }
    }

    /// Time at which the reply to a call that begins at a time arrives, or comes to its write.
    pub(super) fn reply_arrival(&mut self, agent: AgentId, begin: Time) -> Time {
        if self.features.uses(Feature::Locks) && self.agents[agent].flight.step.kind == StepKind::Work {
            self.plan_locks(agent, begin);
        }
        let step = &self.agents[agent].flight.step;
        begin + (step.latency - step.write.unwrap_or_default())
    }

    /// A step has come to its next stage.
    #[inline(always)]
    pub(super) fn advance<const GENERAL: bool, O: Observer>(&mut self, agent: AgentId, observer: &mut O) {
        if let Some(l) = &mut self.loops
            && std::mem::take(&mut self.loop_calls[agent.index()].1)
            && let Some(c) = l.extend(agent, self.team.now)
        {
            let f = &mut self.agents[agent].flight;
            f.step.latency += c.time;
            f.step.repaired += c.time;
            f.step.input_tokens += c.input;
            f.step.cached_tokens += c.cached;
            f.step.output_tokens += c.output;
            f.parts.cache_write += c.written;
            self.loop_calls[agent.index()].0 += c.calls;
            self.queue.push_tied(self.team.now + c.time, 0, 0, agent.get());
            return;
        }
        if self.features.has::<GENERAL>(Feature::Stages) && !self.passes_stages(agent, observer) {
            return;
        }
        self.commit::<GENERAL, O>(agent, observer);
    }

    /// Passes the stages that are left; returns false if the step has to wait at one, or goes on without its agent.
    fn passes_stages<O: Observer>(&mut self, agent: AgentId, observer: &mut O) -> bool {
        if self.features.uses(Feature::Provider)
            && let ControlFlow::Break(is_abandoned) = self.advance_call(agent, observer)
        {
            return is_abandoned;
        }
        if !self.agents[agent].flight.wanted.is_empty() {
            self.wait_for_locks(agent, None, observer);
            return false;
        }
        if self.has_learned_policy(agent) && !self.passes_tests(agent) {
            return false;
        }
        while (self.agents[agent].flight.step.stage as usize) < self.servers.len() {
            match self.pass_server(agent) {
                Passage::Through => {}
                Passage::Until(end) => {
                    self.schedule(agent, end);
                    return false;
                }
                Passage::Parked(end) => {
                    let slot = self.set_aside(agent);
                    self.timers.push(end, PARKED, slot as u32);
                    return false;
                }
            }
        }
        if self.panels.are_used() && self.hands_in(agent, None, observer) {
            return false;
        }
        if self.agents[agent].flight.step.write.is_some() {
            self.wait_for_locks(agent, None, observer);
            return false;
        }
        let more = self.repairs(agent, observer).or_else(|| self.rebases(agent, observer));
        if let Some(time) = more {
            self.schedule(agent, self.team.now + time);
        }
        more.is_none()
    }

    /// Passes the next resource: the queue first, then the service.
    fn pass_server(&mut self, agent: AgentId) -> Passage {
        let flight = &mut self.agents[agent].flight;
        let stage = flight.step.stage;
        let server = &mut self.servers[stage as usize];
        flight.step.stage += 1;
        let Some(sampler) = &server.service else { return Passage::Through };
        if server.blocks == Blocks::Nobody && flight.step.fault != StepFault::None {
            // A reply that is lost, or changes nothing, is handed in to nobody.
            return Passage::Through;
        }
        let key = self.tasks[flight.step.first.task].key ^ server.key.rotate_left(stage);
        let draws = self.keys.stream_nth(Purpose::Service, key, u64::from(flight.step.ordinal));
        let is_used = flight.step.kind == StepKind::Work && server.share.happens(draws.nth(SHARE));
        if !is_used && server.blocks != Blocks::Everyone {
            return Passage::Through;
        }
        // While it blocks everyone, a reply that does not use it waits for it all the same.
        let service = if is_used { Time::from_us_f64(sampler.at(draws.nth(SERVICE))) } else { Time::ZERO };
        let begin = server.serve(self.team.now, service);
        let end = begin + service;
        let is_held = server.blocks != Blocks::Nobody && flight.step.left.is_none();
        if is_used {
            flight.services.push((stage, begin, end, is_held));
        }
        if !is_held {
            return Passage::Parked(end);
        }
        if begin > self.team.now {
            flight.step.waited += begin - self.team.now;
            flight.waits.push((WaitCause::Queue(stage), self.team.now, begin));
        }
        flight.step.service += service;
        if end > self.team.now { Passage::Until(end) } else { Passage::Through }
    }

    /// Frees the agent of a step while its task is served or reviewed: the reply is parked until then. Returns its slot.
    pub(super) fn set_aside(&mut self, agent: AgentId) -> usize {
        let slot = self.reply_slots.take();
        if slot == self.parked.len() {
            self.parked.push(Parked::default());
        }
        self.parked[slot].agent = Some(agent);
        self.swap_parked(slot, agent);
        let flight = &mut self.parked[slot].flight;
        flight.step.left = Some(self.team.now);
        // Nobody begins the task anew meanwhile.
        flight
            .tasks
            .iter()
            .filter(|planned| planned.effects.acts())
            .for_each(|planned| self.team.board.bar(planned.task));
        let state = &mut self.agents[agent];
        state.is_busy = false;
        state.free_since = self.team.now;
        state.replied_in = self.round;
        self.wait_sets.free(agent);
        self.wait_sets.change_signalled = true;
        self.waits.handed_in = self.waits.handed_in.wrapping_add(1);
        slot
    }

    /// The service or the review of a parked reply has ended: it passes the stages that are left, and commits.
    pub(super) fn unpark<O: Observer>(&mut self, slot: usize, observer: &mut O) {
        let Some(agent) = self.parked[slot].agent else { return };
        self.waits.handed_in = self.waits.handed_in.wrapping_add(1);
        self.swap_parked(slot, agent);
        while (self.agents[agent].flight.step.stage as usize) < self.servers.len() {
            let (Passage::Until(end) | Passage::Parked(end)) = self.pass_server(agent) else { continue };
            self.swap_parked(slot, agent);
            self.timers.push(end, PARKED, slot as u32);
            return;
        }
        if self.features.uses(Feature::Agreement) && self.hands_in_parked(slot, agent, observer) {
            return;
        }
        if self.panels.are_used() && self.hands_in(agent, Some(slot), observer) {
            self.swap_parked(slot, agent);
            return;
        }
        if self.agents[agent].flight.step.write.is_some() {
            self.swap_parked(slot, agent);
            self.wait_for_locks(agent, Some(slot), observer);
            return;
        }
        if let Some(time) = self.rebases(agent, observer) {
            self.swap_parked(slot, agent);
            self.timers.push(self.team.now + time, PARKED, slot as u32);
            return;
        }
        let tasks = self.agents[agent].flight.tasks.iter().filter(|planned| planned.effects.acts());
        tasks.for_each(|planned| self.team.board.unbar(planned.task));
        self.wait_sets.ready_signalled = true;
        self.commit_flight::<true, O>(agent, observer);
        if self.features.uses(Feature::Knowledge) {
            self.learn_outcome(agent);
        }
        self.swap_parked(slot, agent);
        self.parked[slot].agent = None;
        self.reply_slots.free(slot);
        self.serve_lock_queue();
    }

    /// Exchanges the step in flight of an agent with a parked one of its own.
    pub(super) fn swap_parked(&mut self, slot: usize, agent: AgentId) {
        std::mem::swap(&mut self.parked[slot].flight, &mut self.agents[agent].flight);
        if self.features.uses(Feature::Learned) {
            self.learned.swap_parked(slot, agent);
        }
    }

    /// Emits the waits and services of a step that has ended, as far as they lie before `end`.
    pub(super) fn emit_waits<O: Observer>(&mut self, agent: AgentId, end: Time, observer: &mut O) {
        let flight = &self.agents[agent].flight;
        for &(cause, start, until) in flight.waits.iter().filter(|(_, start, _)| *start < end) {
            observer.wait(&Wait { agent, cause, start, end: until.min(end) });
        }
        for &(resource, start, until, is_held) in flight.services.iter().filter(|service| service.1 < self.team.now) {
            observer.service(&Service { agent, resource, start, end: until.min(self.team.now), is_held });
        }
    }
}

/// Way of a step past a resource.
enum Passage {
    Through,
    /// The step goes on at this time.
    Until(Time),
    /// The same, and its agent goes on with other work at once.
    Parked(Time),
}
