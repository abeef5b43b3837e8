//! Pairs the sending of each message with its arrival or loss. The result is a flight, which also has the message's
//! content in words. Narration, diagrams and traces are drawn from flights.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::record::facts::Facts;
use crate::record::log::Log;
use crate::record::transmission::{MessageStage, Transmission};
use crate::team::{AgentId, ProtocolMessage, Topic};

/// A message on its way to one recipient. Each copy of a duplicated message has its own flight.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Flight {
    /// The sender. The harness has the number after the last agent.
    pub from: AgentId,
    /// The recipient.
    pub to: AgentId,
    /// The content, such as "prepare, ballot 3".
    pub label: String,
    /// When it was sent.
    pub sent: Time,
    /// When it arrived; `None` if it was lost or the run ended first.
    pub arrived: Option<Time>,
    /// When it was lost, if it was.
    pub lost: Option<Time>,
    /// Positions of its first and last stage in [`Log::transmissions`].
    pub stages: (usize, Option<usize>),
}

impl Flight {
    /// Returns all flights of a run in the order in which they were sent.
    pub fn all(facts: &Facts, log: &Log) -> Vec<Flight> {
        let mut flights: Vec<Flight> = Vec::new();
        // The indices of the flights with the same recipient and content, in the order in which they were sent.
        let mut by_content: BTreeMap<(AgentId, ProtocolMessage), Vec<usize>> = BTreeMap::new();

        for (position, (_, transmission)) in log.transmissions().iter().enumerate() {
            let Transmission { stage, message, to, sent, at } = *transmission;
            let same_content = by_content.entry((to, message)).or_default();
            match stage {
                MessageStage::Timer => {}
                MessageStage::Sent => {
                    same_content.push(flights.len());
                    let from = message.from;
                    let label = message_label(facts, log, &message);
                    let stages = (position, None);
                    flights.push(Flight { from, to, label, sent: at, arrived: None, lost: None, stages });
                }
                MessageStage::Delivered | MessageStage::Lost => {
                    let Some(index) = find_ending_flight(&flights, same_content, sent) else { continue };
                    let ended = flights[index].ended_by(transmission, position);
                    if flights[index].is_under_way() {
                        flights[index] = ended;
                    } else {
                        // The flight has already ended, so this is a duplicate.
                        flights.push(ended);
                    }
                }
            }
        }

        flights.sort_by_key(Flight::first_stage);
        flights
    }

    /// Returns the position in the log's transmissions at which the message was sent.
    fn first_stage(&self) -> usize {
        let (first_stage, _) = self.stages;
        first_stage
    }

    /// Returns true if the message has neither arrived nor been lost.
    fn is_under_way(&self) -> bool {
        let (_, last_stage) = self.stages;
        last_stage.is_none()
    }

    /// Returns a copy of this flight that ends with `ending`, an arrival or a loss at `position` in the transmissions.
    fn ended_by(&self, ending: &Transmission, position: usize) -> Flight {
        let stages = (self.first_stage(), Some(position));
        if ending.stage == MessageStage::Lost {
            Flight { arrived: None, lost: Some(ending.at), stages, ..self.clone() }
        } else {
            Flight { arrived: Some(ending.at), lost: None, stages, ..self.clone() }
        }
    }
}

/// Returns the index of the flight that an arrival or a loss ends, among the flights with the same recipient and
/// content. Prefers a flight sent at `sent`, then a flight still under way, then the latest flight.
fn find_ending_flight(flights: &[Flight], same_content: &[usize], sent: Time) -> Option<usize> {
    let start = same_content.partition_point(|&index| flights[index].sent < sent);
    let end = same_content.partition_point(|&index| flights[index].sent <= sent);
    let candidates = if start < end { &same_content[start..end] } else { same_content };

    let under_way = candidates.iter().find(|&&index| flights[index].is_under_way());
    under_way.or(candidates.last()).copied()
}

/// Returns the protocol's description of a message or timer, or else its topic, followed by its task.
pub fn message_label(facts: &Facts, log: &Log, message: &ProtocolMessage) -> String {
    described_label(facts, log.description(message), message)
}

/// Like [`message_label`], for a message that is in no log yet.
pub(crate) fn described_label(facts: &Facts, description: Option<&str>, message: &ProtocolMessage) -> String {
    let name = match (description, message.topic) {
        (Some(description), _) => description.to_owned(),
        (None, Topic::Custom(topic)) => format!("topic {topic}, number {}, value {}", message.number, message.value),
        (None, Topic::Board) => "board update".to_owned(),
        (None, topic) => format!("{topic:?}").to_lowercase(),
    };
    match message.task {
        Some(task) => format!("{name}: {}", facts.task(task)),
        None => name,
    }
}
