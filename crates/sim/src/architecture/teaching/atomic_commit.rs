//! Two-phase commit: the workers merge all their changes or none, and the first agent coordinates.
//!
//! The coordinator asks for votes, and decides to merge only if all are yes. A worker that has voted yes is *in doubt*
//! until it hears the outcome. After a timeout it asks everybody, and from then on it keeps asking the coordinator. An
//! undecided agent that is not in doubt is free to abort, and does so at its timeout or when it is asked for the
//! outcome.
//!
//! A worker's tasks carry out the outcome: they merge its change, or roll it back.

use std::fmt;

use serde::Deserialize;

use crate::architecture::Architecture;
use crate::architecture::custom::{AgentContext, AgentEvent, Hosted, Parameters, Protocol, ProtocolResult};
use crate::architecture::teaching::shown::{agents_field, field, waits_for};
use crate::architecture::teaching::workers::worker_of;
use crate::engine::Time;
use crate::team::AgentId;

const COORDINATOR: AgentId = AgentId::new(0);
const VOTE_TIMEOUT: Time = Time::from_us(10_000_000);
/// Longer than the coordinator's timeout, so that a worker only runs out of patience if the coordinator is in trouble.
const OUTCOME_TIMEOUT: Time = Time::from_us(20_000_000);

/// Builds the protocol. The parameter `on_silence` is `ask`, `merge` or `discard`. `failing` is the agent number,
/// counted from 1, of a worker that votes no.
pub(in crate::architecture) fn atomic_commit(parameters: &mut Parameters) -> ProtocolResult<impl Architecture + use<>> {
    let on_silence = parameters.take("on_silence", OnSilence::Ask)?;
    let failing: Option<u32> = parameters.take("failing", None)?;
    if failing.is_some_and(|number| number < 2) {
        return Err("failing: expected the number of a worker, 2 or more".into());
    }

    Ok(Hosted::new(AtomicCommit { on_silence, failing: failing.map(|number| AgentId::new(number - 1)) }))
}

struct AtomicCommit {
    on_silence: OnSilence,
    failing: Option<AgentId>,
}

/// What a worker does if it has voted yes and hears no outcome. Only asking is safe.
#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OnSilence {
    Ask,
    Merge,
    Discard,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Outcome {
    Merge,
    Discard,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CommitMessage {
    Prepare,
    Yes,
    No,
    Decided(Outcome),
    Inquiry,
    /// The timer that every agent sets at the start.
    Silence,
    /// The timer that a worker sets when it asks for the outcome.
    FurtherSilence,
}

impl fmt::Debug for CommitMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            CommitMessage::Prepare => "can you merge?",
            CommitMessage::Yes => "yes",
            CommitMessage::No => "no",
            CommitMessage::Decided(Outcome::Merge) => "merge",
            CommitMessage::Decided(Outcome::Discard) => "discard",
            CommitMessage::Inquiry => "what was decided?",
            CommitMessage::Silence => "no answer",
            CommitMessage::FurtherSilence => "still no answer",
        })
    }
}

/// State of one agent: the coordinator or a worker.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Party {
    is_coordinator: bool,
    /// The yes votes that this agent knows of: all that the coordinator has received, or a worker's own.
    votes: Vec<AgentId>,
    outcome: Option<Outcome>,
}

impl Party {
    /// Returns true for a worker that has voted yes and does not know the outcome. It may not decide alone.
    fn is_in_doubt(&self) -> bool {
        !self.is_coordinator && !self.votes.is_empty() && self.outcome.is_none()
    }

    /// Records the outcome and starts the agent's own tasks. The coordinator also announces the outcome.
    fn decide(&mut self, outcome: Outcome, cx: &mut AgentContext<'_, CommitMessage>) {
        self.outcome = Some(outcome);
        if self.is_coordinator {
            cx.broadcast(CommitMessage::Decided(outcome));
        } else if outcome == Outcome::Discard {
            cx.report_discard();
        }

        for &task in cx.tasks() {
            if worker_of(task, cx.agents()) == cx.me() {
                cx.work(task);
            }
        }
    }

    /// The coordinator decides to merge once every worker has said yes.
    fn count_votes(&mut self, cx: &mut AgentContext<'_, CommitMessage>) {
        if self.votes.len() + 1 == cx.agents() as usize {
            self.decide(Outcome::Merge, cx);
        }
    }
}

/// Asks everybody for the outcome at the first timeout, and the coordinator at each further one.
fn ask_for_outcome(timer: CommitMessage, cx: &mut AgentContext<'_, CommitMessage>) {
    if timer == CommitMessage::Silence {
        cx.broadcast(CommitMessage::Inquiry);
    } else {
        cx.send(COORDINATOR, CommitMessage::Inquiry);
    }
    cx.set_retry_timer(COORDINATOR, OUTCOME_TIMEOUT, CommitMessage::FurtherSilence);
}

/// Returns the index of the first worker that has reached `outcome`.
fn first_worker_with(outcome: Outcome, parties: &[&Party]) -> Option<usize> {
    parties.iter().position(|party| !party.is_coordinator && party.outcome == Some(outcome))
}

impl Protocol for AtomicCommit {
    type State = Party;
    type Message = CommitMessage;

    fn required_agents(&self) -> Option<(&'static str, u32)> {
        self.failing.map(|agent| ("failing", agent.get() + 1))
    }

    fn start(&self, cx: &mut AgentContext<'_, CommitMessage>) -> ProtocolResult<Party> {
        let mut party = Party { is_coordinator: cx.me() == COORDINATOR, votes: Vec::new(), outcome: None };
        if party.is_coordinator {
            cx.broadcast(CommitMessage::Prepare);
            cx.set_timer(VOTE_TIMEOUT, CommitMessage::Silence);
            party.count_votes(cx);
        } else {
            cx.set_timer(OUTCOME_TIMEOUT, CommitMessage::Silence);
        }
        Ok(party)
    }

    fn on(
        &self,
        party: &mut Party,
        event: AgentEvent<CommitMessage>,
        cx: &mut AgentContext<'_, CommitMessage>,
    ) -> ProtocolResult {
        if let Some(outcome) = party.outcome {
            match event {
                AgentEvent::Message(from, CommitMessage::Inquiry) => cx.send(from, CommitMessage::Decided(outcome)),
                AgentEvent::Message(_, CommitMessage::Prepare) if outcome == Outcome::Discard => {
                    cx.send(COORDINATOR, CommitMessage::No);
                }
                _ => {}
            }
            return Ok(());
        }

        match event {
            AgentEvent::Message(_, CommitMessage::Prepare) if self.failing == Some(cx.me()) => {
                // One no settles the outcome, so the worker need not wait for the coordinator.
                cx.send(COORDINATOR, CommitMessage::No);
                party.decide(Outcome::Discard, cx);
            }
            AgentEvent::Message(_, CommitMessage::Prepare) if party.votes.is_empty() => {
                party.votes.push(cx.me());
                cx.send(COORDINATOR, CommitMessage::Yes);
            }
            AgentEvent::Message(from, CommitMessage::Yes) => {
                if let Err(place) = party.votes.binary_search(&from) {
                    party.votes.insert(place, from);
                }
                party.count_votes(cx);
            }
            AgentEvent::Message(_, CommitMessage::No) => party.decide(Outcome::Discard, cx),
            AgentEvent::Message(_, CommitMessage::Decided(outcome)) => party.decide(outcome, cx),
            AgentEvent::Message(from, CommitMessage::Inquiry) if !party.is_in_doubt() => {
                party.decide(Outcome::Discard, cx);
                // The coordinator has just announced the outcome to everybody.
                if !party.is_coordinator {
                    cx.send(from, CommitMessage::Decided(Outcome::Discard));
                }
            }
            AgentEvent::Timer(_) if !party.is_in_doubt() => party.decide(Outcome::Discard, cx),
            AgentEvent::Timer(timer) => match self.on_silence {
                OnSilence::Ask => ask_for_outcome(timer, cx),
                OnSilence::Merge => party.decide(Outcome::Merge, cx),
                OnSilence::Discard => party.decide(Outcome::Discard, cx),
            },
            _ => {}
        }
        Ok(())
    }

    fn describe_state(&self, party: &Party) -> ProtocolResult<Vec<(String, String)>> {
        let phase = match party.outcome {
            Some(Outcome::Merge) if party.is_coordinator => "decided to merge",
            Some(Outcome::Discard) if party.is_coordinator => "decided to discard",
            Some(Outcome::Merge) => "merged",
            Some(Outcome::Discard) => "discarded",
            None if party.is_coordinator => "collects votes",
            None if party.votes.is_empty() => "has not voted",
            None => "voted yes, in doubt",
        };

        let role = if party.is_coordinator { "coordinator" } else { "worker" };
        let mut state = vec![field("role", [role.to_owned()]), field("phase", [phase.to_owned()])];
        if party.is_coordinator {
            state.push(agents_field("yes from", party.votes.iter().copied()));
        } else if party.is_in_doubt() {
            state.push(waits_for("the coordinator".to_owned()));
        }
        Ok(state)
    }

    fn invariant(&self, parties: &[&Party]) -> ProtocolResult {
        // The coordinator has no change of its own, so only the workers can leave the project half merged.
        let merged = first_worker_with(Outcome::Merge, parties);
        let discarded = first_worker_with(Outcome::Discard, parties);
        match (merged, discarded) {
            (Some(merged), Some(discarded)) => {
                Err(format!("agent {} merged and agent {} discarded", merged + 1, discarded + 1).into())
            }
            _ => Ok(()),
        }
    }
}
