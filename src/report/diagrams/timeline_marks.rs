//! Marks of a timeline on top of its bars: incidents, messages, partitions and cycles of waits.
//!
//! Each agent has a row. The harness, which is the program that runs the agents, has no row of its own.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::engine::Time;
use crate::record::{Entry, Facts, Flight, Incident, IncidentKind, Log, Message};
use crate::report::render::chart::svg::Svg;
use crate::report::render::xml::escaped;
use crate::report::wording::incidents;
use crate::team::AgentId;

/// Style of messages and incidents. The class `heard` is the dot that marks a recipient.
pub(in crate::report) const STYLE: &str = "\n<style>.message{fill:none;stroke:#1f2937;stroke-width:1;stroke-opacity:.7}\
.heard{stroke-width:4;stroke-linecap:round}\
.event{fill:#b3261e;stroke:#fff;stroke-width:1}@media screen and (prefers-color-scheme:dark){.message{stroke:#e5e7eb}\
.event{fill:#ff6b5e;stroke:#14181f}}</style>\n";
/// Style of partitions and cycles of waits.
pub(in crate::report) const BLOCKAGE_STYLE: &str = "\n<style>.outage,.waits{fill:none;stroke:#b3261e;stroke-width:2}\
.outage{stroke-width:3;stroke-dasharray:5 3}\
@media screen and (prefers-color-scheme:dark){.outage,.waits{stroke:#ff6b5e}}</style>\n";
const ANY_INCIDENT: &str = "incident";
/// The maximum number of arrows for cycles of waits.
const MOST_WAITS: usize = 100;
/// A run with more messages than this is drawn without them.
const MOST_MESSAGES: usize = 300;
/// The same limit for transmissions, of which one message can have many.
const MOST_TRANSMISSIONS: usize = 20 * MOST_MESSAGES;
/// The maximum number of incidents in one tooltip.
const MOST_LISTED: usize = 6;
/// Rows that are further apart than this get the larger marks for incidents.
const TALL_ROW_PITCH: f64 = 20.0;
/// The distance of the harness above the first row.
const HARNESS_OFFSET: f64 = 5.0;

/// Coordinates of the rows.
pub(in crate::report) struct Rows<'a> {
    /// Converts a time to a horizontal position.
    pub(in crate::report) x: &'a dyn Fn(Time) -> f64,
    /// The top of the first row.
    pub(in crate::report) top: f64,
    /// The distance from one row to the next.
    pub(in crate::report) pitch: f64,
    /// The number of rows.
    pub(in crate::report) agents: usize,
}

impl Rows<'_> {
    /// Returns the top of an agent's row, or `None` for the harness, which has no row.
    fn top_of(&self, member: AgentId) -> Option<f64> {
        (member.index() < self.agents).then(|| self.top + f64::from(member.get()) * self.pitch)
    }

    /// Returns the middle of an agent's row. The harness is above all rows.
    fn middle_of(&self, member: AgentId) -> f64 {
        self.top_of(member).map_or(self.top - HARNESS_OFFSET, |top| top + self.pitch / 2.0 - 2.0)
    }
}

fn all_messages(log: &Log) -> impl Iterator<Item = &Message> {
    log.entries.iter().filter_map(|entry| if let Entry::Message(message) = entry { Some(message) } else { None })
}

/// Returns the number of messages of a run, and whether they are few enough to draw.
pub(in crate::report) fn messages_of(log: &Log) -> (usize, bool) {
    let count = all_messages(log).count();
    (count, count <= MOST_MESSAGES && log.transmissions().len() <= MOST_TRANSMISSIONS)
}

/// Returns true if a run has incidents.
pub(in crate::report) fn has_incidents(log: &Log) -> bool {
    log.entries.iter().any(|entry| matches!(entry, Entry::Incident(_)))
}

/// Returns the legend's name for the incidents of a run. It is specific if they are all of one family.
pub(super) fn incident_name(log: &Log) -> &'static str {
    let mut names = log.entries.iter().filter_map(|entry| match entry {
        Entry::Incident(incident) => Some(family_name(incident)),
        _ => None,
    });
    let first = names.next().unwrap_or(ANY_INCIDENT);
    if names.all(|name| name == first) { first } else { ANY_INCIDENT }
}

fn family_name(incident: &Incident) -> &'static str {
    match incident.kind {
        IncidentKind::Suspicion | IncidentKind::FalseSuspicion | IncidentKind::Reassignment => {
            "agent suspected or task reassigned"
        }
        IncidentKind::CallRefused
        | IncidentKind::CallFailed
        | IncidentKind::CallRetried
        | IncidentKind::Outage
        | IncidentKind::RetriesExhausted => "failed call or retry",
        _ => ANY_INCIDENT,
    }
}

/// Draws a line from the sender of each message to its recipients. The line is slanted if the log has the time of
/// arrival, and otherwise upright.
pub(in crate::report) fn messages(svg: &mut Svg, facts: &Facts, log: &Log, rows: &Rows<'_>) {
    let (_, are_few_enough) = messages_of(log);
    if !are_few_enough {
        return;
    }

    for flight in Flight::all(facts, log) {
        draw_slanted_message(svg, facts, &flight, rows);
    }
    // A message that appears among the transmissions belongs to a flight, and has been handled above.
    for message in all_messages(log).filter(|message| !log.has_details_of(&Entry::Message(**message))) {
        draw_upright_message(svg, facts, message, rows);
    }
}

/// Draws a line from the sending of a message to its arrival. A message that never arrived is not drawn.
fn draw_slanted_message(svg: &mut Svg, facts: &Facts, flight: &Flight, rows: &Rows<'_>) {
    let Some(arrived) = flight.arrived else { return };
    let point = |at, member| format!("{:.1} {:.0}", (rows.x)(at), rows.middle_of(member));
    let from = facts.agent(flight.from);
    let to = facts.agent(flight.to);
    let title = escaped(&format!("{} to {arrived}: {from} tells {to}: {}", flight.sent, flight.label));

    svg.push(&format!("<g><title>{title}</title>"));
    svg.path("message", &format!("M{}L{}", point(flight.sent, flight.from), point(arrived, flight.to)));
    svg.path("message heard", &format!("M{}h0", point(arrived, flight.to)));
    svg.push("</g>\n");
}

/// Draws a vertical line that spans the sender and all recipients of a message, with a dot on each recipient.
fn draw_upright_message(svg: &mut Svg, facts: &Facts, message: &Message, rows: &Rows<'_>) {
    let recipients: Vec<AgentId> = match message.to {
        Some(recipient) => vec![recipient],
        None => AgentId::all(rows.agents).filter(|other| *other != message.from).collect(),
    };

    let x = (rows.x)(message.at);
    let mut highest = rows.middle_of(message.from);
    let mut lowest = highest;
    let mut recipient_dots = String::new();
    for recipient in recipients {
        let y = rows.middle_of(recipient);
        highest = highest.min(y);
        lowest = lowest.max(y);
        let _ = write!(recipient_dots, "M{x:.1} {y:.0}h0");
    }

    let to = message.to.map_or("everybody", |to| facts.agent(to));
    let title = escaped(&format!("{}: {} tells {to}", message.at, facts.agent(message.from)));
    svg.push(&format!("<g><title>{title}</title>"));
    svg.path("message", &format!("M{x:.1} {highest:.0}V{lowest:.0}"));
    svg.path("message heard", &recipient_dots);
    svg.push("</g>\n");
}

/// Draws a mark for each incident on the row of its agent. An action of the harness goes on the row of the agent that
/// it concerns. Incidents at the same place share a mark.
pub(in crate::report) fn incidents(svg: &mut Svg, facts: &Facts, log: &Log, rows: &Rows<'_>) {
    // The key is the position of a mark in whole pixels, `y` and then `x`.
    let mut places: BTreeMap<(u32, u32), Vec<&Incident>> = BTreeMap::new();
    for entry in &log.entries {
        let Entry::Incident(incident) = entry else { continue };
        let row_top = rows.top_of(incident.agent).or_else(|| incident.other.and_then(|other| rows.top_of(other)));
        // An incident that concerns no agent is marked above the rows.
        let y = row_top.unwrap_or(rows.top - 8.0) as u32;
        let x = (rows.x)(incident.at).round() as u32;
        places.entry((y, x)).or_default().push(incident);
    }

    let has_tall_rows = rows.pitch > TALL_ROW_PITCH;
    let (half_width, height) = if has_tall_rows { (4.5, 8) } else { (3.0, 5) };
    for ((y, x), incidents_here) in places {
        let title = incident_tooltip(facts, &incidents_here);
        let path = mark(f64::from(x), f64::from(y), half_width, height);
        svg.push(&format!("<path class=\"event\" d=\"{path}\"><title>{}</title></path>\n", escaped(&title)));
    }
}

/// Returns the tooltip of a mark, with a line for each of the first [`MOST_LISTED`] incidents.
fn incident_tooltip(facts: &Facts, marked: &[&Incident]) -> String {
    let mut lines = Vec::new();
    for incident in marked.iter().take(MOST_LISTED) {
        let story = incidents::told(facts, incident);
        lines.push(format!("{}: {} {story}", incident.at, facts.agent(incident.agent)));
    }
    if marked.len() > MOST_LISTED {
        lines.push(format!("and {} more", marked.len() - MOST_LISTED));
    }
    lines.join("\n")
}

/// Draws a dashed line between the rows that each partition or cut link separates, for as long as it lasts.
pub(in crate::report) fn outages(svg: &mut Svg, facts: &Facts, log: &Log, rows: &Rows<'_>, end: Time) {
    for outage in log.outages().iter().filter(|outage| outage.from < end) {
        let from = (rows.x)(outage.from);
        let to = (rows.x)(outage.to.map_or(end, |to| to.min(end)));
        svg.push(&format!("<g><title>{}</title>", escaped(&outage.name(facts))));
        for agent_below in outage.gaps(rows.agents) {
            // The line runs just above this agent's row.
            let y = rows.top + f64::from(agent_below) * rows.pitch - rows.pitch / 8.0;
            svg.path("outage", &format!("M{from:.1} {y:.0}H{to:.1}"));
        }
        svg.push("</g>\n");
    }
}

/// Returns the edges of all deadlocks: the time, the agent that waits and the holder of its lock.
pub(in crate::report) fn waits(log: &Log) -> impl Iterator<Item = (Time, AgentId, AgentId)> {
    log.entries.iter().filter_map(|entry| match entry {
        Entry::Incident(incident) if incident.kind == IncidentKind::Deadlocked => {
            Some((incident.at, incident.agent, incident.other?))
        }
        _ => None,
    })
}

/// Draws an arrow for each edge of a deadlock. Downward arrows bend left and upward arrows bend right, so that a cycle
/// looks like a loop.
pub(in crate::report) fn wait_cycles(svg: &mut Svg, log: &Log, rows: &Rows<'_>) {
    for (at, agent, holder) in waits(log).take(MOST_WAITS) {
        let x = (rows.x)(at);
        let from = rows.middle_of(agent);
        let to = rows.middle_of(holder);
        // This is 1 (right) for an upward arrow, and -1 (left) for a downward arrow.
        let side = (from - to).signum();
        let start_y = from - 5.0 * side;
        let control_x = x + 28.0 * side;
        let curve = format!("M{x:.1} {start_y:.0}C{control_x:.0} {from:.0} {control_x:.0} {to:.0} {x:.1} {to:.0}");
        // The two strokes of the arrowhead meet at the holder, and open towards the bend.
        let head_dx = 6.0 * side;
        svg.path("waits", &format!("{curve}m{head_dx} -4L{x:.1} {to:.0}l{head_dx} 4"));
    }
}

/// Returns the path of a triangle that points down. Its top edge is centred on `x` at height `y`, and is `2 * half`
/// wide.
pub(in crate::report) fn mark(x: f64, y: f64, half: f64, height: u32) -> String {
    format!("M{:.1} {y:.0}h{:.0}l-{half} {height}z", x - half, 2.0 * half)
}
