//! Choices of the adversary. In the explorer, an adversary takes the place of chance and timing: it picks the event
//! that happens next, and may inject faults up to a budget.
//!
//! A member is a participant in a protocol. A reminder is a protocol's timer: a message from a member to itself.

use crate::simulation::Scenario;
pub use crate::simulation::world::ReplyContent;
use crate::team::{AgentId, Delivery, Fallibility, ProtocolMessage};
use crate::workload::TaskId;

/// Choice of the adversary: the event that happens next.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Choice {
    /// An agent's current step advances to its next stage, or commits after the last one.
    Commit {
        /// The agent.
        agent: AgentId,
        /// Content of the reply.
        reply: ReplyContent,
    },
    /// An agent crashes, which ends its step if it has one. The agent is offline until it recovers.
    Crash {
        /// The agent.
        agent: AgentId,
        /// The number of the step's effects that stay in place; the others are lost. Writes come first, then claims.
        stay: u32,
    },
    /// An agent that has crashed is back.
    Recover {
        /// The agent.
        agent: AgentId,
    },
    /// The lease of a forgotten claim runs out.
    Expire {
        /// The task.
        task: TaskId,
    },
    /// A reply that its agent has handed in leaves the merge queue, or is rebased.
    Merge {
        /// The agent.
        agent: AgentId,
        /// The first task of the reply.
        task: TaskId,
        /// Content of the reply.
        reply: ReplyContent,
    },
    /// The detector has not heard from an agent for too long, and suspects it.
    Suspect {
        /// The agent.
        agent: AgentId,
        /// True if the agent is not really silent, so that the suspicion costs the adversary an early time-out.
        is_early: bool,
    },
    /// The detector hears from a suspected agent again.
    Trust {
        /// The agent.
        agent: AgentId,
    },
    /// The lease of an agent's locks runs out.
    Unlock {
        /// The agent.
        agent: AgentId,
        /// True if the agent has not crashed, so that the expiry costs the adversary an early time-out.
        is_early: bool,
    },
    /// A task is released. Releases keep their order, as their times are fixed.
    Release {
        /// The task.
        task: TaskId,
    },
    /// A message arrives.
    Deliver {
        /// The recipient.
        to: AgentId,
        /// The message.
        message: ProtocolMessage,
    },
    /// A message is lost for good.
    Lose {
        /// The recipient.
        to: AgentId,
        /// The message.
        message: ProtocolMessage,
    },
    /// A reminder that a member has set for itself fires.
    TimeOut {
        /// The message of the member to itself.
        message: ProtocolMessage,
        /// True if firing costs the adversary an early time-out. That is so if something else could still happen, or if
        /// the reminder renews itself.
        is_early: bool,
    },
    /// The network changes, a scripted fault strikes, or a message is duplicated or falsified.
    Disturb {
        /// The event.
        disturbance: Disturbance,
        /// Tells apart the events of one kind: it numbers the scripted faults, or the messages in flight.
        number: u32,
    },
}

/// An event of [`Choice::Disturb`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum Disturbance {
    /// The next partition or cut of the scenario begins or ends.
    NetworkChange,
    /// The next scripted fault of the scenario strikes.
    ScriptedFault,
    /// A copy of a message arrives, and the message stays in flight.
    Duplicate {
        /// The recipient.
        to: AgentId,
    },
    /// A message of an agent that equivocates arrives with another value.
    Lie {
        /// The recipient.
        to: AgentId,
    },
}

impl Choice {
    /// Returns the disturbance that happens, if one does.
    pub fn disturbance(self) -> Option<Disturbance> {
        match self {
            Choice::Disturb { disturbance, .. } => Some(disturbance),
            _ => None,
        }
    }

    /// Returns the commit of a correct reply.
    pub fn commit(agent: AgentId) -> Choice {
        Choice::Commit { agent, reply: ReplyContent::Right }
    }

    /// Returns the agent whose step ends, if one does.
    pub fn agent(self) -> Option<AgentId> {
        match self {
            Choice::Commit { agent, .. } | Choice::Crash { agent, .. } => Some(agent),
            _ => None,
        }
    }

    /// Returns the content of the reply that arrives, if one does.
    pub(super) fn reply(self) -> Option<ReplyContent> {
        match self {
            Choice::Commit { reply, .. } | Choice::Merge { reply, .. } => Some(reply),
            _ => None,
        }
    }
}

/// How many faults of each kind the adversary may cause in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FaultBudget {
    /// Wrong replies. If a wrong reply works on several tasks, its work on all of them is wrong.
    pub wrong_replies: u32,
    /// Steps that crash.
    pub crashes: u32,
    /// Replies whose claims are forgotten.
    pub forgotten_claims: u32,
    /// Messages that are lost for good.
    pub lost_messages: u32,
    /// Time-outs that fire while something else could still happen, and reminders that renew themselves. This includes
    /// suspecting an agent that has not crashed, and a lease that expires during a call.
    pub early_time_outs: u32,
}

impl FaultBudget {
    /// Allows one fault of each kind that has a positive rate in the scenario. The size of the rate does not matter.
    pub fn of(scenario: &Scenario) -> FaultBudget {
        let network = &scenario.mechanisms.network;
        FaultBudget {
            wrong_replies: one_if_possible(scenario, |faults| faults.error_rate),
            crashes: one_if_possible(scenario, |faults| faults.crash_rate),
            forgotten_claims: one_if_possible(scenario, |faults| faults.orphan_rate),
            lost_messages: u32::from(network.loss > 0.0 && network.delivery == Delivery::AtMostOnce),
            early_time_outs: 0,
        }
    }
}

/// Returns 1 if `rate` is positive for any agent of the scenario, and 0 otherwise.
fn one_if_possible(scenario: &Scenario, rate: fn(&Fallibility) -> f64) -> u32 {
    u32::from(scenario.team.iter().any(|agent| rate(&agent.profile.fallibility) > 0.0))
}

/// How many messages the adversary may duplicate or falsify in a run, in addition to its [`FaultBudget`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct MessageFaults {
    /// Messages that arrive a second time.
    pub duplicates: u32,
    /// Messages that arrive with another value. Only agents whose profile has `equivocation` lie.
    pub lies: u32,
}

impl MessageFaults {
    /// Returns one fault of each kind that can happen in a run of the scenario.
    pub fn of(scenario: &Scenario) -> MessageFaults {
        let network = &scenario.mechanisms.network;
        let repeats = match network.delivery {
            Delivery::AtMostOnce => network.duplicate > 0.0,
            // Resending after a loss can also deliver a message twice.
            Delivery::AtLeastOnce => network.duplicate > 0.0 || network.loss > 0.0,
            Delivery::ExactlyOnce => false,
        };
        let has_liar = scenario.team.iter().any(|agent| agent.profile.fallibility.equivocation > 0.0);
        MessageFaults { duplicates: repeats.into(), lies: has_liar.into() }
    }

    /// Sets the number of duplicated messages.
    #[must_use]
    pub fn with_duplicates(self, duplicates: u32) -> MessageFaults {
        MessageFaults { duplicates, ..self }
    }

    /// Sets the number of falsified messages.
    #[must_use]
    pub fn with_lies(self, lies: u32) -> MessageFaults {
        MessageFaults { lies, ..self }
    }
}

/// A kind of fault that a move costs the adversary.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Fault {
    WrongReply,
    Crash,
    ForgottenClaim,
    LostMessage,
    EarlyTimeOut,
    Duplicate,
    Lie,
}

/// The faults that the adversary has left, in the order of [`Fault`].
#[derive(Clone, Copy, Hash, Debug, Default)]
pub(super) struct Allowance([u32; 7]);

impl Allowance {
    pub(super) const UNLIMITED: Allowance = Allowance([u32::MAX; 7]);

    pub(super) fn new(faults: FaultBudget, MessageFaults { duplicates, lies }: MessageFaults) -> Allowance {
        let FaultBudget { wrong_replies, crashes, forgotten_claims, lost_messages, early_time_outs } = faults;
        Allowance([wrong_replies, crashes, forgotten_claims, lost_messages, early_time_outs, duplicates, lies])
    }

    pub(super) fn has(&self, fault: Fault) -> bool {
        self.0[fault as usize] > 0
    }

    pub(super) fn spend(&mut self, fault: Fault) {
        self.0[fault as usize] -= 1;
    }
}
