//! The events of a space-time diagram in causal order, with their vector clocks.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::record::{
    Entry, Facts, Flight, IncidentKind, Log, MessageStage, StepKind, TaskEventKind, WaitCause, message_label,
};
use crate::report::narrative::narrate::{self, Line};
use crate::team::AgentId;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Send,
    Receive,
    /// A lost message. It takes a row, but does not advance the recipient's clock.
    Loss,
    Local,
    /// A decision or an election.
    Milestone,
    /// A fault.
    Incident,
    /// One edge of a cycle of waits, to the holder of the lock.
    WaitsFor(AgentId),
}

/// One row of the diagram.
pub(super) struct Row {
    pub(super) kind: Kind,
    pub(super) agent: AgentId,
    pub(super) at: Time,
    pub(super) label: String,
}

/// A message, from the row of its send to the row of its arrival or loss. It has no end if it is still in flight at the
/// last row.
pub(super) struct Arrow {
    pub(super) flight: Flight,
    pub(super) start: usize,
    pub(super) end: Option<usize>,
}

pub(super) struct Events {
    pub(super) rows: Vec<Row>,
    pub(super) arrows: Vec<Arrow>,
    /// Number of rows beyond the limit.
    pub(super) omitted: usize,
}

/// The latest send that has a row. Further copies of the same broadcast join that row.
#[derive(Clone, Copy)]
struct LastSend {
    /// The position of the latest copy among the transmissions of the log.
    position: usize,
    row: usize,
}

impl LastSend {
    /// Returns true if the send at `position` is another copy of this message. The copies of a broadcast are sent at
    /// one moment, to recipients in ascending order.
    fn is_continued_at(self, log: &Log, position: usize) -> bool {
        let (_, previous) = log.transmissions()[self.position];
        let (_, next) = log.transmissions()[position];
        previous.message == next.message && previous.at == next.at && previous.to < next.to
    }
}

/// The rows of a whole log, before they are cut to the limit.
struct AllRows {
    rows: Vec<Row>,
    /// Maps the position of a transmission in the log to its row.
    row_of_transmission: BTreeMap<usize, usize>,
}

impl AllRows {
    /// Merges two sequences: the transmissions (each a stage of a message, such as sent or delivered), and the events
    /// that are local to an agent.
    fn new(facts: &Facts, log: &Log) -> AllRows {
        let mut locals = narrate::lines(facts, log).into_iter().filter_map(|line| local_row(log, line)).peekable();
        let mut rows: Vec<Row> = Vec::new();
        let mut row_of_transmission = BTreeMap::new();
        let mut last_send: Option<LastSend> = None;

        for (position, &(_, transmission)) in log.transmissions().iter().enumerate() {
            while let Some((_, row)) = locals.next_if(|(transmissions_before, _)| *transmissions_before <= position) {
                rows.push(row);
            }

            if matches!(transmission.stage, MessageStage::Sent) {
                if let Some(send) = &mut last_send
                    && send.is_continued_at(log, position)
                {
                    send.position = position;
                    row_of_transmission.insert(position, send.row);
                    continue;
                }
                last_send = Some(LastSend { position, row: rows.len() });
            }

            if let Some(row) = transmission_row(facts, log, position) {
                row_of_transmission.insert(position, rows.len());
                rows.push(row);
            }
        }

        rows.extend(locals.map(|(_, row)| row));
        AllRows { rows, row_of_transmission }
    }
}

impl Events {
    /// Collects the first `limit` rows, and an arrow for each message that is sent in these rows.
    pub(super) fn new(facts: &Facts, log: &Log, limit: usize) -> Events {
        let AllRows { mut rows, row_of_transmission } = AllRows::new(facts, log);
        let omitted = rows.len().saturating_sub(limit);
        rows.truncate(limit);

        let shown_row = |position: usize| row_of_transmission.get(&position).copied().filter(|&row| row < limit);
        let mut arrows = Vec::new();
        for flight in Flight::all(facts, log) {
            let (start_position, end_position) = flight.stages;
            if let Some(start) = shown_row(start_position) {
                arrows.push(Arrow { flight, start, end: end_position.and_then(shown_row) });
            }
        }
        Events { rows, arrows, omitted }
    }

    /// Returns the vector clock of each row. Only messages carry causality here; the shared board does not.
    pub(super) fn clocks(&self, lanes: usize) -> Vec<Vec<u32>> {
        let mut current = vec![vec![0; lanes]; lanes];
        let mut clocks: Vec<Vec<u32>> = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            let clock = &mut current[row.agent.index()];
            if row.kind != Kind::Loss {
                // A receive takes the element-wise maximum with the sender's clock.
                if let Some(arrow) = self.arrows.iter().find(|arrow| arrow.end == Some(index)) {
                    for (count, &sent) in clock.iter_mut().zip(&clocks[arrow.start]) {
                        *count = sent.max(*count);
                    }
                }
                clock[row.agent.index()] += 1;
            }
            clocks.push(clock.clone());
        }
        clocks
    }
}

/// Returns the row for the transmission at `position` in the log. A timer without a delay gets no row.
fn transmission_row(facts: &Facts, log: &Log, position: usize) -> Option<Row> {
    let (_, transmission) = log.transmissions()[position];
    let label = || message_label(facts, log, &transmission.message);
    let (kind, agent, label) = match transmission.stage {
        MessageStage::Sent => (Kind::Send, transmission.message.from, label()),
        MessageStage::Delivered => (Kind::Receive, transmission.to, String::new()),
        MessageStage::Lost => (Kind::Loss, transmission.to, String::new()),
        MessageStage::Timer if transmission.at == transmission.sent => return None,
        MessageStage::Timer => (Kind::Local, transmission.to, format!("timer: {}", label())),
        _ => (Kind::Local, transmission.to, label()),
    };
    Some(Row { kind, agent, at: transmission.at, label })
}

/// Returns the row for a line of the narrative, together with the number of transmissions that precede the line.
/// Returns `None` for a line that the diagram leaves out.
fn local_row(log: &Log, line: Line) -> Option<(usize, Row)> {
    let (agent, label) = line.action?;
    let kind = match line.entry.map(|index| log.entries[index]) {
        Some(Entry::Wait(wait)) if !matches!(wait.cause, WaitCause::Down | WaitCause::Lock) => return None,
        Some(Entry::Start(start)) if start.kind == StepKind::Idle => return None,
        Some(Entry::Step(step)) if step.is_cut => return None,
        // The arrows already show repeated and held messages.
        Some(Entry::Incident(incident))
            if matches!(incident.kind, IncidentKind::MessageRepeated | IncidentKind::MessageHeld) =>
        {
            return None;
        }
        Some(Entry::Incident(incident)) if incident.kind == IncidentKind::Deadlocked => {
            incident.other.map_or(Kind::Incident, Kind::WaitsFor)
        }
        Some(Entry::Incident(incident)) if matches!(incident.kind, IncidentKind::Decided | IncidentKind::Elected) => {
            Kind::Milestone
        }
        Some(Entry::Task(event)) if matches!(event.kind, TaskEventKind::Overwritten { .. }) => Kind::Incident,
        Some(Entry::Incident(_) | Entry::Step(_)) | None => Kind::Incident,
        _ => Kind::Local,
    };
    Some((line.transmissions, Row { kind, agent, at: line.at, label }))
}
