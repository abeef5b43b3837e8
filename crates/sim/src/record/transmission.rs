//! The path of a single message: sent, then delivered or lost.

use crate::engine::Time;
use crate::team::{AgentId, ProtocolMessage};

/// What happened to a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum MessageStage {
    /// It left its sender. A broadcast is sent once per recipient.
    Sent,
    /// It reached its recipient. A duplicated message is delivered twice.
    Delivered,
    /// It will never arrive.
    Lost,
    /// A timer that the recipient set for itself fired. Timers have no other stage.
    Timer,
}

/// One stage of a message to one recipient.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Transmission {
    /// What happened.
    pub stage: MessageStage,
    /// The sender and the payload, as this recipient sees them.
    pub message: ProtocolMessage,
    /// The recipient.
    pub to: AgentId,
    /// When the message was sent.
    pub sent: Time,
    /// When it reached this stage.
    pub at: Time,
}
