//! A random draw of a protocol while the explorer searches the possible runs. The explorer tries each outcome in turn.
//!
//! A draw is encoded as a message from the agent to itself, so that the explorer needs no new kind of choice. The
//! message's value holds the number of outcomes in its high 32 bits (0 for a fraction), and the outcome in the rest.

use std::fmt;

use crate::team::{ProtocolMessage, Topic};

/// The topic and the number that together mark a message as a draw.
const TOPIC: Topic = Topic::Custom(u8::MAX);
const NUMBER: u32 = u32::MAX;

/// A fraction is only tried near 0 and near 1.
const FRACTION_OUTCOMES: u32 = 2;

/// A random draw with one of its outcomes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RandomDraw {
    /// The number of outcomes, or `None` for a fraction, of which only the two ends are tried.
    pub(crate) bound: Option<u32>,
    pub outcome: u32,
}

impl RandomDraw {
    /// Returns the draw that a message encodes, if any.
    pub fn of(message: &ProtocolMessage) -> Option<RandomDraw> {
        if message.topic != TOPIC || message.number != NUMBER {
            return None;
        }
        let bound = match (message.value >> 32) as u32 {
            0 => None,
            bound => Some(bound),
        };
        Some(RandomDraw { bound, outcome: message.value as u32 })
    }

    /// Returns the message that encodes the draw.
    pub(crate) fn message(self) -> ProtocolMessage {
        let value = (u64::from(self.bound.unwrap_or(0)) << 32) | u64::from(self.outcome);
        ProtocolMessage::new(TOPIC).numbered(NUMBER).with(value)
    }

    /// Returns the draw with each of its outcomes.
    pub(crate) fn outcomes(self) -> impl Iterator<Item = RandomDraw> {
        (0..self.bound.unwrap_or(FRACTION_OUTCOMES)).map(move |outcome| RandomDraw { outcome, ..self })
    }
}

impl fmt::Display for RandomDraw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.bound {
            Some(bound) => write!(f, "draws {} from 0 to {}", self.outcome, bound - 1),
            None => write!(f, "draws a fraction near {}", self.outcome),
        }
    }
}
