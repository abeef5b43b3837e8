//! Debate: before any work, all agents exchange proposals for a number of rounds; then each takes tasks from the board. A round
//! ends for an agent when it has heard everybody, so that one silent member stops the team.
//!
//! Every round costs n calls and n (n - 1) deliveries.

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::{Stream, Time};
use crate::team::{Action, Claims, LocalState, Outbox, ProtocolEvent, ProtocolMessage, RunBy, Topic, View, WaitFor};

/// Rounds of proposals, then claims.
#[derive(Clone, Copy, Debug)]
pub struct Debate {
    /// Number of rounds.
    pub rounds: u32,
    /// Executor of the debate.
    pub run_by: RunBy,
}

impl Architecture for Debate {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        if view.agents() > 1 && view.local().round <= self.rounds {
            return Action::Wait(WaitFor::Message);
        }
        view.ready().first().map_or(Action::Wait(WaitFor::Ready), Action::Work)
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        let propose = |local: &mut LocalState, out: &mut Outbox| {
            local.round += 1;
            if local.round <= self.rounds {
                out.broadcast(ProtocolMessage::new(Topic::Proposal).numbered(local.round));
            }
        };
        match event {
            ProtocolEvent::Begin if view.me().get() < view.agents() && view.agents() > 1 => {
                out.remind(Time::ZERO, ProtocolMessage::new(Topic::Reminder));
            }
            ProtocolEvent::Received(message) if message.topic == Topic::Reminder => propose(local, out),
            ProtocolEvent::Received(message) if message.topic == Topic::Proposal => {
                // Others may be one round ahead.
                local.numbers[message.number as usize % 2] += 1;
            }
            _ => {}
        }
        let heard = &mut local.numbers[local.round as usize % 2];
        if local.round > 0 && *heard >= view.agents() - 1 {
            *heard = 0;
            propose(local, out);
        }
    }

    fn describe(&self, message: &ProtocolMessage) -> Option<String> {
        (message.topic == Topic::Proposal).then(|| format!("proposal, round {}", message.number))
    }

    fn spec(&self) -> ProtocolSpec {
        let handlers = Some(self.run_by);
        ProtocolSpec { claims: Claims::AtDecision, handlers, reads_together: true, ..ProtocolSpec::default() }
    }
}
