//! Copy of a run: an exploration goes back to a state that it has seen, without a replay from the start.
//!
//! All fields are named, so that the compiler asks for the place of a new one. The ignored ones are compiled from the
//! scenario, are working memory (as `transit` is between two events: the letters are in the world), belong to mechanisms that an exploration
//! refuses, or are those of `copy_pending`.

use crate::simulation::features::Feature;
use crate::simulation::simulator::Simulator;
use crate::simulation::state::knowledge::Reading;
use crate::simulation::state::locks::Locks;
use crate::simulation::state::waits::Waits;
use crate::team::SharedState;

impl Simulator<'_> {
    /// Takes over the run of another simulator of the same scenario. Allocates hardly anything after the first few times, if there are no
    /// reviews.
    pub(super) fn copy_run(&mut self, other: &Simulator<'_>) {
        let Simulator {
            scenario: _,
            spec: _,
            profiles: _,
            features: _,
            artifacts: _,
            releases: _,
            key_source: _,
            keys: _,
            team,
            tasks,
            agents,
            round,
            calls,
            spent,
            queue,
            timers,
            wait_sets,
            is_draining,
            contents,
            locks,
            faults,
            reading,
            servers: _,
            parked: _,
            reply_slots: _,
            waits,
            round_effects: _,
            assigner: _,
            in_batch: _,
            learned: _,
            transit: _,
            known: _,
            protocol: _,
            failure: _,
            loops: _,
            loop_calls: _,
            queues: _,
            provider: _,
            discoveries: _,
            replicas: _,
            panels: _,
            quality: _,
            vote_outcomes: _,
        } = other;
        copy_shared(&mut self.team, team);
        self.tasks.copy_from(tasks);
        self.agents.iter_mut().zip(agents.iter()).for_each(|(own, state)| own.copy_from(state));
        (self.round, self.calls, self.spent, self.is_draining) = (*round, *calls, *spent, *is_draining);
        self.queue.clone_from(queue);
        self.timers.clone_from(timers);
        self.wait_sets.clone_from(wait_sets);
        self.contents.copy_run(contents);
        copy_locks(&mut self.locks, locks);
        self.faults.clone_from(faults);
        copy_reading(&mut self.reading, reading);
        copy_waits(&mut self.waits, waits);
        self.copy_pending(other);
    }

    /// Takes over replies that wait for a merge, a review or a vote, messages, and suspicions.
    fn copy_pending(&mut self, other: &Simulator<'_>) {
        (self.parked, self.panels) = (other.parked.clone(), other.panels.clone());
        self.reply_slots = other.reply_slots.clone();
        self.servers.clone_from(&other.servers);
        self.vote_outcomes.of.copy_from(&other.vote_outcomes.of);
        self.failure.clone_from(&other.failure);
        if self.features.uses(Feature::Network) {
            self.protocol.copy_run(&other.protocol);
        }
    }
}

fn copy_shared(own: &mut SharedState, other: &SharedState) {
    let SharedState { now, agents: _, lead, suspects, graph: _, board, mail, able: _, expected: _ } = other;
    (own.now, own.lead) = (*now, *lead);
    own.suspects.clone_from(suspects);
    own.board.copy_run(board);
    own.mail.clone_from(mail);
}

fn copy_locks(own: &mut Locks, other: &Locks) {
    own.holders.clone_from(&other.holders);
    own.queue.clone_from(&other.queue);
    own.line.clone_from(&other.line);
    own.changes = other.changes;
}

fn copy_reading(own: &mut Reading, other: &Reading) {
    own.known.copy_from(&other.known);
    own.contexts.clone_from(&other.contexts);
}

fn copy_waits(own: &mut Waits, other: &Waits) {
    own.open.clone_from(&other.open);
    own.behind_lock.clone_from(&other.behind_lock);
    (own.phase, own.handed_in, own.nothing_since) = (other.phase, other.handed_in, other.nothing_since);
}
