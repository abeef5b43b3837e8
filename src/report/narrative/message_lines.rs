//! The lines of a narrative about messages and timers.
//!
//! A log keeps its entries and its transmissions in separate lists. A transmission is one stage of a message: sent,
//! delivered or lost. Each line carries a position in both lists, so that it can be merged with the lines of entries.

use crate::engine::Time;
use crate::record::{Facts, Log, MessageStage, Transmission, message_label};
use crate::team::{AgentId, RandomDraw};

/// The maximum number of recipients that one line names.
const MAX_NAMED: usize = 3;

/// A line about one stage of a message, or about a whole broadcast.
pub(in crate::report) struct MessageLine {
    /// The number of log entries before this line.
    pub(in crate::report) entries: usize,
    /// The number of transmissions up to and including this line.
    pub(in crate::report) transmissions: usize,
    pub(in crate::report) at: Time,
    pub(in crate::report) agent: AgentId,
    pub(in crate::report) text: String,
    /// True for an injected fault instead of a message.
    pub(in crate::report) is_fault: bool,
}

/// A transmission, with its place in the log.
#[derive(Clone, Copy)]
struct PlacedTransmission {
    /// The index among the transmissions.
    position: usize,
    /// The number of log entries before the transmission.
    entries_before: usize,
    transmission: Transmission,
}

/// Returns the lines in order. A delivery or a timer without any delay gets no line.
pub(in crate::report) fn message_lines(facts: &Facts, log: &Log) -> Vec<MessageLine> {
    let mut shown = Vec::new();
    for (position, &(entries_before, transmission)) in log.transmissions().iter().enumerate() {
        if !is_instant(&transmission) {
            shown.push(PlacedTransmission { position, entries_before, transmission });
        }
    }

    let groups = shown.chunk_by(|first, next| is_same_broadcast(&first.transmission, &next.transmission));
    let lines = groups.map(|copies| line_for(facts, log, copies));
    let faults = log.injected_faults().iter().map(|&((entries, transmissions), at, agent, text)| MessageLine {
        entries,
        transmissions,
        at,
        agent,
        text: text.to_owned(),
        is_fault: true,
    });

    let mut lines: Vec<MessageLine> = lines.chain(faults).collect();
    lines.sort_by_key(|line| (line.entries, line.transmissions));
    lines
}

/// Returns the line for a single transmission, or for all copies of a broadcast. The line takes the place of the last
/// copy.
fn line_for(facts: &Facts, log: &Log, copies: &[PlacedTransmission]) -> MessageLine {
    let last = copies[copies.len() - 1];
    let Transmission { stage, message, to, sent, at, .. } = last.transmission;
    let label = message_label(facts, log, &message);
    let sender = facts.agent(message.from);
    let text = match stage {
        MessageStage::Sent => {
            let addressees: Vec<AgentId> = copies.iter().map(|copy| copy.transmission.to).collect();
            format!("sends \"{label}\" to {}", recipients(facts, message.from, &addressees))
        }
        MessageStage::Delivered if log.is_untimed() => format!("gets \"{label}\" from {sender}"),
        MessageStage::Delivered => format!("gets \"{label}\" from {sender} after {}", at.since(sent)),
        MessageStage::Lost => format!("never gets \"{label}\" from {sender}: it is lost"),
        MessageStage::Timer if RandomDraw::of(&message).is_none() => format!("timer fires: {label}"),
        _ => label,
    };

    let agent = if stage == MessageStage::Sent { message.from } else { to };
    MessageLine { entries: last.entries_before, transmissions: last.position + 1, at, agent, text, is_fault: false }
}

fn is_instant(transmission: &Transmission) -> bool {
    matches!(transmission.stage, MessageStage::Delivered | MessageStage::Timer) && transmission.at == transmission.sent
}

/// Returns true if two consecutive transmissions send the same message at the same time, to ascending recipients.
fn is_same_broadcast(first: &Transmission, next: &Transmission) -> bool {
    first.stage == MessageStage::Sent
        && first.to < next.to
        && (first.stage, first.message, first.sent, first.at) == (next.stage, next.message, next.sent, next.at)
}

/// Names the recipients of a message: `all`, a count such as `5 agents`, or a list of names.
fn recipients(facts: &Facts, from: AgentId, to: &[AgentId]) -> String {
    let others = AgentId::all(facts.agents.len()).filter(|&agent| agent != from);
    if to.len() > 1 && others.eq(to.iter().copied()) {
        "all".to_owned()
    } else if to.len() > MAX_NAMED {
        format!("{} agents", to.len())
    } else {
        to.iter().map(|&agent| facts.agent(agent)).collect::<Vec<_>>().join(", ")
    }
}
